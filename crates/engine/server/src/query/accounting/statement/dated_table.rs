//! An account's backdated or postdated entries, sorted by day and with running totals.
//!
//! The index lists these entries in the order in which they were recorded. The first statement that needs many of them
//! sorts them into a table. Later statements of any period read their own days from it, and only the records outside it.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use super::{LineKey, StatementQuery};
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::limits::CACHED_DATED_MAX;
use crate::lru::Lru;
use crate::query::accounting::reports::{Dating, for_each_record, outside};
use counterfoil_core::Record;
use counterfoil_core::types::{AccountId, AssetId, Day, Sequence};

/// A table is built or extended when this many records are outside it.
const RECORDS_MIN: usize = if cfg!(test) { 4 } else { 256 };

/// Each entry has two steps, so one table takes at most half of the cache.
const STEPS_MAX: usize = if cfg!(test) { 60 } else { CACHED_DATED_MAX };

/// One of an entry's two changes to the [correction](super::corrections).
#[derive(Debug, Clone, Copy)]
pub(super) struct Step {
    pub key: LineKey,
    /// The entry's effective date.
    pub effective: Day,
    posted: i64,
}

impl Step {
    /// Returns the steps of a dated record. A trade can have several for one balance.
    pub fn all(record: &Record, account: AccountId) -> impl Iterator<Item = (AssetId, Self)> {
        let effective = record.view().effective_date();
        let days = [Day::of(record.stamp.time), effective];
        record.view().events().flat_map(move |(sequence, _, postings)| {
            let own = postings.iter().filter(move |it| it.account == account && it.amount.0 != 0);
            own.flat_map(move |it| {
                days.map(|day| (it.asset, Self { key: LineKey { day, sequence }, effective, posted: it.amount.0 }))
            })
        })
    }

    pub fn amount(&self) -> i128 {
        if self.key.day == self.effective { self.posted.into() } else { -i128::from(self.posted) }
    }
}

/// The steps of the records in a range of events.
#[derive(Debug, Clone)]
pub(super) struct DatedTable {
    events: RangeInclusive<Sequence>,
    /// The steps in order, each with the total up to it.
    assets: BTreeMap<AssetId, Vec<(Step, i128)>>,
    steps: usize,
}

impl DatedTable {
    /// Returns, for each asset of a statement, the total before its period and the steps in its period.
    pub fn of_period(
        &self,
        query: &StatementQuery,
    ) -> impl Iterator<Item = (AssetId, i128, impl Iterator<Item = &Step>)> {
        let StatementQuery { asset, from, through, .. } = *query;
        let assets = asset.map_or(AssetId(0)..=AssetId(u32::MAX), |asset| asset..=asset);
        self.assets.range(assets).map(move |(asset, steps)| {
            let (before, rest) = steps.split_at(steps.partition_point(|(step, _)| step.key.day < from));
            let within = rest.iter().map(|(step, _)| step).take_while(move |step| step.key.day <= through);
            (*asset, before.last().map_or(0, |(_, total)| *total), within)
        })
    }

    /// Returns the parts of a range that are before and after the table. Either may be empty.
    pub fn outside(&self, range: &RangeInclusive<Sequence>) -> [RangeInclusive<Sequence>; 2] {
        outside(&self.events, range)
    }

    fn add(&mut self, record: &Record, account: AccountId) {
        for (asset, step) in Step::all(record, account) {
            self.assets.entry(asset).or_default().push((step, 0));
            self.steps += 1;
        }
    }

    const fn is_full(&self) -> bool {
        self.steps >= STEPS_MAX
    }

    fn sort(&mut self) {
        for steps in self.assets.values_mut() {
            steps.shrink_to_fit();
            steps.sort_by_key(|(step, _)| step.key);
            let mut sum = 0;
            for (step, total) in steps {
                sum += step.amount();
                *total = sum;
            }
        }
    }
}

/// The tables of all accounts. Cheap to clone.
#[derive(Debug, Clone)]
pub struct DatedTables(Lru<(AccountId, Dating), DatedTable>);

impl Default for DatedTables {
    fn default() -> Self {
        Self(Lru::new(CACHED_DATED_MAX))
    }
}

impl DatedTables {
    /// Returns the account's table if it overlaps a range and has no event after the statement's last, or else an empty one.
    pub(super) fn cached(
        &self,
        query: &StatementQuery,
        dating: Dating,
        range: &RangeInclusive<Sequence>,
    ) -> Arc<DatedTable> {
        let is_usable = |it: &Arc<DatedTable>| {
            it.events.start() <= range.end() && (*range.start()..=query.pinned).contains(it.events.end())
        };
        self.0.get((query.account, dating)).filter(is_usable).unwrap_or_else(|| {
            Arc::new(DatedTable {
                events: *range.start()..=Sequence(range.start().0 - 1),
                assets: BTreeMap::new(),
                steps: 0,
            })
        })
    }

    /// Like [`Self::cached`], but first extends the table over a range if many records are outside it. Archived records
    /// stay outside, because a statement can skip most of their volumes.
    pub(super) fn covering(
        &self,
        reading: &HistoryReader,
        query: &StatementQuery,
        dating: Dating,
        range: &RangeInclusive<Sequence>,
    ) -> Result<Arc<DatedTable>, ReadFault> {
        let local = reading.first_local().max(*range.start())..=*range.end();
        let table = self.cached(query, dating, &local);
        let key = dating.key(Some(query.account));
        let scans = || table.outside(&local).map(|part| Scan::forward(reading, key, part));
        if table.is_full()
            || scans().into_iter().flatten().take(RECORDS_MIN).collect::<Result<Vec<_>, _>>()?.len() < RECORDS_MIN
        {
            return Ok(table);
        }
        let mut larger = DatedTable::clone(&table);
        let mut last = *table.events.end().max(local.end());
        for scan in scans() {
            for_each_record(reading, scan, |record| {
                if larger.is_full() {
                    last = last.min(Sequence(record.sequence.0 - 1));
                } else {
                    larger.add(record, query.account);
                }
                Ok(())
            })?;
        }
        larger.events = *table.events.start().min(local.start())..=last;
        // A table that filled up ends before the first record that it left out.
        if last < *table.events.end() {
            larger.assets.values_mut().for_each(|steps| steps.retain(|(step, _)| step.key.sequence <= last));
            larger.steps = larger.assets.values().map(Vec::len).sum();
        }
        larger.sort();
        let larger = Arc::new(larger);
        self.0
            .put((query.account, dating), &larger, 1 + larger.steps / 2, |cached| *cached.events.end() > query.pinned);
        Ok(larger)
    }
}
