//! The files of the index: written, merged and opened.
//!
//! Runs follow each other without gaps from the first event on. Those of one level are merged into
//! one of the next, a few entries at a time, so that the journal never waits for long: early where a fresh id has
//! to ask many of them, late where ids rise with time and it asks none. Which runs count is
//! written with the state; a file that is not named there is removed.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::run::{Run, RunName};
use super::run_writer::RunWriter;
use super::scan::Scan;
use super::{IndexWriter, Memtable, SharedParts, read, write};
use crate::{Disk, StoreError};
use counterfoil_core::types::Sequence;

/// Runs of one level that span the ids of the newest one, itself included, at which the level is merged: so many
/// filters a fresh id asks there.
const ASKED_RUNS: usize = 8;

/// Runs of one level at which it is merged in any case: so many of them a history may be spread over, and more only
/// while a merge is on its way, which takes its time until there are [`BEHIND`] times as many.
const MERGE_RUNS: usize = 32;

/// With so many times as many runs as a merge begins at, merging is behind.
const BEHIND: usize = 2;

/// Writes the index's files, on the persister thread.
#[derive(Debug)]
pub struct IndexFiles {
    disk: Disk,
    folder: PathBuf,
    shared: SharedParts,
    merge: Option<Merge>,
    /// Runs that were merged into others, whose files are still there.
    merged: Vec<Arc<Run>>,
}

/// Runs on their way into one.
#[derive(Debug)]
struct Merge {
    inputs: Vec<Scan>,
    /// Those that are not over, by the entry that comes next.
    waiting: Vec<Waiting>,
    writer: RunWriter,
}

/// An input of a merge whose turn will come.
#[derive(Debug, Clone, Copy)]
struct Waiting {
    /// What its next entry [begins](super::key::Entry::beginning) with: a look at the inputs themselves is seldom needed.
    beginning: u128,
    input: usize,
}

impl IndexFiles {
    /// The files of the index that `writer` adds to, in `folder`.
    #[must_use]
    pub fn new(disk: &Disk, folder: &Path, writer: &IndexWriter) -> Self {
        let shared = Arc::clone(&writer.shared);
        Self { disk: disk.clone(), folder: folder.to_owned(), shared, merge: None, merged: Vec::new() }
    }

    /// Writes a closed table as a run, which takes its place. Tables come in order.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write_table(&mut self, table: &Memtable) -> Result<(), StoreError> {
        let name = RunName { first: table.first(), last: table.last(), level: 0 };
        let mut writer = RunWriter::create(&self.disk, &self.folder, name)?;
        table.for_each_sorted(|entry| writer.push(entry))?;
        let run = Arc::new(writer.finish()?);
        let mut parts = write(&self.shared);
        let mut runs = parts.runs.as_ref().clone();
        runs.push(run);
        parts.set_runs(runs);
        parts.frozen.retain(|frozen| frozen.last() > table.last());
        Ok(())
    }

    /// Merges up to `entries_max` entries further. Returns whether there is more to merge.
    ///
    /// # Errors
    /// When a file cannot be read or written, or is damaged.
    pub fn merge_step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        self.remove_merged()?;
        if self.merge.is_none() {
            let runs = Arc::clone(&read(&self.shared).runs);
            let Some(inputs) = due(&runs, 1) else { return Ok(false) };
            self.merge = Some(Merge::begin(&self.disk, &self.folder, inputs)?);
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

    /// Whether runs come faster than they are merged.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        due(&read(&self.shared).runs, BEHIND).is_some()
    }

    fn replace(&mut self, merge: Merge) -> Result<(), StoreError> {
        let inputs: Vec<Arc<Run>> = merge.inputs.into_iter().map(Scan::into_run).collect();
        let merged = Arc::new(merge.writer.finish()?);
        let mut parts = write(&self.shared);
        let mut runs = parts.runs.as_ref().clone();
        let place = runs.iter().position(|run| run.name() == inputs[0].name()).unwrap_or(runs.len());
        runs.splice(place..(place + inputs.len()).min(runs.len()), [merged]);
        parts.set_runs(runs);
        drop(parts);
        self.merged.extend(inputs);
        Ok(())
    }

    /// Removes the files of merged runs that nobody holds any more: neither a state that names them nor who reads.
    fn remove_merged(&mut self) -> Result<(), StoreError> {
        let free = self.merged.extract_if(.., |run| Arc::strong_count(run) == 1);
        for run in free {
            self.disk.remove_file(&self.folder.join(run.name().file_name()))?;
        }
        Ok(())
    }
}

/// The runs of one level of which there are so many times as many as a merge begins at.
fn due(runs: &[Arc<Run>], times: usize) -> Option<&[Arc<Run>]> {
    runs.chunk_by(|a, b| a.name().level == b.name().level).find(|same| {
        let newest = same[same.len() - 1].ids();
        let asked = same.iter().filter(|run| run.ids().overlap(newest)).count();
        same.len() >= times * MERGE_RUNS || asked >= times * ASKED_RUNS
    })
}

impl Merge {
    fn begin(disk: &Disk, folder: &Path, runs: &[Arc<Run>]) -> Result<Self, StoreError> {
        let (first, last) = (runs[0].name(), runs[runs.len() - 1].name());
        let name = RunName { first: first.first, last: last.last, level: first.level + 1 };
        let writer = RunWriter::create(disk, folder, name)?;
        let inputs = runs.iter().map(|run| Scan::start(Arc::clone(run))).collect::<Result<_, _>>()?;
        let mut merge = Self { inputs, waiting: Vec::with_capacity(runs.len()), writer };
        (0..runs.len()).for_each(|input| merge.line_up(input));
        Ok(merge)
    }

    /// Returns whether entries are left.
    fn step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        let mut left = entries_max;
        while left > 0 {
            let Some((least, others)) = self.waiting.split_first() else { return Ok(false) };
            let least = least.input;
            let bound = others.first().and_then(|second| self.inputs[second.input].next().copied());
            let input = &mut self.inputs[least];
            // A history's entries of one run follow each other, and so do ids of one time.
            while let Some(entry) = input.next().filter(|entry| left > 0 && bound.is_none_or(|bound| **entry <= bound))
            {
                self.writer.push(entry)?;
                input.advance()?;
                left -= 1;
            }
            self.waiting.remove(0);
            self.line_up(least);
        }
        Ok(true)
    }

    /// Puts an input among the others, unless it is over.
    fn line_up(&mut self, input: usize) {
        if let Some(next) = self.inputs[input].next() {
            let beginning = next.beginning();
            let place = self.waiting.partition_point(|other| {
                let by_entry = || self.inputs[other.input].next().cmp(&Some(next));
                other.beginning.cmp(&beginning).then_with(by_entry).is_lt()
            });
            self.waiting.insert(place, Waiting { beginning, input });
        }
    }
}

/// Opens the named runs, and removes every other file of the index.
///
/// # Errors
/// When a run is missing or damaged, or they do not follow each other: the index has to be rebuilt.
pub fn open_runs(disk: &Disk, folder: &Path, names: &[RunName]) -> Result<Vec<Run>, StoreError> {
    let mut runs = Vec::with_capacity(names.len());
    let mut after = Sequence(0);
    for name in names {
        if name.first != after.plus(1) {
            let reason = format!("index run {} does not follow {after}", name.file_name());
            return Err(StoreError::corrupt(folder, 0, reason));
        }
        runs.push(Run::open(disk, folder, *name)?);
        after = name.last;
    }
    remove_others(disk, folder, names)?;
    Ok(runs)
}

fn remove_others(disk: &Disk, folder: &Path, names: &[RunName]) -> Result<(), StoreError> {
    let keep: Vec<String> = names.iter().map(RunName::file_name).collect();
    for file in disk.list(folder)? {
        if !keep.contains(&file) {
            disk.remove_file(&folder.join(file))?;
        }
    }
    Ok(())
}

/// The runs in the folder that can still be used when the state does not say which: undamaged,
/// without gaps from the first event on, and not beyond `upto`. All others are removed.
///
/// # Errors
/// When the folder cannot be read.
pub fn salvage(disk: &Disk, folder: &Path, upto: Sequence) -> Result<Vec<Run>, StoreError> {
    let files = disk.list(folder)?;
    let names: Vec<RunName> = files.iter().filter_map(|file| RunName::from_file_name(file)).collect();
    let mut runs: Vec<Run> = Vec::new();
    loop {
        let next = runs.last().map_or(Sequence(1), |run| run.name().last.plus(1));
        let fitting = names.iter().filter(|name| name.first == next && name.last <= upto);
        let mut fitting: Vec<RunName> = fitting.copied().collect();
        fitting.sort_by_key(|name| std::cmp::Reverse(name.last));
        let mut whole = None;
        for name in fitting {
            match Run::open(disk, folder, name).and_then(|run| run.verify().map(|()| run)) {
                Ok(run) => {
                    whole = Some(run);
                    break;
                }
                Err(error) if error.is_damage() => tracing::warn!(%error, "an index run is not used"),
                Err(error) => return Err(error),
            }
        }
        let Some(run) = whole else { break };
        runs.push(run);
    }
    let names: Vec<RunName> = runs.iter().map(Run::name).collect();
    remove_others(disk, folder, &names)?;
    Ok(runs)
}
