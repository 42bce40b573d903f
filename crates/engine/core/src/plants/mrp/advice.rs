//! Rescheduling advice for open orders that are late, early, too large or not needed.
//!
//! Netting does not change open orders: if an open order arrives too late, netting plans a new order. Expediting the
//! open order would make the new order unnecessary. The advice therefore matches only stock and scheduled receipts,
//! without planned orders, against the item's requirements. A receipt is needed on the day of the requirement that its
//! first unit covers. The needed quantity is the part of the receipt that covers any requirement.

use super::calendar::{Calendar, Day};
use super::network::Network;
use super::plan::{Origin, Plan};
use super::situation::Situation;
use crate::types::Quantity;

/// The minimum number of calendar days that an order must be early before postponing it is advised.
pub const EARLY_DAYS: i32 = 7;

/// A recommended change to a scheduled receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Advice {
    /// The receipt is needed by this day, which is before it arrives.
    Expedite(Day),
    /// The receipt is not needed until this day.
    Postpone(Day),
    /// Only this quantity of the receipt is needed.
    Reduce(Quantity),
    /// The receipt is not needed.
    Cancel,
}

impl Plan {
    /// Returns advice for receipts, identified by their index in the situation. The advice is ordered by item, then by
    /// the receipt's arrival. One receipt can get advice on both its quantity and its day.
    pub fn advice(&self, network: &Network, situation: &Situation) -> Vec<(u32, Advice)> {
        let mut advice = Vec::new();
        for (section, node) in self.sections.iter().zip(&network.nodes) {
            let mut start = 0_u64;
            for lot in section.lots.clone() {
                let entry = &self.lots[lot as usize];
                if matches!(entry.origin, Origin::Order(_)) {
                    continue;
                }
                let span = self.span_of_lot(lot as usize);
                let quantity = span.end - span.start;
                let used = section.needed.saturating_sub(start).min(quantity);
                if let Origin::Receipt(receipt) = entry.origin {
                    let rows = &self.rows[section.rows.start as usize..section.rows.end as usize];
                    let needed = rows.partition_point(|row| row.start <= start).checked_sub(1).map(|row| rows[row].day);
                    match needed.filter(|_| used > 0) {
                        None => advice.push((receipt, Advice::Cancel)),
                        Some(needed) => {
                            // Advise a reduction only if a new order for the needed quantity, sized by the item's lot
                            // rule and maximum stock, would be smaller than this receipt.
                            let fill = Quantity(used + node.maximum.saturating_sub(node.safety_stock));
                            let orders = node.lot.orders_up_to(Quantity(used), fill);
                            let least = orders.map(|(count, size)| count.saturating_mul(size.0));
                            if least.is_ok_and(|least| least < quantity) {
                                advice.push((receipt, Advice::Reduce(Quantity(used))));
                            }
                            let due = situation.receipts[receipt as usize].due;
                            advice.extend(
                                reschedule_advice(&situation.calendar, due, entry.day, needed).map(|it| (receipt, it)),
                            );
                        }
                    }
                }
                start = start.saturating_add(quantity);
            }
        }
        advice
    }
}

/// Returns advice to reschedule a receipt, if any. `expected` is its due day, or the planning date if it is overdue.
fn reschedule_advice(calendar: &Calendar, due: Day, expected: Day, needed: Day) -> Option<Advice> {
    let needed = calendar.back(needed, 0).unwrap_or(needed);
    if needed < expected {
        return Some(Advice::Expedite(needed));
    }
    (needed.0.saturating_sub(due.0.max(expected.0)) >= EARLY_DAYS).then_some(Advice::Postpone(needed))
}
