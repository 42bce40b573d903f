//! Pegging of a whole plan in one pass, with bounded memory. Pegging divides each order's quantity among its *causes*:
//! demand lines, safety stock and lot rules. For each order, the causes that are served first are listed exactly, and
//! all other causes are combined into one remainder.
//!
//! An order for thousands of demand lines has thousands of causes, and so does each order for its components. Storing
//! all causes for all orders would exhaust memory. The remainder is kept as a share of its own, so the shares of every
//! order and requirement still add up to its quantity. [`Plan::causes_of_order`] returns all causes of a single order.

use std::collections::BTreeSet;

use super::plan::{OrderIndex, Plan, RequirementIndex};
use super::trace::{Cause, Cuts, Share, push, shares};

/// The number of segments that an order may store for each cause that it may list. A segment is a contiguous part of
/// the order's quantity that has one cause, and one cause can have several segments.
const PARTS_PER_CAUSE: usize = 4;
/// The maximum number of segments stored in total, about 300 MB.
const PARTS_MAX: usize = 20_000_000;

/// The causes of all orders and requirements in a plan.
#[derive(Debug, Clone)]
pub struct Pegging<'a> {
    plan: &'a Plan,
    orders: Vec<Cuts>,
}

impl Plan {
    /// Pegs the whole plan, listing at most `causes_max` causes per order.
    #[must_use]
    pub fn pegging(&self, causes_max: usize) -> Pegging<'_> {
        let mut orders: Vec<Cuts> = Vec::with_capacity(self.order_count());
        let mut room = PARTS_MAX;
        // Parent orders have lower indexes, so they have already been processed.
        for order in 0..self.order_count() as u32 {
            let mut cuts = self.cuts_of_order(order, &|above| orders.get(above as usize));
            bound(&mut cuts, causes_max, room.min(PARTS_PER_CAUSE.saturating_mul(causes_max)));
            room = room.saturating_sub(cuts.len());
            orders.push(cuts);
        }
        Pegging { plan: self, orders }
    }
}

impl Pegging<'_> {
    /// Returns an order's causes, each once, as shares that add up to its quantity. Empty if there is no such order.
    #[must_use]
    pub fn causes_of_order(&self, order: OrderIndex) -> Vec<Share> {
        self.orders.get(order.0 as usize).map(shares).unwrap_or_default()
    }

    /// Returns a requirement's causes, each once, as shares that add up to its quantity. Empty if there is no such
    /// requirement.
    #[must_use]
    pub fn causes_of_requirement(&self, requirement: RequirementIndex) -> Vec<Share> {
        let row = requirement.0 as usize;
        if row >= self.plan.requirement_count() {
            return Vec::new();
        }
        shares(&self.plan.cuts_of_row(row, &|above| self.orders.get(above as usize)))
    }
}

/// Truncates `cuts` to at most `parts_max` segments and `causes_max` distinct causes, and merges the removed segments
/// into one remainder.
fn bound(cuts: &mut Cuts, causes_max: usize, parts_max: usize) {
    let Some(&(end, _)) = cuts.last() else { return };
    let mut seen = BTreeSet::new();
    let mut is_listed = |cause: Cause| {
        cause == Cause::Others || seen.contains(&cause) || (seen.len() < causes_max && seen.insert(cause))
    };
    let kept = cuts.iter().take(parts_max).take_while(|(_, cause)| is_listed(*cause)).count();
    if kept < cuts.len() {
        cuts.truncate(kept);
        push(cuts, end, Cause::Others);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncated_causes_become_a_remainder() {
        let [one, two, three] = [0, 1, 2].map(Cause::Demand);
        let whole = vec![(3, one), (5, two), (6, one), (9, three), (12, two)];
        let bounded = |causes, parts| {
            let mut cuts = whole.clone();
            bound(&mut cuts, causes, parts);
            cuts
        };
        assert_eq!(bounded(3, 9), whole);
        assert_eq!(bounded(2, 9), [(3, one), (5, two), (6, one), (12, Cause::Others)]);
        assert_eq!(bounded(2, 1), [(3, one), (12, Cause::Others)]);
        assert_eq!(bounded(0, 0), [(12, Cause::Others)]);
    }
}
