//! The receipts whose price can be corrected, and the command that corrects it.
//!
//! A receipt's cost layer moves between three lists: that of the unassigned receipts, that of its ordered purchase while
//! this is open, and that of the goods which were bought earlier.

use super::late_cost::{Journal, LateCost};
use super::layers::{Layer, LayerKind, Layers, Reference};
use super::state::Values;
use crate::base::{Context, DeliveryKey, LedgerOf, StockKey};
use crate::command::{CorrectPrice, ReceivedGoods};
use crate::event::{EventBody, PriceCorrected, Valuation};
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::Purchase;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, PurchaseId, Quantity, Sequence, StockCause, StockMoveKind};

/// A list of cost layers.
#[derive(Debug, Clone, Copy)]
pub(super) enum LayerList {
    Unassigned(StockKey),
    Purchase(PurchaseId),
    Bought(StockKey),
    Deliveries(DeliveryKey),
}

impl Values {
    pub(super) fn layers(&self, list: LayerList) -> &[Layer] {
        let found = match list {
            LayerList::Unassigned(key) => self.receipts.get(&key),
            LayerList::Purchase(id) => self.purchases.get(&id),
            LayerList::Bought(key) => self.bought.get(&key),
            LayerList::Deliveries(key) => self.deliveries.get(&key),
        };
        found.map_or(&[], |list| &list.layers)
    }

    pub(super) fn update_layers<R>(&mut self, list: LayerList, change: impl FnOnce(&mut Layers) -> R) -> R {
        match list {
            LayerList::Unassigned(key) => self.receipts.update(key, change),
            LayerList::Purchase(id) => self.purchases.update(id, change),
            LayerList::Bought(key) => self.bought.update(key, change),
            LayerList::Deliveries(key) => self.deliveries.update(key, change),
        }
    }

    /// Returns the receipts that can be assigned to a purchase, newest first.
    pub(crate) fn unassigned_receipts(&self, key: StockKey) -> impl Iterator<Item = Layer> {
        self.layers(LayerList::Unassigned(key)).iter().rev().filter(|it| it.kind != LayerKind::Returned).copied()
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the list to which a purchase's receipts are added.
    pub(super) fn list_of_purchase(&self, purchase: &Purchase) -> LayerList {
        match self.purchase_terms(purchase.id) {
            Some(_) => LayerList::Purchase(purchase.id),
            None => LayerList::Bought(StockKey { plant: purchase.plant, item: purchase.item }),
        }
    }

    /// Remembers the cost of a purchase's goods, for a return to the supplier or a correction.
    pub(super) fn add_to_purchase(&mut self, purchase: &Purchase, receipt: Reference, goods: Valuation) {
        let (list, most) = (self.list_of_purchase(purchase), self.plants.values.layers_max);
        if matches!(list, LayerList::Purchase(_)) || self.has(Rule::DocumentsRecorded) {
            self.plants.values.update_layers(list, |list| list.push(most, LayerKind::Priced, receipt, goods));
        }
    }

    /// Moves the receipts of a purchase that has been closed.
    pub(super) fn close_receipts(&mut self, purchase: &Purchase) {
        let receipts = self.plants.values.layers(LayerList::Purchase(purchase.id)).to_vec();
        self.plants.values.purchases.remove(purchase.id);
        receipts.into_iter().for_each(|layer| self.add_to_purchase(purchase, layer.reference, layer.goods));
    }

    /// Returns the lists that have some of these goods.
    pub(super) fn lists_with(&self, key: StockKey, goods: ReceivedGoods) -> Vec<LayerList> {
        let receipt = match goods {
            ReceivedGoods::Purchase(id) => return vec![LayerList::Purchase(id)],
            ReceivedGoods::Receipt(event) => event,
        };
        let of_item = self.plants.purchases.by_item.range((key.item, PurchaseId(0))..=(key.item, PurchaseId(u64::MAX)));
        let lists = of_item.map(|((_, id), _)| LayerList::Purchase(*id));
        let lists = lists.chain([LayerList::Unassigned(key), LayerList::Bought(key)]);
        lists.filter(|list| self.plants.values.layers(*list).iter().any(|it| it.reference.event == receipt)).collect()
    }

    pub(crate) fn correct_price(&mut self, correct: &CorrectPrice, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let (key, goods) = match correct.goods {
            ReceivedGoods::Purchase(id) => {
                let (_, purchase, _) = self.plants.ordered_purchase(id)?;
                (StockKey { plant: purchase.plant, item: purchase.item }, correct.goods)
            }
            ReceivedGoods::Receipt(sequence) => {
                let (key, event) = self.named_receipt(sequence, cx)?;
                (key, ReceivedGoods::Receipt(event))
            }
        };
        let lists = self.lists_with(key, goods);
        let layers = lists.iter().flat_map(|list| self.plants.values.layers(*list));
        let units: i128 = layers.filter(|layer| is_among(layer, goods)).map(|layer| layer.goods.quantity).sum();
        let quantity = Quantity(u64::try_from(units).map_err(|_| Rejection::Overflow)?);
        if quantity.0 == 0 {
            return Err(self.explain_missing_receipt(key, goods));
        }
        if !correct.price.is_valid() || i64::try_from(correct.price.total(quantity)).is_err() {
            return Err(Rejection::Overflow);
        }
        let correction = CorrectPrice { goods, ..*correct };
        let corrected = PriceCorrected { correction, plant: key.plant, item: key.item, quantity };
        self.emit(EventBody::PriceCorrected(Box::new(corrected)), cx);
        Ok(())
    }

    /// Returns the stock and the event of a receipt from outside all plants.
    fn named_receipt(&self, sequence: Sequence, cx: &Context<'_>) -> Result<(StockKey, Sequence), Rejection> {
        let record = self.standing_movement(sequence, cx)?;
        let (event, moved) = record.view().stock_movement().expect("the record has a movement");
        let is_outside = |account: AccountId| self.plant_at(account).is_none();
        let key = self
            .stock_key(moved.to, moved.asset)
            .filter(|_| moved.kind == StockMoveKind::Receipt && is_outside(moved.from));
        Ok((key.ok_or(Rejection::UnknownMovement)?, event))
    }

    /// Returns the reason why no layer has these goods.
    fn explain_missing_receipt(&self, key: StockKey, goods: ReceivedGoods) -> Rejection {
        let lists = [LayerList::Unassigned(key), LayerList::Bought(key)];
        match goods {
            ReceivedGoods::Receipt(event)
                if lists.iter().any(|list| self.plants.values.may_have_merged(*list, event)) =>
            {
                Rejection::MovementTooOld
            }
            _ => Rejection::NothingToRevalue,
        }
    }

    /// Gives the goods their new price, and books the difference wherever they have gone.
    pub(super) fn value_price_correction(&mut self, corrected: &PriceCorrected, journal: Option<&Journal<'_>>) {
        let journal = journal.expect("a command has the history");
        let (key, goods) = (StockKey { plant: corrected.plant, item: corrected.item }, corrected.correction.goods);
        let mut unspent = Valuation::at_price(corrected.quantity.0.into(), corrected.correction.price);
        let mut late = Vec::new();
        for list in self.lists_with(key, goods) {
            let mut before = Vec::new();
            self.plants.values.update_layers(list, |list| {
                for layer in list.layers.iter_mut().filter(|layer| is_among(layer, goods)) {
                    let new = unspent.split_off(layer.goods.quantity);
                    before.push((*layer, new));
                    (layer.kind, layer.goods) = (LayerKind::Priced, new);
                }
            });
            for (old, new) in before {
                self.detach_repriced(list, &old, journal);
                let (cause, receipt) = (StockCause::Supplied, old.reference.event);
                late.push(LateCost { key, cause, receipt, earlier_units: 0, old: old.goods, new });
            }
        }
        self.book_late_costs(&late, journal);
    }

    /// Keeps a trade's own corrections from reaching goods that now have another price.
    fn detach_repriced(&mut self, list: LayerList, old: &Layer, journal: &Journal<'_>) {
        if old.reference.transfer.is_some() {
            self.limit_undo(old.reference.event);
        } else if journal.is_trade(old.reference.event) {
            self.detach_from_trade(old, journal);
            let now = self.sequence();
            self.plants.values.update_layers(list, |list| {
                let own = list.layers.iter_mut().find(|it| it.reference == old.reference);
                own.expect("the layer was just repriced").reference.event = now;
            });
        }
    }
}

fn is_among(layer: &Layer, goods: ReceivedGoods) -> bool {
    match goods {
        ReceivedGoods::Receipt(event) => layer.reference.event == event,
        ReceivedGoods::Purchase(_) => true,
    }
}
