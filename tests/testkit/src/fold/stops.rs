//! Follows the stop price of an order.

use counterfoil_core::types::{Price, Side};

use super::Order;

impl Order {
    /// Returns whether a price is at or beyond the order's stop price.
    pub fn is_passed_by(&self, price: Price) -> bool {
        self.terms.stop.is_some_and(|stop| if self.side == Side::Buy { price >= stop } else { price <= stop })
    }

    /// Marks the stop as reached if the last price has passed it, and otherwise moves it if it trails.
    pub(super) fn see_price(&mut self, last: Price) {
        if !self.is_reached && self.is_passed_by(last) {
            (self.is_reached, self.reached_trail) = (true, (self.terms.trail.take(), self.terms.trail_rate.take()));
        }
        self.trail(last);
    }

    /// Updates the stop after a trade at the price `cancelled` was cancelled. `last` is the market's last price
    /// afterwards.
    pub(super) fn forget_price(&mut self, cancelled: Price, last: Option<Price>) {
        let lost_best = self.best == Some(cancelled) && last != Some(cancelled);
        if !lost_best && (!self.is_reached || last.is_some_and(|last| self.is_passed_by(last))) {
            return;
        }
        if std::mem::take(&mut self.is_reached) {
            (self.terms.trail, self.terms.trail_rate) = std::mem::take(&mut self.reached_trail);
        }
        if self.best.take().is_some() {
            self.terms.stop = None;
            last.into_iter().for_each(|last| self.trail(last));
        }
    }

    pub(super) fn trail(&mut self, Price(last): Price) {
        let (stop, is_buy) = (self.terms.stop, self.side == Side::Buy);
        self.terms.activation.take_if(|Price(start)| if is_buy { last <= *start } else { last >= *start });
        let by_rate = |rate: u32| Price((u128::from(last) * u128::from(rate)).div_ceil(1_000_000) as u64);
        let trail = self.terms.trail.or(self.terms.trail_rate.map(by_rate));
        let Some(Price(trail)) = trail.filter(|_| self.terms.activation.is_none()) else { return };
        let best = self.best.map_or(last, |Price(best)| if is_buy { best.min(last) } else { best.max(last) });
        self.best = Some(Price(best));
        if is_buy {
            self.terms.stop = last.checked_add(trail).map(Price).into_iter().chain(stop).min();
        } else {
            self.terms.stop = last.checked_sub(trail).map(Price).max(stop);
        }
    }
}
