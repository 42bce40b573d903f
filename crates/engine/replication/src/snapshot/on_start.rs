//! Takes a snapshot at startup if the state is ahead of the node's own log.
//!
//! A node may apply an entry and store the resulting state as soon as a majority has the entry on disk. A node with a
//! slow disk need not be part of that majority. If such a node is killed before it has written the entry, it restarts
//! with a state beyond the end of its log. openraft then treats the log as purged up to the state's position, as after
//! a snapshot. So a snapshot must exist at that position. openraft would take one, but only after the purge. A crash
//! between those two steps would leave the purged entries in neither the log nor a snapshot.

use crate::apply::ApplyHandle;
use crate::fault::Fault;
use counterfoil_machine::blocking;
use counterfoil_store::StoreError;
use counterfoil_store::log::Log;

/// Takes a snapshot unless the newest snapshot and the log together reach the applied state without a gap.
///
/// # Errors
/// Returns a fault if the snapshot cannot be written.
pub(crate) async fn cover(log: &Log, apply: &ApplyHandle) -> Result<(), Fault> {
    let closed = |_| apply.faults().get().unwrap_or(Fault::Store(StoreError::Closed));
    let applied = apply.applied().await.map_err(closed)?.position.map(|position| position.index);
    let newest = apply.snapshots().latest().map(|meta| meta.position.index);
    let bounds = log.bounds();
    let [purged, last] = [bounds.purged, bounds.last].map(|position| position.map(|position| position.index));
    // Also check that the snapshot reaches the start of the log. If a newer snapshot was found corrupt, the remaining
    // snapshot may end before the log starts.
    if purged <= newest && (applied <= last || applied <= newest) {
        return Ok(());
    }
    tracing::info!(
        ?applied,
        ?last,
        ?newest,
        "gap between the newest snapshot and the log, or between the log and the state; taking a snapshot"
    );
    if let Some(job) = apply.begin_snapshot().await.map_err(closed)? {
        blocking(|| job.run()).await.map_err(closed)?.map_err(Fault::Store)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::apply::testing::{node, position};
    use crate::raft::codec;
    use counterfoil_core::types::LogIndex;
    use counterfoil_machine as machine;
    use counterfoil_store::log::{LogEntry, LogOptions};

    async fn log_of(dir: &Path, entries: u64) -> Log {
        let (log, writer) = Log::open(&dir.join("log"), LogOptions::default()).expect("opens");
        machine::spawn("log", move || drop(writer.run())).expect("a thread");
        let bytes = codec::encode_payload(&openraft::EntryPayload::Blank);
        let entries = (1..=entries).map(|index| LogEntry { position: position(index), bytes: bytes.clone() });
        let (sender, done) = tokio::sync::oneshot::channel();
        log.append(entries.collect(), Box::new(|result| drop(sender.send(result))));
        done.await.expect("a response").expect("written");
        log
    }

    /// Returns the snapshot index after startup of a node with three applied entries and `entries` in its log.
    async fn covered(entries: u64) -> Option<LogIndex> {
        let dir = tempfile::tempdir().expect("a directory");
        let log = log_of(dir.path(), entries).await;
        let apply = node(dir.path(), 3);
        cover(&log, &apply).await.expect("covered");
        let newest = apply.snapshots().latest().map(|meta| meta.position.index);
        apply.close();
        newest
    }

    #[tokio::test]
    async fn only_a_state_ahead_of_the_log_is_written_as_a_snapshot() {
        assert_eq!(covered(3).await, None);
        assert_eq!(covered(2).await, Some(LogIndex(3)));
    }
}
