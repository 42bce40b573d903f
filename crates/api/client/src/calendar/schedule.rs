//! Runs the ledger's calendar code on the API's messages.

use counterfoil_vocabulary::command::{EarlyClose, InvalidCalendar, SetMarketSchedule, TradingCalendar, TradingPeriod};
use counterfoil_vocabulary::types::{self, Day, Phase};
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

use super::error::CalendarError;
use crate::{api, time_zones};

pub const DAY_MINUTES: i32 = 24 * 60;
const EPOCH: Date = Date::constant(1970, 1, 1);
const MINUTE_NANOS: u64 = 60_000_000_000;

pub fn day(date: Date) -> Day {
    Day((date - EPOCH).get_days())
}

pub fn date(day: Day) -> Date {
    EPOCH.saturating_add(SignedDuration::from_hours(24 * i64::from(day.0)))
}

pub fn minutes(time: Time) -> i32 {
    i32::from(time.hour()) * 60 + i32::from(time.minute())
}

/// Returns the minutes of a trading date at which hours open and close. Hours that do not open before they close start on
/// the day before.
pub fn period(open: Time, close: Time) -> TradingPeriod {
    let close = if close == Time::midnight() { DAY_MINUTES } else { minutes(close) };
    TradingPeriod { open: minutes(open) - if minutes(open) >= close { DAY_MINUTES } else { 0 }, close }
}

pub fn ledger_time(at: Timestamp) -> Result<types::Timestamp, CalendarError> {
    let time = i64::try_from(at.as_nanosecond()).ok().and_then(|time| u64::try_from(time).ok());
    time.map(types::Timestamp).ok_or(CalendarError::OutOfRange)
}

pub fn find_zone(calendar: &api::TradingCalendar) -> Result<TimeZone, CalendarError> {
    time_zones::find(&calendar.zone).ok_or_else(|| CalendarError::UnknownZone(calendar.zone.clone()))
}

/// Converts a calendar without validating it, which the server does. A malformed date or weekday matches no day.
pub fn to_core(calendar: &api::TradingCalendar, zone: &TimeZone, last_day: Option<Date>) -> TradingCalendar {
    let early_close =
        |it: &api::EarlyClose| Some(EarlyClose { day: day(it.date.parse().ok()?), close: it.close_minute });
    let period = |it: &api::TradingPeriod| TradingPeriod { open: it.open_minute, close: it.close_minute };
    let mut core = TradingCalendar {
        zone: types::Text::cut(&calendar.zone),
        weekdays: (0..7).filter(|bit| calendar.weekdays.contains(&(bit + 1))).map(|bit| 1_u8 << bit).sum(),
        periods: calendar.periods.iter().map(period).collect(),
        opening_auction: calendar.opening_auction_minutes.try_into().unwrap_or(u16::MAX),
        closing_auction: calendar.closing_auction_minutes.try_into().unwrap_or(u16::MAX),
        holidays: calendar.holidays.iter().filter_map(|text| text.parse().ok()).map(day).collect(),
        early_closes: calendar.early_closes.iter().filter_map(early_close).collect(),
        last_day: last_day.map(day),
        offsets: time_zones::offsets(zone),
        one_off_sessions: Vec::new(),
    };
    for session in &calendar.one_off_sessions {
        let periods = session.periods.iter().map(period).collect();
        let session =
            session.date.parse().map(|date| counterfoil_vocabulary::command::OneOffSession { day: day(date), periods });
        core.one_off_sessions.extend(session);
    }
    core.one_off_sessions.sort_by_key(|session| session.day);
    core.holidays.sort_unstable();
    core.early_closes.sort_by_key(|early| early.day);
    core
}

/// Returns the phase changes from the start of the current day to the calendar's last day. Without a last day, they cover
/// a year, or as many whole days as the ledger can store.
///
/// The first change is in the past, so that the market always takes its phase immediately. The result depends only on
/// the local date of `now`.
pub fn fixed_schedule(
    calendar: &TradingCalendar,
    zone: &TimeZone,
    now: Timestamp,
) -> Result<Vec<api::PhaseChange>, CalendarError> {
    let now = ledger_time(now)?;
    let today = calendar.date_at(now);
    let last = calendar.last_day.unwrap_or(Day(today.0 + TradingCalendar::HORIZON_DAYS));
    let mut changes: Vec<_> = calendar.changes(today, last).take(SetMarketSchedule::CHANGES_MAX).collect();
    // Leave room for the initial change to `Closed`, and end with a whole day.
    if changes.len() == SetMarketSchedule::CHANGES_MAX {
        if calendar.last_day.is_some() {
            return Err(CalendarError::TooManyChanges);
        }
        changes.pop();
        while changes.pop_if(|change| change.phase != Phase::Closed).is_some() {}
    }
    calendar.check_sessions(today, last)?;
    if changes.last().is_none_or(|change| change.at <= now) {
        return Err(CalendarError::NeverOpens);
    }
    let midnight = zone.to_timestamp(date(today).into()).map_err(|_| CalendarError::OutOfRange)?;
    let start = ledger_time(midnight)?.min(changes[0].at);
    let time = start.0.checked_sub(MINUTE_NANOS).ok_or(CalendarError::OutOfRange)?;
    let mut schedule = vec![api::PhaseChange { time, phase: api::Phase::Closed.into() }];
    schedule.extend(changes.iter().map(|it| api::PhaseChange { time: it.at.0, phase: it.phase.number().into() }));
    Ok(schedule)
}

impl From<InvalidCalendar> for CalendarError {
    fn from(invalid: InvalidCalendar) -> Self {
        match invalid {
            InvalidCalendar::ClosesTooEarly => Self::ClosesTooEarly,
            InvalidCalendar::SkippedTime(day, minute) => {
                Self::SkippedTime(date(day).at(0, 0, 0, 0).saturating_add(SignedDuration::from_mins(minute.into())))
            }
            InvalidCalendar::AuctionOverlaps => Self::AuctionOverlaps,
            InvalidCalendar::NeverOpens => Self::NeverOpens,
            InvalidCalendar::EarlyClose(day) => Self::InvalidEarlyClose(date(day)),
            InvalidCalendar::NotATradingDay(day) => Self::NotATradingDay(date(day)),
            InvalidCalendar::TooManyDates => Self::TooManyDates,
            InvalidCalendar::NotAHoliday(day) => Self::NotAHoliday(date(day)),
            InvalidCalendar::NotAnEarlyClose(day) => Self::NotAnEarlyClose(date(day)),
            InvalidCalendar::OneOffSession(day) => Self::InvalidOneOffSession(date(day)),
            InvalidCalendar::NotAOneOffSession(day) => Self::NotAOneOffSession(date(day)),
        }
    }
}

/// Returns the time of a market's last scheduled phase change, or 0 if it has none.
#[must_use]
pub const fn schedule_end(market: &api::Market) -> u64 {
    market.schedule_ends_at
}
