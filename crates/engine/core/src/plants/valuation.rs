//! Perpetual valuation of stock and work in progress, at moving average cost.
//!
//! Value enters with receipts and reported work, and leaves with deliveries, scrap and explicit adjustments. Every other
//! operation only moves it. The changes are derived from the events and postings of each finished record, so a new way
//! of moving goods cannot bypass them. Valuation never rejects a movement.
//!
//! | Module | Subject |
//! | --- | --- |
//! | [`stock`] | The moving average of one item in one plant |
//! | [`movements`] | Receipts, deliveries, returns, transfers and disassembly |
//! | [`trades`] | Trades, and their cancellations and corrections |
//! | [`orders`] | Work in progress |
//! | [`late_cost`] | Prices that become known after the goods have moved on |
//! | [`prices`] | Corrections of the price of a receipt |
//! | [`cancellation`] | Cancelled stock movements |
//! | [`opening`] | Stock that existed before its valuation began |

mod arithmetic;
mod cancellation;
mod late_cost;
mod layers;
mod movements;
mod opening;
mod orders;
mod outputs;
mod prices;
mod recorded;
mod returns;
mod state;
mod stock;
mod trades;
mod undo_map;

use std::ops::Bound;

use layers::LayersMax;

use super::Plants;
use super::hooks::PlantsHooks;
use crate::base::{Context, LedgerOf, StockKey, TotalKey};
use crate::command::{Revaluation, RevalueStock};
use crate::event::{EventBody, RecordView, StockValued, Valuation, ValueChange};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AssetId, PlantId, Quantity, Sequence, StockCause, ValueStage};

pub(crate) use late_cost::Journal;
pub(crate) use recorded::{RecordedCost, recorded_costs};
pub(crate) use returns::is_valued_delivery;
pub(crate) use state::Values;

/// The maximum number of changes in one `StockValued` event.
const CHANGES_MAX: usize = 1_000;

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the sum of all changes to an item's value in a plant, for each cause that has occurred.
    pub fn value_totals(
        &self,
        plant: PlantId,
        item: AssetId,
        stage: ValueStage,
    ) -> impl Iterator<Item = (StockCause, Valuation)> {
        self.plants.values.totals_of(StockKey { plant, item }, stage)
    }

    /// Returns all running totals after a key, in the order of their keys.
    pub fn value_totals_after(&self, after: Option<TotalKey>) -> impl Iterator<Item = (TotalKey, Valuation)> {
        let start = after.map_or(Bound::Unbounded, Bound::Excluded);
        self.plants.values.totals.range((start, Bound::Unbounded)).map(|(key, total)| (*key, *total))
    }

    /// Returns the quantity and value of a plant's stock of an item, or the value of its work in progress.
    #[must_use]
    pub fn value_held(&self, plant: PlantId, item: AssetId, stage: ValueStage) -> Valuation {
        self.value_totals(plant, item, stage).map(|(_, total)| total).sum()
    }

    /// Returns the event that raised the feature level and so began the valuation, or zero if every event was valued.
    /// Returns `None` if the feature level has no valuation.
    #[must_use]
    pub fn valued_since(&self) -> Option<Sequence> {
        self.has(Rule::StockValued).then_some(self.plants.values.since)
    }

    /// Returns the stock whose value from before [`Self::valued_since`] has not been carried over yet.
    pub fn provisional_values(&self) -> impl Iterator<Item = (PlantId, AssetId)> {
        self.plants.values.provisional.keys().map(|key| (key.plant, key.item))
    }

    /// Returns whether the stock is one of [`Self::provisional_values`].
    #[must_use]
    pub fn is_value_provisional(&self, plant: PlantId, item: AssetId) -> bool {
        self.plants.values.provisional.contains_key(&StockKey { plant, item })
    }

    pub(crate) fn revalue_stock(&mut self, revalue: &RevalueStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.plants.known_plant(revalue.plant)?;
        self.plants.known_item(revalue.item)?;
        let key = StockKey { plant: revalue.plant, item: revalue.item };
        let held = self.plants.values.held(key);
        let value = match revalue.change {
            Revaluation::Price(price) if !price.is_valid() => return Err(Rejection::Overflow),
            Revaluation::Price(price) => {
                let total = price.total(Quantity(held.quantity.max(0) as u64));
                i64::try_from(total).map_err(|_| Rejection::Overflow)?.into()
            }
            Revaluation::By(amount) => held.value + i128::from(amount.0),
        };
        if held.quantity <= 0 || value < 0 {
            return Err(Rejection::NothingToRevalue);
        }
        self.plants.values.book(key, StockCause::Revalued, Valuation::of_value(value - held.value));
        self.emit(EventBody::StockRevalued(Box::new(*revalue)), cx);
        Ok(())
    }

    /// Values the events of the current record, and emits the resulting changes.
    #[inline(never)]
    pub(crate) fn emit_stock_valued(&mut self, cx: &mut Context<'_>) {
        if !self.has(Rule::StockValued) {
            return;
        }
        self.plants.values.layers_max =
            if self.has(Rule::ValueInBooks) { LayersMax::FromLevel4 } else { LayersMax::AtLevel3 };
        if let Some(record) = cx.effects.last_record() {
            let journal = cx
                .history
                .as_ref()
                .filter(|_| self.has(Rule::ValueInBooks))
                .map(|it| Journal::new(it.view(), cx.effects));
            self.value_events(record, journal.as_ref());
        }
        self.plants.values.undone.clear();
        if self.plants.values.has_changes() {
            let changes = self.plants.values.take_changes();
            self.emit_value_changes(&changes, cx);
        }
        debug_assert!(self.plants.values.repriced_items.is_empty(), "an event lists the shares of each late price");
        debug_assert!(self.plants.values.matched.is_empty(), "a return changes the stock");
        debug_assert!(self.plants.values.taken.is_empty(), "a return changes the stock");
        // A linked chain stores its values once all of its commands have succeeded. Other commands mostly change the same
        // totals, so their proposal stores those once.
        let is_stored_later = self.undo.is_active() || cx.history.is_some() && self.has(Rule::ValueInBooks);
        if !is_stored_later {
            self.store_values();
        }
    }

    fn value_events(&mut self, record: RecordView<'_>, journal: Option<&Journal<'_>>) {
        let reversed = movements::reversed_in(record);
        for (sequence, body, postings) in record.events() {
            match body {
                EventBody::Trade(_) | EventBody::TradeSettled(_) | EventBody::TradeCancelled(_) => {
                    self.value_trade(record, sequence, body, postings, journal);
                }
                EventBody::MaterialsIssued(_)
                | EventBody::MaterialsReturned(_)
                | EventBody::OperationReported(_)
                | EventBody::WorkOrderCompleted(_)
                | EventBody::CompletionUndone(_)
                | EventBody::WorkOrderReplanned(_)
                | EventBody::WorkOrderChanged(_) => self.value_work(body),
                EventBody::StockMoved(moved) => self.value_stock_move(record, sequence, moved, journal),
                // A record starts with this event only if the command moved no goods, because they were already in
                // stock.
                EventBody::PurchaseReceived(received) if sequence == record.sequence => {
                    self.price_earlier_receipts(record, received, journal);
                }
                // The goods came with an earlier event of this record: a stock movement, or a trade of a linked order.
                EventBody::PurchaseReceived(received) => self.plants.claim_trade(record, sequence, received),
                EventBody::PurchaseClosed(closed) => self.close_receipts(&closed.purchase),
                EventBody::PriceCorrected(corrected) => self.value_price_correction(corrected, journal),
                EventBody::PlantDefined(plant) => self.open_plant(plant.plant),
                EventBody::ItemDefined(item) => self.open_item(item.asset),
                _ => self.value_transfer(record, sequence, body, postings, reversed, journal),
            }
        }
    }

    /// Emits changes that are sorted by plant. Each event contains the changes of only one plant, because a principal
    /// that may read an event sees the whole event.
    fn emit_value_changes(&mut self, changes: &[ValueChange], cx: &mut Context<'_>) {
        for changes in changes.chunk_by(|one, next| one.plant == next.plant).flat_map(|it| it.chunks(CHANGES_MAX)) {
            let returned = std::mem::take(&mut self.plants.values.matched);
            let repriced = std::mem::take(&mut self.plants.values.repriced_items);
            let taken = std::mem::take(&mut self.plants.values.taken);
            self.emit(EventBody::StockValued(StockValued { changes: changes.to_vec(), returned, repriced, taken }), cx);
        }
    }
}

impl Plants {
    /// Returns whether any account is a location of a plant.
    #[inline]
    pub(crate) fn has_locations(&self) -> bool {
        !self.locations.is_empty()
    }
}
