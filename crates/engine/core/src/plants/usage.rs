//! Which plants use which items and accounts, so that a request about one plant or item does not scan the others.
//!
//! The indexes list *candidates*, which every reader checks against the state. An entry therefore stays when its cause
//! ends or is rolled back, and affects no outcome. The indexes are not stored: a restore derives them again.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{Item, Plant};
use crate::base::LedgerOf;
use crate::books::BooksHooks;
use crate::command::{PolicyKey, StockPolicy};
use crate::table::Slot;
use crate::types::{AccountId, AssetId, PlantId, ValueStage};
use crate::venue::Venue;

/// The candidates.
#[derive(Debug, Default)]
pub struct Usage {
    /// The locations that have a balance in each asset, which may become an item later.
    holders: BTreeSet<(AssetId, AccountId)>,
    /// The slots of the items that each plant holds, has on order, has worked on, or supplies to another plant.
    items: BTreeSet<(PlantId, Slot)>,
    /// The slots of the items that have a stock policy in a plant or, under `None`, stock levels of their own.
    replenished: BTreeSet<(Option<PlantId>, Slot)>,
    /// The plants that have a stock policy for each item.
    policies: BTreeSet<(AssetId, PlantId)>,
    /// The slots of the plants that use each issuer for production, scrap or adjustments.
    issuers: BTreeSet<(AccountId, Slot)>,
    /// All locations. Queries share the set instead of copying it.
    locations: Arc<BTreeSet<AccountId>>,
}

impl Usage {
    pub fn add_use(&mut self, ledger: &LedgerOf<impl PlantsHooks>, plant: PlantId, asset: AssetId) {
        self.items.extend(ledger.plants.items.slot(asset).map(|item| (plant, item)));
    }

    pub fn add_plant(&mut self, ledger: &LedgerOf<impl PlantsHooks>, slot: Slot) {
        let plant = &ledger.plants.entries[slot].plant;
        self.issuers.extend(plant.issuers().map(|account| (account, slot)));
        for &location in &plant.locations {
            if Arc::make_mut(&mut self.locations).insert(location) {
                for balance in ledger.balances(location) {
                    self.holders.insert((balance.asset, location));
                    self.add_use(ledger, plant.id, balance.asset);
                }
            }
        }
    }

    pub fn add_item(&mut self, ledger: &LedgerOf<impl PlantsHooks>, slot: Slot) {
        let item = &ledger.plants.items[slot].item;
        if item.safety_stock.0 > 0 || item.reorder_point.0 > 0 {
            self.replenished.insert((None, slot));
        }
        let plants = holders_of(&self.holders, item.asset).filter_map(|location| ledger.plant_at(location));
        self.items.extend(plants.map(|plant| (plant.id, slot)));
    }

    pub fn add_policy(&mut self, ledger: &LedgerOf<impl PlantsHooks>, key: PolicyKey, policy: &StockPolicy) {
        self.policies.insert((key.item, key.plant));
        self.replenished.extend(ledger.plants.items.slot(key.item).map(|item| (Some(key.plant), item)));
        if let Some(supplying) = policy.from.and_then(|location| ledger.plant_at(location)) {
            self.add_use(ledger, supplying.id, key.item);
        }
    }

    /// Returns whether all candidates of `other` are listed.
    pub fn includes(&self, other: &Self) -> bool {
        self.holders.is_superset(&other.holders)
            && self.items.is_superset(&other.items)
            && self.replenished.is_superset(&other.replenished)
            && self.policies.is_superset(&other.policies)
            && self.issuers.is_superset(&other.issuers)
            && self.locations == other.locations
    }
}

fn holders_of(holders: &BTreeSet<(AssetId, AccountId)>, asset: AssetId) -> impl Iterator<Item = AccountId> {
    holders.range((asset, AccountId(0))..=(asset, AccountId(u64::MAX))).map(|(_, location)| *location)
}

/// A direction in the list of all items, and the 1-based position after which to start.
#[derive(Debug, Clone, Copy, Default)]
pub struct ItemCursor {
    /// `None` starts at the first item in this direction.
    pub after: Option<u64>,
    /// Whether newer items come first.
    pub descending: bool,
}

impl ItemCursor {
    /// Returns the next item slot that an index lists under any of the keys, and moves past it.
    pub(super) fn advance<K: Copy + Ord>(&mut self, index: &BTreeSet<(K, Slot)>, keys: &[K]) -> Option<Slot> {
        let after = self.after.map(|position| Slot::try_from(position).unwrap_or(Slot::MAX));
        let slot = if self.descending {
            let end = after.map_or(Slot::MAX, |position| position.saturating_sub(1));
            keys.iter().filter_map(|&key| index.range((key, 0)..(key, end)).next_back()).map(|it| it.1).max()?
        } else {
            let start = after.unwrap_or(0);
            keys.iter().filter_map(|&key| index.range((key, start)..(key, Slot::MAX)).next()).map(|it| it.1).min()?
        };
        self.after = Some(u64::from(slot) + 1);
        Some(slot)
    }

    /// Like [`Self::advance`], for the next item whose row in `by_slot` is wanted.
    pub(super) fn advance_to<T>(&mut self, by_slot: &[T], is_wanted: impl Fn(&T) -> bool) -> Option<Slot> {
        let clamped = |position: u64| position.min(by_slot.len() as u64) as usize;
        let slot = if self.descending {
            let end = clamped(self.after.unwrap_or(u64::MAX).saturating_sub(1));
            by_slot[..end].iter().rposition(is_wanted)?
        } else {
            let start = clamped(self.after.unwrap_or(0));
            start + by_slot[start..].iter().position(is_wanted)?
        };
        self.after = Some(slot as u64 + 1);
        Some(slot as Slot)
    }
}

impl<P: BooksHooks<Venue = Venue, Plants = Plants>> LedgerOf<P> {
    /// Returns the plant that has this account as a location.
    #[must_use]
    pub fn plant_at(&self, location: AccountId) -> Option<&Plant> {
        self.plants.locations.get(&location).map(|slot| &self.plants.entries[*slot].plant)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the first plant that uses an issuer for production, scrap or adjustments.
    #[must_use]
    pub fn plant_with_issuer(&self, issuer: AccountId) -> Option<&Plant> {
        let candidates = self.plants.usage.issuers.range((issuer, 0)..=(issuer, Slot::MAX));
        candidates.map(|(_, slot)| &self.plants.entries[*slot].plant).find(|plant| plant.issuers().contains(&issuer))
    }

    /// Returns the locations of all plants.
    #[must_use]
    pub fn all_locations(&self) -> Arc<BTreeSet<AccountId>> {
        Arc::clone(&self.plants.usage.locations)
    }

    /// Returns the locations that have or had stock of an asset, ordered by id.
    pub(super) fn locations_holding(&self, asset: AssetId) -> impl Iterator<Item = AccountId> {
        holders_of(&self.plants.usage.holders, asset).filter(move |location| self.balance(*location, asset).is_some())
    }

    /// Returns the plants that have or had stock of an asset, in order of definition.
    pub fn plants_holding(&self, asset: AssetId) -> impl Iterator<Item = &Plant> {
        let slots: BTreeSet<Slot> = self.locations_holding(asset).map(|it| self.plants.locations[&it]).collect();
        slots.into_iter().map(|slot| &self.plants.entries[slot].plant)
    }

    /// Returns whether any plant has a policy for an item, or has or had stock of it.
    pub(super) fn is_stocked_anywhere(&self, item: AssetId) -> bool {
        let mut plants = self.plants.usage.policies.range((item, PlantId(0))..=(item, PlantId(u32::MAX)));
        self.locations_holding(item).next().is_some()
            || plants.any(|(_, plant)| self.policies_for(*plant, item).next().is_some())
    }

    /// Returns the items that a plant may hold, have on order, have worked on or supply, with their indexes in
    /// [`Self::items`].
    pub fn items_used_by(&self, plant: PlantId, mut cursor: ItemCursor) -> impl Iterator<Item = (usize, &Item)> {
        std::iter::from_fn(move || cursor.advance(&self.plants.usage.items, &[plant]))
            .map(|slot| self.plants.indexed_item(slot))
    }

    /// Like [`Self::items_used_by`], for the items that may have a stock policy, safety stock or reorder point.
    pub fn items_replenished_in(&self, plant: PlantId, mut cursor: ItemCursor) -> impl Iterator<Item = (usize, &Item)> {
        let next = move || cursor.advance(&self.plants.usage.replenished, &[None, Some(plant)]);
        std::iter::from_fn(next).map(|slot| self.plants.indexed_item(slot))
    }

    /// Indexes a new balance, if its account is a location.
    pub(crate) fn index_location_balance(&mut self, account: AccountId, asset: AssetId) {
        if let Some(plant) = self.plant_at(account).map(|plant| plant.id) {
            self.plants.usage.holders.insert((asset, account));
            self.update_usage(|usage, ledger| usage.add_use(ledger, plant, asset));
        }
    }

    /// Adds candidates. `update` must not read them through the ledger.
    pub(super) fn update_usage(&mut self, update: impl FnOnce(&mut Usage, &Self)) {
        let mut usage = std::mem::take(&mut self.plants.usage);
        update(&mut usage, self);
        self.plants.usage = usage;
    }

    /// Returns the candidates that the state requires.
    pub(super) fn derive_usage(&self) -> Usage {
        let production = &self.plants;
        let mut usage = Usage::default();
        (0..production.items.len()).for_each(|slot| usage.add_item(self, slot));
        (0..production.entries.len()).for_each(|slot| usage.add_plant(self, slot));
        production.policies.iter().for_each(|(key, policy)| usage.add_policy(self, *key, policy));
        production.work_orders.entries.iter().for_each(|(_, it)| usage.add_use(self, it.order.plant, it.order.product));
        production.purchases.entries.iter().for_each(|(_, it)| usage.add_use(self, it.plant, it.item));
        for (key, _) in self.value_totals_after(None).filter(|(key, _)| key.stage == ValueStage::InProgress) {
            usage.add_use(self, key.stock.plant, key.stock.item);
        }
        usage
    }
}

impl Plants {
    pub(super) fn indexed_item(&self, slot: Slot) -> (usize, &Item) {
        (slot as usize, &self.items[slot].item)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, DefineItem};
    use crate::fixture::transfer;
    use crate::shop::{AXLE, BOX, CART, DUST, GLUE, PLANT, SHELF, SUPPLIER, Shop, WHEEL, YARD, cart, item};
    use crate::types::Quantity;

    #[test]
    fn a_plants_items_are_listed_from_any_position_and_after_a_restore() {
        let mut shop = Shop::stocked();
        shop.create(cart(1));
        shop.accept(Body::DefineItem(DefineItem { reorder_point: Quantity(1), ..item(DUST) }));
        for _ in 0..2 {
            let used = |after, descending| -> Vec<_> {
                shop.ledger.items_used_by(PLANT, ItemCursor { after, descending }).map(|(_, item)| item.asset).collect()
            };
            assert_eq!(used(None, false), [CART, WHEEL, AXLE, GLUE]);
            assert_eq!(used(Some(2), false), [AXLE, GLUE]);
            assert_eq!(used(Some(3), true), [WHEEL, CART]);
            assert_eq!(used(Some(u64::MAX), true), [GLUE, AXLE, WHEEL, CART]);
            assert_eq!([used(Some(0), true), used(Some(u64::MAX), false)], [[]; 2]);
            assert!(shop.ledger.items_replenished_in(PLANT, ItemCursor::default()).any(|(_, item)| item.asset == DUST));
            shop.restore();
        }
        shop.ledger.plants.usage.items.pop_first();
        assert!(shop.ledger.check_invariants().is_err());
    }

    #[test]
    fn a_balance_that_was_rolled_back_is_not_a_holding() {
        let mut shop = Shop::new();
        let receipt = Body::Transfer(transfer(SUPPLIER, YARD, BOX, 1));
        shop.propose(true, vec![receipt.clone(), Body::Transfer(transfer(SHELF, YARD, BOX, 5))]);
        assert!(!shop.ledger.is_stocked_anywhere(BOX));
        shop.accept(receipt);
        assert_eq!(shop.ledger.locations_holding(BOX).collect::<Vec<_>>(), [YARD]);
    }
}
