//! Orders that wait for their stop price (FIX tag 99).
//!
//! A waiting order holds what it could cost, and stands in no book. A trade at its stop price or beyond it reaches it. Then it
//! enters behind the command that made the trade: of several the one first whose price the market passed first, then the
//! oldest. What it trades can reach others. A command is followed by some of them in its own record; the next proposal
//! begins with the rest, each in a record of its own. When the market does not trade at that moment, the order waits for
//! the next trade at its price.
//!
//! An order with a stop leg (one cancels the other) stands in the book at its limit while it waits. Both legs are one order
//! with one open quantity, so that they hold once and can never trade more than that together.

use std::collections::BTreeMap;

use super::entry::check_room;
use super::orders::OrderEntry;
use super::trailing::{Trailing, height};
use crate::command::{OrderTerms, Pricing};
use crate::event::{Effects, EventBody, OrderTriggered};
use crate::ledger::Ledger;
use crate::ledger::records::{Order, Stop};
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, OrderId, Phase, Price, Quantity, Sequence, Side, Stamp, TimeInForce};

/// Events of reached orders in the record of the command that reached them, about: it has to stay of a size that can be
/// stored and sent.
const EVENTS_FOLLOWING: u64 = 1 << 12;

/// The orders of one market that wait for a trade.
#[derive(Debug, Default)]
pub struct Stops {
    /// Buys by their stop prices: the lowest is reached first.
    buys: BTreeMap<(Price, OrderId), Slot>,
    /// Sells: the highest is reached first.
    sells: BTreeMap<(Price, OrderId), Slot>,
    /// Buys and sells whose stop follows the market.
    trailing: [Trailing; 2],
}

/// An order that was reached and has not entered yet. They enter in the order of this type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reached {
    /// The trade that reached it.
    at: Sequence,
    /// Grows with the distance that the market went to reach it.
    distance: u64,
    order: OrderId,
}

impl Reached {
    /// An order's place among those that one trade reached.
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

    /// Whether a trade at this price can reach an order, or move the stop of one.
    #[inline]
    pub(super) fn are_moved_by(&self, price: Price) -> bool {
        self.len() > 0 && self.is_near(price)
    }

    fn is_near(&self, price: Price) -> bool {
        self.buys.first_key_value().is_some_and(|((stop, _), _)| *stop <= price)
            || self.sells.last_key_value().is_some_and(|((stop, _), _)| *stop >= price)
            || [Side::Buy, Side::Sell].into_iter().any(|side| self.trailing(side).is_moved_by(side, price))
    }

    /// How many orders wait.
    #[inline]
    pub fn len(&self) -> usize {
        self.buys.len() + self.sells.len() + self.trailing[0].len() + self.trailing[1].len()
    }

    /// Takes out the next order that a trade at this price reaches.
    fn reach(&mut self, price: Price) -> Option<Slot> {
        if let Some(entry) = self.buys.first_entry().filter(|entry| entry.key().0 <= price) {
            return Some(entry.remove());
        }
        self.sells.last_entry().filter(|entry| entry.key().0 >= price).map(|entry| entry.remove())
    }
}

impl Ledger {
    /// Lets an order in that has a stop and was accepted: at once, when the last trade was beyond it already.
    pub(super) fn enter_stop(
        &mut self,
        market: Slot,
        mut entry: OrderEntry,
        terms: &OrderTerms,
        effects: &mut Effects,
    ) {
        let Order { id: order, side, .. } = entry.order;
        let last = self.markets[market].market.last_price;
        // An auction has its price first.
        let is_past = !self.markets[market].collects()
            && last.zip(terms.stop).is_some_and(|(last, price)| match side {
                Side::Buy => last >= price,
                Side::Sell => last <= price,
            });
        if terms.waits() {
            // It comes behind what came before it in any case: there is no queue yet in which it has a place.
            entry.order.priority = Sequence(0);
        }
        let (slot, leg) = (self.keep(entry), terms.stop_leg);
        if is_past {
            return self.trigger(market, slot, leg, effects);
        }
        let (price, trail) = (terms.stop.unwrap_or_default(), terms.trail.unwrap_or_default());
        let peak = terms.trail.and(last).map_or(0, |last| height(side, last.0));
        self.wait(market, slot, Stop { order, price, reached: Sequence(0), trail, peak, leg });
        if leg.is_some() {
            self.match_incoming(market, &mut entry, effects);
            self.stay_or_go(market, slot, &entry, effects);
        }
    }

    /// Ends the stop leg of an order that ends before it was triggered.
    #[cold]
    pub(super) fn drop_stop_leg(&mut self, slot: Slot) {
        let market = self.markets.slot(self.orders.entries[slot].order.market).expect("markets stay for ever");
        self.end_wait(market, slot);
    }

    /// Has an open order wait for its stop price.
    pub(super) fn wait(&mut self, market: Slot, slot: Slot, stop: Stop) {
        self.touch_new(Table::Stop, slot);
        self.add_stop(market, slot, stop);
    }

    /// Puts an order among the waiting ones, or among the reached.
    pub(crate) fn add_stop(&mut self, market: Slot, slot: Slot, stop: Stop) {
        let order = &self.orders.entries[slot].order;
        if stop.trail > Price(0) {
            self.markets[market].stops.trailing_mut(order.side).push(slot, &stop);
        } else if stop.reached == Sequence(0) {
            self.markets[market].stops.side_mut(order.side).insert((stop.price, stop.order), slot);
        } else {
            self.reached.insert(Reached::new(order, &stop));
        }
        self.orders.stops.insert(slot, stop);
    }

    /// Takes an order from among the waiting ones; it stays open.
    pub(super) fn end_wait(&mut self, market: Slot, slot: Slot) -> Stop {
        self.touch(Table::Stop, slot);
        let stop = self.orders.stops.remove(&slot).expect("an order that waits has a stop price");
        let order = &self.orders.entries[slot].order;
        if stop.trail > Price(0) {
            self.end_trail(market, order.side, &stop);
        } else if stop.reached == Sequence(0) {
            self.markets[market].stops.side_mut(order.side).remove(&(stop.price, stop.order));
        } else {
            self.reached.remove(&Reached::new(order, &stop));
        }
        stop
    }

    /// Notes which orders the last trade has reached.
    #[cold]
    pub(super) fn reach_stops(&mut self, market: Slot, price: Price) {
        self.follow_trade(market, price);
        let at = self.sequence();
        while let Some(slot) = self.markets[market].stops.reach(price) {
            self.touch(Table::Stop, slot);
            let stop = self.orders.stops.get_mut(&slot).expect("an order that waits has a stop price");
            stop.reached = at;
            self.reached.insert(Reached::new(&self.orders.entries[slot].order, stop));
        }
    }

    /// Whether orders were reached that have not entered yet.
    #[inline]
    pub(crate) fn has_reached(&self) -> bool {
        !self.reached.is_empty()
    }

    /// Lets orders in that the command at hand has reached, in its record.
    #[cold]
    pub(crate) fn follow_up(&mut self, effects: &mut Effects) {
        let begun = self.sequence();
        while self.uncrossing.is_empty()
            && self.sequence().0 - begun.0 < EVENTS_FOLLOWING
            && let Some(next) = self.reached.first().copied()
        {
            self.enter_reached(next, effects);
        }
    }

    /// Lets an order in that an earlier command has reached, in a record of its own. Answers whether there was one.
    pub(crate) fn enter_next_reached(&mut self, stamp: Stamp, effects: &mut Effects) -> bool {
        let Some(next) = self.reached.first().copied() else { return false };
        let enters = self.market_of(next).1 == Phase::Continuous;
        if enters {
            self.begin_record(stamp, None, effects);
        }
        self.enter_reached(next, effects);
        // One that waits anew has no record of its own.
        if enters {
            self.use_up_demand(effects);
        }
        true
    }

    fn market_of(&self, reached: Reached) -> (Slot, Phase) {
        let order = self.order(reached.order).expect("an order that ends is reached no more");
        let market = self.markets.slot(order.market).expect("markets stay for ever");
        (market, self.markets[market].market.phase)
    }

    fn enter_reached(&mut self, reached: Reached, effects: &mut Effects) {
        let (market, phase) = self.market_of(reached);
        let slot = self.orders.slot(reached.order).expect("it is open");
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

    /// Lets an open order in that stands in no book and waits for nothing.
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
        if check_room(entry, &taker.order, Quantity(0)).is_err() {
            self.end_order(&mut taker, CancelReason::OutOfRange, effects);
        } else if taker.order.time_in_force == TimeInForce::FillOrKill && !self.can_fill(entry, &taker.order, false) {
            self.end_order(&mut taker, CancelReason::NotFilled, effects);
        } else {
            self.match_incoming(market, &mut taker, effects);
        }
        self.stay_or_go(market, slot, &taker, effects);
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

    /// So many orders of Ann's that a trade at 100 reaches, and one buyer for all of them.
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
    fn a_command_is_followed_by_some_and_the_next_proposal_begins_with_the_rest() {
        let mut exchange = waiting(3_000);
        exchange.enter(limit(ISSUER, Side::Sell, 1, 100));
        let left = exchange.ledger.order_count(ANN);
        assert!((1..3_000).contains(&left), "{left}");
        assert_eq!(exchange.ledger.next_deadline(), Some(exchange.ledger.time()), "a tick is due");
        exchange.ledger.check_invariants().expect("sound in between");
        exchange.apply(&Proposal::new(Timestamp(0), Vec::new()));
        assert_eq!((exchange.ledger.order_count(ANN), exchange.ledger.next_deadline()), (0, None));
        exchange.ledger.check_invariants().expect("sound");
    }

    #[test]
    fn in_a_market_that_is_halted_the_rest_waits_for_the_next_trade() {
        let mut exchange = waiting(3_000);
        let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
        exchange.propose(false, vec![Body::NewOrder(limit(ISSUER, Side::Sell, 1, 100)), phase(Phase::Halted)]);
        let left = exchange.ledger.order_count(ANN);
        exchange.accept(phase(Phase::Continuous));
        assert_eq!((exchange.ledger.order_count(ANN), exchange.ledger.next_deadline()), (left, None));
        assert!(left > 0);
        exchange.enter(limit(ISSUER, Side::Sell, 1, 100));
        assert!(exchange.ledger.order_count(ANN) < left);
        exchange.ledger.check_invariants().expect("sound");
    }
}
