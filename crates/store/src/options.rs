//! How the state machine on disk runs.

use std::time::Duration;

use crate::identity::ClusterId;
use crate::index::MEMTABLE_ENTRIES;
use crate::{Disk, Position};

/// The longest pause between two writes of the state: a start applies again all that came since the last one.
const SYNC_PAUSE_MAX: Duration = Duration::from_secs(60);

/// How an engine runs. Sizes are in bytes.
pub struct EngineOptions {
    /// The disk. sled alone goes past it.
    pub disk: Disk,
    /// The cluster, written into snapshots and checked in received ones.
    pub cluster: ClusterId,
    /// What the log no longer holds: a state older than this cannot be brought up from the log.
    pub log_purged: Option<Position>,
    /// How often the state is written.
    pub sync_interval: Duration,
    /// Between two writes of the state pass at least so many times as long as the first one took, up to a minute: what
    /// changes everywhere is written as a whole then, and not page by page for every command.
    pub sync_pause: u32,
    /// More changed pages than these are too many for one batch: then all pages go into a fresh database, part by
    /// part.
    pub dirty_bytes_max: usize,
    /// Journal blocks not written yet at which the apply thread waits.
    pub journal_backlog_bytes_max: usize,
    /// How long a thread that writes may work on one piece before it is taken for hung.
    pub persister_silence_max: Duration,
    /// Entries at which the newest part of the index leaves memory for a file.
    pub index_table_entries: usize,
    /// Memory for journal blocks that were read.
    pub journal_cache_bytes: usize,
}

impl Default for EngineOptions {
    fn default() -> Self {
        Self {
            disk: Disk::real(),
            cluster: ClusterId::default(),
            log_purged: None,
            sync_interval: Duration::from_secs(10),
            sync_pause: 8,
            dirty_bytes_max: 64 << 20,
            journal_backlog_bytes_max: 64 << 20,
            persister_silence_max: Duration::from_secs(60),
            index_table_entries: MEMTABLE_ENTRIES,
            journal_cache_bytes: 8 << 20,
        }
    }
}

impl std::fmt::Debug for EngineOptions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("EngineOptions").field("cluster", &self.cluster).finish_non_exhaustive()
    }
}

impl EngineOptions {
    /// The least time from the beginning of one write of the state, which took so long, to that of the next.
    pub(crate) fn pause_after(&self, took: Duration) -> Duration {
        (took * self.sync_pause).min(took + SYNC_PAUSE_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_state_is_not_left_unwritten_for_long() {
        let options = EngineOptions::default();
        let after = |seconds| options.pause_after(Duration::from_secs(seconds)).as_secs();
        assert_eq!([0, 1, 5, 30].map(after), [0, 8, 40, 90]);
    }
}
