//! Decides when a snapshot is worth its cost.
//!
//! A snapshot copies the whole state so that the log can be purged. For a large state, it waits until the log outweighs
//! the state. Snapshots then write no more bytes than the log does, whatever the state's size.
//!
//! The rule keeps no counters, so a restart changes nothing.

use crate::config::ReplicationConfig;

/// A snapshot of a state up to this size never waits.
const SMALL_STATE_BYTES: u64 = 32 << 20;

/// The log grows to at most this many times the configured limits, because a node reads it at startup and keeps the
/// location of each entry in memory.
const LIMIT_FACTOR_MAX: u64 = 16;

/// The applied entries after the newest snapshot.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LogGrowth {
    pub entries: u64,
    pub bytes: u64,
}

impl LogGrowth {
    /// Returns whether to take a snapshot of a state of `state_bytes`.
    pub fn requires_snapshot(self, state_bytes: u64, config: &ReplicationConfig) -> bool {
        let has_reached = |factor: u64| {
            self.entries >= config.snapshot_entries.saturating_mul(factor)
                || self.bytes >= config.snapshot_bytes.saturating_mul(factor)
        };
        let is_cheap = state_bytes <= SMALL_STATE_BYTES.max(self.bytes);
        has_reached(if is_cheap { 1 } else { LIMIT_FACTOR_MAX })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_required(state_mib: u64, entries: u64, log_mib: u64) -> bool {
        LogGrowth { entries, bytes: log_mib << 20 }.requires_snapshot(state_mib << 20, &ReplicationConfig::default())
    }

    #[test]
    fn the_size_limit_grows_with_the_state_up_to_a_bound() {
        for (state_mib, limit_mib) in [(1, 256), (900, 900), (9_000, 4_096)] {
            assert!(!is_required(state_mib, 1, limit_mib - 1) && is_required(state_mib, 1, limit_mib), "{state_mib}");
        }
    }

    #[test]
    fn the_entry_limit_is_deferred_only_for_a_large_state_and_not_for_long() {
        for (state_mib, log_mib, limit) in [(32, 1, 50_000), (100, 100, 50_000), (100, 99, 800_000)] {
            assert!(
                !is_required(state_mib, limit - 1, log_mib) && is_required(state_mib, limit, log_mib),
                "{state_mib}"
            );
        }
    }
}
