//! The difference between an account's balances by effective date and by recorded date.
//!
//! A backdated or postdated entry causes two steps: its amount is subtracted on the day on which it was recorded, and
//! added on its effective date. The correction at any point of the statement is the sum of those steps up to that
//! point.

use std::collections::BTreeMap;

use super::dated_table::{DatedTables, Step};
use super::{LineKey, StatementQuery};
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault};
use crate::limits::STATEMENT_DATED_MAX;
use crate::query::accounting::reports::{DatedRecords, Dating, for_each_record};
use counterfoil_core::types::AssetId;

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
        let dated = DatedRecords::of(reading, query.eve()..=query.through, query.pinned)?;
        for dating in Dating::ALL {
            let range = dated.range(dating)?;
            for part in tables.cached(query, dating, &range).outside(&range) {
                let scan = dated.scan(dating, Some(query.account), part);
                if scan.with_step(records + 1).take(records + 1).collect::<Result<Vec<_>, _>>()?.len() > records {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Reads the account's backdated and postdated records.
    pub fn load(reading: &HistoryReader, tables: &DatedTables, query: &StatementQuery) -> Result<Self, ReadFault> {
        let mut corrections = Self::default();
        let dated = DatedRecords::of(reading, query.eve()..=query.through, query.pinned)?;
        for dating in Dating::ALL {
            let range = dated.range(dating)?;
            let table = tables.covering(reading, query, dating, &range)?;
            for (asset, opening, mut steps) in table.of_period(query) {
                corrections.assets.entry(asset).or_default().opening += opening;
                steps.try_for_each(|step| corrections.add(asset, step, query))?;
            }
            for part in table.outside(&range) {
                for_each_record(reading, dated.scan(dating, Some(query.account), part), |record| {
                    let mut steps =
                        Step::all(record, query.account).filter(|(asset, _)| query.asset.is_none_or(|it| it == *asset));
                    steps.try_for_each(|(asset, step)| corrections.add(asset, &step, query))
                })?;
            }
        }
        corrections.keys.sort_unstable();
        corrections.keys.dedup();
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
