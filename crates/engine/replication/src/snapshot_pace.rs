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

/// A snapshot stops waiting when the log reaches the limit for backups divided by this number. Backups speed up at half of
/// that limit and lose restore points at the limit, and a waiting snapshot must cause neither.
const HELD_LOG_DIVISOR: u64 = 4;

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
        let may_wait = state_bytes > SMALL_STATE_BYTES.max(self.bytes)
            && config.held_log_bytes_max.is_none_or(|held| self.bytes < held / HELD_LOG_DIVISOR);
        has_reached(if may_wait { LIMIT_FACTOR_MAX } else { 1 })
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
    fn waiting_never_brings_the_log_near_the_limit_for_backups() {
        let is_required = |held_mib: u64, entries, log_mib: u64| {
            let config = ReplicationConfig { held_log_bytes_max: Some(held_mib << 20), ..ReplicationConfig::default() };
            LogGrowth { entries, bytes: log_mib << 20 }.requires_snapshot(9_000 << 20, &config)
        };
        assert!(!is_required(4_096, 50_000, 1_023) && is_required(4_096, 1, 1_024));
        assert!(!is_required(64, 50_000, 15) && !is_required(64, 49_999, 16) && is_required(64, 50_000, 16));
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
