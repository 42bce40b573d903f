//! Types for prices and stock valuation.

use super::{Price, Quantity};
use crate::codec::{numbered, record};

record! {
    /// The price of a quantity of an item, in the item's currency. Unlike a [`Price`], it can be the price of a pack,
    /// and it can be less than the currency's smallest unit.
    #[derive(Copy)]
    pub struct ExactPrice {
        /// The whole part of the price, in the currency's smallest unit.
        pub amount: Price,
        /// The rest of the price, in millionths of the currency's smallest unit.
        pub millionths: u32,
        /// The quantity that the price is for, at least 1.
        pub per: Quantity,
    }
}

impl ExactPrice {
    /// The number of millionths in the currency's smallest unit.
    pub const UNIT: u32 = 1_000_000;

    /// Returns the price of one whole unit of an asset with `scale` decimal places.
    #[must_use]
    pub const fn per_unit(amount: Price, scale: u8) -> Self {
        Self { amount, millionths: 0, per: Quantity(10_u64.pow(scale as u32)) }
    }

    /// Returns whether the fields are within their ranges.
    #[must_use]
    pub const fn is_valid(self) -> bool {
        let most = i64::MAX.unsigned_abs();
        self.amount.0 <= most && self.millionths < Self::UNIT && self.per.0 >= 1 && self.per.0 <= most
    }

    /// Returns the price of `quantity`, rounded to the nearest smallest unit of the currency. Halves round up. The price
    /// must be valid.
    #[must_use]
    pub fn total(self, quantity: Quantity) -> u128 {
        let (quantity, per, unit) = (u128::from(quantity.0), u128::from(self.per.0), u128::from(Self::UNIT));
        let whole = u128::from(self.amount.0) * quantity;
        let rest = whole % per * unit + u128::from(self.millionths) * quantity;
        whole / per + (rest + per * unit / 2) / (per * unit)
    }
}

numbered! {
    /// The state of the goods that a value belongs to.
    pub enum ValueStage {
        /// In the plant's locations.
        Stock = 1,
        /// In the plant's open work orders for the item.
        InProgress = 2,
    }
}

numbered! {
    /// The cause of a change in a plant's stock or its value.
    pub enum StockCause {
        /// Received from suppliers, net of returns.
        Supplied = 1,
        /// Produced by work orders, net of reversed completions.
        Made = 2,
        /// Consumed by work orders, net of returned materials.
        Consumed = 3,
        /// Issued to customers or other accounts, net of returns.
        Issued = 4,
        /// Bought or sold on markets.
        Traded = 5,
        /// Sent or received by ledger transfers.
        Transferred = 6,
        /// Moved to or from another plant.
        Moved = 7,
        /// Scrapped.
        Scrapped = 8,
        /// Corrected by a physical count.
        Counted = 9,
        /// Corrected by a stock adjustment.
        Adjusted = 10,
        /// Disassembled, or recovered by disassembly.
        Disassembled = 11,
        /// The cost of reported operations.
        Work = 12,
        /// Changed by a revaluation.
        Revalued = 13,
        /// Held before its valuation began.
        Opened = 14,
        /// A correction to the cost of goods that had already left.
        Corrected = 15,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_total_is_rounded_once() {
        let price = |amount, millionths, per| ExactPrice { amount: Price(amount), millionths, per: Quantity(per) };
        assert_eq!(price(2_100, 0, 5_000).total(Quantity(10_000)), 4_200, "two reels");
        assert_eq!(price(0, 420_000, 1).total(Quantity(10_000)), 4_200, "below a cent");
        assert_eq!([1, 2, 3].map(|quantity| price(100, 0, 3).total(Quantity(quantity))), [33, 67, 100]);
        let most = i64::MAX.unsigned_abs();
        assert_eq!(price(most, 999_999, most).total(Quantity(most)), u128::from(most) + 1);
    }
}
