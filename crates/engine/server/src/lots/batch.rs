//! What work orders built into their products, and what disassemblies have drawn from it.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::command::{BatchDraw, Material};
use counterfoil_core::production::records::LotTerms;
use counterfoil_core::types::{AssetId, Code, Quantity, WorkOrderId};

use crate::query::{Content, Source};

/// The units that one work order made of one product lot.
#[derive(Debug, Clone)]
pub struct Batch {
    pub order: WorkOrderId,
    /// `None` if the product is not lot-tracked.
    pub lot: Option<Code>,
    /// At least 1.
    pub units: u64,
    /// Whether the order used the bill of materials that the caller prefers.
    pub is_preferred: bool,
    pub contents: BTreeMap<AssetId, Content>,
}

/// The rounding of a part's share, if the products do not contain a whole number of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rounding {
    /// Rounds the batch's running total up.
    Up,
    /// Rounds the batch's running total down.
    Down,
}

/// Orders lots by their terms, strictest first: blocked lots, and then by expiry date.
pub fn leniency(terms: &LotTerms) -> (bool, i32) {
    (!terms.is_blocked(), terms.expires.map_or(i32::MAX, |day| day.0))
}

impl Batch {
    /// Returns the quantity of an item in `units` products.
    pub fn share(&self, item: AssetId, units: u64, rounding: Rounding) -> u64 {
        let total = u128::from(self.contents.get(&item).map_or(0, |it| it.quantity)) * u128::from(units);
        let whole = u128::from(self.units);
        u64::try_from(if rounding == Rounding::Up { total.div_ceil(whole) } else { total / whole }).unwrap_or(u64::MAX)
    }

    pub fn sources(&self, item: AssetId) -> &[Source] {
        self.contents.get(&item).map(|content| content.sources.as_slice()).unwrap_or_default()
    }

    /// Returns the terms of a lot, if the batch may contain it.
    pub fn source(&self, item: AssetId, lot: Option<Code>) -> Option<LotTerms> {
        self.sources(item).iter().map(|source| source.terms).find(|terms| Some(terms.number) == lot)
    }
}

/// The goods that a total counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Counter {
    Products,
    Item(AssetId),
    Lot(AssetId, Code),
}

/// The sums of all draws. The batches of a work order share the materials that were issued to it.
#[derive(Debug, Clone, Default)]
pub struct DrawTotals {
    by_batch: BTreeMap<(WorkOrderId, Option<Code>, Counter), u64>,
    by_order: BTreeMap<(WorkOrderId, Counter), u64>,
    guessed: BTreeSet<(WorkOrderId, Option<Code>)>,
    guessed_parts: BTreeMap<(AssetId, WorkOrderId), u64>,
}

impl DrawTotals {
    pub fn add(&mut self, draw: &BatchDraw) {
        if draw.is_guess {
            self.guessed.insert((draw.work_order, draw.lot));
            for part in &draw.parts {
                let total = self.guessed_parts.entry((part.component, draw.work_order)).or_default();
                *total = total.saturating_add(part.quantity.0);
            }
        }
        self.count(draw, Counter::Products, draw.units);
        for part in &draw.parts {
            self.count(draw, Counter::Item(part.component), part.quantity);
            if let Some(lot) = part.lot {
                self.count(draw, Counter::Lot(part.component, lot), part.quantity);
            }
        }
    }

    fn count(&mut self, draw: &BatchDraw, counter: Counter, quantity: Quantity) {
        let of_batch = self.by_batch.entry((draw.work_order, draw.lot, counter)).or_default();
        *of_batch = of_batch.saturating_add(quantity.0);
        let of_order = self.by_order.entry((draw.work_order, counter)).or_default();
        *of_order = of_order.saturating_add(quantity.0);
    }

    /// Returns the quantity that can still be drawn, given the limits of the batch and of its work order.
    fn left(&self, batch: &Batch, counter: Counter, batch_limit: u64, order_limit: u64) -> u64 {
        let in_batch = batch_limit.saturating_sub(self.drawn(batch.order, batch.lot, counter));
        in_batch.min(self.left_in_order(batch.order, counter, order_limit))
    }

    /// Returns the quantity drawn from the units that an order made of one lot.
    pub fn drawn(&self, order: WorkOrderId, lot: Option<Code>, counter: Counter) -> u64 {
        self.by_batch.get(&(order, lot, counter)).copied().unwrap_or(0)
    }

    /// Returns the part of `total` that a disassembly, a material return or an undone completion can still take.
    pub fn left_in_order(&self, order: WorkOrderId, counter: Counter, total: u64) -> u64 {
        total.saturating_sub(self.by_order.get(&(order, counter)).copied().unwrap_or(0))
    }

    /// Returns whether a guess may have charged `batch` for products of another batch.
    pub fn may_be_swapped(&self, batch: &Batch) -> bool {
        self.guessed.contains(&(batch.order, batch.lot))
    }

    /// Returns the quantity of an item that guesses have charged to each order.
    pub fn guessed_parts(&self, item: AssetId) -> impl Iterator<Item = (WorkOrderId, u64)> + '_ {
        let totals = self.guessed_parts.range((item, WorkOrderId(0))..=(item, WorkOrderId(u64::MAX)));
        totals.map(|(&(_, order), &quantity)| (order, quantity))
    }

    pub fn units_left(&self, batch: &Batch) -> u64 {
        self.left(batch, Counter::Products, batch.units, u64::MAX)
    }

    /// Returns the lots of an item that a batch may still contain, each with its largest quantity.
    pub fn lots_left(&self, batch: &Batch, item: AssetId) -> Vec<(LotTerms, u64)> {
        let left = |it: &Source| (it.terms, self.left(batch, Counter::Lot(item, it.terms.number), it.limit, it.issued));
        batch.sources(item).iter().map(left).filter(|(_, left)| *left > 0).collect()
    }

    /// Returns a draw of up to `units` products, and subtracts its parts from `wanted`. Every draw is made here, and is
    /// limited to what is left. A part comes from its specified lot first, and then from the strictest.
    pub fn draw(&self, batch: &Batch, units: u64, wanted: &mut [Material], rounding: Rounding) -> BatchDraw {
        let units = units.min(self.units_left(batch));
        let units_after = batch.units - self.units_left(batch) + units;
        let mut parts = Vec::new();
        for part in wanted {
            let item = part.component;
            let Some(content) = batch.contents.get(&item) else { continue };
            let due = self.left(batch, Counter::Item(item), batch.share(item, units_after, rounding), content.issued);
            // Only a fraction carries over. Parts that an earlier disassembly discarded do not.
            let share = batch.share(item, units, Rounding::Up);
            let mut needed = part.quantity.0.min(due).min(share);
            let mut lots = self.lots_left(batch, item);
            lots.sort_by_key(|(terms, _)| (Some(terms.number) != part.lot, leniency(terms)));
            let untracked = content.sources.is_empty().then_some((None, needed));
            for (lot, left) in lots.iter().map(|(terms, left)| (Some(terms.number), *left)).chain(untracked) {
                let quantity = needed.min(left);
                needed -= quantity;
                part.quantity.0 -= quantity;
                parts.extend((quantity > 0).then_some(Material { component: item, quantity: Quantity(quantity), lot }));
            }
        }
        BatchDraw { work_order: batch.order, lot: batch.lot, units: Quantity(units), parts, is_guess: false }
    }
}
