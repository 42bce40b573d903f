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
    /// A trade that is backdated by one day.
    DayBefore,
    /// A trade that is postdated by one day.
    DayAfter,
}

impl Dating {
    pub const ALL: [Self; 4] = [Self::Backdated, Self::Postdated, Self::DayBefore, Self::DayAfter];

    /// Returns whether the records that matter for a report can be any distance from its period.
    pub const fn is_unbounded(self) -> bool {
        matches!(self, Self::Backdated | Self::Postdated)
    }

    /// Returns the history of an account's records with this dating, or of the whole ledger's.
    pub const fn key(self, account: Option<AccountId>) -> HistoryKey {
        match self {
            Self::Backdated => HistoryKey::Backdated(account),
            Self::Postdated => HistoryKey::Postdated(account),
            Self::DayBefore => HistoryKey::TradedDayBefore(account),
            Self::DayAfter => HistoryKey::TradedDayAfter(account),
        }
    }
}

/// Returns the parts of a range that are before and after the `covered` events. Either may be empty.
pub fn outside(covered: &RangeInclusive<Sequence>, range: &RangeInclusive<Sequence>) -> [RangeInclusive<Sequence>; 2] {
    let (first, last) = range.clone().into_inner();
    [first..=last.min(Sequence(covered.start().0 - 1)), first.max(covered.end().plus(1))..=last]
}

/// The dated records that affect the balances from the end of one day through the end of another. Any other has both of
/// its dates on the same side of those days.
pub struct DatedRecords<'a> {
    reading: &'a HistoryReader,
    days: RangeInclusive<Day>,
    /// The last events of the first and the last day.
    before: Sequence,
    end: Sequence,
    /// The report's last event.
    last: Sequence,
}

impl<'a> DatedRecords<'a> {
    pub fn of(reading: &'a HistoryReader, days: RangeInclusive<Day>, last: Sequence) -> Result<Self, ReadFault> {
        let before = reading.last_before(days.start().end(), last)?;
        let end = reading.last_before(days.end().end(), last)?;
        Ok(Self { reading, days, before, end, last })
    }

    /// Returns the events that contain the records of one dating.
    pub fn range(&self, dating: Dating) -> Result<RangeInclusive<Sequence>, ReadFault> {
        let end_of = |day: &Day, offset| self.reading.last_before(Day(day.0.saturating_add(offset)).end(), self.last);
        Ok(match dating {
            Dating::Backdated => self.before.plus(1)..=self.last,
            Dating::Postdated => Sequence(1)..=self.end,
            Dating::DayBefore => self.before.plus(1)..=end_of(self.days.end(), 1)?,
            Dating::DayAfter => end_of(self.days.start(), -1)?.plus(1)..=self.end,
        })
    }

    /// Scans a part of a dating's range. It skips the volumes whose summaries show that they have no such record.
    pub fn scan(&self, dating: Dating, account: Option<AccountId>, part: RangeInclusive<Sequence>) -> Scan<'a> {
        let (first, through, end) = (*self.days.start(), *self.days.end(), self.end);
        let is_unaffected = move |volume: &Volume| {
            volume.summary.is_some_and(|it| match dating {
                Dating::Backdated | Dating::DayBefore => {
                    it.backdated_from.is_none_or(|day| day > through && volume.first > end)
                }
                Dating::Postdated | Dating::DayAfter => it.postdated_through <= Some(first),
            })
        };
        Scan::forward(self.reading, dating.key(account), part).with_step(INDEX_STEP).skipping(is_unaffected)
    }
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
