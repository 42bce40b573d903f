//! Receipts, which may have an expiry date, a price or, for returned goods, a reference to their original delivery.

use super::hooks::PlantsHooks;
use crate::base::{Context, LedgerOf};
use crate::command::{Receipt, ReceiptTerms, ReceiveGoods};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::rules::Rule;

impl<P: PlantsHooks> LedgerOf<P> {
    /// Executes a receipt, and emits a `ReceiptTermsSet` event with its terms. Valuation reads the price and the
    /// original delivery from that event.
    pub(crate) fn receive_goods(&mut self, receive: &ReceiveGoods, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let ReceiptTerms { expires, price, allow_excess, delivery, reopen_demand } = receive.terms;
        let (asset, quantity, lot) = match &receive.receipt {
            Receipt::Stock(stock) => (stock.asset, stock.quantity, stock.lot),
            Receipt::Purchase(it) => {
                let purchase = self.purchase(it.purchase).ok_or(Rejection::UnknownPurchase)?;
                (purchase.item, it.quantity, it.receipt.and_then(|receipt| receipt.lot))
            }
        };
        if let Some(price) = price {
            // Only an item has a currency.
            self.plants.known_item(asset)?;
            if !price.is_valid() || i64::try_from(price.total(quantity)).is_err() {
                return Err(Rejection::Overflow);
            }
        }
        let expiry = expires.map(|day| lot.map(|lot| (lot, day)).ok_or(Rejection::Overflow)).transpose()?;
        if let Some((lot, day)) = expiry {
            self.check_receipt_expiry(asset, lot, day, cx)?;
        }
        match (&receive.receipt, delivery) {
            (Receipt::Stock(stock), Some(delivery)) => self.receive_return(stock, delivery, reopen_demand, cx)?,
            // Goods with a price were bought.
            (Receipt::Stock(stock), None) if price.is_some() => {
                self.receive_purchased(stock, cx)?;
                self.note_repurchase(stock, cx);
            }
            (Receipt::Stock(stock), None) => self.receive_possible_return(stock, cx)?,
            (Receipt::Purchase(_), Some(_)) => return Err(Rejection::UnknownDelivery),
            (Receipt::Purchase(purchase), None) => {
                self.receive_against_purchase(purchase, allow_excess || !self.has(Rule::PurchaseChecks), cx)?;
            }
        }
        if let Some((lot, day)) = expiry {
            self.set_receipt_expiry(asset, lot, day, cx);
        }
        if !receive.older_form {
            self.emit(EventBody::ReceiptTermsSet(Box::new(receive.terms)), cx);
        }
        Ok(())
    }
}
