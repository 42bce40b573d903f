//! `ctl production item`: finds and shows items and their costs.

use super::super::pages::PageArgs;
use super::super::{ConsistencyArgs, Context, print, words};
use super::suppliers::print_suppliers;
use super::{day, details, item_define};
use crate::cli::CliError;
use crate::cli::table::{Column, FINE_PLACES, amount, fine_amount, table};
use crate::client::api;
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
        #[arg(long, value_parser = day, value_name = "DATE")]
        on: i32,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the items whose code, part number, supplier's code or name contains a text
    Find {
        /// Text to find; case is ignored
        text: String,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the suppliers of all items or of one item, with their terms and prices
    Suppliers {
        /// Item code, id, part number, supplier's code or name [default: all items]
        asset: Option<String>,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List items
    List {
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Define(define) => item_define::define(context, define).await,
        Verb::Describe(describe) => details::describe(context, describe).await,
        Verb::Get { asset, fresh } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            let request = api::GetItemRequest { asset_id, consistency: fresh.consistency() };
            let response = context.client.get_item(request).await?;
            if context.printed_json(&response)? {
                return Ok(());
            }
            print_items(context, response.item.as_slice()).await?;
            details::print_details(context, &response.item.unwrap_or_default()).await
        }
        Verb::Cost { asset, on: on_day, fresh } => {
            let product_id = context.names.item_asset(&asset).await?.asset_id;
            let request = api::RollUpCostRequest { product_id, on_day, consistency: fresh.consistency() };
            let response = context.client.roll_up_cost(request).await?;
            if context.printed_json(&response)? { Ok(()) } else { print_costs(context, &response).await }
        }
        Verb::Find { text, page, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch = async |page| {
                let request =
                    api::FindItemsRequest { text: text.clone(), partial: true, page: Some(page), consistency };
                client.find_items(request).await
            };
            context
                .print_pages(&page, fetch, async |context, response| print_items(context, &response.items).await)
                .await
        }
        Verb::Suppliers { asset: Some(asset), fresh } => {
            let asset_id = context.names.item_asset(&asset).await?.asset_id;
            let response =
                context.client.get_item(api::GetItemRequest { asset_id, consistency: fresh.consistency() }).await?;
            if context.printed_list_json(&response)? {
                Ok(())
            } else {
                print_suppliers(context, response.item.as_slice()).await
            }
        }
        Verb::Suppliers { asset: None, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch = async |page| client.list_items(api::ListItemsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&PageArgs::ALL, fetch, async |context, response| {
                    print_suppliers(context, &response.items).await
                })
                .await
        }
        Verb::List { page, fresh } => {
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let fetch = async |page| client.list_items(api::ListItemsRequest { page: Some(page), consistency }).await;
            context
                .print_pages(&page, fetch, async |context, response| print_items(context, &response.items).await)
                .await
        }
    }
}

async fn print_costs(context: &mut Context, response: &api::RollUpCostResponse) -> Result<(), CliError> {
    let currency = context.names.asset_by_id(response.currency_asset_id).await?;
    let mut rows = Vec::new();
    for cost in &response.costs {
        let asset = context.names.asset_by_id(cost.asset_id).await?;
        let mut lot = amount(cost.lot, asset.scale);
        let [mut materials, operations, mut total] =
            [cost.materials, cost.operations, cost.total].map(|it| amount(it, currency.scale));
        // If an item's cost has more decimal places than its currency, the response gives the cost of one million
        // units, calculated from a rounded unit cost. For a purchased item, print the exact cost of one unit instead.
        let whole = 10_u64.pow(asset.scale);
        if cost.lot == whole * 10_u64.pow(FINE_PLACES) {
            let item = context.names.item(cost.asset_id).await?;
            if item.fine_cost > 0 && item.source() == api::Source::Buy {
                (lot, materials) = (amount(whole, asset.scale), fine_amount(item.fine_cost, currency.scale));
                total.clone_from(&materials);
            }
        }
        rows.push(vec![
            asset.code,
            cost.level.to_string(),
            lot,
            materials,
            operations,
            format!("{total} {}", currency.code),
        ]);
    }
    let columns = [
        Column::Text("item"),
        Column::Number("level"),
        Column::Number("lot size"),
        Column::Number("materials"),
        Column::Number("operations"),
        Column::Number("unit cost"),
    ];
    print(&table(&columns, rows))
}

async fn print_items(context: &mut Context, items: &[api::Item]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for item in items {
        let asset = context.names.asset_by_id(item.asset_id).await?;
        let currency = context.names.asset_by_id(item.currency_asset_id).await?;
        let number = |number: u64| if number == 0 { String::new() } else { amount(number, asset.scale) };
        let lots = match item.lot_rule.as_ref().and_then(|rule| rule.rule) {
            None => "as needed".to_owned(),
            Some(Rule::Fixed(fixed)) => format!("of {}", number(fixed)),
            Some(Rule::Multiple(rule)) => {
                format!("from {} by {}", amount(rule.minimum, asset.scale), amount(rule.multiple, asset.scale))
            }
        };
        let traits = [(item.lot_tracked, "lots"), (item.phantom, "phantom")];
        let traits: Vec<&str> = traits.into_iter().filter(|(has, _)| *has).map(|(_, name)| name).collect();
        let cost = if item.fine_cost == 0 {
            amount(item.standard_cost, currency.scale)
        } else {
            fine_amount(item.fine_cost, currency.scale)
        };
        let details = item.details.clone().unwrap_or_default();
        rows.push(vec![
            item.asset_id.to_string(),
            asset.code,
            words::source(item.source),
            item.lead_days.to_string(),
            lots,
            number(item.safety_stock),
            number(item.reorder_point),
            format!("{cost} {}", currency.code),
            traits.join(", "),
            details.units.unwrap_or_default().stock_unit,
            details.name,
            details.part_number,
            details.description,
            asset.scale.to_string(),
        ]);
    }
    let columns = [
        Column::Number("id"),
        Column::Text("item"),
        Column::Text("source"),
        Column::Number("lead days"),
        Column::Text("ordered"),
        Column::Number("safety stock"),
        Column::Number("reorder at"),
        Column::Number("standard cost"),
        Column::Text("traits"),
        Column::Text("unit"),
        Column::Text("name"),
        Column::Text("part number"),
        Column::Text("description"),
        Column::Number("decimal places"),
    ];
    // Only an import needs the last two columns.
    let shown = if context.is_for_spreadsheet() { columns.len() } else { columns.len() - 2 };
    context.print_table(&columns[..shown], rows)
}
