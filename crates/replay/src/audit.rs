//! The invariants of a day with random orders, checked record by record without the ledger's code.
//!
//! The postings of an event sum to zero in each asset, and follow those before them. An account holds exactly what its open
//! orders could cost; the market has no fees. A trade is within the prices of both orders and takes its quantity from both.
//! An iceberg order shows no more than it may. No book is crossed outside of an auction.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use serde::Serialize;

use super::book::{Book, side_of};
use super::stage::Stage;
use api::event::Body;
use counterfoil_client::api;
use counterfoil_core::types::Side;

/// What an audit has seen.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Findings {
    /// Records that were checked.
    pub records: u64,
    /// Trades.
    pub trades: u64,
    /// Orders with a stop price or a trail.
    pub stops: u64,
    /// Of these, those that were triggered.
    pub stops_triggered: u64,
    /// Iceberg orders.
    pub icebergs: u64,
    /// Slices of these that came into the book.
    pub slices: u64,
    /// Orders whose rest a price band cancelled.
    pub band_cancels: u64,
    /// Auctions that a price band called.
    pub auctions: u64,
    /// The first invariant that did not hold, and where.
    pub broken: Option<String>,
}

/// An open order, in the book or not.
#[derive(Debug, Clone, Copy)]
struct Order {
    account_id: u64,
    side: Side,
    price: u64,
    /// Of its stop leg; 0 without one.
    leg_price: u64,
    /// Of an iceberg order; 0 otherwise.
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

/// What an account has of an asset.
#[derive(Debug, Clone, Copy, Default)]
struct Balance {
    /// The last posting.
    last: Option<api::Posting>,
    /// What its open orders could cost.
    cost: i128,
}

/// Follows the records of one market.
#[derive(Debug)]
pub struct Audit {
    stage: Stage,
    orders: HashMap<u64, Order>,
    balances: BTreeMap<(u64, u32), Balance>,
    collects: bool,
    /// The event at hand.
    sequence: u64,
    /// What was seen so far.
    pub findings: Findings,
}

impl Audit {
    pub(super) fn new(stage: &Stage) -> Self {
        let (orders, balances, findings) = Default::default();
        Self { stage: stage.clone(), orders, balances, collects: false, sequence: 0, findings }
    }

    /// Checks a record, which has led to this book.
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

    /// The accounts that have traded.
    pub(super) fn account_ids(&self) -> BTreeSet<u64> {
        self.balances.keys().map(|(account_id, _)| *account_id).collect()
    }

    /// Checks what a query says of a balance after the last record.
    pub(super) fn compare(&mut self, balance: &api::Balance) {
        let last = self.balances.get(&(balance.account_id, balance.asset_id)).and_then(|it| it.last);
        let is_equal = last.is_none_or(|last| (last.posted, last.reserved) == (balance.posted, balance.reserved));
        self.expect(is_equal, "a balance that a query shows is not the one that its postings make");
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
            self.expect(follows, "a posting does not follow the one before it");
        }
        self.expect(sums.values().all(|sum| *sum == 0), "the postings of an event do not sum to zero");
    }

    fn take(&mut self, body: &Body) {
        match body {
            Body::OrderAccepted(accepted) => self.accept(&accepted.order.unwrap_or_default()),
            Body::OrderTermsSet(terms) => {
                self.findings.stops += u64::from(terms.stop_price > 0 || terms.trail > 0);
                self.findings.icebergs += u64::from(terms.display_quantity > 0);
                let (leg_price, display) = (terms.stop_limit_price.max(terms.stop_worst_price), terms.display_quantity);
                self.change(terms.order_id, |order| Order { leg_price, display, ..order });
            }
            Body::OrderTriggered(it) => {
                self.findings.stops_triggered += 1;
                let before = self.change(it.order_id, |order| Order { price: it.price, leg_price: 0, ..order });
                self.expect(before.is_some_and(|order| order.open == it.open), "a stop enters with another quantity");
            }
            Body::OrderDisplayed(it) => {
                self.findings.slices += u64::from(it.queued);
                let is_slice = |order: &Order| order.open == it.open && it.shown <= order.display;
                self.expect(self.orders.get(&it.order_id).is_some_and(is_slice), "an iceberg order shows too much");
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
            self.expect(accepts, "an order trades beyond its price");
            self.take_off(order_id, trade.quantity, open);
        }
    }

    /// Takes a quantity off an order, of which the event says that so much is open then.
    fn take_off(&mut self, order_id: u64, quantity: u64, open: u64) {
        let before = self.change(order_id, |order| Order { open, ..order });
        let left = before.and_then(|order| order.open.checked_sub(quantity));
        self.expect(left == Some(open), "an order's quantities do not add up");
    }

    /// Changes an open order, and what its account has to hold. Returns what it was.
    fn change(&mut self, order_id: u64, change: impl FnOnce(Order) -> Order) -> Option<Order> {
        let before = self.orders.remove(&order_id);
        self.expect(before.is_some(), "an event names an order that is not open");
        let (before, after) = before.map(|before| (before, change(before)))?;
        let balance = self.balances.entry((before.account_id, self.stage.held_asset_id(before.side))).or_default();
        balance.cost = balance.cost.saturating_sub(before.cost()).saturating_add(after.cost());
        if after.open > 0 {
            self.orders.insert(order_id, after);
        }
        Some(before)
    }
}
