//! `ctl inventory value` and `revalue`: the value of a plant's stock and work in progress, and the causes of its changes.

use std::collections::BTreeMap;

use crate::cli::ctl::base::values::signed;
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, Period, print, warn};
use crate::cli::table::{Table, amount};
use crate::client::stock::{self, Line};
use crate::client::{api, dates};
use api::StockCause;
use api::revalue_stock::Change;

#[derive(Debug, clap::Args)]
pub struct StockValueArgs {
    /// Plant name or id
    plant: String,
    #[command(flatten)]
    period: Period,
    /// Value stock at its actual cost, as a moving average, instead of at standard cost. Table output then also
    /// includes the work in progress and the reconciliation of --summary
    #[arg(long)]
    moving_average: bool,
    /// Show the closing stock of each day with a change, instead of the causes of the changes
    #[arg(long)]
    by_day: bool,
    /// Show only the work in progress, at actual cost
    #[arg(long)]
    in_progress: bool,
    /// Show only the summary that reconciles the opening and closing value of stock and work in progress, at actual cost
    #[arg(long, conflicts_with_all = ["by_day", "in_progress"])]
    summary: bool,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("change").required(true))]
pub struct RevalueArgs {
    /// Plant name or id
    plant: String,
    /// Item code or id
    #[arg(long)]
    item: String,
    /// Unit price at which to value all of the plant's stock of the item, such as 4.50 (per stock unit) or 21.00/reel
    #[arg(long, group = "change")]
    price: Option<String>,
    /// Amount in the item's currency to add to the stock's total value, such as a freight charge; a negative amount
    /// writes the stock down
    #[arg(long, group = "change", value_name = "AMOUNT", allow_negative_numbers = true)]
    by: Option<String>,
    /// Reason code of your choice, such as FREIGHT: 1 to 24 ASCII characters without spaces
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    key: Key,
}

pub async fn revalue(context: &mut Context, args: RevalueArgs) -> Result<(), CliError> {
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let item = context.names.item_asset(&args.item).await?;
    let change = match (args.price, args.by) {
        (Some(price), _) => Change::Price(context.price("--price", &price, &item, "").await?),
        (None, by) => {
            let currency = context.names.currency_of(item.asset_id).await?;
            Change::AddedValue(signed("--by", &by.unwrap_or_default(), currency.scale)?)
        }
    };
    let revalue = api::RevalueStock { plant_id, item_id: item.asset_id, change: Some(change), reason: args.reason };
    context.execute(args.key, api::command::Body::RevalueStock(revalue)).await
}

pub async fn show(context: &mut Context, args: StockValueArgs) -> Result<(), CliError> {
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let (from_time, until_time) = args.period.bounds();
    let moving_average = args.moving_average || args.in_progress || args.summary;
    let request = api::ListStockValueRequest {
        plant_id,
        from_time,
        until_time,
        page: Some(api::Page::default()),
        consistency: args.fresh.consistency(),
        moving_average,
        by_day: args.by_day,
    };
    let response = stock::all_values(&context.client, request).await?;
    print_notes(&response, moving_average);
    if context.printed_list_json(&response)? {
        return Ok(());
    }

    let in_progress: Vec<_> = response.values.iter().filter_map(work_in_progress).collect();
    let in_stock: Vec<_> = response.values.into_iter().filter(has_stock).collect();
    if args.summary {
        return print_summary(context, [&in_stock, &in_progress]).await;
    }
    if args.in_progress {
        return print_items(context, &in_progress, Stage::InProgress, args.by_day).await;
    }
    print_items(context, &in_stock, Stage::Stock, args.by_day).await?;
    if !moving_average || context.is_for_spreadsheet() {
        return Ok(());
    }
    if !in_progress.is_empty() {
        print("")?;
        print_items(context, &in_progress, Stage::InProgress, args.by_day).await?;
    }
    if args.by_day {
        return Ok(());
    }
    print("")?;
    print_summary(context, [&in_stock, &in_progress]).await
}

/// Warns of values that may not be what the user expects.
fn print_notes(response: &api::ListStockValueResponse, moving_average: bool) {
    let count = |is: fn(&api::StockValue) -> bool| response.values.iter().filter(|it| is(it)).count();
    let items = |count: usize| if count == 1 { "1 item has".to_owned() } else { format!("{count} items have") };
    let uncosted = count(|it| it.standard_cost == 0 && it.closing_quantity != 0 && it.closing_value == 0);
    if !moving_average && uncosted > 0 {
        warn(&format!(
            "{} stock but no value at standard cost; use --moving-average for actual costs",
            items(uncosted)
        ));
    }
    if moving_average && response.recomputed {
        warn(
            &"products and work in progress have no actual cost for the part of the period under the rules before version 0.2.0",
        );
    }
    let provisional = count(|it| it.provisional);
    if provisional > 0 {
        warn(&format!(
            "{} a provisional value at standard cost, until the average cost from before version 0.2.0 is applied",
            items(provisional)
        ));
    }
}

/// Returns whether an item has stock or stock changes in the period, as opposed to only work in progress.
fn has_stock(it: &api::StockValue) -> bool {
    it.closing_quantity != 0 || !it.changes.is_empty() || !it.days.is_empty()
}

/// Returns an item's work in progress in the same form as its stock.
fn work_in_progress(it: &api::StockValue) -> Option<api::StockValue> {
    let api::WorkInProgressValue { opening_value, changes, closing_value, days } = it.work_in_progress.clone()?;
    let (item_id, currency_asset_id) = (it.item_id, it.currency_asset_id);
    let empty = api::StockValue::default();
    Some(api::StockValue { item_id, currency_asset_id, opening_value, changes, closing_value, days, ..empty })
}

/// The kind of goods that a table lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Stock,
    InProgress,
}

async fn print_items(
    context: &mut Context,
    values: &[api::StockValue],
    stage: Stage,
    by_day: bool,
) -> Result<(), CliError> {
    // In CSV and XLSX output, every row repeats its item, and a value is a plain number.
    let is_export = context.is_for_spreadsheet();
    let mut rows = Vec::new();
    for (it, item) in context.with_assets(values, |it| it.item_id).await? {
        let currency = currency_of(context, it.currency_asset_id).await?;
        for (index, (line, quantity, value)) in stock::lines(it, by_day).into_iter().enumerate() {
            let name = (is_export || index == 0).then(|| item.code.clone());
            rows.push((name, line, amount(quantity, item.scale), amount(value, currency.scale), currency.code.clone()));
        }
    }
    for (currency, lines) in stock::totals(values, by_day) {
        let currency = currency_of(context, currency).await?;
        for (index, (line, value)) in lines.into_iter().enumerate() {
            let name = (is_export || index == 0).then(|| "in all".to_owned());
            rows.push((name, line, String::new(), amount(value, currency.scale), currency.code.clone()));
        }
    }
    let table = Table::of(&rows)
        .text(if stage == Stage::Stock { "item" } else { "work in progress" }, |(name, ..)| name.as_ref())
        .text(if by_day { "day" } else { "why" }, |(_, line, ..)| label(*line))
        .number("quantity", |(_, _, quantity, ..)| quantity)
        .only_if(stage == Stage::Stock)
        .number("value", |(.., value, currency)| if is_export { value.clone() } else { format!("{value} {currency}") })
        .export("currency", |(.., currency)| currency);
    context.print(table).await
}

/// The rows of the summary, each with whether it is shown even if it is zero.
const SUMMARY_ROWS: [(&str, bool); 10] = [
    ("opening", true),
    ("receipts", true),
    ("work", false),
    ("production", false),
    ("deliveries", true),
    ("trades and transfers", false),
    ("other plants", false),
    ("scrap", true),
    ("adjustments", true),
    ("closing", true),
];

/// Returns the row of the summary that includes a line.
const fn summary_row(line: Line) -> &'static str {
    match line {
        Line::Before => "opening",
        Line::Change(StockCause::Supplied) => "receipts",
        Line::Change(StockCause::Work) => "work",
        Line::Change(StockCause::Made | StockCause::Consumed | StockCause::Disassembled) => "production",
        Line::Change(StockCause::Issued) => "deliveries",
        Line::Change(StockCause::Traded | StockCause::Transferred) => "trades and transfers",
        Line::Change(StockCause::Moved) => "other plants",
        Line::Change(StockCause::Scrapped) => "scrap",
        Line::Change(_) => "adjustments",
        Line::Day(_) | Line::After => "closing",
    }
}

/// Prints the change from the opening to the closing value in each currency, for stock and for work in progress.
async fn print_summary(context: &mut Context, stages: [&[api::StockValue]; 2]) -> Result<(), CliError> {
    let mut sums = BTreeMap::<u32, BTreeMap<&str, [i128; 2]>>::new();
    for (stage, values) in stages.into_iter().enumerate() {
        for (currency, lines) in stock::totals(values, false) {
            for (line, value) in lines {
                sums.entry(currency).or_default().entry(summary_row(line)).or_default()[stage] += value;
            }
        }
    }
    let mut rows = Vec::new();
    for (currency, sums) in sums {
        let currency = currency_of(context, currency).await?;
        for (name, always) in SUMMARY_ROWS {
            let [stock, in_progress] = sums.get(name).copied().unwrap_or_default();
            if always || (stock, in_progress) != (0, 0) {
                rows.push(((name, stock, in_progress), currency.clone()));
            }
        }
    }
    let table = Table::of(&rows)
        .text("summary", |((name, ..), _)| *name)
        .amount("stock", |(_, stock, _)| *stock)
        .amount("in progress", |(.., in_progress)| *in_progress)
        .amount("total", |(_, stock, in_progress)| stock + in_progress)
        .text("currency", |(_, currency)| &currency.code);
    context.print(table).await
}

/// Looks up an item's currency. An item without a cost may have none.
async fn currency_of(context: &mut Context, id: u32) -> Result<api::Asset, CliError> {
    Ok(if id == 0 { api::Asset::default() } else { context.names.asset_by_id(id).await? })
}

fn label(line: Line) -> String {
    match line {
        Line::Day(day) => dates::format(day),
        Line::Before => "before".to_owned(),
        Line::After => "after".to_owned(),
        Line::Change(StockCause::Moved) => "other plants".to_owned(),
        Line::Change(StockCause::Unspecified) => "other".to_owned(),
        Line::Change(cause) => cause.as_str_name().trim_start_matches("STOCK_CAUSE_").to_lowercase(),
    }
}
