//! Collects the events of one history, within bounds and up to a limit, from memtables and runs.

use std::sync::Arc;

use super::history_table::HistoryTable;
use super::key::{Entry, KeyBytes, sequence_of};
use super::parts::{Parts, overlapping};
use super::{Cursor, Direction, HistoryKey, Run};
use crate::StoreError;
use counterfoil_core::types::Sequence;

/// A scan in progress. The caller adds the parts of the index in scan order.
#[derive(Debug, Clone)]
pub struct HistoryScan {
    pub key: HistoryKey,
    /// The lower bound, inclusive.
    pub from: Sequence,
    /// The upper bound, inclusive.
    pub until: Sequence,
    direction: Direction,
    limit: usize,
    pub found: Vec<Sequence>,
}

impl HistoryScan {
    /// Starts a scan of the events from `from` to `until` inclusive.
    pub fn new(key: HistoryKey, from: Sequence, until: Sequence, direction: Direction, limit: usize) -> Self {
        Self { key, from: from.max(key.earliest()), until, direction, limit, found: Vec::new() }
    }

    /// Returns whether no more events can be added.
    pub fn is_complete(&self) -> bool {
        self.found.len() >= self.limit || self.from > self.until
    }

    /// Calls `add` for each of `sources`, which are oldest first, in scan order until the scan is complete.
    pub fn add_each<T, E>(
        &mut self,
        mut sources: impl DoubleEndedIterator<Item = T>,
        mut add: impl FnMut(&mut Self, T) -> Result<(), E>,
    ) -> Result<(), E> {
        while !self.is_complete() {
            let next = if self.direction == Direction::Forward { sources.next() } else { sources.next_back() };
            let Some(source) = next else { break };
            add(self, source)?;
        }
        Ok(())
    }

    /// Adds the events in the memtables.
    pub fn add_memtables(&mut self, parts: &Parts, active: &HistoryTable) {
        let (from, until) = (self.from, self.until);
        let tables = parts.frozen.iter().map(|table| &table.histories).chain([active]);
        let tables = tables.filter(|table| table.first() <= until && table.last() >= from);
        let Ok(()) = self.add_each(tables, |scan, table| {
            let events = table.history_backward(scan.key).skip_while(|event| *event > until);
            let (events, start) = (events.take_while(|event| *event >= from), scan.found.len());
            if scan.direction == Direction::Forward {
                scan.found.extend(events);
                scan.found[start..].reverse();
                scan.found.truncate(scan.limit);
            } else {
                scan.found.extend(events.take(scan.limit - start));
            }
            Ok::<(), std::convert::Infallible>(())
        });
    }

    /// Adds the events in those of the live `runs` that start at or after `first`.
    pub fn add_runs(&mut self, runs: &[Arc<Run>], first: Sequence) -> Result<(), StoreError> {
        let runs = overlapping(runs, self.from.max(first), self.until);
        self.add_each(runs.iter(), |scan, run| scan.add_run(run, scan.until))
    }

    /// Adds the run's events up to `until` inclusive.
    pub fn add_run(&mut self, run: &Run, until: Sequence) -> Result<(), StoreError> {
        let key = KeyBytes::from(self.key);
        let bound = match self.direction {
            Direction::Forward => self.from,
            Direction::Backward => Sequence(until.0.saturating_add(1)),
        };
        let bound = Entry::event(&key, bound);
        if run.excludes(self.key) || !run.may_have_history(&bound)? {
            return Ok(());
        }
        let mut cursor = Cursor::seek(run, key.as_slice(), bound.as_slice())?;
        while self.found.len() < self.limit {
            let entry = match self.direction {
                Direction::Forward => cursor.forward()?,
                Direction::Backward => cursor.backward()?,
            };
            let sequence = entry.and_then(|entry| sequence_of(entry.as_slice(), &key));
            let Some(sequence) = sequence.filter(|sequence| (self.from..=until).contains(sequence)) else { break };
            self.found.push(sequence);
        }
        Ok(())
    }
}
