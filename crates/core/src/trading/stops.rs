//! Stop orders (FIX tag 99).
//!
//! A waiting stop order reserves its maximum cost but is not in the book. A trade at or beyond the stop price *reaches*
//! the order. The order is then *triggered* (matched as an incoming order) after the command that caused the trade.
//! Reached orders are triggered in the order in which the market passed their stop prices, and then oldest first. Their
//! trades can reach further stops.
//!
//! A limited number of orders are triggered within the command's own record. The rest are triggered at the start of the
//! next proposal, each in its own record. If the market is not in continuous trading when an order's turn comes, that
//! order waits for another trade to reach it.
//!
//! An order with a stop leg (one-cancels-the-other) rests in the book at its limit price while it waits. Both legs are
//! one order with one open quantity, so they share one reservation and together never trade more than that quantity.

use std::collections::BTreeMap;

use super::entry::check_bounds;
use super::orders::OrderEntry;
use super::trailing::{Trailing, height};
use crate::command::{OrderTerms, Pricing};
use crate::event::{Effects, EventBody, OrderTriggered};
use crate::ledger::Ledger;
use crate::ledger::records::{Order, Stop};
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, OrderId, Phase, Price, Quantity, Sequence, Side, Stamp, TimeInForce};

/// The approximate maximum number of events that triggered stop orders add to the record of the command whose trades
/// reached their stop prices. The limit keeps the record small enough to store and send.
const TRIGGERED_EVENTS_MAX: u64 = 1 << 12;

/// The waiting stop orders of one market.
#[derive(Debug, Default)]
pub struct Stops {
    /// Buy stops by stop price. The lowest is reached first.
    buys: BTreeMap<(Price, OrderId), Slot>,
    /// Sell stops by stop price. The highest is reached first.
    sells: BTreeMap<(Price, OrderId), Slot>,
    /// Trailing buy stops and trailing sell stops.
    trailing: [Trailing; 2],
}

/// An order whose stop was reached but that has not been triggered yet. Orders are triggered in this type's sort order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReachedStop {
    /// The trade that reached the stop.
    at: Sequence,
    /// A sort key that grows with the distance that the market moved to reach the stop.
    distance: u64,
    order: OrderId,
}

impl ReachedStop {
    /// Creates the queue entry for an order whose stop was reached.
    pub fn new(order: &Order, stop: &Stop) -> Self {
        let distance = match order.side {
            Side::Buy => stop.price.0,
            Side::Sell => u64::MAX - stop.price.0,
        };
        Self { at: stop.reached, distance, order: order.id }
    }
}

impl Stops {
    fn side_mut(&mut self, side: Side) -> &mut BTreeMap<(Price, OrderId), Slot> {
        match side {
            Side::Buy => &mut self.buys,
            Side::Sell => &mut self.sells,
        }
    }

    pub(super) fn trailing(&self, side: Side) -> &Trailing {
        &self.trailing[usize::from(side == Side::Sell)]
    }

    pub(super) fn trailing_mut(&mut self, side: Side) -> &mut Trailing {
        &mut self.trailing[usize::from(side == Side::Sell)]
    }

    /// Returns whether a trade at this price can reach a stop or move a trailing stop.
    #[inline]
    pub(super) fn is_affected_by(&self, price: Price) -> bool {
        self.len() > 0 && self.is_near(price)
    }

    fn is_near(&self, price: Price) -> bool {
        self.buys.first_key_value().is_some_and(|((stop, _), _)| *stop <= price)
            || self.sells.last_key_value().is_some_and(|((stop, _), _)| *stop >= price)
            || [Side::Buy, Side::Sell].into_iter().any(|side| self.trailing(side).is_moved_by(side, price))
    }

    /// Returns the number of waiting orders.
    #[inline]
    pub fn len(&self) -> usize {
        self.buys.len() + self.sells.len() + self.trailing[0].len() + self.trailing[1].len()
    }

    /// Removes and returns the next order that a trade at this price reaches.
    fn reach(&mut self, price: Price) -> Option<Slot> {
        if let Some(entry) = self.buys.first_entry().filter(|entry| entry.key().0 <= price) {
            return Some(entry.remove());
        }
        self.sells.last_entry().filter(|entry| entry.key().0 >= price).map(|entry| entry.remove())
    }
}

impl Ledger {
    /// Enters an accepted order that has a stop. It is triggered immediately if the last trade price is already at or
    /// beyond the stop price.
    pub(super) fn enter_stop(
        &mut self,
        market: Slot,
        mut entry: OrderEntry,
        terms: &OrderTerms,
        effects: &mut Effects,
    ) {
        let Order { id: order, side, .. } = entry.order;
        let last = self.markets[market].market.last_price;
        // During an auction, stops wait for the clearing price.
        let is_past = !self.markets[market].collects()
            && last.zip(terms.stop).is_some_and(|(last, price)| match side {
                Side::Buy => last >= price,
                Side::Sell => last <= price,
            });
        if terms.waits() {
            // A waiting order has no time priority yet. It gets its priority when it is triggered, after all orders
            // that are in the book by then.
            entry.order.priority = Sequence(0);
        }
        let (slot, leg) = (self.register_order(entry), terms.stop_leg);
        if is_past {
            return self.trigger(market, slot, leg, effects);
        }
        let (price, trail) = (terms.stop.unwrap_or_default(), terms.trail.unwrap_or_default());
        let peak = terms.trail.and(last).map_or(0, |last| height(side, last.0));
        self.wait(market, slot, Stop { order, price, reached: Sequence(0), trail, peak, leg });
        if leg.is_some() {
            self.match_incoming(market, &mut entry, effects);
            self.requeue_or_remove(market, slot, &entry, effects);
        }
    }

    /// Removes the stop leg of an order that ends before it is triggered.
    #[cold]
    pub(super) fn drop_stop_leg(&mut self, slot: Slot) {
        let market = self.markets.slot(self.orders.entries[slot].order.market).expect("markets are never removed");
        self.end_wait(market, slot);
    }

    /// Makes an open order wait for its stop price.
    pub(super) fn wait(&mut self, market: Slot, slot: Slot, stop: Stop) {
        self.touch_new(Table::Stop, slot);
        self.add_stop(market, slot, stop);
    }

    /// Adds an order to the waiting orders, or to the reached orders if its stop was reached.
    pub(crate) fn add_stop(&mut self, market: Slot, slot: Slot, stop: Stop) {
        let order = &self.orders.entries[slot].order;
        if stop.trail > Price(0) {
            self.markets[market].stops.trailing_mut(order.side).push(slot, &stop);
        } else if stop.reached == Sequence(0) {
            self.markets[market].stops.side_mut(order.side).insert((stop.price, stop.order), slot);
        } else {
            self.reached.insert(ReachedStop::new(order, &stop));
        }
        self.orders.stops.insert(slot, stop);
    }

    /// Removes and returns an order's stop. The order stays open.
    pub(super) fn end_wait(&mut self, market: Slot, slot: Slot) -> Stop {
        self.touch(Table::Stop, slot);
        let stop = self.orders.stops.remove(&slot).expect("a waiting order has a stop");
        let order = &self.orders.entries[slot].order;
        if stop.trail > Price(0) {
            self.end_trail(market, order.side, &stop);
        } else if stop.reached == Sequence(0) {
            self.markets[market].stops.side_mut(order.side).remove(&(stop.price, stop.order));
        } else {
            self.reached.remove(&ReachedStop::new(order, &stop));
        }
        stop
    }

    /// Marks the orders whose stops the last trade reached.
    #[cold]
    pub(super) fn reach_stops(&mut self, market: Slot, price: Price) {
        self.follow_trade(market, price);
        let at = self.sequence();
        while let Some(slot) = self.markets[market].stops.reach(price) {
            self.touch(Table::Stop, slot);
            let stop = self.orders.stops.get_mut(&slot).expect("a waiting order has a stop");
            stop.reached = at;
            self.reached.insert(ReachedStop::new(&self.orders.entries[slot].order, stop));
        }
    }

    /// Returns whether any orders whose stop price was reached have not been triggered yet.
    #[inline]
    pub(crate) fn has_reached_stops(&self) -> bool {
        !self.reached.is_empty()
    }

    /// Triggers the orders whose stop prices the current command's trades reached. Their events go into the command's
    /// record. Stops after about [`TRIGGERED_EVENTS_MAX`] events, and triggers nothing while an auction still has
    /// trades to execute.
    #[cold]
    pub(crate) fn trigger_reached_stops(&mut self, effects: &mut Effects) {
        let begun = self.sequence();
        while self.uncrossing.is_empty()
            && self.sequence().0 - begun.0 < TRIGGERED_EVENTS_MAX
            && let Some(next) = self.reached.first().copied()
        {
            self.enter_reached(next, effects);
        }
    }

    /// Triggers one order whose stop price an earlier command reached, in a record of its own. Returns whether there
    /// was such an order.
    pub(crate) fn enter_next_reached(&mut self, stamp: Stamp, effects: &mut Effects) -> bool {
        let Some(next) = self.reached.first().copied() else { return false };
        let enters = self.market_of(next).1 == Phase::Continuous;
        if enters {
            self.begin_record(stamp, None, effects);
        }
        self.enter_reached(next, effects);
        // If the order only goes back to waiting for its stop price, nothing is emitted, so no record is started.
        if enters {
            self.consume_delivered_demand(effects);
        }
        true
    }

    fn market_of(&self, reached: ReachedStop) -> (Slot, Phase) {
        let order = self.order(reached.order).expect("an order is removed from the reached set when it ends");
        let market = self.markets.slot(order.market).expect("markets are never removed");
        (market, self.markets[market].market.phase)
    }

    fn enter_reached(&mut self, reached: ReachedStop, effects: &mut Effects) {
        let (market, phase) = self.market_of(reached);
        let slot = self.orders.slot(reached.order).expect("a reached order is open");
        let stop = self.end_wait(market, slot);
        if phase == Phase::Continuous {
            if stop.leg.is_some() {
                self.dequeue(market, slot);
            }
            self.trigger(market, slot, stop.leg, effects);
        } else {
            self.wait(market, slot, Stop { reached: Sequence(0), ..stop });
        }
    }

    /// Triggers and matches an open order that is neither in the book nor waiting.
    fn trigger(&mut self, market: Slot, slot: Slot, leg: Option<Pricing>, effects: &mut Effects) {
        let mut taker = self.orders.entries[slot];
        if let Some(pricing) = leg {
            taker.order = Order { pricing, leg_price: Price(0), hidden: Quantity(0), ..taker.order };
            self.release_excess(market, &mut taker, effects);
            self.touch(Table::Order, slot);
            self.orders.entries[slot] = taker;
        }
        taker.order.priority = self.next_sequence();
        self.emit(triggered(&taker), effects);
        let entry = &self.markets[market];
        if check_bounds(entry, &taker.order, Quantity(0)).is_err() {
            self.end_order(&mut taker, CancelReason::OutOfRange, effects);
        } else if taker.order.time_in_force == TimeInForce::FillOrKill && !self.can_fill(entry, &taker.order, false) {
            self.end_order(&mut taker, CancelReason::NotFilled, effects);
        } else {
            self.match_incoming(market, &mut taker, effects);
        }
        self.requeue_or_remove(market, slot, &taker, effects);
    }
}

fn triggered(entry: &OrderEntry) -> EventBody {
    let Order { id, account, market, side, open, .. } = entry.order;
    let price = entry.order.limit().unwrap_or_default();
    EventBody::OrderTriggered(Box::new(OrderTriggered { order: id, account, market, side, price, open }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, EnterOrder, OrderTerm, Proposal, SetMarketPhase};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, ISSUER, limit};
    use crate::types::Timestamp;

    /// Creates `count` stop orders for Ann that a trade at 100 reaches, and one buy order that can fill them all.
    fn waiting(count: u32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.enter(limit(BOB, Side::Buy, 5_000, 100));
        let terms = vec![OrderTerm::Stop(Price(100))];
        let enter = EnterOrder { order: limit(ANN, Side::Sell, 1, 90), terms };
        exchange.propose(false, vec![Body::EnterOrder(Box::new(enter)); count as usize]);
        assert_eq!(exchange.ledger.order_count(ANN), count as usize);
        exchange
    }

    #[test]
    fn excess_triggered_stops_continue_in_the_next_proposal() {
        let mut exchange = waiting(3_000);
        exchange.enter(limit(ISSUER, Side::Sell, 1, 100));
        let left = exchange.ledger.order_count(ANN);
        assert!((1..3_000).contains(&left), "{left}");
        assert_eq!(exchange.ledger.next_deadline(), Some(exchange.ledger.time()), "a tick is due");
        exchange.ledger.check_invariants().expect("the invariants hold between proposals");
        exchange.apply(&Proposal::new(Timestamp(0), Vec::new()));
        assert_eq!((exchange.ledger.order_count(ANN), exchange.ledger.next_deadline()), (0, None));
        exchange.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn halt_makes_remaining_stops_wait_for_the_next_trade() {
        let mut exchange = waiting(3_000);
        let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
        exchange.propose(false, vec![Body::NewOrder(limit(ISSUER, Side::Sell, 1, 100)), phase(Phase::Halted)]);
        let left = exchange.ledger.order_count(ANN);
        exchange.accept(phase(Phase::Continuous));
        assert_eq!((exchange.ledger.order_count(ANN), exchange.ledger.next_deadline()), (left, None));
        assert!(left > 0);
        exchange.enter(limit(ISSUER, Side::Sell, 1, 100));
        assert!(exchange.ledger.order_count(ANN) < left);
        exchange.ledger.check_invariants().expect("the invariants hold");
    }
}
