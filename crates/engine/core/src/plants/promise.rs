//! Available to promise (ATP): the quantity of an item that can be promised, by day.
//!
//! ATP is stock plus scheduled receipts, minus the demand of plans, customer orders and work orders. Stock that is free
//! on a day can be promised only if no later demand needs it. Stock that would expire unused can be promised until
//! its expiry date, so ATP can fall as well as rise. New orders are not considered; a requirements calculation shows what
//! new orders could supply.

use std::collections::BTreeMap;

use super::mrp::{NEVER, StockByExpiry, expiring_unused};
use super::requirements::RequirementsInput;
use crate::types::{AssetId, Day, Quantity};

/// The quantity that can be promised for delivery on a given day, or on any later day before the next change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AvailableToPromise {
    /// The first day.
    pub from: Day,
    /// The total quantity.
    pub quantity: Quantity,
}

impl RequirementsInput {
    /// Returns an item's ATP quantity on the planning date and on each later day on which it changes.
    #[must_use]
    pub fn promised(&self, item: AssetId) -> Vec<AvailableToPromise> {
        let situation = &self.situation;
        let today = situation.planning_date;
        let mut stock = StockByExpiry::new();
        for it in situation.available.iter().filter(|it| it.item == item) {
            *stock.entry(it.expires.unwrap_or(NEVER)).or_default() += it.quantity.0;
        }
        let demands = situation.demands.iter().filter(|it| it.item == item);
        let mut demands: Vec<(Day, u64)> = demands.map(|it| (it.due.max(today), it.quantity.0)).collect();
        demands.sort_unstable();
        // For each day: the change in stock apart from expiry, and the quantity that has just expired.
        let mut changes = BTreeMap::from([(today, (i128::from(stock.values().sum::<u64>()), 0))]);
        for receipt in situation.receipts.iter().filter(|it| it.item == item) {
            changes.entry(receipt.due.max(today)).or_default().0 += i128::from(receipt.quantity.0);
        }
        for &(day, quantity) in &demands {
            changes.entry(day).or_default().0 -= i128::from(quantity);
        }
        for (day, quantity) in expiring_unused(&stock, demands.into_iter(), today) {
            changes.entry(day).or_default().1 = i128::from(quantity);
        }
        let mut free: i128 = changes.values().map(|(change, expired)| change - expired).sum();
        // The loop runs from the last day to the first. `most` is the largest delivery on the current day that neither
        // causes nor increases a shortage on any later day. For each later day, the delivery can use the stock that is
        // free on that day, plus the stock that would expire unused by then.
        let mut most = free.max(0);
        let mut promised: Vec<AvailableToPromise> = Vec::new();
        for (from, (change, expired)) in changes.into_iter().rev() {
            most = most.min(free.max(0));
            let quantity = Quantity(u64::try_from(most).unwrap_or(u64::MAX));
            (most, free) = (most + expired, free - change + expired);
            match promised.last_mut() {
                Some(later) if later.quantity == quantity => later.from = from,
                _ => promised.push(AvailableToPromise { from, quantity }),
            }
        }
        promised.reverse();
        promised
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, DemandLine, IssueStock, PlaceCustomerOrder, PlacePurchaseOrder, PurchaseOrderLine};
    use crate::fixture::{ANN, BOB};
    use crate::shop::{PLANT, SHELF, SUPPLIER, Shop, WHEEL, code};
    use crate::types::{PlanLineId, Price};

    fn promised(shop: &Shop) -> Vec<(i32, u64)> {
        let promised = shop.ledger.promised(PLANT, WHEEL, Day(10)).expect("the query is valid");
        promised.iter().map(|it| (it.from.0, it.quantity.0)).collect()
    }

    fn order(shop: &mut Shop, customer: crate::types::AccountId, quantity: u64, due: i32) {
        let line = DemandLine { line: PlanLineId(1), product: WHEEL, quantity: Quantity(quantity), due: Day(due) };
        let (plant, number, lines) = (PLANT, code("SO-1"), vec![line]);
        shop.accept(Body::PlaceCustomerOrder(PlaceCustomerOrder { plant, customer, number, lines }));
    }

    #[test]
    fn stock_needed_later_is_not_promised_earlier() {
        let mut shop = Shop::stocked();
        shop.raise();
        assert_eq!(promised(&shop), [(10, 20)]);
        order(&mut shop, ANN, 5, 12);
        order(&mut shop, BOB, 18, 30);
        assert_eq!(promised(&shop), [(10, 0)], "three are missing on day 30");
        let line =
            PurchaseOrderLine { planned: None, item: WHEEL, quantity: Quantity(10), due: Day(20), price: Price(0) };
        let (plant, location, supplier, number, lines) = (PLANT, SHELF, SUPPLIER, code("PO-1"), vec![line]);
        shop.accept(Body::from(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 7)]);
        // The delivery to Ann consumes only her order, not Bob's.
        let (location, asset, lot) = (SHELF, WHEEL, None);
        shop.accept(Body::IssueStock(IssueStock {
            location,
            asset,
            quantity: Quantity(6),
            to: ANN,
            lot,
            order_line: None,
        }));
        assert_eq!(promised(&shop), [(10, 6)]);
    }

    #[test]
    fn receipts_increase_available_to_promise() {
        let mut shop = Shop::stocked();
        shop.raise();
        order(&mut shop, ANN, 15, 12);
        let line =
            PurchaseOrderLine { planned: None, item: WHEEL, quantity: Quantity(10), due: Day(20), price: Price(0) };
        let (plant, location, supplier, number, lines) = (PLANT, SHELF, SUPPLIER, code("PO-1"), vec![line]);
        shop.accept(Body::from(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 5), (20, 15)]);
    }
}
