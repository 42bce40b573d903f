//! `ctl production item`: finds and shows items and their costs.

use super::output::money;
use super::suppliers::print_suppliers;
use super::{details, item_define};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, ListArgs, PageArgs, words};
use crate::cli::table::{FINE_PLACES, Table, amount, fine_amount};
use crate::client::{api, dates};
use api::lot_rule::Rule;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Define an item, or change its planning parameters. For an existing item, omitted options are unchanged
    Define(item_define::Define),
    /// Set an item's name, part number, units, substitutes and suppliers. Omitted options leave their values unchanged.
    /// --conversion, --substitute and --supplier each replace the item's whole list
    Describe(details::Describe),
    /// Show an item
    Get {
        /// Item code, id, part number, supplier's code or name
        asset: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Show the rolled-up unit cost of an item and its components, split into materials and operations
    Cost {
        /// Item code or id
        asset: String,
        /// Use the bills of materials in effect on this date (YYYY-MM-DD)
        #[arg(long, value_parser = dates::parse, value_name = "DATE")]
        on: i32,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the items whose code, part number, supplier's code or name contains a text
    Find {
        /// Text to find; case is ignored
        text: String,
        #[command(flatten)]
        list: ListArgs,
    },
    /// List the suppliers of all items or of one item, with their terms and prices
    Suppliers {
        /// Item code, id, part number, supplier's code or name [default: all items]
        asset: Option<String>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List items
    List(ListArgs),
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Define(define) => item_define::define(context, define).await,
        Verb::Describe(describe) => details::describe(context, describe).await,
        Verb::Get { asset, fresh } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            let request = api::GetItemRequest { asset_id, consistency: fresh.consistency() };
            context.show(request, print_item).await
        }
        Verb::Cost { asset, on: on_day, fresh } => {
            let product_id = context.names.item_asset(&asset).await?.asset_id;
            let request = api::RollUpCostRequest { product_id, on_day, consistency: fresh.consistency() };
            context.show(request, print_costs).await
        }
        Verb::Find { text, list } => {
            let request = api::FindItemsRequest { text, partial: true, page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_items).await
        }
        Verb::Suppliers { asset: Some(asset), fresh } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            let request = api::GetItemRequest { asset_id, consistency: fresh.consistency() };
            context.show_table(request, async |context, it| print_suppliers(context, it.item.as_slice()).await).await
        }
        Verb::Suppliers { asset: None, fresh } => {
            let request = api::ListItemsRequest { page: None, consistency: fresh.consistency() };
            context.list(request, &PageArgs::ALL, print_suppliers).await
        }
        Verb::List(list) => {
            let request = api::ListItemsRequest { page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_items).await
        }
    }
}

async fn print_item(context: &mut Context, response: &api::GetItemResponse) -> Result<(), CliError> {
    print_items(context, response.item.as_slice()).await?;
    let Some(item) = &response.item else { return Ok(()) };
    details::print_details(context, item).await
}

async fn print_costs(context: &mut Context, response: &api::RollUpCostResponse) -> Result<(), CliError> {
    let currency = context.names.asset_by_id(response.currency_asset_id).await?;
    let mut rows = Vec::new();
    for (cost, asset) in context.with_assets(&response.costs, |cost| cost.asset_id).await? {
        // If an item's cost has more decimal places than its currency, the response gives the cost of one million
        // units, calculated from a rounded unit cost. For a purchased item, print the exact cost of one unit instead.
        let mut exact = None;
        if cost.lot == 10_u64.pow(asset.scale + FINE_PLACES) {
            let item = context.names.item(cost.asset_id).await?;
            exact = (item.fine_cost > 0 && item.source() == api::Source::Buy).then_some(item.fine_cost);
        }
        rows.push(((cost, exact), asset));
    }
    let text = |rounded: i64, exact: Option<u64>| match exact {
        Some(exact) => fine_amount(exact, currency.scale),
        None => amount(rounded, currency.scale),
    };
    Table::of(&rows)
        .text("item", |(_, asset)| &asset.code)
        .number("level", |((cost, _), _)| cost.level)
        .amount("lot size", |(cost, exact)| if exact.is_some() { cost.lot / 10_u64.pow(FINE_PLACES) } else { cost.lot })
        .number("materials", |((cost, exact), _)| text(cost.materials, *exact))
        .number("operations", |((cost, _), _)| text(cost.operations, None))
        .number("unit cost", |((cost, exact), _)| format!("{} {}", text(cost.total, *exact), currency.code))
        .print()
}

async fn print_items(context: &mut Context, items: &[api::Item]) -> Result<(), CliError> {
    let costed = context.with_assets(items, |item| item.currency_asset_id).await?;
    let rows = context.with_assets(costed, |(item, _)| item.asset_id).await?;
    let table = Table::of(&rows)
        .number("id", |(_, asset)| asset.asset_id)
        .text("item", |(_, asset)| &asset.code)
        .text("source", |((item, _), _)| words::source(item.source))
        .number("lead days", |((item, _), _)| item.lead_days)
        .text("ordered", |((item, _), asset)| lot_rule(item, asset.scale))
        .amount_or_blank("safety stock", |(item, _)| item.safety_stock)
        .amount_or_blank("reorder at", |(item, _)| item.reorder_point)
        .number("standard cost", |((item, currency), _)| match item.fine_cost {
            0 => money(item.standard_cost, currency),
            exact => format!("{} {}", fine_amount(exact, currency.scale), currency.code),
        })
        .text("traits", |((item, _), _)| traits(item))
        .text("unit", |((item, _), _)| Some(&item.details.as_ref()?.units.as_ref()?.stock_unit))
        .text("name", |((item, _), _)| Some(&item.details.as_ref()?.name))
        .text("part number", |((item, _), _)| Some(&item.details.as_ref()?.part_number))
        // Only an import needs the last two columns.
        .export("description", |((item, _), _)| Some(&item.details.as_ref()?.description))
        .number("decimal places", |(_, asset)| asset.scale)
        .only_if(context.is_for_spreadsheet());
    context.print(table).await
}

fn lot_rule(item: &api::Item, scale: u32) -> String {
    match item.lot_rule.and_then(|rule| rule.rule) {
        None => "as needed".to_owned(),
        Some(Rule::Fixed(fixed)) => format!("of {}", amount(fixed, scale)),
        Some(Rule::Multiple(rule)) => {
            format!("from {} by {}", amount(rule.minimum, scale), amount(rule.multiple, scale))
        }
    }
}

fn traits(item: &api::Item) -> String {
    let traits = [item.lot_tracked.then_some("lots"), item.phantom.then_some("phantom")];
    traits.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
