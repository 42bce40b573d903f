//! The search page: looks up a term as every kind of id or name that it could be.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use tonic::Status;

use crate::accounts;
use crate::api::ApiClient;
use crate::format::{hex, parse_hex};
use crate::orders::result;
use crate::page::{Page, PageError, Refresh, Section, Viewer};
use crate::principals::Principals;
use crate::query::{Query, in_path};

/// Renders the search form and its results.
pub async fn page(client: &ApiClient, query: &Query, viewer: &Viewer) -> Result<Page, PageError> {
    let term = query.get("q");
    let mut found = Vec::new();
    if let Ok(number) = term.parse::<u64>() {
        find_by_number(client, number, &mut found).await?;
    }
    if let Some(id) = parse_hex(term) {
        find_by_command_id(client, viewer, &id, query.number("account"), &mut found).await?;
    }
    find_by_name(client, term, &mut found).await?;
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
        @if found.is_empty() && !term.is_empty() {
            p.answer {
                "No results for "
                strong { (term) }
                ". Results include only what you have permission to view."
            }
        }
        @for found in &found {
            div.found { (found) }
        }
        p.quiet {
            "Search by account, order or work order ID, hexadecimal transfer or command ID, asset code, market symbol \
             or lot number. To find a trading command, also enter its account: its ID is unique only within that \
             account."
        }
    };
    Ok(Page::new(Section::Other, "Search").at(Refresh::Never).part("found", body))
}

async fn find_by_number(client: &ApiClient, id: u64, found: &mut Vec<Markup>) -> Result<(), Status> {
    let consistency = client.read_consistency();
    if client.call_optional(pb::GetAccountRequest { account_id: id, consistency }).await?.is_some() {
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
    if client
        .call_optional(pb::GetWorkOrderRequest { work_order_id: id, consistency, with_standard: false })
        .await?
        .is_some()
    {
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

async fn find_by_name(client: &ApiClient, name: &str, found: &mut Vec<Markup>) -> Result<(), Status> {
    if name.is_empty() {
        return Ok(());
    }
    let consistency = client.read_consistency();
    let key = Some(pb::get_market_request::Key::Symbol(name.to_owned()));
    if let Some(market) =
        ignore_lookup_error(client.of(pb::GetMarketRequest { key, consistency }).await)?.and_then(|it| it.market)
    {
        found.push(html! {
            "Market "
            a href=(format!("/markets/{}", market.market_id)) { (market.symbol) }
        });
    }
    let key = Some(pb::get_asset_request::Key::Code(name.to_owned()));
    if let Some(asset) =
        ignore_lookup_error(client.of(pb::GetAssetRequest { key, consistency }).await)?.and_then(|it| it.asset)
    {
        found.push(html! {
            "Asset "
            a href=(format!("/items/{}", asset.asset_id)) { (asset.code) }
        });
    }
    // A lot number is unique only within an item, so check every lot-tracked item.
    let page = Some(pb::Page { size: 1_000, ..pb::Page::default() });
    let items = client.call_optional(pb::ListItemsRequest { page, consistency }).await?.unwrap_or_default().items;
    for item in items.iter().filter(|item| item.lot_tracked) {
        let of = Some(pb::list_lots_request::Of::Lot(name.to_owned()));
        let page = Some(pb::Page { size: 1, ..pb::Page::default() });
        let request = pb::ListLotsRequest { asset_id: item.asset_id, of, page, consistency };
        let lots = match client.of(request).await {
            // A user who may not list one item's lots may not list those of any item.
            Err(status) if status.code() == tonic::Code::PermissionDenied => break,
            answer => ignore_lookup_error(answer)?.unwrap_or_default().lots,
        };
        if !lots.is_empty() {
            let code = client.assets([item.asset_id]).await?.code(item.asset_id);
            found.push(html! {
                "Lot "
                a href=(format!("/lots/{}/{}", item.asset_id, in_path(name))) { (name) }
                " of "
                (code)
            });
        }
    }
    Ok(())
}

/// Treats an error, such as an invalid name, as no match. Passes on only `UNAVAILABLE` and `RESOURCE_EXHAUSTED`.
fn ignore_lookup_error<T>(answer: Result<T, Status>) -> Result<Option<T>, Status> {
    match answer {
        Ok(answer) => Ok(Some(answer)),
        Err(status) if matches!(status.code(), tonic::Code::Unavailable | tonic::Code::ResourceExhausted) => {
            Err(status)
        }
        Err(_) => Ok(None),
    }
}
