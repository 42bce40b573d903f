//! Reordering: which items are low, and how much of them to order.
//!
//! Only orders that arrive in time count: those that are due no later than a new order would be. Without `today`, all count.

use super::hooks::PlantsHooks;
use super::records::Item;
use crate::base::LedgerOf;
use crate::command::PolicyKey;
use crate::plants::ItemStock;
use crate::types::{AccountId, Day, LotRule, PlantId, PurchaseId, Quantity, WorkOrderId};

/// The calendar days within which an order is in time, if its item has no lead time.
const DAYS_WITHOUT_LEAD_TIME: i32 = 30;

/// The longest lead time that is counted, in working days.
const LEAD_DAYS_MAX: u32 = 3_660;

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns whether a plant's available quantity of an item, plus the orders that arrive in time, is at or below its
    /// reorder point. Returns `false` if the reorder point is 0 (not set), or if only other plants stock the item.
    #[must_use]
    pub fn is_to_reorder(&self, plant: PlantId, item: &Item, today: Option<Day>) -> bool {
        let policy = self.policy_in(plant, item);
        // Most items have no reorder point, so check that before reading their stock.
        policy.reorder_point.0 > 0
            && policy.is_low(self.stock_in_time(PolicyKey { plant, item: item.asset, location: None }, today))
            && !self.is_stocked_elsewhere(plant, item.asset)
    }

    /// Returns the quantity of an item that a plant or location should order now, according to its policy. A location
    /// that another location replenishes ignores the item's lot rule, because nothing is bought or made.
    #[must_use]
    pub fn to_replenish(&self, key: PolicyKey, today: Option<Day>) -> Quantity {
        let Some(item) = self.item(key.item) else { return Quantity(0) };
        let policy = match key.location {
            None => self.policy_in(key.plant, item),
            Some(_) => self.plants.policies.get(&key).copied().unwrap_or_default(),
        };
        let is_moved = key.location.is_some() && policy.from.is_some();
        let lot = if is_moved { LotRule::LotForLot } else { self.lot_rule_in(key.plant, item) };
        policy.replenishment(self.stock_in_time(key, today), lot)
    }

    /// Returns the part of a plant's or location's on-order quantity that does not arrive in time: purchases that are due
    /// after the lead time, and work orders that start after it.
    #[must_use]
    pub fn late_on_order(&self, key: PolicyKey, today: Option<Day>) -> i128 {
        let Some(today) = today else { return 0 };
        let (item, last_day) = (key.item, self.end_of_lead_time(key, today));
        let is_late = |plant, location: AccountId, day| {
            plant == key.plant && key.location.is_none_or(|own| own == location) && day > last_day
        };
        let (purchases, orders) = (&self.plants.purchases, &self.plants.work_orders);
        let bought = purchases.by_item.range((item, PurchaseId(0))..=(item, PurchaseId(u64::MAX)));
        let bought =
            bought.map(|(_, slot)| &purchases.entries[*slot]).filter(|it| is_late(it.plant, it.location, it.due));
        let made = orders.by_product.range((item, WorkOrderId(0))..=(item, WorkOrderId(u64::MAX)));
        let made = made.map(|(_, id)| &orders.entries[orders.open_slot(*id)].order);
        let made = made.filter(|it| is_late(it.plant, it.output, it.start));
        bought.map(|it| it.outstanding()).chain(made.map(|it| it.left())).map(i128::from).sum()
    }

    fn stock_in_time(&self, key: PolicyKey, today: Option<Day>) -> ItemStock {
        let stock = match key.location {
            None => self.item_stock(key.plant, key.item),
            Some(location) => self.stock_in(&[location], key.item),
        };
        ItemStock { on_order: stock.on_order - self.late_on_order(key, today), ..stock }
    }

    /// Returns the day on which an order that is placed today would arrive.
    fn end_of_lead_time(&self, key: PolicyKey, today: Day) -> Day {
        let policy = self.plants.policies.get(&PolicyKey { location: None, ..key });
        let of_transfer = policy.filter(|it| it.from.is_some()).map(|it| it.lead_days);
        let of_supplier =
            || self.item_details(key.item).filter(|_| !self.is_made(key.item))?.suppliers.first()?.lead_days;
        let lead_days = of_transfer.or_else(of_supplier).or_else(|| Some(self.item(key.item)?.lead_days)).unwrap_or(0);
        let Some(skipped) = lead_days.min(LEAD_DAYS_MAX).checked_sub(1) else {
            return Day(today.0 + DAYS_WITHOUT_LEAD_TIME);
        };
        let is_working = |day: &Day| self.calendar(key.plant).is_none_or(|calendar| calendar.works(*day));
        (today.0 + 1..).map(Day).filter(is_working).nth(skipped as usize).expect("every week has a working day")
    }
}
