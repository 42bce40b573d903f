//! Stock policies: the target stock levels of an item in a plant or location, and its source of replenishment.
//!
//! Planning covers a whole plant, because releasing a work order can fetch materials from any of the plant's locations.
//! A plant's policy therefore overrides the item's own values, and its locations' safety stocks count towards the
//! plant's. A transfer between plants is a planned purchase for the receiving plant and demand for the supplying plant.

use std::ops::RangeBounds;

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{Item, Purchase};
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{PolicyKey, SetStockPolicy, StockPolicy};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, PlantId, Quantity};

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn set_stock_policy(&mut self, set: &SetStockPolicy, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.check_policy(set.key, &set.policy.unwrap_or_default())?;

        match set.policy {
            Some(policy) => self.plants.policies.insert(set.key, policy),
            None => self.plants.policies.remove(&set.key),
        };
        if let Some(policy) = &set.policy {
            self.update_usage(|usage, ledger| usage.add_policy(ledger, set.key, policy));
        }
        self.put_pieces(PieceKey::Policy(set.key), set.policy.as_ref());
        self.header.planning_changed = self.next_sequence();
        self.emit(EventBody::StockPolicySet(Box::new(*set)), cx);
        Ok(())
    }

    pub(super) fn check_policy(&self, key: PolicyKey, policy: &StockPolicy) -> Result<(), Rejection> {
        self.plants.known_plant(key.plant)?;
        self.plants.known_item(key.item)?;
        for location in key.location.into_iter().chain(policy.from.filter(|_| key.location.is_some())) {
            self.check_location(key.plant, location)?;
        }
        if !policy.is_whole() {
            return Err(Rejection::Overflow);
        }
        // Follow the chain of replenishment sources. A chain without a cycle has at most as many steps as there are
        // policies.
        let mut from = policy.from;
        for _ in 0..self.plants.policies.len() + 2 {
            let Some(location) = from else { return Ok(()) };
            let plant = self.plant_of(location)?.id;
            let supplying = PolicyKey { plant, item: key.item, location: key.location.and(from) };
            if supplying == key {
                break;
            }
            from = self.plants.policies.get(&supplying).and_then(|policy| policy.from);
        }
        Err(Rejection::TransferCycle)
    }

    /// Returns the stock policies in a key range, in key order.
    pub fn stock_policies(
        &self,
        keys: impl RangeBounds<PolicyKey>,
    ) -> impl DoubleEndedIterator<Item = (&PolicyKey, &StockPolicy)> {
        self.plants.policies.range(keys)
    }

    /// Returns the policies of a plant and its locations for an item, with the plant's first.
    pub(super) fn policies_for(
        &self,
        plant: PlantId,
        item: AssetId,
    ) -> impl Iterator<Item = (&PolicyKey, &StockPolicy)> {
        let key = |location| PolicyKey { plant, item, location };
        self.stock_policies(key(None)..=key(Some(AccountId(u64::MAX))))
    }

    /// Returns the effective policy for an item in a plant: the plant's policy, or else the item's own values. The
    /// safety stock is at least the sum of the locations' safety stocks.
    #[must_use]
    pub fn policy_in(&self, plant: PlantId, item: &Item) -> StockPolicy {
        let Item { safety_stock, reorder_point, .. } = *item;
        let (mut policy, mut in_locations) =
            (StockPolicy { safety_stock, reorder_point, ..StockPolicy::default() }, 0_u64);
        for (key, own) in self.policies_for(plant, item.asset) {
            match key.location {
                None => policy = *own,
                Some(_) => in_locations = (in_locations + own.safety_stock.0).min(i64::MAX.unsigned_abs()),
            }
        }
        StockPolicy { safety_stock: policy.safety_stock.max(Quantity(in_locations)), ..policy }
    }

    /// Returns whether the plant `supplying` supplies an item to the plant of `location`.
    pub(super) fn is_supplied_by(&self, location: AccountId, item: AssetId, supplying: PlantId) -> bool {
        let from = self.plant_of(location).ok().and_then(|plant| self.plants.transferred_from(plant.id, item));
        from.is_some_and(|from| self.check_location(supplying, from).is_ok())
    }

    /// Returns whether a plant must supply another plant's planned purchase. It need not if the purchase was ordered from
    /// another supplier or linked to an order on a market.
    pub(super) fn must_supply(&self, plant: PlantId, purchase: &Purchase) -> bool {
        purchase.order.is_none()
            && self.is_supplied_by(purchase.location, purchase.item, plant)
            && self.purchase_terms(purchase.id).is_none_or(|terms| self.check_location(plant, terms.supplier).is_ok())
    }
}

impl Plants {
    /// Returns the location in another plant that supplies an item to this plant.
    pub(super) fn transferred_from(&self, plant: PlantId, item: AssetId) -> Option<AccountId> {
        self.policies.get(&PolicyKey { plant, item, location: None })?.from
    }
}
