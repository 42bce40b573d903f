//! Translates order requests into the ledger's commands.

use std::sync::Arc;

use counterfoil_client::ClientError;
use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::order_reference::Reference;
use counterfoil_client::api::{self, Rejection, command::Body};
use counterfoil_client::names::LookupError;
use counterfoil_proto::convert;

use super::failure::{Failure, RequestError, invalid};
use super::keys::CL_ORD_ID_BYTES_MAX;
use super::lookup::{ANY_ACCOUNT, Lookup};
use super::order::Order;
use super::queue::is_retry;
use super::quotes::is_quote_request;
use super::{Orders, Request, terms};
use crate::codec::Message;
use crate::instruments::Instrument;
use crate::tags;

impl Orders {
    /// Returns the commands for a request, and sets the request's `account_id` and `order`.
    pub(super) async fn translate(&mut self, request: &mut Request) -> Result<Vec<api::Command>, RequestError> {
        let length = self.config.encoding.len_of(request.cl_ord_id());
        if length > CL_ORD_ID_BYTES_MAX || request.cl_ord_id().contains(char::is_control) {
            let field = if is_quote_request(&request.message) { "QuoteID(117)" } else { "ClOrdID(11)" };
            let rule = format!("{field} must have at most {CL_ORD_ID_BYTES_MAX} bytes and no control characters");
            return Err(invalid(rule).into());
        }
        let id = self.reporter.lookup.key(request.cl_ord_id());
        let bodies = match request.message.msg_type() {
            "D" => vec![self.new_order(request, id.clone()).await?],
            "q" => self.mass_cancel(request).await?,
            "i" | "Z" => vec![Box::pin(self.mass_quote(request)).await?],
            _ => vec![self.cancel_or_replace(request).await?],
        };
        // For mass cancels, and for orders from below feature level 4, the ledger detects duplicates only within an account.
        if self.recent_order(request.cl_ord_id()).is_some_and(|other| other.terms.account_id != request.account_id) {
            return Err(Rejection::IdReused.into());
        }
        let command = |body| {
            let command = api::Command { id: id.clone(), linked: false, body: Some(body) };
            // The node would refuse a whole batch for one malformed command.
            convert::command::command(&command)
                .map_err(|error| invalid(format!("{} {}", error.field, error.message)))?;
            Ok(command)
        };
        bodies.into_iter().map(command).collect()
    }

    /// Resolves Account(1), if the request has it.
    pub(super) async fn account(&mut self, request: &Message) -> Result<Option<u64>, RequestError> {
        let account_id = match (request.number(tags::ACCOUNT), request.get(tags::ACCOUNT)) {
            (Some(number), _) => number,
            (None, None) => return Ok(None),
            (None, Some(name)) => match Box::pin(self.names.account(name)).await {
                Err(LookupError::Client(error)) => return Err(error.into()),
                other => other.map_err(|_| Rejection::UnknownAccount)?,
            },
        };
        if self.config.covers(account_id) { Ok(Some(account_id)) } else { Err(Rejection::UnknownAccount.into()) }
    }

    /// Sends the current batch before a query, so that earlier commands, such as cancels, do not wait for the query.
    async fn lookup_after_flush(&mut self) -> Result<&Lookup, RequestError> {
        self.commands.flush().await?;
        Ok(&self.reporter.lookup)
    }

    async fn instrument(&mut self, request: &Message) -> Result<Arc<Instrument>, RequestError> {
        let symbol = request.get(tags::SYMBOL).ok_or(Rejection::UnknownMarket)?;
        Ok(self.reporter.instruments.by_symbol(symbol).await?.ok_or(Rejection::UnknownMarket)?)
    }

    /// Returns the market of a mass request whose type is in `tag`; 0 means all markets.
    pub(super) async fn market_scope(&mut self, request: &Message, tag: u32) -> Result<u32, RequestError> {
        match request.get(tag) {
            Some("1") => Ok(self.instrument(request).await?.market_id),
            Some("7") => Ok(0),
            _ => Err(invalid(format!("tag {tag} must be 1 (one symbol) or 7 (all orders)")).into()),
        }
    }

    /// Returns the account of an order without Account(1). The ledger recognises a retry only within an account, so a
    /// resent order goes to the account that was the default when it was executed.
    async fn default_account(&self, request: &Request) -> Result<u64, RequestError> {
        let current = self.config.accounts.first().copied();
        let earlier = self.reporter.cursor.default_accounts.iter().filter(|id| Some(**id) != current);
        for &account_id in earlier.filter(|_| is_retry(&request.message)) {
            if self.reporter.lookup.result(account_id, request.cl_ord_id()).await?.is_some() {
                return if self.config.covers(account_id) { Ok(account_id) } else { Err(Rejection::IdReused.into()) };
            }
        }
        Ok(current.ok_or_else(|| invalid("Account(1) is required"))?)
    }

    pub(super) async fn account_or_default(&mut self, request: &Request) -> Result<u64, RequestError> {
        match self.account(&request.message).await? {
            Some(account_id) => Ok(account_id),
            None => self.default_account(request).await,
        }
    }

    async fn new_order(&mut self, request: &mut Request, id: bytes::Bytes) -> Result<Body, RequestError> {
        request.account_id = self.account_or_default(request).await?;
        let instrument = self.instrument(&request.message).await?;
        let terms = terms::parse(&request.message, &instrument)?;
        let terms = api::NewOrder { account_id: request.account_id, session_id: self.session_id, ..terms };
        let mut order = Order::new(id, request.cl_ord_id().to_owned(), terms);
        order.terms.keep_on_disconnect = self.config.keep_multi_day_orders && order.is_multi_day();
        if request.message.get(tags::EXPIRE_DATE).is_some() {
            Box::pin(terms::expire_with_trading_date(self.lookup_after_flush().await?, &mut order.terms)).await?;
        }
        if terms.pricing.is_none() {
            order.terms.protection_rate = Some(terms::protection_rate(&self.config));
        }
        Ok(Body::NewOrder(request.order.insert(order).terms))
    }

    async fn cancel_or_replace(&mut self, request: &mut Request) -> Result<Body, RequestError> {
        let message = &request.message;
        let order_id =
            self.reporter.cursor.lookup_id(message.number(tags::ORDER_ID), message.get(tags::ORIG_CL_ORD_ID));
        // A retry skips this check, because its first execution may be what ended the order.
        if !is_retry(message)
            && let Some(status) = order_id.and_then(|id| self.reporter.cache.evicted_status(id))
        {
            return Err(Failure::Ended(status).into());
        }
        let order = match self.find_order(message, tags::ORIG_CL_ORD_ID).await {
            // The first execution gave the order the request's own ClOrdID.
            Err(RequestError::Failure(_)) if is_retry(message) => {
                let order = self.find_order(message, tags::CL_ORD_ID).await?;
                if order.id != 0 && order.day != self.reporter.lookup.day {
                    return Err(Rejection::UnknownOrder.into());
                }
                order
            }
            order => order?,
        };
        let account_id = order.terms.account_id;
        request.account_id = account_id;
        let order = request.order.insert(order);
        let instrument = self.reporter.instruments.by_id(order.terms.market_id).await?;
        if message.get(tags::SYMBOL) != Some(&instrument.symbol) || terms::side(message)? != order.terms.side() {
            return Err(invalid("Symbol(55) and Side(54) must match the order").into());
        }
        if order.is_quote {
            return Err(invalid("the order is a quote; send a MassQuote or a QuoteCancel").into());
        }
        // Unlike the order id, this reference is known before the order is acknowledged.
        let reference =
            Some(api::OrderReference { reference: Some(Reference::ClientOrderId(order.command_id.clone())) });
        if message.msg_type() == "F" {
            return Ok(Body::CancelOrder(api::CancelOrder { account_id, order: reference }));
        }
        let mut new = terms::parse(message, &instrument)?;
        // An order from an earlier release of the gateway expires at midnight UTC.
        if message.get(tags::EXPIRE_DATE).is_some() && new.expires_at != order.terms.expires_at {
            Box::pin(terms::expire_with_trading_date(self.lookup_after_flush().await?, &mut new)).await?;
        }
        terms::check_replacement(message, order, &new)?;
        let limit_price = match new.pricing {
            Some(Pricing::LimitPrice(price) | Pricing::WorstPrice(price)) => price,
            None if order.terms.protection_rate.is_some() => 0,
            // If a stop order without Price gets a new stop price, its worst price is recalculated.
            None if new.stop_price != 0 && new.stop_price != order.terms.stop_price => {
                Box::pin(terms::protection_price(self.lookup_after_flush().await?, &new)).await?
            }
            _ => 0,
        };
        // The ledger has no stop price for a triggered order, so omit StopPx if the client only repeats the original.
        let stop_price = if order.is_waiting || new.stop_price != order.terms.stop_price { new.stop_price } else { 0 };
        let quantity = new.quantity.saturating_sub_signed(order.uncounted).max(1);
        order.terms.stop_price = new.stop_price;
        Ok(Body::AmendOrder(api::AmendOrder { account_id, order: reference, quantity, limit_price, stop_price }))
    }

    async fn mass_cancel(&mut self, request: &mut Request) -> Result<Vec<Body>, RequestError> {
        let accounts =
            self.account(&request.message).await?.map_or_else(|| self.config.accounts.clone(), |id| vec![id]);
        request.account_id = *accounts.first().ok_or_else(|| invalid("Account(1) is required"))?;
        let market_id = self.market_scope(&request.message, tags::MASS_CANCEL_REQUEST_TYPE).await?;
        let side = terms::side_filter(&request.message)?.into();
        Ok(accounts
            .into_iter()
            .map(|account_id| Body::MassCancel(api::MassCancel { account_id, market_id, side }))
            .collect())
    }

    /// Returns the order that got this ClOrdID today and still has it.
    pub(super) fn todays_order(&self, cl_ord_id: &str) -> Option<&Order> {
        self.reporter.cache.by_cl_ord_id(cl_ord_id).filter(|order| order.day == self.reporter.lookup.day)
    }

    /// Like [`Self::todays_order`], or the order that will have this ClOrdID if a request in flight succeeds.
    fn recent_order(&self, cl_ord_id: &str) -> Option<&Order> {
        self.todays_order(cl_ord_id).or_else(|| self.queue.order_of(cl_ord_id))
    }

    /// Finds the order that a request identifies by OrderID, or by any of its ClOrdIDs in `tag`.
    pub(super) async fn find_order(&mut self, request: &Message, tag: u32) -> Result<Order, RequestError> {
        let (account_id, order_id) = (self.account(request).await?, request.number(tags::ORDER_ID));
        let matches = |order: &Order| {
            account_id.is_none_or(|id| id == order.terms.account_id)
                && order_id.is_none_or(|id| order.id == id || order.id == 0)
        };
        let cl_ord_id = request.get(tag);
        let recent = cl_ord_id.and_then(|cl_ord_id| self.recent_order(cl_ord_id));
        // If a resent request was executed before, the order now has the request's own ClOrdID.
        let recent = recent.or_else(|| self.recent_order(request.get(tags::CL_ORD_ID)?).filter(|_| is_retry(request)));
        // OrderID tells today's order from one that had the same ClOrdID on an earlier day.
        let of_earlier_day = order_id.and_then(|id| self.reporter.cache.get(id));
        let recent = of_earlier_day.filter(|order| Some(order.cl_ord_id.as_str()) == cl_ord_id).or(recent);
        let order = match (recent, self.reporter.cursor.lookup_id(order_id, cl_ord_id), cl_ord_id) {
            (Some(order), ..) => Some(order.clone()),
            (None, Some(id), _) => self.order_by_id(id).await?,
            (None, None, Some(cl_ord_id)) => {
                match Box::pin(self.reporter.lookup.order_id(account_id, cl_ord_id)).await? {
                    Some(id) => self.order_by_id(id).await?,
                    // The order may be in an account that the request omits, or have the key of an earlier day.
                    None => {
                        Box::pin(self.reporter.read_open_orders()).await?;
                        match self.reporter.cache.of_any_day(cl_ord_id) {
                            Some(order) => Some(order.clone()),
                            None => Box::pin(self.ended_order_of_earlier_day(account_id, cl_ord_id)).await?,
                        }
                    }
                }
            }
            (None, None, None) => None,
        };
        Ok(order.filter(matches).ok_or(Rejection::UnknownOrder)?)
    }

    /// Returns the order that last had this ClOrdID on an earlier trading day, if it is a multi-day order and has ended.
    /// FIX lets a client reuse the ClOrdID(11) of any other order, whose fills must not be reported for an order that
    /// was lost today.
    async fn ended_order_of_earlier_day(
        &self,
        account_id: Option<u64>,
        cl_ord_id: &str,
    ) -> Result<Option<Order>, ClientError> {
        let likely_account = account_id.or_else(|| self.config.accounts.first().copied());
        let accounts: Vec<_> = likely_account.into_iter().chain([ANY_ACCOUNT]).collect();
        let (_, earlier_days) = self.reporter.cursor.days.split_last().expect("a logon records its day");
        // A ClOrdID that was rejected today does not mean an earlier order.
        if earlier_days.is_empty() || self.reporter.lookup.result(accounts[0], cl_ord_id).await?.is_some() {
            return Ok(None);
        }
        for &day in earlier_days.iter().rev() {
            let lookup = Lookup { day, ..self.reporter.lookup.clone() };
            if let Some(id) = lookup.order_id_in(accounts.clone(), cl_ord_id).await? {
                return Ok(self.order_by_id(id).await?.filter(|order| order.open == 0 && order.is_multi_day()));
            }
        }
        Ok(None)
    }

    /// Returns one of the session's orders, even if it was entered after the last event that has been reported.
    pub(super) async fn order_by_id(&self, id: u64) -> Result<Option<Order>, ClientError> {
        if let Some(order) = self.reporter.cache.get(id) {
            return Ok(Some(order.clone()));
        }
        Ok(self.reporter.lookup.orders(&[id], self.reporter.cursor.reported.max(self.head)).await?.pop())
    }
}
