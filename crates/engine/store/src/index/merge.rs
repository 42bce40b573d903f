//! Merges consecutive runs into one, in steps. The output's name selects the entries: those in its range, and for a
//! key run only the kinds that key runs keep.

use std::sync::Arc;

use super::name::RunName;
use super::run::Run;
use super::run_writer::RunWriter;
use super::scan::Scan;
use crate::StoreError;

/// A merge in progress.
#[derive(Debug)]
pub struct Merge {
    inputs: Vec<Scan>,
    /// The inputs that are not exhausted, sorted by their next entry.
    waiting: Vec<MergeInput>,
    writer: RunWriter,
    /// Whether the inputs have entries outside the output's range.
    is_clipped: bool,
}

/// A merge input that has entries left.
#[derive(Debug, Clone, Copy)]
struct MergeInput {
    /// The [prefix](super::key::Entry::prefix) of the input's next entry, which decides most comparisons without
    /// accessing the input.
    prefix: u128,
    input: usize,
}

impl Merge {
    /// Starts merging `runs`, whose ranges must not overlap, into `writer`.
    ///
    /// # Errors
    /// Returns an error if an input is unreadable or corrupt.
    pub fn begin(writer: RunWriter, runs: &[Arc<Run>]) -> Result<Self, StoreError> {
        let name = writer.name();
        let is_clipped = runs.iter().any(|run| run.name().first < name.first || run.name().last > name.last);
        let inputs = runs.iter().map(|run| Scan::start(Arc::clone(run), name.is_key_run()));
        let inputs = inputs.collect::<Result<_, _>>()?;
        let mut merge = Self { inputs, waiting: Vec::with_capacity(runs.len()), writer, is_clipped };
        (0..runs.len()).for_each(|input| merge.enqueue_input(input));
        Ok(merge)
    }

    /// Merges up to `entries_max` entries. Returns whether entries may be left.
    ///
    /// # Errors
    /// Returns an error if I/O fails or an input is corrupt.
    pub fn step(&mut self, entries_max: usize) -> Result<bool, StoreError> {
        let (mut left, RunName { first, last, .. }) = (entries_max, self.writer.name());
        while left > 0 {
            let Some((least, others)) = self.waiting.split_first() else { return Ok(false) };
            let least = least.input;
            let bound = others.first().and_then(|second| self.inputs[second.input].next().copied());
            let input = &mut self.inputs[least];
            // Copy consecutive entries from one input: a history's entries, and ids from the same period, tend to be in
            // the same run.
            while let Some(entry) = input.next().filter(|entry| left > 0 && bound.is_none_or(|bound| **entry <= bound))
            {
                if !self.is_clipped || (first..=last).contains(&entry.sequence()) {
                    self.writer.push(entry)?;
                }
                input.advance()?;
                left -= 1;
            }
            self.waiting.remove(0);
            self.enqueue_input(least);
        }
        Ok(true)
    }

    /// Merges all remaining entries and completes the output. Returns the output and the inputs.
    ///
    /// # Errors
    /// Same as [`Self::step`].
    pub fn finish(mut self) -> Result<(Run, Vec<Arc<Run>>), StoreError> {
        self.step(usize::MAX)?;
        Ok((self.writer.finish()?, self.inputs.into_iter().map(Scan::into_run).collect()))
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
