//! Output that several `production` subcommands share.

use crate::cli::ctl::base::{CliError, Context, print};
use crate::cli::table::{Table, amount};
use crate::client::{api, dates};

/// Formats an amount with its currency, such as `2.50 USD`.
pub fn money(number: impl Into<i128>, currency: &api::Asset) -> String {
    format!("{} {}", amount(number, currency.scale), currency.code)
}

/// Marks the preceding table as incomplete if it is `truncated`.
pub fn more(truncated: bool) -> Result<(), CliError> {
    if truncated { print("… and more") } else { Ok(()) }
}

/// Prints demand lines. Each may come with the name of its plan.
pub async fn print_demand(context: &mut Context, lines: Vec<(Option<&str>, &api::DemandLine)>) -> Result<(), CliError> {
    let has_plans = lines.iter().any(|(plan, _)| plan.is_some());
    Table::of(&context.with_assets(lines, |(_, line)| line.product_id).await?)
        .text("for plan", |((plan, _), _)| *plan)
        .only_if(has_plans)
        .number("line", |((_, line), _)| line.line_id)
        .text("product", |(_, product)| &product.code)
        .amount("quantity", |(_, line)| line.quantity)
        .amount("delivered", |(_, line)| line.delivered)
        .text("due", |((_, line), _)| dates::format(line.due_day))
        .print_unless_empty()
}
