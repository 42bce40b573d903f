//! What is left to return of the recent deliveries.

use super::layers::{Layer, LayerKind, Reference};
use super::movements::reversed_in;
use super::state::{DeliveryKey, Values};
use crate::codec::record;
use crate::command::ReceiveStock;
use crate::event::RecordView;
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code, Quantity, Sequence};

record! {
    /// Units that have come back from a delivery.
    #[derive(Copy)]
    pub struct ReturnedLot {
        /// The delivery's event.
        pub delivery: Sequence,
        /// The lot.
        pub number: Code,
        /// The quantity.
        pub quantity: Quantity,
    }
}

impl DeliveryKey {
    const fn of_return(receipt: &ReceiveStock) -> Self {
        Self { item: receipt.asset, account: receipt.from }
    }
}

impl RecordView<'_> {
    /// Returns whether the record took valued goods out of a plant, other than by reversing their receipt.
    pub(crate) fn is_valued_delivery(self) -> bool {
        self.value_changes().any(|it| it.change.quantity < 0) && reversed_in(self).original.is_none()
    }
}

impl Values {
    /// Returns the units of a delivery that can still be returned under its sequence.
    fn returnable(&self, key: DeliveryKey, delivery: Sequence) -> i128 {
        let named = Reference::to_event(delivery);
        self.deliveries.get(&key).map_or(0, |list| list.sum(|layer| named.matches(layer.reference)).quantity)
    }

    /// Returns the event and the returnable units of each delivery to an account that may contain a lot, newest first.
    pub(crate) fn recent_deliveries(
        &self,
        account: AccountId,
        item: AssetId,
        lot: Option<Code>,
    ) -> Vec<(Sequence, i128)> {
        let layers = self.deliveries.get(&DeliveryKey { item, account }).into_iter().flat_map(|list| &list.layers);
        let mut deliveries: Vec<(Sequence, i128)> = Vec::new();
        for layer in layers.rev().filter(|it| it.kind != LayerKind::Moved && !it.is_merged() && it.may_contain(lot)) {
            match deliveries.iter_mut().find(|(event, _)| *event == layer.reference.event) {
                Some((_, units)) => *units += layer.goods.quantity,
                None => deliveries.push((layer.reference.event, layer.goods.quantity)),
            }
        }
        deliveries
    }

    /// Returns the units of the merged deliveries.
    pub(super) fn merged_units(&self, key: DeliveryKey) -> i128 {
        self.deliveries
            .get(&key)
            .map_or(0, |list| list.sum(|it| it.is_merged() && it.kind != LayerKind::Moved).quantity)
    }

    /// Records that a receipt returns more than the recent deliveries, so that no merged one can be undone.
    pub(crate) fn note_unmatched_return(&mut self, receipt: &ReceiveStock) {
        let key = DeliveryKey::of_return(receipt);
        if self.merged_units(key) > 0 {
            *self.merged_returned.edit(key) = true;
        }
    }

    /// Returns the lots that earlier returns of a delivery have specified.
    pub(crate) fn returned_lots(
        &self,
        receipt: &ReceiveStock,
        delivery: Sequence,
    ) -> impl Iterator<Item = &ReturnedLot> {
        self.returns
            .get(&DeliveryKey::of_return(receipt))
            .into_iter()
            .flatten()
            .filter(move |it| it.delivery == delivery)
    }

    /// Returns the units of a delivery that no reversal has taken back. Those that were returned by lot still count.
    pub(crate) fn unreversed(&self, receipt: &ReceiveStock, delivery: Sequence) -> i128 {
        let returned: i128 = self.returned_lots(receipt, delivery).map(|it| i128::from(it.quantity.0)).sum();
        self.returnable(DeliveryKey::of_return(receipt), delivery) + returned
    }

    /// Records that goods of a transfer or a trade have been returned, so that it can no longer be undone.
    pub(crate) fn forbid_undo(&mut self, delivery: Sequence) {
        *self.returned.edit(delivery) = true;
    }

    /// Records the lot that a return specifies, before the return is valued. Forgets the deliveries that no later return
    /// can name.
    pub(crate) fn note_return(&mut self, receipt: &ReceiveStock, delivery: Sequence) {
        let key = DeliveryKey::of_return(receipt);
        let mut lots = self.returns.get(&key).cloned().unwrap_or_default();
        match lots.iter_mut().find(|it| (it.delivery, Some(it.number)) == (delivery, receipt.lot)) {
            Some(earlier) => earlier.quantity.0 += receipt.quantity.0,
            None => lots.extend(receipt.lot.map(|number| ReturnedLot { delivery, number, quantity: receipt.quantity })),
        }
        let returning = |of: Sequence| if of == delivery { i128::from(receipt.quantity.0) } else { 0 };
        lots.retain(|it| self.returnable(key, it.delivery) > returning(it.delivery));
        self.returns.update(key, |stored| *stored = lots);
    }
}

impl Ledger {
    /// Rejects undoing a delivery of which a return has brought back goods, because they would come back twice.
    pub(crate) fn check_not_returned(&self, delivery: Sequence) -> Result<(), Rejection> {
        if self.production.values.returned.contains_key(&delivery) { Err(Rejection::GoodsReturned) } else { Ok(()) }
    }

    /// Like [`Self::check_not_returned`], for `deliveries` that a return could not mark, because they were merged or made
    /// below feature level 4. Their cost layers must still have the units.
    pub(crate) fn check_not_returned_earlier(
        &self,
        deliveries: &[Sequence],
        [from, to]: [AccountId; 2],
        item: AssetId,
        quantity: i128,
    ) -> Result<(), Rejection> {
        let key = DeliveryKey { item, account: from };
        let is_earlier = self.has(Rule::UndoReplaysRecord) && deliveries.iter().any(|it| *it <= self.level_4_after());
        let is_merged_returned = self.production.values.merged_returned.contains_key(&key);
        if !(is_earlier || is_merged_returned)
            || self.stock_key(from, item).is_some()
            || self.stock_key(to, item).is_none()
        {
            return Ok(());
        }
        let may_contain =
            |layer: &Layer| layer.is_merged() && !is_merged_returned || deliveries.contains(&layer.reference.event);
        let layers = self.production.values.deliveries.get(&key);
        let left = layers.map_or(0, |list| list.sum(may_contain).quantity);
        if left < quantity { Err(Rejection::GoodsReturned) } else { Ok(()) }
    }

    /// Rejects a return that does not match a recent delivery to its sender.
    pub(crate) fn check_delivery(&self, receipt: &ReceiveStock, delivery: Sequence) -> Result<(), Rejection> {
        let left = self.production.values.returnable(DeliveryKey::of_return(receipt), delivery);
        let is_outside = !self.production.locations.contains_key(&receipt.from);
        if is_outside && left >= receipt.quantity.0.max(1).into() { Ok(()) } else { Err(Rejection::UnknownDelivery) }
    }
}
