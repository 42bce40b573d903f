//! `ctl production work-order require`, `substitute` and `cost`: deviations from the bill of materials, and their cost.

use super::settings::pair;
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, print, warn};
use crate::cli::table::{Column, amount};
use crate::client::api;
use api::StockCause;
use api::change_materials::Change;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Add a component to a released work order or change its required quantity; then use `release` or `issue` to
    /// supply the component
    Require {
        /// Work order id
        work_order: u64,
        /// Component and its total required quantity, including what was already issued, such as SHIM=2 or WHEEL=0
        #[arg(long, value_name = "ITEM=QUANTITY")]
        material: String,
        #[command(flatten)]
        key: Key,
    },
    /// Replace some of a released work order's component with a substitute; then use `release` or `issue` to supply the
    /// substitute
    Substitute {
        /// Work order id
        work_order: u64,
        /// Component and the quantity to replace, such as WHEEL=4
        #[arg(long, value_name = "ITEM=QUANTITY")]
        material: String,
        /// Substitute to use (code or id); must be one of the component's substitutes, as set with
        /// `item describe --substitute`
        #[arg(long)]
        by: String,
        #[command(flatten)]
        key: Key,
    },
    /// Show a work order's actual cost, and compare the materials that it used with the standard quantities: those that
    /// the bill of materials requires for the good units and, while the work order is open, the units that remain to be
    /// made
    Cost {
        /// Work order id
        work_order: u64,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    const OPTION: &str = "--material";
    let (work_order_id, text, by, key) = match verb {
        Verb::Require { work_order, material, key } => (work_order, material, None, key),
        Verb::Substitute { work_order, material, by, key } => (work_order, material, Some(by), key),
        Verb::Cost { work_order, fresh } => return cost(context, work_order, fresh).await,
    };
    let (name, quantity) = pair(OPTION, &text)?;
    let component = context.names.item_asset(name).await?;
    let change = Some(match by {
        None => Change::Required(context.quantity_or_zero(OPTION, quantity, &component).await?),
        Some(by) => Change::Substitution(api::Substitution {
            quantity: context.quantity(OPTION, quantity, &component).await?,
            substitute_id: context.names.item_asset(&by).await?.asset_id,
        }),
    });
    let change = api::ChangeMaterials { work_order_id, component_id: component.asset_id, change };
    context.execute(key, api::command::Body::ChangeMaterials(change)).await
}

/// Parses each value of a repeatable option with [`material`].
pub async fn materials(
    context: &mut Context,
    option: &'static str,
    texts: &[String],
) -> Result<Vec<api::Material>, CliError> {
    let mut materials = Vec::new();
    for text in texts {
        materials.push(material(context, option, text).await?);
    }
    Ok(materials)
}

/// Parses a component with its quantity and optional lot, such as `GLUE=0.5,lot=G-1`.
pub async fn material(context: &mut Context, option: &'static str, text: &str) -> Result<api::Material, CliError> {
    let wrong =
        || CliError::usage(option, format!("{text:?} is not in the form ITEM=QUANTITY or ITEM=QUANTITY,lot=LOT"));
    let (head, lot) = text.split_once(",lot=").unwrap_or((text, ""));
    let (name, quantity) = pair(option, head).map_err(|_| wrong())?;
    let component = context.names.item_asset(name).await?;
    let quantity = context.quantity(option, quantity, &component).await?;
    Ok(api::Material { component_id: component.asset_id, quantity, lot: lot.to_owned() })
}

async fn cost(context: &mut Context, work_order_id: u64, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let request = api::GetWorkOrderRequest { work_order_id, consistency: fresh.consistency(), with_standard: true };
    let response = context.client.get_work_order(request).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }
    let detail = response.work_order.unwrap_or_default();
    let currency = context.names.currency_of(detail.work_order.unwrap_or_default().product_id).await?;
    let money = |[should, did]: [i128; 2]| [should, did, did - should].map(|it| amount(it, currency.scale));
    let mut components: Vec<u32> = detail.standard.iter().map(|it| it.component_id).collect();
    let others = detail.lines.iter().map(|line| line.component_id).filter(|id| !components.contains(id));
    components.extend(others.collect::<Vec<_>>());

    if detail.actual_unknown {
        warn(&"the actual cost is unknown: the order's history exceeds 400,000 events");
    }
    let actual = detail.actual.as_ref();
    // A work order from before version 0.2.0 has no actual cost.
    let actual_cost = |component: Option<u32>| {
        let Some(actual) = actual else { return String::new() };
        let costs = actual.components.iter().filter(|it| component.is_none_or(|id| id == it.component_id));
        amount(costs.map(|it| i128::from(it.value)).sum::<i128>(), currency.scale)
    };

    let (mut rows, mut sums) = (Vec::new(), [0, 0]);
    for id in components {
        let component = context.names.asset_by_id(id).await?;
        let standard = detail.standard.iter().find(|it| it.component_id == id).copied().unwrap_or_default();
        let line = detail.lines.iter().find(|it| it.component_id == id).copied().unwrap_or_default();
        let costs = [standard.cost, line.cost].map(i128::from);
        sums = [sums[0] + costs[0], sums[1] + costs[1]];
        let quantities = [standard.quantity, line.issued].map(|it| amount(it, component.scale));
        let rest = [currency.code.clone(), actual_cost(Some(id))];
        rows.push([&[component.code][..], &quantities, &money(costs), &rest].concat());
    }
    let rest = [currency.code.clone(), actual_cost(None)];
    rows.push([&["in all".to_owned(), String::new(), String::new()][..], &money(sums), &rest].concat());
    let mut columns = vec![Column::Text("component")];
    columns.extend(["should take", "issued", "should cost", "cost", "variance"].map(Column::Number));
    columns.extend([Column::Text("currency"), Column::Number("actual cost")]);

    let flows = actual.map(|actual| flows(actual).map(|value| amount(value, currency.scale)));
    if context.is_for_spreadsheet() {
        // CSV and XLSX output holds only one table, so the work order's totals are extra columns of the last row.
        columns.extend(FLOWS.map(Column::Number));
        if let Some(total) = rows.last_mut() {
            total.extend(flows.unwrap_or_default());
        }
        rows.iter_mut().for_each(|row| row.resize(columns.len(), String::new()));
        return context.print_table(&columns, rows);
    }
    context.print_table(&columns, rows)?;
    let Some(flows) = flows else { return Ok(()) };
    print("")?;
    let columns =
        [&[Column::Number("materials")][..], &FLOWS.map(Column::Number), &[Column::Text("currency")]].concat();
    context.print_table(&columns, [[&[actual_cost(None)][..], &flows, std::slice::from_ref(&currency.code)].concat()])
}

/// The headings of [`flows`].
const FLOWS: [&str; 5] = ["work", "other", "products", "scrap", "in progress"];

/// Returns the amounts for the [`FLOWS`] columns: the value added to a work order besides its materials (work, other),
/// the value that left it (products, scrap), and the remainder (in progress). Materials + work + other = products +
/// scrap + in progress.
fn flows(actual: &api::WorkOrderValue) -> [i128; 5] {
    let mut flows = [0, 0, 0, 0, actual.in_progress_value.into()];
    for change in &actual.changes {
        let value = i128::from(change.value);
        match change.cause() {
            StockCause::Consumed => {}
            StockCause::Work => flows[0] += value,
            StockCause::Made => flows[2] -= value,
            StockCause::Scrapped => flows[3] -= value,
            _ => flows[1] += value,
        }
    }
    flows
}
