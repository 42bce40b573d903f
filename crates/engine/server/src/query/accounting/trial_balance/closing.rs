//! Closing entries, which an income statement omits.
//!
//! They are marked by metadata. Their accounts do not identify them: an expense that an owner pays also credits equity.

use std::collections::HashMap;

use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use crate::query::accounting::period::Period;
use crate::query::accounting::reports::for_each_record;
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
        if period.contains(day) {
            for posting in &record.postings {
                *totals.entry((posting.account, posting.asset)).or_default() += i128::from(posting.amount.0);
            }
        }
        Ok(())
    };
    // A reversal may fall in a later period than its entry, so all entries are read.
    let mut transactions = Vec::new();
    let marked = HistoryKey::CommandMetadata(METADATA_VALUE.into());
    for_each_record(reading, Scan::forward(reading, marked, Sequence(1)..=last), |record| {
        if !is_closing(record) {
            return Ok(());
        }
        transactions.extend(record.origin.map(|origin| (origin.key.id, record.sequence)));
        add(record)
    })?;
    while let Some((id, entered)) = transactions.pop() {
        for event in Scan::forward(reading, HistoryKey::ReversalsOfTransaction(id), entered..=last) {
            let record = reading.records(event?, 1, usize::MAX)?.pop().ok_or(ApiError::Faulty)?;
            let is_own = record.view().reversed_transactions().next() == Some(id)
                && reading.transfer_as_of(id, record.sequence)? == Some(entered);
            if is_own && !is_closing(&record) {
                transactions.extend(record.origin.map(|origin| (origin.key.id, record.sequence)));
                add(&record)?;
            }
        }
    }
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
