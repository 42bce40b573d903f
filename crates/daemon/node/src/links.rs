//! The node's connector and TLS credentials, including certificate reloading and expiry warnings.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::{Duration, UNIX_EPOCH};

use tokio::sync::Notify;

use crate::config::{Config, MemberConfig};
use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;
use counterfoil_net::tls::{Credentials, Hosts, TlsError, dial_tls};
use counterfoil_net::{Dial, dial_tcp};
use counterfoil_replication::Replica;
use counterfoil_store::backup::time_text;
use counterfoil_store::backup::vault::Vault;

/// Interval between checks for changed certificate files.
const RENEW_EVERY: Duration = Duration::from_secs(5);

/// Daily warnings start this long before a certificate expires.
const EXPIRY_NEAR_SECS: u64 = 14 * DAY_SECS;
const DAY_SECS: u64 = 24 * 60 * 60;

/// The settings for a node's outgoing and incoming connections.
pub struct Links {
    pub(crate) dial: Dial,
    /// The credentials for connections between nodes. If set, peers must present a certificate.
    pub(crate) nodes: Option<Credentials>,
    /// The credentials for client connections.
    pub(crate) clients: Option<Credentials>,
    /// Storage that replaces the configured backup target.
    pub(crate) backup_vault: Option<Arc<dyn Vault>>,
    /// Storage that replaces the configured archive target.
    pub(crate) archive_vault: Option<Arc<dyn Vault>>,
}

impl Links {
    /// Creates links without TLS, which accept every connection.
    #[must_use]
    pub fn open(dial: Dial) -> Self {
        Self { dial, nodes: None, clients: None, backup_vault: None, archive_vault: None }
    }

    /// Stores backups in `vault` instead of opening the configured target. The simulation uses this.
    #[must_use]
    pub fn with_backup_vault(self, vault: Arc<dyn Vault>) -> Self {
        Self { backup_vault: Some(vault), ..self }
    }

    /// Stores the archive in `vault` instead of opening the configured target. The simulation uses this.
    #[must_use]
    pub fn with_archive_vault(self, vault: Arc<dyn Vault>) -> Self {
        Self { archive_vault: Some(vault), ..self }
    }

    /// Creates links from the configuration, with TLS if certificates are configured.
    ///
    /// # Errors
    /// Returns a [`TlsError`] if a certificate, key or CA file cannot be used.
    pub fn configured(config: &Config) -> Result<Self, TlsError> {
        let tls = &config.tls;
        if !tls.is_on() {
            return Ok(Self::open(dial_tcp()));
        }
        let hosts: Vec<String> = config.this_member().into_iter().flat_map(hosts_of).collect();
        let nodes = Credentials::load(tls.among_nodes(hosts.clone()))?;
        let clients = Credentials::load(tls.for_clients(hosts))?;
        Ok(Self { nodes: Some(nodes.clone()), clients: Some(clients), ..Self::open(dial_tls(nodes)) })
    }
}

/// Returns the host of an endpoint such as `10.0.0.1:7500`.
fn host(endpoint: &str) -> String {
    endpoint.rsplit_once(':').map_or(endpoint, |(host, _)| host).trim_matches(['[', ']']).to_owned()
}

fn hosts_of(member: &MemberConfig) -> [String; 2] {
    [host(&member.raft_endpoint), host(&member.client_endpoint)]
}

/// Returns a function that lists the hosts of the current and the configured members. A node that is waiting to be
/// added knows no hosts, and accepts any certificate from the node CA.
pub(crate) fn member_hosts(config: &Config, replica: Weak<Replica>) -> Box<Hosts> {
    let founders = if config.cluster.join { &[][..] } else { &config.cluster.members };
    let founders: Vec<String> = founders.iter().flat_map(hosts_of).collect();
    Box::new(move || {
        let members = replica.upgrade().map(|replica| replica.status().members).unwrap_or_default();
        let members = members.values().flat_map(|member| [host(&member.node.raft), host(&member.node.client)]);
        let hosts: Vec<String> = members.chain(founders.iter().cloned()).collect();
        (!hosts.is_empty()).then_some(hosts)
    })
}

/// Reloads the certificates when their files change, and logs upcoming expiries. Runs until the node stops.
pub(crate) async fn renew(credentials: Vec<Credentials>, requested: Arc<Notify>) {
    let (mut last, mut logged) = (None, BTreeMap::new());
    let mut last_fault = None;
    loop {
        let fault = credentials.first().and_then(Credentials::fault);
        if let Some(fault) = fault.as_ref().filter(|_| fault != last_fault) {
            tracing::error!(
                %fault,
                "other nodes and clients will refuse this node's certificate; replace the file, which is reloaded \
                 automatically"
            );
        }
        last_fault = fault;
        credentials.iter().for_each(|credentials| log_expiry(&credentials.expiries(), &mut logged));
        let _ = tokio::time::timeout(RENEW_EVERY, requested.notified()).await;
        let renewing = credentials.clone();
        let renewed = machine::blocking(move || {
            // Reload each set of credentials independently, so that an error in one set does not keep the other set
            // from loading new CAs.
            let renewed: Vec<_> = renewing.iter().map(Credentials::renew).collect();
            renewed.into_iter().try_fold(false, |any, renewed| Ok::<_, TlsError>(renewed? || any))
        });
        // An error means that the runtime is shutting down.
        let Ok(renewed) = renewed.await else { return };
        if renewed == Ok(true) {
            tracing::info!("reloaded the certificates");
        }
        let problem = renewed.err();
        if let Some(error) = problem.as_ref().filter(|_| problem != last) {
            tracing::error!(%error, "failed to reload the certificates; the old ones stay in use");
        }
        last = problem;
    }
}

/// Logs each certificate's expiry time: once when it is loaded, and daily when expiry is near. `logged` holds, for each
/// file, the expiry time last logged and the day on which it was logged.
fn log_expiry(expiries: &[(PathBuf, u64)], logged: &mut BTreeMap<PathBuf, (u64, u64)>) {
    let now = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    for (path, until) in expiries {
        let is_near = until.saturating_sub(now) < EXPIRY_NEAR_SECS;
        let today = if is_near { now / DAY_SECS } else { 0 };
        if logged.insert(path.clone(), (*until, today)) == Some((*until, today)) {
            continue;
        }
        let (file, expires) = (path.display(), time_text(Timestamp(until.saturating_mul(1_000_000_000))));
        match is_near {
            _ if *until <= now => tracing::error!(%file, expires, "a certificate has expired"),
            true => tracing::warn!(%file, expires, "a certificate expires soon"),
            false => tracing::info!(%file, expires, "loaded a certificate"),
        }
    }
}
