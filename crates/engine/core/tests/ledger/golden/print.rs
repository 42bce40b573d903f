//! Formats records, books and balances for transcripts.

use std::collections::BTreeMap;
use std::fmt::Write;

use counterfoil_core::Table;
use counterfoil_core::command::{OrderTerm, Pricing, TransferMode};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{AuctionEnded, EventBody, Posting, Record};
use counterfoil_core::figures::Rejected;
use counterfoil_core::ledger::records;
use counterfoil_core::types::{AccountId, CommandId, MarketId, OrderId, Quantity, Side};

use crate::golden::accounting;
use crate::golden::capture;
use crate::golden::inventory;
use crate::golden::names::Names;
use crate::golden::print_production as production;
use crate::golden::venue;
use crate::golden::{access, gateway};
use counterfoil_testkit::bench::Bench;

/// The account, client order id and market of every order so far.
pub type Orders = BTreeMap<OrderId, (AccountId, CommandId, MarketId)>;

/// Writes one record: one line per event, with its postings indented below it.
pub fn record(record: &Record, names: &Names, orders: &mut Orders, out: &mut String) {
    for (sequence, body, postings) in record.view().events() {
        if let EventBody::OrderAccepted(accepted) = body {
            orders.insert(OrderId(sequence.0), (accepted.order.account, accepted.id, accepted.order.market));
        }
        let _ = writeln!(out, "  #{sequence} {}", Printer { names, orders }.event(sequence.0, body));
        for posting in postings {
            let _ = writeln!(out, "       {}", self::posting(posting, names));
        }
    }
}

fn posting(posting: &Posting, names: &Names) -> String {
    let (code, scale) = names.asset_code(posting.asset);
    let number = |amount: i64| decimal(i128::from(amount), scale);
    let signed = |amount: i64| if amount > 0 { format!("+{}", number(amount)) } else { number(amount) };
    let mut line = format!("{} {code}", names.account_name(posting.account));
    if posting.amount.0 != 0 {
        let _ = write!(line, " {} → {}", signed(posting.amount.0), number(posting.posted.0));
    }
    if posting.hold.0 != 0 {
        let _ = write!(line, " held {} → {}", signed(posting.hold.0), number(posting.reserved.0));
    }
    line
}

struct Printer<'a> {
    names: &'a Names,
    orders: &'a Orders,
}

impl Printer<'_> {
    /// Formats an order as its account and label, such as `bob s1`. An order without a label uses its id: `bob #12`.
    fn order(&self, id: OrderId) -> String {
        let (account, command, _) = self.orders[&id];
        let label = self.names.command_label(command).unwrap_or(format!("#{id}"));
        format!("{} {label}", self.names.account_name(account))
    }

    fn transfer(&self, id: CommandId) -> String {
        self.names.command_label(id).unwrap_or_else(|| "transfer".to_owned())
    }

    fn quantity(&self, order: OrderId, quantity: Quantity) -> String {
        let (_, market) = self.names.market_symbol(self.orders[&order].2);
        decimal(i128::from(quantity.0), market.base.scale)
    }

    fn event(&self, sequence: u64, body: &EventBody) -> String {
        let name = |account| self.names.account_name(account);
        match body {
            EventBody::Rejected(Rejected { reason, .. }) => format!("rejected {reason}"),
            EventBody::AssetCreated(it) if it.asset != self.names.asset(it.code.as_str()).id => {
                format!("asset {} with id {}", it.code, it.asset)
            }
            EventBody::MarketCreated(it) if it.market != self.names.market(it.symbol.as_str()).id => {
                format!("market {} with id {}", it.symbol, it.market)
            }
            EventBody::AssetCreated(asset) => format!("asset {}", asset.code),
            EventBody::AccountCreated(account) => format!("account {}", name(account.account)),
            EventBody::AccountStateSet(set) => format!("{} is {}", name(set.account), word(&set.state)),
            EventBody::AccountAssetSet(set) => {
                let (code, scale) = self.names.asset_code(set.asset);
                let may = if set.allowed { "may" } else { "may not" };
                let credit = decimal(i128::from(set.credit_limit.0), scale);
                let issue = set.may_issue.map_or("", |may| if may { ", may issue" } else { ", may not issue" });
                let max = set
                    .balance_max
                    .map(|max| format!(", at most {}", decimal(i128::from(max.0), scale)))
                    .unwrap_or_default();
                format!("{} {may} hold {code}, credit {credit}{issue}{max}", name(set.account))
            }
            EventBody::MarketCreated(market) => format!("market {}", market.symbol),
            EventBody::FeatureLevelRaised(raised) => format!("feature level {}", raised.to),
            EventBody::MarketPhaseSet(set) => {
                format!("{} is {}", self.names.market_symbol(set.market).0, word(&set.phase))
            }
            EventBody::MarketScheduleSet(set) => {
                format!("{} has a schedule, changes: {}", self.names.market_symbol(set.market).0, set.changes.len())
            }
            EventBody::PriceBandsSet(set) => format!("{} has price bands", self.names.market_symbol(set.market).0),
            EventBody::TradingLimitsSet(set) => {
                format!("{} has trading limits of {}", name(set.account), self.names.asset_code(set.asset).0)
            }
            EventBody::AuctionCalled(it) => format!("auction of {} is called", self.names.market_symbol(it.market).0),
            EventBody::AuctionEnded(auction) => self.auction(auction),
            EventBody::Transferred(done) => match done.transfer.mode {
                TransferMode::Immediate => format!("{} settled", self.transfer(done.id)),
                TransferMode::Pending { .. } => format!("{} pending", self.transfer(done.id)),
            },
            EventBody::PendingPosted(posted) => format!("{} posted", self.transfer(posted.transfer)),
            EventBody::TransferReversed(it) => {
                let left = decimal(it.left.amount.0.into(), self.names.asset_code(it.left.asset).1);
                format!("{} reversed, {left} left", self.transfer(it.original))
            }
            EventBody::PendingVoided(ended) => format!("{} voided", self.transfer(ended.transfer)),
            EventBody::PendingExpired(ended) => format!("{} expired", self.transfer(ended.transfer)),
            EventBody::OrderAccepted(_) => format!("accepted {}", self.order(OrderId(sequence))),
            EventBody::CancelAllSet(set) if set.at.is_some() => format!("{} has to call again", name(set.account)),
            EventBody::CancelAllSet(set) => format!("{} need not call again", name(set.account)),
            EventBody::MassCancelled(mass) if mass.account.0 == 0 => {
                format!("mass-cancelled all accounts, orders: {}", mass.count)
            }
            EventBody::MassCancelled(mass) => format!("mass-cancelled {}, orders: {}", name(mass.account), mass.count),
            _ => self.book_event(body),
        }
    }

    fn auction(&self, auction: &AuctionEnded) -> String {
        let (symbol, market) = self.names.market_symbol(auction.market);
        let Some(price) = auction.price else { return format!("auction of {symbol} without a price") };
        let price = decimal(price.0.into(), market.places);
        format!("auction of {} {symbol} @ {price}", decimal(auction.quantity.0.into(), market.base.scale))
    }

    fn book_event(&self, body: &EventBody) -> String {
        match body {
            EventBody::Trade(trade) => {
                let (symbol, market) = self.names.market_symbol(trade.market);
                let quote = |number: i128| decimal(number, market.quote.scale);
                let end = |order, open, fee: i64| {
                    format!("{}, open {}, fee {}", self.order(order), self.quantity(order, open), quote(fee.into()))
                };
                format!(
                    "trade {} {symbol} @ {} | maker {} | taker {}",
                    self.quantity(trade.maker, trade.quantity),
                    decimal(trade.price.0.into(), market.places),
                    end(trade.maker, trade.maker_open, trade.maker_fee.0),
                    end(trade.taker, trade.taker_open, trade.taker_fee.0),
                )
            }
            EventBody::OrderTermsSet(set) => {
                let scale = self.names.market_symbol(set.market).1.places;
                let term = |term: &OrderTerm| match term {
                    OrderTerm::Stop(price) => format!("waits for {}", decimal(price.0.into(), scale)),
                    OrderTerm::Trail(distance) => format!("trails by {}", decimal(distance.0.into(), scale)),
                    OrderTerm::TrailRate(rate) => format!("trails by {}%", decimal((*rate).into(), 4)),
                    OrderTerm::Activation(price) => format!("activates at {}", decimal(price.0.into(), scale)),
                    OrderTerm::Protection(rate) => format!("is protected by {}%", decimal((*rate).into(), 4)),
                    OrderTerm::ShortSale(_) => "is a short sale".to_owned(),
                    OrderTerm::Deadline(at) => format!("has the deadline {}", super::venue::time(*at)),
                    OrderTerm::KeptOnDisconnect(_) => "is kept on disconnect".to_owned(),
                    OrderTerm::Lease(lease) => format!("under {}", super::venue::lease_name(*lease)),
                    OrderTerm::Session(session) => format!("in session {session}"),
                    OrderTerm::StopLeg(leg) => {
                        let kind = if matches!(leg, Pricing::Limit(_)) { "@" } else { "worst" };
                        format!("then {kind} {}", decimal(leg.limit().unwrap_or_default().0.into(), scale))
                    }
                    OrderTerm::Display(shown) => format!("shows {} at a time", self.quantity(set.order, *shown)),
                };
                let terms: Vec<_> = set.terms.iter().map(term).collect();
                format!("{} {}", self.order(set.order), terms.join(", "))
            }
            EventBody::OrderDisplayed(it) => {
                let [shown, open] = [it.shown, it.open].map(|quantity| self.quantity(it.order, quantity));
                format!("{} shows {shown} of {open}", self.order(it.order))
            }
            EventBody::StopAmended(it) => {
                format!("{} has the stop price {}", self.order(it.order), venue::price(it.price, it.market, self.names))
            }
            EventBody::OrderTriggered(it) => {
                format!("triggered {}, open {}", self.order(it.order), self.quantity(it.order, it.open))
            }
            EventBody::OrderReplaced(replaced) => {
                let scale = self.names.market_symbol(replaced.market).1.places;
                format!(
                    "replaced {} to {} @ {}, open {}, priority {}",
                    self.order(replaced.order),
                    self.quantity(replaced.order, replaced.quantity),
                    decimal(replaced.price.0.into(), scale),
                    self.quantity(replaced.order, replaced.open),
                    if replaced.priority_kept { "kept" } else { "lost" },
                )
            }
            EventBody::OrderReduced(reduced) => format!(
                "reduced {} by {}, open {}",
                self.order(reduced.order),
                self.quantity(reduced.order, reduced.reduced),
                self.quantity(reduced.order, reduced.open),
            ),
            EventBody::OrderCancelled(cancelled) => format!(
                "cancelled {}, open {}, {}",
                self.order(cancelled.order),
                self.quantity(cancelled.order, cancelled.open),
                word(&cancelled.reason),
            ),
            other => access::event(other, self.names)
                .or_else(|| gateway::event(other))
                .or_else(|| accounting::event(other, self.names))
                .or_else(|| venue::event(other, self.names))
                .or_else(|| super::quotes::event(other, self.names))
                .or_else(|| capture::event(other, self.names))
                .or_else(|| inventory::event(other, self.names))
                .unwrap_or_else(|| production::event(other, self.names)),
        }
    }
}

/// Converts a variant name to kebab case: `NotFilled` becomes `not-filled`.
pub fn word(value: &impl std::fmt::Debug) -> String {
    let mut word = String::new();
    for letter in format!("{value:?}").chars() {
        if letter.is_ascii_uppercase() && !word.is_empty() {
            word.push('-');
        }
        word.push(letter.to_ascii_lowercase());
    }
    word
}

/// Writes a market's open orders from the stored state, from the highest price to the lowest, and in time priority
/// within a price.
pub fn book(bench: &Bench, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol);
    let mut orders: Vec<records::Order> = bench.rows(Table::Order);
    orders.retain(|order| order.market == market.id && !order.waits());
    let price = |order: &records::Order| order.limit().expect("a resting order has a limit");
    orders.sort_by_key(|order| (order.side == Side::Buy, std::cmp::Reverse(price(order)), order.priority));
    for order in &orders {
        let side = if order.side == Side::Buy { "buy " } else { "sell" };
        let quantity = decimal(order.shown().0.into(), market.base.scale);
        let price = decimal(price(order).0.into(), market.places);
        let label = names.command_label(order.client_order_id).unwrap_or(format!("#{}", order.id));
        let _ = writeln!(out, "  {side} {quantity} @ {price} {} {label}", names.account_name(order.account));
    }
    if orders.is_empty() {
        let _ = writeln!(out, "  empty");
    }
}

/// Writes a market's last trade price from the stored state.
pub fn last(bench: &Bench, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol);
    let rows: Vec<records::Market> = bench.rows(Table::Market);
    let price = rows.iter().find(|row| row.id == market.id).and_then(|row| row.last_price);
    let price = price.map_or("none".to_owned(), |price| decimal(price.0.into(), market.places));
    let _ = writeln!(out, "  {price}");
}

/// Writes an account's balances from the stored state.
pub fn balances(bench: &Bench, account: &str, names: &Names, out: &mut String) {
    let mut rows: Vec<records::Balance> = bench.rows(Table::Balance);
    rows.retain(|row| row.account == names.account(account));
    rows.sort_by_key(|row| row.asset);
    for row in rows {
        let (code, scale) = names.asset_code(row.asset);
        let number = |amount: i64| decimal(i128::from(amount), scale);
        let _ = writeln!(out, "  {account} {code} {} held {}", number(row.posted.0), number(row.reserved.0));
    }
}
