//! Builds the command that sets or edits a market's calendar, so that a retry is identical.

use counterfoil_proto::convert::ToWire;
use counterfoil_vocabulary::command::{EarlyClose, EditTradingCalendar, OneOffSession, TradingCalendar};
use counterfoil_vocabulary::types::{self, CommandId};
use jiff::Timestamp;
use jiff::civil::{Date, Time};

use super::error::CalendarError;
use super::schedule::{date, day, find_zone, fixed_schedule, ledger_time, minutes, schedule_end, to_core};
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
    /// The last trading date. By default, a stored calendar keeps its last date, and a fixed schedule that is new or
    /// has run out covers a year.
    pub last_day: Option<Date>,
    /// Whether to remove a stored calendar's last date, unless `last_day` is set.
    pub renew: bool,
    /// The dates that get hours of their own, each with its local opening and closing time. A date that is listed several
    /// times has several periods.
    pub one_off_sessions: Vec<(Date, Time, Time)>,
    /// The dates that follow the usual hours again.
    pub remove_one_off_sessions: Vec<Date>,
}

impl CalendarEdit {
    fn to_core(&self) -> EditTradingCalendar {
        let days = |dates: &[Date]| dates.iter().copied().map(day).collect();
        let early_close = |&(date, time): &(Date, Time)| EarlyClose { day: day(date), close: minutes(time) };
        EditTradingCalendar {
            add_holidays: days(&self.add_holidays),
            remove_holidays: days(&self.remove_holidays),
            early_closes: self.early_closes.iter().map(early_close).collect(),
            remove_early_closes: days(&self.remove_early_closes),
            last_day: self.last_day.map(day),
            remove_last_day: self.renew,
            one_off_sessions: self.sessions_by_date(),
            remove_one_off_sessions: days(&self.remove_one_off_sessions),
            ..EditTradingCalendar::default()
        }
    }

    fn sessions_by_date(&self) -> Vec<OneOffSession> {
        let dated =
            self.one_off_sessions.iter().map(|&(date, open, close)| (day(date), super::schedule::period(open, close)));
        let mut periods: Vec<_> = dated.collect();
        periods.sort_by_key(|(day, period)| (*day, period.open));
        let of_each_date = periods.chunk_by(|one, next| one.0 == next.0);
        let sessions = of_each_date
            .map(|all| OneOffSession { day: all[0].0, periods: all.iter().map(|(_, period)| *period).collect() });
        sessions.collect()
    }
}

/// The state from which a market's new schedule is computed.
#[derive(Debug, Clone)]
pub struct HoursBasis {
    market_id: u32,
    calendar: Option<api::TradingCalendar>,
    schedule_end: u64,
    now: Timestamp,
    is_retry: bool,
    retries_fixed_schedule: bool,
}

impl HoursBasis {
    /// Returns the basis for a first attempt at the time `now`. `market` must come from `GetMarket`.
    #[must_use]
    pub fn new(market: &api::Market, now: Timestamp) -> Self {
        Self {
            market_id: market.market_id,
            calendar: market.calendar.clone(),
            schedule_end: schedule_end(market),
            now,
            is_retry: false,
            retries_fixed_schedule: false,
        }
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
                // A fixed schedule from `command` starts in the past, and the ledger lists only future changes.
                basis.retries_fixed_schedule = set.changes.first().is_some_and(|first| first.time <= earlier.time);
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

    /// Returns the stored calendar, or the one that the first attempt of a retry stored.
    #[must_use]
    pub const fn calendar(&self) -> Option<&api::TradingCalendar> {
        self.calendar.as_ref()
    }

    /// Returns whether the first attempt sent a fixed schedule, which only [`Self::command`] reproduces.
    #[must_use]
    pub const fn retries_fixed_schedule(&self) -> bool {
        self.retries_fixed_schedule
    }

    /// Returns the command that applies `edit` to `new`, or to the stored calendar if `new` is `None`, and sets a fixed
    /// schedule. It overwrites concurrent edits, so use [`Self::running_command`] unless
    /// [`Self::retries_fixed_schedule`] holds.
    ///
    /// # Errors
    /// Returns a [`CalendarError`] if there is no calendar, or the result is inconsistent.
    pub fn command(
        &self,
        new: Option<api::TradingCalendar>,
        edit: &CalendarEdit,
    ) -> Result<api::SetTradingHours, CalendarError> {
        let (calendar, mut edited) = self.edited(new, edit)?;
        edited.drop_past_dates(ledger_time(self.now)?)?;
        let changes = fixed_schedule(&edited, &find_zone(&calendar)?, self.now)?;
        Ok(api::SetTradingHours {
            market_id: self.market_id,
            changes,
            calendar: Some(with_dates(calendar, &edited)),
            clear: None,
        })
    }

    /// Like [`Self::command`], but the ledger computes the schedule and edits the stored calendar.
    ///
    /// # Errors
    /// Returns the [`CalendarError`] for which the ledger would reject the command.
    pub fn running_command(
        &self,
        new: Option<api::TradingCalendar>,
        edit: &CalendarEdit,
    ) -> Result<api::command::Body, CalendarError> {
        let is_new = new.is_some();
        let (calendar, edited) = self.edited(new, edit)?;
        let mut stored = edited.clone();
        stored.drop_past_dates(ledger_time(self.now)?)?;
        stored.check(ledger_time(self.now)?)?;
        let last_date = edit.last_day.map(|date| date.to_string());
        if is_new || edit.last_day.is_some() {
            stored.check_opens(ledger_time(self.now)?)?;
        }
        if is_new {
            let mut calendar = with_dates(calendar, &edited);
            calendar.last_date = last_date.unwrap_or(calendar.last_date);
            let set = api::SetTradingHours {
                market_id: self.market_id,
                changes: Vec::new(),
                calendar: Some(calendar),
                clear: None,
            };
            return Ok(api::command::Body::SetTradingHours(Box::new(set)));
        }
        let edit = ToWire::to_wire(&edit.to_core());
        let edit = api::EditTradingCalendar { market_id: self.market_id, zone: calendar.zone, ..edit };
        Ok(api::command::Body::EditTradingCalendar(Box::new(edit)))
    }

    /// Returns the calendar before and after the edit.
    fn edited(
        &self,
        new: Option<api::TradingCalendar>,
        edit: &CalendarEdit,
    ) -> Result<(api::TradingCalendar, TradingCalendar), CalendarError> {
        let keeps_end = new.is_none() && i128::from(self.schedule_end) > self.now.as_nanosecond();
        let calendar = new.or_else(|| self.calendar.clone()).ok_or(CalendarError::NoCalendar)?;
        let mut core = to_core(&calendar, &find_zone(&calendar)?, None);
        core.end_with_schedule(keeps_end.then_some(types::Timestamp(self.schedule_end)));
        let edit = edit.to_core();
        // The first attempt has already removed the dates from the calendar.
        if !self.is_retry {
            core.check_removals(&edit)?;
        }
        Ok((calendar, core.edited(&edit)?))
    }
}

/// Replaces a calendar's dates with those of `edited`. Malformed dates stay, so that the server refuses them.
fn with_dates(mut calendar: api::TradingCalendar, edited: &TradingCalendar) -> api::TradingCalendar {
    calendar.holidays.retain(|text| text.parse::<Date>().is_err());
    calendar.holidays.extend(edited.holidays.iter().map(|day| date(*day).to_string()));
    calendar.early_closes.retain(|early| early.date.parse::<Date>().is_err());
    for early in &edited.early_closes {
        calendar.early_closes.push(api::EarlyClose { date: date(early.day).to_string(), close_minute: early.close });
    }
    calendar.one_off_sessions.retain(|session| session.date.parse::<Date>().is_err());
    calendar.one_off_sessions.extend(edited.one_off_sessions.iter().map(ToWire::to_wire));
    calendar
}
