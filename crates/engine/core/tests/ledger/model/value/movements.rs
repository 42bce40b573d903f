//! Models the value of transfers and stock movements.

use counterfoil_core::command::ReceiptTerms;
use counterfoil_core::event::{EventBody, StockMoved, Valuation};
use counterfoil_core::types::{AccountId, AssetId, Code, CommandId, StockCause, StockMoveKind};

use super::costs::{Cost, Kind, Label, List, total};
use super::purchases::purchase_of;
use super::{BOOK_RULES, Model, StockId, at_price, split, spread};
use crate::model::lots::Movement;
use crate::model::undo::Original;

/// Goods that move without a price.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shipment {
    pub item: AssetId,
    pub from: AccountId,
    pub to: AccountId,
    pub quantity: i128,
    pub cause: StockCause,
    pub label: Label,
    /// The movement that this one undoes or returns.
    pub undoes: Option<Label>,
}

pub(super) fn receipt_terms(record: &[EventBody]) -> ReceiptTerms {
    let mut terms =
        record.iter().filter_map(|it| if let EventBody::ReceiptTermsSet(it) = it { Some(**it) } else { None });
    terms.next().unwrap_or_default()
}

/// Returns the transfer or the leg that an event settles.
pub(super) fn transfer_of(body: &EventBody) -> Option<Original> {
    match body {
        EventBody::Transferred(it) => Some(Original::Transfer(it.id)),
        EventBody::PendingPosted(it) => Some(Original::Transfer(it.transfer)),
        EventBody::LegChanged(it) => Some(Original::Leg(it.transaction, it.leg)),
        _ => None,
    }
}

/// Returns what a record reverses. If that is a refund which it undoes, the refunded payment follows.
pub(super) fn reversed_by(record: &[EventBody]) -> Vec<CommandId> {
    let ids = record.iter().rev().filter_map(|body| match body {
        EventBody::TransferReversed(it) => Some(it.original),
        EventBody::LegReversed(it) if it.leg == 1 => Some(it.original),
        _ => None,
    });
    ids.collect()
}

/// Returns the counterpart of a transfer or a leg in another command.
fn counterpart(own: Original, id: CommandId) -> Original {
    if let Original::Leg(_, leg) = own { Original::Leg(id, leg) } else { Original::Transfer(id) }
}

impl Model {
    /// Returns the lot that the current event moved, if it moved exactly one.
    pub(super) fn only_lot(&self, item: AssetId) -> Option<Code> {
        let mut lots = self.moved_by(self.values.event).iter().filter(|it| it.asset == item).map(|it| it.number);
        lots.next().filter(|first| lots.all(|lot| lot == *first))
    }

    /// Returns the cause of a delivery or a return.
    pub(super) fn cause_of_sale(&self, cause: StockCause) -> StockCause {
        match cause {
            StockCause::Traded if self.level >= BOOK_RULES => StockCause::Sold,
            StockCause::Transferred if self.level >= BOOK_RULES => StockCause::Sent,
            other => other,
        }
    }

    pub(super) fn value_transfer(&mut self, record: &[EventBody], body: &EventBody, movements: &[Movement]) {
        let [debit, credit] = movements else { return };
        let own = transfer_of(body).expect("the event is a transfer");
        let reversed = reversed_by(record);
        let is_delivery = self.level >= BOOK_RULES && self.plant_of(credit.account).is_none();
        self.value_shipment(Shipment {
            item: debit.asset,
            from: debit.account,
            to: credit.account,
            quantity: credit.amount,
            cause: StockCause::Transferred,
            label: Label {
                event: Some(self.values.event),
                // The goods of an undone refund belong to their payment again.
                transfer: Some(reversed.get(1).map_or(own, |payment| counterpart(own, *payment))),
                lot: self.only_lot(debit.asset).filter(|_| is_delivery),
            },
            undoes: reversed.first().map(|id| Label { transfer: Some(counterpart(own, *id)), ..Label::default() }),
        });
    }

    pub(super) fn value_stock_move(&mut self, record: &[EventBody], moved: &StockMoved) {
        let StockMoved { kind, from, to, asset: item, .. } = *moved;
        let quantity = i128::from(moved.quantity.0);
        let label = Label { lot: moved.lot.or(self.only_lot(item)), ..Label::of_event(self.values.event) };
        let shipment = Shipment { item, from, to, quantity, cause: StockCause::Issued, label, undoes: None };
        if kind == StockMoveKind::Receipt {
            self.note_repurchase(record, moved);
        }
        let (stock, change) = match (self.stock_at(from, item), self.stock_at(to, item)) {
            (Some(stock), None) => (stock, -quantity),
            (None, Some(stock)) => (stock, quantity),
            _ => return self.value_shipment(shipment),
        };
        match kind {
            StockMoveKind::Issue | StockMoveKind::Move => self.value_shipment(shipment),
            StockMoveKind::Receipt => self.value_receipt(record, stock, shipment, moved.lot),
            StockMoveKind::Return => self.return_to_supplier(record, stock, shipment),
            StockMoveKind::Adjustment => self.change_at_average(stock, StockCause::Adjusted, change),
            StockMoveKind::Count => self.change_at_average(stock, StockCause::Counted, change),
            StockMoveKind::Scrap => self.change_at_average(stock, StockCause::Scrapped, change),
            StockMoveKind::Disassembly if change < 0 => self.value_disassembly(record, stock, quantity),
            StockMoveKind::Cancellation => unreachable!("a cancellation is not proposed"),
            // A recovered part is valued with its product.
            StockMoveKind::Disassembly => {}
        }
    }

    fn value_receipt(&mut self, record: &[EventBody], stock: StockId, shipment: Shipment, lot: Option<Code>) {
        let terms = receipt_terms(record);
        if let Some(purchase) = purchase_of(record) {
            self.receive_for_purchase(&purchase, terms.price, stock, shipment);
        } else if let (Some(price), None) = (terms.price, terms.delivery) {
            self.receive_priced(stock, StockCause::Supplied, shipment.label, at_price(price, shipment.quantity));
            self.values.mark_simple_step();
        } else {
            let returned = self.receive_return(stock, shipment, terms.delivery, lot);
            self.receive_unpriced(stock, StockCause::Supplied, shipment.label, shipment.quantity - returned);
        }
    }

    pub(super) fn receive_priced(&mut self, stock: StockId, cause: StockCause, label: Label, goods: Valuation) {
        self.values.receive(stock, cause, goods);
        self.remember(List::Receipts(stock), Kind::Priced, label, goods);
    }

    pub(super) fn receive_unpriced(&mut self, stock: StockId, cause: StockCause, label: Label, quantity: i128) {
        let goods = self.receive_at_average(stock, cause, quantity);
        self.remember(List::Receipts(stock), Kind::Unpriced, label, goods);
    }

    fn value_shipment(&mut self, shipment: Shipment) {
        match (self.stock_at(shipment.from, shipment.item), self.stock_at(shipment.to, shipment.item)) {
            (Some(from), Some(to)) if from != to => self.move_between_plants(from, to, shipment),
            (Some(stock), None) => self.ship(stock, shipment),
            (None, Some(stock)) => self.receive_transfer(stock, shipment),
            _ => {}
        }
    }

    /// Removes the units of an undone receipt from those that a purchase can take. Returns their cost.
    pub(super) fn take_receipt(&mut self, stock: StockId, receipt: Label, quantity: i128) -> Valuation {
        total(
            &self.values.costs.take(List::Receipts(stock), quantity, |it| it.is(receipt) && it.kind != Kind::Returned),
        )
    }

    /// Moves goods at the sender's average. A reversal returns them at the cost that they left with.
    fn move_between_plants(&mut self, from: StockId, to: StockId, shipment: Shipment) {
        let Shipment { item, quantity, label, .. } = shipment;
        let mut goods = Valuation::default();
        if let Some(original) = shipment.undoes {
            self.take_receipt(from, original, quantity);
            let (costs, list) = (&mut self.values.costs, List::SentTo(shipment.from, item));
            goods = total(&costs.take(list, quantity, |it| it.is(original)));
            goods += total(&costs.take(list, quantity - goods.quantity, |it| it.kind == Kind::Sent && it.is_merged()));
            self.values.remove_at_cost(from, StockCause::Moved, goods);
        }
        goods += self.withdraw(from, StockCause::Moved, quantity - goods.quantity);
        self.receive_priced(to, StockCause::Moved, label, goods);
        if label.transfer.is_some() {
            self.remember(List::SentTo(shipment.to, item), Kind::Sent, label, goods);
        }
    }

    /// Sends goods to an account outside all plants: at their own cost if that undoes their arrival, else at the average.
    pub(super) fn ship(&mut self, stock: StockId, shipment: Shipment) {
        let Shipment { mut quantity, mut cause, label, .. } = shipment;
        let list = List::SentTo(shipment.to, shipment.item);
        if let Some(original) = shipment.undoes {
            let received = self.take_receipt(stock, original, quantity);
            self.values.remove_at_cost(stock, cause, received);
            if label.transfer.is_some() && self.level >= BOOK_RULES {
                self.remember(list, Kind::Sent, label, received);
            }
            quantity -= received.quantity;
            let returned = total(&self.values.costs.take(List::Receipts(stock), quantity, |it| it.is(original)));
            self.values.remove_at_cost(stock, self.cause_of_sale(cause), returned);
            self.remember(list, Kind::Delivered, label, returned);
            quantity -= returned.quantity;
        } else {
            cause = self.cause_of_sale(cause);
        }
        let in_stock = self.values.held(stock).quantity.max(0);
        let mut goods = self.withdraw(stock, cause, quantity);
        if shipment.undoes.is_none() {
            self.values.mark_simple_step();
        }
        self.remember(list, Kind::Delivered, label, split(&mut goods, in_stock));
        self.remember(list, Kind::Uncovered, label, goods);
    }

    /// Receives a transfer from outside: an undone reversal of a receipt, then a return, and then goods without a price.
    fn receive_transfer(&mut self, stock: StockId, mut shipment: Shipment) {
        let Shipment { cause, label, .. } = shipment;
        if let Some(reversal) = shipment.undoes.filter(|_| self.level >= BOOK_RULES) {
            let is_sent_back = |it: &Cost| it.kind == Kind::Sent && it.is(reversal);
            let list = List::SentTo(shipment.from, shipment.item);
            let goods = total(&self.values.costs.take(list, shipment.quantity, is_sent_back));
            self.values.receive(stock, cause, goods);
            self.remember(List::Receipts(stock), Kind::Unpriced, label, goods);
            shipment.quantity -= goods.quantity;
        }
        let returned = self.take_back_delivered(stock, shipment, None);
        if self.level >= BOOK_RULES {
            self.remember(List::Receipts(stock), Kind::Returned, label, returned);
        }
        self.receive_unpriced(stock, cause, label, shipment.quantity - returned.quantity);
    }

    /// Spreads a product's value over the parts in its currency, by their cost or else their quantity.
    fn value_disassembly(&mut self, record: &[EventBody], product: StockId, quantity: i128) {
        let currency = self.item(product.item).map(|item| item.currency);
        let (mut parts, mut costs, mut quantities) = (Vec::new(), Vec::new(), Vec::new());
        for body in record {
            if let EventBody::StockMoved(it) = body
                && it.to == it.location
            {
                let (stock, quantity) = (StockId { item: it.asset, ..product }, i128::from(it.quantity.0));
                let takes_value = self.item(it.asset).map(|item| item.currency) == currency;
                parts.push((stock, quantity));
                costs.push(if takes_value { self.at_average(stock, quantity).value } else { 0 });
                quantities.push(if takes_value { quantity } else { 0 });
            }
        }
        let weights = if costs.iter().any(|cost| *cost > 0) { costs } else { quantities };
        let is_recovered = weights.iter().any(|weight| *weight > 0);
        let cause = if is_recovered { StockCause::Disassembled } else { StockCause::Scrapped };
        let value = self.withdraw(product, cause, quantity).value;
        for ((stock, quantity), value) in parts.into_iter().zip(spread(value, &weights)) {
            self.values.receive(stock, StockCause::Disassembled, Valuation { quantity, value });
        }
    }
}
