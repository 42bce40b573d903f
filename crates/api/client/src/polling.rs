//! Discovers a cluster's members and polls their statuses, which [`crate::health`] evaluates. Only a node itself
//! knows its status. If it cannot be reached directly, another node relays the query.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use counterfoil_machine::Instant;
use futures::future::join_all;

use crate::{Client, ClientError, Refusal, api};

/// A node's status response and the time at which it was received.
#[derive(Debug, Clone, PartialEq)]
pub struct StatusSample {
    /// The time since an origin shared by all responses.
    pub at: Duration,
    /// The response.
    pub status: api::GetStatusResponse,
}

/// The responses from one poll, by node id.
pub type StatusSamples = BTreeMap<u64, StatusSample>;

/// A poller that queries each node's status through a separate client.
#[derive(Debug)]
pub struct StatusPoller {
    /// The endpoints that the caller specified.
    given: Vec<String>,
    /// The advertised endpoints of the members that could not be reached through any endpoint in `given`.
    learned: BTreeSet<String>,
    clients: BTreeMap<String, Client>,
    /// A client for each node that responded to the last poll, by node id.
    nodes: BTreeMap<u64, Client>,
    refusal: Option<Refusal>,
    began: Instant,
    /// The timeout for a node that was queried before.
    repeat_timeout: Duration,
}

impl StatusPoller {
    /// Creates a poller that discovers the members through `endpoints`.
    #[must_use]
    pub fn new<S: AsRef<str>>(endpoints: &[S]) -> Self {
        let given = endpoints.iter().map(|endpoint| plain(endpoint.as_ref())).collect();
        Self {
            given,
            learned: BTreeSet::new(),
            clients: BTreeMap::new(),
            nodes: BTreeMap::new(),
            refusal: None,
            began: Instant::now(),
            repeat_timeout: Duration::MAX,
        }
    }

    /// Limits the wait for a node that was queried before. The first query, which must also connect, still has its
    /// client's whole deadline.
    #[must_use]
    pub fn with_repeat_timeout(self, repeat_timeout: Duration) -> Self {
        Self { repeat_timeout, ..self }
    }

    /// Returns the normalized endpoints that the poller was created with.
    #[must_use]
    pub fn given_endpoints(&self) -> &[String] {
        &self.given
    }

    /// Returns the given endpoints together with those of all members listed in `samples`.
    #[must_use]
    pub fn all_endpoints(&self, samples: &StatusSamples) -> BTreeSet<String> {
        self.given.iter().cloned().chain(members(samples).into_values()).collect()
    }

    /// Returns a client for each node that responded to the last poll, by node id. `GetStatus`, `GetBackupStatus` and
    /// `ListBackups` reach that node even through a load balancer.
    #[must_use]
    pub const fn nodes(&self) -> &BTreeMap<u64, Client> {
        &self.nodes
    }

    /// Returns a non-retryable error that a node returned in the last poll, such as for invalid credentials.
    #[must_use]
    pub const fn refusal(&self) -> Option<&Refusal> {
        self.refusal.as_ref()
    }

    /// Queries every member once, and omits those that do not respond. `connect` creates the client for a new endpoint;
    /// that client's deadline limits the wait for the node.
    ///
    /// # Errors
    /// Returns the error of `connect`.
    pub async fn poll<E>(&mut self, connect: impl Fn(&str) -> Result<Client, E>) -> Result<StatusSamples, E> {
        let endpoints: Vec<String> = self.given.iter().chain(&self.learned).cloned().collect();
        let timeout = if self.clients.is_empty() { Duration::MAX } else { self.repeat_timeout };
        self.add_clients(&endpoints, &connect)?;
        self.nodes.clear();
        self.refusal = None;
        let mut now = self.query(self.clients_of(&endpoints), timeout).await;
        let members = members(&now);
        let silent = members.iter().filter(|(id, _)| !now.contains_key(id)).map(|(_, endpoint)| endpoint.clone());
        let new: Vec<String> = silent.filter(|endpoint| !endpoints.contains(endpoint)).collect();
        self.add_clients(&new, &connect)?;
        now.extend(self.query(self.clients_of(&new), Duration::MAX).await);
        let silent = members.keys().filter(|id| !now.contains_key(id));
        let relayed = silent.filter_map(|id| Some(self.nodes.values().next()?.about_node(*id))).collect();
        now.extend(self.query(relayed, timeout).await);
        self.learned.extend(new);
        if !members.is_empty() {
            self.learned.retain(|endpoint| members.values().any(|member| member == endpoint));
        }
        Ok(now)
    }

    fn add_clients<E>(&mut self, endpoints: &[String], connect: &impl Fn(&str) -> Result<Client, E>) -> Result<(), E> {
        for endpoint in endpoints {
            if !self.clients.contains_key(endpoint) {
                self.clients.insert(endpoint.clone(), connect(endpoint.as_str())?);
            }
        }
        Ok(())
    }

    fn clients_of(&self, endpoints: &[String]) -> Vec<Client> {
        endpoints.iter().filter_map(|endpoint| self.clients.get(endpoint).cloned()).collect()
    }

    async fn query(&mut self, clients: Vec<Client>, timeout: Duration) -> StatusSamples {
        let samples = join_all(clients.iter().map(|client| self.query_one(client, timeout))).await;
        let mut by_node = StatusSamples::new();
        for (client, sample) in clients.iter().zip(samples) {
            match sample {
                Some(Ok(sample)) => {
                    let id = sample.status.node_id;
                    self.nodes.insert(id, client.about_node(id));
                    by_node.insert(id, sample);
                }
                Some(Err(ClientError::Refused(refusal))) => self.refusal = Some(refusal),
                Some(Err(_)) | None => {}
            }
        }
        by_node
    }

    async fn query_one(&self, client: &Client, timeout: Duration) -> Option<Result<StatusSample, ClientError>> {
        let status = tokio::time::timeout(timeout, client.get_status(api::GetStatusRequest {})).await.ok()?;
        Some(status.map(|status| StatusSample { at: self.began.elapsed(), status }))
    }
}

/// Normalizes an endpoint for comparison.
fn plain(endpoint: &str) -> String {
    endpoint.trim().trim_start_matches("http://").trim_end_matches('/').to_owned()
}

/// Returns each member's advertised client endpoint.
fn members(samples: &StatusSamples) -> BTreeMap<u64, String> {
    let members = samples.values().flat_map(|sample| &sample.status.members);
    members.map(|member| (member.node_id, plain(&member.client_endpoint))).collect()
}
