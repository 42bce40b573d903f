//! Finite-capacity scheduling: the load that a plan puts on each work centre, and when its orders finish if no work
//! centre exceeds its capacity.
//!
//! Netting assumes infinite capacity. The scheduler uses a single greedy rule. It takes orders by due day, each after
//! the orders that make its materials. An order starts on its planned day (less [`Scheduling::ahead_days`]), or later
//! if its materials are not available by then. Each operation takes the first free time on its work centre after the
//! previous operation. An order never displaces an order that is already scheduled.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::calendar::{Calendar, Day};
use super::network::Network;
use super::plan::{OrderIndex, Origin, Plan, RequirementIndex, Supply};
use super::situation::{PlanError, STEPS_MAX, Situation};
use super::timeline::{Bookings, Moment, Timeline};
use super::trace::Downward;
use crate::command::Capacity;
use crate::types::{AssetId, Code};

/// The parameters of a schedule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scheduling {
    /// The first day of each load bucket, followed by the day after the last bucket. Ascending.
    pub bounds: Vec<Day>,
    /// The number of working days by which orders, including proposed purchases, may start earlier than planned.
    pub ahead_days: u32,
}

/// The work centres and their existing work.
#[derive(Debug, Clone, Default)]
pub struct Workshop {
    /// The capacities of the work centres that differ from the plant's calendar.
    pub capacities: BTreeMap<Code, Capacity>,
    /// The open work orders, in the order of their receipts.
    pub open_orders: Vec<OpenOrder>,
}

/// The remaining work of an open work order.
#[derive(Debug, Clone)]
pub struct OpenOrder {
    /// The start day.
    pub start: Day,
    /// The due day.
    pub due: Day,
    /// The remaining operations, in order.
    pub steps: Vec<Step>,
    /// The order's material shortages, as indexes into the situation's demands.
    pub demands: Range<u32>,
    /// The order's outputs, as indexes into the situation's receipts. The product comes first.
    pub receipts: Range<u32>,
    /// The order's reserved materials that expire, each with its last day.
    pub reserved: Vec<(AssetId, Day)>,
}

/// An operation of one order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step {
    /// The work centre.
    pub work_centre: Code,
    /// The time for which the work centre is occupied.
    pub seconds: u64,
    /// The working days that pass after the operation.
    pub lead_days: u32,
}

impl Step {
    /// Creates a step. A duration that overflows saturates, so the step lasts beyond any horizon.
    #[must_use]
    pub fn new(work_centre: Code, seconds: u128, lead_days: u32) -> Self {
        Self { work_centre, seconds: u64::try_from(seconds).unwrap_or(u64::MAX), lead_days }
    }
}

/// An order that requires working time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Job {
    /// An open work order, by the index of its product in the situation's receipts.
    OpenOrder(u32),
    /// A planned order.
    Planned(OrderIndex),
}

/// The scheduled timing of an order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScheduledJob {
    /// The order.
    pub job: Job,
    /// The due day.
    pub due: Day,
    /// The working day after the order's last work and any remaining lead time, or `None` if the work ends more than
    /// ten years away.
    pub ready: Option<Day>,
    /// The operations that require working time and end within those ten years.
    pub steps: Vec<ScheduledStep>,
    /// The materials in stock that expire before the order starts, although they last until its planned start.
    pub expired: BTreeSet<AssetId>,
}

/// The scheduled timing of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScheduledStep {
    /// The work centre.
    pub work_centre: Code,
    /// The working time.
    pub seconds: u64,
    /// The first day of work.
    pub first: Day,
    /// The last day of work.
    pub last: Day,
}

/// The capacity and load of a work centre in one bucket, in seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Load {
    /// The work centre.
    pub work_centre: Code,
    /// The bucket's first day.
    pub start: Day,
    /// The available working time.
    pub capacity: u64,
    /// The load if every order runs on its planned days. Overdue work counts from the planning date.
    pub planned: u64,
    /// The load according to the schedule. Never exceeds the capacity.
    pub scheduled: u64,
}

/// A finite-capacity schedule of a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Schedule {
    /// The orders, in the sequence in which they were scheduled.
    pub orders: Vec<ScheduledJob>,
    /// The buckets that have any work, ordered by work centre and day.
    pub load: Vec<Load>,
}

impl Plan {
    /// Schedules the orders on the work centres. Takes time proportional to the number of operations and pegs.
    ///
    /// # Errors
    /// Returns an error if the planned orders have more than [`STEPS_MAX`] operations.
    pub fn schedule(
        &self,
        network: &Network,
        situation: &Situation,
        workshop: &Workshop,
        parameters: &Scheduling,
    ) -> Result<Schedule, PlanError> {
        let made = self.orders().filter(|(_, order)| order.version.is_some());
        let versions =
            made.filter_map(|(index, order)| network.version(self.orders[index.0 as usize].item as usize, order.due));
        if versions.map(|version| version.operations.len()).sum::<usize>() > STEPS_MAX {
            return Err(PlanError::TooManySteps);
        }
        let calendar = &situation.calendar;
        let jobs = Jobs {
            plan: self,
            downward: self.downward(),
            network,
            calendar,
            workshop,
            ahead_days: parameters.ahead_days,
        };
        let mut centres = Centres::new(self.planning_date, calendar, workshop, &parameters.bounds);
        // For each visited job: its index in the schedule, once it has been scheduled.
        let mut visited: BTreeMap<Job, Option<usize>> = BTreeMap::new();
        let mut orders: Vec<ScheduledJob> = Vec::new();
        let mut open: Vec<(Job, bool)> = jobs.by_due_day().into_iter().rev().map(|job| (job, false)).collect();
        while let Some((job, is_next)) = open.pop() {
            if is_next {
                // If work orders depend on each other in a cycle, the first order to be scheduled is scheduled as if
                // the others finished on time.
                let available_on = |supply: Supply| match jobs.maker(&supply).and_then(|maker| *visited.get(&maker)?) {
                    Some(position) => orders[position].ready,
                    None => jobs.bought_by(&supply),
                };
                let materials =
                    jobs.supplies(job).try_fold(self.planning_date, |day, it| Some(day.max(available_on(it)?)));
                visited.insert(job, Some(orders.len()));
                let work = jobs.work(job);
                let order = centres.allocate(job, &work, materials);
                let start = order.steps.first().map(|step| step.first).or(materials.map(|day| day.max(work.earliest)));
                let expired = start.map(|start| jobs.expired_before(job, start)).unwrap_or_default();
                orders.push(ScheduledJob { expired, ..order });
            } else if let std::collections::btree_map::Entry::Vacant(new) = visited.entry(job) {
                new.insert(None);
                open.push((job, true));
                let makers = open.len();
                open.extend(jobs.supplies(job).filter_map(|supply| Some((jobs.maker(&supply)?, false))));
                open[makers..].reverse();
            }
        }
        Ok(Schedule { orders, load: centres.load() })
    }
}

/// The orders that require working time, and their dependencies.
struct Jobs<'a> {
    plan: &'a Plan,
    downward: Downward<'a>,
    network: &'a Network,
    calendar: &'a Calendar,
    workshop: &'a Workshop,
    ahead_days: u32,
}

/// The work of one job.
struct Work {
    /// The planned start day. `earliest` is the first day on which the job may start.
    start: Day,
    earliest: Day,
    due: Day,
    lead_days_min: u32,
    steps: Vec<Step>,
}

impl Jobs<'_> {
    fn by_due_day(&self) -> Vec<Job> {
        let open_orders = self.workshop.open_orders.iter().map(|it| (it.due, Job::OpenOrder(it.receipts.start)));
        let made = self.plan.orders().filter(|(_, order)| order.version.is_some());
        let mut jobs: Vec<_> = open_orders.chain(made.map(|(index, order)| (order.due, Job::Planned(index)))).collect();
        jobs.sort_unstable();
        jobs.into_iter().map(|(_, job)| job).collect()
    }

    /// Returns the work order that produces a receipt.
    fn open_orders(&self, receipt: u32) -> Option<&OpenOrder> {
        let orders = &self.workshop.open_orders;
        orders.get(orders.partition_point(|it| it.receipts.end <= receipt)).filter(|it| it.receipts.contains(&receipt))
    }

    /// Returns the supplies that a job consumes.
    fn supplies(&self, job: Job) -> impl Iterator<Item = Supply> {
        let rows: Vec<RequirementIndex> = match job {
            Job::Planned(order) => self.downward.materials(order).collect(),
            Job::OpenOrder(receipt) => {
                let demands = self.open_orders(receipt).into_iter().flat_map(|it| it.demands.clone());
                demands.filter_map(|demand| self.plan.requirement_of_demand(demand as usize)).collect()
            }
        };
        rows.into_iter()
            .flat_map(|row| self.plan.pegs_of_requirement(row))
            .filter_map(|peg| self.plan.supply(peg.supply))
    }

    /// Returns a job's materials that expire before `start`.
    fn expired_before(&self, job: Job, start: Day) -> BTreeSet<AssetId> {
        let order = match job {
            Job::OpenOrder(receipt) => self.open_orders(receipt),
            Job::Planned(_) => None,
        };
        let reserved = order.into_iter().flat_map(|it| it.reserved.iter().copied());
        let pegged = self.supplies(job).filter_map(|supply| Some((supply.item, supply.expires?)));
        reserved.chain(pegged).filter(|(_, last)| *last < start).map(|(item, _)| item).collect()
    }

    /// Returns the job that makes a supply, or `None` if the supply is in stock or bought.
    fn maker(&self, supply: &Supply) -> Option<Job> {
        match supply.origin {
            Origin::Stock => None,
            Origin::Receipt(receipt) => self.open_orders(receipt).map(|it| Job::OpenOrder(it.receipts.start)),
            Origin::Order(order) | Origin::ByProduct(order) => {
                self.plan.order(order)?.version.map(|_| Job::Planned(order))
            }
        }
    }

    /// Returns the day on which a supply that requires no working time is available.
    fn bought_by(&self, supply: &Supply) -> Option<Day> {
        let Origin::Order(order) = supply.origin else { return Some(supply.ready) };
        let order = self.plan.order(order)?;
        self.calendar.forward(self.earliest(order.release), order.lead_days)
    }

    fn earliest(&self, planned: Day) -> Day {
        let today = self.plan.planning_date;
        let ahead = if self.ahead_days == 0 { Some(planned) } else { self.calendar.back(planned, self.ahead_days) };
        ahead.map_or(today, |day| day.max(today))
    }

    fn work(&self, job: Job) -> Work {
        let (start, due, lead_days_min, steps) = match job {
            Job::OpenOrder(receipt) => {
                let order = self.open_orders(receipt).expect("the job belongs to a work order");
                (order.start, order.due, 0, order.steps.clone())
            }
            Job::Planned(index) => {
                let order = &self.plan.orders[index.0 as usize];
                let version = self.network.version(order.item as usize, order.due).expect("the job's item is made");
                let steps = version.operations.iter().map(|it| {
                    let run =
                        (u128::from(it.run_seconds) * u128::from(order.quantity)).div_ceil(version.output.0.into());
                    Step::new(it.work_centre, run + u128::from(it.setup_seconds), it.lead_days)
                });
                (order.release, order.due, self.network.nodes[order.item as usize].lead_days, steps.collect())
            }
        };
        Work { start: start.max(self.plan.planning_date), earliest: self.earliest(start), due, lead_days_min, steps }
    }
}

/// The state of the work centres during scheduling.
struct Centres<'a> {
    calendar: &'a Calendar,
    bounds: &'a [Day],
    /// The plant's timeline, used by every work centre that has no capacity of its own.
    usual: Timeline,
    own: BTreeMap<Code, Timeline>,
    taken: BTreeMap<Code, Bookings>,
    /// The planned load in seconds, by work centre and bucket.
    planned: BTreeMap<(Code, usize), u64>,
}

impl<'a> Centres<'a> {
    fn new(today: Day, calendar: &'a Calendar, workshop: &Workshop, bounds: &'a [Day]) -> Self {
        let own = workshop.capacities.iter().map(|(name, it)| (*name, Timeline::new(today, calendar, Some(it))));
        let usual = Timeline::new(today, calendar, None);
        Self { calendar, bounds, usual, own: own.collect(), taken: BTreeMap::new(), planned: BTreeMap::new() }
    }

    /// Allocates working time to a job. `materials` is the day on which the job's materials are available. If it is
    /// `None`, they arrive after the scheduling horizon, and no time is allocated.
    fn allocate(&mut self, job: Job, work: &Work, materials: Option<Day>) -> ScheduledJob {
        let (calendar, usual) = (self.calendar, &self.usual);
        run_steps(calendar, work.start, &work.steps, |step, from| {
            let interval = usual.at(from)..usual.at(from).saturating_add(step.seconds);
            add_up(&mut self.planned, step.work_centre, usual, self.bounds, &interval);
            usual.moment(interval.end)
        });
        let mut steps = Vec::new();
        let ready = materials.and_then(|materials| {
            let begin = materials.max(work.earliest);
            let ready = run_steps(calendar, begin, &work.steps, |&Step { work_centre, seconds, .. }, from| {
                let timeline = self.own.get(&work_centre).unwrap_or(usual);
                let interval = self.taken.entry(work_centre).or_default().take(timeline.at(from), seconds);
                let end = timeline.moment(interval.end)?;
                steps.push(ScheduledStep {
                    work_centre,
                    seconds,
                    first: timeline.moment(interval.start + 1)?.day,
                    last: end.day,
                });
                Some(end)
            });
            Some(ready?.max(calendar.forward(begin, work.lead_days_min)?))
        });
        ScheduledJob { job, due: work.due, ready, steps, expired: BTreeSet::new() }
    }

    fn load(self) -> Vec<Load> {
        let timeline = |name: Code| self.own.get(&name).unwrap_or(&self.usual);
        let mut scheduled = BTreeMap::new();
        for (name, taken) in &self.taken {
            taken
                .intervals()
                .for_each(|interval| add_up(&mut scheduled, *name, timeline(*name), self.bounds, &interval));
        }
        let keys: BTreeSet<_> = self.planned.keys().chain(scheduled.keys()).copied().collect();
        let load = |key @ (work_centre, bucket): (Code, usize)| {
            let [start, end] = [bucket, bucket + 1].map(|bound| begin_of(timeline(work_centre), self.bounds[bound]));
            let [planned, scheduled] = [&self.planned, &scheduled].map(|sums| sums.get(&key).copied().unwrap_or(0));
            Load { work_centre, start: self.bounds[bucket], capacity: end - start, planned, scheduled }
        };
        keys.into_iter().map(load).collect()
    }
}

/// Steps through an order's operations, starting on the day `begin`. `work` returns the end of an operation, given its
/// earliest start. Returns the day on which the order is ready: the first working day that begins at or after the end
/// of its last operation, including lead days.
fn run_steps(
    calendar: &Calendar,
    begin: Day,
    steps: &[Step],
    mut work: impl FnMut(&Step, Moment) -> Option<Moment>,
) -> Option<Day> {
    let mut now = Moment { day: begin, seconds: 0 };
    for step in steps {
        if step.seconds > 0 {
            now = work(step, now)?;
        }
        if step.lead_days > 0 {
            now.day = calendar.forward(now.day, step.lead_days)?;
        }
    }
    calendar.forward(Day(now.day.0.checked_add((now.seconds > 0).into())?), 0)
}

fn begin_of(timeline: &Timeline, day: Day) -> u64 {
    timeline.at(Moment { day, seconds: 0 })
}

/// Adds an interval of a work centre's time to the buckets that it overlaps.
fn add_up(
    sums: &mut BTreeMap<(Code, usize), u64>,
    name: Code,
    timeline: &Timeline,
    bounds: &[Day],
    interval: &Range<u64>,
) {
    let first = bounds.partition_point(|day| begin_of(timeline, *day) <= interval.start).saturating_sub(1);
    for (bucket, days) in bounds.windows(2).enumerate().skip(first) {
        let (start, end) = (begin_of(timeline, days[0]), begin_of(timeline, days[1]));
        if start >= interval.end {
            break;
        }
        let seconds = end.min(interval.end).saturating_sub(start.max(interval.start));
        if seconds > 0 {
            let sum = sums.entry((name, bucket)).or_default();
            *sum = sum.saturating_add(seconds);
        }
    }
}
