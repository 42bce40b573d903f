//! The open orders of each principal, and the day orders of each market, so that a suspension or a close reads only the
//! orders that it ends. The lists are in id order, and are not stored.

use std::collections::BTreeMap;

use super::Venue;
use super::records::Order;
use crate::base::slots::{Links, List};
use crate::base::{BrokenInvariant, PRINCIPALS_MAX, ensure};
use crate::table::Slot;
use crate::types::{MarketId, PrincipalId, TimeInForce};

/// The list tag for the orders that a principal entered.
const PRINCIPAL_ORDERS: u8 = 6;
/// The list tag for a market's day orders.
const DAY_ORDERS: u8 = 7;

/// The lists and their links.
#[derive(Debug, Default)]
pub struct OrderLists {
    by_principal: Vec<List<PRINCIPAL_ORDERS>>,
    of_principal: Links<PRINCIPAL_ORDERS>,
    by_market: BTreeMap<MarketId, List<DAY_ORDERS>>,
    of_market: Links<DAY_ORDERS>,
}

/// Returns the index of a principal's list. Anonymous orders have none, because no suspension can end them.
fn list_index(principal: PrincipalId) -> Option<usize> {
    (1..=PRINCIPALS_MAX).contains(&principal.0).then_some(principal.0 as usize)
}

impl OrderLists {
    /// Adds an order that is newer than all others.
    #[inline]
    pub fn push(&mut self, slot: Slot, order: &Order) {
        if let Some(index) = list_index(order.entered_by) {
            if index >= self.by_principal.len() {
                self.by_principal.resize(index + 1, List::default());
            }
            self.by_principal[index].push_back(&mut self.of_principal, slot);
        }
        if order.time_in_force == TimeInForce::Day {
            self.by_market.entry(order.market).or_default().push_back(&mut self.of_market, slot);
        }
    }

    /// Removes an order.
    #[inline]
    pub fn remove(&mut self, slot: Slot, order: &Order) {
        if let Some(index) = list_index(order.entered_by) {
            self.by_principal[index].remove(&mut self.of_principal, slot);
        }
        if order.time_in_force == TimeInForce::Day {
            self.by_market.get_mut(&order.market).expect("every day order is listed").remove(&mut self.of_market, slot);
        }
    }

    /// Prefetches an order's links in its principal's list.
    #[inline]
    pub fn prefetch(&self, slot: Slot) {
        self.of_principal.prefetch(slot);
    }

    /// Returns the number of open orders that a principal entered, and their slots.
    pub fn entered_by(&self, principal: PrincipalId) -> (u32, impl Iterator<Item = Slot>) {
        let list = self.by_principal.get(principal.0 as usize).copied().unwrap_or_default();
        (list.len(), list.iter(&self.of_principal))
    }
}

impl Venue {
    /// Returns a market's day orders, in id order.
    pub(super) fn day_orders(&self, market: MarketId) -> impl Iterator<Item = &Order> {
        let lists = &self.orders.lists;
        let list = lists.by_market.get(&market).copied().unwrap_or_default();
        list.iter(&lists.of_market).map(|slot| &self.orders.entries[slot].order)
    }

    pub(super) fn check_order_lists(&self) -> Result<(), BrokenInvariant> {
        let lists = &self.orders.lists;
        let mut listed = 0;
        for (principal, list) in (0..).map(PrincipalId).zip(&lists.by_principal) {
            listed += self.check_order_list(list.iter(&lists.of_principal), |order| order.entered_by == principal)?;
        }
        let is_for_day = |order: &Order| order.time_in_force == TimeInForce::Day;
        for (market, list) in &lists.by_market {
            listed +=
                self.check_order_list(list.iter(&lists.of_market), |it| it.market == *market && is_for_day(it))?;
        }
        let lists_of =
            |order: &Order| usize::from(list_index(order.entered_by).is_some()) + usize::from(is_for_day(order));
        let expected: usize = self.orders.entries.iter().map(|(_, entry)| lists_of(&entry.order)).sum();
        ensure!(listed == expected, Order, 0, "an order is missing from the list of its principal or market");
        Ok(())
    }

    /// Checks one list, and returns its length.
    fn check_order_list(
        &self,
        slots: impl Iterator<Item = Slot>,
        belongs: impl Fn(&Order) -> bool,
    ) -> Result<usize, BrokenInvariant> {
        let (mut count, mut previous) = (0, None);
        for slot in slots {
            let id = self.orders.entries.get(slot).filter(|entry| belongs(&entry.order)).map(|entry| entry.order.id);
            ensure!(id > previous, Order, slot, "is in the wrong list, or out of order");
            previous = id;
            count += 1;
        }
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{ANN, BOB, Exchange, limit};
    use crate::types::Side;

    #[test]
    fn a_principals_orders_stay_in_id_order_across_slot_reuse_and_a_restore() {
        let mut exchange = Exchange::new();
        exchange.by = PrincipalId(2);
        exchange.enter(limit(ANN, Side::Sell, 1, 100));
        let (older, _) = exchange.enter(limit(ANN, Side::Sell, 1, 101));
        exchange.enter(limit(BOB, Side::Buy, 1, 100));
        let (newer, _) = exchange.enter(limit(BOB, Side::Buy, 1, 90));
        exchange.by = PrincipalId(1);
        exchange.enter(limit(BOB, Side::Buy, 1, 90));
        for _ in 0..2 {
            let orders = &exchange.ledger.venue.orders;
            let (count, slots) = orders.lists.entered_by(PrincipalId(2));
            let ids: Vec<_> = slots.map(|slot| orders.entries[slot].order.id).collect();
            assert_eq!((count, ids), (2, vec![older, newer]));
            exchange.restore();
        }
        exchange.ledger.venue.orders.lists = OrderLists::default();
        assert!(exchange.ledger.check_invariants().is_err());
    }
}
