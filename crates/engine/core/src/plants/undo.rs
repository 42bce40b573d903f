//! The plants' undo log, which lets a linked chain or a transaction be rolled back. See `books/undo.rs`.

use std::collections::BTreeMap;

use super::Plants;
use super::allocations::Allocation;
use super::hooks::PlantsHooks;
use super::origins::OriginChange;
use crate::base::{LedgerOf, ReceiverKey};
use crate::plants::records::Lot;
use crate::table::Slot;
use crate::types::Quantity;

#[derive(Debug, Default)]
pub(super) struct UndoLog {
    pub steps: Vec<PlantsStep>,
    /// The allocations of each receiver before their first change.
    allocations: BTreeMap<ReceiverKey, Vec<Allocation>>,
}

#[derive(Debug)]
pub(super) enum PlantsStep {
    LotAdded { balance: Slot, slot: Slot },
    LotChanged { balance: Slot, slot: Slot, before: Quantity },
    LotRemoved { balance: Slot, slot: Slot, lot: Lot },
    LineDelivered { line: Slot, before: Quantity },
    Origin(OriginChange),
}

impl Plants {
    #[inline]
    pub(crate) fn clear_undo_log(&mut self) {
        self.undo_log.steps.clear();
        self.undo_log.allocations.clear();
    }

    pub(crate) fn discard_unstored_values(&mut self) {
        self.values.roll_back();
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(super) fn record_step(&mut self, step: PlantsStep) {
        self.undo.record(&mut self.plants.undo_log.steps, step);
    }

    pub(super) fn record_allocations(&mut self, key: ReceiverKey, before: Vec<Allocation>) {
        if self.undo.is_active() {
            self.plants.undo_log.allocations.entry(key).or_insert(before);
        }
    }

    pub(crate) fn roll_back_plants(&mut self) {
        while let Some((key, before)) = self.plants.undo_log.allocations.pop_last() {
            self.store_allocations(key, before);
        }
        while let Some(step) = self.plants.undo_log.steps.pop() {
            let lots = &mut self.plants.lots;
            match step {
                PlantsStep::LotAdded { balance, slot } => _ = lots.remove(balance, slot),
                PlantsStep::LotChanged { balance, slot, before } => _ = lots.set_quantity(balance, slot, before),
                PlantsStep::LotRemoved { balance, slot, lot } => lots.put_back(balance, slot, lot),
                PlantsStep::LineDelivered { line, before } => self.plants.set_delivered(line, before),
                PlantsStep::Origin(change) => self.undo_origin_change(change),
            }
        }
    }
}
