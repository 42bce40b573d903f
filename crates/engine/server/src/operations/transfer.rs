//! `RefundTransfer`: reverses a transfer, given only its id.

use tonic::{Request, Response, Status};

use super::operation::{Operation, invalid};
use super::service::{Operations, RpcResult};
use crate::errors::ApiError;
use crate::safe_defaults::missing_amount;
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;

impl Operations {
    pub(crate) async fn refund_transfer(
        &self,
        request: Request<pb::RefundTransferRequest>,
    ) -> RpcResult<pb::RefundTransferResponse> {
        let pb::RefundTransferRequest { amount, full_amount, .. } = *request.get_ref();
        if let Some(refusal) = missing_amount(amount, full_amount).map_err(ApiError::from)? {
            // An earlier release refunded the full amount.
            let retry = move |operation: Operation, request| refund(operation.only_as_retry(refusal.clone()), request);
            return self.run_on_leader(request, retry).await;
        }
        let operation = self.begin(&request)?;
        refund(operation, request.into_inner()).await.map(Response::new)
    }
}

async fn refund(
    operation: Operation,
    request: pb::RefundTransferRequest,
) -> Result<pb::RefundTransferResponse, Status> {
    let pb::RefundTransferRequest { id, transfer_id, amount, .. } = request;
    let query = pb::GetTransferRequest { transfer_id: transfer_id.clone(), consistency: None };
    let original = operation.get_transfer(query).await?;
    let Some(mut reversal) = original.reversal() else {
        let state = original.state().as_str_name().trim_start_matches("TRANSFER_STATE_").to_lowercase();
        let message = format!("has nothing to reverse: the transfer is {state}");
        return Err(invalid("transfer_id", Reason::NotAllowed, message));
    };
    if amount > 0 {
        reversal.amount = amount;
    }
    let command = pb::ReverseTransfer { original_id: transfer_id, transfer: Some(reversal) };
    let result = operation.execute(id, pb::command::Body::ReverseTransfer(command)).await?;
    Ok(pb::RefundTransferResponse { result: Some(result) })
}
