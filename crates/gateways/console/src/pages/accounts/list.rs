//! The account list: a tree of the named accounts, or a flat list in creation order. Each page reads a bounded number
//! of accounts, however many there are.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use super::subtotals::SubtotalCache;
use super::tree::{self, Continues, Row};
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::view::accounts::{SEPARATOR, breadcrumbs};
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::table::next_page;

/// Accounts per page.
const ACCOUNTS_SHOWN: u32 = 100;
/// The number of balances fetched for an account in a flat list.
const BALANCES_MAX: u32 = 100;
/// The number of accounts per request while skipping named accounts.
const SCAN_SIZE: u32 = 1_000;
/// The maximum number of requests for one page of unnamed accounts.
const SCAN_REQUESTS_MAX: usize = 100;
/// The query field with the page token of the tree. A flat list uses `page`.
const TREE_PAGE_FIELD: &str = "next";

/// The ways to list accounts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum View {
    Tree,
    All,
    Unnamed,
}

const VIEWS: [(View, &str, &str); 3] = [
    (View::Tree, "/accounts", "By name"),
    (View::Unnamed, "/accounts?view=unnamed", "Without a name"),
    (View::All, "/accounts?view=all", "All, oldest first"),
];

/// Renders the list of accounts that the user may read. It is a tree unless no account has a name.
pub async fn list(
    client: &ApiClient,
    query: &Query,
    viewer: &Viewer,
    subtotals: &SubtotalCache,
) -> Result<Page, PageError> {
    let view = match (query.get("view"), query.get("page")) {
        ("unnamed", _) => View::Unnamed,
        ("", "") => View::Tree,
        _ => View::All,
    };
    if view != View::Tree {
        return flat_page(client, query, view).await;
    }
    let prefix = query.get("prefix").trim_end_matches(SEPARATOR);
    let request = pb::ListNamedAccountsRequest {
        name_prefix: prefix.to_owned(),
        page: query.page(TREE_PAGE_FIELD, ACCOUNTS_SHOWN),
        consistency: client.read_consistency(),
        ..Default::default()
    };
    let named = client.call(request).await?;
    let continues =
        Continues { before: !query.get(TREE_PAGE_FIELD).is_empty(), after: !named.next_page_token.is_empty() };
    if prefix.is_empty() && named.accounts.is_empty() && !continues.before && !continues.after {
        return flat_page(client, query, View::All).await;
    }
    let rows = tree::arrange(&named.accounts, prefix.matches(SEPARATOR).count(), continues);
    let accounts = html! {
        (table(client, &rows, continues.after).await?)
        (next_page(query, "/accounts", TREE_PAGE_FIELD, &named.next_page_token, "Next page"))
    };
    if continues.before || rows.iter().all(|row| row.sums.is_some()) && !continues.after {
        return Ok(layout(view, prefix, html! {}, accounts));
    }
    let calculated = subtotals.render(client, viewer, prefix).await?;
    let refresh = if calculated.is_some() { Refresh::Throttled } else { Refresh::Time };
    let subtotals = html! {
        h2 { "Subtotals" }
        (calculated.unwrap_or_else(|| html! { p.quiet role="status" { "Calculating…" } }))
    };
    Ok(layout(view, prefix, subtotals, accounts).at(refresh))
}

fn layout(view: View, prefix: &str, subtotals: Html, accounts: Html) -> Page {
    let filter = html! {
        form.line action="/search" {
            label { "Account, reference, key or ID " input name="q" required size="34"; }
            button { "Search" }
        }
        @if prefix.is_empty() {
            nav.choices aria-label="View" {
                @for (other, path, label) in VIEWS {
                    a href=(path) aria-current=[(other == view).then_some("true")] { (label) }
                }
            }
        } @else {
            (breadcrumbs(prefix))
        }
    };
    let title = if prefix.is_empty() { "Accounts".to_owned() } else { format!("Accounts under {prefix}") };
    let page = Page::new(Section::Accounts, title).at(Refresh::Throttled);
    page.part("filter", filter).part("subtotals", subtotals).part("accounts", accounts)
}

async fn table(client: &ApiClient, rows: &[Row<'_>], has_next_page: bool) -> Result<Html, Status> {
    match (rows.is_empty(), has_next_page) {
        (false, _) => tree::table(client, rows).await,
        (true, true) => Ok(html! { p.quiet { "No matches yet. Try the next page." } }),
        (true, false) => Ok(html! { p.quiet { "There are no accounts here that you have permission to view." } }),
    }
}

async fn flat_page(client: &ApiClient, query: &Query, view: View) -> Result<Page, PageError> {
    let token = query.get("page").to_owned();
    let (accounts, next) = match view {
        View::Unnamed => unnamed(client, token).await?,
        _ => fetch(client, token, ACCOUNTS_SHOWN).await?,
    };
    let mut entries = Vec::new();
    for account in accounts {
        let page = Some(pb::Page { size: BALANCES_MAX, ..pb::Page::default() });
        let (account_id, consistency) = (account.account_id, client.read_consistency());
        let list = client.call(pb::ListBalancesRequest { account_id, page, consistency, ..Default::default() }).await?;
        let balances_truncated = !list.next_page_token.is_empty();
        entries.push(pb::AccountBalances { account: Some(account), balances: list.balances, balances_truncated });
    }
    let rows: Vec<Row<'_>> = entries.iter().filter_map(Row::of).collect();
    let accounts = html! {
        (table(client, &rows, !next.is_empty()).await?)
        (next_page(query, "/accounts", "page", &next, "Next page"))
    };
    // Finding the unnamed accounts can take many requests, which is too expensive to repeat.
    let refresh = if view == View::Unnamed { Refresh::Never } else { Refresh::Throttled };
    Ok(layout(view, "", html! {}, accounts).at(refresh))
}

/// Returns a page of all accounts, and the next page's token.
async fn fetch(client: &ApiClient, token: String, size: u32) -> Result<(Vec<pb::Account>, String), Status> {
    let page = Some(pb::Page { size, token, descending: false });
    let list = client.call(pb::ListAccountsRequest { page, consistency: client.read_consistency() }).await?;
    Ok((list.accounts, list.next_page_token))
}

/// Like [`fetch`], for the accounts without a name. The API has no such filter, so the page may be short or empty.
async fn unnamed(client: &ApiClient, mut token: String) -> Result<(Vec<pb::Account>, String), Status> {
    let (mut found, mut size) = (Vec::new(), SCAN_SIZE);
    for _ in 0..SCAN_REQUESTS_MAX {
        let (mut accounts, next) = fetch(client, token.clone(), size).await?;
        accounts.retain(|account| account.name.is_empty());
        if accounts.len() > ACCOUNTS_SHOWN as usize {
            // This response has more unnamed accounts than fit on a page, and the API gives no page token for the
            // middle of a response. Request the same accounts again in smaller batches.
            size = ACCOUNTS_SHOWN;
            continue;
        }
        found.append(&mut accounts);
        token = next;
        if token.is_empty() || found.len() >= ACCOUNTS_SHOWN as usize {
            break;
        }
    }
    Ok((found, token))
}
