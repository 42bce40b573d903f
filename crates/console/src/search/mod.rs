//! The search page: looks up a term as every kind of id or name that it could be.

mod names;

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use tonic::Status;

use self::names::Results;
use crate::accounts;
use crate::api::ApiClient;
use crate::format::{hex, parse_hex};
use crate::orders::result;
use crate::page::{Page, PageError, Refresh, Section, Viewer};
use crate::principals::Principals;
use crate::query::Query;

/// Renders the search form and its results.
pub async fn page(client: &ApiClient, query: &Query, viewer: &Viewer) -> Result<Page, PageError> {
    let term = query.get("q");
    let mut results = Results::default();
    if let Some(number) = term.parse::<u64>().ok().filter(|number| *number != 0) {
        find_by_number(client, viewer, number, &mut results.exact).await?;
    }
    if let Some(id) = parse_hex(term) {
        let account = query.number("account").filter(|account| viewer.reads_account(*account));
        find_by_command_id(client, viewer, &id, account, &mut results.exact).await?;
    }
    if !term.is_empty() {
        names::find(client, viewer, term, &mut results).await?;
    }
    let body = html! {
        form.line {
            label {
                "Search for "
                input type="search" name="q" value=(term) size="36";
            }
            label {
                "Account (optional) "
                input name="account" value=(query.get("account")) size="8";
            }
            button { "Search" }
        }
        @if results.exact.is_empty() && results.similar.is_empty() && !term.is_empty() {
            p.answer {
                "No results for "
                strong { (term) }
                ". Results include only what you have permission to view."
            }
        }
        @for found in &results.exact {
            div.found { (found) }
        }
        @if !results.similar.is_empty() {
            h3 { "Similar names" }
        }
        @for found in &results.similar {
            div.found { (found) }
        }
        p.quiet {
            "Search by account, order or work order ID, hexadecimal transfer or command ID, asset code, market symbol, \
             plant or plan name, or lot number. Case and punctuation are ignored. To find a trading command, also \
             enter its account: its ID is unique only within that account."
        }
    };
    Ok(Page::new(Section::Other, "Search").at(Refresh::Never).part("found", body))
}

async fn find_by_number(client: &ApiClient, viewer: &Viewer, id: u64, found: &mut Vec<Markup>) -> Result<(), Status> {
    let consistency = client.read_consistency();
    if viewer.reads_account(id)
        && client.call_optional(pb::GetAccountRequest { account_id: id, consistency }).await?.is_some()
    {
        found.push(html! {
            "Account "
            (accounts::link(id))
        });
    }
    let order = Some(pb::OrderReference { reference: Some(pb::order_reference::Reference::OrderId(id)) });
    if client.call_optional(pb::GetOrderRequest { account_id: 0, order, consistency }).await?.is_some() {
        found.push(html! {
            "Order "
            a href=(format!("/orders/{id}")) { (id) }
        });
    }
    let request = pb::GetWorkOrderRequest { work_order_id: id, consistency, with_standard: false };
    if viewer.reads_any_plant() && client.call_optional(request).await?.is_some() {
        found.push(html! {
            "Work order "
            a href=(format!("/work-orders/{id}")) { (id) }
        });
    }
    Ok(())
}

async fn find_by_command_id(
    client: &ApiClient,
    viewer: &Viewer,
    id: &[u8],
    account: Option<u64>,
    found: &mut Vec<Markup>,
) -> Result<(), Status> {
    use pb::CommandScope as Scope;
    let consistency = client.read_consistency();
    let scopes = [
        (Scope::Transfer, "transfers"),
        (Scope::Admin, "assets, accounts, markets and permissions"),
        (Scope::Production, "production"),
        (Scope::Trading, "trading"),
    ];
    for (scope, name) in scopes {
        let account_id = match (scope, account) {
            (Scope::Trading, None) => continue,
            (Scope::Trading, Some(account)) => account,
            _ => 0,
        };
        let request =
            pb::GetCommandResultRequest { scope: scope.into(), account_id, id: id.to_vec().into(), consistency };
        if let Some(answer) = client.call_optional(request).await? {
            found.push(result(name, &answer, &Principals::visible_to(client, viewer).await?));
        }
    }
    if found.is_empty()
        && client
            .call_optional(pb::GetTransferRequest { transfer_id: id.to_vec().into(), consistency })
            .await?
            .is_some()
    {
        found.push(html! {
            "Transfer "
            a href=(format!("/transfers/{}", hex(id))) {
                code { (hex(id)) }
            }
        });
    }
    Ok(())
}
