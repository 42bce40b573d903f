//! The `[raft]` section.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_replication::ReplicationConfig;

/// The `[raft]` section: failover timing and log retention.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RaftConfig {
    /// Interval between the leader's heartbeats, in milliseconds.
    pub heartbeat_ms: u64,
    /// Minimum election timeout, in milliseconds. Must be at least three heartbeat intervals.
    pub election_min_ms: u64,
    /// Maximum election timeout, in milliseconds.
    pub election_max_ms: u64,
    /// Timeout for a TCP connection to another node, in milliseconds. A value below two heartbeat intervals is raised
    /// to two intervals.
    pub connect_timeout_ms: u64,
    /// A snapshot is written after this many log entries.
    pub snapshot_entries: u64,
    /// Number of log entries kept before the snapshot, for briefly absent followers.
    pub kept_entries: u64,
    /// Maximum offset of a node's clock from cluster time, in milliseconds.
    pub clock_offset_max_ms: u64,
    /// The highest feature level that the node supports. Not a configuration key: tests lower it to imitate an older
    /// version.
    #[serde(skip)]
    pub level_known: u32,
}

impl Default for RaftConfig {
    fn default() -> Self {
        Self {
            heartbeat_ms: 50,
            election_min_ms: 150,
            election_max_ms: 300,
            connect_timeout_ms: 500,
            snapshot_entries: 50_000,
            kept_entries: 10_000,
            clock_offset_max_ms: 500,
            level_known: LEVEL_NEWEST,
        }
    }
}

impl RaftConfig {
    /// Derives the replication settings.
    #[must_use]
    pub fn replication(&self) -> ReplicationConfig {
        let election_max = Duration::from_millis(self.election_max_ms);
        let defaults = ReplicationConfig::default();
        let heartbeat = Duration::from_millis(self.heartbeat_ms);
        ReplicationConfig {
            heartbeat,
            // A long heartbeat interval implies distant nodes, so scale the timeouts with it.
            connect_timeout: Duration::from_millis(self.connect_timeout_ms).max(heartbeat * 2),
            call_timeout: defaults.call_timeout.max(heartbeat * 2),
            transfer_timeout: defaults.transfer_timeout.max(election_max),
            election_min: Duration::from_millis(self.election_min_ms),
            election_max,
            quorum_loss: election_max * 2,
            append_timeout: defaults.append_timeout.max(election_max),
            append_idle: defaults.append_idle.max(election_max * 2),
            snapshot_entries: self.snapshot_entries,
            keep_entries: self.kept_entries,
            clock_offset_max: Duration::from_millis(self.clock_offset_max_ms),
            level_known: self.level_known,
            ..defaults
        }
    }

    /// Returns the configuration key from which a replication setting is derived.
    pub(super) fn key_of(setting: &str) -> &'static str {
        match setting {
            "heartbeat" => "raft.heartbeat_ms",
            "election_min" => "raft.election_min_ms",
            "snapshot_entries" => "raft.snapshot_entries",
            "keep_entries" => "raft.kept_entries",
            "clock_offset_max" => "raft.clock_offset_max_ms",
            // Every other validated setting is either derived from the maximum election timeout or has no configuration
            // key.
            _ => "raft.election_max_ms",
        }
    }
}
