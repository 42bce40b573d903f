//! Decides when the state is written, and passes its pages to the state writer in parts, between entries. A snapshot is
//! a copy of such a write.

use std::sync::Arc;
use std::time::Duration;

use super::Engine;
use crate::StoreError;
use crate::checkpoint::Checkpoint;
use crate::checkpoint_pace::Backlog;
use crate::image::PAGE_BYTES_MAX;
use crate::index::IndexWriter;
use crate::outgoing::Outgoing;
use crate::snapshot::{SnapshotJob, SnapshotMeta};
use crate::state_writer::{self, State};
use counterfoil_machine::Instant;

/// The number of changed records that are hashed in one step (about 100 µs). A state write must hash all changed
/// records first. If more have changed, the write is postponed, and each applied entry is followed by one step. That
/// step also hashes twice as many records as the entry changed, so that it catches up at any load.
pub(super) const HASH_STEP: usize = 1 << 9;

/// The number of changed records that are hashed at once when a snapshot is requested (about 2 ms). Snapshots are rare,
/// and their caller waits.
const SNAPSHOT_HASH_STEP: usize = 1 << 13;

/// The maximum number of parts (batches of pages) of a state write that may be queued. At this limit, the engine builds
/// no further parts.
const PARTS_MAX: usize = 4;

/// How long an idle apply thread may wait before it calls [`Engine::idle`].
const IDLE_INTERVAL: Duration = Duration::from_millis(500);

/// Replaces [`IDLE_INTERVAL`] while a state write is in progress, or is due but waiting for records to be hashed.
const IDLE_INTERVAL_WRITING: Duration = Duration::from_millis(1);

impl Engine {
    /// Queues the next part of the state write in progress, or starts a new state write if one is due.
    pub(super) fn advance_state_write(&mut self, hash_max: usize) {
        if self.outgoing.is_some() {
            self.queue_next_part();
        } else if self.is_write_due() {
            if self.ledger.change_count() > hash_max {
                self.hash_some(hash_max);
            } else {
                self.begin_write(false);
            }
        }
    }

    fn is_write_due(&self) -> bool {
        let elapsed = self.last_state_write.0.elapsed();
        let has_entries = self.last_state_write.1 != self.position;
        let pages = self.tracker.changed_count() + self.ledger.change_count();
        has_entries && !self.requested_snapshots.is_empty()
            || Backlog { elapsed, replay: self.replay_time, pages }.is_due(self.options.sync_interval)
                && (has_entries || self.written_runs.as_ptr() != Arc::as_ptr(&self.index.runs()))
                && self.writer.is_idle()
                && elapsed >= self.options.pause_after(self.last_write.took())
    }

    /// Starts writing the current state: the changed pages, or all pages. No other state write may be in progress.
    pub(crate) fn begin_write(&mut self, whole: bool) {
        assert!(self.outgoing.is_none(), "the previous state write must finish first");
        self.hash_some(usize::MAX);
        let too_many = self.tracker.changed_count() * PAGE_BYTES_MAX > self.options.dirty_bytes_max;
        let whole = self.tracker.shrink() || whole || too_many || self.last_write.is_bloated();
        let pages = if whole { self.tracker.take_all() } else { self.tracker.take_changed() };
        let state = State { checkpoint: self.checkpoint(), pages: self.tracker.page_count(), runs: self.index.runs() };
        self.written_runs = Arc::downgrade(&state.runs);
        self.outgoing = Some(Outgoing::begin(&mut self.ledger, whole, pages, state));
        self.last_state_write = (Instant::now(), self.position);
        self.replay_time = Duration::ZERO;
        self.queue_next_part();
    }

    fn queue_next_part(&mut self) {
        if self.writer.waiting() >= PARTS_MAX {
            return;
        }
        self.settle();
        let Some(outgoing) = &mut self.outgoing else { return };
        let part = outgoing.next(&mut self.ledger);
        let was_last = part.state.is_some();
        self.writer.push(state_writer::Job::Part(part));
        if was_last {
            self.outgoing = None;
            self.queue_requested_snapshots();
        }
    }

    /// Queues each requested snapshot whose minimum log position the most recent state write has reached.
    fn queue_requested_snapshots(&mut self) {
        while let Some((_, copy)) =
            self.requested_snapshots.pop_front_if(|(position, _)| *position <= self.last_state_write.1)
        {
            self.writer.push(state_writer::Job::Copy(copy));
            // Also write the index memtable. After the log is purged up to the snapshot, a corrupt journal block can no
            // longer be regenerated from the log, so the block's command ids must already be in the index files.
            self.freeze_index(IndexWriter::freeze);
        }
    }

    /// Queues all remaining parts of the state write in progress.
    pub(super) fn finish_write(&mut self) -> Result<(), StoreError> {
        while self.outgoing.is_some() {
            self.writer.wait_until(|| self.writer.waiting() < PARTS_MAX)?;
            self.queue_next_part();
        }
        Ok(())
    }

    /// Returns the checkpoint of the current ledger. The tracker must have processed all changes.
    fn checkpoint(&self) -> Checkpoint {
        assert_eq!(self.ledger.change_count(), 0, "the digest must cover all changes");
        let (digest, records) = self.tracker.sums();
        Checkpoint {
            position: self.position,
            membership: self.membership.clone(),
            sequence: self.ledger.sequence(),
            digest,
            records,
            horizons: self.ledger.horizons(),
        }
    }

    /// Returns how long an idle apply thread may wait before it calls [`Self::idle`].
    #[must_use]
    pub fn idle_timeout(&self) -> Duration {
        let is_writing = self.outgoing.is_some() || !self.requested_snapshots.is_empty();
        let is_behind = self.ledger.change_count() > HASH_STEP && self.is_write_due();
        if is_writing || is_behind { IDLE_INTERVAL_WRITING } else { IDLE_INTERVAL }
    }

    /// Requests a snapshot of the current state or a slightly newer one. Wait for it with [`SnapshotJob::run`] on
    /// another thread while this thread continues. Only meaningful after at least one entry has been applied.
    #[must_use]
    pub fn begin_snapshot(&mut self) -> SnapshotJob {
        let job = SnapshotJob::new(&self.snapshots, &self.writer);
        self.requested_snapshots.push_back((self.position, job.written()));
        if self.outgoing.is_none() {
            self.queue_requested_snapshots();
            self.advance_state_write(SNAPSHOT_HASH_STEP);
        }
        job
    }

    /// Writes a snapshot of the current state and waits for it to complete.
    ///
    /// # Errors
    /// Same as [`SnapshotJob::run`].
    pub fn write_snapshot(&mut self) -> Result<SnapshotMeta, StoreError> {
        self.finish_write()?;
        self.hash_some(usize::MAX);
        let job = self.begin_snapshot();
        self.finish_write()?;
        job.run()
    }
}
