//! The moving average of one item in one plant.
//!
//! A value has the sign of its quantity: empty stock has no value, and positive stock never has a negative value. If a
//! change in cost would break this rule, the excess belongs to goods that have already left, and is booked as
//! [`StockCause::Corrected`].

use super::arithmetic::{VALUE_MAX, share};
use super::state::Values;
use crate::base::{LedgerOf, StockKey};
use crate::codec::record;
use crate::event::Valuation;
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::Item;
use crate::types::{AccountId, AssetId, ExactPrice, Price, StockCause, ValueStage};

record! {
    /// A plant's stock of an item.
    #[derive(Copy, Default)]
    pub struct Stock {
        /// The quantity and the value.
        pub held: Valuation,
        /// The quantity and value that give the last known average cost: either the stock just before it ran out, or
        /// the receipt that brought negative stock back to exactly zero.
        pub last: Valuation,
        /// The range of unit costs since the stock last ran out.
        pub costs: Option<CostRange>,
    }
}

record! {
    /// A range of unit costs, each given as a positive quantity and its value.
    #[derive(Copy)]
    pub struct CostRange {
        /// The lowest cost.
        pub lowest: Valuation,
        /// The highest cost.
        pub highest: Valuation,
    }
}

impl CostRange {
    /// Returns the value of goods, moved into this range.
    pub fn bound(self, goods: Valuation) -> i128 {
        goods.value.min(self.highest.scaled_to(goods.quantity).value).max(self.lowest.scaled_to(goods.quantity).value)
    }
}

impl Stock {
    /// Returns whether the values have the signs of their quantities, and the quantities fit in a balance.
    pub fn is_valid(&self) -> bool {
        let is_goods = |it: Valuation| (1..=VALUE_MAX).contains(&it.quantity) && it.value >= 0;
        let is_empty = |it: Valuation| it == Valuation::default();
        (is_empty(self.held) || is_goods(self.held) || is_goods(-self.held))
            && (is_empty(self.last) || is_goods(self.last))
            && self.costs.is_none_or(|costs| is_goods(costs.lowest) && is_goods(costs.highest))
    }

    /// Widens the range of costs to include the current average and the unit cost of `goods`.
    pub(super) fn include_cost(&mut self, goods: Valuation) {
        for goods in [self.held, goods].into_iter().filter(|it| it.quantity > 0 && it.value >= 0) {
            let goods = goods.scaled_to(goods.quantity.min(VALUE_MAX));
            let costs = self.costs.get_or_insert(CostRange { lowest: goods, highest: goods });
            if goods.is_cheaper_than(costs.lowest) {
                costs.lowest = goods;
            }
            if costs.highest.is_cheaper_than(goods) {
                costs.highest = goods;
            }
        }
    }
}

impl Values {
    /// Returns the quantity and value of a stock.
    pub(super) fn held(&self, key: StockKey) -> Valuation {
        self.stocks.get(&key).map(|stock| stock.held).unwrap_or_default()
    }

    /// Changes a stock, and returns the result.
    pub(super) fn book(&mut self, key: StockKey, cause: StockCause, change: Valuation) -> Valuation {
        if change == Valuation::default() {
            return self.held(key);
        }
        self.note(key, ValueStage::Stock, cause, change);
        let stock = self.stocks.edit(key);
        let before = stock.held;
        stock.held += change;
        if stock.held.quantity <= 0 {
            stock.costs = None;
            stock.last = if before.quantity > 0 { before } else { stock.last };
        }
        stock.held
    }

    pub(super) fn correct_to(&mut self, key: StockKey, value: i128) {
        self.book(key, StockCause::Corrected, Valuation::of_value(value - self.held(key).value));
    }

    /// Adds goods at their own cost. If the stock was negative, the missing units have already left at an estimated
    /// cost, and the difference from their actual cost is booked as a correction.
    pub(super) fn receive(&mut self, key: StockKey, cause: StockCause, goods: Valuation) {
        if goods.quantity == 0 {
            return;
        }
        let before = self.held(key);
        self.stocks.edit(key).include_cost(goods);
        let after = self.book(key, cause, goods);
        if before.quantity < 0 {
            let remaining = if after.quantity < 0 { before } else { goods };
            self.correct_to(key, remaining.scaled_to(after.quantity).value);
            if after.quantity == 0 {
                self.stocks.edit(key).last = goods;
            }
        }
    }

    /// Undoes a receipt: removes goods at the cost at which they were received. Goods that left since then took part of
    /// that cost with them, so removing all of it could distort the remaining average. The average is therefore clamped
    /// to [`Stock::costs`], and the difference is booked as a correction.
    pub(super) fn send_back(&mut self, key: StockKey, cause: StockCause, goods: Valuation) {
        if goods.quantity == 0 {
            return;
        }
        let stock = self.stocks.edit(key);
        stock.include_cost(Valuation::default());
        let Stock { held: before, costs, .. } = *stock;
        let after = self.book(key, cause, -goods);
        let value = match costs.filter(|_| after.quantity > 0) {
            _ if self.is_unbounded && after.quantity > 0 => after.value,
            Some(costs) => costs.bound(after),
            None if before.quantity == 0 => after.value,
            None => before.scaled_to(after.quantity).value,
        };
        self.correct_to(key, value);
    }

    /// Changes the cost of goods that were received earlier to `value`. If fewer units are in stock than were received,
    /// the stock takes only their share of the difference, and the rest is booked as a correction.
    pub(super) fn reprice(&mut self, key: StockKey, cause: StockCause, goods: Valuation, value: i128) {
        let (before, difference) = (self.held(key), value - goods.value);
        if difference == 0 {
            return;
        }
        let covered = before.quantity.min(goods.quantity);
        let mut result = before.value;
        if covered > 0 {
            self.stocks.edit(key).include_cost(Valuation { value, ..goods });
            result += share(difference, covered, goods.quantity);
            result = if self.is_unbounded { result } else { result.max(0) };
        }
        self.book(key, cause, Valuation::of_value(difference));
        self.correct_to(key, result);
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the stock that a balance is part of, if the account is a location and the asset is an item.
    pub(super) fn stock_key(&self, account: AccountId, item: AssetId) -> Option<StockKey> {
        self.item(item)?;
        let plant = *self.plants.locations.get(&account)?;
        Some(StockKey { plant: self.plants.entries[plant].plant.id, item })
    }

    /// Returns goods at the item's standard cost. `quantity` must not be negative.
    pub(super) fn at_standard_cost(&self, item: AssetId, quantity: i128) -> Valuation {
        let (cost, unit) = (self.item(item).map_or(0, Item::fine_cost), i128::from(Item::FINE_COST_UNIT));
        let scale = self.asset(item).map_or(0, |asset| asset.scale);
        let price = ExactPrice::per_unit(Price((cost / unit).min(VALUE_MAX) as u64), scale);
        Valuation::at_price(quantity, ExactPrice { millionths: (cost % unit) as u32, ..price })
    }

    /// Returns goods at the average cost. Without stock, the last known average applies, or else the standard cost.
    fn at_average(&self, key: StockKey, quantity: i128) -> Valuation {
        match self.plants.values.stocks.get(&key) {
            Some(stock) if stock.held.quantity != 0 => stock.held.scaled_to(quantity),
            Some(stock) if stock.last.value != 0 => stock.last.scaled_to(quantity),
            _ if self.plants.values.are_shares => Valuation { quantity, value: 0 },
            _ => self.at_standard_cost(key.item, quantity),
        }
    }

    /// Returns the cost at which goods without a price would enter.
    pub(super) fn estimate(&self, key: StockKey, quantity: i128) -> Valuation {
        Valuation { quantity, value: self.at_average(key, quantity).value.min(VALUE_MAX) }
    }

    /// Adds goods that have no price, and returns their cost.
    pub(super) fn receive_at_average(&mut self, key: StockKey, cause: StockCause, quantity: i128) -> Valuation {
        let goods = self.estimate(key, quantity);
        self.plants.values.receive(key, cause, goods);
        goods
    }

    /// Removes goods at the average cost, and returns their cost.
    pub(super) fn withdraw(&mut self, key: StockKey, cause: StockCause, quantity: i128) -> Valuation {
        let goods = self.at_average(key, quantity);
        self.plants.values.book(key, cause, -goods);
        goods
    }

    /// Changes the quantity in either direction, at the average cost.
    pub(super) fn change_at_average(&mut self, key: StockKey, cause: StockCause, change: i128) {
        if change > 0 {
            self.receive_at_average(key, cause, change);
        } else {
            self.withdraw(key, cause, -change);
        }
    }
}
