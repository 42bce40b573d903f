//! `ctl production item define`: defines an item, or changes some of its planning parameters.

use crate::cli::ctl::base::values::{optional, parse};
use crate::cli::ctl::base::words::Source;
use crate::cli::ctl::base::{CliError, Context, Key};
use crate::cli::table::FINE_PLACES;
use crate::client::{api, items, notation};

#[derive(Debug, clap::Args)]
pub struct Define {
    /// Asset code or id
    #[arg(long)]
    asset: String,
    /// Whether the item is made or bought; required for a new item
    #[arg(long, ignore_case = true, value_enum)]
    source: Option<Source>,
    /// Lead time in working days. For a manufactured item, planning uses this value or the duration of the item's
    /// operations, whichever is longer [default: unchanged; 0 for a new item]
    #[arg(long, value_name = "DURATION", value_parser = notation::working_days::<u32>)]
    lead_days: Option<u32>,
    /// Standard cost of one unit in the item's currency, such as 2.50; it may have up to six more decimal places than
    /// the currency [default: unchanged; 0 for a new item]
    #[arg(long)]
    cost: Option<String>,
    /// Currency of the cost (code or id); required for a new item, and cannot be changed later
    #[arg(long)]
    currency: Option<String>,
    /// Order in fixed lots of this quantity instead of the exact requirement
    #[arg(long, conflicts_with_all = ["lot_minimum", "lot_multiple"])]
    lot_fixed: Option<String>,
    /// Minimum order quantity
    #[arg(long)]
    lot_minimum: Option<String>,
    /// Round order quantities up to a multiple of this quantity
    #[arg(long)]
    lot_multiple: Option<String>,
    /// Order the exact requirement: remove the fixed lot, the minimum and the multiple
    #[arg(long, conflicts_with_all = ["lot_fixed", "lot_minimum", "lot_multiple"])]
    lot_for_lot: bool,
    /// Safety stock: the quantity that planning keeps in stock in addition to what demand requires
    #[arg(long)]
    safety_stock: Option<String>,
    /// List the item in `inventory reorder` when available plus on-order stock is at or below this level; 0 means no
    /// reorder point
    #[arg(long)]
    reorder_point: Option<String>,
    /// Track the item by lot number. Allowed only for a new item whose asset no account has ever held; cannot be
    /// changed later
    #[arg(long)]
    lot_tracked: bool,
    /// Make it a phantom item: it is never stocked, and its components replace it in bills of materials
    #[arg(long)]
    phantom: bool,
    /// Make a phantom item an ordinary item again
    #[arg(long, conflicts_with = "phantom")]
    no_phantom: bool,
    #[command(flatten)]
    key: Key,
}

pub async fn define(context: &mut Context, args: Define) -> Result<(), CliError> {
    let asset = context.names.item_asset(&args.asset).await?;
    let currency_asset_id = match &args.currency {
        Some(currency) => context.names.asset(currency).await?.asset_id,
        None => items::find(&context.client, asset.asset_id).await?.map_or(0, |item| item.currency_asset_id),
    };
    let fixed = optional("--lot-fixed", args.lot_fixed.as_deref(), asset.scale)?.map(api::lot_rule::Rule::Fixed);
    let quantity = |option, text: Option<String>| text.map(|text| parse(option, &text, asset.scale)).transpose();
    let mut request = api::SaveItemRequest {
        asset_id: asset.asset_id,
        source: args.source.map_or(0, Into::into),
        currency_asset_id,
        lead_days: args.lead_days,
        lot_rule: (fixed.is_some() || args.lot_for_lot).then_some(api::LotRule { rule: fixed }),
        lot_minimum: optional("--lot-minimum", args.lot_minimum.as_deref(), asset.scale)?,
        lot_multiple: optional("--lot-multiple", args.lot_multiple.as_deref(), asset.scale)?,
        safety_stock: quantity("--safety-stock", args.safety_stock)?,
        reorder_point: quantity("--reorder-point", args.reorder_point)?,
        lot_tracked: args.lot_tracked.then_some(true),
        phantom: (args.phantom || args.no_phantom).then_some(args.phantom),
        ..Default::default()
    };
    let options = [("source", "--source"), ("currency_asset_id", "--currency")];
    if let Some(text) = &args.cost {
        if currency_asset_id == 0 {
            let reason = format!("is required, because {} is not an item yet", asset.code);
            return Err(CliError::usage("--currency", reason));
        }
        let scale = context.names.asset_by_id(currency_asset_id).await?.scale;
        request.standard_cost = parse("--cost", text, scale).ok();
        if request.standard_cost.is_none() {
            request.fine_cost = Some(parse("--cost", text, scale + FINE_PLACES)?);
        }
    }
    context.operate(&args.key, request, &options).await.map(drop)
}
