//! Converts a quantity in any of an item's units to the asset's smallest unit.

use super::known_item;
use crate::errors::ApiError;
use crate::query::Queries;
use counterfoil_core::production::UnitError;
use counterfoil_core::{Ledger, decimal};
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn convert_quantity(
        &self,
        req: pb::ConvertQuantityRequest,
    ) -> Result<pb::ConvertQuantityResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let item = request::asset_id(req.item_id, "item_id")?;
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_item(ledger, item)?;
            let asset = *ledger.asset(item).expect("an item is an asset");
            Ok((asset, ledger.item_details(item).map(|details| details.units.clone()).unwrap_or_default()))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (asset, units) = state_read.value?;
        let unit = if req.unit.is_empty() { units.stock.as_str() } else { &req.unit };
        let quantity = units.quantity(&req.number, unit, asset.scale).map_err(|error| match error {
            UnitError::Number(error) => Invalid::new("number", Reason::Malformed, format!("is invalid: {error}")),
            UnitError::Unknown => {
                Invalid::new("unit", Reason::UnknownValue, format!("is not a unit of {}", asset.code))
            }
            UnitError::Inexact => {
                let smallest = decimal::format(1, asset.scale);
                let message = format!("is not a multiple of {smallest}, the smallest quantity of {}", asset.code);
                Invalid::new("number", Reason::OutOfRange, message)
            }
        })?;
        Ok(pb::ConvertQuantityResponse { quantity: quantity.0, position: Some(state_read.position) })
    }
}
