//! A range of dates, and the search for the records that count in it.
//!
//! The transactions of a period were recorded during it, or were postdated before it or backdated after it. The index has
//! no list of the transactions from before feature level 4, so that part of the journal is scanned.

use std::ops::RangeInclusive;

use super::prefix::PrefixAccounts;
use crate::errors::ApiError;
use crate::history::{HistoryReader, Keys, ReadFault};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::{Cursor, PageQuery};
use crate::query::walk::walk;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Day, Sequence};
use counterfoil_proto::convert::accounting::date;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_store::index::HistoryKey;

/// The longest period whose dates are looked up in the index: about 11 years.
const KEYED_DAYS_MAX: i32 = 128 * HistoryKey::BLOCK_DAYS;
/// The number of events that are read before their transactions are visited.
const WINDOW_EVENTS: u64 = 1_024;
/// The maximum size of a journal read.
const READ_BYTES_MAX: usize = 1 << 18;

/// The days from `from` through `through`. `None` means no bound.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Period {
    pub from: Option<Day>,
    pub through: Option<Day>,
}

impl Period {
    /// Validates a request's `from_date` and `through_date`.
    pub fn of(from: &str, through: &str) -> Result<Self, Invalid> {
        let period = Self { from: date(from, "from_date")?, through: date(through, "through_date")? };
        if period.through.is_some() && period.through < period.from {
            return Err(Invalid::new("through_date", Reason::OutOfRange, "must not be before from_date"));
        }
        Ok(period)
    }

    pub fn is_bounded(self) -> bool {
        self != Self::default()
    }

    pub fn contains(self, day: Day) -> bool {
        self.from <= Some(day) && self.through.is_none_or(|through| day <= through)
    }

    /// Returns the last day before the period.
    pub fn day_before(self) -> Option<Day> {
        self.from.map(|from| Day(from.0 - 1))
    }

    /// Returns the keys of the transactions that are dated in this period, or none if the period is too long.
    fn day_keys(self) -> Vec<HistoryKey> {
        let mut keys = Vec::new();
        let bounds = self.from.zip(self.through).filter(|(from, through)| through.0 - from.0 < KEYED_DAYS_MAX);
        let Some((Day(mut day), Day(last))) = bounds else { return keys };
        while day <= last {
            if day % HistoryKey::BLOCK_DAYS == 0 && day + HistoryKey::BLOCK_DAYS <= last + 1 {
                keys.push(HistoryKey::TransactionsDatedIn(day / HistoryKey::BLOCK_DAYS));
                day += HistoryKey::BLOCK_DAYS;
            } else {
                keys.push(HistoryKey::TransactionsDated(Day(day)));
                day += 1;
            }
        }
        keys
    }

    /// Like [`walk`], for the records up to `last` that can be a transaction or a capture of this period. Adds the
    /// number of events that it scans to `scanned`, and ends early if that reaches the limit of a list. With `accounts`,
    /// it may skip the records of other accounts.
    pub fn walk(
        self,
        reading: &HistoryReader,
        page: &PageQuery,
        (indexed_after, last): (Sequence, Sequence),
        accounts: Option<&PrefixAccounts>,
        scanned: &mut usize,
        mut visit: impl FnMut(Sequence) -> Result<bool, ReadFault>,
    ) -> Result<Option<Cursor>, ReadFault> {
        let before = self.day_before().map_or(Ok(Sequence(0)), |day| reading.last_before(day.end(), last))?;
        let end = self.through.map_or(Ok(last), |day| reading.last_before(day.end(), last))?;
        let dated = |broad| Keys::narrowed(broad, self.day_keys(), indexed_after);
        let unindexed_end = indexed_after.max(before).min(end);
        let mut parts = [
            (Some(dated(HistoryKey::Postdated(None))), Sequence(1), before),
            (None, before.plus(1), unindexed_end),
            (Some(HistoryKey::Transactions.into()), unindexed_end.plus(1), end),
            (Some(dated(HistoryKey::Backdated(None))), end.plus(1), last),
        ];
        if page.descending {
            parts.reverse();
        }
        let after = page.after_within(last)?;
        let mut from_start = *page;
        from_start.after = None;
        for (keys, first, last) in parts {
            let range = match after {
                None => first..=last,
                Some(after) if page.descending => first..=last.min(Sequence(after.key.saturating_sub(1))),
                Some(after) => first.max(Sequence(after.key + 1))..=last,
            };
            let stop = match (keys, accounts) {
                _ if range.is_empty() => None,
                (Some(keys), Some(accounts)) => {
                    accounts.walk(reading, keys, &from_start, range, scanned, &mut visit)?
                }
                (Some(keys), None) => walk(reading, keys, &from_start, range, &mut visit)?,
                (None, _) => walk_journal(reading, range, page.descending, scanned, &mut visit)?,
            };
            if stop.is_some() {
                return Ok(stop);
            }
        }
        Ok(None)
    }
}

fn walk_journal(
    reading: &HistoryReader,
    range: RangeInclusive<Sequence>,
    descending: bool,
    scanned: &mut usize,
    mut visit: impl FnMut(Sequence) -> Result<bool, ReadFault>,
) -> Result<Option<Cursor>, ReadFault> {
    let (Sequence(first), Sequence(last)) = range.into_inner();
    let mut reached = None;
    for near in (0..=last - first).step_by(WINDOW_EVENTS as usize) {
        if *scanned >= LIST_EVENTS_MAX && reached.is_some() {
            return Ok(reached);
        }
        let far = (near + WINDOW_EVENTS - 1).min(last - first);
        let window = if descending { last - far..=last - near } else { first + near..=first + far };
        let mut found = match transactions_in(reading, window) {
            Err(fault) if reading.tolerates(&fault) && reached.is_some() => return Ok(reached),
            found => found?,
        };
        if descending {
            found.reverse();
        }
        for sequence in found {
            match visit(sequence) {
                Ok(true) => reached = Some(Cursor::at(sequence.0)),
                Ok(false) => return Ok(Some(Cursor::at(sequence.0))),
                Err(fault) if reading.tolerates(&fault) && reached.is_some() => return Ok(reached),
                Err(fault) => return Err(fault),
            }
        }
        *scanned += WINDOW_EVENTS as usize;
        reached = Some(Cursor::at(if descending { last - far } else { first + far }));
    }
    Ok(None)
}

/// Returns the records that start in a range of events with a change to a transaction.
fn transactions_in(reading: &HistoryReader, window: RangeInclusive<u64>) -> Result<Vec<Sequence>, ReadFault> {
    let mut found = Vec::new();
    let mut next = *window.start();
    while window.contains(&next) {
        reading.check()?;
        let records = reading.records(Sequence(next), (window.end() - next + 1) as usize, READ_BYTES_MAX)?;
        next = records.last().ok_or(ApiError::Faulty)?.view().last_sequence().0 + 1;
        let changes = records.iter().filter(|record| matches!(record.events[0].body, EventBody::LegChanged(_)));
        found.extend(changes.map(|record| record.sequence).filter(|sequence| window.contains(&sequence.0)));
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::accounting::reports::testing::{Books, random_day};
    use counterfoil_proto::v1 as pb;
    use counterfoil_rng::Rng;

    /// Returns the transactions of a period, from walks that often stop and resume.
    fn walked(
        reading: &HistoryReader,
        period: Period,
        descending: bool,
        indexed_after: Sequence,
        last: Sequence,
    ) -> Result<Vec<Sequence>, ReadFault> {
        let mut page =
            PageQuery::of(Some(&pb::Page { descending, ..Default::default() }), "", &[]).expect("a valid page");
        let mut found = Vec::new();
        loop {
            page.after =
                period.walk(reading, &page, (indexed_after, last), None, &mut { LIST_EVENTS_MAX }, |sequence| {
                    found.push(sequence);
                    Ok(!found.len().is_multiple_of(50))
                })?;
            if page.after.is_none() {
                return Ok(found);
            }
        }
    }

    #[tokio::test]
    async fn a_walk_visits_each_transaction_of_a_period_once_and_in_order() {
        let mut rng = Rng::new(5);
        let books = Books::with_volumes(&mut rng, 3, 4);
        let last = books.last;
        let check = move |reading: &HistoryReader| {
            let mut events = crate::history::EventReader::new(reading);
            let mut dates = std::collections::BTreeMap::new();
            for sequence in transactions_in(reading, 1..=last.0)? {
                dates.insert(sequence, events.record(sequence)?.view().effective_date());
            }
            assert!(!dates.is_empty());
            let boundaries = [0, last.0 / 2, u64::MAX].map(Sequence).repeat(20);
            let shapes = [(false, [0, 0]), (true, [0, 0]), (false, [-70, 0]), (true, [0, 70])];
            for ((descending, margins), indexed_after) in shapes.into_iter().cycle().zip(boundaries) {
                let days = margins.map(|margin| Day(random_day(&mut rng).0 + margin));
                let period = Period { from: days.into_iter().min(), through: days.into_iter().max() };
                let is_inside = |sequence: &Sequence| period.contains(dates[sequence]);
                let mut found = walked(reading, period, descending, indexed_after, last)?;
                found.retain(is_inside);
                if descending {
                    found.reverse();
                }
                assert_eq!(found, dates.keys().copied().filter(is_inside).collect::<Vec<_>>(), "{period:?}");
            }
            Ok(())
        };
        books.history.read(check).await.expect("the history is readable");
    }
}
