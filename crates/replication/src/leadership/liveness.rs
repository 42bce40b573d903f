//! Detects the death of the leader's process immediately, without waiting for an election timeout.
//!
//! Every node keeps a liveness stream open to the leader, on which nothing is ever sent. When the leader's process
//! dies, the stream ends and the leader's port refuses connections. That does not prove that the leader is dead, but
//! safety does not require proof. This node only drops the leader lease (its promise not to vote for another node) and
//! starts a PreVote (Raft thesis section 9.6). Another voter grants the PreVote only if it has also seen the leader's
//! connections close, or if its own lease has expired. No read or acknowledgement relies on a lease, so dropping a
//! lease too early can cause an election but never a wrong result.
//!
//! A leader that is paused or partitioned keeps the stream open. The election timeout covers those cases.

use std::error::Error as _;
use std::time::Duration;

use openraft::raft::TransferLeaderRequest;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use crate::fault::Fault;
use crate::health::status::{self, Leadership};
use crate::replica::Replica;
use crate::transport::peers::Client;
use crate::types::{Node, NodeId, Vote};
use counterfoil_proto::raft::v1 as pb;

/// Number of consecutive probes that must fail with a broken connection before the leader is presumed dead. A single
/// refused connection is enough on its own.
const FAILURES: usize = 3;

/// Pause between probes of a leader whose liveness stream ended.
const PROBE_PAUSE: Duration = Duration::from_millis(10);

/// Maximum number of probes.
const PROBES_MAX: usize = 10;

/// A node delays its election by this much for each voter that has a lower id, to avoid split votes.
const STAGGER: Duration = Duration::from_millis(25);

/// Pause between PreVote rounds.
const PRE_VOTE_PAUSE: Duration = Duration::from_millis(60);

/// The result of probing a leader whose liveness stream ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ProbeResult {
    /// The leader is alive.
    Alive,
    /// Nothing listens at its address.
    Refused,
    /// The connection failed immediately.
    Broken,
    /// No response: the leader may be slow, paused or partitioned.
    NoResponse,
}

/// Classifies the response to a probe. An error status sent by the node itself proves that it is alive.
fn classify_probe(reply: &Result<pb::GetStateResponse, Status>) -> ProbeResult {
    let Err(status) = reply else { return ProbeResult::Alive };
    let mut cause = status.source();
    let mut broken = false;
    while let Some(error) = cause {
        broken = true;
        if let Some(io) = error.downcast_ref::<std::io::Error>() {
            match io.kind() {
                std::io::ErrorKind::ConnectionRefused => return ProbeResult::Refused,
                std::io::ErrorKind::TimedOut => return ProbeResult::NoResponse,
                _ => {}
            }
        }
        cause = error.source();
    }
    match status.code() {
        tonic::Code::DeadlineExceeded => ProbeResult::NoResponse,
        _ if broken => ProbeResult::Broken,
        _ => ProbeResult::Alive,
    }
}

impl Replica {
    /// Monitors the current leader until the node shuts down.
    ///
    /// # Errors
    /// Returns [`Fault::Raft`] if Raft has stopped.
    pub async fn monitor_leader(&self) -> Result<(), Fault> {
        let me = self.shared.peers.me();
        let mut leadership = self.leadership();
        loop {
            let other = |now: &Leadership| now.leader.as_ref().is_some_and(|(id, _)| *id != me);
            let Ok(leader) = leadership.wait_for(other).await.map(|now| now.leader.clone()) else { return Ok(()) };
            let Some((id, node)) = leader else { continue };
            let has_changed = |now: &Leadership| now.leader.as_ref().is_none_or(|(leads, _)| *leads != id);
            let ended = tokio::select! {
                changed = leadership.wait_for(has_changed) => match changed {
                    Ok(_) => continue,
                    Err(_) => return Ok(()),
                },
                ended = self.hold_liveness_stream(id, &node) => ended,
            };
            // A node under repair must neither campaign nor drop a leader's lease.
            if ended && !self.shared.repair.is_in_progress() && self.is_dead(id, &node).await {
                self.elect_another(id).await?;
            }
            sleep(self.shared.peers.config().heartbeat).await;
        }
    }

    /// Holds a liveness stream to the leader until it ends. Returns whether the leader may have died.
    async fn hold_liveness_stream(&self, id: NodeId, node: &Node) -> bool {
        let peers = &self.shared.peers;
        let request = pb::AttendRequest { header: Some(peers.route(id).header()) };
        let request_peer = |mut client: Client| async move { client.attend(request).await };
        match peers.request_peer(id, node, peers.config().call_timeout, request_peer).await {
            Ok(mut open) => {
                // The leader never sends a message, so any result means that the stream ended.
                let _ = open.message().await;
                true
            }
            Err(status) => matches!(classify_probe(&Err(status)), ProbeResult::Refused | ProbeResult::Broken),
        }
    }

    /// Probes a leader whose liveness stream ended, and returns whether its process is dead.
    async fn is_dead(&self, id: NodeId, node: &Node) -> bool {
        let peers = &self.shared.peers;
        let mut broken = 0;
        for _ in 0..PROBES_MAX {
            let request = pb::GetStateRequest { header: Some(peers.route(id).header()) };
            let request_peer = |mut client: Client| async move { client.get_state(request).await };
            match classify_probe(&peers.request_peer(id, node, peers.config().heartbeat, request_peer).await) {
                ProbeResult::Refused => return true,
                ProbeResult::Broken => broken += 1,
                ProbeResult::Alive | ProbeResult::NoResponse => return false,
            }
            if broken >= FAILURES {
                return true;
            }
            sleep(PROBE_PAUSE).await;
        }
        false
    }

    /// Repeats PreVote rounds until there is a new leader or the election timeouts take over. Nodes with lower ids go
    /// first, to avoid a split vote.
    async fn elect_another(&self, dead: NodeId) -> Result<(), Fault> {
        let stopped = |error: &dyn std::fmt::Display| Fault::Raft(error.to_string());
        let metrics = status::metrics(&self.shared.raft);
        let vote: Vote = metrics.vote;
        if !vote.committed || vote.leader_id.voted_for != dead {
            return Ok(());
        }
        tracing::info!(leader = dead, "the leader's process has died; starting an election");
        let me = self.shared.peers.me();
        let voters = metrics.membership_config.voter_ids();
        let before = voters.filter(|id| *id != dead && *id < me).count() as u32;
        // Drop the leader lease by simulating a leadership transfer to node 0. No node has that id, so openraft drops
        // the lease and does nothing else.
        let release = TransferLeaderRequest::new(vote, 0, None);
        let released = self.shared.raft.handle_transfer_leader(release).await;
        released.map_err(|fatal| stopped(&fatal))?.ok();
        let config = self.shared.peers.config();
        let until = Instant::now() + config.election_max * 2;
        let mut leadership = self.leadership();
        // Even the node with the lowest id pauses, to give the other nodes time to notice the leader's death.
        let mut pause = PROBE_PAUSE + STAGGER * before;
        while Instant::now() < until {
            let other = |now: &Leadership| now.leader.as_ref().is_some_and(|(id, _)| *id != dead);
            if timeout(pause, leadership.wait_for(other)).await.is_ok() {
                return Ok(());
            }
            self.shared.raft.trigger().elect(true).await.map_err(|fatal| stopped(&fatal))?;
            pause = PRE_VOTE_PAUSE + STAGGER * before;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn caused(kind: std::io::ErrorKind) -> Result<pb::GetStateResponse, Status> {
        Err(Status::from_error(Box::new(std::io::Error::from(kind))))
    }

    #[test]
    fn only_an_immediate_connection_failure_indicates_a_dead_leader() {
        use std::io::ErrorKind;
        assert_eq!(classify_probe(&Ok(pb::GetStateResponse::default())), ProbeResult::Alive);
        assert_eq!(classify_probe(&caused(ErrorKind::ConnectionRefused)), ProbeResult::Refused);
        assert_eq!(classify_probe(&caused(ErrorKind::ConnectionReset)), ProbeResult::Broken);
        assert_eq!(classify_probe(&caused(ErrorKind::TimedOut)), ProbeResult::NoResponse);
        assert_eq!(classify_probe(&Err(Status::deadline_exceeded("late"))), ProbeResult::NoResponse);
        assert_eq!(classify_probe(&Err(Status::failed_precondition("another disk"))), ProbeResult::Alive);
    }
}
