//! The first price of an asset, from which the positions in that asset start.

use super::average_cost::{Average, FINE_UNIT, FinePrice, Position, scaled, value};
use crate::books::records::Balance;
use crate::codec::record;
use crate::types::{AccountId, AssetId, Sequence};

record! {
    /// The first price of an asset.
    #[derive(Copy)]
    pub struct Opening {
        /// The asset of the price.
        pub currency: AssetId,
        /// The price with which the records of positions start.
        pub price: FinePrice,
        /// The price after revisions of its trade. Queries add the difference.
        pub revised: FinePrice,
        /// The last event before the price.
        pub at: Sequence,
        /// `revised` is the price of the market at this event, or of the trade that follows `at`.
        pub priced_at: Sequence,
        /// Whether the asset had trades before this price, in a market whose currency did not count then.
        pub follows_trades: bool,
    }
}

/// What a position needs to know of its balance.
#[derive(Debug, Clone, Copy)]
pub struct Holding {
    pub account: AccountId,
    pub asset: AssetId,
    pub quantity: i64,
}

impl From<&Balance> for Holding {
    #[inline]
    fn from(balance: &Balance) -> Self {
        Self { account: balance.account, asset: balance.asset, quantity: balance.posted.0 }
    }
}

impl Opening {
    pub(super) const fn new(currency: AssetId, price: FinePrice, at: Sequence) -> Self {
        Self { currency, price, revised: price, at, priced_at: at, follows_trades: false }
    }

    /// Returns whether a position started from this price, and not from an earlier one that was cancelled.
    pub(super) fn has_started(self, position: &Position) -> bool {
        position.opened_at == self.at
    }

    /// Returns a position as if it had started from the revised price.
    pub(super) fn revise(self, mut position: Position, whole: u64) -> Position {
        let difference = self.revised - self.price;
        position.proceeds =
            position.proceeds.saturating_sub(value(position.opening_quantity.into(), difference, whole));
        position.average.price = position.average.price.saturating_add(scaled(
            difference,
            position.average.opening_weight.into(),
            FINE_UNIT,
        ));
        position
    }

    /// Returns the position of a balance that has not changed since this price.
    pub(super) fn position(self, balance: Holding, whole: u64) -> Position {
        let opening_weight = if balance.quantity == 0 { 0 } else { FINE_UNIT as i64 };
        let average = Average {
            price: self.price,
            run_through: self.at,
            quantity: balance.quantity,
            opening_weight,
            is_estimate: self.follows_trades,
            ..Average::default()
        };
        Position {
            account: balance.account,
            asset: balance.asset,
            average,
            before_turn: average,
            proceeds: value(-i128::from(balance.quantity), self.price, whole),
            fees: 0,
            reduced_at: Sequence(0),
            opening_quantity: balance.quantity,
            opened_at: self.at,
            transferred_at: Sequence(0),
            transfer_price: 0,
        }
    }
}
