//! The value of work in progress.
//!
//! Each material and each operation of a work order is an *input* with its own value. Finished units take the share of
//! each input that they used. Good units carry that value into stock; scrapped and lost units write it off. By-products
//! carry no value.
//!
//! A completed order has no work in progress. Cost that it gains or loses afterwards changes the cost of its finished
//! units.

use super::arithmetic::{VALUE_MAX, apportion, share};
use super::layers::{Layer, LayerKind, Reference};
use super::state::Values;
use crate::base::{Input, InputKey, LedgerOf, StockKey};
use crate::codec::record;
use crate::command::{ByProduct, Operation};
use crate::event::{CompletionUndone, EventBody, MaterialMoved, OperationReported, Valuation, WorkOrderCompleted};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::{Requirement, WorkOrder};
use crate::types::{Code, Quantity, StockCause, ValueStage, WorkOrderId, WorkOrderState};

const SECONDS_PER_HOUR: i128 = 3_600;

record! {
    /// The value of an input.
    #[derive(Copy, Default)]
    pub struct InputValue {
        /// The material that was issued and not returned, or the cost of the reported work.
        pub total: Valuation,
        /// The part of the value that no finished unit has taken yet.
        pub in_progress: i128,
    }
}

/// Returns the stock that the order's product belongs to.
pub(super) const fn product_key(order: &WorkOrder) -> StockKey {
    StockKey { plant: order.plant, item: order.product }
}

/// Returns the quantity of a component that `units` units of the product use, and the quantity issued. One unit can
/// use a fraction of a component, so both results are multiplied by the order's quantity to keep them integers. If
/// the order backflushes, the used quantity is first rounded up to a whole number.
pub(super) fn usage(order: &WorkOrder, line: &Requirement, units: u64) -> (i128, i128) {
    let (quantity, exact) = (u128::from(order.quantity.0), u128::from(line.required.0) * u128::from(units));
    let used = if order.backflush { exact.next_multiple_of(quantity) } else { exact };
    (used as i128, i128::from(line.issued.0) * quantity as i128)
}

/// Returns the cost of an operation for the first `units` units of an order: the setup once, and their run time.
fn work_cost(operation: &Operation, output: Quantity, units: u64) -> i128 {
    let (setup, run) = (u128::from(operation.setup_seconds), u128::from(operation.run_seconds));
    let seconds = if units == 0 { 0 } else { setup + (run * u128::from(units)).div_ceil(output.0.into()) };
    share(seconds as i128, operation.hourly_cost.0.into(), SECONDS_PER_HOUR).min(VALUE_MAX)
}

impl Values {
    pub(super) fn note_progress(&mut self, order: &WorkOrder, cause: StockCause, value: i128) {
        self.note(product_key(order), ValueStage::InProgress, cause, Valuation::of_value(value));
    }

    fn add_input(&mut self, order: &WorkOrder, input: Input, cause: StockCause, cost: Valuation) {
        self.inputs.update(InputKey { order: order.id, input }, |value| {
            value.total += cost;
            value.in_progress += cost.value;
        });
        self.note_progress(order, cause, cost.value);
    }

    /// Removes and returns `part ÷ whole` of an input's value in progress, or all of it if `part` reaches `whole`.
    fn take_input(&mut self, order: &WorkOrder, input: Input, part: i128, whole: i128) -> i128 {
        self.inputs.update(InputKey { order: order.id, input }, |value| {
            let taken = if part >= whole { value.in_progress } else { share(value.in_progress, part, whole) };
            value.in_progress -= taken;
            taken
        })
    }

    /// Removes and returns all of an order's value in progress.
    fn take_rest(&mut self, order: &WorkOrder) -> i128 {
        let inputs: Vec<_> = self.inputs_of(order.id).filter(|(_, value)| value.in_progress != 0).collect();
        inputs.into_iter().map(|(key, _)| self.take_input(order, key.input, 1, 1)).sum()
    }

    /// Books finished units, whose value has been taken from the inputs.
    fn add_output(&mut self, order: &WorkOrder, kind: LayerKind, lot: Option<Code>, units: Valuation) {
        self.push_output(order.id, Layer { kind, reference: Reference { lot, ..Reference::default() }, goods: units });
        if kind == LayerKind::Made {
            self.note_progress(order, StockCause::Made, -units.value);
            self.receive(product_key(order), StockCause::Made, units);
        } else {
            self.note_progress(order, StockCause::Scrapped, -units.value);
        }
    }

    /// Removes and returns the value of a material that the last `units` finished units used.
    pub(super) fn take_material(&mut self, order: &WorkOrder, line: &Requirement, units: u64) -> i128 {
        let (before, issued) = usage(order, line, order.done() - units);
        let (after, _) = usage(order, line, order.done());
        self.take_input(order, Input::Material(line.component), after - before, issued - before)
    }

    /// Writes off the units that an operation has spoilt, which used `value`.
    pub(super) fn add_spoilt(&mut self, report: &OperationReported, value: i128) {
        self.add_output(&report.order, LayerKind::Spoilt, None, Valuation { quantity: report.scrap.0.into(), value });
    }

    /// Books the units of a completion, which used `value`.
    pub(super) fn add_completed(&mut self, completion: &WorkOrderCompleted, value: i128) {
        let WorkOrderCompleted { order, good, by_products, .. } = completion;
        let mut failed = Valuation { quantity: completion.units().into(), value };
        if order.left() == 0 && good.0 > 0 {
            failed.value += self.take_rest(order);
        }
        self.add_output(order, LayerKind::Made, completion.lot, failed.split_off(good.0.into()));
        self.add_output(order, LayerKind::Scrapped, None, failed);
        self.add_by_products(order, by_products);
    }

    /// Spreads a cost that arises after units were finished over those units, in proportion to their quantity. A
    /// negative cost is spread in proportion to their value instead, so that no value becomes negative.
    fn add_late_cost(&mut self, order: &WorkOrder, cost: i128) {
        if cost == 0 {
            return;
        }
        let is_made = |layer: &Layer| layer.kind == LayerKind::Made;
        let (before, after) = self.update_outputs(order.id, |list| {
            let weight = |layer: &Layer| if cost < 0 { layer.goods.value } else { layer.goods.quantity };
            let (before, weights) = (list.sum(is_made), list.layers.iter().map(weight).collect::<Vec<_>>());
            for (layer, part) in list.layers.iter_mut().zip(apportion(cost, &weights)) {
                layer.goods.value = (layer.goods.value + part).max(0);
            }
            (before, list.sum(is_made))
        });
        let made = after.value - before.value;
        self.note_progress(order, StockCause::Made, -made);
        self.note_progress(order, StockCause::Scrapped, made - cost);
        self.reprice(product_key(order), StockCause::Made, before, after.value);
    }

    /// Returns material to stock, at the average cost of its issues to the order.
    pub(super) fn return_material(&mut self, order: &WorkOrder, material: &MaterialMoved) {
        let (item, quantity) = (material.component, i128::from(material.quantity.0));
        let (value, late) = self.inputs.update(InputKey { order: order.id, input: Input::Material(item) }, |input| {
            let value = input.total.split_off(quantity).value;
            let unused = value.min(input.in_progress);
            input.in_progress -= unused;
            (value, unused - value)
        });
        self.note_progress(order, StockCause::Consumed, -value);
        self.receive(StockKey { plant: order.plant, item }, StockCause::Consumed, Valuation { quantity, value });
        self.add_late_cost(order, late);
    }

    fn add_by_products(&mut self, order: &WorkOrder, by_products: &[ByProduct]) {
        for (key, goods) in by_products.iter().map(|it| without_value(order, it)) {
            self.receive(key, StockCause::Made, goods);
        }
    }

    /// Moves the cost of undone units back to the order's inputs. The cost comes from the completions of the specified
    /// lot first, and otherwise from the newest completions.
    pub(super) fn undo_completion(&mut self, undone: &CompletionUndone) {
        let (order, good) = (&undone.order, i128::from(undone.good.0));
        let (made, scrapped) = self.update_outputs(order.id, |list| {
            let failed = i128::from(undone.scrap.0) + i128::from(undone.loss.0);
            let made = list.take(good, |it| (it.kind == LayerKind::Made).then(|| it.rank_for(undone.lot)));
            (made, list.take(failed, |it| (it.kind == LayerKind::Scrapped).then_some(0)))
        });
        let (keys, taken): (Vec<_>, Vec<_>) =
            self.inputs_of(order.id).map(|(key, input)| (key, input.total.value - input.in_progress)).unzip();
        // Move the cost of the undone units back to work in progress, but no more than the total that the order's
        // finished units took from the inputs. For values beyond 63 bits, rounding can make the cost of the undone
        // units exceed that total. The excess stays written off.
        let returned = (made.value + scrapped.value).min(taken.iter().sum());
        let mut restored = 0;
        for ((key, part), most) in keys.into_iter().zip(apportion(returned, &taken)).zip(&taken) {
            self.inputs.edit(key).in_progress += part.min(*most);
            restored += part.min(*most);
        }
        self.note_progress(order, StockCause::Made, made.value);
        self.note_progress(order, StockCause::Scrapped, restored - made.value);
        self.send_back(product_key(order), StockCause::Made, Valuation { quantity: good, ..made });
        for (key, goods) in undone.by_products.iter().map(|it| without_value(order, it)) {
            self.send_back(key, StockCause::Made, goods);
        }
    }

    /// Clears the remaining work in progress if the order is done. A completed order adds it to the cost of its
    /// finished units, and a closed or cancelled order writes it off as scrap.
    pub(super) fn settle_order(&mut self, order: &WorkOrder) {
        match order.state {
            WorkOrderState::Planned | WorkOrderState::Released | WorkOrderState::InProgress => {}
            WorkOrderState::Completed => {
                let rest = self.take_rest(order);
                self.add_late_cost(order, rest);
            }
            WorkOrderState::Closed | WorkOrderState::Cancelled => {
                for (key, input) in self.inputs_of(order.id).collect::<Vec<_>>() {
                    self.note_progress(order, StockCause::Scrapped, -input.in_progress);
                    self.inputs.remove(key);
                }
                self.remove_outputs(order.id);
            }
        }
    }
}

fn without_value(order: &WorkOrder, by_product: &ByProduct) -> (StockKey, Valuation) {
    let key = StockKey { plant: order.plant, item: by_product.asset };
    (key, Valuation { quantity: by_product.quantity.0.into(), value: 0 })
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Values an event of a work order. The order's material lines and operations already reflect the event.
    pub(super) fn value_work(&mut self, body: &EventBody) {
        let order = match body {
            EventBody::MaterialsIssued(it) => &it.order,
            EventBody::MaterialsReturned(it) => &it.order,
            EventBody::OperationReported(it) => &it.order,
            EventBody::WorkOrderCompleted(it) => &it.order,
            EventBody::CompletionUndone(it) => &it.order,
            EventBody::WorkOrderReplanned(it) => &it.order,
            EventBody::WorkOrderChanged(it) => &it.order,
            _ => return,
        };
        self.plants.values.work_order = Some(order.id);
        match body {
            EventBody::MaterialsIssued(it) => self.value_issues(order, &it.materials),
            EventBody::MaterialsReturned(it) => self.plants.values.return_material(order, &it.material),
            EventBody::OperationReported(it) => self.value_operation(it),
            EventBody::WorkOrderCompleted(it) => self.value_completion(it),
            EventBody::CompletionUndone(it) => self.plants.values.undo_completion(it),
            _ => {}
        }
        self.plants.values.settle_order(order);
        self.plants.values.work_order = None;
    }

    pub(super) fn value_issues(&mut self, order: &WorkOrder, materials: &[MaterialMoved]) {
        for MaterialMoved { component, quantity, .. } in materials {
            let key = StockKey { plant: order.plant, item: *component };
            let cost = self.withdraw(key, StockCause::Consumed, quantity.0.into());
            self.plants.values.add_input(order, Input::Material(*component), StockCause::Consumed, cost);
        }
    }

    fn value_operation(&mut self, report: &OperationReported) {
        let (order, index) = (&report.order, report.operation as usize);
        let orders = &self.plants.work_orders;
        let entry = &orders.entries[orders.open_slot(order.id)];
        let (bom, progress) = (&self.plants.boms[entry.bom], orders.operation(entry.operations[index]));
        let cost_of = |units| work_cost(&bom.operations[index], bom.bom.output, units);
        let reported = progress.good.0 + progress.scrap.0;
        let cost = Valuation::of_value(cost_of(reported) - cost_of(reported - report.good.0 - report.scrap.0));
        self.plants.values.add_input(order, Input::Operation(report.operation), StockCause::Work, cost);
        self.value_issues(order, &report.materials);
        if report.scrap > Quantity(0) {
            let value = self.plants.take_used(order, report.scrap.0, index + 1);
            self.plants.values.add_spoilt(report, value);
        }
        self.plants.values.add_by_products(order, &report.by_products);
    }

    fn value_completion(&mut self, completion: &WorkOrderCompleted) {
        self.value_issues(&completion.order, &completion.materials);
        let value = self.plants.take_used(&completion.order, completion.units(), usize::MAX);
        self.plants.values.add_completed(completion, value);
    }
}

impl Plants {
    /// Returns an open work order, without its material lines and operations.
    pub(super) fn work_order_head(&self, id: WorkOrderId) -> Option<&WorkOrder> {
        let orders = &self.work_orders;
        orders.find(id).map(|entry| &entry.order)
    }

    /// Removes and returns the value that the last `units` finished units used: their share of each material, and of
    /// the first `operations` operations.
    fn take_used(&mut self, order: &WorkOrder, units: u64, operations: usize) -> i128 {
        let (orders, values) = (&self.work_orders, &mut self.values);
        let entry = &orders.entries[orders.open_slot(order.id)];
        let mut value = entry.lines.iter().map(|&part| values.take_material(order, orders.line(part), units)).sum();
        // The units that were finished earlier and passed through the operation.
        let mut finished = i128::from(order.done() - units);
        for (index, &part) in (0..).zip(entry.operations.iter().take(operations)) {
            let progress = orders.operation(part);
            let unfinished = i128::from(progress.good.0 + progress.scrap.0) - finished;
            value += values.take_input(order, Input::Operation(index), units.into(), unfinished);
            finished -= i128::from(progress.scrap.0);
        }
        value
    }
}
