//! Market calendars: builds, edits and describes them.
//!
//! The ledger computes a market's phase changes from its calendar.

mod edit;
mod error;
mod schedule;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::time::Duration;

use counterfoil_vocabulary::command::{TradingCalendar, TradingPeriod};
use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;

pub use self::edit::{CalendarEdit, HoursBasis};
pub use self::error::CalendarError;
pub use self::schedule::schedule_end;
use self::schedule::{DAY_MINUTES, minutes};
use crate::api;
use crate::format::duration;

/// The number of days before the end of a schedule from which [`expiry_warning`] reports it.
pub const WARNING_DAYS: u64 = 30;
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
}

impl TradingHours {
    /// Returns these hours in the form that the ledger stores. The market is halted during each break, which is given
    /// by its start and end.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if a break is outside the hours or overlaps another, or if there are too many.
    pub fn calendar(&self, breaks: &[(Time, Time)]) -> Result<api::TradingCalendar, CalendarError> {
        let TradingPeriod { open, close } = schedule::period(self.open, self.close);
        let in_session = |time| open + (minutes(time) - open).rem_euclid(DAY_MINUTES);
        let mut breaks: Vec<_> = breaks.iter().map(|&(start, end)| [start, end].map(in_session)).collect();
        breaks.sort_unstable();
        let bounds: Vec<i32> = [open].into_iter().chain(breaks.iter().flatten().copied()).chain([close]).collect();
        if !bounds.is_sorted_by(|one, next| one < next) {
            return Err(CalendarError::InvalidBreak);
        }
        if breaks.len() >= TradingCalendar::PERIODS_MAX {
            return Err(CalendarError::TooManyBreaks);
        }
        let weekdays = self.weekdays.iter().map(|day| u32::from(day.to_monday_one_offset().unsigned_abs()));
        let period = |&[open_minute, close_minute]: &[i32; 2]| api::TradingPeriod { open_minute, close_minute };
        Ok(api::TradingCalendar {
            zone: self.zone.iana_name().unwrap_or_default().to_owned(),
            weekdays: BTreeSet::from_iter(weekdays).into_iter().collect(),
            periods: bounds.as_chunks().0.iter().map(period).collect(),
            opening_auction_minutes: self.opening_auction_minutes.into(),
            closing_auction_minutes: self.closing_auction_minutes.into(),
            holidays: BTreeSet::from_iter(&self.holidays).into_iter().map(ToString::to_string).collect(),
            ..Default::default()
        })
    }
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
    let periods = describe_periods(&calendar.periods);
    let is_overnight = calendar.periods.first().is_some_and(|period| period.open_minute < 0);
    format!("{days} {periods} {}{}", calendar.zone, if is_overnight { ", opening on the day before" } else { "" })
}

fn describe_periods(periods: &[api::TradingPeriod]) -> String {
    let period = |it: &api::TradingPeriod| format!("{}-{}", clock(it.open_minute), clock(it.close_minute));
    periods.iter().map(period).collect::<Vec<_>>().join(", ")
}

/// Describes a one-off session, such as `2027-11-06 18:00-19:00`.
#[must_use]
pub fn describe_one_off_session(session: &api::OneOffSession) -> String {
    format!("{} {}", session.date, describe_periods(&session.periods))
}

/// Describes an early close, such as `2027-12-24 at 13:00`.
#[must_use]
pub fn describe_early_close(early: &api::EarlyClose) -> String {
    format!("{} at {}", early.date, clock(early.close_minute))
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
