//! The demand that a reversal or a cancelled trade reopens.
//!
//! A delivery's record lists the lines that it consumed. Its first units went to those lines, in order, and any excess
//! to none. An undo takes back the last units, and reopens their lines. Undoing a reversal delivers to the same lines
//! again. A line is skipped if its plan is closed, or if it was removed or has another product.

use std::ops::Range;

use crate::event::{DeliveredLine, DemandDelivered, Effects, EventBody, RecordView};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::types::{AccountId, AssetId, Quantity, Sequence};

/// The demand lines of the units that one undo takes back.
#[derive(Debug, Clone, Default)]
pub struct UndoneDemand {
    /// The last units come first.
    lines: Vec<DeliveredLine>,
    /// Whether the undone event was itself an undo.
    delivers: bool,
}

impl UndoneDemand {
    /// Adds the lines of the units `undone`, of an event that moved the units `moved` of an asset.
    pub fn add(
        &mut self,
        record: RecordView<'_>,
        (event, asset): (Sequence, AssetId),
        moved: Range<u64>,
        undone: &Range<u64>,
    ) {
        let Some((demand, was_restored)) = record.demand_of(event, asset) else { return };
        let lines = || demand.lines.iter().filter(|line| line.product == asset);
        let total: u64 = lines().map(|line| line.quantity.0).sum();
        // A reversal takes back the excess first, so its lines are those of its last units.
        let mut end = if was_restored { moved.end } else { moved.start + total };
        for line in lines().rev() {
            let start = end - line.quantity.0;
            let quantity = Quantity(end.min(undone.end).saturating_sub(start.max(undone.start)));
            self.lines.extend((quantity.0 > 0).then_some(DeliveredLine { quantity, ..*line }));
            end = start;
        }
        self.delivers = was_restored;
    }

    /// Rejects the undos of one command if they change more lines than one command can consume.
    pub fn check_size<'a>(undos: impl IntoIterator<Item = &'a Self>) -> Result<(), Rejection> {
        let further_lines: usize = undos.into_iter().map(|undo| undo.lines.len().saturating_sub(1)).sum();
        if further_lines < DemandDelivered::LINES_MAX { Ok(()) } else { Err(Rejection::PlanTooLarge) }
    }
}

impl<'a> RecordView<'a> {
    /// Returns the demand that an event's movement of an asset changed, and whether it restored that demand. Below
    /// feature level 4, a record does not name the event, so it must be the only one that moved the asset.
    fn demand_of(self, event: Sequence, asset: AssetId) -> Option<(&'a DemandDelivered, bool)> {
        let is_only_movement = || {
            let mut others = self.events().filter(|(sequence, ..)| *sequence != event).flat_map(|it| it.2);
            others.all(|posting| posting.asset != asset || posting.amount.0 == 0)
        };
        self.bodies().find_map(|body| match body {
            EventBody::DemandDelivered(it) if it.movement == event => Some((&**it, false)),
            EventBody::DemandDelivered(it) if it.movement == Sequence(0) && is_only_movement() => Some((&**it, false)),
            EventBody::DemandRestored(it) if it.movement == event => Some((&**it, true)),
            _ => None,
        })
    }
}

impl Ledger {
    /// Returns whether an account's plant has a line with deliveries of an item. An undo then requires the records of
    /// its original. This reads all lines, so call it only if a record is missing.
    pub(crate) fn has_delivered_demand(&self, account: AccountId, item: AssetId) -> bool {
        let Ok(plant) = self.plant_of(account) else { return false };
        let plans = &self.production.plans;
        let of_plant = plans.entries.iter().filter(|(_, entry)| entry.plan.plant == plant.id);
        let mut lines = of_plant.flat_map(|(_, entry)| entry.lines.values()).map(|at| &plans.lines[*at]);
        lines.any(|row| row.line.product == item && row.delivered.0 > 0)
    }

    /// Changes the lines of the units that the event `movement` took back, and reports them.
    pub(crate) fn undo_demand(&mut self, movement: Sequence, undone: &UndoneDemand, effects: &mut Effects) {
        let lines: Vec<_> = undone.lines.iter().filter_map(|line| self.undo_line(line, undone.delivers)).collect();
        if !lines.is_empty() {
            let event = if undone.delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
            self.emit(event(Box::new(DemandDelivered { lines, movement })), effects);
        }
    }

    fn undo_line(&mut self, undone: &DeliveredLine, delivers: bool) -> Option<DeliveredLine> {
        let plans = &self.production.plans;
        let at = *plans.entries[*plans.by_id.get(&undone.plan)?].lines.get(&undone.line)?;
        let before = plans.lines[at].delivered;
        let quantity_max = if delivers { i64::MAX.unsigned_abs() - before.0 } else { before.0 };
        let quantity = undone.quantity.0.min(quantity_max);
        if quantity == 0 || plans.lines[at].line.product != undone.product {
            return None;
        }
        let delivered = Quantity(if delivers { before.0 + quantity } else { before.0 - quantity });
        self.undo.line_delivered(at, before);
        self.set_delivered(at, delivered);
        self.touch(Table::PlanLine, at);
        Some(DeliveredLine { quantity: Quantity(quantity), delivered, ..*undone })
    }
}
