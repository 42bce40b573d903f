//! On-order quantities: the outstanding output of work orders and planned purchases, per location and item.
//!
//! They are derived from the orders and maintained as running totals, so a stock query does not scan any orders.

use std::collections::{BTreeMap, BTreeSet};

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{Item, Purchase, WorkOrder};
use crate::base::LedgerOf;
use crate::types::{AccountId, AssetId, PlantId};

/// The non-zero on-order totals, by location and item.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct OnOrder(BTreeMap<(AccountId, AssetId), i128>);

impl OnOrder {
    /// Adds a work order's remaining quantity.
    pub fn expect_made(&mut self, order: &WorkOrder) {
        self.change(order.output, order.product, i128::from(order.left()));
    }

    /// Subtracts a work order's remaining quantity.
    pub fn forget_made(&mut self, order: &WorkOrder) {
        self.change(order.output, order.product, -i128::from(order.left()));
    }

    /// Adds a purchase's outstanding quantity.
    pub fn expect_bought(&mut self, purchase: &Purchase) {
        self.change(purchase.location, purchase.item, i128::from(purchase.outstanding()));
    }

    /// Subtracts a purchase's outstanding quantity.
    pub fn forget_bought(&mut self, purchase: &Purchase) {
        self.change(purchase.location, purchase.item, -i128::from(purchase.outstanding()));
    }

    fn change(&mut self, location: AccountId, item: AssetId, by: i128) {
        if by == 0 {
            return;
        }
        let sum = self.0.entry((location, item)).or_default();
        *sum += by;
        if *sum == 0 {
            self.0.remove(&(location, item));
        }
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the items that a plant has or had in stock or has on order, in order of definition. Takes time
    /// proportional to the number of these items, not of all items.
    pub fn stocked_items(&self, plant: PlantId) -> impl Iterator<Item = &Item> {
        let items = &self.plants.items;
        let mut kept = BTreeSet::new();
        for &location in self.plant(plant).into_iter().flat_map(|plant| &plant.locations) {
            let all = (location, AssetId(0))..=(location, AssetId(u32::MAX));
            let on_order = self.plants.on_order.0.range(all).map(|((_, item), _)| *item);
            let assets = self.balances(location).map(|balance| balance.asset).chain(on_order);
            kept.extend(assets.filter_map(|asset| items.slot(asset)));
        }
        kept.into_iter().map(|slot| &items[slot].item)
    }
}

impl Plants {
    /// Returns an item's on-order quantity for these locations.
    pub(super) fn on_order(&self, locations: &[AccountId], item: AssetId) -> i128 {
        let sums = &self.on_order.0;
        locations.iter().filter_map(|location| sums.get(&(*location, item))).sum()
    }

    /// Recomputes all on-order totals from the orders.
    pub(super) fn sum_on_order(&self) -> OnOrder {
        let mut sums = OnOrder::default();
        self.work_orders.entries.iter().for_each(|(_, entry)| sums.expect_made(&entry.order));
        self.purchases.entries.iter().for_each(|(_, purchase)| sums.expect_bought(purchase));
        sums
    }
}
