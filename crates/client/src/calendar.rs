//! Market calendars: converts local trading hours into the phase changes that the ledger stores.

use counterfoil_core::command::SetMarketSchedule;
use jiff::civil::{Date, DateTime, Time, Weekday};
use jiff::tz::{AmbiguousOffset, TimeZone};
use jiff::{SignedDuration, Timestamp, ToSpan as _};

use crate::api::{self, Phase};

/// The number of days to schedule when no last day is given.
const DEFAULT_DAYS: i32 = 366;

/// A market's recurring trading hours.
#[derive(Debug, Clone)]
pub struct TradingHours {
    /// The local time at which continuous trading starts.
    pub open: Time,
    /// The local time at which the market closes, on the same day.
    pub close: Time,
    /// The time zone of `open` and `close`. A local time that occurs twice resolves to its first occurrence.
    pub zone: TimeZone,
    /// The length of the auction that ends at `open`; 0 for none.
    pub opening_auction_minutes: u16,
    /// The length of the auction that ends at `close`; 0 for none.
    pub closing_auction_minutes: u16,
    /// The days of the week on which the market opens.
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
    /// An opening auction overlaps the previous trading day.
    #[error("the opening auction starts before the market has closed on the day before")]
    AuctionOverlaps,
    /// A phase change cannot be represented as a timestamp.
    #[error("the date is out of range")]
    OutOfRange,
    /// The schedule has more phase changes than the ledger stores.
    #[error("a schedule holds at most {} phase changes: choose an earlier last day", SetMarketSchedule::CHANGES_MAX)]
    TooManyChanges,
    /// The schedule has no phase changes.
    #[error("the market never opens between now and the end of the schedule's last day")]
    NeverOpens,
}

impl TradingHours {
    /// Returns the phase changes after `now`, in order, for a `SetMarketSchedule` command.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if the hours are inconsistent, or if the schedule would be empty or too long.
    pub fn phase_changes(&self, now: Timestamp) -> Result<Vec<api::PhaseChange>, CalendarError> {
        let [opening_auction, closing_auction] =
            [self.opening_auction_minutes, self.closing_auction_minutes].map(|it| SignedDuration::from_mins(it.into()));
        if self.close.duration_since(self.open) <= closing_auction {
            return Err(CalendarError::ClosesTooEarly);
        }
        let today = self.zone.to_datetime(now).date();
        let last = self.last_day.unwrap_or(today.saturating_add(DEFAULT_DAYS.days()));
        let mut changes = Vec::new();
        for day in today.series(1.day()).take_while(|day| *day <= last) {
            if !self.weekdays.contains(&day.weekday()) || self.holidays.contains(&day) {
                continue;
            }
            let (opens, closes) = (day.to_datetime(self.open), day.to_datetime(self.close));
            let phases = [
                (self.opening_auction_minutes > 0).then(|| (opens - opening_auction, Phase::Auction)),
                Some((opens, Phase::Continuous)),
                (self.closing_auction_minutes > 0).then(|| (closes - closing_auction, Phase::Auction)),
                Some((closes, Phase::Closed)),
            ];
            for (local, phase) in phases.into_iter().flatten() {
                let offset = match self.zone.to_ambiguous_timestamp(local).offset() {
                    AmbiguousOffset::Unambiguous { offset } | AmbiguousOffset::Fold { before: offset, .. } => offset,
                    AmbiguousOffset::Gap { .. } => return Err(CalendarError::SkippedTime(local)),
                };
                let at = offset.to_timestamp(local).map_err(|_| CalendarError::OutOfRange)?;
                if at > now {
                    let time = i64::try_from(at.as_nanosecond()).ok().and_then(|time| u64::try_from(time).ok());
                    changes
                        .push(api::PhaseChange { time: time.ok_or(CalendarError::OutOfRange)?, phase: phase.into() });
                }
            }
            if changes.len() > SetMarketSchedule::CHANGES_MAX {
                return Err(CalendarError::TooManyChanges);
            }
        }
        if !changes.is_sorted_by(|one, next| one.time < next.time) {
            return Err(CalendarError::AuctionOverlaps);
        }
        if changes.is_empty() { Err(CalendarError::NeverOpens) } else { Ok(changes) }
    }
}
