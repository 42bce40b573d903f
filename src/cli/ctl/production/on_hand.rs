//! The stock listings of `ctl inventory`: by item, by location and by lot.

use std::collections::BTreeMap;

use super::lots;
use crate::cli::ctl::base::{Account, CliError, Context, ListArgs};
use crate::cli::table::{Table, amount};
use crate::client::stock::lots_of;
use crate::client::{api, dates};
use api::list_lots_request::Of;

#[derive(Debug, clap::Args)]
pub struct OnHand {
    /// Plant name or id
    plant: String,
    /// Show only this item (code or id)
    #[arg(long)]
    asset: Option<String>,
    /// Show only this location (account name or number)
    #[arg(long, default_value = "0", hide_default_value = true)]
    location: Account,
    #[command(flatten)]
    list: ListArgs,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("of").required(true).multiple(true))]
pub struct Lots {
    /// Item code or id; required unless --plant is given
    #[arg(long, required_unless_present = "plant")]
    asset: Option<String>,
    /// List the lots held by this account, oldest first
    #[arg(long, group = "of")]
    location: Option<Account>,
    /// List the accounts that hold this lot
    #[arg(long, group = "of", conflicts_with_all = ["location", "plant"])]
    lot: Option<String>,
    /// List the stock of this plant (name or id) by item, location and lot. `production import` can read the CSV output
    #[arg(long, group = "of")]
    plant: Option<String>,
    #[command(flatten)]
    list: ListArgs,
}

/// Builds the request for a plant's stock, without a page.
async fn stock_request(context: &mut Context, args: &OnHand) -> Result<api::ListStockRequest, CliError> {
    let location_id = context.account(&args.location).await?;
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let asset_id = context.item_id(args.asset.as_deref()).await?;
    Ok(api::ListStockRequest { plant_id, asset_id, location_id, page: None, consistency: args.list.consistency() })
}

pub async fn on_hand(context: &mut Context, args: OnHand) -> Result<(), CliError> {
    let request = stock_request(context, &args).await?;
    context.list_merged(request, &args.list.page, async |context, it| print_stock(context, &it.stock).await).await
}

/// Prints each item's total stock, followed by its stock at each location. Most plants have no blocked stock, so that
/// column appears only when needed.
pub async fn print_stock(context: &mut Context, stock: &[api::StockLevel]) -> Result<(), CliError> {
    let mut lines = Vec::new();
    for level in stock {
        lines.push((level, None));
        if level.locations.len() > 1 {
            lines.extend(level.locations.iter().map(|at| (level, Some(at))));
        }
    }
    let rows = context.with_assets(lines, |(level, _)| level.asset_id).await?;
    let table = Table::of(&rows)
        .text("item", |((_, at), item)| at.is_none().then_some(&item.code))
        .text("location", |((level, at), _)| match (*at, level.locations.as_slice()) {
            (Some(at), _) | (None, [at]) => at.location_id.to_string(),
            (None, _) => "all".to_owned(),
        })
        .amount("on hand", |(level, at)| at.map_or(level.on_hand, |at| at.on_hand))
        .amount("reserved", |(level, at)| at.map_or(level.reserved, |at| at.reserved))
        .amount("blocked", |(level, at)| at.map_or(level.blocked, |at| at.blocked))
        .only_if(stock.iter().any(|level| level.blocked != 0))
        .amount("available", |(level, at)| at.map_or(level.available, |at| at.available))
        .number("on order", |((level, at), item)| at.is_none().then(|| amount(level.on_order, item.scale)))
        .names_of("location", "location name");
    context.print(table).await
}

/// Prints the items that are at or below their reorder point.
pub async fn print_low(context: &mut Context, stock: &[api::StockLevel]) -> Result<(), CliError> {
    let rows = context.with_assets(stock, |level| level.asset_id).await?;
    let table = Table::of(&rows)
        .text("item", |(_, item)| &item.code)
        .amount("available", |level| level.available)
        .amount("on order", |level| level.on_order)
        .amount("reorder at", |level| level.reorder_point)
        .amount("safety stock", |level| level.safety_stock)
        .amount_or_blank("wanted", |level| level.to_replenish);
    if stock.iter().all(|level| level.late_on_order == 0) {
        return context.print(table).await;
    }
    context.print(table.amount_or_blank("arrives too late", |level| level.late_on_order)).await
}

pub async fn list_lots(context: &mut Context, args: Lots) -> Result<(), CliError> {
    let Lots { asset, location, lot, plant, list } = args;
    if let Some(plant) = plant {
        let location = location.unwrap_or(Account::Number(0));
        return lots_of_plant(context, OnHand { plant, asset, location, list }).await;
    }
    let location = context.optional_account(location.as_ref()).await?;
    let asset = context.names.item_asset(&asset.unwrap_or_default()).await?;
    let of = Some(location.map_or(Of::Lot(lot.unwrap_or_default()), Of::AccountId));
    let request = api::ListLotsRequest { asset_id: asset.asset_id, of, page: None, consistency: list.consistency() };
    context.list(request, &list.page, async |context, lots| print_lots(context, lots, &asset).await).await
}

async fn print_lots(context: &mut Context, lots: &[api::Lot], item: &api::Asset) -> Result<(), CliError> {
    let state = |lot: &api::Lot| lots::state(lot.expires_day, lot.expired, lot.quarantined);
    let table = Table::of(lots)
        .text("lot", |lot| &lot.lot)
        .number("account", |lot| lot.account_id)
        .number("quantity", |lot| amount(lot.quantity, item.scale))
        .number("since event", |lot| lot.since_sequence)
        .text("state", state)
        .only_if(context.is_for_spreadsheet() || lots.iter().any(|lot| !state(lot).is_empty()))
        .names_of("account", "account name")
        .export("item", |_| &item.code);
    context.print(table).await
}

/// Prints one row for each item, location and lot of a plant. An item that is not lot-tracked has an empty lot.
async fn lots_of_plant(context: &mut Context, args: OnHand) -> Result<(), CliError> {
    let client = context.client.clone();
    let request = stock_request(context, &args).await?;
    let items = match request.asset_id {
        0 => client.list(api::ListItemsRequest { page: None, consistency: request.consistency }).await?,
        id => vec![context.names.item(id).await?],
    };
    let items: BTreeMap<_, _> = items.into_iter().map(|item| (item.asset_id, item)).collect();
    let to_lots = async |stock: api::ListStockResponse| {
        let after = stock.position.map(|position| api::consistency::Level::AtLeastSequence(position.sequence));
        let mut lots = Vec::new();
        for level in &stock.stock {
            let (asset_id, is_tracked) = (level.asset_id, items.get(&level.asset_id).is_none_or(|it| it.lot_tracked));
            for at in level.locations.iter().filter(|at| at.on_hand > 0) {
                let (account_id, quantity) = (at.location_id, at.on_hand.unsigned_abs());
                match is_tracked {
                    true => lots
                        .extend(lots_of(&client, account_id, asset_id, Some(api::Consistency { level: after })).await?),
                    false => lots.push(api::Lot { account_id, asset_id, quantity, ..Default::default() }),
                }
            }
        }
        let api::ListStockResponse { next_page_token, position, .. } = stock;
        Ok(api::ListLotsResponse { lots, next_page_token, position, terms: None })
    };
    let unit = |lot: &api::Lot| Some(&items.get(&lot.asset_id)?.details.as_ref()?.units.as_ref()?.stock_unit);
    let show = async |context: &mut Context, response: &api::ListLotsResponse| {
        let rows = context.with_assets(&response.lots, |lot| lot.asset_id).await?;
        let table = Table::of(&rows)
            .text("item", |(_, item)| &item.code)
            .number("location", |(lot, _)| lot.account_id)
            .text("lot", |(lot, _)| &lot.lot)
            .amount("quantity", |lot| lot.quantity)
            .text("expires", |(lot, _)| lot.expires_day.map(dates::format))
            .text("quarantined", |(lot, _)| lot.quarantined)
            .text("unit", |(lot, _)| unit(lot))
            .names_of("location", "location name");
        context.print(table).await
    };
    context.list_as::<api::ListLotsRequest, _>(request, &args.list.page, to_lots, show).await
}
