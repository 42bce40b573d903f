//! What should become of orders that are under way: of one that comes too late, too early, for less than it brings, or for
//! nothing.
//!
//! Net requirements take what is under way as it is, and order more where it comes too late. Whoever can have it earlier
//! needs no other order. So stock and receipts alone, without planned orders, are laid along the item's requirements: the
//! first unit of a receipt says when it is needed, the last how much of it.

use super::calendar::{Calendar, Day};
use super::network::Network;
use super::plan::{Origin, Plan};
use super::situation::Situation;
use crate::types::Quantity;

/// An order that comes fewer days too early than this is left alone.
pub const EARLY_DAYS: i32 = 7;

/// What should become of a receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Advice {
    /// It is needed by this day, which is before it comes.
    Expedite(Day),
    /// It is not needed before this day.
    Postpone(Day),
    /// No more than this is needed of it.
    Reduce(Quantity),
    /// Nothing is needed of it.
    Cancel,
}

impl Plan {
    /// What should become of receipts, by their places in the situation: item by item, those that come first before
    /// others. One can be for less and for another day.
    pub fn advice(&self, network: &Network, situation: &Situation) -> Vec<(u32, Advice)> {
        let mut advice = Vec::new();
        for (section, node) in self.sections.iter().zip(&network.nodes) {
            let mut start = 0_u64;
            for lot in section.lots.clone() {
                let place = &self.lots[lot as usize];
                if matches!(place.origin, Origin::Order(_)) {
                    continue;
                }
                let span = self.span_of_lot(lot as usize);
                let quantity = span.end - span.start;
                let used = section.needed.saturating_sub(start).min(quantity);
                if let Origin::Receipt(receipt) = place.origin {
                    let rows = &self.rows[section.rows.start as usize..section.rows.end as usize];
                    let needed = rows.partition_point(|row| row.start <= start).checked_sub(1).map(|row| rows[row].day);
                    match needed.filter(|_| used > 0) {
                        None => advice.push((receipt, Advice::Cancel)),
                        Some(needed) => {
                            // What the lot rule and the maximum make of it is no more than would be ordered.
                            let wanted = Quantity(used + node.maximum.saturating_sub(node.safety_stock));
                            let least = node.lot.orders_for(wanted).map(|(count, size)| count.saturating_mul(size.0));
                            if least.is_ok_and(|least| least < quantity) {
                                advice.push((receipt, Advice::Reduce(Quantity(used))));
                            }
                            let due = situation.receipts[receipt as usize].due;
                            advice.extend(moved(&situation.calendar, due, place.day, needed).map(|it| (receipt, it)));
                        }
                    }
                }
                start = start.saturating_add(quantity);
            }
        }
        advice
    }
}

/// Whether something that is due on a day, or overdue and expected now, should come on another.
fn moved(calendar: &Calendar, due: Day, expected: Day, needed: Day) -> Option<Advice> {
    let needed = calendar.back(needed, 0).unwrap_or(needed);
    if needed < expected {
        return Some(Advice::Expedite(needed));
    }
    (needed.0.saturating_sub(due.0.max(expected.0)) >= EARLY_DAYS).then_some(Advice::Postpone(needed))
}
