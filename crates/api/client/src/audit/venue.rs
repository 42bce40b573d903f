//! Describes market administration, trade reports and trade cancellations.

use super::changes::{Change, REMOVE, SET, Verb, suspension, time};
use super::{Labels, plural};
use crate::amounts::format_percent as percent;
use crate::{api, calendar};

const REPORT: Verb = ("reported", "report");
const CONFIRM: Verb = ("confirmed", "confirmation");
const WITHDRAW: Verb = ("withdrew", "withdrawal");
const CANCEL: Verb = ("cancelled", "cancellation");
const CORRECT: Verb = ("corrected", "correction");
const SETTLE: Verb = ("settled", "settlement");

/// Returns the change that an event of this area reports.
pub fn of_event(body: &api::event::Body, labels: &Labels) -> Option<Change> {
    use api::event::Body;
    Some(match body {
        Body::MarketAmended(it) => amendment(it, labels),
        Body::MarketDelisted(it) => delisting(it.market_id, labels),
        Body::FeeTierSet(it) => fee_tier(it, labels),
        Body::FeeTierAssigned(it) => assignment(it),
        Body::MarketSuspended(it) => suspension(labels.market(it.market_id), it.suspended),
        Body::ReferencePriceSet(it) => reference_price(it, labels),
        Body::AuctionRulesSet(it) => auction_rules(it, labels),
        Body::TradingHoursSet(it) => hours(it, labels),
        Body::AuctionExtended(it) => {
            let cause = match it.price {
                0 => "random end".to_owned(),
                price => format!("{} is outside the bands", labels.price(it.market_id, price)),
            };
            let (market, until) = (labels.market(it.market_id), time(it.until_time));
            Change(("extended", "extension"), format!("the auction in {market} until {until} at the latest ({cause})"))
        }
        Body::TradeReported(it) => {
            let verb = match it.state() {
                api::ReportState::Unconfirmed | api::ReportState::Unspecified => ("made", "making"),
                api::ReportState::Confirmed => CONFIRM,
                api::ReportState::Settled => SETTLE,
                api::ReportState::Withdrawn => WITHDRAW,
                api::ReportState::Expired => ("ended the expired", "expiry"),
                api::ReportState::Failed => ("failed to settle", "failure"),
            };
            Change(verb, format!("trade report {} ({})", it.report_id, terms(it.terms.as_ref()?, labels)))
        }
        Body::TradeSettled(it) if it.corrects_trade_id != 0 => {
            Change(CORRECT, format!("trade {} with {}", it.corrects_trade_id, trade(it, labels)?))
        }
        Body::TradeSettled(it) => Change(SETTLE, trade(it, labels)?),
        Body::TradeCancelled(it) => Change(CANCEL, trade(it.trade.as_ref()?, labels)?),
        _ => return None,
    })
}

/// Returns the change that a command of this area requests.
pub fn of_command(body: &api::command::Body, labels: &Labels) -> Option<Change> {
    use api::command::Body;
    let report = |report_id: u64, account_id: u64| match account_id {
        0 => format!("trade report {report_id}"),
        _ => format!("trade report {report_id} for account {account_id}"),
    };
    let overdraft = |allowed: bool| if allowed { ", allowing an overdraft" } else { "" };
    Some(match body {
        Body::AmendMarket(it) => amendment(it, labels),
        Body::DelistMarket(it) => delisting(it.market_id, labels),
        Body::SetFeeTier(it) => fee_tier(it, labels),
        Body::AssignFeeTier(it) => assignment(it),
        Body::SuspendMarket(it) => suspension(labels.market(it.market_id), it.suspended),
        Body::SetReferencePrice(it) => reference_price(it, labels),
        Body::SetAuctionRules(it) => auction_rules(it, labels),
        Body::SetTradingHours(it) => hours(it, labels),
        Body::ReportTrade(it) => {
            let api::ReportTrade { market_id, buyer_account_id, seller_account_id, price, quantity, .. } = *it;
            let reported = api::TradeTerms {
                market_id,
                buyer_account_id,
                seller_account_id,
                price,
                quantity,
                ..Default::default()
            };
            Change(REPORT, format!("a trade of {}", terms(&reported, labels)))
        }
        Body::ConfirmTrade(it) => Change(CONFIRM, report(it.report_id, it.account_id)),
        Body::WithdrawTrade(it) => Change(WITHDRAW, report(it.report_id, it.account_id)),
        Body::CancelTrade(it) => Change(CANCEL, format!("trade {}{}", it.trade_id, overdraft(it.allow_overdraft))),
        Body::CorrectTrade(it) => Change(CORRECT, format!("trade {}{}", it.trade_id, overdraft(it.allow_overdraft))),
        _ => return None,
    })
}

fn amendment(it: &api::AmendMarket, labels: &Labels) -> Change {
    let id = it.market_id;
    let terms = [
        it.tick.map(|tick| format!("tick {}", labels.price(id, tick))),
        it.lot.map(|lot| format!("lot {}", labels.quantity(id, lot))),
        it.quantity_max.map(|max| format!("maximum quantity {}", labels.quantity(id, max))),
        it.notional_max.map(|max| format!("maximum notional {}", labels.price(id, max))),
        it.maker_fee.map(|rate| format!("maker fee {}", percent(rate))),
        it.taker_fee.map(|rate| format!("taker fee {}", percent(rate))),
    ];
    let terms = terms.into_iter().flatten().collect::<Vec<_>>().join(", ");
    Change(("amended", "amendment"), format!("{} ({terms})", labels.market(id)))
}

fn delisting(market_id: u32, labels: &Labels) -> Change {
    Change(("delisted", "delisting"), labels.market(market_id))
}

fn fee_tier(it: &api::SetFeeTier, labels: &Labels) -> Change {
    let scope = if it.market_id == 0 { "all markets".to_owned() } else { labels.market(it.market_id) };
    let object = format!("the rates of fee tier {} for {scope}", it.tier);
    let Some(rates) = it.rates else { return Change(REMOVE, object) };
    Change(SET, format!("{object} (maker fee {}, taker fee {})", percent(rates.maker_fee), percent(rates.taker_fee)))
}

fn assignment(it: &api::AssignFeeTier) -> Change {
    match it.tier.as_str() {
        "" => Change(REMOVE, format!("account {} from its fee tier", it.account_id)),
        tier => Change(("assigned", "assignment"), format!("account {} to fee tier {tier}", it.account_id)),
    }
}

fn reference_price(it: &api::SetReferencePrice, labels: &Labels) -> Change {
    let (market, price) = (labels.market(it.market_id), labels.price(it.market_id, it.price));
    Change(SET, format!("the reference price of {market} to {price}"))
}

/// The seed is secret, so the sentence omits it.
fn auction_rules(it: &api::SetAuctionRules, labels: &Labels) -> Change {
    let object = format!("the auction rules of {}", labels.market(it.market_id));
    let Some(rules) = it.rules else { return Change(("reset", "reset"), object) };
    let extensions = match (rules.extensions_max, rules.extension_seconds) {
        (0, _) => "no extensions".to_owned(),
        (count, 0) => format!("up to {} of the price bands' auction duration", plural(count as usize, "extension")),
        (count, seconds) => format!("up to {} of {seconds} s", plural(count as usize, "extension")),
    };
    let end = match rules.random_end_seconds {
        0 => "no random end".to_owned(),
        seconds => format!("a random end within {seconds} s"),
    };
    let tie_break = if rules.nearest_limit { ", ties go to the nearest limit price" } else { "" };
    Change(SET, format!("{object} ({extensions}, {end}{tie_break})"))
}

fn hours(it: &api::SetTradingHours, labels: &Labels) -> Change {
    let object = format!("the trading hours of {}", labels.market(it.market_id));
    let Some(last) = it.changes.last() else { return Change(REMOVE, object) };
    let hours = it.calendar.as_ref().map_or_else(String::new, |it| {
        let (holidays, early) = (plural(it.holidays.len(), "holiday"), plural(it.early_closes.len(), "early close"));
        format!("{}; {holidays}, {early}; ", calendar::describe(it))
    });
    Change(SET, format!("{object} ({hours}{} until {})", plural(it.changes.len(), "phase change"), time(last.time)))
}

fn trade(it: &api::SettledTrade, labels: &Labels) -> Option<String> {
    Some(format!("trade {} ({})", it.trade_id, terms(it.terms.as_ref()?, labels)))
}

fn terms(it: &api::TradeTerms, labels: &Labels) -> String {
    let id = it.market_id;
    let side = |account_id: u64, is_hidden: bool, fee: Option<i64>| match fee {
        _ if is_hidden => "hidden".to_owned(),
        None | Some(0) => account_id.to_string(),
        Some(fee) => format!("{account_id} with a fee of {}", labels.price(id, fee)),
    };
    let buyer = side(it.buyer_account_id, it.buyer_hidden, it.fees.map(|fees| fees.buyer_fee));
    let seller = side(it.seller_account_id, it.seller_hidden, it.fees.map(|fees| fees.seller_fee));
    let (quantity, price) = (labels.quantity(id, it.quantity), labels.price(id, it.price));
    format!("{quantity} at {price} in {}, buyer {buyer}, seller {seller}", labels.market(id))
}
