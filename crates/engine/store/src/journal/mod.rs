//! The journal: the permanent history of all records, in hash-chained, packed blocks that are identical on every node.
//!
//! [`Journal::append`] runs on the apply thread, so it only encodes into the open block in memory. [`JournalFlusher`]
//! packs and writes full blocks on another thread, and at each sync writes the open block to a tail file.
//! [`JournalReader`] sees a record as soon as it is appended.
//!
//! The journal is fsynced before the state that refers to it, and the state determines where the journal ends: startup
//! truncates everything after the state's last event, whether intact or torn. Recovery therefore never guesses about
//! torn tails. Opening fails if required records are missing. It does not verify the bodies of the full blocks that the
//! state covers; corruption there is detected when a block is read.
//!
//! The local files start after a [`JournalBase`]. Earlier segments are in the [archive](crate::archive). Startup,
//! verification and repair cover only the local files.
//!
//! `block` defines a block's bytes, `packed` their on-disk form, and `files` the file formats. `locations` tracks block
//! locations, and `contents` stores them for full segments. `shared` holds the in-memory state. `output` writes,
//! `reader` reads with the help of `written` and `archived`, `scan` iterates over the files, `recovery` opens the
//! journal, `base` stores its start, `repair` fixes corrupt blocks, and `verify` checks everything.

use std::path::Path;
use std::sync::Arc;

use crate::StoreError;
use crate::file::{DirLock, Disk};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

mod archived;
mod base;
mod block;
mod contents;
mod files;
mod locations;
mod output;
mod packed;
mod reader;
mod recovery;
mod repair;
pub(crate) mod retired;
mod scan;
mod shared;
#[cfg(test)]
mod tests;
mod verify;
mod written;

#[cfg(any(test, feature = "testing"))]
pub(crate) use base::BASE_FILE;
pub use base::JournalBase;
pub(crate) use contents::index_segment;
#[cfg(any(test, feature = "testing"))]
pub(crate) use files::tail_path;
pub(crate) use files::{BLOCKS_PER_SEGMENT, segment_path};
pub use reader::JournalReader;
pub use repair::{CorruptBlock, corrupt_blocks, recheck_suspected_corruption, rewrite_block};
use shared::JournalInner;
pub use verify::{JournalReport, read_segment, verify_journal};

/// A BLAKE3 digest of a block and all earlier blocks.
pub type BlockDigest = [u8; 32];

/// Journal configuration. No option affects the bytes written.
#[derive(Debug, Clone)]
pub struct JournalOptions {
    /// The size of the block cache in bytes.
    pub cache_bytes: usize,
    /// The disk that stores the journal.
    pub disk: Disk,
}

impl Default for JournalOptions {
    fn default() -> Self {
        Self { cache_bytes: 8 << 20, disk: Disk::real() }
    }
}

/// The journal's single writer.
#[derive(Debug)]
pub struct Journal {
    shared: Arc<JournalInner>,
    output: Arc<output::Output>,
    reader: JournalReader,
}

/// A handle through which a background thread writes the appended records to disk.
#[derive(Debug, Clone)]
pub struct JournalFlusher {
    shared: Arc<JournalInner>,
    output: Arc<output::Output>,
}

impl Journal {
    /// Opens the journal in `dir`, creating it if needed, and truncates everything after the event `keep`.
    ///
    /// # Errors
    /// Returns [`StoreError::JournalShort`] if the journal ends before `keep` or no record ends exactly there, or
    /// [`StoreError::Corrupt`] if records up to `keep` are missing because of corruption. Also returns
    /// [`StoreError::Pruned`] if `keep` is before the base, [`StoreError::Locked`] or an I/O error.
    pub fn open(dir: &Path, options: JournalOptions, keep: Sequence) -> Result<Self, StoreError> {
        Self::recover(dir, &options, None, recovery::KeepRange::UpTo(keep))
    }

    /// Like [`Self::open`], but uses `base` instead of the base file. If the journal opens, a base file that is
    /// missing, corrupt or different is rewritten with `base`.
    pub(crate) fn open_at(
        dir: &Path,
        options: JournalOptions,
        base: JournalBase,
        keep: Sequence,
    ) -> Result<Self, StoreError> {
        Self::recover(dir, &options, Some(base), recovery::KeepRange::UpTo(keep))
    }

    /// Creates a journal in `dir` whose first record will follow `base`. If an earlier attempt left records after
    /// `base`, keeps their longest intact prefix.
    ///
    /// # Errors
    /// Returns [`StoreError::Locked`] or an I/O error.
    pub fn create_at(dir: &Path, options: JournalOptions, base: JournalBase) -> Result<Self, StoreError> {
        Self::recover(dir, &options, Some(base), recovery::KeepRange::IntactPrefix)
    }

    /// Opens the journal in `dir`, creating it if needed, and keeps its longest intact prefix. Use this when no state
    /// determines where the journal must end, as in a restore or an offline verification.
    ///
    /// # Errors
    /// Returns [`StoreError::Locked`] or an I/O error.
    pub fn open_intact_prefix(dir: &Path, options: JournalOptions) -> Result<Self, StoreError> {
        Self::recover(dir, &options, None, recovery::KeepRange::IntactPrefix)
    }

    /// Opens the journal that starts after `base`. If `base` is `None`, reads it from the base file.
    fn recover(
        dir: &Path,
        options: &JournalOptions,
        base: Option<JournalBase>,
        keep: recovery::KeepRange,
    ) -> Result<Self, StoreError> {
        let disk = &options.disk;
        disk.create_dir(dir)?;
        let lock = disk.lock_dir(dir)?;
        let stored = JournalBase::read(disk, dir);
        let base = base.map_or_else(|| stored.clone(), Ok)?;
        let recovered = recovery::recover(disk, dir, base, keep)?;
        if stored.ok() != Some(base) {
            base.write(disk, dir)?;
        }
        base.remove_earlier(disk, dir)?;
        Ok(Self::assemble(dir, options, recovered, Some(lock)))
    }

    /// Switches this journal and all of its handles to the files of another journal, which ends at `last`. `move_files`
    /// moves those files into the directory. The new base must be after this journal's last event, so that no segment
    /// is overwritten while it is read. Pruning must not run at the same time.
    pub(crate) fn replace(
        &mut self,
        last: Sequence,
        move_files: impl FnOnce() -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let JournalInner { disk, dir, .. } = self.shared.as_ref();
        self.output.guarded(&self.shared, |output| {
            move_files()?;
            let recovered =
                recovery::recover(disk, dir, JournalBase::read(disk, dir)?, recovery::KeepRange::UpTo(last))?;
            *output = recovered.output;
            *self.shared.lock() = recovered.inner;
            Ok(())
        })?;
        retired::retire_segments(disk, dir)?;
        self.shared.release_pruned()
    }

    fn assemble(
        dir: &Path,
        options: &JournalOptions,
        recovered: recovery::RecoveredJournal,
        lock: Option<DirLock>,
    ) -> Self {
        let shared = Arc::new(JournalInner::new(dir, &options.disk, options.cache_bytes, recovered.inner, lock));
        let output = Arc::new(output::Output::new(recovered.output));
        let reader = JournalReader::new(Arc::clone(&shared));
        Self { shared, output, reader }
    }

    /// Appends the next record in memory. The flusher writes it later.
    ///
    /// # Panics
    /// Panics if the record does not directly follow the last one.
    pub fn append(&mut self, record: RecordView<'_>) {
        self.shared.lock().push(record);
    }

    /// Appends several records, like [`Self::append`].
    ///
    /// # Panics
    /// Panics if a record does not directly follow the previous one.
    pub fn append_all<'a>(&mut self, records: impl Iterator<Item = RecordView<'a>>) {
        let mut inner = self.shared.lock();
        records.for_each(|record| inner.push(record));
    }

    /// Appends records that [`JournalReader::read_encoded`] returned on another node. Returns the sequence of the last
    /// event.
    ///
    /// # Errors
    /// Returns [`StoreError::Malformed`] or [`StoreError::RecordOutOfOrder`] without appending anything.
    pub fn append_encoded(&mut self, bytes: &[u8]) -> Result<Sequence, StoreError> {
        let records = block::split_shipped(bytes, self.last_sequence().plus(1))?;
        let mut inner = self.shared.lock();
        for record in &records {
            inner.push(record.view());
        }
        Ok(inner.last())
    }

    /// Returns the sequence of the last event, or zero if there is none.
    #[must_use]
    pub fn last_sequence(&self) -> Sequence {
        self.shared.lock().last()
    }

    /// Returns the last sequence of the last written block, and the hash chain's digest at that block.
    #[must_use]
    pub fn head(&self) -> (Sequence, BlockDigest) {
        self.shared.lock().head()
    }

    /// Returns the size in bytes of the full blocks that the flusher has not yet written.
    #[must_use]
    pub fn backlog_bytes(&self) -> usize {
        self.shared.lock().backlog_bytes()
    }

    /// Returns a handle for writing records to disk.
    #[must_use]
    pub fn flusher(&self) -> JournalFlusher {
        JournalFlusher { shared: Arc::clone(&self.shared), output: Arc::clone(&self.output) }
    }

    /// Returns a reader handle that never reads the archive. See [`JournalReader::with_archive`].
    #[must_use]
    pub fn reader(&self) -> JournalReader {
        self.reader.clone()
    }
}

impl JournalFlusher {
    /// Moves the base forward to `base` and removes the segments before it. Calls must not overlap.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`], without changing anything, if no full local segment ends at `base` with the same
    /// digest. Also returns [`StoreError::Corrupt`] or an I/O error.
    pub(crate) fn prune(&self, base: JournalBase) -> Result<(), StoreError> {
        let reader = JournalReader::new(Arc::clone(&self.shared));
        if reader.end_of_segment(base.segments.saturating_sub(1))? != base {
            let reason = format!("the volume that ends at event {} differs from this node's journal", base.last);
            return Err(StoreError::Archive { reason });
        }
        base.write(&self.shared.disk, &self.shared.dir)?;
        self.shared.lock().locations.advance_base(base);
        self.shared.release_pruned()
    }

    /// Packs and writes the pending full blocks. Does not guarantee that they are durable.
    ///
    /// # Errors
    /// Returns an error if I/O fails. The error is fatal: every later call also fails.
    pub fn write_out(&self) -> Result<(), StoreError> {
        self.output.write_out(&self.shared)
    }

    /// Makes all events up to `upto` durable. Returns the last durable sequence, which may be later.
    ///
    /// # Errors
    /// Returns [`StoreError::JournalShort`] if `upto` has not been appended. An I/O error is fatal: every later call
    /// also fails.
    pub fn sync(&self, upto: Sequence) -> Result<Sequence, StoreError> {
        self.output.sync(&self.shared, upto)
    }

    /// Returns the size in bytes of the full blocks that are not yet written.
    #[must_use]
    pub fn backlog_bytes(&self) -> usize {
        self.shared.lock().backlog_bytes()
    }
}
