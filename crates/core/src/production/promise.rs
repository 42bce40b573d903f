//! What can be promised of an item, and when (available to promise).
//!
//! Stock and what is under way, less all that is asked for: plans, customer orders, and what work orders take. What is
//! free on a day can be promised for it only as far as no later demand needs it. New orders are not counted: what they can
//! bring says a calculation of requirements.

use std::collections::BTreeMap;

use super::requirements::Inquiry;
use crate::types::{AssetId, Day, Quantity};

/// So much can be promised from this day on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promised {
    /// The day.
    pub from: Day,
    /// How much, in all.
    pub quantity: Quantity,
}

impl Inquiry {
    /// What can be promised of an item: the days on which it becomes more, in order, the first being the planning date.
    #[must_use]
    pub fn promised(&self, item: AssetId) -> Vec<Promised> {
        let situation = &self.situation;
        let today = situation.planning_date;
        let mut changes: BTreeMap<Day, i128> = BTreeMap::from([(today, 0)]);
        let stock = situation.available.iter().filter(|stock| stock.item == item);
        let stock = stock.map(|stock| (today, i128::from(stock.quantity.0)));
        let receipts = situation.receipts.iter().filter(|receipt| receipt.item == item);
        let receipts = receipts.map(|receipt| (receipt.due.max(today), i128::from(receipt.quantity.0)));
        let demands = situation.demands.iter().filter(|demand| demand.item == item);
        let demands = demands.map(|demand| (demand.due.max(today), -i128::from(demand.quantity.0)));
        for (day, change) in stock.chain(receipts).chain(demands) {
            *changes.entry(day).or_default() += change;
        }
        let mut free = 0;
        let left: Vec<(Day, i128)> = changes
            .into_iter()
            .map(|(day, change)| {
                free += change;
                (day, free)
            })
            .collect();
        // What a later day lacks cannot be given away before.
        let mut least = i128::MAX;
        let mut promised: Vec<Promised> = Vec::new();
        for (from, free) in left.into_iter().rev() {
            least = least.min(free);
            let quantity = Quantity(u64::try_from(least.max(0)).unwrap_or(u64::MAX));
            match promised.last_mut() {
                Some(later) if later.quantity == quantity => later.from = from,
                _ => promised.push(Promised { from, quantity }),
            }
        }
        promised.reverse();
        promised
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, PlaceCustomerOrder, PlacePurchaseOrder, PurchaseOrderLine};
    use crate::command::{DemandLine, IssueStock};
    use crate::fixture::{ANN, BOB};
    use crate::production::Question;
    use crate::shop::{PLANT, SHELF, SUPPLIER, Shop, WHEEL, code};
    use crate::types::{PlanLineId, Price};

    fn promised(shop: &Shop) -> Vec<(i32, u64)> {
        let inquiry = shop.ledger.inquire(&Question::new(PLANT, Day(10))).expect("it can be asked");
        inquiry.promised(WHEEL).iter().map(|it| (it.from.0, it.quantity.0)).collect()
    }

    fn order(shop: &mut Shop, customer: crate::types::AccountId, quantity: u64, due: i32) {
        let line = DemandLine { line: PlanLineId(1), product: WHEEL, quantity: Quantity(quantity), due: Day(due) };
        let (plant, number, lines) = (PLANT, code("SO-1"), vec![line]);
        shop.accept(Body::PlaceCustomerOrder(PlaceCustomerOrder { plant, customer, number, lines }));
    }

    #[test]
    fn what_later_orders_need_is_not_promised_before() {
        let mut shop = Shop::stocked();
        shop.raise();
        assert_eq!(promised(&shop), [(10, 20)]);
        order(&mut shop, ANN, 5, 12);
        order(&mut shop, BOB, 18, 30);
        assert_eq!(promised(&shop), [(10, 0)], "three are missing on day 30");
        let line =
            PurchaseOrderLine { planned: None, item: WHEEL, quantity: Quantity(10), due: Day(20), price: Price(0) };
        let (plant, location, supplier, number, lines) = (PLANT, SHELF, SUPPLIER, code("PO-1"), vec![line]);
        shop.accept(Body::PlacePurchaseOrder(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 7)]);
        // What Ann gets is hers, and Bob's order stays.
        let (location, asset, lot) = (SHELF, WHEEL, None);
        shop.accept(Body::IssueStock(IssueStock { location, asset, quantity: Quantity(6), to: ANN, lot }));
        assert_eq!(promised(&shop), [(10, 6)]);
    }

    #[test]
    fn more_can_be_promised_when_more_has_come() {
        let mut shop = Shop::stocked();
        shop.raise();
        order(&mut shop, ANN, 15, 12);
        let line =
            PurchaseOrderLine { planned: None, item: WHEEL, quantity: Quantity(10), due: Day(20), price: Price(0) };
        let (plant, location, supplier, number, lines) = (PLANT, SHELF, SUPPLIER, code("PO-1"), vec![line]);
        shop.accept(Body::PlacePurchaseOrder(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 5), (20, 15)]);
    }
}
