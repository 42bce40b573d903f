//! The valuation state, its storage in pieces, and its invariants.

use std::collections::BTreeMap;

use super::layers::{Layer, Layers, LayersMax};
use super::orders::{InputValue, product_key};
use super::recorded::{RecordedCost, TracedMovement};
use super::returns::ReturnedLot;
use super::stock::Stock;
use super::undo_map::UndoMap;
use crate::base::{
    BrokenInvariant, DeliveryKey, Input, InputKey, LedgerOf, OutputPage, PieceKey, StockKey, TotalKey, ValueKey, ensure,
};
use crate::codec::{Decode, Encode};
use crate::event::{RepricedItem, ReturnedUnits, Valuation, ValueChange};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::rules::Rule;
use crate::table::{HashSeed, Key};
use crate::types::{AccountId, AssetId, PurchaseId, Sequence, StockCause, ValueStage, WorkOrderId};

/// A change of a running total, and the work order that caused it.
#[derive(Debug, Clone, Copy)]
pub(super) struct TotalChange {
    pub key: TotalKey,
    pub work_order: Option<WorkOrderId>,
    pub change: Valuation,
}

/// Sorts changes, and adds up those of the same total and work order.
pub(super) fn combine(changes: &mut Vec<TotalChange>) {
    changes.sort_by_key(|it| (it.key, it.work_order));
    changes.dedup_by(|next, first| {
        let is_alike = (next.key, next.work_order) == (first.key, first.work_order);
        if is_alike {
            first.change += next.change;
        }
        is_alike
    });
}

/// The value of all stock and work in progress.
#[derive(Debug, Default)]
pub struct Values {
    pub(super) since: Sequence,
    pub(super) totals: UndoMap<TotalKey, Valuation>,
    pub(super) stocks: UndoMap<StockKey, Stock>,
    pub(super) provisional: UndoMap<StockKey, Valuation>,
    pub(super) receipts: UndoMap<StockKey, Layers>,
    pub(super) deliveries: UndoMap<DeliveryKey, Layers>,
    pub(super) returns: UndoMap<DeliveryKey, Vec<ReturnedLot>>,
    pub(super) returned: UndoMap<Sequence, bool>,
    pub(super) merged_returned: UndoMap<DeliveryKey, bool>,
    pub(super) unmatched: UndoMap<DeliveryKey, i128>,
    pub(super) detached: UndoMap<Sequence, i128>,
    pub(super) repriced: UndoMap<AssetId, Sequence>,
    pub(super) location_since: UndoMap<AccountId, Sequence>,
    pub(super) purchases: UndoMap<PurchaseId, Layers>,
    pub(super) bought: UndoMap<StockKey, Layers>,
    pub(super) inputs: UndoMap<InputKey, InputValue>,
    pub(super) outputs: UndoMap<WorkOrderId, Layers>,
    pub(super) output_pages: UndoMap<OutputPage, Layers>,
    /// The work order that causes the changes that are being booked.
    pub(super) work_order: Option<WorkOrderId>,
    /// The limit at the current record's feature level.
    pub(super) layers_max: LayersMax,
    /// The [`StockValued::returned`](crate::event::StockValued::returned) of the current record.
    pub(crate) matched: Vec<ReturnedUnits>,
    /// The [`StockValued::repriced`](crate::event::StockValued::repriced) of the current record.
    pub(super) repriced_items: Vec<RepricedItem>,
    /// The [`StockValued::taken`](crate::event::StockValued::taken) of the current record.
    pub(super) taken: Vec<Layer>,
    /// The costs that each reversing event of the current record takes back.
    pub(crate) undone: BTreeMap<Sequence, Vec<RecordedCost>>,
    /// The changes of the current record, not yet [combined](combine).
    pub(super) changes: Vec<TotalChange>,
    /// Whether these are the shares of one [late cost](super::late_cost), so that every other cost is zero.
    pub(super) are_shares: bool,
    /// For shares: whether the replayed record held no actual value at a bound, so that no bound applies to its shares.
    pub(super) is_unbounded: bool,
    /// For shares: the replayed transfers and trades, oldest first.
    pub(super) traced: Vec<TracedMovement>,
}

impl Values {
    pub fn new(seed: HashSeed) -> Self {
        Self {
            totals: UndoMap::new(seed),
            stocks: UndoMap::new(seed),
            provisional: UndoMap::new(seed),
            receipts: UndoMap::new(seed),
            deliveries: UndoMap::new(seed),
            returns: UndoMap::new(seed),
            returned: UndoMap::new(seed),
            merged_returned: UndoMap::new(seed),
            unmatched: UndoMap::new(seed),
            detached: UndoMap::new(seed),
            repriced: UndoMap::new(seed),
            location_since: UndoMap::new(seed),
            purchases: UndoMap::new(seed),
            bought: UndoMap::new(seed),
            inputs: UndoMap::new(seed),
            outputs: UndoMap::new(seed),
            output_pages: UndoMap::new(seed),
            ..Self::default()
        }
    }

    /// Creates the empty shares of a late cost.
    pub(super) fn empty_shares(&self) -> Self {
        Self { are_shares: true, layers_max: LayersMax::FromLevel4, ..Self::new(self.totals.seed()) }
    }

    /// Adds a change to those of the current record.
    pub(super) fn note(&mut self, stock: StockKey, stage: ValueStage, cause: StockCause, change: Valuation) {
        self.changes.push(TotalChange { key: TotalKey { stock, stage, cause }, work_order: self.work_order, change });
    }

    pub(super) fn has_changes(&self) -> bool {
        !self.changes.is_empty()
    }

    /// Adds the changes of the current record to the running totals, and returns those that are not zero, by plant.
    pub(super) fn take_changes(&mut self) -> Vec<ValueChange> {
        combine(&mut self.changes);
        let first = self.changes.first().copied();
        self.changes.retain(|it| it.change != Valuation::default());
        // A late price may enter and leave a stock under one cause. An event must list its shares, so it shows both steps.
        if self.changes.is_empty()
            && let Some((first, repriced)) = first.zip(self.repriced_items.first())
        {
            let share = repriced.shares[0].goods.value;
            self.changes
                .extend([share, -share].map(|value| TotalChange { change: Valuation::of_value(value), ..first }));
        }
        let add = |TotalChange { key, work_order, change }| {
            let TotalKey { stock: StockKey { plant, item }, stage, cause } = key;
            let total = self.totals.edit(key);
            *total += change;
            ValueChange { plant, item, stage, cause, work_order, change, total: *total }
        };
        self.changes.drain(..).map(add).collect()
    }

    pub(super) fn totals_of(
        &self,
        stock: StockKey,
        stage: ValueStage,
    ) -> impl Iterator<Item = (StockCause, Valuation)> {
        let [first, last] =
            [0, StockCause::ALL.len() - 1].map(|at| TotalKey { stock, stage, cause: StockCause::ALL[at] });
        self.totals.range(first..=last).map(|(key, sum)| (key.cause, *sum))
    }

    /// Returns the valued materials and operations of a work order.
    pub(super) fn inputs_of(&self, order: WorkOrderId) -> impl Iterator<Item = (InputKey, InputValue)> {
        let [first, last] =
            [Input::Material(AssetId(0)), Input::Operation(u32::MAX)].map(|input| InputKey { order, input });
        self.inputs.range(first..=last).map(|(key, value)| (*key, *value))
    }

    /// Discards the changes of a linked chain that failed.
    pub(crate) fn roll_back(&mut self) {
        self.totals.roll_back();
        self.stocks.roll_back();
        self.provisional.roll_back();
        self.receipts.roll_back();
        self.deliveries.roll_back();
        self.returns.roll_back();
        self.returned.roll_back();
        self.merged_returned.roll_back();
        self.unmatched.roll_back();
        self.detached.roll_back();
        self.repriced.roll_back();
        self.location_since.roll_back();
        self.purchases.roll_back();
        self.bought.roll_back();
        self.inputs.roll_back();
        self.outputs.roll_back();
        self.output_pages.roll_back();
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Stores the changed values. They can no longer be rolled back.
    pub(crate) fn store_values(&mut self) {
        self.store_map(|values| &mut values.totals, ValueKey::Total);
        self.store_map(|values| &mut values.stocks, ValueKey::Stock);
        self.store_map(|values| &mut values.provisional, ValueKey::Provisional);
        self.store_map(|values| &mut values.receipts, ValueKey::Receipts);
        self.store_map(|values| &mut values.deliveries, ValueKey::Deliveries);
        self.store_map(|values| &mut values.returns, ValueKey::Returns);
        self.store_map(|values| &mut values.returned, ValueKey::Returned);
        self.store_map(|values| &mut values.merged_returned, ValueKey::MergedReturned);
        self.store_map(|values| &mut values.unmatched, ValueKey::Unmatched);
        self.store_map(|values| &mut values.detached, ValueKey::Detached);
        self.store_map(|values| &mut values.repriced, ValueKey::Repriced);
        self.store_map(|values| &mut values.location_since, ValueKey::LocationSince);
        self.store_map(|values| &mut values.purchases, ValueKey::Purchase);
        self.store_map(|values| &mut values.bought, ValueKey::Bought);
        self.store_map(|values| &mut values.inputs, ValueKey::Input);
        self.store_map(|values| &mut values.outputs, ValueKey::Output);
        self.store_map(|values| &mut values.output_pages, ValueKey::OutputPage);
    }

    #[inline]
    fn store_map<K: Key + Ord, V: Clone + Default + PartialEq + Encode>(
        &mut self,
        map_of: impl Fn(&mut Values) -> &mut UndoMap<K, V>,
        piece_key: impl Fn(K) -> ValueKey,
    ) {
        if map_of(&mut self.plants.values).has_changes() {
            let mut map = std::mem::take(map_of(&mut self.plants.values));
            map.store(|key, value| self.put_pieces(PieceKey::Value(piece_key(key)), value));
            *map_of(&mut self.plants.values) = map;
        }
    }

    /// Checks that the valued quantities equal the balances, that a value has the sign of its quantity, and that the
    /// running totals add up to the stock and to the work in progress of the open orders.
    pub(in crate::plants) fn check_values(&self) -> Result<(), BrokenInvariant> {
        let values = &self.plants.values;
        let mut unvalued = if self.has(Rule::StockValued) { self.stock_of(self.plants()) } else { BTreeMap::new() };
        let mut unexplained: BTreeMap<(StockKey, ValueStage), Valuation> = BTreeMap::new();
        for (key, stock) in values.stocks.iter() {
            ensure!(stock.is_valid(), Piece, 0, "the stock of {key:?} has an invalid value");
            let quantity = unvalued.remove(key).unwrap_or(0);
            ensure!(stock.held.quantity == quantity, Piece, 0, "the valued quantity of {key:?} is not its balance");
            unexplained.insert((*key, ValueStage::Stock), stock.held);
        }
        ensure!(unvalued.values().all(|quantity| *quantity == 0), Piece, 0, "stock has no valuation");
        for (key, input) in values.inputs.iter() {
            let order = self.plants.work_order_head(key.order);
            let is_valid = (0..=input.total.value).contains(&input.in_progress) && input.total.quantity >= 0;
            ensure!(order.is_some() && is_valid, Piece, 0, "the work in progress of {key:?} is invalid");
            if let Some(order) = order {
                let in_progress = unexplained.entry((product_key(order), ValueStage::InProgress)).or_default();
                *in_progress += Valuation::of_value(input.in_progress);
            }
        }
        for (key, total) in values.totals.iter() {
            *unexplained.entry((key.stock, key.stage)).or_default() -= *total;
        }
        let adds_up = unexplained.values().all(|rest| *rest == Valuation::default());
        ensure!(adds_up, Piece, 0, "the value totals do not add up to the stock and the work in progress");
        let outputs = values.outputs.values().chain(values.output_pages.values());
        let lists =
            values.receipts.values().chain(values.bought.values()).chain(values.deliveries.values()).chain(outputs);
        let mut goods = lists.chain(values.purchases.values()).flat_map(|list| &list.layers).map(|layer| &layer.goods);
        let are_goods = goods.all(|goods| goods.quantity > 0 && goods.value >= 0);
        ensure!(are_goods, Piece, 0, "a cost layer has an invalid quantity or value");
        let mut orders = values.outputs.keys().chain(values.output_pages.keys().map(|page| &page.order));
        let are_open = orders.all(|order| self.plants.work_order_head(*order).is_some())
            && values.purchases.keys().all(|purchase| self.purchase(*purchase).is_some());
        ensure!(are_open, Piece, 0, "an ended work order or purchase still has a value");
        Ok(())
    }
}

impl Plants {
    pub(in crate::plants) fn restore_value_piece(&mut self, key: ValueKey, bytes: &[u8]) -> Result<(), String> {
        fn read<K: Key + Ord, V>(map: &mut UndoMap<K, V>, key: K, bytes: &[u8]) -> Result<(), String>
        where
            V: Clone + Default + PartialEq + Decode,
        {
            map.restore(key, V::from_bytes(bytes).map_err(|error| error.to_string())?);
            Ok(())
        }
        let values = &mut self.values;
        match key {
            ValueKey::Since(since) => values.since = since,
            ValueKey::Total(key) => read(&mut values.totals, key, bytes)?,
            ValueKey::Stock(key) => read(&mut values.stocks, key, bytes)?,
            ValueKey::Provisional(key) => read(&mut values.provisional, key, bytes)?,
            ValueKey::Receipts(key) => read(&mut values.receipts, key, bytes)?,
            ValueKey::Deliveries(key) => read(&mut values.deliveries, key, bytes)?,
            ValueKey::Returns(key) => read(&mut values.returns, key, bytes)?,
            ValueKey::Returned(key) => read(&mut values.returned, key, bytes)?,
            ValueKey::MergedReturned(key) => read(&mut values.merged_returned, key, bytes)?,
            ValueKey::Unmatched(key) => read(&mut values.unmatched, key, bytes)?,
            ValueKey::Detached(key) => read(&mut values.detached, key, bytes)?,
            ValueKey::Repriced(key) => read(&mut values.repriced, key, bytes)?,
            ValueKey::LocationSince(key) => read(&mut values.location_since, key, bytes)?,
            ValueKey::Purchase(key) => read(&mut values.purchases, key, bytes)?,
            ValueKey::Bought(key) => read(&mut values.bought, key, bytes)?,
            ValueKey::Input(key) => read(&mut values.inputs, key, bytes)?,
            ValueKey::Output(key) => read(&mut values.outputs, key, bytes)?,
            ValueKey::OutputPage(key) => read(&mut values.output_pages, key, bytes)?,
        }
        Ok(())
    }
}
