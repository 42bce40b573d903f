//! Cluster time: the time of day that a quorum of the voters agrees with.
//!
//! The leader's timestamps, backups and the expiry of credentials use a [`Clock`] instead of the node's wall clock, so
//! a minority of wrong clocks cannot affect them. Responses to heartbeats and votes carry the responder's wall clock.
//! A new leader therefore has samples from a quorum when it is elected.
//!
//! `estimator` computes the time from the samples. `monitor` samples all peers periodically, logs problems, and
//! transfers leadership away from a node whose clock is wrong.

mod estimator;
mod monitor;
#[cfg(test)]
mod tests;

pub use estimator::ClockState;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};
use std::time::Duration;

use tokio::time::sleep;

use self::estimator::{Estimator, Nanos};
use crate::config::ReplicationConfig;
use crate::types::NodeId;
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Timestamp;
use counterfoil_machine::{self as machine, Instant};

/// Pause between two rounds of sampling all peers.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);

/// Interval between checks while a caller waits for cluster time to become known.
const WAIT_POLL: Duration = Duration::from_millis(10);

const NANOS_PER_MS: u64 = 1_000_000;

/// One node's view of the cluster's clocks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClockStatus {
    /// How cluster time was obtained.
    pub state: ClockState,
    /// Cluster time, if it is known.
    pub time: Option<Timestamp>,
    /// The offset of each recently sampled member's wall clock from cluster time, in milliseconds. It is positive if
    /// that clock is ahead. Includes this node.
    pub offsets_ms: BTreeMap<NodeId, i64>,
    /// The largest tolerated offset.
    pub offset_max: Duration,
    /// How far the ledger's time is ahead of cluster time. Zero if the difference is at most twice the largest
    /// tolerated offset, or if cluster time is unknown or only a lower bound.
    pub ledger_ahead: Duration,
}

impl ClockStatus {
    /// Returns the members whose offset exceeds the maximum.
    fn outliers(&self) -> BTreeSet<NodeId> {
        let is_outlier = |offset_ms: i64| Duration::from_millis(offset_ms.unsigned_abs()) > self.offset_max;
        self.offsets_ms.iter().filter(|(_, offset_ms)| is_outlier(**offset_ms)).map(|(id, _)| *id).collect()
    }
}

/// This node's source of cluster time. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Clock(Arc<ClockInner>);

#[derive(Debug)]
struct ClockInner {
    me: NodeId,
    offset_max: Duration,
    /// The zero of the estimator's monotonic times.
    origin: Instant,
    estimator: RwLock<Estimator>,
}

impl Clock {
    pub(crate) fn new(me: NodeId, config: &ReplicationConfig) -> Self {
        // Keep a sample long enough that it is still valid if the next round of sampling fails.
        let age_max = (SAMPLE_INTERVAL + config.call_timeout) * 2;
        let estimator = RwLock::new(Estimator::new(me, nanos(config.clock_offset_max), nanos(age_max)));
        Self(Arc::new(ClockInner { me, offset_max: config.clock_offset_max, origin: Instant::now(), estimator }))
    }

    fn estimator(&self) -> RwLockReadGuard<'_, Estimator> {
        self.0.estimator.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn monotonic(&self, at: Instant) -> Nanos {
        nanos(at.saturating_duration_since(self.0.origin))
    }

    /// Changes the estimator's input, samples this node's wall clock, and recomputes cluster time.
    fn update(&self, change: impl FnOnce(&mut Estimator)) {
        let mut estimator = self.0.estimator.write().unwrap_or_else(PoisonError::into_inner);
        change(&mut estimator);
        let (before, wall, after) = (Instant::now(), machine::unix_ns(), Instant::now());
        estimator.record(self.0.me, (self.monotonic(before), self.monotonic(after)), wall.into());
        estimator.evaluate(self.monotonic(after));
    }

    /// Recomputes cluster time for these sets of voters. Must be called at least once per heartbeat interval.
    pub(crate) fn tick(&self, voters: &[BTreeSet<NodeId>]) {
        self.update(|estimator| estimator.set_voters(voters));
    }

    /// Records the wall clock in a response that has just arrived, to a request that was sent at `sent`.
    pub(crate) fn record(&self, peer: NodeId, sent: Instant, clock_ns: u64) {
        let round_trip = (self.monotonic(sent), self.monotonic(Instant::now()));
        self.update(|estimator| estimator.record(peer, round_trip, clock_ns.into()));
    }

    /// Returns cluster time, or `None` while it is unknown: before a quorum has responded, or when the samples have
    /// expired and there is no agreed time to continue from. Consecutive results may decrease.
    #[must_use]
    pub fn now(&self) -> Option<Timestamp> {
        if injected_bugs::is_active(Bug::ClockUnchecked) {
            return Some(Timestamp(machine::unix_ns()));
        }
        self.estimator().time(self.monotonic(Instant::now())).map(timestamp)
    }

    /// Returns the last known cluster time, advanced by this node's monotonic clock. Returns this node's wall clock if
    /// cluster time has never been known. Use [`Self::now`] for any irreversible decision.
    #[must_use]
    pub fn best_effort(&self) -> Timestamp {
        let known = self.estimator().last_known_time(self.monotonic(Instant::now()));
        known.map_or_else(|| Timestamp(machine::unix_ns()), timestamp)
    }

    /// Like [`Self::now`], in milliseconds since the Unix epoch.
    pub(crate) fn now_ms(&self) -> Option<u64> {
        self.now().map(|time| time.0 / NANOS_PER_MS)
    }

    /// Like [`Self::best_effort`], in milliseconds since the Unix epoch.
    pub(crate) fn best_effort_ms(&self) -> u64 {
        self.best_effort().0 / NANOS_PER_MS
    }

    /// Like [`Self::now_ms`], but waits up to `limit` for cluster time to become known.
    pub(crate) async fn wait_ms(&self, limit: Duration) -> Option<u64> {
        let deadline = Instant::now() + limit;
        while self.now().is_none() && Instant::now() < deadline {
            sleep(WAIT_POLL).await;
        }
        self.now_ms()
    }

    /// Returns how the current cluster time was obtained.
    #[must_use]
    pub fn state(&self) -> ClockState {
        self.estimator().state()
    }

    /// Returns the status, given the time of the applied ledger.
    pub(crate) fn status(&self, ledger_time: Timestamp) -> ClockStatus {
        let (estimator, offset_max) = (self.estimator(), self.0.offset_max);
        let (state, time) = (estimator.state(), estimator.time(self.monotonic(Instant::now())).map(timestamp));
        // If cluster time is only a lower bound, it may be far behind a correct ledger time, so do not compare the two.
        let reliable = time.filter(|_| state != ClockState::LowerBound);
        let ahead = reliable.map(|time| Duration::from_nanos(ledger_time.0.saturating_sub(time.0)));
        // Allow twice the maximum offset: the leader's time and this node's time may deviate from a correct clock in
        // opposite directions.
        let ledger_ahead = ahead.filter(|ahead| *ahead > offset_max * 2).unwrap_or_default();
        // Clock values have 64 bits of nanoseconds, so the milliseconds fit.
        let in_ms = |(id, offset): (NodeId, Nanos)| (id, (offset / Nanos::from(NANOS_PER_MS)) as i64);
        let offsets_ms = estimator.offsets().map(in_ms).collect();
        ClockStatus { state, time, offsets_ms, offset_max, ledger_ahead }
    }
}

fn nanos(duration: Duration) -> Nanos {
    Nanos::try_from(duration.as_nanos()).unwrap_or(Nanos::MAX)
}

fn timestamp(time: Nanos) -> Timestamp {
    Timestamp(u64::try_from(time.max(0)).unwrap_or(u64::MAX))
}
