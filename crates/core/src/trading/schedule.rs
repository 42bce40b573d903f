//! Market phases and their schedules.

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
    pub fn of(&self, market: MarketId) -> impl Iterator<Item = PhaseChange> + '_ {
        let all = (market, Timestamp(0))..=(market, Timestamp(u64::MAX));
        self.by_time.range(all).map(|(_, slot)| self.entries[*slot].change)
    }
}

impl ScheduledPhase {
    /// Returns the deadline of this change.
    pub fn deadline(&self) -> Deadline {
        Deadline { at: self.change.at, due: Due::Phase(self.market) }
    }
}

impl Market {
    /// Returns the end deadline of an auction that a price band breach started.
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
        self.markets[market].market.scheduled =
            u16::try_from(set.changes.len()).expect("the schedule length is bounded");
        self.emit(EventBody::MarketScheduleSet(Box::new(set.clone())), effects);
        Ok(())
    }

    fn take_scheduled(&mut self, market: MarketId, at: Timestamp) -> PhaseChange {
        let slot = self.schedule.by_time.remove(&(market, at)).expect("the change is scheduled");
        self.touch(Table::PhaseChange, slot);
        let scheduled = self.schedule.entries.remove(slot);
        self.deadlines.remove(&scheduled.deadline());
        scheduled.change
    }

    /// Applies a scheduled phase change that is due.
    pub(crate) fn change_as_scheduled(&mut self, market: MarketId, at: Timestamp, effects: &mut Effects) {
        let change = self.take_scheduled(market, at);
        let slot = self.markets.slot(market).expect("markets are never removed");
        self.touch(Table::Market, slot);
        self.markets[slot].market.scheduled -= 1;
        // The schedule does not lift a halt, because that is the operator's decision. A scheduled close still applies.
        let stays_halted = self.markets[slot].market.phase == Phase::Halted && change.phase != Phase::Closed;
        self.change_phase(slot, if stays_halted { Phase::Halted } else { change.phase }, effects);
    }

    /// Returns the market's next scheduled closing time.
    pub(super) fn closing_time(&self, market: MarketId) -> Option<Timestamp> {
        self.schedule.of(market).find(|change| change.phase == Phase::Closed).map(|change| change.at)
    }

    /// Sets a market's phase. Any phase can follow any other. Orders remain, but in a halted or closed market they can
    /// only be cancelled or expire.
    pub(crate) fn set_market_phase(&mut self, set: &SetMarketPhase, effects: &mut Effects) -> Result<(), Rejection> {
        let slot = self.markets.slot(set.market).ok_or(Rejection::UnknownMarket)?;
        self.change_phase(slot, set.phase, effects);
        Ok(())
    }

    /// Moves a market to another phase. If the market opens or closes after an auction, the collected orders trade
    /// first.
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
            // The book may also hold orders from an auction that a halt interrupted.
            Phase::Continuous => before == Phase::Auction || self.markets[market].has_collected(),
            Phase::Closed => before == Phase::Auction,
            Phase::Halted | Phase::Auction => false,
        };
        if ends_auction && !self.markets[market].market.is_uncrossing {
            self.end_auction(market, effects);
        }
    }
}
