//! The trial balance and the income statement by account, name prefix or account type, as a page and as CSV.

use counterfoil_client::accounting::{TRIAL_BALANCE_COLUMNS, account_type, net_income, trial_balance_row};
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use pb::Grouping;
use tonic::Status;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::http::export::CsvFile;
use crate::http::query::Query;
use crate::view::accounts::{named_link, prefix_link};
use crate::view::filter::{self, Choices, asset_input, basis_input, choice_input, date_input};
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::table::{head, next_page};

/// Rows per page.
const ROWS_SHOWN: u32 = 200;
/// Rows per request of an export: the API's maximum.
const ROWS_EXPORTED: u32 = 10_000;

const GROUPINGS: &Choices<Grouping> = &[
    (Grouping::Account, "account", "Account"),
    (Grouping::Prefix, "prefix", "Name prefix"),
    (Grouping::Type, "type", "Type"),
];

const INCOME_STATEMENT: &str = "income-statement";
const REPORTS: &Choices<bool> =
    &[(false, "trial-balance", "Trial balance"), (true, INCOME_STATEMENT, "Income statement")];

async fn request(client: &ApiClient, query: &Query) -> Result<pb::GetTrialBalanceRequest, Status> {
    let grouping = filter::choice(query, "by", GROUPINGS)?;
    let depth = match query.get("depth") {
        text if text.is_empty() || grouping != Grouping::Prefix => 0,
        text => text.parse().map_err(|_| {
            Status::invalid_argument(format!("\"{text}\" is not a valid depth. Enter a number of name segments."))
        })?,
    };
    Ok(pb::GetTrialBalanceRequest {
        income_statement: filter::choice(query, "report", REPORTS)?,
        from_date: filter::date(query, "from")?,
        through_date: filter::date(query, "through")?,
        basis: filter::basis(query)?.into(),
        grouping: grouping.into(),
        name_prefix: query.get("prefix").to_owned(),
        depth,
        asset_id: filter::asset(client, query).await?,
        include_zero: !query.get("zero").is_empty(),
        include_stock_value: true,
        infer_closing_entries: false,
        include_closing_entries: false,
        at_sequence: 0,
        page: query.page("page", ROWS_SHOWN),
        consistency: client.read_consistency(),
    })
}

/// Renders the trial balance. The page has no live updates, because the report reads every account.
pub async fn page(client: &ApiClient, query: &Query) -> Result<Page, PageError> {
    let is_income = query.get("report") == INCOME_STATEMENT;
    let title = if is_income { "Income statement" } else { "Trial balance" };
    let page = Page::new(Section::Reports, title).at(Refresh::Never).part("filter", filter_form(query));
    let fetch = async {
        let request = request(client, query).await?;
        Ok::<_, Status>((request.grouping(), client.call(request).await?))
    };
    let (grouping, report) = match fetch.await {
        Ok(fetched) => fetched,
        Err(status) => return Ok(page.part("report", filter::problem(status)?)),
    };
    let assets = assets(client, &report).await?;
    let sequence = report.position.unwrap_or_default().sequence;
    let body = html! {
        @if report.rows.is_empty() {
            p.quiet { "No balances match the filter." }
        } @else {
            (table(&report, &assets, grouping))
        }
        @for net in report.totals.iter().filter(|_| is_income).map(net_income) {
            p {
                @if net.debit > 0 { "Net loss " } @else { "Net income " }
                strong { (assets.amount(net.asset_id, net.debit + net.credit)) " " (assets.code(net.asset_id)) }
            }
        }
        (next_page(query, "/reports", "page", &report.next_page_token, "Next page"))
        p { a href=(query.with("/reports.csv", "page", "")) download { "Download the whole report as CSV" } }
        p { a href=(query.with("/transactions", "page", "")) { "Transactions by effective date" } }
        p.quiet {
            "As of event " (sequence) ". "
            @match report.closed_through_date.as_str() {
                "" => { "No period is closed." }
                date => { "The books are closed through " (date) "." }
            }
            " The report includes only the accounts that you have permission to view."
        }
    };
    Ok(page.part("report", body))
}

async fn assets(client: &ApiClient, report: &pb::GetTrialBalanceResponse) -> Result<Assets, Status> {
    let ids = report.rows.iter().map(|it| it.asset_id).chain(report.totals.iter().map(|it| it.asset_id));
    client.assets(ids.collect::<Vec<_>>()).await
}

fn filter_form(query: &Query) -> Html {
    html! {
        form.line {
            (choice_input(query, "report", "Report", REPORTS))
            (choice_input(query, "by", "Group by", GROUPINGS))
            (date_input(query, "from", "From"))
            (date_input(query, "through", "Through"))
            (basis_input(query))
            (asset_input(query))
            label { "Name prefix " input name="prefix" value=(query.get("prefix")) placeholder="All" size="18"; }
            label {
                "Prefix depth "
                input name="depth" value=(query.get("depth")) inputmode="numeric" placeholder="All" size="3";
            }
            label { input type="checkbox" name="zero" checked[!query.get("zero").is_empty()]; " Zero balances" }
            button { "Show" }
        }
    }
}

fn table(report: &pb::GetTrialBalanceResponse, assets: &Assets, grouping: Grouping) -> Html {
    let columns = match grouping {
        Grouping::Type => "Type | Asset | Debit: | Credit:",
        Grouping::Prefix => "Name prefix | Type | Asset | Debit: | Credit:",
        _ => "Account | Type | Asset | Debit: | Credit:",
    };
    html! {
        div.table {
            table {
                (head(columns))
                tbody {
                    @for it in &report.rows { (row(it, assets, grouping)) }
                }
                tfoot {
                    @for total in &report.totals {
                        tr.group {
                            td colspan=(if grouping == Grouping::Type { 1 } else { 2 }) {
                                @if report.next_page_token.is_empty() { "Total" } @else { "Total of all pages" }
                            }
                            td { (assets.code(total.asset_id)) }
                            td.number { (assets.amount(total.asset_id, total.debit)) }
                            td.number { (assets.amount(total.asset_id, total.credit)) }
                        }
                    }
                }
            }
        }
    }
}

fn row(row: &pb::TrialBalanceRow, assets: &Assets, grouping: Grouping) -> Html {
    html! {
        tr {
            @match grouping {
                Grouping::Type => {}
                Grouping::Prefix if row.name.is_empty() => { td.text { "Accounts without a name" } }
                Grouping::Prefix => { td.text { (prefix_link(&row.name, &row.name)) } }
                _ if row.account_id == 0 => { td.text { (row.name) } }
                _ => { td.text { (named_link(row.account_id, &row.name)) } }
            }
            td {
                @if row.r#type == 0 && grouping == Grouping::Type { "No type" } @else { (account_type(row.r#type)) }
            }
            td { (assets.code(row.asset_id)) }
            td.number { @if row.debit != 0 { (assets.amount(row.asset_id, row.debit)) } }
            td.number { @if row.debit == 0 { (assets.amount(row.asset_id, row.credit)) } }
        }
    }
}

/// Exports every row of the report.
pub async fn export(client: &ApiClient, query: &Query) -> Result<CsvFile, Status> {
    let request = request(client, query).await?;
    let name = if request.income_statement { INCOME_STATEMENT } else { "trial-balance" };
    let mut file = CsvFile::new(&[name, &request.through_date], TRIAL_BALANCE_COLUMNS)?;
    let page = Some(pb::Page { size: ROWS_EXPORTED, ..pb::Page::default() });
    let mut pages = client.node.pages(pb::GetTrialBalanceRequest { page, ..request });
    while let Some(report) = pages.next().await? {
        let assets = assets(client, &report).await?;
        for row in &report.rows {
            file.push(&trial_balance_row(row, &assets.get(row.asset_id)))?;
        }
    }
    Ok(file)
}
