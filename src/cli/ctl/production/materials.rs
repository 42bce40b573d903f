//! `ctl production work-order require`, `substitute` and `cost`: deviations from the bill of materials, and their cost.

use super::super::{ConsistencyArgs, Context, Key};
use super::settings::{split, unknown};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::api;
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
        /// Substitute to use (code or id); must be one of the component's substitutes
        #[arg(long)]
        by: String,
        #[command(flatten)]
        key: Key,
    },
    /// Compare a work order's actual material cost with the standard cost of its good units and, while it is open,
    /// its remaining units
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
    let (name, quantity, settings) = split(OPTION, &text)?;
    if let Some((name, _)) = settings.first() {
        return Err(unknown(OPTION, name));
    }
    let component = context.names.asset(name).await?;
    let change = Some(match by {
        None => Change::Required(context.quantity_or_zero(OPTION, quantity, &component).await?),
        Some(by) => Change::Substitution(api::Substitution {
            quantity: context.quantity(OPTION, quantity, &component).await?,
            substitute_id: context.names.asset(&by).await?.asset_id,
        }),
    });
    let change = api::ChangeMaterials { work_order_id, component_id: component.asset_id, change };
    context.execute(key, api::command::Body::ChangeMaterials(change)).await
}

/// Parses a component with its quantity and optional lot, such as `GLUE=0.5,lot=G-1`.
pub async fn material(context: &mut Context, option: &'static str, text: &str) -> Result<api::Material, CliError> {
    let wrong = || CliError::Usage {
        option,
        reason: format!("{text:?} is not in the form ITEM=QUANTITY or ITEM=QUANTITY,lot=LOT"),
    };
    let (name, rest) = text.split_once('=').ok_or_else(wrong)?;
    let (quantity, lot) = rest.split_once(',').map_or((rest, None), |(quantity, lot)| (quantity, Some(lot)));
    let lot = lot.map(|lot| lot.strip_prefix("lot=").ok_or_else(wrong)).transpose()?;
    let component = context.names.asset(name).await?;
    let quantity = context.quantity(option, quantity, &component).await?;
    Ok(api::Material { component_id: component.asset_id, quantity, lot: lot.unwrap_or_default().to_owned() })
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

    let (mut rows, mut sums) = (Vec::new(), [0, 0]);
    for id in components {
        let component = context.names.asset_by_id(id).await?;
        let standard = detail.standard.iter().find(|it| it.component_id == id).copied().unwrap_or_default();
        let line = detail.lines.iter().find(|it| it.component_id == id).copied().unwrap_or_default();
        let costs = [standard.cost, line.cost].map(i128::from);
        sums = [sums[0] + costs[0], sums[1] + costs[1]];
        let quantities = [standard.quantity, line.issued].map(|it| amount(it, component.scale));
        rows.push([&[component.code][..], &quantities, &money(costs), std::slice::from_ref(&currency.code)].concat());
    }
    rows.push(
        [&["in all".to_owned(), String::new(), String::new()][..], &money(sums), std::slice::from_ref(&currency.code)]
            .concat(),
    );
    let numbers = ["should take", "issued", "should cost", "cost", "variance"].map(Column::Number);
    context.print_table(&[&[Column::Text("component")][..], &numbers, &[Column::Text("currency")]].concat(), rows)
}
