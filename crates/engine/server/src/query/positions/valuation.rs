//! A position as the API reports it: by market, and in a chosen currency.

use crate::errors::ApiError;
use counterfoil_core::Ledger;
use counterfoil_core::trading::{TradeTotals, scaled};
use counterfoil_core::types::{AssetId, MarketId, Price};
use counterfoil_proto::convert::Invalid;
use counterfoil_proto::v1 as pb;

/// Values a position at the market's price, or at the account's last fill if there is none. `divisor` converts
/// price × quantity to quote units.
pub fn valued(totals: &TradeTotals, market: MarketId, last_price: Option<Price>, divisor: u64) -> pb::MarketPosition {
    let mark = last_price.unwrap_or(totals.last_fill_price);
    let value = scaled(totals.quantity, mark.0.into(), divisor.into());
    let average = scaled(totals.weighted_prices, totals.quantity.signum(), totals.quantity.abs().max(1));
    pb::MarketPosition {
        market_id: market.0,
        quantity: capped(totals.quantity),
        cost: capped(totals.cost),
        average_price: capped(average).unsigned_abs(),
        realised: capped(totals.realised),
        unrealised: capped(value.saturating_sub(totals.cost)),
        fees: capped(totals.fees),
        mark_price: mark.0,
        asset_id: 0,
        cost_is_estimate: false,
        converted: None,
    }
}

/// Adds the amounts in `currency` to each position.
///
/// # Errors
/// Fails if the asset does not exist, or a position has amounts for which there is no rate.
pub fn convert(
    mut positions: Vec<pb::MarketPosition>,
    currency: Option<AssetId>,
    ledger: &Ledger,
) -> Result<Vec<pb::MarketPosition>, ApiError> {
    const FIELD: &str = "currency_asset_id";
    let Some(currency) = currency else { return Ok(positions) };
    let wanted = ledger.asset(currency).ok_or_else(|| Invalid::not_allowed(FIELD, "is not an asset"))?;
    for position in &mut positions {
        let quote = ledger.market(MarketId(position.market_id)).expect("markets are never removed").quote;
        let conversion = ledger.conversion(quote, currency);
        let convert = |amount: i64| match &conversion {
            Some(conversion) => Ok(capped(conversion.convert(amount.into()))),
            None if amount == 0 => Ok(0),
            None => {
                let from = ledger.asset(quote).expect("assets are never removed").code;
                let message = format!("has no rate: no listed market has a price between {from} and {}", wanted.code);
                Err(Invalid::not_allowed(FIELD, &message))
            }
        };
        position.converted = Some(pb::ConvertedPosition {
            currency_asset_id: currency.0,
            cost: convert(position.cost)?,
            realised: convert(position.realised)?,
            unrealised: convert(position.unrealised)?,
            fees: convert(position.fees)?,
        });
    }
    Ok(positions)
}

/// Converts an amount to the API's 64 bits.
pub fn capped(amount: i128) -> i64 {
    i64::try_from(amount).unwrap_or(if amount < 0 { i64::MIN } else { i64::MAX })
}
