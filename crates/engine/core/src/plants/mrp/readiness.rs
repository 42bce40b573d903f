//! The upward pass of MRP, from components to products. It calculates when each planned order can actually be finished,
//! given that nothing starts before the planning date, and from that, when each requirement can be met.
//!
//! If all of an item's requirements can be met on time, the item keeps the pegs from netting, which are the easiest to
//! explain. Otherwise the earliest supply goes to the earliest requirement, and the safety stock is served last,
//! because safety stock exists to cover such delays. No other assignment reduces the delay of an earlier requirement.
//!
//! This pass visits an item after everything that it waits for: its components and the items that yield it as a
//! by-product.

use std::ops::Range;

use super::calendar::{Calendar, Day};
use super::network::Network;
use super::plan::{Lot, Need, Order, Origin, Plan, Row};
use super::situation::{PlanError, Situation};

/// Sets the ready days of supplies and orders, and re-pegs items that have late requirements.
pub(super) fn settle(network: &Network, situation: &Situation, plan: &mut Plan) -> Result<(), PlanError> {
    // For each order: the day on which its last material is available.
    let mut materials = vec![plan.planning_date; plan.orders.len()];
    for &item in &network.upwards {
        settle_item(item as usize, &situation.calendar, plan, &mut materials)?;
    }
    for (position, row) in (0..).zip(&plan.rows) {
        if let Need::Demand(demand) = row.need {
            plan.demand_rows[demand as usize] = position;
        }
    }
    Ok(())
}

/// Returns the completion day of an order.
fn ready(plan: &Plan, calendar: &Calendar, order: &Order) -> Result<Day, PlanError> {
    let id = plan.sections[order.item as usize].id;
    calendar.forward(order.start, order.lead_days).ok_or(PlanError::NoSuchDay(id))
}

fn settle_item(item: usize, calendar: &Calendar, plan: &mut Plan, materials: &mut [Day]) -> Result<(), PlanError> {
    let section = plan.sections[item].clone();
    for order in range(&section.orders) {
        plan.orders[order].start = materials[order].max(plan.orders[order].release);
        plan.orders[order].ready = ready(plan, calendar, &plan.orders[order])?;
    }
    let (rows, lots) = (&mut plan.rows[range(&section.rows)], &mut plan.lots[range(&section.lots)]);
    for lot in lots.iter_mut() {
        lot.ready = match lot.origin {
            Origin::Stock | Origin::Receipt(_) => lot.day,
            Origin::Order(order) | Origin::ByProduct(order) => plan.orders[order.0 as usize].ready.max(lot.day),
        };
    }
    let late = |(row, ready): (&Row, Day)| ready > row.day && row.need.is_use();
    if each_ready(rows, section.needed, lots).any(late) {
        reorder_segments(rows, section.needed, |row| &mut row.start, |row| (row.need == Need::SafetyStock, row.day));
        reorder_segments(lots, section.supplied, |lot| &mut lot.start, |lot| (lot.ready, lot.day, lot.origin));
    }
    for (row, ready) in each_ready(rows, section.needed, lots) {
        if let Need::Order(order) = row.need {
            let materials = &mut materials[order.0 as usize];
            *materials = ready.max(*materials);
        }
    }
    for (position, lot) in (section.lots.start..).zip(lots) {
        if let Origin::Order(order) = lot.origin {
            plan.orders[order.0 as usize].lot = position;
        }
    }
    Ok(())
}

/// Returns each requirement with the day on which its last pegged supply is available.
fn each_ready<'a>(rows: &'a [Row], needed: u64, lots: &'a [Lot]) -> impl Iterator<Item = (&'a Row, Day)> {
    // The number of supplies (`lots`) that start at or before the current requirement (`row`) on the quantity axis. The
    // last of these supplies overlaps the requirement.
    let mut begun = 0;
    rows.iter().enumerate().map(move |(index, row)| {
        while lots.get(begun).is_some_and(|lot| lot.start <= row.start) {
            begun += 1;
        }
        let mut ready = lots[begun - 1].ready;
        let end = rows.get(index + 1).map_or(needed, |next| next.start);
        while let Some(lot) = lots.get(begun).filter(|lot| lot.start < end) {
            ready = ready.max(lot.ready);
            begun += 1;
        }
        (row, ready)
    })
}

/// Stably sorts adjacent segments that extend up to `end` by `key`, and recomputes their start offsets.
fn reorder_segments<T, K: Ord>(items: &mut [T], end: u64, start: impl Fn(&mut T) -> &mut u64, key: impl Fn(&T) -> K) {
    let mut end = end;
    for item in items.iter_mut().rev() {
        let start = start(item);
        let length = end - *start;
        end = *start;
        *start = length;
    }
    items.sort_by_key(key);
    let mut next = 0;
    for item in items {
        let start = start(item);
        let length = *start;
        *start = next;
        next += length;
    }
}

fn range(range: &Range<u32>) -> Range<usize> {
    range.start as usize..range.end as usize
}
