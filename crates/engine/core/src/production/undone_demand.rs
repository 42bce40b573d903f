//! The demand that a reversal or a cancelled trade reopens.
//!
//! A delivery's record lists the lines that it consumed. Its first units went to those lines, in order, and any excess
//! to none. An undo takes back the last units, and reopens their lines. Undoing a reversal delivers to the same lines
//! again, so every unit that stands is on the line that its first record names. A line is skipped if its plan is closed,
//! or if it has since been removed or given another product.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::plans::LineKey;
use super::records::PlanLine;
use crate::event::{DeliveredLine, DemandDelivered, Effects, EventBody, RecordView};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Quantity, Sequence};

/// The demand lines of the units that one undo takes back.
#[derive(Debug, Clone, Default)]
pub struct UndoneDemand {
    /// The last units come first.
    lines: Vec<UndoneLine>,
    /// Whether the undone event was itself an undo.
    delivers: bool,
    /// For a reversal, which can be undone in turn: the number of the original's units that stood before it.
    standing: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
struct UndoneLine {
    line: DeliveredLine,
    /// The event that moved the units.
    event: Sequence,
    /// The number that follows that of the last unit.
    end: u64,
}

impl UndoneDemand {
    pub fn of_reversal(standing: u64) -> Self {
        Self { standing: Some(standing), ..Self::default() }
    }

    /// Adds the lines of the units `undone`, of an event that moved an asset's units from the number `first`.
    pub fn add(
        &mut self,
        record: RecordView<'_>,
        (event, asset): (Sequence, AssetId),
        first: u64,
        undone: &Range<u64>,
    ) {
        let Some((demand, was_restored)) = record.demand_of(event, asset) else { return };
        let known = self.lines.len();
        let mut end = first;
        for (index, line) in demand.lines.iter().enumerate().filter(|(_, line)| line.product == asset) {
            let start = demand.offsets.get(index).map_or(end, |offset| first + offset.0);
            end = start + line.quantity.0;
            let quantity = Quantity(end.min(undone.end).saturating_sub(start.max(undone.start)));
            if quantity.0 > 0 {
                self.lines.push(UndoneLine {
                    line: DeliveredLine { quantity, ..*line },
                    event,
                    end: end.min(undone.end),
                });
            }
        }
        self.lines[known..].reverse();
        self.delivers = was_restored;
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
    /// its original.
    pub(crate) fn has_delivered_demand(&self, account: AccountId, item: AssetId) -> bool {
        self.demand_lines(account, item).any(|row| row.delivered.0 > 0)
    }

    /// Returns the lines of an item in the plans of an account's plant. It reads all plans, so keep it off common paths.
    pub(crate) fn demand_lines(&self, account: AccountId, item: AssetId) -> impl Iterator<Item = &PlanLine> {
        let (plans, plant) = (&self.production.plans, self.plant_of(account).ok().map(|plant| plant.id));
        let of_plant = plans.entries.iter().filter(move |(_, entry)| Some(entry.plan.plant) == plant);
        let lines = of_plant.flat_map(|(_, entry)| entry.lines.values()).map(|at| &plans.lines[*at]);
        lines.filter(move |row| row.line.product == item)
    }

    /// Rejects the undos of one command if they change more lines than one command can consume, or if they would deliver
    /// more than a line requires while another line of its customer waits for these units.
    pub(crate) fn check_undone_demand(&self, undos: &[&UndoneDemand]) -> Result<(), Rejection> {
        let further_lines: usize = undos.iter().map(|undo| undo.lines.len().saturating_sub(1)).sum();
        if further_lines >= DemandDelivered::LINES_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        let mut added = BTreeMap::<Slot, u128>::new();
        for undone in undos.iter().filter(|undo| undo.delivers).flat_map(|undo| &undo.lines) {
            if let Some(at) = self.slot_of_undone(undone) {
                *added.entry(at).or_default() += u128::from(undone.line.quantity.0);
            }
        }
        let plans = &self.production.plans;
        let is_left_open = |at: Slot| u128::from(plans.lines[at].open()) > added.get(&at).copied().unwrap_or(0);
        let overfilled = added.iter().filter(|(at, units)| **units > plans.lines[**at].open().into());
        let groups: BTreeSet<_> = overfilled.map(|(at, _)| plans.group_of(*at)).collect();
        if groups.into_iter().any(|group| plans.open_lines(group).any(is_left_open)) {
            return Err(Rejection::DemandRefilled);
        }
        Ok(())
    }

    /// Changes the lines of the units that the event `movement` took back, and reports them.
    pub(crate) fn undo_demand(&mut self, movement: Sequence, undone: &UndoneDemand, effects: &mut Effects) {
        let mut changed = DemandDelivered { lines: Vec::new(), movement, offsets: Vec::new() };
        for it in &undone.lines {
            if let Some(line) = self.undo_line(it, undone.delivers) {
                changed.lines.push(line);
                changed.offsets.extend(undone.standing.map(|standing| Quantity(standing - it.end)));
            }
        }
        if !changed.lines.is_empty() {
            let event = if undone.delivers { EventBody::DemandDelivered } else { EventBody::DemandRestored };
            self.emit(event(Box::new(changed)), effects);
        }
    }

    /// Returns the slot of a line, unless it is a later line with the same number.
    fn slot_of_undone(&self, undone: &UndoneLine) -> Option<Slot> {
        let plans = &self.production.plans;
        let DeliveredLine { plan, line, product, .. } = undone.line;
        let at = *plans.entries[*plans.by_id.get(&plan)?].lines.get(&line)?;
        let is_later =
            self.production.line_starts.get(&LineKey { plan, line }).is_some_and(|start| *start > undone.event);
        (!is_later && plans.lines[at].line.product == product).then_some(at)
    }

    fn undo_line(&mut self, undone: &UndoneLine, delivers: bool) -> Option<DeliveredLine> {
        let at = self.slot_of_undone(undone)?;
        let before = self.production.plans.lines[at].delivered;
        let quantity_max = if delivers { i64::MAX.unsigned_abs() - before.0 } else { before.0 };
        let quantity = Some(undone.line.quantity.0.min(quantity_max)).filter(|quantity| *quantity > 0)?;
        let delivered = Quantity(if delivers { before.0 + quantity } else { before.0 - quantity });
        self.undo.line_delivered(at, before);
        self.set_delivered(at, delivered);
        self.touch(Table::PlanLine, at);
        Some(DeliveredLine { quantity: Quantity(quantity), delivered, ..undone.line })
    }
}
