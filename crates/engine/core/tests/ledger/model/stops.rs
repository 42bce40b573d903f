//! Models orders with additional terms. Every trade checks every stop.

use counterfoil_core::Rejection;
use counterfoil_core::command::{EnterOrder, NewOrder, OrderTerms, Pricing};
use counterfoil_core::event::{EventBody, OrderAccepted, OrderTermsSet, OrderTriggered, SettledTrade, StopAmended};
use counterfoil_core::types::{Phase, Price, Side, TimeInForce};
use counterfoil_testkit::revision::{Revision, Stop, StopChange, newest_trade};

use super::icebergs::display_rejection;
use super::{CancelReason, CommandId, MarketId, Model, Order, Quantity, Sequence, VENUE_RULES};

/// A price, and the market's newest trade at the time.
type SeenPrice = (Price, Sequence);

impl Order {
    pub(super) fn trails(&self) -> bool {
        self.terms.trail.is_some() || self.terms.trail_rate.is_some()
    }

    fn is_reached_by(&self, price: Price) -> bool {
        self.terms.stop.is_some_and(|stop| if self.new.side == Side::Buy { price >= stop } else { price <= stop })
    }

    fn trail(&mut self, (Price(last), trade): SeenPrice) {
        let is_buy = self.new.side == Side::Buy;
        self.terms.activation.take_if(|Price(start)| if is_buy { last <= *start } else { last >= *start });
        let by_rate = self.terms.trail_rate.map(|rate| Price((last * u64::from(rate)).div_ceil(1_000_000)));
        let Some(Price(trail)) = self.terms.trail.or(by_rate).filter(|_| self.terms.activation.is_none()) else {
            return;
        };
        self.trails_since.get_or_insert(trade);
        self.best = Some(
            self.best.map_or(Price(last), |Price(best)| Price(if is_buy { best.min(last) } else { best.max(last) })),
        );
        self.terms.stop = match self.new.side {
            Side::Buy => Some(self.terms.stop.unwrap_or(Price(u64::MAX)).min(Price(last + trail))),
            Side::Sell => self.terms.stop.max(last.checked_sub(trail).map(Price)),
        };
    }

    /// Updates the stop for a trade in the order's market. `at` is the index of the trade's event.
    pub(super) fn see_trade(&mut self, seen @ (price, _): SeenPrice, at: usize, level: u32) {
        self.trail(seen);
        if let Some(Price(stop)) = self.terms.stop.filter(|_| self.reached.is_none() && self.is_reached_by(price)) {
            self.reached = Some((at, if self.new.side == Side::Buy { stop } else { u64::MAX - stop }.into()));
            let trailed = self.trails() && level >= VENUE_RULES;
            let trail = (self.terms.trail.take(), self.terms.trail_rate.take());
            self.reached_trail = trailed.then_some(trail);
            self.trails_since = self.trails_since.filter(|_| trailed);
        }
    }

    fn wait_again(&mut self) {
        self.reached = None;
        if let Some(trail) = self.reached_trail.take() {
            (self.terms.trail, self.terms.trail_rate) = trail;
        }
    }

    /// Updates the stop below feature level 4, after a trade at the price `cancelled` was cancelled in the order's
    /// market. `seen` has the market's last price afterwards.
    fn forget_trade(&mut self, cancelled: Price, seen: Option<SeenPrice>) {
        let last = seen.map(|(price, _)| price);
        let lost_best = self.best == Some(cancelled) && last != Some(cancelled);
        if !lost_best && (self.reached.is_none() || last.is_some_and(|last| self.is_reached_by(last))) {
            return;
        }
        self.wait_again();
        if self.trails() {
            (self.terms.stop, self.best, self.trails_since) = (None, None, None);
            seen.into_iter().for_each(|seen| self.trail(seen));
        }
    }

    fn stop(&self) -> Stop {
        let (order, side, reached_at) = (self.id, self.new.side, self.reached.and(self.terms.stop));
        Stop { order, side, reached_at, since: self.trails_since, best: self.best, activation: self.activation }
    }

    fn revise(&mut self, change: StopChange) {
        self.wait_again();
        match change {
            StopChange::KeepsPrice => {}
            StopChange::TrailsFrom(best) => {
                (self.terms.stop, self.best) = (None, None);
                best.zip(self.trails_since).into_iter().for_each(|seen| self.trail(seen));
            }
            StopChange::AwaitsActivation(price) => {
                (self.terms.stop, self.best, self.trails_since) = (None, None, None);
                self.terms.activation = Some(price);
            }
        }
    }
}

impl Model {
    pub(super) fn with_newest_trade(&self, market: MarketId, price: Price) -> SeenPrice {
        (price, newest_trade(self.trades.iter(), market))
    }

    /// Returns the price that a market's stops see.
    pub(super) fn live_price(&self, market: MarketId) -> Option<SeenPrice> {
        let last = self.last_prices.get(&market).filter(|_| self.level < 4 || self.control(market).reference.is_none());
        last.map(|last| self.with_newest_trade(market, *last))
    }

    pub(super) fn check_enter_order(&self, enter: &EnterOrder, rejections: &mut Vec<Rejection>) {
        let terms = OrderTerms::of(&enter.terms);
        let (mut stops, display) = ([terms.stop, terms.trail, terms.activation].into_iter().flatten(), terms.display);
        let has_ended = terms.lease.is_some_and(|id| self.lease(enter.order.account, id).is_none());
        rejections.extend(has_ended.then_some(Rejection::LeaseEnded));
        rejections.extend(terms.deadline.filter(|at| self.time > *at).map(|_| Rejection::DeadlinePassed));
        let new = self.with_protection(enter);
        rejections.extend(new.is_none().then_some(Rejection::NoMarketPrice));
        self.check_order(new.as_ref().unwrap_or(&enter.order), terms, rejections);
        let Some((market, _)) = self.market(enter.order.market) else { return };
        rejections.extend(stops.find(|stop| !stop.0.is_multiple_of(market.tick.0)).map(|_| Rejection::PriceNotOnTick));
        rejections.extend(display.and_then(|display| display_rejection(display, enter.order.quantity, market.lot)));
    }

    pub(super) fn enter_with_terms(&mut self, id: CommandId, enter: &EnterOrder) -> Vec<EventBody> {
        let terms = OrderTerms::of(&enter.terms);
        let new = self.dated(&self.with_protection(enter).expect("checked"));
        let display = terms.display.map(|it| it.0.into());
        let mut order =
            Order { terms, display, session: terms.session, activation: terms.activation, ..self.draft(id, &new) };
        let NewOrder { account, market, .. } = enter.order;
        order.lease = terms.lease;
        self.kept_on_disconnect.extend(terms.is_kept_on_disconnect.then_some(order.id));
        if let Some(lease) = self.leases.iter_mut().find(|it| (it.account, Some(it.id)) == (account, terms.lease)) {
            lease.superseded_at = None;
        }
        let set = OrderTermsSet { order: order.id, account, market, terms: enter.terms.clone() };
        let accepted = OrderAccepted { id, order: new };
        let mut events = vec![EventBody::OrderAccepted(accepted), EventBody::OrderTermsSet(Box::new(set))];
        self.hold(&mut order);
        let last = self.live_price(market);
        last.into_iter().for_each(|last| order.trail(last));
        if last.is_some_and(|(last, _)| order.is_reached_by(last)) && self.trades(market) {
            self.trigger(order, &mut events);
        } else if terms.waits() {
            self.orders.push(order);
        } else {
            self.execute(&mut order, &mut events);
        }
        events
    }

    fn trigger(&mut self, mut order: Order, events: &mut Vec<EventBody>) {
        order.priority = Sequence(self.sequence + events.len() as u64 + 1);
        order.new.pricing = order.terms.stop_leg.unwrap_or(order.new.pricing);
        let waited = order.new.pricing;
        let protected = order
            .terms
            .stop
            .zip(order.terms.protection)
            .map(|(stop, rate)| self.protected_price(&order.new, stop, rate));
        order.new.pricing = protected.filter(|price| order.accepts(*price)).map_or(waited, Pricing::MarketToPrice);
        (order.terms, order.reached, order.reached_trail) = (OrderTerms::default(), None, None);
        order.trails_since = None;
        self.hold(&mut order);
        let NewOrder { account, market, side, time_in_force, .. } = order.new;
        let (price, open) = (order.limit().expect("a stop order has no budget"), Quantity(order.open as u64));
        let triggered = OrderTriggered { order: order.id, account, market, side, price, open };
        events.push(EventBody::OrderTriggered(Box::new(triggered)));
        let as_waited = Order { new: NewOrder { pricing: waited, ..order.new.clone() }, ..order.clone() };
        if self.is_too_good_for_limit(&as_waited, self.best_bid(market), order.open) {
            return self.end(&mut order, CancelReason::PositionLimit, events);
        }
        if time_in_force == TimeInForce::FillOrKill && !self.can_fill(&order, events) {
            return self.end(&mut order, CancelReason::NotFilled, events);
        }
        self.execute(&mut order, events);
    }

    /// Enters the triggered orders one at a time, because each can trigger more.
    pub(super) fn trigger_reached_stops(&mut self, events: &mut Vec<EventBody>) {
        while self.trigger_next(events) {}
    }

    /// Enters only the next triggered order.
    pub(super) fn enter_next_reached(&mut self) -> Option<Vec<EventBody>> {
        let mut events = Vec::new();
        self.trigger_next(&mut events).then_some(events)
    }

    /// Triggers the first reached stop order of a market in continuous trading. Returns whether there was one.
    fn trigger_next(&mut self, events: &mut Vec<EventBody>) -> bool {
        let ready = self.orders.iter().filter(|it| it.reached.is_some() && self.trades(it.new.market));
        let Some(id) = ready.min_by_key(|it| (it.reached, it.id)).map(|it| it.id) else {
            // Below `VENUE_RULES`, stops that were reached but could not be triggered must be reached again by another
            // trade.
            self.orders.iter_mut().filter(|_| self.level < VENUE_RULES).for_each(|order| order.reached = None);
            return false;
        };
        let order = self.take(id);
        events.extend(self.final_stop_price(&order));
        self.trigger(order, events);
        true
    }

    /// Applies the live price to a market's stops as if it had just traded.
    pub(super) fn recheck_stops(&mut self, market: MarketId, events: &[EventBody]) {
        let Some(last) = self.live_price(market) else { return };
        let (orders, at) = (self.orders.iter_mut(), self.sequence as usize + events.len());
        orders.filter(|it| it.new.market == market).for_each(|order| order.see_trade(last, at, self.level));
    }

    /// Updates a market's stops after one of its trades has lost its price.
    pub(super) fn revise_stops(&mut self, old: &SettledTrade) {
        let market = old.terms.market;
        let revision = Revision {
            old,
            trades: self.trades.iter().collect(),
            cancelled: &self.cancelled_trades,
            last_price: self.last_prices.get(&market).copied(),
            horizon: Sequence(0),
            tick: self.market(market).expect("a trade's market exists").0.tick,
        };
        let stops: Vec<Stop> = self.orders.iter().filter(|it| it.new.market == market).map(Order::stop).collect();
        for (id, change) in revision.changes(&stops) {
            self.orders.iter_mut().find(|order| order.id == id).expect("the order is open").revise(change);
        }
    }

    /// Like [`Self::revise_stops`], below feature level 4. A new last price counts like a trade, except that stops only
    /// trail during an auction.
    pub(super) fn restart_stops(&mut self, old: &SettledTrade, before: Option<Price>, events: &[EventBody]) {
        let market = old.terms.market;
        let (seen, is_auction) = (self.live_price(market), matches!(self.market(market), Some((_, Phase::Auction))));
        let new = seen.filter(|(price, _)| Some(*price) != before);
        for order in self.orders.iter_mut().filter(|order| order.new.market == market) {
            order.forget_trade(old.terms.price, seen);
            new.filter(|_| is_auction).into_iter().for_each(|new| order.trail(new));
        }
        if new.is_some() && !is_auction {
            self.recheck_stops(market, events);
        }
    }

    /// Returns the event that shows where a trailing stop ended.
    pub(super) fn final_stop_price(&self, order: &Order) -> Option<EventBody> {
        let has_trailed = order.reached_trail.is_some() || (order.trails() && self.level >= VENUE_RULES);
        order.terms.stop.filter(|_| has_trailed).map(|price| stop_amended(order, price))
    }

    /// Returns the price near which an order's stop is expected to trigger.
    pub(super) fn expected_stop_price(&self, order: &Order) -> Option<Price> {
        let market = order.new.market;
        let last = if self.level >= 4 { self.reference_price(market) } else { self.last_prices.get(&market).copied() };
        if order.trails() { order.terms.activation.max(last) } else { order.terms.stop }
            .filter(|_| self.level >= VENUE_RULES)
    }
}

pub(super) fn stop_amended(order: &Order, price: Price) -> EventBody {
    EventBody::StopAmended(StopAmended { order: order.id, account: order.new.account, market: order.new.market, price })
}
