//! Calls an operation and prints its result.

use bytes::Bytes;

use super::context::Context;
use super::keys::Key;
use crate::cli::error::CliError;
use crate::client::{ClientError, Refusal, api};
use crate::proto::rpc::{ApiRequest, UnaryRequest};
use api::command::Body;
use api::withdraw_goods_request::Withdrawal;

/// A request of `OperationService`.
pub trait Operation: ApiRequest + UnaryRequest {
    /// Whether a response without a result means that there was nothing to do.
    const MAY_DO_NOTHING: bool = false;

    fn set_id(&mut self, id: Bytes);
    fn result(response: &Self::Response) -> Option<&api::CommandResult>;

    /// Returns the command that the operation executes, if that helps to explain a rejection.
    fn command(&self) -> Option<Body> {
        None
    }
}

macro_rules! operations {
    ($($request:ident $(=> $command:ident)?)*) => {$(
        impl Operation for api::$request {
            fn set_id(&mut self, id: Bytes) {
                self.id = id;
            }

            fn result(response: &Self::Response) -> Option<&api::CommandResult> {
                response.result.as_ref()
            }

            $(fn command(&self) -> Option<Body> {
                $command(self)
            })?
        }
    )*};
}

operations! {
    AmendWorkOrderRequest DisassembleProductsRequest => disassembly WithdrawGoodsRequest => withdrawal
    AddPlanLinesRequest AmendPurchaseRequest EditItemDetailsRequest FirmPlannedOrdersRequest RefundTransferRequest
    RepriceOrderRequest SaveItemRequest
}

impl Operation for api::CloseIncomeRequest {
    const MAY_DO_NOTHING: bool = true;

    fn set_id(&mut self, id: Bytes) {
        self.id = id;
    }

    fn result(response: &Self::Response) -> Option<&api::CommandResult> {
        response.result.as_ref()
    }
}

fn disassembly(request: &api::DisassembleProductsRequest) -> Option<Body> {
    let api::DisassembleProductsRequest { location_id, product, recovered, options, .. } = request.clone();
    Some(Body::Disassemble(api::Disassemble { location_id, product, recovered, options }))
}

fn withdrawal(request: &api::WithdrawGoodsRequest) -> Option<Body> {
    Some(match request.withdrawal.clone()? {
        Withdrawal::UndoCompletion(undo) => Body::UndoCompletion(undo),
        Withdrawal::ReturnPurchase(give) => Body::ReturnPurchase(give),
    })
}

/// The options to which errors are attributed. Each follows a field of the request, or the reason of an error.
type Options<'a> = &'a [(&'a str, &'static str)];

impl Context {
    /// Like [`Self::execute`], for an operation. It sets the request's id.
    pub async fn operate<R: Operation>(
        &mut self,
        key: &Key,
        mut request: R,
        options: Options<'_>,
    ) -> Result<R::Response, CliError> {
        self.require_non_spreadsheet()?;
        let id = key.or_random();
        request.set_id(id.clone());
        let response = self.client.call(&request).await.map_err(|error| match error {
            ClientError::Refused(refusal) => attributed(refusal, options),
            error => key.send_error(error, &id),
        })?;
        if R::MAY_DO_NOTHING && R::result(&response).is_none() {
            return Ok(response);
        }
        let missing = || ClientError::Protocol("the response has no result".to_owned());
        self.report(R::result(&response).ok_or_else(missing)?, request.command().as_ref()).await?;
        Ok(response)
    }
}

fn attributed(refusal: Refusal, options: Options<'_>) -> CliError {
    let Some((_, option)) = options.iter().find(|(cause, _)| *cause == refusal.field || *cause == refusal.reason)
    else {
        return ClientError::Refused(refusal).into();
    };
    let reason = refusal.message.strip_prefix(&refusal.field).unwrap_or(&refusal.message);
    CliError::usage(option, reason.trim_start())
}
