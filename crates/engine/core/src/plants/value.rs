//! Stock valuation that queries compute: at standard cost, and at moving average cost for the history before feature
//! level 3. From that level, the state holds the moving average (see `valuation`).

use std::collections::BTreeMap;

use super::records::Item;
use crate::event::Valuation;
use crate::types::{Price, StockCause};

/// The cost of one whole unit of an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnitCost {
    /// The cost in millionths of the currency's smallest unit.
    millionths: i128,
    /// The decimal places of the item's asset.
    scale: u8,
}

impl UnitCost {
    /// Returns the standard cost of an item whose asset has this scale.
    #[must_use]
    pub fn standard(item: &Item, scale: u8) -> Self {
        Self { millionths: item.fine_cost(), scale }
    }

    /// Returns the value of a quantity, rounded down. On overflow the result saturates. A saturated result still
    /// exceeds 63 bits, so a later conversion to an amount detects the overflow.
    #[must_use]
    pub fn worth(self, quantity: i128) -> Valuation {
        let per = 10_i128.pow(self.scale.into()) * i128::from(Item::FINE_COST_UNIT);
        Valuation { quantity, value: quantity.saturating_mul(self.millionths).div_euclid(per) }
    }
}

/// An item's stock, valued at moving average cost. The caller must record every change of the stock, starting with the
/// first.
///
/// Purchases are added at their actual cost. All other movements use the current average, or the standard cost if there
/// is no stock. The last unit to leave takes all the remaining value, so no value is lost to rounding.
#[derive(Debug, Clone)]
pub struct MovingAverage {
    standard: UnitCost,
    opening: Valuation,
    changes: BTreeMap<StockCause, Valuation>,
    held: Valuation,
}

impl MovingAverage {
    /// Creates a valuation with no stock.
    #[must_use]
    pub fn new(standard: UnitCost) -> Self {
        let empty = Valuation::default();
        Self { standard, opening: empty, changes: BTreeMap::new(), held: empty }
    }

    /// Records a change and returns the resulting stock. For a purchase, `price` is the price of one whole unit.
    pub fn book(&mut self, cause: StockCause, quantity: i128, price: Option<Price>) -> Valuation {
        let (before, after) = (self.held, self.held.quantity + quantity);
        let paid = price.filter(|_| quantity > 0).map(|price| self.cost_at(price));
        let value = match paid {
            Some(paid) if before.quantity > 0 => before.value.saturating_add(paid.worth(quantity).value),
            Some(paid) => paid.worth(after).value,
            None if before.quantity == 0 => self.standard.worth(after).value,
            None => before.value.saturating_mul(after).saturating_div(before.quantity),
        };
        self.change_to(cause, Valuation { quantity: after, value })
    }

    fn cost_at(&self, price: Price) -> UnitCost {
        UnitCost { millionths: i128::from(price.0) * i128::from(Item::FINE_COST_UNIT), ..self.standard }
    }

    fn change_to(&mut self, cause: StockCause, after: Valuation) -> Valuation {
        let change = self.changes.entry(cause).or_default();
        change.quantity += after.quantity - self.held.quantity;
        change.value = change.value.saturating_add(after.value.saturating_sub(self.held.value));
        self.held = after;
        after
    }

    /// Starts the reporting period: the current stock becomes the opening stock.
    pub fn open(&mut self) {
        self.opening = self.held;
        self.changes.clear();
    }

    /// Ends the reporting period and returns the opening stock, the changes and the closing stock.
    #[must_use]
    pub fn close(self) -> StockValue {
        let changes = self.changes.into_iter().filter(|(_, worth)| *worth != Valuation::default());
        StockValue { opening: self.opening, changes: changes.collect(), closing: self.held }
    }
}

/// The valuation of a plant's stock of one item over a period.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StockValue {
    /// The stock at the start of the period.
    pub opening: Valuation,
    /// The non-zero changes, by cause.
    pub changes: Vec<(StockCause, Valuation)>,
    /// The stock at the end of the period.
    pub closing: Valuation,
}

impl StockValue {
    /// Values stock at a fixed unit cost. Values are rounded down to the currency's smallest unit. Each change is
    /// valued as the difference between the rounded totals, so the opening value plus the changes equals the closing
    /// value.
    #[must_use]
    pub fn at_cost(opening: i128, changes: &BTreeMap<StockCause, i128>, cost: UnitCost) -> Self {
        let worth = |quantity| cost.worth(quantity);
        let opening = worth(opening);
        let mut closing = opening;
        let mut valued = Vec::new();
        for (&cause, &quantity) in changes.iter().filter(|(_, quantity)| **quantity != 0) {
            let after = worth(closing.quantity + quantity);
            valued.push((cause, Valuation { quantity, value: after.value.saturating_sub(closing.value) }));
            closing = after;
        }
        Self { opening, changes: valued, closing }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounded_values_add_up() {
        // A tenth of a unit is worth a third of a cent.
        let changes = BTreeMap::from([(StockCause::Supplied, 7), (StockCause::Consumed, -5), (StockCause::Moved, 0)]);
        let value = StockValue::at_cost(1, &changes, UnitCost { millionths: 3_000_000, scale: 1 });
        assert_eq!(value.opening, Valuation { quantity: 1, value: 0 });
        let (supplied, consumed) = (Valuation { quantity: 7, value: 2 }, Valuation { quantity: -5, value: -2 });
        assert_eq!(value.changes, [(StockCause::Supplied, supplied), (StockCause::Consumed, consumed)]);
        assert_eq!(value.closing, Valuation { quantity: 3, value: 0 });
    }

    #[test]
    fn only_purchases_change_the_average() {
        use StockCause::{Consumed, Counted, Supplied};
        let mut stock = MovingAverage::new(UnitCost { millionths: 100_000_000, scale: 0 });
        let mut book = |cause, quantity, price: Option<u64>| stock.book(cause, quantity, price.map(Price)).value;
        assert_eq!(book(Counted, 10, None), 1_000, "at standard cost");
        assert_eq!(book(Supplied, 20, Some(130)), 3_600);
        assert_eq!(book(Consumed, -7, None), 2_760, "120 each");
        assert_eq!(book(Supplied, 1, Some(121)), 2_881);
        assert_eq!(book(Consumed, -24, None), 0, "the last unit takes the odd cent");
        assert_eq!(book(Consumed, -2, None), -200, "below zero");
        assert_eq!(book(Supplied, 5, Some(90)), 270, "the remaining stock has the purchase price");
        let value = stock.close();
        assert_eq!(value.changes.iter().map(|(_, worth)| worth.value).sum::<i128>(), value.closing.value);
    }
}
