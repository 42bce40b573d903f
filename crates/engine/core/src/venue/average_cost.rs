//! One account's position in one asset, by the average cost method.
//!
//! The quantity is the account's balance, so the record does not repeat it. The record has the average price and the sum
//! of all values given and received. Profit follows from those: `realised + unrealised` is always that sum plus the
//! value of the balance, however the average was rounded or revised.

use crate::base::slots::Keyed;
use crate::codec::record;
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
        /// The current average. It stays when the balance becomes zero, because the closing trade may be cancelled.
        pub average: Average,
        /// The average before the balance last left zero, or crossed it.
        pub before_turn: Average,
        /// The value of everything sold or transferred out, minus that of everything bought or transferred in.
        pub proceeds: i128,
        /// The fees paid, minus rebates.
        pub fees: i128,
        /// The last event that moved the balance towards zero.
        pub reduced_at: Sequence,
        /// The balance when the asset got its first price.
        pub opening_quantity: i64,
        /// The last event before that price. The record is void if the price was cancelled, and another one is the first.
        pub opened_at: Sequence,
        /// The last transfer, which a reversal can take out again.
        pub transferred_at: Sequence,
        /// The mark at which it counted.
        pub transfer_price: FinePrice,
    }
}

record! {
    /// An average price, and the last run of increases that went into it. Only an increase changes an average, so a trade of
    /// that run can be taken out again.
    #[derive(Copy, Default)]
    pub struct Average {
        /// The price.
        pub price: FinePrice,
        /// The last reduction before the run.
        pub run_after: Sequence,
        /// The last increase.
        pub run_through: Sequence,
        /// The balance at the end of the run.
        pub quantity: i64,
        /// The weight of the asset's first price, out of [`FINE_UNIT`].
        pub opening_weight: i64,
        /// Whether the price lacks the effect of a revision.
        pub is_estimate: bool,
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

impl Average {
    /// Adds units at a price, or removes them. The quantity must keep its sign or become zero.
    #[inline]
    fn add(&mut self, quantity: i128, price: FinePrice) {
        let before = i128::from(self.quantity).abs();
        self.quantity = saturated(i128::from(self.quantity) + quantity);
        let after = i128::from(self.quantity).abs();
        if after == 0 {
            return;
        }
        if price != self.price {
            let shift = scaled(price.saturating_sub(self.price), after - before, after);
            self.price = self.price.saturating_add(shift).max(0);
        }
        if self.opening_weight != 0 {
            self.opening_weight = scaled(self.opening_weight.into(), before, after).clamp(0, FINE_UNIT) as i64;
        }
    }

    /// Returns whether a balance is zero or on this average's side of zero.
    fn covers(&self, balance: i128) -> bool {
        balance == 0 || balance.signum() == self.quantity.signum().into()
    }
}

fn saturated(quantity: i128) -> i64 {
    quantity.clamp(i64::MIN.into(), i64::MAX.into()) as i64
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
    /// The average is exact if the trade belongs to the last run of increases or follows it, and the balance stays on its
    /// side of zero. Otherwise it would take all later deals to recompute it, so it becomes an estimate.
    pub(super) fn revise(&mut self, held: i128, old: Deal, new: Option<Deal>, original: Sequence, at: Sequence) {
        self.book(old, -1);
        new.into_iter().for_each(|new| self.book(new, 1));
        let (quantity, price) = new.map_or((0, old.price), |new| (new.quantity, new.price));
        let (average, without) = (self.average, held - old.quantity);
        let after = without + quantity;
        let is_latest = original >= average.run_through.max(self.reduced_at);
        if is_latest && original == average.run_through && (original == self.reduced_at || without == 0) {
            self.average =
                std::mem::replace(&mut self.before_turn, Average { is_estimate: true, ..Average::default() });
            self.move_quantity(without, quantity, price, original);
        } else if is_latest && original > average.run_through {
            self.move_quantity(without, quantity, price, original);
        } else if !average.covers(after) {
            self.estimate(held, after, price, at);
        } else if average.run_after < original && original <= average.run_through {
            // The correction goes in first, so that the average never has a quantity of zero in between.
            self.average.add(quantity, price);
            self.average.add(-old.quantity, old.price);
        } else {
            let has_counted = average.covers(old.quantity) && original > self.before_turn.run_through;
            let is_exact = original > average.run_through || (after == held && !has_counted);
            self.before_turn.is_estimate |= original <= average.run_after;
            if !is_exact {
                self.estimate(held, after, price, at);
            }
        }
    }

    /// Moves the balance without the deals that would determine its average. `price` is used only if the balance turns.
    fn estimate(&mut self, held: i128, after: i128, price: FinePrice, at: Sequence) {
        if after.signum() != held.signum() {
            self.move_quantity(held, after - held, price, at);
        }
        // No earlier trade can be taken out of the average any more.
        self.reduced_at = at;
        self.before_turn.is_estimate = true;
        self.average =
            Average { run_after: at, run_through: at, quantity: saturated(after), is_estimate: true, ..self.average };
    }

    /// Changes the quantity that the balance had at the asset's first price. `held` is the balance before that.
    pub(super) fn revise_opening_quantity(
        &mut self,
        held: i128,
        change: i64,
        price: FinePrice,
        whole: u64,
        at: Sequence,
    ) {
        self.proceeds = self.proceeds.saturating_sub(value(change.into(), price, whole));
        let before = self.opening_quantity;
        self.opening_quantity = before.saturating_add(change);
        let (average, after) = (self.average, held + i128::from(change));
        if average.run_after == Sequence(0) && average.quantity == before && held == before.into() {
            self.average =
                Average { price, quantity: self.opening_quantity, opening_weight: FINE_UNIT as i64, ..average };
        } else if average.run_after == Sequence(0)
            && average.covers(after)
            && average.covers(self.opening_quantity.into())
        {
            self.average.add(change.into(), price);
            let quantity = i128::from(self.average.quantity).abs().max(1);
            self.average.opening_weight =
                saturated(scaled(FINE_UNIT, i128::from(self.opening_quantity).abs(), quantity));
        } else if change != 0 {
            self.estimate(held, after, price, at);
        }
    }

    #[inline]
    fn book(&mut self, deal: Deal, sign: i128) {
        self.proceeds = self.proceeds.saturating_add(deal.proceeds.saturating_mul(sign));
        self.fees = self.fees.saturating_add(deal.fee * sign);
    }

    #[inline]
    fn move_quantity(&mut self, held: i128, quantity: i128, price: FinePrice, at: Sequence) {
        if quantity == 0 {
            return;
        }
        let (after, reduces) = (held + quantity, held.signum() == -quantity.signum());
        if reduces {
            self.reduced_at = at;
        }
        let (run_after, run_through) = (self.reduced_at, at);
        if after != 0 && after.signum() != held.signum() {
            self.before_turn = self.average;
            self.average = Average { price, run_after, run_through, quantity: saturated(after), ..Average::default() };
        } else if !reduces {
            self.average = Average { run_after, run_through, quantity: saturated(held), ..self.average };
            self.average.add(quantity, price);
        }
    }
}
