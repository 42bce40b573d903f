//! Validation of the commands of market administration, trade capture and trade cancellation.

use jiff::tz::TimeZoneDatabase;

use super::accounting::{check_count, date};
use super::market::set_schedule;
use super::shape::{account, amount, at_most, code, id, line, market, optional, optional_enum, price, quantity, time};
use super::{Invalid, Reason};
use crate::v1 as pb;
use counterfoil_core::command::{
    AmendMarket, AssignFeeTier, AuctionRules, CancelTrade, ConfirmTrade, Correction, DelistMarket, EarlyClose,
    FeeRates, ReportTrade, SetAuctionRules, SetFeeTier, SetMarketSchedule, SetReferencePrice, SetTradingHours,
    SuspendMarket, TradeFees, TradingCalendar, TradingPeriod, WithdrawTrade,
};
use counterfoil_core::types::{AccountId, Amount, Day, FeeRate, MarketId, Sequence, Side};

type Validated<T> = Result<T, Invalid>;

const MINUTES_PER_DAY: u16 = 24 * 60;

pub(super) fn amend_market(wire: &pb::AmendMarket) -> Validated<Box<AmendMarket>> {
    let amend = AmendMarket {
        market: market(wire.market_id, "market_id")?,
        tick: wire.tick.map(|it| price(it, "tick")).transpose()?,
        lot: wire.lot.map(|it| quantity(it, "lot")).transpose()?,
        quantity_max: wire.quantity_max.map(|it| quantity(it, "quantity_max")).transpose()?,
        notional_max: wire.notional_max.map(|it| amount(it, "notional_max")).transpose()?,
        maker_fee: wire.maker_fee.map(FeeRate),
        taker_fee: wire.taker_fee.map(FeeRate),
    };
    if amend == (AmendMarket { market: amend.market, ..AmendMarket::default() }) {
        return Err(Invalid::new("tick", Reason::Missing, "or at least one other market setting must be given"));
    }
    Ok(Box::new(amend))
}

pub(super) fn delist_market(wire: &pb::DelistMarket) -> Validated<DelistMarket> {
    Ok(DelistMarket { market: market(wire.market_id, "market_id")? })
}

pub(super) fn set_fee_tier(wire: &pb::SetFeeTier) -> Validated<Box<SetFeeTier>> {
    Ok(Box::new(SetFeeTier {
        tier: code(&wire.tier, "tier")?,
        market: (wire.market_id != 0).then_some(MarketId(wire.market_id)),
        rates: wire.rates.map(|it| FeeRates { maker: FeeRate(it.maker_fee), taker: FeeRate(it.taker_fee) }),
    }))
}

pub(super) fn assign_fee_tier(wire: &pb::AssignFeeTier) -> Validated<Box<AssignFeeTier>> {
    let tier = (!wire.tier.is_empty()).then(|| code(&wire.tier, "tier")).transpose()?;
    Ok(Box::new(AssignFeeTier { account: account(wire.account_id, "account_id")?, tier }))
}

pub(super) fn suspend_market(wire: &pb::SuspendMarket) -> Validated<SuspendMarket> {
    Ok(SuspendMarket { market: market(wire.market_id, "market_id")?, suspended: wire.suspended })
}

pub(super) fn set_reference_price(wire: &pb::SetReferencePrice) -> Validated<SetReferencePrice> {
    Ok(SetReferencePrice { market: market(wire.market_id, "market_id")?, price: price(wire.price, "price")? })
}

pub(super) fn set_auction_rules(wire: &pb::SetAuctionRules) -> Validated<SetAuctionRules> {
    let rules = wire.rules.map(auction_rules).transpose().map_err(|error| error.within("rules"))?.unwrap_or_default();
    if rules.random_end_seconds != 0 && wire.seed == 0 {
        return Err(Invalid::new("seed", Reason::Missing, "must be non-zero when rules.random_end_seconds is set"));
    }
    Ok(SetAuctionRules { market: market(wire.market_id, "market_id")?, rules, seed: wire.seed })
}

fn auction_rules(wire: pb::AuctionRules) -> Validated<AuctionRules> {
    Ok(AuctionRules {
        extension_seconds: at_most(wire.extension_seconds, AuctionRules::SECONDS_MAX, "extension_seconds")?,
        extensions_max: at_most(wire.extensions_max, AuctionRules::EXTENSIONS_MAX, "extensions_max")?,
        random_end_seconds: at_most(wire.random_end_seconds, AuctionRules::SECONDS_MAX, "random_end_seconds")?,
        nearest_limit: wire.nearest_limit,
    })
}

pub(super) fn set_trading_hours(wire: &pb::SetTradingHours) -> Validated<Box<SetTradingHours>> {
    let schedule = pb::SetMarketSchedule { market_id: wire.market_id, changes: wire.changes.clone() };
    let SetMarketSchedule { market, changes } = *set_schedule(&schedule)?;
    let calendar = wire.calendar.as_ref().map(calendar).transpose().map_err(|error| error.within("calendar"))?;
    Ok(Box::new(SetTradingHours { market, changes, calendar }))
}

/// Validates a calendar, and sorts its dates.
fn calendar(wire: &pb::TradingCalendar) -> Validated<TradingCalendar> {
    let zone = line(id(wire.zone.as_str(), "zone")?, "zone")?;
    // Only the bundled database is consulted, so that every node of a release accepts the same names.
    if !TimeZoneDatabase::bundled().get(&wire.zone).is_ok_and(|zone| !zone.is_unknown()) {
        return Err(Invalid::new("zone", Reason::UnknownValue, "must be an IANA time zone, such as Europe/Berlin"));
    }
    check_count(wire.holidays.len(), TradingCalendar::DATES_MAX, "holidays")?;
    let mut holidays = wire.holidays.iter().map(|text| day(text, "holidays")).collect::<Validated<Vec<_>>>()?;
    holidays.sort_unstable();
    holidays.dedup();
    Ok(TradingCalendar {
        zone,
        weekdays: weekdays(&wire.weekdays)?,
        periods: periods(&wire.periods)?,
        opening_auction: at_most(wire.opening_auction_minutes, MINUTES_PER_DAY, "opening_auction_minutes")?,
        closing_auction: at_most(wire.closing_auction_minutes, MINUTES_PER_DAY, "closing_auction_minutes")?,
        holidays,
        early_closes: early_closes(&wire.early_closes)?,
    })
}

fn weekdays(wire: &[u32]) -> Validated<u8> {
    let bits = wire.iter().try_fold(0, |bits, weekday| match weekday {
        1..=7 => Ok(bits | 1 << (weekday - 1)),
        _ => Err(Invalid::new("weekdays", Reason::OutOfRange, "must be between 1 (Monday) and 7 (Sunday)")),
    });
    id(bits?, "weekdays")
}

fn periods(wire: &[pb::TradingPeriod]) -> Validated<Vec<TradingPeriod>> {
    check_count(wire.len(), TradingCalendar::PERIODS_MAX, "periods")?;
    let (first, last) = wire.first().zip(wire.last()).ok_or_else(|| Invalid::missing("periods"))?;
    let period = |wire: &pb::TradingPeriod| {
        let (open, close) = (minute(wire.open_minute, "open_minute")?, minute(wire.close_minute, "close_minute")?);
        if close <= open {
            return Err(Invalid::new("close_minute", Reason::OutOfRange, "must be after open_minute"));
        }
        Ok(TradingPeriod { open, close })
    };
    let periods = items(wire, "periods", period)?;
    if !periods.is_sorted_by(|one, next| one.close < next.open) {
        return Err(Invalid::not_allowed("periods", "must be in time order, with a break between them"));
    }
    if last.close_minute - first.open_minute > i32::from(MINUTES_PER_DAY) {
        return Err(Invalid::new(
            "periods",
            Reason::OutOfRange,
            "must span at most 24 hours from first open to last close",
        ));
    }
    Ok(periods)
}

fn early_closes(wire: &[pb::EarlyClose]) -> Validated<Vec<EarlyClose>> {
    check_count(wire.len(), TradingCalendar::DATES_MAX, "early_closes")?;
    let mut closes = items(wire, "early_closes", |it| {
        Ok(EarlyClose { day: day(&it.date, "date")?, close: minute(it.close_minute, "close_minute")? })
    })?;
    closes.sort_unstable_by_key(|close| close.day);
    if !closes.is_sorted_by(|one, next| one.day < next.day) {
        return Err(Invalid::not_allowed("early_closes", "has two entries with the same date"));
    }
    Ok(closes)
}

fn items<W, T>(wire: &[W], field: &str, item: impl Fn(&W) -> Validated<T>) -> Validated<Vec<T>> {
    wire.iter().enumerate().map(|(index, it)| item(it).map_err(|error| error.within_item(field, index))).collect()
}

fn day(text: &str, field: &str) -> Validated<Day> {
    date(text, field)?.ok_or_else(|| Invalid::missing(field))
}

fn minute(minute: i32, field: &str) -> Validated<i32> {
    if minute.unsigned_abs() > u32::from(MINUTES_PER_DAY) {
        let message = format!("must be between -{MINUTES_PER_DAY} and {MINUTES_PER_DAY} minutes from midnight");
        return Err(Invalid::new(field, Reason::OutOfRange, message));
    }
    Ok(minute)
}

pub(super) fn report_trade(wire: &pb::ReportTrade) -> Validated<Box<ReportTrade>> {
    Ok(Box::new(ReportTrade {
        market: market(wire.market_id, "market_id")?,
        buyer: account(wire.buyer_account_id, "buyer_account_id")?,
        seller: account(wire.seller_account_id, "seller_account_id")?,
        price: price(wire.price, "price")?,
        quantity: quantity(wire.quantity, "quantity")?,
        reporter: optional_enum(wire.reporter, Side::from_number, "reporter")?,
        settles_at: time(wire.settles_at),
        fees: wire.fees.map(trade_fees).transpose()?,
    }))
}

fn trade_fees(wire: pb::TradeFees) -> Validated<TradeFees> {
    // Refuse `i64::MIN`: cancelling the trade negates the fee, which would overflow.
    let fee = |fee: i64, field| match fee {
        i64::MIN => Err(Invalid::new(field, Reason::OutOfRange, format!("must be at least -{}", i64::MAX))),
        fee => Ok(Amount(fee)),
    };
    Ok(TradeFees { buyer: fee(wire.buyer_fee, "fees.buyer_fee")?, seller: fee(wire.seller_fee, "fees.seller_fee")? })
}

pub(super) fn confirm_trade(wire: &pb::ConfirmTrade) -> Validated<ConfirmTrade> {
    let account = account(wire.account_id, "account_id")?;
    Ok(ConfirmTrade { account, report: Sequence(id(wire.report_id, "report_id")?) })
}

pub(super) fn withdraw_trade(wire: &pb::WithdrawTrade) -> Validated<WithdrawTrade> {
    Ok(WithdrawTrade { account: AccountId(wire.account_id), report: Sequence(id(wire.report_id, "report_id")?) })
}

pub(super) fn cancel_trade(wire: &pb::CancelTrade) -> Validated<Box<CancelTrade>> {
    let trade = Sequence(id(wire.trade_id, "trade_id")?);
    Ok(Box::new(CancelTrade { trade, correction: None, allow_overdraft: wire.allow_overdraft }))
}

pub(super) fn correct_trade(wire: &pb::CorrectTrade) -> Validated<Box<CancelTrade>> {
    let trade = Sequence(id(wire.trade_id, "trade_id")?);
    if (wire.price, wire.quantity) == (0, 0) {
        return Err(Invalid::new("price", Reason::Missing, "or quantity is required"));
    }
    let correction = Some(Correction {
        price: optional(wire.price, price, "price")?,
        quantity: optional(wire.quantity, quantity, "quantity")?,
    });
    Ok(Box::new(CancelTrade { trade, correction, allow_overdraft: wire.allow_overdraft }))
}
