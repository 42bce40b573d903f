//! The planner's model of the order book that its commands produce.
//!
//! It implements plain price-time priority and only determines which commands to send. The cluster's book is checked
//! against the recording, never against this model.

use std::collections::{BTreeMap, VecDeque};

use super::lobster::NasdaqOrder;
use super::plan::Step;
use counterfoil_core::types::{Price, Side};

/// A resting order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RestingOrder {
    /// The step that entered the order.
    pub step: Step,
    /// The corresponding recorded order; `None` for an anonymous seed order.
    pub nasdaq: Option<NasdaqOrder>,
    /// Whether this is a seed order, which substitutes for orders whose entry was not recorded.
    pub seed: bool,
    /// The open quantity.
    pub open: u64,
    /// The executed quantity.
    pub filled: u64,
}

/// Both sides of a book. No level is empty.
#[derive(Debug, Default)]
pub struct Shadow {
    bids: BTreeMap<Price, VecDeque<RestingOrder>>,
    asks: BTreeMap<Price, VecDeque<RestingOrder>>,
}

impl Shadow {
    fn side(&self, side: Side) -> &BTreeMap<Price, VecDeque<RestingOrder>> {
        match side {
            Side::Buy => &self.bids,
            Side::Sell => &self.asks,
        }
    }

    fn side_mut(&mut self, side: Side) -> &mut BTreeMap<Price, VecDeque<RestingOrder>> {
        match side {
            Side::Buy => &mut self.bids,
            Side::Sell => &mut self.asks,
        }
    }

    /// Returns the prices of a side in ascending order.
    pub fn prices(&self, side: Side) -> impl Iterator<Item = Price> {
        self.side(side).keys().copied()
    }

    /// Returns the orders at a level in priority order.
    pub fn level(&self, side: Side, price: Price) -> impl Iterator<Item = &RestingOrder> {
        self.side(side).get(&price).into_iter().flatten()
    }

    /// Returns the total open quantity at a level.
    pub fn size(&self, side: Side, price: Price) -> u64 {
        self.level(side, price).map(|resting| resting.open).sum()
    }

    /// Returns the recorded order `order` if it is open at this level.
    pub fn find(&self, side: Side, price: Price, order: NasdaqOrder) -> Option<RestingOrder> {
        self.level(side, price).find(|resting| resting.nasdaq == Some(order)).copied()
    }

    /// Appends an order to its level's queue.
    pub fn rest(&mut self, side: Side, price: Price, order: RestingOrder) {
        self.side_mut(side).entry(price).or_default().push_back(order);
    }

    /// Reduces an order by up to `size`. Returns the updated order, whose open quantity may be 0, or `None` if it is
    /// not at this level.
    pub fn cut(&mut self, side: Side, price: Price, step: Step, size: u64) -> Option<RestingOrder> {
        let levels = self.side_mut(side);
        let queue = levels.get_mut(&price)?;
        let index = queue.iter().position(|resting| resting.step == step)?;
        let resting = queue.get_mut(index)?;
        resting.open = resting.open.saturating_sub(size);
        let left = *resting;
        if left.open == 0 {
            queue.remove(index);
            if queue.is_empty() {
                levels.remove(&price);
            }
        }
        Some(left)
    }

    /// Matches an incoming order of up to `size` against the resting `side` at `limit` or better. Returns the filled
    /// quantity.
    pub fn take(&mut self, side: Side, limit: Price, size: u64) -> u64 {
        let levels = self.side_mut(side);
        let mut left = size;
        while left > 0 {
            let best = match side {
                Side::Buy => levels.last_entry().filter(|level| *level.key() >= limit),
                Side::Sell => levels.first_entry().filter(|level| *level.key() <= limit),
            };
            let Some(mut level) = best else { break };
            let queue = level.get_mut();
            while let Some(front) = queue.front_mut().filter(|_| left > 0) {
                let fill = front.open.min(left);
                front.open -= fill;
                front.filled += fill;
                left -= fill;
                if front.open == 0 {
                    queue.pop_front();
                }
            }
            if queue.is_empty() {
                level.remove();
            }
        }
        size - left
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order(number: u32, open: u64) -> RestingOrder {
        RestingOrder { step: Step { event: 0, number }, nasdaq: None, seed: false, open, filled: 0 }
    }

    #[test]
    fn matching_follows_price_time_priority() {
        let mut book = Shadow::default();
        book.rest(Side::Sell, Price(101), order(1, 5));
        book.rest(Side::Sell, Price(100), order(2, 5));
        book.rest(Side::Sell, Price(100), order(3, 5));
        assert_eq!(book.take(Side::Sell, Price(100), 7), 7);
        let left: Vec<_> =
            book.level(Side::Sell, Price(100)).map(|resting| (resting.step.number, resting.open)).collect();
        assert_eq!(left, [(3, 3)]);
        assert_eq!(book.take(Side::Sell, Price(100), 7), 3, "matching stops at the limit price");
        assert_eq!(book.prices(Side::Sell).collect::<Vec<_>>(), [Price(101)]);
    }

    #[test]
    fn removing_the_last_order_removes_its_level() {
        let mut book = Shadow::default();
        book.rest(Side::Buy, Price(99), order(1, 5));
        let step = Step { event: 0, number: 1 };
        assert_eq!(book.cut(Side::Buy, Price(99), step, 2).map(|left| left.open), Some(3));
        assert_eq!(book.cut(Side::Buy, Price(99), step, 9).map(|left| left.open), Some(0));
        assert_eq!(book.prices(Side::Buy).count(), 0);
        assert_eq!(book.cut(Side::Buy, Price(99), step, 1), None);
    }
}
