//! Reads of the live state at the requested consistency level.

use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::watch;

use crate::errors::ApiError;
use counterfoil_core::Ledger;
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_machine::{Erased, Instant};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::{AppliedPosition, Leadership, ReadError, Replica};

/// Read access to this node's live state. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Reads {
    replica: Replica,
    published: watch::Receiver<AppliedPosition>,
    leadership: watch::Receiver<Leadership>,
    timeout: Duration,
    leader_wait: Duration,
}

/// The longest wait for a leadership change before a read barrier is retried. The retry happens even without a change,
/// because the known leader may just have failed to respond.
const LEADER_PAUSE: Duration = Duration::from_millis(50);

/// A value read from the live state, with the position at which it was read.
#[derive(Debug, Clone, Copy)]
pub struct StateRead<T> {
    /// The value.
    pub value: T,
    /// The last event that the value reflects.
    pub sequence: Sequence,
    /// The position to report in the response.
    pub position: pb::Position,
}

impl Reads {
    /// Creates a reader for this replica. A read waits at most `timeout` for an event and `leader_wait` for a leader.
    #[must_use]
    pub fn new(replica: &Replica, timeout: Duration, leader_wait: Duration) -> Self {
        let (published, leadership) = (replica.published(), replica.leadership());
        Self { replica: replica.clone(), published, leadership, timeout, leader_wait }
    }

    /// Waits until this node's state satisfies `consistency`.
    ///
    /// # Errors
    /// Returns an error if the node does not catch up in time, or if there is no leader.
    pub async fn wait_for_consistency(&self, consistency: Consistency) -> Result<(), ApiError> {
        match consistency {
            Consistency::Linearizable => self.barrier().await,
            Consistency::AtLeast(sequence) => {
                Ok(self.replica.wait_sequence(sequence, Instant::now() + self.timeout).await?)
            }
            Consistency::Stale => Ok(()),
        }
    }

    /// Confirms with the leader that this node has applied everything acknowledged so far. If there is no leader, for
    /// example during a failover, waits for one.
    async fn barrier(&self) -> Result<(), ApiError> {
        let until = Instant::now() + self.leader_wait;
        let mut leadership = self.leadership.clone();
        loop {
            leadership.mark_unchanged();
            match self.replica.client_barrier().await {
                Err(ReadError::NoLeader) if Instant::now() < until => {}
                confirmed => return Ok(confirmed?),
            }
            // Retry even without a leadership change, because the known leader may just have failed to respond.
            drop(tokio::time::timeout(LEADER_PAUSE, leadership.changed()).await);
        }
    }

    /// Waits like [`Self::wait_for_consistency`], then runs `inspect` on the live state. Keep `inspect` short, because
    /// it blocks the apply thread.
    ///
    /// # Errors
    /// Same as [`Self::wait_for_consistency`]. Also fails if too many reads are queued.
    pub async fn inspect<T: Send + 'static>(
        &self,
        consistency: Consistency,
        inspect: impl FnOnce(&Ledger) -> T + Send + 'static,
    ) -> Result<StateRead<T>, ApiError> {
        let inspect = Box::new(move |ledger: &Ledger| Erased::new(inspect(ledger)));
        let StateRead { value, sequence, position } = self.inspect_erased(consistency, inspect).await?;
        Ok(StateRead { value: value.restore(), sequence, position })
    }

    fn inspect_erased(
        &self,
        consistency: Consistency,
        inspect: Box<dyn FnOnce(&Ledger) -> Erased + Send>,
    ) -> BoxFuture<'_, Result<StateRead<Erased>, ApiError>> {
        Box::pin(async move {
            self.wait_for_consistency(consistency).await?;
            // The sequence comes from the ledger. The log position is the last published one, at or before that
            // sequence.
            let before = *self.published.borrow();
            let (value, sequence) =
                self.replica.state().read(move |ledger| (inspect(ledger), ledger.sequence())).await?;
            let position = pb::Position { term: before.term.0, index: before.index.0, sequence: sequence.0 };
            Ok(StateRead { value, sequence, position })
        })
    }

    /// Waits until this node has applied the event.
    ///
    /// # Errors
    /// Returns an error if the event is not applied in time.
    pub async fn reach(&self, sequence: Sequence) -> Result<(), ApiError> {
        self.wait_for_consistency(Consistency::AtLeast(sequence)).await
    }

    /// Returns the last event that can be read from the journal.
    #[must_use]
    pub fn last(&self) -> Sequence {
        self.published.borrow().sequence
    }

    /// Returns this node's best estimate of cluster time. Unlike the ledger's time, it advances without commands.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.replica.clock().best_effort()
    }

    /// Returns a receiver for the published position and its changes.
    #[must_use]
    pub fn published(&self) -> watch::Receiver<AppliedPosition> {
        self.published.clone()
    }
}
