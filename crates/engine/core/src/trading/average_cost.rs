//! One account's position in one asset, by the average cost method.
//!
//! The quantity is the account's balance, so the record does not repeat it. The record has the average price and the sum
//! of all values given and received. Profit follows from those: `realised + unrealised` is always that sum plus the
//! value of the balance, however the average was rounded or revised.

use crate::codec::record;
use crate::ledger::slots::Keyed;
use crate::types::{AccountId, AssetId, Sequence};

/// The number of parts into which a [`FinePrice`] divides a quote unit, and the weight of a whole average.
pub const FINE_UNIT: i128 = 1_000_000_000_000;

/// A price in 10⁻¹² quote units per whole base unit. It can hold the price of any market.
pub type FinePrice = i128;

record! {
    /// The cost and the results of a balance. Values are in units of the asset's currency.
    #[derive(Copy)]
    pub struct Position {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The average price. It stays when the balance becomes zero, because the closing trade may be cancelled.
        pub average: FinePrice,
        /// The state before the balance last left zero, or crossed it.
        pub before_turn: BeforeTurn,
        /// The value of everything sold or transferred out, minus that of everything bought or transferred in.
        pub proceeds: i128,
        /// The fees paid, minus rebates.
        pub fees: i128,
        /// The last event that moved the balance away from zero.
        pub increased_at: Sequence,
        /// The last event that moved the balance towards zero.
        pub reduced_at: Sequence,
        /// The balance when the asset got its first price.
        pub opening_quantity: i64,
        /// The weight of that first price in the average, out of [`FINE_UNIT`].
        pub opening_weight: i64,
    }
}

record! {
    /// The parts of a [`Position`] that a new direction replaces.
    #[derive(Copy, Default)]
    pub struct BeforeTurn {
        /// See [`Position::average`].
        pub average: FinePrice,
        /// See [`Position::increased_at`].
        pub increased_at: Sequence,
        /// See [`Position::opening_weight`].
        pub opening_weight: i64,
    }
}

impl Keyed for Position {
    type Key = (AccountId, AssetId);

    fn key(&self) -> Self::Key {
        (self.account, self.asset)
    }
}

/// An account's side of a trade, or a transfer at the mark.
#[derive(Debug, Clone, Copy)]
pub struct Deal {
    /// The change in the balance.
    pub quantity: i128,
    pub price: FinePrice,
    /// The value received for the quantity. It is negative for a purchase.
    pub proceeds: i128,
    pub fee: i128,
}

/// Returns `amount × numerator / denominator`, rounded half away from zero. The denominator must be positive.
#[must_use]
pub fn scaled(amount: i128, numerator: i128, denominator: i128) -> i128 {
    let rounded = |product: i128| product.saturating_add(product.signum() * (denominator / 2)) / denominator;
    // Dividing first keeps the products in range while the numerator and the denominator fit in 63 bits.
    let in_parts = || {
        let rest = rounded((amount % denominator).saturating_mul(numerator));
        (amount / denominator).saturating_mul(numerator).saturating_add(rest)
    };
    amount.checked_mul(numerator).map_or_else(in_parts, rounded)
}

/// Returns the value of a quantity in quote units. `whole` is the number of smallest units in a whole base unit.
pub fn value(quantity: i128, price: FinePrice, whole: u64) -> i128 {
    scaled(scaled(price, quantity, whole.into()), 1, FINE_UNIT)
}

impl Position {
    /// Applies a deal at the event `at`. `held` is the balance before it.
    #[inline]
    pub(super) fn apply(&mut self, held: i128, deal: Deal, at: Sequence) {
        self.book(deal, 1);
        self.move_quantity(held, deal.quantity, deal.price, at);
    }

    /// Replaces the trade `original`, which is `old`, with `new` or with nothing. `held` is the balance before that.
    ///
    /// The result is exact while the balance has moved only in the trade's direction since. Otherwise the average cannot
    /// be separated into its trades: the difference in quantity is added at the average, or removed at it, and the rest is
    /// realised.
    pub(super) fn revise(&mut self, held: i128, old: Deal, new: Option<Deal>, original: Sequence, at: Sequence) {
        self.book(old, -1);
        new.into_iter().for_each(|new| self.book(new, 1));
        let without = held - old.quantity;
        let has_turned = original == self.reduced_at || (original > self.reduced_at && without == 0);
        if original == self.increased_at && has_turned {
            BeforeTurn {
                average: self.average,
                increased_at: self.increased_at,
                opening_weight: self.opening_weight,
            } = self.before_turn;
        } else if original > self.reduced_at {
            self.reweigh(held, without, old.price);
        } else if original <= self.increased_at {
            let after = without + new.map_or(0, |new| new.quantity);
            if after.signum() * held.signum() <= 0 {
                self.move_quantity(held, after - held, old.price, at);
            }
            return;
        }
        // The correction takes the place of the original, so that it can be revised in the same way.
        if let Some(new) = new {
            let latest = original.max(self.increased_at).max(self.reduced_at);
            self.move_quantity(without, new.quantity, new.price, latest);
        }
    }

    /// Changes the quantity that the balance had at the asset's first price. `held` is the balance before that.
    pub(super) fn revise_opening_quantity(&mut self, held: i128, change: i64, price: FinePrice, whole: u64) {
        self.proceeds = self.proceeds.saturating_sub(value(change.into(), price, whole));
        let (before, after) = (i128::from(self.opening_quantity), held + i128::from(change));
        self.opening_quantity = self.opening_quantity.saturating_add(change);
        if after.signum() * held.signum() <= 0 {
            (self.average, self.opening_weight) = (price, FINE_UNIT as i64);
        } else if before.signum() * held.signum() >= 0 {
            let from_opening = i128::from(self.opening_weight).saturating_mul(held);
            self.reweigh(held, after, price);
            let weight = from_opening.saturating_add(i128::from(change) * FINE_UNIT) / after;
            self.opening_weight = weight.clamp(0, FINE_UNIT) as i64;
        }
    }

    #[inline]
    fn book(&mut self, deal: Deal, sign: i128) {
        self.proceeds = self.proceeds.saturating_add(deal.proceeds.saturating_mul(sign));
        self.fees = self.fees.saturating_add(deal.fee * sign);
    }

    #[inline]
    fn move_quantity(&mut self, held: i128, quantity: i128, price: FinePrice, at: Sequence) {
        let after = held + quantity;
        if quantity == 0 {
            return;
        }
        let reduces = held.signum() == -quantity.signum();
        if reduces {
            self.reduced_at = at;
        }
        if after != 0 && after.signum() != held.signum() {
            self.before_turn = BeforeTurn {
                average: self.average,
                increased_at: self.increased_at,
                opening_weight: self.opening_weight,
            };
            (self.average, self.increased_at, self.opening_weight) = (price, at, 0);
        } else if !reduces {
            self.increased_at = at;
            self.reweigh(held, after, price);
        }
    }

    /// Adds units at a price to the average, or removes them from it.
    #[inline]
    fn reweigh(&mut self, before: i128, after: i128, price: FinePrice) {
        let (before, after) = (before.abs(), after.abs());
        if after == 0 {
            return;
        }
        let shift = scaled(price.saturating_sub(self.average), after - before, after);
        self.average = self.average.saturating_add(shift).max(0);
        if self.opening_weight != 0 {
            self.opening_weight = scaled(self.opening_weight.into(), before, after).clamp(0, FINE_UNIT) as i64;
        }
    }
}
