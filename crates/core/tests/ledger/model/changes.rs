//! Models replaces and cancels of open orders.

use counterfoil_core::Rejection;
use counterfoil_core::command::{CancelAllAfter, MassCancel, Pricing, ReplaceOrder};
use counterfoil_core::event::{CancelAllSet, EventBody, MassCancelled, OrderReplaced};
use counterfoil_core::types::{Side, Timestamp};

use super::trading::{display_rejection, lose_hidden, phase_rejection};
use super::{CancelReason, Model, Order, OrderId, Quantity, Sequence};

impl Model {
    /// Returns the order after the replace. The new quantity is its total, including the filled quantity.
    fn replaced(&self, old: &Order, replace: &ReplaceOrder) -> Order {
        let mut order = old.clone();
        order.new.quantity = replace.quantity;
        order.open = (i128::from(replace.quantity.0) - order.filled).max(0);
        if let Some(price) = replace.price {
            order.new.pricing = match order.new.pricing {
                Pricing::MarketToPrice(_) => Pricing::MarketToPrice(price),
                _ => Pricing::Limit(price),
            };
        }
        order
    }

    /// Returns whether the order keeps its time priority, which requires the same price and no larger quantity.
    fn keeps_priority(old: &Order, new: &Order) -> bool {
        old.terms.waits() || (old.new.pricing == new.new.pricing && new.open <= old.open)
    }

    pub(super) fn check_replace(&self, replace: &ReplaceOrder, rejections: &mut Vec<Rejection>) {
        self.check_active(replace.account, rejections);
        let Some(old) = self.find_order(replace.account, replace.order) else {
            return rejections.extend(self.not_open(replace.account, replace.order));
        };
        let (market, phase) = self.market(old.new.market).expect("an order's market exists");
        let order = self.replaced(old, replace);
        rejections.extend(phase_rejection(&order.new, *phase, old.terms.waits()));
        self.check_terms(market, &order, rejections);
        let display = order.display.map(|display| Quantity(display as u64));
        rejections.extend(display.and_then(|display| display_rejection(display, replace.quantity, market.lot)));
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

    pub(super) fn replace(&mut self, replace: &ReplaceOrder) -> Vec<EventBody> {
        let old = self.find_order(replace.account, replace.order).expect("checked").clone();
        let mut order = self.replaced(&old, replace);
        let mut events = Vec::new();
        if order.open == 0 && self.level < 2 {
            self.cancel(old.id, CancelReason::Requested, &mut events);
            return events;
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
            quantity: order.new.quantity,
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
            order.priority = Sequence(self.sequence + 1);
            self.execute(&mut order, &mut events);
        }
        events
    }

    pub(super) fn cancel_all_after(&mut self, set: &CancelAllAfter) -> EventBody {
        let CancelAllAfter { account, seconds } = *set;
        let at = Timestamp(self.time.0 + u64::from(seconds) * 1_000_000_000);
        self.cancel_timers.remove(&account);
        if seconds > 0 {
            self.cancel_timers.insert(account, at);
        }
        EventBody::CancelAllSet(CancelAllSet { account, at: (seconds > 0).then_some(at) })
    }

    pub(super) fn mass_cancel(&mut self, mass: &MassCancel, reason: CancelReason) -> Vec<EventBody> {
        let named = self.orders.iter().filter(|order| {
            order.new.account == mass.account
                && mass.market.is_none_or(|market| market == order.new.market)
                && mass.side.is_none_or(|side| side == order.new.side)
        });
        let mut named: Vec<OrderId> = named.map(|order| order.id).collect();
        named.sort_unstable();
        let mut events = Vec::new();
        named.iter().for_each(|id| self.cancel(*id, reason, &mut events));
        let MassCancel { account, market, side } = *mass;
        events.push(EventBody::MassCancelled(MassCancelled { account, market, side, count: named.len() as u32 }));
        events
    }
}
