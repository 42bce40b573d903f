//! The orders that a connection has seen or read, as of the last event that it reported.

use std::collections::{BTreeMap, HashMap, VecDeque};

use super::order::Order;

/// The number of ended orders kept in memory, for late cancels and status requests.
const ENDED_MAX: usize = 4_096;
/// The number of evicted orders whose OrdStatus is kept, so that a late cancel by OrderID requires no query.
const EVICTED_MAX: usize = 1 << 17;

#[derive(Debug, Default)]
pub struct OrderCache {
    orders: BTreeMap<u64, Box<Order>>,
    /// Order ids by current ClOrdID. If several trading days have used a ClOrdID, the latest counts.
    ids: HashMap<String, u64>,
    /// The ended orders, in the order in which they ended.
    ended: VecDeque<u64>,
    /// The OrdStatus of evicted orders, by id.
    evicted: BTreeMap<u64, char>,
}

impl OrderCache {
    /// Evicts the oldest ended orders.
    pub fn trim(&mut self) {
        while self.ended.len() > ENDED_MAX {
            if let Some(order) = self.ended.pop_front().and_then(|id| self.orders.remove(&id)) {
                self.unindex(&order);
                self.evicted.insert(order.id, order.status());
            }
            if self.evicted.len() > EVICTED_MAX {
                self.evicted.pop_first();
            }
        }
    }

    fn unindex(&mut self, order: &Order) {
        if self.ids.get(&order.cl_ord_id) == Some(&order.id) {
            self.ids.remove(&order.cl_ord_id);
        }
    }

    pub fn get(&self, id: u64) -> Option<&Order> {
        self.orders.get(&id).map(Box::as_ref)
    }

    /// Returns the OrdStatus of an order that has ended and is no longer in the cache.
    pub fn evicted_status(&self, id: u64) -> Option<char> {
        self.evicted.get(&id).copied().filter(|_| !self.orders.contains_key(&id))
    }

    pub fn by_cl_ord_id(&self, cl_ord_id: &str) -> Option<&Order> {
        self.get(*self.ids.get(cl_ord_id)?)
    }

    /// Returns the latest open order that has a ClOrdID, or else an ended one.
    pub fn of_any_day(&self, cl_ord_id: &str) -> Option<&Order> {
        let open = self.open().filter(|order| order.cl_ord_id == cl_ord_id);
        open.max_by_key(|order| order.day).or_else(|| self.by_cl_ord_id(cl_ord_id))
    }

    pub fn open(&self) -> impl Iterator<Item = &Order> {
        self.orders.values().map(Box::as_ref).filter(|order| order.open > 0)
    }

    /// Adds or updates an order.
    pub fn put(&mut self, order: Order) {
        let (id, has_ended, cl_ord_id) = (order.id, order.open == 0, order.cl_ord_id.clone());
        let is_latest = self.by_cl_ord_id(&cl_ord_id).is_none_or(|other| other.day <= order.day);
        let previous = self.orders.insert(id, Box::new(order));
        if has_ended && previous.as_ref().is_none_or(|previous| previous.open > 0) {
            self.ended.push_back(id);
        }
        if let Some(previous) = previous.filter(|previous| previous.cl_ord_id != cl_ord_id) {
            self.unindex(&previous);
        }
        if is_latest {
            self.ids.insert(cl_ord_id, id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ended_orders_are_bounded_and_open_orders_stay() {
        let order = |id: u64, open| Order { id, open, cl_ord_id: format!("{id}-{open}"), ..Order::default() };
        let mut cache = OrderCache::default();
        for (first, open) in [(1, 5), (2, 0)] {
            (first..2 * ENDED_MAX as u64).for_each(|id| cache.put(order(id, open)));
            cache.trim();
        }
        assert_eq!([1, 2].map(|id| cache.evicted_status(id)), [None, Some('4')]);
        assert_eq!((cache.orders.len(), cache.ids.len()), (ENDED_MAX + 1, ENDED_MAX + 1));
        assert_eq!(cache.open().collect::<Vec<_>>(), [&order(1, 5)]);
    }
}
