//! `ctl inventory value`: the value of a plant's stock and the causes of its changes.

use std::collections::BTreeMap;

use super::posting::Period;
use super::{ConsistencyArgs, Context};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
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
    let mut request = api::ListStockValueRequest {
        plant_id,
        from_time,
        until_time,
        page: Some(api::Page::default()),
        consistency: args.fresh.consistency(),
        moving_average: args.moving_average,
        by_day: args.by_day,
    };
    let mut response = context.client.list_stock_value(request.clone()).await?;
    while !response.next_page_token.is_empty() {
        request.page = Some(api::Page { token: response.next_page_token, ..Default::default() });
        let next = context.client.list_stock_value(request.clone()).await?;
        response.values.extend(next.values);
        (response.next_page_token, response.position) = (next.next_page_token, next.position);
    }
    if context.printed_list_json(&response)? {
        return Ok(());
    }

    let (mut rows, mut sums) = (Vec::new(), BTreeMap::<u32, BTreeMap<Line, i128>>::new());
    for it in &response.values {
        let item = context.names.asset_by_id(it.item_id).await?;
        let of_currency = sums.entry(it.currency_asset_id).or_default();
        let (mut shown, mut before) = (Vec::new(), 0);
        for (line, quantity, value) in lines(it, args.by_day) {
            // An item keeps its value on days without a change, so daily totals are accumulated from the changes.
            *of_currency.entry(line).or_default() += i128::from(value) - before;
            before = if args.by_day { value.into() } else { 0 };
            shown.push((line, amount(quantity, item.scale), value.into()));
        }
        rows.extend(rows_of(context, item.code, it.currency_asset_id, shown).await?);
    }
    for (currency, lines) in sums {
        let mut sum = 0;
        let shown = lines.into_iter().map(|(line, value)| {
            sum = value + if args.by_day { sum } else { 0 };
            (line, String::new(), sum)
        });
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
            vec![name.clone(), line.words(), quantity, value, currency.code.clone()]
        } else {
            vec![std::mem::take(&mut name), line.words(), quantity, format!("{value} {}", currency.code)]
        }
    };
    Ok(lines.into_iter().map(row).collect())
}

/// A row of the report. The variants are in display order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Line {
    Before,
    Change(StockCause),
    Day(i32),
    After,
}

impl Line {
    fn words(self) -> String {
        let word = match self {
            Self::Day(day) => return dates::format(day),
            Self::Before => "before",
            Self::After => "after",
            Self::Change(cause) => match cause {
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
}

fn lines(it: &api::StockValue, by_day: bool) -> Vec<(Line, i64, i64)> {
    let before = (Line::Before, it.opening_quantity, it.opening_value);
    let mut lines: Vec<_> = Some(before).filter(|(_, quantity, _)| *quantity != 0).into_iter().collect();
    if by_day {
        lines.extend(it.days.iter().map(|day| (Line::Day(day.on_day), day.quantity, day.value)));
        return lines;
    }
    lines.extend(it.changes.iter().map(|change| (Line::Change(change.cause()), change.quantity, change.value)));
    lines.push((Line::After, it.closing_quantity, it.closing_value));
    lines
}
