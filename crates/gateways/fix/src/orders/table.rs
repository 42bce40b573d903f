//! A session's open and recently ended orders, as of one position in the event stream.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};

use prost::Message as _;

use super::cursor::Cursor;
use super::order::Order;
use crate::error::Error;

/// The number of ended orders kept in memory, for late cancels and status requests.
const ENDED_MAX: usize = 4_096;
/// The number of evicted orders whose OrdStatus is kept, so that a late cancel by OrderID requires no query.
const EVICTED_MAX: usize = 1 << 17;

/// The stored form of the table, or of its changes.
#[derive(Clone, PartialEq, prost::Message)]
struct Checkpoint {
    #[prost(message, optional, tag = "1")]
    cursor: Option<Cursor>,
    #[prost(message, repeated, tag = "2")]
    orders: Vec<Order>,
    /// The ids of orders to remove before `orders` are added.
    #[prost(uint64, repeated, tag = "3")]
    removed: Vec<u64>,
}

#[derive(Debug, Default)]
pub struct OrderTable {
    pub cursor: Cursor,
    orders: BTreeMap<u64, Box<Order>>,
    /// Order ids by current ClOrdID. If several trading days have used a ClOrdID, the latest counts.
    ids: HashMap<String, u64>,
    /// The ended orders, in the order in which they ended.
    ended: VecDeque<u64>,
    /// The OrdStatus of evicted orders, by id. Checkpoints do not include it.
    evicted: BTreeMap<u64, char>,
    changed: BTreeSet<u64>,
    removed: Vec<u64>,
}

impl OrderTable {
    /// Replays checkpoints.
    pub fn restore(checkpoints: &[Vec<u8>]) -> Result<Self, Error> {
        let mut table = Self::default();
        for bytes in checkpoints {
            let checkpoint = Checkpoint::decode(bytes.as_slice());
            let checkpoint = checkpoint.map_err(|_| Error::session("the session's stored orders are unreadable"))?;
            table.cursor = checkpoint.cursor.unwrap_or(table.cursor);
            checkpoint.removed.into_iter().for_each(|id| table.remove(id));
            checkpoint.orders.into_iter().for_each(|order| table.put(order));
            table.trim();
        }
        Ok(table)
    }

    /// Returns an order from an encoded checkpoint.
    pub fn find_in(checkpoint: &[u8], id: u64) -> Option<Order> {
        Checkpoint::decode(checkpoint).ok()?.orders.into_iter().find(|order| order.id == id)
    }

    /// Encodes all orders, or those that changed since the last call.
    pub fn checkpoint(&mut self, is_snapshot: bool) -> Vec<u8> {
        let orders = if is_snapshot {
            self.open().chain(self.ended.iter().filter_map(|id| self.get(*id))).cloned().collect()
        } else {
            self.changed.iter().filter_map(|id| self.get(*id)).cloned().collect()
        };
        self.trim();
        let removed = std::mem::take(&mut self.removed);
        Checkpoint { cursor: Some(self.cursor.clone()), orders, removed }.encode_to_vec()
    }

    /// Removes the orders for which `keeps` returns false.
    pub fn retain(&mut self, keeps: impl Fn(&Order) -> bool) {
        let ids: Vec<u64> = self.orders.values().filter(|order| !keeps(order)).map(|order| order.id).collect();
        ids.iter().for_each(|id| self.remove(*id));
        self.removed.extend(ids);
    }

    fn remove(&mut self, id: u64) {
        let Some(order) = self.orders.remove(&id) else { return };
        self.unindex(&order);
        if order.open == 0 {
            self.ended.retain(|ended| *ended != id);
        }
    }

    /// Evicts the oldest ended orders. Their final state must be in a checkpoint.
    fn trim(&mut self) {
        self.changed.clear();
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

    /// Returns the OrdStatus of an order that has ended and is no longer in the table.
    pub fn evicted_status(&self, id: u64) -> Option<char> {
        self.evicted.get(&id).copied().filter(|_| !self.orders.contains_key(&id))
    }

    pub fn by_cl_ord_id(&self, cl_ord_id: &str) -> Option<&Order> {
        self.get(*self.ids.get(cl_ord_id)?)
    }

    /// Also finds an open order whose ClOrdID was used again on a later day, by an order that no longer has it.
    pub fn of_any_day(&self, cl_ord_id: &str) -> Option<&Order> {
        self.by_cl_ord_id(cl_ord_id).or_else(|| self.open().find(|order| order.cl_ord_id == cl_ord_id))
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
        self.changed.insert(id);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ended_orders_are_bounded_and_open_orders_survive_a_restore() {
        let order = |id: u64, open| Order { id, open, cl_ord_id: format!("{id}-{open}"), ..Order::default() };
        let (mut table, mut checkpoints) = (OrderTable::default(), Vec::new());
        for (first, open) in [(1, 5), (2, 0)] {
            (first..2 * ENDED_MAX as u64).for_each(|id| table.put(order(id, open)));
            checkpoints.push(table.checkpoint(false));
        }
        assert_eq!([1, 2].map(|id| table.evicted_status(id)), [None, Some('4')]);
        let snapshot = [table.checkpoint(true)];
        for table in [table, OrderTable::restore(&checkpoints).unwrap(), OrderTable::restore(&snapshot).unwrap()] {
            assert_eq!((table.orders.len(), table.ids.len(), table.cursor.reported), (ENDED_MAX + 1, ENDED_MAX + 1, 0));
            assert_eq!(table.open().collect::<Vec<_>>(), [&order(1, 5)]);
        }
        assert_eq!(OrderTable::find_in(&checkpoints[1], 2), Some(order(2, 0)));
    }
}
