//! Preserves the order of a session's requests across errors.
//!
//! A session pipelines its requests. If one fails because the node is briefly not the leader, later requests must not
//! be executed: the client will retry the failed request, which would then be applied out of order. A lane is therefore
//! valid for one term of one leader, and the first such error closes it. The tickets of proposals (see [`super`])
//! preserve the order of commands that are already proposed.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Term;

/// A session's ordering state in the sequencer. Clones share it.
#[derive(Debug, Clone)]
pub struct Lane {
    term: Term,
    closed: Arc<AtomicBool>,
}

impl Lane {
    /// Creates a lane for requests to the leader of `term`.
    #[must_use]
    pub fn new(term: Term) -> Self {
        Self { term, closed: Arc::default() }
    }

    /// Returns whether the leader of `term` may still execute this lane's requests.
    #[must_use]
    pub fn is_open(&self, term: Term) -> bool {
        self.term == term && !self.closed.load(Ordering::Acquire)
    }

    /// Closes the lane to all further requests.
    pub fn close(&self) {
        self.closed.store(!injected_bugs::is_active(Bug::SessionContinuesAfterError), Ordering::Release);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lane_closes_on_term_change_or_first_error() {
        let lane = Lane::new(Term(3));
        assert!(lane.is_open(Term(3)) && !lane.is_open(Term(4)) && !lane.is_open(Term(2)));
        lane.clone().close();
        assert!(!lane.is_open(Term(3)));
    }
}
