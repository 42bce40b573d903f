//! The `[console]` section: the web console, and the HTTP API for clients without gRPC.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use url::Url;

use super::{ConfigError, require};

/// The maximum number of entries in `console.cors_origins`.
const CORS_ORIGINS_MAX: usize = 100;

/// The maximum number of entries in `console.demo_accounts`.
const DEMO_ACCOUNTS_MAX: usize = 10;

/// The default of `console.websockets_max`.
const WEBSOCKETS_DEFAULT: usize = 1_024;

/// Settings of the web console and the HTTP/JSON API.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ConsoleConfig {
    /// The listen address, such as `127.0.0.1:7700`. Empty disables both the console and the HTTP API.
    pub listen: String,
    /// The host names that a node without TLS accepts in HTTP requests, in addition to the members' host names.
    pub hosts: Vec<String>,
    /// The origins whose web pages may call the HTTP API, such as `https://app.example.com`.
    pub cors_origins: Vec<String>,
    /// The accounts that may trade in the console while access control is disabled. The first one is preselected.
    pub demo_accounts: Vec<u64>,
    /// The maximum number of WebSocket connections. 0 disables the WebSocket API.
    pub websockets_max: usize,
}

impl Default for ConsoleConfig {
    fn default() -> Self {
        Self {
            listen: String::new(),
            hosts: Vec::new(),
            cors_origins: Vec::new(),
            demo_accounts: Vec::new(),
            websockets_max: WEBSOCKETS_DEFAULT,
        }
    }
}

impl ConsoleConfig {
    /// Returns the listen address, if the console is enabled.
    #[must_use]
    pub fn address(&self) -> Option<SocketAddr> {
        self.listen.parse().ok()
    }

    pub(super) fn check(&self) -> Result<(), ConfigError> {
        let is_local = self.address().is_none_or(|address| address.ip().is_loopback());
        let is_allowed = self.demo_accounts.is_empty() || (is_local && self.demo_accounts.len() <= DEMO_ACCOUNTS_MAX);
        require(is_allowed, "console.demo_accounts", || {
            format!("requires a loopback address in console.listen, and at most {DEMO_ACCOUNTS_MAX} entries")
        })?;
        let key = "console.cors_origins";
        require(self.cors_origins.len() <= CORS_ORIGINS_MAX, key, || {
            format!("must have at most {CORS_ORIGINS_MAX} entries")
        })?;
        for origin in &self.cors_origins {
            Self::parse_origin(origin).map_err(|reason| ConfigError::BadValue { key: key.to_owned(), reason })?;
        }
        Ok(())
    }

    /// Validates an origin. It must be spelled exactly as a browser sends it, or it would never match.
    ///
    /// # Errors
    /// Returns a message with the expected form.
    pub fn parse_origin(text: &str) -> Result<String, String> {
        let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https") && !text.contains('*'));
        match url.map(|url| url.origin().ascii_serialization()) {
            Some(origin) if origin == text => Ok(origin),
            Some(origin) => Err(format!("{text:?} is not a valid origin; use {origin:?}")),
            None => Err(format!(
                "{text:?} is not a valid origin; expected a value such as https://app.example.com, without wildcards"
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::config::Config;

    #[test]
    fn demo_accounts_require_a_loopback_address() {
        let load = |address: &str| {
            let keys = [&format!("console.listen={address}"), "node.unprotected=true", "console.demo_accounts=[1]"];
            Config::layered(None, [], &keys.map(str::to_owned))
        };
        assert_eq!(load("127.0.0.1:7700").expect("a loopback address").console.demo_accounts, [1]);
        assert!(load("10.0.0.1:7700").expect_err("not loopback").to_string().contains("console.demo_accounts"));
    }

    #[test]
    fn cors_origins_must_be_exact() {
        let load = |origin: &str| Config::layered(None, [], &[format!("console.cors_origins=[{origin:?}]")]);
        for origin in ["https://app.example.com", "http://localhost:8000", "http://[::1]:8000"] {
            assert_eq!(load(origin).expect(origin).console.cors_origins, [origin]);
        }
        for origin in ["*", "null", "", "app.example.com", "https://*.example.com", "file:///app.html"] {
            assert!(load(origin).expect_err(origin).to_string().contains("expected a value such as"), "{origin}");
        }
        for origin in ["https://example.com/", "https://Example.com", "https://example.com:443"] {
            assert!(load(origin).expect_err(origin).to_string().contains(r#"use "https://example.com""#), "{origin}");
        }
    }
}
