//! The phases of markets, and when they change by themselves.

use std::collections::BTreeMap;

use crate::command::{PhaseChange, SetMarketPhase, SetMarketSchedule};
use crate::event::{Effects, EventBody};
use crate::ledger::records::{Market, ScheduledPhase};
use crate::ledger::slots::Slab;
use crate::ledger::{Deadline, Due, Ledger};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{MarketId, Phase, Timestamp};

/// The changes of all markets that are to come.
#[derive(Debug, Default)]
pub struct Schedule {
    /// They.
    pub entries: Slab<ScheduledPhase>,
    by_time: BTreeMap<(MarketId, Timestamp), Slot>,
}

impl Schedule {
    /// The changes in these slots, each slot named once; `None` when a market has two at one time.
    pub fn with_rows(rows: &[(Slot, ScheduledPhase)]) -> Option<Self> {
        let key = |(slot, row): &(Slot, ScheduledPhase)| ((row.market, row.change.at), *slot);
        let by_time: BTreeMap<_, _> = rows.iter().map(key).collect();
        (by_time.len() == rows.len()).then(|| Self { entries: Slab::with_rows(rows.iter().copied()), by_time })
    }

    /// A market's changes by time.
    pub fn of(&self, market: MarketId) -> impl Iterator<Item = PhaseChange> + '_ {
        let all = (market, Timestamp(0))..=(market, Timestamp(u64::MAX));
        self.by_time.range(all).map(|(_, slot)| self.entries[*slot].change)
    }
}

impl ScheduledPhase {
    /// When it is due.
    pub fn deadline(&self) -> Deadline {
        Deadline { at: self.change.at, due: Due::Phase(self.market) }
    }
}

impl Market {
    /// When an auction is due to end that the price bands have begun.
    pub fn reopening(&self) -> Option<Deadline> {
        self.reopens_at.map(|at| Deadline { at, due: Due::Auction(self.id) })
    }
}

impl Ledger {
    pub(crate) fn set_market_schedule(
        &mut self,
        set: &SetMarketSchedule,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        let market = self.markets.slot(set.market).ok_or(Rejection::UnknownMarket)?;
        if let Some(first) = set.changes.first() {
            self.check_future(first.at)?;
        }
        let before: Vec<PhaseChange> = self.schedule.of(set.market).collect();
        for change in before {
            self.take_scheduled(set.market, change.at);
        }
        for change in &set.changes {
            let scheduled = ScheduledPhase { market: set.market, change: *change };
            let slot = self.schedule.entries.insert(scheduled);
            self.schedule.by_time.insert((set.market, change.at), slot);
            self.deadlines.insert(scheduled.deadline());
            self.touch_new(Table::PhaseChange, slot);
        }
        self.touch(Table::Market, market);
        self.markets[market].market.scheduled = u16::try_from(set.changes.len()).expect("they are bounded");
        self.emit(EventBody::MarketScheduleSet(Box::new(set.clone())), effects);
        Ok(())
    }

    fn take_scheduled(&mut self, market: MarketId, at: Timestamp) -> PhaseChange {
        let slot = self.schedule.by_time.remove(&(market, at)).expect("it is to come");
        self.touch(Table::PhaseChange, slot);
        let scheduled = self.schedule.entries.remove(slot);
        self.deadlines.remove(&scheduled.deadline());
        scheduled.change
    }

    /// Changes a market's phase because its time has come.
    pub(crate) fn change_as_scheduled(&mut self, market: MarketId, at: Timestamp, effects: &mut Effects) {
        let change = self.take_scheduled(market, at);
        let slot = self.markets.slot(market).expect("markets stay for ever");
        self.touch(Table::Market, slot);
        self.markets[slot].market.scheduled -= 1;
        // Who halted the market says when it goes on. It closes all the same.
        let is_kept = self.markets[slot].market.phase == Phase::Halted && change.phase != Phase::Closed;
        self.change_phase(slot, if is_kept { Phase::Halted } else { change.phase }, effects);
    }

    /// When the schedule closes a market next.
    pub(super) fn closing_time(&self, market: MarketId) -> Option<Timestamp> {
        self.schedule.of(market).find(|change| change.phase == Phase::Closed).map(|change| change.at)
    }

    /// Any phase can follow any other. Orders stay; in a phase that does not trade they can only be cancelled or expire.
    pub(crate) fn set_market_phase(&mut self, set: &SetMarketPhase, effects: &mut Effects) -> Result<(), Rejection> {
        let slot = self.markets.slot(set.market).ok_or(Rejection::UnknownMarket)?;
        self.change_phase(slot, set.phase, effects);
        Ok(())
    }

    /// Moves a market to another phase. Orders that were collected trade when it trades or closes after the auction.
    pub(super) fn change_phase(&mut self, market: Slot, phase: Phase, effects: &mut Effects) {
        self.touch(Table::Market, market);
        let entry = &mut self.markets[market];
        if let Some(reopening) = entry.market.reopening() {
            self.deadlines.remove(&reopening);
        }
        entry.market.reopens_at = None;
        let before = std::mem::replace(&mut entry.market.phase, phase);
        let id = entry.market.id;
        self.emit(EventBody::MarketPhaseSet(SetMarketPhase { market: id, phase }), effects);
        let ends_auction = match phase {
            // A halt can have come between.
            Phase::Continuous => before == Phase::Auction || self.markets[market].has_collected(),
            Phase::Closed => before == Phase::Auction,
            Phase::Halted | Phase::Auction => false,
        };
        if ends_auction && !self.markets[market].market.is_uncrossing {
            self.end_auction(market, effects);
        }
    }
}
