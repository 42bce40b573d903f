//! Production plans and their demand lines.
//!
//! A plan reserves nothing and orders nothing. Its requirements are calculated on request from a copy of the ledger's
//! state, so the calculation does not block commands. A separate command then creates the orders; see
//! [`firming`](super::firming).

use std::collections::BTreeMap;

use super::Plants;
use super::deliveries::{DemandGroup, DemandKey, OpenDemand};
use super::hooks::PlantsHooks;
use super::records::{PlanLine, ProductionPlan};
use super::work_orders::can_be_ordered;
use crate::base::slots::Slab;
use crate::base::{Context, LedgerOf};
use crate::command::{ClosePlan, CreatePlan, DemandLine, OrderLine, SetPlanLines};
use crate::event::{EventBody, PlanClosed, PlanCreated};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Day, PlanId, PlanLineId, PlanState, PlantId, Quantity, Sequence, Source};

/// [`SetPlanLines::ALL_LINES_MAX`], or a limit that this crate's unit tests can reach.
pub(super) const ALL_LINES_MAX: usize =
    if cfg!(test) { 2 * SetPlanLines::PLAN_LINES_MAX } else { SetPlanLines::ALL_LINES_MAX };

/// The in-memory form of a plan.
#[derive(Debug)]
pub struct PlanEntry {
    /// The stored record.
    pub plan: ProductionPlan,
    /// The slots of the plan's lines, by line number.
    pub lines: BTreeMap<PlanLineId, Slot>,
    /// The customer, if the plan is a customer order.
    pub customer: Option<AccountId>,
}

/// All open plans.
#[derive(Debug, Default)]
pub struct Plans {
    /// The plans.
    pub entries: Slab<PlanEntry>,
    /// The lines of all plans.
    pub lines: Slab<PlanLine>,
    /// The slot of each plan, by id.
    pub by_id: BTreeMap<PlanId, Slot>,
    /// The index of open demand.
    pub open_demand: OpenDemand,
    /// The event that created each line which was added to a firmed plan, from feature level 5.
    pub line_starts: BTreeMap<OrderLine, Sequence>,
}

impl Plans {
    /// Returns whether a plant has any open demand for an asset.
    pub fn has_open_demand(&self, (asset, plant): (AssetId, PlantId)) -> bool {
        let first = (asset, plant, None, Day(i32::MIN), PlanId(0), PlanLineId(0));
        self.open_demand.range(first..).next().is_some_and(|(key, _)| (key.0, key.1) == (asset, plant))
    }

    /// Returns the open lines of a group, in the order in which deliveries consume them.
    pub fn open_lines(&self, group: DemandGroup) -> impl Iterator<Item = Slot> {
        let (asset, plant, customer) = group;
        let open = self.open_demand.range((asset, plant, customer, Day(i32::MIN), PlanId(0), PlanLineId(0))..);
        open.take_while(move |(key, _)| (key.0, key.1, key.2) == group).map(|(_, line)| *line)
    }

    /// Returns the slot of an open plan's line.
    pub fn line_slot(&self, plan: PlanId, line: PlanLineId) -> Option<Slot> {
        self.entries[*self.by_id.get(&plan)?].lines.get(&line).copied()
    }

    /// Returns a line's key in the open demand index, or `None` if its plan is a draft.
    fn demand_key(&self, line: Slot) -> Option<DemandKey> {
        let PlanLine { plan: id, line, .. } = self.lines[line];
        let PlanEntry { plan, customer, .. } = &self.entries[*self.by_id.get(&id)?];
        let firmed = plan.state == PlanState::Firmed;
        firmed.then_some((line.product, plan.plant, *customer, line.due, id, line.line))
    }

    /// Adds a line to the open demand index if its plan is firmed and it is not fully delivered.
    pub fn index_open_line(&mut self, line: Slot) {
        if let Some(index) = self.demand_key(line).filter(|_| self.lines[line].open() > 0) {
            self.open_demand.insert(index, line);
        }
    }

    /// Removes a line from the open demand index.
    pub fn unindex_line(&mut self, line: Slot) {
        if let Some(index) = self.demand_key(line) {
            self.open_demand.remove(&index);
        }
    }

    /// Adds the lines of a newly firmed plan to the open demand index.
    pub fn index_open_lines(&mut self, plan: Slot) {
        let lines: Vec<Slot> = self.entries[plan].lines.values().copied().collect();
        lines.into_iter().for_each(|line| self.index_open_line(line));
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn create_plan(&mut self, new: &CreatePlan, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.plants.known_plant(new.plant)?;
        let plan = ProductionPlan {
            id: PlanId(self.next_sequence().0),
            plant: new.plant,
            name: new.name,
            state: PlanState::Draft,
            lines: 0,
            changed: self.next_sequence(),
            firming: None,
        };
        let slot = self.plants.add_plan(plan);
        self.touch(Table::Plan, slot);
        self.emit(EventBody::PlanCreated(Box::new(PlanCreated { plan })), cx);
        Ok(())
    }

    pub(crate) fn set_plan_lines(&mut self, set: &SetPlanLines, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.known_plan(set.plan)?;
        self.check_plan_lines(slot, set)?;

        let plans = &self.plants.plans;
        let old = |new: &DemandLine| plans.line_slot(set.plan, new.line).map(|at| plans.lines[at].line);
        let replaced = set.set.iter().filter(|new| old(new).is_some_and(|old| old.product != new.product));
        let rescheduled = set.set.iter().filter(|new| old(new).is_some_and(|old| old.due != new.due));
        let rescheduled = rescheduled.map(|new| new.line).collect();
        let started = set.set.iter().filter(|new| old(new).is_none_or(|old| old.product != new.product));
        let started: Vec<_> = started.filter(|_| plans.entries[slot].plan.state == PlanState::Firmed).collect();
        self.end_allocated_lines(slot, &replaced.map(|new| new.line).chain(set.remove.iter().copied()).collect());
        for new in started {
            self.set_line_start(OrderLine { plan: set.plan, line: new.line }, true);
        }
        for line in &set.remove {
            self.set_line_start(OrderLine { plan: set.plan, line: *line }, false);
            let plans = &mut self.plants.plans;
            let at = plans.entries[slot].lines.remove(line).expect("the removed line was validated");
            plans.unindex_line(at);
            plans.lines.remove(at);
            self.touch(Table::PlanLine, at);
        }
        for line in &set.set {
            let row = PlanLine { plan: set.plan, line: *line, delivered: Quantity(0) };
            let plans = &mut self.plants.plans;
            let at = match plans.entries[slot].lines.get(&line.line) {
                Some(&at) => {
                    plans.unindex_line(at);
                    let old = plans.lines[at];
                    // Keep the delivered quantity unless the line's product changes.
                    let delivered = if old.line.product == line.product { old.delivered } else { row.delivered };
                    plans.lines[at] = PlanLine { delivered, ..row };
                    at
                }
                None => {
                    let at = plans.lines.insert(row);
                    plans.entries[slot].lines.insert(line.line, at);
                    at
                }
            };
            self.plants.plans.index_open_line(at);
            self.touch(Table::PlanLine, at);
        }
        self.reschedule_allocated_lines(slot, &rescheduled);
        let changed = self.next_sequence();
        let entry = &mut self.plants.plans.entries[slot];
        entry.plan.lines = entry.lines.len() as u32;
        entry.plan.changed = changed;
        if entry.plan.state == PlanState::Firmed {
            self.header.planning_changed = changed;
        }
        self.touch(Table::Plan, slot);
        self.emit(EventBody::PlanLinesSet(Box::new(set.clone())), cx);
        Ok(())
    }

    fn check_plan_lines(&self, slot: Slot, set: &SetPlanLines) -> Result<(), Rejection> {
        if set.set.len() + set.remove.len() > SetPlanLines::LINES_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        let entry = &self.plants.plans.entries[slot];
        let mut named: Vec<PlanLineId> =
            set.set.iter().map(|line| line.line).chain(set.remove.iter().copied()).collect();
        named.sort_unstable();
        if named.windows(2).any(|pair| pair[0] == pair[1]) {
            return Err(Rejection::PlanLineTwice);
        }
        if set.remove.iter().any(|line| !entry.lines.contains_key(line)) {
            return Err(Rejection::UnknownPlanLine);
        }
        let new = set.set.iter().filter(|line| !entry.lines.contains_key(&line.line)).count();
        if entry.lines.len() - set.remove.len() + new > SetPlanLines::PLAN_LINES_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        self.check_added_lines(new.saturating_sub(set.remove.len()))?;
        set.set.iter().try_for_each(|line| self.check_demand(entry.plan.plant, line))
    }

    /// Rejects lines beyond the limit for all plans.
    pub(super) fn check_added_lines(&self, added: usize) -> Result<(), Rejection> {
        let room = ALL_LINES_MAX.saturating_sub(self.plants.plans.lines.len());
        if added > room && self.has(Rule::UndoRestoresDemand) { Err(Rejection::PlanTooLarge) } else { Ok(()) }
    }

    /// Rejects demand for an unknown item or a made item without a BOM, and demand with an invalid quantity. Demand
    /// that is due on a non-working day is planned for the preceding working day. At feature level 1, such demand is
    /// rejected.
    pub(super) fn check_demand(&self, plant: PlantId, line: &DemandLine) -> Result<(), Rejection> {
        let item = self.plants.known_item(line.product)?;
        let is_made = self.plants.items[item].item.source == Source::Make;
        if is_made && self.plants.bom_in_effect(item, line.due).is_none() {
            return Err(Rejection::UnknownBom);
        }
        if !can_be_ordered(line.quantity) {
            return Err(Rejection::Overflow);
        }
        let works =
            self.has(Rule::DueOnDayOff) || self.calendar(plant).is_some_and(|calendar| calendar.works(line.due));
        if works { Ok(()) } else { Err(Rejection::NotAWorkingDay) }
    }

    pub(crate) fn close_plan(&mut self, close: &ClosePlan, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.known_plan(close.plan)?;
        self.end_allocated_lines(slot, &self.plants.plans.entries[slot].lines.keys().copied().collect());
        let lines: Vec<Slot> = self.plants.plans.entries[slot].lines.values().copied().collect();
        lines.into_iter().for_each(|line| self.plants.plans.unindex_line(line));
        let entry = self.plants.plans.entries.remove(slot);
        self.plants.plans.by_id.remove(&close.plan);
        self.plants.groups.remove(&entry.plan);
        self.touch(Table::Plan, slot);
        if entry.customer.is_some() {
            self.touch(Table::CustomerOrder, slot);
        }
        for (line, at) in entry.lines {
            self.set_line_start(OrderLine { plan: close.plan, line }, false);
            self.plants.plans.lines.remove(at);
            self.touch(Table::PlanLine, at);
        }
        if entry.plan.state == PlanState::Firmed {
            self.header.planning_changed = self.next_sequence();
        }
        self.emit(EventBody::PlanClosed(Box::new(PlanClosed { plan: entry.plan })), cx);
        Ok(())
    }
}

impl Plants {
    /// Adds a plan without lines.
    pub(super) fn add_plan(&mut self, plan: ProductionPlan) -> Slot {
        let plans = &mut self.plans;
        let slot = plans.entries.insert(PlanEntry { plan, lines: BTreeMap::new(), customer: None });
        plans.by_id.insert(plan.id, slot);
        self.groups.insert(slot, &plan);
        slot
    }

    /// Returns the slot of an open plan.
    pub(super) fn known_plan(&self, id: PlanId) -> Result<Slot, Rejection> {
        self.plans.by_id.get(&id).copied().ok_or(Rejection::UnknownPlan)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, DefineItem, DemandPeg, FirmPlan, OrderToFirm, SetCalendar};
    use crate::event::EventBody as Event;
    use crate::fixture::ANN;
    use crate::reply::Summary;
    use crate::shop::{CART, GLUE, PLANT, SHELF, Shop, WHEEL, YARD, code, item};
    use crate::types::{AssetId, BomVersion, Day, OverIssue, Quantity, Sequence, WorkOrderId};

    fn create(shop: &mut Shop) -> PlanId {
        let record = shop.send(Body::CreatePlan(CreatePlan { plant: PLANT, name: code("SPRING") }));
        PlanId(record.sequence.0)
    }

    fn demand(line: u32, product: AssetId, quantity: u64, due: i32) -> DemandLine {
        DemandLine { line: PlanLineId(line), product, quantity: Quantity(quantity), due: Day(due) }
    }

    fn set(plan: PlanId, set: Vec<DemandLine>, remove: &[u32]) -> Body {
        let remove = remove.iter().copied().map(PlanLineId).collect();
        Body::SetPlanLines(SetPlanLines { plan, set, remove })
    }

    fn order(item: AssetId, version: Option<u32>, quantity: u64, pegs: Vec<DemandPeg>) -> OrderToFirm {
        let (version, quantity) = (version.map(BomVersion), Quantity(quantity));
        OrderToFirm { item, version, quantity, release: Day(3), due: Day(5), pegs }
    }

    fn firm(plan: PlanId, computed_at: Sequence, orders: Vec<OrderToFirm>) -> FirmPlan {
        let (location, output, over_issue) = (SHELF, YARD, OverIssue::Refuse);
        FirmPlan { plan, computed_at, location, output, backflush: false, over_issue, orders, more: false }
    }

    #[test]
    fn demand_lines_are_added_updated_and_removed() {
        let mut shop = Shop::new();
        let plan = create(&mut shop);
        shop.accept(set(plan, vec![demand(1, CART, 5, 9), demand(2, WHEEL, 3, 8)], &[]));
        shop.accept(set(plan, vec![demand(1, CART, 6, 9), demand(3, GLUE, 1, 8)], &[2]));
        let lines: Vec<DemandLine> = shop.ledger.plan_lines(plan).map(|row| row.line).collect();
        assert_eq!(lines, [demand(1, CART, 6, 9), demand(3, GLUE, 1, 8)]);
        assert_eq!(shop.ledger.plan(plan).map(|plan| plan.lines), Some(2));
        shop.accept(Body::ClosePlan(ClosePlan { plan }));
        assert_eq!((shop.ledger.plans().count(), shop.ledger.plan_lines(plan).count()), (0, 0));
        assert_eq!(shop.expect_rejection(Body::ClosePlan(ClosePlan { plan })), Rejection::UnknownPlan);
    }

    #[test]
    fn invalid_demand_gets_the_expected_rejection() {
        let mut shop = Shop::new();
        let plan = create(&mut shop);
        // Monday to Friday; day 2 is a Saturday.
        let weekdays = 0b1_1111;
        shop.accept(Body::SetCalendar(SetCalendar {
            plant: PLANT,
            weekdays,
            holidays: vec![Day(7)],
            seconds_per_day: 1,
        }));
        let made = DefineItem { source: Source::Make, ..item(WHEEL) };
        shop.accept(Body::DefineItem(made));
        let many = (0..=SetPlanLines::LINES_MAX as u32).map(|line| demand(line, CART, 1, 5)).collect();
        for (body, reason) in [
            (set(PlanId(9_999), Vec::new(), &[]), Rejection::UnknownPlan),
            (set(plan, vec![demand(1, AssetId(99), 1, 5)], &[]), Rejection::UnknownItem),
            (set(plan, vec![demand(1, WHEEL, 1, 5)], &[]), Rejection::UnknownBom),
            (set(plan, vec![demand(1, CART, 0, 5)], &[]), Rejection::Overflow),
            (set(plan, vec![demand(1, CART, 1 << 57, 5)], &[]), Rejection::Overflow),
            (set(plan, vec![demand(1, CART, 1, 2)], &[]), Rejection::NotAWorkingDay),
            (set(plan, vec![demand(1, CART, 1, 7)], &[]), Rejection::NotAWorkingDay),
            (set(plan, vec![demand(1, CART, 1, 5)], &[1]), Rejection::PlanLineTwice),
            (set(plan, Vec::new(), &[1]), Rejection::UnknownPlanLine),
            (set(plan, many, &[]), Rejection::PlanTooLarge),
        ] {
            assert_eq!(shop.expect_rejection(body), reason);
        }
        let full = SetPlanLines::PLAN_LINES_MAX as u32;
        for first in (0..full).step_by(SetPlanLines::LINES_MAX) {
            let lines = (first..first + SetPlanLines::LINES_MAX as u32).map(|line| demand(line, CART, 1, 5));
            shop.accept(set(plan, lines.collect(), &[]));
        }
        assert_eq!(shop.expect_rejection(set(plan, vec![demand(full, CART, 1, 5)], &[])), Rejection::PlanTooLarge);
        shop.accept(set(plan, vec![demand(full, CART, 1, 5)], &[0]));
    }

    #[test]
    fn firming_creates_pegged_orders() {
        let mut shop = Shop::stocked();
        let plan = create(&mut shop);
        shop.accept(set(plan, vec![demand(1, CART, 6, 9)], &[]));
        let peg = |quantity| vec![DemandPeg { plan, line: PlanLineId(1), quantity: Quantity(quantity) }];
        let orders = vec![order(CART, Some(1), 6, peg(6)), order(WHEEL, None, 10, peg(4))];
        let at = shop.ledger.sequence();
        let record = shop.send(Body::FirmPlan(firm(plan, at, orders)));
        let [Event::WorkOrderCreated(made), Event::PurchasePlanned(bought), Event::PlanFirmed(firmed)] =
            [0, 1, 2].map(|index| record.events[index].body.clone())
        else {
            panic!("{record:?}");
        };
        assert_eq!(Summary::of(record.view()).work_order, None, "the result refers to no single work order");
        assert_eq!((made.order.plan, made.order.output, made.order.start), (Some(plan), YARD, Day(3)));
        assert_eq!(made.order.id, WorkOrderId(record.sequence.0));
        assert_eq!((bought.purchase.item, bought.purchase.location), (WHEEL, SHELF));
        let pegs: Vec<_> = firmed.pegs.iter().map(|peg| (peg.order.0, peg.quantity.0)).collect();
        assert_eq!(pegs, [(made.order.id.0, 6), (bought.purchase.id.0, 4)]);
        assert_eq!(shop.ledger.item_stock(PLANT, WHEEL).on_order, 10);
        assert_eq!(shop.ledger.item_stock(PLANT, CART).on_order, 6);
    }

    #[test]
    fn outdated_calculation_is_not_firmed() {
        let mut shop = Shop::stocked();
        let (plan, other) = (create(&mut shop), create(&mut shop));
        let buy = |plan, at| Body::FirmPlan(firm(plan, at, vec![order(WHEEL, None, 1, Vec::new())]));
        let again = |shop: &mut Shop, change: Body| {
            let before = shop.ledger.sequence();
            shop.accept(change);
            assert_eq!(shop.expect_rejection(buy(plan, before)), Rejection::PlanOutdated);
        };
        again(&mut shop, Body::DefineItem(item(WHEEL)));
        again(&mut shop, set(plan, vec![demand(1, CART, 6, 9)], &[]));
        // A change to another draft plan does not invalidate this plan's calculation until that draft is firmed.
        let before = shop.ledger.sequence();
        shop.accept(set(other, vec![demand(1, CART, 6, 9)], &[]));
        shop.accept(buy(plan, before));
        assert_eq!(shop.expect_rejection(buy(plan, before)), Rejection::PlanOutdated, "it would be ordered twice");
        let now = shop.ledger.sequence();
        again(&mut shop, buy(other, now));
        again(&mut shop, set(other, Vec::new(), &[1]));
        again(&mut shop, Body::ClosePlan(ClosePlan { plan: other }));
        let future = shop.ledger.sequence().plus(2);
        assert_eq!(shop.expect_rejection(buy(plan, future)), Rejection::PlanOutdated);
    }

    #[test]
    fn a_large_calculation_is_firmed_by_several_commands() {
        let mut shop = Shop::stocked();
        let (plan, other) = (create(&mut shop), create(&mut shop));
        let at = shop.ledger.sequence();
        let part = |at, more| FirmPlan { more, ..firm(plan, at, vec![order(WHEEL, None, 1, Vec::new())]) };
        shop.accept(Body::FirmPlan(part(at, true)));
        shop.accept(Body::FirmPlan(part(at, true)));
        let meanwhile = shop.ledger.sequence();
        assert_eq!(shop.expect_rejection(Body::FirmPlan(firm(other, at, Vec::new()))), Rejection::PlanOutdated);
        shop.accept(Body::FirmPlan(part(at, false)));
        assert_eq!(shop.expect_rejection(Body::FirmPlan(part(at, false))), Rejection::PlanOutdated);
        assert_eq!(shop.expect_rejection(Body::FirmPlan(firm(other, meanwhile, Vec::new()))), Rejection::PlanOutdated);
        assert_eq!(shop.ledger.purchases(PLANT).count(), 3);
        // If firming stopped after only some of its commands, a new calculation can still be firmed.
        let at = shop.ledger.sequence();
        shop.accept(Body::FirmPlan(part(at, true)));
        shop.accept(Body::DefineItem(item(WHEEL)));
        assert_eq!(shop.expect_rejection(Body::FirmPlan(part(at, false))), Rejection::PlanOutdated);
        let at = shop.ledger.sequence();
        shop.accept(Body::FirmPlan(part(at, false)));
    }

    #[test]
    fn invalid_firmings_get_the_expected_rejection() {
        let mut shop = Shop::stocked();
        let plan = create(&mut shop);
        shop.accept(set(plan, vec![demand(1, CART, 6, 9)], &[]));
        let at = shop.ledger.sequence();
        let peg = |plan, line, quantity| vec![DemandPeg { plan, line: PlanLineId(line), quantity: Quantity(quantity) }];
        let one = |order| firm(plan, at, vec![order]);
        let dates = OrderToFirm { due: Day(2), ..order(WHEEL, None, 1, Vec::new()) };
        for (firm, reason) in [
            (FirmPlan { location: ANN, ..firm(plan, at, Vec::new()) }, Rejection::NotALocation),
            (one(order(WHEEL, None, 0, Vec::new())), Rejection::Overflow),
            (one(order(WHEEL, None, 1 << 57, Vec::new())), Rejection::Overflow),
            (one(order(CART, Some(1), 1 << 56, Vec::new())), Rejection::Overflow),
            (one(order(AssetId(99), None, 1, Vec::new())), Rejection::UnknownItem),
            (one(order(CART, Some(9), 1, Vec::new())), Rejection::UnknownBom),
            (one(dates), Rejection::DatesReversed),
            (one(order(WHEEL, None, 1, peg(PlanId(9_999), 1, 1))), Rejection::UnknownPlan),
            (one(order(WHEEL, None, 1, peg(plan, 9, 1))), Rejection::UnknownPlanLine),
            (one(order(WHEEL, None, 1, peg(plan, 1, 2))), Rejection::Overflow),
            (
                firm(plan, at, vec![order(WHEEL, None, 1, Vec::new()); FirmPlan::ORDERS_MAX + 1]),
                Rejection::PlanTooLarge,
            ),
        ] {
            assert_eq!(shop.expect_rejection(Body::FirmPlan(firm)), reason);
        }
        assert_eq!(shop.ledger.plan(plan).map(|plan| plan.state), Some(PlanState::Draft));
    }
}
