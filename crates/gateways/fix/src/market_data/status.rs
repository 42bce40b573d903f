//! TradingSessionStatusRequest (g) and SecurityStatusRequest (e): the trading phase of markets.
//!
//! Each market has its own schedule, so each is a trading session, whose TradingSessionID(336) is its symbol.

use counterfoil_client::api::{Market, Phase};
use futures::TryStreamExt as _;
use futures::stream::FuturesUnordered;

use super::error::DataError;
use super::feed::BookFeed;
use super::request::{DataRequest, Kind, Mode};
use super::{Context, tags};
use crate::codec::Body;

pub(super) async fn serve(context: &Context, request: &DataRequest) -> Result<(), DataError> {
    let symbol = request.message.get(tags::SYMBOL).or_else(|| request.message.get(tags::TRADING_SESSION_ID));
    let markets = context.markets(symbol).await?;
    if markets.is_empty() {
        return Err(DataError::NoMarkets);
    }
    if request.mode == Mode::Subscribe {
        let _permit = context.reserve(markets.len())?;
        let feeds: FuturesUnordered<_> = markets.iter().map(|market| follow(context, request, market)).collect();
        return feeds.try_collect().await;
    }
    for market in &markets {
        context.send(status(request, market, market.phase()).with(tags::UNSOLICITED_INDICATOR, 'N')).await;
    }
    Ok(())
}

/// Reports the phase and each change. It follows the book stream, because the statistics stream skips short phases.
async fn follow(context: &Context, request: &DataRequest, market: &Market) -> Result<(), DataError> {
    let mut feed = BookFeed::new(&context.client, market.market_id, Vec::new());
    let mut reported = None;
    loop {
        let phase = feed.next().await?.phase;
        let unsolicited = if reported.is_some() { 'Y' } else { 'N' };
        if reported.replace(phase) != Some(phase) {
            context.send(status(request, market, phase).with(tags::UNSOLICITED_INDICATOR, unsolicited)).await;
        }
    }
}

fn status(request: &DataRequest, market: &Market, phase: Phase) -> Body {
    let (session_status, security_status) = match phase {
        Phase::Halted => (1, 2),
        Phase::Continuous => (2, 17),
        Phase::Closed | Phase::Unspecified => (3, 18),
        Phase::Auction => (4, 21),
    };
    if request.kind == Kind::SessionStatus {
        request.response("h").with(tags::TRADING_SESSION_ID, &market.symbol).with(tags::TRAD_SES_STATUS, session_status)
    } else {
        request.response("f").with(tags::SYMBOL, &market.symbol).with(tags::SECURITY_TRADING_STATUS, security_status)
    }
}
