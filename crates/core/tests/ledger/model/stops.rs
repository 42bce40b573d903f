//! Models orders with additional terms. Every trade checks every stop.

use counterfoil_core::Rejection;
use counterfoil_core::command::{EnterOrder, NewOrder, OrderTerms};
use counterfoil_core::event::{EventBody, OrderAccepted, OrderTermsSet, OrderTriggered};
use counterfoil_core::types::{Price, Side, TimeInForce};

use super::trading::display_rejection;
use super::{CancelReason, CommandId, Model, Order, Quantity, Sequence};

impl Order {
    fn is_reached_by(&self, price: Price) -> bool {
        self.terms.stop.is_some_and(|stop| if self.new.side == Side::Buy { price >= stop } else { price <= stop })
    }

    fn trail(&mut self, Price(last): Price) {
        let Some(Price(trail)) = self.terms.trail else { return };
        self.terms.stop = Some(match self.new.side {
            Side::Buy => self.terms.stop.unwrap_or(Price(u64::MAX)).min(Price(last + trail)),
            Side::Sell => self.terms.stop.unwrap_or(Price(0)).max(Price(last.saturating_sub(trail))),
        });
    }

    /// Updates the stop for a trade in the order's market. `at` is the index of the trade's event.
    pub(super) fn see_trade(&mut self, price: Price, at: usize) {
        self.trail(price);
        if let Some(Price(stop)) = self.terms.stop.filter(|_| self.reached.is_none() && self.is_reached_by(price)) {
            self.reached = Some((at, if self.new.side == Side::Buy { stop } else { u64::MAX - stop }.into()));
            self.terms.trail = None;
        }
    }
}

impl Model {
    pub(super) fn check_enter_order(&self, enter: &EnterOrder, rejections: &mut Vec<Rejection>) {
        let terms = OrderTerms::of(&enter.terms);
        let (stop, display) = (terms.stop.or(terms.trail), terms.display);
        self.check_order(&enter.order, terms, rejections);
        let Some((market, _)) = self.market(enter.order.market) else { return };
        rejections.extend(stop.filter(|stop| !stop.0.is_multiple_of(market.tick.0)).map(|_| Rejection::PriceNotOnTick));
        rejections.extend(display.and_then(|display| display_rejection(display, enter.order.quantity, market.lot)));
    }

    pub(super) fn enter_with_terms(&mut self, id: CommandId, enter: &EnterOrder) -> Vec<EventBody> {
        let terms = OrderTerms::of(&enter.terms);
        let new = self.dated(&enter.order);
        let mut order = Order { terms, display: terms.display.map(|it| it.0.into()), ..self.draft(id, &new) };
        let NewOrder { account, market, .. } = enter.order;
        let set = OrderTermsSet { order: order.id, account, market, terms: enter.terms.clone() };
        let accepted = OrderAccepted { id, order: new };
        let mut events = vec![EventBody::OrderAccepted(accepted), EventBody::OrderTermsSet(Box::new(set))];
        self.hold(&mut order);
        let last = self.last_prices.get(&market).copied();
        last.into_iter().for_each(|last| order.trail(last));
        if last.is_some_and(|last| order.is_reached_by(last)) && self.trades(market) {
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
        (order.terms, order.reached) = (OrderTerms::default(), None);
        self.hold(&mut order);
        let NewOrder { account, market, side, time_in_force, .. } = order.new;
        let (price, open) = (order.limit().expect("a stop order has no budget"), Quantity(order.open as u64));
        let triggered = OrderTriggered { order: order.id, account, market, side, price, open };
        events.push(EventBody::OrderTriggered(Box::new(triggered)));
        if time_in_force == TimeInForce::FillOrKill {
            let (mut copy, mut tried) = (self.clone(), order.clone());
            copy.execute(&mut tried, &mut Vec::new());
            if tried.filled != i128::from(order.new.quantity.0) {
                return self.end(&mut order, CancelReason::NotFilled, events);
            }
        }
        self.execute(&mut order, events);
    }

    /// Enters the triggered orders one at a time, because each can trigger more.
    pub(super) fn trigger_reached_stops(&mut self, events: &mut Vec<EventBody>) {
        while let Some(order) = self.next_reached() {
            self.trigger(order, events);
        }
    }

    /// Enters only the next triggered order.
    pub(super) fn enter_next_reached(&mut self) -> Option<Vec<EventBody>> {
        let (order, mut events) = (self.next_reached()?, Vec::new());
        self.trigger(order, &mut events);
        Some(events)
    }

    /// Removes and returns the next stop order to trigger. If that order's market is not in continuous trading, the
    /// order goes back to waiting for a trade instead.
    fn next_reached(&mut self) -> Option<Order> {
        loop {
            let (_, id) = self.orders.iter().filter_map(|it| Some((it.reached?, it.id))).min()?;
            let mut order = self.take(id);
            if self.trades(order.new.market) {
                return Some(order);
            }
            order.reached = None;
            self.orders.push(order);
        }
    }
}
