//! The leases that the leader holds, with their latest renewals. As in etcd, these renewals are not logged.
//!
//! The table follows the ledger's events. When a lease has missed a renewal, the next proposal reports that it has lapsed,
//! and the ledger ends it on time. If the outcome of a proposal is lost, the table may be wrong, so the first proposal of
//! each run makes all leases lapse. Their sessions then renew them with a command.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::limits::{HELD_RENEWAL_INTERVAL_MAX, RENEWALS_PER_TIMEOUT};
use counterfoil_core::Effects;
use counterfoil_core::command::LeaseLapse;
use counterfoil_core::event::{EventBody, SessionTimerSet};
use counterfoil_core::types::{AccountId, LeaseId, Timestamp};

/// The most lapses in one proposal.
const LAPSES_MAX: usize = 1 << 12;

type Key = (AccountId, LeaseId);

/// The held leases. Clones share their state.
#[derive(Debug, Clone, Default)]
pub(super) struct HeldLeases(Arc<Mutex<Table>>);

#[derive(Debug, Default)]
struct Table {
    by_key: BTreeMap<Key, Renewal>,
    by_lapse: BTreeSet<(Timestamp, Key)>,
}

/// The latest renewal of a lease.
#[derive(Debug, Clone, Copy)]
struct Renewal {
    at: Timestamp,
    timeout: Duration,
}

impl Renewal {
    /// Returns the time at which the next renewal is a whole interval late.
    fn lapses_at(self) -> Timestamp {
        self.after(2 * HELD_RENEWAL_INTERVAL_MAX.min(self.timeout / RENEWALS_PER_TIMEOUT))
    }

    fn after(self, duration: Duration) -> Timestamp {
        Timestamp(self.at.0.saturating_add(duration.as_nanos() as u64))
    }
}

impl Table {
    /// Replaces or removes a lease's renewal, and returns the previous one.
    fn set(&mut self, key: Key, renewal: Option<Renewal>) -> Option<Renewal> {
        let before = self.by_key.remove(&key);
        if let Some(before) = before {
            self.by_lapse.remove(&(before.lapses_at(), key));
        }
        if let Some(renewal) = renewal {
            self.by_key.insert(key, renewal);
            self.by_lapse.insert((renewal.lapses_at(), key));
        }
        before
    }

    fn first_lapse(&self, now: Timestamp) -> Option<Key> {
        self.by_lapse.first().filter(|(at, _)| *at <= now).map(|(_, key)| *key)
    }
}

impl HeldLeases {
    fn table(&self) -> MutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes the leases that a proposal began or ceased to hold.
    pub fn note(&self, effects: &Effects) {
        let mut table = self.table();
        for record in effects.records() {
            for body in record.bodies() {
                if let EventBody::SessionTimerSet(SessionTimerSet { account, at, lease: Some(lease), held, .. }) = *body
                {
                    let now = record.stamp.time;
                    let renewal = |end: Timestamp| Renewal { at: now, timeout: Duration::from_nanos(end.0 - now.0) };
                    table.set((account, lease), at.filter(|_| held).map(renewal));
                }
            }
        }
    }

    /// Renews a lease. Returns `false` if it is not held with this timeout, or has lapsed.
    pub fn renew(&self, account: AccountId, lease: LeaseId, seconds: u32, now: Timestamp) -> bool {
        let (mut table, timeout) = (self.table(), Duration::from_secs(seconds.into()));
        let is_held =
            table.by_key.get(&(account, lease)).is_some_and(|it| it.timeout == timeout && now < it.lapses_at());
        if is_held {
            table.set((account, lease), Some(Renewal { at: now, timeout }));
        }
        is_held
    }

    /// Returns whether any lease has lapsed.
    pub fn has_lapse(&self, now: Timestamp) -> bool {
        self.table().first_lapse(now).is_some()
    }

    /// Removes and returns the leases that have lapsed.
    pub fn take_lapses(&self, now: Timestamp) -> Vec<LeaseLapse> {
        let mut table = self.table();
        let next = || {
            let key @ (account, lease) = table.first_lapse(now)?;
            let renewal = table.set(key, None).expect("both indexes have the same leases");
            Some(LeaseLapse { account, lease, ends_at: renewal.after(renewal.timeout) })
        };
        std::iter::from_fn(next).take(LAPSES_MAX).collect()
    }

    /// Forgets all leases.
    pub fn clear(&self) {
        *self.table() = Table::default();
    }
}
