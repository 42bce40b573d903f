//! The value of a cancelled stock movement.
//!
//! A cancellation books the opposite of the movement's changes, including the late prices since then. That leaves the stock
//! as if the movement had never happened, unless a later movement used an average that would have been different without it.
//! Such a movement prevents the cancellation.

use std::collections::{BTreeMap, BTreeSet};

use super::late_cost::Journal;
use super::layers::{Layer, LayerKind};
use super::movements::{has_own_price, purchase_of};
use super::prices::LayerList;
use super::state::Values;
use crate::base::{DeliveryKey, LedgerOf, StockKey};
use crate::command::ReceivedGoods;
use crate::event::{EventBody, RecordView, StockMoved, Valuation, ValueChange, ValueTopic};
use crate::plants::cancellation::{Movement, Obstacle};
use crate::plants::hooks::PlantsHooks;
use crate::rejection::Rejection;
use crate::types::{Sequence, StockCause, StockMoveKind, ValueStage};

/// The changes that a cancellation takes back.
pub(crate) struct CancelledValue {
    changes: Vec<ValueChange>,
    /// The list that has the movement's own cost layers, which follow late prices.
    own_layers: Option<LayerList>,
}

/// How a change of a stock depends on its average.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Costing {
    /// Goods arrived at a cost of their own.
    OwnCost,
    /// Goods left or arrived at the average.
    Average,
    LatePrice,
    Revaluation,
}

impl Costing {
    fn of(record: RecordView<'_>, change: &ValueChange) -> Self {
        let is_estimate = || record.stock_movement().is_some_and(|(_, moved)| !has_own_price(record, moved));
        match (change.cause, change.change.quantity) {
            (StockCause::Revalued | StockCause::Corrected, _) => Self::Revaluation,
            (_, 0) => Self::LatePrice,
            (_, ..0) => Self::Average,
            (StockCause::Adjusted | StockCause::Counted | StockCause::Transferred, _) => Self::Average,
            (StockCause::Supplied, _) if is_estimate() => Self::Average,
            _ => Self::OwnCost,
        }
    }
}

const fn stock_of(change: &ValueChange) -> StockKey {
    StockKey { plant: change.plant, item: change.item }
}

impl Values {
    /// Returns whether the layer of an event may be part of a list's merged layers.
    pub(super) fn may_have_merged(&self, list: LayerList, event: Sequence) -> bool {
        let layers = self.layers(list);
        layers.iter().any(Layer::is_merged) && layers.iter().filter(|it| it.reference.event > event).count() > 1
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the changes that cancelling a movement takes back.
    pub(in crate::plants) fn cancelled_value(
        &self,
        movement: &Movement<'_>,
        journal: &Journal<'_>,
    ) -> Result<CancelledValue, Obstacle> {
        let Movement { record, event, moved } = *movement;
        let stocks = [moved.from, moved.to].map(|account| self.stock_key(account, moved.asset));
        let mut value = CancelledValue { changes: record.value_changes().copied().collect(), own_layers: None };
        let mut unexplained = stocks.iter().flatten().filter(|_| stocks[0] != stocks[1] && moved.quantity.0 > 0);
        // An account has become a location since, or the asset an item.
        if unexplained.any(|key| !value.changes.iter().any(|it| stock_of(it) == *key))
            || [moved.from, moved.to].into_iter().any(|it| self.plants.became_location_after(it, event))
        {
            return Err(Rejection::MovementTooOld.into());
        }
        let own_cost = self.add_late_prices(&mut value, movement, stocks);
        for key in stocks.into_iter().flatten().collect::<BTreeSet<_>>() {
            self.check_later_changes(movement, &value, key, journal)?;
        }
        own_cost?;
        Ok(value)
    }

    /// Replaces the recorded cost of a receipt or a delivery with that of its layers. All its units must still be there.
    fn add_late_prices(
        &self,
        value: &mut CancelledValue,
        movement: &Movement<'_>,
        stocks: [Option<StockKey>; 2],
    ) -> Result<(), Rejection> {
        let Movement { record, event, moved } = *movement;
        let (cause, list) = match (stocks, moved.kind) {
            ([Some(from), Some(to)], _) if from != to => (StockCause::Moved, LayerList::Unassigned(to)),
            ([Some(_), None], StockMoveKind::Issue) => {
                (StockCause::Issued, LayerList::Deliveries(DeliveryKey { item: moved.asset, account: moved.to }))
            }
            ([None, Some(to)], StockMoveKind::Receipt) if purchase_of(record).is_none() => {
                (StockCause::Supplied, LayerList::Unassigned(to))
            }
            ([None, Some(to)], StockMoveKind::Receipt) => {
                let lists = self.lists_with(to, ReceivedGoods::Receipt(event));
                (StockCause::Supplied, lists.first().copied().unwrap_or(LayerList::Bought(to)))
            }
            _ => return Ok(()),
        };
        let values = &self.plants.values;
        let own = values.layers(list).iter().filter(|it| it.reference.event == event);
        let current: Valuation = own.map(|layer| layer.goods).sum();
        for change in value.changes.iter_mut().filter(|it| it.cause == cause) {
            if change.change.quantity.abs() != current.quantity {
                let is_merged = values.may_have_merged(list, event) && current.quantity == 0;
                return Err(if is_merged { Rejection::MovementTooOld } else { Rejection::GoodsReturned });
            }
            change.change.value = change.change.quantity.signum() * current.value;
        }
        value.own_layers = Some(list);
        Ok(())
    }

    /// Rejects a cancellation if a later change of a stock depends on the movement. Names the last such change.
    fn check_later_changes(
        &self,
        movement: &Movement<'_>,
        value: &CancelledValue,
        key: StockKey,
        journal: &Journal<'_>,
    ) -> Result<(), Obstacle> {
        let own: Valuation = value.changes.iter().filter(|it| stock_of(it) == key).map(|it| it.change).sum();
        let follows_late_prices = value.own_layers.is_some() && movement.record.taken_layers().next().is_none();
        // Whether a later average could be another without the movement. An equal one proves nothing: a price can be corrected.
        let mut has_changed_average = own.quantity > 0 || movement.moved.kind == StockMoveKind::Return;
        let mut obstacle = None;
        for event in self.later_changes(key, movement, journal)? {
            let later = journal.record(event).filter(|_| !journal.is_exhausted()).ok_or(Rejection::MovementTooOld)?;
            let later = later.view();
            if journal.is_void(later) {
                continue;
            }
            let mut depends = movement.is_used_by(later);
            for change in later.value_changes().filter(|it| stock_of(it) == key && it.stage == ValueStage::Stock) {
                depends |= match Costing::of(later, change) {
                    Costing::OwnCost => false,
                    Costing::Average => has_changed_average,
                    Costing::LatePrice => !follows_late_prices,
                    Costing::Revaluation => true,
                };
                // Even goods that arrived at the average may have been invoiced since.
                has_changed_average |= change.change.quantity > 0;
            }
            obstacle = depends.then_some(later.sequence).or(obstacle);
        }
        obstacle.map_or(Ok(()), |later| Err(Obstacle::Later(later)))
    }

    /// Returns the events that have changed or confirmed a stock since a movement, oldest first.
    fn later_changes(
        &self,
        key: StockKey,
        movement: &Movement<'_>,
        journal: &Journal<'_>,
    ) -> Result<BTreeSet<Sequence>, Rejection> {
        let (mut events, after) = (BTreeSet::new(), movement.record.last_sequence());
        let changes = self.plants.values.totals_of(key, ValueStage::Stock).map(|(cause, _)| cause);
        let counts = [movement.moved.from, movement.moved.to].map(|it| ValueTopic::MatchingCount(it, key.item));
        for topic in changes.map(|cause| ValueTopic::Stock(key.plant, key.item, cause)).chain(counts) {
            let later = std::iter::successors(journal.next_event(topic, after), |it| journal.next_event(topic, *it));
            events.extend(later.take(Journal::RECORDS_MAX as usize));
        }
        if events.len() < Journal::RECORDS_MAX as usize { Ok(events) } else { Err(Rejection::MovementTooOld) }
    }

    /// Books the opposite of a movement's changes, and restores the cost layers.
    pub(in crate::plants) fn cancel_value(&mut self, movement: &Movement<'_>, value: &CancelledValue) {
        let Movement { record, event, moved } = *movement;
        let taken_from = match purchase_of(record) {
            Some(purchase) => self.list_of_purchase(purchase),
            None => LayerList::Deliveries(DeliveryKey { item: moved.asset, account: moved.from }),
        };
        let values = &mut self.plants.values;
        for key in value.changes.iter().map(stock_of).collect::<BTreeSet<_>>() {
            let own = || value.changes.iter().filter(|it| stock_of(it) == key);
            own().for_each(|it| values.note(key, ValueStage::Stock, it.cause, -it.change));
            let (stock, change) = (values.stocks.edit(key), -own().map(|it| it.change).sum::<Valuation>());
            // Neither the cancelled goods nor a cancelled withdrawal that emptied the stock may leave an estimate.
            if stock.held.quantity <= 0 && change.quantity > 0 {
                stock.last = Valuation::default();
            }
            stock.include_cost(change);
            stock.held += change;
            stock.costs = stock.costs.filter(|_| stock.held.quantity > 0);
            values.clear_wrong_sign(key);
        }
        if let Some(list) = value.own_layers {
            values.update_layers(list, |list| list.layers.retain(|it| it.reference.event != event));
        }
        for layer in record.taken_layers() {
            values.update_layers(taken_from, |list| list.put_back(*layer));
        }
        if moved.kind == StockMoveKind::Receipt {
            values.forget_returned_lots(movement);
        }
    }
}

impl Values {
    /// Lets the lots of a cancelled return be returned again.
    fn forget_returned_lots(&mut self, movement: &Movement<'_>) {
        let Movement { record, event, moved } = *movement;
        let mut of_delivery = BTreeMap::<Sequence, u64>::new();
        for layer in record.taken_layers() {
            *of_delivery.entry(layer.reference.event).or_default() += layer.goods.quantity as u64;
        }
        self.returns.update(DeliveryKey { item: moved.asset, account: moved.from }, |returned| {
            for lot in record.lot_moves(event) {
                let mut left = lot.quantity.0;
                for entry in returned.iter_mut().filter(|it| it.number == lot.lot) {
                    let Some(taken) = of_delivery.get_mut(&entry.delivery) else { continue };
                    let part = left.min(entry.quantity.0).min(*taken);
                    entry.quantity.0 -= part;
                    *taken -= part;
                    left -= part;
                }
            }
            returned.retain(|it| it.quantity.0 > 0);
        });
    }
}

impl Movement<'_> {
    /// Returns whether a later record relies on this movement whatever its cost: it counted the goods or returned them.
    fn is_used_by(&self, later: RecordView<'_>) -> bool {
        let Self { record, event, moved } = *self;
        let has_counted = |count: &StockMoved| {
            count.kind == StockMoveKind::Count
                && [moved.from, moved.to].contains(&count.location)
                && count.lot.is_none_or(|lot| record.lot_moves(event).iter().any(|it| it.lot == lot))
        };
        // Returns of one delivery reopen its lines in order, so they are cancelled in the opposite order.
        let has_reopened_part = record.bodies().any(|it| matches!(it, EventBody::DemandRestored(it) if it.is_part));
        let is_own = |layer: &Layer| {
            layer.reference.event == event
                || has_reopened_part
                    && layer.kind == LayerKind::Delivered
                    && record.taken_layers().any(|it| it.reference == layer.reference)
        };
        later.stock_movement().is_some_and(|(_, it)| has_counted(it)) || later.taken_layers().any(is_own)
    }
}
