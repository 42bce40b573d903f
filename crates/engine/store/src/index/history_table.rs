//! The histories of a memtable. Only queries and a few rare commands read them, so they have no index: a lookup scans a
//! one-byte hash (tag) of every event's history key.

use super::grouping::sorted;
use super::histories::for_each_history;
use super::key::{Entry, HistoryKey, HistoryWords};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

/// An event of a history.
#[derive(Debug, Clone, Copy)]
struct Event {
    history: HistoryWords,
    /// The event's sequence, relative to the memtable's first sequence.
    offset: u32,
}

/// The history entries for the events from `first` to `last`.
#[derive(Debug)]
pub struct HistoryTable {
    first: Sequence,
    last: Sequence,
    events: Vec<Event>,
    /// For each event, the one-byte hash of its history key.
    tags: Vec<u8>,
    /// The kinds of history that have events, so that a lookup of another kind need not scan the tags.
    kinds: u64,
}

impl HistoryTable {
    /// Creates an empty table for the events after `after`.
    pub fn new(after: Sequence) -> Self {
        Self { first: after.plus(1), last: after, events: Vec::new(), tags: Vec::new(), kinds: 0 }
    }

    /// Creates the next table, with slightly more capacity than this one used.
    pub fn successor(&self) -> Self {
        let room = self.len() + self.len() / 8;
        Self { events: Vec::with_capacity(room), tags: Vec::with_capacity(room), ..Self::new(self.last) }
    }

    /// Returns the first sequence covered.
    pub fn first(&self) -> Sequence {
        self.first
    }

    /// Returns the last sequence covered, which is one less than the first if there is none.
    pub fn last(&self) -> Sequence {
        self.last
    }

    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Returns the kinds of history that have events, one bit per kind.
    pub fn kinds(&self) -> u64 {
        self.kinds
    }

    /// Adds the entries for a record, which must be the next in sequence.
    #[inline]
    pub fn note(&mut self, record: RecordView<'_>) {
        assert_eq!(record.sequence, self.last.plus(1), "records must arrive in sequence");
        for_each_history(record, |key, sequence| self.note_event(key, sequence));
        self.last = record.last_sequence();
    }

    #[inline]
    pub(super) fn note_event(&mut self, key: HistoryKey, sequence: Sequence) {
        let history = HistoryWords::from(key);
        let offset = u32::try_from(sequence.0 - self.first.0).expect("a memtable is frozen long before this overflows");
        self.events.push(Event { history, offset });
        self.tags.push(history.tag());
        self.kinds |= history.kind_bit();
    }

    /// Returns the events of a history, newest first.
    pub fn history_backward(&self, key: HistoryKey) -> impl Iterator<Item = Sequence> {
        let history = HistoryWords::from(key);
        let tags = if self.kinds & history.kind_bit() == 0 { &[][..] } else { &self.tags };
        memchr::memrchr_iter(history.tag(), tags)
            .map(|row| self.events[row])
            .filter(move |event| event.history == history)
            .map(|event| self.first.plus(event.offset.into()))
    }

    pub fn keys(&self) -> impl ExactSizeIterator<Item = HistoryWords> {
        self.events.iter().map(|event| event.history)
    }

    /// Returns the entries, in the sort order of a run.
    pub fn sorted_entries(&self) -> impl Iterator<Item = Entry> {
        let events = sorted(&self.events, |event| event.history.words()).into_iter();
        events.map(|event| event.history.entry(self.first.plus(event.offset.into())))
    }
}
