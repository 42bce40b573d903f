//! The states of orders and trades in words, and the links that act on an order.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::format::describe;
use crate::http::query::Query;

/// Renders a side in its colour.
pub fn side(number: i32) -> Html {
    let class = if number == pb::Side::Buy as i32 { "bid" } else { "ask" };
    html! {
        span.(class) { (describe!(pb::Side, "SIDE", number)) }
    }
}

/// Returns an order's status in words.
pub fn status(order: &pb::Order) -> String {
    if order.waiting {
        "waiting for stop price".to_owned()
    } else {
        describe!(pb::OrderStatus, "ORDER_STATUS", order.status)
    }
}

/// Returns a sentence that explains why an order ended before it was completely filled.
pub fn cancel_explanation(reason: i32) -> Option<&'static str> {
    use pb::CancelReason as Reason;
    Some(match Reason::try_from(reason).ok()? {
        Reason::Unspecified => return None,
        Reason::Requested => "Cancellation was requested by the owner.",
        Reason::MassCancel => "The order was included in a mass cancel by account, market or side.",
        Reason::NotFilled => {
            "The order had to trade immediately or in an auction, and found no more liquidity at its price."
        }
        Reason::SelfTrade => "The order would have traded with another order of the same account.",
        Reason::Expired => "The order's time in force expired.",
        Reason::AccountFrozen => "The account was frozen.",
        Reason::MatchLimit => "The order reached the limit of 65,536 matching steps for one command.",
        Reason::BudgetSpent => "The order spent its budget and counts as filled.",
        Reason::BudgetTooSmall => "The order's budget was too small to buy one lot.",
        Reason::OutOfRange => "The stop was triggered, but entering the order would have overflowed a total.",
        Reason::NotCalledAgain => "The account's dead man's switch (CancelAllAfter) was not renewed in time.",
        Reason::PriceBand => {
            "The order would have traded outside the price bands: too far from the last trade or auction price."
        }
        Reason::GoodsGone => {
            "The reserved goods were written off by a count, an adjustment or scrap, or their lot was blocked."
        }
        Reason::PrincipalSuspended => "The principal that placed the order was suspended.",
        Reason::QuoteProtection => "The account's quotes reached a limit of their protection.",
        Reason::MarketAmended => "The order did not fit the market's new tick or lot size.",
        Reason::MarketDelisted => "The market was delisted.",
        Reason::PositionLimit => "The order's next trade would have exceeded the account's position limit.",
    })
}

/// Returns the URL of a market's trading screen for an account, with the chart interval of `query`.
pub fn screen_url(market_id: u32, account_id: u64, query: &Query, field: &str, value: &str) -> String {
    let fields = Query::of(&[("account", &account_id.to_string()), ("interval", query.get("interval"))]);
    fields.with(&format!("/markets/{market_id}"), field, value)
}

/// Renders the links that amend and cancel an open order.
pub fn order_actions(order: &pb::Order, query: &Query) -> Html {
    let id = order.order_id.to_string();
    let cancel = Query::of(&[("interval", query.get("interval"))]).with("/enter/cancel", "order", &id);
    html! {
        a href=(screen_url(order.market_id, order.account_id, query, "amend", &id) + "#enter") { "Amend" }
        " · "
        a href=(cancel) { "Cancel" }
    }
}

/// Renders the tags of a trade that was cancelled or that corrects another trade.
pub fn trade_tags(is_cancelled: bool, corrects_trade_id: u64) -> Html {
    html! {
        @if is_cancelled { " " span.tag.bad { "cancelled" } }
        @if corrects_trade_id != 0 {
            " " span.tag title=(format!("Corrects trade {corrects_trade_id}")) { "correction" }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_has_its_sentence() {
        for number in 1..64 {
            if pb::CancelReason::try_from(number).is_ok() {
                assert!(
                    cancel_explanation(number).is_some_and(|cancel_explanation| cancel_explanation.ends_with('.')),
                    "{number}"
                );
            }
        }
        assert_eq!((cancel_explanation(0), cancel_explanation(-1)), (None, None));
    }
}
