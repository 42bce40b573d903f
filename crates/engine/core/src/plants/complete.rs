//! Operation reports and work order completion.
//!
//! Each unit of a work order is eventually completed, scrapped or lost. When nothing is left to make, the order is
//! completed and its remaining reservations are freed.
//!
//! Overproduction consumes more material than the order requires. An order that allows over-issue may therefore also
//! overproduce, either in one command or after it is completed.
//!
//! Every unit yields its by-products, whether it is completed, scrapped or lost, just as every unit consumes materials
//! in a backflush: machining produces swarf even if it spoils the unit. Systems that model by-products as components
//! with a negative quantity, such as SAP, also post by-products for both good and scrapped units. An order's total
//! by-products therefore do not depend on whether a unit was spoilt at an operation, scrapped or lost, or on which
//! command reported it.

use super::Plants;
use super::hooks::PlantsHooks;
use super::materials::{Issue, sum_of_costs};
use super::records::{Requirement, WorkOrder};
use super::release::sum_of;
use super::work_orders::ACTIVE_STATES;
use crate::base::{Context, LedgerOf};
use crate::command::{ByProduct, CompleteWorkOrder, CreateWorkOrder, MissingIssues, ReportOperation};
use crate::event::{EventBody, OperationReported, WorkOrderCompleted};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, OverIssue, Quantity, WorkOrderState};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Reports progress on an operation. An operation cannot report more units than have passed the previous operation.
    /// Spoilt units always yield their by-products. They also consume their materials if the order backflushes (issues
    /// materials automatically).
    pub(crate) fn report_operation(&mut self, report: &ReportOperation, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_work_order(report.work_order)?;
        let mut order = self.reportable_order(slot)?;
        let orders = &self.plants.work_orders;
        let operations = &orders.entries[slot].operations;
        let index = report.operation as usize;
        let &part = operations.get(index).ok_or(Rejection::UnknownOperation)?;
        let units = report.good.0.checked_add(report.scrap.0).filter(|&units| units > 0).ok_or(Rejection::Overflow)?;
        let reported = orders.operation(part);
        let reached = match index.checked_sub(1) {
            Some(before) => orders.operation(operations[before]).good.0,
            None => self.units_max(&order),
        };
        if units > reached - reported.good.0 - reported.scrap.0 {
            return Err(Rejection::OperationOutOfOrder);
        }
        self.plants.values.check_room_for_output(order.id)?;
        let mut lines = self.plants.lines_of(slot);
        let spoilt = order.done() + report.scrap.0;
        let issues = if order.backflush { self.backflush(&order, &lines, spoilt, cx)? } else { Vec::new() };
        let by_products = self.plants.yield_of(slot, report.scrap.0)?;
        self.check_by_products(&order, Quantity(0), 0, &by_products, &issues, cx)?;
        let provenance = self.provenance_of_output(slot, by_products.iter().map(|it| it.asset))?;
        order.cost = sum_of_costs(order.cost, &issues)?;

        let operation = self.plants.work_orders.operation_mut(part);
        operation.good.0 += report.good.0;
        operation.scrap.0 += report.scrap.0;
        self.touch(Table::WorkOrderPart, part);
        order.lost.0 += report.scrap.0;
        order.state = WorkOrderState::InProgress;
        self.debit_materials(&order, &mut lines, &issues, cx);
        self.with_provenance(provenance, |ledger| ledger.debit_by_products(&order, &by_products, cx));
        self.credit_materials(&order, &issues, cx);
        self.credit_by_products(&order, &by_products, cx);
        self.put_lines(slot, &lines);
        self.finish(slot, &mut order, cx);
        let ReportOperation { operation, good, scrap, .. } = *report;
        let materials = issues.into_iter().map(|issue| issue.moved).collect();
        let reported = OperationReported { order, operation, good, scrap, materials, by_products };
        self.emit(EventBody::OperationReported(Box::new(reported)), cx);
        Ok(())
    }

    /// Moves products and their by-products from production into stock. If the order backflushes, the same event moves
    /// the consumed materials from stock into production.
    pub(crate) fn complete_work_order(
        &mut self,
        complete: &CompleteWorkOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.find_work_order(complete.work_order)?;
        let mut order = self.reportable_order(slot)?;
        let units = self.check_units(slot, &order, complete, cx)?;
        let mut lines = self.plants.lines_of(slot);
        let done = order.done() + units;
        let issues = match complete.missing_issues {
            _ if order.backflush => self.backflush(&order, &lines, done, cx)?,
            Some(MissingIssues::Issue) => self.backflush(&order, &lines, done, cx)?,
            Some(MissingIssues::Refuse) => self.check_issued(&order, &lines, done, cx).map(|()| Vec::new())?,
            Some(MissingIssues::Skip) | None => Vec::new(),
        };
        let by_products = self.plants.yield_of(slot, units)?;
        let made = self.check_made(&order, complete, cx)?;
        self.check_by_products(&order, complete.good, made, &by_products, &issues, cx)?;
        let stocked = (complete.good > Quantity(0)).then_some(order.product).into_iter();
        let provenance = self.provenance_of_output(slot, stocked.chain(by_products.iter().map(|it| it.asset)))?;
        order.cost = sum_of_costs(order.cost, &issues)?;

        order.completed.0 += complete.good.0;
        order.scrapped.0 += complete.scrap.0;
        order.lost.0 += complete.loss.0;
        order.state = WorkOrderState::InProgress;
        self.debit_materials(&order, &mut lines, &issues, cx);
        self.with_provenance(provenance, |ledger| {
            ledger.debit_made(&order, complete, cx);
            ledger.debit_by_products(&order, &by_products, cx);
        });
        self.credit_materials(&order, &issues, cx);
        self.credit_made(&order, complete, cx);
        self.credit_by_products(&order, &by_products, cx);
        self.put_lines(slot, &lines);
        self.forget_consumed_lots(&order, &lines);
        self.finish(slot, &mut order, cx);
        let CompleteWorkOrder { good, scrap, loss, lot, .. } = *complete;
        let materials = issues.into_iter().map(|issue| issue.moved).collect();
        let completed = WorkOrderCompleted { order, good, scrap, loss, lot, materials, by_products };
        self.emit(EventBody::WorkOrderCompleted(Box::new(completed)), cx);
        Ok(())
    }

    /// Returns the order if its state allows work to be reported.
    pub(super) fn reportable_order(&self, slot: Slot) -> Result<WorkOrder, Rejection> {
        let may_overproduce = self.allows_overproduction(&self.plants.work_orders.entries[slot].order);
        let states = [ACTIVE_STATES[0], ACTIVE_STATES[1], WorkOrderState::Completed];
        self.plants.workable(slot, if may_overproduce { &states } else { &ACTIVE_STATES })
    }

    fn allows_overproduction(&self, order: &WorkOrder) -> bool {
        order.over_issue == OverIssue::Warn && self.has(Rule::OverProduction)
    }

    /// Returns the maximum number of units that the order may make.
    fn units_max(&self, order: &WorkOrder) -> u64 {
        if self.allows_overproduction(order) { CreateWorkOrder::QUANTITY_MAX.0 } else { order.quantity.0 }
    }

    /// Returns the number of units that the command reports as good, scrapped or lost. The number must be positive. It
    /// must not exceed the units that the order may still make, or the units that have passed the last operation and
    /// have not been reported as good, scrapped or lost yet.
    fn check_units(
        &self,
        slot: Slot,
        order: &WorkOrder,
        complete: &CompleteWorkOrder,
        cx: &Context<'_>,
    ) -> Result<u64, Rejection> {
        let CompleteWorkOrder { good, scrap, loss, .. } = *complete;
        let units = good.0.checked_add(scrap.0).and_then(|sum| sum.checked_add(loss.0));
        let units = units.filter(|&units| units > 0).ok_or(Rejection::Overflow)?;
        let maximum = self.units_max(order) - order.done();
        if units > maximum {
            let figures = [Figure::Requested(units.into()), Figure::Maximum(maximum.into())];
            return Err(self.explain_for(Rejection::QuantityAboveOrder, order.location, order.product, figures, cx));
        }
        let orders = &self.plants.work_orders;
        let operations = &orders.entries[slot].operations;
        if operations
            .last()
            .is_some_and(|&last| units > orders.operation(last).good.0 - self.plants.units_past_operations(slot))
        {
            return Err(Rejection::OperationOutOfOrder);
        }
        Ok(units)
    }

    /// Rejects finishing `done` units if their share of a component, rounded down, has not been issued.
    fn check_issued(
        &self,
        order: &WorkOrder,
        lines: &[Requirement],
        done: u64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        for line in lines {
            let used = i128::from(line.required.0) * i128::from(done) / i128::from(order.quantity.0);
            if used > line.issued.0.into() {
                let figures = [Figure::Required(used), Figure::Available(line.issued.0.into())];
                return Err(self.explain_for(
                    Rejection::MaterialsNotIssued,
                    order.location,
                    line.component,
                    figures,
                    cx,
                ));
            }
        }
        Ok(())
    }

    /// Returns the material issues for a backflush. For each component, the issue brings the total issued quantity up
    /// to the share of the requirement that `done` units of the order consume.
    fn backflush(
        &self,
        order: &WorkOrder,
        lines: &[Requirement],
        done: u64,
        cx: &Context<'_>,
    ) -> Result<Vec<Issue>, Rejection> {
        let mut issues = Vec::new();
        for (index, line) in lines.iter().enumerate() {
            let share = u128::from(line.required.0) * u128::from(done);
            let due = share.div_ceil(u128::from(order.quantity.0));
            let due = u64::try_from(due).map_err(|_| Rejection::Overflow)?;
            if due > line.issued.0 {
                issues.push(self.check_issue(order, line, index, due - line.issued.0, None, cx)?);
            }
        }
        self.check_lot_count(order, &issues)?;
        Ok(issues)
    }

    /// Validates the product's postings and returns the number of units made.
    fn check_made(&self, order: &WorkOrder, complete: &CompleteWorkOrder, cx: &Context<'_>) -> Result<u64, Rejection> {
        let production = self.active_account(self.plants.production_of(order))?;
        let output = self.active_account(order.output)?;
        let scrap = self.active_account(self.plants.scrap_of(order))?;
        self.check_allowed(output, order.product)?;
        if complete.scrap > Quantity(0) {
            self.check_allowed(scrap, order.product)?;
        }
        self.plants.check_tracked(order.product, complete.lot)?;
        self.plants.values.check_room_for_output(order.id)?;
        let made = complete.good.0 + complete.scrap.0;
        self.check_supply(production, self.books.known_asset(order.product)?, made as i64, cx)?;
        self.check_position(order.output, order.product, complete.good.0.into(), cx)?;
        Ok(made)
    }

    /// Validates the by-products' postings. `made` is the quantity of the product that the same event makes, and
    /// `good` is the part of it that is not scrap.
    fn check_by_products(
        &self,
        order: &WorkOrder,
        good: Quantity,
        made: u64,
        by_products: &[ByProduct],
        issues: &[Issue],
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if by_products.is_empty() {
            return Ok(());
        }
        let production = self.active_account(self.plants.production_of(order))?;
        let output = self.active_account(order.output)?;
        for by_product in by_products {
            self.check_allowed(output, by_product.asset)?;
            // One event can increase an asset's debt (the total of its negative available balances) twice: if the
            // by-product is also one of the materials, or if a phantom yields the order's product as a by-product.
            // Check the sum of these amounts.
            let consumed = issues.iter().find(|issue| issue.moved.component == by_product.asset);
            let consumed = consumed.map_or(0, |issue| issue.moved.quantity.0);
            let made = if by_product.asset == order.product { made } else { 0 };
            let amount = by_product.quantity.0.checked_add(consumed).and_then(|sum| sum.checked_add(made));
            let amount = amount.and_then(|sum| i64::try_from(sum).ok());
            let asset = self.books.known_asset(by_product.asset)?;
            self.check_supply(production, asset, amount.ok_or(Rejection::Overflow)?, cx)?;
            let good = if by_product.asset == order.product { good.0 } else { 0 };
            self.check_position(
                order.output,
                by_product.asset,
                i128::from(by_product.quantity.0) + i128::from(good),
                cx,
            )?;
        }
        Ok(())
    }

    fn debit_made(&mut self, order: &WorkOrder, complete: &CompleteWorkOrder, cx: &mut Context<'_>) {
        let production = self.plants.production_of(order);
        let made = complete.good.0 + complete.scrap.0;
        if made > 0 {
            self.plants.transit.name(order.product, complete.lot);
            self.post_goods(production, order.product, -(made as i64), cx);
        }
    }

    fn credit_made(&mut self, order: &WorkOrder, complete: &CompleteWorkOrder, cx: &mut Context<'_>) {
        let scrap = self.plants.scrap_of(order);
        self.post_goods(order.output, order.product, complete.good.0 as i64, cx);
        self.post_goods(scrap, order.product, complete.scrap.0 as i64, cx);
    }

    fn debit_by_products(&mut self, order: &WorkOrder, by_products: &[ByProduct], cx: &mut Context<'_>) {
        let production = self.plants.production_of(order);
        for by_product in by_products {
            self.post_goods(production, by_product.asset, -(by_product.quantity.0 as i64), cx);
        }
    }

    fn credit_by_products(&mut self, order: &WorkOrder, by_products: &[ByProduct], cx: &mut Context<'_>) {
        for by_product in by_products {
            self.post_goods(order.output, by_product.asset, by_product.quantity.0 as i64, cx);
        }
    }

    pub(super) fn post_goods(&mut self, account: AccountId, asset: AssetId, amount: i64, cx: &mut Context<'_>) {
        if amount != 0 {
            let balance = self.balance_of(account, asset);
            self.post(balance, amount, 0, cx);
        }
    }

    /// Stores the order. If nothing is left to make, marks it completed and frees its reservations.
    pub(super) fn finish(&mut self, slot: Slot, order: &mut WorkOrder, cx: &mut Context<'_>) {
        if order.left() == 0 {
            order.state = WorkOrderState::Completed;
            self.release_materials(slot, cx);
        }
        self.put_order(slot, *order);
    }
}

impl Plants {
    /// Returns the number of units that passed all operations and were then completed, scrapped or lost.
    fn units_past_operations(&self, slot: Slot) -> u64 {
        let orders = &self.work_orders;
        let entry = &orders.entries[slot];
        let spoilt: u64 = entry.operations.iter().map(|&part| orders.operation(part).scrap.0).sum();
        entry.order.done() - spoilt
    }

    /// Returns the by-products of the next `units` units, one entry per asset. Rounding applies to the cumulative
    /// yield.
    fn yield_of(&self, slot: Slot, units: u64) -> Result<Vec<ByProduct>, Rejection> {
        self.yield_after(slot, self.work_orders.entries[slot].order.done(), units)
    }

    /// Returns the by-products that the most recent `units` units yielded.
    pub(super) fn yielded_by_last(&self, slot: Slot, units: u64) -> Result<Vec<ByProduct>, Rejection> {
        self.yield_after(slot, self.work_orders.entries[slot].order.done() - units, units)
    }

    /// Returns the by-products of the `units` units that follow the first `before` units.
    fn yield_after(&self, slot: Slot, before: u64, units: u64) -> Result<Vec<ByProduct>, Rejection> {
        let orders = &self.work_orders;
        let mut yielded: Vec<ByProduct> = Vec::new();
        for order_yield in orders.entries[slot].yields.iter().map(|&part| orders.order_yield(part)) {
            let by = |units: u64| order_yield.of(units).ok_or(Rejection::Overflow);
            let quantity = by(before + units)? - by(before)?;
            match yielded.iter_mut().find(|existing| existing.asset == order_yield.asset) {
                _ if quantity == 0 => {}
                Some(existing) => existing.quantity = Quantity(sum_of(existing.quantity.0, quantity)?),
                None => yielded.push(ByProduct { asset: order_yield.asset, quantity: Quantity(quantity) }),
            }
        }
        Ok(yielded)
    }

    pub(super) fn scrap_of(&self, order: &WorkOrder) -> AccountId {
        let plant = self.entries.find(order.plant).expect("plants are never deleted");
        plant.plant.scrap
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CreateWorkOrder, DefineBom, SetWorkOrder};
    use crate::shop::{AXLE, BENCH, CART, DUST, GLUE, SHELF, Shop, WHEEL, WORKS, YARD, bom, cart, code, line};
    use crate::types::{BomVersion, Day, WorkOrderChange, WorkOrderId};

    fn complete(work_order: WorkOrderId, good: u64, scrap: u64, loss: u64) -> Body {
        let (good, scrap, loss) = (Quantity(good), Quantity(scrap), Quantity(loss));
        Body::CompleteWorkOrder(CompleteWorkOrder { work_order, good, scrap, loss, lot: None, missing_issues: None })
    }

    fn report(work_order: WorkOrderId, operation: u32, good: u64, scrap: u64) -> Body {
        let (good, scrap) = (Quantity(good), Quantity(scrap));
        Body::ReportOperation(ReportOperation { work_order, operation, good, scrap })
    }

    fn state(shop: &Shop, id: WorkOrderId) -> WorkOrderState {
        shop.ledger.work_order(id).expect("the work order is open").order.state
    }

    #[test]
    fn backflush_is_proportional_and_last_unit_consumes_the_remainder() {
        let mut shop = Shop::stocked();
        let id = shop.release(CreateWorkOrder { backflush: true, output: YARD, ..cart(3) });
        shop.accept(complete(id, 1, 0, 0));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(SHELF, GLUE)), ((16, 8), (7, 2)));
        shop.accept(complete(id, 1, 1, 0));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(SHELF, GLUE)), ((8, 0), (5, 0)));
        assert_eq!((shop.balance(YARD, CART), shop.balance(WORKS, CART)), ((2, 0), (-2, 0)), "one cart was scrapped");
        assert_eq!(state(&shop, id), WorkOrderState::Completed);
        assert_eq!(shop.expect_rejection(complete(id, 1, 0, 0)), Rejection::WorkOrderInOtherState);
        shop.accept(Body::SetWorkOrder(SetWorkOrder {
            work_order: id,
            change: WorkOrderChange::Close,
            unused_materials: None,
        }));
    }

    #[test]
    fn completion_without_backflush_frees_unissued_materials() {
        let mut shop = Shop::stocked();
        let id = shop.release(cart(2));
        shop.accept(complete(id, 1, 0, 0));
        assert_eq!(shop.balance(SHELF, WHEEL), (20, 8), "nothing was issued");
        shop.accept(complete(id, 0, 0, 1));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(SHELF, CART)), ((20, 0), (1, 0)));
    }

    fn worked(shop: &mut Shop, quantity: u64) -> WorkOrderId {
        let operations = vec![crate::shop::operation(BENCH); 2];
        let by_products = vec![ByProduct { asset: DUST, quantity: Quantity(3) }];
        let lines = vec![line(WHEEL, 1)];
        let (version, from) = (BomVersion(5), Day(5));
        let new = DefineBom { version, from, output: Quantity(2), by_products, operations, ..bom(CART, lines) };
        shop.accept(Body::DefineBom(Box::new(new)));
        shop.release(CreateWorkOrder { version: Some(version), ..cart(quantity) })
    }

    #[test]
    fn operations_are_reported_in_order_and_products_come_after_the_last() {
        let mut shop = Shop::stocked();
        let id = worked(&mut shop, 10);
        for (body, reason) in [
            (report(id, 1, 1, 0), Rejection::OperationOutOfOrder),
            (report(id, 2, 1, 0), Rejection::UnknownOperation),
            (report(id, 0, 0, 0), Rejection::Overflow),
            (report(id, 0, 10, 1), Rejection::OperationOutOfOrder),
            (complete(id, 1, 0, 0), Rejection::OperationOutOfOrder),
        ] {
            assert_eq!(shop.expect_rejection(body), reason);
        }
        shop.accept(report(id, 0, 8, 2));
        shop.accept(report(id, 1, 5, 1));
        assert_eq!(shop.expect_rejection(complete(id, 6, 0, 0)), Rejection::OperationOutOfOrder);
        shop.accept(complete(id, 4, 1, 0));
        shop.accept(report(id, 1, 2, 0));
        assert_eq!(shop.expect_rejection(complete(id, 3, 0, 0)), Rejection::QuantityAboveOrder);
        shop.accept(complete(id, 1, 0, 1));
        assert_eq!(state(&shop, id), WorkOrderState::Completed);
        let order = shop.ledger.work_order(id).expect("the work order is open").order;
        assert_eq!((order.completed.0, order.scrapped.0, order.lost.0), (5, 1, 4));
    }

    #[test]
    fn fully_spoilt_order_is_completed() {
        let mut shop = Shop::stocked();
        let id = worked(&mut shop, 3);
        shop.accept(report(id, 0, 0, 3));
        assert_eq!((state(&shop, id), shop.balance(SHELF, WHEEL).1), (WorkOrderState::Completed, 0));
    }

    #[test]
    fn by_products_are_rounded_cumulatively() {
        let mut shop = Shop::stocked();
        let id = worked(&mut shop, 3);
        shop.accept(report(id, 0, 3, 0));
        shop.accept(report(id, 1, 3, 0));
        let dust: Vec<i64> = (0..3)
            .map(|_| {
                shop.accept(complete(id, 1, 0, 0));
                shop.balance(SHELF, DUST).0
            })
            .collect();
        assert_eq!(dust, [1, 3, 4], "each unit yields 1.5");
    }

    #[test]
    fn units_yield_by_products_regardless_of_outcome() {
        let dust = |shop: &Shop| shop.balance(SHELF, DUST).0;
        let mut shop = Shop::stocked();
        // Every two units yield three units of dust.
        let id = worked(&mut shop, 4);
        shop.accept(report(id, 0, 3, 1));
        assert_eq!(dust(&shop), 1, "spoilt at the first operation");
        shop.accept(report(id, 1, 3, 0));
        shop.accept(complete(id, 0, 1, 0));
        assert_eq!(dust(&shop), 3, "scrapped");
        shop.accept(complete(id, 0, 0, 1));
        assert_eq!(dust(&shop), 4, "lost");
        shop.accept(complete(id, 1, 0, 0));
        assert_eq!((dust(&shop), state(&shop, id)), (6, WorkOrderState::Completed));
    }

    #[test]
    fn completion_uses_the_specified_lot() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineBom(Box::new(bom(GLUE, vec![line(AXLE, 1)]))));
        let id = shop.release(CreateWorkOrder { product: GLUE, ..cart(2) });
        let (good, scrap, loss) = (Quantity(1), Quantity(1), Quantity(0));
        let named =
            CompleteWorkOrder { work_order: id, good, scrap, loss, lot: Some(code("G-7")), missing_issues: None };
        shop.accept(Body::CompleteWorkOrder(named.clone()));
        let last = shop.ledger.lots(SHELF, GLUE).last().map(|lot| (lot.number, lot.quantity.0));
        assert_eq!(last, Some((code("G-7"), 1)));
        let untracked = shop.release(cart(1));
        let refused = CompleteWorkOrder { work_order: untracked, scrap: Quantity(0), ..named };
        assert_eq!(shop.expect_rejection(Body::CompleteWorkOrder(refused)), Rejection::NotLotTracked);
    }

    #[test]
    fn over_issue_allows_overproduction() {
        let complete = |work_order, good| complete(work_order, good, 0, 0);
        let mut shop = Shop::stocked();
        shop.raise();
        let strict = shop.release(CreateWorkOrder { backflush: true, ..cart(1) });
        assert_eq!(shop.expect_rejection(complete(strict, 2)), Rejection::QuantityAboveOrder);
        shop.accept(complete(strict, 1));
        assert_eq!(shop.expect_rejection(complete(strict, 1)), Rejection::WorkOrderInOtherState);
        let id = shop.release(CreateWorkOrder { backflush: true, over_issue: OverIssue::Warn, ..cart(2) });
        shop.accept(complete(id, 3));
        assert_eq!((shop.balance(SHELF, CART), shop.balance(SHELF, WHEEL)), ((4, 0), (4, 0)));
        shop.accept(complete(id, 1));
        let order = shop.ledger.work_order(id).map(|view| *view.order).expect("the work order is not closed");
        assert_eq!((order.state, order.completed.0, order.left()), (WorkOrderState::Completed, 4, 0));
        assert_eq!(
            shop.expect_rejection(complete(id, 1)),
            Rejection::InsufficientAvailable,
            "there are no more wheels"
        );
        assert_eq!(shop.expect_rejection(complete(id, u64::MAX)), Rejection::QuantityAboveOrder);
    }
}
