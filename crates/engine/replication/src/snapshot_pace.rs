//! Decides when a snapshot is worth its cost.
//!
//! A snapshot copies the whole state so that the log can be purged. For a large state, it waits until the log outweighs
//! the state. Snapshots then write no more bytes than the log does, whatever the state's size.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// A snapshot of a state up to this size never waits.
const SMALL_STATE_BYTES: u64 = 32 << 20;

/// The log grows to at most this many times the configured limits, because a node reads it at startup and keeps the
/// location of each entry in memory.
const LIMIT_FACTOR_MAX: u64 = 16;

/// The growth of the log since the last snapshot began.
#[derive(Debug, Default)]
pub(crate) struct SnapshotPace {
    log_bytes: AtomicU64,
    state_bytes: AtomicU64,
    /// The number of times that the log has reached the entry limit.
    limits_reached: AtomicU64,
    is_required: AtomicBool,
}

impl SnapshotPace {
    /// Counts an applied proposal.
    pub fn note_proposal(&self, bytes: usize) {
        self.log_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    pub fn set_state_bytes(&self, bytes: u64) {
        self.state_bytes.store(bytes, Ordering::Relaxed);
    }

    /// Starts counting again, because a snapshot begins.
    pub fn reset(&self) {
        self.log_bytes.store(0, Ordering::Relaxed);
        self.limits_reached.store(0, Ordering::Relaxed);
        self.is_required.store(false, Ordering::Relaxed);
    }

    /// Returns whether the log's size calls for a snapshot, given the configured `limit` in bytes.
    pub fn is_log_too_large(&self, limit: u64) -> bool {
        let state = self.state_bytes.load(Ordering::Relaxed);
        self.log_bytes.load(Ordering::Relaxed) >= state.clamp(limit, limit.saturating_mul(LIMIT_FACTOR_MAX))
    }

    /// Makes [`Self::accepts`] accept the next snapshot. Call it before triggering one, because openraft does not pass
    /// on why it requests a snapshot.
    pub fn require(&self) {
        self.is_required.store(true, Ordering::Relaxed);
    }

    /// Returns whether to build a snapshot that openraft requests. If one is declined, openraft requests another
    /// when the log has grown by the entry limit again.
    pub fn accepts(&self) -> bool {
        let state = self.state_bytes.load(Ordering::Relaxed);
        self.is_required.load(Ordering::Relaxed)
            || state <= SMALL_STATE_BYTES.max(self.log_bytes.load(Ordering::Relaxed))
            || self.limits_reached.fetch_add(1, Ordering::Relaxed) + 1 >= LIMIT_FACTOR_MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn pace(state_mib: u64, log_mib: u64) -> SnapshotPace {
        let pace = SnapshotPace::default();
        pace.set_state_bytes(state_mib * MIB);
        pace.note_proposal((log_mib * MIB) as usize);
        pace
    }

    #[test]
    fn the_size_limit_grows_with_the_state_up_to_a_bound() {
        let is_too_large = |(state, log)| pace(state, log).is_log_too_large(256 * MIB);
        let cases = [(1, 255), (1, 256), (900, 899), (900, 900), (9_000, 4_095), (9_000, 4_096)];
        assert_eq!(cases.map(is_too_large), [false, true, false, true, false, true]);
    }

    #[test]
    fn the_entry_limit_is_deferred_only_for_a_large_state_and_not_for_long() {
        assert!(pace(32, 0).accepts() && pace(100, 100).accepts());
        let large = pace(100, 99);
        for _ in 0..2 {
            assert_eq!((1..).find(|_| large.accepts()), Some(LIMIT_FACTOR_MAX));
            large.reset();
        }
        large.require();
        assert!(large.accepts());
        large.reset();
        assert!(!large.accepts());
    }
}
