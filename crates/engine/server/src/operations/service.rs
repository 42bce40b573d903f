//! Starts operations, either on the node that received them or on the leader.

use std::sync::Arc;

use tonic::{Request, Response, Status};

use super::operation::{Backend, Operation};
use crate::auth::authenticate::Caller;
use crate::commands::Commands;
use crate::field_check::refuse_unknown_in;
use crate::forward::Forwarder;
use crate::history::History;
use crate::query::{Queries, QueryRpcs, ReportCache};
use counterfoil_proto::rpc::{Payload as _, UnaryRequest};

pub(super) type RpcResult<R> = Result<Response<R>, Status>;

/// The operation service of one node.
pub(crate) struct Operations {
    backend: Arc<Backend>,
    /// The progress of the unfinished calls of `QuarantineRecall`.
    pub(super) recalls: ReportCache,
}

impl Operations {
    pub(crate) fn new(commands: Commands, queries: Queries, history: History) -> Self {
        let backend = Backend { commands, queries: QueryRpcs(queries), history };
        Self { backend: Arc::new(backend), recalls: ReportCache::default() }
    }

    /// Starts an operation on this node. Use it if the ledger rejects the commands when their inputs are outdated.
    pub(super) fn begin<Q>(&self, request: &Request<Q>) -> Result<Operation, Status> {
        refuse_unknown_in(request)?;
        let caller = Caller::of(request)?;
        caller.take_read()?;
        Ok(Operation::new(self.backend.clone(), caller, self.backend.commands.time_left(request)))
    }

    /// Runs an operation on the leader, and starts it again after a leader change.
    pub(super) async fn run_on_leader<Q, F>(
        &self,
        request: Request<Q>,
        run: impl Fn(Operation, Q) -> F,
    ) -> RpcResult<Q::Response>
    where
        Q: UnaryRequest + Clone,
        F: Future<Output = Result<Q::Response, Status>>,
    {
        let commands = &self.backend.commands;
        refuse_unknown_in(&request)?;
        let is_forwarded = Forwarder::is_forwarded(&request);
        let mut retries = commands.forwarder.retries(commands.time_left(&request));
        loop {
            let response = if is_forwarded || commands.forwarder.leads() {
                let operation = self.begin(&request)?.on_leader();
                run(operation, request.get_ref().clone()).await
            } else {
                let caller = Caller::of(&request)?;
                let message = request.get_ref().to_bytes();
                let response = commands.forwarder.call_encoded(Q::PATH, message, &caller, retries.left()).await;
                response.and_then(Q::Response::from_bytes)
            };
            match response {
                Err(error) if !is_forwarded => retries.wait_to_retry(error).await?,
                response => return response.map(Response::new),
            }
        }
    }
}
