//! `FirmPlannedOrders`: runs the requirements calculation for a plan, and creates the planned orders.
//!
//! A large calculation is firmed by several commands, and only the last one has the caller's id. A result for that id
//! therefore means that firming ended. A retry orders nothing twice, because the next calculation counts the orders of
//! an interrupted attempt as on order, and the ledger rejects a calculation that another firming has overtaken.

use bytes::Bytes;
use tonic::{Request, Status};

use super::operation::{Attempt, Operation, invalid, step_id};
use super::service::{Operations, RpcResult};
use counterfoil_core::command::FirmPlan;
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;
use pb::CommandScope::Production;
use pb::command::Body;
use pb::event::Body as Event;
use pb::{FirmPlannedOrdersRequest as FirmRequest, FirmPlannedOrdersResponse as FirmResponse};

impl Operations {
    pub(crate) async fn firm_planned_orders(&self, request: Request<FirmRequest>) -> RpcResult<FirmResponse> {
        self.run_on_leader(request, firm_once).await
    }
}

async fn firm_once(operation: Operation, request: FirmRequest) -> Result<FirmResponse, Status> {
    if request.plan_id == 0 {
        return Err(invalid("plan_id", Reason::Missing, "is required"));
    }
    // Only the plan identifies a retry, because a client may retry on a later planning day.
    let operation =
        operation.identified_by(&request.id, &FirmRequest { plan_id: request.plan_id, ..Default::default() });
    if let Some(attempt) = operation.earlier(Production, 0, &request.id).await? {
        return repeat(&operation, &request, attempt).await;
    }
    let operation = operation.with_steps_of(&request.id)?;
    let response = firm(&operation, &request).await?;
    // The first attempt may still have been in flight when this one began.
    if response.result.as_ref().is_some_and(|result| result.duplicate || result.rejection() == pb::Rejection::IdReused)
        && let Some(attempt) = operation.earlier(Production, 0, &request.id).await?
    {
        return repeat(&operation, &request, attempt).await;
    }
    Ok(response)
}

async fn firm(operation: &Operation, request: &FirmRequest) -> Result<FirmResponse, Status> {
    let mut response = FirmResponse::default();
    loop {
        let requirements = operation.get_requirements(calculation(request)).await?;
        let computed_at = requirements.computed_at;
        let mut orders: Vec<_> = requirements.orders.iter().map(order_to_firm).collect();
        orders.retain(|order| request.until_day.is_none_or(|until| order.release_day <= until));
        response.work_order_count += orders.iter().filter(|order| order.version.is_some()).count() as u64;
        response.purchase_count += orders.iter().filter(|order| order.version.is_none()).count() as u64;
        response.truncated = requirements.orders_truncated;
        // If a truncated calculation has nothing to order up to `until_day`, repeating it would change nothing.
        let is_last_calculation = !response.truncated || orders.is_empty();
        // A plan without orders is still firmed, so that its demand counts from now on.
        let batch_count = orders.len().div_ceil(FirmPlan::ORDERS_MAX).max(1);
        let mut orders = orders.into_iter();
        for index in 0..batch_count {
            let is_final = is_last_calculation && index + 1 == batch_count;
            let id = if is_final { request.id.clone() } else { batch_id(request, computed_at, index) };
            let command = pb::FirmPlan {
                plan_id: request.plan_id,
                computed_at,
                location_id: request.location_id,
                output_id: request.output_id,
                backflush: request.backflush,
                over_issue: request.over_issue,
                orders: orders.by_ref().take(FirmPlan::ORDERS_MAX).collect(),
                more: !is_final,
            };
            let result = operation.execute(id, Body::FirmPlan(command)).await?;
            if is_final || result.rejection != 0 {
                return Ok(FirmResponse { result: Some(result), ..response });
            }
        }
    }
}

/// Responds to a request whose id has been used. Nothing is ordered.
async fn repeat(operation: &Operation, request: &FirmRequest, attempt: Attempt) -> Result<FirmResponse, Status> {
    let computed_at = attempt.events.iter().find_map(|event| match event {
        Event::PlanFirmed(firmed) if firmed.plan.as_ref()?.plan_id == request.plan_id => Some(firmed.computed_at),
        _ => None,
    });
    // Without a hash, a rejected command's record does not identify its request.
    let may_be_own_rejection = attempt.result.rejection != 0 && attempt.predates_hashes;
    if computed_at.is_none() && !attempt.is_same_request && !may_be_own_rejection {
        // The ledger rejects a reused id before it examines the command, so any well-formed command will do.
        let placeholder = pb::FirmPlan { plan_id: 1, computed_at: 1, location_id: 1, ..Default::default() };
        let result = operation.execute(request.id.clone(), Body::FirmPlan(placeholder)).await?;
        return Ok(FirmResponse { result: Some(result), ..Default::default() });
    }
    let result = pb::CommandResult { duplicate: true, ..attempt.result };
    let mut response = FirmResponse { result: Some(result), ..Default::default() };
    let Some(computed_at) = computed_at else { return Ok(response) };
    count_orders(&attempt.events, &mut response);
    let mut index = 0;
    while let Some(batch) = operation.earlier(Production, 0, &batch_id(request, computed_at, index)).await? {
        count_orders(&batch.events, &mut response);
        index += 1;
    }
    Ok(response)
}

fn count_orders(events: &[Event], response: &mut FirmResponse) {
    for event in events {
        match event {
            Event::WorkOrderCreated(_) => response.work_order_count += 1,
            Event::PurchasePlanned(_) => response.purchase_count += 1,
            _ => {}
        }
    }
}

fn calculation(request: &FirmRequest) -> pb::GetRequirementsRequest {
    pb::GetRequirementsRequest {
        plan_id: request.plan_id,
        planning_day: request.planning_day,
        versions: request.versions.clone(),
        expedited: request.expedited,
        substituted: request.substituted,
        pegs_max: FirmPlan::ORDER_PEGS as u32,
        parts: vec![pb::RequirementsPart::Orders.into()],
        ..Default::default()
    }
}

fn order_to_firm(order: &pb::PlannedOrder) -> pb::OrderToFirm {
    pb::OrderToFirm {
        item_id: order.item_id,
        version: order.version,
        quantity: order.quantity,
        release_day: order.release_day,
        due_day: order.due_day,
        pegs: order.pegs.iter().filter_map(plan_line_peg).collect(),
    }
}

fn plan_line_peg(peg: &pb::RequirementPeg) -> Option<pb::DemandPeg> {
    let pb::requirement_peg::Cause::PlanLine(line) = peg.cause? else { return None };
    Some(pb::DemandPeg { plan_id: line.plan_id, line_id: line.line_id, quantity: peg.quantity })
}

fn batch_id(request: &FirmRequest, computed_at: u64, index: usize) -> Bytes {
    step_id(b"firm", &request.id, &[computed_at, index as u64])
}
