//! Preserves the order of a session's requests across errors.
//!
//! A session pipelines its requests. If one fails because the node is briefly not the leader, later requests must not
//! be executed: the client will retry the failed request, which would then be applied out of order. A lane is therefore
//! valid for one term of one leader, and the first such error closes it. The tickets of proposals (see [`super`])
//! preserve the order of commands that are already proposed.
//!
//! A request that waits for a history read is *delayed*, and so are the lane's later requests until it is queued.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use tokio::sync::oneshot::{self, error::TryRecvError};

use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Term;
use counterfoil_machine::lock;

/// A session's ordering state in the sequencer. Clones share it.
#[derive(Debug, Clone)]
pub struct Lane {
    term: Term,
    shared: Arc<LaneState>,
}

#[derive(Debug, Default)]
struct LaneState {
    closed: AtomicBool,
    /// Closes when the lane's last delayed request has been queued or refused.
    last_delayed: Mutex<Option<oneshot::Receiver<()>>>,
}

/// A delayed request's position in its lane. The next request waits until it is dropped.
#[derive(Debug)]
pub(super) struct Turn {
    previous: Option<oneshot::Receiver<()>>,
    _next: oneshot::Sender<()>,
}

impl Turn {
    /// Waits until the lane's earlier requests have been queued or refused.
    pub async fn wait(&mut self) {
        if let Some(previous) = self.previous.take() {
            // No value is ever sent. The previous request signals by dropping its sender.
            let _ = previous.await;
        }
    }
}

impl Lane {
    /// Creates a lane for requests to the leader of `term`.
    #[must_use]
    pub fn new(term: Term) -> Self {
        Self { term, shared: Arc::default() }
    }

    /// Returns whether the leader of `term` may still execute this lane's requests.
    #[must_use]
    pub fn is_open(&self, term: Term) -> bool {
        self.term == term && !self.shared.closed.load(Ordering::Acquire)
    }

    /// Returns whether a request of this lane is delayed.
    #[must_use]
    pub fn is_delayed(&self) -> bool {
        lock(&self.shared.last_delayed).as_mut().is_some_and(|last| last.try_recv() == Err(TryRecvError::Empty))
    }

    /// Registers a delayed request.
    pub(super) fn delay(&self) -> Turn {
        let (next, last) = oneshot::channel();
        let previous = lock(&self.shared.last_delayed).replace(last);
        Turn { previous: previous.filter(|previous| !previous.is_terminated()), _next: next }
    }

    /// Closes the lane to all further requests.
    pub fn close(&self) {
        self.shared.closed.store(!injected_bugs::is_active(Bug::SessionContinuesAfterError), Ordering::Release);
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

    #[tokio::test]
    async fn delayed_requests_take_turns() {
        use futures::FutureExt as _;

        let lane = Lane::new(Term(1));
        for _ in 0..2 {
            assert!(!lane.is_delayed());
            let (mut first, mut second) = (lane.delay(), lane.delay());
            first.wait().await;
            let mut waiting = Box::pin(second.wait());
            assert!(waiting.as_mut().now_or_never().is_none());
            drop(first);
            waiting.await;
            assert!(lane.is_delayed(), "the second request has not been queued yet");
        }
    }
}
