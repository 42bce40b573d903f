//! Models changes to work orders and undoing completions.

use counterfoil_core::Rejection;
use counterfoil_core::command::{ReplanWorkOrder, UndoCompletion};
use counterfoil_core::event::{CompletionUndone, EventBody, WorkOrderReplanned};
use counterfoil_core::production::records::{Requirement, WorkOrder};
use counterfoil_core::types::{OverIssue, Quantity, WorkOrderState};

use super::Model;
use super::planning::can_be_ordered;
use super::work_orders::{AT_WORK, OpenOrder};

const OPEN: [WorkOrderState; 4] = [WorkOrderState::Planned, AT_WORK[0], AT_WORK[1], WorkOrderState::Completed];

impl Model {
    /// Returns the requirements for the new quantity, keeping the order's reserved and issued quantities.
    fn replanned_requirements(&self, open: &OpenOrder, order: &WorkOrder) -> Option<Vec<Requirement>> {
        let (mut lines, _) = self.required(order)?;
        for (component, more) in &open.deviations {
            let line = super::master_data::line_of(&mut lines, *component);
            line.required = Quantity((line.required.0 as i64 + more).max(0) as u64);
        }
        for line in &mut lines {
            if let Some(old) = open.lines.iter().find(|old| old.component == line.component) {
                (line.issued, line.cost) = (old.issued, old.cost);
                line.reserved = old.reserved.min(Quantity(line.outstanding()));
            }
        }
        for old in open.lines.iter().filter(|old| old.issued.0 > 0) {
            if lines.iter().all(|line| line.component != old.component) {
                lines.push(Requirement { required: Quantity(0), reserved: Quantity(0), ..*old });
            }
        }
        Some(lines)
    }

    pub(super) fn check_replan(&self, replan: &ReplanWorkOrder, rejections: &mut Vec<Rejection>) {
        let Some(open) = self.workable(replan.work_order, &OPEN, rejections) else {
            return;
        };
        rejections.extend((!can_be_ordered(replan.quantity)).then_some(Rejection::Overflow));
        rejections.extend((replan.due < replan.start).then_some(Rejection::DatesReversed));
        let order = WorkOrder { quantity: replan.quantity, due: replan.due, ..open.order };
        let Some(lines) = self.replanned_requirements(open, &order).filter(|_| replan.quantity.0 > 0) else {
            return rejections.push(Rejection::UnknownBom);
        };
        let (by_bill, _) = self.required(&order).expect("the bill of materials exists");
        for (component, more) in &open.deviations {
            let planned: u64 = by_bill.iter().filter(|it| it.component == *component).map(|it| it.required.0).sum();
            rejections.extend((planned as i64 + more < 0).then_some(Rejection::QuantityBelowDone));
        }
        if order.state != WorkOrderState::Planned {
            let begun = open.operations.first().map_or(0, |(good, spoilt)| good + spoilt);
            let below = replan.quantity.0 < order.done().max(begun);
            rejections.extend(below.then_some(Rejection::QuantityBelowDone));
            let is_over = lines.iter().any(|line| line.issued > line.required) && order.over_issue == OverIssue::Refuse;
            rejections.extend(is_over.then_some(Rejection::OverIssue));
        }
    }

    pub(super) fn replan(&mut self, replan: &ReplanWorkOrder) -> Vec<EventBody> {
        let open = self.open(replan.work_order).expect("checked");
        let (quantity, start, due) = (replan.quantity, replan.start, replan.due);
        let mut order = WorkOrder { quantity, start, due, ..open.order };
        let (mut lines, mut yields) = (Vec::new(), Vec::new());
        if order.state != WorkOrderState::Planned {
            let before = open.lines.clone();
            let operations = open.operations.len();
            lines = self.replanned_requirements(open, &order).expect("checked");
            yields = self.required(&order).expect("checked").1;
            order.parts = (lines.len() + yields.len() + operations) as u32;
            order.state = match order.state {
                _ if order.done() >= quantity.0 => WorkOrderState::Completed,
                WorkOrderState::Completed => WorkOrderState::InProgress,
                state => state,
            };
            for old in before {
                let kept = lines.iter().find(|line| line.component == old.component).map_or(0, |line| line.reserved.0);
                self.change(order.location, old.component, 0, i128::from(kept) - i128::from(old.reserved.0));
            }
            for line in lines.iter_mut().filter(|_| order.state == WorkOrderState::Completed) {
                self.change(order.location, line.component, 0, -i128::from(std::mem::take(&mut line.reserved.0)));
            }
        }
        let open = self.open_mut(order.id);
        open.order = order;
        (open.lines, open.yields) = (lines.clone(), yields.clone());
        vec![EventBody::WorkOrderReplanned(Box::new(WorkOrderReplanned { order, lines, yields }))]
    }

    pub(super) fn check_undo(&self, undo: &UndoCompletion, rejections: &mut Vec<Rejection>) {
        let Some(open) = self.workable(undo.work_order, &[AT_WORK[1], WorkOrderState::Completed], rejections) else {
            return;
        };
        let (order, units) = (&open.order, undo.good.0 + undo.scrap.0 + undo.loss.0);
        let spoilt: u64 = open.operations.iter().map(|(_, spoilt)| spoilt).sum();
        let above = undo.good > order.completed || undo.scrap > order.scrapped || undo.loss.0 > order.lost.0 - spoilt;
        if above || units == 0 {
            return rejections.extend(
                [above.then_some(Rejection::UndoneAboveDone), Some(Rejection::Overflow)].into_iter().flatten(),
            );
        }
        let (works, dump) =
            (self.works_of(order.plant), self.plant(order.plant).expect("plants are never removed").scrap);
        self.check_active(works, rejections);
        self.check_active(order.output, rejections);
        self.check_allowed(works, order.product, rejections);
        self.check_lot(order.output, order.product, undo.lot, undo.good.0.into(), rejections);
        let is_blocked_lot = undo.lot.is_some_and(|number| self.is_blocked_lot(order.product, number));
        self.check_given(order.output, order.product, undo.good.0.into(), is_blocked_lot, rejections);
        if undo.scrap.0 > 0 {
            self.check_active(dump, rejections);
        }
        for by_product in self.yielded_after(open, order.done() - units, units) {
            self.check_allowed(works, by_product.asset, rejections);
            let same = if by_product.asset == order.product { undo.good.0 } else { 0 };
            let lots = self.yielded_lots(order.output, order.product, &by_product);
            self.check_received(&lots, true, rejections);
            let blocked: i128 =
                lots.iter().filter(|it| self.is_blocked_lot(it.asset, it.number)).map(|it| it.quantity).sum();
            self.check_spend(
                order.output,
                by_product.asset,
                i128::from(by_product.quantity.0 + same) - blocked,
                rejections,
            );
        }
    }

    pub(super) fn undo(&mut self, undo: &UndoCompletion) -> EventBody {
        let UndoCompletion { work_order, good, scrap, loss, lot } = *undo;
        let open = self.open(work_order).expect("checked");
        let units = good.0 + scrap.0 + loss.0;
        let by_products = self.yielded_after(open, open.order.done() - units, units);
        let WorkOrder { plant, product, output, .. } = open.order;
        let (works, dump) = (self.works_of(plant), self.plant(plant).expect("plants are never removed").scrap);
        self.name_lot(product, lot);
        self.change(output, product, -i128::from(good.0), 0);
        self.change(dump, product, -i128::from(scrap.0), 0);
        for by_product in &by_products {
            self.give_back(self.yielded_lots(output, product, by_product));
            self.change(output, by_product.asset, -i128::from(by_product.quantity.0), 0);
        }
        self.change(works, product, (good.0 + scrap.0).into(), 0);
        for by_product in &by_products {
            self.change(works, by_product.asset, by_product.quantity.0.into(), 0);
        }
        let order = &mut self.open_mut(work_order).order;
        order.completed.0 -= good.0;
        order.scrapped.0 -= scrap.0;
        order.lost.0 -= loss.0;
        order.state = WorkOrderState::InProgress;
        let order = self.finish(work_order);
        EventBody::CompletionUndone(Box::new(CompletionUndone { order, good, scrap, loss, lot, by_products }))
    }
}
