//! The archiver: moves old history to the object store, and removes it from this node's disk.
//!
//! It has two loops, so that a slow target never delays pruning. In `uploading`, the leader uploads each volume that is
//! ready and proposes to add it to the ledger's list. In `pruning`, the leader proposes to move the horizons past the
//! volumes that have left the recent part, and every node deletes its copy of them. `segments` tracks the sizes that
//! both decisions depend on. `scrub` keeps checking and repairing the volumes afterwards.
//!
//! A failure of the target is logged, counted and retried. It never stops the node. Corruption in the node's own journal
//! is handled as for any other read.

mod pruning;
mod scrub;
mod segments;
mod status;
mod uploading;

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

use self::segments::Segments;
pub use self::status::ArchiveStatus;
use crate::backup::BackupManager;
use crate::errors::ProposeError;
use crate::replica::Replica;
use crate::scrub::{Scrub, ScrubOptions};
use counterfoil_core::archive::{AcceptedLoss, ArchiveStep, EventRange, Horizons};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;
use counterfoil_store::archive::upload::Source;
use counterfoil_store::backup::Control;
use counterfoil_store::engine::Pruner;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::{Disk, Readers, StoreError};

/// The interval at which both loops check for work.
const INTERVAL: Duration = Duration::from_secs(1);

/// The longest pause after repeated failures.
const BACKOFF_MAX: Duration = Duration::from_secs(30);

/// The archiver's configuration.
#[derive(Debug, Clone)]
pub struct ArchiverOptions {
    /// The target, for the status.
    pub target: String,
    /// The second target, or an empty string.
    pub second_target: String,
    /// The settings of the scrub.
    pub scrub: ScrubOptions,
    /// The backups, from which volumes can be repaired.
    pub backups: Option<BackupManager>,
    /// The size at which full segments form a volume.
    pub volume_bytes: u64,
    /// The minimum size of the full segments that stay on this node.
    pub keep_bytes: u64,
    /// The minimum age of the events that leave this node.
    pub keep_time: Duration,
    /// The cluster.
    pub cluster: ClusterId,
    /// The disk.
    pub disk: Disk,
    /// The data directory.
    pub data_dir: PathBuf,
}

/// A node's archiver. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Archiver(Arc<ArchiverInner>);

#[derive(Debug)]
struct ArchiverInner {
    options: ArchiverOptions,
    replica: Replica,
    readers: Readers,
    pruner: Pruner,
    scrub: Arc<Scrub>,
    /// Cancels the check that precedes pruning when the node stops.
    pruning: Control,
    state: Mutex<ArchiverState>,
}

impl ArchiverInner {
    fn source(&self) -> Source<'_> {
        let ArchiverOptions { cluster, disk, data_dir, .. } = &self.options;
        Source { cluster: *cluster, journal: &self.readers.journal, disk, data_dir }
    }
}

#[derive(Debug, Default)]
struct ArchiverState {
    segments: Segments,
    ledger: LedgerStatus,
    /// Cancels the upload in progress.
    upload: Arc<Control>,
    /// What remains of the accepted losses of which the scrub has found objects intact.
    reduced_losses: Vec<AcceptedLoss>,
    failures: u64,
    /// The last failure of each [`Task`], until that task succeeds.
    failure: [Option<String>; 2],
}

/// The parts of the ledger that the archiver depends on.
#[derive(Debug, Clone, Copy, Default)]
struct LedgerStatus {
    time: Timestamp,
    horizons: Horizons,
    key_window: Option<Duration>,
}

/// One of the two loops.
#[derive(Debug, Clone, Copy)]
enum Task {
    Upload,
    Prune,
}

impl Replica {
    /// Proposes a step, and waits for it to be applied or ignored.
    ///
    /// # Errors
    /// Returns an error if this node is not the leader, or the proposal is not committed.
    pub async fn propose_archive_step(&self, step: ArchiveStep, time: Timestamp) -> Result<(), ProposeError> {
        // Only the sequencer detects stalls, and this proposal may be the first after one.
        let proposal = Proposal { archive: Some(step), follows_stall: true, ..Proposal::new(time, Vec::new()) };
        self.propose(proposal.to_bytes().into())?.await.map(drop)
    }
}

impl Archiver {
    /// Creates an archiver, or returns `None` if the node has no archive target. It does nothing until
    /// [`Self::upload_loop`], [`Self::prune_loop`] and [`Self::scrub_loop`] run.
    #[must_use]
    pub fn new(options: ArchiverOptions, replica: Replica, readers: Readers, pruner: Pruner) -> Option<Self> {
        Some(Self(Arc::new(ArchiverInner {
            scrub: Scrub::new(options.scrub, readers.archive.vault()?, readers.archive.suspects().clone()),
            options,
            replica,
            readers,
            pruner,
            pruning: Control::default(),
            state: Mutex::default(),
        })))
    }

    /// Returns the status.
    #[must_use]
    pub fn status(&self) -> ArchiveStatus {
        let ArchiverInner { options, readers, .. } = self.0.as_ref();
        let (volumes, pruned) = (readers.archive.volumes(), readers.journal.base().last);
        let last = volumes.last().copied().unwrap_or_default();
        let scrub = self.0.scrub.status(&|unit, lost| self.is_accepted(unit, lost));
        let damaged = self.0.scrub.incomplete_units().into_iter().filter(|(unit, lost)| !self.is_accepted(unit, lost));
        let state = self.state();
        let ready = state.segments.next_volume(last.end_segment, options.volume_bytes);
        ArchiveStatus {
            target: options.target.clone(),
            second_target: options.second_target.clone(),
            scrub: Some(scrub),
            damaged: EventRange::coalesce(damaged.map(|(unit, _)| self.volume_named(&unit).0.events())),
            lost: readers.archive.lost(),
            volumes: volumes.len() as u64,
            archived_bytes: volumes.iter().map(|volume| volume.bytes).sum(),
            archived: last.last,
            archived_time: last.last_time,
            horizons: state.ledger.horizons,
            key_window: state.ledger.key_window,
            pruned,
            local_bytes: state.segments.bytes_from(0),
            waiting_bytes: state.segments.bytes_from(last.end_segment),
            lag: ready.map_or(Duration::ZERO, |(_, since)| Instant::now() - since),
            failures: state.failures,
            failure: state.failure.iter().flatten().next().cloned(),
            reads: readers.archive.counters(),
        }
    }

    /// Cancels the transfers in progress.
    pub fn stop(&self) {
        self.0.scrub.stop();
        self.0.pruning.stop();
        self.state().upload.stop();
    }

    fn state(&self) -> MutexGuard<'_, ArchiverState> {
        self.0.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the time that a new proposal would have.
    fn now(&self) -> Timestamp {
        self.0.replica.clock().now().unwrap_or_default().max(self.state().ledger.time)
    }

    fn is_leader(&self) -> bool {
        self.0.replica.leadership().borrow().serving
    }

    /// Proposes a step and waits for it to be applied. The ledger ignores a step that no longer fits, and a step that
    /// fails is proposed again if it is still due, so the outcome is read from the ledger instead of being returned.
    async fn propose(&self, step: ArchiveStep) {
        if let Err(error) = self.0.replica.propose_archive_step(step, self.now()).await {
            tracing::debug!(%error, "failed to propose a change of the archive");
        }
    }

    /// Runs `work` on the blocking pool.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&ArchiverInner) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let inner = Arc::clone(&self.0);
        machine::blocking(move || work(&inner)).await.unwrap_or(Err(StoreError::Closed))
    }

    /// Records the result of one round of a task, and returns the pause before the next round. `pause` is the previous
    /// pause.
    fn finish_round(&self, task: Task, result: Result<(), StoreError>, pause: Duration) -> Duration {
        let mut state = self.state();
        state.failure[task as usize] = result.as_ref().err().map(ToString::to_string);
        let Err(error) = result else { return INTERVAL };
        state.failures += 1;
        drop(state);
        match task {
            Task::Upload => tracing::warn!(%error, "failed to archive a range of events; it stays on the nodes"),
            Task::Prune => tracing::warn!(%error, "failed to remove archived history from this node"),
        }
        (pause * 2).min(BACKOFF_MAX)
    }
}
