//! Matches an incoming order against the opposite side of the book, in price-time priority.

use super::hooks::VenueHooks;
use super::iceberg::displayed;
use super::markets::MarketEntry;
use super::orders::OrderEntry;
use super::quote_protection::QuoteFill;
use super::records::Order;
use crate::base::{Context, LedgerOf};
use crate::command::Pricing;
use crate::event::{EventBody, OrderReduced};
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CancelReason, Price, Quantity, SelfTradePrevention};

/// The match limit of one incoming order: the resting orders that it matches, plus the inventory lots that its trades
/// move, the purchase receipts that they record and the quotes that their protection cancels. All of its events form one
/// record, which must stay small enough to store and send.
pub(super) const MATCHES_MAX: u32 = 1 << 16;

impl<P: VenueHooks> LedgerOf<P> {
    /// Matches an accepted order that is not in the book, and cancels any remainder that may not rest. The caller must
    /// add any quantity that is still open to the book.
    pub(super) fn match_incoming(&mut self, market: Slot, taker: &mut OrderEntry, cx: &mut Context<'_>) {
        if self.venue.markets[market].collects() {
            return;
        }
        let mut matches = 0;
        let within_bands = self.venue.markets[market].price_range();
        while taker.order.open > Quantity(0) {
            let entry = &self.venue.markets[market];
            let resting = entry.book.side(taker.order.side.opposite());
            let Some((limit, slot)) = resting.first(|price| taker.order.accepts(price)) else { break };
            let Some(price) = self.price_within(&within_bands, &taker.order, limit) else {
                self.venue.matches += u64::from(matches);
                return self.handle_band_breach(market, taker, cx);
            };
            let maker = &self.venue.orders.entries[slot];
            // First check whether the orders would trade at all. An order whose budget cannot pay for one lot must not
            // trigger self-trade prevention.
            let quantity = fill_quantity(entry, &taker.order, price, maker.order.shown());
            if quantity == Quantity(0) {
                let reason = self.reason_without_budget(&taker.order);
                self.end_order(taker, reason, cx);
                break;
            }
            matches += 1;
            if matches > MATCHES_MAX {
                // The remainder cannot rest, because it would cross the book.
                self.end_order(taker, CancelReason::MatchLimit, cx);
                break;
            }
            if self.is_self_trade(&maker.order, &taker.order) {
                self.prevent_self_trade(market, taker, slot, cx);
                continue;
            }
            if price > limit
                && let Some(reason) = self.reason_against_sale(entry, &maker.order, price, quantity, cx)
            {
                self.cancel_resting(slot, reason, cx);
                continue;
            }
            let of_maker = QuoteFill::of(maker, price, quantity);
            matches += self.trade(market, taker, slot, quantity, price, cx);
            self.drop_reference_price(market);
            if let Some(fill) = of_maker {
                matches += self.protect_resting(market, fill, cx);
            }
            if let Some(fill) = QuoteFill::of(taker, price, quantity) {
                matches += self.protect_incoming(market, taker, fill, cx);
            }
        }
        self.venue.matches += u64::from(matches);
        if taker.order.open > Quantity(0) && !taker.order.rests() {
            let is_spent =
                matches!(taker.order.pricing, Pricing::MarketForBudget(all) if taker.order.budget_left(all) == 0);
            let reason = if is_spent { self.reason_without_budget(&taker.order) } else { CancelReason::NotFilled };
            self.end_order(taker, reason, cx);
        }
    }

    /// Returns the cancel reason for an order whose budget cannot pay for another lot.
    fn reason_without_budget(&self, order: &Order) -> CancelReason {
        match order.filled {
            _ if !self.has(Rule::BudgetSpent) => CancelReason::NotFilled,
            Quantity(0) => CancelReason::BudgetTooSmall,
            _ => CancelReason::BudgetSpent,
        }
    }

    /// Prevents a self-trade by reducing or cancelling the incoming order, the resting order, or both.
    fn prevent_self_trade(&mut self, market: Slot, taker: &mut OrderEntry, maker: Slot, cx: &mut Context<'_>) {
        match taker.order.self_trade_prevention {
            SelfTradePrevention::CancelNewest => self.end_order(taker, CancelReason::SelfTrade, cx),
            SelfTradePrevention::CancelOldest => self.cancel_resting(maker, CancelReason::SelfTrade, cx),
            SelfTradePrevention::CancelBoth => {
                self.cancel_resting(maker, CancelReason::SelfTrade, cx);
                self.end_order(taker, CancelReason::SelfTrade, cx);
            }
            SelfTradePrevention::Decrement => {
                let common = self.venue.orders.entries[maker].order.open.min(taker.order.open);
                self.prevent_resting(market, maker, common, cx);
                if common == taker.order.open {
                    self.end_order(taker, CancelReason::SelfTrade, cx);
                } else {
                    self.reduce_order(market, taker, common, cx);
                }
            }
        }
    }

    /// Reduces a resting order by `less` for self-trade prevention, and cancels it if nothing remains.
    pub(super) fn prevent_resting(&mut self, market: Slot, slot: Slot, less: Quantity, cx: &mut Context<'_>) {
        if less == self.venue.orders.entries[slot].order.open {
            self.cancel_resting(slot, CancelReason::SelfTrade, cx);
        } else if less > Quantity(0) {
            let mut entry = self.venue.orders.entries[slot];
            let hidden_changed = self.venue.reduce_in_book(market, &mut entry, less);
            self.reduce_order(market, &mut entry, less, cx);
            if hidden_changed {
                self.emit(displayed(&entry.order, false), cx);
            }
            self.touch(Table::Order, slot);
            self.venue.orders.entries[slot] = entry;
        }
    }

    fn reduce_order(&mut self, market: Slot, entry: &mut OrderEntry, by: Quantity, cx: &mut Context<'_>) {
        entry.order.open.0 -= by.0;
        if self.has(Rule::ReducedInTotal) {
            entry.order.quantity.0 -= by.0;
        }
        self.release_excess(market, entry, cx);
        let Order { id, account, market, open, .. } = entry.order;
        self.emit(EventBody::OrderReduced(OrderReduced { order: id, account, market, reduced: by, open }), cx);
    }

    /// Releases the part of an order's reservation that it no longer needs.
    pub(super) fn release_excess(&mut self, market: Slot, entry: &mut OrderEntry, cx: &mut Context<'_>) {
        let change = entry.order.recompute_reservation(&self.venue.markets[market]);
        if change != 0 {
            self.post(entry.reservation_slot, 0, change, cx);
        }
    }
}

/// Returns how much of the offered quantity the incoming order fills: up to its open quantity, or as many whole lots as
/// its budget covers, including fees.
pub(super) fn fill_quantity(entry: &MarketEntry, taker: &Order, price: Price, offered: Quantity) -> Quantity {
    let most = taker.open.min(offered);
    let Pricing::MarketForBudget(budget) = taker.pricing else {
        return most;
    };
    let left = i128::from(taker.budget_left(budget));
    let is_affordable = |quantity| {
        let notional = entry.cost(taker, price, quantity);
        notional.is_some_and(|notional| taker.cost_of(notional, quantity, entry) <= left)
    };
    if is_affordable(most) {
        return most;
    }
    // The cost rises with the quantity, so binary search for the largest affordable number of lots.
    let lot = entry.market.lot.0;
    let (mut affordable, mut too_many) = (0, most.0 / lot);
    while too_many - affordable > 1 {
        let middle = affordable + (too_many - affordable) / 2;
        if is_affordable(Quantity(middle * lot)) {
            affordable = middle;
        } else {
            too_many = middle;
        }
    }
    Quantity(affordable * lot)
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, NewOrder, Pricing};
    use crate::event::EventBody;
    use crate::fixture::{ANN, BOB, BOLT, BOLT_USD, Exchange, FUNDS, ISSUER, USD, limit};
    use crate::rejection::Rejection;
    use crate::types::{Amount, CancelReason, OrderId, Price, Quantity, SelfTradePrevention, Side, TimeInForce};

    fn budget(quantity: u64, budget: i64) -> NewOrder {
        let pricing = Pricing::MarketForBudget(Amount(budget));
        NewOrder { pricing, time_in_force: TimeInForce::ImmediateOrCancel, ..limit(BOB, Side::Buy, quantity, 1) }
    }

    fn trades(events: &[EventBody]) -> Vec<(OrderId, Price, Quantity)> {
        let trade = |event: &EventBody| match event {
            EventBody::Trade(trade) => Some((trade.maker, trade.price, trade.quantity)),
            _ => None,
        };
        events.iter().filter_map(trade).collect()
    }

    #[test]
    fn budget_buys_the_maximum_affordable_quantity_including_fees() {
        for (money, bought) in [(1_009, 9), (1_010, 10), (1_011, 10), (3_050, 29), (3_051, 30), (100, 0)] {
            let mut exchange = Exchange::with_fees(0, 10_000);
            exchange.enter(limit(ANN, Side::Sell, 20, 100));
            exchange.enter(limit(ANN, Side::Sell, 20, 102));
            exchange.enter(budget(1_000, money));
            let (base, _) = exchange.balance(BOB, BOLT);
            assert_eq!(base - FUNDS, bought, "for {money}");
            let (quote, reserved) = exchange.balance(BOB, USD);
            assert!(FUNDS - quote <= money && reserved == 0);
        }
    }

    #[test]
    fn insufficient_budget_does_not_trigger_self_trade_prevention() {
        let mut exchange = Exchange::new();
        let (own, _) = exchange.enter(limit(BOB, Side::Sell, 5, 100));
        let order = |money| NewOrder { self_trade_prevention: SelfTradePrevention::CancelBoth, ..budget(5, money) };
        exchange.enter(order(99));
        assert!(exchange.ledger.order(own).is_some());
        exchange.enter(order(100));
        assert!(exchange.ledger.order(own).is_none());
    }

    #[test]
    fn budget_order_is_capped_by_its_quantity() {
        let mut exchange = Exchange::new();
        exchange.enter(limit(ANN, Side::Sell, 20, 100));
        let (_, events) = exchange.enter(budget(3, 100_000));
        assert_eq!(events.len(), 1, "one trade and no cancellation");
        assert_eq!(exchange.balance(BOB, USD), (FUNDS - 300, 0));
    }

    #[test]
    fn matches_per_order_are_limited() {
        let sweep = |time_in_force| {
            let mut exchange = Exchange::new();
            let pair = [ANN, ISSUER].map(|account| Body::NewOrder(limit(account, Side::Sell, 1, 1)));
            exchange.propose(false, vec![pair; super::MATCHES_MAX as usize / 2].concat());
            exchange.enter(limit(ANN, Side::Sell, 1, 1));
            let order = limit(BOB, Side::Buy, u64::from(super::MATCHES_MAX) + 1, 1);
            let record = exchange.send(Body::NewOrder(NewOrder { time_in_force, ..order }));
            (exchange, record)
        };
        let (exchange, record) = sweep(TimeInForce::GoodTillCancel);
        let bodies: Vec<_> = record.events.iter().map(|event| event.body.clone()).collect();
        assert_eq!(trades(&bodies).len(), super::MATCHES_MAX as usize);
        let Some(EventBody::OrderCancelled(end)) = bodies.last() else { panic!("{:?}", bodies.last()) };
        assert_eq!((end.open, end.reason), (Quantity(1), CancelReason::MatchLimit));
        assert_eq!(exchange.balance(BOB, USD).1, 0);
        exchange.ledger.check_invariants().expect("the invariants hold");

        let (_, record) = sweep(TimeInForce::FillOrKill);
        assert_eq!(
            record.events.last().map(|event| event.body.clone()),
            Some(EventBody::Rejected(Rejection::NotFillable.into()))
        );
    }

    #[test]
    fn orders_match_in_price_time_priority() {
        let mut exchange = Exchange::new();
        let entered = [(102, 5), (101, 5), (101, 7), (103, 5)]
            .map(|(price, quantity)| exchange.enter(limit(ANN, Side::Sell, quantity, price)).0);
        let (_, events) = exchange.enter(limit(BOB, Side::Buy, 15, 102));
        let expected = [
            (entered[1], Price(101), Quantity(5)),
            (entered[2], Price(101), Quantity(7)),
            (entered[0], Price(102), Quantity(3)),
        ];
        assert_eq!(trades(&events), expected);
        let levels: Vec<_> = exchange.ledger.book(BOLT_USD).expect("the market exists").levels(Side::Sell).collect();
        assert_eq!(
            levels.iter().map(|level| (level.price.0, level.quantity.0)).collect::<Vec<_>>(),
            [(102, 2), (103, 5)]
        );
    }

    #[test]
    fn fill_or_kill_counts_only_reachable_quantity() {
        let fok = |quantity, prevention| NewOrder {
            time_in_force: TimeInForce::FillOrKill,
            self_trade_prevention: prevention,
            ..limit(BOB, Side::Buy, quantity, 105)
        };
        // Three resting orders of 5 units each, from Ann, then Bob, then Ann.
        let book = || {
            let mut exchange = Exchange::new();
            for (account, price) in [(ANN, 100), (BOB, 101), (ANN, 102)] {
                exchange.enter(limit(account, Side::Sell, 5, price));
            }
            exchange
        };
        for prevention in SelfTradePrevention::ALL.iter().copied() {
            let reachable = if prevention == SelfTradePrevention::CancelOldest { 10 } else { 5 };
            let (_, events) = book().enter(fok(reachable, prevention));
            assert_eq!(trades(&events).iter().map(|(_, _, quantity)| quantity.0).sum::<u64>(), reachable);
            let mut exchange = book();
            let more = Body::NewOrder(fok(reachable + 1, prevention));
            assert_eq!(exchange.expect_rejection(more), Rejection::NotFillable, "{prevention:?}");
        }
    }

    #[test]
    fn fill_or_kill_budget_must_cover_the_full_quantity() {
        for (money, is_filled) in [(1_525, false), (1_526, true)] {
            let mut exchange = Exchange::with_fees(0, 10_000);
            exchange.enter(limit(ANN, Side::Sell, 10, 100));
            exchange.enter(limit(ANN, Side::Sell, 10, 102));
            let order = NewOrder { time_in_force: TimeInForce::FillOrKill, ..budget(15, money) };
            // The fills cost 1,000 + 510, and the fee of 15.1 is rounded up to 16.
            let record = exchange.send(Body::NewOrder(order));
            assert_eq!(!matches!(record.events[0].body, EventBody::Rejected(_)), is_filled);
        }
    }
}
