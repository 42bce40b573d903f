//! `ctl inventory keep`, `policies` and `replenish`: how much plants and locations keep, and what that takes now.

use super::pages::PageArgs;
use super::{Context, Fresh, Key};
use crate::cli::CliError;
use crate::cli::table::{Column, amount};
use crate::client::api;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Say how much a plant or one of its locations keeps of an item, and where it gets more
    Keep(Keep),
    /// List what a plant and its locations keep
    Policies(List),
    /// List what has to be moved or ordered now, so that they have it
    Replenish(List),
}

#[derive(Debug, clap::Args)]
pub struct Keep {
    /// Name or id
    plant: String,
    /// Code or id
    #[arg(long)]
    item: String,
    /// For this location [default: the plant as a whole]
    #[arg(long)]
    location: Option<u64>,
    /// Stock that plans leave untouched
    #[arg(long, default_value = "0")]
    safety_stock: String,
    /// At or below this it is to be replenished; 0 is never
    #[arg(long, visible_alias = "minimum", default_value = "0")]
    reorder_point: String,
    /// What is replenished is filled up to this; 0 is no more than is needed
    #[arg(long, default_value = "0")]
    maximum: String,
    /// More is transferred from this location: for a plant one of another plant, for a location one of its own
    #[arg(long, value_name = "LOCATION")]
    from: Option<u64>,
    /// Working days of a transfer between plants
    #[arg(long, default_value_t = 0, requires = "from", conflicts_with = "location")]
    lead_days: u32,
    /// Take the policy away
    #[arg(long, conflicts_with_all = ["safety_stock", "reorder_point", "maximum", "from"])]
    remove: bool,
    #[command(flatten)]
    key: Key,
}

#[derive(Debug, clap::Args)]
pub struct List {
    /// Name or id
    plant: String,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    fresh: Fresh,
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Keep(keep) => set(context, keep).await,
        Verb::Policies(asked) => list(context, asked, false).await,
        Verb::Replenish(asked) => list(context, asked, true).await,
    }
}

async fn set(context: &mut Context, keep: Keep) -> Result<(), CliError> {
    let plant_id = context.names.plant(&keep.plant).await?.plant_id;
    let item = context.names.asset(&keep.item).await?;
    let policy = api::StockPolicy {
        safety_stock: context.quantity_or_zero("--safety-stock", &keep.safety_stock, &item).await?,
        reorder_point: context.quantity_or_zero("--reorder-point", &keep.reorder_point, &item).await?,
        maximum: context.quantity_or_zero("--maximum", &keep.maximum, &item).await?,
        from_location_id: keep.from.unwrap_or_default(),
        lead_days: keep.lead_days,
    };
    let (item_id, location_id, policy) =
        (item.asset_id, keep.location.unwrap_or_default(), (!keep.remove).then_some(policy));
    let set = api::SetStockPolicy { plant_id, item_id, location_id, policy };
    context.execute(keep.key, api::command::Body::SetStockPolicy(set)).await
}

async fn list(context: &mut Context, asked: List, to_replenish: bool) -> Result<(), CliError> {
    let plant_id = context.names.plant(&asked.plant).await?.plant_id;
    let (client, consistency) = (context.client.clone(), asked.fresh.consistency());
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
    context.print_pages(&asked.page, fetch, async |context, answer| print(context, &answer.policies).await).await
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
    context.print_table(&columns, rows)
}
