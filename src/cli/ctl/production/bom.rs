//! `ctl production bom`: defines, shows and explodes bills of materials.

use super::super::pages::PageArgs;
use super::super::values::{above_zero, in_units, parse, positive};
use super::super::{ConsistencyArgs, Context, Key, print};
use super::day;
use super::settings::{number, settings, split, unknown};
use crate::cli::CliError;
use crate::cli::table::{Column, amount, table};
use crate::client::{api, dates};
use crate::core::types::Attrition;

/// The maximum scale of an asset.
const SCALE_MAX: u32 = 12;
/// The scale that converts a loss in percent to the API's millionths.
const PERCENT_SCALE: u32 = 4;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Define a version of a product's bill of materials; a version cannot be changed later
    Define(Define),
    /// Show a bill of materials, selected by version or by effective date
    #[command(group = clap::ArgGroup::new("which").required(true))]
    Get {
        /// Product code or id
        product: String,
        /// Version number
        #[arg(long, group = "which")]
        bom_version: Option<u32>,
        /// Show the version in effect on this date (YYYY-MM-DD)
        #[arg(long, group = "which", value_parser = day, value_name = "DATE")]
        on: Option<i32>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List all versions of a product's bill of materials
    List {
        /// Product code or id
        product: String,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the components required for a quantity of a product, at all levels, with their cost
    Explode {
        /// Product code or id
        product: String,
        /// Quantity of the product
        #[arg(long, default_value = "1")]
        quantity: String,
        /// Use the bills of materials in effect on this date (YYYY-MM-DD)
        #[arg(long, value_parser = day, value_name = "DATE")]
        on: i32,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the bills of materials that have an item as a direct component
    WhereUsed {
        /// Component code or id
        component: String,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Define {
    /// Product code or id
    #[arg(long)]
    product: String,
    /// Version number to define
    #[arg(long, default_value_t = 1)]
    bom_version: u32,
    /// First day (YYYY-MM-DD) on which this version is in effect. A product's earliest version also applies before its
    /// first day
    #[arg(long, value_parser = day, value_name = "DATE", default_value = "1970-01-01")]
    from: i32,
    /// Quantity of the product that one production run makes; component quantities are per run
    #[arg(long, default_value = "1")]
    makes: String,
    /// A component and its quantity per run, such as WHEEL=4 or GLUE=0.5,loss=10,setup=1,multiple=0.5,optional. Here,
    /// loss is the extra consumption in percent, setup is an extra quantity per work order, multiple rounds the
    /// required quantity up, and an optional line applies only to work orders created with --optional (repeatable)
    #[arg(long = "line", value_name = "ITEM=QUANTITY[,…]", required = true)]
    lines: Vec<String>,
    /// A by-product and its quantity per run (repeatable)
    #[arg(long = "by-product", value_name = "ITEM=QUANTITY")]
    by_products: Vec<String>,
    /// An operation at a work centre, such as SAW or PAINT,setup=600,run=30,days=1,cost=45.00. Here, setup is seconds
    /// per work order, run is seconds per production run (see --makes), days is extra working days, such as for drying,
    /// and cost is per hour in the product's currency; each defaults to 0 (repeatable, in routing order)
    #[arg(long = "operation", value_name = "WORK-CENTRE[,…]")]
    operations: Vec<String>,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Define(define) => {
            let bom = read(context, &define).await?;
            context.execute(define.key, api::command::Body::DefineBom(bom)).await
        }
        Verb::Get { product, bom_version, on, fresh } => {
            use api::get_bom_request::Key as Which;
            let product_id = context.names.item_asset(&product).await?.asset_id;
            let key = bom_version.map(Which::Version).or(on.map(Which::OnDay));
            let request = api::GetBomRequest { product_id, key, consistency: fresh.consistency() };
            let response = context.client.get_bom(request).await?;
            if context.printed_json(&response)? { Ok(()) } else { print_boms(context, response.bom.as_slice()).await }
        }
        Verb::List { product, page, fresh } => {
            // Each version is printed as several tables.
            context.require_non_spreadsheet()?;
            let product_id = context.names.item_asset(&product).await?.asset_id;
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch =
                async |page| client.list_boms(api::ListBomsRequest { product_id, page: Some(page), consistency }).await;
            context.print_pages(&page, fetch, async |context, response| print_boms(context, &response.boms).await).await
        }
        Verb::Explode { product, quantity, on, fresh } => {
            let product = context.names.item_asset(&product).await?;
            let quantity = positive("--quantity", &quantity, product.scale)?;
            let (product_id, on_day, consistency) = (product.asset_id, on, fresh.consistency());
            let request = api::ExplodeBomRequest { product_id, quantity, on_day, consistency };
            let response = context.client.explode_bom(request).await?;
            if context.printed_json(&response)? { Ok(()) } else { print_explosion(context, &response).await }
        }
        Verb::WhereUsed { component, page, fresh } => {
            let component = context.names.item_asset(&component).await?;
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let component_id = component.asset_id;
            let fetch = async |page| {
                client.list_where_used(api::ListWhereUsedRequest { component_id, page: Some(page), consistency }).await
            };
            let show = async |context: &mut Context, response: &api::ListWhereUsedResponse| {
                print_uses(context, &component, &response.uses).await
            };
            context.print_pages(&page, fetch, show).await
        }
    }
}

async fn read(context: &mut Context, define: &Define) -> Result<api::DefineBom, CliError> {
    let product = context.names.item_asset(&define.product).await?;
    let mut lines = Vec::new();
    for text in &define.lines {
        let (name, quantity, settings) = split("--line", text)?;
        let component = context.names.item_asset(name).await?;
        let texts = settings.iter().map(|&(_, value)| value).chain([quantity]);
        let units = context.names.units_for(texts, &component).await?;
        lines.push(line(&component, &units, quantity, &settings)?);
    }
    let mut by_products = Vec::new();
    for text in &define.by_products {
        let (name, quantity, settings) = split("--by-product", text)?;
        if let Some((name, _)) = settings.first() {
            return Err(unknown("--by-product", name));
        }
        let asset = context.names.item_asset(name).await?;
        let quantity = context.quantity("--by-product", quantity, &asset).await?;
        by_products.push(api::ByProduct { asset_id: asset.asset_id, quantity });
    }
    let mut operations = Vec::new();
    let currency_scale = match define.operations.is_empty() {
        true => 0,
        false => {
            let request = api::GetItemRequest { asset_id: product.asset_id, consistency: None };
            let item = context.client.get_item(request).await?.item.unwrap_or_default();
            context.names.asset_by_id(item.currency_asset_id).await?.scale
        }
    };
    for text in &define.operations {
        operations.push(operation(text, currency_scale)?);
    }
    Ok(api::DefineBom {
        product_id: product.asset_id,
        version: define.bom_version,
        from_day: define.from,
        output: positive("--makes", &define.makes, product.scale)?,
        lines,
        by_products,
        operations,
    })
}

fn line(
    component: &api::Asset,
    units: &api::Units,
    quantity: &str,
    settings: &[(&str, &str)],
) -> Result<api::BomLine, CliError> {
    let component_id = component.asset_id;
    let positive = |text| above_zero("--line", in_units("--line", text, component, units)?);
    let quantity = positive(quantity)?;
    let mut line = api::BomLine { component_id, quantity, ..api::BomLine::default() };
    for &(name, value) in settings {
        match name {
            "loss" => {
                let loss = parse("--line", value.strip_suffix('%').unwrap_or(value), PERCENT_SCALE)?;
                let too_large = |_| CliError::Usage { option: "--line", reason: format!("loss={value} is too large") };
                line.attrition = u32::try_from(loss).map_err(too_large)?;
            }
            "setup" => line.setup = positive(value)?,
            "multiple" => line.multiple = positive(value)?,
            "optional" if value.is_empty() => line.optional = true,
            _ => return Err(unknown("--line", name)),
        }
    }
    Ok(line)
}

fn operation(text: &str, currency_scale: u32) -> Result<api::Operation, CliError> {
    let (work_centre, rest) = text.split_once(',').map_or((text, None), |(head, rest)| (head, Some(rest)));
    let mut operation = api::Operation { work_centre: work_centre.to_owned(), ..api::Operation::default() };
    for (name, value) in settings("--operation", rest)? {
        match name {
            "setup" => operation.setup_seconds = number("--operation", value)?,
            "run" => operation.run_seconds = number("--operation", value)?,
            "days" => operation.lead_days = number("--operation", value)?,
            "cost" => operation.hourly_cost = parse("--operation", value, currency_scale)?,
            _ => return Err(unknown("--operation", name)),
        }
    }
    Ok(operation)
}

async fn print_boms(context: &mut Context, boms: &[api::Bom]) -> Result<(), CliError> {
    for bom in boms {
        let product = context.names.asset_by_id(bom.product_id).await?;
        let (output, from) = (amount(bom.output, product.scale), dates::format(bom.from_day));
        print(&format!("{} version {}, from {from}: one run makes {output}", product.code, bom.version))?;
        let mut rows = Vec::new();
        for line in &bom.lines {
            rows.push(line_row(context, line).await?);
        }
        let columns = [
            Column::Text("component"),
            Column::Number("quantity"),
            Column::Number("loss"),
            Column::Number("setup"),
            Column::Number("multiple"),
            Column::Text("optional"),
        ];
        print(&table(&columns, rows))?;
        if !bom.by_products.is_empty() {
            let mut rows = Vec::new();
            for by_product in &bom.by_products {
                let asset = context.names.asset_by_id(by_product.asset_id).await?;
                rows.push(vec![asset.code, amount(by_product.quantity, asset.scale)]);
            }
            print(&table(&[Column::Text("by-product"), Column::Number("quantity")], rows))?;
        }
        if !bom.operations.is_empty() {
            print_operations(context, bom).await?;
        }
    }
    Ok(())
}

async fn line_row(context: &mut Context, line: &api::BomLine) -> Result<Vec<String>, CliError> {
    let asset = context.names.asset_by_id(line.component_id).await?;
    let shown = |number: u64| if number == 0 { String::new() } else { amount(number, asset.scale) };
    let loss = match line.attrition {
        0 => String::new(),
        loss => format!("{} %", amount(loss, PERCENT_SCALE).trim_end_matches('0').trim_end_matches('.')),
    };
    let optional = if line.optional { "yes".to_owned() } else { String::new() };
    Ok(vec![asset.code.clone(), shown(line.quantity), loss, shown(line.setup), shown(line.multiple), optional])
}

async fn print_operations(context: &mut Context, bom: &api::Bom) -> Result<(), CliError> {
    let request = api::GetItemRequest { asset_id: bom.product_id, consistency: None };
    let item = context.client.get_item(request).await?.item.unwrap_or_default();
    let currency = context.names.asset_by_id(item.currency_asset_id).await?;
    let rows = bom.operations.iter().enumerate().map(|(index, operation)| {
        vec![
            index.to_string(),
            operation.work_centre.clone(),
            operation.setup_seconds.to_string(),
            operation.run_seconds.to_string(),
            operation.lead_days.to_string(),
            format!("{} {}", amount(operation.hourly_cost, currency.scale), currency.code),
        ]
    });
    let columns = [
        Column::Number("operation"),
        Column::Text("work centre"),
        Column::Number("setup (s)"),
        Column::Number("run (s)"),
        Column::Number("lead days"),
        Column::Number("hourly cost"),
    ];
    print(&table(&columns, rows))
}

async fn print_explosion(context: &mut Context, response: &api::ExplodeBomResponse) -> Result<(), CliError> {
    let currency = context.names.asset_by_id(response.currency_asset_id).await?;
    let (mut rows, mut leaves, mut units) = (Vec::new(), 0_u32, 0_i128);
    for need in &response.needs {
        let asset = context.names.asset_by_id(need.asset_id).await?;
        let cost = if need.leaf { amount(need.cost, currency.scale) } else { String::new() };
        if need.leaf {
            leaves += 1;
            // Convert to a common scale, so that quantities of different parts can be added.
            units += i128::from(need.quantity) * 10_i128.pow(SCALE_MAX.saturating_sub(asset.scale));
        }
        rows.push(vec![asset.code, amount(need.quantity, asset.scale), cost]);
    }
    print(&table(&[Column::Text("component"), Column::Number("quantity"), Column::Number("cost")], rows))?;
    let units = amount(units, SCALE_MAX);
    let units = units.trim_end_matches('0').trim_end_matches('.');
    let cost = amount(response.cost, currency.scale);
    let parts = if leaves == 1 { "part" } else { "parts" };
    print(&format!("{leaves} {parts} to buy, {units} units, {cost} {}", currency.code))
}

async fn print_uses(context: &mut Context, component: &api::Asset, uses: &[api::WhereUsed]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for used in uses {
        let product = context.names.asset_by_id(used.product_id).await?;
        let line = used.line.unwrap_or_default();
        rows.push(vec![
            product.code,
            used.version.to_string(),
            dates::format(used.from_day),
            amount(line.quantity, component.scale),
            amount(used.output, product.scale),
        ]);
    }
    let columns = [
        Column::Text("goes into"),
        Column::Number("version"),
        Column::Text("from"),
        Column::Number("quantity"),
        Column::Number("for"),
    ];
    context.print_table(&columns, rows)
}

/// Checks that 100% at [`PERCENT_SCALE`] equals the maximum loss, which doubles the required quantity.
const _: () = assert!(Attrition::UNIT == 100 * 10_u32.pow(PERCENT_SCALE), "100% must equal Attrition::UNIT");

#[cfg(test)]
mod tests {
    use super::*;

    fn glue() -> api::Asset {
        api::Asset { asset_id: 7, code: "GLUE".to_owned(), scale: 1, kind: 0 }
    }

    fn read_line(text: &str) -> Result<api::BomLine, CliError> {
        let (_, quantity, settings) = split("--line", text)?;
        line(&glue(), &api::Units::default(), quantity, &settings)
    }

    #[test]
    fn parses_a_line_with_settings() {
        let line = read_line("GLUE=0.5,loss=2.5,setup=1,multiple=0.5,optional").expect("a line");
        let expected =
            api::BomLine { component_id: 7, quantity: 5, attrition: 25_000, setup: 10, multiple: 5, optional: true };
        assert_eq!(line, expected);
        for bad in ["GLUE", "GLUE=", "GLUE=0", "GLUE=1,loss=x", "GLUE=1,colour=red", "GLUE=1,optional=no", "GLUE=0.05"]
        {
            assert_eq!(read_line(bad).expect_err(bad).exit_code(), 2, "{bad}");
        }
    }

    #[test]
    fn parses_an_operation_with_settings() {
        let operation = operation("PAINT,setup=600,run=30,days=1,cost=45.00", 2).expect("an operation");
        let expected = api::Operation {
            work_centre: "PAINT".to_owned(),
            setup_seconds: 600,
            run_seconds: 30,
            lead_days: 1,
            hourly_cost: 4_500,
        };
        assert_eq!(operation, expected);
        assert!(super::operation("PAINT,run=", 2).is_err() && super::operation("PAINT,x=1", 2).is_err());
    }
}
