//! Invariants of the production state.

use std::collections::BTreeMap;

use super::Plants;
use super::allocations::{Allocation, Share};
use super::hooks::PlantsHooks;
use super::items::fits;
use super::records::{IssuedLot, LotTerms, OperationProgress, OrderYield, PlanLine, Purchase, Requirement, WorkOrder};
use super::work_orders::WorkOrderEntry;
use crate::base::{BrokenInvariant, LedgerOf, broken, ensure};
use crate::command::{CreateWorkOrder, SetPlanLines};
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AssetId, OverIssue, PlanState, Quantity, WorkOrderState};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Checks the following invariants:
    ///
    /// - A plant's production, scrap and adjustment accounts are issuers. Its locations are not issuers, and belong to
    ///   no other plant.
    /// - The lots of a tracked balance add up to the balance if it is positive. An issuer has no lots.
    /// - Each unit of a work order is completed, scrapped, lost or still to make, and passes the operations in order.
    /// - A work order's cost is the sum of its lines' costs, and the order reserves no more than it still has to issue.
    /// - A work order's issued lots add up to the issued quantities.
    /// - A plan's lines refer to items, and a planned purchase has an outstanding quantity.
    /// - Item details, stock policies and capacities pass the validation of their commands.
    /// - The valued quantities equal the balances, and the value totals add up to the stock and the work in progress.
    ///
    /// Adds the work orders' reservations to `held`, which is indexed by balance slot.
    pub(crate) fn check_production(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        self.check_plants()?;
        self.check_lots()?;
        let (mut parts, mut lots, orders) = (0, 0, &self.plants.work_orders);
        for (slot, entry) in orders.entries.iter() {
            self.check_order_head(slot, entry)?;
            self.check_order_lines(slot, entry, held)?;
            self.plants.check_order_operations(slot, entry)?;
            self.check_order_yields(entry)?;
            self.check_issued_lots(slot, entry)?;
            parts += entry.parts().count();
            lots += entry.lots.len();
        }
        ensure!(lots == orders.lots.len(), IssuedLot, 0, "an issued lot belongs to no work order");
        ensure!(parts == orders.parts.len(), WorkOrder, 0, "a part belongs to no work order");
        let listed = orders.by_location.len() == orders.entries.len();
        ensure!(listed, WorkOrder, 0, "the work order indexes do not match the table");
        self.check_plans()?;
        self.check_purchases()?;
        self.check_master_data()?;
        self.check_values()?;
        let summed = self.plants.on_order == self.plants.sum_on_order();
        ensure!(summed, WorkOrder, 0, "the on-order totals do not match the open orders");
        ensure!(
            self.plants.groups == self.plants.derive_groups(),
            WorkOrder,
            0,
            "the groups do not match the open records"
        );
        ensure!(self.plants.usage.includes(&self.derive_usage()), Plant, 0, "an item or account is not indexed");
        Ok(())
    }

    fn check_plans(&self) -> Result<(), BrokenInvariant> {
        let plans = &self.plants.plans;
        ensure!(
            self.header.planning_changed <= self.sequence(),
            Header,
            0,
            "the last planning change is in the future"
        );
        let (mut count, mut open) = (0, 0);
        for (slot, entry) in plans.entries.iter() {
            let plan = &entry.plan;
            ensure!(plan.id.0 > 0 && plan.id.0 <= plan.changed.0, Plan, slot, "was changed before it was created");
            ensure!(plan.changed <= self.sequence(), Plan, slot, "has a sequence in the future");
            ensure!(plans.by_id.get(&plan.id) == Some(&slot), Plan, slot, "is missing from the id index");
            ensure!(self.plant(plan.plant).is_some(), Plan, slot, "its plant is missing");
            ensure!(
                plan.lines as usize == entry.lines.len(),
                Plan,
                slot,
                "has the wrong line count: found {} lines",
                entry.lines.len()
            );
            ensure!(entry.lines.len() <= SetPlanLines::PLAN_LINES_MAX, Plan, slot, "has too many lines");
            let is_firm = entry.customer.is_none() || plan.state == PlanState::Firmed;
            ensure!(is_firm, CustomerOrder, slot, "is a draft");
            if let Some(firming) = plan.firming {
                ensure!(plan.state == PlanState::Firmed, Plan, slot, "is a draft but is being firmed");
                let past = firming.computed_at < firming.last && firming.last <= self.sequence();
                ensure!(past, Plan, slot, "has invalid firming sequences");
            }
            for (number, &at) in &entry.lines {
                let PlanLine { plan: of, line, delivered } = &plans.lines[at];
                ensure!(
                    (*of, line.line) == (plan.id, *number),
                    PlanLine,
                    at,
                    "is indexed under the wrong plan or line number"
                );
                ensure!(self.item(line.product).is_some(), PlanLine, at, "its product is not an item");
                let can_be = line.quantity.0 > 0 && fits(line.quantity);
                ensure!(can_be, PlanLine, at, "has an invalid quantity");
                ensure!(fits(*delivered), PlanLine, at, "has an invalid delivered quantity");
                let key = (line.product, plan.plant, entry.customer, line.due, plan.id, line.line);
                let open_demand = plan.state == PlanState::Firmed && plans.lines[at].open() > 0;
                let listed = plans.open_demand.get(&key) == Some(&at);
                ensure!(listed == open_demand, PlanLine, at, "does not match the open demand index");
                open += usize::from(open_demand);
            }
            count += entry.lines.len();
        }
        ensure!(count == plans.lines.len(), PlanLine, 0, "a line belongs to no plan");
        ensure!(open == plans.open_demand.len(), PlanLine, 0, "the open demand index has extra entries");
        ensure!(plans.by_id.len() == plans.entries.len(), Plan, 0, "the id index does not match the table");
        let mut allocated = std::collections::BTreeMap::<_, u128>::new();
        for (key, allocations) in self.plants.allocations.iter() {
            ensure!(allocations.iter().all(Allocation::is_in_range), Piece, 0, "an allocation has too many units");
            let shares = allocations.iter().filter(|it| !it.is_undone).flat_map(|it| &it.shares);
            for (plan, line, quantity) in shares.filter_map(Share::on_line) {
                let row =
                    plans.line_slot(plan, line).map(|at| &plans.lines[at]).filter(|row| row.line.product == key.item);
                let sum = allocated.entry((plan, line)).or_default();
                *sum += u128::from(quantity.0);
                let is_delivered = row.is_some_and(|row| *sum <= row.delivered.0.into());
                ensure!(is_delivered, Piece, 0, "allocated units are not delivered on their line");
            }
        }
        Ok(())
    }

    fn check_purchases(&self) -> Result<(), BrokenInvariant> {
        let purchases = &self.plants.purchases;
        for (slot, purchase) in purchases.entries.iter() {
            let Purchase { id, plan, plant, location, item, quantity, received, release, due, order } = *purchase;
            let terms = purchases.terms.get(&slot);
            let of_plan = plan.0 > 0 || terms.is_some();
            ensure!(of_plan && plan.0 < id.0, Purchase, slot, "has no plan, or is older than its plan");
            ensure!(
                terms.is_none_or(|terms| terms.purchase == id),
                PurchaseTerms,
                slot,
                "belongs to a different purchase"
            );
            ensure!(terms.is_none() || order.is_none(), Purchase, slot, "has both a supplier and a linked order");
            ensure!(id.0 <= self.sequence().0, Purchase, slot, "has a sequence in the future");
            ensure!(purchases.by_id.get(&id) == Some(&slot), Purchase, slot, "is missing from the id index");
            let own = self.check_location(plant, location).is_ok();
            ensure!(own, Purchase, slot, "account {location} is not a location of its plant");
            ensure!(self.item(item).is_some(), Purchase, slot, "its asset is not an item");
            let is_open = received < quantity || terms.is_some();
            ensure!(is_open && fits(quantity) && fits(received), Purchase, slot, "has no valid outstanding quantity");
            ensure!(release <= due, Purchase, slot, "is due before it is ordered");
            let found = order.is_none_or(|order| purchases.by_order.get(&(location, order)) == Some(&slot));
            ensure!(found, Purchase, slot, "is missing from the linked order index");
        }
        let linked = purchases.entries.iter().filter(|(_, purchase)| purchase.order.is_some()).count();
        ensure!(linked == purchases.by_order.len(), Purchase, 0, "the linked order index has extra entries");
        let listed = purchases.by_id.len() == purchases.entries.len();
        ensure!(listed, Purchase, 0, "the id index does not match the table");
        let have_purchases = purchases.terms.keys().all(|&slot| purchases.entries.get(slot).is_some());
        ensure!(have_purchases, PurchaseTerms, 0, "the terms belong to no purchase");
        Ok(())
    }

    fn check_master_data(&self) -> Result<(), BrokenInvariant> {
        let production = &self.plants;
        let wrong = |reason: crate::Rejection| broken(Table::Piece, 0, reason.code());
        for (asset, details) in &production.details {
            self.check_details(*asset, details).map_err(wrong)?;
        }
        self.check_purchase_prices().map_err(wrong)?;
        for (key, policy) in &production.policies {
            self.check_policy(*key, policy).map_err(wrong)?;
        }
        for (key, capacity) in &production.capacities {
            ensure!(
                self.plant(key.plant).is_some() && capacity.is_whole(),
                Piece,
                0,
                "is not a valid capacity of a plant"
            );
        }
        for (order, deviations) in &production.deviations {
            let are_items = deviations.iter().all(|deviation| self.item(deviation.component).is_some());
            ensure!(
                self.plants.plant_of_order(*order).is_some() && are_items,
                Piece,
                0,
                "a deviation refers to an unknown work order or item"
            );
        }
        Ok(())
    }

    fn check_plants(&self) -> Result<(), BrokenInvariant> {
        for (slot, entry) in (0..).zip(self.plants.entries.iter()) {
            let plant = &entry.plant;
            let accounts = [plant.production, plant.scrap, plant.adjustment];
            let issuers = accounts.iter().all(|id| self.books.issues_goods(*id));
            ensure!(issuers, Plant, slot, "one of its accounts is not an issuer");
            self.check_locations(plant, Some(slot)).map_err(|reason| broken(Table::Plant, slot, reason.code()))?;
            let own = |location| self.plants.locations.get(location) == Some(&slot);
            ensure!(plant.locations.iter().all(own), Plant, slot, "a location is missing from the location index");
            ensure!(entry.calendar.plant == plant.id, Calendar, slot, "belongs to a different plant");
            ensure!(entry.calendar.is_whole(), Calendar, slot, "is not a valid calendar");
        }
        Ok(())
    }

    fn check_lots(&self) -> Result<(), BrokenInvariant> {
        let lots = &self.plants.lots;
        let mut count = 0;
        for (slot, entry) in (0..).zip(self.books.balances().entries.iter()) {
            let balance = &entry.balance;
            let item = self.item(balance.asset);
            let tracked = item.is_some_and(|item| item.lot_tracked);
            ensure!(entry.tracks_lots == tracked, Balance, slot, "its lot tracking flag does not match the item");
            if !tracked {
                continue;
            }
            let is_issuer = self.books.issues_goods(balance.account);
            let mut sum = 0_i128;
            for index in lots.of_balance(slot) {
                let lot = &lots.entries()[index];
                ensure!(lot.quantity.0 > 0 && fits(lot.quantity), Lot, index, "has an invalid quantity");
                ensure!(lot.since <= self.sequence(), Lot, index, "has a sequence in the future");
                ensure!(lots.find(slot, lot.number) == Some(index), Lot, index, "is missing from the lot number index");
                sum += i128::from(lot.quantity.0);
                count += 1;
            }
            ensure!(
                lots.is_consistent(slot),
                Balance,
                slot,
                "its issue order or blocked total does not match its lots"
            );
            let kept = if is_issuer { 0 } else { i128::from(balance.posted.0.max(0)) };
            ensure!(sum == kept, Balance, slot, "its lots add up to {sum}, expected {kept}");
        }
        ensure!(count == lots.entries().len(), Lot, 0, "a lot belongs to no balance");
        for (&(asset, number), &slot) in &lots.terms.by_lot {
            let terms = &lots.terms.entries[slot];
            let own = (terms.asset, terms.number) == (asset, number) && *terms != LotTerms::none(asset, number);
            ensure!(own, LotTerms, slot, "is empty or is indexed under the wrong lot");
            let is_over = terms.expires.is_some_and(|day| day.end() <= self.header.time);
            ensure!(terms.expired == is_over, LotTerms, slot, "its expired flag does not match its expiry day");
        }
        let mut previous = None;
        for (asset, number, day) in lots.terms.expired.iter() {
            let lot = (asset, number);
            let is_unique = previous.replace(lot) < Some(lot) && !lots.terms.by_lot.contains_key(&lot);
            ensure!(is_unique && day.end() <= self.header.time, Piece, 0, "the expired lot {number} is invalid");
        }
        let listed = lots.terms.by_lot.len() == lots.terms.entries.len();
        ensure!(listed, LotTerms, 0, "the lot index does not match the table");
        Ok(())
    }

    fn check_order_head(&self, slot: Slot, entry: &WorkOrderEntry) -> Result<(), BrokenInvariant> {
        let order = &entry.order;
        ensure!(order.id.0 > 0 && order.id.0 <= self.sequence().0, WorkOrder, slot, "has a sequence in the future");
        let found = self.plants.work_orders.slot(order.id) == Some(slot);
        ensure!(found, WorkOrder, slot, "is missing from the id index");
        for location in [order.location, order.output] {
            let own = self.check_location(order.plant, location).is_ok();
            ensure!(own, WorkOrder, slot, "account {location} is not a location of its plant");
        }
        ensure!(order.start <= order.due, WorkOrder, slot, "is due before it starts");
        ensure!(order.quantity.0 > 0 && fits(order.quantity), WorkOrder, slot, "has an invalid quantity");
        let done = [order.completed, order.scrapped, order.lost].iter().map(|units| u128::from(units.0)).sum::<u128>();
        let most = if order.over_issue == OverIssue::Warn { CreateWorkOrder::QUANTITY_MAX } else { order.quantity };
        ensure!(done <= u128::from(most.0.max(order.quantity.0)), WorkOrder, slot, "has more units done than allowed");
        let is_done = done >= u128::from(order.quantity.0);
        let in_state = match order.state {
            WorkOrderState::Planned => done == 0 && order.cost == 0 && order.parts == 0,
            WorkOrderState::Released => done == 0 && order.cost == 0,
            WorkOrderState::InProgress => !is_done,
            WorkOrderState::Completed => is_done,
            WorkOrderState::Closed | WorkOrderState::Cancelled => false,
        };
        ensure!(in_state, WorkOrder, slot, "order {} cannot be in state {:?}", order.id, order.state);
        let parts = entry.parts().count();
        ensure!(parts == order.parts as usize, WorkOrder, slot, "has {parts} parts, expected {}", order.parts);
        Ok(())
    }

    fn check_order_lines(&self, slot: Slot, entry: &WorkOrderEntry, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        let order = &entry.order;
        let mut cost = Some(0_i128);
        for (index, &part) in entry.lines.iter().enumerate() {
            let line = self.plants.work_orders.line(part);
            self.check_line(part, order, line)?;
            let others = entry.lines[..index].iter().map(|&other| self.plants.work_orders.line(other));
            let twice = others.into_iter().any(|other| other.component == line.component);
            ensure!(!twice, WorkOrderPart, part, "its component is a duplicate");
            cost = cost.and_then(|sum| sum.checked_add(line.cost));
            if line.reserved > Quantity(0) {
                let balance = self.books.balances().entries.slot((order.location, line.component));
                let balance = balance.ok_or_else(|| broken(Table::WorkOrderPart, part, "its balance is missing"))?;
                held[balance as usize] += i128::from(line.reserved.0);
            }
        }
        ensure!(cost == Some(order.cost), WorkOrder, slot, "has cost {}, but its lines sum to {cost:?}", order.cost);
        Ok(())
    }

    fn check_line(&self, part: Slot, order: &WorkOrder, line: &Requirement) -> Result<(), BrokenInvariant> {
        ensure!(self.item(line.component).is_some(), WorkOrderPart, part, "its component is not an item");
        ensure!(fits(line.required), WorkOrderPart, part, "has an invalid required quantity");
        ensure!(fits(line.issued), WorkOrderPart, part, "has an invalid issued quantity");
        let outstanding = line.outstanding();
        ensure!(line.reserved.0 <= outstanding, WorkOrderPart, part, "reserves more than is outstanding");
        let over = line.issued > line.required && order.over_issue == OverIssue::Refuse;
        ensure!(!over, WorkOrderPart, part, "more is issued than is required");
        let costs = line.cost >= 0 && (line.cost == 0 || line.issued > Quantity(0));
        ensure!(costs, WorkOrderPart, part, "has cost {}, which is negative or is for no issued quantity", line.cost);
        let untouched = line.issued == Quantity(0) || order.state != WorkOrderState::Released;
        ensure!(untouched, WorkOrderPart, part, "is issued to an order that has not started");
        let holds = line.reserved == Quantity(0) || order.state != WorkOrderState::Completed;
        ensure!(holds, WorkOrderPart, part, "is reserved by a completed order");
        Ok(())
    }

    /// Checks that the issued lots of each tracked component add up to its issued quantity.
    fn check_issued_lots(&self, slot: Slot, entry: &WorkOrderEntry) -> Result<(), BrokenInvariant> {
        let orders = &self.plants.work_orders;
        let mut issued: BTreeMap<AssetId, u128> = BTreeMap::new();
        for (&(component, number), &at) in &entry.lots {
            let lot: &IssuedLot = &orders.lots[at];
            let own = (lot.work_order, lot.component, lot.number) == (entry.order.id, component, number);
            ensure!(own, IssuedLot, at, "is indexed under the wrong order or lot number");
            ensure!(lot.quantity.0 > 0 && fits(lot.quantity), IssuedLot, at, "has an invalid quantity");
            let past = lot.since <= lot.issued && lot.issued <= self.sequence();
            ensure!(past, IssuedLot, at, "has a sequence in the future");
            *issued.entry(component).or_default() += u128::from(lot.quantity.0);
        }
        for line in entry.lines.iter().map(|&part| orders.line(part)) {
            let tracked = self.item(line.component).is_some_and(|item| item.lot_tracked);
            let expected = if tracked { u128::from(line.issued.0) } else { 0 };
            let sum = issued.remove(&line.component).unwrap_or(0);
            ensure!(sum == expected, WorkOrder, slot, "its lots of {} add up to {sum}", line.component);
        }
        ensure!(issued.is_empty(), WorkOrder, slot, "has issued lots of a component that it does not require");
        Ok(())
    }

    fn check_order_yields(&self, entry: &WorkOrderEntry) -> Result<(), BrokenInvariant> {
        for &part in &entry.yields {
            let OrderYield { asset, quantity, per } = *self.plants.work_orders.order_yield(part);
            ensure!(self.item(asset).is_some(), WorkOrderPart, part, "its by-product is not an item");
            let can_be = quantity.0 > 0 && fits(quantity) && per.0 > 0 && fits(per);
            ensure!(can_be, WorkOrderPart, part, "has an invalid by-product quantity");
        }
        Ok(())
    }
}

impl Plants {
    fn check_order_operations(&self, slot: Slot, entry: &WorkOrderEntry) -> Result<(), BrokenInvariant> {
        let order = &entry.order;
        let operations: Vec<&OperationProgress> =
            entry.operations.iter().map(|&part| self.work_orders.operation(part)).collect();
        let planned = order.state == WorkOrderState::Planned;
        let expected = if planned { 0 } else { self.boms[entry.bom].operations.len() };
        ensure!(operations.len() == expected, WorkOrder, slot, "has {} operations", operations.len());
        let mut reached = if order.over_issue == OverIssue::Warn { u64::MAX } else { order.quantity.0 };
        let mut spoilt = 0_u64;
        for operation in operations {
            let units = operation.good.0.checked_add(operation.scrap.0);
            let in_order = units.is_some_and(|units| units <= reached);
            ensure!(in_order, WorkOrder, slot, "more units passed an operation than reached it");
            // No overflow: spoilt units do not reach the next operation, so the sum cannot exceed the units that
            // reached the first operation.
            spoilt += operation.scrap.0;
            reached = operation.good.0;
        }
        ensure!(spoilt <= order.lost.0, WorkOrder, slot, "has more spoilt units than lost units");
        let units_past_operations = order.done() - spoilt;
        ensure!(
            units_past_operations <= reached,
            WorkOrder,
            slot,
            "has more units completed than passed its operations"
        );
        Ok(())
    }
}
