//! Sets and edits a market's trading hours.
//!
//! A market has either a fixed schedule, which a client computed, or a *running* calendar. With a running calendar, the
//! stored schedule holds only the changes up to the next close, and that close schedules the next session.

use super::Venue;
use super::hooks::VenueHooks;
use crate::base::{Context, LedgerOf};
use crate::codec::Form as _;
use crate::command::{EditTradingCalendar, PhaseChange, SetMarketSchedule, SetTradingHours, TradingCalendar};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{Day, MarketId, Phase, Timestamp};

impl<P: VenueHooks> LedgerOf<P> {
    pub(super) fn running_calendar(&self, market: MarketId) -> Option<&TradingCalendar> {
        self.calendar_of(market).filter(|calendar| !calendar.offsets.is_empty())
    }

    /// Returns the time of a market's last scheduled change. A calendar without a last date is always scheduled
    /// [`TradingCalendar::HORIZON_DAYS`] ahead.
    #[must_use]
    pub fn schedule_ends_at(&self, market: MarketId) -> Option<Timestamp> {
        let stored = self.venue.last_stored_change(market)?;
        let computed = self.running_calendar(market).and_then(|calendar| calendar.last_listed_close(self.time()));
        computed.max(Some(stored))
    }

    /// Returns up to [`SetMarketSchedule::CHANGES_MAX`] scheduled changes of a market, in time order.
    pub fn schedule(&self, market: MarketId) -> impl Iterator<Item = PhaseChange> + '_ {
        let end = self.schedule_ends_at(market);
        let running = self.running_calendar(market).zip(self.venue.last_stored_change(market));
        let computed = running.into_iter().flat_map(|(calendar, stored)| calendar.changes_after(stored));
        let all = self.venue.schedule.of(market).chain(computed);
        all.take_while(move |change| Some(change.at) <= end).take(SetMarketSchedule::CHANGES_MAX)
    }

    #[cold]
    pub(crate) fn set_trading_hours(&mut self, set: &SetTradingHours, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let market = self.venue.controlled_market(set.market)?;
        if let Some(calendar) = &set.calendar
            && set.changes.is_empty()
            && self.has(Rule::RunningCalendars)
        {
            // The leader omits the offsets if it admits the command just before the feature level is raised.
            if calendar.offsets.is_empty() {
                return Err(Rejection::InvalidCalendar);
            }
            calendar.check_opens(self.time())?;
            return self.run_calendar(market, calendar.clone(), None, cx);
        }
        if let (Some(calendar), Some(running)) = (&set.calendar, self.running_calendar(set.market)) {
            // An older client's fixed schedule must not drop sessions that the client cannot see.
            let drops_sessions = match self.has(Rule::NarrowGuards) {
                true => running.has_unlisted_sessions(self.time()),
                false => running.outlasts(&set.changes, calendar.weekdays, self.time()),
            };
            if drops_sessions {
                return Err(Rejection::InvalidCalendar);
            }
        }
        if set.older_form
            && let Some(first) = set.changes.first()
        {
            self.check_future(first.at)?;
        }
        let (past, future) = set.changes.split_at(set.changes.partition_point(|change| change.at <= self.time()));
        let calendar = set.calendar.clone().map(|calendar| TradingCalendar { offsets: Vec::new(), ..calendar });
        self.replace_schedule(market, future);
        self.set_trading_calendar(market, calendar.as_ref());
        let event = match SetMarketSchedule::of(set) {
            Some(schedule) => EventBody::MarketScheduleSet(Box::new(schedule)),
            None => EventBody::TradingHoursSet(Box::new(SetTradingHours { calendar, ..set.clone() })),
        };
        self.emit(event, cx);
        self.adjust_trading_day(market, past.last().map(|current| current.phase));
        if let Some(current) = past.last() {
            self.enter_scheduled_phase(market, current.phase, cx);
        }
        Ok(())
    }

    #[cold]
    pub(crate) fn edit_trading_calendar(
        &mut self,
        edit: &EditTradingCalendar,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let market = self.venue.controlled_market(edit.market)?;
        let mut calendar = self.calendar_of(edit.market).ok_or(Rejection::NoCalendar)?.clone();
        let now = self.time();
        let running_phase = self.running_calendar(edit.market).map(|running| running.phase_at(now));
        let is_fixed = running_phase.is_none();
        match &edit.zone {
            Some(zone) if *zone == calendar.zone && !edit.offsets.is_empty() => {
                calendar.offsets.clone_from(&edit.offsets)
            }
            None if !is_fixed => {}
            _ => return Err(Rejection::NoCalendar),
        }
        if is_fixed {
            calendar.end_with_schedule(self.venue.last_stored_change(edit.market));
            // A schedule that has run out stays ended.
            calendar.last_day = calendar.last_day.or(Some(Day(calendar.date_at(now).0 - 1)));
        }
        let phase_before = running_phase.unwrap_or_else(|| calendar.phase_at(now));
        calendar.check_removals(edit)?;
        calendar.drop_past_dates(now)?;
        let calendar = calendar.edited(edit)?;
        if edit.last_day.is_some() {
            calendar.check_opens(now)?;
        }
        self.run_calendar(market, calendar, Some(phase_before), cx)
    }

    /// Makes a market follow a calendar. An edit passes the phase that was scheduled for now. If that stays the same,
    /// the market keeps its phase. A phase that an operator has set against the calendar stays, unless the new calendar
    /// closes the market.
    fn run_calendar(
        &mut self,
        market: Slot,
        mut calendar: TradingCalendar,
        phase_before: Option<Phase>,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let id = self.venue.markets[market].market.id;
        let now = self.time();
        // The event keeps the command's past dates, so that the result can report them.
        let requested = calendar.clone();
        calendar.drop_past_dates(now)?;
        calendar.check(now)?;
        let phase = calendar.phase_at(now);
        let scheduled_before = self.running_calendar(id).map(|running| running.phase_at(now));
        let enters = match scheduled_before.filter(|scheduled| self.venue.markets[market].is_overridden(*scheduled)) {
            Some(scheduled) => phase == Phase::Closed && scheduled != Phase::Closed,
            None => phase_before != Some(phase),
        };
        let changes = calendar.next_session(now);
        self.set_trading_calendar(market, Some(&calendar));
        self.replace_schedule(market, &changes);
        let set = SetTradingHours { market: id, changes, calendar: Some(requested), older_form: false };
        self.emit(EventBody::TradingHoursSet(Box::new(set)), cx);
        self.adjust_trading_day(market, Some(phase));
        if enters {
            self.enter_scheduled_phase(market, phase, cx);
        } else if phase == Phase::Auction && self.venue.markets[market].is_in_scheduled_auction() {
            self.record_scheduled_auction(market, phase);
        }
        Ok(())
    }

    /// Continues a running calendar after the ledger's time was set back from `from`. If the calendar has another phase
    /// for the new time, that phase is due at once.
    pub(crate) fn rewind_calendar(&mut self, market: Slot, from: Timestamp) {
        let Some(calendar) = self.running_calendar(self.venue.markets[market].market.id) else { return };
        let at = Timestamp(self.time().0 + 1);
        let phase = calendar.phase_at(at);
        let mut changes = calendar.next_session(at);
        if phase != calendar.phase_at(from) {
            changes.insert(0, PhaseChange { at, phase });
        }
        self.replace_schedule(market, &changes);
        self.update_control(market, |state| state.day = None);
    }

    /// If the market has a running calendar, replaces its schedule with the changes from `after` to the next close.
    pub(super) fn schedule_session(&mut self, market: Slot, after: Timestamp) {
        let Some(calendar) = self.running_calendar(self.venue.markets[market].market.id) else { return };
        let session = calendar.next_session(after);
        self.replace_schedule(market, &session);
    }
}

impl Venue {
    fn last_stored_change(&self, market: MarketId) -> Option<Timestamp> {
        self.schedule.of(market).next_back().map(|change| change.at)
    }
}
