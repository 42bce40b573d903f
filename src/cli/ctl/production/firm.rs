//! `ctl production plan firm`: creates the orders that a plan requires.

use super::requirements::WhatIfArgs;
use crate::cli::ctl::base::{Account, CliError, Context, Key, print};
use crate::client::{api, dates, firming};

#[derive(Debug, clap::Args)]
pub struct Firm {
    /// Plan name or id
    plan: String,
    /// Planning date (YYYY-MM-DD): the first day on which work can start or orders can be placed
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
    on: i32,
    /// Create only the orders that must start or be placed on or before this date (YYYY-MM-DD) [default: no limit]
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
    until: Option<i32>,
    /// Account of the location that supplies the work orders' materials and receives the purchases
    #[arg(long)]
    location: Account,
    /// Account of the location that receives the products [default: same as --location]
    #[arg(long, default_value = "0", hide_default_value = true)]
    output_location: Account,
    /// Consume materials automatically when products are completed
    #[arg(long)]
    backflush: bool,
    /// Allow issuing more material than a work order requires and completing more units than ordered; events record the
    /// excess
    #[arg(long)]
    allow_over_issue: bool,
    #[command(flatten)]
    assumptions: WhatIfArgs,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, firm: Firm) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    // A retry may name a plan that has since been closed. Only the first attempt's record still has that name.
    if let Some(id) = firm.key.id()
        && let Some(result) = firming::earlier_result(&context.client, &firm.plan, id).await?
    {
        let Some(plan_id) = firmed_plan(context, &firm.key).await?.filter(|_| result.rejection == 0) else {
            return context.report(&result, None).await;
        };
        return send(context, &firm.key, api::FirmPlannedOrdersRequest { plan_id, ..Default::default() }).await;
    }
    let over_issue = if firm.allow_over_issue { api::OverIssue::Warn } else { api::OverIssue::Refuse };
    let request = api::FirmPlannedOrdersRequest {
        plan_id: context.names.plan(&firm.plan).await?.plan_id,
        planning_day: firm.on,
        until_day: firm.until,
        location_id: context.account(&firm.location).await?,
        output_id: context.account(&firm.output_location).await?,
        backflush: firm.backflush,
        over_issue: over_issue.into(),
        versions: firm.assumptions.read(context).await?,
        expedited: firm.assumptions.expedited,
        substituted: firm.assumptions.substituted,
        ..Default::default()
    };
    send(context, &firm.key, request).await
}

/// Returns the id of the plan that was firmed with this key.
async fn firmed_plan(context: &Context, key: &Key) -> Result<Option<u64>, CliError> {
    let Some((_, events)) = context.earlier_record(key).await? else { return Ok(None) };
    Ok(events.into_iter().find_map(|event| match event {
        api::event::Body::PlanFirmed(firmed) => firmed.plan.map(|plan| plan.plan_id),
        _ => None,
    }))
}

async fn send(context: &mut Context, key: &Key, request: api::FirmPlannedOrdersRequest) -> Result<(), CliError> {
    let outcome = context.operate(key, request, &[]).await?;
    if context.prints_json() {
        return Ok(());
    }
    print(&format!("{} to make, {} to buy", outcome.work_order_count, outcome.purchase_count))?;
    if outcome.truncated { print("… and more orders, which start later or were not calculated") } else { Ok(()) }
}
