//! The trading screen: the parts of a market's page that belong to one account.
//!
//! `ticket` has the forms, and `activity` shows the account's orders, fills, position and balances.

mod activity;
mod screen;
mod ticket;

use counterfoil_proto::v1 as pb;
use maud::Html;
use pb::right::Over;
use tonic::{Code, Status};

use self::screen::{Screen, label, order_in};
use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::view::page::Part;

/// The maximum number of accounts that the account field suggests.
const SUGGESTIONS_MAX: usize = 20;

/// Returns the parts of the trading screen, or no parts if no account is selected and the user may not trade in this
/// market.
///
/// # Errors
/// Returns the API's error if a call fails.
pub async fn parts(
    client: &ApiClient,
    query: &Query,
    viewer: &Viewer,
    instrument: &Instrument,
) -> Result<Vec<Part>, Status> {
    let suggestions = suggestions(client, viewer).await?;
    let selected = match query.get("account") {
        "" => suggestions.first().map_or("", String::as_str),
        text => text,
    };
    if selected.is_empty() && !viewer.trades_in(instrument.market.market_id) {
        return Ok(Vec::new());
    }
    let account = readable_account(client, viewer, selected).await?;
    let screen = Screen { client, query, viewer, instrument, account, suggestions };
    let mut parts = Vec::new();
    if let Some(body) = screen.ticket().await? {
        parts.push(Part { id: "enter", body });
    }
    parts.push(Part { id: "position", body: screen.position().await? });
    if let Some(account) = screen.account() {
        parts.push(Part { id: "own-orders", body: screen.open_orders(account).await? });
        parts.push(Part { id: "own-fills", body: screen.fills(account).await? });
    }
    Ok(parts)
}

/// Renders the current state of the order that the user has just placed, amended or cancelled, if there is one.
///
/// # Errors
/// Returns the API's error if the call fails.
pub async fn outcome(client: &ApiClient, query: &Query, instrument: &Instrument) -> Result<Html, Status> {
    let order = order_in(client, query.number("order"), instrument).await?;
    Ok(order.map(|order| activity::outcome(&order, instrument)).unwrap_or_default())
}

/// Returns the names or numbers of the demo accounts and of the accounts that the user's trader roles specify.
async fn suggestions(client: &ApiClient, viewer: &Viewer) -> Result<Vec<String>, Status> {
    let caller = &viewer.caller;
    let rights = caller.rights.iter().chain(&caller.inherited_rights);
    let scopes: Vec<Over> = rights.filter(|it| it.role() == pb::Role::Trader).filter_map(|it| it.over).collect();
    let granted = scopes.iter().filter_map(|over| if let Over::AccountId(id) = over { Some(*id) } else { None });
    let ids = viewer.demo_accounts.iter().copied().chain(granted);
    let ids: Vec<u64> = ids.filter(|id| viewer.trades_for(*id, "")).take(SUGGESTIONS_MAX).collect();
    let names = client.account_names(ids.clone()).await?;
    let mut labels: Vec<String> = ids.iter().map(|id| label(*id, names.get(*id))).collect();
    let prefix = caller.prefixes.iter().find(|prefix| scopes.contains(&Over::PrefixId(prefix.prefix_id)));
    if let Some(prefix) = prefix.filter(|_| caller.enabled && labels.is_empty()) {
        let request = pb::ListNamedAccountsRequest {
            name_prefix: prefix.name_prefix.clone(),
            page: Some(pb::Page { size: SUGGESTIONS_MAX as u32, ..pb::Page::default() }),
            consistency: client.read_consistency(),
            ..Default::default()
        };
        let accounts = client.call_optional(request).await?.unwrap_or_default().accounts;
        labels.extend(accounts.into_iter().filter_map(|it| Some(it.account?.name)));
    }
    Ok(labels)
}

async fn readable_account(
    client: &ApiClient,
    viewer: &Viewer,
    text: &str,
) -> Result<Option<pb::GetAccountResponse>, Status> {
    if text.is_empty() {
        return Ok(None);
    }
    match client.account(text).await {
        Ok(pb::AccountLabel { account_id, name }) if account_id != 0 && viewer.reads_account(account_id, &name) => {
            client.call_optional(pb::GetAccountRequest { account_id, consistency: client.read_consistency() }).await
        }
        Err(status) if status.code() != Code::NotFound => Err(status),
        _ => Ok(None),
    }
}
