//! The account list and the account page: balances, reservations, orders and postings.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};

use crate::api::ApiClient;
use crate::format::{INVALID_TIME_MESSAGE, TIME_EXAMPLE, count, describe, hex, parse_time, time, time_ms};
use crate::forms;
use crate::names::Assets;
use crate::orders;
use crate::page::{Page, PageError, Section, Viewer};
use crate::query::Query;
use crate::table::head;

/// Accounts per page.
const ACCOUNTS_SHOWN: u32 = 100;
/// Orders per page.
const ORDERS_SHOWN: u32 = 50;
/// The value of the `orders` query field that includes filled and cancelled orders.
const ALL: &str = "all";
/// Postings per page.
const POSTINGS_SHOWN: u32 = 50;
/// The maximum number of counterparties listed for a posting. The rest are only counted.
const COUNTERPARTIES_SHOWN: usize = 3;

/// Renders the list of accounts that the user may read.
pub async fn list(client: &ApiClient, query: &Query) -> Result<Page, PageError> {
    let page = Some(pb::Page { size: ACCOUNTS_SHOWN, token: query.get("page").to_owned(), descending: false });
    let answer = client.of(pb::ListAccountsRequest { page, consistency: client.read_consistency() }).await?;
    let next = &answer.next_page_token;
    let table = html! {
        form.line action="/search" {
            label {
                "Account, order, transfer or command ID "
                input name="q" required size="34";
            }
            button { "Search" }
        }
        @if answer.accounts.is_empty() {
            p.quiet { "There are no accounts that you have permission to view." }
        } @else {
            div.table {
                table {
                    (head("Account | Status | Type"))
                    tbody {
                        @for account in &answer.accounts {
                            tr {
                                td { (link(account.account_id)) }
                                td { (state(account)) }
                                td { (kind(account)) }
                            }
                        }
                    }
                }
            }
        }
        @if !next.is_empty() {
            p {
                a href=(query.with("/accounts", "page", next)) { "Next page" }
            }
        }
    };
    Ok(Page::new(Section::Accounts, "Accounts").part("accounts", table))
}

/// Renders the placeholder for a value that the user may not read.
fn hidden() -> Markup {
    html! {
        span.quiet title="You do not have permission to view this." { "hidden" }
    }
}

/// Renders a link to an account, or a placeholder if the id is 0 (hidden).
pub fn link(id: u64) -> Markup {
    html! {
        @if id == 0 {
            (hidden())
        } @else {
            a href=(format!("/accounts/{id}")) { (id) }
        }
    }
}

fn state(account: &pb::Account) -> Markup {
    let is_active = account.state == pb::AccountState::Active as i32;
    html! {
        span.tag.bad[!is_active] { (describe!(pb::AccountState, "ACCOUNT_STATE", account.state)) }
    }
}

fn kind(account: &pb::Account) -> &'static str {
    match (account.issuer, account.restricted) {
        (true, _) => "Issuer (may go below zero)",
        (_, true) => "Restricted (allowed assets only)",
        _ => "",
    }
}

/// Renders an account's page.
pub async fn page(client: &ApiClient, query: &Query, viewer: &Viewer, account_id: u64) -> Result<Page, PageError> {
    let consistency = client.read_consistency();
    let answer = client.of(pb::GetAccountRequest { account_id, consistency }).await?;
    let account = answer.account.clone().unwrap_or_default();
    let request = pb::ListOrdersRequest {
        account_id,
        include_ended: query.get("orders") == ALL,
        page: Some(pb::Page { size: ORDERS_SHOWN, token: query.get("older").to_owned(), descending: true }),
        consistency,
        ..pb::ListOrdersRequest::default()
    };
    let listed = client.of(request).await?;
    let asset_id = query.number("asset").unwrap_or(0);
    let request = pb::ListPostingsRequest {
        account_id,
        asset_id,
        page: Some(pb::Page { size: POSTINGS_SHOWN, token: query.get("page").to_owned(), descending: true }),
        consistency,
        ..pb::ListPostingsRequest::default()
    };
    let postings = client.of(request).await?;
    let past = past(client, query, account_id).await?;
    let ids = answer.balances.iter().map(|balance| balance.asset_id);
    let moved = postings.postings.iter().filter_map(|entry| Some(entry.posting.as_ref()?.asset_id));
    let assets = client.assets(ids.chain(moved)).await?;
    let markets = orders::markets(client, &listed.orders).await?;
    let head = html! {
        p { (state(&account)) " " (kind(&account)) }
    };
    let page = Page::new(Section::Accounts, format!("Account {account_id}"))
        .part("account", head)
        .part(
            "balances",
            html! {
                h2 { "Balances" }
                (balances(&answer.balances, &assets, account_id))
                (past_form(query, past.as_ref(), &assets, account_id))
            },
        )
        .part("holds", holds(&answer, &assets))
        .part("orders", order_list(&listed, &markets, query, account_id))
        .part("postings", history(&postings, &assets, query, account_id));
    Ok(match forms::transfer(viewer, account_id) {
        Some(form) => page.part("enter", form),
        None => page,
    })
}

/// Renders the open orders, or all orders: a user who wants to know why an order was cancelled rarely knows its id.
fn order_list(list: &pb::ListOrdersResponse, markets: &orders::Markets, query: &Query, account_id: u64) -> Markup {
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
        (orders::list(&list.orders, markets))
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
    Ok(Some((at, client.of(request).await?.balances)))
}

fn past_form(query: &Query, past: Option<&(u64, Vec<pb::Balance>)>, assets: &Assets, account_id: u64) -> Markup {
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
            (balances(then, assets, account_id))
        } @else if !query.get("at").is_empty() {
            p.answer { (INVALID_TIME_MESSAGE) }
        }
    }
}

fn balances(balances: &[pb::Balance], assets: &Assets, account_id: u64) -> Markup {
    html! {
        @if balances.is_empty() {
            p.quiet { "No balances." }
        } @else {
            div.table {
                table {
                    (head("Asset | Available: | Reserved: | Settled:"))
                    tbody {
                        @for balance in balances {
                            @let postings = format!(
                                "/accounts/{account_id}?asset={}#postings",
                                balance.asset_id,
                            );
                            tr {
                                td.name {
                                    a href=(postings) { (assets.code(balance.asset_id)) }
                                }
                                td.number {
                                    strong { (assets.amount(balance.asset_id, balance.available)) }
                                }
                                td.number { (assets.amount(balance.asset_id, balance.reserved)) }
                                td.number { (assets.amount(balance.asset_id, balance.posted)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn holds(answer: &pb::GetAccountResponse, assets: &Assets) -> Markup {
    use pb::hold::Holder;
    let holder = |hold: &pb::Hold| match &hold.holder {
        Some(Holder::OrderId(id)) => html! {
            "order "
            a href=(format!("/orders/{id}")) { (id) }
        },
        Some(Holder::TransferId(id)) => html! {
            "pending transfer "
            (transfer(id))
        },
        Some(Holder::WorkOrderId(id)) => html! {
            "work order "
            a href=(format!("/work-orders/{id}")) { (id) }
        },
        None => html! {},
    };
    html! {
        h2 { "Reservations" }
        @if answer.holds.is_empty() {
            p.quiet { "No reservations." }
        } @else {
            div.table {
                table {
                    (head("Reserved by | Amount:"))
                    tbody {
                        @for hold in &answer.holds {
                            tr {
                                td { (holder(hold)) }
                                td.number { (assets.sum(hold.asset_id, hold.amount)) }
                            }
                        }
                    }
                }
            }
        }
        @if answer.holds_truncated {
            p.quiet { "Showing only the first " (count(answer.holds.len(), "reservation")) "." }
        }
    }
}

/// Renders a link to a transfer, labelled with the last 8 digits of its id.
pub fn transfer(id: &[u8]) -> Markup {
    let id = hex(id);
    html! {
        a href=(format!("/transfers/{id}")) title=(id) {
            code { "…" (id.get(id.len().saturating_sub(8)..).unwrap_or(&id)) }
        }
    }
}

fn history(list: &pb::ListPostingsResponse, assets: &Assets, query: &Query, account_id: u64) -> Markup {
    let path = format!("/accounts/{account_id}");
    let parties = |entry: &pb::PostingEntry| {
        let ids = &entry.counterparty_ids;
        html! {
            @for (index, id) in ids.iter().take(COUNTERPARTIES_SHOWN).enumerate() {
                @if index > 0 { ", " }
                (link(*id))
            }
            @if ids.len() > COUNTERPARTIES_SHOWN { " and " (ids.len() - COUNTERPARTIES_SHOWN) " more" }
            @if entry.counterparties_hidden {
                @if !ids.is_empty() { ", " }
                (hidden())
            }
        }
    };
    let asset = query.number::<u32>("asset").filter(|id| *id != 0);
    html! {
        h2 {
            "Postings"
            @if let Some(asset) = asset { " in " (assets.code(asset)) }
        }
        @if let Some(asset) = asset {
            p {
                a href=(format!("{path}#postings")) { "Show all assets, not only " (assets.code(asset)) }
            }
        }
        @if list.postings.is_empty() {
            p.quiet { "No postings." }
        } @else {
            div.table {
                table {
                    (head("Time (UTC) | Asset | Amount: | Reserved: | Settled balance: | Counterparty | Transfer | Command"))
                    tbody {
                        @for entry in &list.postings {
                            @let posting = entry.posting.unwrap_or_default();
                            tr {
                                td {
                                    time { (time(entry.time)) }
                                }
                                td { (assets.code(posting.asset_id)) }
                                td.number {
                                    @if posting.amount != 0 { (assets.amount(posting.asset_id, posting.amount)) }
                                }
                                td.number {
                                    @if posting.hold != 0 { (assets.amount(posting.asset_id, posting.hold)) }
                                }
                                td.number { (assets.amount(posting.asset_id, posting.posted)) }
                                td { (parties(entry)) }
                                td {
                                    @if !entry.transfer_id.is_empty() { (transfer(&entry.transfer_id)) }
                                }
                                td { (command(entry, account_id)) }
                            }
                        }
                    }
                }
            }
        }
        @if !list.next_page_token.is_empty() {
            p {
                a href=(query.with(&path, "page", &list.next_page_token) + "#postings") { "Older postings" }
            }
        }
    }
}

/// Renders a link to a command's result. A posting without a command was caused by a timer: an expiry, or the scheduled
/// end of an auction.
fn command(entry: &pb::PostingEntry, account_id: u64) -> Markup {
    let id = hex(&entry.command_id);
    html! {
        @if entry.command_id_hidden {
            (hidden())
        } @else if id.is_empty() {
            span.quiet { "timer" }
        } @else {
            a href=(format!("/search?q={id}&account={account_id}")) title=(id) {
                code { "…" (id.get(id.len().saturating_sub(8)..).unwrap_or(&id)) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statement_links_to_the_transfer_and_marks_hidden_values() {
        let render = |entry| {
            let list = pb::ListPostingsResponse { postings: vec![entry], ..Default::default() };
            history(&list, &Assets::of(&[(1, "USD", 2)]), &Query::default(), 10).into_string()
        };
        let expiry = pb::PostingEntry { transfer_id: vec![7; 16].into(), ..Default::default() };
        let text = render(expiry.clone());
        assert!(text.contains("/transfers/0707") && text.contains("timer") && !text.contains(">hidden<"), "{text}");
        let text = render(pb::PostingEntry { command_id_hidden: true, counterparties_hidden: true, ..expiry });
        assert_eq!((text.matches(">hidden<").count(), text.contains("timer")), (2, false), "{text}");
    }

    #[test]
    fn reservations_link_to_their_holder() {
        use pb::hold::Holder;
        let hold = |amount, holder| pb::Hold { asset_id: 1, amount, holder: Some(holder) };
        let holds_of = vec![hold(7_500, Holder::OrderId(42)), hold(1, Holder::TransferId(vec![7; 16].into()))];
        let answer = pb::GetAccountResponse { holds: holds_of, ..pb::GetAccountResponse::default() };
        let text = holds(&answer, &Assets::of(&[(1, "USD", 2)])).into_string();
        assert!(text.contains("/orders/42") && text.contains("75.00 USD") && text.contains("…07070707"), "{text}");
    }
}
