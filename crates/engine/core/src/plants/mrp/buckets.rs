//! An item's time-phased MRP record: the table of time buckets that a planner reads.

use super::calendar::Day;
use super::plan::{Need, Origin, Plan};
use crate::types::{AssetId, Quantity};

/// Consecutive periods of days. The first bucket also includes all earlier days, and the last all later days.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Buckets {
    starts: Vec<Day>,
}

impl Buckets {
    /// Creates buckets that start on these days. Returns `None` if `starts` is empty or not strictly ascending.
    #[must_use]
    pub fn new(starts: Vec<Day>) -> Option<Self> {
        (!starts.is_empty() && starts.is_sorted_by(|a, b| a < b)).then_some(Self { starts })
    }

    /// Creates `count` buckets of `days` days each, starting at `first`. Returns `None` if either number is zero or a
    /// day is out of range.
    #[must_use]
    pub fn regular(first: Day, days: u32, count: u32) -> Option<Self> {
        let start = |bucket: u32| i32::try_from(i64::from(first.0) + i64::from(days) * i64::from(bucket)).ok().map(Day);
        start(count.checked_sub(1)?)?;
        Self::new((0..count).map_while(start).collect())
    }

    /// Returns the first day of each bucket.
    #[must_use]
    pub fn starts(&self) -> &[Day] {
        &self.starts
    }

    fn of(&self, day: Day) -> usize {
        self.starts.partition_point(|start| *start <= day).saturating_sub(1)
    }
}

/// One bucket of an item's time-phased record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bucket {
    /// The first day of the bucket.
    pub start: Day,
    /// The gross requirement, from demand and from orders that use the item.
    pub gross: Quantity,
    /// The scheduled receipts and the by-products of planned orders.
    pub scheduled: Quantity,
    /// The stock that expires unused. It is counted on the day after its expiry date.
    pub expiring: Quantity,
    /// The projected stock at the end of the bucket.
    pub projected: Quantity,
    /// The net requirement, including safety stock, that stock and scheduled receipts do not cover. It is counted on
    /// the due days of the orders that cover it.
    pub net: Quantity,
    /// The quantity of the planned orders that are due in the bucket.
    pub planned_receipts: Quantity,
    /// The quantity of the planned orders that must start in the bucket.
    pub planned_releases: Quantity,
}

impl Plan {
    /// Returns the item's time-phased record, or `None` if the item is unknown.
    #[must_use]
    pub fn record(&self, item: AssetId, buckets: &Buckets) -> Option<Vec<Bucket>> {
        let section = self.section(item)?;
        let none = Quantity(0);
        let empty = |start: &Day| Bucket {
            start: *start,
            gross: none,
            scheduled: none,
            expiring: none,
            projected: none,
            net: none,
            planned_receipts: none,
            planned_releases: none,
        };
        // No sum can overflow: an item's total requirements and total supplies each fit in 63 bits.
        let mut record: Vec<Bucket> = buckets.starts.iter().map(empty).collect();
        for (_, requirement) in self.requirements_of(item) {
            let bucket = &mut record[buckets.of(requirement.day)];
            match requirement.need {
                Need::Demand(_) | Need::Order(_) => bucket.gross.0 += requirement.quantity.0,
                Need::Expiry => bucket.expiring.0 += requirement.quantity.0,
                Need::SafetyStock => {}
            }
        }
        let mut on_hand = 0;
        for (_, supply) in self.supplies_of(item) {
            match supply.origin {
                Origin::Stock => on_hand += supply.quantity.0,
                Origin::Receipt(_) | Origin::ByProduct(_) => {
                    record[buckets.of(supply.day)].scheduled.0 += supply.quantity.0;
                }
                Origin::Order(_) => {}
            }
        }
        for order in &self.orders[section.orders.start as usize..section.orders.end as usize] {
            let due = &mut record[buckets.of(order.due)];
            due.planned_receipts.0 += order.quantity;
            due.net.0 += order.net;
            record[buckets.of(order.release)].planned_releases.0 += order.quantity;
        }
        for bucket in &mut record {
            on_hand += bucket.scheduled.0 + bucket.planned_receipts.0;
            // This cannot underflow: the plan has enough supply for each day's requirements by that day, so it also has
            // enough for each bucket's requirements by the end of the bucket.
            on_hand -= bucket.gross.0 + bucket.expiring.0;
            bucket.projected = Quantity(on_hand);
        }
        Some(record)
    }
}
