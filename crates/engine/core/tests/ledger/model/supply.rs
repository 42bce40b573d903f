//! Models purchase orders, their prices and receipts.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    Body, Command, ConfirmPurchase, OrderRef, PlacePurchaseOrder, PurchaseOrderLine, Receipt, ReceiveGoods,
    ReceivePurchase, ReturnPurchase,
};
use counterfoil_core::event::{
    EventBody, PurchaseConfirmed, PurchaseOrdered, PurchasePriced, PurchaseReturned, StockMoved,
};
use counterfoil_core::production::records::{Purchase, PurchaseTerms};
use counterfoil_core::types::{
    AccountId, AssetId, Code, Day, ExactPrice, PlanId, Price, PurchaseId, Quantity, StockMoveKind,
};

use super::Model;
use super::planning::can_be_ordered;

impl Model {
    pub(super) fn check_supply(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::PlacePricedOrder(priced) => {
                self.check_purchase_order(&priced.order, rejections);
                let are_valid = priced.prices.iter().flatten().all(|price| price.is_valid());
                let are_complete = priced.prices.len() == priced.order.lines.len();
                rejections.extend((!are_valid || !are_complete).then_some(Rejection::Overflow));
            }
            Body::ConfirmPurchase(confirm) => {
                self.check_ordered(confirm.purchase, rejections);
                rejections.extend((!can_be_ordered(confirm.quantity)).then_some(Rejection::Overflow));
            }
            Body::ReturnPurchase(give) => {
                if let Some((purchase, terms)) = self.check_ordered(give.purchase, rejections) {
                    rejections.extend((give.quantity > purchase.received).then_some(Rejection::ReturnAboveReceived));
                    self.check_goods(&given_back(give, &purchase, &terms), rejections);
                }
            }
            other => unreachable!("{other:?} is not a purchase order command"),
        }
    }

    fn check_purchase_order(&self, order: &PlacePurchaseOrder, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.plant(order.plant).is_none().then_some(Rejection::UnknownPlant));
        self.check_known(order.location, rejections);
        let own = self.plant_of(order.location).is_some_and(|plant| plant.plant == order.plant);
        rejections.extend((!own).then_some(Rejection::NotALocation));
        self.check_active(order.supplier, rejections);
        rejections.extend(order.lines.is_empty().then_some(Rejection::PlanTooLarge));
        for (index, line) in order.lines.iter().enumerate() {
            rejections.extend(self.item(line.item).is_none().then_some(Rejection::UnknownItem));
            rejections.extend((!can_be_ordered(line.quantity)).then_some(Rejection::Overflow));
            let Some(id) = line.planned else { continue };
            let Some(purchase) = self.purchase(id) else {
                rejections.push(Rejection::UnknownPurchase);
                continue;
            };
            let is_other = (purchase.plant, purchase.item) != (order.plant, line.item);
            rejections.extend(is_other.then_some(Rejection::NotThePurchase));
            let is_open = |id| self.find_order(purchase.location, OrderRef::ClientOrderId(id)).is_some();
            let link = purchase.order.filter(|id| self.level < 3 || is_open(*id));
            rejections.extend(link.map(|_| Rejection::PurchaseLinked));
            let twice = order.lines[..index].iter().any(|other| other.planned == Some(id));
            let is_ordered = twice || self.purchase_terms.contains_key(&id);
            rejections.extend(is_ordered.then_some(Rejection::PurchaseOrdered));
        }
    }

    fn check_ordered(&self, id: PurchaseId, rejections: &mut Vec<Rejection>) -> Option<(Purchase, PurchaseTerms)> {
        let (purchase, terms) = (self.purchase(id).copied(), self.purchase_terms.get(&id).copied());
        rejections.extend(match (purchase, terms) {
            (None, _) => Some(Rejection::UnknownPurchase),
            (_, None) => Some(Rejection::PurchaseNotOrdered),
            _ => None,
        });
        purchase.zip(terms)
    }

    pub(super) fn supply(&mut self, body: &Body) -> Vec<EventBody> {
        match body {
            Body::PlacePricedOrder(priced) => self.order_lines(&priced.order, &priced.prices),
            Body::ConfirmPurchase(ConfirmPurchase { purchase: id, quantity, due }) => {
                let mut purchase = *self.purchase(*id).expect("checked");
                (purchase.quantity, purchase.due) = (*quantity, *due);
                purchase.release = purchase.release.min(*due);
                let terms = PurchaseTerms { confirmed: true, ..self.purchase_terms[id] };
                self.put_ordered(purchase, terms);
                vec![EventBody::PurchaseConfirmed(Box::new(PurchaseConfirmed { purchase, terms }))]
            }
            Body::ReturnPurchase(give) => {
                let mut purchase = *self.purchase(give.purchase).expect("checked");
                let mut terms = self.purchase_terms[&purchase.id];
                let moved = given_back(give, &purchase, &terms);
                self.name_lot(moved.asset, moved.lot);
                self.change(moved.from, moved.asset, -i128::from(moved.quantity.0), 0);
                self.change(moved.to, moved.asset, moved.quantity.0.into(), 0);
                let mut events = Vec::new();
                self.emit(&mut events, EventBody::StockMoved(Box::new(moved)));
                // A return to a supplier is not a delivery to a customer.
                self.deliveries.taken.clear();
                let to_come = purchase.quantity.0.saturating_sub(purchase.received.0);
                purchase.received.0 -= give.quantity.0;
                purchase.quantity.0 = if give.replace { purchase.quantity.0 } else { purchase.received.0 + to_come };
                terms.returned.0 += give.quantity.0;
                self.put_ordered(purchase, terms);
                let ReturnPurchase { quantity, replace, .. } = *give;
                let returned = PurchaseReturned { purchase, terms, quantity, replace };
                events.push(EventBody::PurchaseReturned(Box::new(returned)));
                events
            }
            other => unreachable!("{other:?} is not a purchase order command"),
        }
    }

    fn order_lines(&mut self, order: &PlacePurchaseOrder, prices: &[Option<ExactPrice>]) -> Vec<EventBody> {
        let mut events = Vec::new();
        for (line, exact) in order.lines.iter().zip(prices) {
            self.order_line(order, line, *exact, &mut events);
        }
        events
    }

    /// Creates the purchase for a line.
    fn order_line(
        &mut self,
        order: &PlacePurchaseOrder,
        line: &PurchaseOrderLine,
        exact: Option<ExactPrice>,
        events: &mut Vec<EventBody>,
    ) {
        let PurchaseOrderLine { item, quantity, due, price, .. } = *line;
        let exact =
            if exact.is_none() && price.0 == 0 { self.list_price(item, order.supplier, quantity) } else { exact };
        let whole = Quantity(10_u64.pow(self.scale(item).into()));
        let price = exact.map_or(price, |exact| Price(exact.total(whole).min(i64::MAX as u128) as u64));
        let today = Day((self.time.0 / 86_400_000_000_000) as i32);
        let by_hand = Purchase {
            id: PurchaseId(self.sequence + events.len() as u64 + 1),
            plan: PlanId(0),
            plant: order.plant,
            location: order.location,
            item,
            quantity,
            received: Quantity(0),
            release: today,
            due,
            order: None,
        };
        let planned = line.planned.and_then(|id| self.purchase(id).copied()).unwrap_or(by_hand);
        let release = planned.release.min(due);
        let purchase = Purchase { location: order.location, quantity, release, due, order: None, ..planned };
        let (supplier, number, asked, wanted) = (order.supplier, order.number, quantity, due);
        let (confirmed, returned) = (false, Quantity(0));
        let terms =
            PurchaseTerms { purchase: purchase.id, supplier, number, price, asked, wanted, confirmed, returned };
        self.put_ordered(purchase, terms);
        let agreed = exact.or((price.0 > 0).then(|| ExactPrice::per_unit(price, self.scale(item))));
        self.values.purchase_prices.extend(agreed.map(|price| (purchase.id, price)));
        events.push(EventBody::PurchaseOrdered(Box::new(PurchaseOrdered { purchase, terms })));
        let is_held =
            |exact: &ExactPrice| price.0 > 0 && in_millionths(*exact, whole) == Some(u128::from(price.0) * 1_000_000);
        let rounded = exact.filter(|exact| !is_held(exact));
        events.extend(rounded.map(|price| EventBody::PurchasePriced(PurchasePriced { purchase: purchase.id, price })));
    }

    /// Returns a supplier's list price, if one is set.
    pub(super) fn list_price(&self, item: AssetId, account: AccountId, quantity: Quantity) -> Option<ExactPrice> {
        let own = self.suppliers.get(&item).into_iter().flatten().filter(|supplier| supplier.account == account);
        let known = |price: Price| (price.0 > 0).then(|| ExactPrice::per_unit(price, self.scale(item)));
        let plain = own.flat_map(|supplier| &supplier.prices).map(|it| (it.from, known(it.price)));
        let exact = self.exact_prices.get(&item).into_iter().flatten().filter(|it| it.supplier == account);
        let breaks = plain.chain(exact.map(|it| (it.from, Some(it.price))));
        breaks.filter(|(from, _)| *from <= quantity).max_by_key(|(from, _)| *from)?.1
    }

    pub(super) fn check_goods_receipt(&self, command: &Command, rejections: &mut Vec<Rejection>) {
        let Body::ReceiveGoods(receive) = &command.body else { unreachable!("{command:?} is not a receipt") };
        let ReceiveGoods { receipt, terms, .. } = (**receive).clone();
        match &receipt {
            Receipt::Stock(stock) => {
                self.check_stock(&command.body, rejections);
                if let Some(delivery) = terms.delivery {
                    self.check_delivery(stock, delivery, rejections);
                    match self.returned_lots(stock, delivery) {
                        Ok(units) => self.check_received(&units, false, rejections),
                        Err(reason) => rejections.push(reason),
                    }
                }
            }
            Receipt::Purchase(ReceivePurchase { purchase, quantity, .. }) => {
                self.check_planning(&command.body, rejections);
                rejections.extend(terms.delivery.map(|_| Rejection::UnknownDelivery));
                let is_far_above = self.purchase(*purchase).is_some_and(|it| {
                    (u128::from(it.received.0) + u128::from(quantity.0)) * 4 > u128::from(it.quantity.0) * 5
                });
                let is_checked = self.level >= 3 && !terms.allow_excess;
                rejections.extend((is_checked && is_far_above).then_some(Rejection::ReceiptAboveOrder));
            }
        }
        let Some((asset, lot)) = self.received_lot(&receipt) else { return };
        if let Some(price) = terms.price {
            rejections.extend(self.item(asset).is_none().then_some(Rejection::UnknownItem));
            let quantity = match &receipt {
                Receipt::Stock(it) => it.quantity,
                Receipt::Purchase(it) => it.quantity,
            };
            let fits = price.is_valid() && price.total(quantity) < 1 << 63;
            rejections.extend((!fits).then_some(Rejection::Overflow));
        }
        match (terms.expires, lot) {
            (Some(day), Some(lot)) => self.check_receipt_expiry(asset, lot, day, rejections),
            (Some(_), None) => rejections.push(Rejection::Overflow),
            (None, _) => {}
        }
    }

    fn received_lot(&self, receipt: &Receipt) -> Option<(AssetId, Option<Code>)> {
        match receipt {
            Receipt::Stock(stock) => Some((stock.asset, stock.lot)),
            Receipt::Purchase(it) => Some((self.purchase(it.purchase)?.item, it.receipt.and_then(|it| it.lot))),
        }
    }

    pub(super) fn receive_goods(&mut self, command: &Command, receive: &ReceiveGoods) -> Vec<EventBody> {
        let (asset, lot) = self.received_lot(&receive.receipt).expect("checked");
        if let (Receipt::Stock(stock), Some(_), None) = (&receive.receipt, receive.terms.price, receive.terms.delivery)
        {
            self.begin_purchase(stock.location, stock.from);
        }
        if let (Receipt::Stock(_), None, None) = (&receive.receipt, receive.terms.price, receive.terms.delivery) {
            self.begin_possible_return();
        }
        if let (Receipt::Stock(stock), Some(delivery)) = (&receive.receipt, receive.terms.delivery) {
            self.give_back(self.returned_lots(stock, delivery).expect("checked"));
        }
        let mut events = match receive.receipt {
            Receipt::Stock(_) => {
                let event = self.move_stock(&command.body);
                self.emitted(event)
            }
            Receipt::Purchase(_) => self.plan(command.id, &command.body),
        };
        if let Some((lot, day)) = lot.zip(receive.terms.expires) {
            events.extend(self.set_receipt_expiry(asset, lot, day));
        }
        if !receive.older_form {
            events.push(EventBody::ReceiptTermsSet(Box::new(receive.terms)));
        }
        events
    }

    fn put_ordered(&mut self, purchase: Purchase, terms: PurchaseTerms) {
        self.purchases.retain(|other| other.id != purchase.id);
        self.purchases.push(purchase);
        self.purchase_terms.insert(purchase.id, terms);
    }
}

/// Returns the price of `quantity` in millionths, if that is a whole number.
fn in_millionths(price: ExactPrice, quantity: Quantity) -> Option<u128> {
    let fine = u128::from(price.amount.0) * 1_000_000 + u128::from(price.millionths);
    let (total, per) = (fine.checked_mul(quantity.0.into())?, u128::from(price.per.0));
    total.is_multiple_of(per).then_some(total / per)
}

fn given_back(give: &ReturnPurchase, purchase: &Purchase, terms: &PurchaseTerms) -> StockMoved {
    StockMoved {
        kind: StockMoveKind::Return,
        location: purchase.location,
        from: purchase.location,
        to: terms.supplier,
        asset: purchase.item,
        quantity: give.quantity,
        counted: None,
        lot: give.lot,
        reason: Some(give.reason),
        cancels: None,
        order_line: None,
    }
}
