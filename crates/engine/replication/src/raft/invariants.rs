//! Asserts Raft's safety invariants where openraft calls the log and the state machine, in release builds too.
//!
//! A violation is a bug in openraft or in this crate. The node panics, which aborts the process, before it stores or
//! applies anything that could lose an acknowledged command. The assertions see only votes and log positions, so no
//! client input can trigger one.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::types::Vote;
use counterfoil_store::Position;

/// The vote and the commit position that this node has recorded so far. Neither may move backwards.
#[derive(Debug, Default)]
struct Promises {
    vote: Option<Vote>,
    committed: Option<Position>,
}

/// The checker that the log and the state machine share. The default checks nothing, because openraft's storage test
/// suite makes calls that Raft never would.
#[derive(Debug, Clone, Default)]
pub(crate) struct Invariants(Option<Arc<Mutex<Promises>>>);

impl Invariants {
    /// Creates a checker. It learns the stored vote and commit mark when openraft reads them at startup.
    pub fn enforced() -> Self {
        Self(Some(Arc::default()))
    }

    fn promises(&self) -> Option<MutexGuard<'_, Promises>> {
        self.0.as_ref().map(|promises| promises.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Asserts that terms never decrease, and that within a term a node votes for one candidate and follows one leader.
    pub fn vote(&self, vote: &Vote) {
        let Some(mut promises) = self.promises() else { return };
        if let Some(last) = &promises.vote {
            let follows_winner = vote.committed && !last.committed;
            let is_consistent = vote.leader_id == last.leader_id || follows_winner;
            let (term, last_term) = (vote.leader_id.term, last.leader_id.term);
            assert!(term > last_term || term == last_term && is_consistent, "vote {vote} contradicts vote {last}");
        }
        promises.vote = Some(*vote);
    }

    /// Asserts that the commit position never moves backwards.
    pub fn commit(&self, position: Position) {
        let Some(mut promises) = self.promises() else { return };
        if let Some(last) = promises.committed.replace(position) {
            let is_later = position.index > last.index && position.term >= last.term;
            assert!(is_later || position == last, "the commit position went back from entry {last} to {position}");
        }
    }

    /// Asserts that new entries follow the log's `last` entry, and that none is from a term that this node has not
    /// reached.
    pub fn append(&self, last: Option<Position>, entries: impl Iterator<Item = Position>) {
        let Some(promises) = self.promises() else { return };
        if let Some(newest) = assert_consecutive(last, entries).filter(|newest| Some(*newest) != last) {
            let term = promises.vote.map_or(0, |vote| vote.leader_id.term);
            assert!(newest.term.0 <= term, "appended entry {newest} is from a term after this node's term {term}");
        }
    }

    /// Asserts that entries are read back without gaps, and that their terms never decrease.
    pub fn read(&self, entries: impl Iterator<Item = Position>) {
        if self.0.is_some() {
            assert_consecutive(None, entries);
        }
    }

    /// Asserts that a truncation removes no committed entry. `keep` is the last entry that will remain, and `last` is
    /// the last entry before the truncation.
    pub fn truncate(&self, keep: Option<Position>, last: Option<Position>) {
        let Some(committed) = self.promises().and_then(|promises| promises.committed) else { return };
        let (keep, last) = (keep.map(|keep| keep.index), last.map(|last| last.index));
        assert!(
            keep >= last.min(Some(committed.index)),
            "truncating after {keep:?} removes committed entry {committed}"
        );
    }

    /// Asserts that only committed entries are applied.
    pub fn apply(&self, position: Position) {
        let Some(promises) = self.promises() else { return };
        let covers = |committed: Position| {
            position == committed || position.index < committed.index && position.term <= committed.term
        };
        assert!(
            promises.committed.is_some_and(covers),
            "entry {position} is applied, but {:?} is committed",
            promises.committed
        );
    }
}

/// Asserts that each position directly follows the one before it. Returns the last position.
fn assert_consecutive(mut last: Option<Position>, positions: impl Iterator<Item = Position>) -> Option<Position> {
    for position in positions {
        if let Some(last) = last {
            assert!(
                position.index.0 == last.index.0 + 1 && position.term >= last.term,
                "entry {position} follows entry {last}"
            );
        }
        last = Some(position);
    }
    last
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;

    use super::*;
    use counterfoil_core::types::{LogIndex, Term};

    fn at(term: u64, index: u64) -> Position {
        Position { term: Term(term), index: LogIndex(index) }
    }

    /// Returns whether a step is allowed for a node that voted for node 1 in term 3 and has committed entry 2.10.
    fn allows(step: fn(&Invariants)) -> bool {
        catch_unwind(|| {
            let invariants = Invariants::enforced();
            invariants.vote(&Vote::new(3, 1));
            invariants.commit(at(2, 10));
            step(&invariants);
        })
        .is_ok()
    }

    #[test]
    fn node_votes_once_per_term() {
        assert!(allows(|node| node.vote(&Vote::new(4, 2))));
        assert!(allows(|node| node.vote(&Vote::new_committed(3, 2))), "another candidate won");
        assert!(!allows(|node| node.vote(&Vote::new(3, 2))));
        assert!(!allows(|node| node.vote(&Vote::new_committed(2, 1))));
        assert!(!allows(|node| [1, 2].iter().for_each(|leader| node.vote(&Vote::new_committed(3, *leader)))));
    }

    #[test]
    fn log_has_no_gaps_and_its_terms_never_decrease() {
        assert!(allows(|node| node.append(Some(at(2, 11)), [at(2, 12), at(3, 13)].into_iter())));
        assert!(!allows(|node| node.append(Some(at(2, 11)), [at(2, 13)].into_iter())));
        assert!(!allows(|node| node.append(Some(at(2, 11)), [at(1, 12)].into_iter())));
        assert!(!allows(|node| node.append(Some(at(2, 11)), [at(4, 12)].into_iter())));
        assert!(!allows(|node| node.read([at(3, 5), at(2, 6)].into_iter())));
    }

    #[test]
    fn committed_entries_stay_and_only_they_are_applied() {
        assert!(allows(|node| node.truncate(Some(at(2, 10)), Some(at(2, 12)))));
        assert!(!allows(|node| node.truncate(Some(at(2, 9)), Some(at(2, 12)))));
        assert!(!allows(|node| node.truncate(None, Some(at(2, 12)))));
        assert!(!allows(|node| node.commit(at(2, 9))));
        assert!(!allows(|node| node.commit(at(3, 10))));
        assert!(allows(|node| [at(1, 9), at(2, 10)].into_iter().for_each(|entry| node.apply(entry))));
        assert!(!allows(|node| node.apply(at(2, 11))));
        assert!(!allows(|node| node.apply(at(1, 10))));
    }
}
