//! Material requirements and available-to-promise quantities. For requirements, the state is copied in one read and the
//! calculation runs off the apply thread, so only the copy delays trading. A promise is computed within the read.

use super::mrp_request::{MrpRequest, answer, mrp_request};
use super::plans::known_plan;
use super::{known_item, known_plant, name_of};
use crate::auth::authenticate::Caller;
use crate::errors::ApiError;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::production::mrp::PlanError;
use counterfoil_core::production::{RequirementsError, RequirementsInput};
use counterfoil_core::types::{Day, PlanId, PlantId};
use counterfoil_machine as machine;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_promise(
        &self,
        req: pb::GetPromiseRequest,
    ) -> Result<pb::GetPromiseResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let item = request::asset_id(req.item_id, "item_id")?;
        let promise = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            known_item(ledger, item)?;
            ledger.promised(plant, item, Day(req.planning_day)).map_err(|error| api_error(ledger, &error))
        };
        let state_read = self.reads.inspect(consistency, promise).await?;
        let promised =
            state_read.value?.into_iter().map(|it| pb::Promised { from_day: it.from.0, quantity: it.quantity.0 });
        Ok(pb::GetPromiseResponse { promised: promised.collect(), position: Some(state_read.position) })
    }

    pub(in crate::query) async fn get_requirements(
        &self,
        wire: pb::GetRequirementsRequest,
        caller: Caller,
    ) -> Result<pb::GetRequirementsResponse, ApiError> {
        let consistency = request::consistency(wire.consistency.as_ref())?;
        let mrp_request = mrp_request(&wire)?;
        // Acquire the permit before copying the state, so that a waiting request does not hold a copy in memory.
        let permit = self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?;
        let view = mrp_request.view.clone();
        let state_read =
            self.reads.inspect(consistency, move |ledger| requirements_input(ledger, &mrp_request, &caller)).await?;
        let (plant, input) = state_read.value?;
        let calculated = machine::blocking(move || {
            let _permit = permit;
            input.calculate().map(|found| answer(&found, plant, &view))
        });
        match calculated.await.map_err(|_| ApiError::ShuttingDown)? {
            Ok(response) => Ok(pb::GetRequirementsResponse { position: Some(state_read.position), ..response }),
            // The error message needs item names from the ledger.
            Err(error) => {
                Err(self.reads.inspect(Consistency::Stale, move |ledger| api_error(ledger, &error)).await?.value)
            }
        }
    }
}

fn requirements_input(
    ledger: &Ledger,
    mrp_request: &MrpRequest,
    caller: &Caller,
) -> Result<(PlantId, RequirementsInput), ApiError> {
    // Check the draft's plant before the calculation, whose errors would reveal that plant's data.
    let plant_of = |draft: PlanId| match known_plan(ledger, draft)?.plant {
        plant if caller.reads_plant(plant) => Ok(plant),
        _ => Err(ApiError::NotFound { what: "plan", key: draft.to_string() }),
    };
    let of_draft = mrp_request.draft().map(plant_of).transpose()?;
    let plant = mrp_request.plant.or(of_draft).unwrap_or(PlantId(0));
    known_plant(ledger, plant)?;
    let input = ledger.plant_requirements_input(&mrp_request.mrp_query(plant), &mrp_request.view.items);
    Ok((plant, input.map_err(|error| api_error(ledger, &error))?))
}

fn api_error(ledger: &Ledger, error: &RequirementsError) -> ApiError {
    let name = |item| name_of(ledger, item);
    match error {
        RequirementsError::Plan(PlanError::UnknownItem(item)) => ApiError::NotFound { what: "item", key: name(*item) },
        error => ApiError::Incalculable(error.describe(&name)),
    }
}
