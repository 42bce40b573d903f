//! Reads single events from the journal.

use super::{HistoryReader, ReadFault};
use crate::errors::ApiError;
use counterfoil_core::Record;
use counterfoil_core::event::{EventBody, Posting};
use counterfoil_core::types::Sequence;
use counterfoil_store::index::POSTINGS_APART;

/// The number of records that a reader caches. Records are read repeatedly for three reasons. Adjacent events often
/// share a record. Reading the orders that one command ended alternates between that command's record and each order's
/// own record. A balance's postings are found backwards, even when they are listed in ascending order.
const CACHED_RECORDS_MAX: usize = POSTINGS_APART as usize + 4;

/// The maximum total number of events in the cached small records.
const CACHED_EVENTS_MAX: usize = 4_000;

/// A record with more events than this is large. Only one large record is cached, to bound memory.
const SMALL_EVENTS_MAX: usize = 1_000;

/// Reads events by sequence, with a small cache of records.
#[derive(Debug)]
pub struct EventReader<'a> {
    reading: &'a HistoryReader,
    /// The cached records, most recently used first.
    cache: Vec<Record>,
    /// The total number of events in the records read from the journal.
    events: usize,
}

impl<'a> EventReader<'a> {
    /// Creates a reader with an empty cache.
    #[must_use]
    pub fn new(reading: &'a HistoryReader) -> Self {
        Self { reading, cache: Vec::new(), events: 0 }
    }

    /// Returns the record that contains this event.
    ///
    /// # Errors
    /// Returns an error if the read was cancelled or the journal cannot be read. A missing event is an error too
    /// ([`ApiError::Faulty`], without stopping the node), because callers take the sequence from the index or know that
    /// it is not after the last event.
    pub fn record(&mut self, sequence: Sequence) -> Result<&Record, ReadFault> {
        self.reading.check()?;
        let holds = |record: &Record| record.sequence <= sequence && sequence <= record.view().last_sequence();
        match self.cache.iter().position(holds) {
            Some(slot) => self.cache[..=slot].rotate_right(1),
            None => {
                let record = self.reading.record_at(sequence)?.ok_or(ReadFault::Refused(ApiError::Faulty))?;
                self.events += record.events.len();
                if record.events.len() > SMALL_EVENTS_MAX {
                    self.cache.retain(|cached| cached.events.len() <= SMALL_EVENTS_MAX);
                }
                self.cache.insert(0, record);
                self.cache.truncate(CACHED_RECORDS_MAX);
                let mut events = 0;
                self.cache.retain(|cached| {
                    let small = cached.events.len() <= SMALL_EVENTS_MAX;
                    events += if small { cached.events.len() } else { 0 };
                    !small || events <= CACHED_EVENTS_MAX
                });
            }
        }
        self.cache.first().ok_or(ReadFault::Refused(ApiError::Faulty))
    }

    /// Returns the event with this sequence, with its record and its postings.
    ///
    /// # Errors
    /// Same as [`Self::record`].
    pub fn event(&mut self, sequence: Sequence) -> Result<(&Record, &EventBody, &[Posting]), ReadFault> {
        let record = self.record(sequence)?;
        let (body, postings) = record.view().event(sequence).ok_or(ReadFault::Refused(ApiError::Faulty))?;
        Ok((record, body, postings))
    }

    /// Returns the read that this reader belongs to.
    #[must_use]
    pub const fn reading(&self) -> &'a HistoryReader {
        self.reading
    }

    /// Returns the number of events in the records read from the journal, as a measure of the read's cost.
    #[must_use]
    pub fn events_read(&self) -> usize {
        self.events
    }
}
