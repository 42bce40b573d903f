//! `ctl production item describe`, and the details that `item get` shows: name, units, substitutes and suppliers.

use super::settings::{split, unknown};
use super::suppliers::SupplierParser;
use crate::cli::ctl::base::values::{above_zero, in_units};
use crate::cli::ctl::base::{Account, CliError, Context, Key};
use crate::cli::table::{Facts, Table, amount, nonzero};
use crate::client::{api, prices};
use crate::proto::convert::FromWire;

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("any_detail").required(true).multiple(true))]
pub struct Describe {
    /// Item code, id, part number, supplier's code or name
    asset: String,
    /// Display name
    #[arg(long, group = "any_detail")]
    name: Option<String>,
    /// Your own part number, by which commands also find the item; empty removes it
    #[arg(long, group = "any_detail")]
    part_number: Option<String>,
    /// Free-text description
    #[arg(long, group = "any_detail")]
    description: Option<String>,
    /// Stock unit, such as kg, m or l. Related units, such as g and mm, are then converted automatically
    #[arg(long, group = "any_detail")]
    unit: Option<String>,
    /// An additional unit and its size, such as box=12 (12 stock units) or sack=25kg. Replaces all of the item's
    /// additional units (repeatable)
    #[arg(long = "conversion", group = "any_detail", value_name = "UNIT=QUANTITY")]
    conversions: Vec<String>,
    /// Add or change one additional unit, such as box=12 (12 stock units), and keep the others (repeatable)
    #[arg(long = "set-conversion", group = "any_detail", value_name = "UNIT=QUANTITY")]
    set_conversions: Vec<String>,
    /// Remove one additional unit (repeatable)
    #[arg(long = "remove-conversion", group = "any_detail", value_name = "UNIT")]
    removed_conversions: Vec<String>,
    /// A substitute item, such as WHEEL-B (one for one), or GLUE-B=3,per=2 if 3 units of GLUE-B replace 2 units of this
    /// item. Replaces all of the item's substitutes (repeatable, in order of preference)
    #[arg(long = "substitute", group = "any_detail", value_name = "ITEM[=QUANTITY[,per=QUANTITY]]")]
    substitutes: Vec<String>,
    /// A supplier's account and terms, such as
    /// 30,code=W-17,lead-days=5,minimum=100,multiple=1box,price=2.50,price=2.10@1000. Here, code is the supplier's part
    /// number, lead-days is in working days, minimum and multiple apply to the order quantity, and @1000 means for
    /// orders of 1000 or more. A price is per stock unit, unless written as price=21.00/reel or price=4.20/1000.
    /// Replaces all of the item's suppliers (repeatable; planning uses the first supplier)
    #[arg(long = "supplier", group = "any_detail", value_name = "ACCOUNT[,…]")]
    suppliers: Vec<String>,
    /// Add a supplier, or change only the given terms of an existing supplier, such as 30,price=2.60 for account 30;
    /// see --supplier for the terms. The other suppliers are kept (repeatable)
    #[arg(long = "set-supplier", group = "any_detail", value_name = "ACCOUNT[,…]")]
    set_suppliers: Vec<String>,
    /// Remove one supplier (repeatable)
    #[arg(long = "remove-supplier", group = "any_detail", value_name = "ACCOUNT")]
    removed_suppliers: Vec<Account>,
    /// Clear these lists (comma-separated)
    #[arg(long, group = "any_detail", value_enum, value_delimiter = ',')]
    without: Vec<List>,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum List {
    /// Clear the additional units
    Conversions,
    /// Clear the substitute items
    Substitutes,
    /// Clear the suppliers and their prices
    Suppliers,
}

pub async fn describe(context: &mut Context, args: Describe) -> Result<(), CliError> {
    let asset = context.names.item_asset(&args.asset).await?;
    let item = context.names.item(asset.asset_id).await?;
    let currency = context.names.asset_by_id(item.currency_asset_id).await?;
    let replaces = |list, entries: &[String]| !entries.is_empty() || args.without.contains(&list);
    let clear_conversions = replaces(List::Conversions, &args.conversions);

    // A quantity may use a unit that an earlier option defines.
    let mut units = item.details.and_then(|details| details.units).unwrap_or_default();
    units.edit(args.unit.clone(), clear_conversions, &args.removed_conversions);
    check("--unit", &units)?;
    let mut set_conversions = Vec::new();
    for text in &args.conversions {
        set_conversions.push(conversion("--conversion", text, &asset, &units)?);
        units.conversions.clone_from(&set_conversions);
        check("--conversion", &units)?;
    }
    for text in &args.set_conversions {
        let conversion = conversion("--set-conversion", text, &asset, &units)?;
        set_conversions.push(conversion.clone());
        units.set_conversion(conversion);
        check("--set-conversion", &units)?;
    }
    let mut substitutes = Vec::new();
    for text in &args.substitutes {
        substitutes.push(substitute(context, text, &asset, &units).await?);
    }
    let options = [("remove_conversions", "--remove-conversion"), ("remove_supplier_ids", "--remove-supplier")];
    let suppliers = SupplierParser { item: &asset, units: &units, currency: &currency };
    let request = api::EditItemDetailsRequest {
        asset_id: asset.asset_id,
        name: args.name,
        description: args.description,
        part_number: args.part_number,
        stock_unit: args.unit,
        clear_conversions,
        remove_conversions: args.removed_conversions,
        set_conversions,
        substitutes: replaces(List::Substitutes, &args.substitutes).then_some(api::Substitutes { substitutes }),
        clear_suppliers: replaces(List::Suppliers, &args.suppliers),
        remove_supplier_ids: context.accounts(&args.removed_suppliers).await?,
        add_suppliers: suppliers.parse(context, "--supplier", &args.suppliers).await?,
        set_suppliers: suppliers.parse(context, "--set-supplier", &args.set_suppliers).await?,
        ..Default::default()
    };
    context.operate(&args.key, request, &options).await.map(drop)
}

fn conversion(
    option: &'static str,
    text: &str,
    item: &api::Asset,
    units: &api::Units,
) -> Result<api::UnitConversion, CliError> {
    let Some((unit, quantity)) = text.split_once('=').filter(|(unit, _)| unit.starts_with(char::is_alphabetic)) else {
        return Err(CliError::usage(option, format!("{text:?} is not in the form UNIT=QUANTITY")));
    };
    let quantity = above_zero(option, in_units(option, quantity, item, units)?)?;
    Ok(api::UnitConversion { unit: unit.trim().to_owned(), quantity })
}

/// Validates units as a node would. This is done locally because the other options are parsed with these units.
fn check(option: &'static str, units: &api::Units) -> Result<(), CliError> {
    counterfoil_core::command::Units::from_wire(units, "").map(drop).map_err(|invalid| CliError::usage(option, invalid))
}

async fn substitute(
    context: &mut Context,
    text: &str,
    of: &api::Asset,
    units: &api::Units,
) -> Result<api::Substitute, CliError> {
    const OPTION: &str = "--substitute";
    // The quantity is optional.
    let (name, quantity, settings) = match (split(OPTION, text), text.rsplit_once(",per=")) {
        (Ok(parts), _) => parts,
        (Err(error), Some((name, _))) if name.contains(",per=") => return Err(error),
        (Err(_), Some((name, per))) => (name, "1", vec![("per", per)]),
        (Err(_), None) => (text, "1", Vec::new()),
    };
    let item = context.names.item_asset(name).await?;
    let mut per = "1";
    for (name, value) in settings {
        per = if name == "per" { value } else { return Err(unknown(OPTION, name)) };
    }
    let per = above_zero(OPTION, in_units(OPTION, per, of, units)?)?;
    Ok(api::Substitute { item_id: item.asset_id, quantity: context.quantity(OPTION, quantity, &item).await?, per })
}

/// Prints an item's description, units, substitutes and suppliers.
pub async fn print_details(context: &mut Context, item: &api::Item) -> Result<(), CliError> {
    let Some(details) = &item.details else { return Ok(()) };
    let asset = context.names.asset_by_id(item.asset_id).await?;
    let currency = context.names.asset_by_id(item.currency_asset_id).await?;
    let quantity = |number: u64| amount(number, asset.scale);
    let units = details.units.clone().unwrap_or_default();
    let conversions: Vec<_> =
        units.conversions.iter().map(|it| format!("{} = {}", it.unit, quantity(it.quantity))).collect();
    let mut substitutes = Vec::new();
    for it in &details.substitutes {
        let other = context.names.asset_by_id(it.item_id).await?;
        substitutes.push(format!("{} {} for {}", amount(it.quantity, other.scale), other.code, quantity(it.per)));
    }
    let mut facts = Facts::default();
    facts.add("description", nonzero(details.description.as_str()));
    facts.add("other units", nonzero(conversions.join(", ")));
    facts.add("substitutes", nonzero(substitutes.join(", ")));
    facts.print()?;
    if details.suppliers.is_empty() {
        return Ok(());
    }
    let price = |(from, price): (u64, api::ExactPrice)| {
        let from = if from == 0 { String::new() } else { format!(" from {}", quantity(from)) };
        let text = prices::format(price, &asset, &units, &currency);
        let (amount, per) = text.split_at(text.find('/').unwrap_or(text.len()));
        format!("{amount} {}{per}{from}", currency.code)
    };
    let table = Table::of(&details.suppliers)
        .number("supplier", |it| it.account_id)
        .text("supplier code", |it| &it.code)
        .number("lead days", |it| it.lead_days.unwrap_or(item.lead_days))
        .number("minimum", |it| nonzero(it.minimum).map(quantity))
        .number("multiple", |it| nonzero(it.multiple).map(quantity))
        .text("unit price", |it| {
            prices::breaks(details, it, &asset).into_iter().map(price).collect::<Vec<_>>().join(", ")
        })
        .names_of("supplier", "supplier name");
    context.print(table).await
}
