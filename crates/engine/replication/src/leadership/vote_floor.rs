//! Keeps old copies of data directories from electing a leader.
//!
//! Raft trusts a node to have every entry that it acknowledged. Two old copies break that rule: they would elect each
//! other, and their leader would overwrite the log of the third, current node. So a node that knows of a committed entry
//! from the backup target votes only for candidates that have it. The current node then wins, and the copies catch up.
//! Without a current node they wait, and their logs stay unchanged. In a cluster in good order, the rule refuses only
//! candidates that could not win.

use std::sync::{Arc, Mutex};

use crate::replica::Replica;
use counterfoil_machine::lock;
use counterfoil_store::Position;

/// The committed entry that a candidate's log must reach. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct VoteFloor(Arc<Mutex<Option<Position>>>);

impl VoteFloor {
    fn raise(&self, entry: Position) {
        let mut floor = lock(&self.0);
        *floor = floor.max(Some(entry));
    }

    /// Returns whether this node may vote for a candidate whose log ends at `last`.
    pub fn admits(&self, last: Option<Position>) -> bool {
        lock(&self.0).is_none_or(|floor| last.is_some_and(|last| last.term >= floor.term && last.index >= floor.index))
    }
}

impl Replica {
    /// Makes this node vote only for candidates that have the committed `entry`. Call it before peers are served.
    pub fn require_of_candidates(&self, entry: Position) {
        self.shared.vote_floor.raise(entry);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::types::{LogIndex, Term};

    #[test]
    fn a_candidate_must_reach_both_the_term_and_the_index_of_the_latest_known_entry() {
        let at = |term, index| Position { term: Term(term), index: LogIndex(index) };
        let floor = VoteFloor::default();
        assert!(floor.admits(None));
        floor.raise(at(3, 40));
        floor.raise(at(3, 10));
        assert!(!floor.admits(None));
        for (last, is_admitted) in [(at(3, 39), false), (at(2, 90), false), (at(4, 39), false), (at(3, 40), true)] {
            assert_eq!(floor.admits(Some(last)), is_admitted, "{last}");
        }
    }
}
