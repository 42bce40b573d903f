//! The apply thread's access to the index. It reads only local runs, never the archive.

use std::cell::{Cell, OnceCell};
use std::path::Path;
use std::sync::{Arc, RwLockReadGuard, RwLockWriteGuard};

use super::command_table::CommandTable;
use super::history_scan::HistoryScan;
use super::open::push_run;
use super::parts::{Parts, Shared, find_in_runs};
use super::{Direction, HistoryKey, IndexReader, Memtable, Run, Runs, UnusedKeys, lock};
use crate::options::EngineOptions;
use crate::{Disk, StoreError};
use counterfoil_core::command::CommandKey;
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;
use counterfoil_core::{History, HistoryEntry};

/// Adds used commands to the index and freezes its memtables, on the apply thread.
#[derive(Debug)]
pub struct IndexWriter {
    pub(super) shared: Arc<Shared>,
}

impl IndexWriter {
    /// Creates an index from `runs`, which must be contiguous and oldest first. New entries follow the runs, or the
    /// event `after` if there are none.
    #[must_use]
    pub fn open(runs: Vec<Run>, after: Sequence, options: &EngineOptions) -> Self {
        let shared = Shared::new(runs.last().map_or(after, |run| run.name().last), options);
        shared.write().set_runs(runs.into_iter().map(Arc::new).collect());
        Self { shared: Arc::new(shared) }
    }

    /// Like [`Self::open`], for an index without an archive and with the default limits. A memtable is frozen at
    /// `table_entries` entries.
    #[must_use]
    pub fn new(runs: Vec<Run>, table_entries: usize) -> Self {
        Self::open(runs, Sequence(0), &EngineOptions { index_table_entries: table_entries, ..EngineOptions::default() })
    }

    /// Replaces the whole index, including its memtables, as if it had been opened with `runs` and `after`. Moves the
    /// runs into `directory`, the index's directory, from elsewhere on the same file system. The files of the old runs
    /// are deleted once nothing references them.
    ///
    /// # Errors
    /// Returns an error if a run cannot be moved. The index then keeps its old content.
    pub fn replace_runs(
        &mut self,
        disk: &Disk,
        directory: &Path,
        runs: Vec<Run>,
        after: Sequence,
    ) -> Result<(), StoreError> {
        lock(&self.shared.retired).incoming = runs.iter().map(Run::name).collect();
        let mut moved = Vec::with_capacity(runs.len());
        for run in runs {
            // A file with the same name has the same content, so replacing it does not affect its readers.
            let path = directory.join(run.name().file_name());
            if run.path() != path {
                disk.rename(run.path(), &path)?;
            }
            push_run(&mut moved, Run::open(disk, directory, run.name())?);
        }
        let (mut retired, mut parts) = (lock(&self.shared.retired), self.shared.write());
        retired.incoming.clear();
        retired.runs.extend(parts.runs.iter().cloned());
        parts.frozen.clear();
        parts.summary = None;
        parts.next_summary = None;
        self.shared.replace_active(&mut parts, Memtable::new(moved.last().map_or(after, |run| run.name().last)));
        parts.set_runs(moved.into_iter().map(Arc::new).collect());
        Ok(())
    }

    /// Returns a reader handle.
    #[must_use]
    pub fn reader(&self) -> IndexReader {
        IndexReader { shared: Arc::clone(&self.shared) }
    }

    /// Returns the handle that adds the histories.
    #[must_use]
    pub fn history_writer(&self) -> HistoryWriter {
        HistoryWriter { shared: Arc::clone(&self.shared) }
    }

    /// Returns the last indexed event.
    #[must_use]
    pub fn last(&self) -> Sequence {
        self.shared.histories().last()
    }

    /// Returns the live runs.
    #[must_use]
    pub fn runs(&self) -> Runs {
        Arc::clone(&self.shared.read().runs)
    }

    /// Returns the number of frozen memtables waiting to be written.
    #[must_use]
    pub fn frozen_count(&self) -> usize {
        self.shared.read().frozen.len()
    }

    /// Locks the used commands for applying one proposal. The ledger uses the guard to look up and add commands. The
    /// caller must then pass the proposal's records to [`HistoryWriter::note`]. Readers of used commands block until the
    /// guard is dropped.
    pub fn index_guard(&mut self) -> IndexGuard<'_> {
        let parts = self.shared.read();
        let commands = self.shared.commands_mut();
        IndexGuard { shared: &self.shared, parts, commands, unused: Cell::default(), fault: OnceCell::new() }
    }

    /// Adds the entries for one record. If this fills the memtable, returns the memtable for
    /// [`IndexFiles::write_table`](super::IndexFiles::write_table).
    pub fn note_record(&mut self, record: RecordView<'_>) -> Option<Arc<Memtable>> {
        self.shared.commands_mut().note(record);
        self.shared.histories_mut().note(record);
        self.freeze_if_full()
    }

    /// Returns whether the memtable is full, given the number of its history entries.
    #[must_use]
    pub fn is_full(&self, history_entries: usize) -> bool {
        self.shared.commands().len() + history_entries >= self.shared.table_entries
    }

    /// Freezes the memtable unless it is empty, and returns it for
    /// [`IndexFiles::write_table`](super::IndexFiles::write_table). The histories of all its commands must have been added.
    pub fn freeze(&mut self) -> Option<Arc<Memtable>> {
        self.shared.freeze_at(1)
    }

    /// Like [`Self::freeze`], if the memtable is full.
    pub fn freeze_if_full(&mut self) -> Option<Arc<Memtable>> {
        self.shared.freeze_at(self.shared.table_entries)
    }

    /// Like [`Self::freeze`], if a restart would read much of the journal to rebuild the memtable.
    pub fn freeze_if_large(&mut self) -> Option<Arc<Memtable>> {
        self.shared.freeze_at(self.shared.table_entries.max(super::MEMTABLE_ENTRIES) / 16)
    }
}

/// Adds the histories of applied records to the index.
#[derive(Debug)]
pub struct HistoryWriter {
    shared: Arc<Shared>,
}

impl HistoryWriter {
    /// Adds the next records, which must already be in the journal. Readers then find their commands too. Returns the
    /// number of history entries in the memtable.
    pub fn note<'a>(&mut self, records: impl Iterator<Item = RecordView<'a>>) -> usize {
        let mut histories = self.shared.histories_mut();
        records.for_each(|record| histories.note(record));
        histories.len()
    }
}

/// The locked index, as the ledger uses it while applying one proposal.
#[derive(Debug)]
pub struct IndexGuard<'a> {
    shared: &'a Shared,
    parts: RwLockReadGuard<'a, Parts>,
    commands: RwLockWriteGuard<'a, CommandTable>,
    /// Keys that no run has, in the order in which the ledger is expected to look them up.
    unused: Cell<&'a [CommandKey]>,
    fault: OnceCell<StoreError>,
}

impl<'a> IndexGuard<'a> {
    /// Skips the runs when these keys are looked up, unless a memtable has become a run since they were probed.
    pub fn skip_runs_for(&mut self, unused: &'a UnusedKeys) {
        if unused.runs_end == self.parts.runs_end() {
            self.unused.set(&unused.keys);
        }
    }

    /// Returns whether this is the next of the probed keys, and moves on if so.
    #[inline]
    fn take_unused(&self, key: &CommandKey) -> bool {
        let rest = self.unused.get().split_first().filter(|(next, _)| *next == key);
        rest.inspect(|(_, rest)| self.unused.set(rest)).is_some()
    }

    /// Checks that no lookup failed. After a failure the proposal's results are invalid, and the node must stop.
    ///
    /// # Errors
    /// Returns the first lookup error.
    pub fn check(&mut self) -> Result<(), StoreError> {
        self.fault.take().map_or(Ok(()), Err)
    }

    /// Unwraps a lookup result. An error is saved for [`Self::check`], because the ledger's interface is infallible.
    pub(crate) fn found<T>(&self, result: Result<Option<T>, StoreError>) -> Option<T> {
        result.unwrap_or_else(|error| {
            self.fault.get_or_init(|| error);
            None
        })
    }

    /// Returns the last event of a history from `from` to `until` inclusive, among the events before this proposal. The
    /// lookup fails if its result depends on entries that are not local.
    pub(crate) fn last_between(&self, key: HistoryKey, from: Sequence, until: Sequence) -> Option<Sequence> {
        let (mut scan, first) = (HistoryScan::new(key, from, until, Direction::Backward, 1), self.parts.first_of(key));
        scan.add_memtables(&self.parts, &self.shared.histories());
        self.found(scan.add_runs(&self.parts.runs, first).and_then(|()| {
            if scan.is_complete() || scan.from >= first {
                return Ok(scan.found.pop());
            }
            Err(not_local(key, from, first))
        }))
    }

    /// Like [`Self::last_between`], for the first `limit` events from `from` on.
    pub(crate) fn first_from(&self, key: HistoryKey, from: Sequence, limit: usize) -> Vec<Sequence> {
        let first = self.parts.first_of(key);
        let mut scan = HistoryScan::new(key, from, Sequence(u64::MAX), Direction::Forward, limit);
        let read =
            if scan.from < first { Err(not_local(key, from, first)) } else { scan.add_runs(&self.parts.runs, first) };
        scan.add_memtables(&self.parts, &self.shared.histories());
        self.found(read.map(|()| Some(scan.found))).unwrap_or_default()
    }
}

fn not_local(key: HistoryKey, from: Sequence, first: Sequence) -> StoreError {
    let reason = format!("a command needs {key:?} from event {from}, but the local index starts at {first}");
    StoreError::corrupt(Path::new("index"), 0, reason)
}

impl History for IndexGuard<'_> {
    fn find(&self, key: &CommandKey) -> Option<HistoryEntry> {
        let (parts, until) = (&self.parts, Sequence(u64::MAX));
        let is_unused_in_runs = self.take_unused(key);
        match self.commands.find(key, until).or_else(|| parts.find_in_frozen(key, until)) {
            None if is_unused_in_runs || !parts.runs_may_have(key) => None,
            None => self.found(find_in_runs(&parts.runs[parts.runs_before(key)..], key, until)),
            found => found,
        }
    }

    fn prefetch(&self, key: &CommandKey) {
        self.commands.prefetch(key);
        if let Some(summary) = self.parts.summary.as_ref().filter(|_| self.parts.runs_span(key)) {
            if self.unused.get().is_empty() {
                summary.prefetch(key);
            }
            self.parts.frozen.iter().for_each(|table| table.commands.prefetch(key));
        }
    }

    fn remember(&mut self, key: CommandKey, used: HistoryEntry) {
        self.commands.note_command(key, used);
    }
}
