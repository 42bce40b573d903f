//! Models the moving average of an item in a plant.

use counterfoil_core::event::Valuation;
use counterfoil_core::types::{AssetId, StockCause, ValueStage};

use super::{Model, Row, StockId, Values, at_cost_of, rounded, value_only};

#[derive(Debug, Clone, Default)]
pub struct Stock {
    pub held: Valuation,
    /// Goods at the last known average.
    pub last: Valuation,
    /// Every receipt and every average before one, since the stock last ran out.
    pub unit_costs: Vec<Valuation>,
}

impl Values {
    pub(super) fn held(&self, stock: StockId) -> Valuation {
        self.stocks.get(&stock).map(|it| it.held).unwrap_or_default()
    }

    pub(super) fn book(&mut self, id: StockId, cause: StockCause, change: Valuation) {
        if change == Valuation::default() {
            return;
        }
        self.report(Row { stock: id, stage: ValueStage::Stock, cause }, change);
        self.note_step(id, cause, change.quantity);
        let stock = self.stocks.entry(id).or_default();
        let before = stock.held;
        stock.held += change;
        if before.quantity > 0 && stock.held.quantity <= 0 {
            stock.last = before;
        }
        if stock.held.quantity <= 0 {
            stock.unit_costs.clear();
        }
    }

    /// Books the difference between a stock's value and `value` as a correction.
    pub(super) fn correct(&mut self, stock: StockId, value: i128) {
        self.book(stock, StockCause::Corrected, value_only(value - self.held(stock).value));
    }

    /// Notes the current average, and the cost of goods that are about to change it.
    pub(super) fn note_unit_cost(&mut self, stock: StockId, goods: Valuation) {
        let stock = self.stocks.entry(stock).or_default();
        stock.unit_costs.extend([stock.held, goods].into_iter().filter(|it| it.quantity > 0));
    }

    /// Adds goods at their own cost. If they cover negative stock, the estimated cost of the missing units is corrected.
    pub(super) fn receive(&mut self, stock: StockId, cause: StockCause, goods: Valuation) {
        if goods.quantity == 0 {
            return;
        }
        let before = self.held(stock);
        self.note_unit_cost(stock, goods);
        self.book(stock, cause, goods);
        if before.quantity < 0 {
            let quantity = before.quantity + goods.quantity;
            self.correct(stock, at_cost_of(if quantity < 0 { before } else { goods }, quantity).value);
            if quantity == 0 {
                self.stocks.entry(stock).or_default().last = goods;
            }
        }
    }

    /// Removes goods at their own cost. The average stays between the lowest and the highest unit cost.
    pub(super) fn remove_at_cost(&mut self, stock: StockId, cause: StockCause, goods: Valuation) {
        if goods.quantity == 0 {
            return;
        }
        let before = self.held(stock);
        self.note_unit_cost(stock, Valuation::default());
        self.book(stock, cause, -goods);
        let Stock { held, unit_costs, .. } = &self.stocks[&stock];
        let bounds: Vec<i128> = unit_costs.iter().map(|cost| at_cost_of(*cost, held.quantity).value).collect();
        if let Some((lowest, highest)) = bounds.iter().min().zip(bounds.iter().max()) {
            self.correct(stock, held.value.clamp(*lowest, *highest));
        } else if before.quantity != 0 {
            self.correct(stock, at_cost_of(before, held.quantity).value);
        }
    }

    /// Gives earlier goods a new value. The units still in stock take their share, and the rest is a correction.
    pub(super) fn reprice_remaining(&mut self, stock: StockId, cause: StockCause, goods: Valuation, value: i128) {
        let difference = value - goods.value;
        if difference == 0 {
            return;
        }
        let before = self.held(stock);
        let remaining = before.quantity.min(goods.quantity);
        self.book_difference(stock, cause, Valuation { value, ..goods }, difference);
        if remaining > 0 {
            self.correct(stock, (before.value + rounded(difference, remaining, goods.quantity)).max(0));
        } else {
            self.correct(stock, before.value);
        }
    }

    /// Adds the difference by which the cost of `goods` has changed.
    pub(super) fn book_difference(&mut self, stock: StockId, cause: StockCause, goods: Valuation, difference: i128) {
        if self.held(stock).quantity > 0 && goods.quantity > 0 {
            self.note_unit_cost(stock, goods);
        }
        self.book(stock, cause, value_only(difference));
    }
}

impl Model {
    pub(super) fn at_standard_cost(&self, item: AssetId, quantity: i128) -> Valuation {
        let price = self.item(item).expect("only items have a value").standard_cost;
        let millionths = self.fine_costs.get(&item).copied().unwrap_or(price.0 * 1_000_000);
        let per = 1_000_000 * 10_i128.pow(self.scale(item).into());
        Valuation { quantity, value: rounded(millionths.into(), quantity, per) }
    }

    /// Returns goods at the average. With no stock, the last known average applies, or else the standard cost.
    pub(super) fn at_average(&self, id: StockId, quantity: i128) -> Valuation {
        match self.values.stocks.get(&id) {
            Some(stock) if stock.held.quantity != 0 => at_cost_of(stock.held, quantity),
            Some(stock) if stock.last.value != 0 => at_cost_of(stock.last, quantity),
            _ => self.at_standard_cost(id.item, quantity),
        }
    }

    /// Removes goods at the average, and returns them.
    pub(super) fn withdraw(&mut self, stock: StockId, cause: StockCause, quantity: i128) -> Valuation {
        let goods = self.at_average(stock, quantity);
        self.values.book(stock, cause, -goods);
        goods
    }

    /// Adds goods at the average, and returns them.
    pub(super) fn receive_at_average(&mut self, stock: StockId, cause: StockCause, quantity: i128) -> Valuation {
        let goods = self.at_average(stock, quantity);
        self.values.receive(stock, cause, goods);
        goods
    }

    pub(super) fn change_at_average(&mut self, stock: StockId, cause: StockCause, change: i128) {
        if change > 0 {
            self.receive_at_average(stock, cause, change);
        } else {
            self.withdraw(stock, cause, -change);
            self.values.mark_simple_step();
        }
    }
}
