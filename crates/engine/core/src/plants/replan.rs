//! Replanning work orders and reversing completions.

use super::Plants;
use super::hooks::PlantsHooks;
use super::lots::{LOTS_MAX, LotPortion};
use super::records::{OperationProgress, OrderYield, Requirement, WorkOrder};
use super::release::OrderParts;
use super::work_orders::can_be_ordered;
use crate::base::{Context, LedgerOf};
use crate::command::{ByProduct, ReplanWorkOrder, UndoCompletion};
use crate::event::{CompletionUndone, EventBody, WorkOrderReplanned};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, OverIssue, Quantity, WorkOrderState};

/// The states in which an order can be changed.
const OPEN: [WorkOrderState; 4] =
    [WorkOrderState::Planned, WorkOrderState::Released, WorkOrderState::InProgress, WorkOrderState::Completed];

impl<P: PlantsHooks> LedgerOf<P> {
    /// Changes an order's quantity and dates. If the order is released, its requirements are recalculated as for a new
    /// order of the new quantity. Excess reservations are freed, and additional materials are reserved only when the
    /// order is released again.
    pub(crate) fn replan_work_order(
        &mut self,
        replan: &ReplanWorkOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.find_work_order(replan.work_order)?;
        let mut order = self.plants.workable(slot, &OPEN)?;
        if !can_be_ordered(replan.quantity) {
            return Err(Rejection::Overflow);
        }
        if replan.due < replan.start {
            return Err(Rejection::DatesReversed);
        }
        (order.quantity, order.start, order.due) = (replan.quantity, replan.start, replan.due);
        let mut planned = self.plants.requirements(&order)?;
        self.plants.deviate(order.id, &mut planned.lines)?;
        self.plants.check_planned_size(&order, &planned)?;
        if order.state == WorkOrderState::Planned {
            self.put_order(slot, order);
            let (lines, yields) = (Vec::new(), Vec::new());
            let replanned = WorkOrderReplanned { order, lines, yields };
            self.emit(EventBody::WorkOrderReplanned(Box::new(replanned)), cx);
            return Ok(());
        }
        let operations = self.plants.operations_of(slot);
        let begun = operations.first().map_or(0, |first| first.good.0 + first.scrap.0);
        let minimum = order.done().max(begun);
        if order.quantity.0 < minimum {
            let figures = [Figure::Requested(order.quantity.0.into()), Figure::Minimum(minimum.into())];
            return Err(self.explain_for(Rejection::QuantityBelowDone, order.location, order.product, figures, cx));
        }
        let lines = replanned_lines(&self.plants.lines_of(slot), &planned.lines);
        let is_over = lines.iter().any(|line| line.issued > line.required);
        if is_over && order.over_issue == OverIssue::Refuse {
            return Err(Rejection::OverIssue);
        }

        self.replace_parts(slot, &mut order, &lines, &planned.yields, cx);
        if order.state == WorkOrderState::Completed {
            order.state = WorkOrderState::InProgress;
        }
        self.finish(slot, &mut order, cx);
        let (lines, yields) = (self.plants.lines_of(slot), planned.yields);
        let replanned = WorkOrderReplanned { order, lines, yields };
        self.emit(EventBody::WorkOrderReplanned(Box::new(replanned)), cx);
        Ok(())
    }

    /// Replaces an order's lines and yields, and frees any reservations that the new lines do not keep.
    pub(super) fn replace_parts(
        &mut self,
        slot: Slot,
        order: &mut WorkOrder,
        lines: &[Requirement],
        yields: &[OrderYield],
        cx: &mut Context<'_>,
    ) {
        for old in self.plants.lines_of(slot) {
            let kept = lines.iter().find(|line| line.component == old.component).map_or(0, |line| line.reserved.0);
            if old.reserved.0 > kept {
                let balance = self.balance_of(order.location, old.component);
                self.post(balance, 0, -((old.reserved.0 - kept) as i64), cx);
            }
        }
        let operations = self.plants.operations_of(slot);
        let entry = &mut self.plants.work_orders.entries[slot];
        let parts: Vec<Slot> = entry.parts().collect();
        (entry.lines, entry.yields, entry.operations) = (Vec::new(), Vec::new(), Vec::new());
        for part in parts {
            self.plants.work_orders.remove_part(order.location, part);
            self.touch(Table::WorkOrderPart, part);
        }
        self.add_parts(slot, order, lines, yields, &operations);
    }

    /// Reverses a completion. The units and their by-products move back into production. Their materials remain issued,
    /// so completing the units again consumes nothing more.
    pub(crate) fn undo_completion(&mut self, undo: &UndoCompletion, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_work_order(undo.work_order)?;
        let mut order = self.plants.workable(slot, &[WorkOrderState::InProgress, WorkOrderState::Completed])?;
        let UndoCompletion { good, scrap, loss, .. } = *undo;
        let spoilt: u64 = self.plants.operations_of(slot).iter().map(|operation| operation.scrap.0).sum();
        if good > order.completed || scrap > order.scrapped || loss.0 > order.lost.0 - spoilt {
            return Err(Rejection::UndoneAboveDone);
        }
        // No overflow: each value is at most the corresponding total, and those totals together fit in 63 bits.
        let units = good.0 + scrap.0 + loss.0;
        if units == 0 {
            return Err(Rejection::Overflow);
        }
        let by_products = self.plants.yielded_by_last(slot, units)?;
        let lot = self.resolved_lot(undo.lot, cx)?;
        let yielded: Vec<_> = by_products.iter().map(|it| self.resolved_by_product(&order, it, cx)).collect();
        self.check_undo_stock(&order, &UndoCompletion { lot, ..*undo }, &by_products, &yielded, cx)?;
        if self.plants.origins.undone_lots(order.id).count() >= LOTS_MAX as usize {
            return Err(Rejection::LotsAboveMax);
        }

        order.completed.0 -= good.0;
        order.scrapped.0 -= scrap.0;
        order.lost.0 -= loss.0;
        order.state = WorkOrderState::InProgress;
        let (production, scrapped) = (self.plants.production_of(&order), self.plants.scrap_of(&order));
        // Lost units have no lot. Pass the lot number to the lot tracker only if a movement will use it, because an
        // unused number would wrongly apply to the next event.
        if good.0 + scrap.0 > 0 {
            self.plants.transit.name(order.product, lot);
        }
        self.post_goods(order.output, order.product, -(good.0 as i64), cx);
        self.post_goods(scrapped, order.product, -(scrap.0 as i64), cx);
        for (by_product, lots) in by_products.iter().zip(&yielded) {
            self.queue_recorded_lots(order.output, by_product.asset, lots);
            self.post_goods(order.output, by_product.asset, -(by_product.quantity.0 as i64), cx);
        }
        self.post_goods(production, order.product, (good.0 + scrap.0) as i64, cx);
        for by_product in &by_products {
            self.post_goods(production, by_product.asset, by_product.quantity.0 as i64, cx);
        }
        self.remember_undone_lots(&order);
        self.finish(slot, &mut order, cx);
        let undone = CompletionUndone { order, good, scrap, loss, lot, by_products };
        self.emit(EventBody::CompletionUndone(Box::new(undone)), cx);
        self.emit_resolution(cx);
        Ok(())
    }

    /// Rejects the reversal if the products or by-products are no longer available.
    fn check_undo_stock(
        &self,
        order: &WorkOrder,
        undo: &UndoCompletion,
        by_products: &[ByProduct],
        yielded: &[Vec<LotPortion>],
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let production = self.active_account(self.plants.production_of(order))?;
        self.active_account(order.output)?;
        self.check_allowed(production, order.product)?;
        self.check_lot(order.output, order.product, undo.lot, undo.good.0, cx)?;
        self.check_taken(order.output, order.product, undo.good.0, undo.lot, cx)?;
        if undo.scrap > Quantity(0) {
            let scrap = self.active_account(self.plants.scrap_of(order))?;
            self.check_supply(scrap, self.books.known_asset(order.product)?, undo.scrap.0 as i64, cx)?;
        }
        for (by_product, lots) in by_products.iter().zip(yielded) {
            self.check_allowed(production, by_product.asset)?;
            self.check_recorded_lots(order.output, by_product.asset, lots, true, cx)?;
            let blocked =
                lots.iter().filter(|it| self.plants.is_blocked(order.output, by_product.asset, Some(it.number)));
            let blocked: u64 = blocked.map(|it| it.quantity).sum();
            let same = if by_product.asset == order.product { undo.good.0 } else { 0 };
            let quantity = by_product.quantity.0.checked_add(same).ok_or(Rejection::Overflow)?;
            self.check_taken(order.output, by_product.asset, quantity - blocked, None, cx)?;
        }
        Ok(())
    }

    /// Rejects taking more than a location may spend. Blocked stock counts only if `lot` is a blocked lot.
    fn check_taken(
        &self,
        location: AccountId,
        asset: AssetId,
        quantity: u64,
        lot: Option<Code>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let amount = i64::try_from(quantity).map_err(|_| Rejection::Overflow)?;
        self.check_withdrawal(location, asset, amount, self.plants.is_blocked(location, asset, lot), cx)
    }
}

/// Merges an order's new requirements with its existing reservations and issues. A component that was issued but is no
/// longer required keeps its line, because it can still be returned.
fn replanned_lines(before: &[Requirement], planned: &[Requirement]) -> Vec<Requirement> {
    let with_progress = |required: Requirement| {
        let old = before.iter().find(|line| line.component == required.component);
        let mut line = old.map_or(required, |old| Requirement { required: required.required, ..*old });
        line.reserved = line.reserved.min(Quantity(line.outstanding()));
        line
    };
    let mut lines: Vec<Requirement> = planned.iter().copied().map(with_progress).collect();
    let is_new = |line: &&Requirement| planned.iter().all(|other| other.component != line.component);
    let issued = before.iter().filter(is_new).filter(|line| line.issued > Quantity(0));
    lines.extend(issued.map(|line| Requirement { required: Quantity(0), reserved: Quantity(0), ..*line }));
    lines
}

impl Plants {
    fn operations_of(&self, slot: Slot) -> Vec<OperationProgress> {
        let orders = &self.work_orders;
        orders.entries[slot].operations.iter().map(|&part| *orders.operation(part)).collect()
    }

    /// Rejects an order whose requirements or by-products exceed the maximum order quantity.
    fn check_planned_size(&self, order: &WorkOrder, parts: &OrderParts) -> Result<(), Rejection> {
        let yielded = parts.yields.iter().map(|of| of.of(order.quantity.0));
        let mut all = parts.lines.iter().map(|line| Some(line.required.0)).chain(yielded);
        let fit = all.all(|units| units.is_some_and(|units| can_be_ordered(Quantity(units.max(1)))));
        if fit { Ok(()) } else { Err(Rejection::Overflow) }
    }
}
