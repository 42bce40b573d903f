//! Repairs corrupt journal blocks with records fetched from other nodes (see [`counterfoil_store::journal`]).
//!
//! This runs before the node joins Raft. The node's log and vote are intact, and the node neither acknowledges entries
//! nor votes in the meantime. Fetched records are trusted only because they match the journal's digests.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use futures::Stream;
use futures::stream::unfold;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use crate::config::{JOURNAL_BATCH_BYTES_MAX, SNAPSHOT_PART_BYTES_MAX};
use crate::raft::state_machine::read_journal;
use crate::transport::peers::{Client, Peers};
use crate::types::{Node, NodeId};
use counterfoil_core::types::Sequence;
use counterfoil_machine::blocking;
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::Disk;
use counterfoil_store::journal::{CorruptBlock, JournalReader, rewrite_block};

/// How long to try fetching the records of all corrupt blocks. After a timeout the journal is still corrupt. If the
/// node can start without those blocks, it starts instead of discarding its log and state, and retries the repair at
/// the next startup.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Pause between rounds of requests.
const RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Repairs corrupt blocks with records from other nodes. Returns the number of bytes received.
///
/// # Errors
/// Returns the reason if no node supplied the correct records in time, or if the disk failed.
pub async fn repair_from_peers(
    peers: &Peers,
    others: &BTreeMap<NodeId, Node>,
    disk: &Disk,
    blocks: Vec<CorruptBlock>,
) -> Result<u64, String> {
    let until = Instant::now() + TIMEOUT;
    let mut received_bytes = 0;
    for block in blocks {
        let damage = block.to_string();
        let (from, bytes) = repair_block(peers, others, disk, block, until).await?;
        received_bytes += bytes;
        tracing::info!(damage, node = from, bytes, "repaired a journal block from another node");
    }
    Ok(received_bytes)
}

async fn repair_block(
    peers: &Peers,
    others: &BTreeMap<NodeId, Node>,
    disk: &Disk,
    block: CorruptBlock,
    until: Instant,
) -> Result<(NodeId, u64), String> {
    let mut reason = "there is no other node".to_owned();
    while Instant::now() < until {
        for (&id, node) in others {
            match fetch(peers, id, node, block.events()).await {
                Ok(records) => {
                    let bytes = records.len() as u64;
                    let (disk, block) = (disk.clone(), block.clone());
                    match blocking(move || rewrite_block(&disk, &block, &records)).await {
                        Ok(Ok(())) => return Ok((id, bytes)),
                        Ok(Err(error)) => reason = format!("node {id}: {error}"),
                        Err(error) => return Err(error.to_string()),
                    }
                }
                Err(status) => reason = format!("node {id}: {}", status.message()),
            }
        }
        sleep(RETRY_PAUSE).await;
    }
    Err(reason)
}

async fn fetch(peers: &Peers, id: NodeId, node: &Node, (first, last): (Sequence, Sequence)) -> Result<Vec<u8>, Status> {
    let limit = peers.config().call_timeout;
    let request = pb::GetJournalRequest { header: Some(peers.route(id).header()), first: first.0, last: last.0 };
    let open = |mut client: Client| async move { client.get_journal(request).await };
    let mut parts = peers.open_stream(id, node, limit, open).await?;
    let mut records = Vec::new();
    loop {
        let late = |_| Status::deadline_exceeded("the journal transfer stalled");
        let Some(part) = timeout(peers.config().snapshot_timeout, parts.message()).await.map_err(late)?? else {
            return Ok(records);
        };
        if records.len() + part.records.len() > JOURNAL_BATCH_BYTES_MAX {
            return Err(Status::out_of_range("received more data than a journal block can hold"));
        }
        records.extend_from_slice(&part.records);
    }
}

/// Streams the records of the events `first..=last` in parts, reading them on demand.
pub(crate) fn records(
    journal: JournalReader,
    first: Sequence,
    last: Sequence,
) -> impl Stream<Item = Result<pb::JournalPart, Status>> + Send + 'static {
    unfold(Some((first, Bytes::new())), move |at| {
        let journal = journal.clone();
        async move {
            let (mut next, mut batch) = at?;
            if batch.is_empty() {
                if next > last {
                    return None;
                }
                let read = blocking(move || read_journal(&journal, next, last)).await;
                match read.map_err(|error| error.to_string()).and_then(|read| read.map_err(|error| error.to_string())) {
                    Ok((bytes, after)) => (batch, next) = (bytes.into(), after),
                    Err(reason) => return Some((Err(Status::unavailable(reason)), None)),
                }
            }
            let records = batch.split_to(batch.len().min(SNAPSHOT_PART_BYTES_MAX));
            let part = pb::JournalPart { records, cut: !batch.is_empty() };
            Some((Ok(part), Some((next, batch))))
        }
    })
}
