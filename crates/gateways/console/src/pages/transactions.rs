//! The transaction page, and the list of a period's transactions.

use counterfoil_client::accounting::{transaction_change, transaction_state};
use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::format::{describe, hex, parse_hex, time};
use crate::http::query::Query;
use crate::view::accounts::named_link;
use crate::view::filter::{self, date_input};
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::table::{head, next_page};
use crate::view::transactions::{id_label, metadata, text_entry, transaction_link, transaction_path};

/// Changes per page.
const CHANGES_SHOWN: u32 = 50;

/// Transactions per page.
const TRANSACTIONS_SHOWN: u32 = 50;

/// Renders the transactions that count in a period.
pub async fn list(client: &ApiClient, query: &Query) -> Result<Page, PageError> {
    let form = html! {
        form.line { (date_input(query, "from", "From")) (date_input(query, "through", "Through")) button { "Show" } }
    };
    let body = if query.get("from").is_empty() && query.get("through").is_empty() {
        html! { p.quiet { "Enter the first or the last effective date." } }
    } else {
        of_period(client, query).await.or_else(filter::problem)?
    };
    Ok(Page::new(Section::Reports, "Transactions").at(Refresh::Never).part("filter", form).part("list", body))
}

async fn of_period(client: &ApiClient, query: &Query) -> Result<Html, tonic::Status> {
    let request = pb::ListTransactionsRequest {
        from_date: filter::date(query, "from")?,
        through_date: filter::date(query, "through")?,
        page: query.page("page", TRANSACTIONS_SHOWN),
        consistency: client.read_consistency(),
        ..Default::default()
    };
    let list = client.call(request).await?;
    Ok(html! {
        @if list.transactions.is_empty() { p.quiet { "No transactions on this page." } }
        @for transaction in &list.transactions { p { (super::search::summary(transaction)) } }
        (next_page(query, "/transactions", "page", &list.next_page_token, "Next page"))
    })
}

/// Renders the page of the transaction with this hexadecimal id.
pub async fn page(client: &ApiClient, query: &Query, id: &str) -> Result<Page, PageError> {
    let id = parse_hex(id).ok_or_else(|| {
        PageError::Missing(format!("{id:?} is not a valid transaction ID. Use up to 32 hexadecimal digits or a UUID."))
    })?;
    let (path, page) = (transaction_path(&id), query.page("page", CHANGES_SHOWN));
    let request = pb::GetTransactionRequest { transaction_id: id.into(), consistency: client.read_consistency(), page };
    let response = client.call(request).await?;
    let transaction = response.transaction.unwrap_or_default();
    let assets = client.assets(transaction.legs.iter().map(|leg| leg.asset_id)).await?;
    let changes = html! {
        @if !response.changes.is_empty() {
            h2 { "Later changes" }
            div.table {
                table.lists {
                    (head("Recorded (UTC) | Effective | Change | Key | Amounts: | Details"))
                    tbody {
                        @for it in &response.changes { (change(it, &transaction.legs, &assets)) }
                    }
                }
            }
        }
        (next_page(query, &path, "page", &response.next_page_token, "Next page"))
    };
    Ok(Page::new(Section::Accounts, "Transaction")
        .part("transaction", summary(&transaction))
        .part("legs", legs(&transaction, &assets))
        .part("changes", changes))
}

fn summary(transaction: &pb::TransactionDetails) -> Html {
    html! {
        p.headline.wraps {
            @if !transaction.memo.is_empty() { bdi { (transaction.memo) } ": " }
            strong { (transaction_state(transaction.state)) }
        }
        @if transaction.rejection != 0 {
            p.answer { "Rejected: " (describe!(pb::Rejection, "REJECTION", transaction.rejection)) "." }
        }
        dl {
            @if transaction.forced { (text_entry("Forced", "Allowed to exceed the limits of its accounts")) }
            (text_entry("Key", &transaction.key))
            (text_entry("Reference", &transaction.reference))
            @if !transaction.original_id.is_empty() {
                dt { "Reverses" }
                dd { (transaction_link(&transaction.original_id, &transaction.original_key)) }
            }
            (text_entry("Effective date", &transaction.effective_date))
            dt { "Recorded" }
            dd { (time(transaction.time)) " UTC, event " (transaction.sequence) }
            @if transaction.expires_at != 0 {
                dt { "Expires" }
                dd { (time(transaction.expires_at)) " UTC" }
            }
            @if !transaction.metadata.is_empty() {
                dt { "Metadata" }
                dd { (metadata(&transaction.metadata)) }
            }
            dt { "ID" }
            dd { code { (hex(&transaction.transaction_id)) } }
        }
    }
}

fn legs(transaction: &pb::TransactionDetails, assets: &Assets) -> Html {
    html! {
        @if !transaction.legs.is_empty() {
            h2 { "Legs" }
            div.table {
                table {
                    (head("Leg | From (debit) | To (credit) | Asset | Posted: | Held: | Reversed:"))
                    tbody {
                        @for leg in &transaction.legs {
                            tr {
                                td { (leg.leg) }
                                td.text { (named_link(leg.debit_account_id, &leg.debit_account)) }
                                td.text { (named_link(leg.credit_account_id, &leg.credit_account)) }
                                td { (assets.code(leg.asset_id)) }
                                td.number { (assets.amount(leg.asset_id, leg.posted)) }
                                td.number { @if leg.held != 0 { (assets.amount(leg.asset_id, leg.held)) } }
                                td.number { @if leg.reversed != 0 { (assets.amount(leg.asset_id, leg.reversed)) } }
                            }
                        }
                    }
                }
            }
        }
        @if transaction.legs_hidden {
            p.quiet { "The transaction has other legs that you do not have permission to view." }
        }
    }
}

fn change(change: &pb::TransactionChange, legs: &[pb::LegState], assets: &Assets) -> Html {
    html! {
        tr {
            td { time { (time(change.time)) } }
            td { (change.effective_date) }
            td { (transaction_change(change)) }
            td {
                @if change.reversal && !change.command_id.is_empty() {
                    (transaction_link(&change.command_id, &change.key))
                } @else if !change.command_id.is_empty() {
                    (id_label(&change.command_id, &change.key))
                }
            }
            td.number {
                @for (leg, amount) in legs.iter().zip(&change.amounts).filter(|(_, amount)| **amount != 0) {
                    div {
                        @if legs.len() > 1 { span.quiet { "leg " (leg.leg) } " " }
                        (assets.sum(leg.asset_id, *amount))
                    }
                }
            }
            td.text {
                div { bdi { (change.memo) } }
                @if !change.reference.is_empty() {
                    div { span.quiet { "reference" } " " bdi { (change.reference) } }
                }
                (metadata(&change.metadata))
            }
        }
    }
}
