//! `ctl inventory keep`, `policies` and `replenish`: stock policies and the replenishment that they require.

use super::account_names::Account;
use super::pages::PageArgs;
use super::{ConsistencyArgs, Context, Key};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::api;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Set an item's stock policy for a plant or a location: its stock levels and replenishment source. This replaces
    /// the whole previous policy
    Keep(Keep),
    /// List the stock policies of a plant and its locations
    Policies(List),
    /// List the items that must be moved or ordered now to satisfy the stock policies
    Replenish(List),
}

#[derive(Debug, clap::Args)]
pub struct Keep {
    /// Plant name or id
    plant: String,
    /// Item code or id
    #[arg(long)]
    item: String,
    /// Account of the location that the policy applies to [default: the whole plant]
    #[arg(long)]
    location: Option<Account>,
    /// Safety stock: the quantity that planning keeps in stock in addition to what demand requires
    #[arg(long, default_value = "0")]
    safety_stock: String,
    /// Replenish when available plus on-order stock is at or below this level; with 0, replenish only when stock falls
    /// below the safety stock
    #[arg(long, visible_alias = "minimum", default_value = "0")]
    reorder_point: String,
    /// Replenish up to this level; 0 replenishes only the quantity needed
    #[arg(long, default_value = "0")]
    maximum: String,
    /// Account of the location to replenish from. The source must be in the same plant if --location is given, and in
    /// another plant otherwise
    #[arg(long, value_name = "LOCATION")]
    from: Option<Account>,
    /// Lead time of a transfer between plants, in working days
    #[arg(long, default_value_t = 0, requires = "from", conflicts_with = "location")]
    lead_days: u32,
    /// Remove the policy
    #[arg(long, conflicts_with_all = ["safety_stock", "reorder_point", "maximum", "from"])]
    remove: bool,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct List {
    /// Plant name or id
    plant: String,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Keep(keep) => set(context, keep).await,
        Verb::Policies(args) => list(context, args, false).await,
        Verb::Replenish(args) => list(context, args, true).await,
    }
}

async fn set(context: &mut Context, keep: Keep) -> Result<(), CliError> {
    let plant_id = context.names.plant(&keep.plant).await?.plant_id;
    let item = context.names.item_asset(&keep.item).await?;
    let policy = api::StockPolicy {
        safety_stock: context.quantity_or_zero("--safety-stock", &keep.safety_stock, &item).await?,
        reorder_point: context.quantity_or_zero("--reorder-point", &keep.reorder_point, &item).await?,
        maximum: context.quantity_or_zero("--maximum", &keep.maximum, &item).await?,
        from_location_id: context.account_or_zero(keep.from.as_ref()).await?,
        lead_days: keep.lead_days,
    };
    let (item_id, location_id, policy) =
        (item.asset_id, context.account_or_zero(keep.location.as_ref()).await?, (!keep.remove).then_some(policy));
    let set = api::SetStockPolicy { plant_id, item_id, location_id, policy };
    context.execute(keep.key, api::command::Body::SetStockPolicy(set)).await
}

async fn list(context: &mut Context, args: List, to_replenish: bool) -> Result<(), CliError> {
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let (client, consistency) = (context.client.clone(), args.fresh.consistency());
    let fetch = async |page| {
        client
            .list_stock_policies(api::ListStockPoliciesRequest {
                plant_id,
                to_replenish,
                page: Some(page),
                consistency,
            })
            .await
    };
    context.print_pages(&args.page, fetch, async |context, response| print(context, &response.policies).await).await
}

async fn print(context: &mut Context, policies: &[api::KeptStock]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for kept in policies {
        let item = context.names.asset_by_id(kept.item_id).await?;
        let policy = kept.policy.unwrap_or_default();
        let some = |number: u64| if number == 0 { String::new() } else { amount(number, item.scale) };
        let location = |id: u64, or: &str| if id == 0 { or.to_owned() } else { id.to_string() };
        let mut row = vec![item.code.clone(), location(kept.location_id, "all")];
        row.extend([policy.safety_stock, policy.reorder_point, policy.maximum].map(some));
        row.extend([kept.available, kept.on_order].map(|number| amount(number, item.scale)));
        row.extend([some(kept.to_replenish), location(policy.from_location_id, "")]);
        rows.push(row);
    }
    let numbers = ["safety stock", "reorder at", "maximum", "available", "on order", "wanted"].map(Column::Number);
    let columns = [&[Column::Text("item"), Column::Text("location")][..], &numbers, &[Column::Text("from")]].concat();
    context.print_with_names(&columns, rows, &[("location", "location name"), ("from", "from name")]).await
}
