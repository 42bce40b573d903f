//! `ProductionService`: queries for master data, stock and its value, work orders, lot traces and recalls, plans,
//! requirements, costs, and the overall state of a plant.

mod components;
mod composition;
mod costs;
mod lot_pages;
mod makers;
mod mrp_request;
mod plans;
mod policies;
mod recall;
mod recoveries;
mod reference;
mod requirements;
mod schedule;
mod state;
mod stock;
mod trace;
mod units;
mod value;
mod work_orders;

pub use components::components;
pub use composition::{Content, OrderHistory, ProductFilter, Source, is_exhausted};
pub use makers::possible_makers;
pub(super) use value::{ReplayCache, total_at};

use crate::convert::production_state::TooLarge;
use crate::errors::ApiError;
use counterfoil_core::Ledger;
use counterfoil_core::production::records::Plant;
use counterfoil_core::types::{AssetId, PlantId};

/// Returns the plant, or a `NOT_FOUND` error.
fn known_plant(ledger: &Ledger, id: PlantId) -> Result<&Plant, ApiError> {
    ledger.plant(id).ok_or_else(|| ApiError::NotFound { what: "plant", key: id.to_string() })
}

/// Returns an asset's display name: its code, or its id if the asset does not exist.
pub fn name_of(ledger: &Ledger, asset: AssetId) -> String {
    ledger.asset(asset).map_or_else(|| asset.to_string(), |asset| asset.code.to_string())
}

/// Returns the error for an item's quantity or cost that overflows a response field.
fn too_large(ledger: &Ledger, TooLarge(item): TooLarge) -> ApiError {
    ApiError::Incalculable(format!("a quantity or cost of item {} does not fit in 63 bits", name_of(ledger, item)))
}

/// Checks that an asset is defined as an item.
fn known_item(ledger: &Ledger, asset: AssetId) -> Result<(), ApiError> {
    let missing = || ApiError::NotFound { what: "item", key: name_of(ledger, asset) };
    ledger.item(asset).map(drop).ok_or_else(missing)
}
