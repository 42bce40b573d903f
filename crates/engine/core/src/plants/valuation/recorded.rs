//! The cost of an undone movement whose [layer](super::layers) has been merged.
//!
//! It is the cost in the movement's record, plus its shares of the late prices since then. The record of each late price
//! lists these shares and points to the item's previous one, so the state keeps only one sequence for each item. An undo is rejected
//! if these records cannot all be read.

use super::late_cost::Journal;
use super::layers::{Layer, LayerKind, Layers, Reference};
use super::movements::Movement;
use super::state::Values;
use crate::base::{DeliveryKey, LedgerOf, StockKey};
use crate::event::{LateShare, Posting, RecordView, RepricedItem, SettledTrade, Valuation};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, PlantId, Sequence, StockCause};

/// A transfer or a trade, with its share of a late cost.
#[derive(Debug, Clone, Copy)]
pub struct TracedMovement {
    item: AssetId,
    layer: Layer,
}

/// The cost at which units entered or left a plant.
#[derive(Debug, Clone, Copy)]
pub struct RecordedCost {
    event: Sequence,
    plant: PlantId,
    has_left: bool,
    goods: Valuation,
}

/// The layers from which an undo takes its cost.
#[derive(Debug, Clone, Copy)]
struct UndoneLayers {
    stock: StockKey,
    kind: LayerKind,
}

impl UndoneLayers {
    /// Returns `None` if goods that go back between these stocks change no value.
    fn between([from, to]: [Option<StockKey>; 2]) -> Option<Self> {
        let kind = match (from, to) {
            (_, None) => LayerKind::Unpriced,
            (None, _) => LayerKind::Delivered,
            _ => LayerKind::Moved,
        };
        to.or(from).filter(|_| from != to).map(|stock| Self { stock, kind })
    }

    fn are_receipts(self) -> bool {
        self.kind == LayerKind::Unpriced
    }

    fn select(self, costs: &[RecordedCost]) -> impl Iterator<Item = &RecordedCost> {
        costs.iter().filter(move |it| it.plant == self.stock.plant && it.has_left != self.are_receipts())
    }
}

/// Returns the costs that `units` of an event's transfer or trade may have, depending on its accounts.
pub(crate) fn recorded_costs(
    record: RecordView<'_>,
    event: Sequence,
    item: AssetId,
    units: i128,
) -> impl Iterator<Item = RecordedCost> {
    use StockCause::{Moved, Sent, Sold, Traded, Transferred};
    let own = record.value_changes().filter(move |it| it.item == item && it.change.quantity != 0);
    own.filter(|it| matches!(it.cause, Moved | Sent | Sold | Traded | Transferred)).map(move |it| RecordedCost {
        event,
        plant: it.plant,
        has_left: it.change.quantity < 0,
        goods: it.change.scaled_to(units),
    })
}

impl RecordedCost {
    /// Adds the shares of the item's late prices, of which `newest` is the last. Returns `None` if they cannot all be read.
    fn with_late_prices(
        mut self,
        item: AssetId,
        mut newest: Sequence,
        journal: Option<&Journal<'_>>,
    ) -> Option<Valuation> {
        while newest > self.event {
            let record = journal.filter(|it| !it.is_exhausted())?.record(newest)?;
            let repriced = record.view().repriced_items().find(|it| it.item == item)?;
            let own = repriced.shares.iter().filter(|it| (it.event, it.has_left) == (self.event, self.has_left));
            self.goods.value += own.map(|it| it.goods.scaled_to(self.goods.quantity).value).sum::<i128>();
            newest = repriced.previous;
        }
        Some(self.goods)
    }
}

impl Layers {
    /// Returns the index of the layer into which the movement of an event was merged.
    fn merged_into(&self, kind: LayerKind, event: Sequence) -> Option<usize> {
        let mut own = self.layers.iter().filter(|it| it.kind == kind && !it.is_merged());
        let is_older = own.all(|it| it.reference.event > event);
        self.layers.iter().position(|it| is_older && it.kind == kind && it.is_merged())
    }

    /// Gives a movement its own layer again, if it was merged.
    fn unmerge(&mut self, kind: LayerKind, reference: Reference, cost: impl FnOnce() -> Option<Valuation>) {
        let Some(index) = self.merged_into(kind, reference.event) else { return };
        let merged = &mut self.layers[index].goods;
        if let Some(cost) = cost().filter(|cost| cost.quantity < merged.quantity) {
            let goods = Valuation { value: cost.value.min(merged.value).max(0), ..cost };
            *merged -= goods;
            self.layers.insert(index + 1, Layer { kind, reference, goods });
        }
    }
}

impl Values {
    /// Adds the shares of a late cost to the current record, of which `now` is an event.
    pub(super) fn record_shares(&mut self, traced: &[TracedMovement], sign: i128, now: Sequence) {
        for &TracedMovement { item, layer } in traced.iter().filter(|it| it.layer.goods.value != 0) {
            let index = self.repriced_items.iter().position(|it| it.item == item).unwrap_or_else(|| {
                let previous = std::mem::replace(self.repriced.edit(item), now);
                self.repriced_items.push(RepricedItem { item, previous, shares: Vec::new() });
                self.repriced_items.len() - 1
            });
            self.repriced_items[index].shares.push(LateShare {
                event: layer.reference.event,
                has_left: layer.kind != LayerKind::Unpriced,
                goods: Valuation { value: sign * layer.goods.value, ..layer.goods },
            });
        }
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Keeps the shares that a replayed transfer or trade has just taken, because their layers may be merged later.
    pub(super) fn note_traced(&mut self, event: Sequence, postings: &[Posting]) {
        let first = self.plants.values.traced.len();
        for &Posting { account, asset: item, .. } in postings.iter().filter(|it| it.amount.0 > 0) {
            let key = self.stock_key(account, item);
            let shares = &mut self.plants.values;
            if shares.traced[first..].iter().any(|it| it.item == item) {
                continue;
            }
            let lists =
                [shares.deliveries.get(&DeliveryKey { item, account }), key.and_then(|key| shares.receipts.get(&key))];
            for list in lists.into_iter().flatten() {
                let own = list.layers.iter().rev().take_while(|it| it.reference.event == event);
                let own =
                    own.filter(|it| matches!(it.kind, LayerKind::Delivered | LayerKind::Moved | LayerKind::Unpriced));
                shares.traced.extend(own.map(|&layer| TracedMovement { item, layer }));
            }
        }
    }

    /// Rejects a reversal whose exact cost cannot be read. `costs` is `None` if the original's records are missing.
    pub(crate) fn check_cost_of_reversal(
        &self,
        accounts: [AccountId; 2],
        item: AssetId,
        costs: Option<&[RecordedCost]>,
        journal: &Journal<'_>,
    ) -> Result<(), Rejection> {
        self.check_cost(accounts[0], accounts.map(|account| self.stock_key(account, item)), costs, journal)
    }

    /// Like [`Self::check_cost_of_reversal`], for `units` of a trade.
    pub(in crate::plants) fn check_cost_of_trade(
        &self,
        trade: &SettledTrade,
        units: i128,
        journal: &Journal<'_>,
    ) -> Result<(), Rejection> {
        let market = self.market(trade.terms.market).expect("markets are never removed");
        let buying = self.stock_key(trade.terms.buyer, market.base);
        let selling = self.stock_key(trade.terms.seller, market.base);
        if buying == selling {
            return Ok(());
        }
        let is_priced = self.item(market.base).is_some_and(|item| item.currency == market.quote);
        let record = journal.record(trade.original);
        let costs: Option<Vec<_>> =
            record.map(|it| recorded_costs(it.view(), trade.original, market.base, units).collect());
        self.check_cost(trade.terms.buyer, [None, selling], costs.as_deref(), journal)?;
        self.check_cost(trade.terms.buyer, [buying.filter(|_| !is_priced), None], costs.as_deref(), journal)
    }

    fn check_cost(
        &self,
        sender: AccountId,
        stocks: [Option<StockKey>; 2],
        costs: Option<&[RecordedCost]>,
        journal: &Journal<'_>,
    ) -> Result<(), Rejection> {
        let Some(undone) = UndoneLayers::between(stocks).filter(|_| self.has(Rule::ValueInBooks)) else {
            return Ok(());
        };
        let item = undone.stock.item;
        let values = &self.plants.values;
        let list = match undone.are_receipts() {
            true => values.receipts.get(&undone.stock),
            false => values.deliveries.get(&DeliveryKey { item, account: sender }),
        };
        let is_merged = |event| list.is_some_and(|list| list.merged_into(undone.kind, event).is_some());
        let repriced_at = values.repriced.get(&item).copied().unwrap_or_default();
        let is_known = |cost: &RecordedCost| {
            !is_merged(cost.event) || cost.with_late_prices(item, repriced_at, Some(journal)).is_some()
        };
        let are_known = costs.map_or_else(|| !is_merged(Sequence(0)), |costs| undone.select(costs).all(is_known));
        if are_known { Ok(()) } else { Err(Rejection::HistoryArchived) }
    }
}

impl Plants {
    /// Restores the layers that an undo takes. `costs` are newest first.
    pub(super) fn unmerge_undone(
        &mut self,
        undo: Movement,
        stocks: [Option<StockKey>; 2],
        costs: &[RecordedCost],
        journal: Option<&Journal<'_>>,
    ) {
        let Some(original) = undo.undoes else { return };
        let Some(undone @ UndoneLayers { stock, kind }) = UndoneLayers::between(stocks) else { return };
        // The command's check has read the same records, so its late costs must not use up their allowance.
        let journal = journal.map(Journal::with_full_allowance);
        let values = &mut self.values;
        let repriced_at = values.repriced.get(&undo.item).copied().unwrap_or_default();
        let unmerge = |list: &mut Layers| {
            for cost in undone.select(costs) {
                let reference = Reference { event: cost.event, ..original };
                list.unmerge(kind, reference, || cost.with_late_prices(undo.item, repriced_at, journal.as_ref()));
            }
            let traced = values.traced.iter().rev().map(|it| &it.layer);
            for layer in traced.filter(|it| it.kind == kind && original.matches(it.reference)) {
                list.unmerge(kind, layer.reference, || {
                    Some(layer.goods.scaled_to(undo.quantity.min(layer.goods.quantity)))
                });
            }
        };
        match undone.are_receipts() {
            true => values.receipts.update(stock, unmerge),
            false => values.deliveries.update(DeliveryKey { item: undo.item, account: undo.from }, unmerge),
        }
    }
}
