//! Keeps old copies of data directories from electing a leader while a member with current data may exist.
//!
//! Raft trusts a node to have every entry that it acknowledged. Two old copies break that rule: they would elect each
//! other, and their leader would overwrite the log of the third, current node. So a node that knows of a committed entry
//! from the backup target votes only for candidates that have it. The current node then wins, and the copies catch up.
//! In a cluster in good order this refuses only candidates that could not win.
//!
//! Once every other voter has campaigned without the entry, there is nothing left to protect, and the node votes as usual.
//! The new leader lets the nodes find out that they are all old copies.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::replica::Replica;
use crate::types::NodeId;
use counterfoil_store::Position;

/// The entry that a candidate's log must have. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct VoteFloor(Arc<Mutex<Floor>>);

#[derive(Debug, Default)]
struct Floor {
    entry: Option<Position>,
    /// The nodes that were missing the entry when they last campaigned.
    outdated: BTreeSet<NodeId>,
}

impl VoteFloor {
    fn lock(&self) -> MutexGuard<'_, Floor> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether this node may vote for `candidate`, whose log ends at `last`.
    pub fn admits(&self, candidate: NodeId, last: Option<Position>, other_voters: &BTreeSet<NodeId>) -> bool {
        let mut floor = self.lock();
        if last >= floor.entry {
            floor.outdated.remove(&candidate);
            return true;
        }
        floor.outdated.insert(candidate);
        other_voters.is_subset(&floor.outdated)
    }
}

impl Replica {
    /// Makes this node vote only for candidates that have the committed `entry`. Call it before peers are served.
    pub fn require_of_candidates(&self, entry: Position) {
        self.shared.vote_floor.lock().entry = Some(entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::types::{LogIndex, Term};

    #[test]
    fn an_outdated_candidate_is_admitted_only_if_every_other_voter_is_outdated() {
        let at = |term, index| Some(Position { term: Term(term), index: LogIndex(index) });
        let (floor, others) = (VoteFloor::default(), BTreeSet::from([2, 3]));
        assert!(floor.admits(2, None, &others), "no entry is known");
        floor.lock().entry = at(3, 40);
        assert!(!floor.admits(2, at(3, 39), &others));
        assert!(!floor.admits(2, at(2, 90), &others));
        assert!(floor.admits(3, at(3, 40), &others));
        assert!(floor.admits(3, at(3, 39), &others), "both are outdated");
        assert!(floor.admits(2, at(4, 1), &others));
        assert!(!floor.admits(3, at(3, 39), &others), "the other one has caught up");
    }
}
