//! The in-memory view of the log: the location of every entry, and a cache of recent entries.
//!
//! The view changes as soon as an operation is submitted; the log thread later fills in the on-disk locations. This
//! module does no locking and no I/O.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use super::{LogBounds, LogEntry};
use crate::segment::{Segment, record_bytes};
use crate::{Position, StoreError};
use counterfoil_core::types::{LogIndex, Term};

/// The on-disk location of an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct EntryLocation {
    /// The segment.
    pub generation: u64,
    /// The record's offset in the segment.
    pub offset: u32,
}

/// The metadata of one entry.
#[derive(Debug, Clone, Copy)]
pub(super) struct Slot {
    /// The entry's term.
    pub term: Term,
    /// The payload length in bytes.
    pub len: u32,
    /// The on-disk location, or `None` until the entry is written.
    pub location: Option<EntryLocation>,
    /// Distinguishes this entry from a truncated entry with the same index.
    pub serial: u64,
    /// The disk space of all earlier entries, counted from an arbitrary start.
    bytes_before: u64,
}

impl Slot {
    fn bytes_through(&self) -> u64 {
        self.bytes_before + record_bytes(self.len as usize) as u64
    }
}

/// An entry that is on disk and no longer cached.
#[derive(Debug, Clone)]
pub(super) struct OnDisk {
    pub position: Position,
    pub len: u32,
    pub offset: u32,
    pub segment: Arc<Segment>,
}

/// The result of a lookup: a cached entry or its on-disk location.
#[derive(Debug, Clone)]
pub(super) enum EntryLookup {
    Cached(LogEntry),
    OnDisk(OnDisk),
}

/// The in-memory view of the log.
#[derive(Debug, Default)]
pub(super) struct View {
    /// Index of the first slot.
    first: u64,
    slots: VecDeque<Slot>,
    /// The most recent entries, corresponding to the last `cache.len()` slots.
    cache: VecDeque<LogEntry>,
    cache_bytes: usize,
    cache_bytes_max: usize,
    next_serial: u64,
    pub purged: Option<Position>,
    pub vote: Option<Bytes>,
    pub committed: Option<Bytes>,
    pub segments: BTreeMap<u64, Arc<Segment>>,
}

impl View {
    pub(super) fn new(cache_bytes_max: usize) -> Self {
        Self { cache_bytes_max, ..Self::default() }
    }

    /// Returns the index of the first entry, if any.
    pub(super) fn first(&self) -> Option<u64> {
        (!self.slots.is_empty()).then_some(self.first)
    }

    fn end(&self) -> u64 {
        self.first + self.slots.len() as u64
    }

    fn slot(&self, index: u64) -> Option<&Slot> {
        self.slots.get(usize::try_from(index.checked_sub(self.first)?).ok()?)
    }

    /// Returns the index that the next entry must have, or `None` if the log is unused and accepts any index.
    pub(super) fn next_index(&self) -> Option<u64> {
        self.bounds().last.map(|last| last.index.0 + 1)
    }

    pub(super) fn bounds(&self) -> LogBounds {
        let last = self.slots.back().map(|slot| Position { term: slot.term, index: LogIndex(self.end() - 1) });
        LogBounds { purged: self.purged, last: last.or(self.purged) }
    }

    pub(super) fn position_of(&self, index: LogIndex) -> Option<Position> {
        match self.slot(index.0) {
            Some(slot) => Some(Position { term: slot.term, index }),
            None => self.purged.filter(|purged| purged.index == index),
        }
    }

    /// Returns the disk space of the log's entries within a range of indexes.
    pub(super) fn bytes_of(&self, indexes: Range<u64>) -> u64 {
        let (first, end) = (indexes.start.max(self.first), indexes.end.min(self.end()));
        if first >= end {
            return 0;
        }
        let slot = |index| self.slot(index).expect("the index is within the log");
        slot(end - 1).bytes_through() - slot(first).bytes_before
    }

    /// Returns whether the entry is in the log but not durable yet. An entry gets its on-disk location only after its
    /// fsync.
    pub(super) fn is_unsynced(&self, position: Position) -> bool {
        self.slot(position.index.0).is_some_and(|slot| slot.term == position.term && slot.location.is_none())
    }

    /// Adds entries that are not yet on disk. Returns the first entry's serial; the rest are numbered consecutively.
    ///
    /// # Errors
    /// Returns [`StoreError::EntryOutOfOrder`], without adding anything, if the entries are not contiguous.
    pub(super) fn append(&mut self, entries: &[LogEntry]) -> Result<u64, StoreError> {
        let serial = self.next_serial;
        let Some(first) = entries.first() else { return Ok(serial) };
        let start = self.next_index().unwrap_or(first.position.index.0);
        for (entry, expected) in entries.iter().zip(start..) {
            if entry.position.index.0 != expected {
                return Err(StoreError::EntryOutOfOrder { expected: LogIndex(expected), found: entry.position.index });
            }
        }
        if self.slots.is_empty() {
            self.first = start;
        }
        for entry in entries {
            self.cache_bytes += entry.bytes.len();
            self.cache.push_back(entry.clone());
            self.push_slot(entry.position.term, entry.bytes.len() as u32, None);
        }
        Ok(serial)
    }

    fn push_slot(&mut self, term: Term, len: u32, location: Option<EntryLocation>) {
        let bytes_before = self.slots.back().map_or(0, Slot::bytes_through);
        self.slots.push_back(Slot { term, len, location, serial: self.next_serial, bytes_before });
        self.next_serial += 1;
    }

    /// Adds an entry found during recovery. It must be the first entry or follow the last one.
    pub(super) fn restore(&mut self, position: Position, len: u32, location: EntryLocation) {
        if self.slots.is_empty() {
            self.first = position.index.0;
        }
        assert_eq!(position.index.0, self.end(), "recovery must restore the entries in order");
        self.push_slot(position.term, len, Some(location));
    }

    /// Records an entry's on-disk location, unless the entry has since been removed.
    pub(super) fn location(&mut self, index: LogIndex, serial: u64, location: EntryLocation) {
        let Some(at) = index.0.checked_sub(self.first) else { return };
        if let Some(slot) = self.slots.get_mut(at as usize)
            && slot.serial == serial
        {
            slot.location = Some(location);
        }
    }

    pub(super) fn truncate_after(&mut self, last: Option<Position>) {
        let keep = last.map_or(0, |last| last.index.0 + 1);
        while !self.slots.is_empty() && self.end() > keep {
            self.slots.pop_back();
            if let Some(entry) = self.cache.pop_back() {
                self.cache_bytes -= entry.bytes.len();
            }
        }
    }

    pub(super) fn purge_to(&mut self, position: Position) {
        while !self.slots.is_empty() && self.first <= position.index.0 {
            if self.cache.len() == self.slots.len() {
                self.drop_oldest_cached();
            }
            self.slots.pop_front();
            self.first += 1;
        }
        if self.purged.is_none_or(|purged| purged.index < position.index) {
            self.purged = Some(position);
        }
    }

    fn drop_oldest_cached(&mut self) {
        if let Some(entry) = self.cache.pop_front() {
            self.cache_bytes -= entry.bytes.len();
        }
    }

    /// Evicts the oldest cached entries until the cache is within its limit. Unwritten entries are never evicted.
    pub(super) fn shrink_cache(&mut self) {
        while self.cache_bytes > self.cache_bytes_max {
            let oldest = self.slots.len() - self.cache.len();
            match self.slots.get(oldest) {
                Some(slot) if slot.location.is_some() => self.drop_oldest_cached(),
                _ => return,
            }
        }
    }

    /// Looks up the entries in `from..to`, limited to `bytes_max` payload bytes. The first entry may exceed the limit.
    pub(super) fn find(&self, from: LogIndex, to: LogIndex, bytes_max: usize) -> Vec<EntryLookup> {
        let mut found = Vec::new();
        let mut bytes = 0;
        for index in from.0.max(self.first)..to.0.min(self.end()) {
            let Some(slot) = self.slot(index) else { break };
            bytes += slot.len as usize;
            if bytes > bytes_max && !found.is_empty() {
                break;
            }
            found.push(self.found(LogIndex(index), slot));
        }
        found
    }

    fn found(&self, index: LogIndex, slot: &Slot) -> EntryLookup {
        let from_end = (self.end() - index.0) as usize;
        if let Some(at) = self.cache.len().checked_sub(from_end) {
            return EntryLookup::Cached(self.cache[at].clone());
        }
        let location = slot.location.expect("an entry leaves the cache only when it is on disk");
        let segment = self.segments.get(&location.generation).expect("a segment with a live entry is never released");
        EntryLookup::OnDisk(OnDisk {
            position: Position { term: slot.term, index },
            len: slot.len,
            offset: location.offset,
            segment: Arc::clone(segment),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(term: u64, index: u64, len: usize) -> LogEntry {
        LogEntry { position: at(term, index), bytes: Bytes::from(vec![index as u8; len]) }
    }

    fn at(term: u64, index: u64) -> Position {
        Position { term: Term(term), index: LogIndex(index) }
    }

    fn indexes(view: &View, from: u64, to: u64, bytes_max: usize) -> Vec<u64> {
        let found = view.find(LogIndex(from), LogIndex(to), bytes_max);
        let index = |found: &EntryLookup| match found {
            EntryLookup::Cached(entry) => entry.position.index.0,
            EntryLookup::OnDisk(entry) => entry.position.index.0,
        };
        found.iter().map(index).collect()
    }

    #[test]
    fn entries_must_be_contiguous() {
        let mut view = View::new(1 << 20);
        assert_eq!(view.bounds(), LogBounds::default());
        view.append(&[entry(1, 0, 10), entry(1, 1, 10)]).expect("any index may be the first");
        assert!(matches!(view.append(&[entry(1, 3, 10)]), Err(StoreError::EntryOutOfOrder { .. })));
        assert!(view.append(&[entry(1, 2, 10), entry(1, 4, 10)]).is_err());
        assert_eq!(view.bounds().last, Some(at(1, 1)), "a rejected append must add nothing");
        view.truncate_after(None);
        assert_eq!(view.bounds().last, None);
        view.purge_to(at(2, 9));
        assert_eq!(view.bounds(), LogBounds { purged: Some(at(2, 9)), last: Some(at(2, 9)) });
        assert!(view.append(&[entry(2, 11, 1)]).is_err());
        view.append(&[entry(2, 10, 1)]).expect("follows the purged one");
        assert_eq!(view.position_of(LogIndex(9)), Some(at(2, 9)));
        assert_eq!(view.position_of(LogIndex(10)), Some(at(2, 10)));
        assert_eq!(view.position_of(LogIndex(11)), None);
        assert_eq!(view.position_of(LogIndex(8)), None);
    }

    #[test]
    fn a_read_is_bounded_but_returns_at_least_one_entry() {
        let mut view = View::new(1 << 20);
        view.append(&[entry(1, 5, 10), entry(1, 6, 10), entry(1, 7, 10)]).expect("appended");
        assert_eq!(indexes(&view, 0, 100, 25), [5, 6]);
        assert_eq!(indexes(&view, 6, 7, 0), [6]);
        assert_eq!(indexes(&view, 8, 100, 100), [] as [u64; 0]);
        view.purge_to(at(1, 5));
        assert_eq!(indexes(&view, 0, 7, 100), [6]);
    }

    #[test]
    fn sizes_follow_purges_and_truncations() {
        let size = |len| record_bytes(len) as u64;
        let mut view = View::new(1 << 20);
        view.append(&[entry(1, 5, 10), entry(1, 6, 200), entry(1, 7, 3_000)]).expect("appended");
        assert_eq!([0..7, 7..u64::MAX, 8..9].map(|range| view.bytes_of(range)), [size(10) + size(200), size(3_000), 0]);
        assert_eq!(view.bytes_of(6..8), size(200) + size(3_000));
        view.purge_to(at(1, 5));
        view.truncate_after(Some(at(1, 6)));
        view.append(&[entry(2, 7, 40)]).expect("appended");
        assert_eq!(view.bytes_of(0..u64::MAX), size(200) + size(40));
    }

    #[test]
    fn only_written_entries_are_evicted() {
        let mut view = View::new(15);
        let serial = view.append(&[entry(1, 0, 10), entry(1, 1, 10)]).expect("appended");
        view.shrink_cache();
        assert_eq!(view.cache.len(), 2);
        view.location(LogIndex(0), serial, EntryLocation { generation: 1, offset: 64 });
        view.shrink_cache();
        assert_eq!(view.cache.len(), 1);
        view.purge_to(at(1, 0));
        assert_eq!((view.cache.len(), view.cache_bytes), (1, 10));
        view.truncate_after(None);
        assert_eq!((view.cache.len(), view.cache_bytes), (0, 0));
    }

    #[test]
    fn a_replacement_entry_does_not_inherit_a_location() {
        let mut view = View::new(0);
        let old = view.append(&[entry(1, 0, 10)]).expect("appended");
        view.truncate_after(None);
        let new = view.append(&[entry(1, 0, 10)]).expect("appended");
        view.location(LogIndex(0), old, EntryLocation { generation: 1, offset: 64 });
        assert_eq!(view.slots[0].location, None);
        view.location(LogIndex(0), new, EntryLocation { generation: 1, offset: 128 });
        assert!(view.slots[0].location.is_some());
    }
}
