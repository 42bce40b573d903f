//! Detects a dead or hung leader without waiting for the leader lease and an election timeout to expire.
//!
//! A follower suspects the leader in three cases:
//!
//! - **The process has died.** Every node keeps a liveness stream open to the leader, on which nothing is ever sent.
//!   The stream ends, and the leader's port refuses connections.
//! - **The leader is paused or partitioned.** Its heartbeats stop for unusually long, and a probe gets no response.
//! - **The leader can send but not receive.** Its heartbeats report that no quorum responds, and a probe gets no
//!   response.
//!
//! No case proves that the leader is dead, but safety does not require proof. This node only drops the leader
//! lease (its promise not to vote for another node) and starts a PreVote (Raft thesis section 9.6). Another voter
//! grants the PreVote only if it also suspects the leader, or if its own lease has expired. No read or acknowledgement
//! relies on a lease, so dropping a lease too early can cause an election but never a wrong result.

use std::error::Error as _;
use std::sync::Mutex;
use std::time::Duration;

use openraft::raft::TransferLeaderRequest;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use crate::fault::Fault;
use crate::health::status::{self, Leadership};
use crate::replica::Replica;
use crate::transport::peers::{Client, Peers};
use crate::types::{Node, NodeId, Vote};
use counterfoil_machine::lock;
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

/// The suspicion level at which a silent leader is probed. A leader whose heartbeats are irregular, for example under
/// heavy load, reaches this level later.
const PHI_SUSPECT: f64 = 8.0;

/// The lease that this node dropped most recently.
///
/// openraft does not renew a dropped lease until the next term. After a false suspicion, this node would therefore
/// grant the PreVote of any node that loses contact with the leader. [`Self::is_renewed`] restores the protection.
#[derive(Debug, Default)]
pub(crate) struct DroppedLease(Mutex<Option<(Vote, Instant)>>);

impl DroppedLease {
    /// Returns whether the leader of `vote` has resumed its heartbeats since this node dropped the leader's lease, and
    /// the latest heartbeat is recent enough for a lease.
    pub(crate) fn is_renewed(&self, vote: &Vote, peers: &Peers) -> bool {
        let Some((_, dropped_at)) = lock(&self.0).filter(|(dropped, _)| dropped == vote) else { return false };
        let (silence, config) = (peers.cluster_metrics().leader_silence(), peers.config());
        // Ignore a heartbeat that was already in flight when the lease was dropped.
        silence + config.heartbeat < dropped_at.elapsed() && silence < config.election_max
    }
}

/// The leader whose latest heartbeat has reported that no quorum responds to it, if any.
#[derive(Debug, Default)]
pub(crate) struct UnansweredLeader(watch::Sender<Option<NodeId>>);

impl UnansweredLeader {
    /// Records a heartbeat of the current leader.
    pub(crate) fn record(&self, leader: NodeId, has_majority: bool) {
        let now = (!has_majority).then_some(leader);
        self.0.send_if_modified(|before| std::mem::replace(before, now) != now);
    }
}

/// The result of probing a leader.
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
            let has_died = async { self.hold_liveness_stream(id, &node).await && self.is_dead(id, &node).await };
            let suspicion = tokio::select! {
                changed = leadership.wait_for(has_changed) => match changed {
                    Ok(_) => continue,
                    Err(_) => return Ok(()),
                },
                has_died = has_died => has_died.then_some("the leader's process has died"),
                () = self.wait_until_hung(id, &node) => Some("the leader does not respond"),
                () = self.wait_until_unreachable(id, &node) => Some("the leader receives no messages"),
            };
            // A node under repair must neither campaign nor drop a leader's lease.
            if let Some(reason) = suspicion.filter(|_| !self.shared.repair.is_in_progress()) {
                self.elect_another(id, reason).await?;
            }
            sleep(self.shared.peers.config().heartbeat).await;
        }
    }

    /// Holds a liveness stream to the leader until it ends. Returns whether the leader may have died.
    async fn hold_liveness_stream(&self, id: NodeId, node: &Node) -> bool {
        let peers = &self.shared.peers;
        let request = pb::AttendRequest { header: Some(peers.route(id).header()) };
        let open = |mut client: Client| async move { client.attend(request).await };
        match peers.open_stream(id, node, peers.config().call_timeout, open).await {
            Ok(mut open) => {
                // The leader never sends a message, so any result means that the stream ended.
                let _ = open.message().await;
                true
            }
            Err(status) => matches!(classify_probe(&Err(status)), ProbeResult::Refused | ProbeResult::Broken),
        }
    }

    /// Sends the leader a small request, and waits one heartbeat interval for the response.
    async fn probe(&self, id: NodeId, node: &Node) -> ProbeResult {
        self.probe_within(id, node, self.shared.peers.config().heartbeat).await
    }

    async fn probe_within(&self, id: NodeId, node: &Node, limit: Duration) -> ProbeResult {
        classify_probe(&self.shared.peers.state_of(id, node, limit).await)
    }

    /// Waits until the leader has been silent for the minimum election timeout, is suspected by the failure detector,
    /// and then fails a probe. The probe prevents a false suspicion if it was this node that was paused.
    async fn wait_until_hung(&self, id: NodeId, node: &Node) {
        let (config, metrics) = (self.shared.peers.config(), self.shared.peers.cluster_metrics());
        let silence = || metrics.liveness(id).map_or(Duration::ZERO, |leader| leader.silence);
        let is_suspected = || {
            let phi = metrics.liveness(id).and_then(|leader| leader.phi);
            silence() >= config.election_min && phi.is_some_and(|phi| phi >= PHI_SUSPECT)
        };
        loop {
            let rest = config.election_min.checked_sub(silence()).filter(|rest| !rest.is_zero());
            sleep(rest.unwrap_or(config.heartbeat / 2)).await;
            if is_suspected() && self.probe(id, node).await != ProbeResult::Alive && is_suspected() {
                return;
            }
        }
    }

    /// Waits until the leader reports that no quorum responds to it, and fails a probe. The probe prevents a false
    /// suspicion if it is the other followers that are slow or lost. The leader also misses responses that are merely
    /// late, so the probe waits longer than it does.
    async fn wait_until_unreachable(&self, id: NodeId, node: &Node) {
        let limit = self.shared.peers.config().heartbeat * 2;
        let mut reports = self.shared.peers.unanswered_leader().0.subscribe();
        loop {
            reports.wait_for(|leader| *leader == Some(id)).await.map(drop).expect("the peers own the sender");
            if self.probe_within(id, node, limit).await != ProbeResult::Alive && *reports.borrow() == Some(id) {
                return;
            }
            sleep(self.shared.peers.config().heartbeat).await;
        }
    }

    /// Probes a leader whose liveness stream ended, and returns whether its process is dead.
    async fn is_dead(&self, id: NodeId, node: &Node) -> bool {
        let mut broken = 0;
        for _ in 0..PROBES_MAX {
            match self.probe(id, node).await {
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

    /// Repeats PreVote rounds until there is a new leader, the old leader returns, or the election timeouts take over.
    /// Nodes with lower ids go first, to avoid a split vote.
    async fn elect_another(&self, dead: NodeId, reason: &str) -> Result<(), Fault> {
        let stopped = |error: &dyn std::fmt::Display| Fault::Raft(error.to_string());
        let metrics = status::metrics(&self.shared.raft);
        let vote: Vote = metrics.vote;
        if !vote.committed || vote.leader_id.voted_for != dead {
            return Ok(());
        }
        tracing::info!(leader = dead, "{reason}; starting an election");
        let (peers, me) = (&self.shared.peers, self.shared.peers.me());
        *lock(&peers.dropped_lease().0) = Some((vote, Instant::now()));
        let voters = metrics.membership_config.voter_ids();
        let before = voters.filter(|id| *id != dead && *id < me).count() as u32;
        // Drop the leader lease by simulating a leadership transfer to node 0. No node has that id, so openraft drops
        // the lease and does nothing else.
        let release = TransferLeaderRequest::new(vote, 0, None);
        let released = self.shared.raft.handle_transfer_leader(release).await;
        released.map_err(|fatal| stopped(&fatal))?.ok();
        let until = Instant::now() + peers.config().election_max * 2;
        let mut leadership = self.leadership();
        // Even the node with the lowest id pauses, to give the other nodes time to notice the leader's death.
        let mut pause = PROBE_PAUSE + STAGGER * before;
        while Instant::now() < until {
            let other = |now: &Leadership| now.leader.as_ref().is_some_and(|(id, _)| *id != dead);
            if timeout(pause, leadership.wait_for(other)).await.is_ok()
                || peers.dropped_lease().is_renewed(&vote, peers)
            {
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

    #[tokio::test(start_paused = true)]
    async fn later_heartbeats_renew_a_dropped_lease() {
        use counterfoil_store::identity::{ClusterId, DiskId};
        use openraft::vote::RaftLeaderId;
        let (config, dial) = (crate::ReplicationConfig::default(), counterfoil_net::dial_tcp());
        let peers = Peers::new(ClusterId(1), 2, DiskId(1), config.clone(), dial, Default::default()).expect("valid");
        let vote = |term| Vote { leader_id: RaftLeaderId::new(term, 1), committed: true };
        let heartbeat = || peers.cluster_metrics().led_by(1, counterfoil_core::types::Term(1), 0);
        let lease = DroppedLease(Mutex::new(Some((vote(1), Instant::now()))));
        sleep(config.heartbeat / 2).await;
        heartbeat();
        assert!(!lease.is_renewed(&vote(1), &peers), "this heartbeat was in flight");
        sleep(config.heartbeat).await;
        heartbeat();
        assert!(lease.is_renewed(&vote(1), &peers));
        assert!(!lease.is_renewed(&vote(2), &peers), "openraft manages the lease of a later term");
        sleep(config.election_max).await;
        assert!(!lease.is_renewed(&vote(1), &peers), "the renewed lease has expired");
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
