//! The leader's in-memory cache of how recent orders ended.
//!
//! Under load, 10% of commands arrive after their order has ended. Reading each order's final state from the journal
//! would cost more than executing the commands. Cache misses fall back to the journal.

use std::sync::{Arc, Mutex, PoisonError};

use counterfoil_core::Effects;
use counterfoil_core::event::{ExecType, Execution};
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, CancelReason, OrderId, Quantity};

/// The number of slots in the cache, which is direct-mapped by order id. Order ids are event sequences, so the slots
/// cover a few seconds at peak load. They use 24 MiB.
const SLOTS: usize = 1 << 20;

#[derive(Debug, Clone, Copy, Default)]
struct EndedOrder {
    order: OrderId,
    account: AccountId,
    reason: Option<CancelReason>,
}

/// The most recently ended orders. Cheap to clone.
#[derive(Debug, Clone)]
pub struct EndedOrders(Arc<Mutex<Vec<EndedOrder>>>);

impl Default for EndedOrders {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(vec![EndedOrder::default(); SLOTS])))
    }
}

impl EndedOrders {
    /// Records the orders that a proposal ended.
    pub fn note(&self, effects: &Effects) {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for (_, body, _) in effects.records().flat_map(|record| record.events()) {
            for execution in body.executions().filter(|execution| execution.open == Quantity(0)) {
                let reason = match execution.exec {
                    ExecType::Cancelled { reason, .. } => Some(reason),
                    _ => None,
                };
                let Execution { order, account, .. } = execution;
                slots[order.0 as usize % SLOTS] = EndedOrder { order, account, reason };
            }
        }
    }

    /// Returns how an account's order ended, if it is in the cache.
    #[must_use]
    pub fn find(&self, account: AccountId, order: OrderId) -> Option<OrderSummary> {
        let ended = self.0.lock().unwrap_or_else(PoisonError::into_inner)[order.0 as usize % SLOTS];
        let is_match = order > OrderId(0) && (ended.order, ended.account) == (order, account);
        is_match.then(|| OrderSummary::ended(order, ended.reason))
    }
}
