//! The settings that new trading hours keep from a market's stored calendar.

use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

use crate::client::calendar::CalendarError;
use crate::client::{api, time_zones};

/// A stored calendar without its past dates, or the initial settings. The ledger has validated its values.
pub struct KeptCalendar(api::TradingCalendar);

impl KeptCalendar {
    pub fn of(stored: Option<&api::TradingCalendar>, now: Timestamp) -> Self {
        let initial =
            || api::TradingCalendar { zone: "UTC".to_owned(), weekdays: (1..=5).collect(), ..Default::default() };
        let mut kept = Self(stored.cloned().unwrap_or_else(initial));
        // The ledger drops the dates before yesterday, and reports each one that a command has as a mistake.
        let today = kept.zone().unwrap_or(TimeZone::UTC).to_datetime(now).date();
        let yesterday = today.yesterday().unwrap_or(today).to_string();
        kept.0.holidays.retain(|date| *date >= yesterday);
        kept.0.early_closes.retain(|early| early.date >= yesterday);
        kept.0.one_off_sessions.retain(|session| session.date >= yesterday);
        kept
    }

    pub fn zone(&self) -> Result<TimeZone, CalendarError> {
        time_zones::find(&self.0.zone).ok_or_else(|| CalendarError::UnknownZone(self.0.zone.clone()))
    }

    pub fn opening_auction_minutes(&self) -> u16 {
        self.0.opening_auction_minutes.try_into().unwrap_or(u16::MAX)
    }

    pub fn closing_auction_minutes(&self) -> u16 {
        self.0.closing_auction_minutes.try_into().unwrap_or(u16::MAX)
    }

    pub fn weekdays(&self) -> Vec<Weekday> {
        let week = (1..=7).zip(Weekday::Monday.cycle_forward());
        week.filter(|(number, _)| self.0.weekdays.contains(number)).map(|(_, day)| day).collect()
    }

    /// Returns the start and the end of each gap between two periods.
    pub fn breaks(&self) -> Vec<(Time, Time)> {
        let clock = |minute: i32| Time::midnight().wrapping_add(SignedDuration::from_mins(minute.into()));
        self.0
            .periods
            .array_windows()
            .map(|[before, after]| (clock(before.close_minute), clock(after.open_minute)))
            .collect()
    }

    pub fn holidays(&self) -> Vec<Date> {
        self.0.holidays.iter().filter_map(|date| date.parse().ok()).collect()
    }

    pub fn last_day(&self) -> Option<Date> {
        self.0.last_date.parse().ok()
    }

    /// Gives a new calendar the early closes and the one-off sessions.
    pub fn with_special_days(&self, new: api::TradingCalendar) -> api::TradingCalendar {
        api::TradingCalendar {
            early_closes: self.0.early_closes.clone(),
            one_off_sessions: self.0.one_off_sessions.clone(),
            ..new
        }
    }
}
