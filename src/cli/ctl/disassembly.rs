//! `ctl inventory disassemble`: takes products apart and returns their components to stock.

use super::inventory::Goods;
use super::production::material;
use super::{Context, Key};
use crate::cli::CliError;
use crate::client::bom::{self, BomError};
use crate::client::{api, dates};

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("parts").required(true))]
pub struct Disassemble {
    #[command(flatten)]
    goods: Goods,
    /// Lot of the products; it may be expired or quarantined
    #[arg(long, default_value = "", hide_default_value = true)]
    lot: String,
    /// Recover all components of the bill of materials in effect on this date, excluding losses, setup quantities and
    /// optional lines
    #[arg(long, group = "parts", value_parser = dates::parse, value_name = "DATE")]
    as_made_on: Option<i32>,
    /// A recovered component, such as WHEEL=4 or GLUE=0.5,lot=G-9 (repeatable)
    #[arg(long, group = "parts", value_name = "ITEM=QUANTITY[,lot=LOT]")]
    recovered: Vec<String>,
    #[command(flatten)]
    key: Key,
}

pub async fn run(context: &mut Context, args: Disassemble) -> Result<(), CliError> {
    let (location_id, component_id, quantity) = args.goods.read(context).await?;
    let mut recovered = match args.as_made_on {
        Some(day) => {
            bom::components(&context.client, component_id, quantity, day).await.map_err(|error| match error {
                BomError::Client(error) => CliError::Client(error),
                error => CliError::Usage { option: "--quantity", reason: error.to_string() },
            })?
        }
        None => Vec::new(),
    };
    for text in &args.recovered {
        recovered.push(material(context, "--recovered", text).await?);
    }
    let product = Some(api::Material { component_id, quantity, lot: args.lot });
    context
        .execute(args.key, api::command::Body::Disassemble(api::Disassemble { location_id, product, recovered }))
        .await
}
