//! Receipts, which may have an expiry date, a price or, for returned goods, a reference to their original delivery.

use std::collections::BTreeMap;

use super::lots::LotPortion;
use crate::command::{Receipt, ReceiptTerms, ReceiveGoods, ReceiveStock};
use crate::event::{Effects, EventBody, RecordView};
use crate::history::HistoryView;
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::History;
use crate::types::{Quantity, Sequence};

/// The delivery that a return names.
struct Delivery {
    event: Sequence,
    /// The delivered lots, unless the delivery is archived.
    lots: Option<Vec<LotPortion>>,
    /// Whether it is known to be a stock issue, which only a return can undo.
    is_issue: bool,
}

impl Delivery {
    fn read(
        ledger: &Ledger,
        receipt: &ReceiveStock,
        event: Sequence,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Self {
        if let Some(lots) = ledger.lots_of_corrected_trade(event, (receipt.from, receipt.asset), history, effects) {
            return Self { event, lots: Some(lots), is_issue: false };
        }
        let read = |record: RecordView<'_>| {
            let own = record.lot_moves(event).iter().filter(|it| (it.to, it.asset) == (receipt.from, receipt.asset));
            let lots = own.map(|it| LotPortion {
                number: it.counted_to.unwrap_or(it.lot),
                since: event,
                quantity: it.quantity.0,
            });
            let is_issue = matches!(record.event(event), Some((EventBody::StockMoved(_), _)));
            Self { event, lots: Some(lots.collect()), is_issue }
        };
        history.read_record(event, effects, read).ok().flatten().unwrap_or(Self { event, lots: None, is_issue: false })
    }
}

impl Ledger {
    /// Executes a receipt, and emits a `ReceiptTermsSet` event with its terms. Valuation reads the price and the
    /// original delivery from that event.
    pub(crate) fn receive_goods(
        &mut self,
        receive: &ReceiveGoods,
        history: &HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        let ReceiptTerms { expires, price, allow_excess, delivery } = receive.terms;
        let (asset, quantity, lot) = match &receive.receipt {
            Receipt::Stock(stock) => (stock.asset, stock.quantity, stock.lot),
            Receipt::Purchase(it) => {
                let purchase = self.purchase(it.purchase).ok_or(Rejection::UnknownPurchase)?;
                (purchase.item, it.quantity, it.receipt.and_then(|receipt| receipt.lot))
            }
        };
        if let Some(price) = price {
            // Only an item has a currency.
            self.known_item(asset)?;
            if !price.is_valid() || i64::try_from(price.total(quantity)).is_err() {
                return Err(Rejection::Overflow);
            }
        }
        let expiry = expires.map(|day| lot.map(|lot| (lot, day)).ok_or(Rejection::Overflow)).transpose()?;
        if let Some((lot, day)) = expiry {
            self.check_receipt_expiry(asset, lot, day)?;
        }
        match (&receive.receipt, delivery) {
            (Receipt::Stock(stock), Some(delivery)) => {
                self.check_delivery(stock, delivery)?;
                let read = || Delivery::read(self, stock, delivery, history, effects);
                let delivered = self.has(Rule::UndoReplaysRecord).then(read);
                let with_lots = delivered.as_ref().filter(|_| self.is_tracked(asset));
                let lots = with_lots.map_or(Ok(Vec::new()), |it| self.lots_of_return(stock, it))?;
                self.receive_returned(stock, &lots, effects)?;
                if let Some(delivered) = delivered {
                    self.remember_return(stock, &delivered);
                }
            }
            // Goods with a price were bought.
            (Receipt::Stock(stock), None) if price.is_some() => self.receive_purchased(stock, effects)?,
            (Receipt::Stock(stock), None) => {
                self.receive_stock(stock, effects)?;
                for delivered in self.implied_deliveries(stock, history, effects) {
                    self.remember_return(stock, &delivered);
                }
            }
            (Receipt::Purchase(_), Some(_)) => return Err(Rejection::UnknownDelivery),
            (Receipt::Purchase(purchase), None) => {
                self.receive_against_purchase(purchase, allow_excess || !self.has(Rule::PurchaseChecks), effects)?;
            }
        }
        if let Some((lot, day)) = expiry {
            self.set_receipt_expiry(asset, lot, day, effects);
        }
        if !receive.older_form {
            self.emit(EventBody::ReceiptTermsSet(Box::new(receive.terms)), effects);
        }
        Ok(())
    }

    fn remember_return(&mut self, receipt: &ReceiveStock, delivery: &Delivery) {
        self.production.values.note_return(receipt, delivery.event);
        if !delivery.is_issue {
            self.production.values.forbid_undo(delivery.event);
        }
    }

    /// Returns the deliveries that a receipt without a price returns: the newest that has enough units of the receipt's
    /// lot left or, without a lot, the newest ones that cover its quantity.
    fn implied_deliveries(
        &self,
        receipt: &ReceiveStock,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Vec<Delivery> {
        let mut implied = Vec::new();
        if !self.has(Rule::UndoReplaysRecord) || self.production.locations.contains_key(&receipt.from) {
            return implied;
        }
        let mut missing = i128::from(receipt.quantity.0);
        for (event, units) in self.production.values.recent_deliveries(receipt) {
            let delivery = Delivery::read(self, receipt, event, history, effects);
            if receipt.lot.is_none() {
                implied.push(delivery);
                missing -= units;
            } else if delivery.lots.is_some() && self.lots_of_return(receipt, &delivery).is_ok() {
                return vec![delivery];
            }
            if missing <= 0 {
                break;
            }
        }
        implied
    }

    /// Returns the lots in which a delivery's goods come back. There are none if the command specifies the lot, which must
    /// then be one of the delivery's.
    fn lots_of_return(&self, receipt: &ReceiveStock, delivery: &Delivery) -> Result<Vec<LotPortion>, Rejection> {
        let ReceiveStock { asset, quantity: Quantity(quantity), lot, .. } = *receipt;
        let Some(mut delivered) = delivery.lots.clone() else {
            // The delivery is archived, so only the user knows the lot.
            return lot.map(|_| Vec::new()).ok_or(Rejection::LotRequired);
        };
        if !delivery.is_issue && lot.is_some() {
            // A partial reversal has taken the last units.
            let mut left =
                u64::try_from(self.production.values.unreversed(receipt, delivery.event)).unwrap_or(u64::MAX);
            for part in &mut delivered {
                part.quantity = part.quantity.min(left);
                left -= part.quantity;
            }
        }
        let returned = self.production.values.returned_lots(receipt, delivery.event);
        let mut returned: BTreeMap<_, _> = returned.map(|it| (it.number, it.quantity.0)).collect();
        for part in &mut delivered {
            let Some(returned) = returned.get_mut(&part.number) else { continue };
            let back = part.quantity.min(*returned);
            part.quantity -= back;
            *returned -= back;
        }
        delivered.retain(|part| part.quantity > 0);
        let matching = delivered.iter().filter(|part| lot.is_none_or(|lot| lot == part.number));
        let total: u64 = matching.map(|part| part.quantity).sum();
        match (lot, delivered.first()) {
            (Some(_), _) if total < quantity => Err(self.explain_lot(Rejection::UnknownDelivery, asset, lot)),
            (Some(_), _) => Ok(Vec::new()),
            (None, _) if total == quantity => Ok(delivered),
            (None, Some(&first)) if total > quantity && delivered.iter().all(|it| it.number == first.number) => {
                Ok(vec![LotPortion { quantity, ..first }])
            }
            (None, _) => Err(Rejection::LotRequired),
        }
    }
}
