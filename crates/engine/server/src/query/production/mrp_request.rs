//! Validates requirements requests, and converts the results to responses within the size limits.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use super::schedule;
use crate::limits::{
    BUCKET_DAYS_DEFAULT, BUCKET_DAYS_MAX, BUCKETS_DEFAULT, BUCKETS_MAX, FILTER_IDS_MAX, PEGS_DEFAULT, PEGS_MAX,
    REQUIREMENT_ORDERS_MAX, REQUIREMENT_PEGS_MAX, REQUIREMENT_ROWS_MAX, REQUIREMENT_SHORTAGES_MAX, WHAT_IF_MAX,
};
use counterfoil_core::production::mrp::{
    Advice, Bucket, Buckets, Cause, Downward, Need, OrderIndex, Origin, Pegging, Scheduling, Share, SupplyIndex,
};
use counterfoil_core::production::{
    DemandSource, OrderAdvice, Procurement, ReceiptSource, Requirements, RequirementsQuery,
};
use counterfoil_core::types::{AssetId, BomVersion, Day, PlanId, PlantId};
use counterfoil_proto::convert::request::{self, asset_id as asset, plant_id as plant};
use counterfoil_proto::convert::{FromWire, ToWire, list, list_with};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

type Checked<T> = Result<T, Invalid>;

/// A validated requirements request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MrpRequest {
    /// The plant, or `None` to use the draft plan's plant.
    pub plant: Option<PlantId>,
    /// The calculation's parameters, apart from the plant.
    mrp_query: RequirementsQuery,
    /// The content of the response.
    pub view: View,
}

/// Selects the content of a requirements response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct View {
    buckets: Buckets,
    /// The items to include, sorted. Empty means all items.
    pub(super) items: Vec<AssetId>,
    pegs_max: usize,
    parts: Vec<pb::RequirementsPart>,
}

impl MrpRequest {
    /// Returns the draft plan whose demand is included.
    #[must_use]
    pub const fn draft(&self) -> Option<PlanId> {
        self.mrp_query.draft
    }

    /// Returns the calculation's parameters for a plant.
    #[must_use]
    pub fn mrp_query(&self, plant: PlantId) -> RequirementsQuery {
        RequirementsQuery { plant, ..self.mrp_query.clone() }
    }
}

/// Validates a requirements request.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn mrp_request(wire: &pb::GetRequirementsRequest) -> Checked<MrpRequest> {
    let draft = Option::<PlanId>::from_wire(&wire.plan_id, "plan_id")?;
    let of_plant = if wire.plant_id == 0 && draft.is_some() { None } else { Some(plant(wire.plant_id)?) };
    let days = request::size(wire.bucket_days, "bucket_days", BUCKET_DAYS_DEFAULT, BUCKET_DAYS_MAX)?;
    let count = request::size(wire.bucket_count, "bucket_count", BUCKETS_DEFAULT, BUCKETS_MAX)?;
    let planning_date = Day(wire.planning_day);
    let no_days = || {
        Invalid::new(
            "planning_day",
            Reason::OutOfRange,
            "is too late: the planning horizon would end after the last supported day",
        )
    };
    let mut items = list_with(&wire.item_ids, "item_ids", FILTER_IDS_MAX, |item| asset(*item, "item_ids"))?;
    items.sort_unstable();
    let part = |part: &i32| {
        let parsed = pb::RequirementsPart::try_from(*part).ok();
        let unknown = || Invalid::new("parts", Reason::UnknownValue, format!("has unknown value {part}"));
        parsed.filter(|part| *part != pb::RequirementsPart::Unspecified).ok_or_else(unknown)
    };
    let version = |wire: &pb::ChosenVersion| Ok((asset(wire.product_id, "product_id")?, BomVersion(wire.version)));
    let parts: Vec<_> = wire.parts.iter().map(part).collect::<Checked<_>>()?;
    let is_scheduled = parts.contains(&pb::RequirementsPart::Load) || parts.contains(&pb::RequirementsPart::Schedule);
    // Work centre load needs one more bucket boundary: its last bucket has an end, whereas the last bucket of an item's
    // time-phased record includes all later days.
    let bounds =
        Buckets::regular(planning_date, days as u32, count as u32 + u32::from(is_scheduled)).ok_or_else(no_days)?;
    let mrp_query = RequirementsQuery {
        draft,
        what_if: list(&wire.what_if, "what_if", WHAT_IF_MAX)?,
        versions: list_with(&wire.versions, "versions", WHAT_IF_MAX, version)?,
        expedited: wire.expedited,
        substituted: wire.substituted,
        scheduling: is_scheduled.then(|| Scheduling { bounds: bounds.starts().to_vec(), ahead_days: wire.ahead_days }),
        ..RequirementsQuery::new(of_plant.unwrap_or(PlantId(0)), planning_date)
    };
    let view = View {
        buckets: Buckets::regular(planning_date, days as u32, count as u32).ok_or_else(no_days)?,
        items,
        pegs_max: request::size(wire.pegs_max, "pegs_max", PEGS_DEFAULT, PEGS_MAX)?,
        parts,
    };
    Ok(MrpRequest { plant: of_plant, mrp_query, view })
}

/// Converts calculated requirements to a response. This can be slow.
#[must_use]
pub fn answer(found: &Requirements, plant: PlantId, view: &View) -> pb::GetRequirementsResponse {
    let mut response = pb::GetRequirementsResponse {
        plant_id: plant.0,
        planning_day: found.plan.planning_date().0,
        computed_at: found.computed_at.0,
        ..Default::default()
    };
    let mut writer = ResponseWriter { found, view, pegging: OnceCell::new(), pegs_left: REQUIREMENT_PEGS_MAX };
    if view.has(pb::RequirementsPart::Items) {
        writer.add_items(&mut response);
    }
    if view.has(pb::RequirementsPart::Orders) {
        writer.add_orders(&mut response);
    }
    if view.has(pb::RequirementsPart::Shortages) {
        writer.add_shortages(&mut response);
    }
    if view.has(pb::RequirementsPart::Advice) {
        let advice = found.advice.iter().filter(|it| view.shows(it.item));
        response.advice = advice.clone().take(REQUIREMENT_SHORTAGES_MAX).map(advised).collect();
        response.advice_truncated = advice.count() > REQUIREMENT_SHORTAGES_MAX;
    }
    if view.has(pb::RequirementsPart::Substitutes) {
        let proposed = found.substitutes.iter().filter(|it| view.shows(it.item)).map(|it| pb::ProposedSubstitute {
            item_id: it.item.0,
            quantity: it.quantity.0,
            substitute_id: it.by.0,
            substitute_quantity: it.by_quantity.0,
        });
        response.substitutes = proposed.clone().take(REQUIREMENT_SHORTAGES_MAX).collect();
        response.substitutes_truncated = proposed.count() > REQUIREMENT_SHORTAGES_MAX;
    }
    if let Some(scheduled) = found.schedule.as_ref().filter(|_| view.has(pb::RequirementsPart::Load)) {
        schedule::add_load(scheduled, &mut response);
    }
    if let Some(scheduled) = found.schedule.as_ref().filter(|_| view.has(pb::RequirementsPart::Schedule)) {
        schedule::add_orders(found, scheduled, |item| view.shows(item), &mut response);
    }
    response
}

impl View {
    fn has(&self, part: pb::RequirementsPart) -> bool {
        self.parts.is_empty() || self.parts.contains(&part)
    }

    fn shows(&self, item: AssetId) -> bool {
        self.items.is_empty() || self.items.binary_search(&item).is_ok()
    }
}

/// Builds a response from calculated requirements.
struct ResponseWriter<'a> {
    found: &'a Requirements,
    view: &'a View,
    /// Computed lazily, because pegging takes longer than the calculation itself.
    pegging: OnceCell<Pegging<'a>>,
    pegs_left: usize,
}

impl<'a> ResponseWriter<'a> {
    fn pegging(&self) -> &Pegging<'a> {
        self.pegging.get_or_init(|| self.found.plan.pegging(self.view.pegs_max))
    }

    fn add_items(&mut self, response: &mut pb::GetRequirementsResponse) {
        let (found, view) = (self.found, self.view);
        let mut rows_left = REQUIREMENT_ROWS_MAX;
        for (id, level) in found.plan.items().filter(|(id, _)| view.shows(*id)) {
            let item = self.item(id, level);
            if item.buckets.is_empty() && item.available == 0 && view.items.is_empty() {
                continue;
            }
            if item.buckets.len() > rows_left {
                response.items_truncated = true;
                return;
            }
            rows_left -= item.buckets.len();
            response.items.push(item);
        }
    }

    fn item(&mut self, id: AssetId, level: u32) -> pb::ItemRequirements {
        let (plan, view) = (&self.found.plan, self.view);
        let starts = view.buckets.starts();
        let mut for_safety = vec![0; starts.len()];
        let mut causes: Vec<BTreeMap<Cause, u64>> = vec![BTreeMap::new(); starts.len()];
        for (index, requirement) in plan.requirements_of(id).filter(|(_, row)| row.need != Need::Expiry) {
            let bucket = starts.partition_point(|start| *start <= requirement.day).saturating_sub(1);
            if requirement.need == Need::SafetyStock {
                for_safety[bucket] += requirement.quantity.0;
                continue;
            }
            for Share { cause, quantity } in self.pegging().causes_of_requirement(index) {
                *causes[bucket].entry(cause).or_default() += quantity.0;
            }
        }
        let is_stock = |origin: Origin| origin == Origin::Stock;
        let stock = plan.supplies_of(id).filter(|(_, supply)| is_stock(supply.origin));
        let record = plan.record(id, &view.buckets).unwrap_or_default();
        let rows = record.into_iter().zip(for_safety.iter().zip(causes));
        let rows = rows.filter(|(bucket, (safety, _))| **safety > 0 || is_any(bucket));
        pb::ItemRequirements {
            item_id: id.0,
            level,
            available: stock.map(|(_, supply)| supply.quantity.0).sum(),
            safety_stock: for_safety.iter().sum(),
            buckets: rows.map(|(bucket, (safety, causes))| self.bucket(&bucket, *safety, causes)).collect(),
        }
    }

    fn bucket(&mut self, bucket: &Bucket, safety_stock: u64, causes: BTreeMap<Cause, u64>) -> pb::RequirementBucket {
        let (pegs, unpegged) = self.pegs(causes);
        pb::RequirementBucket {
            start_day: bucket.start.0,
            gross: bucket.gross.0,
            scheduled: bucket.scheduled.0,
            safety_stock,
            net: bucket.net.0,
            planned_receipts: bucket.planned_receipts.0,
            planned_releases: bucket.planned_releases.0,
            expiring: bucket.expiring.0,
            projected: bucket.projected.0,
            pegs,
            unpegged,
        }
    }

    fn add_orders(&mut self, response: &mut pb::GetRequirementsResponse) {
        let (found, view) = (self.found, self.view);
        let mut expired = found.plan.expired_materials();
        for (index, order) in found.plan.orders().filter(|(_, order)| view.shows(order.item)) {
            if response.orders.len() == REQUIREMENT_ORDERS_MAX {
                response.orders_truncated = true;
                return;
            }
            let (pegs, unpegged) = self.pegs_of_order(index);
            let (supplier_account_id, price, from_location_id) = match found.procurement.get(&order.item) {
                Some(Procurement::Supplier(it)) => (it.account.0, it.price_of(order.quantity), 0),
                Some(Procurement::Transfer(from)) => (0, None, from.0),
                None => (0, None, 0),
            };
            response.orders.push(pb::PlannedOrder {
                item_id: order.item.0,
                version: order.version,
                quantity: order.quantity.0,
                net: order.net.0,
                release_day: order.release.0,
                due_day: order.due.0,
                ready_day: order.ready.0,
                lead_days: order.lead_days,
                pegs,
                unpegged,
                supplier_account_id,
                unit_price: price.map_or(0, |(_, rounded)| rounded.0),
                from_location_id,
                exact_price: price.map(|(exact, _)| exact.to_wire()),
                expired_item_ids: expired.remove(&index).into_iter().flatten().map(|item| item.0).collect(),
            });
        }
    }

    fn pegs_of_order(&mut self, order: OrderIndex) -> (Vec<pb::RequirementPeg>, u64) {
        let shares = self.pegging().causes_of_order(order);
        self.pegs(shares.into_iter().map(|share| (share.cause, share.quantity.0)).collect())
    }

    /// Returns pegs for the largest causes, and the total quantity of the other causes.
    fn pegs(&mut self, causes: BTreeMap<Cause, u64>) -> (Vec<pb::RequirementPeg>, u64) {
        let mut largest: Vec<(Cause, u64)> = causes.iter().map(|(cause, quantity)| (*cause, *quantity)).collect();
        largest.retain(|(cause, _)| *cause != Cause::Others);
        largest.sort_by_key(|(_, quantity)| std::cmp::Reverse(*quantity));
        largest.truncate(self.view.pegs_max.min(self.pegs_left));
        self.pegs_left -= largest.len();
        let pegged: u64 = largest.iter().map(|(_, quantity)| quantity).sum();
        let all: u64 = causes.values().sum();
        (largest.into_iter().map(|(cause, quantity)| self.peg(cause, quantity)).collect(), all - pegged)
    }

    fn peg(&self, cause: Cause, quantity: u64) -> pb::RequirementPeg {
        use pb::requirement_peg::Cause as Wire;
        let cause = match cause {
            Cause::Demand(demand) => {
                self.found.demand_sources.get(demand as usize).map(|demand_source| match *demand_source {
                    DemandSource::WorkOrder(order) => Wire::WorkOrderId(order.0),
                    DemandSource::Line(plan, line) => Wire::PlanLine(pb::PlanLine { plan_id: plan.0, line_id: line.0 }),
                    DemandSource::WhatIf(line) => Wire::WhatIfLineId(line.0),
                    DemandSource::Transfer(purchase) => Wire::TransferPurchaseId(purchase.0),
                })
            }
            Cause::SafetyStock(item) => Some(Wire::SafetyStockItemId(item.0)),
            Cause::LotRule(item) => Some(Wire::LotRuleItemId(item.0)),
            Cause::Others => None,
        };
        pb::RequirementPeg { cause, quantity }
    }

    fn add_shortages(&mut self, response: &mut pb::GetRequirementsResponse) {
        let plan = &self.found.plan;
        let downward = plan.downward();
        for (demand, promise) in plan.promises().enumerate().filter(|(_, promise)| promise.short().0 > 0) {
            if response.shortages.len() == REQUIREMENT_SHORTAGES_MAX {
                response.shortages_truncated = true;
                return;
            }
            let line = promise.demand;
            response.shortages.push(pb::DemandShortage {
                demand: Some(self.peg(Cause::Demand(demand as u32), line.quantity.0)),
                item_id: line.item.0,
                due_day: line.due.0,
                short: promise.short().0,
                feasible_day: promise.feasible.0,
                waits_for_item_ids: self.waits_for(&downward, demand),
            });
        }
    }

    fn waits_for(&self, downward: &Downward<'_>, demand: usize) -> Vec<u32> {
        let item = |supply: SupplyIndex| self.found.plan.supply(supply).map(|supply| supply.item.0);
        downward.critical_path(demand).into_iter().filter_map(item).collect()
    }
}

fn advised(it: &OrderAdvice) -> pb::OrderAdvice {
    use pb::order_advice::{Advice as Wire, Order};
    pb::OrderAdvice {
        order: Some(match it.order {
            ReceiptSource::WorkOrder(id) => Order::WorkOrderId(id.0),
            ReceiptSource::Purchase(id) => Order::PurchaseId(id.0),
        }),
        item_id: it.item.0,
        quantity: it.quantity.0,
        due_day: it.due.0,
        advice: Some(match it.advice {
            Advice::Expedite(day) => Wire::ExpediteToDay(day.0),
            Advice::Postpone(day) => Wire::PostponeToDay(day.0),
            Advice::Reduce(quantity) => Wire::ReduceTo(quantity.0),
            Advice::Cancel => Wire::Cancel(true),
        }),
    }
}

fn is_any(bucket: &Bucket) -> bool {
    let Bucket { gross, scheduled, expiring, net, planned_receipts, planned_releases, .. } = bucket;
    [gross, scheduled, expiring, net, planned_receipts, planned_releases].iter().any(|quantity| quantity.0 > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_request_names_the_field() {
        let good = pb::GetRequirementsRequest { plant_id: 1, ..Default::default() };
        let line = |quantity| pb::DemandLine { line_id: 1, product_id: 2, quantity, due_day: 3, delivered: 0 };
        let cases = [
            (pb::GetRequirementsRequest { plant_id: 0, ..good.clone() }, "plant_id", Reason::Missing),
            (
                pb::GetRequirementsRequest { what_if: vec![line(1), line(0)], ..good.clone() },
                "what_if[1].quantity",
                Reason::OutOfRange,
            ),
            (pb::GetRequirementsRequest { what_if: vec![line(1); 1_001], ..good.clone() }, "what_if", Reason::TooMany),
            (pb::GetRequirementsRequest { bucket_days: 367, ..good.clone() }, "bucket_days", Reason::OutOfRange),
            (pb::GetRequirementsRequest { bucket_count: 367, ..good.clone() }, "bucket_count", Reason::OutOfRange),
            (pb::GetRequirementsRequest { planning_day: i32::MAX, ..good.clone() }, "planning_day", Reason::OutOfRange),
            (pb::GetRequirementsRequest { pegs_max: 1_001, ..good.clone() }, "pegs_max", Reason::OutOfRange),
            (pb::GetRequirementsRequest { parts: vec![9], ..good.clone() }, "parts", Reason::UnknownValue),
            (pb::GetRequirementsRequest { parts: vec![0], ..good.clone() }, "parts", Reason::UnknownValue),
        ];
        for (wire, field, reason) in cases {
            let invalid = mrp_request(&wire).expect_err(field);
            assert_eq!((invalid.field.as_str(), invalid.reason), (field, reason), "{invalid}");
        }
    }

    #[test]
    fn plant_is_optional_with_a_plan() {
        let wire = pb::GetRequirementsRequest { plan_id: 7, planning_day: 3, ..Default::default() };
        let found = mrp_request(&wire).expect("valid request");
        assert_eq!((found.plant, found.draft()), (None, Some(PlanId(7))));
        let mrp_query = found.mrp_query(PlantId(4));
        assert_eq!(
            mrp_query,
            RequirementsQuery { draft: Some(PlanId(7)), ..RequirementsQuery::new(PlantId(4), Day(3)) }
        );
    }
}
