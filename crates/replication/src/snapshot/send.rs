//! The sending side of a snapshot transfer. It sends the offer (the snapshot's metadata), then the snapshot file, then
//! the journal records that the receiver is missing.
//!
//! An interrupted transfer restarts from the offer. Records already in the receiver's journal are not resent.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::stream::unfold;
use futures::{Stream, StreamExt};
use openraft::StorageError;
use openraft::errors::{NetworkError, StreamingError, Unreachable};
use openraft::raft::SnapshotResponse;
use openraft::type_config::TypeConfigExt;
use tokio::time::{Instant, timeout};

use crate::config::{ReplicationConfig, SNAPSHOT_PART_BYTES_MAX};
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
use counterfoil_store::snapshot::Outbox;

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
    let journal_next = Sequence(reply.journal_end).plus(1);
    let faults = peers.faults().clone();
    stream(client, config, faults, offer, local, journal_next).await
}

/// Sends all parts, and fails if the transfer stalls.
async fn stream(
    mut client: Client,
    config: &ReplicationConfig,
    faults: FaultCell,
    offer: pb::OfferSnapshotRequest,
    local: LocalSnapshot,
    journal_next: Sequence,
) -> SendResult {
    let progress = TransferProgress::default();
    let parts = parts(offer, local, journal_next, progress.clone());
    let install = client.install_snapshot(parts);
    tokio::pin!(install);
    loop {
        let outcome = timeout(Duration::from_millis(200), &mut install).await;
        if let Some(error) = progress.failure() {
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
            Ok(Err(status)) => return Err(unreachable(&status)),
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
    Begin(pb::OfferSnapshotRequest),
    File(Arc<Outbox>, u64),
    /// Sending journal records. Holds the next event to read, and the unsent remainder of a batch that was too large
    /// for one message.
    Journal(Sequence, Bytes),
    Done,
}

/// Returns the parts of a transfer, reading each on demand.
fn parts(
    offer: pb::OfferSnapshotRequest,
    local: LocalSnapshot,
    journal_next: Sequence,
    progress: TransferProgress,
) -> impl Stream<Item = InstallSnapshotRequest> + Send + 'static {
    let stages = unfold(Stage::Begin(offer), move |stage| {
        let (local, progress) = (local.clone(), progress.clone());
        async move {
            match next_part(stage, &local, journal_next).await {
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

async fn next_part(
    stage: Stage,
    local: &LocalSnapshot,
    journal_next: Sequence,
) -> Result<Option<(Part, Stage)>, StoreError> {
    let last = local.incoming().sequence;
    match stage {
        Stage::Begin(offer) => {
            let copy = local.clone();
            let outbox = off_runtime(move || copy.snapshots.send(&copy.meta)).await?;
            Ok(Some((Part::Begin(offer), Stage::File(Arc::new(outbox), 0))))
        }
        Stage::File(outbox, offset) => {
            let reader = outbox.clone();
            let data = off_runtime(move || reader.read_chunk(offset, SNAPSHOT_PART_BYTES_MAX)).await?;
            let next = offset + data.len() as u64;
            let stage = if next >= local.meta.bytes || data.is_empty() {
                Stage::Journal(journal_next, Bytes::new())
            } else {
                Stage::File(outbox, next)
            };
            Ok(Some((Part::File(pb::FilePart { offset, data }), stage)))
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
    let records = batch.split_to(batch.len().min(SNAPSHOT_PART_BYTES_MAX));
    let part = pb::JournalPart { records, cut: !batch.is_empty() };
    (Part::Journal(part), Stage::Journal(next, batch))
}

async fn off_runtime<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    blocking(work).await.unwrap_or(Err(StoreError::Closed))
}
