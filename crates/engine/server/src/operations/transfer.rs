//! `RefundTransfer`: reverses a transfer, given only its id.

use tonic::{Request, Response};

use super::operation::invalid;
use super::service::{Operations, RpcResult};
use crate::auth::authenticate::Caller;
use crate::compat::check_amount;
use crate::errors::ApiError;
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;

impl Operations {
    pub(crate) async fn refund_transfer(
        &self,
        request: Request<pb::RefundTransferRequest>,
    ) -> RpcResult<pb::RefundTransferResponse> {
        let operation = self.begin(&request)?;
        let profile = Caller::of(&request)?.profile();
        let pb::RefundTransferRequest { id, transfer_id, amount, full_amount } = request.into_inner();
        check_amount(amount, full_amount, profile).map_err(ApiError::from)?;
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
        Ok(Response::new(pb::RefundTransferResponse { result: Some(result) }))
    }
}
