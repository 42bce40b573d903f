//! TradingSessionStatusRequest (g) and SecurityStatusRequest (e): the trading phase of markets.
//!
//! Each market has its own schedule, so each is a trading session, whose TradingSessionID (336) is its symbol.

use counterfoil_client::api::{Market, Phase};
use futures::future::try_join_all;

use super::error::RequestError;
use super::feed::BookFeed;
use super::request::{Kind, Mode, Request};
use super::{Context, tags};
use crate::codec::Body;

pub(super) async fn serve(context: &Context, request: &Request) -> Result<(), RequestError> {
    let symbol = request.message.get(tags::SYMBOL).or_else(|| request.message.get(tags::TRADING_SESSION_ID));
    let (markets, sequence) = context.markets(symbol).await?;
    if markets.is_empty() {
        return Err(RequestError::NoMarkets);
    }
    if request.mode == Mode::Subscribe {
        let _permit = context.reserve(markets.len())?;
        return try_join_all(markets.iter().map(|market| follow(context, request, market, sequence))).await.map(drop);
    }
    for market in &markets {
        context.send(status(request, market, market.phase()).with(tags::UNSOLICITED_INDICATOR, 'N')).await;
    }
    Ok(())
}

/// Reports the phase and each change. It follows the book stream, because the statistics stream skips short phases.
async fn follow(context: &Context, request: &Request, market: &Market, sequence: u64) -> Result<(), RequestError> {
    let mut feed = BookFeed::new(&context.client, market.market_id, Vec::new(), sequence);
    let mut reported = None;
    loop {
        let phase = feed.next().await?.phase;
        let unsolicited = if reported.is_some() { 'Y' } else { 'N' };
        if reported.replace(phase) != Some(phase) {
            context.send(status(request, market, phase).with(tags::UNSOLICITED_INDICATOR, unsolicited)).await;
        }
    }
}

fn status(request: &Request, market: &Market, phase: Phase) -> Body {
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
