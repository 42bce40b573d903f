//! Implements openraft's state machine and snapshots on the apply thread.
//!
//! openraft counts an entry as applied once it is queued. Its other calls queue behind the entries, so they see no difference.
//! Reads and reports must use the published position instead of openraft's `last_applied`.

use std::io;

use futures::{Stream, StreamExt};
use openraft::OptionalSend;
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine, Snapshot};
use tokio::sync::OwnedMutexGuard;

use crate::apply::ApplyHandle;
use crate::config::SNAPSHOT_PART_BYTES_MAX;
use crate::raft::codec;
use crate::raft::invariants::Invariants;
use crate::raft::log_store::fail;
use crate::types::{LogId, SnapshotMeta, StoredMembership, TypeConfig};
use counterfoil_core::types::Sequence;
use counterfoil_core::{Decode, Reader, event::Record};
use counterfoil_machine::blocking;
use counterfoil_store::checkpoint::Checkpoint;
use counterfoil_store::engine::Pruner;
use counterfoil_store::journal::JournalReader;
use counterfoil_store::snapshot::{self as files, Incoming, ReceivedSnapshot, SnapshotJob, Snapshots};
use counterfoil_store::{Position, StoreError};

/// A snapshot's content.
#[derive(Debug)]
pub enum SnapshotData {
    /// The empty state before the first entry.
    Empty,
    /// A local snapshot file, to be sent.
    Local(Box<LocalSnapshot>),
    /// A received and verified snapshot, to be installed.
    Received(Box<Received>),
}

/// A received snapshot, with the lock that allows only one transfer at a time. A new transfer deletes the files of the
/// previous transfer, so the lock makes it wait until this snapshot is installed.
#[derive(Debug)]
pub struct Received {
    /// The snapshot.
    pub snapshot: ReceivedSnapshot,
    pub(crate) transfer_lock: OwnedMutexGuard<()>,
}

/// A snapshot file of this node, and the journal that belongs to it.
#[derive(Debug, Clone)]
pub struct LocalSnapshot {
    /// The file.
    pub meta: files::SnapshotMeta,
    /// The snapshot store that opens the file.
    pub snapshots: Snapshots,
    /// The journal reader, which never reads the archive.
    pub journal: JournalReader,
    /// The pruner, which selects the history to send and keeps it during the transfer.
    pub pruner: Pruner,
}

impl LocalSnapshot {
    /// Returns the snapshot metadata that the sender announces to the receiver.
    #[must_use]
    pub fn incoming(&self) -> Incoming {
        Incoming { position: self.meta.position, sequence: self.meta.checkpoint.sequence, bytes: self.meta.bytes }
    }
}

/// Reads the next batch of journal records to send, starting at `from`. Returns the length-prefixed records, as from
/// [`JournalReader::read_encoded`], and the sequence that follows them. Blocks.
pub(crate) fn read_journal(
    journal: &JournalReader,
    from: Sequence,
    to: Sequence,
) -> Result<(Vec<u8>, Sequence), StoreError> {
    let malformed = |reason: String| StoreError::Malformed { reason };
    let bytes = journal.read_encoded(from, to, SNAPSHOT_PART_BYTES_MAX)?;
    let mut input = Reader::new(&bytes);
    let mut last = None;
    while !input.remaining().is_empty() {
        let record = u32::decode(&mut input).and_then(|len| input.take(len as usize, "journal record"));
        last = Some(record.map_err(|error| malformed(error.to_string()))?);
    }
    let last =
        last.ok_or_else(|| malformed(format!("the journal is missing event {from}, which the snapshot needs")))?;
    let last = Record::from_bytes(last).map_err(|error| malformed(error.to_string()))?;
    Ok((bytes, last.view().last_sequence().plus(1)))
}

/// The state machine. Clones share it.
#[derive(Debug, Clone)]
pub struct StateMachine {
    apply: ApplyHandle,
    invariants: Invariants,
}

/// The openraft handle for this state machine.
pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

impl StateMachine {
    /// Wraps an apply thread, which must be running.
    #[must_use]
    pub fn new(apply: ApplyHandle) -> Self {
        Self { apply, invariants: Invariants::default() }
    }

    /// Checks every applied entry against `invariants`.
    pub(crate) fn checked_by(self, invariants: Invariants) -> Self {
        Self { invariants, ..self }
    }

    fn local(&self, meta: files::SnapshotMeta) -> LocalSnapshot {
        let journal = self.apply.readers().journal.local_only();
        LocalSnapshot { meta, snapshots: self.apply.snapshots().clone(), journal, pruner: self.apply.pruner().clone() }
    }

    fn snapshot(&self, meta: files::SnapshotMeta) -> io::Result<RaftSnapshot> {
        let raft_meta = snapshot_meta(&meta.checkpoint)?;
        Ok(Snapshot { meta: raft_meta, snapshot: SnapshotData::Local(Box::new(self.local(meta))) })
    }

    /// Copies another node's snapshot within this process, in place of a network transfer. The other node must not have
    /// pruned its journal. Blocks.
    fn copy_here(&self, local: &LocalSnapshot) -> Result<ReceivedSnapshot, StoreError> {
        let outbox = local.snapshots.send(&local.meta)?;
        let incoming = local.incoming();
        let mut inbox = self.apply.snapshots().receive(incoming)?;
        let mut offset = 0;
        while offset < incoming.bytes {
            let chunk = outbox.read_chunk(offset, SNAPSHOT_PART_BYTES_MAX)?;
            inbox.write_chunk(offset, &chunk)?;
            offset += chunk.len() as u64;
        }
        let mut next = self.apply.readers().journal.last().unwrap_or_default().plus(1);
        while next <= incoming.sequence {
            let (records, after) = read_journal(&local.journal, next, incoming.sequence)?;
            inbox.append_journal(&records)?;
            next = after;
        }
        inbox.finish()
    }
}

/// openraft's snapshot type.
pub(crate) type RaftSnapshot = openraft::alias::SnapshotOf<TypeConfig, SnapshotData>;

/// Returns the snapshot metadata of a checkpoint.
pub(crate) fn snapshot_meta(checkpoint: &Checkpoint) -> io::Result<SnapshotMeta> {
    Ok(SnapshotMeta {
        last_log_id: checkpoint.position.map(codec::log_id),
        last_membership: stored_membership(checkpoint.membership.as_ref())?,
    })
}

fn stored_membership(stored: Option<&(Position, bytes::Bytes)>) -> io::Result<StoredMembership> {
    match stored {
        None => Ok(StoredMembership::default()),
        Some((position, bytes)) => {
            let (membership, _) = codec::decode_stored_membership(bytes).map_err(io::Error::other)?;
            Ok(StoredMembership::new(Some(codec::log_id(*position)), membership))
        }
    }
}

/// Writes a snapshot of the state as of the builder's creation, or slightly later.
#[derive(Debug)]
pub struct SnapshotBuilder {
    machine: StateMachine,
    job: io::Result<Option<SnapshotJob>>,
}

impl RaftSnapshotBuilder<TypeConfig> for SnapshotBuilder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<RaftSnapshot> {
        let Some(job) = std::mem::replace(&mut self.job, Ok(None))? else {
            return Ok(Snapshot { meta: SnapshotMeta::default(), snapshot: SnapshotData::Empty });
        };
        let faults = self.machine.apply.faults().clone();
        let meta = blocking(|| job.run()).await?.map_err(|error| match error {
            // The node is stopping. That is not a fault, and reporting it could mask a real one.
            StoreError::Closed => io::Error::other(error),
            error => fail(&faults, error),
        })?;
        self.machine.snapshot(meta)
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let applied = self.apply.applied().await?;
        Ok((applied.position.map(codec::log_id), stored_membership(applied.membership.as_ref())?))
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> io::Result<()>
    where
        Strm: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        while let Some(entry) = entries.next().await {
            let entry = entry?;
            self.invariants.apply(codec::position(entry.0.log_id));
            self.apply.apply(entry).await?;
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        SnapshotBuilder { machine: self.clone(), job: self.apply.begin_snapshot().await }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, snapshot: SnapshotData) -> io::Result<()> {
        match snapshot {
            SnapshotData::Empty => Ok(()),
            SnapshotData::Received(received) => {
                let Received { snapshot, transfer_lock: _turn } = *received;
                self.apply.install(snapshot).await?;
                tracing::info!(last = ?meta.last_log_id, "snapshot installed");
                Ok(())
            }
            SnapshotData::Local(local) => {
                let machine = self.clone();
                let faults = self.apply.faults().clone();
                let received = blocking(move || machine.copy_here(&local)).await?;
                self.apply.install(received.map_err(|error| fail(&faults, error))?).await
            }
        }
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<RaftSnapshot>> {
        let applied = self.apply.applied().await?;
        // Hide a snapshot that is newer than the applied state, which can happen after a crash. Replaying the log
        // brings the state up to date. If openraft installed the snapshot instead, that would cost more and lose the
        // journal records between the state and the snapshot.
        let latest = self.apply.snapshots().latest().filter(|meta| Some(meta.position) <= applied.position);
        latest.map(|meta| self.snapshot(meta)).transpose()
    }
}
