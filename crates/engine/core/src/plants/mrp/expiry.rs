//! Stock with expiry dates.
//!
//! Such stock is used before all other supplies, first-expired, first-out (FEFO). The quantity that expires unused
//! therefore depends only on the item's requirements. Netting adds that quantity as a further requirement, on the day
//! after the expiry date. Safety stock is kept rather than used, so it expires too and is then replaced.

use std::collections::{BTreeMap, BTreeSet};

use super::calendar::Day;
use super::plan::{Need, OrderIndex, Plan};
use crate::types::AssetId;

/// The last day of a supply that does not expire.
pub(crate) const NEVER: Day = Day(i32::MAX);

/// An item's stock by the last day on which it can be used.
pub(crate) type StockByExpiry = BTreeMap<Day, u64>;

/// Returns the quantities that expire unused, each with the first day on which it is missing. That day is never before
/// `today`. `uses` lists the item's consumption from `today` onward, sorted by day.
pub(crate) fn expiring_unused(
    stock: &StockByExpiry,
    uses: impl Iterator<Item = (Day, u64)>,
    today: Day,
) -> BTreeMap<Day, u64> {
    let mut uses = uses.peekable();
    let (mut expiring, mut uncovered) = (BTreeMap::new(), 0_u64);
    for (&last, &quantity) in stock.range(..NEVER) {
        while let Some((_, used)) = uses.next_if(|(day, _)| *day <= last) {
            uncovered = uncovered.saturating_add(used);
        }
        let used = uncovered.min(quantity);
        uncovered -= used;
        if used < quantity {
            *expiring.entry(Day(last.0 + 1).max(today)).or_default() += quantity - used;
        }
    }
    expiring
}

impl Plan {
    /// Returns the materials that expire while an order waits for its other materials. The plan does not replace them,
    /// because it nets each order's materials on the order's planned release day.
    #[must_use]
    pub fn expired_materials(&self) -> BTreeMap<OrderIndex, BTreeSet<AssetId>> {
        let mut expired: BTreeMap<OrderIndex, BTreeSet<AssetId>> = BTreeMap::new();
        for (index, lot) in self.lots.iter().enumerate().filter(|(_, lot)| lot.last < NEVER) {
            for (row, _) in self.rows_over(index) {
                if let Need::Order(order) = self.rows[row as usize].need
                    && self.orders[order.0 as usize].start > lot.last
                {
                    expired.entry(order).or_default().insert(self.sections[lot.item as usize].id);
                }
            }
        }
        expired
    }
}
