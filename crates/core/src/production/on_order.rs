//! What is on its way into each location: what work orders still make there, and what planned purchases still bring.
//!
//! It follows from the orders, and is kept beside them as sums: whoever asks for the stock of one item looks at no
//! order, however many there are.

use std::collections::{BTreeMap, BTreeSet};

use super::records::{Item, Purchase, WorkOrder};
use crate::ledger::Ledger;
use crate::types::{AccountId, AssetId, PlantId};

/// Sums by location and item, those above zero alone.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct OnOrder(BTreeMap<(AccountId, AssetId), i128>);

impl OnOrder {
    /// Counts on what an order still makes.
    pub fn expect_made(&mut self, order: &WorkOrder) {
        self.change(order.output, order.product, i128::from(order.left()));
    }

    /// Counts on it no more.
    pub fn forget_made(&mut self, order: &WorkOrder) {
        self.change(order.output, order.product, -i128::from(order.left()));
    }

    /// Counts on what a purchase still brings.
    pub fn expect_bought(&mut self, purchase: &Purchase) {
        self.change(purchase.location, purchase.item, i128::from(purchase.outstanding()));
    }

    /// Counts on it no more.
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

impl Ledger {
    /// What is on its way into some locations, of one item.
    pub(super) fn on_order(&self, locations: &[AccountId], item: AssetId) -> i128 {
        let sums = &self.production.on_order.0;
        locations.iter().filter_map(|location| sums.get(&(*location, item))).sum()
    }

    /// The items that a plant has or had in stock, or that are on order, in the order of definition. Takes time in
    /// proportion to these, not to all items that there are.
    pub fn items_kept(&self, plant: PlantId) -> impl Iterator<Item = &Item> {
        let items = &self.production.items;
        let mut kept = BTreeSet::new();
        for &location in self.plant(plant).into_iter().flat_map(|plant| &plant.locations) {
            let all = (location, AssetId(0))..=(location, AssetId(u32::MAX));
            let on_order = self.production.on_order.0.range(all).map(|((_, item), _)| *item);
            let assets = self.balances(location).map(|balance| balance.asset).chain(on_order);
            kept.extend(assets.filter_map(|asset| items.slot(asset)));
        }
        kept.into_iter().map(|slot| &items[slot].item)
    }

    /// What is on order of everything, from the orders themselves.
    pub(super) fn sum_on_order(&self) -> OnOrder {
        let mut sums = OnOrder::default();
        self.production.work_orders.entries.iter().for_each(|(_, entry)| sums.expect_made(&entry.order));
        self.production.purchases.entries.iter().for_each(|(_, purchase)| sums.expect_bought(purchase));
        sums
    }
}
