//! Selects the next merge.
//!
//! **Levels.** Full runs of one level are merged into one run of the next level. If their id ranges overlap, the lookup
//! of a new id must probe each run, so the level is merged after a few runs. If ids increase over time, or with a summary, that lookup
//! probes no run, so the level is merged only after many runs. Key runs have no levels, and are grouped by size instead.
//!
//! **The size limit.** Consecutive runs are packed into *batches*, oldest first, each of which fits in one run of the
//! maximum size. A batch that is followed by another is merged whole, whatever its levels. The resulting run is close to
//! the limit and *final*: it is never merged with newer runs.
//!
//! **Horizons.** Full runs that end at or before the archive horizon are rewritten as key runs. A run that straddles a
//! horizon is not merged, so the horizon eventually passes its end.

use std::sync::Arc;

use super::{Run, RunName};
use counterfoil_core::archive::Horizons;

/// A level is merged when this many of its runs, including the newest, overlap the id range of the newest run. The
/// lookup of a new id must probe the Bloom filter of each overlapping run.
const PROBED_RUNS_MAX: usize = 8;

/// Replaces [`PROBED_RUNS_MAX`] for key runs, which are larger and appear less often.
const PROBED_KEY_RUNS_MAX: usize = 4;

/// A level is always merged when it has this many runs, which bounds the number of runs that a history query must read.
const MERGE_RUNS: usize = 32;

/// Merging counts as lagging when a level has this many times the number of runs that triggers a merge.
const LAG_FACTOR: usize = 2;

/// A batch stays `run_bytes_max / HEADROOM_DIVISOR` bytes below the size limit, because the merged run can be slightly
/// larger than its inputs: an entry that now starts a block loses its prefix compression. This adds less than 1%.
const HEADROOM_DIVISOR: u64 = 64;

/// A run is final (never merged with newer runs) if its size is within `run_bytes_max / FINAL_DIVISOR` of the limit.
const FINAL_DIVISOR: u64 = 4;

/// A key run that straddles the key horizon is rewritten without its expired entries once `expired > unexpired /
/// EXPIRED_DIVISOR`. Both are numbers of events, and `unexpired` covers all key runs.
const EXPIRED_DIVISOR: u64 = 2;

/// The settings that decide the next merge.
#[derive(Debug, Clone, Copy)]
pub struct Policy {
    pub horizons: Horizons,
    pub run_bytes_max: u64,
    /// Whether a [summary](super::summary) spares most lookups from probing the runs.
    pub has_summary: bool,
}

/// A merge that is due.
#[derive(Debug)]
pub struct MergePlan<'a> {
    pub inputs: &'a [Arc<Run>],
    pub output: RunName,
}

impl Policy {
    /// Returns the next merge of full runs.
    pub fn full_run_merge<'a>(&self, runs: &'a [Arc<Run>]) -> Option<MergePlan<'a>> {
        let inputs = self.due(self.recent(runs), |batch| self.crowded_level(batch, 1))?;
        let level = inputs.iter().map(|run| run.name().level).max()?;
        Some(MergePlan { inputs, output: RunName::merged(inputs[0].name().first, inputs.last()?.name().last, level) })
    }

    /// Returns the next merge that writes a key run. No run may end at or before the key horizon.
    pub fn key_run_merge<'a>(&self, runs: &'a [Arc<Run>]) -> Option<MergePlan<'a>> {
        let Horizons { records, keys } = self.horizons;
        let archived = || {
            let mut stretches = runs.split(|run| run.name().is_key_run() || run.name().last > records);
            stretches.find_map(|stretch| self.batches(stretch).next())
        };
        let crowded = || {
            let mut stretches = runs.split(|run| !run.name().is_key_run() || run.name().first <= keys);
            stretches.find_map(|stretch| self.due(stretch, crowded_key_runs))
        };
        let inputs = self.mostly_expired(runs).or_else(crowded).or_else(archived)?;
        let first = inputs[0].name().first.max(keys.plus(1));
        Some(MergePlan { inputs, output: RunName::key_run(first, inputs.last()?.name().last) })
    }

    /// Returns whether a level has at least [`LAG_FACTOR`] times the number of runs that triggers a merge. Runs that
    /// cannot be merged do not count.
    pub fn is_behind(&self, runs: &[Arc<Run>]) -> bool {
        self.batches(self.recent(runs)).any(|batch| self.crowded_level(batch, LAG_FACTOR).is_some())
    }

    /// Returns the runs of the first level that is due for a merge, with both merge thresholds multiplied by `times`.
    fn crowded_level<'a>(&self, runs: &'a [Arc<Run>], times: usize) -> Option<&'a [Arc<Run>]> {
        let probed_max = if self.has_summary { MERGE_RUNS } else { PROBED_RUNS_MAX };
        let mut levels = runs.chunk_by(|a, b| a.name().level == b.name().level);
        levels.find(|level| is_crowded(level, times * MERGE_RUNS, times * probed_max))
    }

    /// Returns the full runs that start after the archive horizon.
    fn recent<'a>(&self, runs: &'a [Arc<Run>]) -> &'a [Arc<Run>] {
        let is_older = |run: &Arc<Run>| run.name().is_key_run() || run.name().first <= self.horizons.records;
        runs.rsplit(is_older).next().unwrap_or_default()
    }

    /// Returns the first complete batch that has several runs, or else what `select` finds in the last batch.
    fn due<'a>(
        &self,
        runs: &'a [Arc<Run>],
        select: impl Fn(&'a [Arc<Run>]) -> Option<&'a [Arc<Run>]>,
    ) -> Option<&'a [Arc<Run>]> {
        let batches: Vec<_> = self.batches(runs).collect();
        let (last, complete) = batches.split_last()?;
        complete.iter().copied().find(|batch| batch.len() > 1).or_else(|| select(last))
    }

    /// Splits the runs into batches. A batch exceeds the size limit only if it is a single run.
    fn batches<'a>(&self, mut runs: &'a [Arc<Run>]) -> impl Iterator<Item = &'a [Arc<Run>]> + use<'a> {
        let bytes_max = self.run_bytes_max;
        std::iter::from_fn(move || {
            let mut bytes = runs.first()?.bytes();
            let is_final = bytes > bytes_max - bytes_max / FINAL_DIVISOR;
            let fitting = runs[1..].iter().take_while(|run| {
                bytes += run.bytes();
                !is_final && bytes <= bytes_max - bytes_max / HEADROOM_DIVISOR
            });
            let count = 1 + fitting.count();
            runs.split_off(..count)
        })
    }

    /// Returns the oldest run if it is a key run whose expired entries waste too much space.
    fn mostly_expired<'a>(&self, runs: &'a [Arc<Run>]) -> Option<&'a [Arc<Run>]> {
        let newest = runs.iter().map(|run| run.name()).take_while(RunName::is_key_run).last()?;
        let expired = self.horizons.keys.plus(1).0.saturating_sub(runs[0].name().first.0);
        (expired > (newest.last.0 - self.horizons.keys.0) / EXPIRED_DIVISOR).then(|| &runs[..1])
    }
}

/// Returns whether there are `runs_max` runs, or `probed_max` that overlap the id range of the newest.
fn is_crowded(runs: &[Arc<Run>], runs_max: usize, probed_max: usize) -> bool {
    let probed = runs.last().map(|newest| runs.iter().filter(|run| run.ids().overlap(newest.ids())).count());
    runs.len() >= runs_max || probed >= Some(probed_max)
}

/// Returns the newest key runs if they are due for a merge. They start with the oldest run that is no larger than all
/// newer runs together, so an entry is rewritten only a logarithmic number of times.
fn crowded_key_runs(runs: &[Arc<Run>]) -> Option<&[Arc<Run>]> {
    let mut newer_bytes: u64 = runs.iter().map(|run| run.bytes()).sum();
    let oldest = runs.iter().position(|run| {
        newer_bytes -= run.bytes();
        run.bytes() <= newer_bytes
    })?;
    Some(&runs[oldest..]).filter(|runs| is_crowded(runs, MERGE_RUNS, PROBED_KEY_RUNS_MAX))
}
