//! The Raft log as a backup source. Entries other than proposals contribute only their position.

use crate::types::TAG_PROPOSAL;
use counterfoil_core::types::LogIndex;
use counterfoil_store::backup::Entry;
use counterfoil_store::backup::write::LogSource;
use counterfoil_store::log::Log;
use counterfoil_store::{Position, StoreError};

/// This node's log.
#[derive(Debug)]
pub(super) struct RaftLog(pub Log);

impl LogSource for RaftLog {
    fn purged(&self) -> Option<Position> {
        self.0.bounds().purged
    }

    fn read(&self, from: LogIndex, to_exclusive: LogIndex, bytes_max: usize) -> Result<Vec<Entry>, StoreError> {
        let entries = self.0.read(from, to_exclusive, bytes_max)?.into_iter();
        let proposal = |bytes: bytes::Bytes| (bytes.first() == Some(&TAG_PROPOSAL)).then(|| bytes.slice(1..));
        Ok(entries.map(|entry| Entry { position: entry.position, proposal: proposal(entry.bytes) }).collect())
    }
}
