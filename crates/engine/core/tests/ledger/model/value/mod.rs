//! Models the value of stock and of work in progress (docs/reference/stock-value.md), from the model's own events.

mod average;
mod costs;
mod late_prices;
mod movements;
mod purchases;
mod returns;
mod trades;
mod work;

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{Revaluation, RevalueStock};
use counterfoil_core::event::{EventBody, StockValued, Valuation, ValueChange};
use counterfoil_core::types::{
    AccountId, AssetId, ExactPrice, PlantId, PurchaseId, Quantity, StockCause, ValueStage, WorkOrderId,
};

use super::Model;
use super::lots::Movement;

/// The first feature level with a valuation.
pub const VALUE_RULES: u32 = 3;

/// The first feature level at which sales have their own causes, and late prices follow their goods.
const BOOK_RULES: u32 = 4;

/// An item in a plant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct StockId {
    plant: PlantId,
    item: AssetId,
}

/// A row of a plant's value report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    stock: StockId,
    stage: ValueStage,
    cause: StockCause,
}

#[derive(Debug, Clone, Default)]
pub struct Values {
    /// The balance changes of the current record, by event.
    pub movements: BTreeMap<u64, Vec<Movement>>,
    /// The agreed prices of ordered purchases.
    pub purchase_prices: BTreeMap<PurchaseId, ExactPrice>,
    stocks: BTreeMap<StockId, average::Stock>,
    /// The account that sent each asset in each event.
    senders: BTreeMap<(u64, AssetId), AccountId>,
    /// The receipt that the current command names.
    pub named_receipt: Option<u64>,
    /// The stock as the upgrade valued it, until its value is carried over.
    provisional: BTreeMap<StockId, Valuation>,
    costs: costs::Costs,
    returns: returns::Returns,
    history: late_prices::History,
    inputs: BTreeMap<WorkOrderId, work::Inputs>,
    totals: BTreeMap<Row, Valuation>,
    /// The changes of the current record.
    changes: BTreeMap<(Row, Option<WorkOrderId>), Valuation>,
    /// The event that is being valued, and its work order.
    event: u64,
    work_order: Option<WorkOrderId>,
}

/// Returns `value × part ÷ whole`, rounded to the nearest unit. Halves round away from zero.
fn rounded(value: i128, part: i128, whole: i128) -> i128 {
    let exact = value * part;
    exact.signum() * whole.signum() * ((2 * exact.abs() + whole.abs()) / (2 * whole.abs()))
}

/// Returns `quantity` units at the unit cost of `goods`.
fn at_cost_of(goods: Valuation, quantity: i128) -> Valuation {
    Valuation { quantity, value: rounded(goods.value, quantity, goods.quantity) }
}

fn at_price(price: ExactPrice, quantity: i128) -> Valuation {
    let millionths = i128::from(price.amount.0) * 1_000_000 + i128::from(price.millionths);
    Valuation { quantity, value: rounded(millionths, quantity, i128::from(price.per.0) * 1_000_000) }
}

const fn value_only(value: i128) -> Valuation {
    Valuation { quantity: 0, value }
}

/// Removes up to `quantity` units from `goods`. The last units take the remainder of the value.
fn split(goods: &mut Valuation, quantity: i128) -> Valuation {
    let part = if quantity < goods.quantity { at_cost_of(*goods, quantity) } else { *goods };
    *goods -= part;
    part
}

/// Spreads a value in proportion to weights. Each part is rounded from what the earlier ones have left.
fn spread(value: i128, weights: &[i128]) -> Vec<i128> {
    let mut left = Valuation { quantity: weights.iter().map(|it| it.abs()).sum(), value };
    weights.iter().map(|weight| if *weight == 0 { 0 } else { split(&mut left, weight.abs()).value }).collect()
}

impl Values {
    fn report(&mut self, row: Row, change: Valuation) {
        *self.changes.entry((row, self.work_order)).or_default() += change;
    }

    /// Returns the changes of the current record, in one event for each plant.
    fn take_events(&mut self) -> Vec<EventBody> {
        let mut by_plant: BTreeMap<PlantId, Vec<ValueChange>> = BTreeMap::new();
        for ((row, work_order), change) in std::mem::take(&mut self.changes) {
            let total = self.totals.entry(row).or_default();
            *total += change;
            let Row { stock: StockId { plant, item }, stage, cause } = row;
            if change != Valuation::default() {
                let change = ValueChange { plant, item, stage, cause, work_order, change, total: *total };
                by_plant.entry(plant).or_default().push(change);
            }
        }
        let events = by_plant.into_values().map(|changes| StockValued {
            changes,
            returned: vec![],
            repriced: vec![],
            taken: Vec::new(),
        });
        events.map(EventBody::StockValued).collect()
    }
}

impl Model {
    /// Values the events of the current record. Returns the events that report the changes.
    pub(super) fn value_record(&mut self, record: &[EventBody]) -> Vec<EventBody> {
        let movements = std::mem::take(&mut self.values.movements);
        self.values.history.records.insert(self.sequence + 1);
        for (event, body) in (self.sequence + 1..).zip(record) {
            self.values.event = event;
            let movements = movements.get(&event).map_or(&[][..], Vec::as_slice);
            self.values
                .senders
                .extend(movements.iter().rev().filter(|it| it.amount < 0).map(|it| ((event, it.asset), it.account)));
            self.note_settlement(record, body, movements);
            if self.level >= VALUE_RULES && !self.plants.is_empty() {
                self.value_event(record, body, movements);
            }
        }
        self.net_settlements();
        self.values.take_events()
    }

    fn value_event(&mut self, record: &[EventBody], body: &EventBody, movements: &[Movement]) {
        match body {
            EventBody::Transferred(_) | EventBody::PendingPosted(_) | EventBody::LegChanged(_) => {
                self.value_transfer(record, body, movements);
            }
            EventBody::Trade(_) | EventBody::TradeSettled(_) => self.value_trade(movements),
            EventBody::TradeCancelled(it) => self.value_cancellation(&it.trade, movements),
            EventBody::StockMoved(moved) => self.value_stock_move(record, moved),
            EventBody::PurchaseReceived(received) => self.assign_receipts(record, received),
            EventBody::StockRevalued(it) => {
                let stock = StockId { plant: it.plant, item: it.item };
                let difference = self.revalued(stock, it.change) - self.values.held(stock).value;
                self.values.book(stock, StockCause::Revalued, value_only(difference));
            }
            EventBody::ValueCarriedOver(it) => {
                let stock = StockId { plant: it.plant, item: it.item };
                if let Some(opened) = self.values.provisional.remove(&stock) {
                    self.values.reprice_remaining(stock, StockCause::Opened, opened, it.value.0.into());
                }
            }
            EventBody::PlantDefined(_) | EventBody::ItemDefined(_) => self.open_stocks(),
            _ => self.value_work(body),
        }
    }

    /// Values the stock and the open work orders at the upgrade.
    pub(super) fn begin_valuation(&mut self) {
        self.open_stocks();
        let stocks = self.values.stocks.iter().filter(|(_, stock)| stock.held.quantity != 0);
        self.values.provisional = stocks.map(|(id, stock)| (*id, stock.held)).collect();
        for open in self.work_orders.clone() {
            self.open_work_in_progress(&open);
        }
    }

    /// Values the stock that has entered a plant without a movement.
    fn open_stocks(&mut self) {
        for plant in self.plants.clone() {
            for item in self.items.iter().map(|item| item.asset).collect::<Vec<_>>() {
                let stock = StockId { plant: plant.plant, item };
                let posted: i128 = plant.locations.iter().map(|location| self.balance(*location, item).posted).sum();
                let unvalued = posted - self.values.held(stock).quantity;
                if unvalued > 0 {
                    self.values.receive(stock, StockCause::Opened, self.at_standard_cost(item, unvalued));
                } else {
                    self.withdraw(stock, StockCause::Opened, -unvalued);
                }
            }
        }
    }

    /// Returns the stock that a balance belongs to, if the account is a location and the asset is an item.
    fn stock_at(&self, account: AccountId, item: AssetId) -> Option<StockId> {
        let plant = self.plant_of(account)?.plant;
        self.is_item(item).then_some(StockId { plant, item })
    }

    /// Returns the value that a revaluation gives to a stock.
    fn revalued(&self, stock: StockId, change: Revaluation) -> i128 {
        let held = self.values.held(stock);
        match change {
            Revaluation::By(amount) => held.value + i128::from(amount.0),
            Revaluation::Price(price) => at_price(price, held.quantity).value,
        }
    }

    pub(super) fn check_stock_key(&self, plant: PlantId, item: AssetId, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.plant(plant).is_none().then_some(Rejection::UnknownPlant));
        rejections.extend((!self.is_item(item)).then_some(Rejection::UnknownItem));
    }

    pub(super) fn check_revalue(&self, revalue: &RevalueStock, rejections: &mut Vec<Rejection>) {
        let RevalueStock { plant, item, change, .. } = *revalue;
        self.check_stock_key(plant, item, rejections);
        let Valuation { quantity, value } = self.values.held(StockId { plant, item });
        let is_negative = matches!(change, Revaluation::By(amount) if value + i128::from(amount.0) < 0);
        rejections.extend((quantity <= 0 || is_negative).then_some(Rejection::NothingToRevalue));
        if let Revaluation::Price(price) = change {
            let fits = price.is_valid() && price.total(Quantity(quantity.max(0) as u64)) < 1 << 63;
            rejections.extend((!fits).then_some(Rejection::Overflow));
        }
    }
}
