//! The difference between an account's balances by effective date and by recorded date.
//!
//! A backdated or postdated entry causes two steps: its amount is subtracted on the day on which it was recorded, and
//! added on its effective date. The correction at any point of the statement is the sum of those steps up to that
//! point.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::dated_table::{DatedTables, Step};
use super::{LineKey, StatementQuery};
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::limits::STATEMENT_DATED_MAX;
use crate::query::accounting::reports::{Dating, backdated, for_each_record, postdated};
use counterfoil_core::types::{AssetId, Sequence};

/// The backdated and postdated entries that affect a statement. Empty on the recorded basis.
#[derive(Debug, Default)]
pub struct Corrections {
    assets: BTreeMap<AssetId, AssetCorrections>,
    /// The entries whose effective date is in the period, in order.
    keys: Vec<LineKey>,
    /// The number of entries that are recorded or dated in the period.
    count: usize,
}

#[derive(Debug, Default)]
struct AssetCorrections {
    /// The correction at the start of the period.
    opening: i128,
    /// The steps within the period, in order, each with the total correction after that step. While the steps are still
    /// being collected, each holds only its own amount.
    steps: Vec<(LineKey, i128)>,
}

impl Corrections {
    /// Returns whether [`Self::load`] would read more than `records` backdated or postdated records.
    pub fn exceed(
        reading: &HistoryReader,
        tables: &DatedTables,
        query: &StatementQuery,
        records: usize,
    ) -> Result<bool, ReadFault> {
        let ranges = DatedRanges::of(reading, query)?;
        let outside = |(dating, range)| ranges.scans(dating, tables.cached(query, dating, &range).outside(&range));
        for scan in ranges.all().into_iter().flat_map(outside) {
            if scan.with_step(records + 1).take(records + 1).collect::<Result<Vec<_>, _>>()?.len() > records {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Reads the account's backdated and postdated records.
    pub fn load(reading: &HistoryReader, tables: &DatedTables, query: &StatementQuery) -> Result<Self, ReadFault> {
        let mut corrections = Self::default();
        let ranges = DatedRanges::of(reading, query)?;
        for (dating, range) in ranges.all() {
            let table = tables.covering(reading, query, dating, &range)?;
            for (asset, opening, mut steps) in table.of_period(query) {
                corrections.assets.entry(asset).or_default().opening += opening;
                steps.try_for_each(|step| corrections.add(asset, step, query))?;
            }
            for scan in ranges.scans(dating, table.outside(&range)) {
                for_each_record(reading, scan, |record| {
                    let mut steps =
                        Step::all(record, query.account).filter(|(asset, _)| query.asset.is_none_or(|it| it == *asset));
                    steps.try_for_each(|(asset, step)| corrections.add(asset, &step, query))
                })?;
            }
        }
        corrections.keys.sort_unstable();
        for AssetCorrections { opening, steps } in corrections.assets.values_mut() {
            steps.sort_unstable();
            let mut total = *opening;
            for (_, amount) in steps {
                total += *amount;
                *amount = total;
            }
        }
        Ok(corrections)
    }

    fn add(&mut self, asset: AssetId, step: &Step, query: &StatementQuery) -> Result<(), ApiError> {
        let asset = self.assets.entry(asset).or_default();
        let period = query.from..=query.through;
        if step.key.day < query.from {
            asset.opening += step.amount();
        } else if period.contains(&step.key.day) {
            asset.steps.push((step.key, step.amount()));
            let is_effective = step.key.day == step.effective;
            self.keys.extend(is_effective.then_some(step.key));
            self.count += usize::from(is_effective || !period.contains(&step.effective));
        }
        if self.count > STATEMENT_DATED_MAX {
            return Err(ApiError::Incalculable(format!(
                "the period has more than {STATEMENT_DATED_MAX} backdated or postdated entries; request a shorter \
                 period, one asset, or the recorded date basis"
            )));
        }
        Ok(())
    }

    /// Returns the amount to add to the recorded balance after the lines up to `key`.
    pub fn at(&self, asset: AssetId, key: LineKey) -> i128 {
        self.assets.get(&asset).map_or(0, |AssetCorrections { opening, steps }| {
            steps[..steps.partition_point(|(step, _)| *step <= key)].last().map_or(*opening, |(_, total)| *total)
        })
    }

    /// Returns the entries that count within `low..=high` because of their effective dates, in order.
    pub fn keys_within(&self, (low, high): (LineKey, LineKey)) -> &[LineKey] {
        let rest = &self.keys[self.keys.partition_point(|key| *key < low)..];
        &rest[..rest.partition_point(|key| *key <= high)]
    }

    /// Returns the approximate size in memory, which is zero if there are no corrections.
    pub fn bytes(&self) -> usize {
        let of_asset = |asset: &AssetCorrections| size_of_val(asset) + size_of_val(&asset.steps[..]);
        size_of_val(&self.keys[..]) + self.assets.values().map(of_asset).sum::<usize>()
    }
}

/// The records that a statement needs. A backdated record from before the period, or a postdated one from after it, has
/// both of its dates on the same side of the period, so its steps have no effect.
struct DatedRanges<'a> {
    reading: &'a HistoryReader,
    query: &'a StatementQuery,
    /// The last events before the period and in the period.
    before: Sequence,
    end: Sequence,
}

impl<'a> DatedRanges<'a> {
    fn of(reading: &'a HistoryReader, query: &'a StatementQuery) -> Result<Self, ReadFault> {
        let before = reading.last_before(query.eve().end(), query.pinned)?;
        let end = reading.last_before(query.through.end(), query.pinned)?;
        Ok(Self { reading, query, before, end })
    }

    fn all(&self) -> [(Dating, RangeInclusive<Sequence>); 2] {
        [(Dating::Backdated, self.before.plus(1)..=self.query.pinned), (Dating::Postdated, Sequence(1)..=self.end)]
    }

    fn scans(&self, dating: Dating, parts: [RangeInclusive<Sequence>; 2]) -> [Scan<'a>; 2] {
        let account = Some(self.query.account);
        parts.map(|part| match dating {
            Dating::Backdated => backdated(self.reading, account, part, (self.end, self.query.through)),
            Dating::Postdated => postdated(self.reading, account, part, self.query.eve()),
        })
    }
}
