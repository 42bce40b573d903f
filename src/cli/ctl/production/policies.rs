//! `ctl inventory keep`, `policies` and `replenish`: stock policies and the replenishment that they require.

use crate::cli::ctl::base::{Account, CliError, Context, Key, ListArgs, cleared};
use crate::cli::table::{Table, nonzero};
use crate::client::{api, notation};

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Set an item's stock policy for a plant or a location: its stock levels and replenishment source. An omitted
    /// option keeps its value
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
    #[arg(long)]
    safety_stock: Option<String>,
    /// Replenish when available plus on-order stock is at or below this level; with 0, replenish only when stock falls
    /// below the safety stock
    #[arg(long, visible_alias = "minimum")]
    reorder_point: Option<String>,
    /// Replenish up to this level; 0 replenishes only the quantity needed
    #[arg(long)]
    maximum: Option<String>,
    /// Account of the location to replenish from. The source must be in the same plant if --location is given, and in
    /// another plant otherwise
    #[arg(long, value_name = "LOCATION")]
    from: Option<Account>,
    /// Lead time of a transfer between plants, in working days, such as 5d
    #[arg(value_name = "DURATION", value_parser = notation::working_days::<u32>)]
    #[arg(long, requires = "from", conflicts_with = "location")]
    lead_days: Option<u32>,
    /// Stop replenishing from another location
    #[arg(long, conflicts_with = "from")]
    no_source: bool,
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
    list: ListArgs,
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
    let quantity = async |option, text: &Option<String>| match text {
        Some(text) => context.quantity_or_zero(option, text, &item).await.map(Some),
        None => Ok(None),
    };
    let safety_stock = quantity("--safety-stock", &keep.safety_stock).await?;
    let reorder_point = quantity("--reorder-point", &keep.reorder_point).await?;
    let maximum = quantity("--maximum", &keep.maximum).await?;
    let policy = api::StockPolicy {
        safety_stock: safety_stock.unwrap_or(0),
        reorder_point: reorder_point.unwrap_or(0),
        maximum: maximum.unwrap_or(0),
        from_location_id: context.account_or_zero(keep.from.as_ref()).await?,
        lead_days: keep.lead_days.unwrap_or(0),
    };
    let location_id = context.account_or_zero(keep.location.as_ref()).await?;
    let clear = cleared(api::ClearedSettings {
        all: keep.remove,
        safety_stock: safety_stock == Some(0),
        reorder_point: reorder_point == Some(0),
        maximum: maximum == Some(0),
        from_location_id: keep.no_source,
        lead_days: keep.no_source || keep.lead_days == Some(0),
        ..Default::default()
    });
    let policy = (!keep.remove).then_some(policy);
    let set = api::SetStockPolicy { plant_id, item_id: item.asset_id, location_id, policy, clear };
    context.execute(keep.key, api::command::Body::SetStockPolicy(set)).await
}

async fn list(context: &mut Context, args: List, to_replenish: bool) -> Result<(), CliError> {
    let plant_id = context.names.plant(&args.plant).await?.plant_id;
    let consistency = args.list.consistency();
    let request =
        api::ListStockPoliciesRequest { plant_id, to_replenish, page: None, consistency, count_late_orders: false };
    context.list(request, &args.list.page, print).await
}

async fn print(context: &mut Context, policies: &[api::KeptStock]) -> Result<(), CliError> {
    let policy = |kept: &api::KeptStock| kept.policy.unwrap_or_default();
    let rows = context.with_assets(policies, |kept| kept.item_id).await?;
    let table = Table::of(&rows)
        .text("item", |(_, item)| &item.code)
        .text("location", |(kept, _)| nonzero(kept.location_id).map_or("all".to_owned(), |id| id.to_string()))
        .amount_or_blank("safety stock", |kept| policy(kept).safety_stock)
        .amount_or_blank("reorder at", |kept| policy(kept).reorder_point)
        .amount_or_blank("maximum", |kept| policy(kept).maximum)
        .amount("available", |kept| kept.available)
        .amount("on order", |kept| kept.on_order)
        .amount_or_blank("wanted", |kept| kept.to_replenish)
        .text("from", |(kept, _)| nonzero(policy(kept).from_location_id))
        .names_of("location", "location name")
        .names_of("from", "from name");
    if policies.iter().all(|kept| kept.late_on_order == 0) {
        return context.print(table).await;
    }
    context.print(table.amount_or_blank("arrives too late", |kept| kept.late_on_order)).await
}
