//! The mappings of market schedules and trading calendars.

use super::prelude::*;
use crate::time_zones;

const MINUTES_PER_DAY: u16 = 24 * 60;

two_way! {
    |wire, it|
    SetMarketSchedule { market_id: market, changes = phase_changes };
    SetTradingHours { market_id: market, changes = phase_changes }
    incoming { calendar: calendar(wire)?, older_form: false }
    outgoing { calendar: it.calendar.as_ref().map(ToWire::to_wire), clear: None };

    EditTradingCalendar {
        market_id: market, add_holidays = dates, remove_holidays = dates, early_closes = early_closes,
        remove_early_closes = dates, last_date: last_day, remove_last_date: remove_last_day, zone,
        one_off_sessions = one_off_sessions, remove_one_off_sessions = dates,
    }
    incoming { offsets: if wire.zone.is_empty() { Vec::new() } else { offsets(&wire.zone, "zone")? } };

    PhaseChange { time: at, phase };

    TradingCalendar {
        zone = zone, periods = periods, opening_auction_minutes: opening_auction = at_most(MINUTES_PER_DAY),
        closing_auction_minutes: closing_auction = at_most(MINUTES_PER_DAY), holidays = dates,
        early_closes = early_closes, last_date: last_day, one_off_sessions = one_off_sessions,
    }
    incoming { weekdays: weekdays(&wire.weekdays)?, offsets: Vec::new() }
    outgoing { weekdays: (1..=u8::BITS).filter(|weekday| it.weekdays & 1 << (weekday - 1) != 0).collect() };

    TradingPeriod { open_minute: open = minute, close_minute: close = minute } check closes_after_opening;
    OneOffSession { date: day, periods = periods };
    EarlyClose { date: day, close_minute: close = minute };
}

/// Returns the time at which a market's trading date starts, given the time at which that date starts in UTC.
///
/// # Errors
/// Returns [`Invalid`] if the calendar is invalid, or its time zone is unknown.
pub fn trading_date_start(wire: &pb::TradingCalendar, utc_start: u64) -> Result<u64, Invalid> {
    let calendar = TradingCalendar::from_wire(wire, "calendar")?;
    let calendar = TradingCalendar { offsets: offsets(&wire.zone, "calendar.zone")?, ..calendar };
    Ok(calendar.start_of(Day::of(Timestamp(utc_start))).0)
}

fn phase_changes(wire: &[pb::PhaseChange], field: &str) -> Validated<Vec<PhaseChange>> {
    check_length(wire.len(), field, SetMarketSchedule::CHANGES_MAX)?;
    let is_sorted = wire.is_sorted_by(|one, next| one.time < next.time);
    forbid(!is_sorted, field, "must be in strictly ascending order of time")?;
    wire.iter().map(|change| PhaseChange::from_wire(change, field)).collect()
}

fn zone(name: &str, field: &str) -> Validated<Text> {
    let zone = non_empty_line(name, field)?;
    find_zone(name, field).map(|_| zone)
}

fn find_zone(name: &str, field: &str) -> Validated<jiff::tz::TimeZone> {
    let message = "must be an IANA time zone, such as Europe/Berlin";
    time_zones::find_preloaded(name).ok_or_else(|| Invalid::new(field, Reason::UnknownValue, message))
}

fn offsets(zone: &str, field: &str) -> Validated<Vec<UtcOffset>> {
    Ok(time_zones::offsets(&find_zone(zone, field)?))
}

/// Converts a command's calendar, and adds its zone's offsets if the ledger is to compute the schedule.
fn calendar(wire: &pb::SetTradingHours) -> Validated<Option<TradingCalendar>> {
    let Some(given) = &wire.calendar else { return Ok(None) };
    let mut calendar = TradingCalendar::from_wire(given, "calendar")?;
    if wire.changes.is_empty() {
        calendar.offsets = offsets(&given.zone, "calendar.zone")?;
    } else {
        forbid(calendar.last_day.is_some(), "calendar.last_date", "cannot be combined with changes")?;
        forbid(!calendar.one_off_sessions.is_empty(), "calendar.one_off_sessions", "cannot be combined with changes")?;
    }
    Ok(Some(calendar))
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

fn dates(wire: &[String], field: &str) -> Validated<Vec<Day>> {
    let mut dates = counted_list(wire, field, TradingCalendar::DATES_MAX)?;
    dates.sort_unstable();
    dates.dedup();
    Ok(dates)
}

fn early_closes(wire: &[pb::EarlyClose], field: &str) -> Validated<Vec<EarlyClose>> {
    let mut closes: Vec<EarlyClose> = counted_list(wire, field, TradingCalendar::DATES_MAX)?;
    closes.sort_unstable_by_key(|close| close.day);
    forbid(!closes.is_sorted_by(|one, next| one.day < next.day), field, "has two entries with the same date")?;
    Ok(closes)
}

fn one_off_sessions(wire: &[pb::OneOffSession], field: &str) -> Validated<Vec<OneOffSession>> {
    let mut sessions: Vec<OneOffSession> = counted_list(wire, field, TradingCalendar::DATES_MAX)?;
    sessions.sort_unstable_by_key(|session| session.day);
    forbid(!sessions.is_sorted_by(|one, next| one.day < next.day), field, "has two entries with the same date")?;
    Ok(sessions)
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
