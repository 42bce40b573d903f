//! The gateway's configuration file. `config/fix.toml` describes each key.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::num::NonZeroU8;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::codec::Encoding;
use crate::error::Error;
use crate::schedule::Schedule;

/// The maximum length of a CompID. Together with a ClOrdID, it must fit in a text key of the ledger.
const COMP_ID_BYTES_MAX: usize = 32;
/// The maximum number of accounts in the filter of an event stream.
const ACCOUNTS_MAX: usize = 1_000;
/// The ledger's longest cancel timer.
const CANCEL_SECONDS_MAX: u32 = 86_400;

/// The configuration of one gateway.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The address for FIX connections.
    pub listen: SocketAddr,
    /// Whether a non-loopback address is allowed without TLS.
    pub unprotected: bool,
    /// The address for Prometheus metrics.
    pub metrics_listen: Option<SocketAddr>,
    /// The number of threads that serve sessions.
    pub threads: NonZeroU8,
    /// The gateway's CompID.
    pub comp_id: String,
    /// The directory of the sessions' files; empty if the gateway keeps none.
    pub store_dir: PathBuf,
    /// The amount of each session's log that is kept for resends, in MiB.
    pub store_retention_mib: u32,
    /// Whether messages reach the disk before they are sent.
    pub store_fsync: bool,
    /// The connection to the cluster.
    pub cluster: ClusterConfig,
    /// TLS for FIX connections.
    pub tls: Option<TlsConfig>,
    /// The clients that may log on.
    #[serde(rename = "session")]
    pub sessions: Vec<SessionConfig>,
}

/// The connection to the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterConfig {
    /// The client endpoints of all nodes.
    pub endpoints: Vec<String>,
    /// The CA of the nodes' certificates. It enables TLS to the cluster.
    pub ca_file: Option<PathBuf>,
    /// The id of the cluster, in hexadecimal. Nodes of any other cluster then refuse the gateway's requests.
    pub id: Option<String>,
}

impl ClusterConfig {
    pub(crate) fn parsed_id(&self) -> Option<u128> {
        self.id.as_deref().and_then(counterfoil_proto::keys::parse_hex)
    }
}

/// TLS for FIX connections.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsConfig {
    /// The gateway's certificate.
    pub certificate_file: PathBuf,
    /// The certificate's private key.
    pub key_file: PathBuf,
    /// The CA of the clients' certificates.
    pub client_ca_file: PathBuf,
}

/// The service that a session provides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SessionKind {
    /// Order entry, reports on the session's own orders, and market data.
    Trading,
    /// Reports on all orders and trades of the session's accounts.
    DropCopy,
    /// Market data only.
    MarketData,
}

/// One client's session.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SessionConfig {
    /// The client's CompID.
    pub comp_id: String,
    /// The service.
    pub kind: SessionKind,
    /// The session's accounts. The first is the default. If empty, the session may use any account that its principal
    /// has permission for.
    pub accounts: Vec<u64>,
    /// The principal that the client must authenticate as.
    pub principal: Option<String>,
    /// The principal's certificate, which the gateway presents to the cluster after a logon by certificate.
    pub certificate_file: Option<PathBuf>,
    /// The private key of `certificate_file`.
    pub key_file: Option<PathBuf>,
    /// Whether every Logon restarts the sequence numbers.
    pub reset_on_logon: bool,
    /// The local time at which a trading day starts. Each day has its own sequence numbers and ClOrdIDs.
    pub start_time: Option<String>,
    /// The local time at which a trading day ends. The default is `start_time`.
    pub end_time: Option<String>,
    /// The time zone of both times. The default is UTC.
    pub time_zone: Option<String>,
    /// The character set of text.
    pub encoding: Encoding,
    /// The time after a disconnect within which the session's orders are cancelled; 0 keeps them.
    pub cancel_on_disconnect_seconds: u32,
    /// Whether good-till-cancel and good-till-date orders are exempt from cancel on disconnect.
    pub keep_multi_day_orders: bool,
    /// The maximum rate of incoming messages; 0 disables the limit.
    pub messages_per_second: u32,
    /// The maximum slippage of a market order that states no worst price.
    pub market_protection_percent: u8,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            listen: SocketAddr::from(([127, 0, 0, 1], 9878)),
            metrics_listen: None,
            threads: NonZeroU8::MIN,
            comp_id: "COUNTERFOIL".to_owned(),
            store_dir: PathBuf::new(),
            store_retention_mib: 256,
            store_fsync: false,
            cluster: ClusterConfig::default(),
            unprotected: false,
            tls: None,
            sessions: Vec::new(),
        }
    }
}

impl Default for SessionConfig {
    fn default() -> Self {
        Self {
            comp_id: String::new(),
            kind: SessionKind::Trading,
            accounts: Vec::new(),
            principal: None,
            certificate_file: None,
            key_file: None,
            reset_on_logon: false,
            start_time: None,
            end_time: None,
            time_zone: None,
            encoding: Encoding::Utf8,
            cancel_on_disconnect_seconds: 0,
            keep_multi_day_orders: false,
            messages_per_second: 1_000,
            market_protection_percent: 5,
        }
    }
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(problem.to_owned()) }
}

/// Restricts a CompID's characters, because it is also a directory name and a part of command keys.
fn check_comp_id(comp_id: &str) -> Result<(), String> {
    let is_valid = comp_id.len() <= COMP_ID_BYTES_MAX
        && comp_id.starts_with(|first: char| first.is_ascii_alphanumeric())
        && comp_id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    let rule = "letters, digits, '.', '_' or '-', and start with a letter or digit";
    require(is_valid, &format!("comp_id must have 1 to {COMP_ID_BYTES_MAX} {rule}"))
}

impl Config {
    /// Reads a configuration file.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable, or has an unknown key or a value of the wrong type.
    pub fn load(path: &Path) -> Result<Self, Error> {
        let text = std::fs::read_to_string(path).map_err(|error| Error::File(path.to_owned(), error))?;
        toml::from_str(&text).map_err(|error| Error::Config(format!("{}: {error}", path.display())))
    }

    pub(crate) fn store_dir(&self) -> Option<&Path> {
        Some(self.store_dir.as_path()).filter(|dir| !dir.as_os_str().is_empty())
    }

    pub(crate) fn validate(&self) -> Result<(), String> {
        check_comp_id(&self.comp_id)?;
        require(self.store_retention_mib > 0, "store_retention_mib must be at least 1")?;
        require(!self.cluster.endpoints.is_empty(), "cluster.endpoints is required")?;
        require(self.cluster.id.is_none() || self.cluster.parsed_id().is_some(), "cluster.id must be hexadecimal")?;
        require(!self.sessions.is_empty(), "at least one [[session]] is required")?;
        if self.tls.is_none() {
            let is_allowed = self.unprotected || self.listen.ip().is_loopback();
            require(is_allowed, "without [tls], listen must be a loopback address, unless unprotected = true")?;
            require(self.cluster.ca_file.is_none(), "cluster.ca_file requires [tls], to authenticate clients")?;
        }
        let mut comp_ids = BTreeSet::new();
        for session in &self.sessions {
            require(comp_ids.insert(&session.comp_id), "another session has the same comp_id")
                .and_then(|()| session.validate(self))
                .map_err(|problem| format!("session {:?}: {problem}", session.comp_id))?;
        }
        Ok(())
    }
}

impl SessionConfig {
    /// Returns whether the configuration allows an account. The cluster checks the principal's permissions.
    pub(crate) fn covers(&self, account_id: u64) -> bool {
        self.accounts.is_empty() || self.accounts.contains(&account_id)
    }

    fn validate(&self, gateway: &Config) -> Result<(), String> {
        check_comp_id(&self.comp_id)?;
        let distinct = self.accounts.iter().filter(|id| **id != 0).collect::<BTreeSet<_>>().len();
        require(distinct == self.accounts.len(), "accounts must be distinct and not 0")?;
        require(distinct <= ACCOUNTS_MAX, &format!("accounts may have at most {ACCOUNTS_MAX} entries"))?;
        let has_principal = self.principal.as_ref().is_some_and(|name| !name.is_empty());
        require(has_principal == gateway.tls.is_some(), "principal is required with [tls], and not allowed without")?;
        require(self.certificate_file.is_some() == self.key_file.is_some(), "set both certificate_file and key_file")?;
        require(self.key_file.is_none() || gateway.cluster.ca_file.is_some(), "key_file requires cluster.ca_file")?;
        Schedule::of(self)?;
        require(self.market_protection_percent <= 100, "market_protection_percent must be at most 100")?;
        let seconds = self.cancel_on_disconnect_seconds;
        require(seconds <= CANCEL_SECONDS_MAX, "cancel_on_disconnect_seconds must be at most one day (86400)")?;
        let can_cancel = self.kind == SessionKind::Trading && distinct > 0;
        require(seconds == 0 || can_cancel, "cancel_on_disconnect_seconds requires a trading session with accounts")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAMPLE: &str = include_str!("../../../../config/fix.toml");

    #[test]
    fn the_sample_is_valid_and_shows_the_defaults() {
        let sample: Config = toml::from_str(SAMPLE).unwrap();
        assert_eq!(sample.validate(), Ok(()));
        let Config { store_dir, cluster, sessions, .. } = sample.clone();
        let SessionConfig { comp_id, accounts, .. } = sessions[0].clone();
        assert_eq!(sessions[0], SessionConfig { comp_id, accounts, ..SessionConfig::default() });
        assert_eq!(sample, Config { store_dir, cluster, sessions, ..Config::default() });
    }

    #[test]
    fn unsafe_settings_are_refused() {
        for (old, new, problem) in [
            ("127.0.0.1:9878", "0.0.0.0:9878", "loopback"),
            ("# ca_file", "ca_file", "requires [tls]"),
            ("# principal", "principal", "not allowed without"),
            ("\"ANN\"", "\"../ANN\"", "comp_id must"),
            ("\"ANN\"", "\"DROPCOPY\"", "same comp_id"),
            ("[1001]", "[1001, 1001]", "distinct"),
            ("# end_time", "end_time", "require start_time"),
            ("# start_time = \"", "start_time = \"9", "time of day"),
        ] {
            let error = toml::from_str::<Config>(&SAMPLE.replace(old, new)).unwrap().validate().unwrap_err();
            assert!(error.contains(problem), "{error}");
        }
    }
}
