//! Writes, merges and opens the index's run files.
//!
//! A *run* is an immutable sorted file of index entries. Together the runs cover all events from the first one, without
//! gaps. Runs of one level are merged into one run of the next level in small steps, so that journal writes never wait
//! long. If the id ranges of a level's runs overlap, the lookup of a new id must probe each run, so the level is merged
//! after a few runs. If ids increase over time, that lookup probes no run, so the level is merged only after many runs.
//! The list of live runs is stored with the state; startup removes any other file.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::run::{Run, RunName};
use super::run_writer::RunWriter;
use super::scan::Scan;
use super::{IndexWriter, Memtable, SharedParts, read, write};
use crate::{Disk, StoreError};
use counterfoil_core::types::Sequence;

/// A level is merged when this many of its runs, including the newest, overlap the id range of the newest run. The
/// lookup of a new id must probe the Bloom filter of each overlapping run.
const PROBED_RUNS_MAX: usize = 8;

/// A level is always merged when it has this many runs, which bounds the number of runs that a history query must read.
/// More runs can accumulate during a merge. When a level has [`LAG_FACTOR`] times this many runs, merging is no longer
/// throttled.
const MERGE_RUNS: usize = 32;

/// Merging counts as lagging when a level has this many times the number of runs that triggers a merge.
const LAG_FACTOR: usize = 2;

/// Writes the index's files, on the persister thread.
#[derive(Debug)]
pub struct IndexFiles {
    disk: Disk,
    directory: PathBuf,
    shared: SharedParts,
    merge: Option<Merge>,
    /// The input runs of completed merges, whose files have not been deleted yet.
    merged: Vec<Arc<Run>>,
}

/// A merge in progress.
#[derive(Debug)]
struct Merge {
    inputs: Vec<Scan>,
    /// The inputs that are not exhausted, sorted by their next entry.
    waiting: Vec<MergeInput>,
    writer: RunWriter,
}

/// A merge input that has entries left.
#[derive(Debug, Clone, Copy)]
struct MergeInput {
    /// The [prefix](super::key::Entry::prefix) of the input's next entry, which decides most comparisons without
    /// accessing the input.
    prefix: u128,
    input: usize,
}

impl IndexFiles {
    /// Creates the file manager, in `directory`, for the index that `writer` updates.
    #[must_use]
    pub fn new(disk: &Disk, directory: &Path, writer: &IndexWriter) -> Self {
        let shared = Arc::clone(&writer.shared);
        Self { disk: disk.clone(), directory: directory.to_owned(), shared, merge: None, merged: Vec::new() }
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
        let run = Arc::new(writer.finish()?);
        let mut parts = write(&self.shared);
        let mut runs = parts.runs.as_ref().clone();
        runs.push(run);
        parts.set_runs(runs);
        parts.frozen.retain(|frozen| frozen.last() > table.last());
        Ok(())
    }

    /// Merges up to `entries_max` more entries. Returns whether there is more to merge.
    ///
    /// # Errors
    /// Returns an error if I/O fails or a run is corrupt.
    pub fn merge_step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        self.remove_merged()?;
        if self.merge.is_none() {
            let runs = Arc::clone(&read(&self.shared).runs);
            let Some(inputs) = due(&runs, 1) else { return Ok(false) };
            self.merge = Some(Merge::begin(&self.disk, &self.directory, inputs)?);
        }
        let Some(merge) = &mut self.merge else { return Ok(false) };
        if merge.step(entries_max)? {
            return Ok(true);
        }
        if let Some(merge) = self.merge.take() {
            self.replace(merge)?;
        }
        Ok(due(&read(&self.shared).runs, 1).is_some())
    }

    /// Returns whether merging lags: a level has at least [`LAG_FACTOR`] times the number of runs that triggers a merge.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        due(&read(&self.shared).runs, LAG_FACTOR).is_some()
    }

    fn replace(&mut self, merge: Merge) -> Result<(), StoreError> {
        let inputs: Vec<Arc<Run>> = merge.inputs.into_iter().map(Scan::into_run).collect();
        let merged = Arc::new(merge.writer.finish()?);
        let mut parts = write(&self.shared);
        let mut runs = parts.runs.as_ref().clone();
        let nth = runs.iter().position(|run| run.name() == inputs[0].name()).unwrap_or(runs.len());
        runs.splice(nth..(nth + inputs.len()).min(runs.len()), [merged]);
        parts.set_runs(runs);
        drop(parts);
        self.merged.extend(inputs);
        Ok(())
    }

    /// Deletes the files of runs that were merged into another run, once no stored state and no reader references them.
    fn remove_merged(&mut self) -> Result<(), StoreError> {
        let free = self.merged.extract_if(.., |run| Arc::strong_count(run) == 1);
        for run in free {
            self.disk.remove_file(&self.directory.join(run.name().file_name()))?;
        }
        Ok(())
    }
}

/// Returns the runs of the first level that is due for a merge, with both merge thresholds multiplied by `times`.
fn due(runs: &[Arc<Run>], times: usize) -> Option<&[Arc<Run>]> {
    runs.chunk_by(|a, b| a.name().level == b.name().level).find(|same| {
        let newest = same[same.len() - 1].ids();
        let probed = same.iter().filter(|run| run.ids().overlap(newest)).count();
        same.len() >= times * MERGE_RUNS || probed >= times * PROBED_RUNS_MAX
    })
}

impl Merge {
    fn begin(disk: &Disk, directory: &Path, runs: &[Arc<Run>]) -> Result<Self, StoreError> {
        let (first, last) = (runs[0].name(), runs[runs.len() - 1].name());
        let name = RunName { first: first.first, last: last.last, level: first.level + 1 };
        let writer = RunWriter::create(disk, directory, name)?;
        let inputs = runs.iter().map(|run| Scan::start(Arc::clone(run))).collect::<Result<_, _>>()?;
        let mut merge = Self { inputs, waiting: Vec::with_capacity(runs.len()), writer };
        (0..runs.len()).for_each(|input| merge.enqueue_input(input));
        Ok(merge)
    }

    /// Merges up to `entries_max` entries. Returns whether entries may be left.
    fn step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        let mut left = entries_max;
        while left > 0 {
            let Some((least, others)) = self.waiting.split_first() else { return Ok(false) };
            let least = least.input;
            let bound = others.first().and_then(|second| self.inputs[second.input].next().copied());
            let input = &mut self.inputs[least];
            // Copy consecutive entries from one input: a history's entries, and ids from the same period, tend to be in
            // the same run.
            while let Some(entry) = input.next().filter(|entry| left > 0 && bound.is_none_or(|bound| **entry <= bound))
            {
                self.writer.push(entry)?;
                input.advance()?;
                left -= 1;
            }
            self.waiting.remove(0);
            self.enqueue_input(least);
        }
        Ok(true)
    }

    /// Inserts an input into `waiting` in sort order, unless it is exhausted.
    fn enqueue_input(&mut self, input: usize) {
        if let Some(next) = self.inputs[input].next() {
            let prefix = next.prefix();
            let nth = self.waiting.partition_point(|other| {
                let by_entry = || self.inputs[other.input].next().cmp(&Some(next));
                other.prefix.cmp(&prefix).then_with(by_entry).is_lt()
            });
            self.waiting.insert(nth, MergeInput { prefix, input });
        }
    }
}

/// Opens the named runs and removes every other file in the index directory.
///
/// # Errors
/// Returns an error if a run is missing or corrupt, or the runs are not contiguous. The index must then be rebuilt.
pub fn open_runs(disk: &Disk, directory: &Path, names: &[RunName]) -> Result<Vec<Run>, StoreError> {
    let mut runs = Vec::with_capacity(names.len());
    let mut after = Sequence(0);
    for name in names {
        if name.first != after.plus(1) {
            let reason = format!("index run {} does not start right after event {after}", name.file_name());
            return Err(StoreError::corrupt(directory, 0, reason));
        }
        runs.push(Run::open(disk, directory, *name)?);
        after = name.last;
    }
    remove_others(disk, directory, names)?;
    Ok(runs)
}

fn remove_others(disk: &Disk, directory: &Path, names: &[RunName]) -> Result<(), StoreError> {
    let keep: Vec<String> = names.iter().map(RunName::file_name).collect();
    for file in disk.list(directory)? {
        if !keep.contains(&file) {
            disk.remove_file(&directory.join(file))?;
        }
    }
    Ok(())
}

/// Finds the usable runs when the state provides no valid list: the intact runs that are contiguous from the first
/// event and end at or before `upto`. Removes all other files.
///
/// # Errors
/// Returns an error if I/O on the directory fails.
pub fn salvage(disk: &Disk, directory: &Path, upto: Sequence) -> Result<Vec<Run>, StoreError> {
    let files = disk.list(directory)?;
    let names: Vec<RunName> = files.iter().filter_map(|file| RunName::from_file_name(file)).collect();
    let mut runs: Vec<Run> = Vec::new();
    loop {
        let next = runs.last().map_or(Sequence(1), |run| run.name().last.plus(1));
        let fitting = names.iter().filter(|name| name.first == next && name.last <= upto);
        let mut fitting: Vec<RunName> = fitting.copied().collect();
        fitting.sort_by_key(|name| std::cmp::Reverse(name.last));
        let mut whole = None;
        for name in fitting {
            match Run::open(disk, directory, name).and_then(|run| run.verify().map(|()| run)) {
                Ok(run) => {
                    whole = Some(run);
                    break;
                }
                Err(error) if error.is_corruption() => tracing::warn!(%error, "skipping a corrupt index run"),
                Err(error) => return Err(error),
            }
        }
        let Some(run) = whole else { break };
        runs.push(run);
    }
    let names: Vec<RunName> = runs.iter().map(Run::name).collect();
    remove_others(disk, directory, &names)?;
    Ok(runs)
}
