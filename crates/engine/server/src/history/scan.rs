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

/// The index keys under which a scan finds its events.
#[derive(Debug, Clone)]
pub struct Keys {
    broad: HistoryKey,
    /// The keys that replace `broad` after the event `narrow_after`. No event is listed under two of them.
    narrow: Vec<HistoryKey>,
    narrow_after: Sequence,
}

impl Keys {
    /// Selects the events of `broad` through event `narrow_after`, and from then on only those of the `narrow` keys, if
    /// there are any. Compound keys list only the events from feature level 4, so callers must still filter the events.
    pub fn narrowed(broad: HistoryKey, narrow: impl IntoIterator<Item = HistoryKey>, narrow_after: Sequence) -> Self {
        Self { broad, narrow: narrow.into_iter().collect(), narrow_after }
    }

    /// Returns the keys that list event `at`, and the events for which the same keys apply.
    fn at(&self, at: Sequence) -> (&[HistoryKey], RangeInclusive<Sequence>) {
        let broad = std::slice::from_ref(&self.broad);
        if self.narrow.is_empty() {
            (broad, Sequence(1)..=Sequence(u64::MAX))
        } else if at <= self.narrow_after {
            (broad, Sequence(1)..=self.narrow_after)
        } else {
            (&self.narrow, self.narrow_after.plus(1)..=Sequence(u64::MAX))
        }
    }
}

impl From<HistoryKey> for Keys {
    fn from(key: HistoryKey) -> Self {
        Self::narrowed(key, [], Sequence(u64::MAX))
    }
}

/// Returns the key of the block that contains the key of a day.
fn block_of(key: HistoryKey) -> Option<HistoryKey> {
    let HistoryKey::TransactionsDated(day) = key else { return None };
    Some(HistoryKey::TransactionsDatedIn(day.0.div_euclid(HistoryKey::BLOCK_DAYS)))
}

/// An iterator over the sequences that the index lists under some keys, within a range.
pub struct Scan<'a> {
    reading: &'a HistoryReader,
    keys: Keys,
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
        keys: impl Into<Keys>,
        range: RangeInclusive<Sequence>,
        direction: Direction,
    ) -> Self {
        let left = Sequence(1).max(*range.start())..=*range.end();
        let step = if direction == Direction::Forward { STEP_MAX } else { STEP_FIRST };
        Self { reading, keys: keys.into(), direction, left, step, skips: None, fetched: Vec::new().into_iter() }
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

    /// Returns the first `step` events that any of the keys lists from `low` to `high`, in the scan's direction.
    fn nearest(&self, keys: &[HistoryKey], low: Sequence, high: Sequence) -> Result<Vec<Sequence>, ReadFault> {
        let mut found = Vec::new();
        let scan = |key, count| self.reading.index().scan_between(key, low, high, self.direction, count);
        for group in keys.chunk_by(|one, next| block_of(*one) == block_of(*next)) {
            // One lookup rules out all days of an empty block.
            if let Some(block) = block_of(group[0]).filter(|_| group.len() > 1)
                && scan(block, 1)?.is_empty()
            {
                continue;
            }
            for key in group {
                found.extend(scan(*key, self.step)?);
            }
        }
        found.sort();
        if self.direction == Direction::Backward {
            found.reverse();
        }
        found.truncate(self.step);
        Ok(found)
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
        let (keys, listed) = self.keys.at(at);
        let low = low.max(*listed.start());
        let high = high.min(*listed.end());
        let found = if volume.zip(self.skips.as_ref()).is_some_and(|(volume, skips)| skips(&volume)) {
            Vec::new()
        } else {
            self.nearest(keys, low, high)?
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
