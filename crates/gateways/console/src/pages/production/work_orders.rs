//! The work order page: materials, shortages and progress.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Code;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::format::{day, describe};
use crate::view::accounts;
use crate::view::page::{Page, PageError, Section};
use crate::view::production::{due, item_link};
use crate::view::table::head;

/// Renders a table of work orders.
pub fn list<'a>(orders: impl Iterator<Item = &'a pb::WorkOrder>, assets: &Assets) -> Html {
    let mut orders = orders.peekable();
    html! {
        @if orders.peek().is_none() {
            p.quiet { "No work orders." }
        } @else {
            div.table {
                table {
                    (head("Work order | Product | Quantity: | Completed: | Start | Due | Status"))
                    tbody {
                        @for order in orders {
                            tr {
                                td {
                                    a href=(format!("/work-orders/{}", order.work_order_id)) {
                                        (order.work_order_id)
                                    }
                                }
                                td { (item_link(assets, order.product_id)) }
                                td.number { (assets.amount(order.product_id, order.quantity)) }
                                td.number { (assets.amount(order.product_id, order.completed)) }
                                td { (day(order.start_day)) }
                                td {
                                    @if has_ended(order) { (day(order.due_day)) } @else { (due(order.due_day)) }
                                }
                                td { (state(order)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Returns whether a work order is completed, closed or cancelled.
pub fn has_ended(order: &pb::WorkOrder) -> bool {
    use pb::WorkOrderState as State;
    matches!(State::try_from(order.state), Ok(State::Completed | State::Closed | State::Cancelled))
}

/// Renders a work order's state, and whether it is on hold.
pub fn state(order: &pb::WorkOrder) -> Html {
    html! {
        (describe!(pb::WorkOrderState, "WORK_ORDER_STATE", order.state))
        @if order.held {
            ", "
            span.bad { "on hold" }
        }
    }
}

/// Renders a work order's page.
pub async fn work_order(client: &ApiClient, work_order_id: u64) -> Result<Page, PageError> {
    let get = |with_standard| {
        client.call(pb::GetWorkOrderRequest { work_order_id, consistency: client.read_consistency(), with_standard })
    };
    let response = match get(true).await {
        // The order is still shown if its cost cannot be calculated.
        Err(status) if status.code() == Code::FailedPrecondition => get(false).await?,
        response => response?,
    };
    let detail = response.work_order.unwrap_or_default();
    let order = detail.work_order.clone().unwrap_or_default();
    let item = client
        .call_optional(pb::GetItemRequest { asset_id: order.product_id, consistency: client.read_consistency() })
        .await?;
    let currency = item.and_then(|response| response.item).map_or(0, |item| item.currency_asset_id);
    let parts = detail.lines.iter().map(|line| line.component_id);
    let yields = detail.yields.iter().map(|line| line.asset_id);
    let assets = client.assets(parts.chain(yields).chain([order.product_id, currency])).await?;
    Ok(Page::new(Section::Production, format!("Work order {work_order_id}"))
        .part("order", summary(&order, detail.actual.as_ref(), &assets, currency))
        .part("materials", materials(&detail.lines, &order, &assets))
        .part("operations", operations(&detail.operations, &order, &assets)))
}

fn summary(order: &pb::WorkOrder, actual: Option<&pb::WorkOrderValue>, assets: &Assets, currency: u32) -> Html {
    let product = order.product_id;
    html! {
        p.headline {
            (assets.amount(product, order.quantity))
            " "
            (item_link(assets, product))
            ": "
            strong { (state(order)) }
        }
        dl {
            dt { "Schedule" }
            dd {
                (day(order.start_day))
                " to "
                @if has_ended(order) { (day(order.due_day)) } @else { (due(order.due_day)) }
            }
            dt { "Completed" }
            dd { (assets.amount(product, order.completed)) }
            dt { "Scrapped or lost" }
            dd { (assets.amount(product, order.scrapped.saturating_add(order.lost))) }
            dt { "Bill of materials" }
            dd { "version " (order.version) }
            dt { "Material location" }
            dd { (accounts::link(order.location_id)) }
            dt { "Output location" }
            dd { (accounts::link(order.output_id)) }
            dt { "Materials at standard cost" }
            dd { (assets.sum(currency, order.cost)) }
            @if let Some(actual) = actual {
                @let change = |cause| {
                    actual.changes.iter().find(|it| it.cause() == cause).map_or(0, |it| i128::from(it.value))
                };
                dt { "Materials at actual cost" }
                dd { (assets.sum(currency, change(pb::StockCause::Consumed))) }
                dt { "Reported work" }
                dd { (assets.sum(currency, change(pb::StockCause::Work))) }
                dt { "Value of the products" }
                dd { (assets.sum(currency, -change(pb::StockCause::Made))) }
                dt { "Value in progress" }
                dd { (assets.sum(currency, actual.in_progress_value)) }
            }
            @if order.plan_id != 0 {
                dt { "Source" }
                dd {
                    a href=(format!("/plans/{}", order.plan_id)) { "plan " (order.plan_id) }
                }
            }
        }
    }
}

fn materials(lines: &[pb::Requirement], order: &pb::WorkOrder, assets: &Assets) -> Html {
    html! {
        h2 { "Materials" }
        @if lines.is_empty() {
            p.quiet { "No material requirements until the work order is released." }
        } @else {
            div.table {
                table {
                    (head("Part | Required: | Reserved: | Issued: | Shortage:"))
                    tbody {
                        @for line in lines {
                            @let missing = line
                                .required
                                .saturating_sub(line.reserved.saturating_add(line.issued));
                            tr {
                                td { (item_link(assets, line.component_id)) }
                                td.number { (assets.amount(line.component_id, line.required)) }
                                td.number { (assets.amount(line.component_id, line.reserved)) }
                                td.number { (assets.amount(line.component_id, line.issued)) }
                                td.number {
                                    @if missing > 0 && !has_ended(order) {
                                        strong.bad { (assets.amount(line.component_id, missing)) }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn operations(operations: &[pb::OperationProgress], order: &pb::WorkOrder, assets: &Assets) -> Html {
    html! {
        @if !operations.is_empty() {
            h2 { "Operations" }
            div.table {
                table {
                    (head("Work centre | Waiting: | Good: | Scrap:"))
                    tbody {
                        @for operation in operations {
                            tr {
                                td { (operation.work_centre) }
                                td.number { (assets.amount(order.product_id, operation.waiting)) }
                                td.number { (assets.amount(order.product_id, operation.good)) }
                                td.number { (assets.amount(order.product_id, operation.scrap)) }
                            }
                        }
                    }
                }
            }
        }
    }
}
