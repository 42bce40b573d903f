//! Installs a received snapshot, and acknowledges it only when everything that it covers is durable.
//!
//! openraft skips a snapshot whose entries this node already knows to be committed, and responds at once. Those entries
//! may still be waiting to be written to this node's log. The leader would then count them as stored on this node,
//! although a crash could lose them, so this module waits for the log's fsync. A duplicate of a snapshot that is still
//! being installed does not reach openraft: the duplicate waits in [`super::receive`].

use openraft::raft::SnapshotResponse;
use tokio::sync::oneshot;
use tonic::Status;

use crate::raft::state_machine::{Raft, RaftSnapshot};
use crate::transport::service::stopped;
use crate::types::{TypeConfig, Vote};
use counterfoil_store::log::Log;

/// Passes a snapshot to Raft, and waits until it is installed or the log has its entries on disk.
pub(crate) async fn install(
    raft: &Raft,
    log: &Log,
    vote: Vote,
    snapshot: RaftSnapshot,
) -> Result<SnapshotResponse<TypeConfig>, Status> {
    let response = raft.install_full_snapshot(vote, snapshot).await.map_err(stopped)?;
    // Log operations complete in order, so an empty append completes after all earlier entries are fsynced.
    let (sender, synced) = oneshot::channel();
    log.append(Vec::new(), Box::new(move |result| drop(sender.send(result))));
    synced.await.map_err(stopped)?.map_err(stopped)?;
    Ok(response)
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::mpsc::sync_channel;
    use std::time::Duration;

    use openraft::entry::RaftEntry as _;
    use openraft::raft::AppendEntriesRequest;
    use openraft::storage::Snapshot;
    use openraft::vote::RaftLeaderId;
    use tokio::time::timeout;

    use super::*;
    use crate::apply::testing::node;
    use crate::raft::state_machine::SnapshotData;
    use crate::repair::log_repair::Repair;
    use crate::types::{Entry, LogId, SnapshotMeta};
    use crate::{FaultCell, Peers, Replica, ReplicationConfig};
    use counterfoil_machine as machine;
    use counterfoil_store::identity::{ClusterId, DiskId};
    use counterfoil_store::log::LogOptions;
    use counterfoil_store::{Disk, repair};

    #[tokio::test]
    async fn a_skipped_snapshot_is_acknowledged_only_after_the_log_is_synced() {
        let dir = tempfile::tempdir().expect("a directory");
        let options = LogOptions { segment_bytes: 1 << 20, ..LogOptions::default() };
        let (log, writer) = Log::open(&dir.path().join("log"), options).expect("opens");
        machine::spawn("log", move || drop(writer.run())).expect("a thread");
        let (config, dial) = (ReplicationConfig::default(), counterfoil_net::dial_tcp());
        let peers = Peers::new(ClusterId(1), 2, DiskId(2), config, dial, FaultCell::default()).expect("valid");
        let history = repair::read(&Disk::real(), dir.path()).expect("readable");
        let (apply, repair) = (node(dir.path(), 0), Repair::new(Disk::real(), dir.path(), history));
        let replica = Replica::open(peers, log.clone(), apply.clone(), repair).await.expect("opens");
        let raft = &replica.shared.raft;
        let vote = Vote { leader_id: RaftLeaderId::new(1, 1), committed: true };
        let id = |index| LogId::new_term_index(1, index);
        let append = |index: u64| {
            let (prev_log_id, entries) = (index.checked_sub(1).map(id), vec![Entry::new_blank(id(index))]);
            raft.append_entries(AppendEntriesRequest { vote, prev_log_id, entries, leader_commit: Some(id(index)) })
        };
        append(0).await.expect("appended");

        // Stall the log thread. The next entry is committed and applied, but not written.
        let (resume, stalled) = sync_channel::<()>(1);
        log.append(Vec::new(), Box::new(move |_| while stalled.recv().is_ok() {}));
        let mut published = apply.published();
        tokio::select! {
            _ = published.wait_for(|applied| applied.index.0 == 1) => {}
            _ = async { (append(1).await, std::future::pending::<()>().await) } => {}
        }

        let meta = SnapshotMeta { last_log_id: Some(id(1)), ..SnapshotMeta::default() };
        let mut installing = pin!(install(raft, &log, vote, Snapshot { meta, snapshot: SnapshotData::Empty }));
        assert!(timeout(Duration::from_millis(200), &mut installing).await.is_err(), "acknowledged too early");
        drop(resume);
        installing.await.expect("acknowledged");
        apply.close();
        log.close();
    }
}
