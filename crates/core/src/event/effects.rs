//! What applying a proposal leaves behind.

use super::{Event, EventBody, Origin, Posting, RecordView};
use crate::types::{Sequence, Stamp};

/// What became of one command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// It was applied now, or rejected now: its record is this one of the [`Effects`].
    Applied {
        /// The place in [`Effects::records`].
        record: u32,
    },
    /// It had been applied before: the record that begins at this sequence is its answer.
    Duplicate {
        /// The first event of the first answer.
        sequence: Sequence,
    },
    /// It is refused without a record: its id belongs to a command of other content.
    IdReused {
        /// The first event of the command that has the id.
        sequence: Sequence,
    },
}

/// Everything that applying one proposal did. Kept and cleared, so that the hot path does not allocate.
#[derive(Debug, Clone, Default)]
pub struct Effects {
    /// One per command, in order. None when the proposal was void.
    pub outcomes: Vec<Outcome>,
    /// The proposal was void: its predecessor is missing.
    pub void: bool,
    begun: Vec<BegunRecord>,
    events: Vec<Event>,
    postings: Vec<Posting>,
}

#[derive(Debug, Clone)]
struct BegunRecord {
    sequence: Sequence,
    stamp: Stamp,
    origin: Option<Origin>,
    events_start: u32,
    postings_start: u32,
}

/// How much an [`Effects`] held at some point.
#[derive(Debug, Clone, Copy)]
pub(crate) struct EffectsMark {
    begun: usize,
    events: usize,
    postings: usize,
}

impl EffectsMark {
    /// The place of the record that is begun next.
    pub(crate) fn record_count(&self) -> u32 {
        self.begun as u32
    }
}

impl Effects {
    /// Forgets everything, keeps the memory.
    pub fn clear(&mut self) {
        self.outcomes.clear();
        self.void = false;
        self.begun.clear();
        self.events.clear();
        self.postings.clear();
    }

    /// How many records there are.
    #[must_use]
    pub fn record_count(&self) -> usize {
        self.begun.len()
    }

    /// The record at this place.
    ///
    /// # Panics
    /// When there is no such record.
    #[must_use]
    pub fn record(&self, place: usize) -> RecordView<'_> {
        let record = &self.begun[place];
        let next = self.begun.get(place + 1);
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

    /// The record that was begun last, as far as it went.
    pub(crate) fn last_record(&self) -> Option<RecordView<'_>> {
        self.begun.len().checked_sub(1).map(|last| self.record(last))
    }

    /// The last event of a kind, with its postings.
    pub(crate) fn last_event(&self, is_it: impl Fn(&EventBody) -> bool) -> Option<(&EventBody, &[Posting])> {
        let place = self.events.iter().rposition(|event| is_it(&event.body))?;
        let start = self.events[..place].last().map_or(0, |before| before.postings_end);
        let event = &self.events[place];
        Some((&event.body, &self.postings[start as usize..event.postings_end as usize]))
    }

    /// The first event of the record at this place.
    pub(crate) fn sequence_of(&self, record: u32) -> Sequence {
        self.begun[record as usize].sequence
    }

    /// Every record, in order.
    pub fn records(&self) -> impl Iterator<Item = RecordView<'_>> {
        (0..self.begun.len()).map(|place| self.record(place))
    }

    /// Begins a record; the events pushed from now on are its own. Returns its place.
    pub(crate) fn begin_record(&mut self, sequence: Sequence, stamp: Stamp, origin: Option<Origin>) -> u32 {
        self.begun.push(BegunRecord {
            sequence,
            stamp,
            origin,
            events_start: self.events.len() as u32,
            postings_start: self.postings.len() as u32,
        });
        (self.begun.len() - 1) as u32
    }

    /// A point to [`Self::rewind`] to.
    pub(crate) fn mark(&self) -> EffectsMark {
        EffectsMark { begun: self.begun.len(), events: self.events.len(), postings: self.postings.len() }
    }

    /// The postings pushed since the mark, in order.
    pub(crate) fn postings_since(&self, mark: &EffectsMark) -> &[Posting] {
        &self.postings[mark.postings..]
    }

    /// Forgets the records, events and postings pushed since the mark.
    pub(crate) fn rewind(&mut self, mark: &EffectsMark) {
        self.begun.truncate(mark.begun);
        self.events.truncate(mark.events);
        self.postings.truncate(mark.postings);
    }

    /// Adds a posting to the event that is pushed next.
    pub(crate) fn push_posting(&mut self, posting: Posting) {
        self.postings.push(posting);
    }

    /// Adds an event, with the postings pushed since the last one.
    pub(crate) fn push_event(&mut self, body: EventBody) {
        self.events.push(Event { body, postings_end: self.postings.len() as u32 });
    }
}
