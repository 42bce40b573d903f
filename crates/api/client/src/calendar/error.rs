//! The errors of calendars.

use counterfoil_vocabulary::command::{SetMarketSchedule, TradingCalendar};
use jiff::civil::{Date, DateTime};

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
    /// The calendar has more holidays, early closes or one-off sessions than the ledger stores.
    #[error(
        "a calendar holds at most {} holidays, and as many early closes and one-off sessions",
        TradingCalendar::DATES_MAX
    )]
    TooManyDates,
    /// The date to remove is not a holiday.
    #[error("{0} is not a holiday in the market's calendar")]
    NotAHoliday(Date),
    /// The date to remove has no early close.
    #[error("{0} has no early close in the market's calendar")]
    NotAnEarlyClose(Date),
    /// A one-off session overlaps another session, has no time for its auctions, or is outside its trading date.
    #[error(
        "the session on {0} must lie within its trading date, must not overlap another session or follow the last \
         date, and needs enough time for its auctions"
    )]
    InvalidOneOffSession(Date),
    /// The date to remove has no one-off session.
    #[error("{0} has no one-off session in the market's calendar")]
    NotAOneOffSession(Date),
    /// The calendar's time zone is not in the time zone database.
    #[error("the time zone {0:?} is unknown")]
    UnknownZone(String),
    /// The market has no calendar to change.
    #[error("the market has no stored calendar: set its opening and closing times")]
    NoCalendar,
}
