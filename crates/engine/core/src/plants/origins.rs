//! What the ledger remembers about goods after their lots are no longer in stock.
//!
//! [Blocking](super::blocking) and [disassembly](super::disassembly) need these facts. Each fact is stored as one piece
//! (see `base/pieces.rs`). The number of facts depends on the master data, the open work orders and the lots that went
//! back to suppliers.

use std::collections::{BTreeMap, BTreeSet};

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::LotTerms;
use super::undo::PlantsStep;
use crate::base::{ItemPair, LedgerOf, OrderItem, OrderLot, OriginKey, PieceKey, Receiver, SupplierLot};
use crate::codec::{Decode, record};
use crate::command::Substitute;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, Quantity, WorkOrderId};

record! {
    /// The quantity of a component in a quantity of a product.
    #[derive(Copy)]
    pub struct Content {
        /// The quantity of the component.
        pub quantity: Quantity,
        /// The quantity of the product, at least 1.
        pub per: Quantity,
    }
}

/// The facts, in memory.
#[derive(Debug, Default)]
pub struct Origins {
    receivers: BTreeSet<Receiver>,
    sent_back: BTreeSet<SupplierLot>,
    undone: BTreeSet<OrderLot>,
    /// The entries of `undone`, ordered by lot.
    undone_by_lot: BTreeSet<(AssetId, Code, WorkOrderId)>,
    unconsumed: BTreeSet<OrderLot>,
    additions: BTreeMap<OrderItem, Quantity>,
    /// Ordered by lot, because blocking a lot again withdraws all its releases.
    released: BTreeSet<(AssetId, Code, WorkOrderId)>,
    contents: BTreeMap<ItemPair, Content>,
    substitutes: BTreeMap<ItemPair, Substitute>,
}

/// A change that a failed chain or transaction must undo.
#[derive(Debug, Clone, Copy)]
pub enum OriginChange {
    /// An account became a receiver of an asset.
    Received(Receiver),
    /// A lot was quarantined automatically. The value holds its previous terms.
    Quarantined(LotTerms),
}

impl Origins {
    /// Returns whether an account has received an asset without keeping its lots.
    pub fn has_received(&self, account: AccountId, asset: AssetId) -> bool {
        self.receivers.contains(&Receiver { account, asset })
    }

    /// Returns the lots that went back into an order.
    pub fn undone_lots(&self, work_order: WorkOrderId) -> impl Iterator<Item = OrderLot> {
        self.undone.range(lots_of(work_order)).copied()
    }

    /// Returns whether a lot went back into any open order.
    pub fn is_undone(&self, asset: AssetId, number: Code) -> bool {
        self.undone_by_lot
            .range((asset, number, WorkOrderId(0))..=(asset, number, WorkOrderId(u64::MAX)))
            .next()
            .is_some()
    }

    /// Returns the manually issued lots that an order has not used up.
    pub fn unconsumed_lots(&self, work_order: WorkOrderId) -> impl Iterator<Item = OrderLot> {
        self.unconsumed.range(lots_of(work_order)).copied()
    }

    /// Returns the components that were added to a started order, each with the units that were then still to be made.
    pub fn additions(&self, work_order: WorkOrderId) -> impl Iterator<Item = (AssetId, Quantity)> {
        let bound = |component| OrderItem { work_order, component: AssetId(component) };
        self.additions.range(bound(0)..=bound(u32::MAX)).map(|(item, left)| (item.component, *left))
    }

    /// Returns whether a lot was released for an order.
    pub fn is_released(&self, lot: OrderLot) -> bool {
        self.released.contains(&(lot.asset, lot.number, lot.work_order))
    }

    /// Returns the components that ended work orders used for a product in excess of its BOM, each with its largest
    /// content.
    pub fn contents(&self, product: AssetId) -> impl Iterator<Item = (AssetId, Content)> {
        self.contents.range(pairs_of(product)).map(|(pair, content)| (pair.second, *content))
    }

    /// Returns the substitutes that work orders have used for an item.
    pub fn substitutes(&self, item: AssetId) -> impl Iterator<Item = &Substitute> {
        self.substitutes.range(pairs_of(item)).map(|(_, substitute)| substitute)
    }

    /// Sets or clears a fact that has no value. Returns whether it changed.
    fn set_flag(&mut self, key: OriginKey, is_set: bool) -> bool {
        fn set<T: Ord>(set: &mut BTreeSet<T>, value: T, is_set: bool) -> bool {
            if is_set { set.insert(value) } else { set.remove(&value) }
        }
        match key {
            OriginKey::Receiver(receiver) => set(&mut self.receivers, receiver, is_set),
            OriginKey::SentBack(lot) => set(&mut self.sent_back, lot, is_set),
            OriginKey::Undone(lot) => {
                set(&mut self.undone_by_lot, (lot.asset, lot.number, lot.work_order), is_set);
                set(&mut self.undone, lot, is_set)
            }
            OriginKey::Released(lot) => set(&mut self.released, (lot.asset, lot.number, lot.work_order), is_set),
            OriginKey::Unconsumed(lot) => set(&mut self.unconsumed, lot, is_set),
            OriginKey::Content(_) | OriginKey::Substitute(_) | OriginKey::Addition(_) => {
                unreachable!("{key:?} has a value")
            }
        }
    }
}

fn lots_of(work_order: WorkOrderId) -> std::ops::RangeInclusive<OrderLot> {
    let bound = |asset, number| OrderLot { work_order, asset: AssetId(asset), number };
    bound(0, Code::FIRST)..=bound(u32::MAX, Code::LAST)
}

fn pairs_of(first: AssetId) -> std::ops::RangeInclusive<ItemPair> {
    ItemPair { first, second: AssetId(0) }..=ItemPair { first, second: AssetId(u32::MAX) }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Sets or clears a fact that has no value. Returns whether it changed.
    pub(super) fn put_origin_flag(&mut self, key: OriginKey, is_set: bool) -> bool {
        let has_changed = self.plants.origins.set_flag(key, is_set);
        if has_changed {
            self.put_pieces(PieceKey::Origin(key), is_set.then_some(&true));
        }
        has_changed
    }

    /// Records that an account received an asset without keeping its lots.
    pub(super) fn note_receiver(&mut self, account: AccountId, asset: AssetId) {
        let receiver = Receiver { account, asset };
        if self.put_origin_flag(OriginKey::Receiver(receiver), true) {
            self.record_step(PlantsStep::Origin(OriginChange::Received(receiver)));
        }
    }

    /// Records that a supplier took back a lot, which may be blocked later.
    pub(super) fn note_sent_back(&mut self, lot: SupplierLot) {
        if self.has(Rule::UndoReplaysRecord) && !self.plants.origins.has_received(lot.account, lot.asset) {
            self.put_origin_flag(OriginKey::SentBack(lot), true);
        }
    }

    /// Makes receivers of the suppliers that took back a lot which is now blocked.
    pub(super) fn distrust_suppliers_of(&mut self, asset: AssetId, number: Code) {
        let bound = |account| SupplierLot { asset, number, account: AccountId(account) };
        for lot in self.plants.origins.sent_back.range(bound(0)..=bound(u64::MAX)).copied().collect::<Vec<_>>() {
            self.put_origin_flag(OriginKey::SentBack(lot), false);
            self.note_receiver(lot.account, asset);
        }
    }

    /// Withdraws the releases of a lot for individual work orders.
    pub(super) fn withdraw_releases(&mut self, asset: AssetId, number: Code) {
        let all = (asset, number, WorkOrderId(0))..=(asset, number, WorkOrderId(u64::MAX));
        let orders: Vec<WorkOrderId> = self.plants.origins.released.range(all).map(|(.., id)| *id).collect();
        for work_order in orders {
            self.put_origin_flag(OriginKey::Released(OrderLot { work_order, asset, number }), false);
        }
    }

    /// Deletes the facts about an order that ends.
    pub(super) fn forget_order_origins(&mut self, slot: Slot) {
        for lot in self.plants.lots_in_order(slot).collect::<Vec<_>>() {
            self.put_origin_flag(OriginKey::Undone(lot), false);
            self.forget_issued_lot(lot);
        }
        let work_order = self.plants.work_orders.entries[slot].order.id;
        for (component, _) in self.plants.origins.additions(work_order).collect::<Vec<_>>() {
            self.put_addition(OrderItem { work_order, component }, None);
        }
    }

    /// Deletes the facts and the index entry of an issued lot that its order no longer holds.
    pub(super) fn forget_issued_lot(&mut self, lot: OrderLot) {
        self.plants.work_orders.by_lot.remove(&(lot.asset, lot.number, lot.work_order));
        self.put_origin_flag(OriginKey::Released(lot), false);
        self.put_origin_flag(OriginKey::Unconsumed(lot), false);
    }

    pub(super) fn put_addition(&mut self, item: OrderItem, left: Option<Quantity>) {
        let additions = &mut self.plants.origins.additions;
        match left {
            Some(left) => additions.insert(item, left),
            None => additions.remove(&item),
        };
        self.put_pieces(PieceKey::Origin(OriginKey::Addition(item)), left.as_ref());
    }

    /// Records a component's content in a product, unless a content at least as large is known.
    pub(super) fn note_content(&mut self, product: AssetId, component: AssetId, new: Content) {
        let pair = ItemPair { first: product, second: component };
        let times = |one: Quantity, other: Quantity| u128::from(one.0) * u128::from(other.0);
        let contents = &mut self.plants.origins.contents;
        if contents.get(&pair).is_none_or(|old| times(new.quantity, old.per) > times(old.quantity, new.per)) {
            contents.insert(pair, new);
            self.put_pieces(PieceKey::Origin(OriginKey::Content(pair)), Some(&new));
        }
    }

    /// Records that a work order used a substitute for an item. A disassembly may then recover the substitute, even
    /// after the substitute is removed from the item's list.
    pub(super) fn note_substitute(&mut self, item: AssetId, substitute: Substitute) {
        let pair = ItemPair { first: item, second: substitute.item };
        if self.plants.origins.substitutes.insert(pair, substitute) != Some(substitute) {
            self.put_pieces(PieceKey::Origin(OriginKey::Substitute(pair)), Some(&substitute));
        }
    }

    pub(super) fn undo_origin_change(&mut self, change: OriginChange) {
        match change {
            OriginChange::Received(receiver) => _ = self.put_origin_flag(OriginKey::Receiver(receiver), false),
            OriginChange::Quarantined(before) => self.store_terms(before),
        }
    }
}

impl Plants {
    /// Returns the lots that are in an order: those issued to it, and those whose completion was undone.
    pub(super) fn lots_in_order(&self, slot: Slot) -> impl Iterator<Item = OrderLot> {
        let entry = &self.work_orders.entries[slot];
        let work_order = entry.order.id;
        let issued = entry.lots.keys().map(move |&(asset, number)| OrderLot { work_order, asset, number });
        issued.chain(self.origins.undone_lots(work_order))
    }

    pub(super) fn restore_origin_piece(&mut self, key: OriginKey, bytes: &[u8]) -> Result<(), String> {
        fn read<V: Decode>(bytes: &[u8], is_valid: impl Fn(&V) -> bool) -> Result<V, String> {
            let value = V::from_bytes(bytes).map_err(|error| error.to_string())?;
            if is_valid(&value) { Ok(value) } else { Err("has an invalid value".to_owned()) }
        }
        let origins = &mut self.origins;
        match key {
            OriginKey::Content(pair) => _ = origins.contents.insert(pair, read(bytes, |it: &Content| it.per.0 > 0)?),
            OriginKey::Substitute(pair) => {
                origins.substitutes.insert(pair, read(bytes, |it: &Substitute| it.quantity.0 > 0 && it.per.0 > 0)?);
            }
            OriginKey::Addition(item) => _ = origins.additions.insert(item, read(bytes, |it: &Quantity| it.0 > 0)?),
            _ => _ = origins.set_flag(key, read(bytes, |is_set: &bool| *is_set)?),
        }
        Ok(())
    }
}
