//! `AmendPurchase`: confirms a purchase, and keeps the values that the request omits.

use tonic::{Request, Status};

use super::operation::Operation;
use super::service::{Operations, RpcResult};
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::event::Body as Event;

impl Operations {
    pub(crate) async fn amend_purchase(
        &self,
        request: Request<pb::AmendPurchaseRequest>,
    ) -> RpcResult<pb::AmendPurchaseResponse> {
        self.edit(request, amend).await
    }
}

async fn amend(operation: Operation, request: pb::AmendPurchaseRequest) -> Result<pb::AmendPurchaseResponse, Status> {
    let purchase_id = request.purchase_id;
    let before = match operation.earlier_production_event(&request.id).await? {
        Some(Event::PurchaseConfirmed(confirmed)) => confirmed.purchase,
        _ => operation.get_purchase(pb::GetPurchaseRequest { purchase_id, consistency: None }).await?.purchase,
    };
    let before = before.expect("the purchase was found");
    let command = pb::ConfirmPurchase {
        purchase_id,
        quantity: request.quantity.unwrap_or(before.quantity),
        due_day: request.due_day.unwrap_or(before.due_day),
    };
    let result = operation.execute(request.id, Body::ConfirmPurchase(command)).await?;
    Ok(pb::AmendPurchaseResponse { result: Some(result) })
}
