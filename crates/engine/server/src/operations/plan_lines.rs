//! `AddPlanLines`: numbers new demand lines and adds them to a plan.

use tonic::{Request, Status};

use super::operation::{Operation, invalid};
use super::service::{Operations, RpcResult};
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::event::Body as Event;

impl Operations {
    pub(crate) async fn add_plan_lines(
        &self,
        request: Request<pb::AddPlanLinesRequest>,
    ) -> RpcResult<pb::AddPlanLinesResponse> {
        self.edit(request, add).await
    }
}

async fn add(operation: Operation, request: pb::AddPlanLinesRequest) -> Result<pb::AddPlanLinesResponse, Status> {
    let pb::AddPlanLinesRequest { id, plan_id, mut lines } = request;
    if let Some(first_new) = lines.iter().position(|line| line.line_id == 0) {
        let mut last = match operation.earlier_production_event(&id).await? {
            Some(Event::PlanLinesSet(earlier)) if first_new < earlier.set.len() => {
                earlier.set[first_new].line_id.saturating_sub(1)
            }
            _ => highest_number(&operation.get_plan(pb::GetPlanRequest { plan_id, consistency: None }).await?.lines),
        };
        last = last.max(highest_number(&lines));
        for line in lines.iter_mut().filter(|line| line.line_id == 0) {
            line.line_id = last.checked_add(1).ok_or_else(|| {
                invalid("lines", Reason::OutOfRange, format!("must be numbered: there is no line number after {last}"))
            })?;
            last = line.line_id;
        }
    }
    let line_ids = lines.iter().map(|line| line.line_id).collect();
    let command = pb::SetPlanLines { plan_id, set: lines, remove_line_ids: Vec::new() };
    let result = operation.execute(id, Body::SetPlanLines(command)).await?;
    let line_ids = if result.rejection == 0 { line_ids } else { Vec::new() };
    Ok(pb::AddPlanLinesResponse { result: Some(result), line_ids })
}

fn highest_number(lines: &[pb::DemandLine]) -> u32 {
    lines.iter().map(|line| line.line_id).max().unwrap_or(0)
}
