//! Purchase orders: purchases that have been placed with a supplier.
//!
//! A planned purchase is only an intention. When it is ordered, it gets [terms](PurchaseTerms): the supplier, the order
//! number, the price, and the requested quantity and day. An unplanned purchase is ordered in the same way. Once the
//! supplier confirms a quantity and a day, every requirements calculation uses the confirmed values. Like a work order,
//! an ordered purchase stays open until it is closed, because received goods may turn out to be defective and be
//! returned.

use super::Plants;
use super::hooks::PlantsHooks;
use super::items::fits;
use super::records::{Purchase, PurchaseTerms};
use super::work_orders::can_be_ordered;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{
    ConfirmPurchase, OrderRef, PlacePricedOrder, PlacePurchaseOrder, PurchaseOrderLine, ReturnPurchase,
};
use crate::event::{EventBody, PurchaseConfirmed, PurchaseOrdered, PurchasePriced, PurchaseReturned, StockMoved};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Day, ExactPrice, PlanId, PurchaseId, Quantity, StockMoveKind};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Orders every line or none.
    pub(crate) fn place_priced_order(
        &mut self,
        PlacePricedOrder { order, prices, .. }: &PlacePricedOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        if prices.len() != order.lines.len() || !prices.iter().flatten().all(|price| price.is_valid()) {
            return Err(Rejection::Overflow);
        }
        self.plants.known_plant(order.plant)?;
        self.check_location(order.plant, order.location)?;
        self.active_account(order.supplier)?;
        if order.lines.is_empty() || order.lines.len() > PlacePurchaseOrder::LINES_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        let mut slots = Vec::with_capacity(order.lines.len());
        for line in &order.lines {
            let planned = self.check_purchase_line(order, line)?;
            if planned.is_some() && slots.contains(&planned) {
                return Err(Rejection::PurchaseOrdered);
            }
            slots.push(planned);
        }

        for (index, (line, planned)) in order.lines.iter().zip(slots).enumerate() {
            self.order_purchase(order, line, prices.get(index).copied().flatten(), planned, cx);
        }
        Ok(())
    }

    /// Validates a line and returns the slot of the planned purchase that it orders, if any.
    fn check_purchase_line(
        &self,
        order: &PlacePurchaseOrder,
        line: &PurchaseOrderLine,
    ) -> Result<Option<Slot>, Rejection> {
        self.plants.known_item(line.item)?;
        if !can_be_ordered(line.quantity) {
            return Err(Rejection::Overflow);
        }
        let Some(id) = line.planned else { return Ok(None) };
        let slot = self.plants.known_purchase(id)?;
        let Purchase { plant, item, location, order: by, .. } = self.plants.purchases.entries[slot];
        if (plant, item) != (order.plant, line.item) {
            return Err(Rejection::NotThePurchase);
        }
        let has_ended = |id| self.open_order(location, OrderRef::ClientOrderId(id)).is_none();
        if by.is_some_and(|id| !(self.has(Rule::PurchaseChecks) && has_ended(id))) {
            return Err(Rejection::PurchaseLinked);
        }
        self.plants.check_not_ordered(slot)?;
        Ok(Some(slot))
    }

    fn order_purchase(
        &mut self,
        order: &PlacePurchaseOrder,
        line: &PurchaseOrderLine,
        exact: Option<ExactPrice>,
        planned: Option<Slot>,
        cx: &mut Context<'_>,
    ) {
        let (item, quantity, due, location) = (line.item, line.quantity, line.due, order.location);
        let today = Day::of(self.header.time);
        let new = Purchase {
            id: PurchaseId(self.next_sequence().0),
            plan: PlanId(0),
            plant: order.plant,
            location,
            item,
            quantity,
            received: Quantity(0),
            release: today.min(due),
            due,
            order: None,
        };
        let slot = planned.unwrap_or_else(|| self.add_purchase(new));
        let before = self.plants.purchases.entries[slot];
        if let Some(ended) = before.order {
            self.plants.purchases.by_order.remove(&(before.location, ended));
        }
        let purchase = Purchase { location, quantity, due, release: before.release.min(due), order: None, ..before };
        let scale = self.asset(item).map_or(0, |asset| asset.scale);
        let exact = exact.or_else(|| self.list_price(item, order.supplier, quantity).filter(|_| line.price.0 == 0));
        let terms = PurchaseTerms {
            purchase: purchase.id,
            supplier: order.supplier,
            number: order.number,
            price: exact.map_or(line.price, |price| price.rounded(scale)),
            asked: quantity,
            wanted: due,
            confirmed: false,
            returned: Quantity(0),
        };
        self.put_ordered(slot, purchase, terms);
        self.emit(EventBody::PurchaseOrdered(Box::new(PurchaseOrdered { purchase, terms })), cx);
        if let Some(price) = exact.filter(|price| price.as_price(scale).is_none()) {
            self.put_pieces(PieceKey::PurchasePrice(purchase.id), Some(&price));
            self.plants.exact_prices.insert(purchase.id, price);
            self.emit(EventBody::PurchasePriced(PurchasePriced { purchase: purchase.id, price }), cx);
        }
    }

    pub(super) fn put_ordered(&mut self, slot: Slot, purchase: Purchase, terms: PurchaseTerms) {
        self.put_purchase(slot, purchase);
        self.plants.purchases.terms.insert(slot, terms);
        self.touch(Table::PurchaseTerms, slot);
    }

    pub(crate) fn confirm_purchase(
        &mut self,
        confirm: &ConfirmPurchase,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let (slot, mut purchase, mut terms) = self.plants.ordered_purchase(confirm.purchase)?;
        if !can_be_ordered(confirm.quantity) {
            return Err(Rejection::Overflow);
        }

        (purchase.quantity, purchase.due) = (confirm.quantity, confirm.due);
        purchase.release = purchase.release.min(confirm.due);
        terms.confirmed = true;
        self.put_ordered(slot, purchase, terms);
        self.emit(EventBody::PurchaseConfirmed(Box::new(PurchaseConfirmed { purchase, terms })), cx);
        Ok(())
    }

    /// Returns goods to the supplier. A return is not a delivery, so it consumes no demand.
    pub(crate) fn return_purchase(
        &mut self,
        return_command: &ReturnPurchase,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let (slot, mut purchase, mut terms) = self.plants.ordered_purchase(return_command.purchase)?;
        if return_command.quantity > purchase.received {
            let figures =
                [Figure::Requested(return_command.quantity.0.into()), Figure::Maximum(purchase.received.0.into())];
            return Err(self.explain_for(
                Rejection::ReturnAboveReceived,
                purchase.location,
                purchase.item,
                figures,
                cx,
            ));
        }
        let returned = terms.returned.0.checked_add(return_command.quantity.0).map(Quantity);
        terms.returned = returned.filter(|&sum| fits(sum)).ok_or(Rejection::Overflow)?;
        let accounts = [purchase.location, terms.supplier];
        self.move_goods(
            StockMoved {
                lot: self.resolved_lot(return_command.lot, cx)?,
                reason: Some(return_command.reason),
                ..StockMoved::new(
                    StockMoveKind::Return,
                    purchase.location,
                    accounts,
                    purchase.item,
                    return_command.quantity,
                )
            },
            cx,
        )?;

        let outstanding = purchase.outstanding();
        purchase.received.0 -= return_command.quantity.0;
        if !return_command.replace {
            purchase.quantity = Quantity(purchase.received.0 + outstanding);
        }
        self.put_ordered(slot, purchase, terms);
        let ReturnPurchase { quantity, replace, .. } = *return_command;
        let returned = PurchaseReturned { purchase, terms, quantity, replace };
        self.emit(EventBody::PurchaseReturned(Box::new(returned)), cx);
        self.emit_resolution(cx);
        Ok(())
    }
}

impl Plants {
    /// Rejects a purchase that has already been ordered from a supplier.
    pub(super) fn check_not_ordered(&self, slot: Slot) -> Result<(), Rejection> {
        let is_ordered = self.purchases.terms.contains_key(&slot);
        if is_ordered { Err(Rejection::PurchaseOrdered) } else { Ok(()) }
    }

    pub(super) fn ordered_purchase(&self, id: PurchaseId) -> Result<(Slot, Purchase, PurchaseTerms), Rejection> {
        let slot = self.known_purchase(id)?;
        let purchases = &self.purchases;
        let terms = purchases.terms.get(&slot).ok_or(Rejection::PurchaseNotOrdered)?;
        Ok((slot, purchases.entries[slot], *terms))
    }
}
