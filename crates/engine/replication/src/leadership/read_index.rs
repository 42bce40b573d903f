//! ReadIndex (Raft thesis section 6.4): the log index that a linearizable read must wait for.
//!
//! A quorum always confirms the index. Leases are never used, because followers drop a suspected leader's lease
//! early, and a lease depends on clocks.
//!
//! Callers that arrive while a round is in flight share the next round. Sharing is correct because that round starts
//! after all of them arrived.

use std::sync::{Arc, Mutex, PoisonError};

use futures::future::BoxFuture;
use openraft::ReadPolicy;
use openraft::errors::{LinearizableReadError, RaftError};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::config::BARRIER_CALLERS_MAX;
use crate::errors::ReadError;
use crate::health::status::leader;
use crate::raft::state_machine::Raft;
use crate::transport::peers::Peers;
use counterfoil_core::types::LogIndex;
use counterfoil_proto::raft::v1 as pb;

type ReadIndexResult = Result<LogIndex, ReadError>;

/// Batches concurrent callers into one request per round.
struct Rounds {
    fetch_index: Box<dyn Fn() -> BoxFuture<'static, ReadIndexResult> + Send + Sync>,
    state: Mutex<RoundState>,
}

#[derive(Default)]
struct RoundState {
    /// Whether a task is running a round. That task also runs the next round for the waiting callers.
    busy: bool,
    /// The callers waiting for the next round.
    waiting: Option<watch::Sender<Option<ReadIndexResult>>>,
}

impl Rounds {
    async fn join(self: &Arc<Self>) -> ReadIndexResult {
        let mut reply = {
            let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
            let waiting = state.waiting.get_or_insert_with(|| watch::Sender::new(None));
            if waiting.receiver_count() >= BARRIER_CALLERS_MAX {
                return Err(ReadError::Overloaded);
            }
            let reply = waiting.subscribe();
            if !state.busy {
                state.busy = true;
                // Use a separate task, because the caller's future may be dropped while other callers depend on the
                // round. The task ends when no caller is waiting.
                tokio::spawn(self.clone().serve());
            }
            reply
        };
        match reply.wait_for(Option::is_some).await.map(|reply| reply.clone()) {
            Ok(Some(reply)) => reply,
            _ => Err(ReadError::ShuttingDown),
        }
    }

    async fn serve(self: Arc<Self>) {
        loop {
            let round = {
                let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
                match state.waiting.take() {
                    Some(round) => round,
                    None => {
                        state.busy = false;
                        return;
                    }
                }
            };
            let reply = (self.fetch_index)().await;
            round.send_replace(Some(reply));
        }
    }
}

/// Obtains read indexes. Clones share their rounds.
#[derive(Clone)]
pub(crate) struct ReadIndex {
    raft: Raft,
    here: Arc<Rounds>,
    anywhere: Arc<Rounds>,
}

impl ReadIndex {
    pub fn new(raft: Raft, peers: Peers) -> Self {
        let leader = raft.clone();
        let here = rounds(move || Box::pin(confirm_as_leader(leader.clone())));
        let (anywhere_raft, anywhere_here) = (raft.clone(), here.clone());
        let anywhere =
            rounds(move || Box::pin(confirm_anywhere(anywhere_raft.clone(), anywhere_here.clone(), peers.clone())));
        Self { raft, here, anywhere }
    }

    /// Confirms that this node is the leader, and returns the index to wait for.
    pub async fn confirm_here(&self) -> ReadIndexResult {
        self.here.join().await
    }

    /// Obtains a confirmed read index from the current leader, which may be this node.
    pub async fn confirm(&self) -> ReadIndexResult {
        if self.raft.is_leader() { self.here.join().await } else { self.anywhere.join().await }
    }
}

fn rounds(fetch_index: impl Fn() -> BoxFuture<'static, ReadIndexResult> + Send + Sync + 'static) -> Arc<Rounds> {
    Arc::new(Rounds { fetch_index: Box::new(fetch_index), state: Mutex::default() })
}

async fn confirm_as_leader(raft: Raft) -> ReadIndexResult {
    match raft.get_read_linearizer(ReadPolicy::ReadIndex).await {
        Ok(linearizer) => Ok(LogIndex(linearizer.read_log_id().index())),
        Err(RaftError::APIError(
            LinearizableReadError::ForwardToLeader(_) | LinearizableReadError::QuorumNotEnough(_),
        )) => Err(ReadError::NoLeader),
        Err(RaftError::Fatal(_)) => Err(ReadError::ShuttingDown),
    }
}

async fn confirm_anywhere(raft: Raft, here: Arc<Rounds>, peers: Peers) -> ReadIndexResult {
    let leader = leader(&raft);
    match leader {
        None => Err(ReadError::NoLeader),
        Some((id, _)) if id == peers.me() => here.join().await,
        Some((id, node)) => {
            let request = pb::GetReadIndexRequest { header: Some(peers.route(id).header()) };
            // Allow at least one leader lease (`election_max`), because the leader may wait that long for its quorum to
            // respond.
            let limit = peers.config().call_timeout.max(peers.config().election_max);
            let reply = timeout(limit, peers.call(id, &node, limit, &request)).await;
            match reply {
                Ok(Ok(response)) => Ok(LogIndex(response.index)),
                Ok(Err(status)) if status.code() == tonic::Code::ResourceExhausted => Err(ReadError::Overloaded),
                Ok(Err(_)) | Err(_) => Err(ReadError::NoLeader),
            }
        }
    }
}
