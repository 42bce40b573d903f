//! The plant list and the plant page, which shows a plant's current state with shortages first.

mod value;

use std::collections::BTreeMap;

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use self::value::PlantValue;
use super::work_orders;
use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::format::{day, describe};
use crate::forms;
use crate::http::query::Query;
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::production::{due, item_link};
use crate::view::table::head;

/// Plants per page.
const PLANTS_SHOWN: u32 = 100;
/// The maximum number of rows in each table.
const ROWS_SHOWN: usize = 100;
/// The maximum number of blocked work orders listed per shortage. The rest are only counted.
const BLOCKED_SHOWN: usize = 5;

/// Renders the plant list, or the plant's page if there is only one plant.
pub async fn plants(client: &ApiClient, query: &Query, viewer: &Viewer) -> Result<Page, PageError> {
    let page = Some(pb::Page { size: PLANTS_SHOWN, token: query.get("page").to_owned(), descending: false });
    let response = client.call(pb::ListPlantsRequest { page, consistency: client.read_consistency() }).await?;
    if let ([only], "") = (&response.plants[..], query.get("page")) {
        return plant(client, viewer, only.plant_id).await;
    }
    let next = &response.next_page_token;
    let body = html! {
        @if response.plants.is_empty() {
            p.quiet {
                "No plants. Create one with "
                code { "counterfoil ctl production plant define" }
                "."
            }
        }
        ul.list {
            @for plant in &response.plants {
                li {
                    a href=(format!("/plants/{}", plant.plant_id)) { (plant.name) }
                }
            }
        }
        @if !next.is_empty() {
            p {
                a href=(query.with("/production", "page", next)) { "Next page" }
            }
        }
    };
    Ok(Page::new(Section::Production, "Production").part("plants", body))
}

/// Renders a plant's page.
pub async fn plant(client: &ApiClient, viewer: &Viewer, plant_id: u32) -> Result<Page, PageError> {
    let state = client.call(pb::GetProductionStateRequest { plant_id, consistency: client.read_consistency() }).await?;
    let plant = state.plant.clone().unwrap_or_default();
    let orders = state.work_orders.iter().filter_map(|detail| Some(detail.work_order.as_ref()?.product_id));
    let short_parts = state.shortages.iter().map(|shortage| shortage.component_id);
    let stock = state.stock.iter().map(|level| level.asset_id);
    let bought = state.purchases.iter().map(|purchase| purchase.item_id);
    let value = PlantValue::fetch(client, plant_id).await;
    let made = state.work_in_progress.iter().flat_map(|work| [work.product_id, work.currency_asset_id]);
    let made = made.chain(value.iter().flat_map(PlantValue::currencies));
    let assets = client.assets(orders.chain(short_parts).chain(stock).chain(bought).chain(made)).await?;
    let orders = state.work_orders.iter().filter_map(|detail| detail.work_order.as_ref()).take(ROWS_SHOWN);
    let page = Page::new(Section::Production, plant.name.clone())
        .at(Refresh::Throttled)
        .part("waiting", waiting(&state, &assets))
        .part("lacking", shortage_table(&state, &assets))
        .part(
            "work-orders",
            html! {
                h2 { "Work orders" }
                (counts(&state))
                (work_orders::list(orders, &assets))
                (more(state.work_orders.len(), state.work_orders_truncated))
            },
        )
        .part("plans", plans(&state))
        .part("purchases", purchases(&state, &assets))
        .part("value", html! { @if let Some(value) = &value { (value.totals(&assets)) } })
        .part("stock", stock_table(&state, value.as_ref(), &assets));
    Ok(match forms::movements::stock(viewer, &plant) {
        Some(form) => page.part("enter", form),
        None => page,
    })
}

fn more(shown: usize, truncated: bool) -> Html {
    html! {
        @if truncated || shown > ROWS_SHOWN {
            p.quiet { "Showing the first " (ROWS_SHOWN) " rows." }
        }
    }
}

/// Renders the work orders that are waiting for parts, with their shortages, earliest due date first.
fn waiting(state: &pb::GetProductionStateResponse, assets: &Assets) -> Html {
    let mut short_parts: BTreeMap<u64, Vec<&pb::MaterialShortage>> = BTreeMap::new();
    state.shortages.iter().for_each(|shortage| short_parts.entry(shortage.work_order_id).or_default().push(shortage));
    let orders = state.work_orders.iter().filter_map(|detail| detail.work_order.as_ref());
    let orders: BTreeMap<u64, &pb::WorkOrder> = orders.map(|order| (order.work_order_id, order)).collect();
    let due_of = |id: &u64| orders.get(id).map_or(i32::MAX, |order| order.due_day);
    let mut rows: Vec<_> = short_parts.iter().collect();
    rows.sort_by_key(|(id, _)| (due_of(id), **id));
    html! {
        h2 { "Work orders waiting for parts" }
        @if rows.is_empty() {
            p.good { "No shortages: every released work order has its materials." }
        } @else {
            div.table {
                table {
                    (head("Work order | Missing parts | Product | Due"))
                    tbody {
                        @for (id, shortages) in rows.iter().take(ROWS_SHOWN) {
                            tr {
                                td {
                                    a href=(format!("/work-orders/{id}")) { (id) }
                                }
                                td.wraps {
                                    @for (index, missing) in shortages.iter().enumerate() {
                                        @if index > 0 { ", " }
                                        (assets.amount(missing.component_id, missing.short))
                                        "\u{a0}"
                                        (item_link(assets, missing.component_id))
                                    }
                                }
                                td {
                                    @if let Some(order) = orders.get(*id) {
                                        (assets.amount(order.product_id, order.quantity))
                                        " "
                                        (item_link(assets, order.product_id))
                                    }
                                }
                                td {
                                    @if let Some(order) = orders.get(*id) { (due(order.due_day)) }
                                }
                            }
                        }
                    }
                }
            }
        }
        (more(rows.len(), state.shortages_truncated))
    }
}

/// Renders the shortages by part, with each part's next expected receipt.
fn shortage_table(state: &pb::GetProductionStateResponse, assets: &Assets) -> Html {
    let mut parts: BTreeMap<u32, (u64, Vec<u64>)> = BTreeMap::new();
    for shortage in &state.shortages {
        let (short, orders) = parts.entry(shortage.component_id).or_default();
        *short = short.saturating_add(shortage.short);
        orders.push(shortage.work_order_id);
    }
    let level = |id: u32| state.stock.iter().find(|level| level.asset_id == id).cloned().unwrap_or_default();
    html! {
        @if !parts.is_empty() {
            h2 { "Shortages" }
            div.table {
                table {
                    (head("Part | Shortage: | Blocked work orders | Available: | On order: | Next receipt"))
                    tbody {
                        @for (id, (short, orders)) in parts.iter().take(ROWS_SHOWN) {
                            tr {
                                td { (item_link(assets, *id)) }
                                td.number {
                                    strong { (assets.amount(*id, *short)) }
                                }
                                td {
                                    @for (index, order) in orders.iter().take(BLOCKED_SHOWN).enumerate() {
                                        @if index > 0 { ", " }
                                        a href=(format!("/work-orders/{order}")) { (order) }
                                    }
                                    @if orders.len() > BLOCKED_SHOWN { " and " (orders.len() - BLOCKED_SHOWN) " more" }
                                }
                                td.number { (assets.amount(*id, level(*id).available)) }
                                td.number { (assets.amount(*id, level(*id).on_order)) }
                                td { (next_receipt(state, assets, *id)) }
                            }
                        }
                    }
                }
            }
            @if parts.keys().any(|id| level(*id).available > 0) {
                p.quiet { "To reserve available stock for a work order, release the work order again." }
            }
        }
    }
}

/// Renders the purchase or work order with the earliest due date that supplies a part.
fn next_receipt(state: &pb::GetProductionStateResponse, assets: &Assets, id: u32) -> Html {
    let bought = state.purchases.iter().filter(|purchase| purchase.item_id == id);
    let bought = bought.map(|it| (it.due_day, it.quantity.saturating_sub(it.received), None));
    let made = state.work_orders.iter().filter_map(|detail| detail.work_order.as_ref());
    let made = made.filter(|order| order.product_id == id && !work_orders::has_ended(order)).map(|it| {
        let left = [it.completed, it.scrapped, it.lost].into_iter().fold(it.quantity, u64::saturating_sub);
        (it.due_day, left, Some(it.work_order_id))
    });
    html! {
        @if let Some((due_day, left, order)) = bought.chain(made).filter(|(_, left, _)| *left > 0).min() {
            (assets.amount(id, left))
            " due "
            (due(due_day))
            @if let Some(order) = order {
                ", from work order "
                a href=(format!("/work-orders/{order}")) { (order) }
            } @else { ", from a purchase" }
        } @else {
            span.bad { "None planned" }
        }
    }
}

fn counts(state: &pb::GetProductionStateResponse) -> Html {
    let counts = [
        ("Planned", state.planned_count),
        ("Released", state.released_count),
        ("In progress", state.in_progress_count),
        ("Completed, not closed", state.completed_count),
        ("On hold", state.held_count),
    ];
    html! {
        dl.row {
            @for (what, number) in counts {
                div {
                    dt { (what) }
                    dd { (number) }
                }
            }
        }
    }
}

fn plans(state: &pb::GetProductionStateResponse) -> Html {
    html! {
        h2 { "Plans" }
        @if state.plans.is_empty() {
            p.quiet { "No open plans." }
        } @else {
            div.table {
                table {
                    (head("Plan | Status | Lines: | Work orders: | Purchases:"))
                    tbody {
                        @for open in state.plans.iter().take(ROWS_SHOWN) {
                            @let plan = open.plan.clone().unwrap_or_default();
                            tr {
                                td {
                                    a href=(format!("/plans/{}", plan.plan_id)) { (plan.name) }
                                }
                                td { (describe!(pb::PlanState, "PLAN_STATE", plan.state)) }
                                td.number { (plan.line_count) }
                                td.number { (open.work_order_count) }
                                td.number { (open.purchase_count) }
                            }
                        }
                    }
                }
            }
        }
        (more(state.plans.len(), state.plans_truncated))
    }
}

fn purchases(state: &pb::GetProductionStateResponse, assets: &Assets) -> Html {
    html! {
        h2 { "Open purchases" }
        @if state.purchases.is_empty() {
            p.quiet { "No open purchases." }
        } @else {
            div.table {
                table {
                    (head("Item | Quantity: | Received: | Release date | Due | Ordered via"))
                    tbody {
                        @for purchase in state.purchases.iter().take(ROWS_SHOWN) {
                            @let is_bought = !purchase.client_order_id.is_empty();
                            tr {
                                td { (item_link(assets, purchase.item_id)) }
                                td.number { (assets.amount(purchase.item_id, purchase.quantity)) }
                                td.number { (assets.amount(purchase.item_id, purchase.received)) }
                                td {
                                    @if is_bought { (day(purchase.release_day)) } @else {
                                        (due(purchase.release_day))
                                    }
                                }
                                td { (due(purchase.due_day)) }
                                td {
                                    @if is_bought { "Order on a market" }
                                }
                            }
                        }
                    }
                }
            }
        }
        (more(state.purchases.len(), state.purchases_truncated))
    }
}

fn stock_table(state: &pb::GetProductionStateResponse, value: Option<&PlantValue>, assets: &Assets) -> Html {
    let value_heading = if value.is_some() { "Value: | " } else { "" };
    html! {
        h2 { "Stock" }
        @if state.stock.is_empty() {
            p.quiet { "No stock." }
        } @else {
            div.table {
                table {
                    (head(&format!("Item | On hand: | Reserved: | Available: | On order: | {value_heading}")))
                    tbody {
                        @for level in state.stock.iter().take(ROWS_SHOWN) {
                            @let id = level.asset_id;
                            @let is_low = level.reorder_point > 0
                                && level.available.saturating_add(level.on_order)
                                    <= i64::try_from(level.reorder_point).unwrap_or(i64::MAX);
                            tr {
                                td { (item_link(assets, id)) }
                                td.number { (assets.amount(id, level.on_hand)) }
                                td.number { (assets.amount(id, level.reserved)) }
                                td.number {
                                    strong { (assets.amount(id, level.available)) }
                                }
                                td.number { (assets.amount(id, level.on_order)) }
                                @if let Some(value) = value {
                                    td.number { (value.of_item(id, assets)) }
                                }
                                td {
                                    @if is_low {
                                        span.bad { "Reorder" }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
        (more(state.stock.len(), state.stock_truncated))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_orders_are_shown_with_their_shortages() {
        let order = |work_order_id, due_day| pb::WorkOrderDetail {
            work_order: Some(pb::WorkOrder {
                work_order_id,
                product_id: 3,
                quantity: 5,
                due_day,
                ..Default::default()
            }),
            ..pb::WorkOrderDetail::default()
        };
        let short = |work_order_id, component_id, short| pb::MaterialShortage { work_order_id, component_id, short };
        let state = pb::GetProductionStateResponse {
            work_orders: vec![order(40, 20_900), order(41, 20_800), order(42, 20_700)],
            shortages: vec![short(40, 1, 30), short(41, 1, 10), short(41, 2, 5)],
            ..pb::GetProductionStateResponse::default()
        };
        let assets = Assets::of(&[(1, "BOLT<M6>", 0), (2, "PAINT", 1), (3, "BIKE", 0)]);
        let text = waiting(&state, &assets).into_string();
        assert!(text.find("/work-orders/41") < text.find("/work-orders/40"), "rows should be sorted by due date");
        assert!(
            !text.contains("/work-orders/42") && text.contains("BOLT&lt;M6&gt;") && text.contains("0.5\u{a0}"),
            "{text}"
        );
        let text = shortage_table(&state, &assets).into_string();
        assert!(text.contains("<strong>40</strong>") && text.contains(">40</a>, <a"), "{text}");
        assert!(next_receipt(&state, &assets, 1).into_string().contains("None planned"));
        let made = next_receipt(&state, &assets, 3).into_string();
        assert!(made.starts_with("5 due") && made.contains("/work-orders/42"), "{made}");
    }
}
