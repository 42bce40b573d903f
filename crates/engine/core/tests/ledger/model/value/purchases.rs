//! Models the value of the goods of purchases: their receipt, their assignment and their return.

use counterfoil_core::Rejection;
use counterfoil_core::command::ReceivePurchase;
use counterfoil_core::event::{EventBody, PurchaseReceived, Valuation};
use counterfoil_core::production::records::Purchase;
use counterfoil_core::types::{AccountId, ExactPrice, Sequence, StockCause};

use super::costs::{Cost, Kind, Label, List, total};
use super::late_prices::LatePrice;
use super::movements::{Shipment, receipt_terms};
use super::{BOOK_RULES, Model, StockId, at_price, split};

const SUPPLIED: StockCause = StockCause::Supplied;

/// Returns the purchase whose goods a record receives or returns.
pub(super) fn purchase_of(record: &[EventBody]) -> Option<Purchase> {
    record.iter().find_map(|body| match body {
        EventBody::PurchaseReceived(it) => Some(it.purchase),
        EventBody::PurchaseReturned(it) => Some(it.purchase),
        _ => None,
    })
}

impl Model {
    /// Returns the agreed price of an ordered purchase, or else the list price of the sender or the first supplier.
    fn price_of(&self, purchase: &Purchase, sender: Option<AccountId>) -> Option<ExactPrice> {
        if self.purchase_terms.contains_key(&purchase.id) {
            return self.values.purchase_prices.get(&purchase.id).copied();
        }
        let first = self.suppliers.get(&purchase.item).and_then(|all| all.first()).map(|it| it.account);
        self.list_price(purchase.item, sender.or(first)?, purchase.quantity)
    }

    /// Remembers goods for a return to their supplier, which requires an ordered purchase.
    fn add_to_purchase(&mut self, purchase: &Purchase, label: Label, goods: Valuation) {
        if self.purchase_terms.contains_key(&purchase.id) {
            self.remember(List::Purchase(purchase.id), Kind::Priced, label, goods);
        }
    }

    pub(super) fn receive_for_purchase(
        &mut self,
        purchase: &Purchase,
        stated: Option<ExactPrice>,
        stock: StockId,
        shipment: Shipment,
    ) {
        let goods = match stated.or(self.price_of(purchase, Some(shipment.from))) {
            Some(price) => at_price(price, shipment.quantity),
            None => self.at_average(stock, shipment.quantity),
        };
        self.values.receive(stock, SUPPLIED, goods);
        self.values.mark_simple_step();
        self.add_to_purchase(purchase, shipment.label, goods);
    }

    /// Assigns goods in stock to a purchase: those of the preceding trade, or earlier receipts if the record moves no goods.
    pub(super) fn assign_receipts(&mut self, record: &[EventBody], received: &PurchaseReceived) {
        let PurchaseReceived { purchase, quantity, .. } = received;
        let stock = StockId { plant: purchase.plant, item: purchase.item };
        let earlier = &record[..(self.values.event - self.sequence - 1) as usize];
        if earlier.is_empty() {
            self.assign_earlier_receipts(purchase, quantity.0.into(), receipt_terms(record).price);
        } else if let Some(index) = earlier.iter().rposition(|it| matches!(it, EventBody::Trade(_))) {
            self.take_receipt(stock, Label::of_event(self.sequence + 1 + index as u64), quantity.0.into());
        }
    }

    /// Returns the receipts that a purchase can take: the named one or, from feature level 5, those of its supplier.
    fn eligible_receipts(&self, purchase: &Purchase, named: Option<u64>) -> Vec<Cost> {
        let supplier = self.purchase_terms.get(&purchase.id).map(|terms| terms.supplier).filter(|_| self.level >= 5);
        let is_eligible = |cost: &&Cost| match (named, cost.label.event.zip(supplier)) {
            (Some(_), _) => cost.label.event == named,
            (None, Some((event, supplier))) => {
                self.values.senders.get(&(event, purchase.item)).is_none_or(|it| *it == supplier)
            }
            (None, None) => true,
        };
        let receipts = self.values.costs.of(List::Receipts(StockId { plant: purchase.plant, item: purchase.item }));
        receipts.filter(|it| it.kind != Kind::Returned).filter(is_eligible).copied().collect()
    }

    pub(in crate::model) fn check_assignment(&self, receive: &ReceivePurchase) -> Option<Rejection> {
        let purchase = self.purchase(receive.purchase).filter(|_| receive.receipt.is_none())?;
        let quantity = i128::from(receive.quantity.0);
        let all = self.eligible_receipts(purchase, receive.earlier_receipt.map(|event| event.0));
        if receive.earlier_receipt.is_some() {
            return (total(&all).quantity < quantity).then_some(Rejection::UnknownMovement);
        }
        let unpriced: Vec<_> = all.iter().copied().filter(|it| it.kind == Kind::Unpriced).collect();
        let choice = if total(&unpriced).quantity >= quantity { unpriced } else { all };
        let spare = total(&choice).quantity - quantity;
        let is_ambiguous = spare < 0 || spare > 0 && choice.len() > 1 || choice.iter().any(Cost::is_merged);
        (receive.refuse_ambiguous && is_ambiguous).then_some(Rejection::ReceiptRequired)
    }

    /// Assigns receipts without a price, which get the purchase's, and then priced ones, which get only a stated price.
    fn assign_earlier_receipts(&mut self, purchase: &Purchase, quantity: i128, stated: Option<ExactPrice>) {
        let stock = StockId { plant: purchase.plant, item: purchase.item };
        let eligible: Vec<_> =
            self.eligible_receipts(purchase, self.values.named_receipt).iter().map(|it| it.label).collect();
        let (costs, list) = (&mut self.values.costs, List::Receipts(stock));
        let is = |kind| {
            let eligible = &eligible;
            move |it: &Cost| it.kind == kind && eligible.contains(&it.label)
        };
        let mut assigned = costs.take(list, quantity, is(Kind::Unpriced));
        assigned.extend(costs.take(list, quantity - total(&assigned).quantity, is(Kind::Priced)));
        let price = stated.or(self.price_of(purchase, None));
        let gets_price = |it: &Cost| stated.is_some() || price.is_some() && it.kind == Kind::Unpriced;
        let old = total(&assigned.iter().copied().filter(gets_price).collect::<Vec<_>>());
        let mut unspread = price.map_or(old, |price| at_price(price, old.quantity));
        if self.level < BOOK_RULES {
            self.values.reprice_remaining(stock, SUPPLIED, old, unspread.value);
        }
        let mut late_prices = Vec::new();
        for cost in assigned.into_iter().rev() {
            let Cost { mut label, mut goods, .. } = cost;
            let is_transfer = label.transfer.is_some();
            if is_transfer && cost.kind == Kind::Unpriced || gets_price(&cost) && (is_transfer || self.is_trade(label))
            {
                self.limit_undo(label);
            }
            if gets_price(&cost) {
                goods = split(&mut unspread, goods.quantity);
                if self.level >= BOOK_RULES {
                    late_prices.push(LatePrice { receipt: label.event, old: cost.goods, new: goods });
                    self.values.history.repriced.extend(label.event.replace(self.values.event));
                }
            }
            self.add_to_purchase(purchase, label, goods);
        }
        self.book_late_prices(stock, SUPPLIED, &late_prices);
    }

    fn is_trade(&self, label: Label) -> bool {
        label.event.is_some_and(|event| self.find_trade(Sequence(event)).is_some())
    }

    /// Removes goods at the price of their receipts. Units without a known receipt leave at the agreed price, or else the
    /// average.
    pub(super) fn return_to_supplier(&mut self, record: &[EventBody], stock: StockId, shipment: Shipment) {
        let Shipment { quantity, label, .. } = shipment;
        let purchase = purchase_of(record).expect("a return has a purchase").id;
        let receipts = self.values.costs.take_lot(List::Purchase(purchase), quantity, label.lot, &[Kind::Priced]);
        for receipt in &receipts {
            if self.is_trade(receipt.label) {
                self.limit_undo(receipt.label);
            }
        }
        let mut goods = total(&receipts);
        if let Some(price) = self.values.purchase_prices.get(&purchase) {
            goods += at_price(*price, quantity - goods.quantity);
        }
        self.values.remove_at_cost(stock, SUPPLIED, goods);
        self.withdraw(stock, SUPPLIED, quantity - goods.quantity);
    }
}
