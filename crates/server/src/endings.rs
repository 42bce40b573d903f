//! How the last orders ended, in the leader's memory.
//!
//! Under load one command of ten comes too late for its order. Reading from the journal what became of each would cost more
//! than carrying the commands out. Who is not found here is looked up there.

use std::sync::{Arc, Mutex, PoisonError};

use counterfoil_core::Effects;
use counterfoil_core::event::{ExecType, Execution};
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, CancelReason, OrderId, Quantity};

/// Places for orders: an order stands in that of its id until another one takes it. Ids are numbers of events, so that these
/// last for some seconds of the highest load, and take 24 MiB.
const PLACES: usize = 1 << 20;

#[derive(Debug, Clone, Copy, Default)]
struct Ended {
    order: OrderId,
    account: AccountId,
    reason: Option<CancelReason>,
}

/// The orders that ended last. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Endings(Arc<Mutex<Vec<Ended>>>);

impl Default for Endings {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(vec![Ended::default(); PLACES])))
    }
}

impl Endings {
    /// Takes in what a proposal ended.
    pub fn note(&self, effects: &Effects) {
        let mut places = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for (_, body, _) in effects.records().flat_map(|record| record.events()) {
            for execution in body.executions().filter(|execution| execution.open == Quantity(0)) {
                let reason = match execution.exec {
                    ExecType::Cancelled { reason, .. } => Some(reason),
                    _ => None,
                };
                let Execution { order, account, .. } = execution;
                places[order.0 as usize % PLACES] = Ended { order, account, reason };
            }
        }
    }

    /// How an account's order ended, if that is known.
    #[must_use]
    pub fn find(&self, account: AccountId, order: OrderId) -> Option<OrderSummary> {
        let ended = self.0.lock().unwrap_or_else(PoisonError::into_inner)[order.0 as usize % PLACES];
        let is_it = order > OrderId(0) && (ended.order, ended.account) == (order, account);
        is_it.then(|| OrderSummary::ended(order, ended.reason))
    }
}
