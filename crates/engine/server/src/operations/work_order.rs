//! `AmendWorkOrder`: replans a work order, and keeps the values that the request omits.

use tonic::{Request, Status};

use super::operation::Operation;
use super::service::{Operations, RpcResult};
use crate::history::{EventReader, HistoryReader, ReadFault};
use counterfoil_core::types::{Sequence, WorkOrderId};
use counterfoil_proto::convert::ToWire;
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Operations {
    pub(crate) async fn amend_work_order(
        &self,
        request: Request<pb::AmendWorkOrderRequest>,
    ) -> RpcResult<pb::AmendWorkOrderResponse> {
        self.edit(request, amend).await
    }
}

async fn amend(operation: Operation, request: pb::AmendWorkOrderRequest) -> Result<pb::AmendWorkOrderResponse, Status> {
    let work_order_id = request.work_order_id;
    let attempt = operation.earlier(pb::CommandScope::Production, 0, &request.id).await?;
    // This query also checks that the caller may read the order.
    let current = operation.get_work_order(pb::GetWorkOrderRequest { work_order_id, ..Default::default() }).await?;
    let mut before = current.work_order.and_then(|detail| detail.work_order).expect("the work order was found");
    // A retry takes the values as of its first attempt, even a rejected one. A denial does not use up its id.
    let attempt = attempt.filter(|attempt| attempt.result.rejection() != pb::Rejection::NotAllowed);
    if let Some(position) = attempt.and_then(|attempt| attempt.result.position) {
        let read =
            move |reader: &HistoryReader| order_at(reader, WorkOrderId(work_order_id), Sequence(position.sequence));
        before = operation.history().read(read).await?.unwrap_or(before);
    }
    let command = pb::ReplanWorkOrder {
        work_order_id,
        quantity: request.quantity.unwrap_or(before.quantity),
        start_day: request.start_day.unwrap_or(before.start_day),
        due_day: request.due_day.unwrap_or(before.due_day),
    };
    let result = operation.execute(request.id, pb::command::Body::ReplanWorkOrder(command)).await?;
    Ok(pb::AmendWorkOrderResponse { result: Some(result) })
}

/// Returns a work order as of event `at`, if it existed by then.
fn order_at(reader: &HistoryReader, id: WorkOrderId, at: Sequence) -> Result<Option<pb::WorkOrder>, ReadFault> {
    let Some(sequence) = reader.last_in(HistoryKey::WorkOrder(id), Sequence(id.0).min(at)..=at)? else {
        return Ok(None);
    };
    let mut events = EventReader::new(reader);
    let (_, body, _) = events.event(sequence)?;
    Ok(body.work_order().map(ToWire::<pb::WorkOrder>::to_wire))
}
