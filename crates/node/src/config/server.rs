//! The section `[server]`: the service for clients, and every limit it keeps.

use serde::{Deserialize, Serialize};

/// The service for clients: every limit it keeps.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ServerConfig {
    /// The largest message taken from a client, in MiB.
    pub message_mib: usize,
    /// How long a unary call may take, in milliseconds.
    pub request_timeout_ms: u64,
    /// Streams open at once on one connection.
    pub streams_per_connection: u32,
    /// Calls under way at once; health checks do not count.
    pub calls: usize,
    /// Sessions, watches and market data streams open at once, on all connections.
    pub streams: usize,
    /// How long a reader may leave an answer of a stream lying before it is ended, in milliseconds; after
    /// twice that its connection is.
    pub slow_reader_ms: u64,
    /// Commands without an answer, waiting or in a proposal; one more is answered `RESOURCE_EXHAUSTED`.
    pub queued_commands: usize,
    /// Proposals under way at once.
    pub proposals: usize,
    /// Calls that one principal may have under way; 0 is as many as all.
    pub principal_calls: usize,
    /// Streams that one principal may have open; 0 is as many as all.
    pub principal_streams: usize,
    /// Commands that one principal may give a second; 0 is any number.
    pub principal_commands_per_second: u64,
    /// Other requests that one principal may make a second; 0 is any number.
    pub principal_reads_per_second: u64,
}

impl Default for ServerConfig {
    fn default() -> Self {
        Self {
            message_mib: 4,
            request_timeout_ms: 10_000,
            streams_per_connection: 1_024,
            calls: 16_384,
            streams: 4_096,
            slow_reader_ms: 10_000,
            queued_commands: 262_144,
            proposals: 32,
            principal_calls: 0,
            principal_streams: 0,
            principal_commands_per_second: 0,
            principal_reads_per_second: 0,
        }
    }
}
