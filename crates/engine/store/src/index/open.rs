//! Opens the index's runs at startup.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use super::run_file::OPEN_RUNS_MAX;
use super::{Run, RunName, write_key_run};
use crate::{Disk, StoreError};
use counterfoil_core::types::Sequence;

/// Opens the named runs and removes every other file in the index directory. The events up to `keys` need no run.
///
/// # Errors
/// Returns an error if a run is missing or corrupt, or the runs are not contiguous or start too late. The index must
/// then be rebuilt.
pub fn open_runs(disk: &Disk, directory: &Path, names: &[RunName], keys: Sequence) -> Result<Vec<Run>, StoreError> {
    let mut runs: Vec<Run> = Vec::with_capacity(names.len());
    for name in names {
        let after = runs.last().map_or(keys, |run| run.name().last);
        if !continues(name, after, runs.is_empty()) {
            let reason = format!("index run {} does not start right after event {after}", name.file_name());
            return Err(StoreError::corrupt(directory, 0, reason));
        }
        push_run(&mut runs, Run::open(disk, directory, *name)?);
    }
    remove_others(disk, directory, names.iter().copied())?;
    Ok(runs)
}

/// Finds the usable runs when the state provides no valid list: the intact runs that are contiguous from the event
/// after `keys`, or from an earlier one, and end at or before `upto`. Removes all other files, except the key runs
/// after a gap, which [`fetch_key_runs`](super::fetch_key_runs) can reuse.
///
/// # Errors
/// Returns an error if I/O on the directory fails.
pub fn salvage(disk: &Disk, directory: &Path, keys: Sequence, upto: Sequence) -> Result<Vec<Run>, StoreError> {
    let mut names = list_runs(disk, directory)?;
    names.retain(|name| name.last > keys && name.last <= upto);
    // Several chains may exist after a crash. Prefer the run whose chain reaches furthest, and then the longest run.
    let mut reach_from: BTreeMap<Sequence, Sequence> = BTreeMap::new();
    let reach = |name: &RunName, reach_from: &BTreeMap<_, _>| *reach_from.get(&name.last.plus(1)).unwrap_or(&name.last);
    names.sort_by_key(|name| Reverse(name.first));
    for name in &names {
        let end = reach(name, &reach_from);
        reach_from.entry(name.first).and_modify(|known| *known = end.max(*known)).or_insert(end);
    }
    names.sort_by_key(|name| (Reverse((reach(name, &reach_from), name.last)), name.is_key_run()));
    let (mut runs, mut after) = (Vec::new(), keys);
    'chain: loop {
        let is_first = runs.is_empty();
        for name in names.iter().filter(move |name| continues(name, after, is_first)) {
            match Run::open(disk, directory, *name).and_then(|run| run.verify().map(|()| run)) {
                Ok(run) => {
                    push_run(&mut runs, run);
                    after = name.last;
                    continue 'chain;
                }
                Err(error) if error.is_corruption() => tracing::warn!(%error, "skipping a corrupt index run"),
                Err(error) => return Err(error),
            }
        }
        break;
    }
    let after_gap = names.into_iter().filter(|name| name.is_key_run() && name.first > after.plus(1));
    remove_others(disk, directory, runs.iter().map(Run::name).chain(after_gap))?;
    Ok(runs)
}

/// Copies the keys up to the event `pruned` out of the runs that end after `upto`. [`salvage`] removes those runs, and
/// the local journal no longer has the events from which to rebuild these keys.
///
/// # Errors
/// Returns an error if I/O on the directory fails.
pub fn keep_pruned_keys(disk: &Disk, directory: &Path, pruned: Sequence, upto: Sequence) -> Result<(), StoreError> {
    let names = list_runs(disk, directory)?;
    for name in names.into_iter().filter(|name| name.first <= pruned && name.last > upto) {
        let copy = |run| write_key_run(disk, directory, &[Arc::new(run)], name.first, pruned);
        match Run::open(disk, directory, name).and_then(copy) {
            Err(error) if !error.is_corruption() => return Err(error),
            Err(error) => tracing::warn!(%error, "skipping a corrupt index run"),
            Ok(_) => {}
        }
    }
    Ok(())
}

/// Returns whether a run starts right after the event `after`. The first run of a list may start earlier.
fn continues(name: &RunName, after: Sequence, is_first: bool) -> bool {
    name.first == after.plus(1) || is_first && name.first <= after
}

/// Appends a run to a list, and keeps the list's open files within the limit.
pub(super) fn push_run(runs: &mut Vec<Run>, run: Run) {
    runs.push(run);
    if let Some(older) = runs.iter().nth_back(OPEN_RUNS_MAX) {
        older.close_file();
    }
}

/// Returns the names of the complete run files in a directory.
pub(super) fn list_runs(disk: &Disk, directory: &Path) -> Result<Vec<RunName>, StoreError> {
    Ok(disk.list(directory)?.iter().filter_map(|file| RunName::from_file_name(file)).collect())
}

fn remove_others(disk: &Disk, directory: &Path, names: impl Iterator<Item = RunName>) -> Result<(), StoreError> {
    let keep: BTreeSet<String> = names.map(|name| name.file_name()).collect();
    for file in disk.list(directory)? {
        if !keep.contains(&file) {
            disk.remove_file(&directory.join(file))?;
        }
    }
    Ok(())
}
