//! Stock policies: how much a plant or a location keeps of an item, and where it gets more.
//!
//! A plan is made for a whole plant, since a release brings materials from wherever they are. So a plant's policy takes the
//! place of the item's own figures there, and what its locations keep is a part of what it keeps. Between plants a transfer
//! is a planned purchase of the one, and demand of the other.

use std::ops::RangeBounds;

use super::items::fits;
use super::query::ItemStock;
use super::records::{Item, Purchase, Whole};
use crate::command::{PolicyKey, SetStockPolicy, StockPolicy};
use crate::event::{Effects, EventBody};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::types::{AccountId, AssetId, PlantId, Quantity};

impl StockPolicy {
    /// Whether its quantities can be, and a maximum lies above the others.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        let Self { safety_stock, reorder_point, maximum, .. } = *self;
        let is_above = maximum.0 == 0 || (maximum >= safety_stock && maximum > reorder_point);
        is_above && [safety_stock, reorder_point, maximum].into_iter().all(fits)
    }

    /// Whether such a stock is no more than the reorder point, if there is one.
    #[must_use]
    pub fn is_low(&self, stock: ItemStock) -> bool {
        self.reorder_point.0 > 0 && stock.available() + stock.on_order <= i128::from(self.reorder_point.0)
    }

    /// How much more is wanted: nothing until the reorder point is reached or the safety stock is touched; then what fills up
    /// to the maximum, and without one the least that ends this.
    #[must_use]
    pub fn to_replenish(&self, stock: ItemStock) -> Quantity {
        let there = stock.available() + stock.on_order;
        let above_point = if self.reorder_point.0 > 0 { self.reorder_point.0 + 1 } else { 0 };
        let least = i128::from(self.safety_stock.0.max(above_point));
        let wanted = if there < least { least.max(self.maximum.0.into()) - there } else { 0 };
        Quantity(u64::try_from(wanted).unwrap_or(u64::MAX))
    }
}

impl Ledger {
    pub(crate) fn set_stock_policy(&mut self, set: &SetStockPolicy, effects: &mut Effects) -> Result<(), Rejection> {
        self.check_policy(set.key, &set.policy.unwrap_or_default())?;

        match set.policy {
            Some(policy) => self.production.policies.insert(set.key, policy),
            None => self.production.policies.remove(&set.key),
        };
        self.put_pieces(Whole::Policy(set.key), set.policy.as_ref());
        self.header.planning_changed = self.next_sequence();
        self.emit(EventBody::StockPolicySet(Box::new(*set)), effects);
        Ok(())
    }

    pub(super) fn check_policy(&self, key: PolicyKey, policy: &StockPolicy) -> Result<(), Rejection> {
        self.known_plant(key.plant)?;
        self.known_item(key.item)?;
        for location in key.location.into_iter().chain(policy.from.filter(|_| key.location.is_some())) {
            self.check_location(key.plant, location)?;
        }
        if !policy.is_whole() {
            return Err(Rejection::Overflow);
        }
        // No way without a circle passes more policies than there are.
        let mut from = policy.from;
        for _ in 0..self.production.policies.len() + 2 {
            let Some(location) = from else { return Ok(()) };
            let plant = self.plant_of(location)?.id;
            let giver = PolicyKey { plant, item: key.item, location: key.location.and(from) };
            if giver == key {
                break;
            }
            from = self.production.policies.get(&giver).and_then(|policy| policy.from);
        }
        Err(Rejection::TransferCycle)
    }

    /// The stock policies whose keys are in a range, in their order.
    pub fn stock_policies(
        &self,
        keys: impl RangeBounds<PolicyKey>,
    ) -> impl DoubleEndedIterator<Item = (&PolicyKey, &StockPolicy)> {
        self.production.policies.range(keys)
    }

    /// The policies of a plant and its locations for an item, the plant's first.
    pub(super) fn policies_for(
        &self,
        plant: PlantId,
        item: AssetId,
    ) -> impl Iterator<Item = (&PolicyKey, &StockPolicy)> {
        let key = |location| PolicyKey { plant, item, location };
        self.stock_policies(key(None)..=key(Some(AccountId(u64::MAX))))
    }

    /// What holds for an item in a plant: the plant's policy, or else the item's own figures; and no less safety stock than
    /// its locations keep together.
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

    /// The location of another plant from which a plant gets an item.
    fn transferred_from(&self, plant: PlantId, item: AssetId) -> Option<AccountId> {
        self.production.policies.get(&PolicyKey { plant, item, location: None })?.from
    }

    /// Whether a location's plant gets an item from this other plant.
    pub(super) fn is_supplied_by(&self, location: AccountId, item: AssetId, giver: PlantId) -> bool {
        let from = self.plant_of(location).ok().and_then(|plant| self.transferred_from(plant.id, item));
        from.is_some_and(|from| self.check_location(giver, from).is_ok())
    }

    /// The planned purchases of other plants that a plant is to fill: those that nobody else was asked for.
    pub(super) fn transfers_out_of(&self, plant: PlantId) -> impl Iterator<Item = &Purchase> {
        let elsewhere = self.purchases_in(..).filter(move |it| it.plant != plant && it.order.is_none());
        elsewhere.filter(move |it| {
            let is_open =
                || self.purchase_terms(it.id).is_none_or(|terms| self.check_location(plant, terms.supplier).is_ok());
            self.is_supplied_by(it.location, it.item, plant) && is_open()
        })
    }
}
