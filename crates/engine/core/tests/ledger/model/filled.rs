//! Models the demand lines of deliveries from feature level 5. Each original has a stack of its units, and an undo moves the
//! top ones to a stack of its own.

use std::collections::BTreeMap;

use counterfoil_core::event::DeliveredLine;
use counterfoil_core::types::{AssetId, PlanId, PlanLineId, Quantity};

use super::Model;
use super::undo::Original;

/// The first feature level at which a delivery keeps its lines.
pub const FINAL_LINES: u32 = 5;

/// Units of one event that have the same line.
#[derive(Debug, Clone, Copy)]
pub struct Run {
    /// The line, and the event that created it. `None` for units in excess of all demand.
    line: Option<(PlanId, PlanLineId, u64)>,
    units: u64,
    /// Whether the event's other units have other lines.
    is_mixed: bool,
    /// A number that the parts of one run share.
    id: usize,
}

#[derive(Debug, Clone, Default)]
pub struct Stack {
    runs: Vec<Run>,
    /// Whether the units have reopened their lines, instead of filling them.
    has_reopened: bool,
    /// Whether they have reopened lines of an event whose units were mixed.
    pub is_part: bool,
}

#[derive(Debug, Clone, Default)]
pub struct Filled {
    pub stacks: BTreeMap<(Original, AssetId), Stack>,
    /// The units that undos have taken from each stack, latest on top.
    undone: BTreeMap<(Original, AssetId), Stack>,
    /// The last event that ended each line.
    pub ended: BTreeMap<(PlanId, PlanLineId), u64>,
    runs: usize,
}

impl Stack {
    /// Removes up to `units` from the top, and returns them, top first.
    fn pop(&mut self, mut units: u64) -> Vec<Run> {
        let mut taken = Vec::new();
        while let Some(run) = self.runs.pop_if(|_| units > 0) {
            let part = units.min(run.units);
            units -= part;
            taken.push(Run { units: part, ..run });
            self.runs.extend((run.units > part).then(|| Run { units: run.units - part, ..run }));
        }
        taken
    }
}

impl Filled {
    /// Adds the `units` of a delivery, which have filled `lines`.
    pub fn push(&mut self, key: (Original, AssetId), units: u64, lines: &[DeliveredLine]) {
        let lines: Vec<_> = lines.iter().filter(|it| it.product == key.1).collect();
        let excess = units - lines.iter().map(|it| it.quantity.0).sum::<u64>();
        let is_mixed = lines.len() + usize::from(excess > 0) > 1;
        let run = |it: &&DeliveredLine| {
            let created = self.ended.get(&(it.plan, it.line)).copied().unwrap_or(0);
            Run { line: Some((it.plan, it.line, created)), units: it.quantity.0, is_mixed, id: 0 }
        };
        let mut runs: Vec<_> = lines.iter().map(run).collect();
        runs.push(Run { line: None, units: excess, is_mixed, id: 0 });
        let stack = self.stacks.entry(key).or_default();
        for run in runs.into_iter().filter(|run| run.units > 0) {
            self.runs += 1;
            stack.runs.push(Run { id: self.runs, ..run });
        }
    }
}

/// The result of an undo.
pub struct Undone {
    pub lines: Vec<DeliveredLine>,
    pub has_filled: bool,
    /// The undo's own units.
    pub stack: Stack,
}

impl Model {
    /// Undoes the top units of an original.
    pub(super) fn undo_units(&mut self, key: (Original, AssetId), units: u64) -> Option<Undone> {
        let filled = &mut self.deliveries.filled;
        let stack = filled.stacks.get_mut(&key)?;
        let (mut runs, has_filled) = (stack.pop(units), stack.has_reopened);
        let is_part = runs.iter().any(|run| run.is_mixed);
        filled.undone.entry(key).or_default().runs.extend(&runs);
        let mut lines = Vec::new();
        for run in &mut runs {
            let ended = &self.deliveries.filled.ended;
            run.line = run.line.filter(|it| ended.get(&(it.0, it.1)).copied().unwrap_or(0) == it.2);
            let (Some((plan, line, _)), units) = (run.line, run.units) else { continue };
            let delivered = self.open_plan_mut(plan).delivered.entry(line).or_default();
            *delivered = if has_filled { *delivered + units } else { *delivered - units };
            let (quantity, delivered) = (Quantity(units), Quantity(*delivered));
            lines.push(DeliveredLine { plan, line, product: key.1, quantity, delivered });
        }
        let is_mixed = !lines.is_empty() && runs.len() > 1;
        runs.iter_mut().for_each(|run| run.is_mixed = is_mixed);
        let stack = Stack { runs, has_reopened: !has_filled, is_part: is_part && !lines.is_empty() };
        Some(Undone { lines, has_filled, stack })
    }

    /// Puts a payment's last refunded units back, so that they can be refunded again.
    pub(super) fn restore_units(&mut self, key: (Original, AssetId), units: u64) {
        let filled = &mut self.deliveries.filled;
        if let Some(undone) = filled.undone.get_mut(&key) {
            let runs = &mut filled.stacks.get_mut(&key).expect("the units came from it").runs;
            for run in undone.pop(units) {
                let rest = runs.pop_if(|top| top.id == run.id).map_or(0, |top| top.units);
                runs.push(Run { units: rest + run.units, ..run });
            }
        }
    }
}
