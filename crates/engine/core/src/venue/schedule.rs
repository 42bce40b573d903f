//! Market phases and their schedules.

use std::collections::BTreeMap;

use super::Venue;
use super::auction_end::Cause;
use super::control::{ControlState, PhaseSetter};
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::records::ScheduledPhase;
use crate::base::slots::Slab;
use crate::base::{Context, Deadline, Due, LedgerOf};
use crate::command::{PhaseChange, SetMarketPhase};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{MarketId, Phase, Timestamp};

/// The scheduled phase changes of all markets.
#[derive(Debug, Default)]
pub struct Schedule {
    /// The schedule records.
    pub entries: Slab<ScheduledPhase>,
    by_time: BTreeMap<(MarketId, Timestamp), Slot>,
}

impl Schedule {
    /// Creates the schedule with these changes in these distinct slots. Returns `None` if a market has two changes at
    /// the same time.
    pub fn with_rows(rows: &[(Slot, ScheduledPhase)]) -> Option<Self> {
        let key = |(slot, row): &(Slot, ScheduledPhase)| ((row.market, row.change.at), *slot);
        let by_time: BTreeMap<_, _> = rows.iter().map(key).collect();
        (by_time.len() == rows.len()).then(|| Self { entries: Slab::with_rows(rows.iter().copied()), by_time })
    }

    /// Returns a market's scheduled changes, in time order.
    pub fn of(&self, market: MarketId) -> impl DoubleEndedIterator<Item = PhaseChange> + '_ {
        let all = (market, Timestamp(0))..=(market, Timestamp(u64::MAX));
        self.by_time.range(all).map(|(_, slot)| self.entries[*slot].change)
    }

    /// Returns the time of a market's next scheduled close.
    pub(super) fn next_close(&self, market: MarketId) -> Option<Timestamp> {
        self.of(market).find(|change| change.phase == Phase::Closed).map(|change| change.at)
    }
}

impl ScheduledPhase {
    /// Returns the deadline of this change.
    pub fn deadline(&self) -> Deadline {
        Deadline { at: self.change.at, due: Due::Phase(self.market) }
    }
}

impl MarketEntry {
    /// Returns the phase that the market is in or is moving to, apart from any suspension.
    pub(super) fn underlying_phase(&self) -> Phase {
        self.control.state.resumes_in.unwrap_or_else(|| self.target_phase())
    }

    /// Returns whether an operator has set another phase than the one that is scheduled.
    pub(super) fn is_overridden(&self, scheduled: Phase) -> bool {
        self.control.state.phase_set_by == Some(PhaseSetter::Operator) && self.underlying_phase() != scheduled
    }

    fn is_closed_by_operator(&self) -> bool {
        self.control.state.phase_set_by == Some(PhaseSetter::Operator) && self.underlying_phase() == Phase::Closed
    }

    /// Returns whether the market is in an auction that its schedule has started.
    pub(super) fn is_in_scheduled_auction(&self) -> bool {
        self.control.state.phase_set_by != Some(PhaseSetter::Operator) && self.underlying_phase() == Phase::Auction
    }

    fn is_halted_by_operator(&self) -> bool {
        self.underlying_phase() == Phase::Halted && !self.control.state.scheduled_halt
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Moves a market to the phase that its new hours give for now, unless an operator has halted it.
    pub(super) fn enter_scheduled_phase(&mut self, market: Slot, phase: Phase, cx: &mut Context<'_>) {
        self.record_scheduled_auction(market, phase);
        let entry = &self.venue.markets[market];
        if phase != entry.underlying_phase() && !entry.is_halted_by_operator() {
            self.follow_schedule(market, PhaseChange { at: self.time(), phase }, cx);
        }
    }

    pub(super) fn replace_schedule(&mut self, market: Slot, changes: &[PhaseChange]) {
        let id = self.venue.markets[market].market.id;
        let before: Vec<PhaseChange> = self.venue.schedule.of(id).collect();
        for change in before {
            self.take_scheduled(id, change.at);
        }
        for change in changes {
            let scheduled = ScheduledPhase { market: id, change: *change };
            let slot = self.venue.schedule.entries.insert(scheduled);
            self.venue.schedule.by_time.insert((id, change.at), slot);
            self.deadlines.insert(scheduled.deadline());
            self.touch_new(Table::PhaseChange, slot);
        }
        self.touch(Table::Market, market);
        self.venue.markets[market].market.scheduled =
            u16::try_from(changes.len()).expect("the schedule length is bounded");
    }

    fn take_scheduled(&mut self, market: MarketId, at: Timestamp) -> PhaseChange {
        let slot = self.venue.schedule.by_time.remove(&(market, at)).expect("the change is scheduled");
        self.touch(Table::PhaseChange, slot);
        let scheduled = self.venue.schedule.entries.remove(slot);
        self.deadlines.remove(&scheduled.deadline());
        scheduled.change
    }

    /// Applies a scheduled phase change that is due.
    pub(crate) fn change_as_scheduled(&mut self, id: MarketId, at: Timestamp, cx: &mut Context<'_>) {
        let market = self.venue.markets.slot(id).expect("markets are never removed");
        if self.venue.markets[market].control.state.closes {
            // The market has a postponed close, which must happen first. The scheduled change stays due, and is applied
            // in the next record.
            return self.change_phase(market, Phase::Closed, cx);
        }
        let change = self.take_scheduled(id, at);
        self.touch(Table::Market, market);
        self.venue.markets[market].market.scheduled -= 1;
        if change.phase == Phase::Closed {
            self.schedule_session(market, at);
        } else if self.venue.markets[market].is_closed_by_operator() && self.starts_session(market, at) == Some(false) {
            // An operator's close lasts for the rest of the session.
            return self.set_phase(market, self.venue.markets[market].market.phase, cx);
        }
        self.follow_schedule(market, change, cx);
    }

    /// Returns whether a market's calendar is closed just before a change, or `None` if it follows no calendar.
    fn starts_session(&self, market: Slot, at: Timestamp) -> Option<bool> {
        let calendar = self.running_calendar(self.venue.markets[market].market.id)?;
        Some(calendar.phase_at(Timestamp(at.0.saturating_sub(1))) == Phase::Closed)
    }

    fn follow_schedule(&mut self, market: Slot, change: PhaseChange, cx: &mut Context<'_>) {
        self.record_scheduled_auction(market, change.phase);
        let opens = self.starts_session(market, change.at) == Some(true);
        if change.phase != Phase::Closed && (opens || self.venue.markets[market].underlying_phase() == Phase::Closed) {
            self.open_trading_day(market, change.at);
        }
        // The schedule does not lift an operator's halt. A scheduled close still applies.
        let stays_halted = self.venue.markets[market].is_halted_by_operator() && change.phase != Phase::Closed;
        let phase = if stays_halted { Phase::Halted } else { change.phase };
        if !stays_halted && self.has(Rule::ScheduledHalts) {
            self.update_control(market, |state| state.scheduled_halt = phase == Phase::Halted);
            self.record_phase_setter(market, PhaseSetter::Schedule);
        }
        if self.venue.markets[market].control.state.resumes_in.is_some() {
            self.change_while_suspended(market, phase, cx);
        } else {
            self.request_phase(market, phase, Cause::Timer(change.at), cx);
        }
    }

    fn record_phase_setter(&mut self, market: Slot, setter: PhaseSetter) {
        if self.has(Rule::TradingDays) {
            self.update_control(market, |state| state.phase_set_by = Some(setter));
        }
    }

    /// Sets a market's phase. Any phase can follow any other. In a halted or closed market, orders can only be
    /// cancelled or expire.
    pub(crate) fn set_market_phase(&mut self, set: &SetMarketPhase, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let market = self.venue.controlled_market(set.market)?;
        self.venue.markets[market].check_not_suspended()?;
        self.update_control(market, |state| state.scheduled_halt = false);
        self.record_phase_setter(market, PhaseSetter::Operator);
        self.open_manually(market, set.phase);
        self.request_phase(market, set.phase, Cause::Operator, cx);
        Ok(())
    }

    /// Closes a market without trading, and removes everything that could open it again. The caller cancels its orders.
    pub(super) fn close_permanently(&mut self, market: Slot, cx: &mut Context<'_>) {
        self.replace_schedule(market, &[]);
        self.set_trading_calendar(market, None);
        self.stop_uncrossing(market);
        let keeps_prices = self.has(Rule::StandingPrices);
        self.update_control(market, |state| {
            let ControlState { rules, day, reference, last_reference, reference_set_at, .. } = *state;
            // The prices stay, because they still mark positions.
            let marks =
                ControlState { rules, day, reference, last_reference, reference_set_at, ..ControlState::default() };
            *state = if keeps_prices { marks } else { ControlState { rules, ..ControlState::default() } };
        });
        self.set_phase(market, Phase::Closed, cx);
    }
}

impl Venue {
    /// Returns the time of the market's next close.
    pub(super) fn closing_time(&self, market: MarketId) -> Option<Timestamp> {
        let delayed = self.markets.find(market).filter(|entry| entry.control.state.closes);
        delayed.and_then(|entry| entry.market.reopens_at).or_else(|| self.schedule.next_close(market))
    }
}
