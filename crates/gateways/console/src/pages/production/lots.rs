//! The lot page: its status, its movements, the open work orders that hold it, and backward and forward traces.

use std::collections::BTreeMap;

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::format::{day, describe, time};
use crate::http::query::in_path;
use crate::view::accounts;
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::production::item_link;
use crate::view::table::head;
use crate::view::transactions::transfer_link;

/// Renders a lot's page, tracing it in both directions.
pub async fn lot(client: &ApiClient, asset_id: u32, lot: &str) -> Result<Page, PageError> {
    let trace = async |direction: pb::TraceDirection| {
        let request = pb::TraceLotRequest {
            asset_id,
            lot: lot.to_owned(),
            direction: direction.into(),
            consistency: client.read_consistency(),
        };
        client.call(request).await
    };
    let from = trace(pb::TraceDirection::Backward).await?;
    let to = trace(pb::TraceDirection::Forward).await?;
    let request = pb::GetRecallRequest { asset_id, lot: lot.to_owned(), consistency: client.read_consistency() };
    let recall = client.call(request).await?;
    let traced_items = from.lots.iter().chain(&to.lots).map(|lot| lot.asset_id);
    let issued_items = recall.issued_lots.iter().flat_map(|lot| [lot.product_id, lot.asset_id]);
    let ids: Vec<u32> = traced_items.chain(issued_items).chain(recall.untracked.iter().map(|it| it.asset_id)).collect();
    let assets = client.assets(ids).await?;
    let code = assets.code(asset_id);
    Ok(Page::new(Section::Production, format!("Lot {lot} of {code}"))
        .at(Refresh::Never)
        .part("status", status(&recall))
        .part(
            "moves",
            html! {
                h2 { "Movements" }
                @if let Some(own) = to.lots.first() { (moves(own, &assets)) }
            },
        )
        .part("from", traced("Made from (backward trace)", &from, &[], &assets))
        .part("to", traced("Used in (forward trace)", &to, &recall.lots, &assets))
        .part("affected", affected(&recall, &assets)))
}

/// Renders a lot's expiry date and quarantine status, highlighted if the lot is blocked.
pub(super) fn state(expires_day: Option<i32>, expired: bool, quarantined: bool) -> Html {
    html! {
        span.bad[expired || quarantined] {
            @if let Some(last) = expires_day {
                (if expired { "expired " } else { "until " })
                (day(last))
                @if quarantined { ", " }
            }
            @if quarantined { "in quarantine" }
        }
    }
}

fn status(recall: &pb::GetRecallResponse) -> Html {
    let terms = recall.lots.first().and_then(|lot| lot.terms.as_ref());
    html! {
        @if let Some(terms) = terms.filter(|terms| terms.expires_day.is_some() || terms.quarantined) {
            p {
                (if terms.expired || terms.quarantined { "Blocked: " } else { "Usable " })
                (state(terms.expires_day, terms.expired, terms.quarantined))
            }
        }
    }
}

/// Renders the open work orders and the untracked goods that contain the lot.
fn affected(recall: &pb::GetRecallResponse, assets: &Assets) -> Html {
    html! {
        @if !recall.issued_lots.is_empty() {
            h2 { "Issued to open work orders" }
            div.table {
                table {
                    (head("Work order | Product | Item | Lot | Issued:"))
                    tbody {
                        @for lot in &recall.issued_lots {
                            tr {
                                td { (order_link(lot.work_order_id)) }
                                td { (item_link(assets, lot.product_id)) }
                                td { (item_link(assets, lot.asset_id)) }
                                td { (lot.lot) }
                                td.number { (assets.amount(lot.asset_id, lot.quantity)) }
                            }
                        }
                    }
                }
            }
        }
        @if !recall.untracked.is_empty() {
            h2 { "Goods without lot numbers" }
            p.quiet { "These goods came from the lot, but cannot be traced further or blocked." }
            div.table {
                table {
                    (head("Item | Source | Quantity:"))
                    tbody {
                        @for goods in &recall.untracked {
                            tr {
                                td { (item_link(assets, goods.asset_id)) }
                                td { (source(goods.work_order_id)) }
                                td.number { (assets.amount(goods.asset_id, goods.quantity)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn order_link(id: u64) -> Html {
    html! { a href=(format!("/work-orders/{id}")) { (id) } }
}

/// Renders the link between two lots: a work order, or a disassembly if the id is 0.
fn source(work_order_id: u64) -> Html {
    html! {
        @if work_order_id == 0 { "disassembly" } @else { "work order " (order_link(work_order_id)) }
    }
}

/// Renders the other lots of a trace, with the status of those that `recalled` lists.
fn traced(title: &str, trace: &pb::TraceLotResponse, recalled: &[pb::RecalledLot], assets: &Assets) -> Html {
    let terms = recalled.iter().filter_map(|lot| lot.terms.as_ref());
    let terms: BTreeMap<_, _> = terms.map(|terms| ((terms.asset_id, terms.lot.as_str()), terms)).collect();
    let others: Vec<_> = trace.lots.iter().filter(|lot| lot.depth > 0).collect();
    html! {
        h2 { (title) }
        @if others.is_empty() {
            p.quiet { "No lots found." }
        }
        @for lot in others {
            details {
                summary {
                    a href=(format!("/lots/{}/{}", lot.asset_id, in_path(&lot.lot))) {
                        (assets.code(lot.asset_id))
                        " "
                        (lot.lot)
                    }
                    " via "
                    (source(lot.by_work_order_id))
                    @if lot.depth > 1 {
                        span.quiet { ", " (lot.depth) " levels away" }
                    }
                    @if let Some(terms) = terms.get(&(lot.asset_id, lot.lot.as_str())) {
                        " "
                        (state(terms.expires_day, terms.expired, terms.quarantined))
                    }
                }
                (moves(lot, assets))
            }
        }
        @if trace.truncated {
            p.quiet { "The trace is truncated: not all results are shown." }
        }
    }
}

fn moves(lot: &pb::TracedLot, assets: &Assets) -> Html {
    use pb::traced_move::Cause;
    let by = |cause: Option<&Cause>| match cause {
        Some(Cause::StockMove(kind)) => html! {
            (describe!(pb::StockMoveKind, "STOCK_MOVE_KIND", * kind))
        },
        Some(Cause::WorkOrderId(id)) => source(*id),
        Some(Cause::TradeId(id)) => html! {
            "trade "
            (id)
        },
        Some(Cause::TransferId(id)) => html! {
            "transfer "
            (transfer_link(id, ""))
        },
        None => html! {},
    };
    html! {
        div.table {
            table {
                (head("Time (UTC) | Quantity: | From | To | Cause"))
                tbody {
                    @for step in &lot.moves {
                        tr {
                            td {
                                time { (time(step.time)) }
                            }
                            td.number { (assets.amount(lot.asset_id, step.quantity)) }
                            td { (accounts::link(step.from_account_id)) }
                            td { (accounts::link(step.to_account_id)) }
                            td { (by(step.cause.as_ref())) }
                        }
                    }
                }
            }
        }
    }
}
