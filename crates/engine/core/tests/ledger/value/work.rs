//! The oracle's rules for work orders.
//!
//! The oracle follows the units of each material and operation through the order. After a return, a reversal or a change
//! of plan, it no longer predicts how much the finished units take. It still predicts what enters the order, and the
//! fold checks that everything leaves it.

use std::collections::BTreeMap;

use counterfoil_core::command::ByProduct;
use counterfoil_core::event::{EventBody, MaterialMoved, OperationReported, Valuation, WorkOrderCompleted};
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::StockCause::{Consumed, Made, Opened, Scrapped, Work};
use counterfoil_core::types::ValueStage::{InProgress, Stock};
use counterfoil_core::types::{AssetId, StockCause, WorkOrderState};
use counterfoil_testkit::fold::Fold;

use super::oracle::{Key, Oracle, rounded, take};

/// The cases that the histories must contain.
pub const CASES: &[&str] = &[
    "reported work",
    "partial completion after a manual issue",
    "partial completion by backflush",
    "partial completion with work",
    "last completion",
    "failed units",
    "spoilt at an operation",
    "material returned",
    "material returned from a completed order",
    "material issued to a completed order",
    "completion undone at its cost",
    "ended with work in progress",
    "order opened",
];

/// The costs of a work order.
#[derive(Default)]
pub struct OrderCost {
    /// The material that was issued and not returned.
    issued: BTreeMap<AssetId, Valuation>,
    /// The issued material that no finished unit has used yet. Quantities are stored multiplied by the order's
    /// quantity, so that one unit's share is a whole number.
    materials: BTreeMap<AssetId, Valuation>,
    /// The unfinished units that have passed through each operation.
    operations: BTreeMap<u32, Valuation>,
    /// The good units of each completion.
    made: Vec<Valuation>,
    pub is_irregular: bool,
}

impl OrderCost {
    fn take_all(&mut self) -> i128 {
        self.materials.values_mut().chain(self.operations.values_mut()).map(|it| std::mem::take(it).value).sum()
    }
}

fn product(order: &WorkOrder) -> Key {
    (order.plant, order.product)
}

impl Oracle {
    fn cost(&mut self, order: &WorkOrder) -> &mut OrderCost {
        self.orders.entry(order.id).or_default()
    }

    /// Predicts the initial work in progress of the open orders when the feature level is raised.
    pub(super) fn open_orders(&mut self, fold: &Fold) {
        for open in fold.production.orders.values() {
            let (order, mut most) = (&open.order, 0);
            for line in &open.lines {
                let value = rounded(line.cost, 1, WorkOrder::COST_UNIT);
                self.cost(order).issued.insert(line.component, Valuation { quantity: line.issued.0.into(), value });
                most += value;
            }
            let opened = fold.values.in_progress.get(&order.id).copied().unwrap_or(0);
            assert!(opened <= most && (order.done() > 0 || opened == most), "{opened} for {open:?}");
            self.coverage.see_if(opened > 0, "order opened");
            self.expect(product(order), InProgress, Opened, Some(opened));
            self.cost(order).is_irregular = true;
        }
    }

    pub(super) fn work(&mut self, body: &EventBody, fold: &Fold) {
        let order = match body {
            EventBody::MaterialsIssued(it) => {
                let is_late = it.order.state == WorkOrderState::Completed;
                self.coverage.see_if(is_late, "material issued to a completed order");
                self.cost(&it.order).is_irregular |= it.order.backflush || it.order.done() > 0;
                self.issue(&it.order, &it.materials, fold);
                &it.order
            }
            EventBody::MaterialsReturned(it) => {
                self.return_material(&it.order, &it.material);
                &it.order
            }
            EventBody::OperationReported(it) => {
                self.report(it, fold);
                &it.order
            }
            EventBody::WorkOrderCompleted(it) => {
                self.complete(it, fold);
                &it.order
            }
            EventBody::CompletionUndone(it) => {
                self.undo(&it.order, it.good.0.into(), &it.by_products);
                &it.order
            }
            EventBody::WorkOrderReplanned(it) => {
                self.cost(&it.order).is_irregular = true;
                &it.order
            }
            EventBody::WorkOrderChanged(it) => {
                let cost = self.cost(&it.order);
                let all = cost.take_all();
                let rest = (!cost.is_irregular).then_some(all);
                self.coverage.see_if(rest > Some(0), "ended with work in progress");
                return self.expect(product(&it.order), InProgress, Scrapped, rest.map(|rest| -rest));
            }
            _ => return,
        };
        // Cost that remains in a completed order goes to its finished units.
        let cost = self.cost(order);
        if order.state == WorkOrderState::Completed && (cost.take_all() > 0 || cost.is_irregular) {
            self.allow_any_output(order);
            self.allow_correction(product(order));
        }
    }

    fn allow_any_output(&mut self, order: &WorkOrder) {
        self.cost(order).is_irregular = true;
        for (stage, cause) in [(Stock, Made), (InProgress, Made), (InProgress, Scrapped)] {
            self.expect(product(order), stage, cause, None);
        }
    }

    fn add_to_order(&mut self, order: &WorkOrder, cause: StockCause, value: i128) {
        self.expect(product(order), InProgress, cause, Some(value));
    }

    fn issue(&mut self, order: &WorkOrder, materials: &[MaterialMoved], fold: &Fold) {
        for it in materials {
            let goods =
                -self.change_at_average(fold, (order.plant, it.component), Consumed, -i128::from(it.quantity.0));
            self.add_to_order(order, Consumed, goods.value);
            let cost = self.cost(order);
            *cost.issued.entry(it.component).or_default() += goods;
            let quantity = goods.quantity * i128::from(order.quantity.0);
            *cost.materials.entry(it.component).or_default() += Valuation { quantity, ..goods };
        }
    }

    fn return_material(&mut self, order: &WorkOrder, it: &MaterialMoved) {
        let is_late = order.state == WorkOrderState::Completed;
        self.coverage.see(if is_late { "material returned from a completed order" } else { "material returned" });
        let goods = take(self.cost(order).issued.get_mut(&it.component).unwrap(), it.quantity.0.into());
        self.recall_cost(it.component, goods.quantity);
        self.change((order.plant, it.component), Consumed, goods);
        self.add_to_order(order, Consumed, -goods.value);
        self.cost(order).is_irregular = true;
        if order.done() > 0 {
            self.allow_any_output(order);
            self.allow_correction(product(order));
        }
    }

    fn report(&mut self, it: &OperationReported, fold: &Fold) {
        let (order, units) = (&it.order, it.good.0 + it.scrap.0);
        let bom = &fold.production.boms[&(order.product, order.version)];
        let step = bom.operations[it.operation as usize];
        let (good, scrap) = fold.production.orders[&order.id].operations[it.operation as usize];
        let [before, after] = [good + scrap - units, good + scrap].map(|units| {
            let setup = if units > 0 { step.setup_seconds.into() } else { 0 };
            let seconds = setup + (u64::from(step.run_seconds) * units).div_ceil(bom.output.0);
            rounded(step.hourly_cost.0.into(), seconds.into(), 3_600)
        });
        self.coverage.see("reported work");
        self.add_to_order(order, Work, after - before);
        *self.cost(order).operations.entry(it.operation).or_default() +=
            Valuation { quantity: units.into(), value: after - before };
        self.issue(order, &it.materials, fold);
        if it.scrap.0 > 0 {
            let value = self.finish(order, it.scrap.0.into(), it.operation, fold);
            self.coverage.see_if(value.is_some(), "spoilt at an operation");
            self.expect(product(order), InProgress, Scrapped, value.map(|value| -value));
        }
        self.add_by_products(order, &it.by_products);
    }

    /// Returns the cost of `units` that finish after `last_operation`, or `None` if the oracle no longer predicts this
    /// order's cost, for example after a return.
    fn finish(&mut self, order: &WorkOrder, units: i128, last_operation: u32, fold: &Fold) -> Option<i128> {
        let cost = self.cost(order);
        let mut value = 0;
        for line in &fold.production.orders[&order.id].lines {
            let unused = cost.materials.entry(line.component).or_default();
            value += take(unused, if order.backflush { i128::MAX } else { i128::from(line.required.0) * units }).value;
        }
        value += cost.operations.range_mut(..=last_operation).map(|(_, it)| take(it, units).value).sum::<i128>();
        (!cost.is_irregular).then_some(value)
    }

    fn complete(&mut self, it: &WorkOrderCompleted, fold: &Fold) {
        let (order, good, units) = (&it.order, i128::from(it.good.0), i128::from(it.good.0 + it.scrap.0 + it.loss.0));
        self.issue(order, &it.materials, fold);
        let used = self.finish(order, units, u32::MAX, fold);
        let rest = if order.left() == 0 && good > 0 { self.cost(order).take_all() } else { 0 };
        let mut failed = Valuation { quantity: units, value: used.unwrap_or(0) + rest };
        let has_work = !self.cost(order).operations.is_empty();
        if used > Some(0) {
            self.coverage.see(match (order.left(), has_work, order.backflush) {
                (0, ..) => "last completion",
                (_, true, _) => "partial completion with work",
                (_, _, true) => "partial completion by backflush",
                _ => "partial completion after a manual issue",
            });
            self.coverage.see_if(good < units, "failed units");
        }
        let made = take(&mut failed, good);
        self.cost(order).made.push(made);
        self.change(product(order), Made, made);
        self.add_to_order(order, Made, -made.value);
        self.add_to_order(order, Scrapped, -failed.value);
        if used.is_none() {
            self.allow_any_output(order);
        }
        self.add_by_products(order, &it.by_products);
    }

    fn add_by_products(&mut self, order: &WorkOrder, by_products: &[ByProduct]) {
        for it in by_products {
            self.change((order.plant, it.asset), Made, Valuation { quantity: it.quantity.0.into(), value: 0 });
        }
    }

    fn undo(&mut self, order: &WorkOrder, good: i128, by_products: &[ByProduct]) {
        let cost = self.cost(order);
        let newest = cost.made.iter_mut().rev();
        let made = newest.fold(Valuation::default(), |sum, it| sum + take(it, good - sum.quantity));
        if std::mem::replace(&mut cost.is_irregular, true) {
            self.allow_any_output(order);
        } else {
            self.coverage.see_if(made.value > 0, "completion undone at its cost");
        }
        self.send_back(product(order), Made, Valuation { quantity: good, ..made });
        self.add_to_order(order, Made, made.value);
        self.expect(product(order), InProgress, Scrapped, None);
        for it in by_products {
            self.send_back((order.plant, it.asset), Made, Valuation { quantity: it.quantity.0.into(), value: 0 });
        }
    }
}
