//! Models purchase orders.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, ConfirmPurchase, PlacePurchaseOrder, PurchaseOrderLine, ReturnPurchase};
use counterfoil_core::event::{EventBody, PurchaseConfirmed, PurchaseOrdered, PurchaseReturned, StockMoved};
use counterfoil_core::production::records::{Purchase, PurchaseTerms};
use counterfoil_core::types::{Day, PlanId, PurchaseId, Quantity, StockMoveKind};

use super::Model;
use super::planning::can_be_ordered;

impl Model {
    pub(super) fn check_supply(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::PlacePurchaseOrder(order) => self.check_purchase_order(order, rejections),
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
            rejections.extend(purchase.order.map(|_| Rejection::PurchaseLinked));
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
            Body::PlacePurchaseOrder(order) => {
                let ordered = order.lines.iter().zip(1..).map(|(line, index)| self.order_line(order, line, index));
                ordered.collect()
            }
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
                self.taken.clear();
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

    /// Creates the purchase for a line. `index` is the index of its event within the command.
    fn order_line(&mut self, order: &PlacePurchaseOrder, line: &PurchaseOrderLine, index: u64) -> EventBody {
        let PurchaseOrderLine { item, quantity, due, price, .. } = *line;
        let price = if price.0 == 0 { self.list_price(item, order.supplier, quantity) } else { price };
        let today = Day((self.time.0 / 86_400_000_000_000) as i32);
        let by_hand = Purchase {
            id: PurchaseId(self.sequence + index),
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
        let purchase = Purchase { location: order.location, quantity, release, due, ..planned };
        let (supplier, number, asked, wanted) = (order.supplier, order.number, quantity, due);
        let (confirmed, returned) = (false, Quantity(0));
        let terms =
            PurchaseTerms { purchase: purchase.id, supplier, number, price, asked, wanted, confirmed, returned };
        self.put_ordered(purchase, terms);
        EventBody::PurchaseOrdered(Box::new(PurchaseOrdered { purchase, terms }))
    }

    fn put_ordered(&mut self, purchase: Purchase, terms: PurchaseTerms) {
        self.purchases.retain(|other| other.id != purchase.id);
        self.purchases.push(purchase);
        self.purchase_terms.insert(purchase.id, terms);
    }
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
    }
}
