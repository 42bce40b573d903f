//! SecurityListRequest (x): the markets, with their tick and lot sizes.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::{Client, ClientError, api};

use super::error::DataError;
use super::request::{DataRequest, Mode};
use super::{Context, tags};
use crate::codec::Decimal;
use crate::instruments::asset;

/// The maximum number of markets in one SecurityList.
const FRAGMENT_MARKETS_MAX: usize = 100;
/// Values of SecurityListRequestType(559).
const BY_SYMBOL: u64 = 0;
const ALL_SECURITIES: u64 = 4;

pub(super) async fn serve(context: &Context, request: &DataRequest) -> Result<(), DataError> {
    let symbol = match (request.mode, request.message.number(tags::SECURITY_LIST_REQUEST_TYPE)) {
        (Mode::Snapshot, Some(BY_SYMBOL)) => request.message.get(tags::SYMBOL),
        (Mode::Snapshot, Some(ALL_SECURITIES)) => None,
        _ => return Err(DataError::ListType),
    };
    let markets = context.markets(symbol).await?;
    if markets.is_empty() {
        return Err(DataError::NoMarkets);
    }
    let assets = assets(&context.client, &markets).await?;
    let fragments = markets.chunks(FRAGMENT_MARKETS_MAX);
    let last = fragments.len();
    for (number, fragment) in (1..).zip(fragments) {
        let mut list = request
            .response("y")
            .with(tags::SECURITY_RESPONSE_ID, format!("{}-{number}", request.message.seq_num()))
            .with(tags::SECURITY_REQUEST_RESULT, 0)
            .with(tags::TOT_NO_RELATED_SYM, markets.len())
            .with(tags::LAST_FRAGMENT, if number == last { 'Y' } else { 'N' })
            .with(tags::NO_RELATED_SYM, fragment.len());
        for market in fragment {
            let (base, quote) = (&assets[&market.base_asset_id], &assets[&market.quote_asset_id]);
            let quantity = |units: u64| Decimal(units.into(), base.scale);
            list.push(tags::SYMBOL, &market.symbol);
            list.push(tags::MIN_PRICE_INCREMENT, Decimal(market.tick.into(), quote.scale + market.price_decimals));
            list.push(tags::CURRENCY, &quote.code);
            list.push(tags::ROUND_LOT, quantity(market.lot));
            list.push(tags::MIN_TRADE_VOL, quantity(market.lot));
            list.push(tags::MAX_TRADE_VOL, quantity(market.quantity_max));
            list.push(tags::TRADING_SESSION_ID, &market.symbol);
        }
        context.send(list).await;
    }
    Ok(())
}

/// Returns the base and quote assets of the markets, by id.
async fn assets(client: &Client, markets: &[api::Market]) -> Result<BTreeMap<u32, api::Asset>, ClientError> {
    let ids: BTreeSet<u32> = markets.iter().flat_map(|market| [market.base_asset_id, market.quote_asset_id]).collect();
    let mut assets = BTreeMap::new();
    for id in ids {
        assets.insert(id, asset(client, id).await?);
    }
    Ok(assets)
}
