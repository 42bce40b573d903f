//! Writes, merges and deletes the index's run files.
//!
//! A *run* is an immutable sorted file of index entries. Together the runs cover all events after the key horizon,
//! without gaps. The [`policy`](super::policy) selects the merges, which proceed in small steps, so that journal writes
//! never wait long. The list of live runs is stored with the state.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::history_filter::HistoryFilter;
use super::merge::Merge;
use super::parts::Shared;
use super::policy::Policy;
use super::run_writer::RunWriter;
use super::summary::{Summary, SummaryBuilder};
use super::{IndexWriter, Memtable, RunName, Runs, lock};
use crate::{Disk, StoreError};

/// Writes the index's files, on the persister thread.
#[derive(Debug)]
pub struct IndexFiles {
    disk: Disk,
    directory: PathBuf,
    shared: Arc<Shared>,
    merge: Option<Merge>,
    summary: Option<SummaryBuilder>,
    /// Whether the last merge wrote a key run. Merges of full runs and of key runs take turns, so that neither starves.
    wrote_key_run: bool,
}

impl IndexFiles {
    /// Creates the file manager, in `directory`, for the index that `writer` updates.
    #[must_use]
    pub fn new(disk: &Disk, directory: &Path, writer: &IndexWriter) -> Self {
        let shared = Arc::clone(&writer.shared);
        Self {
            disk: disk.clone(),
            directory: directory.to_owned(),
            shared,
            merge: None,
            summary: None,
            wrote_key_run: false,
        }
    }

    /// Writes a frozen (read-only) memtable as a run, and replaces the memtable with that run in the index. Memtables
    /// must be passed in order.
    ///
    /// # Errors
    /// Returns an error if the file cannot be written.
    pub fn write_table(&mut self, table: &Memtable) -> Result<(), StoreError> {
        let name = RunName { first: table.first(), last: table.last(), level: 0 };
        let mut writer = RunWriter::create(&self.disk, &self.directory, name)?;
        table.for_each_sorted(|entry| writer.push(entry))?;
        let run = Arc::new(writer.finish()?.with_histories(HistoryFilter::of(table.histories.keys())));
        self.summaries().iter().flatten().for_each(|summary| summary.add(table.commands.keys()));
        let (mut retired, mut parts) = (lock(&self.shared.retired), self.shared.write());
        if parts.frozen.first().is_some_and(|oldest| std::ptr::eq(oldest.as_ref(), table)) {
            let runs = parts.runs.iter().cloned().chain([run]).collect();
            parts.set_runs(runs);
            parts.frozen.remove(0);
        } else {
            // The whole index was replaced after the memtable was frozen.
            retired.runs.push(run);
        }
        Ok(())
    }

    /// Drops the runs before the key horizon, deletes the files that are no longer referenced, and merges up to
    /// `entries_max` more entries. Returns whether there is more to merge. Call this periodically even if there is not,
    /// because horizons move and references end without notice.
    ///
    /// # Errors
    /// Returns an error if I/O fails or a run is corrupt.
    pub fn merge_step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        if self.merge.is_none() {
            if self.summary_step(entries_max)? {
                return Ok(true);
            }
            self.merge = self.begin_merge()?;
        }
        self.delete_retired()?;
        let Some(merge) = &mut self.merge else { return Ok(false) };
        if !merge.step(entries_max)?
            && let Some(merge) = self.merge.take()
        {
            let (output, inputs) = merge.finish()?;
            self.wrote_key_run = output.name().is_key_run();
            self.shared.splice(&inputs, Some(Arc::new(output)));
        }
        Ok(true)
    }

    /// Returns the summary in use, and the one that is being built.
    fn summaries(&self) -> [Option<Arc<Summary>>; 2] {
        let parts = self.shared.read();
        [parts.summary.clone(), parts.next_summary.clone()]
    }

    /// Builds a part of a new summary, if one is due. Returns whether it did.
    fn summary_step(&mut self, commands_max: usize) -> Result<bool, StoreError> {
        if self.summary.is_none() {
            self.summary = self.begin_summary();
        }
        let Some(builder) = &mut self.summary else { return Ok(false) };
        if !builder.step(commands_max)? {
            self.summary = None;
            // If all runs were replaced in the meantime, there is no next summary.
            let mut parts = self.shared.write();
            parts.summary = parts.next_summary.take();
        }
        Ok(true)
    }

    fn begin_summary(&self) -> Option<SummaryBuilder> {
        let (_, runs) = Some(self.policy()).filter(|(policy, _)| !policy.has_summary)?;
        let bytes = Summary::bytes_for(&runs, self.shared.table_entries, self.shared.summary_bytes_max)?;
        let summary = Arc::new(Summary::new(bytes));
        let mut parts = self.shared.write();
        parts.next_summary = Some(Arc::clone(&summary));
        Some(SummaryBuilder::new(summary, parts.runs.to_vec()))
    }

    /// Returns whether merging lags, so that it should not be throttled.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        let (policy, runs) = self.policy();
        policy.is_behind(&runs)
    }

    fn policy(&self) -> (Policy, Runs) {
        let parts = self.shared.read();
        let has_summary = parts.summary.as_ref().is_some_and(|summary| !summary.is_full());
        (
            Policy { has_summary, horizons: parts.horizons, run_bytes_max: self.shared.run_bytes_max },
            Arc::clone(&parts.runs),
        )
    }

    fn begin_merge(&self) -> Result<Option<Merge>, StoreError> {
        let (policy, runs) = self.policy();
        let (expired, runs) = runs.split_at(runs.partition_point(|run| run.name().last <= policy.horizons.keys));
        if !expired.is_empty() {
            self.shared.splice(expired, None);
        }
        let (full, keys) = (policy.full_run_merge(runs), policy.key_run_merge(runs));
        let Some(plan) = (if self.wrote_key_run { full.or(keys) } else { keys.or(full) }) else { return Ok(None) };
        let writer = RunWriter::create(&self.disk, &self.directory, plan.output)?;
        // A summary means random ids, which soon probe every filter page. The apply thread would wait for each page's read.
        let writer = if policy.has_summary { writer.preloading(&self.shared.filters) } else { writer };
        Merge::begin(writer, plan.inputs).map(Some)
    }

    /// Deletes the files of retired runs that no stored state and no reader references.
    fn delete_retired(&self) -> Result<(), StoreError> {
        // Hold the lock throughout, so that no run of the same name is moved into the directory meanwhile.
        let mut retired = lock(&self.shared.retired);
        let unreferenced: Vec<_> = retired.runs.extract_if(.., |run| Arc::strong_count(run) == 1).collect();
        for run in unreferenced {
            let live = Arc::clone(&self.shared.read().runs);
            let is_reused = live.iter().chain(&retired.runs).any(|other| other.name() == run.name())
                || retired.incoming.contains(&run.name());
            // A quarantined run has no file under its name.
            if !is_reused && self.disk.exists(run.path())? {
                self.disk.remove_file(run.path())?;
            }
        }
        Ok(())
    }
}
