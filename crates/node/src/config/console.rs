//! The section `[console]`: the web console, and HTTP for whoever has no gRPC.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// The web console, and the API as HTTP and JSON.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ConsoleConfig {
    /// Where it is served, such as `127.0.0.1:7700`; nowhere when empty.
    pub listen: String,
    /// Whether it may be served beyond this machine without certificates.
    pub unprotected: bool,
}

impl ConsoleConfig {
    /// Where it is served, if it is.
    #[must_use]
    pub fn address(&self) -> Option<SocketAddr> {
        self.listen.parse().ok()
    }
}
