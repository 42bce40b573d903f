//! Iterates over the events that the index lists under one key, such as the orders of an account.
//!
//! Events are fetched in steps. Each step reads either the node's local index or the index of one archived volume. A
//! caller that stops early therefore never reads the volumes that it did not reach.

use std::ops::RangeInclusive;

use super::{HistoryReader, ReadFault};
use counterfoil_core::archive::Volume;
use counterfoil_core::types::Sequence;
use counterfoil_store::index::{Direction, HistoryKey};

/// The size of the first step of a backward scan. It is small because many of these scans need only one event.
const STEP_FIRST: usize = 4;
/// The size to which steps grow. It bounds how long a scan holds the index lock.
const STEP_MAX: usize = 1_024;

/// Returns whether a scan can skip a volume.
type VolumeFilter<'a> = Box<dyn Fn(&Volume) -> bool + 'a>;

/// An iterator over the sequences that the index lists under one key, within a range.
pub struct Scan<'a> {
    reading: &'a HistoryReader,
    key: HistoryKey,
    direction: Direction,
    /// The sequences that have not been fetched.
    left: RangeInclusive<Sequence>,
    step: usize,
    skips: Option<VolumeFilter<'a>>,
    fetched: std::vec::IntoIter<Sequence>,
}

impl<'a> Scan<'a> {
    /// Scans the events in a range.
    pub fn new(
        reading: &'a HistoryReader,
        key: HistoryKey,
        range: RangeInclusive<Sequence>,
        direction: Direction,
    ) -> Self {
        let left = Sequence(1).max(*range.start())..=*range.end();
        let step = if direction == Direction::Forward { STEP_MAX } else { STEP_FIRST };
        Self { reading, key, direction, left, step, skips: None, fetched: Vec::new().into_iter() }
    }

    /// Scans the events in a range, oldest first.
    pub fn forward(reading: &'a HistoryReader, key: HistoryKey, range: RangeInclusive<Sequence>) -> Self {
        Self::new(reading, key, range, Direction::Forward)
    }

    /// Scans the events in a range, newest first.
    pub fn backward(reading: &'a HistoryReader, key: HistoryKey, range: RangeInclusive<Sequence>) -> Self {
        Self::new(reading, key, range, Direction::Backward)
    }

    /// Sets the size of the first step, for a caller that knows how many events it needs.
    #[must_use]
    pub fn with_step(self, step: usize) -> Self {
        Self { step, ..self }
    }

    /// Skips each volume for which `skips` returns true, if the node has pruned that volume from its disk.
    #[must_use]
    pub fn skipping(self, skips: impl Fn(&Volume) -> bool + 'a) -> Self {
        Self { skips: Some(Box::new(skips)), ..self }
    }

    /// Fetches no more events after `last`.
    pub fn end_at(&mut self, last: Sequence) {
        self.left = *self.left.start()..=last.min(*self.left.end());
    }

    /// Returns the sequence at which the next step starts. After an error, this is the step that failed.
    pub const fn next_step(&self) -> Sequence {
        match self.direction {
            Direction::Forward => *self.left.start(),
            Direction::Backward => *self.left.end(),
        }
    }

    fn fetch(&mut self) -> Result<(), ReadFault> {
        self.reading.check()?;
        let (at, first_local) = (self.next_step(), self.reading.first_local());
        let (first, last) = (*self.left.start(), *self.left.end());
        let volume = (at < first_local).then(|| self.reading.volume_of(at)).flatten();
        let (low, high) = match &volume {
            Some(volume) => (first.max(volume.first), last.min(volume.last)),
            None => (first.max(first_local.min(at)), last),
        };
        let found = if volume.zip(self.skips.as_ref()).is_some_and(|(volume, skips)| skips(&volume)) {
            Vec::new()
        } else {
            self.reading.index().scan_between(self.key, low, high, self.direction, self.step)?
        };
        let end = found.last().copied().filter(|_| found.len() == self.step);
        self.left = match self.direction {
            Direction::Forward => end.unwrap_or(high).plus(1)..=last,
            Direction::Backward => first..=Sequence(end.unwrap_or(low).0 - 1),
        };
        self.step = self.step.max(STEP_MAX.min(self.step * 2));
        self.fetched = found.into_iter();
        Ok(())
    }
}

impl Iterator for Scan<'_> {
    type Item = Result<Sequence, ReadFault>;

    fn next(&mut self) -> Option<Self::Item> {
        while self.fetched.as_slice().is_empty() && !self.left.is_empty() {
            if let Err(fault) = self.fetch() {
                return Some(Err(fault));
            }
        }
        self.fetched.next().map(Ok)
    }
}
