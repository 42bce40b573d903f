//! Trading calendars, and the commands that set and edit them.

mod phases;

pub use phases::InvalidCalendar;

use super::terms::PhaseChange;
use crate::codec::record;
use crate::types::{Day, MarketId, Text};

record! {
    /// Replaces a market's calendar and schedule, with immediate effect.
    pub struct SetTradingHours {
        /// The market.
        pub market: MarketId,
        /// A fixed schedule, in strictly increasing time order. The latest change that is not in the future sets the
        /// current phase. Without changes, the ledger computes the schedule from the calendar.
        pub changes: Vec<PhaseChange>,
        /// The trading hours.
        pub calendar: Option<TradingCalendar>,
    }
    form {
        /// Whether the command arrived as `SetMarketSchedule`, which has no calendar and no past changes.
        pub older_form: bool,
    }
}

record! {
    /// Changes the dates of a market's calendar. A date that is both added and removed is removed.
    #[derive(Default)]
    pub struct EditTradingCalendar {
        /// The market.
        pub market: MarketId,
        /// The dates that become holidays.
        pub add_holidays: Vec<Day>,
        /// The holidays that become trading dates again.
        pub remove_holidays: Vec<Day>,
        /// The dates that close early. Times that are 24 hours apart mean the same time within the session.
        pub early_closes: Vec<EarlyClose>,
        /// The dates that close at the usual time again.
        pub remove_early_closes: Vec<Day>,
        /// The new last trading date.
        pub last_day: Option<Day>,
        /// Whether the calendar continues indefinitely, unless `last_day` is set.
        pub remove_last_day: bool,
        /// The calendar's time zone, if its offsets are replaced.
        pub zone: Option<Text>,
        /// The new [`TradingCalendar::offsets`], if `zone` is set.
        pub offsets: Vec<UtcOffset>,
    }
    optional {
        /// The dates that get hours of their own.
        1 => pub one_off_sessions: Vec<OneOffSession>,
        /// The dates that follow the usual hours again.
        2 => pub remove_one_off_sessions: Vec<Day>,
    }
}

record! {
    /// A market's trading hours, in local time.
    #[derive(Default)]
    pub struct TradingCalendar {
        /// The IANA name of the time zone.
        pub zone: Text,
        /// The trading weekdays: bit 0 is Monday and bit 6 is Sunday.
        pub weekdays: u8,
        /// The periods of trading on each trading day, in time order. At most [`Self::PERIODS_MAX`].
        pub periods: Vec<TradingPeriod>,
        /// The duration of the opening auction, in minutes.
        pub opening_auction: u16,
        /// The duration of the closing auction, in minutes.
        pub closing_auction: u16,
        /// The days without trading, in date order. At most [`Self::DATES_MAX`].
        pub holidays: Vec<Day>,
        /// The days that close early, in date order. At most [`Self::DATES_MAX`].
        pub early_closes: Vec<EarlyClose>,
    }
    optional {
        /// The last trading date, after which the market stays closed.
        1 => pub last_day: Option<Day>,
        /// The zone's offsets, in time order. The leader copies them from its time zone database into the command, so
        /// all replicas use the same ones. Empty if the calendar only describes a fixed schedule.
        2 => pub offsets: Vec<UtcOffset>,
        /// The dates that have hours of their own, in date order. At most [`Self::DATES_MAX`].
        3 => pub one_off_sessions: Vec<OneOffSession>,
    }
}

impl TradingCalendar {
    /// The maximum number of trading periods per day.
    pub const PERIODS_MAX: usize = 8;
    /// The maximum number of holidays, of early closes, and of one-off sessions.
    pub const DATES_MAX: usize = 512;
}

record! {
    /// A period of trading, in minutes of local time after the midnight that starts the trading date. An overnight
    /// session opens at a negative time, on the previous evening.
    #[derive(Copy)]
    pub struct TradingPeriod {
        /// The start.
        pub open: i32,
        /// The end.
        pub close: i32,
    }
}

record! {
    /// The hours of one date, which replace its usual hours. It applies on any weekday, and on a holiday.
    pub struct OneOffSession {
        /// The trading date.
        pub day: Day,
        /// The periods of trading, as in [`TradingCalendar::periods`].
        pub periods: Vec<TradingPeriod>,
    }
}

record! {
    /// A trading day that ends before the usual time.
    #[derive(Copy)]
    pub struct EarlyClose {
        /// The trading date.
        pub day: Day,
        /// The closing time, as in [`TradingPeriod`].
        pub close: i32,
    }
}

record! {
    /// A time zone's offset from UTC, which applies until the next one starts.
    #[derive(Copy, Default)]
    pub struct UtcOffset {
        /// The start, in seconds since the Unix epoch. A zone's first offset also applies before its start.
        pub from: i64,
        /// The number of seconds by which local time is ahead of UTC.
        pub seconds: i32,
    }
}
