//! Turns the ledger's events into ExecutionReports, and keeps the cached orders in step with them.

use std::collections::{HashSet, VecDeque};
use std::fmt;
use std::sync::Arc;

use counterfoil_client::ClientError;
use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::{self, CancelReason, Side, event::Body as Event};

use super::cache::OrderCache;
use super::cursor::Cursor;
use super::keys;
use super::lookup::Lookup;
use super::order::Order;
use super::queue::Request;
use crate::codec::{Body, Timestamp};
use crate::error::Error;
use crate::instruments::{Instrument, Instruments};
use crate::tags;

/// ExecRestatementReason(378): partial decline of OrderQty.
const PARTIAL_DECLINE: u32 = 5;
/// ExecRestatementReason(378): market option.
const MARKET_OPTION: u32 = 8;
/// CommType(13): an absolute amount.
const ABSOLUTE: u32 = 3;

/// ExecID(17). It has a side because a trade has two reports, and a timeline because a restore reuses sequences.
struct ExecId<'a> {
    sequence: u64,
    side: Side,
    timeline: Option<&'a str>,
}

impl fmt::Display for ExecId<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.sequence, if self.side == Side::Buy { 'B' } else { 'S' })?;
        self.timeline.map_or(Ok(()), |timeline| write!(f, "-{timeline}"))
    }
}

/// The event that causes a report.
#[derive(Clone, Copy)]
struct Cause<'a> {
    sequence: u64,
    time: Timestamp,
    /// The text key of the event's command.
    key: &'a str,
    /// The record's later events.
    following: &'a [api::Event],
    /// Whether the event's command is a mass quote.
    is_quote: bool,
}

/// One side of a trade.
struct Fill {
    trade_id: u64,
    price: u64,
    quantity: u64,
    notional: u64,
    fee: i64,
}

impl Fill {
    fn of_settled(trade: &api::SettledTrade, side: Side) -> Self {
        let api::TradeTerms { price, quantity, notional, fees, .. } = trade.terms.unwrap_or_default();
        let fee = fees.map_or(0, |fees| if side == Side::Buy { fees.buyer_fee } else { fees.seller_fee });
        Self { trade_id: trade.trade_id, price, quantity, notional, fee }
    }

    fn add_to(&self, report: Body, instrument: &Instrument) -> Body {
        report
            .with(tags::SECONDARY_EXEC_ID, self.trade_id)
            .with(tags::LAST_QTY, instrument.quantity(self.quantity))
            .with(tags::LAST_PX, instrument.price(self.price))
            .with(tags::GROSS_TRADE_AMT, instrument.money(self.notional))
            .with(tags::CURRENCY, &instrument.currency)
            .with(tags::COMMISSION, instrument.money(self.fee))
            .with(tags::COMM_TYPE, ABSOLUTE)
    }
}

#[derive(Debug)]
pub struct Reporter {
    pub cursor: Cursor,
    pub cache: OrderCache,
    pub instruments: Instruments,
    pub lookup: Lookup,
    /// The event after which this connection started to report. It sees every later order being accepted.
    origin: u64,
    /// The orders up to `origin` that turned out not to be the session's.
    foreign: HashSet<u64>,
    /// Whether the cache has all of the session's open orders.
    has_open_orders: bool,
}

/// Returns the id and the account of each earlier order that an event changes.
fn changed_orders(event: &api::Event) -> impl Iterator<Item = (u64, u64)> {
    let (one, other) = match &event.body {
        Some(Event::Trade(it)) => ((it.maker_order_id, it.maker_account_id), (it.taker_order_id, it.taker_account_id)),
        Some(Event::OrderReplaced(it)) => ((it.order_id, it.account_id), (0, 0)),
        Some(Event::OrderCancelled(it)) => ((it.order_id, it.account_id), (0, 0)),
        Some(Event::OrderReduced(it)) => ((it.order_id, it.account_id), (0, 0)),
        Some(Event::OrderTriggered(it)) => ((it.order_id, it.account_id), (0, 0)),
        _ => ((0, 0), (0, 0)),
    };
    [one, other].into_iter().filter(|(id, _)| *id != 0)
}

/// Returns whether an event of a mass quote only does what the command asked for. The acknowledgement stands for its report.
fn is_requested(event: &api::Event) -> bool {
    match &event.body {
        Some(Event::OrderAccepted(_) | Event::OrderReplaced(_)) => true,
        Some(Event::OrderCancelled(it)) => matches!(it.reason(), CancelReason::Requested | CancelReason::MassCancel),
        _ => false,
    }
}

impl Reporter {
    pub fn new(cursor: Cursor, lookup: Lookup) -> Self {
        Self {
            origin: cursor.reported,
            cursor,
            cache: OrderCache::default(),
            instruments: Instruments::new(lookup.client.clone()),
            lookup,
            foreign: HashSet::new(),
            has_open_orders: false,
        }
    }

    /// Returns whether an order may be the session's, although it is not in the cache.
    fn is_unknown(&self, id: u64) -> bool {
        // A drop copy may have been granted an account since it started.
        let last = if self.lookup.is_drop_copy() { self.cursor.reported } else { self.origin };
        id <= last && self.cache.get(id).is_none() && !self.foreign.contains(&id)
    }

    async fn read_orders(&mut self, mut ids: Vec<u64>) -> Result<(), ClientError> {
        ids.sort_unstable();
        ids.dedup();
        let orders = self.lookup.orders(&ids, self.cursor.reported).await?;
        orders.into_iter().for_each(|order| self.cache.put(order));
        self.foreign.extend(ids.into_iter().filter(|id| *id <= self.origin && self.cache.get(*id).is_none()));
        Ok(())
    }

    /// Reads the orders that `record` changes, if any is unknown, together with those of the records that follow.
    pub async fn prepare(&mut self, record: &api::Record, following: &VecDeque<api::Record>) -> Result<(), Error> {
        let is_needed = |(id, account_id): &(u64, u64)| self.is_unknown(*id) && self.lookup.config.covers(*account_id);
        if record.events.iter().flat_map(changed_orders).any(|order| is_needed(&order)) {
            let events = [record].into_iter().chain(following).flat_map(|record| &record.events);
            let ids = events.flat_map(changed_orders).filter(is_needed).map(|(id, _)| id).collect();
            Box::pin(self.read_orders(ids)).await?;
        }
        Ok(())
    }

    /// Reads the session's open orders, unless the cache has them already.
    pub async fn read_open_orders(&mut self) -> Result<(), ClientError> {
        if !self.has_open_orders {
            let mut ids = self.lookup.open_orders().await?;
            ids.retain(|id| self.is_unknown(*id));
            self.read_orders(ids).await?;
            self.has_open_orders = true;
        }
        Ok(())
    }

    /// Appends the reports for one [prepared](Self::prepare) record. `request` is the oldest request in flight.
    pub async fn apply(
        &mut self,
        record: &api::Record,
        request: Option<&Request>,
        out: &mut Vec<Body>,
    ) -> Result<(), Error> {
        let (key, time) = (counterfoil_client::record_key(record), Timestamp(record.time));
        let is_quote = record.events.iter().any(|event| matches!(event.body, Some(Event::QuotesSet(_))));
        // A request from an earlier connection gets no acknowledgement, so it needs the reports.
        let is_acknowledged = is_quote
            && !self.lookup.is_drop_copy()
            && request.is_some_and(|it| self.lookup.cl_ord_id(key).as_deref() == Some(it.cl_ord_id()));
        for (index, event) in record.events.iter().enumerate() {
            let cause = Cause { sequence: event.sequence, time, key, following: &record.events[index + 1..], is_quote };
            let reports_before = out.len();
            match &event.body {
                Some(Event::OrderAccepted(it)) => out.extend(self.accept(it, cause).await?),
                Some(Event::Trade(it)) => self.trade(it, cause, out).await?,
                Some(Event::OrderReplaced(it)) => out.extend(self.replace(it, cause).await?),
                Some(Event::OrderCancelled(it)) => out.extend(self.cancel(it, cause).await?),
                Some(Event::OrderReduced(it)) => out.extend(self.reduce(it, cause).await?),
                Some(Event::OrderTriggered(it)) => out.extend(self.trigger(it, cause).await?),
                // The `OrderReplaced` event that follows reports the new stop price.
                Some(Event::StopAmended(it)) => {
                    if let Some(mut order) = self.cache.get(it.order_id).cloned() {
                        order.terms.stop_price = it.stop_price;
                        self.cache.put(order);
                    }
                }
                Some(Event::TradeCancelled(api::TradeCancelled { trade: Some(it), .. })) => {
                    Box::pin(self.bust(it, cause, out)).await?;
                }
                Some(Event::TradeSettled(it)) if it.corrects_trade_id == 0 => {
                    Box::pin(self.reported_trade(it, cause, out)).await?;
                }
                _ => {}
            }
            if is_acknowledged && is_requested(event) {
                out.truncate(reports_before);
            }
            self.cursor.reported = event.sequence;
        }
        Ok(())
    }

    fn exec_id(&self, sequence: u64, side: Side) -> ExecId<'_> {
        ExecId { sequence, side, timeline: self.cursor.id_suffix(sequence) }
    }

    /// Stores an order's new state, and starts its report.
    async fn report(
        &mut self,
        order: Order,
        exec_type: char,
        cause: Cause<'_>,
    ) -> Result<(Body, Arc<Instrument>), Error> {
        let instrument = self.instruments.by_id(order.terms.market_id).await?;
        self.cursor.mark_sent(cause.sequence);
        let mut report =
            order.report(&instrument, exec_type, self.exec_id(cause.sequence, order.terms.side()), cause.time);
        if cause.sequence <= self.cursor.uncertain {
            report.push_header(tags::POSS_RESEND, 'Y');
        }
        if order.id != 0 {
            self.cache.put(order);
        }
        Ok((report, instrument))
    }

    async fn restate(
        &mut self,
        order: Order,
        reason: u32,
        text: &str,
        cause: Cause<'_>,
    ) -> Result<Option<Body>, Error> {
        let (report, _) = self.report(order, 'D', cause).await?;
        Ok(Some(report.with(tags::EXEC_RESTATEMENT_REASON, reason).with(tags::TEXT, text)))
    }

    /// Reports a cancel or replace request that succeeded. The order takes the request's ClOrdID.
    async fn confirm(
        &mut self,
        mut order: Order,
        exec_type: char,
        cl_ord_id: &str,
        cause: Cause<'_>,
    ) -> Result<Option<Body>, Error> {
        let previous = std::mem::replace(&mut order.cl_ord_id, cl_ord_id.to_owned());
        order.day = keys::day_of(cause.key);
        Ok(Some(self.report(order, exec_type, cause).await?.0.with(tags::ORIG_CL_ORD_ID, previous)))
    }

    async fn accept(&mut self, event: &api::OrderAccepted, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let mut terms = event.order.unwrap_or_default();
        let Some(cl_ord_id) = self.lookup.first_cl_ord_id(terms.account_id, cause.key, &event.client_order_id) else {
            return Ok(None);
        };
        if let Some(Event::OrderTermsSet(set)) = cause.following.first().and_then(|next| next.body.as_ref()) {
            let api::OrderTermsSet { stop_price, display_quantity, trail, trail_rate, stop_worst_price, .. } = *set;
            terms = api::NewOrder { stop_price, display_quantity, trail, trail_rate, stop_worst_price, ..terms };
            (terms.protection_rate, terms.short_sale) = (set.protection_rate, set.short_sale);
        }
        // The id is copied, because a slice would keep the whole response in memory.
        let mut order =
            Order { id: cause.sequence, ..Order::new(event.client_order_id.to_vec().into(), cl_ord_id, terms) };
        (order.day, order.is_quote) = (keys::day_of(cause.key), cause.is_quote);
        Ok(Some(self.report(order, '0', cause).await?.0))
    }

    async fn trade(&mut self, trade: &api::Trade, cause: Cause<'_>, out: &mut Vec<Body>) -> Result<(), Error> {
        let &api::Trade { price, quantity, notional, .. } = trade;
        for (id, open, fee, liquidity) in [
            (trade.maker_order_id, trade.maker_open, trade.maker_fee, 1),
            (trade.taker_order_id, trade.taker_open, trade.taker_fee, 2),
        ] {
            let Some(mut order) = self.cache.get(id).cloned() else { continue };
            order.open = open;
            order.add_fill(price, quantity);
            let (report, instrument) = self.report(order, 'F', cause).await?;
            let fill = Fill { trade_id: cause.sequence, price, quantity, notional, fee };
            out.push(fill.add_to(report, &instrument).with(tags::LAST_LIQUIDITY_IND, liquidity));
        }
        Ok(())
    }

    async fn replace(&mut self, event: &api::OrderReplaced, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.cache.get(event.order_id).cloned() else {
            return Ok(None);
        };
        (order.open, order.terms.quantity) = (event.open, order.filled + event.open);
        order.set_price(event.limit_price);
        match self.lookup.cl_ord_id(cause.key) {
            Some(cl_ord_id) => self.confirm(order, '5', &cl_ord_id, cause).await,
            None => self.restate(order, MARKET_OPTION, "REPLACED", cause).await,
        }
    }

    async fn cancel(&mut self, event: &api::OrderCancelled, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.cache.get(event.order_id).cloned() else {
            return Ok(None);
        };
        (order.open, order.is_expired) = (0, event.reason() == CancelReason::Expired);
        let text = event.reason().as_str_name().trim_start_matches("CANCEL_REASON_");
        match (event.reason(), self.lookup.cl_ord_id(cause.key)) {
            (CancelReason::Requested, Some(cl_ord_id)) => self.confirm(order, '4', &cl_ord_id, cause).await,
            // The quantity was only an upper limit, so the order counts as filled. FIX 4.4 (volume 4, Execution
            // Reports) requires OrderQty = CumQty + LeavesQty of a filled order.
            (CancelReason::BudgetSpent, _) => {
                order.terms.quantity = order.filled;
                self.restate(order, PARTIAL_DECLINE, text, cause).await
            }
            _ => {
                let exec_type = order.status();
                Ok(Some(self.report(order, exec_type, cause).await?.0.with(tags::TEXT, text)))
            }
        }
    }

    async fn reduce(&mut self, event: &api::OrderReduced, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.cache.get(event.order_id).cloned() else {
            return Ok(None);
        };
        (order.open, order.terms.quantity) = (event.open, order.filled + event.open);
        self.restate(order, PARTIAL_DECLINE, "SELF_TRADE", cause).await
    }

    /// Reports a triggered stop order as a restatement, because FIX 4.4 has no ExecType for a trigger.
    async fn trigger(&mut self, event: &api::OrderTriggered, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.cache.get(event.order_id).cloned() else {
            return Ok(None);
        };
        order.is_waiting = false;
        order.set_price(event.price);
        if order.terms.stop_worst_price != 0 {
            order.terms.pricing = Some(Pricing::WorstPrice(event.price));
        }
        self.restate(order, MARKET_OPTION, "TRIGGERED", cause).await
    }

    /// Returns the order on one side of a settled trade, as of the event `cause`. A drop copy shows an off-book trade as
    /// an order that `standing` has filled.
    async fn party(
        &self,
        trade: &api::SettledTrade,
        standing: Option<&api::SettledTrade>,
        side: Side,
        cause: Cause<'_>,
    ) -> Result<Option<Order>, Error> {
        let terms = trade.terms.unwrap_or_default();
        let (id, account_id, is_hidden) = match side {
            Side::Buy => (trade.buy_order_id, terms.buyer_account_id, terms.buyer_hidden || terms.buyer_fee_hidden),
            _ => (trade.sell_order_id, terms.seller_account_id, terms.seller_hidden || terms.seller_fee_hidden),
        };
        if is_hidden || !self.lookup.config.covers(account_id) {
            return Ok(None);
        }
        if id != 0 {
            return Ok(self.lookup.orders(&[id], cause.sequence).await?.pop());
        }
        let fill = standing.and_then(|it| it.terms).unwrap_or_default();
        let (market_id, quantity) = (terms.market_id, terms.quantity.max(fill.quantity));
        let terms = api::NewOrder { account_id, market_id, side: side.into(), quantity, ..Default::default() };
        let mut order = Order { terms, ..Order::default() };
        order.add_fill(fill.price, fill.quantity);
        Ok(self.lookup.is_drop_copy().then_some(order))
    }

    async fn reported_trade(
        &mut self,
        trade: &api::SettledTrade,
        cause: Cause<'_>,
        out: &mut Vec<Body>,
    ) -> Result<(), Error> {
        for side in [Side::Buy, Side::Sell] {
            let Some(order) = self.party(trade, Some(trade), side, cause).await? else { continue };
            let (report, instrument) = self.report(order, 'F', cause).await?;
            out.push(Fill::of_settled(trade, side).add_to(report, &instrument));
        }
        Ok(())
    }

    /// Reports a cancelled trade or, if its replacement follows in the same record, a correction.
    async fn bust(&mut self, trade: &api::SettledTrade, cause: Cause<'_>, out: &mut Vec<Body>) -> Result<(), Error> {
        let correction = cause.following.iter().find_map(|event| match &event.body {
            Some(Event::TradeSettled(it)) if it.corrects_trade_id == trade.trade_id => Some(it),
            _ => None,
        });
        let (reported, exec_type) = correction.map_or((trade, 'H'), |correction| (correction, 'G'));
        let cause = Cause { sequence: correction.map_or(cause.sequence, |it| it.trade_id), ..cause };
        for side in [Side::Buy, Side::Sell] {
            let Some(order) = self.party(trade, correction, side, cause).await? else { continue };
            let fill = Fill::of_settled(reported, side);
            let (report, instrument) = self.report(order, exec_type, cause).await?;
            out.push(fill.add_to(report, &instrument).with(tags::EXEC_REF_ID, self.exec_id(trade.trade_id, side)));
        }
        Ok(())
    }
}
