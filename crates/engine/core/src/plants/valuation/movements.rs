//! The value of goods that enter, leave or move between plants, other than by trades and work orders.
//!
//! If goods arrive without a price from an account to which the item was delivered earlier, they count as a return.
//! They re-enter stock at the cost of the earlier delivery.

use std::collections::BTreeMap;

use super::arithmetic::apportion;
use super::late_cost::{Journal, LateCost};
use super::layers::{Layer, LayerKind, Reference, TransferLeg};
use crate::base::{DeliveryKey, LedgerOf, StockKey};
use crate::command::ReceiptTerms;
use crate::event::{EventBody, Posting, PurchaseReceived, RecordView, ReturnedUnits, StockMoved, Valuation};
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::plants::records::Purchase;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code, CommandId, ExactPrice, Sequence, StockCause, StockMoveKind};

/// A movement of goods between two accounts.
#[derive(Debug, Clone, Copy)]
pub struct Movement {
    pub item: AssetId,
    pub from: AccountId,
    pub to: AccountId,
    pub quantity: i128,
    pub cause: StockCause,
    /// The movement itself.
    pub reference: Reference,
    /// The earlier movement that this one undoes, if the command names one.
    pub undoes: Option<Reference>,
}

/// What a record reverses.
#[derive(Debug, Clone, Copy, Default)]
pub struct Reversed {
    /// The transfer or transaction.
    pub original: Option<CommandId>,
    /// If that is a refund which the record undoes: the payment, whose goods move again.
    pub payment: Option<CommandId>,
}

pub fn reversed_in(record: RecordView<'_>) -> Reversed {
    let mut ids = record.bodies().rev().filter_map(|body| match body {
        EventBody::TransferReversed(it) => Some(it.original),
        EventBody::LegReversed(it) if it.leg == 1 => Some(it.original),
        _ => None,
    });
    Reversed { original: ids.next(), payment: ids.next() }
}

/// Returns the terms of the receipt in a record.
fn receipt_terms(record: RecordView<'_>) -> ReceiptTerms {
    let terms = record.bodies().find_map(|body| match body {
        EventBody::ReceiptTermsSet(terms) => Some(**terms),
        _ => None,
    });
    terms.unwrap_or_default()
}

/// Returns the lot of a record's stock movement, if it has exactly one.
fn only_lot(record: RecordView<'_>, moved: &StockMoved) -> Option<Code> {
    moved.lot.or_else(|| {
        let moves =
            record.bodies().filter_map(|it| if let EventBody::LotsMoved(it) = it { Some(&it.moves) } else { None });
        let mut lots = moves.flatten().filter(|it| it.asset == moved.asset).map(|it| it.lot);
        lots.next().filter(|first| lots.all(|lot| lot == *first))
    })
}

/// Returns the purchase that a record receives goods against or returns goods of.
pub fn purchase_of(record: RecordView<'_>) -> Option<&Purchase> {
    record.bodies().find_map(|body| match body {
        EventBody::PurchaseReceived(it) => Some(&it.purchase),
        EventBody::PurchaseReturned(it) => Some(&it.purchase),
        _ => None,
    })
}

/// Returns whether a movement into or out of a plant has a price of its own, so that the average does not affect it.
pub fn has_own_price(record: RecordView<'_>, moved: &StockMoved) -> bool {
    let is_bought = || purchase_of(record).is_some() || receipt_terms(record).price.is_some();
    moved.kind == StockMoveKind::Return || moved.kind == StockMoveKind::Receipt && is_bought()
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the cause under which the goods that a movement delivers, or takes back, are booked.
    pub(super) fn delivery_cause(&self, cause: StockCause) -> StockCause {
        match cause {
            StockCause::Traded if self.has(Rule::ValueInBooks) => StockCause::Sold,
            StockCause::Transferred if self.has(Rule::ValueInBooks) => StockCause::Sent,
            other => other,
        }
    }

    /// Values the postings of a transfer, of a transaction's leg, or of any event that has no rule of its own.
    pub(super) fn value_transfer(
        &mut self,
        record: RecordView<'_>,
        event: Sequence,
        body: &EventBody,
        postings: &[Posting],
        reversed: Reversed,
        journal: Option<&Journal<'_>>,
    ) {
        if !self.moves_stock(postings) {
            return;
        }
        let cause = StockCause::Transferred;
        let (debit, credit) = match postings {
            [debit, credit] if debit.amount.0 < 0 => (debit, credit),
            _ => return self.value_postings(postings.iter(), cause),
        };
        // Each leg of a reversal has the number of the leg that it reverses.
        let leg = if let EventBody::LegChanged(it) = body { it.leg } else { 0 };
        let leg_of = |id| TransferLeg { id, leg };
        let movement = Movement {
            item: debit.asset,
            from: debit.account,
            to: credit.account,
            quantity: credit.amount.0.into(),
            cause,
            reference: Reference {
                event,
                transfer: reversed.payment.or(body.settled_transfer()).or(body.transaction()).map(leg_of),
                lot: self
                    .delivered_lot(record, event, debit.asset)
                    .filter(|_| self.stock_key(credit.account, credit.asset).is_none()),
            },
            undoes: reversed.original.map(|id| Reference { transfer: Some(leg_of(id)), ..Reference::default() }),
        };
        if movement.undoes.is_some() {
            let costs = self.plants.values.undone.remove(&event).unwrap_or_default();
            self.plants.unmerge_undone(
                movement,
                [debit, credit].map(|it| self.stock_key(it.account, it.asset)),
                &costs,
                journal,
            );
        }
        self.value_movement(movement);
    }

    /// Returns the lot that a transfer or a trade has moved, if it has exactly one.
    pub(super) fn delivered_lot(&self, record: RecordView<'_>, event: Sequence, item: AssetId) -> Option<Code> {
        let mut lots = record.lot_moves(event).iter().filter(|it| it.asset == item).map(|it| it.lot);
        lots.next().filter(|first| self.has(Rule::UndoReplaysRecord) && lots.all(|lot| lot == *first))
    }

    /// Returns whether any posting changes the quantity of an item in a location.
    #[inline]
    pub(super) fn moves_stock(&self, postings: &[Posting]) -> bool {
        postings.iter().any(|it| it.amount.0 != 0 && self.stock_key(it.account, it.asset).is_some())
    }

    /// Values each plant's net change at its average cost.
    pub(super) fn value_postings<'a>(&mut self, postings: impl Iterator<Item = &'a Posting>, cause: StockCause) {
        let mut changes: BTreeMap<StockKey, i128> = BTreeMap::new();
        for posting in postings {
            if let Some(key) = self.stock_key(posting.account, posting.asset) {
                *changes.entry(key).or_default() += i128::from(posting.amount.0);
            }
        }
        changes.into_iter().for_each(|(key, change)| self.change_at_average(key, cause, change));
    }

    pub(super) fn value_stock_move(
        &mut self,
        record: RecordView<'_>,
        event: Sequence,
        moved: &StockMoved,
        journal: Option<&Journal<'_>>,
    ) {
        let StockMoved { kind, from, to, asset: item, .. } = *moved;
        let quantity = i128::from(moved.quantity.0);
        if moved.cancels.is_some() {
            return;
        }
        // A disassembly has an event for each part, and keeps no layers.
        let lot = if kind == StockMoveKind::Disassembly { None } else { only_lot(record, moved) };
        let reference = Reference { event, transfer: None, lot };
        let movement = Movement { item, from, to, quantity, cause: StockCause::Issued, reference, undoes: None };
        let (key, change) = match (self.stock_key(from, item), self.stock_key(to, item)) {
            (Some(key), None) => (key, -quantity),
            (None, Some(key)) => (key, quantity),
            _ => return self.value_movement(movement),
        };
        match kind {
            StockMoveKind::Issue | StockMoveKind::Move => self.value_movement(movement),
            StockMoveKind::Receipt => self.value_receipt(record, key, movement, moved.lot),
            StockMoveKind::Return => self.value_supplier_return(record, key, quantity, lot, journal),
            StockMoveKind::Adjustment => self.change_at_average(key, StockCause::Adjusted, change),
            StockMoveKind::Count => self.change_at_average(key, StockCause::Counted, change),
            StockMoveKind::Scrap => self.change_at_average(key, StockCause::Scrapped, change),
            StockMoveKind::Disassembly if change < 0 => self.value_disassembly(record, key, quantity),
            // The recovered parts are valued together with their product, and a cancellation by its command.
            StockMoveKind::Disassembly | StockMoveKind::Cancellation => {}
        }
    }

    /// Values a movement that has no price.
    fn value_movement(&mut self, movement: Movement) {
        match (self.stock_key(movement.from, movement.item), self.stock_key(movement.to, movement.item)) {
            (Some(from), Some(to)) if from != to => self.value_between_plants(from, to, movement),
            (Some(from), None) => self.value_delivery(from, movement),
            (None, Some(to)) => {
                let movement = Movement { quantity: movement.quantity - self.receive_again(to, movement), ..movement };
                let returned = self.value_return(to, movement, None);
                if movement.reference.transfer.is_some() && self.has(Rule::ValueInBooks) {
                    let receipts = &mut self.plants.values.receipts;
                    receipts.update(to, |list| {
                        list.push(self.plants.values.layers_max, LayerKind::Returned, movement.reference, returned)
                    });
                }
                self.receive_unpriced(to, movement.cause, movement.reference, movement.quantity - returned.quantity);
            }
            _ => {}
        }
    }

    /// Values a movement between two plants at the sending plant's average cost. A reversal moves the goods back at the
    /// cost of the original movement.
    fn value_between_plants(&mut self, from: StockKey, to: StockKey, movement: Movement) {
        let (Movement { item, quantity, reference, .. }, cause) = (movement, StockCause::Moved);
        let mut goods = Valuation::default();
        if let Some(original) = movement.undoes {
            self.plants.forget_receipt(from, original, quantity);
            let (values, sent) = (&mut self.plants.values, DeliveryKey { item, account: movement.from });
            let rank = |layer: &Layer| {
                let is_named = original.matches(layer.reference);
                (is_named || (layer.kind == LayerKind::Moved && layer.is_merged())).then_some(u8::from(!is_named))
            };
            goods = values.deliveries.update(sent, |list| list.take(quantity, rank));
            values.send_back(from, cause, goods);
        }
        goods += self.withdraw(from, cause, quantity - goods.quantity);
        self.plants.receive_priced(to, cause, reference, goods);
        // Record the cost in a separate layer for a later reversal. The receipt's own layer is not enough, because it
        // is removed if the receipt is assigned to a purchase.
        if reference.transfer.is_some() {
            let sent = DeliveryKey { item, account: movement.to };
            self.plants
                .values
                .deliveries
                .update(sent, |list| list.push(self.plants.values.layers_max, LayerKind::Moved, reference, goods));
        }
    }

    /// Removes goods from a plant, and remembers their cost for a return.
    pub(super) fn value_delivery(&mut self, key: StockKey, movement: Movement) {
        let Movement { item, to: account, mut quantity, cause, reference, .. } = movement;
        if let Some(receipt) = movement.undoes {
            let goods = self.plants.forget_receipt(key, receipt, quantity);
            self.plants.values.send_back(key, cause, goods);
            if reference.transfer.is_some() && self.has(Rule::ValueInBooks) {
                let values = &mut self.plants.values;
                let sent = DeliveryKey { item, account };
                values.deliveries.update(sent, |list| list.push(values.layers_max, LayerKind::Moved, reference, goods));
            }
            quantity -= goods.quantity;
            quantity -= self.deliver_again(key, Movement { quantity, ..movement }, receipt);
            if self.has(Rule::ValueInBooks) && !self.plants.values.are_shares {
                let merged = |layer: &Layer| (layer.kind == LayerKind::Unpriced && layer.is_merged()).then_some(0);
                let goods = self.plants.values.receipts.update(key, |list| list.take(quantity, merged));
                self.plants.values.send_back(key, cause, goods);
                quantity -= goods.quantity;
            }
        }
        let replays_level_3 = self.plants.values.are_shares && reference.event <= self.level_4_after();
        let cause = if movement.undoes.is_some() || replays_level_3 { cause } else { self.delivery_cause(cause) };
        let held = self.plants.values.held(key);
        // A late cost does not know the quantity of a stock that it has not reached.
        let in_stock = if self.plants.values.are_shares && held.value == 0 { quantity } else { held.quantity.max(0) };
        let mut goods = self.withdraw(key, cause, quantity);
        self.plants.values.deliveries.update(DeliveryKey { item, account }, |list| {
            list.push(self.plants.values.layers_max, LayerKind::Delivered, reference, goods.split_off(in_stock));
            list.push(self.plants.values.layers_max, LayerKind::Uncovered, reference, goods);
        });
    }

    /// Undoes the reversal of a receipt, at the cost at which its goods left. Returns the quantity that the reversal covers.
    fn receive_again(&mut self, key: StockKey, movement: Movement) -> i128 {
        let Some(reversal) = movement.undoes.filter(|_| self.has(Rule::ValueInBooks)) else { return 0 };
        let values = &mut self.plants.values;
        let rank = |layer: &Layer| (layer.kind == LayerKind::Moved && reversal.matches(layer.reference)).then_some(0);
        let sent = DeliveryKey { item: key.item, account: movement.from };
        let goods = values.deliveries.update(sent, |list| list.take(movement.quantity, rank));
        values.receive(key, movement.cause, goods);
        values
            .receipts
            .update(key, |list| list.push(values.layers_max, LayerKind::Unpriced, movement.reference, goods));
        goods.quantity
    }

    /// Undoes a return, at the cost at which its goods came back. Returns the quantity that the return covers.
    fn deliver_again(&mut self, key: StockKey, movement: Movement, receipt: Reference) -> i128 {
        let cause = self.delivery_cause(movement.cause);
        let values = &mut self.plants.values;
        let rank = |layer: &Layer| (layer.kind == LayerKind::Returned && receipt.matches(layer.reference)).then_some(0);
        let goods = values.receipts.update(key, |list| list.take(movement.quantity, rank));
        values.send_back(key, cause, goods);
        let receiver = DeliveryKey { item: movement.item, account: movement.to };
        values
            .deliveries
            .update(receiver, |list| list.push(values.layers_max, LayerKind::Delivered, movement.reference, goods));
        goods.quantity
    }

    /// Adds returned goods to stock at the cost of earlier deliveries to the sender, and returns the goods that
    /// these deliveries cover. They are used in this order, and newest first within each group:
    ///
    /// 1. The delivery that `movement.undoes` specifies, if any, and then the merged layers, which may contain it.
    /// 2. The other deliveries, ranked for `lot` by [`Layer::rank_for`].
    pub(super) fn value_return(&mut self, key: StockKey, movement: Movement, lot: Option<Code>) -> Valuation {
        let Movement { item, from: account, quantity, cause, undoes, .. } = movement;
        let rank = |layer: &Layer| match undoes {
            Some(named) if named.matches(layer.reference) => Some(0),
            _ if layer.kind == LayerKind::Moved => None,
            Some(_) if layer.is_merged() => Some(1),
            _ => Some(2 + layer.rank_for(lot)),
        };
        let deliveries = &mut self.plants.values.deliveries;
        let parts = deliveries.update(DeliveryKey { item, account }, |list| list.take_parts(quantity, rank));
        let cost = |part: &Layer| match part.kind {
            // These goods left at an estimated cost, which a later receipt may have corrected. Use the current average,
            // which includes that receipt.
            LayerKind::Uncovered => self.estimate(key, part.goods.quantity),
            _ => part.goods,
        };
        let goods: Valuation = parts.iter().map(cost).sum();
        if cause == StockCause::Issued {
            self.note_taken(&parts);
        }
        if undoes.is_none() && self.plants.is_tracked(item) && self.has(Rule::UndoReplaysRecord) {
            self.plants.values.unmatched.update(DeliveryKey { item, account }, |units| *units += goods.quantity);
        }
        let precedes_level_4 = |part: &Layer| !part.is_merged() && part.reference.event <= self.level_4_after();
        let cause = if parts.iter().all(precedes_level_4) { cause } else { self.delivery_cause(cause) };
        self.plants.values.receive(key, cause, goods);
        goods
    }

    /// Records the layers that a stock movement has taken, so that its cancellation can put them back.
    fn note_taken(&mut self, parts: &[Layer]) {
        if self.has(Rule::DocumentsRecorded) && !self.plants.values.are_shares {
            self.plants.values.taken.extend(parts);
        }
    }

    /// Adds goods at an estimated cost, which a later purchase receipt can replace.
    pub(super) fn receive_unpriced(&mut self, key: StockKey, cause: StockCause, reference: Reference, quantity: i128) {
        let goods = self.receive_at_average(key, cause, quantity);
        self.plants
            .values
            .receipts
            .update(key, |list| list.push(self.plants.values.layers_max, LayerKind::Unpriced, reference, goods));
    }

    fn value_receipt(&mut self, record: RecordView<'_>, key: StockKey, movement: Movement, named_lot: Option<Code>) {
        let (terms, cause) = (receipt_terms(record), StockCause::Supplied);
        let Movement { quantity, reference, .. } = movement;
        if let Some(purchase) = purchase_of(record) {
            let goods = match terms.price.or_else(|| self.price_of(purchase, Some(movement.from))) {
                Some(price) => Valuation::at_price(quantity, price),
                None => self.estimate(key, quantity),
            };
            self.plants.values.receive(key, cause, goods);
            self.add_to_purchase(purchase, reference, goods);
        } else if let (Some(price), None) = (terms.price, terms.delivery) {
            self.plants.receive_priced(key, cause, reference, Valuation::at_price(quantity, price));
        } else {
            let undoes = terms.delivery.map(Reference::to_event);
            let returned = if self.plants.values.matched.is_empty() {
                self.value_return(key, Movement { undoes, ..movement }, named_lot).quantity
            } else {
                self.value_matched_return(key, movement)
            };
            self.receive_unpriced(key, cause, reference, quantity - returned);
        }
    }

    /// Adds returned goods at the cost of the deliveries with which they were matched. Returns the quantity that these cover.
    fn value_matched_return(&mut self, key: StockKey, movement: Movement) -> i128 {
        let mut returned = 0;
        for ReturnedUnits { event, quantity } in self.plants.values.matched.clone() {
            let undoes = Some(Reference::to_event(event));
            returned += self.value_return(key, Movement { quantity, undoes, ..movement }, None).quantity;
        }
        returned
    }

    /// Returns the price of a purchase. A purchase that was ordered from a supplier has its agreed price. Any other
    /// purchase uses the list price of `sender`, or that of the item's first supplier if `sender` is `None`.
    fn price_of(&self, purchase: &Purchase, sender: Option<AccountId>) -> Option<ExactPrice> {
        if self.purchase_terms(purchase.id).is_some() {
            return self.purchase_price(purchase.id);
        }
        let supplier = sender.or_else(|| Some(self.item_details(purchase.item)?.suppliers.first()?.account))?;
        self.list_price(purchase.item, supplier, purchase.quantity)
    }

    /// Assigns earlier stock receipts to a purchase whose goods were already in stock when the purchase was received.
    /// Among those that the event lists, receipts without a price are taken first, and the newest first within each group. They are revalued at the
    /// purchase's price. Receipts with a price keep it, unless the command states a price.
    pub(super) fn price_earlier_receipts(
        &mut self,
        record: RecordView<'_>,
        received: &PurchaseReceived,
        journal: Option<&Journal<'_>>,
    ) {
        let purchase = &received.purchase;
        let key = StockKey { plant: purchase.plant, item: purchase.item };
        let stated = receipt_terms(record).price;
        let price = stated.or_else(|| self.price_of(purchase, None));
        let values = &mut self.plants.values;
        let rank = |layer: &Layer| {
            let is_assigned = received.receipts.as_ref().is_none_or(|it| it.contains(&layer.reference.event));
            (is_assigned && layer.kind != LayerKind::Returned).then_some(u8::from(layer.kind != LayerKind::Unpriced))
        };
        let parts = values.receipts.update(key, |list| list.take_parts(received.quantity.0.into(), rank));
        let is_repriced = |part: &Layer| stated.is_some() || (price.is_some() && part.kind == LayerKind::Unpriced);
        let old: Valuation = parts.iter().filter(|part| is_repriced(part)).map(|part| part.goods).sum();
        let mut new = price.map_or(old, |price| Valuation::at_price(old.quantity, price));
        let cause = StockCause::Supplied;
        if journal.is_none() {
            values.reprice(key, cause, old, new.value);
        }
        let mut late = Vec::new();
        for (index, part) in parts.iter().enumerate().rev() {
            let goods = if is_repriced(part) { new.split_off(part.goods.quantity) } else { part.goods };
            let mut reference = part.reference;
            // A reversal would no longer find the cost of these goods. One between plants keeps its own layer.
            if journal.is_some()
                && reference.transfer.is_some()
                && (part.kind == LayerKind::Unpriced || is_repriced(part))
            {
                self.limit_undo(reference.event);
            }
            if let Some(journal) = journal.filter(|_| is_repriced(part)) {
                let receipt = reference.event;
                // The goods now have the price of this command. A later correction finds them by their receipt, except those of
                // a trade, whose own corrections no longer reach them.
                if received.receipts.is_none() || part.is_merged() || journal.is_trade(receipt) {
                    reference.event = record.sequence;
                }
                self.detach_from_trade(part, journal);
                let unassigned = self.plants.values.receipts.get(&key).into_iter().flat_map(|list| &list.layers);
                let earlier = unassigned.chain(&parts[index + 1..]).filter(|it| it.reference.event == receipt);
                let earlier_units = earlier.map(|it| it.goods.quantity).sum();
                late.push(LateCost { key, cause, receipt, earlier_units, old: part.goods, new: goods });
            }
            self.add_to_purchase(purchase, reference, goods);
        }
        if let Some(journal) = journal {
            self.book_late_costs(&late, journal);
        }
    }

    /// Removes goods at the cost of the purchase's receipts: those of `lot` first, and otherwise the newest.
    fn value_supplier_return(
        &mut self,
        record: RecordView<'_>,
        key: StockKey,
        quantity: i128,
        lot: Option<Code>,
        journal: Option<&Journal<'_>>,
    ) {
        let (cause, purchase) = (StockCause::Supplied, purchase_of(record).map(|purchase| purchase.id));
        let (purchases, rank) = (&mut self.plants.values.purchases, |layer: &Layer| Some(layer.rank_for(lot)));
        let parts = purchase.map(|id| purchases.update(id, |list| list.take_parts(quantity, rank))).unwrap_or_default();
        let mut goods: Valuation = parts.iter().map(|part| part.goods).sum();
        self.note_taken(&parts);
        if let Some(journal) = journal {
            for part in parts.iter().filter(|part| journal.is_trade(part.reference.event)) {
                let event = part.reference.event;
                self.limit_undo(event);
                self.plants.values.matched.push(ReturnedUnits { event, quantity: part.goods.quantity });
            }
        }
        // The other units were received before the valuation began, or their receipt is unknown.
        if let Some(price) = purchase.and_then(|id| self.purchase_price(id)) {
            goods += Valuation::at_price(quantity - goods.quantity, price);
        }
        self.plants.values.send_back(key, cause, goods);
        self.withdraw(key, cause, quantity - goods.quantity);
    }

    /// Spreads a product's value over the recovered parts, in proportion to their cost, or to their quantity if none
    /// has a cost. Value cannot pass to a part that is costed in another currency.
    fn value_disassembly(&mut self, record: RecordView<'_>, product: StockKey, quantity: i128) {
        let part = |body: &EventBody| match body {
            EventBody::StockMoved(it) if it.kind == StockMoveKind::Disassembly && it.to == it.location => {
                Some((StockKey { item: it.asset, ..product }, i128::from(it.quantity.0)))
            }
            _ => None,
        };
        let parts: Vec<(StockKey, i128)> = record.bodies().filter_map(part).collect();
        let currency = |key: StockKey| self.item(key.item).map(|item| item.currency);
        let carried = |&(key, quantity): &(StockKey, i128)| {
            if currency(key) == currency(product) { self.estimate(key, quantity) } else { Valuation::default() }
        };
        let (costs, quantities): (Vec<_>, Vec<_>) = parts.iter().map(carried).map(|it| (it.value, it.quantity)).unzip();
        let weights = [costs, quantities].into_iter().find(|weights| weights.iter().any(|weight| *weight > 0));
        let cause = if weights.is_some() { StockCause::Disassembled } else { StockCause::Scrapped };
        let value = self.withdraw(product, cause, quantity).value;
        let values = apportion(value, &weights.unwrap_or_else(|| vec![0; parts.len()]));
        for ((key, quantity), value) in parts.into_iter().zip(values) {
            self.plants.values.receive(key, StockCause::Disassembled, Valuation { quantity, value });
        }
    }
}

impl Plants {
    /// Adds goods at a known cost, which a later purchase receipt does not change.
    pub(super) fn receive_priced(&mut self, key: StockKey, cause: StockCause, reference: Reference, goods: Valuation) {
        self.values.receive(key, cause, goods);
        self.values.receipts.update(key, |list| list.push(self.values.layers_max, LayerKind::Priced, reference, goods));
    }

    /// Removes up to `quantity` units of a receipt from the list of receipts that can still be assigned to a purchase.
    /// Returns the removed units and their cost.
    pub(super) fn forget_receipt(&mut self, key: StockKey, receipt: Reference, quantity: i128) -> Valuation {
        let rank = |layer: &Layer| (layer.kind != LayerKind::Returned && receipt.matches(layer.reference)).then_some(0);
        self.values.receipts.update(key, |list| list.take(quantity, rank))
    }
}
