//! The trades from before positions were stored, which a query carries into an account's position.

use super::average_cost::{FINE_UNIT, FinePrice, Position, scaled, value};

/// The result of an account's trades in one market before feature level 4.
#[derive(Debug, Clone, Copy, Default)]
pub struct EarlierTrades {
    /// The quantity bought minus the quantity sold.
    pub quantity: i128,
    /// The cost of that quantity.
    pub cost: i128,
    /// The realised profit.
    pub realised: i128,
    /// The fees.
    pub fees: i128,
}

impl EarlierTrades {
    pub(super) fn plus(self, other: Self) -> Self {
        Self {
            quantity: self.quantity + other.quantity,
            cost: self.cost + other.cost,
            realised: self.realised + other.realised,
            fees: self.fees + other.fees,
        }
    }

    pub(super) fn average(self, whole: u64) -> FinePrice {
        let per_whole = FINE_UNIT * i128::from(whole) * self.quantity.signum();
        scaled(self.cost, per_whole, self.quantity.abs().max(1)).max(0)
    }

    /// Returns a position as if it had started with these trades. The position has valued its whole opening quantity at
    /// `opening`, which remains right only for the part that the trades do not explain. The average is linear in that
    /// price, so the difference can be added afterwards.
    pub(super) fn carry_into(self, mut position: Position, opening: FinePrice, whole: u64) -> Position {
        let profit = self.realised.saturating_add(value(self.quantity, opening, whole)).saturating_sub(self.cost);
        position.proceeds = position.proceeds.saturating_add(profit);
        position.fees = position.fees.saturating_add(self.fees);
        let held = i128::from(position.opening_quantity);
        if held.signum() * self.quantity.signum() > 0 {
            let traded = held.abs().min(self.quantity.abs());
            let difference = scaled(self.average(whole).saturating_sub(opening), traded, held.abs());
            let remaining = scaled(difference, position.average.opening_weight.into(), FINE_UNIT);
            position.average.price = position.average.price.saturating_add(remaining);
        }
        position
    }
}
