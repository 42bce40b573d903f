//! Splits a configuration with several hosts into one for each address.
//!
//! In libpq, `connect_timeout` limits the whole handshake with each address. In tokio-postgres it limits only the TCP
//! connection, so a host that accepts connections but never responds would hide all later hosts.

use std::fmt;
use std::net::IpAddr;

use tokio::net::lookup_host;
use tokio_postgres::Config;
use tokio_postgres::config::{Host, TargetSessionAttrs};

const DEFAULT_PORT: u16 = 5432;

/// One entry of a URL's list of hosts.
pub struct Candidate {
    host: Host,
    /// The value of `hostaddr`.
    address: Option<IpAddr>,
    port: u16,
}

impl Candidate {
    /// Returns the hosts of a configuration in order, or the reason why its lists are invalid.
    pub fn list(config: &Config) -> Result<Vec<Self>, &'static str> {
        let hosts: Vec<Host> = config.get_hosts().iter().flat_map(split).collect();
        let ports = config.get_ports();
        let addresses = config.get_hostaddrs();
        if hosts.is_empty() {
            return Err("the URL has no host; for a Unix socket, add ?host=DIRECTORY");
        }
        if ports.len() > 1 && ports.len() != hosts.len() {
            return Err("the URL must have one port, or one for each host");
        }
        if !addresses.is_empty() && addresses.len() != hosts.len() {
            return Err("hostaddr must have one address for each host");
        }
        let candidate = |(index, host): (usize, Host)| Self {
            host,
            address: addresses.get(index).copied(),
            port: *ports.get(index).or(ports.first()).unwrap_or(&DEFAULT_PORT),
        };
        Ok(hosts.into_iter().enumerate().map(candidate).collect())
    }

    /// Returns whether the URL names this machine: a Unix socket, `localhost` or a loopback address.
    pub fn is_local(&self) -> bool {
        let is_local_host = match &self.host {
            Host::Tcp(name) => {
                name.eq_ignore_ascii_case("localhost") || name.parse().is_ok_and(|it: IpAddr| it.is_loopback())
            }
            Host::Unix(_) => true,
        };
        is_local_host && self.address.is_none_or(|address| address.is_loopback())
    }

    /// Returns a configuration for each address of this host.
    pub async fn resolve(&self, shared: &Config) -> std::io::Result<Vec<Config>> {
        let mut config = without_hosts(shared);
        config.port(self.port);
        match &self.host {
            Host::Tcp(name) => config.host(name),
            Host::Unix(directory) => config.host_path(directory),
        };
        let addresses = match (self.address, &self.host) {
            (Some(address), _) => vec![address],
            (None, Host::Tcp(name)) => lookup_host((name.as_str(), self.port)).await?.map(|it| it.ip()).collect(),
            (None, Host::Unix(_)) => return Ok(vec![config]),
        };
        Ok(addresses.into_iter().map(|address| config.clone().hostaddr(address).clone()).collect())
    }
}

impl fmt::Display for Candidate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.host {
            Host::Tcp(name) => write!(f, "{name}:{}", self.port),
            Host::Unix(directory) => write!(f, "{}:{}", directory.display(), self.port),
        }
    }
}

/// Splits the value of `?host=a,b`, which tokio-postgres parses as one name.
fn split(host: &Host) -> Vec<Host> {
    match host {
        Host::Tcp(names) => names.split(',').map(|name| Host::Tcp(name.to_owned())).collect(),
        Host::Unix(_) => vec![host.clone()],
    }
}

/// Copies the settings that all hosts share, because a `Config` cannot remove a host.
fn without_hosts(shared: &Config) -> Config {
    let mut config = Config::new();
    config
        // The exporter cannot use a standby, so it always continues with the next host.
        .target_session_attrs(TargetSessionAttrs::ReadWrite)
        .ssl_mode(shared.get_ssl_mode())
        .ssl_negotiation(shared.get_ssl_negotiation())
        .channel_binding(shared.get_channel_binding())
        .keepalives(shared.get_keepalives())
        .keepalives_idle(shared.get_keepalives_idle());
    shared.get_user().map(|it| config.user(it));
    shared.get_password().map(|it| config.password(it));
    shared.get_dbname().map(|it| config.dbname(it));
    shared.get_options().map(|it| config.options(it));
    shared.get_application_name().map(|it| config.application_name(it));
    shared.get_tcp_user_timeout().map(|it| config.tcp_user_timeout(*it));
    shared.get_keepalives_interval().map(|it| config.keepalives_interval(it));
    shared.get_keepalives_retries().map(|it| config.keepalives_retries(it));
    config
}
