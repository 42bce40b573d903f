//! Turns the ledger's events into ExecutionReports, and keeps the order table in step with them.

use std::collections::HashSet;
use std::fmt;
use std::sync::Arc;

use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::{self, CancelReason, Side, event::Body as Event};

use super::keys;
use super::lookup::Lookup;
use super::order::Order;
use super::table::OrderTable;
use crate::codec::{Body, Timestamp};
use crate::error::Error;
use crate::instruments::{Instrument, Instruments};
use crate::store::History;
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
    pub table: OrderTable,
    pub instruments: Instruments,
    pub lookup: Lookup,
    pub history: History,
    /// The orders that were queried and turned out not to be the session's. Only orders that are older than the
    /// session's store are added, so the set is bounded.
    pub foreign: HashSet<u64>,
}

impl Reporter {
    /// Appends the reports for one record. `request` is the order of the oldest request in flight.
    pub async fn apply(
        &mut self,
        record: &api::Record,
        request: Option<&Order>,
        out: &mut Vec<Body>,
    ) -> Result<(), Error> {
        let (key, time) = (keys::of_record(record), Timestamp(record.time));
        for (index, event) in record.events.iter().enumerate() {
            let cause = Cause { sequence: event.sequence, time, key, following: &record.events[index + 1..] };
            match &event.body {
                Some(Event::OrderAccepted(it)) => out.extend(self.accept(it, request, cause).await?),
                Some(Event::Trade(it)) => self.trade(it, cause, out).await?,
                Some(Event::OrderReplaced(it)) => out.extend(self.replace(it, cause).await?),
                Some(Event::OrderCancelled(it)) => out.extend(self.cancel(it, cause).await?),
                Some(Event::OrderReduced(it)) => out.extend(self.reduce(it, cause).await?),
                Some(Event::OrderTriggered(it)) => out.extend(self.trigger(it, cause).await?),
                // The `OrderReplaced` event that follows reports the new stop price.
                Some(Event::StopAmended(it)) => {
                    if let Some(mut order) = self.table.get(it.order_id).cloned() {
                        order.terms.stop_price = it.stop_price;
                        self.table.put(order);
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
            self.table.cursor.reported = event.sequence;
        }
        Ok(())
    }

    /// Returns an order as it was before the event `cause`, or `None` if the order is not the session's. An order
    /// that is not in the table is read from the ledger, and gets `open` as its open quantity.
    async fn open_order(
        &mut self,
        id: u64,
        account_id: u64,
        open: u64,
        cause: Cause<'_>,
    ) -> Result<Option<Order>, Error> {
        if let Some(order) = self.table.get(id) {
            return Ok(Some(order.clone()));
        }
        // The table may be missing an order that was entered before the session's first logon or, in a drop copy,
        // before the order's account was added to the session.
        let may_be_missing = id <= self.table.cursor.origin || self.lookup.is_drop_copy();
        if id == 0 || !may_be_missing || self.foreign.contains(&id) || !self.lookup.config.covers(account_id) {
            return Ok(None);
        }
        let order = self.lookup.order(id, cause.sequence).await?;
        if order.is_none() && id <= self.table.cursor.origin {
            self.foreign.insert(id);
        }
        Ok(order.map(|mut order| {
            (order.open, order.terms.quantity, order.is_expired) = (open, order.filled + open, false);
            order
        }))
    }

    fn exec_id(&self, sequence: u64, side: Side) -> ExecId<'_> {
        ExecId { sequence, side, timeline: self.table.cursor.id_suffix(sequence) }
    }

    /// Stores an order's new state, and starts its report.
    async fn report(
        &mut self,
        order: Order,
        exec_type: char,
        cause: Cause<'_>,
    ) -> Result<(Body, Arc<Instrument>), Error> {
        let instrument = self.instruments.by_id(order.terms.market_id).await?;
        self.table.cursor.mark_sent(cause.sequence);
        let mut report =
            order.report(&instrument, exec_type, self.exec_id(cause.sequence, order.terms.side()), cause.time);
        if cause.sequence <= self.table.cursor.uncertain {
            report.push_header(tags::POSS_RESEND, 'Y');
        }
        if order.id != 0 {
            self.table.put(order);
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

    async fn accept(
        &mut self,
        event: &api::OrderAccepted,
        request: Option<&Order>,
        cause: Cause<'_>,
    ) -> Result<Option<Body>, Error> {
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
        order.day = keys::day_of(cause.key);
        if let Some(request) = request.filter(|request| request.cl_ord_id == order.cl_ord_id) {
            order.auction_time_in_force.clone_from(&request.auction_time_in_force);
        }
        Ok(Some(self.report(order, '0', cause).await?.0))
    }

    async fn trade(&mut self, trade: &api::Trade, cause: Cause<'_>, out: &mut Vec<Body>) -> Result<(), Error> {
        let &api::Trade { price, quantity, notional, .. } = trade;
        for (id, account_id, open, fee, liquidity) in [
            (trade.maker_order_id, trade.maker_account_id, trade.maker_open, trade.maker_fee, 1),
            (trade.taker_order_id, trade.taker_account_id, trade.taker_open, trade.taker_fee, 2),
        ] {
            let Some(mut order) = self.open_order(id, account_id, open + quantity, cause).await? else { continue };
            order.open = open;
            order.add_fill(price, quantity.cast_signed());
            let (report, instrument) = self.report(order, 'F', cause).await?;
            let fill = Fill { trade_id: cause.sequence, price, quantity, notional, fee };
            out.push(fill.add_to(report, &instrument).with(tags::LAST_LIQUIDITY_IND, liquidity));
        }
        Ok(())
    }

    async fn replace(&mut self, event: &api::OrderReplaced, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.open_order(event.order_id, event.account_id, event.open, cause).await? else {
            return Ok(None);
        };
        (order.open, order.terms.quantity) = (event.open, order.filled + event.open);
        order.set_price(event.limit_price);
        match self.lookup.cl_ord_id(cause.key) {
            Some(cl_ord_id) => self.confirm(order, '5', cl_ord_id, cause).await,
            None => self.restate(order, MARKET_OPTION, "REPLACED", cause).await,
        }
    }

    async fn cancel(&mut self, event: &api::OrderCancelled, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.open_order(event.order_id, event.account_id, event.open, cause).await? else {
            return Ok(None);
        };
        (order.open, order.is_expired) = (0, event.reason() == CancelReason::Expired);
        let text = event.reason().as_str_name().trim_start_matches("CANCEL_REASON_");
        match (event.reason(), self.lookup.cl_ord_id(cause.key)) {
            (CancelReason::Requested, Some(cl_ord_id)) => self.confirm(order, '4', cl_ord_id, cause).await,
            // The quantity was only an upper limit, so the order counts as filled.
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
        let Some(mut order) = self.open_order(event.order_id, event.account_id, event.open, cause).await? else {
            return Ok(None);
        };
        (order.open, order.terms.quantity) = (event.open, order.filled + event.open);
        self.restate(order, PARTIAL_DECLINE, "SELF_TRADE", cause).await
    }

    /// Reports a triggered stop order as a restatement, because FIX 4.4 has no ExecType for a trigger.
    async fn trigger(&mut self, event: &api::OrderTriggered, cause: Cause<'_>) -> Result<Option<Body>, Error> {
        let Some(mut order) = self.open_order(event.order_id, event.account_id, event.open, cause).await? else {
            return Ok(None);
        };
        order.is_waiting = false;
        order.set_price(event.price);
        if order.terms.stop_worst_price != 0 {
            order.terms.pricing = Some(Pricing::WorstPrice(event.price));
        }
        self.restate(order, MARKET_OPTION, "TRIGGERED", cause).await
    }

    /// Returns the order on one side of a settled trade. A drop copy shows an off-book trade as a filled order.
    async fn party(&self, trade: &api::SettledTrade, side: Side, cause: Cause<'_>) -> Result<Option<Order>, Error> {
        let terms = trade.terms.unwrap_or_default();
        let (id, account_id, is_hidden) = match side {
            Side::Buy => (trade.buy_order_id, terms.buyer_account_id, terms.buyer_hidden || terms.buyer_fee_hidden),
            _ => (trade.sell_order_id, terms.seller_account_id, terms.seller_hidden || terms.seller_fee_hidden),
        };
        if is_hidden || !self.lookup.config.covers(account_id) {
            return Ok(None);
        }
        if id == 0 {
            let api::TradeTerms { market_id, quantity, price, .. } = terms;
            let terms = api::NewOrder { account_id, market_id, side: side.into(), quantity, ..Default::default() };
            let mut order = Order { terms, ..Order::default() };
            order.add_fill(price, quantity.cast_signed());
            return Ok(self.lookup.is_drop_copy().then_some(order));
        }
        if let Some(order) = self.table.get(id) {
            return Ok(Some(order.clone()));
        }
        let Some(order) = self.lookup.order(id, cause.sequence).await? else { return Ok(None) };
        // Only the store has the last ClOrdID of an order that ended long ago.
        Ok(self.history.search(|checkpoint| OrderTable::find_in(checkpoint, id))?.or(Some(order)))
    }

    async fn reported_trade(
        &mut self,
        trade: &api::SettledTrade,
        cause: Cause<'_>,
        out: &mut Vec<Body>,
    ) -> Result<(), Error> {
        for side in [Side::Buy, Side::Sell] {
            let Some(order) = self.party(trade, side, cause).await? else { continue };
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
        for side in [Side::Buy, Side::Sell] {
            let Some(mut order) = self.party(trade, side, cause).await? else { continue };
            let (mut fill, mut exec_type, mut cause) = (Fill::of_settled(trade, side), 'H', cause);
            order.adjust_fill(fill.price, -fill.quantity.cast_signed());
            if let Some(correction) = correction {
                (fill, exec_type, cause.sequence) = (Fill::of_settled(correction, side), 'G', correction.trade_id);
                order.adjust_fill(fill.price, fill.quantity.cast_signed());
            }
            let (report, instrument) = self.report(order, exec_type, cause).await?;
            out.push(fill.add_to(report, &instrument).with(tags::EXEC_REF_ID, self.exec_id(trade.trade_id, side)));
        }
        Ok(())
    }
}
