//! Models the trading calendars from which the ledger computes schedules. Their zone is UTC.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, EarlyClose, EditTradingCalendar, SetTradingHours, TradingCalendar};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Day, MarketId, Phase, Timestamp};
use counterfoil_testkit::calendar::{outlook, periods, trades_on};

use super::Model;

type CalendarResult = Result<TradingCalendar, Vec<Rejection>>;

/// Returns the minutes at which a date can close early.
fn hours(calendar: &TradingCalendar, day: Day) -> std::ops::Range<i32> {
    let periods = periods(calendar, day);
    periods[0].open + 1..periods[periods.len() - 1].close
}

impl Model {
    /// Returns the calendar that a command gives a market to follow, or the reasons for its rejection.
    pub(super) fn requested_calendar(&self, body: &Body) -> Option<(MarketId, CalendarResult)> {
        match body {
            Body::SetTradingHours(set) if set.changes.is_empty() && self.level >= 4 => {
                Some((set.market, self.validated_calendar(set.calendar.clone()?, true)))
            }
            Body::SetTradingHours(set) if set.calendar.is_some() => {
                let stored = self.trading_calendars.get(&set.market)?;
                let end = Day::of(Timestamp(set.changes.last()?.at.0.saturating_sub(1))).0;
                let first = Day::of(self.time).0.max(end + 1);
                let weekly = TradingCalendar { holidays: Vec::new(), ..set.calendar.clone()? };
                let is_longer = stored
                    .last_day
                    .is_none_or(|last| self.level < 5 && (first..=last.0).any(|day| trades_on(&weekly, Day(day))));
                let is_longer = is_longer || stored.one_off_sessions.iter().any(|it| it.day >= Day::of(self.time));
                (is_longer && !stored.offsets.is_empty()).then(|| (set.market, Err(vec![Rejection::InvalidCalendar])))
            }
            Body::EditTradingCalendar(edit) => Some((edit.market, self.edited_calendar(edit))),
            _ => None,
        }
    }

    fn last_change(&self, market: MarketId) -> Option<Timestamp> {
        self.schedule.keys().filter(|(of, _)| *of == market).map(|(_, at)| *at).max()
    }

    fn edited_calendar(&self, edit: &EditTradingCalendar) -> CalendarResult {
        let stored =
            self.trading_calendars.get(&edit.market).filter(|it| edit.zone.is_some() || !it.offsets.is_empty());
        let mut calendar = stored.ok_or(vec![Rejection::NoCalendar])?.clone();
        let mut closes: BTreeMap<Day, i32> = calendar.early_closes.iter().map(|it| (it.day, it.close)).collect();
        if edit.remove_holidays.iter().any(|day| !calendar.holidays.contains(day))
            || edit.remove_early_closes.iter().any(|day| !closes.contains_key(day))
            || edit.remove_one_off_sessions.iter().any(|day| calendar.one_off_sessions.iter().all(|it| it.day != *day))
        {
            return Err(vec![Rejection::DateNotInCalendar]);
        }
        calendar = self.without_past_dates(calendar);
        closes.retain(|day, _| calendar.early_closes.iter().any(|early| early.day == *day));
        calendar.last_day = edit.last_day.or(match self.last_change(edit.market) {
            _ if edit.remove_last_day => None,
            _ if !calendar.offsets.is_empty() => calendar.last_day,
            Some(at) => Some(Day::of(Timestamp(at.0 - 1))),
            None => Some(Day(Day::of(self.time).0 - 1)),
        });
        calendar.offsets = vec![Default::default()];
        let holidays: BTreeSet<Day> = calendar.holidays.iter().chain(&edit.add_holidays).copied().collect();
        calendar.holidays = holidays.into_iter().filter(|day| !edit.remove_holidays.contains(day)).collect();
        let sessions = calendar.one_off_sessions.iter().chain(&edit.one_off_sessions).map(|it| (it.day, it.clone()));
        let sessions = sessions.collect::<BTreeMap<_, _>>().into_values();
        calendar.one_off_sessions = sessions.filter(|it| !edit.remove_one_off_sessions.contains(&it.day)).collect();
        for early in &edit.early_closes {
            let hours = hours(&calendar, early.day);
            let close = [early.close, early.close - 1_440].into_iter().find(|minute| hours.contains(minute));
            let close = close.filter(|_| trades_on(&calendar, early.day)).ok_or(vec![Rejection::InvalidEarlyClose])?;
            closes.insert(early.day, close);
        }
        closes.retain(|day, _| !edit.remove_early_closes.contains(day));
        calendar.early_closes = closes.into_iter().map(|(day, close)| EarlyClose { day, close }).collect();
        self.validated_calendar(calendar, edit.last_day.is_some())
    }

    fn without_past_dates(&self, mut calendar: TradingCalendar) -> TradingCalendar {
        let today = Day::of(self.time).0;
        calendar.holidays.retain(|day| day.0 >= today - 1);
        calendar.early_closes.retain(|early| early.day.0 >= today - 1);
        calendar.one_off_sessions.retain(|session| session.day.0 >= today - 1);
        calendar
    }

    fn validated_calendar(&self, requested: TradingCalendar, must_open: bool) -> CalendarResult {
        let today = Day::of(self.time).0;
        let calendar = self.without_past_dates(requested.clone());
        let is_open = |day: i32| trades_on(&calendar, Day(day)) && calendar.last_day.is_none_or(|last| day <= last.0);
        let mut rejections = Vec::new();
        if calendar.early_closes.iter().any(|early| !hours(&calendar, early.day).contains(&early.close)) {
            return Err(vec![Rejection::InvalidEarlyClose, Rejection::InvalidCalendar]);
        }
        let is_late = calendar.one_off_sessions.iter().any(|session| !is_open(session.day.0));
        rejections.extend(is_late.then_some(Rejection::InvalidCalendar));
        for early in calendar.early_closes.iter().filter(|early| is_open(early.day.0)) {
            let period = periods(&calendar, early.day)
                .iter()
                .rfind(|period| period.open < early.close)
                .expect("within the hours");
            let is_short = early.close.min(period.close) - period.open <= calendar.closing_auction.into();
            rejections.extend(is_short.then_some(Rejection::InvalidEarlyClose));
        }
        let start = |day| periods(&calendar, Day(day))[0].open - i32::from(calendar.opening_auction);
        let early = |day| calendar.early_closes.iter().find(|it| it.day == Day(day));
        let close = |day| early(day).map_or(hours(&calendar, Day(day)).end, |it| it.close);
        let overlaps =
            (today..today + 30).any(|day| is_open(day) && is_open(day + 1) && close(day) > 1_440 + start(day + 1));
        if overlaps || (must_open && outlook(&calendar, self.time).1.is_empty()) {
            rejections.push(Rejection::InvalidCalendar);
        }
        if rejections.is_empty() { Ok(requested) } else { Err(rejections) }
    }

    pub(super) fn run_calendar(
        &mut self,
        market: MarketId,
        calendar: TradingCalendar,
        is_edit: bool,
    ) -> Vec<EventBody> {
        let (phase, changes) = outlook(&calendar, self.time);
        let in_force = self.last_change(market).and(self.trading_calendars.get(&market));
        let old = in_force.map(|it| TradingCalendar { offsets: calendar.offsets.clone(), ..it.clone() });
        let before = old.map_or(Phase::Closed, |old| outlook(&old, self.time).0);
        let stored = self.without_past_dates(calendar.clone());
        let set = SetTradingHours { market, changes, calendar: Some(calendar), older_form: false };
        let running = self.trading_calendars.get(&market).filter(|it| !it.offsets.is_empty());
        let enters = match running.map(|it| outlook(it, self.time).0).filter(|it| self.is_overridden(market, *it)) {
            Some(scheduled) => phase == Phase::Closed && scheduled != Phase::Closed,
            None => !is_edit || before != phase,
        };
        let events = self.apply_hours(&set, Some(phase), enters);
        self.trading_calendars.insert(market, stored);
        events
    }

    /// Schedules the changes that a market's calendar gives from a time to the next close.
    pub(super) fn extend_schedule(&mut self, market: MarketId, after: Timestamp) {
        if let Some(calendar) = self.trading_calendars.get(&market).filter(|it| !it.offsets.is_empty()) {
            self.schedule.extend(outlook(calendar, after).1.iter().map(|it| ((market, it.at), it.phase)));
        }
    }
}
