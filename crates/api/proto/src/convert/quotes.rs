//! The mappings of mass quotes and of their protection.

use std::collections::BTreeSet;

use super::prelude::*;

two_way! {
    |wire, it|
    MassQuote {
        account_id: account,
        quotes = list(MassQuote::MARKETS_MAX),
        post_only,
        self_trade_prevention = or(SelfTradePrevention::CancelNewest),
        cancel_others,
        reset_protection,
        session_id: session,
        lease_id: lease,
        deadline,
    }
    check lists_each_market_once;

    Quote { market_id: market }
    incoming {
        bid: side(wire.bid_price, wire.bid_quantity, ["bid_price", "bid_quantity"])?,
        ask: side(wire.ask_price, wire.ask_quantity, ["ask_price", "ask_quantity"])?,
    }
    outgoing {
        bid_price: it.bid.unwrap_or_default().price.0,
        bid_quantity: it.bid.map(|bid| bid.quantity.0),
        ask_price: it.ask.unwrap_or_default().price.0,
        ask_quantity: it.ask.map(|ask| ask.quantity.0),
    }
    check bid_is_below_ask;

    SetQuoteProtection {
        account_id: account,
        asset_id: asset,
        window_ms = at_most(SetQuoteProtection::MILLISECONDS_MAX),
        traded_max = or_zero,
        net_max = or_zero,
        block_ms = at_most(SetQuoteProtection::MILLISECONDS_MAX),
    }
    outgoing { clear: None }
    check limit_has_a_window;
}

one_way! {
    |it|
    QuotesSet { request, results, cancelled_others };
    QuoteResult { market_id: market, side, order_id: order, open, rejection };
    QuoteProtectionTriggered { account_id: account, asset_id: asset, traded, net, blocked_until };
}

/// Validates a bid or an ask. A cancellation ignores its price.
fn side(price: u64, quantity: Option<u64>, [price_field, quantity_field]: [&str; 2]) -> Validated<Option<QuoteSide>> {
    match quantity {
        None if price == 0 => Ok(None),
        None => Err(Invalid::missing(quantity_field)),
        Some(0) => Ok(Some(QuoteSide::default())),
        Some(quantity) => Ok(Some(QuoteSide {
            price: Price::from_wire(&price, price_field)?,
            quantity: Quantity::from_wire(&quantity, quantity_field)?,
        })),
    }
}

fn bid_is_below_ask(quote: &Quote) -> Validated<()> {
    let [bid, ask] = [quote.bid, quote.ask].map(|side| side.filter(|side| !side.is_cancellation()));
    let is_crossed = bid.zip(ask).is_some_and(|(bid, ask)| bid.price >= ask.price);
    ensure(!is_crossed, "bid_price", Reason::OutOfRange, "must be below ask_price")
}

fn lists_each_market_once(request: &MassQuote) -> Validated<()> {
    if request.quotes.is_empty() && !request.cancel_others && !request.reset_protection {
        return Err(Invalid::missing("quotes"));
    }
    let mut markets = BTreeSet::new();
    match request.quotes.iter().position(|quote| !markets.insert(quote.market)) {
        Some(index) => Err(Invalid::not_allowed(&format!("quotes[{index}].market_id"), "is listed twice")),
        None => Ok(()),
    }
}

fn limit_has_a_window(set: &SetQuoteProtection) -> Validated<()> {
    if set.window_ms == 0 && !set.is_removal() { Err(Invalid::missing("window_ms")) } else { Ok(()) }
}
