//! A node's status: its role, its view of the cluster, and its log positions.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::metrics::RaftMetrics;
use openraft::{Instant as _, ServerState};

use crate::config::ReplicationConfig;
use crate::health::metrics::{ReplicaMetrics, Sample};
use crate::membership::absence::MissingNode;
use crate::raft::state_machine::Raft;
use crate::repair::log_repair::RepairStatus;
use crate::types::{AppliedPosition, LogId, Node, NodeId, TypeConfig};
use counterfoil_core::types::{LogIndex, Sequence, Term};

/// A node's Raft role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// Orders the entries of the log.
    Leader,
    /// Replicates the leader's log and votes.
    Follower,
    /// Is campaigning for leadership.
    Candidate,
    /// Replicates the log without voting. Also the role before the first contact with a cluster.
    Learner,
    /// Is stopping or has failed.
    Stopped,
}

/// The current leadership, as seen by one node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Leadership {
    /// The term.
    pub term: Term,
    /// Whether this node accepts proposals: it is the leader, a quorum recently confirmed its leadership, the cluster's
    /// initial feature level is set, and the startup check for a superseding recovery has finished.
    pub serving: bool,
    /// The leader and its addresses.
    pub leader: Option<(NodeId, Node)>,
}

/// The status of one member, as seen by a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerStatus {
    /// The member's addresses.
    pub node: Node,
    /// Whether the member is a voter.
    pub voter: bool,
    /// The last index at which its log is known to match the leader's. Only set on the leader.
    pub matched: Option<LogIndex>,
    /// Whether the member reported being under repair, during which it cannot become leader and normally does not vote.
    /// Only the leader, and candidates that requested the member's vote, know this.
    pub under_repair: bool,
}

/// The status of the cluster, as seen by one node.
#[derive(Debug, Clone, PartialEq)]
pub struct Status {
    /// This node.
    pub node: NodeId,
    /// Its role.
    pub role: Role,
    /// Its term.
    pub term: Term,
    /// The leader. `None` as soon as this node has had no contact with the leader for longer than the leader lease.
    pub leader: Option<(NodeId, Node)>,
    /// The last entry in its log.
    pub last: Option<LogIndex>,
    /// The last entry it knows to be committed.
    pub committed: Option<LogIndex>,
    /// The last entry it applied.
    pub applied: Option<LogIndex>,
    /// The last entry in its newest snapshot.
    pub snapshot: Option<LogIndex>,
    /// The last entry it purged from its log.
    pub purged: Option<LogIndex>,
    /// The last event it applied.
    pub sequence: Sequence,
    /// All members, including this node.
    pub members: BTreeMap<NodeId, PeerStatus>,
    /// This node's metrics.
    pub measured: ReplicaMetrics,
    /// The status of the repairs of this node's data directory.
    pub repair: RepairStatus,
    /// The members and configured nodes that are unreachable or not yet part of the cluster.
    pub absent: BTreeMap<NodeId, MissingNode>,
}

type Metrics = RaftMetrics<TypeConfig>;

/// Returns openraft's current view of this node and its cluster.
pub(crate) fn metrics(raft: &Raft) -> Metrics {
    raft.metrics().borrow_watched().clone()
}

/// Returns the leader, if this node knows it.
pub(crate) fn leader(raft: &Raft) -> Option<(NodeId, Node)> {
    let receiver = raft.server_metrics();
    let metrics = receiver.borrow_watched();
    let id = metrics.current_leader?;
    let node = metrics.membership_config.get_node(&id)?;
    Some((id, node.clone()))
}

/// Returns the leadership according to Raft alone: `serving` is set if this node is the leader, and a quorum has
/// confirmed its leadership within `quorum_loss`.
pub(crate) fn leadership(raft: &Raft, quorum_loss: Duration) -> Leadership {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    let leads = metrics.state == ServerState::Leader && metrics.running_state.is_ok();
    let alone = metrics.membership_config.voter_ids().eq([metrics.id]);
    let confirmed = alone || metrics.last_quorum_acked.is_some_and(|acked| acked.elapsed() < quorum_loss);
    let leader = metrics.current_leader.and_then(|id| {
        let node = metrics.membership_config.get_node(&id)?;
        Some((id, node.clone()))
    });
    Leadership { term: Term(metrics.current_term), serving: leads && confirmed, leader }
}

/// Builds the full status.
pub(crate) fn status(
    raft: &Raft,
    applied: AppliedPosition,
    measured: ReplicaMetrics,
    repair: RepairStatus,
    under_repair: &BTreeSet<NodeId>,
    mut absent: BTreeMap<NodeId, MissingNode>,
) -> Status {
    let metrics = metrics(raft);
    // The membership may have changed since the last check for missing nodes.
    absent.retain(|id, it| it.why.is_of_member() == metrics.membership_config.get_node(id).is_some());
    let index = |id: Option<LogId>| id.map(|id| LogIndex(id.index));
    let voters: Vec<NodeId> = metrics.membership_config.voter_ids().collect();
    let member = |id: &NodeId, node: &Node| PeerStatus {
        node: node.clone(),
        voter: voters.contains(id),
        matched: metrics.replication.as_ref().and_then(|peers| index(*peers.get(id)?)),
        under_repair: if *id == metrics.id { repair.now.is_some() } else { under_repair.contains(id) },
    };
    let role = match metrics.state {
        _ if metrics.running_state.is_err() => Role::Stopped,
        ServerState::Learner => Role::Learner,
        ServerState::Follower => Role::Follower,
        ServerState::Candidate => Role::Candidate,
        ServerState::Leader => Role::Leader,
        ServerState::Shutdown => Role::Stopped,
    };
    Status {
        node: metrics.id,
        role,
        term: Term(metrics.current_term),
        leader: leader(raft).filter(|_| measured.leaderless_now.is_none()),
        last: metrics.last_log_index.map(LogIndex),
        committed: index(metrics.local_committed),
        applied: index(metrics.last_applied).map(|queued| queued.min(applied.index)),
        snapshot: index(metrics.snapshot),
        purged: index(metrics.purged),
        sequence: applied.sequence,
        members: metrics.membership_config.nodes().map(|(id, node)| (*id, member(id, node))).collect(),
        measured,
        repair,
        absent,
    }
}

/// Returns the leader's view of its followers, or `None` if this node is not the leader.
pub(crate) fn followers(raft: &Raft, config: &ReplicationConfig) -> Option<BTreeMap<NodeId, Sample>> {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    if metrics.state != ServerState::Leader {
        return None;
    }
    let last = metrics.last_log_index.unwrap_or(0);
    let sample = |id: &NodeId| {
        let acked = metrics.heartbeat.as_ref().and_then(|peers| *peers.get(id)?);
        let matched = metrics.replication.as_ref().and_then(|peers| *peers.get(id)?);
        let is_voter = metrics.membership_config.voter_ids().any(|voter| voter == *id);
        let contact_window = if is_voter { config.quorum_loss } else { config.in_sync_lag_max() };
        Sample {
            reachable: acked.is_some_and(|acked| acked.elapsed() < contact_window),
            matched: matched.map_or(0, |matched| matched.index),
            last,
        }
    };
    let others = metrics.membership_config.nodes().map(|(id, _)| *id).filter(|id| *id != metrics.id);
    Some(others.map(|id| (id, sample(&id))).collect())
}
