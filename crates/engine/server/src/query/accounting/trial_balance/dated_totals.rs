//! The difference between a balance by effective date and by recorded date.
//!
//! A backdated or postdated posting makes two *steps*: its amount is added on its effective date, and subtracted on the
//! day on which it was recorded. The difference through a day is the sum of the steps through that day. The first
//! trial balance that needs many such records sums their steps by balance and day. Later ones, for any date, read only
//! the records outside that table.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex};

use crate::history::{HistoryReader, ReadFault, Scan};
use crate::limits::CACHED_DATED_TOTALS_MAX;
use crate::query::accounting::reports::{Dating, for_each_record, outside};
use counterfoil_core::Record;
use counterfoil_core::types::{AccountId, AssetId, Day, Sequence};
use counterfoil_machine as machine;

/// A table is built or extended when this many records are outside it.
const RECORDS_MIN: usize = if cfg!(test) { 4 } else { 256 };

/// A balance and a day.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StepKey {
    pub account: AccountId,
    pub asset: AssetId,
    pub day: Day,
}

/// Returns the steps of a dated record's events up to `last`, with their amounts.
pub(super) fn steps(record: &Record, last: Sequence) -> impl Iterator<Item = (StepKey, i128)> {
    let signed_days = [(record.view().effective_date(), 1), (Day::of(record.stamp.time), -1)];
    let events = record.view().events().take_while(move |(sequence, ..)| *sequence <= last);
    events.flat_map(|(_, _, postings)| postings).flat_map(move |it| {
        signed_days
            .map(|(day, sign)| (StepKey { account: it.account, asset: it.asset, day }, sign * i128::from(it.amount.0)))
    })
}

/// The summed steps of the backdated or postdated records in a range of events.
#[derive(Debug, Clone)]
pub(super) struct Table {
    pub events: RangeInclusive<Sequence>,
    sums: BTreeMap<StepKey, i128>,
    /// Whether an extension has reached the size limit, so that no other is tried.
    is_full: bool,
}

impl Table {
    fn empty_at(first: Sequence) -> Self {
        Self { events: first..=Sequence(first.0 - 1), sums: BTreeMap::new(), is_full: false }
    }

    /// Returns the sum of a balance's steps through a day, or `None` if it has none by then.
    pub fn total_through(&self, key: StepKey) -> Option<i128> {
        self.sums.range(StepKey { day: Day(i32::MIN), ..key }..=key).map(|(_, sum)| *sum).reduce(|one, next| one + next)
    }

    fn add(&mut self, record: &Record, last: Sequence) {
        steps(record, last).for_each(|(key, amount)| *self.sums.entry(key).or_default() += amount);
    }

    /// Returns a table that also covers `range` and the events between it and this table. It ends before a record that
    /// continues after `last`, or once it has `sums_max` sums. If the earlier events do not fit, it starts again from the first.
    fn extended(
        &self,
        reading: &HistoryReader,
        dating: Dating,
        range: &RangeInclusive<Sequence>,
        last: Sequence,
        sums_max: usize,
    ) -> Result<Self, ReadFault> {
        let (first, mut end) = (*self.events.start().min(range.start()), *self.events.end().max(range.end()));
        let [earlier, later] = outside(&self.events, &(first..=end));
        let mut larger = self.clone();
        for_each_record(reading, Scan::forward(reading, dating.key(None), earlier), |record| {
            larger.is_full = larger.sums.len() >= sums_max;
            if !larger.is_full {
                larger.add(record, last);
            }
            Ok(())
        })?;
        if larger.is_full {
            return Self::empty_at(first).extended(reading, dating, &(first..=end), last, sums_max);
        }
        for_each_record(reading, Scan::forward(reading, dating.key(None), later), |record| {
            larger.is_full = larger.sums.len() >= sums_max;
            if larger.is_full || record.view().last_sequence() > last {
                end = end.min(Sequence(record.sequence.0 - 1));
            } else {
                larger.add(record, last);
            }
            Ok(())
        })?;
        Ok(Self { events: first..=end, ..larger })
    }
}

/// A node's tables of the backdated and the postdated records. Cheap to clone.
#[derive(Debug, Clone)]
pub struct DatedTotals {
    tables: Arc<Mutex<BTreeMap<Dating, Arc<Table>>>>,
    sums_max: usize,
}

impl Default for DatedTotals {
    fn default() -> Self {
        Self::new(CACHED_DATED_TOTALS_MAX)
    }
}

impl DatedTotals {
    pub(super) fn new(sums_max: usize) -> Self {
        Self { tables: Arc::default(), sums_max }
    }

    fn stored(&self, dating: Dating) -> Option<Arc<Table>> {
        machine::lock(&self.tables).get(&dating).cloned()
    }

    /// Returns the table if it has no event after `last`, or else an empty one.
    pub(super) fn cached(&self, dating: Dating, last: Sequence) -> Arc<Table> {
        let usable = self.stored(dating).filter(|table| *table.events.end() <= last);
        usable.unwrap_or_else(|| Arc::new(Table::empty_at(Sequence(1))))
    }

    /// Like [`Self::cached`], but first extends the table over a range if many records are outside it. Archived records
    /// stay outside, because a report can skip most of their volumes.
    pub(super) fn covering(
        &self,
        reading: &HistoryReader,
        dating: Dating,
        range: &RangeInclusive<Sequence>,
        last: Sequence,
    ) -> Result<Arc<Table>, ReadFault> {
        let first_local = reading.first_local();
        let local = first_local.max(*range.start())..=*range.end();
        let stored = self.stored(dating);
        let table = match &stored {
            Some(table) if *table.events.end() > last => return Ok(Arc::new(Table::empty_at(Sequence(1)))),
            // A table cannot grow across archived events.
            Some(table) if table.events.end().plus(1) >= first_local => Arc::clone(table),
            _ => Arc::new(Table::empty_at(*local.start())),
        };
        let scans = outside(&table.events, &local).map(|part| Scan::forward(reading, dating.key(None), part));
        let records_outside = scans.into_iter().flatten().take(RECORDS_MIN);
        if table.is_full || records_outside.collect::<Result<Vec<_>, _>>()?.len() < RECORDS_MIN {
            return Ok(table);
        }
        let larger = Arc::new(table.extended(reading, dating, &local, last, self.sums_max)?);
        let mut tables = machine::lock(&self.tables);
        // A concurrent report may have stored its own extension.
        if tables.get(&dating).map(Arc::as_ptr) == stored.as_ref().map(Arc::as_ptr) {
            tables.insert(dating, Arc::clone(&larger));
        }
        Ok(larger)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::accounting::reports::testing::Books;
    use counterfoil_rng::Rng;

    #[tokio::test]
    async fn a_table_keeps_the_records_that_fit() {
        let books = Books::with_volumes(&mut Rng::new(3), 3, 0);
        let (last, sums_max) = (books.last, 100);
        let build = move |reading: &HistoryReader| {
            let totals = DatedTotals::new(sums_max);
            let recent = totals.covering(reading, Dating::Backdated, &(Sequence(last.0 - 100)..=last), last)?;
            assert!(!recent.is_full && !recent.sums.is_empty(), "{recent:?}");
            totals.covering(reading, Dating::Backdated, &(Sequence(1)..=last), last)
        };
        let table = books.history.read(build).await.expect("a table");
        assert_eq!(*table.events.start(), Sequence(1));
        assert!(table.is_full && table.sums.len() >= sums_max && *table.events.end() < last, "{table:?}");
    }
}
