//! The options that identify goods in stock.

use crate::cli::ctl::base::{Account, CliError, Context};

/// A quantity of an item at a location.
#[derive(Debug, clap::Args)]
pub struct Goods {
    #[command(flatten)]
    pub place: ItemLocation,
    /// Quantity in the item's stock unit, such as 12, or in another of its units, such as 3box or 250g
    #[arg(long)]
    pub quantity: String,
}

/// An item at a location.
#[derive(Debug, clap::Args)]
pub struct ItemLocation {
    /// Account of the location that holds the goods
    #[arg(long)]
    pub location: Account,
    /// Item code or id
    #[arg(long)]
    pub asset: String,
}

impl Goods {
    /// Returns the location id, the item id and the quantity.
    pub async fn read(&self, context: &mut Context) -> Result<(u64, u32, u64), CliError> {
        let asset = context.names.item_asset(&self.place.asset).await?;
        let location_id = context.account(&self.place.location).await?;
        Ok((location_id, asset.asset_id, context.quantity("--quantity", &self.quantity, &asset).await?))
    }
}
