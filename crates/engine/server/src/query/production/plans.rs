//! Production plans and planned purchases.

use std::collections::BTreeMap;

use super::known_plant;
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::paging::PageQuery;
use crate::query::Queries;
use crate::query::readable::plants_granted_to;
use counterfoil_core::Ledger;
use counterfoil_core::production::records::{ProductionPlan, Purchase};
use counterfoil_core::types::PlanId;
use counterfoil_proto::convert::{FromWire, ToWire, planning, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_plan(&self, req: pb::GetPlanRequest) -> Result<pb::GetPlanResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = FromWire::from_wire(&req.plan_id, "plan_id")?;
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            let plan = known_plan(ledger, id)?;
            Ok((
                planning::production_plan(plan, ledger.customer_of(id)),
                ledger.plan_lines(id).map(|it| it.to_wire()).collect(),
            ))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (plan, lines) = state_read.value?;
        Ok(pb::GetPlanResponse { plan: Some(plan), lines, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_plans(
        &self,
        req: pb::ListPlansRequest,
        caller: Caller,
    ) -> Result<pb::ListPlansResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = if req.plant_id == 0 { None } else { Some(request::plant_id(req.plant_id)?) };
        let page = PageQuery::of(req.page.as_ref(), "plans", &[u64::from(req.plant_id)])?;
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            plant.map_or(Ok(()), |plant| known_plant(ledger, plant).map(drop))?;
            let viewer = Viewer::of(&caller)?;
            let plants = plant.map(|plant| [plant].into()).or_else(|| plants_granted_to(ledger, &caller));
            let from = |after| match plants {
                Some(plants) => {
                    let nearest =
                        |plant| page.in_direction(after, |ids| ledger.plans_of(plant, ids)).take(page.size + 1);
                    let readable = plants.into_iter().filter(|plant| viewer.reads_plant(plant.0));
                    let by_id: BTreeMap<_, _> = readable.flat_map(nearest).map(|plan| (plan.id, plan)).collect();
                    page.in_direction(after, |_| by_id.into_values())
                }
                None => {
                    page.in_direction(after, |(first, last)| ledger.plans_in((first.map(PlanId), last.map(PlanId))))
                }
            };
            let shows = |plan: &&ProductionPlan| viewer.reads_plant(plan.plant.0);
            let (plans, token) = page.scan_by_id(ledger.sequence(), from, |plan| plan.id.0, shows)?;
            Ok((
                plans.into_iter().map(|plan| planning::production_plan(plan, ledger.customer_of(plan.id))).collect(),
                token,
            ))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (plans, next_page_token) = state_read.value?;
        Ok(pb::ListPlansResponse { plans, next_page_token, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn get_purchase(
        &self,
        req: pb::GetPurchaseRequest,
    ) -> Result<pb::GetPurchaseResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = FromWire::from_wire(&req.purchase_id, "purchase_id")?;
        let find = move |ledger: &Ledger| ledger.purchase(id).map(|purchase| to_wire(ledger, purchase));
        let state_read = self.reads.inspect(consistency, find).await?;
        let missing = || ApiError::NotFound { what: "purchase", key: id.to_string() };
        let purchase = Some(state_read.value.ok_or_else(missing)?);
        Ok(pb::GetPurchaseResponse { purchase, position: Some(state_read.position) })
    }

    pub(in crate::query) async fn list_purchases(
        &self,
        req: pb::ListPurchasesRequest,
    ) -> Result<pb::ListPurchasesResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let plan = (req.plan_id != 0).then_some(PlanId(req.plan_id));
        let item = request::asset_id_or_all(req.item_id);
        let filters = [u64::from(req.plant_id), req.plan_id, u64::from(req.item_id)];
        let page = PageQuery::of(req.page.as_ref(), "purchases", &filters)?;
        let shows = move |purchase: &&Purchase| plan.is_none_or(|plan| plan == purchase.plan);
        let list = move |ledger: &Ledger| -> Result<_, ApiError> {
            known_plant(ledger, plant)?;
            let from = |after| page.in_direction(after, |ids| ledger.purchases_in(plant, item, plan, ids));
            let (purchases, token) = page.scan_by_id(ledger.sequence(), from, |purchase| purchase.id.0, shows)?;
            Ok((purchases.into_iter().map(|purchase| to_wire(ledger, purchase)).collect(), token))
        };
        let state_read = self.reads.inspect(consistency, list).await?;
        let (purchases, next_page_token) = state_read.value?;
        Ok(pb::ListPurchasesResponse { purchases, next_page_token, position: Some(state_read.position) })
    }
}

/// Converts a purchase and its agreed terms to a protobuf message.
pub(super) fn to_wire(ledger: &Ledger, purchase: &Purchase) -> pb::Purchase {
    let exact_price = ledger.exact_purchase_price(purchase.id).map(|it| it.to_wire());
    let terms = ledger.purchase_terms(purchase.id).map(|it| it.to_wire());
    let terms = terms.map(|terms| pb::PurchaseTerms { exact_price, ..terms });
    pb::Purchase { terms, ..purchase.to_wire() }
}

/// Returns the plan, or a `NOT_FOUND` error.
pub(super) fn known_plan(ledger: &Ledger, id: PlanId) -> Result<&ProductionPlan, ApiError> {
    ledger.plan(id).ok_or_else(|| ApiError::NotFound { what: "plan", key: id.to_string() })
}
