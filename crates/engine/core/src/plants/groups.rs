//! The open work orders, purchases and plans, indexed by the fields on which lists filter. The indexes are not stored.

use std::collections::BTreeMap;
use std::ops::RangeBounds;

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{ProductionPlan, Purchase, WorkOrder};
use crate::base::LedgerOf;
use crate::table::Slot;
use crate::types::{AssetId, PlanId, PlantId, WorkOrderState};

/// The open records that have some fields in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    WorkOrders(PlantId),
    WorkOrdersInState(PlantId, u8),
    WorkOrdersFor(PlantId, AssetId),
    Purchases(PlantId),
    PurchasesOfPlan(PlantId, PlanId),
    PurchasesOfItem(PlantId, AssetId),
    Plans(PlantId),
}

/// A record that belongs to groups.
pub trait Grouped {
    /// Returns each of the record's groups, with the record's id. All records of a type list the same kinds, in one order.
    fn keys(&self) -> impl IntoIterator<Item = (Group, u64)>;
}

impl Grouped for WorkOrder {
    fn keys(&self) -> impl IntoIterator<Item = (Group, u64)> {
        let Self { plant, state, product, id, .. } = *self;
        [
            Group::WorkOrders(plant),
            Group::WorkOrdersInState(plant, state.number()),
            Group::WorkOrdersFor(plant, product),
        ]
        .map(|group| (group, id.0))
    }
}

impl Grouped for Purchase {
    fn keys(&self) -> impl IntoIterator<Item = (Group, u64)> {
        let Self { plant, plan, item, id, .. } = *self;
        [Group::Purchases(plant), Group::PurchasesOfPlan(plant, plan), Group::PurchasesOfItem(plant, item)]
            .map(|group| (group, id.0))
    }
}

impl Grouped for ProductionPlan {
    fn keys(&self) -> impl IntoIterator<Item = (Group, u64)> {
        [(Group::Plans(self.plant), self.id.0)]
    }
}

/// The slot of each record, by group and id. There are far fewer groups than records, so most comparisons are of ids.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Groups(BTreeMap<Group, BTreeMap<u64, Slot>>);

impl Groups {
    pub fn insert(&mut self, slot: Slot, record: &impl Grouped) {
        record.keys().into_iter().for_each(|key| self.insert_key(key, slot));
    }

    pub fn remove(&mut self, record: &impl Grouped) {
        record.keys().into_iter().for_each(|key| self.remove_key(key));
    }

    /// Moves a changed record to its new groups. Only the keys that differ cost anything.
    pub fn update<R: Grouped>(&mut self, slot: Slot, before: &R, after: &R) {
        for (old, new) in before.keys().into_iter().zip(after.keys()).filter(|(old, new)| old != new) {
            self.remove_key(old);
            self.insert_key(new, slot);
        }
    }

    /// Returns the slots of a group's records within an id range, ordered by id.
    pub fn slots(&self, group: Group, ids: impl RangeBounds<u64>) -> impl DoubleEndedIterator<Item = Slot> {
        self.0.get(&group).map(|members| members.range(ids)).into_iter().flatten().map(|(_, slot)| *slot)
    }

    fn insert_key(&mut self, (group, id): (Group, u64), slot: Slot) {
        self.0.entry(group).or_default().insert(id, slot);
    }

    fn remove_key(&mut self, (group, id): (Group, u64)) {
        let members = self.0.get_mut(&group).expect("every open record's group exists");
        members.remove(&id).expect("every open record is indexed");
        if members.is_empty() {
            self.0.remove(&group);
        }
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns a plant's open work orders within an id range, ordered by id: those for `product` if it is given, or else
    /// those in `state` if it is given.
    pub fn work_orders_in(
        &self,
        plant: PlantId,
        product: Option<AssetId>,
        state: Option<WorkOrderState>,
        ids: impl RangeBounds<u64>,
    ) -> impl DoubleEndedIterator<Item = &WorkOrder> {
        let group = match (product, state) {
            (Some(product), _) => Group::WorkOrdersFor(plant, product),
            (None, Some(state)) => Group::WorkOrdersInState(plant, state.number()),
            (None, None) => Group::WorkOrders(plant),
        };
        self.plants.groups.slots(group, ids).map(|slot| &self.plants.work_orders.entries[slot].order)
    }

    /// Returns a plant's open purchases within an id range, ordered by id: those of `item` if it is given, or else those
    /// of `plan` if it is given.
    pub fn purchases_in(
        &self,
        plant: PlantId,
        item: Option<AssetId>,
        plan: Option<PlanId>,
        ids: impl RangeBounds<u64>,
    ) -> impl DoubleEndedIterator<Item = &Purchase> {
        let group = match (item, plan) {
            (Some(item), _) => Group::PurchasesOfItem(plant, item),
            (None, Some(plan)) => Group::PurchasesOfPlan(plant, plan),
            (None, None) => Group::Purchases(plant),
        };
        self.plants.groups.slots(group, ids).map(|slot| &self.plants.purchases.entries[slot])
    }

    /// Returns a plant's open plans within an id range, ordered by id.
    pub fn plans_of(
        &self,
        plant: PlantId,
        ids: impl RangeBounds<u64>,
    ) -> impl DoubleEndedIterator<Item = &ProductionPlan> {
        self.plants.groups.slots(Group::Plans(plant), ids).map(|slot| &self.plants.plans.entries[slot].plan)
    }
}

impl Plants {
    /// Builds the groups from the records.
    pub(super) fn derive_groups(&self) -> Groups {
        let mut groups = Groups::default();
        self.work_orders.entries.iter().for_each(|(slot, entry)| groups.insert(slot, &entry.order));
        self.purchases.entries.iter().for_each(|(slot, purchase)| groups.insert(slot, purchase));
        self.plans.entries.iter().for_each(|(slot, entry)| groups.insert(slot, &entry.plan));
        groups
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, SetWorkOrder};
    use crate::shop::{CART, PLANT, Shop, WHEEL, cart};
    use crate::types::WorkOrderChange;

    #[test]
    fn work_order_groups_follow_changes_of_state_and_a_restore() {
        let mut shop = Shop::stocked();
        let planned = shop.create(cart(1));
        let [started, cancelled] = [(); 2].map(|()| shop.release(cart(1)));
        for (work_order, change) in [(started, WorkOrderChange::Start), (cancelled, WorkOrderChange::Cancel)] {
            shop.accept(Body::SetWorkOrder(SetWorkOrder { work_order, change, unused_materials: None }));
        }
        for _ in 0..2 {
            let ids = |product, state, first: u64| -> Vec<_> {
                shop.ledger.work_orders_in(PLANT, product, state, first..).map(|order| order.id).collect()
            };
            assert_eq!(ids(None, None, 0), [planned, started]);
            assert_eq!(ids(Some(CART), None, planned.0 + 1), [started]);
            assert_eq!(ids(Some(WHEEL), None, 0), []);
            assert_eq!(ids(None, Some(WorkOrderState::InProgress), 0), [started]);
            assert_eq!(ids(None, Some(WorkOrderState::Released), 0), []);
            shop.restore();
        }
        shop.ledger.plants.groups = Groups::default();
        assert!(shop.ledger.check_invariants().is_err());
    }
}
