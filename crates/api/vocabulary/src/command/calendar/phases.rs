//! Converts a trading calendar into phase changes, and edits its dates. The core applies the result to a market.

use crate::command::{EarlyClose, EditTradingCalendar, OneOffSession, PhaseChange, TradingCalendar, TradingPeriod};
use crate::rejection::Rejection;
use crate::types::{Day, Phase, Timestamp};

const DAY_MINUTES: i64 = 24 * 60;
const DAY_SECONDS: i64 = DAY_MINUTES * 60;
const NANOS_PER_SECOND: u64 = 1_000_000_000;

/// The reason why a calendar or an edit is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InvalidCalendar {
    /// The closing auction leaves no time for continuous trading.
    ClosesTooEarly,
    /// Clocks skip this minute of this trading date.
    SkippedTime(Day, i32),
    /// An opening auction overlaps the previous session.
    AuctionOverlaps,
    /// No session ends in the future.
    NeverOpens,
    /// An early close is outside the hours, or leaves no time for the closing auction.
    EarlyClose(Day),
    /// A new early close is on a date without a session.
    NotATradingDay(Day),
    /// There are more than [`TradingCalendar::DATES_MAX`] holidays, early closes or one-off sessions.
    TooManyDates,
    /// The date to remove is not a holiday.
    NotAHoliday(Day),
    /// The date to remove has no early close.
    NotAnEarlyClose(Day),
    /// A one-off session overlaps another session, has no time for its auctions, or is not within its trading date.
    OneOffSession(Day),
    /// The date to remove has no one-off session.
    NotAOneOffSession(Day),
}

impl From<InvalidCalendar> for Rejection {
    fn from(invalid: InvalidCalendar) -> Self {
        match invalid {
            InvalidCalendar::EarlyClose(_) | InvalidCalendar::NotATradingDay(_) => Self::InvalidEarlyClose,
            InvalidCalendar::NotAHoliday(_)
            | InvalidCalendar::NotAnEarlyClose(_)
            | InvalidCalendar::NotAOneOffSession(_) => Self::DateNotInCalendar,
            InvalidCalendar::ClosesTooEarly
            | InvalidCalendar::SkippedTime(..)
            | InvalidCalendar::AuctionOverlaps
            | InvalidCalendar::NeverOpens
            | InvalidCalendar::OneOffSession(_)
            | InvalidCalendar::TooManyDates => Self::InvalidCalendar,
        }
    }
}

/// The phase changes of one trading date.
#[derive(Debug, Default)]
struct Session {
    /// Each change, with its time in seconds since the Unix epoch.
    changes: Vec<(i64, Phase)>,
    /// The first opening or closing minute that clocks skip.
    skipped: Option<i32>,
}

impl TradingCalendar {
    /// The number of days ahead for which a calendar is validated, and for which its schedule is listed.
    pub const HORIZON_DAYS: i32 = 366;
    /// 2262-04-09, the last date whose times fit in 63 bits in every zone.
    pub const DAY_MAX: Day = Day(106_749);

    /// Returns the index of the offset that applies at a time in seconds.
    fn offset_index(&self, seconds: i64) -> usize {
        self.offsets.partition_point(|offset| offset.from <= seconds).saturating_sub(1)
    }

    /// Returns the local date at a time.
    ///
    /// # Panics
    /// Like every method that converts times, panics if the calendar has no offsets.
    #[must_use]
    pub fn date_at(&self, time: Timestamp) -> Day {
        self.date_from(0, time)
    }

    /// Returns the local date at a time, if dates start at this minute.
    fn date_from(&self, minute: i32, time: Timestamp) -> Day {
        let seconds = (time.0 / NANOS_PER_SECOND).cast_signed();
        let local = seconds + i64::from(self.offsets[self.offset_index(seconds)].seconds) - i64::from(minute) * 60;
        Day(i32::try_from(local.div_euclid(DAY_SECONDS)).expect("2^64 nanoseconds are 213,503 days"))
    }

    /// Returns the minute at which a trading date with the usual hours starts.
    fn first_minute(&self) -> i32 {
        let open = self.periods.first().map_or(0, |period| period.open);
        (open - i32::from(self.opening_auction)).min(0)
    }

    /// Returns the trading date at a time, and the time at which that date starts. A date starts at midnight, or with
    /// its session if that begins on the evening before.
    pub fn trading_date_at(&self, time: Timestamp) -> (Day, Timestamp) {
        let date = self.date_from(self.first_minute(), time);
        let next = Day(date.0 + 1);
        let date = if self.start_of(next) <= time { next } else { date };
        (date, self.start_of(date))
    }

    /// Returns the time at which a trading date starts, and the previous one ends.
    #[must_use]
    pub fn start_of(&self, date: Day) -> Timestamp {
        let session = self.changes(date, date).next().map(|change| change.at);
        let (seconds, _) = self.first_occurrence(date, self.first_minute());
        let by_clock = Timestamp(seconds.max(0).cast_unsigned().saturating_mul(NANOS_PER_SECOND));
        // An auction lasts its real duration, so it can start before that minute if the clocks change.
        session.map_or(by_clock, |session| session.min(by_clock))
    }

    /// Returns the first time, in seconds, at which clocks have reached a minute of a date, and whether they skip it.
    fn first_occurrence(&self, day: Day, minute: i32) -> (i64, bool) {
        let local = i64::from(day.0) * DAY_SECONDS + i64::from(minute) * 60;
        let time_with = |index: usize| local - i64::from(self.offsets[index].seconds);
        let mut index = self.offset_index(local - DAY_SECONDS);
        while let Some(next) = self.offsets.get(index + 1).filter(|next| next.from <= time_with(index)) {
            index += 1;
            if time_with(index) < next.from {
                return (next.from, true);
            }
        }
        (time_with(index), false)
    }

    /// Like [`Self::trading_date_at`], for the last session that has started within a month.
    pub fn last_session(&self, now: Timestamp) -> Option<(Day, Timestamp)> {
        let (today, _) = self.trading_date_at(now);
        let mut starts = (today.0 - 31..=today.0).rev().filter_map(|date| self.changes(Day(date), Day(date)).next());
        starts.find(|start| start.at <= now).map(|start| self.trading_date_at(start.at))
    }

    fn is_trading_day(&self, day: Day) -> bool {
        let is_usual = self.weekdays & (1 << day.weekday()) != 0 && self.holidays.binary_search(&day).is_err();
        is_usual || self.one_off_index(day).is_ok()
    }

    fn one_off_index(&self, day: Day) -> Result<usize, usize> {
        self.one_off_sessions.binary_search_by_key(&day, |session| session.day)
    }

    fn periods_on(&self, day: Day) -> &[TradingPeriod] {
        self.one_off_index(day).map_or(&self.periods, |index| &self.one_off_sessions[index].periods)
    }

    fn trading_days(&self, first: Day, last: Day) -> impl DoubleEndedIterator<Item = Day> {
        let last = last.min(self.last_day.unwrap_or(last)).min(Self::DAY_MAX);
        (first.0..=last.0).map(Day).filter(|day| self.is_trading_day(*day))
    }

    fn early_close_index(&self, day: Day) -> Result<usize, usize> {
        self.early_closes.binary_search_by_key(&day, |early| early.day)
    }

    /// Returns the session of a trading date. Periods follow the local clock; auctions last their real duration.
    fn session(&self, day: Day) -> Session {
        let close = self.early_close_index(day).map_or(i32::MAX, |index| self.early_closes[index].close);
        let mut session = Session::default();
        for period in self.periods_on(day).iter().filter(|period| period.open < close) {
            for (minute, phase) in [(period.open, Phase::Continuous), (period.close.min(close), Phase::Halted)] {
                let (at, is_skipped) = self.first_occurrence(day, minute);
                session.changes.push((at, phase));
                session.skipped = session.skipped.or(is_skipped.then_some(minute));
            }
        }
        let Some((closes, _)) = session.changes.pop() else { return session };
        if self.opening_auction > 0 {
            let (opens, _) = session.changes[0];
            session.changes.insert(0, (opens - i64::from(self.opening_auction) * 60, Phase::Auction));
        }
        if self.closing_auction > 0 {
            session.changes.push((closes - i64::from(self.closing_auction) * 60, Phase::Auction));
        }
        session.changes.push((closes, Phase::Closed));
        session
    }

    /// Returns the phase changes of these trading dates, in time order. Times before 1970 are reported as 0.
    ///
    /// A change that would not be later than its predecessor follows it by 1 ns. A 24-hour market therefore closes,
    /// which expires its day orders, and a change of the clocks cannot reorder a session.
    pub fn changes(&self, first: Day, last: Day) -> impl Iterator<Item = PhaseChange> {
        let mut time = i128::MIN;
        self.trading_days(first, last).flat_map(|day| self.session(day).changes).map(move |(seconds, phase)| {
            time = (i128::from(seconds) * i128::from(NANOS_PER_SECOND)).max(time + 1);
            PhaseChange { at: Timestamp(time.clamp(0, u64::MAX.into()) as u64), phase }
        })
    }

    /// Returns all phase changes, starting with a session that ended before `time`, if there is a recent one.
    fn changes_around(&self, time: Timestamp) -> impl Iterator<Item = PhaseChange> {
        self.changes(Day(self.date_at(time).0 - 2), Self::DAY_MAX)
    }

    /// Returns all phase changes after a time.
    pub fn changes_after(&self, time: Timestamp) -> impl Iterator<Item = PhaseChange> {
        self.changes_around(time).skip_while(move |change| change.at <= time)
    }

    /// Returns the scheduled phase at a time.
    pub fn phase_at(&self, time: Timestamp) -> Phase {
        let latest = self.changes_around(time).take_while(|change| change.at <= time).last();
        latest.map_or(Phase::Closed, |change| change.phase)
    }

    /// Returns the time of the last close or, without a last date, of the last close within the horizon.
    pub fn last_listed_close(&self, now: Timestamp) -> Option<Timestamp> {
        let today = self.date_at(now);
        let last = self.last_day.unwrap_or(Day(today.0 + Self::HORIZON_DAYS));
        let day = self.trading_days(today, last).next_back()?;
        self.changes(day, day).last().map(|change| change.at)
    }

    /// Returns whether the calendar has sessions that the weekly hours and the end of its schedule do not show: it has
    /// no last date, or one-off sessions.
    pub fn has_unlisted_sessions(&self, now: Timestamp) -> bool {
        self.last_day.is_none() || self.one_off_sessions.iter().any(|session| session.day >= self.date_at(now))
    }

    /// Returns whether a fixed schedule that trades on `weekdays` ends before this calendar's last date. Holidays count
    /// as trading dates, because an edit can remove them. A fixed schedule never has the one-off sessions.
    pub fn outlasts(&self, schedule: &[PhaseChange], weekdays: u8, now: Timestamp) -> bool {
        let Some(last) = self.last_day.filter(|_| !self.has_unlisted_sessions(now)) else { return true };
        let end = schedule.last().map_or(now, |change| Timestamp(change.at.0.saturating_sub(1)));
        let first = self.date_at(now).0.max(self.date_at(end).0 + 1);
        (first..=last.0).take(7).any(|day| weekdays & (1 << Day(day).weekday()) != 0)
    }

    /// Returns the changes from a time to the next close.
    #[must_use]
    pub fn next_session(&self, after: Timestamp) -> Vec<PhaseChange> {
        let mut session = Vec::new();
        for change in self.changes_after(after) {
            session.push(change);
            if change.phase == Phase::Closed {
                break;
            }
        }
        session
    }

    /// Checks the sessions of these dates.
    ///
    /// # Errors
    /// Returns the first inconsistency.
    pub fn check_sessions(&self, first: Day, last: Day) -> Result<(), InvalidCalendar> {
        let mut previous_close = i64::MIN;
        for day in self.trading_days(first, last) {
            let Session { changes, skipped } = self.session(day);
            if let Some(minute) = skipped {
                return Err(InvalidCalendar::SkippedTime(day, minute));
            }
            if changes.is_empty() || !changes.is_sorted_by(|one, next| one.0 < next.0) {
                let is_early = self.early_close_index(day).is_ok();
                return Err(if is_early { InvalidCalendar::EarlyClose(day) } else { InvalidCalendar::ClosesTooEarly });
            }
            if changes[0].0 < previous_close {
                return Err(InvalidCalendar::AuctionOverlaps);
            }
            previous_close = changes[changes.len() - 1].0;
        }
        Ok(())
    }

    /// Checks that a market can follow the calendar from `now`.
    ///
    /// # Errors
    /// Returns the first inconsistency within the horizon, or on a date that closes early.
    pub fn check(&self, now: Timestamp) -> Result<(), InvalidCalendar> {
        let today = self.date_at(now);
        self.one_off_sessions.iter().try_for_each(|session| self.check_one_off_session(session))?;
        self.check_sessions(today, Day(today.0 + Self::HORIZON_DAYS))?;
        for early in &self.early_closes {
            self.check_early_close(*early)?;
            self.check_sessions(early.day, early.day)?;
        }
        Ok(())
    }

    fn check_one_off_session(&self, session: &OneOffSession) -> Result<(), InvalidCalendar> {
        let day = session.day;
        let date_ends = i64::from(self.first_minute()) + DAY_MINUTES;
        let usual_close = self.periods.last().map_or(0, |period| period.close);
        let is_in_date =
            session.periods.last().is_some_and(|it| it.close <= usual_close || i64::from(it.close) <= date_ends);
        let is_listed = day <= self.last_day.unwrap_or(Self::DAY_MAX).min(Self::DAY_MAX);
        if !is_in_date || !is_listed {
            return Err(InvalidCalendar::OneOffSession(day));
        }
        self.check_sessions(Day(day.0 - 1), Day(day.0 + 1)).map_err(|invalid| match invalid {
            InvalidCalendar::ClosesTooEarly | InvalidCalendar::AuctionOverlaps => InvalidCalendar::OneOffSession(day),
            other => other,
        })
    }

    /// Checks that a session ends after `now`. New hours and a new last date require one; a new holiday does not.
    ///
    /// # Errors
    /// Returns [`InvalidCalendar::NeverOpens`] otherwise.
    pub fn check_opens(&self, now: Timestamp) -> Result<(), InvalidCalendar> {
        if self.changes_after(now).next().is_some() { Ok(()) } else { Err(InvalidCalendar::NeverOpens) }
    }

    fn check_early_close(&self, early: EarlyClose) -> Result<(), InvalidCalendar> {
        let periods = self.periods_on(early.day);
        let is_after_open = periods.first().is_some_and(|period| period.open < early.close);
        let is_before_close = periods.last().is_some_and(|period| early.close < period.close);
        if is_after_open && is_before_close { Ok(()) } else { Err(InvalidCalendar::EarlyClose(early.day)) }
    }

    fn yesterday(&self, now: Timestamp) -> Day {
        Day(self.date_at(now).0 - 1)
    }

    /// Returns the dates that [`Self::drop_past_dates`] drops, in date order.
    #[cold]
    pub fn past_dates(&self, now: Timestamp) -> Box<[Day]> {
        let yesterday = self.yesterday(now);
        let all = self.holidays.iter().copied().chain(self.early_closes.iter().map(|early| early.day));
        let all = all.chain(self.one_off_sessions.iter().map(|session| session.day));
        let mut past: Vec<Day> = all.filter(|day| *day < yesterday).collect();
        past.sort_unstable();
        past.dedup();
        past.into()
    }

    /// Drops the dates before yesterday, so that the calendar does not fill up over the years.
    ///
    /// # Errors
    /// Returns an error if too many dates remain.
    pub fn drop_past_dates(&mut self, now: Timestamp) -> Result<(), InvalidCalendar> {
        let yesterday = self.yesterday(now);
        self.holidays.retain(|day| *day >= yesterday);
        self.early_closes.retain(|early| early.day >= yesterday);
        self.one_off_sessions.retain(|session| session.day >= yesterday);
        let fits = self.holidays.len().max(self.early_closes.len()).max(self.one_off_sessions.len()) <= Self::DATES_MAX;
        if fits { Ok(()) } else { Err(InvalidCalendar::TooManyDates) }
    }

    /// Makes the date of a schedule's last change the last trading date. `None` sets no limit.
    pub fn end_with_schedule(&mut self, last_change: Option<Timestamp>) {
        // A close at midnight belongs to the day that it ends.
        self.last_day = last_change.map(|at| self.date_at(Timestamp(at.0.saturating_sub(1))));
    }

    /// Checks that each date to remove is in the calendar. Otherwise a typing mistake would appear to succeed.
    ///
    /// # Errors
    /// Returns the first date that is missing.
    pub fn check_removals(&self, edit: &EditTradingCalendar) -> Result<(), InvalidCalendar> {
        if let Some(day) = edit.remove_holidays.iter().find(|day| !self.holidays.contains(day)) {
            return Err(InvalidCalendar::NotAHoliday(*day));
        }
        if let Some(day) = edit.remove_one_off_sessions.iter().find(|day| self.one_off_index(**day).is_err()) {
            return Err(InvalidCalendar::NotAOneOffSession(*day));
        }
        let missing = edit.remove_early_closes.iter().find(|day| self.early_close_index(**day).is_err());
        missing.map_or(Ok(()), |day| Err(InvalidCalendar::NotAnEarlyClose(*day)))
    }

    /// Returns the calendar with the dates of an edit.
    ///
    /// # Errors
    /// Returns an error if a new early close is not within a session.
    pub fn edited(mut self, edit: &EditTradingCalendar) -> Result<Self, InvalidCalendar> {
        self.holidays.extend(&edit.add_holidays);
        self.holidays.retain(|day| !edit.remove_holidays.contains(day));
        self.holidays.sort_unstable();
        self.holidays.dedup();
        for session in &edit.one_off_sessions {
            match self.one_off_index(session.day) {
                Ok(index) => self.one_off_sessions[index].clone_from(session),
                Err(index) => self.one_off_sessions.insert(index, session.clone()),
            }
        }
        self.one_off_sessions.retain(|session| !edit.remove_one_off_sessions.contains(&session.day));
        for early in &edit.early_closes {
            self.add_early_close(*early)?;
        }
        self.early_closes.retain(|early| !edit.remove_early_closes.contains(&early.day));
        if edit.remove_last_day || edit.last_day.is_some() {
            self.last_day = edit.last_day;
        }
        Ok(self)
    }

    fn add_early_close(&mut self, mut early: EarlyClose) -> Result<(), InvalidCalendar> {
        let first = self.periods_on(early.day).first().filter(|_| self.is_trading_day(early.day));
        let open = first.ok_or(InvalidCalendar::NotATradingDay(early.day))?.open;
        let minutes_open = (i64::from(early.close) - i64::from(open)).rem_euclid(DAY_MINUTES);
        early.close = open.saturating_add(minutes_open as i32);
        self.check_early_close(early)?;
        match self.early_close_index(early.day) {
            Ok(index) => self.early_closes[index] = early,
            Err(index) => self.early_closes.insert(index, early),
        }
        Ok(())
    }
}
