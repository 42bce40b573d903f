//! Types for prices and stock valuation.

use super::{AccountType, Price, Quantity};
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
    #[inline]
    pub const fn per_unit(amount: Price, scale: u8) -> Self {
        Self { amount, millionths: 0, per: Quantity(10_u64.pow(scale as u32)) }
    }

    /// Returns whether the fields are within their ranges.
    #[must_use]
    #[inline]
    pub const fn is_valid(self) -> bool {
        let most = i64::MAX.unsigned_abs();
        self.amount.0 <= most && self.millionths < Self::UNIT && self.per.0 >= 1 && self.per.0 <= most
    }

    /// Returns the price of `quantity`, rounded to the nearest smallest unit of the currency. Halves round up. The price
    /// must be valid.
    #[must_use]
    #[inline]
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
        /// Bought on markets. Below feature level 4, also sold.
        Traded = 5,
        /// Received by ledger transfers. Below feature level 4, also sent.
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
        /// Sold on markets, net of cancellations.
        Sold = 16,
        /// Sent by ledger transfers, net of returns.
        Sent = 17,
    }
}

impl StockCause {
    /// Returns the cause that the API reports, which does not distinguish the direction of a trade or a transfer.
    #[must_use]
    #[inline]
    pub const fn reported(self) -> Self {
        match self {
            Self::Sold => Self::Traded,
            Self::Sent => Self::Transferred,
            other => other,
        }
    }

    /// Returns the account that is credited when this cause adds value. Returns `None` if the cause only moves value
    /// within a plant, so that its changes in a record sum to zero.
    #[must_use]
    pub const fn offset_account(self) -> Option<ValueAccount> {
        Some(match self {
            Self::Made | Self::Consumed | Self::Disassembled => return None,
            Self::Supplied | Self::Traded | Self::Transferred => ValueAccount::GoodsReceived,
            Self::Issued | Self::Sold | Self::Sent => ValueAccount::CostOfGoodsSold,
            Self::Moved => ValueAccount::OtherPlants,
            Self::Scrapped => ValueAccount::Scrap,
            Self::Counted | Self::Adjusted => ValueAccount::CountVariance,
            Self::Work => ValueAccount::WorkAbsorbed,
            Self::Revalued => ValueAccount::Revaluation,
            Self::Opened => ValueAccount::Opening,
            Self::Corrected => ValueAccount::PriceVariance,
        })
    }
}

impl ValueStage {
    /// Returns the account that is debited when value enters this stage.
    #[must_use]
    #[inline]
    pub const fn account(self) -> ValueAccount {
        match self {
            Self::Stock => ValueAccount::Inventory,
            Self::InProgress => ValueAccount::WorkInProgress,
        }
    }
}

numbered! {
    /// One of the accounts under which reports show a plant's stock value. They hold no money, so no command can post
    /// to them.
    pub enum ValueAccount {
        /// The stock.
        Inventory = 1,
        /// The value in open work orders.
        WorkInProgress = 2,
        /// The goods that went to other plants, less those that came from them.
        OtherPlants = 3,
        /// The cost of the goods that were bought.
        GoodsReceived = 4,
        /// The stock that existed before its valuation began.
        Opening = 5,
        /// The cost of the goods that were delivered.
        CostOfGoodsSold = 6,
        /// The cost of work that went into products.
        WorkAbsorbed = 7,
        /// The cost of scrapped goods and abandoned work.
        Scrap = 8,
        /// The result of counts and adjustments.
        CountVariance = 9,
        /// The late costs that no goods carry.
        PriceVariance = 10,
        /// The result of revaluations.
        Revaluation = 11,
    }
}

impl ValueAccount {
    /// Returns the account's type.
    #[must_use]
    #[inline]
    pub const fn kind(self) -> AccountType {
        match self {
            Self::Inventory | Self::WorkInProgress | Self::OtherPlants => AccountType::Asset,
            Self::GoodsReceived => AccountType::Liability,
            Self::Opening => AccountType::Equity,
            Self::CostOfGoodsSold
            | Self::WorkAbsorbed
            | Self::Scrap
            | Self::CountVariance
            | Self::PriceVariance
            | Self::Revaluation => AccountType::Expense,
        }
    }
}

impl ExactPrice {
    /// Returns the price of one whole unit of an asset with `scale` decimal places, rounded and limited to 63 bits.
    #[must_use]
    #[inline]
    pub fn rounded(self, scale: u8) -> Price {
        let total = self.total(Self::per_unit(Price(0), scale).per);
        Price(i64::try_from(total).unwrap_or(i64::MAX).unsigned_abs())
    }

    /// Returns the price of one whole unit as a [`Price`], or `None` if that would require rounding. Also returns
    /// `None` for a price of zero, because a zero [`Price`] means that the price is unknown.
    #[must_use]
    #[inline]
    pub fn as_price(self, scale: u8) -> Option<Price> {
        let rounded = self.rounded(scale);
        let (unit, per) = (u128::from(Self::UNIT), u128::from(self.per.0));
        let whole_unit = u128::from(Self::per_unit(rounded, scale).per.0);
        // Compares (amount + millionths / unit) / per with rounded / whole_unit, in steps that fit in 128 bits.
        let fraction = u128::from(self.millionths) * whole_unit;
        let is_exact = fraction.is_multiple_of(unit)
            && u128::from(self.amount.0) * whole_unit + fraction / unit == u128::from(rounded.0) * per;
        (is_exact && rounded.0 > 0).then_some(rounded)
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

    #[test]
    fn only_an_exact_nonzero_price_converts_to_a_plain_price() {
        let most = i64::MAX.unsigned_abs();
        for (amount, millionths, per, scale, rounded, is_exact) in [
            (6_000, 0, 12, 0, 500, true),
            (2_100, 0, 5_000, 0, 0, false),
            (100, 0, 3, 0, 33, false),
            (0, 420_000, 1, 2, 42, true),
            (0, 425_000, 1, 2, 43, false),
            (0, 0, 1, 0, 0, false),
            (most, 999_999, 1, 18, most, false),
        ] {
            let price = ExactPrice { amount: Price(amount), millionths, per: Quantity(per) };
            assert_eq!(price.rounded(scale), Price(rounded), "{price:?}");
            assert_eq!(price.as_price(scale), is_exact.then_some(Price(rounded)), "{price:?}");
        }
    }
}
