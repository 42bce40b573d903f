//! `ctl production state`: an overview of one plant.

use super::on_hand::print_stock;
use super::output::{money, more, print_demand};
use super::purchase::print_purchases;
use super::work_order::print_orders;
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, print, words};
use crate::cli::table::Table;
use crate::client::api;

pub async fn run(context: &mut Context, plant: &str, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let plant_id = context.names.plant(plant).await?.plant_id;
    let request = api::GetProductionStateRequest { plant_id, consistency: fresh.consistency() };
    context.show(request, print_state).await
}

async fn print_state(context: &mut Context, state: &api::GetProductionStateResponse) -> Result<(), CliError> {
    let name = state.plant.as_ref().map(|plant| plant.name.as_str()).unwrap_or_default();
    let sequence = state.position.map_or(0, |position| position.sequence);
    print(&format!(
        "{name} at sequence {sequence}: {} planned, {} released, {} in progress, {} completed, {} on hold",
        state.planned_count, state.released_count, state.in_progress_count, state.completed_count, state.held_count
    ))?;
    print_plans(context, &state.plans).await?;
    more(state.plans_truncated)?;
    print_orders(context, state.work_orders.iter().filter_map(|detail| detail.work_order.as_ref())).await?;
    more(state.work_orders_truncated)?;
    print_operations(context, &state.work_orders).await?;
    if !state.purchases.is_empty() {
        print_purchases(context, &state.purchases).await?;
    }
    more(state.purchases_truncated)?;
    context.print_shortages(&state.shortages).await?;
    more(state.shortages_truncated)?;
    print_work_in_progress(context, &state.work_in_progress).await?;
    more(state.work_in_progress_truncated)?;
    print_stock(context, &state.stock).await?;
    more(state.stock_truncated)
}

async fn print_plans(context: &mut Context, open_plans: &[api::OpenPlan]) -> Result<(), CliError> {
    let plans: Vec<_> = open_plans.iter().filter_map(|open| Some((open.plan.as_ref()?, open))).collect();
    Table::of(&plans)
        .number("plan", |(plan, _)| plan.plan_id)
        .text("name", |(plan, _)| &plan.name)
        .text("state", |(plan, _)| words::plan_state(plan))
        .number("lines", |(plan, _)| plan.line_count)
        .number("work orders", |(_, open)| open.work_order_count)
        .number("purchases", |(_, open)| open.purchase_count)
        .print_unless_empty()?;
    let lines = plans.iter().flat_map(|(plan, open)| open.lines.iter().map(|line| (Some(plan.name.as_str()), line)));
    print_demand(context, lines.collect()).await?;
    more(open_plans.iter().any(|open| open.lines_truncated))
}

/// Prints the progress of the work orders' operations.
async fn print_operations(context: &mut Context, orders: &[api::WorkOrderDetail]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for detail in orders {
        let Some(order) = &detail.work_order else { continue };
        rows.extend(detail.operations.iter().enumerate().map(|(index, operation)| (order, index, operation)));
    }
    Table::of(&context.with_assets(rows, |(order, ..)| order.product_id).await?)
        .number("work order", |((order, ..), _)| order.work_order_id)
        .number("operation", |((_, index, _), _)| *index)
        .text("work centre", |((.., operation), _)| &operation.work_centre)
        .amount("good", |(.., operation)| operation.good)
        .amount("scrap", |(.., operation)| operation.scrap)
        .amount("waiting", |(.., operation)| operation.waiting)
        .print_unless_empty()
}

async fn print_work_in_progress(context: &mut Context, work: &[api::WorkInProgress]) -> Result<(), CliError> {
    let costed = context.with_assets(work, |work| work.currency_asset_id).await?;
    Table::of(&context.with_assets(costed, |(work, _)| work.product_id).await?)
        .text("in progress", |(_, product)| &product.code)
        .amount("quantity", |(work, _)| work.quantity)
        .number("work orders", |((work, _), _)| work.work_order_count)
        .number("material cost", |((work, currency), _)| money(work.cost, currency))
        .print_unless_empty()
}
