//! A cache of the parts of the journal in which each account occurs.
//!
//! The journal's index has no list of all records of an account, and writing one would slow every command. Instead, the
//! first stream that passes a *span* of events notes the accounts in each of the span's *slices*. Later streams on the
//! node, for any account, read only their own slices. The first stream decodes its own slices twice.

use std::collections::HashMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use super::Stretch;
use crate::errors::ApiError;
use crate::filter::Subject;
use crate::history::{HistoryReader, ReadFault};
use crate::limits::CACHED_ACCOUNT_SPANS_MAX;
use crate::lru::Lru;
use counterfoil_core::types::{AccountId, Sequence};

/// A set of the slices of a span, one bit per slice.
type Slices = u32;

const SLICE_EVENTS: u64 = if cfg!(test) { 4 } else { 256 };
const SPAN_EVENTS: u64 = SLICE_EVENTS * Slices::BITS as u64;

/// The maximum number of spans that one step of a stream reads, so that the stream keeps reporting its progress.
const SPANS_READ_MAX: usize = 4;
/// The maximum number of records and bytes per journal read.
const READ_RECORDS_MAX: usize = SPAN_EVENTS as usize / 8;
const READ_BYTES_MAX: usize = 1 << 20;
/// The memory that a cached span uses without its accounts, as a number of accounts.
const SPAN_OVERHEAD: usize = 32;

/// The events of a span. The first span starts at event 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Span {
    first: Sequence,
}

impl Span {
    fn of(event: Sequence) -> Self {
        Self { first: Sequence(event.0.saturating_sub(1) / SPAN_EVENTS * SPAN_EVENTS + 1) }
    }

    fn last(self) -> Sequence {
        self.first.plus(SPAN_EVENTS - 1)
    }

    /// Returns the slices that have any of these events. The events must overlap the span.
    fn slices(self, events: RangeInclusive<Sequence>) -> Slices {
        let number = |event: &Sequence| (event.0.clamp(self.first.0, self.last().0) - self.first.0) / SLICE_EVENTS;
        (number(events.start())..=number(events.end())).fold(0, |slices, number| slices | 1 << number)
    }

    /// Returns the first run of adjacent slices, without the events before `from`.
    fn first_run(self, slices: Slices, from: Sequence) -> Option<Stretch> {
        let slices = slices & self.slices(from..=self.last());
        let start = (slices != 0).then(|| slices.trailing_zeros())?;
        let end = start + (slices >> start).trailing_ones();
        let [first, after] = [start, end].map(|slice| self.first.plus(u64::from(slice) * SLICE_EVENTS).max(from));
        // A record has at least one event.
        Some(Stretch { first, records: (after.0 - first.0) as usize })
    }
}

/// The slices of a span in which each account occurs, sorted by [`tag`].
#[derive(Debug)]
struct SpanAccounts(Vec<(u32, Slices)>);

/// Halves an account's id. Accounts with the same tag read each other's slices, which only costs time.
const fn tag(account: AccountId) -> u32 {
    (account.0 ^ account.0 >> 32) as u32
}

impl SpanAccounts {
    fn read(reading: &HistoryReader, span: Span) -> Result<Self, ReadFault> {
        let mut by_tag = HashMap::<u32, Slices>::new();
        let mut next = span.first;
        while next <= span.last() {
            reading.check()?;
            let records = reading.records(next, READ_RECORDS_MAX, READ_BYTES_MAX)?;
            // Every applied event is in the journal, so an empty read is a fault.
            next = records.last().ok_or(ApiError::Faulty)?.view().last_sequence().plus(1);
            for record in records.iter().map(|record| record.view()).take_while(|it| it.sequence <= span.last()) {
                let slices = span.slices(record.sequence..=record.last_sequence());
                Subject::for_each_of(record, |subject| {
                    if let Subject::Account(account) = subject {
                        *by_tag.entry(tag(account)).or_default() |= slices;
                    }
                });
            }
        }
        let mut sorted: Vec<_> = by_tag.into_iter().collect();
        sorted.sort_unstable();
        Ok(Self(sorted))
    }

    fn slices_of(&self, accounts: &[AccountId]) -> Slices {
        let row = |account: &AccountId| self.0.binary_search_by_key(&tag(*account), |(tag, _)| *tag).ok();
        accounts.iter().filter_map(row).fold(0, |slices, row| slices | self.0[row].1)
    }
}

/// The spans that a node's streams have read. Cheap to clone.
#[derive(Debug, Clone)]
pub struct AccountIndex(Lru<Span, SpanAccounts>);

impl Default for AccountIndex {
    fn default() -> Self {
        Self(Lru::new(CACHED_ACCOUNT_SPANS_MAX))
    }
}

impl AccountIndex {
    /// See [`Shortcut::skip`](super::Shortcut::skip).
    pub(super) fn skip(
        &self,
        reading: &HistoryReader,
        accounts: &[AccountId],
        mut from: Sequence,
        last: Sequence,
    ) -> Result<Stretch, ReadFault> {
        let mut spans_read = 0;
        // The span that has the last event is not skipped, because a stream reads the record at its new position.
        while Span::of(from).last() < last {
            let span = Span::of(from);
            let found = match self.0.get(span) {
                Some(found) => found,
                None if spans_read == SPANS_READ_MAX => return Ok(Stretch { first: from, records: 1 }),
                None => {
                    spans_read += 1;
                    let Some(found) = self.add(reading, span)? else { break };
                    found
                }
            };
            if let Some(stretch) = span.first_run(found.slices_of(accounts), from) {
                return Ok(stretch);
            }
            from = span.last().plus(1);
        }
        Ok(Stretch::all_from(from))
    }

    /// Reads a span into the cache. Returns `None` if some of its events are archived or unreadable. The stream then
    /// reads them itself, so it delivers every record before the one that fails.
    fn add(&self, reading: &HistoryReader, span: Span) -> Result<Option<Arc<SpanAccounts>>, ReadFault> {
        if span.first < reading.first_local() {
            return Ok(None);
        }
        let found = match SpanAccounts::read(reading, span) {
            Err(ReadFault::Store(_)) => return Ok(None),
            read => Arc::new(read?),
        };
        self.0.put(span, &found, SPAN_OVERHEAD + found.0.len(), |_| true);
        Ok(Some(found))
    }
}
