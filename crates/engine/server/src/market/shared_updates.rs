//! Computes each update of a conflated stream once for all subscribers of a market.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};

use crate::errors::ApiError;
use crate::limits::CONFLATION_INTERVAL;
use counterfoil_core::types::{MarketId, Sequence, Timestamp};
use counterfoil_machine::{self as machine, Instant};

/// What an update is known to reflect.
#[derive(Debug, Clone, Copy)]
pub struct Coverage {
    pub sequence: Sequence,
    pub minute: Timestamp,
}

/// A computation that any subscriber can drive, so that a stalled client delays no other.
#[derive(Debug)]
pub struct Update<T> {
    coverage: Coverage,
    started: Instant,
    pub result: Shared<BoxFuture<'static, Result<T, ApiError>>>,
}

/// The newest update of each market, while a subscriber holds it. Cheap to clone.
#[derive(Debug, Clone)]
pub struct SharedUpdates<T>(Arc<Mutex<BTreeMap<MarketId, Weak<Update<T>>>>>);

impl<T> Default for SharedUpdates<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<T: Clone> SharedUpdates<T> {
    /// Returns a recent update that covers `needed`, or else starts `compute`, which will cover at least event `last`.
    pub fn get(
        &self,
        market: MarketId,
        needed: Coverage,
        last: Sequence,
        compute: impl Future<Output = Result<T, ApiError>> + Send + 'static,
    ) -> Arc<Update<T>> {
        let is_usable = |update: &Arc<Update<T>>| {
            update.coverage.sequence >= needed.sequence
                && update.coverage.minute == needed.minute
                && update.started.elapsed() < CONFLATION_INTERVAL
        };
        let mut newest = machine::lock(&self.0);
        newest.get(&market).and_then(Weak::upgrade).filter(is_usable).unwrap_or_else(|| {
            let coverage = Coverage { sequence: last, ..needed };
            let update = Arc::new(Update { coverage, started: Instant::now(), result: compute.boxed().shared() });
            newest.insert(market, Arc::downgrade(&update));
            update
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_update_is_shared_while_it_is_recent_enough() {
        let updates = SharedUpdates::default();
        let get = |market, sequence, minute, last| {
            let needed = Coverage { sequence: Sequence(sequence), minute: Timestamp(minute) };
            updates.get(MarketId(market), needed, Sequence(last), async move { Ok(last) })
        };
        let mut held = vec![get(1, 3, 0, 5), get(1, 5, 0, 6), get(2, 5, 0, 7), get(1, 6, 0, 8), get(1, 6, 1, 9)];
        tokio::time::sleep(CONFLATION_INTERVAL).await;
        held.push(get(1, 6, 1, 10));
        let results = futures::future::try_join_all(held.iter().map(|update| update.result.clone())).await;
        assert_eq!(results, Ok(vec![5, 5, 7, 8, 9, 10]));
    }
}
