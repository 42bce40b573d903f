//! Stop orders (FIX tag 99).
//!
//! A waiting stop order reserves its maximum cost but is not in the book. A trade at or beyond the stop price *reaches*
//! the order. The order is then *triggered* (matched as an incoming order) after the command that caused the trade.
//! Reached orders are triggered in the order in which the market passed their stop prices, and then oldest first. Their
//! trades can reach further stops.
//!
//! A limited number of orders are triggered within the command's own record. The rest are triggered at the start of the
//! next proposal, each in its own record. If the market is not in continuous trading when an order's turn comes, that
//! order is *held* until continuous trading resumes. Below feature level 3, it waits for another trade to reach it.
//! Until an order is triggered, the cancellation of a trade can make it wait again.
//!
//! An order with a stop leg (one-cancels-the-other) rests in the book at its limit price while it waits. Both legs are
//! one order with one open quantity, so they share one reservation and together never trade more than that quantity.

use std::collections::BTreeMap;

use super::Venue;
use super::amend::Listing;
use super::entry::check_bounds;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use super::orders::OrderEntry;
use super::records::{Order, Stop};
use super::trailing::{RATE_UNIT, Trailing};
use crate::base::{Context, LedgerOf};
use crate::command::OrderTerms;
use crate::event::{EventBody, OrderTriggered, StopAmended};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, OrderId, Phase, Price, Quantity, Sequence, Side, TimeInForce};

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
    /// The reached stops that are held until continuous trading resumes.
    held: BTreeMap<OrderId, Slot>,
    /// Every order of the market that has a stop, including those that are about to be triggered.
    all: BTreeMap<OrderId, Slot>,
    /// The number of these orders that rest in the book, because they have a stop leg.
    legs: usize,
}

impl Stop {
    /// Creates the stop of a new order.
    pub(super) fn of(order: OrderId, terms: &OrderTerms) -> Self {
        Self {
            order,
            price: terms.stop.or(terms.activation).unwrap_or_default(),
            reached: Sequence(0),
            trail: terms.trail.unwrap_or_default(),
            peak: 0,
            leg: terms.stop_leg,
            trail_rate: terms.trail_rate.unwrap_or_default(),
            activated: Sequence(0),
            is_held: false,
        }
    }

    /// Returns the stop's terms, except for the stop price.
    pub(super) fn terms(&self) -> OrderTerms {
        let price = Some(self.price).filter(|price| *price > Price(0));
        OrderTerms {
            activation: price.filter(|_| self.trails()),
            trail: Some(self.trail).filter(|trail| *trail > Price(0) && self.trails()),
            trail_rate: Some(self.trail_rate).filter(|rate| *rate > 0 && self.trails()),
            stop_leg: self.leg,
            ..OrderTerms::default()
        }
    }

    /// Returns whether this is a trailing stop that no trade has reached.
    pub(super) const fn trails(&self) -> bool {
        self.has_trail() && self.reached.0 == 0
    }

    /// Returns whether this is a trailing stop, reached or not.
    pub(super) const fn has_trail(&self) -> bool {
        self.trail.0 > 0 || self.trail_rate > 0
    }

    /// Returns whether the stop is consistent and fits a market with this tick size. A reached stop must fit too,
    /// because a trade cancellation can make it wait again. A stop price that was computed by trailing need not be a
    /// multiple of the tick size.
    pub(crate) fn is_valid(&self, tick: Price) -> bool {
        let is_reached = self.reached > Sequence(0);
        let is_distance_valid = (self.trail == Price(0) || self.trail_rate == 0) && self.trail_rate < RATE_UNIT;
        let is_complete = is_distance_valid && (self.trails() || self.price > Price(0));
        let entered = if is_reached && self.has_trail() { Price(0) } else { self.price };
        let on_tick = [entered, self.trail].iter().all(|price| price.0.is_multiple_of(tick.0));
        is_complete && on_tick && (is_reached || !self.is_held)
    }
}

/// Returns whether a price is at or beyond a stop price.
pub(super) fn passes(price: Price, side: Side, stop: Price) -> bool {
    if side == Side::Buy { price >= stop } else { price <= stop }
}

impl MarketEntry {
    /// Returns whether a reached stop can be triggered now.
    pub(super) fn triggers_stops(&self) -> bool {
        self.market.phase == Phase::Continuous && self.listing == Listing::Listed
    }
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
        !self.all.is_empty() && self.is_near(price)
    }

    fn is_near(&self, price: Price) -> bool {
        self.buys.first_key_value().is_some_and(|((stop, _), _)| *stop <= price)
            || self.sells.last_key_value().is_some_and(|((stop, _), _)| *stop >= price)
            || [Side::Buy, Side::Sell].into_iter().any(|side| self.trailing(side).is_moved_by(side, price))
    }

    /// Returns the number of waiting and held orders.
    pub fn len(&self) -> usize {
        self.buys.len() + self.sells.len() + self.trailing[0].len() + self.trailing[1].len() + self.held.len()
    }

    /// Returns the slots of all orders that have a stop, oldest first.
    pub(super) fn slots(&self) -> impl Iterator<Item = Slot> {
        self.all.values().copied()
    }

    /// Returns the number of orders that have a stop and are not in the book.
    pub(super) fn outside_book(&self) -> usize {
        self.all.len() - self.legs
    }

    /// Removes and returns the next order that a trade at this price reaches.
    fn reach(&mut self, price: Price) -> Option<Slot> {
        if let Some(entry) = self.buys.first_entry().filter(|entry| entry.key().0 <= price) {
            return Some(entry.remove());
        }
        self.sells.last_entry().filter(|entry| entry.key().0 >= price).map(|entry| entry.remove())
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the price near which a stop is expected to trigger. Order entry uses it to check that a market sell is
    /// worth at least one quote unit. Returns zero below feature level 3.
    pub(super) fn stop_value(&self, market: Slot, stop: &Stop) -> Price {
        let entry = &self.venue.markets[market];
        let current = if self.has(Rule::StandingPrices) { entry.reference_price() } else { entry.market.last_price };
        let current = current.filter(|_| stop.trails());
        if self.has(Rule::StopsSurvivePhases) { stop.price.max(current.unwrap_or_default()) } else { Price(0) }
    }

    /// Returns whether the live price is at or beyond a new stop price. During an auction, stops wait for the clearing
    /// price instead.
    fn has_passed(&self, market: Slot, side: Side, stop: Price) -> bool {
        !self.venue.markets[market].collects() && self.live_price(market).is_some_and(|live| passes(live, side, stop))
    }

    /// Enters an accepted order that has a stop. It is triggered immediately if the live price is already at or beyond
    /// the stop price.
    pub(super) fn enter_stop(&mut self, market: Slot, mut entry: OrderEntry, terms: &OrderTerms, cx: &mut Context<'_>) {
        let Order { id, side, .. } = entry.order;
        if terms.waits() {
            // A waiting order has no time priority yet. It gets its priority when it is triggered, after all orders
            // that are in the book by then.
            entry.order.priority = Sequence(0);
        }
        let (slot, mut stop) = (self.register_order(entry), Stop::of(id, terms));
        if stop.trails() {
            let live = self.live_price(market);
            stop.start_from(side, live);
            if live.is_none() && terms.activation.is_none() && self.has(Rule::StandingPrices) {
                stop.activated = Sequence(id.0);
            }
        } else if self.has_passed(market, side, stop.price) {
            return self.trigger(market, slot, &stop, cx);
        }
        self.wait(market, slot, stop);
        if stop.leg.is_some() {
            self.match_incoming(market, &mut entry, cx);
            self.requeue_or_remove(market, slot, &entry, cx);
        }
    }

    /// Changes a fixed stop price. The stop is reached at once if the live price is at or beyond the new price.
    #[cold]
    pub(super) fn amend_stop(&mut self, market: Slot, slot: Slot, price: Price, cx: &mut Context<'_>) {
        let Order { id: order, account, market: market_id, side, .. } = self.venue.orders.entries[slot].order;
        self.emit(EventBody::StopAmended(StopAmended { order, account, market: market_id, price }), cx);
        let reached = if self.has_passed(market, side, price) { self.sequence() } else { Sequence(0) };
        let stop = self.end_wait(market, slot);
        self.wait(market, slot, Stop { price, reached, ..stop });
    }

    /// Removes the stop leg of an order that ends before it is triggered.
    #[cold]
    pub(super) fn drop_stop_leg(&mut self, slot: Slot) {
        let market =
            self.venue.markets.slot(self.venue.orders.entries[slot].order.market).expect("markets are never removed");
        self.end_wait(market, slot);
    }

    /// Makes an open order wait for its stop price.
    pub(super) fn wait(&mut self, market: Slot, slot: Slot, stop: Stop) {
        self.touch_new(Table::Stop, slot);
        self.venue.add_stop(market, slot, stop);
    }

    /// Removes and returns an order's stop. The order stays open.
    pub(super) fn end_wait(&mut self, market: Slot, slot: Slot) -> Stop {
        self.touch(Table::Stop, slot);
        let stop = self.venue.orders.stops.remove(&slot).expect("a waiting order has a stop");
        let (order, stops) = (&self.venue.orders.entries[slot].order, &mut self.venue.markets[market].stops);
        stops.all.remove(&stop.order);
        stops.legs -= usize::from(stop.leg.is_some());
        if stop.trails() {
            self.end_trail(market, order.side, &stop);
        } else if stop.reached == Sequence(0) {
            stops.side_mut(order.side).remove(&(stop.price, stop.order));
        } else if stop.is_held {
            stops.held.remove(&stop.order);
        } else {
            self.venue.reached.remove(&ReachedStop::new(order, &stop));
        }
        stop
    }

    /// Applies the live price to the stops as if it had just traded. In continuous trading, also releases the
    /// stops that were held back. Call it when continuous trading starts.
    #[cold]
    pub(super) fn recheck_stops(&mut self, market: Slot) {
        if !self.has(Rule::StopsSurvivePhases) {
            return;
        }
        if let Some(live) = self.live_price(market) {
            self.reach_stops(market, live);
        }
        while self.venue.markets[market].triggers_stops()
            && let Some((_, &slot)) = self.venue.markets[market].stops.held.first_key_value()
        {
            let stop = self.end_wait(market, slot);
            self.wait(market, slot, Stop { is_held: false, ..stop });
        }
    }

    /// Returns the slots of a market's orders whose stops were reached but that have not been triggered.
    pub(super) fn reached_in(&self, market: Slot) -> impl Iterator<Item = Slot> {
        let queued = self.venue.reached.iter().filter(move |it| self.market_of(**it) == market);
        queued
            .filter_map(|it| self.venue.orders.slot(it.order))
            .chain(self.venue.markets[market].stops.held.values().copied())
    }

    /// Marks the orders whose stops the last trade reached.
    #[cold]
    pub(super) fn reach_stops(&mut self, market: Slot, price: Price) {
        self.follow_price(market, price);
        self.reach_trailing_stops(market, price);
        let at = self.sequence();
        while let Some(slot) = self.venue.markets[market].stops.reach(price) {
            self.touch(Table::Stop, slot);
            let stop = self.venue.orders.stops.get_mut(&slot).expect("a waiting order has a stop");
            stop.reached = at;
            self.venue.reached.insert(ReachedStop::new(&self.venue.orders.entries[slot].order, stop));
        }
    }

    /// Triggers the orders whose stop prices the current command's trades reached. Their events go into the command's
    /// record. Stops after about [`TRIGGERED_EVENTS_MAX`] events, and triggers nothing while an auction still has
    /// trades to execute.
    #[cold]
    pub(crate) fn trigger_reached_stops(&mut self, cx: &mut Context<'_>) {
        let begun = self.sequence();
        while self.venue.uncrossing.is_empty()
            && self.sequence().0 - begun.0 < TRIGGERED_EVENTS_MAX
            && let Some(next) = self.venue.next_reached(cx)
        {
            self.enter_reached(next, cx);
        }
    }

    /// Triggers one order whose stop price an earlier command reached, in a record of its own. Returns whether there
    /// was such an order.
    pub(crate) fn enter_next_reached(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(next) = self.venue.next_reached(cx) else { return false };
        let enters = self.venue.markets[self.market_of(next)].triggers_stops();
        if enters {
            self.begin_record(None, cx);
        }
        self.enter_reached(next, cx);
        // If the order is only held back, nothing is emitted, so no record is started.
        if enters {
            P::finish_record(self, cx);
        }
        true
    }

    fn market_of(&self, reached: ReachedStop) -> Slot {
        let order = self.order(reached.order).expect("an order is removed from the reached set when it ends");
        self.venue.markets.slot(order.market).expect("markets are never removed")
    }

    fn enter_reached(&mut self, reached: ReachedStop, cx: &mut Context<'_>) {
        let market = self.market_of(reached);
        let slot = self.venue.orders.slot(reached.order).expect("a reached order is open");
        let triggers = self.venue.markets[market].triggers_stops();
        if triggers {
            self.report_trailed_price(slot, cx);
        }
        let stop = self.end_wait(market, slot);
        if triggers {
            if stop.leg.is_some() {
                self.dequeue(market, slot);
            }
            self.trigger(market, slot, &stop, cx);
        } else if self.has(Rule::StopsSurvivePhases) {
            self.wait(market, slot, Stop { is_held: true, ..stop });
        } else {
            self.wait(market, slot, Stop { reached: Sequence(0), ..stop });
        }
    }

    /// Triggers and matches an open order that is neither in the book nor waiting.
    fn trigger(&mut self, market: Slot, slot: Slot, stop: &Stop, cx: &mut Context<'_>) {
        let mut taker = self.venue.orders.entries[slot];
        // The account's position includes a sell's proceeds only at the worst price with which it has waited.
        let waited = taker.order;
        if let Some(pricing) = stop.leg.or_else(|| self.venue.tighter_pricing(market, &waited, stop.price)) {
            taker.order = Order { pricing, leg_price: Price(0), hidden: Quantity(0), ..taker.order };
            self.release_excess(market, &mut taker, cx);
            self.touch(Table::Order, slot);
            self.venue.orders.entries[slot] = taker;
        }
        taker.order.priority = self.next_sequence();
        self.emit(triggered(&taker), cx);
        let entry = &self.venue.markets[market];
        if check_bounds(entry, &taker.order, Quantity(0)).is_err() {
            self.end_order(&mut taker, CancelReason::OutOfRange, cx);
        } else if self.bids_exceed_position(entry, if stop.leg.is_some() { &taker.order } else { &waited }, cx) {
            self.end_order(&mut taker, CancelReason::PositionLimit, cx);
        } else if taker.order.time_in_force == TimeInForce::FillOrKill
            && let Err(rejection) = self.check_fillable(entry, &taker.order, false, cx)
        {
            assert_eq!(rejection, Rejection::NotFillable, "a stop is triggered only within the search budget");
            self.end_order(&mut taker, CancelReason::NotFilled, cx);
        } else {
            self.match_incoming(market, &mut taker, cx);
        }
        self.requeue_or_remove(market, slot, &taker, cx);
    }
}

fn triggered(entry: &OrderEntry) -> EventBody {
    let Order { id, account, market, side, open, .. } = entry.order;
    let price = entry.order.limit().unwrap_or_default();
    EventBody::OrderTriggered(Box::new(OrderTriggered { order: id, account, market, side, price, open }))
}

impl Venue {
    /// Returns an open order's stop.
    pub(super) fn stop_of(&self, id: OrderId) -> Option<&Stop> {
        self.orders.stops.get(&self.orders.slot(id)?)
    }

    /// Adds an order to the waiting orders, or to the reached orders if its stop was reached.
    pub(super) fn add_stop(&mut self, market: Slot, slot: Slot, stop: Stop) {
        let (order, stops) = (&self.orders.entries[slot].order, &mut self.markets[market].stops);
        if stop.trails() {
            stops.trailing_mut(order.side).push(order.side, slot, &stop);
        } else if stop.reached == Sequence(0) {
            stops.side_mut(order.side).insert((stop.price, stop.order), slot);
        } else if stop.is_held {
            stops.held.insert(stop.order, slot);
        } else {
            self.reached.insert(ReachedStop::new(order, &stop));
        }
        stops.all.insert(stop.order, slot);
        stops.legs += usize::from(stop.leg.is_some());
        self.orders.stops.insert(slot, stop);
    }

    /// Returns whether any orders whose stop price was reached have not been triggered yet.
    #[inline]
    pub(crate) fn has_reached_stops(&self) -> bool {
        !self.reached.is_empty()
    }

    /// Returns the next stop to trigger, unless it must wait for the next proposal's search budget.
    fn next_reached(&self, cx: &Context<'_>) -> Option<ReachedStop> {
        self.reached.first().copied().filter(|_| !cx.search_budget.is_spent())
    }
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
    fn stops_held_by_a_halt_trigger_when_trading_resumes() {
        let mut exchange = waiting(3_000);
        exchange.raise();
        let phase = |phase| Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase });
        exchange.propose(false, vec![Body::NewOrder(limit(ISSUER, Side::Sell, 1, 100)), phase(Phase::Halted)]);
        assert_eq!(exchange.wait_until(1), []);
        exchange.restore();
        assert!(exchange.ledger.order_count(ANN) > 0 && exchange.ledger.next_deadline().is_none());
        exchange.accept(phase(Phase::Continuous));
        assert_eq!(exchange.ledger.order_count(ANN), 0);
    }

    #[test]
    fn below_level_3_halt_makes_remaining_stops_wait_for_the_next_trade() {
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
