//! The account page: description, balances, holds, orders and postings.

use counterfoil_client::accounting::{account_type, entry_side, on_normal_side};
use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use super::{holds, postings};
use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::format::{INVALID_TIME_MESSAGE, TIME_EXAMPLE, parse_time, time_ms};
use crate::forms;
use crate::http::query::Query;
use crate::pages::orders;
use crate::view::accounts::{breadcrumbs, state};
use crate::view::page::{Page, PageError, Section};
use crate::view::table::head;
use crate::view::transactions;

/// Orders per page.
const ORDERS_SHOWN: u32 = 50;
/// The value of the `orders` query field that includes filled and cancelled orders.
const ALL: &str = "all";
/// Postings per page.
const POSTINGS_SHOWN: u32 = 50;

/// Renders the page of the account with this name or number.
pub async fn page(client: &ApiClient, query: &Query, viewer: &Viewer, account: &str) -> Result<Page, PageError> {
    let (account_id, consistency) = (client.account(account).await?.account_id, client.read_consistency());
    let answer = client.call(pb::GetAccountRequest { account_id, consistency }).await?;
    let account = answer.account.clone().unwrap_or_default();
    let request = pb::ListOrdersRequest {
        account_id,
        include_ended: query.get("orders") == ALL,
        page: Some(pb::Page { size: ORDERS_SHOWN, token: query.get("older").to_owned(), descending: true }),
        consistency,
        ..pb::ListOrdersRequest::default()
    };
    let listed = client.call(request).await?;
    let asset_id = query.number("asset").unwrap_or(0);
    let request = pb::ListPostingsRequest {
        account_id,
        asset_id,
        page: Some(pb::Page { size: POSTINGS_SHOWN, token: query.get("page").to_owned(), descending: true }),
        consistency,
        ..pb::ListPostingsRequest::default()
    };
    let postings = client.call(request).await?;
    let past = past(client, query, account_id).await?;
    let ids = answer.balances.iter().map(|balance| balance.asset_id);
    let moved = postings.postings.iter().filter_map(|entry| Some(entry.posting.as_ref()?.asset_id));
    let assets = client.assets(ids.chain(moved)).await?;
    let markets = orders::markets(client, &listed.orders).await?;
    let balances = html! {
        h2 { "Balances" }
        (balances(&answer.balances, &assets, &account))
        (past_form(query, past.as_ref(), &assets, &account))
    };
    let may_trade = viewer.trades_for(account_id, &account.name);
    let title = if account.name.is_empty() { format!("Account {account_id}") } else { account.name.clone() };
    let page = Page::new(Section::Accounts, title)
        .part("account", description(&account, may_trade))
        .part("balances", balances)
        .part("holds", holds::reservations(&answer, &assets))
        .part("pending", holds::pending(client, query, account_id).await?)
        .part("orders", order_list(&listed, &markets, query, account_id, may_trade))
        .part("postings", postings::history(&postings, &assets, query, &account));
    Ok(match forms::movements::transfer(viewer, &account) {
        Some(form) => page.part("enter", form),
        None => page,
    })
}

fn description(account: &pb::Account, may_trade: bool) -> Html {
    html! {
        @if !account.name.is_empty() { (breadcrumbs(&account.name)) }
        p {
            (state(account))
            @if !account.name.is_empty() { " Account " (account.account_id) " ·" }
            @if account.r#type != 0 {
                " " (account_type(account.r#type)) ", " (entry_side(account.normal_side)) " balances are positive ·"
            }
            @if account.issuer { " Issuer (may go below zero) ·" }
            @if account.restricted { " Restricted (allowed assets only) ·" }
            @if !account.self_trade_group.is_empty() { " Self-trade group " (account.self_trade_group) " ·" }
            " "
            a href=(format!("/accounts/{}/statement", account.account_id)) { "Statement" }
            @if may_trade { " · " a href=(format!("/markets?account={}", account.account_id)) { "Trade" } }
        }
        @if !account.metadata.is_empty() {
            div.wraps { (transactions::metadata(&account.metadata)) }
        }
    }
}

/// Renders the account's open orders or, if the URL selects them, all its orders. The full list lets a user find a
/// cancelled order without knowing its id.
fn order_list(
    list: &pb::ListOrdersResponse,
    markets: &orders::Markets,
    query: &Query,
    account_id: u64,
    may_trade: bool,
) -> Html {
    let path = format!("/accounts/{account_id}");
    let has_ended = query.get("orders") == ALL;
    html! {
        h2 { "Orders" }
        nav.choices aria-label="Order filter" {
            a href=(format!("{path}#orders")) aria-current=[(!has_ended).then_some("true")] { "Open orders" }
            a href=(format!("{path}?orders={ALL}#orders")) aria-current=[has_ended.then_some("true")] {
                "All orders"
            }
        }
        (orders::list(&list.orders, markets, may_trade))
        @if !list.next_page_token.is_empty() {
            p {
                a href=(query.with(&path, "older", &list.next_page_token) + "#orders") { "Older orders" }
            }
        }
    }
}

/// Fetches the balances at the time in the `at` query field. Returns `None` if the field is empty or invalid.
async fn past(
    client: &ApiClient,
    query: &Query,
    account_id: u64,
) -> Result<Option<(u64, Vec<pb::Balance>)>, PageError> {
    let Some(at) = parse_time(query.get("at")) else { return Ok(None) };
    let request = pb::ListBalancesRequest {
        account_id,
        at_time: at.saturating_mul(crate::format::NANOS_PER_MS).max(1),
        consistency: client.read_consistency(),
        ..pb::ListBalancesRequest::default()
    };
    Ok(Some((at, client.call(request).await?.balances)))
}

fn past_form(query: &Query, past: Option<&(u64, Vec<pb::Balance>)>, assets: &Assets, account: &pb::Account) -> Html {
    html! {
        form.line {
            label {
                "Balances as of (UTC) "
                input name="at" value=(query.get("at")) placeholder=(TIME_EXAMPLE) size="22";
            }
            button { "Show" }
        }
        @if let Some((at, then)) = past {
            h3 { "Before " (time_ms(*at)) " UTC" }
            (balances(then, assets, account))
        } @else if !query.get("at").is_empty() {
            p.answer { (INVALID_TIME_MESSAGE) }
        }
    }
}

fn balances(balances: &[pb::Balance], assets: &Assets, account: &pb::Account) -> Html {
    let (account_id, side) = (account.account_id, account.normal_side());
    let any_blocked = balances.iter().any(|balance| balance.blocked != 0);
    let headings = if any_blocked { "Blocked: | Posted:" } else { "Posted:" };
    // The ledger does not know the incoming holds of a past balance, which the available amount can depend on.
    let is_current = balances.iter().all(|balance| balance.normal.is_some());
    html! {
        @if balances.iter().any(|balance| balance.blocked_unknown) {
            p.quiet { "The blocked quantity is unknown: finding it would require reading more than 400,000 events." }
        }
        @if balances.is_empty() {
            p.quiet { "No balances." }
        } @else {
            div.table {
                table {
                    @if is_current {
                        (head(&format!("Asset | Available: | Pending in: | Pending out: | {headings}")))
                    } @else {
                        (head(&format!("Asset | Reserved: | {headings}")))
                    }
                    tbody {
                        @for balance in balances {
                            @let postings = format!(
                                "/accounts/{account_id}?asset={}#postings",
                                balance.asset_id,
                            );
                            tr {
                                td.name {
                                    a href=(postings) { (assets.code(balance.asset_id)) }
                                    @if balance.may_issue == Some(true) { " " span.tag { "may issue" } }
                                    @if let Some(max) = balance.balance_max {
                                        " " span.tag { "credit balance up to " (assets.amount(balance.asset_id, max)) }
                                    }
                                }
                                @if let Some(normal) = balance.normal.filter(|_| is_current) {
                                    td.number { strong { (assets.amount(balance.asset_id, normal.available)) } }
                                    td.number { (assets.amount(balance.asset_id, normal.pending_in)) }
                                    td.number { (assets.amount(balance.asset_id, normal.pending_out)) }
                                } @else {
                                    td.number { (assets.amount(balance.asset_id, balance.reserved)) }
                                }
                                @if any_blocked {
                                    td.number { (assets.amount(balance.asset_id, balance.blocked)) }
                                }
                                td.number { (assets.amount(balance.asset_id, on_normal_side(balance.posted, side))) }
                            }
                        }
                    }
                }
            }
        }
    }
}
