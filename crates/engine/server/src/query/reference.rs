//! Assets, markets and accounts.

use std::collections::BTreeSet;

use super::Queries;
use super::readable::{ReadableAccounts, token_not_readable};
use crate::auth::authenticate::Caller;
use crate::convert::state;
use crate::errors::ApiError;
use crate::limits::HOLDS_MAX;
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Account;
use counterfoil_core::types::{AccountId, Code};
use counterfoil_proto::convert::{Invalid, ToWire, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(super) async fn get_asset(&self, req: pb::GetAssetRequest) -> Result<pb::GetAssetResponse, ApiError> {
        use pb::get_asset_request::Key;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let key = req.key.ok_or_else(|| Invalid::missing("key"))?;
        let name = match &key {
            Key::AssetId(id) => request::asset_id(*id, "asset_id")?.to_string(),
            Key::Code(code) => code.clone(),
        };
        let find = move |ledger: &Ledger| match key {
            Key::AssetId(id) => ledger.asset(counterfoil_core::types::AssetId(id)).map(state::asset),
            Key::Code(code) => Code::new(&code).and_then(|code| ledger.asset_by_code(code)).map(state::asset),
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let asset = state_read.value.ok_or(ApiError::NotFound { what: "asset", key: name })?;
        Ok(pb::GetAssetResponse { asset: Some(asset), position: Some(state_read.position) })
    }

    pub(super) async fn list_assets(&self, req: pb::ListAssetsRequest) -> Result<pb::ListAssetsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "assets", &[])?;
        let list = move |ledger: &Ledger| {
            let (assets, token) = page.slice(ledger.assets());
            (assets.into_iter().map(state::asset).collect(), token)
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (assets, next_page_token) = state_read.value;
        Ok(pb::ListAssetsResponse { assets, next_page_token, position: Some(state_read.position) })
    }

    pub(super) async fn get_market(&self, req: pb::GetMarketRequest) -> Result<pb::GetMarketResponse, ApiError> {
        use pb::get_market_request::Key;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let key = req.key.ok_or_else(|| Invalid::missing("key"))?;
        let name = match &key {
            Key::MarketId(id) => request::market_id(*id, "market_id")?.to_string(),
            Key::Symbol(symbol) => symbol.clone(),
        };
        let find = move |ledger: &Ledger| {
            let market = match key {
                Key::MarketId(id) => ledger.market(counterfoil_core::types::MarketId(id)),
                Key::Symbol(symbol) => Code::new(&symbol).and_then(|symbol| ledger.market_by_symbol(symbol)),
            }?;
            let schedule = ledger.schedule(market.id).map(|it| it.to_wire()).collect();
            let calendar = ledger.calendar_of(market.id).map(|it| it.to_wire());
            Some(pb::Market { schedule, calendar, ..state::market(ledger, market) })
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let market = state_read.value.ok_or(ApiError::NotFound { what: "market", key: name })?;
        Ok(pb::GetMarketResponse { market: Some(market), position: Some(state_read.position) })
    }

    pub(super) async fn list_markets(&self, req: pb::ListMarketsRequest) -> Result<pb::ListMarketsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "markets", &[])?;
        let list = move |ledger: &Ledger| {
            let (markets, token) = page.slice(ledger.markets());
            (markets.into_iter().map(|market| state::market(ledger, market)).collect(), token)
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (markets, next_page_token) = state_read.value;
        Ok(pb::ListMarketsResponse { markets, next_page_token, position: Some(state_read.position) })
    }

    pub(super) async fn get_account(&self, req: pb::GetAccountRequest) -> Result<pb::GetAccountResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::account_id(req.account_id, "account_id")?;
        let find = move |ledger: &Ledger| {
            let account = state::account(ledger, ledger.account(id)?);
            let balances = ledger.balances(id).map(|balance| state::balance(ledger, balance)).collect();
            let holds = ledger.holds(id).take(HOLDS_MAX + 1);
            let mut holds: Vec<_> = holds.map(|(hold, asset, amount)| state::hold(hold, asset, amount)).collect();
            let holds_truncated = holds.len() > HOLDS_MAX;
            holds.truncate(HOLDS_MAX);
            let account = Some(account);
            let trading_limits = ledger.trading_limits(id).map(|it| it.to_wire()).collect();
            let expected = ledger.expected_assets(id).map(|asset| state::normal_balance(ledger, id, asset)).collect();
            let position = None;
            Some(pb::GetAccountResponse {
                account,
                balances,
                holds,
                holds_truncated,
                position,
                trading_limits,
                expected,
            })
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let response = state_read.value.ok_or_else(|| no_account(id))?;
        Ok(pb::GetAccountResponse { position: Some(state_read.position), ..response })
    }

    pub(super) async fn list_accounts(
        &self,
        req: pb::ListAccountsRequest,
        caller: Caller,
    ) -> Result<pb::ListAccountsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "accounts", &[])?;
        let state_read = self.reads.inspect(consistency, move |ledger| accounts(ledger, &page, &caller)).await?;
        let (accounts, next_page_token) = state_read.value?;
        Ok(pb::ListAccountsResponse { accounts, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns a page of the accounts that the caller may read. Redacting a page of all accounts would leave the id of a
/// hidden account in the page token.
fn accounts(ledger: &Ledger, page: &PageQuery, caller: &Caller) -> Result<(Vec<pb::Account>, String), Invalid> {
    let readable = ReadableAccounts::of(ledger, caller);
    let (after, limit) = (page.after.map(|after| AccountId(after.key)), page.size + 1);
    let accounts: Vec<_> = match (readable.is_everything(), page.descending) {
        (true, false) => ledger.accounts(after, limit).map(|it| (BY_CREATION, it)).collect(),
        (true, true) => ledger.accounts_newest_first(after, limit).map(|it| (BY_CREATION, it)).collect(),
        (false, _) => restricted_accounts(&readable, page)?,
    };
    let item = |(offset, it): (u32, &Account)| (Cursor { key: it.id.0, offset }, state::account(ledger, it));
    Ok(page.fill(accounts.into_iter().map(item), None))
}

/// The cursor offsets that mark the two parts of a restricted caller's list.
const BY_CREATION: u32 = 0;
const BY_NAME: u32 = 1;

/// Returns the next accounts of a restricted caller's list, each with its part of the list. The accounts that were
/// granted by number come first, in creation order. Those below the caller's prefixes follow in name order, because
/// sorting them by creation would require reading all of them for every page.
fn restricted_accounts<'a>(
    readable: &ReadableAccounts<'a>,
    page: &PageQuery,
) -> Result<Vec<(u32, &'a Account)>, Invalid> {
    let after_in = |part| page.after.filter(|after| after.offset == part).map(|after| AccountId(after.key));
    let (after_granted, after_named) = (after_in(BY_CREATION), after_in(BY_NAME));
    let mut granted = readable.granted().to_vec();
    let granted_ids: BTreeSet<AccountId> = granted.iter().map(|account| account.id).collect();
    if page.descending {
        granted.reverse();
    }
    let start = match after_granted {
        Some(id) => granted.iter().position(|account| account.id == id).ok_or_else(token_not_readable)? + 1,
        None => 0,
    };
    let granted = granted.into_iter().skip(start).map(|account| (BY_CREATION, account));
    let named = readable.named(None, after_named, page.descending)?;
    let named = named.accounts().filter(|account| !granted_ids.contains(&account.id)).map(|account| (BY_NAME, account));
    let limit = page.size + 1;
    Ok(match page.descending {
        false if after_named.is_some() => named.take(limit).collect(),
        false => granted.chain(named).take(limit).collect(),
        true if after_granted.is_some() => granted.take(limit).collect(),
        true => named.chain(granted).take(limit).collect(),
    })
}

/// Returns the `NOT_FOUND` error for an account.
pub(super) fn no_account(id: AccountId) -> ApiError {
    ApiError::NotFound { what: "account", key: id.to_string() }
}
