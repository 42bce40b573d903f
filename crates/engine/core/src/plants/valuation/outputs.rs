//! The finished units of a work order. From feature level 4, each completion keeps its own cost until the order ends.
//!
//! The older layers are stored in full pages, so a completion rewrites only the newest ones.

use super::layers::{Layer, Layers, LayersMax};
use super::state::Values;
use crate::base::OutputPage;
use crate::rejection::Rejection;
use crate::types::WorkOrderId;

const PAGE_LAYERS: usize = 32;

/// Limits an order to 131,072 layers, because an undo reads them all.
const PAGES_MAX: u32 = 1 << 12;

const _: () = assert!(PAGE_LAYERS > LayersMax::AtLevel3 as usize, "feature level 3 has no pages");

impl Values {
    fn pages_of(&self, order: WorkOrderId) -> impl DoubleEndedIterator<Item = (&OutputPage, &Layers)> {
        self.output_pages.range(OutputPage { order, index: 0 }..=OutputPage { order, index: u32::MAX })
    }

    fn page_count(&self, order: WorkOrderId) -> u32 {
        self.pages_of(order).next_back().map_or(0, |(page, _)| page.index + 1)
    }

    /// Rejects finishing more units of an order that has reached the limit.
    pub(crate) fn check_room_for_output(&self, order: WorkOrderId) -> Result<(), Rejection> {
        if self.page_count(order) < PAGES_MAX { Ok(()) } else { Err(Rejection::LotsAboveMax) }
    }

    /// Returns an order's finished units, oldest first.
    pub(super) fn outputs_of(&self, order: WorkOrderId) -> impl Iterator<Item = &Layer> {
        self.pages_of(order).map(|(_, page)| page).chain(self.outputs.get(&order)).flat_map(|list| &list.layers)
    }

    /// Adds an order's newest layer, unless it has no goods.
    pub(super) fn push_output(&mut self, order: WorkOrderId, layer: Layer) {
        if layer.goods.quantity == 0 {
            return;
        }
        let full = self.outputs.update(order, |list| {
            list.push(self.layers_max, layer.kind, layer.reference, layer.goods);
            (list.layers.len() >= PAGE_LAYERS).then(|| std::mem::take(list))
        });
        if let Some(full) = full {
            let index = self.page_count(order);
            *self.output_pages.edit(OutputPage { order, index }) = full;
        }
    }

    /// Changes all of an order's finished units, as one list.
    pub(super) fn update_outputs<R>(&mut self, order: WorkOrderId, change: impl FnOnce(&mut Layers) -> R) -> R {
        let mut all = Layers { layers: self.outputs_of(order).copied().collect() };
        let result = change(&mut all);
        self.remove_outputs(order);
        let (pages, newest) = all.layers.as_chunks::<PAGE_LAYERS>();
        for (index, page) in (0..).zip(pages) {
            self.output_pages.edit(OutputPage { order, index }).layers = page.to_vec();
        }
        self.outputs.update(order, |list| list.layers = newest.to_vec());
        result
    }

    pub(super) fn remove_outputs(&mut self, order: WorkOrderId) {
        for index in 0..self.page_count(order) {
            self.output_pages.remove(OutputPage { order, index });
        }
        self.outputs.remove(order);
    }
}
