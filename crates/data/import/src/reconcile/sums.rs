//! The sums that a total row can show.

use std::collections::BTreeSet;

/// The running sum of a column. A total covers the rows since the start of the table, a heading or another total.
#[derive(Debug, Clone, Default)]
pub struct RunningSum {
    sum: i128,
    /// The sum at each heading and total so far.
    starts: BTreeSet<i128>,
}

impl RunningSum {
    pub fn add(&mut self, value: i128) {
        self.sum = self.sum.saturating_add(value);
    }

    pub fn start_section(&mut self) {
        self.starts.insert(self.sum);
    }

    pub fn sum(&self) -> i128 {
        self.sum
    }

    pub fn explains(&self, total: i128, tolerance: i128) -> bool {
        let start = self.sum.saturating_sub(total);
        let near = start.saturating_sub(tolerance)..=start.saturating_add(tolerance);
        near.contains(&0) || self.starts.range(near).next().is_some()
    }
}
