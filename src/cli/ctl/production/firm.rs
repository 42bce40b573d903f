//! `ctl production plan firm`: options and output for [`crate::client::firming`].

use super::super::account_names::Account;
use super::super::{Context, Key, print, words};
use super::day;
use super::requirements::WhatIfArgs;
use crate::cli::CliError;
use crate::cli::ctl::rejection;
use crate::client::firming::{self, Firming, FirmingError};

#[derive(Debug, clap::Args)]
pub struct Firm {
    /// Plan name or id
    plan: String,
    /// Planning date (YYYY-MM-DD): the first day on which work can start or orders can be placed
    #[arg(long, value_parser = day, value_name = "DATE")]
    on: i32,
    /// Create only the orders that must start or be placed on or before this date (YYYY-MM-DD) [default: no limit]
    #[arg(long, value_parser = day, value_name = "DATE")]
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
    if let Some(id) = firm.key.id()
        && let Some(result) = firming::earlier_result(&context.client, &firm.plan, id).await?
    {
        return context.report(&result, None).await;
    }
    let id = firm.key.or_random();
    let plan = context.names.plan(&firm.plan).await?;
    let firming = Firming {
        planning_day: firm.on,
        until_day: firm.until,
        location_id: context.account(&firm.location).await?,
        output_location_id: context.account(&firm.output_location).await?,
        backflush: firm.backflush,
        allow_over_issue: firm.allow_over_issue,
        versions: firm.assumptions.read(context).await?,
        expedited: firm.assumptions.expedited,
        substituted: firm.assumptions.substituted,
    };
    let outcome = firming.run_with_key(&context.client, &plan, id.clone()).await.map_err(|error| match error {
        FirmingError::Client(error) => firm.key.send_error(error, &id),
        FirmingError::Rejected(reason) => rejection::error(&words::rejection(reason), reason, None),
        error => CliError::Failed(Box::new(error)),
    })?;
    context.report(&outcome.result, None).await?;
    if context.prints_json() {
        return Ok(());
    }
    print(&format!("{} to make, {} to buy", outcome.work_orders, outcome.purchases))?;
    if outcome.truncated { print("… and more orders, which start later or were not calculated") } else { Ok(()) }
}
