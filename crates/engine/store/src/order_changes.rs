//! Where in the journal each account's orders were replaced, reduced, triggered or cancelled.
//!
//! The index lists an account's new orders and trades, but these changes only by order. It cannot gain entries for
//! released events, because a verification or a repair must derive the same index as the release that wrote it. This
//! cache fills the gap for the events since the node started.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_core::Effects;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AccountId, Sequence};
use foldhash::fast::RandomState;

/// The number of spans per account. Beyond it, the oldest two are merged.
const SPANS_MAX: usize = 4;
/// A change at most this many events after the previous one extends its span.
const GAP_MAX: u64 = 1_024;

/// The first and the last event of each span, oldest first. Unused spans are zero.
type Spans = [(Sequence, Sequence); SPANS_MAX];

/// For each account, a few spans of events that contain all recent changes of its orders. Cheap to clone.
#[derive(Debug, Clone)]
pub struct RecentOrderChanges(Arc<Mutex<Cache>>);

#[derive(Debug)]
struct Cache {
    /// The last event that the cache does not cover.
    since: Sequence,
    by_account: HashMap<AccountId, Spans, RandomState>,
}

impl RecentOrderChanges {
    /// Creates an empty cache for the events after `since`.
    pub(crate) fn new(since: Sequence) -> Self {
        Self(Arc::new(Mutex::new(Cache { since, by_account: HashMap::default() })))
    }

    fn cache(&self) -> MutexGuard<'_, Cache> {
        // No code panics while holding the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Clears the cache, because the events up to `since` were not passed to [`Self::note`].
    pub(crate) fn reset_after(&self, since: Sequence) {
        *self.cache() = Cache { since, by_account: HashMap::default() };
    }

    /// Adds the changes in the next applied effects.
    pub(crate) fn note(&self, effects: &Effects) {
        let mut cache = None;
        for (sequence, body) in effects.bodies() {
            let account = match body {
                EventBody::OrderCancelled(it) => it.account,
                EventBody::OrderReplaced(it) => it.account,
                EventBody::OrderReduced(it) => it.account,
                EventBody::OrderTriggered(it) => it.account,
                _ => continue,
            };
            add(cache.get_or_insert_with(|| self.cache()).by_account.entry(account).or_default(), sequence);
        }
    }

    /// Returns the first event from `from` that may change an order of the account, or `None` if no applied event does.
    #[must_use]
    pub fn first_from(&self, account: AccountId, from: Sequence) -> Option<Sequence> {
        let cache = self.cache();
        if from <= cache.since {
            return Some(from);
        }
        let (first, _) = cache.by_account.get(&account)?.iter().find(|(_, last)| *last >= from)?;
        Some(from.max(*first))
    }
}

fn add(spans: &mut Spans, event: Sequence) {
    let (first, last) = &mut spans[SPANS_MAX - 1];
    if *first > Sequence(0) && event.0 - last.0 <= GAP_MAX {
        *last = event;
        return;
    }
    if spans[0].0 > Sequence(0) {
        spans[1].0 = spans[0].0;
    }
    spans.rotate_left(1);
    spans[SPANS_MAX - 1] = (event, event);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_change_is_skipped_and_the_latest_gaps_are() {
        let (changes, account) = (RecentOrderChanges::new(Sequence(5)), AccountId(1));
        for event in [10_000, 20_000, 30_000, 40_000, 50_000, 50_100] {
            add(changes.cache().by_account.entry(account).or_default(), Sequence(event));
        }
        let first_from = |from| changes.first_from(account, Sequence(from)).map(|it| it.0);
        assert_eq!(
            [5, 6, 10_001, 20_001, 40_001, 50_001, 50_101].map(first_from),
            [Some(5), Some(10_000), Some(10_001), Some(30_000), Some(50_000), Some(50_001), None]
        );
    }
}
