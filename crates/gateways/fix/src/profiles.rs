//! The configured sessions, which can change while the gateway runs.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use counterfoil_machine::lock;
use counterfoil_net::tls::Credentials;
use prometheus_client::registry::Registry;
use tokio_util::sync::CancellationToken;

use crate::config::{ClusterConfig, Config, SessionConfig};
use crate::error::Error;
use crate::logon;
use crate::metrics::SessionMetrics;
use crate::schedule::Schedule;

/// One configured session.
#[derive(Debug)]
pub struct Profile {
    pub config: Arc<SessionConfig>,
    pub schedule: Option<Schedule>,
    pub metrics: SessionMetrics,
    /// The certificate that the session presents to the cluster.
    pub credentials: Option<Credentials>,
    /// Cancelled once the session is changed or removed.
    pub outdated: CancellationToken,
    /// Makes a Logon wait for the migration of the session's files.
    pub opening: tokio::sync::Mutex<()>,
}

impl Profile {
    fn new(cluster: &ClusterConfig, session: &SessionConfig, metrics: SessionMetrics) -> Result<Self, Error> {
        // Detect invalid endpoints and certificates now, not at the first Logon.
        let credentials = logon::credentials(cluster, session)?;
        logon::client(cluster, credentials.as_ref(), None).map_err(|error| match error {
            Error::Cluster(error) => Error::Config(format!("cluster.endpoints: {error}")),
            other => other,
        })?;
        let schedule = Schedule::of(session).map_err(Error::Config)?;
        Ok(Self {
            config: Arc::new(session.clone()),
            schedule,
            metrics,
            credentials,
            outdated: CancellationToken::new(),
            opening: tokio::sync::Mutex::default(),
        })
    }

    /// Reloads the session's certificate. A node ends the calls of a connection when its certificate expires, so the
    /// session connects again.
    fn reload_credentials(&self) {
        let Some(credentials) = &self.credentials else { return };
        match credentials.renew() {
            Ok(false) => {}
            Ok(true) => credentials.close_connections(),
            Err(error) => tracing::warn!(
                %error,
                session = self.config.comp_id,
                "failed to reload a session's certificate; repair it or remove the session before a restart"
            ),
        }
    }
}

type MetricsOfSession = Box<dyn Fn(&str) -> SessionMetrics + Send + Sync>;

/// The sessions, by CompID.
pub struct Profiles {
    current: Mutex<HashMap<String, Arc<Profile>>>,
    metrics_of: MetricsOfSession,
}

impl std::fmt::Debug for Profiles {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Profiles").field("current", &self.current).finish_non_exhaustive()
    }
}

impl Profiles {
    /// Registers the metrics of sessions. There are no sessions yet.
    pub fn new(registry: &mut Registry) -> Self {
        Self { current: Mutex::default(), metrics_of: Box::new(SessionMetrics::register(registry)) }
    }

    pub fn get(&self, comp_id: &str) -> Option<Arc<Profile>> {
        lock(&self.current).get(comp_id).cloned()
    }

    pub fn all(&self) -> Vec<Arc<Profile>> {
        lock(&self.current).values().cloned().collect()
    }

    /// Replaces the sessions with those of a valid configuration. After an error, nothing has changed.
    pub fn replace(&self, config: &Config) -> Result<(), Error> {
        let mut profiles = HashMap::new();
        for session in &config.sessions {
            let profile = match self.get(&session.comp_id).filter(|it| *it.config == *session) {
                Some(unchanged) => unchanged,
                None => Arc::new(Profile::new(&config.cluster, session, (self.metrics_of)(&session.comp_id))?),
            };
            profiles.insert(session.comp_id.clone(), profile);
        }
        let mut current = lock(&self.current);
        for (comp_id, previous) in current.iter() {
            if profiles.get(comp_id).is_none_or(|profile| !Arc::ptr_eq(profile, previous)) {
                previous.outdated.cancel();
            }
        }
        *current = profiles;
        Ok(())
    }

    pub fn reload_credentials(&self) {
        lock(&self.current).values().for_each(|profile| profile.reload_credentials());
    }
}
