//! Firms a plan with [`Client::firm_planned_orders`].

use bytes::Bytes;
use counterfoil_proto::keys;
use counterfoil_vocabulary::types::CommandId;

use crate::error::required;
use crate::names::{LookupError, NameOrId, Names};
use crate::{Client, ClientError, api, id_to_bytes, rejections};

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
        let over_issue = if self.allow_over_issue { api::OverIssue::Warn } else { api::OverIssue::Refuse };
        let request = api::FirmPlannedOrdersRequest {
            id: key,
            plan_id: plan.plan_id,
            planning_day: self.planning_day,
            until_day: self.until_day,
            location_id: self.location_id,
            output_id: self.output_location_id,
            backflush: self.backflush,
            over_issue: over_issue.into(),
            versions: self.versions.clone(),
            expedited: self.expedited,
            substituted: self.substituted,
        };
        let response = client.firm_planned_orders(request).await?;
        let result = required(response.result)?;
        if keys::id_of(&result.id) != id {
            return Err(FirmingError::Rejected(result.rejection));
        }
        Ok(FirmingOutcome {
            result,
            work_orders: response.work_order_count as usize,
            purchases: response.purchase_count as usize,
            truncated: response.truncated,
        })
    }
}

/// Returns the result for `id` if that id has been used: the original result if it belongs to a firming of `plan` (a
/// name or id), or else `ID_REUSED`. Nothing is ordered.
///
/// # Errors
/// Returns a [`LookupError`] if a request fails or `plan` is unknown or ambiguous.
pub async fn earlier_result(
    client: &Client,
    plan: &str,
    id: CommandId,
) -> Result<Option<api::CommandResult>, LookupError> {
    let Some(result) = client.find_command_result(api::CommandScope::Production, 0, id).await? else { return Ok(None) };
    if is_firming_of(client, plan, &result).await? {
        return Ok(Some(result));
    }
    // The node identifies a rejected firming by its plan. No plan has the id `u64::MAX`.
    let plan_id = if result.rejection == 0 { u64::MAX } else { Names::new(client.clone()).plan_id(plan).await? };
    let request = api::FirmPlannedOrdersRequest { id: id_to_bytes(id), plan_id, ..Default::default() };
    Ok(client.firm_planned_orders(request).await?.result)
}

/// Returns whether `result` belongs to a command that firmed `plan`.
async fn is_firming_of(client: &Client, plan: &str, result: &api::CommandResult) -> Result<bool, LookupError> {
    let Some(position) = result.position.filter(|_| result.rejection == 0) else { return Ok(false) };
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
