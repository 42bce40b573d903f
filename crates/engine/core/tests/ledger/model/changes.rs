//! Models replaces and cancels of open orders.

use counterfoil_core::Rejection;
use counterfoil_core::command::{AmendOrder, CancelAllAfter, MassCancel, OrderRef, Pricing};
use counterfoil_core::event::{CancelAllSet, EventBody, MassCancelled, OrderReplaced, SessionTimerSet};
use counterfoil_core::types::{SessionId, Side};

use super::icebergs::{display_rejection, lose_hidden};
use super::stops::stop_amended;
use super::{AccountId, CancelReason, Model, Order, Price, Quantity, Sequence, after};

impl Model {
    /// Returns the order after the replace. The new quantity is its total, including the filled quantity.
    fn replaced(&self, old: &Order, replace: &AmendOrder) -> Order {
        let mut order = old.clone();
        order.new.quantity = replace.quantity.unwrap_or(Quantity((old.filled + old.open) as u64));
        if replace.quantity > Some(Quantity(0)) && old.revised_fills != 0 {
            let open = (i128::from(order.new.quantity.0) - old.filled - old.revised_fills).max(0);
            order.new.quantity = Quantity((old.filled + open).try_into().unwrap_or(u64::MAX));
        }
        order.open = (i128::from(order.new.quantity.0) - order.filled).max(0);
        order.terms.stop = replace.stop.or(old.terms.stop);
        let protected =
            replace.stop.zip(old.terms.protection).map(|(stop, rate)| self.protected_price(&old.new, stop, rate));
        let on_tick = old.limit().filter(|_| old.terms.waits() && old.terms.protection.is_some());
        let on_tick = on_tick.filter(|_| self.level < 5 || order.open > old.open);
        let on_tick = on_tick.map(|worst| self.protected_price(&old.new, worst, 0));
        if let Some(price) = replace.price.or(protected).or(on_tick) {
            order.new.pricing = match order.new.pricing {
                Pricing::MarketToPrice(_) => Pricing::MarketToPrice(price),
                _ => Pricing::Limit(price),
            };
        }
        if order.new.pricing != old.new.pricing || order.open > old.open {
            order.fees = old.payer().terms_after_replace(
                self.fees_of(order.new.account, order.new.market),
                old.filled > 0,
                self.level,
            );
        }
        order
    }

    /// Returns whether the order keeps its time priority, which requires the same price and no larger quantity.
    fn keeps_priority(old: &Order, new: &Order) -> bool {
        old.terms.waits() || (old.new.pricing == new.new.pricing && new.open <= old.open)
    }

    pub(super) fn check_amend(&self, replace: &AmendOrder, rejections: &mut Vec<Rejection>) {
        self.check_active(replace.account, rejections);
        let Some(old) = self.find_order(replace.account, replace.order) else {
            return rejections.extend(self.not_open(replace.account, replace.order));
        };
        let (market, phase) = self.market(old.new.market).expect("an order's market exists");
        let order = self.replaced(old, replace);
        let is_new_offer = order.open > 0 && (order.new.pricing != old.new.pricing || order.open > old.open);
        let has_other_maximum =
            self.fees_of(old.new.account, market.market).unit_fees.maximum != old.fees.unit_fees.maximum;
        if self.level >= 5 && is_new_offer && old.filled > 0 && has_other_maximum {
            rejections.push(Rejection::MaximumFeeChanged);
        }
        self.check_not_suspended(market.market, rejections);
        if let Some(stop) = replace.stop {
            let is_fixed = old.terms.stop.is_some() && !old.trails() && old.reached.is_none();
            rejections.extend((!is_fixed).then_some(Rejection::NoStopPrice));
            rejections.extend((!stop.0.is_multiple_of(market.tick.0)).then_some(Rejection::PriceNotOnTick));
        }
        if let Some((price, rate)) = replace.price.zip(old.terms.protection) {
            let at_stop =
                order.terms.stop.filter(|_| !old.trails()).map(|stop| self.protected_price(&old.new, stop, rate));
            let is_beyond = |worst: Price| if old.new.side == Side::Buy { price > worst } else { price < worst };
            let is_overridden = old.limit().into_iter().chain(at_stop).all(is_beyond);
            rejections.extend(is_overridden.then_some(Rejection::PriceBeyondProtection));
        }
        rejections.extend(self.phase_rejection(&order.new, *phase, old.terms.waits()));
        self.check_terms(market, &order, rejections);
        let display = order.display.map(|display| Quantity(display as u64));
        rejections.extend(display.and_then(|display| display_rejection(display, order.new.quantity, market.lot)));
        let needs_more = old.terms.waits() && self.worst_case(&order) > old.held;
        if !rejections.is_empty() || order.open == 0 {
            return;
        }
        if Self::keeps_priority(old, &order) && !needs_more {
            // A waiting stop order with a lower price can buy more, so check the account's trading limits again.
            return if old.terms.waits() {
                self.check_limits(&order, rejections)
            };
        }
        self.check_allowed(
            order.new.account,
            if order.new.side == Side::Buy { market.base } else { market.quote },
            rejections,
        );
        self.check_entry(&order, rejections);
    }

    pub(super) fn amend(&mut self, replace: &AmendOrder) -> Vec<EventBody> {
        let old = self.find_order(replace.account, replace.order).expect("checked").clone();
        let mut order = self.replaced(&old, replace);
        let mut events = Vec::new();
        if order.open == 0 && self.level < 2 {
            self.cancel(old.id, CancelReason::Requested, &mut events);
            return events;
        }
        if let Some(stop) = replace.stop {
            events.push(stop_amended(&order, stop));
            if let Some(last) = self.live_price(order.new.market).filter(|_| self.trades(order.new.market)) {
                order.see_trade(last, self.sequence as usize + 1, self.level);
            }
        }
        order.new.quantity = order.new.quantity.max(Quantity(order.filled as u64));
        self.take(old.id);
        let kept = Self::keeps_priority(&old, &order);
        self.hold(&mut order);
        events.push(EventBody::OrderReplaced(OrderReplaced {
            order: order.id,
            account: order.new.account,
            market: order.new.market,
            side: order.new.side,
            quantity: Quantity((i128::from(order.new.quantity.0) + order.revised_fills) as u64),
            price: order.limit().expect("a resting order has a limit"),
            open: Quantity(order.open as u64),
            priority_kept: kept,
        }));
        if order.open == 0 {
            // The new quantity is already filled, so the order ends.
        } else if kept {
            let less = old.open - order.open;
            events.extend((!order.terms.waits()).then(|| lose_hidden(&mut order, less)).flatten());
            self.orders.push(order);
        } else {
            order.priority = Sequence(self.sequence + events.len() as u64);
            self.execute(&mut order, &mut events);
        }
        events
    }

    pub(super) fn find_order(&self, account: AccountId, named: OrderRef) -> Option<&Order> {
        self.orders.iter().find(|order| {
            order.new.account == account
                && match named {
                    OrderRef::OrderId(id) => order.id == id,
                    OrderRef::ClientOrderId(id) => order.client_id == id && !self.quoting.orders.contains(&order.id),
                }
        })
    }

    pub(super) fn not_open(&self, account: AccountId, named: OrderRef) -> Vec<Rejection> {
        match self.find_order(account, named) {
            Some(_) => Vec::new(),
            // The core cannot always tell whether an order with this id once existed.
            None => vec![Rejection::UnknownOrder, Rejection::OrderNotOpen],
        }
    }

    pub(super) fn cancel_all_after(&mut self, set: &CancelAllAfter) -> Vec<EventBody> {
        let CancelAllAfter { account, seconds } = *set;
        let at = (seconds > 0).then(|| after(self.time, seconds));
        self.cancel_timers.remove(&account);
        self.cancel_timers.extend(at.map(|at| (account, at)));
        let mut events = vec![EventBody::CancelAllSet(CancelAllSet { account, at })];
        // Disabling the dead man's switch also disables the cancel-on-disconnect timer that covers all orders.
        if at.is_none() && self.session_timers.contains_key(&(account, SessionId(0))) {
            events.push(self.set_session_timer(account, SessionId(0), 0));
        }
        if at.is_none() {
            events.extend(self.disable_leases(account, SessionId(0)));
        }
        events
    }

    pub(super) fn set_session_timer(&mut self, account: AccountId, session: SessionId, seconds: u32) -> EventBody {
        let at = (seconds > 0).then(|| after(self.time, seconds));
        self.session_timers.remove(&(account, session));
        self.session_timers.extend(at.map(|at| ((account, session), at)));
        EventBody::SessionTimerSet(SessionTimerSet { account, session, at, lease: None, held: false })
    }

    pub(super) fn end_session(&mut self, account: AccountId, session: SessionId) -> Vec<EventBody> {
        let mut events = Vec::new();
        let kept = self.kept_on_disconnect.clone();
        let is_covered = |it: &Order| {
            let is_in_session = session == SessionId(0) || it.session == Some(session);
            it.new.account == account && is_in_session && !kept.contains(&it.id)
        };
        let count = self.cancel_all(is_covered, CancelReason::NotCalledAgain, &mut events);
        events.push(EventBody::MassCancelled(MassCancelled { account, market: None, side: None, count }));
        events.push(self.set_session_timer(account, session, 0));
        events
    }

    pub(super) fn mass_cancel(&mut self, mass: &MassCancel, reason: CancelReason) -> Vec<EventBody> {
        let MassCancel { account, market, side } = *mass;
        let is_named = |order: &Order| {
            order.new.account == account
                && market.is_none_or(|market| market == order.new.market)
                && side.is_none_or(|side| side == order.new.side)
        };
        let mut events = Vec::new();
        let count = self.cancel_all(is_named, reason, &mut events);
        events.push(EventBody::MassCancelled(MassCancelled { account, market, side, count }));
        events
    }
}
