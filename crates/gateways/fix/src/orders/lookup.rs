//! Queries the ledger for orders and commands that are not in a session's memory. The normal order flow needs none.

use std::sync::Arc;

use counterfoil_client::api::{self, order_reference::Reference};
use counterfoil_client::{Client, ClientError, id_to_hex};
use futures::{StreamExt as _, TryStreamExt as _, stream};

use super::keys::{self, Key};
use super::order::Order;
use crate::config::{SessionConfig, SessionKind};
use crate::error::found;
use crate::instruments::listed_markets;

/// The API's maximum page size, which is also the number of fills that `GetOrder` returns.
const PAGE_SIZE: u32 = 1_000;
/// The number of concurrent queries in a search of several accounts or markets.
const QUERIES_MAX: usize = 16;

/// The ledger, as one session sees it.
#[derive(Debug, Clone)]
pub struct Lookup {
    pub client: Client,
    pub config: Arc<SessionConfig>,
    /// The trading day of the connection, as in [`Key::day`].
    pub day: u32,
}

impl Lookup {
    pub fn is_drop_copy(&self) -> bool {
        self.config.kind == SessionKind::DropCopy
    }

    /// Returns the ClOrdID in a key, if the key is from this session or, in a drop copy, from any FIX session.
    pub fn cl_ord_id<'a>(&self, key: &'a str) -> Option<&'a str> {
        Key::parse(key).filter(|key| self.is_drop_copy() || key.comp_id == self.config.comp_id).map(|key| key.cl_ord_id)
    }

    /// Returns the key of the session's request with this ClOrdID, on the current trading day.
    pub fn key(&self, cl_ord_id: &str) -> bytes::Bytes {
        Key { comp_id: &self.config.comp_id, day: self.day, cl_ord_id }.to_bytes()
    }

    /// Returns the first ClOrdID of an order, or `None` if the session does not report on the order.
    pub fn first_cl_ord_id(&self, account_id: u64, key: &str, command_id: &[u8]) -> Option<String> {
        let foreign = || if key.is_empty() { id_to_hex(command_id) } else { key.to_owned() };
        let cl_ord_id = self.cl_ord_id(key).map(str::to_owned).or_else(|| self.is_drop_copy().then(foreign));
        cl_ord_id.filter(|_| self.config.covers(account_id))
    }

    /// Returns the result of the session's request with this ClOrdID.
    pub async fn result(&self, account_id: u64, cl_ord_id: &str) -> Result<Option<api::CommandResult>, ClientError> {
        let (scope, id) = (api::CommandScope::Trading.into(), self.key(cl_ord_id));
        let request = api::GetCommandResultRequest { scope, account_id, id, consistency: None };
        Ok(found(Box::pin(self.client.get_command_result(request)).await)?.and_then(|response| response.result))
    }

    /// Returns the id of the order that once had this ClOrdID, in the given account or else in any of the session's.
    pub async fn order_id(&self, account_id: Option<u64>, cl_ord_id: &str) -> Result<Option<u64>, ClientError> {
        let accounts = account_id.map_or_else(|| self.config.accounts.clone(), |id| vec![id]);
        let mut results = stream::iter(accounts).map(|id| self.result(id, cl_ord_id)).buffered(QUERIES_MAX);
        while let Some(result) = results.try_next().await? {
            if let Some(order) = result.and_then(|result| result.order) {
                return Ok(Some(order.order_id));
            }
        }
        Ok(None)
    }

    /// Returns the ids of the session's open orders, in ascending order.
    pub async fn open_orders(&self) -> Result<Vec<u64>, ClientError> {
        let mut scopes: Vec<_> = self.config.accounts.iter().map(|account_id| (*account_id, 0)).collect();
        if scopes.is_empty() {
            scopes.extend(listed_markets(&self.client).await?.iter().map(|market| (0, market.market_id)));
        }
        let searches = stream::iter(scopes).map(|(account_id, market_id)| self.open_in(account_id, market_id));
        let mut ids: Vec<u64> = searches.buffer_unordered(QUERIES_MAX).try_concat().await?;
        ids.sort_unstable();
        Ok(ids)
    }

    async fn open_in(&self, account_id: u64, market_id: u32) -> Result<Vec<u64>, ClientError> {
        let page = Some(api::Page { size: PAGE_SIZE, ..Default::default() });
        let mut pages = self.client.pages(api::ListOrdersRequest { account_id, market_id, page, ..Default::default() });
        let mut ids = Vec::new();
        while let Some(page) = pages.next().await? {
            let own = page.orders.iter().filter(|order| self.cl_ord_id(&order.client_order_key).is_some());
            ids.extend(own.map(|order| order.order_id));
        }
        Ok(ids)
    }

    /// Returns one of the session's orders, with its first ClOrdID and its current terms. Only the fills with a
    /// sequence below `before` are counted.
    pub async fn order(&self, id: u64, before: u64) -> Result<Option<Order>, ClientError> {
        let reference = Some(api::OrderReference { reference: Some(Reference::OrderId(id)) });
        let request = api::GetOrderRequest { account_id: 0, order: reference, consistency: None };
        let response = found(Box::pin(self.client.get_order(request)).await)?;
        let Some(api::GetOrderResponse { order: Some(current), mut fills, .. }) = response else { return Ok(None) };
        let cl_ord_id = self.first_cl_ord_id(current.account_id, &current.client_order_key, &current.client_order_id);
        let Some(mut order) = cl_ord_id.map(|cl_ord_id| Order::from_ledger(&current, cl_ord_id)) else {
            return Ok(None);
        };
        order.day = keys::day_of(&current.client_order_key);
        if fills.len() >= PAGE_SIZE as usize {
            fills = Box::pin(self.all_fills(&current)).await?;
        }
        for fill in fills.iter().filter(|fill| fill.trade_id < before && fill.corrects_trade_id == 0) {
            order.add_fill(fill.price, fill.quantity.cast_signed());
        }
        Ok(Some(order))
    }

    /// Scans the account's trades back to the order's entry.
    async fn all_fills(&self, order: &api::Order) -> Result<Vec<api::Trade>, ClientError> {
        let &api::Order { order_id, account_id, market_id, .. } = order;
        let page = Some(api::Page { size: PAGE_SIZE, token: String::new(), descending: true });
        let mut pages = self.client.pages(api::ListTradesRequest { account_id, market_id, page, consistency: None });
        let mut fills = Vec::new();
        while let Some(api::ListTradesResponse { trades, .. }) = pages.next().await? {
            let is_last = trades.last().is_some_and(|it| it.trade_id < order_id);
            fills.extend(trades.into_iter().filter(|it| [it.maker_order_id, it.taker_order_id].contains(&order_id)));
            if is_last {
                break;
            }
        }
        Ok(fills)
    }
}
