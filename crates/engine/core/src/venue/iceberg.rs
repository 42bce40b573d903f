//! Iceberg orders, which display only part of their quantity at a time (FIX tag 1138).
//!
//! The book displays one slice of the order. When that slice has traded, the next slice goes to the back of the queue
//! at its price. Hidden quantity therefore trades only after all displayed quantity at that price. An incoming iceberg
//! order matches with its full quantity, and only the resting remainder is sliced.

use super::Venue;
use super::hooks::VenueHooks;
use super::orders::OrderEntry;
use super::records::{Market, Order};
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, OrderDisplayed};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::Quantity;

/// The maximum number of slices per iceberg order. The limit exists because each slice counts towards the match limit
/// of an incoming order that trades with the whole iceberg.
const SLICES_MAX: u64 = 100;

/// Rejects a display quantity that is not a multiple of the lot size, or that would give too many slices.
pub(super) fn check_display(
    ledger: &LedgerOf<impl VenueHooks>,
    order: &Order,
    market: &Market,
    cx: &Context<'_>,
) -> Result<(), Rejection> {
    let Order { display, quantity, .. } = *order;
    if display == Quantity(0) {
        return Ok(());
    }
    if !display.0.is_multiple_of(market.lot.0) {
        return Err(ledger.venue.quantity_not_in_lots(market, display, cx));
    }
    let minimum = quantity.0.div_ceil(SLICES_MAX);
    if display.0 < minimum {
        let figures =
            [Figure::Asset(market.base), Figure::Requested(display.0.into()), Figure::Minimum(minimum.into())];
        return Err(cx.explain(Rejection::DisplayTooSmall, figures));
    }
    Ok(())
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Hides everything except one slice of an order that is about to rest.
    #[cold]
    pub(super) fn cut_slice(&mut self, slot: Slot, cx: &mut Context<'_>) {
        let priority = self.next_sequence();
        let order = &mut self.venue.orders.entries[slot].order;
        order.hidden = Quantity(order.open.0.saturating_sub(order.display.0));
        order.priority = priority;
        self.emit(displayed(&self.venue.orders.entries[slot].order, true), cx);
    }

    /// Displays the next slice of a resting order whose current slice has traded.
    #[cold]
    pub(super) fn show_next(&mut self, market: Slot, slot: Slot, cx: &mut Context<'_>) {
        self.dequeue(market, slot);
        self.enqueue(market, slot, cx);
    }
}

/// Builds the event that reports an order's displayed quantity.
pub(super) fn displayed(order: &Order, queued: bool) -> EventBody {
    let (Order { id, account, market, open, .. }, shown) = (*order, order.shown());
    EventBody::OrderDisplayed(Box::new(OrderDisplayed { order: id, account, market, shown, open, queued }))
}

impl Venue {
    /// Removes quantity of a resting order from the book, hidden quantity first. Returns whether the hidden quantity
    /// changed, in which case the caller must emit [`displayed`].
    pub(super) fn reduce_in_book(&mut self, market: Slot, entry: &mut OrderEntry, by: Quantity) -> bool {
        let hidden = by.min(entry.order.hidden);
        entry.order.hidden.0 -= hidden.0;
        let side = self.markets[market].book.side_mut(entry.order.side);
        side.reduce(entry.level, Quantity(by.0 - hidden.0));
        side.reduce_hidden(entry.level, hidden);
        hidden > Quantity(0)
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, CancelOrder, EnterOrder, NewOrder, OrderRef, OrderTerm, ReplaceOrder};
    use crate::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FUNDS, ISSUER, limit};
    use crate::rejection::Rejection;
    use crate::types::{AccountId, OrderId, Price, Quantity, SelfTradePrevention, Side, TimeInForce};

    fn iceberg(account: AccountId, quantity: u64, price: u64, display: u64) -> Body {
        let order = limit(account, Side::Sell, quantity, price);
        Body::EnterOrder(Box::new(EnterOrder { order, terms: vec![OrderTerm::Display(Quantity(display))] }))
    }

    fn enter(exchange: &mut Exchange, body: Body) -> OrderId {
        let before = exchange.ledger.sequence();
        exchange.accept(body);
        OrderId(before.0 + 1)
    }

    /// Returns the price and displayed quantity of each sell, in matching order.
    fn asks(exchange: &Exchange) -> Vec<(u64, u64)> {
        let book = exchange.ledger.book(BOLT_USD).expect("the market exists");
        book.orders(Side::Sell).map(|order| (order.limit().expect("a limit price").0, order.shown().0)).collect()
    }

    #[test]
    fn next_slice_goes_to_the_back_of_the_queue() {
        let mut exchange = Exchange::new();
        enter(&mut exchange, iceberg(ANN, 25, 100, 10));
        exchange.enter(limit(ISSUER, Side::Sell, 4, 100));
        assert_eq!(asks(&exchange), [(100, 10), (100, 4)]);
        exchange.enter(limit(BOB, Side::Buy, 10, 100));
        assert_eq!(asks(&exchange), [(100, 4), (100, 10)], "the new slice is queued last");
        exchange.enter(limit(BOB, Side::Buy, 16, 100));
        assert_eq!(asks(&exchange), [(100, 3)]);
        assert_eq!(exchange.balance(ANN, BOLT), (FUNDS - 22, 3));
        exchange.enter(limit(BOB, Side::Buy, 3, 100));
        assert_eq!((asks(&exchange), exchange.balance(ANN, BOLT)), (Vec::new(), (FUNDS - 25, 0)));
    }

    #[test]
    fn fill_or_kill_counts_hidden_quantity() {
        let fok =
            |quantity| NewOrder { time_in_force: TimeInForce::FillOrKill, ..limit(BOB, Side::Buy, quantity, 101) };
        let book = || {
            let mut exchange = Exchange::new();
            enter(&mut exchange, iceberg(ANN, 25, 100, 10));
            exchange.enter(limit(ISSUER, Side::Sell, 4, 101));
            exchange
        };
        assert_eq!(book().expect_rejection(Body::NewOrder(fok(30))), Rejection::NotFillable);
        let mut exchange = book();
        exchange.enter(fok(29));
        assert_eq!(exchange.balance(BOB, BOLT).0, FUNDS + 29);
    }

    #[test]
    fn reductions_remove_hidden_quantity_first() {
        let mut exchange = Exchange::new();
        let order = enter(&mut exchange, iceberg(ANN, 25, 100, 10));
        exchange.enter(limit(ISSUER, Side::Sell, 4, 100));
        let to = |quantity| {
            let (order, quantity) = (OrderRef::OrderId(order), Quantity(quantity));
            Body::from(ReplaceOrder { account: ANN, order, quantity, price: None })
        };
        exchange.accept(to(12));
        assert_eq!(asks(&exchange), [(100, 10), (100, 4)]);
        exchange.accept(to(7));
        assert_eq!(asks(&exchange), [(100, 7), (100, 4)]);
        assert_eq!(exchange.expect_rejection(to(1_001)), Rejection::DisplayTooSmall);
        exchange.accept(to(30));
        assert_eq!(asks(&exchange), [(100, 4), (100, 10)], "an increase loses priority");
        let own = NewOrder { self_trade_prevention: SelfTradePrevention::Decrement, ..limit(ANN, Side::Buy, 27, 100) };
        exchange.enter(own);
        assert_eq!(asks(&exchange), [(100, 7)]);
        exchange.accept(Body::CancelOrder(CancelOrder { account: ANN, order: OrderRef::OrderId(order) }));
        assert_eq!((asks(&exchange), exchange.balance(ANN, BOLT).1), (Vec::new(), 0));
    }

    #[test]
    fn slices_are_whole_lots_and_not_too_many() {
        let mut exchange = Exchange::new();
        assert_eq!(exchange.expect_rejection(iceberg(ANN, 1_000, 100, 9)), Rejection::DisplayTooSmall);
        enter(&mut exchange, iceberg(ANN, 1_000, 100, 10));
        enter(&mut exchange, iceberg(ANN, 5, 101, 10));
        assert_eq!(asks(&exchange), [(100, 10), (101, 5)]);
        assert_eq!(exchange.ledger.book(BOLT_USD).expect("the market exists").best(Side::Sell), Some(Price(100)));
    }
}
