//! The stock listings of `ctl inventory`: by item, by location and by lot.

use std::collections::BTreeMap;

use super::account_names::Account;
use super::pages::PageArgs;
use super::{ConsistencyArgs, Context, lots, words};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::stock::lots_of;
use crate::client::{Client, ClientError, api, dates};
use api::list_lots_request::Of;

/// The number of entries per page of a list that is read completely: the maximum that the API allows.
const PAGE_SIZE: u32 = 1_000;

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
    page: PageArgs,
    #[command(flatten)]
    fresh: ConsistencyArgs,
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
    page: PageArgs,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

/// Builds the request for a plant's stock, without a page.
async fn stock_request(context: &mut Context, args: &OnHand) -> Result<api::ListStockRequest, CliError> {
    let location_id = context.account(&args.location).await?;
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let asset_id = match &args.asset {
        Some(asset) => context.names.item_asset(asset).await?.asset_id,
        None => 0,
    };
    Ok(api::ListStockRequest { plant_id, asset_id, location_id, page: None, consistency: args.fresh.consistency() })
}

pub async fn on_hand(context: &mut Context, args: OnHand) -> Result<(), CliError> {
    let (client, request) = (context.client.clone(), stock_request(context, &args).await?);
    let fetch = async |page| client.list_stock(api::ListStockRequest { page: Some(page), ..request }).await;
    context.print_merged_pages(&args.page, fetch, async |context, it| print_stock(context, &it.stock).await).await
}

/// Prints each item's total stock, followed by its stock at each location. Most plants have no blocked stock, so that
/// column appears only when needed.
pub async fn print_stock(context: &mut Context, stock: &[api::StockLevel]) -> Result<(), CliError> {
    let with_blocked = stock.iter().any(|level| level.blocked != 0);
    let mut rows = Vec::new();
    for level in stock {
        let asset = context.names.asset_by_id(level.asset_id).await?;
        let number = |number: i64| amount(number, asset.scale);
        let several = level.locations.len() > 1;
        let location = match &level.locations[..] {
            [only] => only.location_id.to_string(),
            _ => "all".to_owned(),
        };
        let blocked = |blocked: i64| with_blocked.then_some(blocked);
        let mut row = vec![asset.code.clone(), location];
        row.extend([level.on_hand, level.reserved].into_iter().chain(blocked(level.blocked)).map(number));
        row.extend([level.available, level.on_order].map(number));
        rows.push(row);
        for at in level.locations.iter().filter(|_| several) {
            let mut row = vec![String::new(), at.location_id.to_string()];
            let numbers = [at.on_hand, at.reserved].into_iter().chain(blocked(at.blocked)).chain([at.available]);
            row.extend(numbers.map(number));
            rows.push(row);
        }
    }
    let mut columns = vec![Column::Text("item"), Column::Text("location")];
    let headings = ["on hand", "reserved"].into_iter().chain(with_blocked.then_some("blocked"));
    columns.extend(headings.chain(["available", "on order"]).map(Column::Number));
    context.print_with_names(&columns, rows, &[("location", "location name")]).await
}

/// Prints the items that are at or below their reorder point.
pub async fn print_low(context: &mut Context, stock: &[api::StockLevel]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for level in stock {
        let asset = context.names.asset_by_id(level.asset_id).await?;
        let number = |number: i128| amount(number, asset.scale);
        rows.push(vec![
            asset.code.clone(),
            number(level.available.into()),
            number(level.on_order.into()),
            number(level.reorder_point.into()),
            number(level.safety_stock.into()),
            // An older node does not report this quantity.
            if level.to_replenish == 0 { String::new() } else { number(level.to_replenish.into()) },
        ]);
    }
    let columns = [
        Column::Text("item"),
        Column::Number("available"),
        Column::Number("on order"),
        Column::Number("reorder at"),
        Column::Number("safety stock"),
        Column::Number("wanted"),
    ];
    context.print_table(&columns, rows)
}

pub async fn list_lots(context: &mut Context, args: Lots) -> Result<(), CliError> {
    let Lots { asset, location, lot, plant, page, fresh } = args;
    if let Some(plant) = plant {
        let location = location.unwrap_or(Account::Number(0));
        return lots_of_plant(context, OnHand { plant, asset, location, page, fresh }).await;
    }
    let location = context.optional_account(location.as_ref()).await?;
    let asset = context.names.item_asset(&asset.unwrap_or_default()).await?;
    let of = Some(location.map_or(Of::Lot(lot.unwrap_or_default()), Of::AccountId));
    let (client, consistency, asset_id) = (context.client.clone(), fresh.consistency(), asset.asset_id);
    let fetch = async |page| {
        let page = Some(page);
        client.list_lots(api::ListLotsRequest { asset_id, of: of.clone(), page, consistency }).await
    };
    let columns = [
        Column::Text("lot"),
        Column::Number("account"),
        Column::Number("quantity"),
        Column::Number("since event"),
        Column::Text("state"),
        Column::Text("item"),
    ];
    let show = async |context: &mut Context, response: &api::ListLotsResponse| {
        let state = |lot: &api::Lot| lots::state(lot.expires_day, lot.expired, lot.quarantined);
        let rows = response.lots.iter().map(|lot| {
            let (quantity, since) = (amount(lot.quantity, asset.scale), lot.since_sequence.to_string());
            vec![lot.lot.clone(), lot.account_id.to_string(), quantity, since, state(lot), asset.code.clone()]
        });
        let accounts = [("account", "account name")];
        if context.is_for_spreadsheet() {
            return context.print_with_names_before(&columns, rows.collect(), &accounts, 1).await;
        }
        // Most lots have no expiry date or quarantine, so a table has the column only when needed.
        let is_any = response.lots.iter().any(|lot| !state(lot).is_empty());
        context.print_with_names(&columns[..4 + usize::from(is_any)], rows.collect(), &accounts).await
    };
    context.print_pages(&page, fetch, show).await
}

/// Prints one row for each item, location and lot of a plant. An item that is not lot-tracked has an empty lot.
async fn lots_of_plant(context: &mut Context, args: OnHand) -> Result<(), CliError> {
    let (client, request) = (context.client.clone(), stock_request(context, &args).await?);
    let items = match request.asset_id {
        0 => all_items(&client, request.consistency).await?,
        id => BTreeMap::from([(id, context.names.item(id).await?)]),
    };
    let fetch = async |page| {
        let stock = client.list_stock(api::ListStockRequest { page: Some(page), ..request }).await?;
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
    let columns = [
        Column::Text("item"),
        Column::Number("location"),
        Column::Text("lot"),
        Column::Number("quantity"),
        Column::Text("expires"),
        Column::Text("quarantined"),
        Column::Text("unit"),
    ];
    let show = async |context: &mut Context, response: &api::ListLotsResponse| {
        let mut rows = Vec::new();
        for lot in &response.lots {
            let asset = context.names.asset_by_id(lot.asset_id).await?;
            let units = items.get(&lot.asset_id).and_then(|item| item.details.as_ref()?.units.as_ref());
            rows.push(vec![
                asset.code,
                lot.account_id.to_string(),
                lot.lot.clone(),
                amount(lot.quantity, asset.scale),
                lot.expires_day.map(dates::format).unwrap_or_default(),
                words::yes(lot.quarantined),
                units.map(|units| units.stock_unit.clone()).unwrap_or_default(),
            ]);
        }
        context.print_with_names(&columns, rows, &[("location", "location name")]).await
    };
    context.print_pages(&args.page, fetch, show).await
}

async fn all_items(
    client: &Client,
    consistency: Option<api::Consistency>,
) -> Result<BTreeMap<u32, api::Item>, ClientError> {
    let (mut items, mut token) = (BTreeMap::new(), String::new());
    loop {
        let page = Some(api::Page { size: PAGE_SIZE, token, descending: false });
        let response = client.list_items(api::ListItemsRequest { page, consistency }).await?;
        items.extend(response.items.into_iter().map(|item| (item.asset_id, item)));
        token = response.next_page_token;
        if token.is_empty() {
            return Ok(items);
        }
    }
}
