//! Reads a page of a statement. The account's postings, which are in recorded order, are merged with its backdated and
//! postdated entries, so a page costs the same wherever it is in the period.

use std::collections::BTreeMap;

use prost::Message as _;

use super::corrections::Corrections;
use super::lines::LineBuilder;
use super::{LineKey, StatementQuery};
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::{PAGE_SIZE_MAX, REPORT_PAGE_BYTES};
use crate::paging::PageQuery;
use crate::query::accounting::reports::{narrow, posted_at, seek_posted};
use crate::query::postings::postings;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountName, AssetId, Day, Sequence, Timestamp};
use counterfoil_proto::v1 as pb;

/// The number of batches of postings after which a page ends, even if it is short. A batch can yield few lines, because
/// many postings only reserve an amount or are listed under a different effective date.
const BATCHES_MAX: usize = 100;

/// The end of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineCursor {
    pub key: LineKey,
    /// The number of the event's lines that were returned, or [`Self::ALL`].
    pub lines: u64,
}

impl LineCursor {
    const ALL: u64 = u64::MAX;
}

/// The lines of a page, and the page's end if another page follows.
pub type LinePage = (Vec<pb::StatementLine>, Option<LineCursor>);

/// An inclusive range of keys.
type KeyRange = (LineKey, LineKey);

/// The next events of a statement.
struct Batch {
    /// The events that may have lines, in the page's direction.
    keys: Vec<LineKey>,
    /// The last key that the batch covers, or `None` if it covers the rest of the period.
    end: Option<LineKey>,
    /// Whether the batch used up the limit for journal reads.
    is_limited: bool,
}

/// Reads one page of a statement.
pub struct Pager<'a> {
    reading: &'a HistoryReader,
    query: &'a StatementQuery,
    /// The account's balances in asset order, at least as new as the pinned sequence.
    balances: &'a [Balance],
    corrections: &'a Corrections,
    viewer: &'a Viewer,
    events: EventReader<'a>,
    builder: LineBuilder<'a>,
    /// The days whose last event has been looked up.
    day_ends: BTreeMap<Day, Sequence>,
    /// The recorded balances that have been looked up.
    recorded: BTreeMap<(AssetId, Sequence), i64>,
}

impl<'a> Pager<'a> {
    pub fn new(
        reading: &'a HistoryReader,
        query: &'a StatementQuery,
        balances: &'a [Balance],
        corrections: &'a Corrections,
        viewer: &'a Viewer,
    ) -> Self {
        let (events, builder) = (EventReader::new(reading), LineBuilder::new(reading, query, viewer));
        let (day_ends, recorded) = (BTreeMap::new(), BTreeMap::new());
        Self { reading, query, balances, corrections, viewer, events, builder, day_ends, recorded }
    }

    /// Returns the opening and closing balances of the period.
    pub fn period_balances(&mut self) -> Result<Vec<pb::StatementBalance>, ReadFault> {
        let (opening, closing) = (self.balances_after(self.query.eve())?, self.balances_after(self.query.through)?);
        let balances = self.balances.iter().zip(opening).zip(closing);
        Ok(balances
            .map(|((it, opening), closing)| pb::StatementBalance { asset_id: it.asset.0, opening, closing })
            .collect())
    }

    fn balances_after(&mut self, day: Day) -> Result<Vec<i64>, ReadFault> {
        let recorded = posted_at(self.reading, self.balances, self.day_end(day)?)?;
        let corrected = |(balance, posted): (&Balance, Option<i64>)| {
            narrow(i128::from(posted.unwrap_or(0)) + self.corrections.at(balance.asset, LineKey::last_of(day)))
        };
        Ok(self.balances.iter().zip(recorded).map(corrected).collect::<Result<_, ApiError>>()?)
    }

    /// Returns up to `size` lines that follow `after`.
    pub fn page(&mut self, size: usize, descending: bool, after: Option<LineCursor>) -> Result<LinePage, ReadFault> {
        let period = (LineKey { day: self.query.from, sequence: Sequence(0) }, LineKey::last_of(self.query.through));
        let (mut page, mut bytes) = (Vec::new(), 0);
        // `scanned` is the end of the last batch, and `returned` is the last line.
        let (mut scanned, mut returned, mut batch_size) = (after, after, size + 1);
        for _ in 0..BATCHES_MAX {
            let range = scanned.map_or(period, |cursor| remainder(period, cursor, descending));
            let batch = self.batch(range, batch_size.min(PAGE_SIZE_MAX), descending)?;
            for key in batch.keys {
                let mut lines = self.lines(key)?;
                if descending {
                    lines.reverse();
                }
                let skipped = after.filter(|after| after.key == key).map_or(0, |after| after.lines);
                for (number, line) in (1..).zip(lines).filter(|(number, _)| *number > skipped) {
                    if page.len() == size || bytes >= REPORT_PAGE_BYTES {
                        return Ok((page, returned));
                    }
                    // The counterparties' names are added later.
                    bytes += line.encoded_len() + line.counterparties.len() * AccountName::LEN_MAX;
                    page.push(line);
                    returned = Some(LineCursor { key, lines: number });
                }
            }
            scanned = batch.end.map(|key| LineCursor { key, lines: LineCursor::ALL });
            if scanned.is_none() || batch.is_limited {
                break;
            }
            batch_size = batch_size.saturating_mul(2);
        }
        Ok((page, scanned))
    }

    /// Returns the first events of a range in the page's direction: up to `size` dated entries, and the events of up to
    /// `size` postings.
    fn batch(&mut self, range: KeyRange, size: usize, descending: bool) -> Result<Batch, ReadFault> {
        let up_to =
            |end: Option<LineKey>| end.map_or(range, |end| if descending { (end, range.1) } else { (range.0, end) });
        let dated = self.corrections.keys_within(range);
        let mut end = (dated.len() > size).then(|| dated[if descending { dated.len() - size } else { size - 1 }]);

        let (low, high) = up_to(end);
        let sequences = (self.last_recorded(low.previous())?.plus(1), self.last_recorded(high)?);
        let page = |token| PageQuery::of(Some(&pb::Page { size: size as u32, token, descending }), "postings", &[]);
        let (account, first_page) =
            ((self.query.account, self.query.asset), page(String::new()).map_err(ApiError::from)?);
        let (entries, token) = postings(self.reading, account, self.balances, &first_page, self.viewer, sequences)?;
        let moving = entries.iter().filter(|entry| entry.posting.is_some_and(|posting| posting.amount != 0));
        let mut keys: Vec<_> =
            moving.map(|entry| LineKey::recorded(Timestamp(entry.time), Sequence(entry.sequence))).collect();
        let cut = page(token).map_err(ApiError::from)?.after.map(|cursor| Sequence(cursor.key));
        if let Some(sequence) = cut {
            end = Some(LineKey::recorded(self.events.record(sequence)?.stamp.time, sequence));
            // Always include the event at which the list of postings was cut off, because its remaining postings may
            // move an amount.
            keys.extend(end);
        }

        keys.extend(self.corrections.keys_within(up_to(end)));
        keys.sort_unstable();
        keys.dedup();
        if descending {
            keys.reverse();
        }
        Ok(Batch { keys, end, is_limited: cut.is_some() && entries.len() < size })
    }

    /// Returns the lines of an event with their balances. Returns none if the event counts on another day.
    fn lines(&mut self, key: LineKey) -> Result<Vec<pb::StatementLine>, ReadFault> {
        let record = self.events.record(key.sequence)?;
        if self.query.is_effective && record.view().effective_date() != key.day {
            return Ok(Vec::new());
        }
        let is_dated = Day::of(record.stamp.time) != key.day;
        let lines = self.builder.lines(record, key.sequence)?;
        // A correction covers the whole event, but a trade has a second line for its fee.
        let after_event: BTreeMap<_, _> = lines.iter().map(|(line, recorded)| (line.asset_id, *recorded)).collect();
        let with_balance = |(line, recorded): (pb::StatementLine, i128)| {
            let (asset, later_lines) = (AssetId(line.asset_id), after_event[&line.asset_id] - recorded);
            let recorded =
                if is_dated { i128::from(self.recorded_balance(asset, key)?) - later_lines } else { recorded };
            Ok(pb::StatementLine { balance: narrow(recorded + self.corrections.at(asset, key))?, ..line })
        };
        lines.into_iter().map(with_balance).collect()
    }

    /// Returns the balance of an asset at `key`, with every event counted on the day on which it was recorded.
    fn recorded_balance(&mut self, asset: AssetId, key: LineKey) -> Result<i64, ReadFault> {
        let at = self.last_recorded(key)?;
        if let Some(posted) = self.recorded.get(&(asset, at)) {
            return Ok(*posted);
        }
        let slot = self.balances.binary_search_by_key(&asset, |balance| balance.asset).map_err(|_| ApiError::Faulty)?;
        let posted = seek_posted(&mut self.events, &self.balances[slot], at)?.unwrap_or(0);
        self.recorded.insert((asset, at), posted);
        Ok(posted)
    }

    /// Returns the last event at or before `key`, with events ordered by the day on which they were recorded.
    fn last_recorded(&mut self, key: LineKey) -> Result<Sequence, ReadFault> {
        let before = self.day_end(Day(key.day.0.saturating_sub(1)))?;
        Ok(key.sequence.max(before).min(self.day_end(key.day)?))
    }

    /// Returns the last event that was recorded by the end of a day, up to the pinned sequence.
    fn day_end(&mut self, day: Day) -> Result<Sequence, ReadFault> {
        if let Some(end) = self.day_ends.get(&day) {
            return Ok(*end);
        }
        let end = self.reading.last_before(day.end(), self.query.pinned)?;
        self.day_ends.insert(day, end);
        Ok(end)
    }
}

/// Returns the part of the period that follows a cursor. A cursor from a forged token cannot widen the period.
fn remainder((low, high): KeyRange, cursor: LineCursor, descending: bool) -> KeyRange {
    let is_complete = cursor.lines == LineCursor::ALL;
    if descending {
        (low, high.min(if is_complete { cursor.key.previous() } else { cursor.key }))
    } else {
        (low.max(if is_complete { cursor.key.next() } else { cursor.key }), high)
    }
}
