//! Leadership transfer, triggered by an operator, a shutdown, a stalled disk or a wrong clock.

use openraft::{Instant as _, ServerState};
use tokio::time::timeout;

use crate::fault::Fault;
use crate::health::status;
use crate::replica::Replica;
use crate::types::{Node, NodeId};

/// The number of failed leadership transfer attempts after which the leader's node stops. Only attempts made while the
/// leader still had a quorum count.
const TRIES: u32 = 3;

/// The reason a leadership transfer failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TransferError {
    /// This node is not the leader.
    #[error("this node is not the leader")]
    NotLeader {
        /// The leader, if this node knows it.
        leader: Option<(NodeId, Node)>,
    },
    /// The requested node is not an eligible voter, or no voter is eligible.
    #[error("no eligible voter to transfer leadership to: it must be another node, reachable and not under repair")]
    NoCandidate,
    /// No other node became leader in time.
    #[error("leadership transfer timed out")]
    TimedOut,
    /// The node is stopping.
    #[error("the node is shutting down")]
    ShuttingDown,
}

impl Replica {
    /// Transfers leadership to the voter `to`, or else to the voter with the most complete log, and waits until it has
    /// taken over. Returns the new leader, which may differ from `to`.
    ///
    /// A leader that has started a transfer accepts no more proposals, and openraft cannot abort a transfer. So the
    /// transfer continues even if the caller stops waiting. If the target does not take over, the transfer is retried
    /// with the reachable voter that has the most complete log. After three attempts that failed while this leader
    /// still had a quorum, this node stops and the others elect a leader.
    ///
    /// # Errors
    /// See [`TransferError`]. After [`TransferError::TimedOut`] the transfer may still complete.
    pub async fn transfer_leadership(&self, to: Option<NodeId>) -> Result<NodeId, TransferError> {
        let target = self.successor(|id| to.is_none_or(|to| to == id))?;
        let moves = tokio::spawn(self.clone().run_transfer(target));
        match timeout(self.shared.peers.config().transfer_timeout * TRIES, moves).await {
            Ok(Ok(moved)) => moved,
            Ok(Err(_)) => Err(TransferError::ShuttingDown),
            Err(_) => Err(TransferError::TimedOut),
        }
    }

    async fn run_transfer(self, mut target: NodeId) -> Result<NodeId, TransferError> {
        let me = self.shared.peers.me();
        let mut leadership = self.leadership();
        let mut tries = 0;
        while tries < TRIES {
            let trigger = self.shared.raft.trigger().transfer_leader(target).await;
            trigger.map_err(|_| TransferError::ShuttingDown)?;
            let moved = leadership.wait_for(|now| now.leader.as_ref().is_some_and(|(id, _)| *id != me));
            match timeout(self.shared.peers.config().transfer_timeout, moved).await {
                Ok(Ok(now)) => return now.leader.as_ref().map(|(id, _)| *id).ok_or(TransferError::TimedOut),
                Ok(Err(_)) => return Err(TransferError::ShuttingDown),
                Err(_) => {}
            }
            // Only count attempts made with a quorum: a partitioned leader cannot know whether it was already replaced.
            tries += u32::from(leadership.borrow().serving);
            match self.successor(|_| true) {
                Ok(other) => target = other,
                Err(TransferError::NotLeader { leader: Some((id, _)) }) if id != me => return Ok(id),
                Err(_) => {}
            }
        }
        let reason = "leadership transfer failed: no other node took over".to_owned();
        self.shared.apply.faults().report(Fault::Raft(reason));
        Err(TransferError::TimedOut)
    }

    /// Chooses the transfer target: among the reachable voters that are eligible, the one with the most complete log.
    pub(crate) fn successor(&self, is_eligible: impl Fn(NodeId) -> bool) -> Result<NodeId, TransferError> {
        let me = self.shared.peers.me();
        let metrics = status::metrics(&self.shared.raft);
        if metrics.state != ServerState::Leader {
            return Err(TransferError::NotLeader { leader: status::leader(&self.shared.raft) });
        }
        let contact_window = self.shared.peers.config().election_max;
        let alive = |id: &NodeId| {
            let acked = metrics.heartbeat.as_ref().and_then(|peers| *peers.get(id)?);
            acked.is_some_and(|acked| acked.elapsed() < contact_window)
        };
        let under_repair = self.shared.peers.roster().all_under_repair();
        let fit = |id: &NodeId| is_eligible(*id) && alive(id) && !under_repair.contains(id);
        let voters = metrics.membership_config.voter_ids().filter(|id| *id != me).filter(fit);
        let matched = |id: &NodeId| metrics.replication.as_ref().and_then(|peers| *peers.get(id)?);
        voters.max_by_key(matched).ok_or(TransferError::NoCandidate)
    }
}
