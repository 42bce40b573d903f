//! `ctl inventory value`: the value of a plant's stock and the causes of its changes.

use super::posting::Period;
use super::{ConsistencyArgs, Context};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::stock::{self, Line};
use crate::client::{api, dates};
use api::StockCause;

#[derive(Debug, clap::Args)]
pub struct StockValueArgs {
    /// Plant name or id
    plant: String,
    #[command(flatten)]
    period: Period,
    /// Value stock at moving average cost, based on purchase order and trade prices, instead of at standard cost
    #[arg(long)]
    moving_average: bool,
    /// Show the closing stock of each day with a change, instead of the causes of the changes
    #[arg(long)]
    by_day: bool,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

pub async fn show(context: &mut Context, args: StockValueArgs) -> Result<(), CliError> {
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let (from_time, until_time) = args.period.bounds();
    let request = api::ListStockValueRequest {
        plant_id,
        from_time,
        until_time,
        page: Some(api::Page::default()),
        consistency: args.fresh.consistency(),
        moving_average: args.moving_average,
        by_day: args.by_day,
    };
    let response = stock::all_values(&context.client, request).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }

    let mut rows = Vec::new();
    for it in &response.values {
        let item = context.names.asset_by_id(it.item_id).await?;
        let lines = stock::lines(it, args.by_day).into_iter();
        let shown =
            lines.map(|(line, quantity, value)| (line, amount(quantity, item.scale), i128::from(value))).collect();
        rows.extend(rows_of(context, item.code, it.currency_asset_id, shown).await?);
    }
    for (currency, lines) in stock::totals(&response.values, args.by_day) {
        let shown = lines.into_iter().map(|(line, value)| (line, String::new(), value));
        rows.extend(rows_of(context, "in all".to_owned(), currency, shown.collect()).await?);
    }
    let line = Column::Text(if args.by_day { "day" } else { "why" });
    let columns =
        [Column::Text("item"), line, Column::Number("quantity"), Column::Number("value"), Column::Text("currency")];
    context.print_table(&columns[..if context.is_for_spreadsheet() { 5 } else { 4 }], rows)
}

/// Formats the rows of one item. For CSV and XLSX, every row repeats the item name and the value is a plain number.
async fn rows_of(
    context: &mut Context,
    mut name: String,
    currency: u32,
    lines: Vec<(Line, String, i128)>,
) -> Result<Vec<Vec<String>>, CliError> {
    let currency = if currency == 0 { api::Asset::default() } else { context.names.asset_by_id(currency).await? };
    let row = |(line, quantity, value): (Line, String, i128)| {
        let value = amount(value, currency.scale);
        if context.is_for_spreadsheet() {
            vec![name.clone(), label(line), quantity, value, currency.code.clone()]
        } else {
            vec![std::mem::take(&mut name), label(line), quantity, format!("{value} {}", currency.code)]
        }
    };
    Ok(lines.into_iter().map(row).collect())
}

fn label(line: Line) -> String {
    let word = match line {
        Line::Day(day) => return dates::format(day),
        Line::Before => "before",
        Line::After => "after",
        Line::Change(cause) => match cause {
            StockCause::Supplied => "supplied",
            StockCause::Made => "made",
            StockCause::Consumed => "consumed",
            StockCause::Issued => "issued",
            StockCause::Traded => "traded",
            StockCause::Transferred => "transferred",
            StockCause::Moved => "other plants",
            StockCause::Scrapped => "scrapped",
            StockCause::Counted => "counted",
            StockCause::Adjusted => "adjusted",
            StockCause::Disassembled => "disassembled",
            StockCause::Unspecified => "other",
        },
    };
    word.to_owned()
}
