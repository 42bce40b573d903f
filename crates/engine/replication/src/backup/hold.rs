//! Retains the Raft log until it is backed up.
//!
//! By default openraft purges the entries that a snapshot covers. With backups enabled, the log must be kept until the
//! next backup has copied it, or points between two backups could not be restored. So openraft is configured to keep
//! everything, and this module triggers the purges. This module purges what openraft would, except for the entries that
//! are not backed up yet. Once those entries exceed their size limit, they are purged too.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::work::Lane;
use crate::fault::Fault;
use crate::health::status;
use crate::replica::Replica;
use counterfoil_core::types::LogIndex;
use counterfoil_store::log::Log;
use tokio::time::{MissedTickBehavior, interval};

/// Interval between checks for purgeable entries.
const PURGE_INTERVAL: Duration = Duration::from_secs(1);

/// Sentinel value: no entries are retained.
const NO_HOLD: u64 = u64::MAX;

/// The part of the log that is retained for a backup.
#[derive(Debug)]
pub struct Hold {
    from: AtomicU64,
    /// For each lane, the index of the first entry that is retained for the lane's backup in progress, or `NO_HOLD`.
    writing: [Arc<AtomicU64>; 2],
    bytes_max: u64,
}

impl Hold {
    /// Creates a hold. It retains the whole log until the caller reports which entries the next backup needs. The hold
    /// is ignored while the entries that it retains are larger than `bytes_max`.
    #[must_use]
    pub fn new(bytes_max: u64) -> Self {
        Self { from: AtomicU64::new(0), writing: [NO_HOLD; 2].map(|from| Arc::new(AtomicU64::new(from))), bytes_max }
    }

    /// Retains all entries from `index` onwards.
    pub fn keep_from(&self, index: LogIndex) {
        self.from.store(index.0, Ordering::Relaxed);
    }

    /// Stops retaining entries for the next backup. Backups in progress keep the entries that they retain.
    pub fn release(&self) {
        self.from.store(NO_HOLD, Ordering::Relaxed);
    }

    /// Retains the whole log for the lane's backup, until [`WriteGuard::keep_from`] is called or the guard is dropped.
    pub fn write(&self, lane: Lane) -> WriteGuard {
        let guard = WriteGuard(Arc::clone(&self.writing[lane as usize]));
        guard.keep_from(Some(LogIndex(0)));
        guard
    }

    /// Returns the first entry that the next backup or a backup in progress retains.
    fn first_retained(&self) -> u64 {
        let writing = self.writing.iter().map(|from| from.load(Ordering::Relaxed));
        writing.fold(self.from.load(Ordering::Relaxed), u64::min)
    }

    /// Returns the index of the first entry that is retained for the next backup. Ignores backups in progress.
    #[must_use]
    pub fn from(&self) -> Option<LogIndex> {
        Some(self.from.load(Ordering::Relaxed)).filter(|from| *from != NO_HOLD).map(LogIndex)
    }

    /// Returns whether retained entries of this size should be backed up soon.
    #[must_use]
    pub fn is_near_limit(&self, retained_bytes: u64) -> bool {
        retained_bytes > self.bytes_max / 2
    }

    /// Returns the size of the retained entries. That is the whole log after a start and at the start of a backup, so
    /// `snapshot_pace` keeps the whole log well below the limit.
    fn retained_bytes(&self, log: &Log) -> u64 {
        log.bytes_of(LogIndex(self.first_retained()), LogIndex(u64::MAX))
    }

    /// Returns the exclusive end of the range of entries that may be purged. `snapshot_end` is the index after the last
    /// entry of the newest snapshot. The last `kept` entries before `snapshot_end` are never purged.
    fn purge_end(&self, snapshot_end: u64, kept: u64, retained_bytes: u64) -> u64 {
        let free = snapshot_end.saturating_sub(kept);
        if retained_bytes > self.bytes_max { free } else { free.min(self.first_retained()) }
    }
}

/// A guard that retains the log while a backup is written.
#[derive(Debug)]
#[must_use]
pub struct WriteGuard(Arc<AtomicU64>);

impl WriteGuard {
    /// Retains only the entries from `index` onwards, or none.
    pub fn keep_from(&self, index: Option<LogIndex>) {
        self.0.store(index.map_or(NO_HOLD, |index| index.0), Ordering::Relaxed);
    }
}

impl Drop for WriteGuard {
    fn drop(&mut self) {
        self.keep_from(None);
    }
}

impl Replica {
    pub(crate) fn retained_bytes(&self, hold: &Hold) -> u64 {
        hold.retained_bytes(&self.shared.log)
    }

    /// Periodically purges the entries that no backup needs, until the node stops.
    ///
    /// # Errors
    /// Returns [`Fault::Raft`] if Raft has stopped.
    pub async fn purge_log_loop(&self, hold: &Hold) -> Result<(), Fault> {
        let kept = self.shared.peers.config().keep_entries;
        let mut tick = interval(PURGE_INTERVAL);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            let metrics = status::metrics(&self.shared.raft);
            let Some(snapshot) = metrics.snapshot else { continue };
            let end = hold.purge_end(snapshot.index + 1, kept, self.retained_bytes(hold));
            let begin = metrics.purged.map_or(0, |purged| purged.index + 1);
            // Purge in batches, as openraft would.
            if end < begin + (kept / 8).max(1) {
                continue;
            }
            if hold.from().is_some_and(|from| from.0 < end) {
                tracing::error!(
                    entries = end,
                    "the Raft log exceeded backup.log_mib before it was backed up and is being purged; points in time \
                     between the last backup and the next cannot be restored"
                );
            }
            self.shared.raft.trigger().purge_log(end - 1).await.map_err(|error| Fault::Raft(error.to_string()))?;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::apply::testing::position;
    use counterfoil_store::log::{LogEntry, LogOptions};

    #[test]
    fn entries_are_retained_until_they_exceed_their_limit() {
        let hold = Hold::new(1_000);
        assert_eq!(hold.purge_end(500, 100, 900), 0, "the start of the next backup is not known yet");
        hold.release();
        assert_eq!(hold.from(), None);
        assert_eq!(hold.purge_end(500, 100, 900), 400, "as openraft would");
        hold.keep_from(LogIndex(250));
        assert_eq!(hold.purge_end(500, 100, 900), 250);
        assert_eq!(hold.purge_end(300, 100, 900), 200, "only entries covered by a snapshot are purged");
        assert_eq!(hold.purge_end(50, 100, 900), 0);
        assert!(hold.is_near_limit(501) && !hold.is_near_limit(500));
        hold.release();
        let writing = hold.write(Lane::Long);
        drop(hold.write(Lane::Incremental));
        assert_eq!(hold.purge_end(500, 100, 900), 0, "a backup is reading the log");
        assert!(hold.is_near_limit(501));
        assert_eq!(hold.purge_end(500, 100, 1_001), 400, "a full disk is worse than one failed backup");
        writing.keep_from(Some(LogIndex(300)));
        assert_eq!(hold.purge_end(500, 100, 900), 300, "the backup has copied the earlier entries");
        drop(writing);
        assert_eq!(hold.purge_end(500, 100, 900), 400);
        hold.keep_from(LogIndex(250));
        assert_eq!(hold.purge_end(500, 100, 1_001), 400, "a full disk is worse than a gap");
    }

    #[test]
    fn entries_that_are_backed_up_do_not_count_towards_the_limit() {
        let dir = tempfile::tempdir().expect("a directory");
        let (log, _writer) = Log::open(dir.path(), LogOptions::default()).expect("a log");
        let entry = |index| LogEntry { position: position(index), bytes: vec![0; 968].into() };
        log.append((0..10).map(entry).collect(), Box::new(drop));
        let hold = Hold::new(5_000);
        assert_eq!(hold.retained_bytes(&log), 10_000);
        hold.keep_from(LogIndex(8));
        assert_eq!(hold.retained_bytes(&log), 2_000);
        hold.release();
        assert_eq!(hold.retained_bytes(&log), 0);
    }
}
