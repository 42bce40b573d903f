//! The `[console]` section: the web console, and the HTTP API for clients without gRPC.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// Settings of the web console and the HTTP/JSON API.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ConsoleConfig {
    /// The listen address, such as `127.0.0.1:7700`. Empty disables both.
    pub listen: String,
    /// Whether a non-loopback address is allowed without TLS.
    pub unprotected: bool,
    /// The host names that a node without TLS accepts in addition to those of the members.
    pub hosts: Vec<String>,
}

impl ConsoleConfig {
    /// Returns the listen address, if the console is enabled.
    #[must_use]
    pub fn address(&self) -> Option<SocketAddr> {
        self.listen.parse().ok()
    }
}
