//! `AmendWorkOrder`: replans a work order, and keeps the values that the request omits.

use tonic::{Request, Status};

use super::operation::Operation;
use super::service::{Operations, RpcResult};
use counterfoil_proto::v1 as pb;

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
    let before = match operation.earlier_production_event(&request.id).await? {
        Some(pb::event::Body::WorkOrderReplanned(replanned)) => replanned.work_order,
        _ => {
            let response =
                operation.get_work_order(pb::GetWorkOrderRequest { work_order_id, ..Default::default() }).await?;
            response.work_order.and_then(|detail| detail.work_order)
        }
    };
    let before = before.expect("the work order was found");
    let command = pb::ReplanWorkOrder {
        work_order_id,
        quantity: request.quantity.unwrap_or(before.quantity),
        start_day: request.start_day.unwrap_or(before.start_day),
        due_day: request.due_day.unwrap_or(before.due_day),
    };
    let result = operation.execute(request.id, pb::command::Body::ReplanWorkOrder(command)).await?;
    Ok(pb::AmendWorkOrderResponse { result: Some(result) })
}
