//! The mappings of market schedules and trading calendars.

use jiff::tz::TimeZoneDatabase;

use super::prelude::*;

const MINUTES_PER_DAY: u16 = 24 * 60;

two_way! {
    |wire, it|
    SetMarketSchedule { market_id: market, changes = phase_changes };
    SetTradingHours { market_id: market, changes = phase_changes, calendar };
    PhaseChange { time: at, phase };

    TradingCalendar {
        zone = zone,
        periods = periods,
        opening_auction_minutes: opening_auction = at_most(MINUTES_PER_DAY),
        closing_auction_minutes: closing_auction = at_most(MINUTES_PER_DAY),
        holidays = holidays,
        early_closes = early_closes,
    }
    incoming { weekdays: weekdays(&wire.weekdays)? }
    outgoing { weekdays: (1..=u8::BITS).filter(|weekday| it.weekdays & 1 << (weekday - 1) != 0).collect() };

    TradingPeriod { open_minute: open = minute, close_minute: close = minute } check closes_after_opening;
    EarlyClose { date: day, close_minute: close = minute };
}

fn phase_changes(wire: &[pb::PhaseChange], field: &str) -> Validated<Vec<PhaseChange>> {
    check_length(wire.len(), field, SetMarketSchedule::CHANGES_MAX)?;
    let is_sorted = wire.is_sorted_by(|one, next| one.time < next.time);
    forbid(!is_sorted, field, "must be in strictly ascending order of time")?;
    wire.iter().map(|change| PhaseChange::from_wire(change, field)).collect()
}

fn zone(name: &str, field: &str) -> Validated<Text> {
    let zone = non_empty_line(name, field)?;
    // Only the bundled database is consulted, so that every node of a release accepts the same names.
    let is_known = TimeZoneDatabase::bundled().get(name).is_ok_and(|zone| !zone.is_unknown());
    ensure(is_known, field, Reason::UnknownValue, "must be an IANA time zone, such as Europe/Berlin")?;
    Ok(zone)
}

fn weekdays(wire: &[u32]) -> Validated<u8> {
    required(wire.first(), "weekdays")?;
    wire.iter().try_fold(0, |bits, weekday| match weekday {
        1..=7 => Ok(bits | 1 << (weekday - 1)),
        _ => Err(Invalid::new("weekdays", Reason::OutOfRange, "must be between 1 (Monday) and 7 (Sunday)")),
    })
}

fn periods(wire: &[pb::TradingPeriod], field: &str) -> Validated<Vec<TradingPeriod>> {
    let periods: Vec<TradingPeriod> = counted_list(wire, field, TradingCalendar::PERIODS_MAX)?;
    let (first, last) = required(periods.first().zip(periods.last()), field)?;
    let is_sorted = periods.is_sorted_by(|one, next| one.close < next.open);
    forbid(!is_sorted, field, "must be in time order, with a break between them")?;
    let fits_a_day = last.close - first.open <= i32::from(MINUTES_PER_DAY);
    ensure(fits_a_day, field, Reason::OutOfRange, "must span at most 24 hours from first open to last close")?;
    Ok(periods)
}

fn holidays(wire: &[String], field: &str) -> Validated<Vec<Day>> {
    let mut holidays = counted_list(wire, field, TradingCalendar::DATES_MAX)?;
    holidays.sort_unstable();
    holidays.dedup();
    Ok(holidays)
}

fn early_closes(wire: &[pb::EarlyClose], field: &str) -> Validated<Vec<EarlyClose>> {
    let mut closes: Vec<EarlyClose> = counted_list(wire, field, TradingCalendar::DATES_MAX)?;
    closes.sort_unstable_by_key(|close| close.day);
    forbid(!closes.is_sorted_by(|one, next| one.day < next.day), field, "has two entries with the same date")?;
    Ok(closes)
}

fn minute(minute: &i32, field: &str) -> Validated<i32> {
    if minute.unsigned_abs() > u32::from(MINUTES_PER_DAY) {
        let message = format!("must be between -{MINUTES_PER_DAY} and {MINUTES_PER_DAY} minutes from midnight");
        return Err(Invalid::new(field, Reason::OutOfRange, message));
    }
    Ok(*minute)
}

fn closes_after_opening(it: &TradingPeriod) -> Validated<()> {
    ensure(it.close > it.open, "close_minute", Reason::OutOfRange, "must be after open_minute")
}
