//! `ctl asset`: creates and shows assets.

use crate::cli::ctl::base::values::new_id;
use crate::cli::ctl::base::words::{self, AssetKind};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, Key, ListArgs};
use crate::cli::table::Table;
use crate::client::api;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Create an asset
    Create {
        /// Id of the new asset: any unused number above 0 [default: assigned by the ledger]
        #[arg(long)]
        asset_id: Option<u32>,
        /// Unique asset code, such as USD or BOLT-M6: 1 to 24 ASCII characters without spaces
        #[arg(long)]
        code: String,
        /// Number of decimal places (0 to 12), such as 2 for a currency with cents; cannot be changed later. A
        /// currency requires it, unless ISO 4217 gives it no decimal places, like JPY [default for other kinds: 0]
        #[arg(long, value_name = "COUNT", default_value_t = 0, hide_default_value = true)]
        scale: u32,
        /// Kind of asset
        #[arg(long, ignore_case = true, value_enum)]
        kind: AssetKind,
        #[command(flatten)]
        key: Key,
    },
    /// Show an asset
    Get {
        /// Asset code or id
        asset: String,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List assets
    List(ListArgs),
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Create { asset_id, code, scale, kind, key } => {
            let asset = api::CreateAsset { asset_id: new_id("--asset-id", asset_id)?, code, scale, kind: kind.into() };
            context.execute(key, api::command::Body::CreateAsset(asset)).await
        }
        Verb::Get { asset, fresh } => {
            let response = context.names.get_asset(&asset, fresh.consistency()).await?;
            if context.printed_json(&response)? {
                Ok(())
            } else {
                print_assets(context, response.asset.as_slice()).await
            }
        }
        Verb::List(list) => {
            let request = api::ListAssetsRequest { page: None, consistency: list.consistency() };
            context.list(request, &list.page, print_assets).await
        }
    }
}

async fn print_assets(context: &mut Context, assets: &[api::Asset]) -> Result<(), CliError> {
    let table = Table::of(assets)
        .number("id", |asset| asset.asset_id)
        .text("code", |asset| &asset.code)
        .number("scale", |asset| asset.scale)
        .text("kind", |asset| words::asset_kind(asset.kind));
    context.print(table).await
}
