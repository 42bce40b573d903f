//! Reads the records whose effective date differs from the day on which they were recorded. An import leaves long runs
//! of such records, so neighbouring records are read together.

use std::ops::RangeInclusive;

use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault, Scan};
use counterfoil_core::Record;
use counterfoil_core::archive::Volume;
use counterfoil_core::types::{AccountId, Day, Sequence};
use counterfoil_store::index::HistoryKey;

/// The number of entries per index scan.
const INDEX_STEP: usize = 65_536;
/// Two records are read together if they start at most this many events apart.
const GAP_EVENTS_MAX: u64 = 64;
/// The maximum number of records per journal read.
const RUN_RECORDS_MAX: usize = 1_024;
/// The byte budget of a journal read for each record after the first. It is small, because a small read decompresses
/// only part of a journal block.
const RECORD_BYTES: usize = 512;

/// Whether an entry's effective date is before or after the day on which it was recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dating {
    Backdated,
    Postdated,
}

impl Dating {
    /// Returns the history of an account's records with this dating, or of the whole ledger's.
    pub const fn key(self, account: Option<AccountId>) -> HistoryKey {
        match self {
            Self::Backdated => HistoryKey::Backdated(account),
            Self::Postdated => HistoryKey::Postdated(account),
        }
    }
}

/// Returns the parts of a range that are before and after the `covered` events. Either may be empty.
pub fn outside(covered: &RangeInclusive<Sequence>, range: &RangeInclusive<Sequence>) -> [RangeInclusive<Sequence>; 2] {
    let (first, last) = range.clone().into_inner();
    [first..=last.min(Sequence(covered.start().0 - 1)), first.max(covered.end().plus(1))..=last]
}

/// Scans the backdated records in a range. It may omit those that follow event `end` and are dated after `through`.
pub fn backdated(
    reading: &HistoryReader,
    account: Option<AccountId>,
    range: RangeInclusive<Sequence>,
    (end, through): (Sequence, Day),
) -> Scan<'_> {
    let is_later = move |volume: &Volume| {
        volume.first > end && volume.summary.is_some_and(|it| it.backdated_from.is_none_or(|day| day > through))
    };
    Scan::forward(reading, HistoryKey::Backdated(account), range).with_step(INDEX_STEP).skipping(is_later)
}

/// Scans the postdated records in a range. It may omit those that are dated on or before `after`.
pub fn postdated(
    reading: &HistoryReader,
    account: Option<AccountId>,
    range: RangeInclusive<Sequence>,
    after: Day,
) -> Scan<'_> {
    let is_earlier = move |volume: &Volume| volume.summary.is_some_and(|it| it.postdated_through <= Some(after));
    Scan::forward(reading, HistoryKey::Postdated(account), range).with_step(INDEX_STEP).skipping(is_earlier)
}

/// Reads the records whose first sequences `scan` yields, and passes each to `visit`. The scan must be in ascending
/// order.
pub fn for_each_record(
    reading: &HistoryReader,
    mut scan: Scan<'_>,
    mut visit: impl FnMut(&Record) -> Result<(), ApiError>,
) -> Result<(), ReadFault> {
    loop {
        let starts = scan.by_ref().take(INDEX_STEP).collect::<Result<Vec<_>, _>>()?;
        if starts.is_empty() {
            return Ok(());
        }
        let mut rest = &starts[..];
        while let Some(&start) = rest.first() {
            reading.check()?;
            let pairs = rest.windows(2).take(RUN_RECORDS_MAX - 1);
            let neighbours = pairs.take_while(|pair| pair[1].0 - pair[0].0 <= GAP_EVENTS_MAX).count();
            for record in reading.records(start, neighbours + 1, neighbours * RECORD_BYTES)? {
                if rest.first() == Some(&record.sequence) {
                    visit(&record)?;
                    rest = &rest[1..];
                }
            }
            if rest.first() == Some(&start) {
                // The index does not match the journal.
                return Err(ApiError::Faulty.into());
            }
        }
    }
}
