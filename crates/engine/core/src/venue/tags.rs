//! An index of open orders by a tag, such as a session or a lease.

use std::collections::{BTreeMap, BTreeSet};

use crate::types::{AccountId, OrderId};

/// The tags of open orders. Most orders have none.
#[derive(Debug)]
pub(super) struct OrderTags<T> {
    of_order: BTreeMap<OrderId, T>,
    /// The orders of each tag, so that an expiry does not scan the account's other orders.
    orders: BTreeSet<(AccountId, T, OrderId)>,
}

impl<T> Default for OrderTags<T> {
    fn default() -> Self {
        Self { of_order: BTreeMap::new(), orders: BTreeSet::new() }
    }
}

impl<T: Copy + Ord> OrderTags<T> {
    pub fn is_empty(&self) -> bool {
        self.of_order.is_empty()
    }

    pub fn get(&self, order: OrderId) -> Option<T> {
        self.of_order.get(&order).copied()
    }

    /// Returns an account's orders that have a tag, in id order.
    pub fn orders(&self, account: AccountId, tag: T) -> impl Iterator<Item = OrderId> {
        let all = (account, tag, OrderId(0))..=(account, tag, OrderId(u64::MAX));
        self.orders.range(all).map(|(_, _, order)| *order)
    }

    pub fn insert(&mut self, account: AccountId, tag: T, order: OrderId) {
        self.of_order.insert(order, tag);
        self.orders.insert((account, tag, order));
    }

    /// Returns whether the order had a tag.
    pub fn remove(&mut self, account: AccountId, order: OrderId) -> bool {
        self.of_order.remove(&order).is_some_and(|tag| self.orders.remove(&(account, tag, order)))
    }
}
