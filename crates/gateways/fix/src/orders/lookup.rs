//! Queries the ledger for orders and commands that are not in a session's memory. The normal order flow needs none.

use std::borrow::Cow;
use std::sync::Arc;

use counterfoil_client::{Client, ClientError, api, id_to_hex};
use futures::{StreamExt as _, TryStreamExt as _, stream};

use super::keys::{self, Key};
use super::order::Order;
use crate::config::{SessionConfig, SessionKind};
use crate::error::found;
use crate::instruments::listed_markets;

/// The API's maximum page size, which is also the number of orders that `GetOrderStates` accepts.
const PAGE_SIZE: u32 = 1_000;
/// The number of concurrent queries in a search of several accounts or markets.
const QUERIES_MAX: usize = 16;

/// Stands for the account of a request that the ledger accepted from feature level 4 on.
pub const ANY_ACCOUNT: u64 = 0;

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
    pub fn cl_ord_id<'a>(&self, key: &'a str) -> Option<Cow<'a, str>> {
        Key::parse(key).filter(|key| self.is_drop_copy() || key.comp_id == self.config.comp_id).map(|key| key.cl_ord_id)
    }

    /// Returns the key of the session's request with this ClOrdID, on the current trading day.
    pub fn key(&self, cl_ord_id: &str) -> bytes::Bytes {
        Key { comp_id: &self.config.comp_id, day: self.day, cl_ord_id: cl_ord_id.into() }.into_bytes()
    }

    /// Returns the first ClOrdID of an order, or `None` if the session does not report on the order.
    pub fn first_cl_ord_id(&self, account_id: u64, key: &str, command_id: &[u8]) -> Option<String> {
        let foreign = || if key.is_empty() { id_to_hex(command_id) } else { key.to_owned() };
        let cl_ord_id = self.cl_ord_id(key).map(Cow::into_owned).or_else(|| self.is_drop_copy().then(foreign));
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
        let mut accounts = account_id.map_or_else(|| self.config.accounts.clone(), |id| vec![id]);
        if accounts.is_empty() {
            accounts.push(ANY_ACCOUNT);
        }
        self.order_id_in(accounts, cl_ord_id).await
    }

    /// Like [`Self::order_id`], in the first of these accounts that has such an order.
    pub async fn order_id_in(&self, accounts: Vec<u64>, cl_ord_id: &str) -> Result<Option<u64>, ClientError> {
        let mut results = stream::iter(accounts).map(|id| self.result(id, cl_ord_id)).buffered(QUERIES_MAX);
        while let Some(result) = results.try_next().await? {
            if let Some(order) = result.and_then(|result| result.order) {
                return Ok(Some(order.order_id));
            }
        }
        Ok(None)
    }

    /// Returns the ids of the session's open orders.
    pub async fn open_orders(&self) -> Result<Vec<u64>, ClientError> {
        let of_account = |account_id| (account_id, 0);
        if !self.config.accounts.is_empty() {
            return self.open_in_all(self.config.accounts.iter().copied().map(of_account).collect()).await;
        }
        let markets = listed_markets(&self.client).await?.iter().map(|market| (0, market.market_id)).collect();
        // The ledger refuses to list a market that has very many orders.
        if let Some(ids) = found(self.open_in_all(markets).await)? {
            return Ok(ids);
        }
        let page = Some(api::Page { size: PAGE_SIZE, ..Default::default() });
        let (mut pages, mut ids) =
            (self.client.pages(api::ListAccountsRequest { page, ..Default::default() }), Vec::new());
        while let Some(page) = pages.next().await? {
            ids.extend(self.open_in_all(page.accounts.iter().map(|it| of_account(it.account_id)).collect()).await?);
        }
        Ok(ids)
    }

    /// Searches pairs of an account and a market, of which one is 0.
    async fn open_in_all(&self, scopes: Vec<(u64, u32)>) -> Result<Vec<u64>, ClientError> {
        let searches = stream::iter(scopes).map(|(account_id, market_id)| self.open_in(account_id, market_id));
        searches.buffer_unordered(QUERIES_MAX).try_concat().await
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

    /// Returns those of the orders that are the session's, as they were after an event.
    pub async fn orders(&self, mut ids: &[u64], through_sequence: u64) -> Result<Vec<Order>, ClientError> {
        let mut orders = Vec::new();
        while !ids.is_empty() {
            let order_ids = ids[..ids.len().min(PAGE_SIZE as usize)].to_vec();
            let request =
                api::GetOrderStatesRequest { order_ids, through_sequence, key_prefix: keys::PREFIX.to_owned() };
            let response = Box::pin(self.client.get_order_states(request)).await?;
            orders.extend(response.orders.iter().filter_map(|state| self.convert(state)));
            let rest = ids.get(response.covered as usize..).filter(|rest| rest.len() < ids.len());
            ids = rest.ok_or_else(|| ClientError::Protocol(format!("{} orders were covered", response.covered)))?;
        }
        Ok(orders)
    }

    fn convert(&self, state: &api::OrderState) -> Option<Order> {
        let order = state.order.as_ref()?;
        let first = self.first_cl_ord_id(order.account_id, &order.client_order_key, &order.client_order_id)?;
        let (cl_ord_id, key) = match self.cl_ord_id(&state.latest_key) {
            Some(latest) => (latest.into_owned(), &state.latest_key),
            None => (first, &order.client_order_key),
        };
        Some(Order { day: keys::day_of(key), ..Order::from_ledger(order, state, cl_ord_id) })
    }
}
