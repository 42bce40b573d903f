//! The difference between an account's balances by effective date and by recorded date.
//!
//! A backdated or postdated entry causes two steps: its amount is subtracted on the day on which it was recorded, and
//! added on its effective date. The correction at any point of the statement is the sum of those steps up to that
//! point.

use std::collections::BTreeMap;

use super::{LineKey, StatementQuery};
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::limits::STATEMENT_DATED_MAX;
use crate::query::accounting::reports::{backdated, for_each_record, postdated};
use counterfoil_core::Record;
use counterfoil_core::types::{AssetId, Day};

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
    pub fn exceed(reading: &HistoryReader, query: &StatementQuery, records: usize) -> Result<bool, ReadFault> {
        for scan in histories(reading, query)? {
            if scan.with_step(records + 1).take(records + 1).collect::<Result<Vec<_>, _>>()?.len() > records {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Reads the account's backdated and postdated records.
    pub fn load(reading: &HistoryReader, query: &StatementQuery) -> Result<Self, ReadFault> {
        let mut corrections = Self::default();
        for scan in histories(reading, query)? {
            for_each_record(reading, scan, |record| corrections.add(record, query))?;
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

    /// Adds the entries of a backdated or postdated record. Each event with postings is a leg, which posts to an
    /// account at most once.
    fn add(&mut self, record: &Record, query: &StatementQuery) -> Result<(), ApiError> {
        let (recorded, effective) = (Day::of(record.stamp.time), record.view().effective_date());
        let period = query.from..=query.through;
        for (sequence, _, postings) in record.view().events() {
            for posting in postings.iter().filter(|posting| query.lists(posting)) {
                let (asset, amount) = (self.assets.entry(posting.asset).or_default(), i128::from(posting.amount.0));
                for (day, amount) in [(recorded, -amount), (effective, amount)] {
                    if day < query.from {
                        asset.opening += amount;
                    } else if day <= query.through {
                        asset.steps.push((LineKey { day, sequence }, amount));
                    }
                }
                self.keys.extend(period.contains(&effective).then_some(LineKey { day: effective, sequence }));
                self.count += usize::from(period.contains(&recorded) || period.contains(&effective));
            }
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

/// Returns the records to read. A backdated record from before the period, or a postdated one from after it, has both
/// of its dates on the same side of the period, and needs no correction.
fn histories<'a>(reading: &'a HistoryReader, query: &StatementQuery) -> Result<[Scan<'a>; 2], ReadFault> {
    let before = reading.last_before(query.eve().end(), query.pinned)?;
    let end = reading.last_before(query.through.end(), query.pinned)?;
    Ok([
        backdated(reading, Some(query.account), before.plus(1)..=query.pinned, (end, query.through)),
        postdated(reading, Some(query.account), end, query.eve()),
    ])
}
