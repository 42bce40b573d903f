//! A price that becomes known after its goods have moved on: a corrected trade, or a receipt that a purchase prices.
//!
//! A moving average is linear in the prices of its receipts. The effect of a late cost is therefore the valuation of
//! the later movements in which every other cost is zero. [`trace`] reads these movements from the journal and values
//! them with the usual rules, on empty [`Values`]. The result is the cost's *shares*, which this file adds to the
//! actual values. Movements without a late cost pay nothing for this.
//!
//! A share that would give a value the wrong sign is booked as [`StockCause::Corrected`].

mod journal;
mod trace;

use trace::Returns;

use super::layers::{Layer, Layers};
use super::orders::InputValue;
use super::state::{TotalChange, Values};
use super::stock::Stock;
use crate::base::{InputKey, LedgerOf, StockKey};
use crate::event::Valuation;
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::WorkOrder;
use crate::types::{Sequence, StockCause, ValueStage, WorkOrderState};

pub use journal::Journal;

/// A change to the cost of goods that were received earlier.
#[derive(Debug, Clone, Copy)]
pub struct LateCost {
    pub key: StockKey,
    /// The cause under which the difference enters the plant.
    pub cause: StockCause,
    /// The event that received the goods, or zero if it is unknown. For a corrected trade, this is the original trade.
    pub receipt: Sequence,
    /// The units of that trade which arrived before these goods, and keep their cost.
    pub earlier_units: i128,
    /// The goods at their old cost.
    pub old: Valuation,
    /// The same goods at their new cost.
    pub new: Valuation,
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Books late costs of one stock wherever their goods have gone.
    #[cold]
    pub(super) fn book_late_costs(&mut self, costs: &[LateCost], journal: &Journal<'_>) {
        for sign in [1, -1] {
            let mut traced = Vec::new();
            for &cost in costs.iter().filter(|it| (it.new.value - it.old.value).signum() == sign) {
                let values = &mut self.plants.values;
                if values.held(cost.key).quantity > 0 {
                    values.stocks.edit(cost.key).include_cost(cost.new);
                }
                if journal.record(cost.receipt).is_some() {
                    traced.push(cost);
                } else {
                    // The receipt is archived or unknown, so its goods count as the last to leave the stock.
                    values.reprice(cost.key, cost.cause, cost.old, cost.new.value);
                    values.bound_average(cost.key);
                }
            }
            traced.sort_by_key(|cost| cost.receipt);
            self.book_shares(&traced, sign, journal);
        }
    }

    /// Follows costs of one sign together, so that each movement is read and rounded once.
    fn book_shares(&mut self, costs: &[LateCost], sign: i128, journal: &Journal<'_>) {
        let Some(receipt) = costs.first().and_then(|first| journal.record(first.receipt)) else { return };
        let mut shares = trace::follow(self, costs, &receipt, journal, Returns::ToSamePlant);
        if self.plants().count() > 1 && journal.allows_second_pass() {
            let wider = trace::follow(self, costs, &receipt, journal, Returns::ToAnyPlant);
            if !journal.is_exhausted() {
                shares = wider;
            }
        }
        self.plants.values.add_shares(&shares.values, sign);
        let now = self.sequence();
        self.plants.values.record_shares(&shares.values.traced, sign, now);
        // Names the stock for the event that lists the shares, in case they change no total.
        self.plants.values.note(costs[0].key, ValueStage::Stock, costs[0].cause, Valuation::default());
        for order in &shares.orders {
            let state = self.plants.work_order_head(order.id).map(|open| open.state);
            self.plants.values.add_shares_of_order(order, state, &shares.values, sign);
        }
        if shares.is_estimate {
            self.plants.values.bound_average(costs[0].key);
        }
    }
}

impl Values {
    /// Keeps a stock's average within the costs of its receipts.
    fn bound_average(&mut self, key: StockKey) {
        if let Some(&Stock { held, costs: Some(costs), .. }) = self.stocks.get(&key) {
            self.correct_to(key, costs.bound(held));
        }
    }

    /// Books the changes of the shares, and adds the shares to the costs at which goods can come back.
    fn add_shares(&mut self, shares: &Self, sign: i128) {
        for &TotalChange { key, work_order, change } in &shares.changes {
            let change = Valuation::of_value(sign * change.value);
            self.work_order = work_order;
            match key.stage {
                ValueStage::Stock => _ = self.book(key.stock, key.cause, change),
                ValueStage::InProgress => self.note(key.stock, key.stage, key.cause, change),
            }
        }
        self.work_order = None;
        for (&key, share) in shares.stocks.iter() {
            self.clear_wrong_sign(key);
            self.stocks.update(key, |stock| add_share(&mut stock.last, share.last, sign));
        }
        for (&key, list) in shares.deliveries.iter() {
            self.deliveries.update(key, |own| own.add_shares(list, sign));
        }
        for (&key, list) in shares.receipts.iter() {
            self.receipts.update(key, |own| own.add_shares(list, sign));
        }
    }

    /// Adds the shares to the inputs and the finished units of a work order. `state` is `None` if it has ended.
    fn add_shares_of_order(&mut self, order: &WorkOrder, state: Option<WorkOrderState>, shares: &Self, sign: i128) {
        self.work_order = Some(order.id);
        for (key, share) in shares.inputs_of(order.id) {
            let carried = self.add_share_of_input(key, share, sign, state == Some(WorkOrderState::InProgress));
            self.note_progress(order, StockCause::Corrected, carried - sign * share.in_progress);
        }
        self.work_order = None;
        // The trace has replayed the order from its start, so both lists have the same layers.
        let finished = shares.outputs_of(order.id);
        self.update_outputs(order.id, |own| {
            own.layers.iter_mut().zip(finished).for_each(|(own, share)| add_share(&mut own.goods, share.goods, sign));
        });
    }

    /// Returns the change of the input's value in progress.
    fn add_share_of_input(&mut self, key: InputKey, share: InputValue, sign: i128, is_in_progress: bool) -> i128 {
        self.inputs.update(key, |input| {
            add_share(&mut input.total, share.total, sign);
            let before = input.in_progress;
            if is_in_progress {
                input.in_progress = (before + sign * share.in_progress).clamp(0, input.total.value);
            }
            input.in_progress - before
        })
    }

    pub(super) fn clear_wrong_sign(&mut self, key: StockKey) {
        let held = self.held(key);
        if held.value.signum() != held.quantity.signum() {
            self.correct_to(key, 0);
        }
    }
}

impl Layers {
    /// Adds each share to the layer of its movement, or to the layer into which that one was merged.
    fn add_shares(&mut self, shares: &Self, sign: i128) {
        // A trade that was corrected upwards has several layers, which are paired from the newest.
        let mut end = self.layers.len();
        for share in shares.layers.iter().rev() {
            let is_same = |own: &Layer| (own.kind, own.reference) == (share.kind, share.reference);
            let is_merged = |own: &Layer| own.kind == share.kind && own.is_merged();
            let same = self.layers[..end].iter().rposition(is_same);
            end = same.unwrap_or(end);
            if let Some(index) = same.or_else(|| self.layers.iter().position(is_merged)) {
                add_share(&mut self.layers[index].goods, share.goods, sign);
            }
        }
    }
}

/// Adds a share to the cost of goods, as far as they still have its units.
fn add_share(goods: &mut Valuation, mut share: Valuation, sign: i128) {
    if goods.quantity > 0 {
        goods.value = (goods.value + sign * share.split_off(goods.quantity).value).max(0);
    }
}
