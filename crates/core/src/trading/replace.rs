//! Replaces an open order: in place if that does not disadvantage later orders in the queue, and otherwise as a new
//! arrival.

use super::entry::{check_bounds, check_terms};
use super::iceberg::{check_display, displayed};
use super::orders::OrderEntry;
use crate::command::ReplaceOrder;
use crate::event::{Effects, EventBody, OrderReplaced};
use crate::ledger::Ledger;
use crate::ledger::records::Order;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::{History, Table};
use crate::table::Slot;
use crate::types::{CancelReason, Quantity};

impl Ledger {
    /// Replaces an order. The requested quantity is the new total, including the filled quantity, so that a concurrent
    /// fill never makes the order larger than its owner intended. If no open quantity remains, the order ends.
    pub(crate) fn replace_order(
        &mut self,
        replace: &ReplaceOrder,
        history: &impl History,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        let owner = self.active_account(replace.account)?;
        let slot = self.find_open(replace.account, replace.order, history)?;
        let old = self.orders.entries[slot].order;
        let market = self.open_market(old.market)?;
        let entry = &self.markets[market];
        let pricing = replace.price.map_or(old.pricing, |price| old.pricing.at(price));
        let mut new = Order { quantity: replace.quantity, pricing, ..old };
        entry.check_phase(&new, old.waits())?;
        check_terms(entry, &new)?;
        if new.has_stop_leg()
            && let Some(pricing) = self.orders.stops[&slot].leg
        {
            check_terms(entry, &Order { pricing, ..new })?;
        }
        check_display(&new, entry.market.lot)?;
        if new.quantity <= new.filled {
            if self.has(Rule::ReplacedToFilled) {
                self.end_filled(slot, Order { quantity: new.filled, open: Quantity(0), ..new }, effects);
            } else {
                self.cancel_resting(slot, CancelReason::Requested, effects);
            }
            return Ok(());
        }
        new.open = Quantity(new.quantity.0 - new.filled.0);
        if old.waits() {
            return self.replace_waiting(owner, market, slot, new, effects);
        }
        if new.pricing == old.pricing && new.open <= old.open {
            self.shrink(market, slot, new, effects);
            return Ok(());
        }
        self.check_allowed(owner, entry.received_asset(new.side))?;
        new.reserved = check_bounds(entry, &new, old.open)?;
        let more = new.reserved.0 - old.reserved.0;
        if more > 0 {
            self.check_spend(owner, entry.given(new.side), more)?;
        }
        self.check_limits(entry, &new, Some(&old))?;
        self.resubmit(market, slot, new, effects);
        Ok(())
    }

    /// Ends an order whose new quantity does not exceed its filled quantity.
    fn end_filled(&mut self, slot: Slot, new: Order, effects: &mut Effects) {
        let market = self.markets.slot(new.market).expect("markets are never removed");
        let entry = self.delist(market, slot);
        self.release_reservation(&entry, effects);
        self.emit(replaced(&new, new.pricing == entry.order.pricing), effects);
    }

    /// Reduces an order's quantity without changing its priority.
    fn shrink(&mut self, market: Slot, slot: Slot, new: Order, effects: &mut Effects) {
        let mut entry = self.orders.entries[slot];
        let less = Quantity(entry.order.open.0 - new.open.0);
        let hidden_changed = self.reduce_in_book(market, &mut entry, less);
        entry.order = Order { hidden: entry.order.hidden, ..new };
        self.release_excess(market, &mut entry, effects);
        self.touch(Table::Order, slot);
        self.orders.entries[slot] = entry;
        self.emit(replaced(&new, true), effects);
        if hidden_changed {
            self.emit(displayed(&entry.order, false), effects);
        }
    }

    /// Removes an order from the book and matches it as a new arrival.
    fn resubmit(&mut self, market: Slot, slot: Slot, mut new: Order, effects: &mut Effects) {
        self.dequeue(market, slot);
        new.priority = self.next_sequence();
        new.hidden = Quantity(0);
        let OrderEntry { order: old, reservation_slot, .. } = self.orders.entries[slot];
        if new.reserved != old.reserved {
            self.post(reservation_slot, 0, new.reserved.0 - old.reserved.0, effects);
        }
        self.emit(replaced(&new, false), effects);
        let mut taker = self.orders.entries[slot];
        taker.order = new;
        self.match_incoming(market, &mut taker, effects);
        self.requeue_or_remove(market, slot, &taker, effects);
    }

    /// Replaces a waiting stop order, which has no queue position to lose.
    fn replace_waiting(
        &mut self,
        owner: Slot,
        market: Slot,
        slot: Slot,
        mut new: Order,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        let OrderEntry { order: old, reservation_slot, .. } = self.orders.entries[slot];
        let entry = &self.markets[market];
        new.reserved = check_bounds(entry, &new, Quantity(0))?;
        let more = new.reserved.0 - old.reserved.0;
        if more > 0 {
            self.check_allowed(owner, entry.received_asset(new.side))?;
            self.check_spend(owner, entry.given(new.side), more)?;
        }
        self.check_limits(entry, &new, Some(&old))?;
        if more != 0 {
            self.post(reservation_slot, 0, more, effects);
        }
        self.touch(Table::Order, slot);
        self.orders.entries[slot].order = new;
        self.emit(replaced(&new, true), effects);
        Ok(())
    }
}

fn replaced(order: &Order, priority_kept: bool) -> EventBody {
    EventBody::OrderReplaced(OrderReplaced {
        order: order.id,
        account: order.account,
        market: order.market,
        side: order.side,
        quantity: order.quantity,
        price: order.limit().expect("a resting order has a limit price"),
        open: order.open,
        priority_kept,
    })
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, CancelOrder, NewOrder, OrderRef, ReplaceOrder};
    use crate::event::{EventBody, OrderReplaced};
    use crate::fixture::{ANN, BOB, BOLT_USD, Exchange, FUNDS, USD, limit};
    use crate::rejection::Rejection;
    use crate::types::{AccountId, CancelReason, CommandId, OrderId, Price, Quantity, Side};

    fn replace(account: AccountId, order: OrderId, quantity: u64, price: Option<u64>) -> Body {
        let (order, price) = (OrderRef::OrderId(order), price.map(Price));
        Body::ReplaceOrder(ReplaceOrder { account, order, quantity: Quantity(quantity), price })
    }

    fn replaced(event: &EventBody) -> &OrderReplaced {
        match event {
            EventBody::OrderReplaced(replaced) => replaced,
            other => panic!("{other:?}"),
        }
    }

    fn queue(exchange: &Exchange) -> Vec<OrderId> {
        exchange.ledger.market_orders(BOLT_USD).map(|order| order.id).collect()
    }

    #[test]
    fn priority_is_kept_only_without_price_change_or_increase() {
        for (quantity, price, keeps) in
            [(9, None, true), (10, Some(90), true), (11, None, false), (9, Some(89), false), (9, Some(91), false)]
        {
            let mut exchange = Exchange::new();
            let [first, second] = [(); 2].map(|()| exchange.enter(limit(ANN, Side::Buy, 10, 90)).0);
            let events = exchange.accept(replace(ANN, first, quantity, price));
            assert_eq!(replaced(&events[0]).priority_kept, keeps);
            let expected = if keeps || price == Some(91) { [first, second] } else { [second, first] };
            assert_eq!(queue(&exchange), expected, "{quantity} at {price:?}");
            let held = quantity * price.unwrap_or(90) + 900;
            assert_eq!(exchange.balance(ANN, USD), (FUNDS, held as i64));
        }
    }

    #[test]
    fn new_total_includes_the_filled_quantity() {
        let mut exchange = Exchange::new();
        let (order, _) = exchange.enter(limit(ANN, Side::Buy, 10, 90));
        exchange.enter(limit(BOB, Side::Sell, 4, 90));
        let events = exchange.accept(replace(ANN, order, 7, None));
        assert_eq!((replaced(&events[0]).open, replaced(&events[0]).quantity), (Quantity(3), Quantity(7)));
        let events = exchange.accept(replace(ANN, order, 4, None));
        assert!(matches!(&events[..], [EventBody::OrderCancelled(ended)]
            if ended.open == Quantity(3) && ended.reason == CancelReason::Requested));
        assert_eq!(exchange.balance(ANN, USD), (FUNDS - 360, 0));
        assert_eq!(exchange.expect_rejection(replace(ANN, order, 9, None)), Rejection::OrderNotOpen);
    }

    #[test]
    fn crossing_replace_trades_and_the_remainder_rests() {
        let mut exchange = Exchange::new();
        let (buy, _) = exchange.enter(limit(ANN, Side::Buy, 10, 90));
        exchange.enter(limit(BOB, Side::Sell, 4, 95));
        let events = exchange.accept(replace(ANN, buy, 10, Some(96)));
        assert!(matches!(&events[1], EventBody::Trade(trade) if trade.price == Price(95) && trade.taker == buy));
        let order = exchange.ledger.order(buy).copied().expect("the order rests");
        assert_eq!((order.open, order.filled, order.reserved.0), (Quantity(6), Quantity(4), 6 * 96));
    }

    #[test]
    fn rejected_replace_leaves_the_order_unchanged() {
        let mut exchange = Exchange::new();
        let post_only = NewOrder { post_only: true, ..limit(ANN, Side::Buy, 10, 90) };
        let (order, _) = exchange.enter(post_only);
        exchange.enter(limit(BOB, Side::Sell, 4, 95));
        let unknown = OrderId(exchange.ledger.sequence().0 + 100);
        for (body, reason) in [
            (replace(ANN, order, 10, Some(95)), Rejection::PostOnlyWouldTrade),
            (replace(ANN, order, 20_000, None), Rejection::InsufficientAvailable),
            (replace(ANN, order, 10, Some(0)), Rejection::PriceNotOnTick),
            (replace(ANN, order, 0, None), Rejection::QuantityNotInLots),
            (replace(ANN, order, u64::MAX, None), Rejection::Overflow),
            (replace(BOB, order, 5, None), Rejection::UnknownOrder),
            (replace(ANN, unknown, 5, None), Rejection::UnknownOrder),
        ] {
            assert_eq!(exchange.expect_rejection(body), reason);
        }
    }

    #[test]
    fn client_order_ids_are_scoped_to_the_account() {
        let mut exchange = Exchange::new();
        let record = exchange.send(Body::NewOrder(limit(ANN, Side::Buy, 10, 90)));
        let id = record.origin.expect("a command's record has an origin").key.id;
        let cancel = |account, id| Body::CancelOrder(CancelOrder { account, order: OrderRef::ClientOrderId(id) });
        assert_eq!(exchange.expect_rejection(cancel(BOB, id)), Rejection::UnknownOrder);
        assert_eq!(exchange.expect_rejection(cancel(ANN, CommandId(9_999))), Rejection::UnknownOrder);
        exchange.accept(cancel(ANN, id));
        assert_eq!(exchange.expect_rejection(cancel(ANN, id)), Rejection::OrderNotOpen);
    }
}
