//! Conversion of market administration, trade reports and settled trades to protobuf.

use super::event::unsigned;
use super::market::phase_change;
use super::wire_accounting::date_text;
use super::wire_number;
use crate::v1 as pb;
use counterfoil_core::command::{
    AmendMarket, AssignFeeTier, AuctionRules, CancelTrade, FeeRates, ReportTrade, SetFeeTier, SetReferencePrice,
    SetTradingHours, SuspendMarket, TradeFees, TradingCalendar,
};
use counterfoil_core::event::{SettledTrade, TradeReport, TradeTerms};
use counterfoil_core::types::{MarketId, Side};

pub(super) fn amend_market(it: &AmendMarket) -> pb::AmendMarket {
    pb::AmendMarket {
        market_id: it.market.0,
        tick: it.tick.map(|tick| tick.0),
        lot: it.lot.map(|lot| lot.0),
        quantity_max: it.quantity_max.map(|max| max.0),
        notional_max: it.notional_max.map(unsigned),
        maker_fee: it.maker_fee.map(|rate| rate.0),
        taker_fee: it.taker_fee.map(|rate| rate.0),
    }
}

/// Converts fee rates.
#[must_use]
pub const fn fee_rates(rates: FeeRates) -> pb::FeeRates {
    pb::FeeRates { maker_fee: rates.maker.0, taker_fee: rates.taker.0 }
}

/// Converts the rates of a fee tier.
#[must_use]
pub fn set_fee_tier(it: &SetFeeTier) -> pb::SetFeeTier {
    let market_id = it.market.unwrap_or_default().0;
    pb::SetFeeTier { tier: it.tier.to_string(), market_id, rates: it.rates.map(fee_rates) }
}

pub(super) fn assign_fee_tier(it: &AssignFeeTier) -> pb::AssignFeeTier {
    pb::AssignFeeTier { account_id: it.account.0, tier: super::production_event::text(it.tier) }
}

pub(super) const fn suspend_market(it: &SuspendMarket) -> pb::SuspendMarket {
    pb::SuspendMarket { market_id: it.market.0, suspended: it.suspended }
}

pub(super) const fn set_reference_price(it: &SetReferencePrice) -> pb::SetReferencePrice {
    pb::SetReferencePrice { market_id: it.market.0, price: it.price.0 }
}

pub(super) fn auction_rules(rules: AuctionRules) -> pb::AuctionRules {
    let AuctionRules { extension_seconds, extensions_max, random_end_seconds, nearest_limit } = rules;
    pb::AuctionRules { extension_seconds, extensions_max: extensions_max.into(), random_end_seconds, nearest_limit }
}

pub(super) fn set_auction_rules(market: MarketId, rules: AuctionRules, seed: u64) -> pb::SetAuctionRules {
    pb::SetAuctionRules { market_id: market.0, rules: Some(auction_rules(rules)), seed }
}

pub(super) fn set_trading_hours(it: &SetTradingHours) -> pb::SetTradingHours {
    let changes = it.changes.iter().copied().map(phase_change).collect();
    pb::SetTradingHours { market_id: it.market.0, changes, calendar: it.calendar.as_ref().map(calendar) }
}

/// Converts a trading calendar.
#[must_use]
pub fn calendar(it: &TradingCalendar) -> pb::TradingCalendar {
    let periods = it.periods.iter().map(|it| pb::TradingPeriod { open_minute: it.open, close_minute: it.close });
    let early = it.early_closes.iter().map(|it| pb::EarlyClose { date: date_text(it.day), close_minute: it.close });
    pb::TradingCalendar {
        zone: it.zone.to_string(),
        weekdays: (1..=u8::BITS).filter(|weekday| it.weekdays & 1 << (weekday - 1) != 0).collect(),
        periods: periods.collect(),
        opening_auction_minutes: it.opening_auction.into(),
        closing_auction_minutes: it.closing_auction.into(),
        holidays: it.holidays.iter().copied().map(date_text).collect(),
        early_closes: early.collect(),
    }
}

fn optional_side(side: Option<Side>) -> i32 {
    side.map_or(0, |side| wire_number!(side))
}

const fn trade_fees(fees: TradeFees) -> pb::TradeFees {
    pb::TradeFees { buyer_fee: fees.buyer.0, seller_fee: fees.seller.0 }
}

pub(super) fn report_trade(it: &ReportTrade) -> pb::ReportTrade {
    pb::ReportTrade {
        market_id: it.market.0,
        buyer_account_id: it.buyer.0,
        seller_account_id: it.seller.0,
        price: it.price.0,
        quantity: it.quantity.0,
        reporter: optional_side(it.reporter),
        settles_at: it.settles_at.map_or(0, |at| at.0),
        fees: it.fees.map(trade_fees),
    }
}

pub(super) fn cancel_trade(it: &CancelTrade) -> pb::command::Body {
    use pb::command::Body;
    let (trade_id, allow_overdraft) = (it.trade.0, it.allow_overdraft);
    let Some(correction) = it.correction else {
        return Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft });
    };
    let (price, quantity) = (correction.price.unwrap_or_default().0, correction.quantity.unwrap_or_default().0);
    Body::CorrectTrade(pb::CorrectTrade { trade_id, price, quantity, allow_overdraft })
}

fn trade_terms(it: &TradeTerms) -> pb::TradeTerms {
    pb::TradeTerms {
        market_id: it.market.0,
        buyer_account_id: it.buyer.0,
        seller_account_id: it.seller.0,
        price: it.price.0,
        quantity: it.quantity.0,
        notional: unsigned(it.notional),
        fees: Some(trade_fees(it.fees)),
        ..Default::default()
    }
}

/// Converts a trade report. `trade_id` is left 0, even if the report has settled.
#[must_use]
pub fn trade_report(it: &TradeReport) -> pb::TradeReport {
    pb::TradeReport {
        report_id: it.id.0,
        state: wire_number!(it.state),
        terms: Some(trade_terms(&it.terms)),
        reporter: optional_side(it.reporter),
        reported_at: it.reported_at.0,
        settles_at: it.settles_at.map_or(0, |at| at.0),
        trade_id: 0,
    }
}

/// Converts a settled trade.
#[must_use]
pub fn settled_trade(it: &SettledTrade) -> pb::SettledTrade {
    pb::SettledTrade {
        trade_id: it.id.0,
        terms: Some(trade_terms(&it.terms)),
        original_trade_id: it.original.0,
        time: it.time.0,
        corrects_trade_id: it.corrects.0,
        report_id: it.report.0,
        buy_order_id: it.buy_order.0,
        sell_order_id: it.sell_order.0,
        taker_side: optional_side(it.taker_side),
    }
}
