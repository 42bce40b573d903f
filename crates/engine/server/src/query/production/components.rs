//! The components that a quantity of a product contains.

use std::collections::BTreeMap;

use super::name_of;
use crate::errors::ApiError;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::types::{AssetId, Day};
use counterfoil_proto::convert::request;
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_components(
        &self,
        req: pb::GetComponentsRequest,
    ) -> Result<pb::GetComponentsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let product = request::asset_id(req.product_id, "product_id")?;
        let expand = move |ledger: &Ledger| components(ledger, product, req.quantity, Day(req.on_day));
        let state_read = self.reads.inspect(consistency, expand).await?;
        Ok(pb::GetComponentsResponse { components: state_read.value?, position: Some(state_read.position) })
    }
}

/// Expands a product by one level, and through any phantom items. Quantities are rounded down.
pub fn components(ledger: &Ledger, product: AssetId, quantity: u64, day: Day) -> Result<Vec<pb::Material>, ApiError> {
    let mut parts: BTreeMap<AssetId, u64> = BTreeMap::new();
    // Breadth first, so that a phantom used by several lines of a level is expanded only once.
    let mut level = BTreeMap::from([(product, quantity)]);
    while !level.is_empty() {
        for (product, quantity) in std::mem::take(&mut level) {
            let missing = || ApiError::NotFound { what: "bill of materials", key: name_of(ledger, product) };
            let view = ledger.bom_on(product, day).ok_or_else(missing)?;
            for line in view.lines.iter().filter(|line| !line.optional) {
                let is_phantom = ledger.item(line.component).is_some_and(|item| item.phantom);
                let sum = if is_phantom { &mut level } else { &mut parts }.entry(line.component).or_default();
                let more = u128::from(line.quantity.0) * u128::from(quantity) / u128::from(view.bom.output.0);
                *sum = u64::try_from(more + u128::from(*sum)).map_err(|_| {
                    ApiError::Incalculable(format!("the quantity of {} is too large", name_of(ledger, line.component)))
                })?;
            }
        }
    }
    parts.retain(|_, quantity| *quantity > 0);
    Ok(parts
        .into_iter()
        .map(|(part, quantity)| pb::Material { component_id: part.0, quantity, lot: String::new() })
        .collect())
}
