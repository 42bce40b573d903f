//! Detects members that are unreachable, and configured nodes that are not members.
//!
//! Each node logs once when a peer goes missing, and again when the peer returns. The status lists the nodes that are
//! currently missing. If the nodes' configured member lists differ, the cluster can form without one of the nodes,
//! which then waits indefinitely to be added. Only the waiting node, and the nodes whose configuration lists it, can
//! report that problem.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use tokio::time::{Instant, sleep};

use crate::fault::Fault;
use crate::health::status::{self, Status};
use crate::membership::absence::{Absence, MissingNode};
use crate::replica::Replica;
use crate::types::{Node, NodeId};

/// Interval between checks.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Number of consecutive requests for state digests that a member may leave without a response before it counts as
/// missing. Every node sends these requests to every other node.
const MISSED_RESPONSES_MAX: u32 = 5;

/// Grace period for nodes that start together, or a new member and the others, to find each other.
const START: Duration = Duration::from_secs(5);

/// Returns the missing nodes of a cluster that has formed: unreachable members, and configured nodes that are not
/// members. `used` has the ids of all applied memberships, which can lag behind the membership in `status`.
/// `known_for` returns how long this node has known a member.
fn missing(
    status: &Status,
    configured: &BTreeMap<NodeId, Node>,
    used: &BTreeSet<NodeId>,
    silence_max: Duration,
    known_for: impl Fn(NodeId) -> Duration,
) -> BTreeMap<NodeId, MissingNode> {
    let others = status.members.iter().filter(|(id, _)| **id != status.node);
    let silent = others.filter_map(|(id, member)| {
        let why = match status.measured.peers.get(id) {
            Some(life) if life.silence <= silence_max => return None,
            Some(_) => Absence::Lost,
            None if known_for(*id) <= START + silence_max => return None,
            None => Absence::NeverContacted,
        };
        Some((*id, MissingNode { node: member.node.clone(), why }))
    });
    let non_members = configured.iter().filter(|(id, _)| !status.members.contains_key(id) && !used.contains(id));
    let non_members = non_members.map(|(id, node)| (*id, MissingNode { node: node.clone(), why: Absence::NotMember }));
    silent.chain(non_members).collect()
}

impl Replica {
    /// Tracks missing nodes until the node shuts down. `configured` are the initial members from the configuration.
    ///
    /// # Errors
    /// Never fails. It returns a `Result` so that it can be supervised like the other tasks.
    pub async fn watch_presence(&self, configured: &BTreeMap<NodeId, Node>) -> Result<(), Fault> {
        let started = Instant::now();
        let silence_max = self.shared.peers.config().digest_interval * MISSED_RESPONSES_MAX;
        let mut known_since = BTreeMap::new();
        loop {
            let previous_check = Instant::now();
            sleep(CHECK_INTERVAL).await;
            let status = self.status();
            for id in status.members.keys() {
                known_since.entry(*id).or_insert(previous_check);
            }
            let absent = if !status.members.is_empty() {
                let used = self.shared.apply.member_ids().used;
                missing(&status, configured, &used, silence_max, |id| known_since[&id].elapsed())
            } else if started.elapsed() > START {
                self.awaited(configured).await
            } else {
                continue;
            };
            self.shared.presence.set(absent);
        }
    }

    /// Returns the nodes that this node is waiting for while it belongs to no cluster.
    async fn awaited(&self, configured: &BTreeMap<NodeId, Node>) -> BTreeMap<NodeId, MissingNode> {
        let me = self.shared.peers.me();
        let others = configured.iter().filter(|(id, _)| **id != me);
        let replies = join_all(others.map(|(&id, node)| async move { (id, node, self.contact(id, node).await) })).await;
        // This node may have been added to a cluster while it waited for the responses.
        if status::metrics(&self.shared.raft).membership_config.nodes().next().is_some() {
            return BTreeMap::new();
        }
        let has_formed = replies.iter().any(|(.., contact)| contact.as_ref().is_ok_and(|contact| contact.initialized));
        if let Some(node) = configured.get(&me).filter(|_| has_formed) {
            return BTreeMap::from([(me, MissingNode { node: node.clone(), why: Absence::AwaitingAdd })]);
        }
        let silent = replies.into_iter().filter(|(.., contact)| contact.is_err());
        silent.map(|(id, node, _)| (id, MissingNode { node: node.clone(), why: Absence::Awaited })).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::metrics::{PeerLiveness, ReplicaMetrics};
    use crate::health::status::{PeerStatus, Role};
    use crate::repair::log_repair::RepairStatus;
    use counterfoil_core::types::{Sequence, Term};

    fn status(members: &[NodeId], silences: &[(NodeId, u64)]) -> Status {
        let member = |id: &NodeId| {
            let node = Node::at(format!("n{id}:2"), format!("n{id}:1"));
            (*id, PeerStatus { node, voter: true, matched: None, under_repair: false })
        };
        let life = |(id, secs): &(NodeId, u64)| (*id, PeerLiveness { silence: Duration::from_secs(*secs), phi: None });
        Status {
            node: 1,
            role: Role::Follower,
            term: Term(1),
            leader: None,
            last: None,
            committed: None,
            applied: None,
            snapshot: None,
            purged: None,
            sequence: Sequence(0),
            members: members.iter().map(member).collect(),
            measured: ReplicaMetrics { peers: silences.iter().map(life).collect(), ..ReplicaMetrics::default() },
            repair: RepairStatus::default(),
            absent: BTreeMap::new(),
        }
    }

    #[test]
    fn missing_nodes_are_reported_with_a_reason() {
        let configured = (1..=5).map(|id| (id, Node::at(format!("n{id}:2"), format!("n{id}:1")))).collect();
        let observe = |age| {
            let status = status(&[1, 2, 3, 6], &[(2, 1), (3, 9)]);
            let known_for = |id| Duration::from_secs(if id == 6 { age } else { 3_600 });
            missing(&status, &configured, &BTreeSet::from([1, 2, 3, 5]), Duration::from_secs(5), known_for)
        };
        let whys = |age| observe(age).into_iter().map(|(id, absent)| (id, absent.why)).collect::<Vec<_>>();
        assert_eq!(
            whys(6),
            [(3, Absence::Lost), (4, Absence::NotMember)],
            "node 5 was removed; node 6 may still start"
        );
        assert_eq!(whys(11), [(3, Absence::Lost), (4, Absence::NotMember), (6, Absence::NeverContacted)]);
    }
}
