//! The section `[telemetry]`: what a node says about itself, and to whom.

use std::net::SocketAddr;

use hyper::Uri;
use serde::{Deserialize, Serialize};

use super::{ConfigError, LogFormat, require};

/// What a node says about itself.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TelemetryConfig {
    /// Which log lines are written, as in `info` or `counterfoil=debug,warn`.
    pub log_filter: String,
    /// How they are written.
    pub log_format: LogFormat,
    /// Where `/metrics`, `/livez` and `/readyz` are served, such as `127.0.0.1:7600`; nowhere when empty.
    pub metrics_listen: String,
    /// The collector that gets traces, such as `http://127.0.0.1:4318`; none when empty.
    pub traces_endpoint: String,
    /// One call of so many is traced, besides those whose clients ask for it.
    pub traces_one_in: u64,
}

impl Default for TelemetryConfig {
    fn default() -> Self {
        Self {
            log_filter: "info,openraft=error".to_owned(),
            log_format: LogFormat::Text,
            metrics_listen: String::new(),
            traces_endpoint: String::new(),
            traces_one_in: 1_000,
        }
    }
}

impl TelemetryConfig {
    /// Where `/metrics` is served, if it is.
    #[must_use]
    pub fn metrics_address(&self) -> Option<SocketAddr> {
        self.metrics_listen.parse().ok()
    }

    /// Where traces go, if they go anywhere.
    #[must_use]
    pub fn collector(&self) -> Option<Uri> {
        let endpoint = self.traces_endpoint.trim_end_matches('/');
        let uri: Uri = format!("{endpoint}/v1/traces").parse().ok()?;
        // A collector stands beside the node, or on its network, and is spoken to without TLS.
        (uri.scheme_str() == Some("http") && uri.port().is_some()).then_some(uri)
    }

    pub(super) fn check(&self) -> Result<(), ConfigError> {
        crate::telemetry::filter(&self.log_filter)?;
        let is_good = self.traces_endpoint.is_empty() || self.collector().is_some();
        require(is_good, "telemetry.traces_endpoint", || {
            format!("{:?} is not of the form http://HOST:PORT", self.traces_endpoint)
        })
    }
}
