//! The trading screen: the parts of a market's page that belong to one account.
//!
//! `ticket` has the forms, and `activity` shows the account's orders, fills, position and balances.

mod activity;
mod ticket;

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use pb::right::Over;
use tonic::{Code, Status};

use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::http::query::Query;
use crate::view::page::{Part, Viewer};

/// The maximum number of accounts that the account field suggests.
const SUGGESTIONS_MAX: usize = 20;

/// The data that all parts of the trading screen share.
#[derive(Debug)]
struct Screen<'a> {
    client: &'a ApiClient,
    query: &'a Query,
    viewer: &'a Viewer,
    instrument: &'a Instrument,
    /// The selected account; `None` if there is none, or if the user may not read it.
    account: Option<pb::GetAccountResponse>,
    /// The names or numbers of some accounts that the user may trade for.
    suggestions: Vec<String>,
}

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
pub async fn outcome(client: &ApiClient, query: &Query, instrument: &Instrument) -> Result<Markup, Status> {
    let order = order_in(client, query.number("order"), instrument).await?;
    Ok(order.map(|order| activity::outcome(&order, instrument)).unwrap_or_default())
}

/// Fetches an order, if it is in this market and the user may read it.
async fn order_in(client: &ApiClient, id: Option<u64>, instrument: &Instrument) -> Result<Option<pb::Order>, Status> {
    let Some(id) = id.filter(|id| *id != 0) else { return Ok(None) };
    let order =
        client.call_optional(crate::pages::orders::request(client, id)).await?.and_then(|response| response.order);
    Ok(order.filter(|order| order.market_id == instrument.market.market_id))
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

/// Returns the text that identifies an account in a form: its name if it has one, and otherwise its number.
fn label(id: u64, name: &str) -> String {
    if name.is_empty() { id.to_string() } else { name.to_owned() }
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

impl Screen<'_> {
    fn account(&self) -> Option<&pb::Account> {
        self.account.as_ref()?.account.as_ref()
    }

    /// Returns the text of an account field: the selected account, or else what the user entered.
    fn account_text(&self) -> String {
        self.account().map_or_else(|| self.query.get("account").to_owned(), |it| label(it.account_id, &it.name))
    }

    /// Renders the hidden field that keeps the chart's interval when a form is submitted.
    fn interval_input(&self) -> Markup {
        html! { input type="hidden" name="interval" value=(self.query.get("interval")); }
    }
}

/// Returns the URL of a market's trading screen for an account, with the chart interval of `query`.
fn screen_url(market_id: u32, account_id: u64, query: &Query, field: &str, value: &str) -> String {
    let fields = Query::of(&[("account", &account_id.to_string()), ("interval", query.get("interval"))]);
    fields.with(&format!("/markets/{market_id}"), field, value)
}

/// Renders the links that amend and cancel an open order.
pub fn order_actions(order: &pb::Order, query: &Query) -> Markup {
    let id = order.order_id.to_string();
    let cancel = Query::of(&[("interval", query.get("interval"))]).with("/enter/cancel", "order", &id);
    html! {
        a href=(screen_url(order.market_id, order.account_id, query, "amend", &id) + "#enter") { "Amend" }
        " · "
        a href=(cancel) { "Cancel" }
    }
}
