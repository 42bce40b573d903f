//! The search page: looks up a term as every kind of id or name that it could be.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use tonic::Status;

use crate::accounts;
use crate::api::Ask;
use crate::format::{hex, read_hex};
use crate::orders::result;
use crate::page::{Pace, Page, Place, Problem, Reader};
use crate::principals::Principals;
use crate::query::{Query, in_path};

/// Renders the search form and its results.
pub async fn page(ask: &Ask, query: &Query, reader: &Reader) -> Result<Page, Problem> {
    let asked = query.get("q");
    let mut found = Vec::new();
    if let Ok(number) = asked.parse::<u64>() {
        numbered(ask, number, &mut found).await?;
    }
    if let Some(id) = read_hex(asked) {
        identified(ask, reader, &id, query.number("account"), &mut found).await?;
    }
    named(ask, asked, &mut found).await?;
    let body = html! {
        form.line {
            label {
                "Search for "
                input type="search" name="q" value=(asked) size="36";
            }
            label {
                "Account (optional) "
                input name="account" value=(query.get("account")) size="8";
            }
            button { "Search" }
        }
        @if found.is_empty() && !asked.is_empty() {
            p.answer {
                "No results for "
                strong { (asked) }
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
    Ok(Page::new(Place::Elsewhere, "Search").at(Pace::Still).part("found", body))
}

async fn numbered(ask: &Ask, id: u64, found: &mut Vec<Markup>) -> Result<(), Status> {
    let consistency = ask.fresh();
    if ask.if_there(pb::GetAccountRequest { account_id: id, consistency }).await?.is_some() {
        found.push(html! {
            "Account "
            (accounts::link(id))
        });
    }
    let order = Some(pb::OrderReference { reference: Some(pb::order_reference::Reference::OrderId(id)) });
    if ask.if_there(pb::GetOrderRequest { account_id: 0, order, consistency }).await?.is_some() {
        found.push(html! {
            "Order "
            a href=(format!("/orders/{id}")) { (id) }
        });
    }
    if ask.if_there(pb::GetWorkOrderRequest { work_order_id: id, consistency, with_standard: false }).await?.is_some() {
        found.push(html! {
            "Work order "
            a href=(format!("/work-orders/{id}")) { (id) }
        });
    }
    Ok(())
}

async fn identified(
    ask: &Ask,
    reader: &Reader,
    id: &[u8],
    account: Option<u64>,
    found: &mut Vec<Markup>,
) -> Result<(), Status> {
    use pb::CommandScope as Scope;
    let consistency = ask.fresh();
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
        if let Some(answer) = ask.if_there(request).await? {
            found.push(result(name, &answer, &Principals::known_to(ask, reader).await?));
        }
    }
    if found.is_empty()
        && ask.if_there(pb::GetTransferRequest { transfer_id: id.to_vec().into(), consistency }).await?.is_some()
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

async fn named(ask: &Ask, name: &str, found: &mut Vec<Markup>) -> Result<(), Status> {
    if name.is_empty() {
        return Ok(());
    }
    let consistency = ask.fresh();
    let key = Some(pb::get_market_request::Key::Symbol(name.to_owned()));
    if let Some(market) = there(ask.of(pb::GetMarketRequest { key, consistency }).await)?.and_then(|it| it.market) {
        found.push(html! {
            "Market "
            a href=(format!("/markets/{}", market.market_id)) { (market.symbol) }
        });
    }
    let key = Some(pb::get_asset_request::Key::Code(name.to_owned()));
    if let Some(asset) = there(ask.of(pb::GetAssetRequest { key, consistency }).await)?.and_then(|it| it.asset) {
        found.push(html! {
            "Asset "
            a href=(format!("/items/{}", asset.asset_id)) { (asset.code) }
        });
    }
    // A lot number is unique only within an item, so check every lot-tracked item.
    let page = Some(pb::Page { size: 1_000, ..pb::Page::default() });
    let items = ask.if_there(pb::ListItemsRequest { page, consistency }).await?.unwrap_or_default().items;
    for item in items.iter().filter(|item| item.lot_tracked) {
        let of = Some(pb::list_lots_request::Of::Lot(name.to_owned()));
        let page = Some(pb::Page { size: 1, ..pb::Page::default() });
        let request = pb::ListLotsRequest { asset_id: item.asset_id, of, page, consistency };
        let lots = match ask.of(request).await {
            // A user who may not list one item's lots may not list those of any item.
            Err(status) if status.code() == tonic::Code::PermissionDenied => break,
            answer => there(answer)?.unwrap_or_default().lots,
        };
        if !lots.is_empty() {
            let code = ask.assets([item.asset_id]).await?.code(item.asset_id);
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
fn there<T>(answer: Result<T, Status>) -> Result<Option<T>, Status> {
    match answer {
        Ok(answer) => Ok(Some(answer)),
        Err(status) if matches!(status.code(), tonic::Code::Unavailable | tonic::Code::ResourceExhausted) => {
            Err(status)
        }
        Err(_) => Ok(None),
    }
}
