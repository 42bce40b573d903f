//! A market's book as a projection of the journal: a snapshot at a sequence, updated by each later record. This module
//! does no I/O; the streams feed it.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use counterfoil_core::command::OrderTerms;
use counterfoil_core::event::{EventBody, ExecType, OrderTriggered, RecordView};
use counterfoil_core::ledger::records::Order;
use counterfoil_core::trading::BookLevel;
use counterfoil_core::types::{AccountId, MarketId, OrderId, Phase, Price, Quantity, Sequence, Side, Timestamp};

/// A resting order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RestingOrder {
    /// The owning account.
    pub account: AccountId,
    /// The order side.
    pub side: Side,
    /// The limit price.
    pub price: Price,
    /// The displayed open quantity.
    pub open: Quantity,
    /// The hidden open quantity.
    hidden: Quantity,
    /// The time priority at the order's price: the event that last moved the order to the back of the queue.
    pub priority: Sequence,
}

/// The state of an order after a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OrderChange {
    /// The order id.
    pub order: OrderId,
    /// The order's new state. An open quantity of zero means that it has left the book.
    pub now: RestingOrder,
    /// The order moved to the back of the queue at its price.
    pub requeued: bool,
}

/// The changes that one record made to the book.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BookChange {
    /// The record's last event.
    pub sequence: Sequence,
    /// The record's time.
    pub time: Timestamp,
    /// The changed orders, each listed once. Newly queued orders come last, in queue order.
    pub orders: Vec<OrderChange>,
    /// The new state of each changed level. A quantity of zero means that the level was removed.
    pub levels: Vec<(Side, BookLevel)>,
    /// The market's last price, if the record has a trade or cancels one. Zero if no trade remains.
    pub last_price: Option<Price>,
    /// The phase, if it changed.
    pub phase: Option<Phase>,
}

/// The totals of one price level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Level {
    quantity: u64,
    orders: u32,
}

/// One market's book.
#[derive(Debug, Clone)]
pub struct BookProjection {
    market: MarketId,
    orders: HashMap<OrderId, RestingOrder>,
    bids: BTreeMap<Price, Level>,
    asks: BTreeMap<Price, Level>,
    /// The orders that the current record has touched, in order of first change.
    touched: Vec<TouchedOrder>,
    /// Each order's index in `touched`. A mass cancel can touch too many orders for a linear search.
    touched_at: HashMap<OrderId, usize>,
}

/// An order that the current record has touched.
#[derive(Debug, Clone, Copy)]
struct TouchedOrder {
    order: OrderId,
    /// The order's state before the record, or `None` if it was not in the book.
    before: Option<RestingOrder>,
    /// The order was requeued.
    requeued: bool,
}

impl BookProjection {
    /// Builds the book from a snapshot of its orders.
    #[must_use]
    pub fn new(market: MarketId, orders: impl IntoIterator<Item = (OrderId, RestingOrder)>) -> Self {
        let mut book = Self {
            market,
            orders: HashMap::new(),
            bids: BTreeMap::new(),
            asks: BTreeMap::new(),
            touched: Vec::new(),
            touched_at: HashMap::new(),
        };
        for (id, resting) in orders {
            if let Some(existing) = book.orders.insert(id, resting) {
                book.take_from_level(&existing);
            }
            book.add_to_level(&resting);
        }
        book
    }

    /// Returns the number of resting orders.
    #[must_use]
    pub fn order_count(&self) -> usize {
        self.orders.len()
    }

    /// Returns the orders of one side in matching priority.
    #[must_use]
    pub fn queue(&self, side: Side) -> Vec<(OrderId, RestingOrder)> {
        let of_side = self.orders.iter().filter(|(_, resting)| resting.side == side);
        let mut queue: Vec<(OrderId, RestingOrder)> = of_side.map(|(id, resting)| (*id, *resting)).collect();
        match side {
            Side::Buy => queue.sort_unstable_by_key(|(_, it)| (std::cmp::Reverse(it.price), it.priority)),
            Side::Sell => queue.sort_unstable_by_key(|(_, it)| (it.price, it.priority)),
        }
        queue
    }

    /// Returns the levels of one side, best first.
    pub fn levels(&self, side: Side) -> Box<dyn Iterator<Item = BookLevel> + '_> {
        let read = |(price, level): (&Price, &Level)| BookLevel {
            price: *price,
            quantity: Quantity(level.quantity),
            orders: level.orders,
        };
        match side {
            Side::Buy => Box::new(self.bids.iter().rev().map(read)),
            Side::Sell => Box::new(self.asks.iter().map(read)),
        }
    }

    /// Applies the next record and returns its changes, or `None` if it does not affect this book. Events carry an
    /// order's resulting state, so it is safe to apply a record that some orders already reflect, provided that all
    /// later records are applied too.
    pub fn take(&mut self, record: RecordView<'_>) -> Option<BookChange> {
        let mut last_price = None;
        let mut phase = None;
        for (sequence, body, _) in record.events() {
            match body {
                EventBody::OrderAccepted(accepted) if accepted.order.market == self.market => {
                    let order = Order::entered(sequence, accepted.id, &accepted.order);
                    let before = self.orders.insert(order.id, RestingOrder::of(&order));
                    self.touch(order.id, before);
                }
                // The order is waiting for its trigger and must stay hidden.
                EventBody::OrderTermsSet(set) if set.market == self.market && OrderTerms::of(&set.terms).waits() => {
                    self.set_open(set.order, Quantity(0));
                }
                EventBody::OrderTriggered(it) if it.market == self.market => {
                    let OrderTriggered { order, account, side, price, open, .. } = **it;
                    let resting = RestingOrder { account, side, price, open, hidden: Quantity(0), priority: sequence };
                    let before = self.orders.insert(order, resting);
                    self.touch(order, before);
                    // If the order was already in the book, its stop leg was triggered, and it loses its queue
                    // position.
                    if before.is_some() {
                        self.requeue(order, sequence);
                    }
                }
                EventBody::OrderDisplayed(it) if it.market == self.market => {
                    if let Some(resting) = self.orders.get_mut(&it.order) {
                        resting.hidden = Quantity(it.open.0 - it.shown.0);
                    }
                    self.set_open(it.order, it.open);
                    if it.queued {
                        self.requeue(it.order, sequence);
                    }
                }
                EventBody::Trade(trade) if trade.market == self.market => last_price = Some(trade.price),
                EventBody::TradeCancelled(it) if it.trade.terms.market == self.market && it.trade.is_from_book() => {
                    last_price = Some(it.last_price.unwrap_or_default());
                }
                EventBody::MarketPhaseSet(set) if set.market == self.market => phase = Some(set.phase),
                _ => {}
            }
            let market = self.market;
            for execution in body.executions().filter(|execution| execution.market == market) {
                self.set_open(execution.order, execution.open);
                if let ExecType::Replaced { price, priority_kept, .. } = execution.exec {
                    if let Some(resting) = self.orders.get_mut(&execution.order) {
                        resting.price = price;
                    }
                    if !priority_kept {
                        self.requeue(execution.order, sequence);
                    }
                }
            }
        }
        self.settle(record, last_price, phase)
    }

    /// Moves an order to the back of the queue at its price.
    fn requeue(&mut self, order: OrderId, sequence: Sequence) {
        let Some(resting) = self.orders.get_mut(&order) else { return };
        resting.priority = sequence;
        if let Some(touched) = self.touched_at.get(&order).and_then(|at| self.touched.get_mut(*at)) {
            touched.requeued = true;
        }
    }

    /// Updates an order from its total open quantity. The hidden quantity is tracked separately.
    fn set_open(&mut self, id: OrderId, open: Quantity) {
        let Some(resting) = self.orders.get_mut(&id) else { return };
        let before = *resting;
        // An open order always displays something. During a replay, the hidden quantity may come from a later record,
        // and exceed this open quantity; that record then corrects the display.
        resting.open = Quantity(open.0.saturating_sub(resting.hidden.0).max(open.0.min(1)));
        self.touch(id, Some(before));
    }

    /// Saves an order's previous state the first time that the current record touches it.
    fn touch(&mut self, order: OrderId, before: Option<RestingOrder>) {
        self.touched_at.entry(order).or_insert_with(|| {
            self.touched.push(TouchedOrder { order, before, requeued: false });
            self.touched.len() - 1
        });
    }

    /// Converts the touched orders into order changes and level changes.
    fn settle(
        &mut self,
        record: RecordView<'_>,
        last_price: Option<Price>,
        phase: Option<Phase>,
    ) -> Option<BookChange> {
        let mut orders = Vec::with_capacity(self.touched.len());
        let mut levels = BTreeSet::new();
        // Drop the map instead of clearing it: a cleared map keeps its capacity, and clearing a large map per record is
        // slow.
        drop(std::mem::take(&mut self.touched_at));
        for TouchedOrder { order: id, before, requeued } in std::mem::take(&mut self.touched) {
            let Some(now) = self.orders.get(&id).copied() else { continue };
            if let Some(before) = &before {
                self.take_from_level(before);
                levels.insert((before.side, before.price));
            }
            if now.open > Quantity(0) {
                self.add_to_level(&now);
                levels.insert((now.side, now.price));
            } else {
                self.orders.remove(&id);
            }
            if before.is_some() || now.open > Quantity(0) {
                let queued = (requeued || before.is_none()).then_some(now.priority);
                orders.push((queued, OrderChange { order: id, now, requeued }));
            }
        }
        // List newly queued orders by priority, so that clients append them in queue order.
        orders.sort_by_key(|(queued, _)| *queued);
        let orders: Vec<OrderChange> = orders.into_iter().map(|(_, change)| change).collect();
        if orders.is_empty() && last_price.is_none() && phase.is_none() {
            return None;
        }
        let levels = levels.into_iter().map(|(side, price)| (side, self.level(side, price))).collect();
        Some(BookChange {
            sequence: record.last_sequence(),
            time: record.stamp.time,
            orders,
            levels,
            last_price,
            phase,
        })
    }

    fn side_mut(&mut self, side: Side) -> &mut BTreeMap<Price, Level> {
        match side {
            Side::Buy => &mut self.bids,
            Side::Sell => &mut self.asks,
        }
    }

    fn level(&self, side: Side, price: Price) -> BookLevel {
        let levels = match side {
            Side::Buy => &self.bids,
            Side::Sell => &self.asks,
        };
        let level = levels.get(&price).copied().unwrap_or_default();
        BookLevel { price, quantity: Quantity(level.quantity), orders: level.orders }
    }

    fn add_to_level(&mut self, resting: &RestingOrder) {
        let level = self.side_mut(resting.side).entry(resting.price).or_default();
        level.quantity += resting.open.0;
        level.orders += 1;
    }

    fn take_from_level(&mut self, resting: &RestingOrder) {
        let levels = self.side_mut(resting.side);
        if let Some(level) = levels.get_mut(&resting.price) {
            level.quantity -= resting.open.0;
            level.orders -= 1;
            if level.orders == 0 {
                levels.remove(&resting.price);
            }
        }
    }
}

impl RestingOrder {
    /// Converts an open order of the ledger's book.
    #[must_use]
    pub fn of(order: &Order) -> Self {
        let price = order.limit().unwrap_or_default();
        let Order { account, side, hidden, priority, .. } = *order;
        Self { account, side, price, open: order.shown(), hidden, priority }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use counterfoil_core::Ledger;
    use counterfoil_core::command::{
        AmendOrder, Body, CancelOrder, EnterOrder, MassCancel, NewOrder, OrderRef, OrderTerm, Pricing, ReplaceOrder,
        SetMarketPhase,
    };
    use counterfoil_core::event::{Event, OrderCancelled, Record};
    use counterfoil_core::fixture::{ANN, BOB, BOLT_USD, Exchange};
    use counterfoil_core::types::{CancelReason, LogIndex, SelfTradePrevention, Stamp, Term, TimeInForce};

    /// A book as a client maintains it, from only the snapshot and the changes.
    #[derive(Debug, Default, PartialEq, Eq)]
    struct ClientBook(BTreeMap<(u8, Price), Vec<(OrderId, Quantity)>>);

    impl ClientBook {
        fn of(ledger: &Ledger) -> Self {
            let mut book = Self::default();
            for order in ledger.market_orders(BOLT_USD) {
                let resting = RestingOrder::of(order);
                book.0.entry((resting.side.number(), resting.price)).or_default().push((order.id, resting.open));
            }
            book
        }

        fn take(&mut self, change: &OrderChange) {
            let level_key = (change.now.side.number(), change.now.price);
            let queue = self.0.entry(level_key).or_default();
            match queue.iter_mut().find(|(id, _)| *id == change.order) {
                Some(order) if !change.requeued && change.now.open > Quantity(0) => order.1 = change.now.open,
                _ => {
                    self.0.values_mut().for_each(|queue| queue.retain(|(id, _)| *id != change.order));
                    if change.now.open > Quantity(0) {
                        self.0.entry(level_key).or_default().push((change.order, change.now.open));
                    }
                }
            }
            self.0.retain(|_, queue| !queue.is_empty());
        }
    }

    fn new_order() -> impl Strategy<Value = Body> {
        let owner = prop_oneof![Just(ANN), Just(BOB)];
        let side = prop_oneof![Just(Side::Buy), Just(Side::Sell)];
        let pricing = prop_oneof![
            8 => (95_u64..106).prop_map(|price| Pricing::Limit(Price(price))),
            1 => (95_u64..106).prop_map(|price| Pricing::MarketToPrice(Price(price))),
        ];
        let prevention = proptest::sample::select(SelfTradePrevention::ALL);
        let stop = proptest::option::weighted(0.2, (95_u64..106).prop_map(|stop| OrderTerm::Stop(Price(stop))));
        let display = proptest::option::weighted(0.2, (1_u64..6).prop_map(|shown| OrderTerm::Display(Quantity(shown))));
        let leg = proptest::option::of(pricing.clone().prop_map(OrderTerm::StopLeg));
        (owner, side, 1_u64..20, pricing, any::<bool>(), prevention, (stop, display, leg)).prop_map(
            |(account, side, quantity, pricing, immediate, self_trade_prevention, (stop, display, leg))| {
                let rests = matches!(pricing, Pricing::Limit(_)) && !immediate;
                let time_in_force = if rests { TimeInForce::GoodTillCancel } else { TimeInForce::ImmediateOrCancel };
                let order = NewOrder::limit(account, BOLT_USD, side, Quantity(quantity), Price(0));
                let order = NewOrder { pricing, time_in_force, self_trade_prevention, ..order };
                let terms: Vec<OrderTerm> =
                    stop.into_iter().chain(display).chain(stop.and(leg).filter(|_| rests)).collect();
                if terms.is_empty() {
                    return Body::NewOrder(order);
                }
                Body::EnterOrder(Box::new(EnterOrder { order, terms }))
            },
        )
    }

    /// Generates a command that may change the book, and an index that selects an open order for it.
    fn step() -> impl Strategy<Value = (Body, usize)> {
        let owner = || prop_oneof![Just(ANN), Just(BOB)];
        let order = OrderRef::OrderId(OrderId(0));
        let replace = (1_u64..30, proptest::option::of(95_u64..106)).prop_map(move |(quantity, price)| {
            let (quantity, price) = (Quantity(quantity), price.map(Price));
            Body::from(ReplaceOrder { account: ANN, order, quantity, price })
        });
        let body = prop_oneof![
            12 => new_order(),
            4 => replace,
            3 => Just(Body::CancelOrder(CancelOrder { account: ANN, order })),
            1 => owner().prop_map(|account| Body::MassCancel(MassCancel { account, market: None, side: None })),
            1 => Just(Body::SetMarketPhase(SetMarketPhase { market: BOLT_USD, phase: Phase::Continuous })),
        ];
        (body, any::<prop::sample::Index>()).prop_map(|(body, nth)| (body, nth.index(1_000)))
    }

    /// Points a replace or cancel command at one of the open orders.
    fn target_open_order(ledger: &Ledger, body: Body, nth: usize) -> Body {
        let open: Vec<(OrderId, AccountId)> =
            ledger.market_orders(BOLT_USD).map(|order| (order.id, order.account)).collect();
        let Some((id, owner)) = (!open.is_empty()).then(|| open[nth % open.len()]) else { return body };
        let order = OrderRef::OrderId(id);
        match body {
            Body::AmendOrder(amend) => Body::AmendOrder(AmendOrder { account: owner, order, ..amend }),
            Body::CancelOrder(_) => Body::CancelOrder(CancelOrder { account: owner, order }),
            other => other,
        }
    }

    fn levels_of(ledger: &Ledger, side: Side) -> Vec<BookLevel> {
        ledger.book(BOLT_USD).expect("the market exists").levels(side).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(200))]
        #[test]
        fn snapshot_plus_changes_equals_the_book(
            before in prop::collection::vec(step(), 0..30),
            after in prop::collection::vec(step(), 1..60),
        ) {
            let mut exchange = Exchange::new();
            for (body, nth) in before {
                let body = target_open_order(&exchange.ledger, body, nth);
                exchange.send(body);
            }
            let snapshot = exchange.ledger.market_orders(BOLT_USD).map(|order| (order.id, RestingOrder::of(order)));
            let mut book = BookProjection::new(BOLT_USD, snapshot);
            let mut client = ClientBook::of(&exchange.ledger);
            for (body, nth) in after {
                let body = target_open_order(&exchange.ledger, body, nth);
                let record = exchange.send(body);
                let mut changed = Vec::new();
                if let Some(change) = book.take(record.view()) {
                    prop_assert_eq!(change.sequence, record.view().last_sequence());
                    change.orders.iter().for_each(|order| client.take(order));
                    changed = change.levels;
                }
                prop_assert_eq!(&client, &ClientBook::of(&exchange.ledger));
                for side in [Side::Buy, Side::Sell] {
                    let live = levels_of(&exchange.ledger, side);
                    prop_assert_eq!(&book.levels(side).collect::<Vec<_>>(), &live);
                    for (_, level) in changed.iter().filter(|(of, _)| *of == side) {
                        let now = live.iter().find(|live| live.price == level.price);
                        prop_assert_eq!(now.map_or(Quantity(0), |now| now.quantity), level.quantity);
                    }
                }
            }
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(200))]
        #[test]
        fn chunked_snapshot_plus_replay_equals_the_book(
            before in prop::collection::vec(step(), 0..30),
            between in prop::collection::vec(step(), 1..30),
            share in 0_u32..=100,
        ) {
            let mut exchange = Exchange::new();
            let send = |exchange: &mut Exchange, (body, nth): (Body, usize)| {
                let body = target_open_order(&exchange.ledger, body, nth);
                exchange.send(body)
            };
            before.into_iter().for_each(|step| drop(send(&mut exchange, step)));
            let taken = |exchange: &Exchange, slot_range: std::ops::Range<u32>| {
                let orders = exchange.ledger.market_orders_in(BOLT_USD, slot_range);
                orders.map(|order| (order.id, RestingOrder::of(order))).collect::<Vec<_>>()
            };
            let cut = exchange.ledger.order_slot_count() * share / 100;
            let mut orders = taken(&exchange, 0..cut);
            let records: Vec<_> = between.into_iter().map(|step| send(&mut exchange, step)).collect();
            orders.extend(taken(&exchange, cut..exchange.ledger.order_slot_count()));
            let mut book = BookProjection::new(BOLT_USD, orders);
            records.iter().for_each(|record| drop(book.take(record.view())));
            for side in [Side::Buy, Side::Sell] {
                let live = exchange.ledger.book(BOLT_USD).expect("the market exists").orders(side);
                prop_assert_eq!(book.queue(side), live.map(|order| (order.id, RestingOrder::of(order))).collect::<Vec<_>>());
                prop_assert_eq!(&book.levels(side).collect::<Vec<_>>(), &levels_of(&exchange.ledger, side));
            }
        }
    }

    #[test]
    fn replay_keeps_an_iceberg_whose_snapshot_hides_more_than_it_had_open() {
        let mut exchange = Exchange::new();
        let order = NewOrder::limit(ANN, BOLT_USD, Side::Sell, Quantity(1), Price(95));
        let enter = EnterOrder { order, terms: vec![OrderTerm::Display(Quantity(1))] };
        let order = OrderRef::OrderId(OrderId(exchange.send(Body::EnterOrder(Box::new(enter))).sequence.0));
        let replace = |quantity| ReplaceOrder { account: ANN, order, quantity: Quantity(quantity), price: None };
        let records = [1, 2].map(|quantity| exchange.send(replace(quantity).into()));
        let snapshot = exchange.ledger.market_orders(BOLT_USD).map(|order| (order.id, RestingOrder::of(order)));
        let snapshot: Vec<_> = snapshot.collect();
        let mut book = BookProjection::new(BOLT_USD, snapshot.clone());
        records.iter().for_each(|record| drop(book.take(record.view())));
        assert_eq!(book.queue(Side::Sell), snapshot);
    }

    /// One record can end all of an account's orders. A linear search for each of them would take hours.
    #[test]
    fn large_mass_cancel_is_applied_quickly() {
        const ORDERS: u64 = 300_000;
        let resting = |id: u64| RestingOrder {
            account: ANN,
            side: Side::Buy,
            price: Price(id),
            open: Quantity(1),
            hidden: Quantity(0),
            priority: Sequence(id),
        };
        let mut book = BookProjection::new(BOLT_USD, (1..=ORDERS).map(|id| (OrderId(id), resting(id))));
        let events = (1..=ORDERS).map(|id| {
            let (order, reason) = (OrderId(id), CancelReason::MassCancel);
            let cancelled = OrderCancelled { order, account: ANN, market: BOLT_USD, open: Quantity(1), reason };
            Event { body: EventBody::OrderCancelled(cancelled), postings_end: 0 }
        });
        let stamp = Stamp { term: Term(1), index: LogIndex(1), time: Timestamp(1) };
        let sequence = Sequence(ORDERS + 1);
        let record = Record { sequence, stamp, origin: None, events: events.collect(), postings: Vec::new() };
        let change = book.take(record.view()).expect("the record changes the book");
        assert_eq!((change.orders.len() as u64, change.levels.len() as u64), (ORDERS, ORDERS));
        assert!(book.levels(Side::Buy).next().is_none());
        for id in [1, ORDERS / 2, ORDERS] {
            let (body, postings) = record.view().event(Sequence(ORDERS + id)).expect("the event is in the record");
            assert!(matches!(body, EventBody::OrderCancelled(it) if it.order == OrderId(id)) && postings.is_empty());
        }
        assert_eq!(record.view().event(Sequence(2 * ORDERS + 1)), None);
    }

    #[test]
    fn another_market_changes_nothing() {
        let mut exchange = Exchange::new();
        let mut book = BookProjection::new(MarketId(77), []);
        let order = Body::NewOrder(NewOrder::limit(ANN, BOLT_USD, Side::Buy, Quantity(5), Price(100)));
        assert_eq!(book.take(exchange.send(order).view()), None);
    }
}
