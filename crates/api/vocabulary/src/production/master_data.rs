//! Validation and defaults of the master data records, and the reorder rule of a stock policy.

use super::ItemStock;
use super::records::{Calendar, Item, ItemDetails, Plant};
use crate::command::{DefineItem, SetCalendar, StockPolicy, Supplier};
use crate::rejection::Rejection;
use crate::types::quantities::fits;
use crate::types::{AccountId, LotRule, PlantId, Quantity};

impl From<&DefineItem> for Item {
    fn from(new: &DefineItem) -> Self {
        Self {
            asset: new.asset,
            source: new.source,
            lead_days: new.lead_days,
            lot_rule: new.lot_rule,
            safety_stock: new.safety_stock,
            reorder_point: new.reorder_point,
            standard_cost: new.standard_cost,
            currency: new.currency,
            phantom: new.phantom,
            lot_tracked: new.lot_tracked,
            cost_remainder: 0,
        }
    }
}

impl Item {
    /// Returns whether the item's values are valid.
    #[inline]
    pub fn is_whole(&self) -> bool {
        let rule = match self.lot_rule {
            LotRule::LotForLot => true,
            LotRule::Fixed(quantity) => quantity.0 > 0 && fits(quantity),
            LotRule::Multiple { minimum, multiple } => multiple.0 > 0 && fits(minimum) && fits(multiple),
        };
        let is_remainder =
            u64::from(self.cost_remainder.unsigned_abs()) <= Self::FINE_COST_UNIT / 2 && self.fine_cost() >= 0;
        rule && is_remainder && fits(self.safety_stock) && fits(self.reorder_point)
    }
}

impl ItemDetails {
    /// Returns the supplier that has this account.
    #[inline]
    pub fn supplier(&self, account: AccountId) -> Option<&Supplier> {
        self.suppliers.iter().find(|it| it.account == account)
    }

    /// Drops the exact prices of removed suppliers. Also drops an exact price if its supplier has an ordinary price
    /// break at the same quantity, which replaces it.
    #[inline]
    pub fn drop_replaced_prices(&mut self) {
        let mut prices = std::mem::take(&mut self.exact_prices);
        prices.retain(|it| self.supplier(it.supplier).is_some_and(|supplier| !supplier.has_break_at(it.from)));
        self.exact_prices = prices;
    }

    /// Rejects an exact price that has no supplier, repeats a price break or is out of range.
    #[inline]
    pub fn check_exact_prices(&self) -> Result<(), Rejection> {
        for (index, exact) in self.exact_prices.iter().enumerate() {
            let supplier = self.supplier(exact.supplier).ok_or(Rejection::UnknownAccount)?;
            let earlier = || self.exact_prices[..index].iter().filter(|other| other.supplier == exact.supplier);
            let is_duplicate = supplier.has_break_at(exact.from) || earlier().any(|other| other.from == exact.from);
            if is_duplicate || earlier().count() >= Supplier::PRICES_MAX || !fits(exact.from) || !exact.price.is_valid()
            {
                return Err(Rejection::Overflow);
            }
        }
        Ok(())
    }
}

impl Calendar {
    /// The default working time per day: eight hours.
    const SECONDS_PER_DAY: u32 = 8 * 60 * 60;

    /// Returns the default calendar, in which every day is a working day.
    #[inline]
    pub fn every_day(plant: PlantId) -> Self {
        let seconds_per_day = Self::SECONDS_PER_DAY;
        Self { plant, weekdays: SetCalendar::EVERY_DAY, holidays: Vec::new(), seconds_per_day }
    }

    /// Returns whether the calendar is valid.
    #[inline]
    pub fn is_whole(&self) -> bool {
        let some_day = (1..=SetCalendar::EVERY_DAY).contains(&self.weekdays);
        let in_order = self.holidays.is_sorted_by(|one, next| one < next);
        some_day && in_order && self.holidays.len() <= SetCalendar::HOLIDAYS_MAX && self.seconds_per_day > 0
    }
}

impl StockPolicy {
    /// Returns whether the quantities are in range and the maximum, if set, is consistent with the other levels.
    #[must_use]
    #[inline]
    pub fn is_whole(&self) -> bool {
        let Self { safety_stock, reorder_point, maximum, .. } = *self;
        let is_above = maximum.0 == 0 || (maximum >= safety_stock && maximum > reorder_point);
        is_above && [safety_stock, reorder_point, maximum].into_iter().all(fits)
    }

    /// Returns whether a reorder point is set and the available plus on-order stock is at or below it.
    #[must_use]
    #[inline]
    pub fn is_low(&self, stock: ItemStock) -> bool {
        self.reorder_point.0 > 0 && stock.available() + stock.on_order <= i128::from(self.reorder_point.0)
    }

    /// Returns the quantity to replenish. It is zero until the stock reaches the reorder point or falls below the
    /// safety stock. The need is then the quantity that raises the stock above the reorder point and to at least the
    /// safety stock, and [`LotRule::orders_up_to`] sizes the order.
    #[inline]
    pub fn replenishment(&self, stock: ItemStock, lot: LotRule) -> Quantity {
        let up_to = |level: u64| {
            let missing = i128::from(level) - stock.available() - stock.on_order;
            Quantity(u64::try_from(missing.max(0)).unwrap_or(u64::MAX))
        };
        let above_point = if self.reorder_point.0 > 0 { self.reorder_point.0 + 1 } else { 0 };
        let need = up_to(self.safety_stock.0.max(above_point));
        if need.0 == 0 {
            return need;
        }
        let orders = lot.orders_up_to(need, up_to(self.maximum.0));
        orders.map_or(need, |(count, size)| Quantity(count.saturating_mul(size.0)))
    }
}

impl Plant {
    /// Returns the plant's production, scrap and adjustment accounts.
    #[inline]
    pub const fn issuers(&self) -> [AccountId; 3] {
        [self.production, self.scrap, self.adjustment]
    }

    /// Returns whether the account is one of [`Self::issuers`].
    #[inline]
    pub fn is_own_issuer(&self, account: AccountId) -> bool {
        self.issuers().contains(&account)
    }
}
