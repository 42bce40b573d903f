//! Product cost roll-up. The product's structure is copied in one read of the state, and rolled up off the apply
//! thread.

use super::name_of;
use crate::errors::ApiError;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::production::{CostInput, RollUpError, RolledUpCost};
use counterfoil_core::rejection::Rejection;
use counterfoil_core::types::{AssetId, Day};
use counterfoil_machine as machine;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn roll_up_cost(
        &self,
        req: pb::RollUpCostRequest,
    ) -> Result<pb::RollUpCostResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let product = request::asset_id(req.product_id, "product_id")?;
        let day = Day(req.on_day);
        let permit = self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?;
        let collect_input = move |ledger: &Ledger| -> Result<(AssetId, CostInput), ApiError> {
            let currency = ledger.item(product).map_or(AssetId(0), |item| item.currency);
            let input = ledger.cost_input(product, day);
            Ok((currency, input.map_err(|error| self::api_error(ledger, product, &error))?))
        };
        let state_read = self.reads.inspect(consistency, collect_input).await?;
        let (currency, input) = state_read.value?;
        let calculated = machine::blocking(move || {
            let _permit = permit;
            input.calculate()
        });
        let costs = match calculated.await.map_err(|_| ApiError::ShuttingDown)? {
            Ok(costs) => costs,
            // The error message needs item names from the ledger.
            Err(error) => {
                let describe = move |ledger: &Ledger| api_error(ledger, product, &error);
                return Err(self.reads.inspect(Consistency::Stale, describe).await?.value);
            }
        };
        let costs = costs.iter().map(cost).collect();
        Ok(pb::RollUpCostResponse { costs, currency_asset_id: currency.0, position: Some(state_read.position) })
    }
}

fn cost(cost: &RolledUpCost) -> pb::RolledUpCost {
    pb::RolledUpCost {
        asset_id: cost.item.0,
        level: cost.level,
        lot: cost.lot.0,
        materials: cost.materials.0,
        operations: cost.operations.0,
        total: cost.total.0,
    }
}

fn api_error(ledger: &Ledger, product: AssetId, error: &RollUpError) -> ApiError {
    let name = |item| name_of(ledger, item);
    match error {
        RollUpError::Rejected(Rejection::UnknownItem) => ApiError::NotFound { what: "item", key: name(product) },
        error => ApiError::Incalculable(error.describe(&name)),
    }
}
