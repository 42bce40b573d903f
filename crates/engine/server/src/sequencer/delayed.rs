//! Queues the requests that must wait for a read of the history or for a quorum, each in a task of its own.
//!
//! A log entry keeps its time, however late it commits. An order with a deadline is therefore stamped only after a quorum
//! has confirmed the leader.
//!
//! A reversal needs immutable records (`attach`). A [lot resolution](crate::lots) instead depends on every earlier
//! production command, so its request is queued in steps:
//!
//! 1. Lock out all other production commands.
//! 2. Queue the request's earlier commands, or an empty batch, and wait until they are applied. Everything that was
//!    queued before them is then applied too.
//! 3. Resolve the command, queue it, and unlock.
//!
//! The steps share a lane, so a resolution is never proposed in a later term than the one in which it was read.
//! Requests without production commands do not wait for the lock, except after an earlier request of their session.

use std::ops::Range;
use std::sync::Arc;

use tokio::sync::{RwLock, mpsc, oneshot};

use super::attach::{Reversal, attachments};
use super::batch::Batch;
use super::batching::{Request, RequestOutcome};
use super::lane::{Lane, Turn};
use crate::errors::ApiError;
use crate::lots::LotResolver;
use counterfoil_core::command::ResolvedCommand;
use counterfoil_core::types::{Sequence, Term};
use counterfoil_proto::convert::request::Consistency;

/// The entrance to the sequencer's queue. Cheap to clone.
#[derive(Debug, Clone)]
pub(super) struct Intake {
    pub queue: mpsc::Sender<Request>,
    pub resolver: LotResolver,
    /// Shared while production commands are being queued, and exclusive during a resolution or an edit operation.
    pub production: Arc<RwLock<()>>,
}

impl Intake {
    /// Returns whether a batch's reversals need their records attached.
    pub fn needs_records(&self, batch: &Batch) -> bool {
        !batch.reversals.is_empty() && self.resolver.history.archived_through() > Sequence(0)
    }

    /// Queues a request after the earlier requests of its lane. If the records of a reversal cannot be read, no later
    /// command is executed.
    pub async fn queue_delayed(self, mut request: Request, mut turn: Option<Turn>, term: Term) {
        let attached = match self.confirm_quorum(&request.batch).await {
            Ok(()) => self.attach_records(&mut request).await,
            Err(error) => Err(error),
        };
        if let Some(turn) = &mut turn {
            turn.wait().await;
        }
        let outcome = match attached {
            Ok(unread) if unread.is_empty() && request.batch.unresolved.is_empty() => {
                return self.queue_whole(request).await;
            }
            Ok(unread) => self.execute_in_sections(&mut request, unread, term).await,
            Err(error) => Err(error),
        };
        let outcome = outcome.map_err(|error| match (&request.lane, error) {
            (Some(lane), error) => {
                lane.close();
                error
            }
            // The term has ended, and the caller has no session.
            (None, ApiError::SessionClosed) => ApiError::NoMajority,
            (None, error) => error,
        });
        // The receiver is dropped if the client has disconnected.
        let _ = request.reply.send(outcome);
    }

    async fn confirm_quorum(&self, batch: &Batch) -> Result<(), ApiError> {
        if batch.has_deadline {
            self.resolver.reads.wait_for_consistency(Consistency::Linearizable).await
        } else {
            Ok(())
        }
    }

    /// Attaches the records of the first reversals, and returns the others.
    async fn attach_records(&self, request: &mut Request) -> Result<Vec<Reversal>, ApiError> {
        if !self.needs_records(&request.batch) {
            return Ok(Vec::new());
        }
        request.batch.attachments.clear();
        let reversals = std::mem::take(&mut request.batch.reversals);
        let section = tokio::select! {
            biased;
            read = attachments(&self.resolver.history, reversals) => read?,
            () = request.reply.closed() => return Err(ApiError::DeadlineExceeded),
        };
        request.batch.attachments = section.attachments;
        Ok(section.unread)
    }

    /// Executes the units whose records are attached, reads those of the next `unread` reversals, and so on.
    async fn execute_in_sections(
        &self,
        request: &mut Request,
        mut unread: Vec<Reversal>,
        term: Term,
    ) -> RequestOutcome {
        let lane = request.lane.clone().unwrap_or_else(|| Lane::new(term));
        let mut parts = Vec::new();
        let mut start = 0;
        loop {
            let end = unread.first().map_or(request.batch.units().len(), |reversal| reversal.unit);
            parts.extend(self.execute_in_steps(request, start..end, &lane).await?);
            if unread.is_empty() {
                return Ok(parts);
            }
            start = end;
            request.batch.reversals = unread;
            unread = self.attach_records(request).await?;
        }
    }

    async fn queue_whole(&self, request: Request) {
        let _shared = if request.batch.has_production { Some(self.production.read().await) } else { None };
        // If the sequencer has stopped, dropping the request reports the shutdown.
        drop(self.queue.send(request).await);
    }

    async fn execute_in_steps(&self, request: &Request, units: Range<usize>, lane: &Lane) -> RequestOutcome {
        let batch = &request.batch;
        let mut parts = Vec::new();
        let mut next_unit = units.start;
        for unresolved in batch.unresolved.iter().filter(|it| units.contains(&it.unit)) {
            if !self.resolver.is_required(unresolved.key, unresolved.command.clone()).await? {
                continue;
            }
            self.resolver.prefetch(&unresolved.command, batch.by()).await?;
            let exclusive = self.production.write().await;
            if request.reply.is_closed() {
                return Err(ApiError::DeadlineExceeded);
            }
            let earlier = self.queue_step(batch.slice(next_unit..unresolved.unit), lane).await;
            parts.extend(outcome_of(earlier).await?);

            let resolution = self.resolver.resolve(&unresolved.command, batch.by()).await?;
            next_unit = unresolved.unit + 1;
            let mut step = batch.slice(unresolved.unit..next_unit);
            if unresolved.command.depends_on(&resolution) {
                step.resolved = Some(Box::new(ResolvedCommand { fingerprint: unresolved.fingerprint, resolution }));
            }
            let resolved = self.queue_step(step, lane).await;
            drop(exclusive);
            parts.extend(outcome_of(resolved).await?);
        }
        if next_unit < units.end {
            let shared = self.production.read().await;
            let rest = self.queue_step(batch.slice(next_unit..units.end), lane).await;
            drop(shared);
            parts.extend(outcome_of(rest).await?);
        }
        parts.retain(|part| part.count > 0);
        Ok(parts)
    }

    /// Queues a part of a request. The request itself holds the queue's permits.
    pub async fn queue_step(&self, batch: Batch, lane: &Lane) -> oneshot::Receiver<RequestOutcome> {
        let (reply, outcome) = oneshot::channel();
        drop(self.queue.send(Request { batch, reply, lane: Some(lane.clone()), permit: None }).await);
        outcome
    }
}

pub(super) async fn outcome_of(step: oneshot::Receiver<RequestOutcome>) -> RequestOutcome {
    step.await.unwrap_or(Err(ApiError::ShuttingDown))
}
