//! Plan firming: runs the requirements calculation for a plan and turns its planned orders into work orders and
//! purchases.
//!
//! A calculation with more orders than fit in one command is firmed by several commands, and only the last one carries
//! the caller's id. A result for that id therefore means that firming completed. A retry orders nothing twice, because
//! the next calculation counts the orders of an interrupted attempt as already on order.
//!
//! A retry calculates from a different state, so it would send a different command under the same id. To retry with a
//! known id, call [`earlier_result`] first, and call [`Firming::run`] only if there is no earlier result.

use bytes::Bytes;
use counterfoil_core::command::FirmPlan;
use counterfoil_core::types::CommandId;
use counterfoil_proto::convert::keys;

use crate::api::command::Body;
use crate::names::{LookupError, NameOrId, Names};
use crate::{Client, ClientError, api, derived_id, id_to_bytes, rejections};

/// The parameters for firming a plan. Days count from 1970-01-01.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Firming {
    /// The first day on which work can start.
    pub planning_day: i32,
    /// If set, only orders that must be released on or before this day are firmed.
    pub until_day: Option<i32>,
    /// The location that supplies materials to work orders and receives purchases.
    pub location_id: u64,
    /// The location that receives finished products; 0 means `location_id`.
    pub output_location_id: u64,
    /// Whether completing a product consumes its materials automatically.
    pub backflush: bool,
    /// Whether work orders may be issued more materials, and may produce more units, than planned.
    pub allow_over_issue: bool,
    /// The bill of materials versions to use instead of those in effect.
    pub versions: Vec<api::ChosenVersion>,
    /// Passed to the calculation as [`api::GetRequirementsRequest::expedited`].
    pub expedited: bool,
    /// Passed to the calculation as [`api::GetRequirementsRequest::substituted`].
    pub substituted: bool,
}

/// The outcome of [`Firming::run`].
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct FirmingOutcome {
    /// The result of the final command, which may be a rejection.
    pub result: api::CommandResult,
    /// The number of work orders requested.
    pub work_orders: usize,
    /// The number of purchases requested.
    pub purchases: usize,
    /// Whether the last calculation was truncated, so that further planned orders were not firmed.
    pub truncated: bool,
}

/// The reason why firming stopped before its final command had a result.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FirmingError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger rejected an intermediate command. The value is an [`api::Rejection`].
    #[error("the ledger rejected a batch of planned orders: {}", rejections::name(*.0))]
    Rejected(i32),
}

impl Firming {
    /// Firms `plan`. The final command carries `id`.
    ///
    /// # Errors
    /// Returns a [`FirmingError`] if a request fails or an intermediate command is rejected. Orders that were already
    /// created remain, and it is safe to retry.
    pub async fn run(
        &self,
        client: &Client,
        plan: &api::ProductionPlan,
        id: CommandId,
    ) -> Result<FirmingOutcome, FirmingError> {
        self.run_with_key(client, plan, id_to_bytes(id)).await
    }

    /// Like [`Self::run`], with an encoded id or text key.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::run`].
    pub async fn run_with_key(
        &self,
        client: &Client,
        plan: &api::ProductionPlan,
        key: Bytes,
    ) -> Result<FirmingOutcome, FirmingError> {
        let id = keys::id_of(&key);
        let (mut work_orders, mut purchases) = (0, 0);
        loop {
            let requirements = client.get_requirements(self.request(plan)).await?;
            let (computed_at, truncated) = (requirements.computed_at, requirements.orders_truncated);
            let mut orders: Vec<api::OrderToFirm> = requirements.orders.iter().map(to_firm).collect();
            orders.retain(|order| self.until_day.is_none_or(|until| order.release_day <= until));
            work_orders += orders.iter().filter(|order| order.version.is_some()).count();
            purchases += orders.iter().filter(|order| order.version.is_none()).count();
            // If a truncated calculation has nothing to order up to `until_day`, repeating it would change nothing.
            let is_final = !truncated || orders.is_empty();
            let mut batches: Vec<Vec<api::OrderToFirm>> =
                orders.chunks(FirmPlan::ORDERS_MAX).map(<[_]>::to_vec).collect();
            // A plan without orders is still firmed, so that its demand counts from now on.
            let last = batches.pop().unwrap_or_default();
            for (index, orders) in (0_u64..).zip(batches) {
                let command = self.command(plan.plan_id, computed_at, orders, true);
                send_batch(client, batch_id(id, computed_at, index), command).await?;
            }
            let command = self.command(plan.plan_id, computed_at, last, !is_final);
            if is_final {
                let result = execute(client, key, command).await?;
                return Ok(FirmingOutcome { result, work_orders, purchases, truncated });
            }
            send_batch(client, batch_id(id, computed_at, u64::MAX), command).await?;
        }
    }

    fn request(&self, plan: &api::ProductionPlan) -> api::GetRequirementsRequest {
        api::GetRequirementsRequest {
            plant_id: plan.plant_id,
            plan_id: plan.plan_id,
            planning_day: self.planning_day,
            versions: self.versions.clone(),
            expedited: self.expedited,
            substituted: self.substituted,
            pegs_max: FirmPlan::ORDER_PEGS as u32,
            parts: vec![api::RequirementsPart::Orders.into()],
            ..Default::default()
        }
    }

    fn command(&self, plan_id: u64, computed_at: u64, orders: Vec<api::OrderToFirm>, more: bool) -> api::FirmPlan {
        let over_issue = if self.allow_over_issue { api::OverIssue::Warn } else { api::OverIssue::Refuse };
        api::FirmPlan {
            plan_id,
            computed_at,
            location_id: self.location_id,
            output_id: self.output_location_id,
            backflush: self.backflush,
            over_issue: over_issue.into(),
            orders,
            more,
        }
    }
}

/// Returns the result for `id` if that id has been used: the original result if it firmed `plan` (a name or id), or
/// else the ledger's rejection of the reused id. Nothing is ordered in either case.
///
/// # Errors
/// Returns a [`LookupError`] if a request fails or `plan` is ambiguous.
pub async fn earlier_result(
    client: &Client,
    plan: &str,
    id: CommandId,
) -> Result<Option<api::CommandResult>, LookupError> {
    let Some(result) = client.find_command_result(api::CommandScope::Production, 0, id).await? else { return Ok(None) };
    if is_firming_of(client, plan, &result).await? {
        return Ok(Some(result));
    }
    // The ledger rejects a reused id before it examines the command, so any well-formed command will do.
    let over_issue = api::OverIssue::Refuse.into();
    let placeholder = api::FirmPlan { plan_id: 1, computed_at: 1, location_id: 1, over_issue, ..Default::default() };
    Ok(Some(execute(client, id_to_bytes(id), placeholder).await?))
}

/// Returns whether `result` belongs to a command that firmed `plan`. A rejected command leaves no event that names the
/// plan, so it counts as firming only if its rejection is `PLAN_OUTDATED`, which no other command can get.
async fn is_firming_of(client: &Client, plan: &str, result: &api::CommandResult) -> Result<bool, LookupError> {
    if result.rejection != 0 {
        return Ok(result.rejection() == api::Rejection::PlanOutdated);
    }
    let Some(position) = result.position else { return Ok(false) };
    let events = client.record_events(position.sequence).await?;
    let firmed = events.into_iter().rev().find_map(|event| match event.body {
        Some(api::event::Body::PlanFirmed(firmed)) => firmed.plan,
        _ => None,
    });
    // Compare with the event, because the plan may have been closed since, and closed plans are not listed.
    let key = NameOrId::new(plan);
    match firmed {
        Some(firmed) if key.name == Some(firmed.name.as_str()) => Ok(true),
        Some(firmed) if key.id == Some(firmed.plan_id) => {
            Ok(Names::new(client.clone()).plan_id(plan).await? == firmed.plan_id)
        }
        _ => Ok(false),
    }
}

/// Converts a planned order into an order to firm. Only pegs to plan lines are kept.
fn to_firm(order: &api::PlannedOrder) -> api::OrderToFirm {
    use api::requirement_peg::Cause;
    let demand_peg = |peg: &api::RequirementPeg| match peg.cause {
        Some(Cause::PlanLine(api::PlanLine { plan_id, line_id })) => {
            Some(api::DemandPeg { plan_id, line_id, quantity: peg.quantity })
        }
        _ => None,
    };
    api::OrderToFirm {
        item_id: order.item_id,
        version: order.version,
        quantity: order.quantity,
        release_day: order.release_day,
        due_day: order.due_day,
        pegs: order.pegs.iter().filter_map(demand_peg).collect(),
    }
}

fn batch_id(id: CommandId, computed_at: u64, index: u64) -> CommandId {
    derived_id(&[b"firm", &id_to_bytes(id), &computed_at.to_le_bytes(), &index.to_le_bytes()])
}

async fn execute(client: &Client, id: Bytes, firm: api::FirmPlan) -> Result<api::CommandResult, ClientError> {
    client.execute(api::Command { id, linked: false, body: Some(Body::FirmPlan(firm)) }).await
}

/// Sends a batch of orders that is not the last one.
async fn send_batch(client: &Client, id: CommandId, firm: api::FirmPlan) -> Result<(), FirmingError> {
    match execute(client, id_to_bytes(id), firm).await?.rejection {
        0 => Ok(()),
        rejection => Err(FirmingError::Rejected(rejection)),
    }
}
