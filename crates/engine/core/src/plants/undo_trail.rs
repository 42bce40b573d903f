//! What an undo takes back, read from the records of the movements that it undoes.
//!
//! A transfer, a leg or a trade may have moved its units in several events: the captures of a hold, or a trade and its
//! corrections. The units that stand are numbered in the order in which they moved, and an undo takes the last ones that are left.
//! The running totals in the events therefore identify the units, and the state keeps nothing.

use std::ops::Range;

use super::filled_lines::UndoneLines;
use super::hooks::PlantsHooks;
use super::lots::LotPortion;
use super::undone_demand::undone_delivery;
use super::valuation::{RecordedCost, is_valued_delivery, recorded_costs};
use crate::base::{Context, LedgerOf};
use crate::event::{LotMove, RecordView, UndoneDelivery};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{CommandId, Sequence};
use crate::venue::UndoneEvent;

/// The units that one undo takes back. Add the events that moved them, newest first, until it is complete.
#[derive(Debug, Clone, Default)]
pub(crate) struct UndoTrail {
    /// The numbers of the units whose event has not been added yet.
    missing: Range<u64>,
    /// The number of units whose events have been added.
    found: u64,
    /// The units' lots, last moved first. Empty if the asset is not lot-tracked.
    pub lots: Vec<LotPortion>,
    /// The demand lines that the units changed, last moved first.
    pub lines: Vec<UndoneLines>,
    /// The delivery at feature level 4 that the units may belong to, and whether the undo delivers them again.
    pub delivery: Option<(UndoneDelivery, bool)>,
    /// The event that moved the units, if they all moved in one.
    pub source: Option<UndoneEvent>,
    /// All events that moved the units.
    events: Vec<Sequence>,
    costs: Vec<RecordedCost>,
    transaction: Option<CommandId>,
    /// Whether one of these events was not valued as a delivery.
    has_other_movement: bool,
}

impl UndoTrail {
    /// Starts to look for the last `quantity` of the `left` units that have not been undone.
    pub fn of_last(quantity: u64, left: u64) -> Self {
        Self { missing: left.saturating_sub(quantity)..left, ..Self::default() }
    }

    pub fn is_complete(&self) -> bool {
        self.missing.is_empty()
    }

    /// Returns the units' costs, unless a record is missing.
    pub fn costs(&self) -> Option<&[RecordedCost]> {
        self.is_complete().then_some(&self.costs)
    }

    /// Adds the event that moved the units `moved`. `is_own` selects their lots among the event's. Returns whether the
    /// undo takes any of these units.
    pub fn add(
        &mut self,
        record: RecordView<'_>,
        event: Sequence,
        moved: Range<u64>,
        is_own: impl Fn(&LotMove) -> bool,
    ) -> bool {
        let units = self.missing_among(moved.clone());
        if units == 0 {
            return false;
        }
        let mut is_delivery = false;
        if let Some((_, [posting, ..])) = record.event(event) {
            is_delivery = is_valued_delivery(record, posting.asset);
            self.costs.extend(recorded_costs(record, event, posting.asset, units.into()));
            self.delivery = undone_delivery(record, event, self.missing.clone());
            let own = self.missing.start.saturating_sub(moved.start)..self.missing.end.min(moved.end) - moved.start;
            if let Some(mut lines) = UndoneLines::of(record, event, posting.asset, moved.end - moved.start, own) {
                lines.units_before = self.found;
                self.lines.push(lines);
            }
        }
        self.found += units;
        let mut end = moved.end;
        for lot in record.lot_moves(event).iter().rev().filter(|lot| is_own(lot)) {
            let start = end.saturating_sub(lot.quantity.0);
            let quantity = self.missing_among(start..end);
            if quantity > 0 {
                self.lots.push(LotPortion { number: lot.counted_to.unwrap_or(lot.lot), since: event, quantity });
            }
            end = start;
        }
        let is_only = self.events.is_empty() && moved.start <= self.missing.start;
        self.events.push(event);
        self.transaction = record.event(event).and_then(|(body, _)| body.transaction());
        self.has_other_movement |= !is_delivery;
        self.source = is_only.then(|| UndoneEvent { sequence: event, standing: self.missing.end - moved.start });
        self.missing.end = moved.start;
        true
    }

    fn missing_among(&self, units: Range<u64>) -> u64 {
        units.end.min(self.missing.end).saturating_sub(units.start.max(self.missing.start))
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Checks that an account can give `amount` back to another, as the units of a trail.
    pub(crate) fn check_undo(
        &self,
        [owner, receiver]: [Slot; 2],
        asset: Slot,
        amount: i64,
        trail: &UndoTrail,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let accounts = [owner, receiver].map(|slot| self.books.accounts()[slot].account.id);
        let item = self.books.assets()[asset].id;
        trail.events.iter().try_for_each(|event| self.check_not_returned(*event, accounts[0], item, amount.into()))?;
        if trail.is_complete() && !trail.has_other_movement {
            self.check_still_delivered(&trail.events, trail.transaction, accounts, item, amount.into())?;
        }
        self.check_recorded_lots(accounts[0], item, &trail.lots, false, cx)?;
        self.check_payment(owner, None, asset, amount, cx)
    }

    /// Makes the next postings take a trail's lots from a balance, at the cost at which they moved.
    pub(crate) fn queue_trail(&mut self, debit: Slot, trail: &UndoTrail) {
        let sender = self.books.balances().entries[debit].balance;
        self.queue_recorded_lots(sender.account, sender.asset, &trail.lots);
        if self.plants.has_locations() && self.has(Rule::ValueInBooks) {
            self.plants.values.undone.insert(self.next_sequence(), trail.costs.clone());
        }
    }
}
