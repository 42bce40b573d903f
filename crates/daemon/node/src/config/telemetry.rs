//! The `[telemetry]` section: logs, metrics and traces.

use std::net::SocketAddr;

use hyper::Uri;
use serde::{Deserialize, Serialize};

use super::{ConfigError, LogFormat, require};

/// Settings for logs, metrics and traces.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TelemetryConfig {
    /// The log filter, such as `info` or `counterfoil=debug,warn`.
    pub log_filter: String,
    /// The log format.
    pub log_format: LogFormat,
    /// The listen address for `/metrics`, `/livez` and `/readyz`, such as `127.0.0.1:7600`. Empty disables them.
    pub metrics_listen: String,
    /// The OTLP collector for traces, such as `http://127.0.0.1:4318`. Empty disables tracing.
    pub traces_endpoint: String,
    /// One in this many calls is traced, in addition to calls whose client requests tracing.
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
    /// Returns the listen address for `/metrics`, if it is enabled.
    #[must_use]
    pub fn metrics_address(&self) -> Option<SocketAddr> {
        self.metrics_listen.parse().ok()
    }

    /// Returns the URL to which traces are sent, if tracing is enabled.
    #[must_use]
    pub fn collector(&self) -> Option<Uri> {
        let endpoint = self.traces_endpoint.trim_end_matches('/');
        let uri: Uri = format!("{endpoint}/v1/traces").parse().ok()?;
        // The collector runs on the node's host or network, so it is reached without TLS.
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
