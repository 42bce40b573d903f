//! How a node reaches the others, and whom it lets in.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Weak;
use std::time::{Duration, UNIX_EPOCH};

use crate::config::{Config, MemberConfig};
use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;
use counterfoil_net::tls::{Credentials, Hosts, TlsError, dial_tls};
use counterfoil_net::{Dial, dial_tcp};
use counterfoil_replication::Replica;
use counterfoil_store::backup::time_text;

/// Between two looks at the files of certificates.
const RENEW_EVERY: Duration = Duration::from_secs(5);

/// How long before a certificate expires that is told, and how often.
const EXPIRY_NEAR_SECS: u64 = 14 * DAY_SECS;
const DAY_SECS: u64 = 24 * 60 * 60;

/// The ways into and out of a node.
pub struct Links {
    pub(crate) dial: Dial,
    /// What it shows to other nodes; those that come need a certificate then.
    pub(crate) nodes: Option<Credentials>,
    /// The same for clients.
    pub(crate) clients: Option<Credentials>,
}

impl Links {
    /// Ways that are open to everybody.
    #[must_use]
    pub fn open(dial: Dial) -> Self {
        Self { dial, nodes: None, clients: None }
    }

    /// As it is configured: by certificate, or open where none are named.
    ///
    /// # Errors
    /// When a certificate cannot be used.
    pub fn configured(config: &Config) -> Result<Self, TlsError> {
        let tls = &config.tls;
        if !tls.is_on() {
            return Ok(Self::open(dial_tcp()));
        }
        let hosts: Vec<String> = config.this_member().into_iter().flat_map(hosts_of).collect();
        let nodes = Credentials::load(tls.among_nodes(hosts.clone()))?;
        let clients = Credentials::load(tls.for_clients(hosts))?;
        Ok(Self { dial: dial_tls(nodes.clone()), nodes: Some(nodes), clients: Some(clients) })
    }
}

/// The host of an endpoint such as `10.0.0.1:7500`.
fn host(endpoint: &str) -> String {
    endpoint.rsplit_once(':').map_or(endpoint, |(host, _)| host).trim_matches(['[', ']']).to_owned()
}

fn hosts_of(member: &MemberConfig) -> [String; 2] {
    [host(&member.raft_endpoint), host(&member.client_endpoint)]
}

/// The hosts by which members are reached: those of the cluster, and those that are to form it. A node that waits to be
/// added knows none, and lets in whoever has a node's certificate.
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

/// Uses the new certificates when the files have changed, and tells of those that expire, for ever.
pub(crate) async fn renew(credentials: Vec<Credentials>) {
    let (mut last, mut told) = (None, BTreeMap::new());
    for fault in credentials.iter().take(1).filter_map(Credentials::fault) {
        tracing::error!(%fault, "other nodes and clients will refuse this one; a new certificate is used as soon as it is there");
    }
    loop {
        credentials.iter().for_each(|credentials| tell_expiry(&credentials.expiries(), &mut told));
        tokio::time::sleep(RENEW_EVERY).await;
        let renewing = credentials.clone();
        let renewed = machine::blocking(move || {
            // Each by itself: what is wrong for one side must not keep the other from its new authorities.
            let renewed: Vec<_> = renewing.iter().map(Credentials::renew).collect();
            renewed.into_iter().try_fold(false, |any, renewed| Ok::<_, TlsError>(renewed? || any))
        });
        // Otherwise the runtime is ending.
        let Ok(renewed) = renewed.await else { return };
        if renewed == Ok(true) {
            tracing::info!("certificates were renewed");
        }
        let problem = renewed.err();
        if let Some(error) = problem.as_ref().filter(|_| problem != last) {
            tracing::error!(%error, "certificates cannot be renewed; the old ones are used further");
        }
        last = problem;
    }
}

/// Tells until when certificates are valid: when they are new, and every day when that is near. `told` has for each file what
/// was told, and when, in days.
fn tell_expiry(expiries: &[(PathBuf, u64)], told: &mut BTreeMap<PathBuf, (u64, u64)>) {
    let now = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    for (path, until) in expiries {
        let is_near = until.saturating_sub(now) < EXPIRY_NEAR_SECS;
        let today = if is_near { now / DAY_SECS } else { 0 };
        if told.insert(path.clone(), (*until, today)) == Some((*until, today)) {
            continue;
        }
        let (file, expires) = (path.display(), time_text(Timestamp(until.saturating_mul(1_000_000_000))));
        match is_near {
            _ if *until <= now => tracing::error!(%file, expires, "a certificate has expired"),
            true => tracing::warn!(%file, expires, "a certificate expires soon"),
            false => tracing::info!(%file, expires, "certificate"),
        }
    }
}
