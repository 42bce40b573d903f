//! The records that one command may read to follow its late costs.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use crate::event::{Effects, Record, ValueTopic};
use crate::history::HistoryView;
use crate::state::History;
use crate::types::Sequence;

/// The number of records after which a command stops following its late costs, so that it does not stall others.
const RECORDS_MAX: u64 = 1 << 12;

/// A large record counts as one more for each such number of its events and changes in value.
const ENTRIES_PER_RECORD: u64 = 64;

/// The part of a [`HistoryView`] that the valuation uses. It keeps the valuation from being generic.
pub trait ValueHistory {
    /// See [`HistoryView::next_events`].
    fn events_after(&self, topic: ValueTopic, after: Sequence, effects: &Effects) -> Vec<Sequence>;

    /// Returns the record of an event, unless it is archived or the event is zero.
    fn record_of(&self, event: Sequence, effects: &Effects) -> Option<Record>;
}

impl<H: History> ValueHistory for HistoryView<'_, H> {
    fn events_after(&self, topic: ValueTopic, after: Sequence, effects: &Effects) -> Vec<Sequence> {
        self.next_events(topic, after, effects)
    }

    fn record_of(&self, event: Sequence, effects: &Effects) -> Option<Record> {
        self.read_record(event, effects, |record| record.to_record()).ok().flatten()
    }
}

/// The history, and how much of it the current command has read.
pub struct Journal<'a> {
    history: &'a dyn ValueHistory,
    effects: &'a Effects,
    records_read: Cell<u64>,
    /// For each topic: a sequence, and the topic's first events after it.
    read_ahead: RefCell<BTreeMap<ValueTopic, (Sequence, Vec<Sequence>)>>,
}

impl<'a> Journal<'a> {
    pub fn new(history: &'a dyn ValueHistory, effects: &'a Effects) -> Self {
        Self { history, effects, records_read: Cell::new(0), read_ahead: RefCell::default() }
    }

    pub fn with_full_allowance(&self) -> Self {
        Self::new(self.history, self.effects)
    }

    pub(super) fn next_event(&self, topic: ValueTopic, after: Sequence) -> Option<Sequence> {
        let mut read_ahead = self.read_ahead.borrow_mut();
        let (start, events) = read_ahead.entry(topic).or_default();
        if after < *start || events.last().is_none_or(|last| *last <= after) {
            *start = after;
            *events = self.history.events_after(topic, after, self.effects);
        }
        events.get(events.partition_point(|event| *event <= after)).copied()
    }

    pub fn record(&self, event: Sequence) -> Option<Record> {
        let record = self.history.record_of(event, self.effects)?;
        let shares: usize = record.view().repriced_items().map(|it| it.shares.len()).sum();
        let entries = record.view().event_count() + (record.view().value_changes().count() + shares) as u64;
        self.records_read.set(self.records_read.get() + 1 + entries / ENTRIES_PER_RECORD);
        Some(record)
    }

    pub fn is_trade(&self, event: Sequence) -> bool {
        self.record(event).is_some_and(|record| record.view().settled_trade(event).is_some())
    }

    pub(super) fn allows_second_pass(&self) -> bool {
        self.records_read.get() < RECORDS_MAX / 4
    }

    pub fn is_exhausted(&self) -> bool {
        self.records_read.get() >= RECORDS_MAX
    }
}
