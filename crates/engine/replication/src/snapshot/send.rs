//! The sending side of a snapshot transfer. The sender sends the offer (the snapshot's metadata), then the snapshot
//! file, then the journal records that the receiver is missing. The sender may have pruned some of those records. It
//! then sends its journal's base (the point up to which it has pruned), the index runs that hold the command ids up to
//! the base, and only the records after the base. Pruning is suspended during a transfer, so neither node reads the
//! archive.
//!
//! An interrupted transfer restarts from the offer. Records already in the receiver's journal are not resent.

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::stream::unfold;
use futures::{Stream, StreamExt};
use openraft::StorageError;
use openraft::errors::{NetworkError, StreamingError, Unreachable};
use openraft::raft::SnapshotResponse;
use openraft::type_config::TypeConfigExt;
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout};
use tonic::Code;

use crate::config::ReplicationConfig;
use crate::fault::FaultCell;
use crate::raft::state_machine::{LocalSnapshot, RaftSnapshot, SnapshotData, read_journal};
use crate::transport::peers::{Client, Peers};
use crate::transport::wire::{self, Route};
use crate::types::{TypeConfig, Vote};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;
use counterfoil_machine::blocking;
use counterfoil_proto::raft::v1::install_snapshot_request::Part;
use counterfoil_proto::raft::v1::{self as pb, InstallSnapshotRequest};
use counterfoil_store::StoreError;
use counterfoil_store::engine::HistorySource;
use counterfoil_store::snapshot::Outbox;

/// The size of a part. The receiver sees progress only between parts, so a slow link must carry one within its timeout.
const PART_BYTES: usize = 128 << 10;

type SendResult = Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>>;

/// Sends a snapshot and waits until it is installed, or refused because the receiver has a newer vote.
pub(crate) async fn send(
    mut client: Client,
    route: Route,
    peers: &Peers,
    vote: Vote,
    snapshot: RaftSnapshot,
) -> SendResult {
    let SnapshotData::Local(local) = snapshot.snapshot else {
        return Err(StreamingError::Network(NetworkError::from_string("there is no snapshot file to send")));
    };
    let config = peers.config();
    let incoming = local.incoming();
    let offer = pb::OfferSnapshotRequest {
        header: Some(route.header()),
        vote: Some(wire::vote(&vote)),
        meta: Some(wire::snapshot_meta(&snapshot.meta, incoming.bytes, incoming.sequence)),
    };
    let limit = config.connect_timeout + config.call_timeout;
    let reply = match timeout(limit, client.offer_snapshot(offer.clone())).await {
        Ok(reply) => reply.inspect_err(|status| peers.refused(route.target, status)),
        Err(_) => return Err(unreachable(&"the snapshot offer timed out")),
    };
    let reply = reply.map_err(|status| unreachable(&status))?.into_inner();
    if let Some(higher) = reply.higher_vote {
        let vote = wire::parse_vote(Some(higher)).map_err(|error| unreachable(&error))?;
        return Ok(SnapshotResponse::new(vote));
    }
    let (copy, journal_end) = (local.clone(), Sequence(reply.journal_end));
    let history = blocking(move || copy.pruner.begin_transfer(&copy.meta, journal_end)).await;
    let history =
        history.ok().flatten().ok_or_else(|| unreachable(&"the snapshot needs history that this node has pruned"))?;
    let faults = peers.faults().clone();
    let sent = stream(client, config, faults, offer, *local, Arc::new(history)).await;
    sent.inspect_err(|error| tracing::warn!(node = route.target, %error, "failed to send a snapshot; will retry"))
}

/// Sends all parts, and fails if the transfer stalls.
async fn stream(
    mut client: Client,
    config: &ReplicationConfig,
    faults: FaultCell,
    offer: pb::OfferSnapshotRequest,
    local: LocalSnapshot,
    history: Arc<HistorySource>,
) -> SendResult {
    let progress = TransferProgress::default();
    // Pruning is suspended as long as `history` exists. Give the stream only a weak reference, because a stalled
    // connection can keep the stream alive after this function returns.
    let parts = parts(offer, local, Arc::downgrade(&history), progress.clone());
    let install = client.install_snapshot(parts);
    tokio::pin!(install);
    loop {
        let outcome = timeout(Duration::from_millis(200), &mut install).await;
        if let Some(error) = progress.failure() {
            // Pruning is suspended, so the records can be missing only if this node has meanwhile lost its leadership
            // and installed a snapshot itself. Fail the transfer, but do not stop the node.
            if matches!(error, StoreError::Pruned { .. }) {
                return Err(unreachable(&error));
            }
            faults.report_read_error(error.clone());
            if error.is_corruption() {
                return Err(unreachable(&error));
            }
            let source = TypeConfig::err_from_string(error);
            return Err(StreamingError::StorageError(StorageError::read_snapshot(None, source)));
        }
        match outcome {
            Ok(Ok(response)) => {
                let vote = wire::parse_vote(response.into_inner().vote).map_err(|error| unreachable(&error))?;
                return Ok(SnapshotResponse::new(vote));
            }
            Ok(Err(status)) => {
                // The receiver found corrupt data. Index runs are sent without being verified, so verify them now: if
                // this node's copy of a run is corrupt, every retry would fail in the same way.
                if status.code() == Code::DataLoss {
                    let runs = Arc::clone(&history.runs);
                    match off_runtime(move || runs.iter().try_for_each(|run| run.verify())).await {
                        Ok(()) | Err(StoreError::Closed) => {}
                        Err(error) => faults.report_read_error(error),
                    }
                }
                return Err(unreachable(&status));
            }
            Err(_) => {
                let (silence, all_sent) = progress.silence();
                let limit = if all_sent { config.install_timeout } else { config.snapshot_timeout };
                if silence > limit {
                    return Err(unreachable(&"the snapshot transfer stalled"));
                }
            }
        }
    }
}

fn unreachable(error: &dyn std::fmt::Display) -> StreamingError<TypeConfig> {
    StreamingError::Unreachable(Unreachable::from_string(error.to_string()))
}

/// Transfer progress: when the last part was consumed, whether it was the final part, and any read error.
#[derive(Debug, Clone)]
struct TransferProgress(Arc<Mutex<(Instant, bool, Option<StoreError>)>>);

impl Default for TransferProgress {
    fn default() -> Self {
        Self(Arc::new(Mutex::new((Instant::now(), false, None))))
    }
}

impl TransferProgress {
    fn beat(&self, all_sent: bool) {
        let mut progress = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        (progress.0, progress.1) = (Instant::now(), all_sent);
    }

    fn fail(&self, error: StoreError) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).2 = Some(error);
    }

    fn failure(&self) -> Option<StoreError> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).2.clone()
    }

    fn silence(&self) -> (Duration, bool) {
        let progress = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        (progress.0.elapsed(), progress.1)
    }
}

/// The stage of a transfer.
enum Stage {
    Begin(Box<pb::OfferSnapshotRequest>),
    File(OpenSnapshot, u64),
    Base,
    /// Sending index runs. Holds the number of the current run and the offset in its file.
    Run(usize, u64),
    /// Sending journal records. Holds the next event to read, and the unsent remainder of a batch that was too large
    /// for one message.
    Journal(Sequence, Bytes),
    Done,
}

/// Returns the parts of a transfer, reading each on demand.
fn parts(
    offer: pb::OfferSnapshotRequest,
    local: LocalSnapshot,
    history: Weak<HistorySource>,
    progress: TransferProgress,
) -> impl Stream<Item = InstallSnapshotRequest> + Send + 'static {
    let stages = unfold(Stage::Begin(Box::new(offer)), move |stage| {
        let (local, history, progress) = (local.clone(), history.upgrade(), progress.clone());
        async move {
            match next_part(stage, &local, history?).await {
                Ok(Some((part, stage))) => {
                    progress.beat(matches!(stage, Stage::Done));
                    Some((part, stage))
                }
                Ok(None) => None,
                Err(error) => {
                    progress.fail(error);
                    None
                }
            }
        }
    });
    stages.map(|part| InstallSnapshotRequest { part: Some(part) })
}

/// The snapshot file that is being sent. It is closed on the blocking pool: newer snapshots may have replaced it, and
/// closing a large deleted file takes long enough to delay heartbeats.
struct OpenSnapshot(Option<Arc<Outbox>>);

impl Drop for OpenSnapshot {
    fn drop(&mut self) {
        if let (Some(outbox), Ok(runtime)) = (self.0.take(), Handle::try_current()) {
            runtime.spawn(blocking(move || drop(outbox)));
        }
    }
}

async fn next_part(
    stage: Stage,
    local: &LocalSnapshot,
    history: Arc<HistorySource>,
) -> Result<Option<(Part, Stage)>, StoreError> {
    let last = local.incoming().sequence;
    let records = Stage::Journal(history.first, Bytes::new());
    let run_count = history.runs.len();
    let stage = match stage {
        Stage::Base if history.base.is_none() => records,
        Stage::Run(nth, _) if nth == run_count => records,
        stage => stage,
    };
    match stage {
        Stage::Begin(offer) => {
            let copy = local.clone();
            // Without a first part the transfer fails, and the next one offers the newest snapshot.
            let outbox = off_runtime(move || copy.snapshots.send_unless_replaced(&copy.meta)).await?;
            Ok(outbox.map(|outbox| (Part::Begin(*offer), Stage::File(OpenSnapshot(Some(Arc::new(outbox))), 0))))
        }
        Stage::File(outbox, offset) => {
            let reader = outbox.0.clone().ok_or(StoreError::Closed)?;
            let data = off_runtime(move || reader.read_chunk(offset, PART_BYTES)).await?;
            let next = offset + data.len() as u64;
            let stage =
                if next >= local.meta.bytes || data.is_empty() { Stage::Base } else { Stage::File(outbox, next) };
            Ok(Some((Part::File(pb::FilePart { offset, data }), stage)))
        }
        Stage::Base => {
            let base = history.base.unwrap_or_default();
            let digest = Bytes::copy_from_slice(&base.digest);
            Ok(Some((
                Part::Base(pb::JournalBase { segments: base.segments, last: base.last.0, digest }),
                Stage::Run(0, 0),
            )))
        }
        Stage::Run(nth, offset) => {
            let (name, bytes) = (history.runs[nth].name(), history.runs[nth].bytes());
            let data = off_runtime(move || history.runs[nth].read_raw(offset, PART_BYTES)).await?;
            let next = offset + data.len() as u64;
            let stage = if next >= bytes { Stage::Run(nth + 1, 0) } else { Stage::Run(nth, next) };
            let (first, last, level) = (name.first.0, name.last.0, name.level.into());
            Ok(Some((Part::Run(pb::RunPart { first, last, level, offset, data: data.into() }), stage)))
        }
        Stage::Journal(from, rest) if !rest.is_empty() => Ok(Some(journal_part(rest, from))),
        Stage::Journal(from, _) if from <= last && !injected_bugs::is_active(Bug::SnapshotWithoutTail) => {
            let journal = local.journal.clone();
            let (records, next) = off_runtime(move || read_journal(&journal, from, last)).await?;
            Ok(Some(journal_part(records.into(), next)))
        }
        Stage::Journal(..) => Ok(Some((Part::End(pb::SnapshotEnd {}), Stage::Done))),
        Stage::Done => Ok(None),
    }
}

/// Splits off as much of a batch as fits in one message. A single record can be larger than a message.
fn journal_part(mut batch: Bytes, next: Sequence) -> (Part, Stage) {
    let records = batch.split_to(batch.len().min(PART_BYTES));
    let part = pb::JournalPart { records, cut: !batch.is_empty() };
    (Part::Journal(part), Stage::Journal(next, batch))
}

async fn off_runtime<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    blocking(work).await.unwrap_or(Err(StoreError::Closed))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use openraft::storage::RaftStateMachine as _;
    use tonic::Streaming;
    use tonic::codec::{Codec as _, EncodeBody};
    use tonic_prost::ProstCodec;

    use super::*;
    use crate::apply::{ApplyHandle, apply_thread};
    use crate::raft::codec;
    use crate::raft::state_machine::StateMachine;
    use crate::snapshot::receive::Receiver;
    use crate::types::SnapshotMeta;
    use counterfoil_core::archive::{ArchiveStep, Horizons};
    use counterfoil_core::types::LogIndex;
    use counterfoil_machine as machine;
    use counterfoil_store::archive::Archive;
    use counterfoil_store::archive::testing::{step_payload, upload_full_segments};
    use counterfoil_store::backup::testing::MemoryVault;
    use counterfoil_store::engine::{Engine, EngineOptions, Payload};
    use counterfoil_store::testing::workload::Workload;
    use counterfoil_store::{Disk, Position};

    fn disk() -> Disk {
        Disk::real().with_segment_blocks(1)
    }

    fn open(dir: &Path, archive: Archive) -> Engine {
        let options = EngineOptions {
            disk: disk(),
            archive,
            sync_interval: Duration::from_millis(20),
            index_table_entries: 1_000,
            ..EngineOptions::default()
        };
        let (engine, persister) = Engine::open(dir, options).expect("opens");
        machine::spawn("persister", move || drop(persister.run())).expect("a thread");
        engine
    }

    fn start(engine: Engine) -> ApplyHandle {
        let (apply, body) = apply_thread(engine, 1, FaultCell::default());
        machine::spawn("apply", move || drop(body.run())).expect("a thread");
        apply
    }

    /// Returns a node that has archived and pruned its full segments, and the first command that it pruned.
    fn pruned(dir: &Path) -> (ApplyHandle, counterfoil_core::event::Origin) {
        let mut engine = open(dir, Archive::new(Arc::new(MemoryVault::default()), 0));
        for entry in (1..300).map(|index| Workload(5).entry(index)) {
            engine.apply(entry.position, entry.payload()).expect("applied");
        }
        let first = engine.readers().journal.record_at(Sequence(1)).expect("readable").and_then(|it| it.origin);
        let volume = upload_full_segments(&mut engine, &disk(), dir).expect("uploaded").expect("a full segment");
        let horizons = Horizons { records: volume.last, keys: Sequence(0) };
        for step in [ArchiveStep::AddVolume(Box::new(volume)), ArchiveStep::Advance(horizons)] {
            let (last, payload) = (engine.position().expect("applied"), step_payload(&engine, step));
            let position = Position { index: LogIndex(last.index.0 + 1), ..last };
            engine.apply(position, Payload::Commands(&payload)).expect("applied");
        }
        engine.write_snapshot().expect("written");
        while !engine.pruner().prune(&volume, Sequence(0)).expect("no error") {
            engine.idle().expect("no error");
            std::thread::sleep(Duration::from_millis(5));
        }
        (start(engine), first.expect("a command"))
    }

    #[tokio::test]
    async fn a_node_without_an_archive_joins_from_a_pruned_node() {
        let dirs = [(); 2].map(|()| tempfile::tempdir().expect("a directory"));
        let ((from, command), to) = (pruned(dirs[0].path()), start(open(dirs[1].path(), Archive::default())));
        let newest = StateMachine::new(from.clone()).get_current_snapshot().await.expect("readable").expect("exists");
        let SnapshotData::Local(local) = newest.snapshot else { panic!("expected a local snapshot") };
        let incoming = local.incoming();
        let meta = SnapshotMeta { last_log_id: Some(codec::log_id(incoming.position)), ..SnapshotMeta::default() };
        let offer = pb::OfferSnapshotRequest {
            header: None,
            vote: Some(pb::Vote { term: 1, node: 1, committed: true }),
            meta: Some(wire::snapshot_meta(&meta, incoming.bytes, incoming.sequence)),
        };
        let receiver = Receiver::new(to.clone(), Arc::default());
        let history = Arc::new(local.pruner.begin_transfer(&local.meta, receiver.journal_end()).expect("current"));
        let requests = from.readers().archive.counters().requests;

        let messages = parts(offer, *local, Arc::downgrade(&history), TransferProgress::default()).map(Ok);
        let mut codec = ProstCodec::<InstallSnapshotRequest, InstallSnapshotRequest>::default();
        let body = EncodeBody::new_client(codec.encoder(), messages, None, None);
        let arrived = receiver.receive(Streaming::new_request(codec.decoder(), body, None, None), |_| Ok(())).await;
        let (_, received) = receiver.verify(arrived.expect("received")).await.expect("verified");
        StateMachine::new(to.clone()).install_snapshot(&received.meta, received.snapshot).await.expect("installed");

        assert_eq!(to.digest().await.expect("running"), from.digest().await.expect("running"));
        assert_eq!((Some(to.readers().journal.base()), receiver.journal_end()), (history.base, incoming.sequence));
        assert!(to.readers().index.find(&command.key).expect("readable").is_some());
        assert_eq!(from.readers().archive.counters().requests, requests);
        from.close();
        to.close();
    }
}
