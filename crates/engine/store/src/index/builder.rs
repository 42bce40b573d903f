//! Builds the run of a volume by an external merge sort: sorted temporary runs, then one merge of all of them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::merge::Merge;
use super::open::push_run;
use super::run_writer::RunWriter;
use super::{Memtable, Run, RunName};
use crate::{Disk, StoreError};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

/// The number of entries that are sorted in memory at a time.
const TABLE_ENTRIES: usize = 400_000;

/// Builds one run from consecutive records, with bounded memory. No file is fsynced.
#[derive(Debug)]
pub struct RunBuilder {
    disk: Disk,
    directory: PathBuf,
    first: Sequence,
    table: Memtable,
    pub(super) table_entries: usize,
    runs: Vec<Run>,
    kinds: u64,
}

impl RunBuilder {
    /// Starts the run of the events after `after`, in an existing scratch directory.
    #[must_use]
    pub fn new(disk: &Disk, directory: &Path, after: Sequence) -> Self {
        Self {
            disk: disk.clone(),
            directory: directory.to_owned(),
            first: after.plus(1),
            table: Memtable::new(after),
            table_entries: TABLE_ENTRIES,
            runs: Vec::new(),
            kinds: 0,
        }
    }

    /// Adds the next record.
    ///
    /// # Errors
    /// Returns an error if I/O fails or the record is not the next in sequence.
    pub fn add(&mut self, record: RecordView<'_>) -> Result<(), StoreError> {
        let expected = self.table.last().plus(1);
        if record.sequence != expected {
            return Err(StoreError::RecordOutOfOrder { expected, found: record.sequence });
        }
        if self.table.len() >= self.table_entries {
            self.spill()?;
        }
        self.table.note_for_writing(record);
        Ok(())
    }

    /// Writes the run, named by [`RunName::archived`], into the scratch directory. Also returns the kinds of history
    /// that it has entries for, one bit per kind. The caller deletes the file.
    ///
    /// # Errors
    /// Returns an error if I/O fails or no record was added.
    pub fn finish(mut self) -> Result<(Run, u64), StoreError> {
        let (name, kinds) =
            (RunName::archived(self.first, self.table.last()), self.kinds | self.table.histories.kinds());
        if name.last < name.first {
            return Err(StoreError::Malformed { reason: format!("the volume at event {} is empty", name.first) });
        }
        if self.runs.is_empty() {
            return Ok((self.write_table(name)?, kinds));
        }
        self.spill()?;
        let writer = RunWriter::create(&self.disk, &self.directory, name)?.temporary();
        let inputs: Vec<Arc<Run>> = self.runs.into_iter().map(Arc::new).collect();
        let (run, _) = Merge::begin(writer, &inputs)?.finish()?;
        inputs.iter().try_for_each(|input| self.disk.remove_file(input.path()))?;
        Ok((run, kinds))
    }

    /// Writes the memtable as a temporary run, and starts the next memtable.
    fn spill(&mut self) -> Result<(), StoreError> {
        let run = self.write_table(RunName { first: self.table.first(), last: self.table.last(), level: 0 })?;
        push_run(&mut self.runs, run);
        self.kinds |= self.table.histories.kinds();
        self.table = self.table.successor();
        Ok(())
    }

    fn write_table(&self, name: RunName) -> Result<Run, StoreError> {
        let mut writer = RunWriter::create(&self.disk, &self.directory, name)?.temporary();
        self.table.for_each_sorted(|entry| writer.push(entry))?;
        writer.finish()
    }
}
