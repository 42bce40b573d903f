//! The Raft log as a backup source. Entries other than proposals contribute only their position.

use super::hold::WriteGuard;
use crate::types::TAG_PROPOSAL;
use counterfoil_core::types::LogIndex;
use counterfoil_store::backup::Entry;
use counterfoil_store::backup::write::LogSource;
use counterfoil_store::log::Log;
use counterfoil_store::{Position, StoreError};

/// This node's log, retained for one backup.
#[derive(Debug)]
pub(super) struct RaftLog {
    pub log: Log,
    pub guard: WriteGuard,
    /// The first entry that stays retained after the backup has copied its entries.
    pub keep_from: Option<LogIndex>,
}

impl LogSource for RaftLog {
    fn purged(&self) -> Option<Position> {
        self.log.bounds().purged
    }

    fn read(&self, from: LogIndex, to_exclusive: LogIndex, bytes_max: usize) -> Result<Vec<Entry>, StoreError> {
        let entries = self.log.read(from, to_exclusive, bytes_max)?.into_iter();
        let proposal = |bytes: bytes::Bytes| (bytes.first() == Some(&TAG_PROPOSAL)).then(|| bytes.slice(1..));
        Ok(entries.map(|entry| Entry { position: entry.position, proposal: proposal(entry.bytes) }).collect())
    }

    fn release(&self) {
        self.guard.keep_from(self.keep_from);
    }
}
