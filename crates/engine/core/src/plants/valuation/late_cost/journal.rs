//! The records that one command may read to follow its late costs, or to check a cancellation.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use crate::event::{Effects, Record, RecordView, ValueTopic};
use crate::history::HistoryView;
use crate::types::Sequence;

/// A large record counts as one more for each such number of its events and changes in value.
const ENTRIES_PER_RECORD: u64 = 64;

/// The history, and how much of it the current command has read.
pub struct Journal<'a> {
    history: HistoryView<'a>,
    effects: &'a Effects,
    records_read: Cell<u64>,
    /// For each topic: a sequence, and the topic's first events after it.
    read_ahead: RefCell<BTreeMap<ValueTopic, (Sequence, Vec<Sequence>)>>,
}

impl<'a> Journal<'a> {
    /// The number of records after which a command stops reading, so that it does not stall others.
    pub const RECORDS_MAX: u64 = 1 << 12;

    pub fn new(history: HistoryView<'a>, effects: &'a Effects) -> Self {
        Self { history, effects, records_read: Cell::new(0), read_ahead: RefCell::default() }
    }

    pub fn with_full_allowance(&self) -> Self {
        Self::new(self.history, self.effects)
    }

    pub fn next_event(&self, topic: ValueTopic, after: Sequence) -> Option<Sequence> {
        let mut read_ahead = self.read_ahead.borrow_mut();
        let (start, events) = read_ahead.entry(topic).or_default();
        if after < *start || events.last().is_none_or(|last| *last <= after) {
            *start = after;
            *events = self.history.next_events(topic, after, self.effects);
        }
        events.get(events.partition_point(|event| *event <= after)).copied()
    }

    pub fn record(&self, event: Sequence) -> Option<Record> {
        let record = self.history.read_record(event, self.effects, |record| record.to_record()).ok()??;
        let shares: usize = record.view().repriced_items().map(|it| it.shares.len()).sum();
        let entries = record.view().event_count() + (record.view().value_changes().count() + shares) as u64;
        self.records_read.set(self.records_read.get() + 1 + entries / ENTRIES_PER_RECORD);
        Some(record)
    }

    /// Returns whether a record's stock movement is a cancellation, or has been cancelled.
    pub fn is_void(&self, record: RecordView<'_>) -> bool {
        record.origin.is_some_and(|origin| origin.has_level_5_keys)
            && record.stock_movement().is_some_and(|(event, moved)| {
                moved.cancels.is_some() || self.history.cancellation_of(event, self.effects).is_some()
            })
    }

    pub fn is_trade(&self, event: Sequence) -> bool {
        self.record(event).is_some_and(|record| record.view().settled_trade(event).is_some())
    }

    pub(super) fn allows_second_pass(&self) -> bool {
        self.records_read.get() < Self::RECORDS_MAX / 4
    }

    pub fn is_exhausted(&self) -> bool {
        self.records_read.get() >= Self::RECORDS_MAX
    }
}
