//! Parses demand lines in the form `ITEM=QUANTITY,due=DATE`.

use super::settings::{number, split, unknown};
use crate::cli::ctl::base::{CliError, Context};
use crate::client::{api, dates};

/// Parses demand lines. A line without `line=` gets the line id 0.
pub async fn demand_lines(
    context: &mut Context,
    option: &'static str,
    texts: &[String],
) -> Result<Vec<api::DemandLine>, CliError> {
    let mut lines = Vec::new();
    for text in texts {
        let (product, quantity, settings) = split(option, text)?;
        let (mut due_day, mut line_id) = (None, 0);
        for (name, value) in settings {
            let usage = |reason| CliError::usage(option, reason);
            match name {
                "due" => due_day = Some(dates::parse(value).map_err(|error| usage(error.to_string()))?),
                "line" => match number(option, value)? {
                    0 => return Err(usage("line numbers start at 1".to_owned())),
                    number => line_id = number,
                },
                _ => return Err(unknown(option, name)),
            }
        }
        let missing = || CliError::usage(option, format!("{text:?} has no due date: add due=DATE"));
        let due_day = due_day.ok_or_else(missing)?;
        let product = context.names.item_asset(product).await?;
        let quantity = context.quantity(option, quantity, &product).await?;
        lines.push(api::DemandLine { line_id, product_id: product.asset_id, quantity, due_day, delivered: 0 });
    }
    Ok(lines)
}

/// Gives each line without a number the next number after those in `lines`.
pub fn number_lines(option: &'static str, lines: &mut [api::DemandLine]) -> Result<(), CliError> {
    let mut last = lines.iter().map(|line| line.line_id).max().unwrap_or_default();
    for line in lines.iter_mut().filter(|line| line.line_id == 0) {
        let reason = || format!("there is no line number after {last}: add line=NUMBER");
        line.line_id = last.checked_add(1).ok_or_else(|| CliError::usage(option, reason()))?;
        last = line.line_id;
    }
    Ok(())
}
