//! Removes archived history from the data directory.
//!
//! History is removed only when no restart and no snapshot transfer can need it:
//!
//! - The newest verified snapshot and the stored state both have horizons at or after it, so replaying the log from
//!   either one reads only later records.
//! - The stored state lists index runs that cover it, so its command ids are never rebuilt from the journal.
//! - No transfer to another node is in progress.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use crate::StoreError;
use crate::index::{IndexReader, Runs};
use crate::journal::{Journal, JournalBase, JournalFlusher, JournalReader};
use crate::snapshot::{SnapshotMeta, Snapshots};
use crate::state_writer::LastWrite;
use counterfoil_core::archive::{Horizons, Volume};
use counterfoil_core::types::Sequence;
use counterfoil_machine as machine;

/// A handle for pruning from any thread. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Pruner(Arc<PrunerInner>);

#[derive(Debug)]
struct PrunerInner {
    journal: JournalReader,
    flusher: JournalFlusher,
    index: IndexReader,
    snapshots: Snapshots,
    last_write: Arc<LastWrite>,
    /// Held while the base changes. Each transfer in progress has a clone of the `Arc` inside.
    transfers: Mutex<Arc<()>>,
    /// Set while pruning waits for a state that lists more index runs.
    wants_state_write: AtomicBool,
}

impl Pruner {
    pub(crate) fn new(
        journal: &Journal,
        index: IndexReader,
        snapshots: &Snapshots,
        last_write: &Arc<LastWrite>,
    ) -> Self {
        Self(Arc::new(PrunerInner {
            journal: journal.reader(),
            flusher: journal.flusher(),
            index,
            snapshots: snapshots.clone(),
            last_write: Arc::clone(last_write),
            transfers: Mutex::default(),
            wants_state_write: AtomicBool::new(false),
        }))
    }

    /// Removes the journal up to the end of the volume `upto`, and lets the index drop its history entries up to there
    /// and its command ids up to `keys`. Returns false if that is not yet safe; call it again later. Blocks.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`], without removing anything, if the volume differs from the local journal. After
    /// any other error the node must stop.
    pub fn prune(&self, upto: &Volume, keys: Sequence) -> Result<bool, StoreError> {
        let PrunerInner { journal, flusher, index, .. } = self.0.as_ref();
        let transfers = self.exclude();
        if !self.allows(&transfers, upto, keys) {
            return Ok(false);
        }
        if upto.last > journal.base().last {
            flusher.prune(upto.into())?;
            tracing::info!(event = %upto.last, segments = upto.end_segment, "pruned the archived part of the journal");
        }
        // The persister notices the new horizons within a second.
        let records = journal.base().last;
        index.set_horizons(Horizons { records, keys: keys.min(records) });
        Ok(true)
    }

    /// Returns whether [`Self::prune`] would succeed now. Blocks.
    #[must_use]
    pub fn is_ready(&self, upto: &Volume, keys: Sequence) -> bool {
        self.allows(&self.exclude(), upto, keys)
    }

    fn allows(&self, transfers: &Arc<()>, upto: &Volume, keys: Sequence) -> bool {
        let PrunerInner { journal, snapshots, last_write, wants_state_write, .. } = self.0.as_ref();
        let (stored, indexed) = last_write.durable();
        let snapshot = snapshots.latest().map(|meta| meta.checkpoint.horizons).unwrap_or_default();
        let allows = |horizons: Horizons| upto.last <= horizons.records && keys <= horizons.keys;
        if Arc::strong_count(transfers) > 1 || !allows(stored) || !allows(snapshot) {
            return false;
        }
        let is_indexed = upto.last <= journal.base().last.max(indexed);
        wants_state_write.fetch_or(!is_indexed, Ordering::Relaxed);
        is_indexed
    }

    /// Returns the numbers of the segments that remain of a journal that a received snapshot has replaced. Blocks.
    ///
    /// # Errors
    /// Returns an I/O error.
    pub fn retired_segments(&self) -> Result<BTreeSet<u64>, StoreError> {
        let _no_installation = self.exclude();
        self.0.flusher.retired_segments()
    }

    /// Removes the retired segments of a volume. Blocks.
    ///
    /// # Errors
    /// Returns an I/O error.
    pub fn remove_retired(&self, volume: &Volume) -> Result<(), StoreError> {
        let _no_installation = self.exclude();
        self.0.flusher.remove_retired(&(volume.first_segment..volume.end_segment))
    }

    /// Selects the history to send with `snapshot` to a node whose journal ends at `journal_end`, and suspends pruning
    /// until the result is dropped. Returns `None` if history that this snapshot needs has been pruned; a newer
    /// snapshot then exists. Blocks while a pruning runs.
    #[must_use]
    pub fn begin_transfer(&self, snapshot: &SnapshotMeta, journal_end: Sequence) -> Option<HistorySource> {
        let transfers = self.exclude();
        let (base, Horizons { records, keys }) = (self.0.journal.base(), snapshot.checkpoint.horizons);
        let mut source = HistorySource {
            base: None,
            runs: Runs::default(),
            first: journal_end.max(base.last).plus(1),
            _transfer: Arc::clone(&transfers),
        };
        if journal_end >= base.last {
            return Some(source);
        }
        source.base = Some(base);
        if keys < base.last {
            source.runs = self.0.index.key_sources(keys, base.last);
            let (first, last) = (source.runs.first()?.name().first, source.runs.last()?.name().last);
            if first > keys.plus(1) || last < base.last {
                return None;
            }
        }
        (base.last <= records).then_some(source)
    }

    /// Waits for a running pruning to end, and blocks the next one until the guard is dropped.
    pub(crate) fn exclude(&self) -> MutexGuard<'_, Arc<()>> {
        machine::lock(&self.0.transfers)
    }

    /// Returns whether pruning has been waiting for a state write since the last call.
    pub(crate) fn take_state_write_request(&self) -> bool {
        self.0.wants_state_write.swap(false, Ordering::Relaxed)
    }
}

/// The history that accompanies a snapshot to another node. Nothing is pruned while this value exists.
#[derive(Debug)]
pub struct HistorySource {
    /// The base at which the receiver must start a new journal, or `None` if it can continue its own.
    pub base: Option<JournalBase>,
    /// The index runs that have the command ids between the snapshot's key horizon and `base`.
    pub runs: Runs,
    /// The first journal event to send.
    pub first: Sequence,
    _transfer: Arc<()>,
}
