//! Stock that enters the valuation without a posting.
//!
//! This happens when the feature level is raised, when an account becomes a location, and when an asset becomes an
//! item. Such stock is *opened*: it gets an opening value at standard cost. If the cause is a raised feature level,
//! that value is provisional. The correct moving average depends on the earlier history in the journal, which only the
//! server can read. The server computes it and submits it in a [`CarryOverValue`] command.

use std::collections::BTreeMap;

use super::CHANGES_MAX;
use super::arithmetic::share;
use super::layers::{LayerKind, LayersMax, Reference};
use super::orders::{InputValue, usage};
use crate::base::{Context, Input, InputKey, LedgerOf, PieceKey, StockKey, ValueKey};
use crate::command::CarryOverValue;
use crate::event::{EventBody, Valuation};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::{Plant, WorkOrder};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AssetId, PlantId, StockCause};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Opens all stock and work in progress, after the event that raised the feature level. The changes that do not fit
    /// in that event's record follow in records of their own.
    pub(crate) fn begin_valuation(&mut self, cx: &mut Context<'_>) {
        if !self.has(Rule::StockValued) {
            return;
        }
        let since = self.sequence();
        self.plants.values.since = since;
        self.put_pieces(PieceKey::Value(ValueKey::Since(since)), Some(&true));
        for (key, quantity) in self.stock_of(self.plants()).into_iter().filter(|(_, quantity)| *quantity != 0) {
            self.open_stock(key, quantity);
            *self.plants.values.provisional.edit(key) = self.plants.values.held(key);
        }
        let mut orders: Vec<_> = self.plants.work_orders.entries.iter().map(|(slot, it)| (it.order.id, slot)).collect();
        orders.sort_unstable();
        for (_, slot) in orders {
            self.plants.open_work_order(slot);
        }
        for (index, changes) in self.plants.values.take_changes().chunks(CHANGES_MAX).enumerate() {
            if index > 0 {
                self.begin_record(None, cx);
            }
            self.emit_value_changes(changes, cx);
        }
        self.store_values();
    }

    /// Replaces a provisional value. The command has no effect on a value that is not provisional.
    pub(crate) fn carry_over_value(&mut self, carry: &CarryOverValue, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.plants.known_plant(carry.plant)?;
        self.plants.known_item(carry.item)?;
        let (values, key) = (&mut self.plants.values, StockKey { plant: carry.plant, item: carry.item });
        if let Some(&opened) = values.provisional.get(&key) {
            values.provisional.remove(key);
            values.reprice(key, StockCause::Opened, opened, carry.value.0.into());
        }
        self.emit(EventBody::ValueCarriedOver(*carry), cx);
        Ok(())
    }

    /// Returns the quantity of each item in the locations of some plants.
    pub(super) fn stock_of<'a>(&self, plants: impl Iterator<Item = &'a Plant>) -> BTreeMap<StockKey, i128> {
        let mut stock = BTreeMap::new();
        for plant in plants {
            let balances = plant.locations.iter().flat_map(|location| self.balances(*location));
            for balance in balances.filter(|balance| self.item(balance.asset).is_some()) {
                let key = StockKey { plant: plant.id, item: balance.asset };
                *stock.entry(key).or_default() += i128::from(balance.posted.0);
            }
        }
        stock
    }

    /// Opens the stock in a plant's new locations.
    pub(super) fn open_plant(&mut self, plant: PlantId) {
        for (key, quantity) in self.stock_of(self.plant(plant).into_iter()) {
            self.open_stock(key, quantity);
        }
    }

    /// Opens the stock of an asset that has just become an item.
    pub(super) fn open_item(&mut self, item: AssetId) {
        let in_plant = |plant: &Plant| {
            let balances = plant.locations.iter().filter_map(|location| self.balance(*location, item));
            (StockKey { plant: plant.id, item }, balances.map(|balance| i128::from(balance.posted.0)).sum())
        };
        for (key, quantity) in self.plants_holding(item).map(in_plant).collect::<Vec<(StockKey, i128)>>() {
            self.open_stock(key, quantity);
        }
    }

    /// Opens the part of a plant's `quantity` that is not valued yet. A deficit is valued like a withdrawal.
    fn open_stock(&mut self, key: StockKey, quantity: i128) {
        let unvalued = quantity - self.plants.values.held(key).quantity;
        if unvalued > 0 {
            let goods = self.at_standard_cost(key.item, unvalued);
            self.plants.values.receive(key, StockCause::Opened, goods);
        } else {
            self.withdraw(key, StockCause::Opened, -unvalued);
        }
    }
}

impl Plants {
    /// Sets the opening value of an order's issued materials to their standard cost at the time of issue. The share
    /// that finished units used is not work in progress, but it is remembered for returns and reversed completions.
    fn open_work_order(&mut self, slot: Slot) {
        let (order, lines) = (self.work_orders.entries[slot].order, self.lines_of(slot));
        let values = &mut self.values;
        values.work_order = Some(order.id);
        let mut finished = Valuation { quantity: order.done().into(), value: 0 };
        for line in lines.iter().filter(|line| line.issued.0 > 0) {
            let value = share(line.cost, 1, WorkOrder::COST_UNIT);
            let (used, issued) = usage(&order, line, order.done());
            let in_progress = if order.left() == 0 { 0 } else { share(value, (issued - used).max(0), issued) };
            let total = Valuation { quantity: line.issued.0.into(), value };
            let key = InputKey { order: order.id, input: Input::Material(line.component) };
            *values.inputs.edit(key) = InputValue { total, in_progress };
            values.note_progress(&order, StockCause::Opened, in_progress);
            finished.value += value - in_progress;
        }
        values.outputs.update(order.id, |list| {
            list.push(
                LayersMax::AtLevel3,
                LayerKind::Made,
                Reference::default(),
                finished.split_off(order.completed.0.into()),
            );
            list.push(LayersMax::AtLevel3, LayerKind::Scrapped, Reference::default(), finished);
        });
        values.work_order = None;
    }
}
