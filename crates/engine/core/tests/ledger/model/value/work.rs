//! Models the value of work in progress.

use std::collections::BTreeMap;

use counterfoil_core::command::ByProduct;
use counterfoil_core::event::{
    CompletionUndone, EventBody, MaterialMoved, OperationReported, Valuation, WorkOrderCompleted,
};
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{AssetId, Code, StockCause, ValueStage, WorkOrderState};

use super::costs::{Cost, Kind, Label, List, total};
use super::{Model, Row, StockId, rounded, split, spread, value_only};
use crate::model::work_orders::OpenOrder;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    Material(AssetId),
    Operation(usize),
}

/// The cost of a material or an operation.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Input {
    /// All of it, net of returns.
    total: Valuation,
    /// The value that no finished unit has taken.
    in_progress: i128,
}

pub(super) type Inputs = BTreeMap<Source, Input>;

const fn stock_of(order: &WorkOrder, item: AssetId) -> StockId {
    StockId { plant: order.plant, item }
}

/// Returns the material that `units` units use, times the order's quantity. A backflush uses whole units.
fn used_by(order: &WorkOrder, required: u64, units: u64) -> i128 {
    let exact = required * units;
    if order.backflush { exact.next_multiple_of(order.quantity.0).into() } else { exact.into() }
}

impl Model {
    pub(super) fn value_work(&mut self, body: &EventBody) {
        let order = match body {
            EventBody::MaterialsIssued(it) => it.order,
            EventBody::MaterialsReturned(it) => it.order,
            EventBody::OperationReported(it) => it.order,
            EventBody::WorkOrderCompleted(it) => it.order,
            EventBody::CompletionUndone(it) => it.order,
            EventBody::WorkOrderReplanned(it) => it.order,
            EventBody::WorkOrderChanged(it) => it.order,
            _ => return,
        };
        self.values.work_order = Some(order.id);
        match body {
            EventBody::MaterialsIssued(it) => self.consume_materials(&order, &it.materials),
            EventBody::MaterialsReturned(it) => self.value_returned_material(&order, &it.material),
            EventBody::OperationReported(it) => self.value_operation(it),
            EventBody::WorkOrderCompleted(it) => self.value_completion(it),
            EventBody::CompletionUndone(it) => self.value_undone_completion(it),
            _ => {}
        }
        if order.state == WorkOrderState::Completed {
            let rest = self.take_rest(&order);
            self.add_to_finished(&order, rest);
        } else if matches!(order.state, WorkOrderState::Closed | WorkOrderState::Cancelled) {
            let rest = self.take_rest(&order);
            self.change_progress(&order, StockCause::Scrapped, -rest);
        }
        self.values.work_order = None;
    }

    fn inputs(&mut self, order: &WorkOrder) -> &mut Inputs {
        self.values.inputs.entry(order.id).or_default()
    }

    fn change_progress(&mut self, order: &WorkOrder, cause: StockCause, value: i128) {
        let row = Row { stock: stock_of(order, order.product), stage: ValueStage::InProgress, cause };
        self.values.report(row, value_only(value));
    }

    fn add_input(&mut self, order: &WorkOrder, source: Source, cause: StockCause, cost: Valuation) {
        let input = self.inputs(order).entry(source).or_default();
        input.total += cost;
        input.in_progress += cost.value;
        self.change_progress(order, cause, cost.value);
    }

    fn take_rest(&mut self, order: &WorkOrder) -> i128 {
        self.inputs(order).values_mut().map(|input| std::mem::take(&mut input.in_progress)).sum()
    }

    /// Takes `part ÷ whole` of an input's value in progress, and at most all of it.
    fn take_share(&mut self, order: &WorkOrder, source: Source, part: i128, whole: i128) -> i128 {
        let input = self.inputs(order).entry(source).or_default();
        let share = if part < whole { rounded(input.in_progress, part, whole) } else { input.in_progress };
        input.in_progress -= share;
        share
    }

    /// Takes the share of the last `units` finished units in each material, and in the first `operations` operations.
    fn take_shares(&mut self, order: &WorkOrder, units: u64, operations: usize) -> i128 {
        let open = self.open(order.id).expect("the order is open").clone();
        let earlier = order.done() - units;
        let mut value = 0;
        for line in &open.lines {
            let used_earlier = used_by(order, line.required.0, earlier);
            let used = used_by(order, line.required.0, order.done()) - used_earlier;
            let unused = i128::from(line.issued.0 * order.quantity.0) - used_earlier;
            value += self.take_share(order, Source::Material(line.component), used, unused);
        }
        for (index, (good, spoilt)) in open.operations.iter().enumerate().take(operations) {
            // Units that an earlier operation spoilt are finished, but never reached this one.
            let never_arrived: u64 = open.operations[..index].iter().map(|it| it.1).sum();
            let unfinished = i128::from(good + spoilt + never_arrived) - i128::from(earlier);
            value += self.take_share(order, Source::Operation(index), units.into(), unfinished);
        }
        value
    }

    fn consume_materials(&mut self, order: &WorkOrder, materials: &[MaterialMoved]) {
        for MaterialMoved { component, quantity, .. } in materials {
            let cost = self.withdraw(stock_of(order, *component), StockCause::Consumed, quantity.0.into());
            self.add_input(order, Source::Material(*component), StockCause::Consumed, cost);
        }
    }

    /// Returns material at the average of its issues. Finished units give up what is no longer in progress.
    fn value_returned_material(&mut self, order: &WorkOrder, material: &MaterialMoved) {
        let input = self.inputs(order).entry(Source::Material(material.component)).or_default();
        let goods = split(&mut input.total, material.quantity.0.into());
        let from_finished = (goods.value - input.in_progress).max(0);
        input.in_progress -= goods.value - from_finished;
        self.change_progress(order, StockCause::Consumed, -goods.value);
        self.values.receive(stock_of(order, material.component), StockCause::Consumed, goods);
        self.add_to_finished(order, -from_finished);
    }

    /// Returns the cost of an operation for an order's first units: the set-up time once, and their run time.
    fn cost_of_work(&self, order: &WorkOrder, operation: usize, units: u64) -> i128 {
        let bom = self.boms_of(order.product).find(|bom| bom.version == order.version).expect("an order has a BOM");
        let operation = &bom.operations[operation];
        let run = (u64::from(operation.run_seconds) * units).div_ceil(bom.output.0);
        let seconds = if units == 0 { 0 } else { u64::from(operation.setup_seconds) + run };
        rounded(operation.hourly_cost.0.into(), seconds.into(), 3_600)
    }

    fn value_operation(&mut self, report: &OperationReported) {
        let (order, index) = (&report.order, report.operation as usize);
        let (good, spoilt) = self.open(order.id).expect("the order is open").operations[index];
        let earlier = good + spoilt - report.good.0 - report.scrap.0;
        let cost = self.cost_of_work(order, index, good + spoilt) - self.cost_of_work(order, index, earlier);
        self.add_input(order, Source::Operation(index), StockCause::Work, value_only(cost));
        self.consume_materials(order, &report.materials);
        if report.scrap.0 > 0 {
            let value = self.take_shares(order, report.scrap.0, index + 1);
            self.finish_units(order, Kind::Spoilt, None, Valuation { quantity: report.scrap.0.into(), value });
        }
        self.receive_by_products(order, &report.by_products);
    }

    fn value_completion(&mut self, completion: &WorkOrderCompleted) {
        let WorkOrderCompleted { order, good, scrap, loss, .. } = completion;
        self.consume_materials(order, &completion.materials);
        let units = good.0 + scrap.0 + loss.0;
        let mut finished = Valuation { quantity: units.into(), value: self.take_shares(order, units, usize::MAX) };
        if order.done() >= order.quantity.0 && good.0 > 0 {
            finished.value += self.take_rest(order);
        }
        self.finish_units(order, Kind::Good, completion.lot, split(&mut finished, good.0.into()));
        self.finish_units(order, Kind::Failed, None, finished);
        self.receive_by_products(order, &completion.by_products);
    }

    fn finish_units(&mut self, order: &WorkOrder, kind: Kind, lot: Option<Code>, units: Valuation) {
        self.remember(List::Output(order.id), kind, Label { lot, ..Label::default() }, units);
        if kind == Kind::Good {
            self.change_progress(order, StockCause::Made, -units.value);
            self.values.receive(stock_of(order, order.product), StockCause::Made, units);
        } else {
            self.change_progress(order, StockCause::Scrapped, -units.value);
        }
    }

    /// Adds by-products, which carry no value.
    fn receive_by_products(&mut self, order: &WorkOrder, by_products: &[ByProduct]) {
        for ByProduct { asset, quantity } in by_products {
            let goods = Valuation { quantity: quantity.0.into(), value: 0 };
            self.values.receive(stock_of(order, *asset), StockCause::Made, goods);
        }
    }

    /// Spreads a cost over an order's finished units by their quantity, or a negative one by their value.
    fn add_to_finished(&mut self, order: &WorkOrder, cost: i128) {
        let list = List::Output(order.id);
        let mut finished: Vec<&mut Cost> = self.values.costs.0.iter_mut().filter(|it| it.list == list).collect();
        let weights: Vec<i128> =
            finished.iter().map(|it| if cost < 0 { it.goods.value } else { it.goods.quantity }).collect();
        let (mut good, mut added) = (Valuation::default(), 0);
        for (units, share) in finished.iter_mut().zip(spread(cost, &weights)) {
            let share = share.max(-units.goods.value);
            if units.kind == Kind::Good {
                good += units.goods;
                added += share;
            }
            units.goods.value += share;
        }
        self.change_progress(order, StockCause::Made, -added);
        self.change_progress(order, StockCause::Scrapped, added - cost);
        self.values.reprice_remaining(stock_of(order, order.product), StockCause::Made, good, good.value + added);
    }

    /// Moves the cost of undone units back to the inputs, in proportion to what finished units took from each.
    fn value_undone_completion(&mut self, undone: &CompletionUndone) {
        let (order, list) = (&undone.order, List::Output(undone.order.id));
        let costs = &mut self.values.costs;
        let good = total(&costs.take_lot(list, undone.good.0.into(), undone.lot, &[Kind::Good]));
        let failed = total(&costs.take(list, (undone.scrap.0 + undone.loss.0).into(), |it| it.kind == Kind::Failed));
        let taken: Vec<i128> = self.inputs(order).values().map(|it| it.total.value - it.in_progress).collect();
        let restored = (good.value + failed.value).min(taken.iter().sum());
        for (input, share) in self.inputs(order).values_mut().zip(spread(restored, &taken)) {
            input.in_progress += share;
        }
        self.change_progress(order, StockCause::Made, good.value);
        self.change_progress(order, StockCause::Scrapped, restored - good.value);
        self.values.remove_at_cost(stock_of(order, order.product), StockCause::Made, good);
        for ByProduct { asset, quantity } in &undone.by_products {
            let goods = Valuation { quantity: quantity.0.into(), value: 0 };
            self.values.remove_at_cost(stock_of(order, *asset), StockCause::Made, goods);
        }
    }

    /// Values an order's materials at the upgrade, at their standard cost when they were issued.
    pub(super) fn open_work_in_progress(&mut self, open: &OpenOrder) {
        let order = &open.order;
        self.values.work_order = Some(order.id);
        let mut finished = Valuation { quantity: order.done().into(), value: 0 };
        for line in open.lines.iter().filter(|line| line.issued.0 > 0) {
            let total =
                Valuation { quantity: line.issued.0.into(), value: rounded(line.cost, 1, WorkOrder::COST_UNIT) };
            let issued = i128::from(line.issued.0 * order.quantity.0);
            let unused = (issued - used_by(order, line.required.0, order.done())).max(0);
            let in_progress = if order.left() == 0 { 0 } else { rounded(total.value, unused, issued) };
            self.inputs(order).insert(Source::Material(line.component), Input { total, in_progress });
            self.change_progress(order, StockCause::Opened, in_progress);
            finished.value += total.value - in_progress;
        }
        let good = split(&mut finished, order.completed.0.into());
        self.remember(List::Output(order.id), Kind::Good, Label::default(), good);
        self.remember(List::Output(order.id), Kind::Failed, Label::default(), finished);
        self.values.work_order = None;
    }
}
