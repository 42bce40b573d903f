//! The reservations on an account, and the holds that it pays or receives.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::format::{PLACEHOLDER, count, time};
use crate::http::query::Query;
use crate::view::accounts::named_link;
use crate::view::table::{head, next_page};
use crate::view::transactions::{transaction_link, transfer_link};

/// Holds per page.
const HOLDS_SHOWN: u32 = 25;
/// The query field with the page token of the holds.
const PAGE_FIELD: &str = "holds";

/// Renders what an account's reserved balances are reserved for.
pub fn reservations(response: &pb::GetAccountResponse, assets: &Assets) -> Html {
    use pb::hold::Holder;
    let holder = |hold: &pb::Hold| match &hold.holder {
        Some(Holder::OrderId(id)) => html! { "order " a href=(format!("/orders/{id}")) { (id) } },
        Some(Holder::TransferId(id)) => html! { "pending transfer " (transfer_link(id, "")) },
        Some(Holder::TransactionId(id)) => html! { "pending transaction " (transaction_link(id, "")) },
        Some(Holder::WorkOrderId(id)) => html! { "work order " a href=(format!("/work-orders/{id}")) { (id) } },
        Some(Holder::ReportId(id)) => html! { "trade report " a href=(format!("/trade-reports/{id}")) { (id) } },
        None => html! {},
    };
    html! {
        h2 { "Reservations" }
        @if response.holds.is_empty() {
            p.quiet { "No reservations." }
        } @else {
            div.table {
                table {
                    (head("Reserved by | Amount:"))
                    tbody {
                        @for hold in &response.holds {
                            tr {
                                td { (holder(hold)) }
                                td.number { (assets.sum(hold.asset_id, hold.amount)) }
                            }
                        }
                    }
                }
            }
        }
        @if response.holds_truncated {
            p.quiet { "Showing only the first " (count(response.holds.len(), "reservation")) "." }
        }
    }
}

/// Renders the pending transactions and transfers that an account pays or receives, or nothing if there are none.
pub async fn pending(client: &ApiClient, query: &Query, account_id: u64) -> Result<Html, Status> {
    let (page, consistency) = (query.page(PAGE_FIELD, HOLDS_SHOWN), client.read_consistency());
    let list = client.call(pb::ListHoldsRequest { account_id, page, consistency, ..Default::default() }).await?;
    let assets = client.assets(list.holds.iter().filter_map(|hold| Some(hold.leg.as_ref()?.asset_id))).await?;
    let path = format!("/accounts/{account_id}");
    Ok(html! {
        @if !list.holds.is_empty() || !list.next_page_token.is_empty() {
            h2 { "Holds paid and received" }
            div.table {
                table {
                    (head("Hold | Direction | Held: | Captured: | Memo | Reference | Expires (UTC)"))
                    tbody {
                        @for hold in &list.holds { (row(hold, &assets, account_id)) }
                    }
                }
            }
            (next_page(query, &path, PAGE_FIELD, &list.next_page_token, "Newer holds"))
        }
    })
}

fn row(hold: &pb::HeldLeg, assets: &Assets, account_id: u64) -> Html {
    let leg = hold.leg.clone().unwrap_or_default();
    html! {
        tr {
            td {
                @if hold.transaction_id.is_empty() {
                    (transfer_link(&hold.transfer_id, &hold.key))
                } @else {
                    (transaction_link(&hold.transaction_id, &hold.key))
                }
            }
            td.text {
                @if leg.debit_account_id == account_id {
                    "to " (named_link(leg.credit_account_id, &leg.credit_account))
                } @else {
                    "from " (named_link(leg.debit_account_id, &leg.debit_account))
                }
            }
            td.number { (assets.sum(leg.asset_id, leg.held)) }
            td.number { (assets.sum(leg.asset_id, leg.posted)) }
            td.text { bdi { (hold.memo) } }
            td.text { bdi { (hold.reference) } }
            td {
                @if hold.expires_at == 0 { (PLACEHOLDER) } @else { time { (time(hold.expires_at)) } }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reservations_link_to_their_holder() {
        use pb::hold::Holder;
        let hold = |amount, holder| pb::Hold { asset_id: 1, amount, holder: Some(holder) };
        let holds = vec![hold(7_500, Holder::OrderId(42)), hold(1, Holder::TransferId(vec![7; 16].into()))];
        let response = pb::GetAccountResponse { holds, ..pb::GetAccountResponse::default() };
        let text = reservations(&response, &Assets::of(&[(1, "USD", 2)])).into_string();
        assert!(text.contains("/orders/42") && text.contains("75.00 USD") && text.contains("…07070707"), "{text}");
    }
}
