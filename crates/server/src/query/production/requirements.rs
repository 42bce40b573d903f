//! Material requirements. The state is copied in one read and the calculation runs off the apply thread, so planning
//! never delays trading.

use super::asked::{Asked, answer, asked};
use super::plans::known_plan;
use super::{known_item, known_plant, name_of};
use crate::errors::Refusal;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::production::mrp::PlanError;
use counterfoil_core::production::{Inquiry, Question, RequirementsError};
use counterfoil_core::types::{Day, PlantId};
use counterfoil_machine as machine;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_promise(
        &self,
        asked: pb::GetPromiseRequest,
    ) -> Result<pb::GetPromiseResponse, Refusal> {
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let plant = request::plant_id(asked.plant_id)?;
        let item = request::asset_id(asked.item_id, "item_id")?;
        let question = Question::new(plant, Day(asked.planning_day));
        let promise = move |ledger: &Ledger| -> Result<_, Refusal> {
            known_plant(ledger, plant)?;
            known_item(ledger, item)?;
            let inquiry = ledger.inquire(&question).map_err(|error| refusal(ledger, &error))?;
            Ok(inquiry.promised(item))
        };
        let seen = self.reads.look(consistency, promise).await?;
        let promised = seen.value?.into_iter().map(|it| pb::Promised { from_day: it.from.0, quantity: it.quantity.0 });
        Ok(pb::GetPromiseResponse { promised: promised.collect(), position: Some(seen.position) })
    }

    pub(in crate::query) async fn get_requirements(
        &self,
        wire: pb::GetRequirementsRequest,
    ) -> Result<pb::GetRequirementsResponse, Refusal> {
        let consistency = request::consistency(wire.consistency.as_ref())?;
        let asked = asked(&wire)?;
        // Acquire the permit first, so that no copy of the state occupies memory while it waits.
        let place = self.calculations.clone().acquire_owned().await.map_err(|_| Refusal::ShuttingDown)?;
        let view = asked.view.clone();
        let seen = self.reads.look(consistency, move |ledger| inquire(ledger, &asked)).await?;
        let (plant, inquiry) = seen.value?;
        let calculated = machine::blocking(move || {
            let _place = place;
            inquiry.calculate().map(|found| answer(&found, plant, &view))
        });
        match calculated.await.map_err(|_| Refusal::ShuttingDown)? {
            Ok(answer) => Ok(pb::GetRequirementsResponse { position: Some(seen.position), ..answer }),
            // The error message needs item names from the ledger.
            Err(error) => Err(self.reads.look(Consistency::Stale, move |ledger| refusal(ledger, &error)).await?.value),
        }
    }
}

fn inquire(ledger: &Ledger, asked: &Asked) -> Result<(PlantId, Inquiry), Refusal> {
    let of_draft = asked.draft().map(|draft| known_plan(ledger, draft)).transpose()?.map(|plan| plan.plant);
    let plant = asked.plant.or(of_draft).unwrap_or(PlantId(0));
    known_plant(ledger, plant)?;
    Ok((plant, ledger.inquire(&asked.question(plant)).map_err(|error| refusal(ledger, &error))?))
}

fn refusal(ledger: &Ledger, error: &RequirementsError) -> Refusal {
    let name = |item| name_of(ledger, item);
    match error {
        RequirementsError::Plan(PlanError::UnknownItem(item)) => Refusal::NotFound { what: "item", key: name(*item) },
        error => Refusal::Incalculable(error.told(&name)),
    }
}
