//! The output of applying a proposal.

use super::{Event, EventBody, Origin, Posting, Record, RecordView};
use crate::types::{Sequence, Stamp};

/// The outcome of one command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// The command was new and was applied or rejected. Its record is in the [`Effects`].
    Applied {
        /// The index into [`Effects::records`].
        record: u32,
    },
    /// The command was applied earlier. Its result is the record that starts at this sequence.
    Duplicate {
        /// The first event of the original record.
        sequence: Sequence,
    },
    /// The command is rejected without a record, because a different command already used its id.
    IdReused {
        /// The first event of the command that used the id, or zero if that command is at or before the key horizon.
        sequence: Sequence,
    },
    /// The command was new, and only previewed. It changed nothing and did not use its id.
    Previewed {
        /// The index into [`Effects::previews`].
        preview: u32,
    },
}

/// Everything that applying one proposal produced. It is cleared and reused so that the hot path does not allocate.
#[derive(Debug, Clone, Default)]
pub struct Effects {
    /// One outcome per command, in order. Empty if the proposal was void.
    pub outcomes: Vec<Outcome>,
    /// Whether the proposal was ignored (void) because the leader's preceding proposal is missing from the log.
    pub void: bool,
    /// The records that previewed commands would have, without the events that no result reports. They are not stored.
    pub previews: Vec<Record>,
    starts: Vec<RecordStart>,
    events: Vec<Event>,
    postings: Vec<Posting>,
}

#[derive(Debug, Clone)]
struct RecordStart {
    sequence: Sequence,
    stamp: Stamp,
    origin: Option<Origin>,
    events_start: u32,
    postings_start: u32,
}

/// The lengths of the lists in an [`Effects`] at one moment, used to roll back to that moment.
#[derive(Debug, Clone, Copy)]
pub(crate) struct EffectsMark {
    starts: usize,
    events: usize,
    postings: usize,
}

impl Effects {
    /// Removes all contents but keeps the allocated memory.
    pub fn clear(&mut self) {
        self.outcomes.clear();
        self.void = false;
        self.previews.clear();
        self.starts.clear();
        self.events.clear();
        self.postings.clear();
    }

    /// Returns the number of records.
    #[must_use]
    pub fn record_count(&self) -> usize {
        self.starts.len()
    }

    /// Returns the record at this index.
    ///
    /// # Panics
    /// Panics if the index is out of range.
    #[must_use]
    #[inline]
    pub fn record(&self, index: usize) -> RecordView<'_> {
        let record = &self.starts[index];
        let next = self.starts.get(index + 1);
        let events_end = next.map_or(self.events.len(), |next| next.events_start as usize);
        let postings_end = next.map_or(self.postings.len(), |next| next.postings_start as usize);
        RecordView {
            sequence: record.sequence,
            stamp: record.stamp,
            origin: record.origin,
            events: &self.events[record.events_start as usize..events_end],
            postings: &self.postings[record.postings_start as usize..postings_end],
            postings_start: record.postings_start,
        }
    }

    /// Returns the most recently started record, which may be incomplete.
    pub(crate) fn last_record(&self) -> Option<RecordView<'_>> {
        self.starts.len().checked_sub(1).map(|last| self.record(last))
    }

    /// Returns the sequence of the first event of the record at this index.
    #[inline]
    pub(crate) fn sequence_of(&self, record: u32) -> Sequence {
        self.starts[record as usize].sequence
    }

    /// Returns all records, in order.
    #[inline]
    pub fn records(&self) -> impl Iterator<Item = RecordView<'_>> {
        (0..self.starts.len()).map(|index| self.record(index))
    }

    /// Returns the sequence and the body of every event. This is faster than visiting each record.
    #[inline]
    pub fn bodies(&self) -> impl Iterator<Item = (Sequence, &EventBody)> {
        let first = self.starts.first().map_or(0, |start| start.sequence.0);
        (first..).map(Sequence).zip(self.events.iter().map(|event| &event.body))
    }

    /// Returns whether the postings sum to zero, as double entry requires. Each amount is multiplied by a weight that
    /// depends on its asset, so a single sum also detects a debit in one asset that is offset by a credit in another.
    #[must_use]
    pub fn is_balanced(&self) -> bool {
        let weighted = |posting: &Posting| posting.amount.0.wrapping_mul(2 * i64::from(posting.asset.0) + 1);
        self.postings.iter().map(weighted).fold(0, i64::wrapping_add) == 0
    }

    /// Returns the record whose first event has this sequence, if any.
    #[must_use]
    #[inline]
    pub fn record_starting_at(&self, sequence: Sequence) -> Option<RecordView<'_>> {
        let index = self.starts.binary_search_by_key(&sequence, |record| record.sequence).ok()?;
        Some(self.record(index))
    }

    /// Returns the last record that starts at or before this sequence. It contains the event, if the event exists.
    pub(crate) fn record_containing(&self, sequence: Sequence) -> Option<RecordView<'_>> {
        let index = self.starts.partition_point(|record| record.sequence <= sequence).checked_sub(1)?;
        Some(self.record(index))
    }

    /// Returns the sequence of the last event before `before` that matches the predicate.
    pub(crate) fn last_sequence_before(
        &self,
        before: Sequence,
        predicate: impl Fn(&EventBody) -> bool,
    ) -> Option<Sequence> {
        let first = self.starts.first()?.sequence;
        let count = before.0.saturating_sub(first.0).min(self.events.len() as u64) as usize;
        let index = self.events[..count].iter().rposition(|event| predicate(&event.body))?;
        Some(first.plus(index as u64))
    }

    /// Returns a topic's first event after `after`.
    pub(crate) fn next_event(&self, topic: super::ValueTopic, after: Sequence) -> Option<Sequence> {
        let first = self.starts.first()?.sequence;
        let skipped = after.plus(1).0.saturating_sub(first.0);
        let mut later = self.events.get(skipped as usize..)?.iter();
        let index = later.position(|event| super::ValueTopic::of(&event.body).any(|it| it == topic))?;
        Some(first.plus(skipped + index as u64))
    }

    /// Starts a record and returns its index. Events pushed from now on belong to it.
    #[inline]
    pub(crate) fn begin_record(&mut self, sequence: Sequence, stamp: Stamp, origin: Option<Origin>) -> u32 {
        self.starts.push(RecordStart {
            sequence,
            stamp,
            origin,
            events_start: self.events.len() as u32,
            postings_start: self.postings.len() as u32,
        });
        (self.starts.len() - 1) as u32
    }

    /// Returns a point to [`Self::rewind`] to.
    pub(crate) fn mark(&self) -> EffectsMark {
        EffectsMark { starts: self.starts.len(), events: self.events.len(), postings: self.postings.len() }
    }

    /// Returns the postings pushed since the mark, in order.
    pub(crate) fn postings_since(&self, mark: &EffectsMark) -> &[Posting] {
        &self.postings[mark.postings..]
    }

    /// Discards the records, events and postings pushed since the mark.
    pub(crate) fn rewind(&mut self, mark: &EffectsMark) {
        self.starts.truncate(mark.starts);
        self.events.truncate(mark.events);
        self.postings.truncate(mark.postings);
    }

    /// Adds a posting to the event that is pushed next.
    #[inline]
    pub(crate) fn push_posting(&mut self, posting: Posting) {
        self.postings.push(posting);
    }

    /// Adds an event, with the postings pushed since the previous event.
    #[inline]
    pub(crate) fn push_event(&mut self, body: EventBody) {
        self.events.push(Event { body, postings_end: self.postings.len() as u32 });
    }
}
