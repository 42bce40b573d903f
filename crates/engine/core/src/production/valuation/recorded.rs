//! The cost of an undone movement whose [layer](super::layers) has been merged. It is read from the movement's record.

use super::layers::{Layer, LayerKind, Layers, Reference};
use super::movements::Movement;
use super::state::{DeliveryKey, StockKey};
use crate::event::{RecordView, Valuation};
use crate::ledger::Ledger;
use crate::types::{AssetId, PlantId, Sequence, StockCause};

/// The cost at which units entered or left a plant.
#[derive(Debug, Clone, Copy)]
pub struct RecordedCost {
    event: Sequence,
    plant: PlantId,
    has_left: bool,
    goods: Valuation,
}

impl RecordView<'_> {
    /// Returns the costs that `units` of an event's transfer or trade may have, depending on its accounts.
    pub(crate) fn costs_of(self, event: Sequence, item: AssetId, units: i128) -> impl Iterator<Item = RecordedCost> {
        use StockCause::{Moved, Sent, Sold, Traded, Transferred};
        let own = self.value_changes().filter(move |it| it.item == item && it.change.quantity != 0);
        own.filter(|it| matches!(it.cause, Moved | Sent | Sold | Traded | Transferred)).map(move |it| RecordedCost {
            event,
            plant: it.plant,
            has_left: it.change.quantity < 0,
            goods: it.change.scaled_to(units),
        })
    }
}

impl Layers {
    /// Gives a movement its own layer again, if it was merged.
    fn unmerge(&mut self, kind: LayerKind, reference: Reference, cost: Valuation) {
        let mut own = self.layers.iter().filter(|it| it.kind == kind && !it.is_merged());
        let is_older = own.all(|it| it.reference.event > reference.event);
        let Some(index) = self.layers.iter().position(|it| is_older && it.kind == kind && it.is_merged()) else {
            return;
        };
        let merged = &mut self.layers[index].goods;
        if cost.quantity < merged.quantity {
            let goods = Valuation { value: cost.value.clamp(0, merged.value), ..cost };
            *merged -= goods;
            self.layers.insert(index + 1, Layer { kind, reference, goods });
        }
    }
}

impl Ledger {
    /// Restores the layers that an undo takes. `costs` are newest first. A late price outdates the earlier records.
    pub(super) fn unmerge_undone(
        &mut self,
        undo: Movement,
        [from, to]: [Option<StockKey>; 2],
        costs: impl IntoIterator<Item = RecordedCost>,
    ) {
        let Some(original) = undo.undoes else { return };
        let Some(key) = to.or(from).filter(|_| from != to) else { return };
        let values = &mut self.production.values;
        let repriced_at = values.repriced.get(&undo.item).copied().unwrap_or_default();
        let is_own = |it: &RecordedCost| (it.plant, it.has_left) == (key.plant, to.is_some()) && it.event > repriced_at;
        for RecordedCost { event, goods, .. } in costs.into_iter().filter(is_own) {
            let unmerge = |kind| move |list: &mut Layers| list.unmerge(kind, Reference { event, ..original }, goods);
            let sent = DeliveryKey { item: undo.item, account: undo.from };
            match (from, to) {
                (_, None) => values.receipts.update(key, unmerge(LayerKind::Unpriced)),
                (None, _) => values.deliveries.update(sent, unmerge(LayerKind::Delivered)),
                _ => values.deliveries.update(sent, unmerge(LayerKind::Moved)),
            }
        }
    }
}
