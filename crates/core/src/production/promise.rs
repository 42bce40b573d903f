//! Available to promise (ATP): the quantity of an item that can be promised, by day.
//!
//! ATP is stock plus scheduled receipts, minus the demand of plans, customer orders and work orders. Stock that is free
//! on a day can be promised only if no later demand needs it. New orders are not considered; a requirements calculation
//! shows what new orders could supply.

use std::collections::BTreeMap;

use super::requirements::RequirementsInput;
use crate::types::{AssetId, Day, Quantity};

/// The quantity that can be promised from a given day onward.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AvailableToPromise {
    /// The first day.
    pub from: Day,
    /// The total quantity.
    pub quantity: Quantity,
}

impl RequirementsInput {
    /// Returns an item's ATP quantity on the planning date and on each later day on which it increases.
    #[must_use]
    pub fn promised(&self, item: AssetId) -> Vec<AvailableToPromise> {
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
        // Stock that is needed on a later day cannot be promised earlier.
        let mut least = i128::MAX;
        let mut promised: Vec<AvailableToPromise> = Vec::new();
        for (from, free) in left.into_iter().rev() {
            least = least.min(free);
            let quantity = Quantity(u64::try_from(least.max(0)).unwrap_or(u64::MAX));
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
    use crate::command::{Body, PlaceCustomerOrder, PlacePurchaseOrder, PurchaseOrderLine};
    use crate::command::{DemandLine, IssueStock};
    use crate::fixture::{ANN, BOB};
    use crate::production::RequirementsQuery;
    use crate::shop::{PLANT, SHELF, SUPPLIER, Shop, WHEEL, code};
    use crate::types::{PlanLineId, Price};

    fn promised(shop: &Shop) -> Vec<(i32, u64)> {
        let input =
            shop.ledger.requirements_input(&RequirementsQuery::new(PLANT, Day(10))).expect("the query is valid");
        input.promised(WHEEL).iter().map(|it| (it.from.0, it.quantity.0)).collect()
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
        shop.accept(Body::PlacePurchaseOrder(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 7)]);
        // The delivery to Ann consumes only her order, not Bob's.
        let (location, asset, lot) = (SHELF, WHEEL, None);
        shop.accept(Body::IssueStock(IssueStock { location, asset, quantity: Quantity(6), to: ANN, lot }));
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
        shop.accept(Body::PlacePurchaseOrder(PlacePurchaseOrder { plant, location, supplier, number, lines }));
        assert_eq!(promised(&shop), [(10, 5), (20, 15)]);
    }
}
