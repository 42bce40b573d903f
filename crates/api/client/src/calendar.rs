//! Market calendars: converts local trading hours into the phase changes that the ledger stores.

mod edit;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::time::Duration;

use counterfoil_core::command::{SetMarketSchedule, TradingCalendar};
use jiff::civil::{Date, DateTime, Time, Weekday};
use jiff::tz::{AmbiguousOffset, TimeZone};
use jiff::{SignedDuration, Timestamp, ToSpan as _};

pub use self::edit::{CalendarEdit, HoursBasis};
use crate::api::{self, Phase};
use crate::format::duration;
use crate::time_zones;

/// The number of days to schedule when no last day is given.
const DEFAULT_DAYS: i32 = 366;
/// The number of days before the end of a schedule from which [`expiry_warning`] reports it.
pub const WARNING_DAYS: u64 = 30;
const DAY_MINUTES: i32 = 24 * 60;
pub(crate) const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/// A market's recurring trading hours.
#[derive(Debug, Clone)]
pub struct TradingHours {
    /// The local time at which continuous trading starts. If it is after `close`, the session is overnight: it starts
    /// on the day before its trading date. If it equals `close`, the session lasts 24 hours.
    pub open: Time,
    /// The local time at which the market closes. Midnight means the end of the trading date.
    pub close: Time,
    /// The time zone of `open` and `close`. A local time that occurs twice resolves to its first occurrence.
    pub zone: TimeZone,
    /// The length of the auction that ends at `open`; 0 for none.
    pub opening_auction_minutes: u16,
    /// The length of the auction that ends at `close`; 0 for none.
    pub closing_auction_minutes: u16,
    /// The days of the week that are trading dates.
    pub weekdays: Vec<Weekday>,
    /// The dates on which the market stays closed.
    pub holidays: Vec<Date>,
    /// The last day to schedule. Defaults to one year from now.
    pub last_day: Option<Date>,
}

/// The reason why trading hours cannot be converted into a schedule.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CalendarError {
    /// No time is left for continuous trading.
    #[error("the market must close after it opens, with enough time for the closing auction")]
    ClosesTooEarly,
    /// A phase change falls into a daylight saving gap.
    #[error("{0} does not exist in this time zone: clocks skip it")]
    SkippedTime(DateTime),
    /// An opening auction overlaps the previous session.
    #[error("the opening auction would start before the previous session has closed: shorten it, or open later")]
    AuctionOverlaps,
    /// A phase change cannot be represented as a timestamp.
    #[error("the date is out of range: a schedule must lie between 1970 and April 2262")]
    OutOfRange,
    /// The schedule has more phase changes than the ledger stores.
    #[error("a schedule holds at most {} phase changes: choose an earlier last day", SetMarketSchedule::CHANGES_MAX)]
    TooManyChanges,
    /// The schedule has no phase changes.
    #[error("the market never opens between now and the end of the schedule's last day")]
    NeverOpens,
    /// A break is empty, is outside the hours, or overlaps another.
    #[error(
        "a break must lie between the opening and the closing time, must not be empty, and must not touch \
         another break"
    )]
    InvalidBreak,
    /// A day has more periods than the ledger stores.
    #[error("a day can have at most {} breaks", TradingCalendar::PERIODS_MAX - 1)]
    TooManyBreaks,
    /// An early close is outside the hours, or leaves no time for the closing auction.
    #[error("the early close on {0} must be within the usual hours, with enough time for the closing auction")]
    InvalidEarlyClose(Date),
    /// An early close is on a date without a session.
    #[error("{0} cannot close early, because it is a holiday or not one of the trading days")]
    NotATradingDay(Date),
    /// The calendar has more holidays or early closes than the ledger stores.
    #[error("a calendar holds at most {} holidays and as many early closes", TradingCalendar::DATES_MAX)]
    TooManyDates,
    /// The date to remove is not a holiday.
    #[error("{0} is not a holiday in the market's calendar")]
    NotAHoliday(Date),
    /// The date to remove has no early close.
    #[error("{0} has no early close in the market's calendar")]
    NotAnEarlyClose(Date),
    /// The calendar's time zone is not in the time zone database.
    #[error("the time zone {0:?} is unknown")]
    UnknownZone(String),
    /// The market has no calendar to change.
    #[error("the market has no stored calendar: set its opening and closing times, which requires feature level 3")]
    NoCalendar,
}

impl TradingHours {
    /// Returns the phase changes after `now`, in order, for a `SetMarketSchedule` command.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if the hours are inconsistent, or if the schedule would be empty or too long.
    pub fn phase_changes(&self, now: Timestamp) -> Result<Vec<api::PhaseChange>, CalendarError> {
        Ok(after(changes_in(&self.zone, &self.calendar(&[])?, now, self.last_day)?, now))
    }

    /// Returns these hours in the form that the ledger stores. The market is halted during each break, which is given
    /// by its start and end.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if a break is outside the hours or overlaps another, or if there are too many.
    pub fn calendar(&self, breaks: &[(Time, Time)]) -> Result<api::TradingCalendar, CalendarError> {
        let close = if self.close == Time::midnight() { DAY_MINUTES } else { minutes(self.close) };
        let open = minutes(self.open) - if minutes(self.open) >= close { DAY_MINUTES } else { 0 };
        let mut breaks: Vec<_> = breaks.iter().map(|&(start, end)| [start, end].map(|it| since(open, it))).collect();
        breaks.sort_unstable();
        let bounds: Vec<i32> = [open].into_iter().chain(breaks.iter().flatten().copied()).chain([close]).collect();
        if !bounds.is_sorted_by(|one, next| one < next) {
            return Err(CalendarError::InvalidBreak);
        }
        if breaks.len() >= TradingCalendar::PERIODS_MAX {
            return Err(CalendarError::TooManyBreaks);
        }
        let weekdays = self.weekdays.iter().map(|day| weekday_number(*day));
        let period = |pair: &[i32]| api::TradingPeriod { open_minute: pair[0], close_minute: pair[1] };
        Ok(api::TradingCalendar {
            zone: self.zone.iana_name().unwrap_or_default().to_owned(),
            weekdays: BTreeSet::from_iter(weekdays).into_iter().collect(),
            periods: bounds.chunks_exact(2).map(period).collect(),
            opening_auction_minutes: self.opening_auction_minutes.into(),
            closing_auction_minutes: self.closing_auction_minutes.into(),
            holidays: BTreeSet::from_iter(&self.holidays).into_iter().map(ToString::to_string).collect(),
            early_closes: Vec::new(),
        })
    }
}

fn minutes(time: Time) -> i32 {
    i32::from(time.hour()) * 60 + i32::from(time.minute())
}

/// Converts a time of day to minutes since the midnight that starts the trading date. The result is the first
/// occurrence of that time at or after the minute `open`.
fn since(open: i32, time: Time) -> i32 {
    open.saturating_add((minutes(time) - open % DAY_MINUTES).rem_euclid(DAY_MINUTES))
}

fn weekday_number(day: Weekday) -> u32 {
    day.to_monday_one_offset().unsigned_abs().into()
}

fn is_trading_day(calendar: &api::TradingCalendar, day: Date) -> bool {
    calendar.weekdays.contains(&weekday_number(day.weekday())) && !calendar.holidays.contains(&day.to_string())
}

fn find_zone(calendar: &api::TradingCalendar) -> Result<TimeZone, CalendarError> {
    time_zones::find(&calendar.zone).ok_or_else(|| CalendarError::UnknownZone(calendar.zone.clone()))
}

fn nanoseconds(at: Timestamp) -> Result<u64, CalendarError> {
    let time = i64::try_from(at.as_nanosecond()).ok().and_then(|time| u64::try_from(time).ok());
    time.ok_or(CalendarError::OutOfRange)
}

fn after(mut changes: Vec<api::PhaseChange>, now: Timestamp) -> Vec<api::PhaseChange> {
    changes.retain(|change| i128::from(change.time) > now.as_nanosecond());
    changes
}

/// Converts the command to a `SetMarketSchedule`, for a cluster below feature level 3. The market then keeps its
/// current phase until the next scheduled change.
#[must_use]
pub fn as_schedule(set: api::SetTradingHours, now: Timestamp) -> api::SetMarketSchedule {
    api::SetMarketSchedule { market_id: set.market_id, changes: after(set.changes, now) }
}

/// Returns the phase changes for a `SetTradingHours` command, from the start of the current day to `last_day`. Without
/// a last day, the schedule covers a year, or as many whole days as the ledger can store.
///
/// The first change is in the past, so that the market always takes its phase immediately. The result depends only on
/// the local date of `now`.
///
/// # Errors
/// Returns a [`CalendarError`] if the calendar is inconsistent, or if the schedule would be empty or too long.
pub fn changes(
    calendar: &api::TradingCalendar,
    now: Timestamp,
    last_day: Option<Date>,
) -> Result<Vec<api::PhaseChange>, CalendarError> {
    changes_in(&find_zone(calendar)?, calendar, now, last_day)
}

fn changes_in(
    zone: &TimeZone,
    calendar: &api::TradingCalendar,
    now: Timestamp,
    last_day: Option<Date>,
) -> Result<Vec<api::PhaseChange>, CalendarError> {
    let today = zone.to_datetime(now).date();
    let last = last_day.unwrap_or(today.saturating_add(DEFAULT_DAYS.days()));
    let mut changes: Vec<(Timestamp, Phase)> = Vec::new();
    for day in today.series(1.day()).take_while(|day| *day <= last) {
        let mut of_day = changes_of_day(zone, calendar, day)?;
        // If a session starts at the moment when the previous one ends, open it 1 ns later. The market then closes in
        // between, which expires the day orders.
        if let Some((opens, _)) = of_day.first_mut()
            && changes.last().is_some_and(|(closes, _)| closes == opens)
        {
            *opens = opens.checked_add(SignedDuration::from_nanos(1)).map_err(|_| CalendarError::OutOfRange)?;
        }
        // Leave room for the initial change to `Closed`, which is inserted below.
        if changes.len() + of_day.len() >= SetMarketSchedule::CHANGES_MAX {
            if last_day.is_some() {
                return Err(CalendarError::TooManyChanges);
            }
            break;
        }
        changes.extend(of_day);
    }
    if !changes.is_sorted_by(|one, next| one.0 < next.0) {
        return Err(CalendarError::AuctionOverlaps);
    }
    let (Some(&(opens, _)), true) = (changes.first(), changes.last().is_some_and(|(at, _)| *at > now)) else {
        return Err(CalendarError::NeverOpens);
    };
    let midnight = zone.to_timestamp(today.into()).map_err(|_| CalendarError::OutOfRange)?;
    changes.insert(0, (earlier(opens.min(midnight), 1)?, Phase::Closed));
    changes
        .into_iter()
        .map(|(at, phase)| Ok(api::PhaseChange { time: nanoseconds(at)?, phase: phase.into() }))
        .collect()
}

fn earlier(at: Timestamp, minutes: u32) -> Result<Timestamp, CalendarError> {
    at.checked_sub(SignedDuration::from_mins(minutes.into())).map_err(|_| CalendarError::OutOfRange)
}

/// Returns the phase changes of one trading date. Periods follow the local clock; auctions last their real duration.
fn changes_of_day(
    zone: &TimeZone,
    calendar: &api::TradingCalendar,
    day: Date,
) -> Result<Vec<(Timestamp, Phase)>, CalendarError> {
    if !is_trading_day(calendar, day) {
        return Ok(Vec::new());
    }
    let date = day.to_string();
    let at = |minute: i32| {
        let local = day.to_datetime(Time::midnight()).checked_add(SignedDuration::from_mins(minute.into()));
        let local = local.map_err(|_| CalendarError::OutOfRange)?;
        match zone.to_ambiguous_timestamp(local).offset() {
            AmbiguousOffset::Unambiguous { offset } | AmbiguousOffset::Fold { before: offset, .. } => {
                offset.to_timestamp(local).map_err(|_| CalendarError::OutOfRange)
            }
            AmbiguousOffset::Gap { .. } => Err(CalendarError::SkippedTime(local)),
        }
    };
    let early_close = calendar.early_closes.iter().find(|it| it.date == date).map(|it| it.close_minute);
    let close = early_close.unwrap_or(i32::MAX);
    let too_early = || early_close.map_or(CalendarError::ClosesTooEarly, |_| CalendarError::InvalidEarlyClose(day));
    let mut changes = Vec::new();
    for period in calendar.periods.iter().filter(|period| period.open_minute < close) {
        changes.push((at(period.open_minute)?, Phase::Continuous));
        changes.push((at(period.close_minute.min(close))?, Phase::Halted));
    }
    let (closes, _) = changes.pop().ok_or_else(too_early)?;
    if calendar.opening_auction_minutes > 0 {
        changes.insert(0, (earlier(changes[0].0, calendar.opening_auction_minutes)?, Phase::Auction));
    }
    if calendar.closing_auction_minutes > 0 {
        changes.push((earlier(closes, calendar.closing_auction_minutes)?, Phase::Auction));
    }
    changes.push((closes, Phase::Closed));
    if changes.is_sorted_by(|one, next| one.0 < next.0) { Ok(changes) } else { Err(too_early()) }
}

/// Formats a minute of a trading date as a time of day, such as `17:30`.
fn clock(minute: i32) -> String {
    let minute = if minute == DAY_MINUTES { minute } else { minute.rem_euclid(DAY_MINUTES) };
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

/// Describes the regular hours, such as `Mon Tue 09:00-11:30, 12:30-15:00 Asia/Tokyo`.
#[must_use]
pub fn describe(calendar: &api::TradingCalendar) -> String {
    let days = (1..).zip(WEEKDAYS).filter(|(number, _)| calendar.weekdays.contains(number));
    let days = days.map(|(_, name)| name).collect::<Vec<_>>().join(" ");
    let period = |it: &api::TradingPeriod| format!("{}-{}", clock(it.open_minute), clock(it.close_minute));
    let periods = calendar.periods.iter().map(period).collect::<Vec<_>>().join(", ");
    let is_overnight = calendar.periods.first().is_some_and(|period| period.open_minute < 0);
    format!("{days} {periods} {}{}", calendar.zone, if is_overnight { ", opening on the day before" } else { "" })
}

/// Describes an early close, such as `2027-12-24 at 13:00`.
#[must_use]
pub fn describe_early_close(early: &api::EarlyClose) -> String {
    format!("{} at {}", early.date, clock(early.close_minute))
}

/// Returns the time of a market's last scheduled phase change, or 0 if it has none.
#[must_use]
pub fn schedule_end(market: &api::Market) -> u64 {
    // Older nodes return only the schedule.
    market.schedule.last().map_or(market.schedule_ends_at, |change| change.time)
}

/// Returns a warning if a market's schedule runs out within [`WARNING_DAYS`] of `now`, which is in nanoseconds since
/// the Unix epoch. A schedule that has already run out is detected only if `market` includes its calendar.
#[must_use]
pub fn expiry_warning(market: &api::Market, now: u64) -> Option<String> {
    let end = schedule_end(market);
    let remaining = Duration::from_nanos(end.saturating_sub(now));
    let when = match end {
        _ if market.delisted || remaining > Duration::from_secs(WARNING_DAYS * 86_400) => return None,
        0 => market.calendar.as_ref().map(|_| "has run out".to_owned())?,
        _ => format!("runs out in {}", duration(remaining)),
    };
    Some(format!("the schedule of {} {when}: extend it with `counterfoil ctl market hours`", market.symbol))
}
