//! The leader of each term as observed by this node, for operators who investigate an incident.
//!
//! Log entries record their term but not its leader, so each node keeps this history in memory while it runs.

use std::collections::VecDeque;

use crate::types::NodeId;
use counterfoil_core::types::Term;

/// Number of terms kept. The oldest is evicted first.
const TERMS_MAX: usize = 256;

/// The leader of a term. Times are milliseconds since the Unix epoch: cluster time if this node knew it, and otherwise
/// this node's own clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TermLeader {
    /// The term.
    pub term: Term,
    /// The leader.
    pub leader: NodeId,
    /// When it was first observed as leader.
    pub from_ms: u64,
    /// When it was last observed as leader.
    pub until_ms: u64,
}

/// The terms that this node saw, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Terms(VecDeque<TermLeader>);

impl Terms {
    /// Records that `leader` is currently the leader of `term`.
    pub fn led_by(&mut self, leader: NodeId, term: Term, now_ms: u64) {
        match self.0.back_mut() {
            Some(last) if last.term == term => last.until_ms = now_ms,
            // A stale leader that does not know yet that it was replaced.
            Some(last) if last.term > term => {}
            _ => {
                if self.0.len() == TERMS_MAX {
                    self.0.pop_front();
                }
                self.0.push_back(TermLeader { term, leader, from_ms: now_ms, until_ms: now_ms });
            }
        }
    }

    /// Returns all recorded terms.
    pub fn list(&self) -> Vec<TermLeader> {
        self.0.iter().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn term_spans_the_first_to_the_last_leader_contact() {
        let mut terms = Terms::default();
        for (leader, term, now) in [(1, 1, 10), (1, 1, 20), (2, 4, 50), (1, 1, 55), (2, 4, 60)] {
            terms.led_by(leader, Term(term), now);
        }
        let recorded: Vec<_> = terms.list().iter().map(|it| (it.term.0, it.leader, it.from_ms, it.until_ms)).collect();
        assert_eq!(recorded, [(1, 1, 10, 20), (4, 2, 50, 60)]);
        for term in 5..1_000 {
            terms.led_by(3, Term(term), 70);
        }
        assert_eq!((terms.list().len(), terms.list().last().map(|it| it.term.0)), (TERMS_MAX, Some(999)));
    }
}
