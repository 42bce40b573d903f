//! What cancelled and corrected trades change in their orders.
//!
//! An order's record keeps its totals as they were executed, because the rounding of its next fill depends on them. Its
//! owner sees, and replaces, the totals of the fills that stand. The revisions are the difference.

use crate::base::{CaptureKey, LedgerOf, PieceKey, RevisionKey};
use crate::codec::record;
use crate::event::{SettledTrade, TradeTerms};
use crate::rules::Rule;
use crate::types::{OrderId, Sequence, Side};
use crate::venue::hooks::VenueHooks;

record! {
    /// The change of an order's totals when one of its trades is cancelled or corrected.
    #[derive(Copy, Default)]
    pub struct Revision {
        /// The change of the filled quantity.
        pub filled: i128,
        /// The change of the total quantity. An open order's open quantity stays, so its total follows `filled`.
        pub quantity: i128,
        /// The change of the notional.
        pub notional: i128,
        /// The change of the fees.
        pub fees: i128,
        /// The change of price × quantity.
        pub value: i128,
    }
}

impl Revision {
    /// Returns what a trade adds to the totals of the order on one side, if that order is open.
    #[must_use]
    pub fn of_trade(terms: &TradeTerms, side: Side) -> Self {
        let filled = i128::from(terms.quantity.0);
        let fees = if side == Side::Buy { terms.fees.buyer } else { terms.fees.seller };
        let value = i128::from(terms.price.0).saturating_mul(filled);
        Self { filled, quantity: filled, notional: terms.notional.0.into(), fees: fees.0.into(), value }
    }

    /// Adds another revision `times` times.
    #[must_use]
    pub fn plus(self, other: Self, times: i128) -> Self {
        let sum = |own: i128, other: i128| own.saturating_add(other.saturating_mul(times));
        Self {
            filled: sum(self.filled, other.filled),
            quantity: sum(self.quantity, other.quantity),
            notional: sum(self.notional, other.notional),
            fees: sum(self.fees, other.fees),
            value: sum(self.value, other.value),
        }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the sum of an order's revisions up to and including an event, or `None` if it has none.
    #[must_use]
    pub fn revision(&self, order: OrderId, through: Sequence) -> Option<Revision> {
        let keys = RevisionKey { order, at: Sequence(0) }..=RevisionKey { order, at: through };
        self.venue.capture.revisions.range(keys).next_back().map(|(_, sum)| *sum)
    }

    /// Records that the next event replaces a trade with `new`, or with nothing.
    pub(super) fn revise_orders(&mut self, old: &SettledTrade, new: Option<&TradeTerms>) {
        if !old.is_from_book() || !self.has(Rule::RevisedOrders) {
            return;
        }
        let at = self.next_sequence();
        for (order, side) in [(old.buy_order, Side::Buy), (old.sell_order, Side::Sell)] {
            let added = new.map(|new| Revision::of_trade(new, side)).unwrap_or_default();
            let mut change = added.plus(Revision::of_trade(&old.terms, side), -1);
            if self.order(order).is_none() {
                change.quantity = 0;
            }
            let sum = self.revision(order, at).unwrap_or_default().plus(change, 1);
            let key = RevisionKey { order, at };
            self.venue.capture.revisions.insert(key, sum);
            self.put_pieces(PieceKey::Capture(CaptureKey::Revision(key)), Some(&sum));
        }
    }
}
