//! Closing entries, which an income statement omits.
//!
//! They are marked by metadata. Their accounts do not identify them: an expense that an owner pays also credits equity.

use std::collections::HashMap;

use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::query::accounting::period::Period;
use crate::query::accounting::reports::{for_each_record, postdated};
use counterfoil_core::Record;
use counterfoil_core::types::{AccountId, AssetId, Day, Sequence};
use counterfoil_store::index::HistoryKey;

const METADATA_KEY: &str = "entry";
const METADATA_VALUE: &str = "closing-entry";

/// Returns what a period's closing entries up to event `last` have posted to each balance.
pub(super) fn totals(
    reading: &HistoryReader,
    last: Sequence,
    period: Period,
    is_effective: bool,
) -> Result<HashMap<(AccountId, AssetId), i128>, ReadFault> {
    let mut totals: HashMap<(AccountId, AssetId), i128> = HashMap::new();
    let mut add = |record: &Record| -> Result<(), ApiError> {
        let day = if is_effective { record.view().effective_date() } else { Day::of(record.stamp.time) };
        if is_closing(record) && period.contains(day) {
            for posting in &record.postings {
                *totals.entry((posting.account, posting.asset)).or_default() += i128::from(posting.amount.0);
            }
        }
        Ok(())
    };
    let before = period.day_before().map_or(Ok(Sequence(0)), |day| reading.last_before(day.end(), last))?;
    if let Some(day) = period.day_before().filter(|_| is_effective) {
        for_each_record(reading, postdated(reading, None, before, day), &mut add)?;
    }
    let marked = HistoryKey::CommandMetadata(METADATA_VALUE.into());
    for_each_record(reading, Scan::forward(reading, marked, before.plus(1)..=last), &mut add)?;
    Ok(totals)
}

fn is_closing(record: &Record) -> bool {
    let Some(annotations) = record.view().annotations() else { return false };
    annotations
        .metadata
        .entries()
        .iter()
        .any(|it| it.key.as_str() == METADATA_KEY && it.value.as_str() == METADATA_VALUE)
}
