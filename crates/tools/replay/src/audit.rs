//! Checks the ledger's invariants record by record during a replay with random orders, independently of the ledger's
//! code.
//!
//! - The postings of an event sum to zero per asset, and each posting's resulting balance follows from the previous
//!   posting of that balance.
//! - An account reserves exactly what its open orders could cost. The market has no fees.
//! - A trade is within the limit prices of both orders and reduces both by its quantity.
//! - An iceberg order displays no more than its display quantity.
//! - The book is never crossed outside an auction.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use serde::Serialize;

use super::book::{Book, side_of};
use super::stage::Stage;
use api::event::Body;
use counterfoil_client::api;
use counterfoil_core::types::Side;

/// The counts and the result of an audit.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Findings {
    /// The number of records checked.
    pub records: u64,
    /// The number of trades.
    pub trades: u64,
    /// The number of orders with a stop price or a trailing offset.
    pub stops: u64,
    /// The number of stop orders that were triggered.
    pub stops_triggered: u64,
    /// The number of iceberg orders.
    pub icebergs: u64,
    /// The number of iceberg slices that entered the book.
    pub slices: u64,
    /// The number of orders whose remainder a price band cancelled.
    pub band_cancels: u64,
    /// The number of auctions that a price band triggered.
    pub auctions: u64,
    /// The first violated invariant, with its sequence.
    pub broken: Option<String>,
}

/// An open order, which may be in the book or waiting for its trigger.
#[derive(Debug, Clone, Copy)]
struct Order {
    account_id: u64,
    side: Side,
    price: u64,
    /// The price of the order's stop leg, or 0 if it has none.
    leg_price: u64,
    /// The display quantity of an iceberg order, or 0 for other orders.
    display: u64,
    open: u64,
}

impl Order {
    fn cost(&self) -> i128 {
        let each = if self.side == Side::Buy { self.price.max(self.leg_price) } else { 1 };
        i128::from(each).saturating_mul(self.open.into())
    }

    fn accepts(&self, price: u64) -> bool {
        if self.side == Side::Buy { price <= self.price } else { price >= self.price }
    }
}

/// An account's balance in one asset.
#[derive(Debug, Clone, Copy, Default)]
struct Balance {
    /// The last posting.
    last: Option<api::Posting>,
    /// The maximum cost of the account's open orders in this asset.
    cost: i128,
}

/// An auditor for the records of one market.
#[derive(Debug)]
pub struct Audit {
    stage: Stage,
    orders: HashMap<u64, Order>,
    balances: BTreeMap<(u64, u32), Balance>,
    collects: bool,
    /// The sequence of the current event.
    sequence: u64,
    /// The findings so far.
    pub findings: Findings,
}

impl Audit {
    pub(super) fn new(stage: &Stage) -> Self {
        let (orders, balances, findings) = Default::default();
        Self { stage: stage.clone(), orders, balances, collects: false, sequence: 0, findings }
    }

    /// Checks a record. `book` is the order book after that record.
    pub(super) fn follow(&mut self, record: &api::Record, book: &Book) {
        self.findings.records += 1;
        for event in &record.events {
            self.sequence = event.sequence;
            self.post(&event.postings);
            if let Some(body) = &event.body {
                self.take(body);
            }
        }
        let is_exact = |it: &Balance| i128::from(it.last.unwrap_or_default().reserved) == it.cost;
        self.expect(self.balances.values().all(is_exact), "an account does not hold what its open orders could cost");
        self.expect(self.collects || !book.is_crossed(), "the book is crossed outside of an auction");
    }

    /// Returns the accounts that appeared in the records.
    pub(super) fn account_ids(&self) -> BTreeSet<u64> {
        self.balances.keys().map(|(account_id, _)| *account_id).collect()
    }

    /// Compares a queried balance with the last posting in the records.
    pub(super) fn compare(&mut self, balance: &api::Balance) {
        let last = self.balances.get(&(balance.account_id, balance.asset_id)).and_then(|it| it.last);
        let is_equal = last.is_none_or(|last| (last.posted, last.reserved) == (balance.posted, balance.reserved));
        self.expect(is_equal, "a queried balance differs from its last posting");
    }

    fn expect(&mut self, holds: bool, otherwise: &str) {
        if !holds && self.findings.broken.is_none() {
            self.findings.broken = Some(format!("at sequence {}: {otherwise}", self.sequence));
        }
    }

    fn post(&mut self, postings: &[api::Posting]) {
        let mut sums = BTreeMap::<u32, i128>::new();
        for posting in postings {
            *sums.entry(posting.asset_id).or_default() += i128::from(posting.amount);
            let before =
                self.balances.entry((posting.account_id, posting.asset_id)).or_default().last.replace(*posting);
            let follows = before.is_none_or(|before| {
                (before.posted.checked_add(posting.amount), before.reserved.checked_add(posting.hold))
                    == (Some(posting.posted), Some(posting.reserved))
                    && before.number.checked_add(1) == Some(posting.number)
            });
            self.expect(follows, "a posting does not continue from the previous one");
        }
        self.expect(sums.values().all(|sum| *sum == 0), "the postings of an event do not sum to zero");
    }

    fn take(&mut self, body: &Body) {
        match body {
            Body::OrderAccepted(accepted) => self.accept(&accepted.order.unwrap_or_default()),
            Body::OrderTermsSet(terms) => {
                self.findings.stops += u64::from(terms.stop_price > 0 || terms.trail > 0 || terms.trail_rate > 0);
                self.findings.icebergs += u64::from(terms.display_quantity > 0);
                let (leg_price, display) = (terms.stop_limit_price.max(terms.stop_worst_price), terms.display_quantity);
                self.change(terms.order_id, |order| Order { leg_price, display, ..order });
            }
            Body::OrderTriggered(it) => {
                self.findings.stops_triggered += 1;
                let before = self.change(it.order_id, |order| Order { price: it.price, leg_price: 0, ..order });
                self.expect(
                    before.is_some_and(|order| order.open == it.open),
                    "a triggered stop has a different quantity",
                );
            }
            Body::OrderDisplayed(it) => {
                self.findings.slices += u64::from(it.queued);
                let is_slice = |order: &Order| order.open == it.open && it.shown <= order.display;
                self.expect(
                    self.orders.get(&it.order_id).is_some_and(is_slice),
                    "an iceberg order shows too much, has the wrong open quantity, or is not open",
                );
            }
            Body::Trade(trade) => self.trade(trade),
            Body::OrderReplaced(it) => {
                self.change(it.order_id, |order| Order { price: it.limit_price, open: it.open, ..order });
            }
            Body::OrderReduced(it) => self.take_off(it.order_id, it.reduced, it.open),
            Body::OrderCancelled(it) => {
                self.findings.band_cancels += u64::from(it.reason() == api::CancelReason::PriceBand);
                self.take_off(it.order_id, it.open, 0);
            }
            Body::MarketPhaseSet(set) => self.collects = set.phase() != api::Phase::Continuous,
            Body::AuctionCalled(_) => self.findings.auctions += 1,
            _ => {}
        }
    }

    fn accept(&mut self, new: &api::NewOrder) {
        use api::new_order::Pricing;
        let price = match new.pricing {
            Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) => price,
            _ => 0,
        };
        let (account_id, side) = (new.account_id, side_of(new.side));
        self.orders.insert(self.sequence, Order { account_id, side, price, leg_price: 0, display: 0, open: 0 });
        self.change(self.sequence, |order| Order { open: new.quantity, ..order });
    }

    fn trade(&mut self, trade: &api::Trade) {
        self.findings.trades += 1;
        self.expect(trade.maker_account_id != trade.taker_account_id, "an account trades with itself");
        for (order_id, open) in [(trade.maker_order_id, trade.maker_open), (trade.taker_order_id, trade.taker_open)] {
            let accepts = self.orders.get(&order_id).is_some_and(|order| order.accepts(trade.price));
            self.expect(accepts, "an order trades beyond its price limit, or is not open");
            self.take_off(order_id, trade.quantity, open);
        }
    }

    /// Reduces an order by `quantity`, and checks that the remainder equals the `open` quantity in the event.
    fn take_off(&mut self, order_id: u64, quantity: u64, open: u64) {
        let before = self.change(order_id, |order| Order { open, ..order });
        let left = before.and_then(|order| order.open.checked_sub(quantity));
        self.expect(left == Some(open), "an order's quantities do not add up");
    }

    /// Changes an open order and updates its account's expected reservation. Returns the order before the change.
    fn change(&mut self, order_id: u64, change: impl FnOnce(Order) -> Order) -> Option<Order> {
        let before = self.orders.remove(&order_id);
        self.expect(before.is_some(), "an event refers to an order that is not open");
        let (before, after) = before.map(|before| (before, change(before)))?;
        let balance = self.balances.entry((before.account_id, self.stage.held_asset_id(before.side))).or_default();
        balance.cost = balance.cost.saturating_sub(before.cost()).saturating_add(after.cost());
        if after.open > 0 {
            self.orders.insert(order_id, after);
        }
        Some(before)
    }
}
