//! The cluster's order book, rebuilt from its records. It reflects what the cluster did, not what the plan expected.

use std::collections::{BTreeMap, HashMap};

use super::lobster::{Level, Row};
use counterfoil_client::api;
use counterfoil_core::types::{Price, Quantity, Side};

/// An open order according to the records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct OpenOrder {
    side: Side,
    price: u64,
    /// The displayed quantity.
    open: u64,
    /// The hidden remainder of an iceberg order.
    hidden: u64,
}

/// The order book of one market.
#[derive(Debug, Default)]
pub struct Book {
    orders: HashMap<u64, OpenOrder>,
    bids: BTreeMap<u64, u64>,
    asks: BTreeMap<u64, u64>,
}

impl Book {
    /// Applies the events of one command. An order may enter and leave the book within one record.
    pub fn follow(&mut self, record: &api::Record) {
        use api::event::Body;
        for event in &record.events {
            match &event.body {
                Some(Body::OrderAccepted(accepted)) => {
                    if let Some(order) = &accepted.order {
                        self.accept(event.sequence, order);
                    }
                }
                Some(Body::OrderTermsSet(terms)) if waits_for_trigger(terms) => self.set(terms.order_id, None, 0),
                Some(Body::OrderTriggered(it)) => self.enter(it.order_id, side_of(it.side), it.price, it.open),
                Some(Body::OrderDisplayed(it)) => {
                    if let Some(order) = self.orders.get_mut(&it.order_id) {
                        order.hidden = it.open.saturating_sub(it.shown);
                    }
                    self.set(it.order_id, None, it.open);
                }
                Some(Body::Trade(trade)) => {
                    self.set(trade.maker_order_id, None, trade.maker_open);
                    self.set(trade.taker_order_id, None, trade.taker_open);
                }
                Some(Body::OrderReplaced(replaced)) => {
                    self.set(replaced.order_id, Some(replaced.limit_price), replaced.open);
                }
                Some(Body::OrderReduced(reduced)) => self.set(reduced.order_id, None, reduced.open),
                Some(Body::OrderCancelled(cancelled)) => self.set(cancelled.order_id, None, 0),
                _ => {}
            }
        }
    }

    fn accept(&mut self, order_id: u64, order: &api::NewOrder) {
        use api::new_order::Pricing;
        let price = match order.pricing {
            Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) => price,
            _ => 0,
        };
        self.enter(order_id, side_of(order.side), price, order.quantity);
    }

    /// Adds an order, first removing it from its old level if it is already in the book.
    fn enter(&mut self, order_id: u64, side: Side, price: u64, open: u64) {
        self.set(order_id, None, 0);
        self.orders.insert(order_id, OpenOrder { side, price, open: 0, hidden: 0 });
        self.set(order_id, None, open);
    }

    /// Sets an order's total open quantity and, if given, its price.
    fn set(&mut self, order_id: u64, price: Option<u64>, open: u64) {
        let Some(order) = self.orders.get_mut(&order_id) else { return };
        let levels = match order.side {
            Side::Buy => &mut self.bids,
            Side::Sell => &mut self.asks,
        };
        if let Some(size) = levels.get_mut(&order.price) {
            *size = size.saturating_sub(order.open);
            if *size == 0 {
                levels.remove(&order.price);
            }
        }
        (order.price, order.open) = (price.unwrap_or(order.price), open.saturating_sub(order.hidden));
        if open == 0 {
            self.orders.remove(&order_id);
        } else if order.open > 0 {
            *levels.entry(order.price).or_default() += order.open;
        }
    }

    /// Returns whether the best bid is at or above the best ask.
    pub(super) fn is_crossed(&self) -> bool {
        self.bids.keys().next_back().zip(self.asks.keys().next()).is_some_and(|(bid, ask)| bid >= ask)
    }

    /// Returns whether the top `depth` levels of a side equal those of the recorded book.
    #[must_use]
    pub fn equals(&self, side: Side, row: &Row, depth: usize) -> bool {
        let recorded = row.side(side);
        match side {
            Side::Buy => same(self.bids.iter().rev().take(depth), recorded),
            Side::Sell => same(self.asks.iter().take(depth), recorded),
        }
    }

    /// Returns whether `orders` are exactly the open orders.
    #[must_use]
    pub fn holds(&self, orders: &[api::BookOrder]) -> bool {
        orders.len() == self.orders.len()
            && orders.iter().all(|order| {
                let known = self.orders.get(&order.order_id).map(|known| (known.side, known.price, known.open));
                known == Some((side_of(order.side), order.price, order.open))
            })
    }

    /// Returns the number of open orders.
    #[must_use]
    pub fn order_count(&self) -> usize {
        self.orders.len()
    }
}

pub(super) fn side_of(number: i32) -> Side {
    if number == i32::from(api::Side::Sell) { Side::Sell } else { Side::Buy }
}

/// Returns whether an order with these terms stays out of the book until it is triggered.
fn waits_for_trigger(terms: &api::OrderTermsSet) -> bool {
    (terms.stop_price > 0 || terms.trail > 0 || terms.trail_rate > 0)
        && terms.stop_limit_price == 0
        && terms.stop_worst_price == 0
}

fn same<'a>(levels: impl ExactSizeIterator<Item = (&'a u64, &'a u64)>, recorded: &[Level]) -> bool {
    levels.len() == recorded.len()
        && levels
            .zip(recorded)
            .all(|((price, size), level)| level.price == Price(*price) && level.size == Quantity(*size))
}
