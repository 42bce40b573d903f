//! Models a price that arrives after its goods, from feature level 4. The difference follows the goods through the
//! history of their stock, as long as that history has only [simple](Step::is_simple) steps.

use std::collections::BTreeSet;

use counterfoil_core::event::Valuation;
use counterfoil_core::types::StockCause;

use super::costs::{Cost, Label, List};
use super::{Model, StockId, Values, split, value_only};
use crate::model::Gap;

/// A movement, a revaluation or a correction of a stock.
#[derive(Debug, Clone, Copy)]
struct Step {
    event: u64,
    stock: StockId,
    cause: StockCause,
    /// The quantity before the step, and its change.
    before: i128,
    change: i128,
    /// Whether goods arrive with their own price, or leave the plant for good at the average.
    is_simple: bool,
}

#[derive(Debug, Clone, Default)]
pub(super) struct History {
    steps: Vec<Step>,
    /// The first event of each record.
    pub records: BTreeSet<u64>,
    /// The receipts whose goods a purchase has priced.
    pub repriced: BTreeSet<u64>,
}

/// Goods of one receipt, at their old and their new cost.
#[derive(Debug, Clone, Copy)]
pub(super) struct LatePrice {
    /// The receipt's event, unless its cost was merged.
    pub receipt: Option<u64>,
    pub old: Valuation,
    pub new: Valuation,
}

impl History {
    fn are_in_one_record(&self, earlier: &Step, later: &Step) -> bool {
        self.records.range(..=earlier.event).next_back() == self.records.range(..=later.event).next_back()
    }

    /// Returns a receipt's step and the later ones of its stock, or `None` if the model cannot follow the goods.
    fn since(&self, stock: StockId, receipt: u64) -> Option<Vec<Step>> {
        let start = self.steps.iter().rposition(|it| (it.event, it.stock) == (receipt, stock) && it.change > 0)?;
        // Delivered goods can return to any plant.
        let mut of_item = self.steps[start + 1..].iter().filter(|it| it.stock.item == stock.item);
        let steps: Vec<Step> = self.steps[start..].iter().filter(|it| it.stock == stock).copied().collect();
        let is_negative = steps.iter().any(|it| it.before < 0 || it.before + it.change < 0);
        let is_mixed = steps
            .windows(2)
            .any(|pair| (pair[0].change > 0) != (pair[1].change > 0) && self.are_in_one_record(&pair[0], &pair[1]));
        (of_item.all(|it| it.is_simple) && !is_negative && !is_mixed).then_some(steps)
    }
}

impl Values {
    /// Adds a change of a stock to the history, unless it is only the difference of a late price.
    pub(super) fn note_step(&mut self, stock: StockId, cause: StockCause, change: i128) {
        if change != 0 || matches!(cause, StockCause::Revalued | StockCause::Corrected) {
            let before = self.held(stock).quantity;
            self.history.steps.push(Step { event: self.event, stock, cause, before, change, is_simple: false });
        }
    }

    /// Marks the current event's last movement as simple.
    pub(super) fn mark_simple_step(&mut self) {
        if let Some(step) = self.history.steps.last_mut().filter(|it| it.event == self.event && it.change != 0) {
            step.is_simple = true;
        }
    }

    pub(super) fn unmark_simple_steps(&mut self) {
        for step in self.history.steps.iter_mut().rev().take_while(|it| it.event == self.event) {
            step.is_simple = false;
        }
    }

    /// Passes a difference in stock on to the goods that left in `steps`, at its moving average.
    fn pass_on(&mut self, stock: StockId, steps: &[Step], mut difference: i128) {
        let mut last_in_stock = None;
        for step in steps.iter().filter(|it| it.change < 0) {
            let mut in_stock = Valuation { quantity: step.before, value: difference };
            if step.before + step.change == 0 {
                last_in_stock = Some(difference);
            }
            let share = split(&mut in_stock, -step.change).value;
            difference -= share;
            self.book(stock, step.cause, value_only(-share));
            let mut deliveries = self.costs.0.iter_mut().filter(|it| it.is_delivery());
            let is_own = |it: &&mut Cost| {
                it.is(Label::of_event(step.event)) && matches!(it.list, List::SentTo(_, item) if item == stock.item)
            };
            if let Some(delivery) = deliveries.find(is_own) {
                delivery.goods.value = (delivery.goods.value + share).max(0);
            }
        }
        let last = &mut self.stocks.entry(stock).or_default().last;
        last.value = (last.value + last_in_stock.unwrap_or(0)).max(0);
        let held = self.held(stock);
        if held.quantity == 0 || held.value < 0 {
            self.correct(stock, 0);
        }
    }
}

impl Model {
    /// Books the differences of one command wherever their goods have gone.
    pub(super) fn book_late_prices(&mut self, stock: StockId, cause: StockCause, prices: &[LatePrice]) {
        for LatePrice { receipt, old, new } in prices.iter().copied().filter(|it| it.old != it.new) {
            let receipt = receipt.filter(|event| !self.precedes_undo_rules(*event));
            let steps = receipt.and_then(|event| self.values.history.since(stock, event));
            // The ledger rounds the shares of several receipts together.
            let steps = steps.filter(|steps| prices.len() == 1 || steps.iter().all(|it| it.change > 0));
            let Some(steps) = steps else { return self.note_gap(Gap::DistantLatePrice) };
            self.values.book_difference(stock, cause, new, new.value - old.value);
            self.values.pass_on(stock, &steps, new.value - old.value);
        }
    }
}
