//! Recomputes the value of each movement from the commands and their prices, and compares it with the reported changes.
//! The oracle shares only type definitions with the core, and keeps the whole history.
//!
//! Every reported change must have been predicted. A prediction has no amount where the rules leave room: for a
//! correction, and for whatever follows one in the same record. The oracle does not follow a late price at feature
//! level 4, which `late_price.rs` checks, so it then no longer relies on the costs that it remembers for those items.

mod disassembly;
mod trades;

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, Receipt, ReceiptTerms, Revaluation, Transfer, TransferMode};
use counterfoil_core::event::{EventBody, Posting, Record, SettledTrade, StockMoved, Valuation};
use counterfoil_core::production::records::Purchase;
use counterfoil_core::types::StockCause::{self, *};
use counterfoil_core::types::*;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::fold::Fold;

use super::factory::{DEALER, GLUE, LIST_PRICE, SUPPLIER};
use super::movements::{Kind, Movement, Name, only_lot, remember, take_lot, take_newest};
use super::work::OrderCost;

/// The cases that the histories must contain.
pub const CASES: &[&str] = &[
    "at the average",
    "at the last average",
    "at standard cost",
    "covers negative stock",
    "between plants",
    "reversal between plants",
    "trade between plants in another currency",
    "priced receipt",
    "purchase at its price",
    "planned purchase at list price",
    "repriced receipt",
    "unpriced receipt before a newer priced one",
    "priced goods keep their price",
    "priced goods get a stated price",
    "return to the supplier",
    "return of the newest delivery",
    "return of a named delivery",
    "return of uncovered goods",
    "unknown delivery",
    "reversed receipt",
    "reversed return",
    "bought",
    "cancelled or corrected purchase",
    "record without a command",
    "disassembly by cost",
    "disassembly by quantity",
    "disassembly without parts",
    "revalued",
    "opened",
    "carried over",
    "corrected",
];

pub type Key = (PlantId, AssetId);

/// Returns `value × part ÷ whole`, rounded to nearest.
pub fn rounded(value: i128, part: i128, whole: i128) -> i128 {
    (value * part * whole).signum() * ((2 * (value * part).abs() + whole.abs()) / (2 * whole.abs()))
}

/// Removes up to `quantity` units from `from`, at its average cost.
pub fn take(from: &mut Valuation, quantity: i128) -> Valuation {
    let quantity = quantity.min(from.quantity);
    let part =
        Valuation { quantity, value: if quantity == 0 { 0 } else { rounded(from.value, quantity, from.quantity) } };
    *from -= part;
    part
}

fn at_price(price: ExactPrice, quantity: i128) -> Valuation {
    let millionths = i128::from(price.amount.0) * 1_000_000 + i128::from(price.millionths);
    Valuation { quantity, value: rounded(millionths, quantity, i128::from(price.per.0) * 1_000_000) }
}

#[derive(Default)]
pub struct Oracle {
    pub coverage: Coverage,
    /// The value that has entered, minus the value that has left.
    pub net_inflow: i128,
    /// The settled transfers, and the transactions.
    pub transfers: Vec<(CommandId, Option<Transfer>)>,
    pub orders: BTreeMap<WorkOrderId, OrderCost>,
    stock: BTreeMap<Key, Valuation>,
    last_stock: BTreeMap<Key, Valuation>,
    provisional: BTreeMap<Key, i128>,
    delivered: BTreeMap<(AssetId, AccountId), Vec<Movement>>,
    received: BTreeMap<Key, Vec<Movement>>,
    prices: BTreeMap<PurchaseId, ExactPrice>,
    purchased: BTreeMap<PurchaseId, Vec<Movement>>,
    /// The lot of the current stock movement, if it has exactly one.
    lot: Option<Code>,
    /// The lot that the current stock movement names.
    named_lot: Option<Code>,
    /// The lots that each event has moved. Those of a correction count for its original trade.
    moved_lots: BTreeMap<Sequence, BTreeSet<Code>>,
    /// The account that sent each item in each event.
    senders: BTreeMap<(Sequence, AssetId), AccountId>,
    /// The units that came back from each account without a known lot.
    unmatched: BTreeMap<(AssetId, AccountId), i128>,
    /// The predicted changes of the current record.
    expected: BTreeMap<(Key, ValueStage, StockCause), Option<i128>>,
    /// The stock whose average the oracle does not know until the end of the record.
    corrected: BTreeSet<Key>,
    /// Set once a remembered cost may differ from the ledger's. From then on only conservation is checked.
    is_unsure: bool,
    /// The items whose remembered costs a late price may have changed.
    outdated: BTreeSet<AssetId>,
    /// Whether the current record depends on such a cost.
    uses_outdated: bool,
}

fn key_of(fold: &Fold, account: AccountId, item: AssetId) -> Option<Key> {
    let plant = fold.production.plants.values().find(|plant| plant.locations.contains(&account))?;
    fold.production.items.contains_key(&item).then_some((plant.plant, item))
}

impl Oracle {
    /// Returns the item, receiver, event and remaining quantity of each delivery.
    pub fn deliveries(&self) -> impl Iterator<Item = (AssetId, AccountId, Sequence, u64)> {
        self.delivered.iter().flat_map(|(&(item, account), list)| {
            list.iter().map(move |it| (item, account, it.name.0.unwrap(), it.goods.quantity as u64))
        })
    }

    /// Checks a record that the fold has already applied.
    pub fn check(&mut self, record: &Record, command: Option<&Body>, fold: &Fold) {
        self.note_prices(record, command, fold);
        if fold.level <= super::UNVALUED {
            return;
        }
        self.check_named_delivery(record, command, fold);
        for (event, body, postings) in record.view().events() {
            self.predict(record, command, (event, body, postings), fold);
        }
        let mut actual = BTreeMap::new();
        for body in record.view().bodies() {
            let EventBody::StockValued(valued) = body else { continue };
            for it in &valued.changes {
                *actual.entry(((it.plant, it.item), it.stage, it.cause.reported())).or_insert(0) += it.change.value;
                if self.uses_outdated {
                    self.outdated.insert(it.item);
                    it.work_order.into_iter().for_each(|id| self.orders.entry(id).or_default().is_irregular = true);
                }
                let is_internal = matches!(it.cause, Consumed | Made | Moved | Disassembled);
                self.net_inflow += if is_internal { 0 } else { it.change.value };
                self.coverage.see_if(it.cause == Corrected, "corrected");
                self.coverage.see_if(command.is_none() && it.cause == Traded, "record without a command");
            }
        }
        let is_unsure = std::mem::take(&mut self.uses_outdated) || self.is_unsure;
        self.coverage.see(if is_unsure { "records checked for conservation only" } else { "records recomputed" });
        for key in actual.keys().chain(self.expected.keys()).filter(|_| !is_unsure) {
            let (actual, expected) =
                (actual.get(key).copied().unwrap_or(0), self.expected.get(key).unwrap_or(&Some(0)));
            assert!(
                expected.is_none_or(|it| it == actual),
                "{key:?}: expected {expected:?} for {command:?} in {record:?}"
            );
        }
        self.expected.clear();
        self.corrected.clear();
        self.stock.clone_from(&fold.values.stock);
    }

    fn note_prices(&mut self, record: &Record, command: Option<&Body>, fold: &Fold) {
        match (command, &record.events[0].body) {
            (Some(Body::PlacePricedOrder(order)), EventBody::PurchaseOrdered(it)) if !order.older_form => {
                self.prices.insert(it.purchase.id, order.prices[0].unwrap());
            }
            (Some(Body::PlacePricedOrder(priced)), EventBody::PurchaseOrdered(it)) => {
                let price = Some(priced.order.lines[0].price).filter(|price| price.0 > 0).unwrap_or(LIST_PRICE);
                self.prices.insert(it.purchase.id, ExactPrice::per_unit(price, fold.assets[&it.purchase.item].scale));
            }
            (Some(Body::Transfer(_)), EventBody::Transferred(it)) if it.transfer.mode == TransferMode::Immediate => {
                self.transfers.push((it.id, Some(it.transfer.clone())));
            }
            (Some(Body::Transaction(_)), EventBody::LegChanged(it)) => self.transfers.push((it.transaction, None)),
            _ => {}
        }
    }

    fn check_named_delivery(&mut self, record: &Record, command: Option<&Body>, fold: &Fold) {
        let Some(Body::ReceiveGoods(receive)) = command.filter(|_| !self.is_unsure) else { return };
        let (Receipt::Stock(it), Some(event)) = (&receive.receipt, receive.terms.delivery) else { return };
        let list = self.delivered.get(&(it.asset, it.from)).into_iter().flatten().filter(|of| of.kind != Kind::Sent);
        let delivered: u64 = list.filter(|of| of.name.0 == Some(event)).map(|of| of.goods.quantity as u64).sum();
        // Goods that come from a plant's location count as a stock transfer, never as the return of a delivery.
        let is_known = key_of(fold, it.from, it.asset).is_none() && delivered >= it.quantity.0;
        match record.events[0].body {
            EventBody::Rejected(ref it) if it.reason == Rejection::UnknownDelivery => {
                assert!(!is_known, "{receive:?}");
                self.coverage.see("unknown delivery");
            }
            EventBody::Rejected(_) => {}
            _ => assert!(is_known, "{receive:?}"),
        }
    }

    fn note_late_price(&mut self, fold: &Fold, item: AssetId, is_repriced: bool) {
        if is_repriced && fold.level >= 4 {
            self.outdated.insert(item);
            self.uses_outdated = true;
        }
    }

    /// Notes that the current record uses the remembered cost of some units.
    pub fn recall_cost(&mut self, item: AssetId, quantity: i128) {
        self.uses_outdated |= quantity != 0 && self.outdated.contains(&item);
    }

    /// Adds to a predicted change. `None` allows any amount.
    pub fn expect(&mut self, key: Key, stage: ValueStage, cause: StockCause, value: Option<i128>) {
        let sum = self.expected.entry((key, stage, cause)).or_insert(Some(0));
        *sum = sum.zip(value).map(|(sum, value)| sum + value);
    }

    pub fn held(&self, key: Key) -> Valuation {
        self.stock.get(&key).copied().unwrap_or_default()
    }

    /// Allows a `Corrected` change of any amount. Such a change adjusts the cost of goods that have already left the
    /// stock.
    pub fn allow_correction(&mut self, key: Key) {
        self.expect(key, ValueStage::Stock, Corrected, None);
        self.corrected.insert(key);
    }

    /// Predicts a change of stock.
    pub fn change(&mut self, key: Key, cause: StockCause, change: Valuation) {
        let before = self.held(key);
        if before.quantity > 0 && before.quantity + change.quantity <= 0 {
            self.is_unsure |= self.corrected.contains(&key);
            self.last_stock.insert(key, before);
        }
        if before.quantity < 0 && change.quantity > 0 {
            self.coverage.see("covers negative stock");
            self.allow_correction(key);
            if before.quantity + change.quantity == 0 {
                self.last_stock.insert(key, change);
            }
        }
        self.stock.insert(key, before + change);
        self.expect(key, ValueStage::Stock, cause, Some(change.value));
    }

    /// Predicts that goods leave the stock at the cost at which they were received.
    pub fn send_back(&mut self, key: Key, cause: StockCause, goods: Valuation) {
        self.recall_cost(key.1, goods.quantity);
        if goods.quantity > 0 {
            self.change(key, cause, -goods);
            self.allow_correction(key);
        }
    }

    /// Predicts an additional cost of `value` for `quantity` units that were received earlier. The part that the
    /// remaining stock cannot absorb is predicted as a `Corrected` change.
    pub fn reprice(&mut self, key: Key, cause: StockCause, quantity: i128, value: i128) {
        let held = self.held(key);
        let carried = if quantity > 0 { rounded(value, held.quantity.clamp(0, quantity), quantity) } else { 0 };
        let carried = if held.quantity > 0 { carried.max(-held.value) } else { 0 };
        self.change(key, cause, Valuation { quantity: 0, value });
        self.change(key, Corrected, Valuation { quantity: 0, value: carried - value });
    }

    fn at_standard(fold: &Fold, item: AssetId, quantity: i128) -> Valuation {
        let price = ExactPrice::per_unit(fold.production.items[&item].standard_cost, fold.assets[&item].scale);
        at_price(price, quantity)
    }

    fn at_average(&mut self, fold: &Fold, key: Key, quantity: i128) -> Valuation {
        self.is_unsure |= quantity != 0 && self.corrected.contains(&key);
        self.recall_cost(key.1, if self.held(key).quantity == 0 { quantity } else { 0 });
        let last = self.last_stock.get(&key).copied().filter(|last| last.value > 0);
        let (case, cost) = match (self.held(key), last) {
            (held, _) if held.quantity != 0 => ("at the average", held),
            (_, Some(last)) => ("at the last average", last),
            _ => ("at standard cost", Self::at_standard(fold, key.1, 1_000)),
        };
        self.coverage.see_if(quantity != 0, case);
        Valuation { quantity, value: rounded(cost.value, quantity, cost.quantity) }
    }

    /// Predicts a change in either direction at the average cost, and returns it.
    pub fn change_at_average(&mut self, fold: &Fold, key: Key, cause: StockCause, quantity: i128) -> Valuation {
        let change = self.at_average(fold, key, quantity);
        self.change(key, cause, change);
        change
    }

    fn predict(
        &mut self,
        record: &Record,
        command: Option<&Body>,
        event: (Sequence, &EventBody, &[Posting]),
        fold: &Fold,
    ) {
        let (sequence, body, postings) = event;
        let original = SettledTrade::of(sequence, record.stamp.time, body).map_or(sequence, |it| it.original);
        self.moved_lots.entry(original).or_default().extend(record.view().lot_moves(sequence).iter().map(|it| it.lot));
        for debit in postings.iter().filter(|it| it.amount.0 < 0) {
            self.senders.entry((original, debit.asset)).or_insert(debit.account);
        }
        (self.lot, self.named_lot) = match body {
            EventBody::StockMoved(moved) => (only_lot(record, moved), moved.lot),
            _ => (None, None),
        };
        match (body, command) {
            (EventBody::StockMoved(moved), Some(Body::Disassemble(it))) if moved.asset == it.product.component => {
                self.disassemble(it, fold);
            }
            (EventBody::StockMoved(_), Some(Body::Disassemble(_))) => {}
            (EventBody::StockMoved(moved), Some(command)) => self.move_stock(record, command, sequence, moved, fold),
            (EventBody::PurchaseReceived(it), Some(command)) if sequence == record.sequence => {
                self.claim_receipts(&it.purchase, it.quantity.0.into(), command, fold);
            }
            (EventBody::Transferred(_) | EventBody::PendingPosted(_) | EventBody::LegChanged(_), Some(command)) => {
                let [debit, credit] = postings else { return };
                let leg = if let EventBody::LegChanged(it) = body { it.leg } else { 0 };
                let undone = match command {
                    Body::ReverseTransfer(it) => Some((None, Some((it.original, leg)))),
                    Body::ReverseTransaction(it) => Some((None, Some((it.original, leg)))),
                    _ => None,
                };
                // The undoing of a refund moves the payment's goods again.
                let id =
                    record.view().reversed_transactions().nth(1).or(body.settled_transfer()).or(body.transaction());
                let name = (Some(sequence), id.map(|id| (id, leg)));
                let goods = (debit.asset, credit.amount.0.into());
                self.transfer(fold, [debit.account, credit.account], goods, Transferred, name, undone);
            }
            (EventBody::Trade(_) | EventBody::TradeSettled(_) | EventBody::TradeCancelled(_), _) => {
                self.trade(record, event, fold);
            }
            (EventBody::StockRevalued(it), _) => {
                let (key, held) = ((it.plant, it.item), self.held((it.plant, it.item)));
                let value = match it.change {
                    Revaluation::Price(price) => at_price(price, held.quantity).value - held.value,
                    Revaluation::By(amount) => amount.0.into(),
                };
                self.coverage.see("revalued");
                self.change(key, Revalued, Valuation { quantity: 0, value });
            }
            (EventBody::ValueCarriedOver(it), _) => {
                if let Some(quantity) = self.provisional.remove(&(it.plant, it.item)) {
                    self.coverage.see("carried over");
                    let value = i128::from(it.value.0) - Self::at_standard(fold, it.item, quantity).value;
                    self.reprice((it.plant, it.item), Opened, quantity, value);
                }
            }
            (EventBody::PlantDefined(_) | EventBody::ItemDefined(_), _) => self.open(fold),
            (EventBody::FeatureLevelRaised(_), _) => {
                self.open(fold);
                self.provisional =
                    self.stock.iter().map(|(key, it)| (*key, it.quantity)).filter(|it| it.1 != 0).collect();
                self.open_orders(fold);
            }
            _ => self.work(body, fold),
        }
    }

    fn open(&mut self, fold: &Fold) {
        for (key, stock) in &fold.values.stock {
            let quantity = stock.quantity - self.held(*key).quantity;
            self.coverage.see_if(quantity > 0, "opened");
            self.change(*key, Opened, Self::at_standard(fold, key.1, quantity));
        }
    }

    fn receive(&mut self, key: Key, cause: StockCause, name: Name, goods: Valuation, kind: Kind) {
        self.change(key, cause, goods);
        self.is_unsure |=
            remember(self.received.entry(key).or_default(), Movement { name, lot: self.lot, goods, kind });
    }

    fn deliver(&mut self, fold: &Fold, key: Key, (to, quantity): (AccountId, i128), cause: StockCause, name: Name) {
        let in_stock = self.held(key).quantity.max(0);
        let mut uncovered = -self.change_at_average(fold, key, cause, -quantity);
        let list = self.delivered.entry((key.1, to)).or_default();
        for (kind, goods) in [(Kind::Delivered, take(&mut uncovered, in_stock)), (Kind::Uncovered, uncovered)] {
            self.is_unsure |= remember(list, Movement { name, lot: self.lot, goods, kind });
        }
    }

    /// Predicts the return of delivered goods, and returns the quantity that was never delivered.
    fn take_back(
        &mut self,
        fold: &Fold,
        key: Key,
        (from, quantity): (AccountId, i128),
        cause: StockCause,
        named: Option<Name>,
    ) -> i128 {
        let list = self.delivered.entry((key.1, from)).or_default();
        let before: Vec<Valuation> = list.iter().map(|it| it.goods).collect();
        let own = take_newest(list, quantity, |it| named.is_some_and(|name| it.has_name(name)));
        let keeps_lots = cause == Issued && from == DEALER && key.1 == GLUE && fold.level >= 4 && named.is_none();
        self.is_unsure |= keeps_lots && self.lot.is_none() && !list.is_empty();
        let lot = if keeps_lots { self.lot } else { self.named_lot };
        let unmatched = self.unmatched.entry((key.1, from)).or_default();
        let newest = if let Some(lot) = lot.filter(|_| fold.level >= 4 && named.is_none()) {
            let lots = |it: &Movement| &self.moved_lots[&it.name.0.unwrap()];
            let has_lot = |it: &Movement| it.kind != Kind::Sent && it.goods.quantity > 0 && lots(it).contains(&lot);
            // The oracle does not count the units of each lot in a delivery.
            self.is_unsure |= list.iter().any(|it| has_lot(it) && lots(it).len() > 1);
            let matched = take_newest(list, quantity, has_lot);
            let displaced = (quantity - matched.quantity).min(*unmatched);
            *unmatched -= displaced;
            matched + take_lot(list, displaced, None)
        } else {
            let newest = take_lot(list, quantity - own.quantity, self.named_lot);
            *unmatched += if fold.level >= 4 && named.is_none() { newest.quantity } else { 0 };
            newest
        };
        let taken = list.iter().zip(before).filter(|(it, _)| it.kind == Kind::Uncovered);
        let uncovered: Vec<Valuation> = taken.map(|(it, before)| before - it.goods).collect();
        self.coverage.see_if(own.quantity > 0, "return of a named delivery");
        self.coverage.see_if(newest.quantity > 0, "return of the newest delivery");
        let mut goods = own + newest;
        self.recall_cost(key.1, goods.quantity);
        for part in uncovered {
            self.coverage.see_if(part.quantity > 0, "return of uncovered goods");
            goods += self.at_average(fold, key, part.quantity) - part;
        }
        self.change(key, cause, goods);
        quantity - goods.quantity
    }

    /// Predicts that the goods of a receipt go back, and returns the quantity that the receipt does not cover.
    fn undo_receipt(&mut self, key: Key, quantity: i128, cause: StockCause, named: Option<Name>) -> i128 {
        let list = self.received.entry(key).or_default();
        let goods =
            take_newest(list, quantity, |it| it.kind != Kind::Returned && named.is_some_and(|name| it.has_name(name)));
        self.coverage.see_if(goods.quantity > 0, "reversed receipt");
        self.send_back(key, cause, goods);
        quantity - goods.quantity
    }

    /// Predicts a movement without a price.
    fn transfer(
        &mut self,
        fold: &Fold,
        [from, to]: [AccountId; 2],
        (item, quantity): (AssetId, i128),
        cause: StockCause,
        name: Name,
        undone: Option<Name>,
    ) {
        match (key_of(fold, from, item), key_of(fold, to, item)) {
            (Some(sender), Some(receiver)) if sender != receiver => {
                self.coverage.see("between plants");
                let is_undone = |it: &Movement| undone.is_some_and(|name| it.has_name(name));
                take_newest(self.received.entry(sender).or_default(), quantity, is_undone);
                let back = take_newest(self.delivered.entry((item, from)).or_default(), quantity, is_undone);
                self.coverage.see_if(back.quantity > 0, "reversal between plants");
                self.send_back(sender, Moved, back);
                let goods = back - self.change_at_average(fold, sender, Moved, back.quantity - quantity);
                self.receive(receiver, Moved, name, goods, Kind::Priced);
                if name.1.is_some() {
                    let sent = self.delivered.entry((item, to)).or_default();
                    self.is_unsure |= remember(sent, Movement { name, lot: None, goods, kind: Kind::Sent });
                }
            }
            (Some(key), None) => {
                let before = self.held(key);
                let rest = self.undo_receipt(key, quantity, cause, undone);
                if fold.level >= 4 && name.1.is_some() {
                    let sent = Movement { name, lot: None, goods: before - self.held(key), kind: Kind::Sent };
                    self.is_unsure |= remember(self.delivered.entry((item, to)).or_default(), sent);
                }
                let is_undone = |it: &Movement| undone.is_some_and(|name| it.has_name(name));
                let goods = take_newest(self.received.entry(key).or_default(), rest, is_undone);
                self.coverage.see_if(goods.quantity > 0, "reversed return");
                self.send_back(key, cause, goods);
                let again = Movement { name, lot: None, goods, kind: Kind::Delivered };
                self.is_unsure |= remember(self.delivered.entry((item, to)).or_default(), again);
                self.deliver(fold, key, (to, rest - goods.quantity), cause, name);
            }
            (None, Some(key)) => {
                let is_undone = |it: &Movement| it.kind == Kind::Sent && undone.is_some_and(|name| name.1 == it.name.1);
                let again = take_newest(self.delivered.entry((item, from)).or_default(), quantity, is_undone);
                self.recall_cost(item, again.quantity);
                self.receive(key, cause, name, again, Kind::Unpriced);
                let quantity = quantity - again.quantity;
                let before = self.held(key);
                let rest = self.take_back(fold, key, (from, quantity), cause, undone);
                if fold.level >= 4 && name.1.is_some() {
                    let returned = Movement { name, lot: None, goods: self.held(key) - before, kind: Kind::Returned };
                    self.is_unsure |= remember(self.received.entry(key).or_default(), returned);
                }
                let goods = self.at_average(fold, key, rest);
                self.receive(key, if cause == Issued { Supplied } else { cause }, name, goods, Kind::Unpriced);
            }
            _ => {}
        }
    }

    fn price_of(&mut self, purchase: &Purchase, command: &Body, fold: &Fold) -> ExactPrice {
        let ordered = self.prices.get(&purchase.id).copied();
        self.coverage.see(if ordered.is_some() { "purchase at its price" } else { "planned purchase at list price" });
        let listed = ExactPrice::per_unit(LIST_PRICE, fold.assets[&purchase.item].scale);
        terms_of(command).price.or(ordered).unwrap_or(listed)
    }

    fn move_stock(&mut self, record: &Record, command: &Body, event: Sequence, moved: &StockMoved, fold: &Fold) {
        let StockMoved { kind, location, from, to, asset, .. } = *moved;
        let Some(key) = key_of(fold, location, asset) else { return };
        let (quantity, name, terms) = (i128::from(moved.quantity.0), (Some(event), None), terms_of(command));
        let change = if from == location { -quantity } else { quantity };
        let purchase = record.view().bodies().find_map(|body| match body {
            EventBody::PurchaseReceived(it) if from == SUPPLIER => Some(it.purchase),
            EventBody::PurchaseReturned(it) => Some(it.purchase),
            _ => None,
        });
        match (kind, purchase, terms.price.filter(|_| from == SUPPLIER)) {
            (StockMoveKind::Scrap, ..) => _ = self.change_at_average(fold, key, Scrapped, change),
            (StockMoveKind::Count, ..) => _ = self.change_at_average(fold, key, Counted, change),
            (StockMoveKind::Adjustment, ..) => _ = self.change_at_average(fold, key, Adjusted, change),
            (StockMoveKind::Return, Some(purchase), _) => {
                self.coverage.see("return to the supplier");
                let goods = take_lot(self.purchased.entry(purchase.id).or_default(), quantity, self.lot);
                self.send_back(key, Supplied, goods + at_price(self.prices[&purchase.id], quantity - goods.quantity));
            }
            (_, Some(purchase), _) => {
                let goods = at_price(self.price_of(&purchase, command, fold), quantity);
                let receipt = Movement { name, lot: self.lot, goods, kind: Kind::Priced };
                self.is_unsure |= remember(self.purchased.entry(purchase.id).or_default(), receipt);
                self.change(key, Supplied, goods);
            }
            (_, None, Some(price)) => {
                self.coverage.see("priced receipt");
                self.receive(key, Supplied, name, at_price(price, quantity), Kind::Priced);
            }
            _ => self.transfer(
                fold,
                [from, to],
                (asset, quantity),
                Issued,
                name,
                terms.delivery.map(|it| (Some(it), None)),
            ),
        }
    }

    /// Predicts a purchase receipt for goods that arrived earlier.
    fn claim_receipts(&mut self, purchase: &Purchase, quantity: i128, command: &Body, fold: &Fold) {
        let key = (purchase.plant, purchase.item);
        let list = self.received.entry(key).or_default();
        let newest_is_priced = list.iter().rfind(|it| it.goods.quantity > 0).is_some_and(|it| it.kind == Kind::Priced);
        let (mut claimed, mut left) = (Vec::new(), quantity);
        let takes_any = fold.level < 5 || !self.prices.contains_key(&purchase.id);
        let is_eligible = |it: &Movement| takes_any || self.senders[&(it.name.0.unwrap(), key.1)] == SUPPLIER;
        for kind in [Kind::Unpriced, Kind::Priced] {
            for it in list.iter_mut().rev().filter(|it| it.kind == kind && is_eligible(it)) {
                let goods = take(&mut it.goods, left);
                left -= goods.quantity;
                claimed.extend((goods.quantity > 0).then_some(Movement { goods, ..*it }));
            }
        }
        let [unpriced, priced] = [Kind::Unpriced, Kind::Priced].map(|kind| claimed.iter().any(|it| it.kind == kind));
        let is_stated = terms_of(command).price.is_some();
        self.coverage.see_if(newest_is_priced && unpriced, "unpriced receipt before a newer priced one");
        self.coverage.see_if(unpriced, "repriced receipt");
        self.coverage.see_if(priced && is_stated, "priced goods get a stated price");
        self.coverage.see_if(priced && !is_stated, "priced goods keep their price");
        let is_repriced = |it: &Movement| is_stated || it.kind == Kind::Unpriced;
        let old: Valuation = claimed.iter().filter(|it| is_repriced(it)).map(|it| it.goods).sum();
        let mut paid = at_price(self.price_of(purchase, command, fold), old.quantity);
        self.note_late_price(fold, key.1, old.quantity > 0);
        self.reprice(key, Supplied, old.quantity, paid.value - old.value);
        for it in claimed.into_iter().rev() {
            let goods = if is_repriced(&it) { take(&mut paid, it.goods.quantity) } else { it.goods };
            self.is_unsure |= remember(self.purchased.entry(purchase.id).or_default(), Movement { goods, ..it });
        }
    }
}

fn terms_of(command: &Body) -> ReceiptTerms {
    if let Body::ReceiveGoods(it) = command { it.terms } else { ReceiptTerms::default() }
}
