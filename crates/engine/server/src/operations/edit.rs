//! Edits: operations that read a production record, change it and write it back.

use bytes::Bytes;
use tonic::{Request, Status};

use super::operation::{Attempt, Operation};
use super::service::{Operations, RpcResult};
use counterfoil_proto::rpc::UnaryRequest;
use counterfoil_proto::v1 as pb;

/// The request of an edit.
pub(super) trait EditRequest: UnaryRequest + Clone {
    fn command_id(&self) -> &Bytes;
    fn rejected(result: pb::CommandResult) -> Self::Response;
}

macro_rules! edits {
    ($($request:ident -> $response:ident;)*) => {$(
        impl EditRequest for pb::$request {
            fn command_id(&self) -> &Bytes {
                &self.id
            }

            #[allow(clippy::needless_update, reason = "some responses have further fields")]
            fn rejected(result: pb::CommandResult) -> pb::$response {
                pb::$response { result: Some(result), ..Default::default() }
            }
        }
    )*};
}

edits! {
    AddPlanLinesRequest -> AddPlanLinesResponse;
    AmendPurchaseRequest -> AmendPurchaseResponse;
    AmendWorkOrderRequest -> AmendWorkOrderResponse;
    EditItemDetailsRequest -> EditItemDetailsResponse;
    SaveItemRequest -> SaveItemResponse;
}

impl Operations {
    /// Runs an edit on the leader, with no other production command between its reads and its commands.
    pub(super) async fn edit<Q, F>(&self, request: Request<Q>, run: fn(Operation, Q) -> F) -> RpcResult<Q::Response>
    where
        Q: EditRequest,
        F: Future<Output = Result<Q::Response, Status>>,
    {
        self.run_on_leader(request, move |operation, message| run_exclusively(operation, message, run)).await
    }
}

async fn run_exclusively<Q, F>(
    operation: Operation,
    request: Q,
    run: fn(Operation, Q) -> F,
) -> Result<Q::Response, Status>
where
    Q: EditRequest,
    F: Future<Output = Result<Q::Response, Status>>,
{
    let operation = operation.identified_by(request.command_id(), &request);
    // This query precedes the lock, because it checks the caller and may wait for the archive.
    let attempt = operation.earlier(pb::CommandScope::Production, 0, request.command_id()).await?;
    let is_id_used = attempt.as_ref().is_some_and(Attempt::uses_id);
    if let Some(attempt) = attempt.filter(|attempt| attempt.is_same_request && attempt.result.rejection != 0) {
        return Ok(Q::rejected(pb::CommandResult { duplicate: true, ..attempt.result }));
    }
    // A used id cannot write back an outdated read, and its archived record must not delay other commands.
    let operation = if is_id_used { operation } else { operation.exclusive().await? };
    run(operation, request).await
}
