//! `ctl inventory disassemble`: takes products apart and returns their components to stock.

use super::goods::Goods;
use super::materials::materials;
use crate::cli::ctl::base::{CliError, Context, Key, warn};
use crate::client::{api, dates};

#[derive(Debug, clap::Args)]
pub struct Disassemble {
    #[command(flatten)]
    goods: Goods,
    /// Lot of the products; it may be expired or quarantined [default: the usable lots that expire first, then the
    /// oldest]
    #[arg(long, default_value = "", hide_default_value = true)]
    lot: String,
    /// Work order that made the products; required if several orders made them from different parts
    #[arg(long, value_name = "ID", value_parser = clap::value_parser!(u64).range(1..))]
    work_order: Option<u64>,
    /// If several work orders made the products, prefer those that used the bill of materials in effect on this date
    /// (YYYY-MM-DD). If no work order made them, recover the components of that bill of materials, without its losses,
    /// setup quantities and optional lines
    #[arg(long, value_parser = dates::parse, value_name = "DATE", conflicts_with = "recovered")]
    as_made_on: Option<i32>,
    /// Component to return to stock, such as WHEEL=4 or GLUE=0.5,lot=G-9 (repeatable) [default: all components that the
    /// products contain]
    #[arg(long, value_name = "ITEM=QUANTITY[,lot=LOT]")]
    recovered: Vec<String>,
    /// Lot to return a component to, if production used several lots of that component (repeatable)
    #[arg(long, value_name = "LOT")]
    part_lot: Vec<String>,
    /// Do not quarantine the parts recovered from an expired or quarantined product, and record this reason code
    #[arg(long, value_name = "REASON")]
    release: Option<String>,
    #[command(flatten)]
    key: Key,
}

const OPTIONS: &[(&str, &str)] = &[
    ("location_id", "--location"),
    ("product.lot", "--lot"),
    ("product.quantity", "--quantity"),
    ("recovered", "--recovered"),
    ("options.work_order_id", "--work-order"),
    ("options.as_made_on_day", "--as-made-on"),
    ("options.part_lots", "--part-lot"),
];

pub async fn run(context: &mut Context, args: Disassemble) -> Result<(), CliError> {
    let (location_id, component_id, quantity) = args.goods.read(context).await?;
    let request = api::DisassembleProductsRequest {
        location_id,
        product: Some(api::Material { component_id, quantity, lot: args.lot }),
        recovered: materials(context, "--recovered", &args.recovered).await?,
        options: Some(api::DisassemblyOptions {
            all_parts: args.recovered.is_empty(),
            work_order_id: args.work_order.unwrap_or(0),
            as_made_on_day: args.as_made_on,
            part_lots: args.part_lot,
        }),
        release_reason: args.release,
        ..Default::default()
    };
    let response = context.operate(&args.key, request, OPTIONS).await?;
    if response.search_truncated {
        warn(&"no recent work order made these products, so the bill of materials applies");
    }
    for (_, part) in context.with_assets(response.merged_item_ids, |id| *id).await? {
        warn(&format!("{}: production used several lots, so the parts were returned in a new lot", part.code));
    }
    Ok(())
}
