//! `ctl production bom`: defines, shows and explodes bills of materials.

use super::output::money;
use super::settings::{named, pair, parsed, split, unknown};
use crate::cli::ctl::base::values::{above_zero, in_units, parse, positive};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, ListArgs, print};
use crate::cli::table::{Table, amount, nonzero};
use crate::client::{amounts, api, dates, notation};

/// The maximum scale of an asset.
const SCALE_MAX: u32 = 12;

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
        #[arg(long, group = "which", value_name = "NUMBER")]
        bom_version: Option<u32>,
        /// Show the version in effect on this date (YYYY-MM-DD)
        #[arg(long, group = "which", value_parser = dates::parse, value_name = "DATE")]
        on: Option<i32>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List all versions of a product's bill of materials
    List {
        /// Product code or id
        product: String,
        #[command(flatten)]
        list: ListArgs,
    },
    /// List the components required for a quantity of a product, at all levels, with their cost
    Explode {
        /// Product code or id
        product: String,
        /// Quantity of the product
        #[arg(long, default_value = "1")]
        quantity: String,
        /// Use the bills of materials in effect on this date (YYYY-MM-DD)
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
        on: i32,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the bills of materials that have an item as a direct component
    WhereUsed {
        /// Component code or id
        component: String,
        #[command(flatten)]
        list: ListArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Define {
    /// Product code or id
    #[arg(long)]
    product: String,
    /// Version number to define
    #[arg(long, default_value_t = 1, value_name = "NUMBER")]
    bom_version: u32,
    /// First day (YYYY-MM-DD) on which this version is in effect. A product's earliest version also applies before its
    /// first day
    #[arg(long, value_parser = dates::parse, value_name = "DATE", default_value = "1970-01-01")]
    from: i32,
    /// Quantity of the product that one production run makes; component quantities are per run
    #[arg(long, default_value = "1")]
    makes: String,
    /// A component and its quantity per run, such as WHEEL=4 or GLUE=0.5,loss=10%,setup=1,multiple=0.5,optional. Here,
    /// loss is the extra consumption, setup is an extra quantity per work order, multiple rounds the
    /// required quantity up, and an optional line applies only to work orders created with --optional (repeatable)
    #[arg(long = "line", value_name = "ITEM=QUANTITY[,…]", required = true)]
    lines: Vec<String>,
    /// A by-product and its quantity per run (repeatable)
    #[arg(long = "by-product", value_name = "ITEM=QUANTITY")]
    by_products: Vec<String>,
    /// An operation at a work centre, such as SAW or PAINT,setup=10m,run=30s,days=1,cost=45.00. Here, setup is the time
    /// per work order and run is the time per production run (see --makes), in seconds if they have no unit; days is extra
    /// working days, such as for drying, and cost is per hour in the product's currency. Each defaults to 0 (repeatable,
    /// in routing order)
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
            context.show(request, async |context, response| print_boms(context, response.bom.as_slice()).await).await
        }
        Verb::List { product, list } => {
            // Each version is printed as several tables.
            context.require_non_spreadsheet()?;
            let product_id = context.names.item_asset(&product).await?.asset_id;
            let request = api::ListBomsRequest { product_id, page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_boms).await
        }
        Verb::Explode { product, quantity, on, fresh } => {
            let product = context.names.item_asset(&product).await?;
            let quantity = positive("--quantity", &quantity, product.scale)?;
            let consistency = fresh.consistency();
            let request = api::ExplodeBomRequest { product_id: product.asset_id, quantity, on_day: on, consistency };
            context.show(request, print_explosion).await
        }
        Verb::WhereUsed { component, list } => {
            let component = context.names.item_asset(&component).await?;
            let consistency = list.consistency();
            let request = api::ListWhereUsedRequest { component_id: component.asset_id, page: None, consistency };
            context.list(request, &list.page, async |context, uses| print_uses(context, &component, uses).await).await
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
        let (name, quantity) = pair("--by-product", text)?;
        let asset = context.names.item_asset(name).await?;
        let quantity = context.quantity("--by-product", quantity, &asset).await?;
        by_products.push(api::ByProduct { asset_id: asset.asset_id, quantity });
    }
    let mut operations = Vec::new();
    for text in &define.operations {
        operations.push(operation(text, context.names.currency_of(product.asset_id).await?.scale)?);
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
            "loss" => line.attrition = parsed("--line", value, notation::rate_or_percent)?,
            "setup" => line.setup = positive(value)?,
            "multiple" => line.multiple = positive(value)?,
            "optional" if value.is_empty() => line.optional = true,
            _ => return Err(unknown("--line", name)),
        }
    }
    Ok(line)
}

fn operation(text: &str, currency_scale: u32) -> Result<api::Operation, CliError> {
    let (work_centre, settings) = named("--operation", text)?;
    let mut operation = api::Operation { work_centre: work_centre.to_owned(), ..api::Operation::default() };
    for (name, value) in settings {
        match name {
            "setup" => operation.setup_seconds = parsed("--operation", value, notation::seconds)?,
            "run" => operation.run_seconds = parsed("--operation", value, notation::seconds)?,
            "days" => operation.lead_days = parsed("--operation", value, notation::working_days)?,
            "cost" => operation.hourly_cost = parse("--operation", value, currency_scale)?,
            _ => return Err(unknown("--operation", name)),
        }
    }
    Ok(operation)
}

async fn print_boms(context: &mut Context, boms: &[api::Bom]) -> Result<(), CliError> {
    for bom in boms {
        let product = context.names.asset_by_id(bom.product_id).await?;
        let output = amount(bom.output, product.scale);
        let from = dates::format(bom.from_day);
        print(&format!("{} version {}, from {from}: one run makes {output}", product.code, bom.version))?;
        Table::of(&context.with_assets(&bom.lines, |line| line.component_id).await?)
            .text("component", |(_, component)| &component.code)
            .amount("quantity", |line| line.quantity)
            .number("loss", |(line, _)| {
                nonzero(line.attrition).map(|it| amounts::format_percent(it).replace('%', " %"))
            })
            .amount_or_blank("setup", |line| line.setup)
            .amount_or_blank("multiple", |line| line.multiple)
            .text("optional", |(line, _)| line.optional)
            .print()?;
        Table::of(&context.with_assets(&bom.by_products, |it| it.asset_id).await?)
            .text("by-product", |(_, asset)| &asset.code)
            .amount("quantity", |it| it.quantity)
            .print_unless_empty()?;
        print_operations(&bom.operations, &context.names.currency_of(bom.product_id).await?)?;
    }
    Ok(())
}

fn print_operations(operations: &[api::Operation], currency: &api::Asset) -> Result<(), CliError> {
    Table::of(&operations.iter().enumerate().collect::<Vec<_>>())
        .number("operation", |(index, _)| *index)
        .text("work centre", |(_, operation)| &operation.work_centre)
        .number("setup (s)", |(_, operation)| operation.setup_seconds)
        .number("run (s)", |(_, operation)| operation.run_seconds)
        .number("lead days", |(_, operation)| operation.lead_days)
        .number("hourly cost", |(_, operation)| money(operation.hourly_cost, currency))
        .print_unless_empty()
}

async fn print_explosion(context: &mut Context, response: &api::ExplodeBomResponse) -> Result<(), CliError> {
    let currency = context.names.asset_by_id(response.currency_asset_id).await?;
    let mut rows = context.with_assets(&response.needs, |need| need.asset_id).await?;
    Table::of(&rows)
        .text("component", |(_, asset)| &asset.code)
        .amount("quantity", |need| need.quantity)
        .number("cost", |(need, _)| need.leaf.then(|| amount(need.cost, currency.scale)))
        .print()?;
    rows.retain(|(need, _)| need.leaf);
    // Convert to a common scale, so that quantities of different parts can be added.
    let units =
        rows.iter().map(|(need, asset)| i128::from(need.quantity) * 10_i128.pow(SCALE_MAX.saturating_sub(asset.scale)));
    let units = amount(units.sum::<i128>(), SCALE_MAX);
    let units = units.trim_end_matches('0').trim_end_matches('.');
    let parts = if rows.len() == 1 { "part" } else { "parts" };
    print(&format!("{} {parts} to buy, {units} units, {}", rows.len(), money(response.cost, &currency)))
}

async fn print_uses(context: &mut Context, component: &api::Asset, uses: &[api::WhereUsed]) -> Result<(), CliError> {
    let rows = context.with_assets(uses, |used| used.product_id).await?;
    let table = Table::of(&rows)
        .text("goes into", |(_, product)| &product.code)
        .number("version", |(used, _)| used.version)
        .text("from", |(used, _)| dates::format(used.from_day))
        .number("quantity", |(used, _)| used.line.map(|line| amount(line.quantity, component.scale)))
        .amount("for", |used| used.output);
    context.print(table).await
}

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
        assert_eq!(read_line("GLUE=1,loss=250bp").expect("a line").attrition, 25_000);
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
        assert_eq!(super::operation("PAINT,setup=10m,run=30s,days=1d,cost=45", 2).expect("an operation"), expected);
        assert!(super::operation("PAINT,run=", 2).is_err() && super::operation("PAINT,x=1", 2).is_err());
    }
}
