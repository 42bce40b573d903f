//! Builds a `SetTradingHours` command from new hours or from a market's stored calendar, so that a retry is identical.

use counterfoil_core::command::TradingCalendar;
use counterfoil_core::types::CommandId;
use jiff::civil::{Date, Time};
use jiff::{Timestamp, ToSpan as _};

use super::{CalendarError, changes, find_zone, is_trading_day, schedule_end, since};
use crate::{Client, ClientError, api};

/// Changes to a calendar's dates, and to the length of its schedule.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct CalendarEdit {
    /// The dates that become holidays.
    pub add_holidays: Vec<Date>,
    /// The holidays that become trading dates again.
    pub remove_holidays: Vec<Date>,
    /// The dates that close early, each with its local closing time.
    pub early_closes: Vec<(Date, Time)>,
    /// The dates that close at the usual time again.
    pub remove_early_closes: Vec<Date>,
    /// The last day to schedule. By default, new hours and an expired calendar cover a year from now, and any other
    /// calendar keeps its last day.
    pub last_day: Option<Date>,
    /// Whether to schedule a stored calendar for a year from now, unless `last_day` is set.
    pub renew: bool,
}

/// The state from which a market's new schedule is computed.
#[derive(Debug, Clone)]
pub struct HoursBasis {
    market_id: u32,
    calendar: Option<api::TradingCalendar>,
    schedule_end: u64,
    now: Timestamp,
    is_retry: bool,
}

impl HoursBasis {
    /// Returns the basis for a first attempt at the time `now`. `market` must come from `GetMarket`.
    #[must_use]
    pub fn new(market: &api::Market, now: Timestamp) -> Self {
        let (market_id, calendar) = (market.market_id, market.calendar.clone());
        Self { market_id, calendar, schedule_end: schedule_end(market), now, is_retry: false }
    }

    /// Like [`Self::new`] for the current time. If a command with this `id` has already run, uses that command's time
    /// and the calendar that it stored, so that the same request gives the same command on a later day.
    ///
    /// # Errors
    /// Returns an error if a request fails.
    pub async fn load(client: &Client, market: &api::Market, id: Option<CommandId>) -> Result<Self, ClientError> {
        let mut basis = Self::new(market, Timestamp::now());
        let Some(id) = id else { return Ok(basis) };
        let earlier = match client.find_command_result(api::CommandScope::Admin, 0, id).await {
            // The operator of a single market may not be permitted to read results.
            Err(ClientError::Refused(refusal)) if refusal.code == tonic::Code::PermissionDenied => None,
            earlier => earlier?,
        };
        let Some(earlier) = earlier else { return Ok(basis) };
        basis.now = Timestamp::from_nanosecond(earlier.time.into()).unwrap_or(basis.now);
        basis.is_retry = true;
        let Some(position) = earlier.position.filter(|_| earlier.rejection == 0) else { return Ok(basis) };
        for event in client.record_events(position.sequence).await? {
            if let Some(api::event::Body::TradingHoursSet(set)) = event.body {
                basis.schedule_end = set.changes.last().map_or(0, |change| change.time);
                basis.calendar = set.calendar;
            }
        }
        Ok(basis)
    }

    /// Returns the time from which the schedule is computed.
    #[must_use]
    pub const fn now(&self) -> Timestamp {
        self.now
    }

    /// Returns the command that applies `edit` to `new`, or to the stored calendar if `new` is `None`. Past dates are
    /// dropped, so that a calendar that is renewed every year does not fill up.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if there is no calendar, or the result is inconsistent.
    pub fn command(
        &self,
        new: Option<api::TradingCalendar>,
        edit: &CalendarEdit,
    ) -> Result<api::SetTradingHours, CalendarError> {
        let keeps_end = new.is_none() && !edit.renew && i128::from(self.schedule_end) > self.now.as_nanosecond();
        let mut calendar = new.or_else(|| self.calendar.clone()).ok_or(CalendarError::NoCalendar)?;
        // Skip the check on a retry, because the first attempt has already removed these dates from the calendar.
        if !self.is_retry {
            check_removals(&calendar, edit)?;
        }
        let zone = find_zone(&calendar)?;
        apply(&mut calendar, edit, zone.to_datetime(self.now).date().saturating_sub(1.day()))?;
        // A close at midnight belongs to the day that it ends.
        let end = Timestamp::from_nanosecond(i128::from(self.schedule_end) - 1).ok().filter(|_| keeps_end);
        let last_day = edit.last_day.or(end.map(|end| zone.to_datetime(end).date()));
        let changes = changes(&calendar, self.now, last_day)?;
        Ok(api::SetTradingHours { market_id: self.market_id, changes, calendar: Some(calendar) })
    }
}

/// Checks that each date to remove is in the calendar. Otherwise a typing mistake would appear to succeed.
fn check_removals(calendar: &api::TradingCalendar, edit: &CalendarEdit) -> Result<(), CalendarError> {
    if let Some(day) = edit.remove_holidays.iter().find(|day| !calendar.holidays.contains(&day.to_string())) {
        return Err(CalendarError::NotAHoliday(*day));
    }
    let closes_early = |day: &Date| calendar.early_closes.iter().any(|early| early.date == day.to_string());
    let unknown = edit.remove_early_closes.iter().find(|day| !closes_early(day));
    unknown.map_or(Ok(()), |day| Err(CalendarError::NotAnEarlyClose(*day)))
}

/// Applies the edit, and drops the dates before `first`. Dates of the form `YYYY-MM-DD` sort correctly as text.
fn apply(calendar: &mut api::TradingCalendar, edit: &CalendarEdit, first: Date) -> Result<(), CalendarError> {
    let is_kept = |date: &str, removed: &[Date]| {
        date >= first.to_string().as_str() && removed.iter().all(|day| day.to_string() != date)
    };
    calendar.holidays.extend(edit.add_holidays.iter().map(ToString::to_string));
    calendar.holidays.retain(|date| is_kept(date, &edit.remove_holidays));
    calendar.holidays.sort_unstable();
    calendar.holidays.dedup();

    let open = calendar.periods.first().map_or(0, |period| period.open_minute);
    let close = calendar.periods.last().map_or(0, |period| period.close_minute);
    for &(day, time) in &edit.early_closes {
        if !is_trading_day(calendar, day) {
            return Err(CalendarError::NotATradingDay(day));
        }
        let early = api::EarlyClose { date: day.to_string(), close_minute: since(open, time) };
        if early.close_minute == open || early.close_minute >= close {
            return Err(CalendarError::InvalidEarlyClose(day));
        }
        calendar.early_closes.retain(|other| other.date != early.date);
        calendar.early_closes.push(early);
    }
    calendar.early_closes.retain(|early| is_kept(&early.date, &edit.remove_early_closes));
    calendar.early_closes.sort_unstable_by(|one, other| one.date.cmp(&other.date));
    if calendar.holidays.len().max(calendar.early_closes.len()) > TradingCalendar::DATES_MAX {
        return Err(CalendarError::TooManyDates);
    }
    Ok(())
}
