//! The production plan page: demand, and a timeline of the plan's orders.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use super::work_orders;
use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::format::{day, describe, today};
use crate::view::chart::{Span, days};
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::production::{due, item_link};
use crate::view::table::head;

/// The number of work orders or purchases per request.
const ORDERS_MAX: u32 = 1_000;
/// The maximum number of requests for the plant's work orders.
const PAGES_MAX: usize = 10;
/// The maximum number of orders shown on the timeline.
const ORDERS_SHOWN: usize = 200;
/// The maximum number of demand lines shown.
const LINES_SHOWN: usize = 200;

/// Renders a plan's page.
pub async fn plan(client: &ApiClient, plan_id: u64) -> Result<Page, PageError> {
    let consistency = client.read_consistency();
    let response = client.call(pb::GetPlanRequest { plan_id, consistency }).await?;
    let plan = response.plan.unwrap_or_default();
    let (orders, is_complete) = work_orders_of(client, &plan).await?;
    let page = Some(pb::Page { size: ORDERS_MAX, ..pb::Page::default() });
    let request = pb::ListPurchasesRequest { plant_id: plan.plant_id, plan_id, item_id: 0, page, consistency };
    let purchases = client.call(request).await?.purchases;
    let ids = response.lines.iter().map(|line| line.product_id);
    let ids = ids.chain(orders.iter().map(|order| order.product_id)).chain(purchases.iter().map(|it| it.item_id));
    let assets = client.assets(ids).await?;
    Ok(Page::new(Section::Production, format!("Plan {}", plan.name))
        .at(Refresh::Throttled)
        .part(
            "plan",
            html! {
                p {
                    span.tag { (describe!(pb::PlanState, "PLAN_STATE", plan.state)) }
                }
            },
        )
        .part("axis", axis(&orders, is_complete, &purchases, &assets))
        .part("demand", demand(&response.lines, &assets)))
}

/// Returns a plan's work orders, oldest first, and whether the search reached all of them. The id of a plan or work
/// order is the sequence of the event that created it, so the search runs backwards from the plant's newest work order
/// and stops at ids below the plan's id.
async fn work_orders_of(
    client: &ApiClient,
    plan: &pb::ProductionPlan,
) -> Result<(Vec<pb::WorkOrder>, bool), PageError> {
    let mut pages = client.node.pages(pb::ListWorkOrdersRequest {
        plant_id: plan.plant_id,
        page: Some(pb::Page { size: ORDERS_MAX, descending: true, ..pb::Page::default() }),
        include_ended: true,
        consistency: client.read_consistency(),
        ..pb::ListWorkOrdersRequest::default()
    });
    let mut orders = Vec::new();
    let mut is_complete = false;
    for _ in 0..PAGES_MAX {
        let Some(list) = pages.next().await.map_err(Status::from)? else { break };
        is_complete = list.next_page_token.is_empty()
            || list.work_orders.last().is_some_and(|it| it.work_order_id < plan.plan_id);
        orders.extend(list.work_orders.into_iter().filter(|order| order.plan_id == plan.plan_id));
        if is_complete {
            break;
        }
    }
    orders.reverse();
    Ok((orders, is_complete))
}

fn axis(orders: &[pb::WorkOrder], is_complete: bool, purchases: &[pb::Purchase], assets: &Assets) -> Html {
    let part =
        |of: u64, whole: u64| u64::try_from(u128::from(of) * 10_000 / u128::from(whole.max(1))).unwrap_or(10_000);
    let made = orders.iter().filter(|order| order.state != pb::WorkOrderState::Cancelled as i32).map(|order| Span {
        name: html! {
            a href=(format!("/work-orders/{}", order.work_order_id)) {
                (assets.amount(order.product_id, order.quantity))
                " "
                (assets.code(order.product_id))
            }
        },
        from_day: order.start_day,
        until_day: order.due_day,
        done: part(order.completed, order.quantity),
        class: if order.due_day < today() && !work_orders::has_ended(order) { "late" } else { "make" },
        says: format!("{} to {}", day(order.start_day), day(order.due_day)),
    });
    let bought = purchases.iter().map(|purchase| Span {
        name: html! {
            "Buy "
            (assets.amount(purchase.item_id, purchase.quantity))
            " "
            (item_link(assets, purchase.item_id))
        },
        from_day: purchase.release_day,
        until_day: purchase.due_day,
        done: part(purchase.received, purchase.quantity),
        class: if purchase.due_day < today() { "late" } else { "buy" },
        says: format!("{} to {}", day(purchase.release_day), day(purchase.due_day)),
    });
    let mut spans: Vec<Span> = made.chain(bought).collect();
    spans.sort_by_key(|span| (span.from_day, span.until_day));
    let all = spans.len();
    spans.truncate(ORDERS_SHOWN);
    html! {
        h2 { "Orders" }
        @if spans.is_empty() {
            p.quiet { "No orders yet. Orders are created when the plan is firmed." }
        } @else {
            (days(&spans, today(), day))
            p.legend {
                @for (class, what) in {
                    [
                        ("make", "Work order"),
                        ("buy", "Purchase"),
                        ("late", "Overdue"),
                        ("done", "Completed"),
                        ("today", "Today"),
                    ]
                } {
                    span {
                        i.(class) {}
                        (what)
                    }
                }
            }
        }
        @if !is_complete {
            p.quiet { "Only the plant's newest work orders were searched. This plan may have older ones." }
        }
        @if all > ORDERS_SHOWN {
            p.quiet { "Showing the first " (ORDERS_SHOWN) " of " (all) " orders." }
        }
    }
}

fn demand(lines: &[pb::DemandLine], assets: &Assets) -> Html {
    html! {
        h2 { "Demand" }
        @if lines.is_empty() {
            p.quiet { "No demand yet." }
        } @else {
            div.table {
                table {
                    (head("Line: | Product | Quantity: | Delivered: | Due"))
                    tbody {
                        @for line in lines.iter().take(LINES_SHOWN) {
                            tr {
                                td.number { (line.line_id) }
                                td { (item_link(assets, line.product_id)) }
                                td.number { (assets.amount(line.product_id, line.quantity)) }
                                td.number { (assets.amount(line.product_id, line.delivered)) }
                                td {
                                    @if line.delivered >= line.quantity { (day(line.due_day)) } @else {
                                        (due(line.due_day))
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
        @if lines.len() > LINES_SHOWN {
            p.quiet { "Showing the first " (LINES_SHOWN) " of " (lines.len()) " lines." }
        }
    }
}
