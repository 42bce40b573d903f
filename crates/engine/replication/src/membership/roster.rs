//! Per-member state that Raft does not track: the current address, the id of the disk that holds the member's log and
//! vote, and the last entry that it acknowledged.
//!
//! A node that returns under its old id with a different disk, or with its disk rolled back to an older state, has
//! forgotten its votes and acknowledgements. It could vote twice in one term, so it is refused.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::raft::codec;
use crate::types::{LogId, Membership, Node, NodeId};
use counterfoil_store::Position;
use counterfoil_store::identity::DiskId;

/// The reason a peer is not accepted under its node id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum IdentityError {
    /// The peer's disk id differs from the recorded one.
    #[error(
        "node {node} is registered with disk {:032x} but has disk {:032x}: its data was lost or belongs to \
         another node. The node may have voted, so it must not rejoin under its old id. Give the node a new id and an \
         empty data directory, and run `counterfoil ctl cluster replace {node} NEW-ID`",
        recorded.0, found.0
    )]
    OtherDisk {
        /// The peer's node id.
        node: NodeId,
        /// The disk id that the cluster has recorded.
        recorded: DiskId,
        /// The peer's actual disk id.
        found: DiskId,
    },
    /// The peer was removed from the cluster.
    #[error("node {0} was removed from the cluster, and ids are never reused: add it under a new id")]
    Removed(NodeId),
}

/// The tracked state of all members. Connections and streams share it instead of holding copies, so they see updates.
#[derive(Debug, Default)]
pub(crate) struct Roster {
    inner: Mutex<RosterState>,
}

#[derive(Debug, Default)]
struct RosterState {
    members: BTreeMap<NodeId, Node>,
    learners: BTreeSet<NodeId>,
    /// Observed disk ids that the membership does not record yet.
    observed_disks: BTreeMap<NodeId, DiskId>,
    /// The last entry that each follower acknowledged to this node as leader, and the term in which it did so.
    acknowledged: BTreeMap<NodeId, Acknowledgement>,
    /// Members that reported being under repair.
    under_repair: BTreeMap<NodeId, FollowerRepair>,
}

/// The tracked state of a member under repair.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct FollowerRepair {
    /// The term in which this node, as leader, learned of the repair; 0 if this node learned of the repair as a
    /// candidate.
    term: u64,
    /// The number of the repair attempt.
    repair: u64,
    /// The log index that the member must reach to complete its repair: the last index of this leader's log when the
    /// leader learned of the repair.
    goal: u64,
}

#[derive(Debug, Clone, Copy)]
struct Acknowledgement {
    term: u64,
    last: LogId,
    /// Whether the follower's loss of this entry has been logged.
    loss_logged: bool,
}

impl Roster {
    fn lock(&self) -> MutexGuard<'_, RosterState> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces the membership, and drops the state of former members.
    pub fn set_members(&self, membership: &Membership) {
        let mut inner = self.lock();
        if !membership.nodes().eq(&inner.members) {
            inner.members = membership.nodes().map(|(id, node)| (*id, node.clone())).collect();
        }
        let RosterState { members, learners, observed_disks, acknowledged, under_repair } = &mut *inner;
        *learners = membership.non_write_voter_ids().collect();
        observed_disks.retain(|id, _| members.contains_key(id));
        acknowledged.retain(|id, _| members.contains_key(id));
        under_repair.retain(|id, _| members.contains_key(id));
    }

    /// Returns the number of members.
    pub fn len(&self) -> usize {
        self.lock().members.len()
    }

    /// Returns whether a node is a member that does not vote.
    pub fn is_learner(&self, id: NodeId) -> bool {
        self.lock().learners.contains(&id)
    }

    /// Returns a member's current addresses.
    pub fn node(&self, id: NodeId) -> Option<Node> {
        self.lock().members.get(&id).cloned()
    }

    /// Returns a member's recorded disk id.
    pub fn disk(&self, id: NodeId) -> Option<DiskId> {
        let inner = self.lock();
        inner.members.get(&id).and_then(|node| node.disk).or_else(|| inner.observed_disks.get(&id).copied())
    }

    /// Checks a peer's disk id. If the member has no recorded disk id yet, records this one.
    pub fn check_disk(&self, id: NodeId, disk: DiskId) -> Result<(), IdentityError> {
        let mut inner = self.lock();
        let RosterState { members, observed_disks, .. } = &mut *inner;
        // A peer that this node does not know as a member is checked once it becomes one.
        let Some(node) = members.get(&id) else { return Ok(()) };
        let recorded = node.disk.unwrap_or_else(|| *observed_disks.entry(id).or_insert(disk));
        if recorded == disk { Ok(()) } else { Err(IdentityError::OtherDisk { node: id, recorded, found: disk }) }
    }

    /// Records the last entry that a follower acknowledged to this node as the leader of `term`.
    pub fn acknowledge(&self, id: NodeId, term: u64, last: Option<LogId>) {
        let Some(last) = last else { return };
        let mut inner = self.lock();
        let recorded = inner.acknowledged.entry(id).or_insert(Acknowledgement { term, last, loss_logged: false });
        if (recorded.term, recorded.last) < (term, last) {
            *recorded = Acknowledgement { term, last, loss_logged: false };
        }
    }

    /// Returns the last entry that a follower acknowledged to this node as the leader of `term`.
    pub fn acknowledged(&self, id: NodeId, term: u64) -> Option<LogId> {
        self.lock().acknowledged.get(&id).filter(|recorded| recorded.term == term).map(|recorded| recorded.last)
    }

    /// Records that a follower is under repair: it may have lost acknowledged entries, which are replicated again.
    ///
    /// `last` is the last index of this leader's log. Consider the entries that the follower acknowledged, to this
    /// leader or an earlier one, and that are or will be committed: this leader's log holds all of them at or before
    /// `last`. So `last` becomes the goal that the follower must reach before it votes again.
    pub fn under_repair(&self, id: NodeId, term: u64, repair: u64, last: u64) {
        let mut inner = self.lock();
        let recorded =
            inner.under_repair.get(&id).is_some_and(|recorded| (recorded.term, recorded.repair) == (term, repair));
        if !recorded {
            tracing::warn!(node = id, goal = last, "a follower is under repair; replicating its missing entries");
            inner.under_repair.insert(id, FollowerRepair { term, repair, goal: last });
        }
    }

    /// Discards the acknowledgements of a follower under repair that reported a missing entry.
    pub fn reset_acknowledged(&self, id: NodeId) {
        self.lock().acknowledged.remove(&id);
    }

    /// Records whether a voter reported being under repair in its response to a vote request.
    pub fn note_repair(&self, id: NodeId, under_repair: bool) {
        let mut inner = self.lock();
        if under_repair {
            inner.under_repair.entry(id).or_default();
        } else {
            inner.under_repair.remove(&id);
        }
    }

    /// Records that a follower is not under repair.
    pub fn clear_repair(&self, id: NodeId) {
        if self.lock().under_repair.remove(&id).is_some() {
            tracing::info!(node = id, "a follower completed its repair");
        }
    }

    /// Returns a follower's repair number and goal index, if it reported the repair to this node as the leader of
    /// `term`.
    pub fn repair_goal(&self, id: NodeId, term: u64) -> Option<(u64, u64)> {
        let inner = self.lock();
        inner
            .under_repair
            .get(&id)
            .filter(|recorded| recorded.term == term)
            .map(|recorded| (recorded.repair, recorded.goal))
    }

    /// Returns the members that this node knows to be under repair.
    pub fn all_under_repair(&self) -> BTreeSet<NodeId> {
        self.lock().under_repair.keys().copied().collect()
    }

    /// Returns whether a follower has lost an acknowledged entry, which Raft assumes to be impossible. `conflict` is
    /// the entry that the follower reports as missing. Logs the first occurrence.
    pub fn reverted(&self, id: NodeId, term: u64, conflict: LogId) -> bool {
        let mut inner = self.lock();
        let Some(recorded) = inner.acknowledged.get_mut(&id) else { return false };
        if recorded.term != term || conflict.index > recorded.last.index {
            return false;
        }
        if !std::mem::replace(&mut recorded.loss_logged, true) {
            let (acknowledged, missing) = (codec::position(recorded.last), codec::position(conflict));
            tracing::error!(
                node = id,
                %acknowledged,
                %missing,
                "a follower is missing entries that it acknowledged: its data directory was rolled back to an \
                 older state. Replication to it has stopped; replace it with a new node"
            );
        }
        true
    }
}

/// Returns whether a node still has an entry that it acknowledged, in its log or its applied state.
pub(crate) fn still_has(acknowledged: Position, log: Option<Position>, applied: Position) -> bool {
    log.unwrap_or_default().max(applied) >= acknowledged
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::types::{LogIndex, Term};

    fn roster(disk: Option<DiskId>) -> Roster {
        let roster = Roster::default();
        let node = Node { disk, ..Node::at("h:1", "h:2") };
        let voters = vec![[1_u64].into()];
        roster.set_members(&Membership::new(voters, BTreeMap::from([(1, node)])).expect("a membership"));
        roster
    }

    #[test]
    fn member_is_bound_to_its_first_disk_id() {
        let (first, second) = (DiskId(1), DiskId(2));
        let named = roster(Some(first));
        assert_eq!(named.check_disk(1, first), Ok(()));
        assert_eq!(
            named.check_disk(1, second),
            Err(IdentityError::OtherDisk { node: 1, recorded: first, found: second })
        );
        let unnamed = roster(None);
        assert_eq!(unnamed.disk(1), None);
        assert_eq!(unnamed.check_disk(1, first), Ok(()));
        assert!(unnamed.check_disk(1, second).is_err());
        assert_eq!(unnamed.disk(1), Some(first));
        assert_eq!(unnamed.check_disk(7, first), Ok(()), "not a member yet");
        assert_eq!(unnamed.disk(7), None);
    }

    #[test]
    fn losing_an_entry_acknowledged_in_this_term_is_detected() {
        let id = LogId::new_term_index;
        let roster = roster(None);
        assert!(!roster.reverted(1, 3, id(2, 5)), "nothing was acknowledged");
        roster.acknowledge(1, 3, Some(id(2, 5)));
        roster.acknowledge(1, 3, Some(id(2, 4)));
        assert_eq!(roster.acknowledged(1, 3), Some(id(2, 5)), "acknowledgements never move backwards");
        assert!(!roster.reverted(1, 3, id(2, 6)));
        assert!(roster.reverted(1, 3, id(2, 5)));
        assert!(roster.reverted(1, 3, id(1, 2)));
        assert!(!roster.reverted(1, 4, id(1, 2)), "acknowledgements from another term do not count");
        roster.acknowledge(1, 4, Some(id(2, 3)));
        assert_eq!(roster.acknowledged(1, 4), Some(id(2, 3)), "a new term resets the acknowledgement");
    }

    #[test]
    fn applied_entries_need_not_be_in_the_log() {
        let at = |term, index| Position { term: Term(term), index: LogIndex(index) };
        assert!(still_has(at(2, 5), Some(at(2, 5)), at(1, 1)));
        assert!(still_has(at(2, 5), None, at(2, 9)), "a snapshot was installed");
        assert!(!still_has(at(2, 5), Some(at(2, 4)), at(2, 4)));
        assert!(!still_has(at(2, 5), None, Position::default()));
    }
}
