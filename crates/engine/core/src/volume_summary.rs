//! Facts about a volume's records that let a query skip the volume without reading it.

use crate::codec::record;
use crate::event::{EventBody, RecordView};
use crate::types::Day;

record! {
    /// A summary of the records of a [`Volume`](crate::archive::Volume).
    #[derive(Copy, Default)]
    pub struct VolumeSummary {
        /// The number of accounts that the records create.
        pub accounts: u32,
        /// The number of markets that the records create.
        pub markets: u32,
        /// The earliest effective date among the records whose effective date is before the day on which they were
        /// recorded.
        pub backdated_from: Option<Day>,
        /// The latest effective date among the records whose effective date is after the day on which they were
        /// recorded.
        pub postdated_through: Option<Day>,
    }
}

impl VolumeSummary {
    /// Adds a record.
    pub fn add(&mut self, record: RecordView<'_>) {
        for (_, body, _) in record.events() {
            match body {
                EventBody::AccountCreated(_) => self.accounts += 1,
                EventBody::MarketCreated(_) => self.markets += 1,
                _ => {}
            }
        }
        let (recorded, effective) = (Day::of(record.stamp.time), record.effective_date());
        if effective < recorded {
            self.backdated_from = Some(self.backdated_from.map_or(effective, |day| day.min(effective)));
        } else if effective > recorded {
            self.postdated_through = self.postdated_through.max(Some(effective));
        }
    }
}
