//! Compares the scheduler with a reference that scans each work centre day by day for free time.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;

use counterfoil_core::command::{Capacity, DayCapacity};
use counterfoil_core::production::mrp::{Day, Job, OrderIndex, Origin, Plan, ScheduledStep, Scheduling, Workshop};
use counterfoil_core::types::Code;

use crate::mrp::for_all_networks;
use crate::mrp::generate::Case;
use crate::mrp::reference::{bom_on, walk_back, walk_on};
use crate::mrp::shop::centre;
use counterfoil_rng::Rng;
use counterfoil_testkit::scale::scaled;

/// The maximum number of orders in a tested plan. Plans with more orders or more work are too slow for the reference
/// scheduler.
const ORDERS_MAX: usize = 40;
const SECONDS_MAX: u64 = 200 * 3_600;
/// Every plan within these limits finishes within this many days.
const DAYS: i32 = 400;

struct ReferenceScheduler<'a> {
    case: &'a Case,
    plan: &'a Plan,
    workshop: &'a Workshop,
    ahead_days: u32,
    taken: BTreeMap<(Code, Day), Vec<Range<u64>>>,
    ready: BTreeMap<OrderIndex, Day>,
}

impl ReferenceScheduler<'_> {
    fn capacity(&self, name: Code, day: Day) -> u64 {
        let (calendar, own) = (&self.case.situation.calendar, self.workshop.capacities.get(&name));
        let usual =
            own.map_or(calendar.seconds_per_day(), |own| own.seconds_per_day) * u32::from(calendar.is_working(day));
        own.and_then(|own| own.days.iter().find(|it| it.day == day)).map_or(usual, |it| it.seconds).into()
    }

    fn earliest(&self, release: Day) -> Day {
        walk_back(&self.case.situation.calendar, release, self.ahead_days).max(self.case.situation.planning_date)
    }

    /// Returns the day on which all of an order's materials are ready. The orders that make them must be scheduled
    /// already.
    fn materials(&self, order: OrderIndex) -> Option<Day> {
        let rows: Vec<_> = self.plan.downward().materials(order).collect();
        let pegs = rows.into_iter().flat_map(|row| self.plan.pegs_of_requirement(row));
        let there = pegs.map(|peg| self.plan.supply(peg.supply).expect("a supply")).map(|supply| match supply.origin {
            Origin::Stock | Origin::Receipt(_) => supply.day,
            Origin::Order(by) | Origin::ByProduct(by) => match self.plan.order(by).expect("an order") {
                made if made.version.is_some() => self.ready[&by],
                bought => walk_on(&self.case.situation.calendar, self.earliest(bought.release), bought.lead_days),
            },
        });
        there.max()
    }

    /// Books `seconds` of work, starting at the given day and second, and advances the day and second to the end of the
    /// work. Returns the first day of work.
    fn work(&mut self, name: Code, seconds: u64, (day, second): &mut (Day, u64)) -> Day {
        let (mut left, mut first) = (seconds, None);
        while left > 0 {
            let end = self.capacity(name, *day);
            let taken = self.taken.entry((name, *day)).or_default();
            if *second >= end {
                (*day, *second) = (Day(day.0 + 1), 0);
            } else if let Some(busy) = taken.iter().find(|busy| busy.contains(second)) {
                *second = busy.end;
            } else {
                let until = taken
                    .iter()
                    .map(|busy| busy.start)
                    .filter(|start| start > second)
                    .fold(end.min(*second + left), u64::min);
                taken.push(*second..until);
                (left, *second, first) = (left - (until - *second), until, first.or(Some(*day)));
            }
        }
        first.expect("the step has work")
    }

    fn lay(&mut self, index: OrderIndex) -> (Vec<ScheduledStep>, Day) {
        let (order, calendar) = (self.plan.order(index).expect("an order"), &self.case.situation.calendar);
        let item = self.case.items.iter().find(|item| item.id == order.item).expect("an item");
        let bom = bom_on(item, order.due).expect("the item is manufactured");
        let begin = self.materials(index).into_iter().fold(self.earliest(order.release), Day::max);
        let (mut now, mut steps) = ((begin, 0), Vec::new());
        for operation in &bom.operations {
            let work_centre = operation.work_centre;
            let seconds = u64::from(operation.setup_seconds)
                + (u64::from(operation.run_seconds) * order.quantity.0).div_ceil(bom.output.0);
            if seconds > 0 {
                let first = self.work(work_centre, seconds, &mut now);
                steps.push(ScheduledStep { work_centre, seconds, first, last: now.0 });
            }
            if operation.lead_days > 0 {
                now.0 = walk_on(calendar, now.0, operation.lead_days);
            }
        }
        let ready =
            walk_on(calendar, Day(now.0.0 + i32::from(now.1 > 0)), 0).max(walk_on(calendar, begin, item.lead_days_min));
        self.ready.insert(index, ready);
        (steps, ready)
    }
}

/// Returns a workshop in which two of the three work centres have their own hours and exception days.
fn workshop(rng: &mut Rng, today: Day) -> Workshop {
    let capacity = |number| {
        let days = (0..rng.below(6) as i32)
            .map(|week| DayCapacity { day: Day(today.0 + 6 * week), seconds: rng.below(3) as u32 * 20_000 });
        let days = days.collect();
        (centre(number), Capacity { seconds_per_day: rng.between(4, 16) as u32 * 3_600, days })
    };
    Workshop { capacities: (0..2).map(capacity).collect(), open_orders: Vec::new() }
}

#[test]
fn schedule_matches_reference_and_respects_capacity() {
    let (compared, late, overloaded) = (Cell::new(0), Cell::new(0), Cell::new(0));
    for_all_networks(true, |case, network, plan| {
        if plan.order_count() > ORDERS_MAX {
            return;
        }
        let (today, rng) = (case.situation.planning_date, &mut Rng::new(plan.requirement_count() as u64));
        let (workshop, ahead_days) = (workshop(rng, today), rng.below(2) as u32 * 3);
        let how = Scheduling { bounds: (0..=DAYS).map(|days| Day(today.0 + days)).collect(), ahead_days };
        let schedule = plan.schedule(network, &case.situation, &workshop, &how).expect("the plan is small");
        let seconds: u64 = schedule.orders.iter().flat_map(|it| &it.steps).map(|step| step.seconds).sum();
        if seconds > SECONDS_MAX || schedule.orders.iter().any(|it| it.ready.is_none()) {
            return;
        }
        let mut slow = ReferenceScheduler {
            case,
            plan,
            workshop: &workshop,
            ahead_days,
            taken: BTreeMap::new(),
            ready: BTreeMap::new(),
        };
        for it in &schedule.orders {
            let Job::Planned(index) = it.job else { panic!("the case has no open work orders") };
            let (steps, ready) = slow.lay(index);
            assert_eq!((&it.steps, it.ready), (&steps, Some(ready)), "{it:?}");
            late.set(late.get() + usize::from(ready > plan.order(index).expect("an order").ready));
        }
        assert_eq!(slow.ready.len(), schedule.orders.len(), "each order must be scheduled once");
        assert_eq!(slow.ready.len(), plan.orders().filter(|(_, order)| order.version.is_some()).count());
        for it in &schedule.load {
            let taken =
                slow.taken.get(&(it.work_centre, it.start)).into_iter().flatten().map(|busy| busy.end - busy.start);
            assert_eq!((it.capacity, it.scheduled), (slow.capacity(it.work_centre, it.start), taken.sum()), "{it:?}");
            assert!(it.scheduled <= it.capacity);
            overloaded.set(overloaded.get() + usize::from(it.planned > it.capacity));
        }
        let sums = schedule.load.iter().fold((0, 0), |sums, it| (sums.0 + it.planned, sums.1 + it.scheduled));
        assert_eq!(sums, (seconds, seconds), "the planned and scheduled loads must each include all work");
        compared.set(compared.get() + usize::from(seconds > 0));
    });
    let seen = [compared.get(), late.get(), overloaded.get()];
    assert!(seen.iter().all(|count| *count as u64 >= scaled(1_000)), "{seen:?}");
}
