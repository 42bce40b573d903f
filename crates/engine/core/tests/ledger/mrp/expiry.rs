//! Stock with expiry dates in plans, schedules and promises.

use std::cell::Cell;

use counterfoil_core::command::Capacity;
use counterfoil_core::production::mrp::{Day, Item, Scheduling, Situation, Workshop};
use counterfoil_core::types::{AssetId, Quantity};
use counterfoil_testkit::scale::scaled;

use crate::mrp::for_all_networks;
use crate::mrp::ledger::Scenario;
use crate::mrp::reference::lots;
use crate::mrp::shop::{
    MONDAY, bill, bought, centre, demand, idle, lot, made, network, office, orders, pegs, plan, shortages, stock,
};

const GLUE: u32 = 1;
const CHAIR: u32 = 2;
const LEG: u32 = 3;

#[test]
fn a_lot_is_used_through_its_expiry_date() {
    let situation = Situation {
        available: vec![stock(GLUE, 5), lot(GLUE, 10, 20), lot(GLUE, 10, 10)],
        demands: vec![demand(1, GLUE, 4, 10), demand(2, GLUE, 18, 11)],
        ..idle()
    };
    let plan = plan(&[bought(GLUE, 2)], &situation);
    assert_eq!(orders(&plan), ["buy 3 of 1: 9 to 11"]);
    assert_eq!(pegs(&plan, GLUE)[..2], ["4 of stock for demand 1", "6 of stock for expiry on 11"]);
}

#[test]
fn safety_stock_is_replaced_when_it_expires() {
    let glue = Item { safety_stock: Quantity(20), ..bought(GLUE, 2) };
    let situation = Situation { available: vec![lot(GLUE, 100, 10), stock(GLUE, 5)], ..idle() };
    assert_eq!(orders(&plan(&[glue], &situation)), ["buy 15 of 1: 9 to 11"]);
}

#[test]
fn stock_that_expires_before_the_planning_date_covers_nothing() {
    let sunday = MONDAY.0 - 1;
    let situation = Situation {
        calendar: office(&[]),
        planning_date: Day(sunday),
        available: vec![lot(GLUE, 100, sunday - 1)],
        demands: vec![demand(1, GLUE, 4, sunday)],
        ..idle()
    };
    assert_eq!(shortages(&plan(&[bought(GLUE, 1)], &situation)), ["demand 1: 0 of 4 by 3, all by 5"]);
}

#[test]
fn a_material_that_expires_while_its_order_waits_is_reported() {
    let expired = |leg_days| {
        let items = [made(CHAIR, 1, &[(GLUE, 1), (LEG, 4)]), bought(GLUE, 0), bought(LEG, leg_days)];
        let situation =
            Situation { available: vec![lot(GLUE, 9, 10)], demands: vec![demand(1, CHAIR, 1, 5)], ..idle() };
        plan(&items, &situation).expired_materials().into_values().flatten().collect::<Vec<_>>()
    };
    assert_eq!((expired(10), expired(11)), (vec![], vec![AssetId(GLUE)]));
}

#[test]
fn a_material_that_expires_while_its_order_waits_for_capacity_is_reported() {
    let mut chair = made(CHAIR, 0, &[(GLUE, 1)]);
    bill(&mut chair).operations[0].run_seconds = 3_600;
    let items = [chair, bought(GLUE, 0)];
    let demands = vec![demand(1, CHAIR, 8, 1), demand(2, CHAIR, 8, 2)];
    let situation = Situation { available: vec![lot(GLUE, 16, 5)], demands, ..idle() };
    let capacities = [(centre(0), Capacity { seconds_per_day: 3_600, days: Vec::new() })].into();
    let workshop = Workshop { capacities, open_orders: Vec::new() };
    let parameters = Scheduling { bounds: vec![Day(0), Day(30)], ahead_days: 0 };
    let schedule = plan(&items, &situation).schedule(&network(&items), &situation, &workshop, &parameters);
    let orders = schedule.expect("the plan is small").orders;
    let found: Vec<_> = orders.iter().map(|it| (it.steps[0].first.0, it.expired.len())).collect();
    assert_eq!(found, [(0, 0), (8, 1)]);
}

/// Every generated date is before this day.
const HORIZON: i32 = 120;

/// Returns the undelivered demand at the end of each day, if there is a further delivery of `extra` on the day `on`.
fn backlog(situation: &Situation, item: AssetId, on: Day, extra: u64) -> Vec<i128> {
    let (today, mut lots, mut open) = (situation.planning_date, lots(situation, item), 0);
    let end_of = |day: Day| {
        let due = situation.demands.iter().filter(|it| it.item == item && it.due.max(today) == day);
        open += i128::from(due.map(|it| it.quantity.0).sum::<u64>() + if day == on { extra } else { 0 });
        for lot in lots.iter_mut().filter(|lot| (lot.from..=lot.last).contains(&day)) {
            let taken = open.min(lot.quantity);
            (open, lot.quantity) = (open - taken, lot.quantity - taken);
        }
        open
    };
    (today.0..HORIZON).map(Day).map(end_of).collect()
}

#[test]
fn a_promise_is_the_largest_delivery_that_delays_no_other() {
    let falls = Cell::new(0);
    for_all_networks(false, |case, _, plan| {
        let (situation, today) = (&case.situation, case.situation.planning_date);
        let input = Scenario::of(case, plan.requirement_count() as u64).input(today, false);
        for item in case.items.iter().map(|item| item.id) {
            let (promised, before) = (input.promised(item), backlog(situation, item, today, 0));
            assert_eq!(promised[0].from, today);
            let ends = promised.iter().skip(1).map(|next| next.from.0).chain([HORIZON]);
            for (it, end) in promised.iter().zip(ends) {
                for day in [it.from, Day(end - 1)] {
                    assert_eq!(backlog(situation, item, day, it.quantity.0), before, "{promised:?} on day {day}");
                    assert_ne!(backlog(situation, item, day, it.quantity.0 + 1), before, "{promised:?} on day {day}");
                }
            }
            falls.set(falls.get() + promised.windows(2).filter(|pair| pair[1].quantity < pair[0].quantity).count());
        }
    });
    assert!(falls.get() as u64 >= scaled(200), "{falls:?}");
}
