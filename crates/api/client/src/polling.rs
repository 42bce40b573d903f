//! Discovers a cluster's members and polls their statuses, which [`crate::health`] evaluates. Each node is queried
//! directly, because only the node itself knows its status.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use counterfoil_machine::Instant;
use futures::future::join_all;

use crate::{Client, api};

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

    /// Queries every member once, and omits those that do not respond. `connect` creates the client for a new endpoint;
    /// that client's deadline limits the wait for the node.
    ///
    /// # Errors
    /// Returns the error of `connect`.
    pub async fn poll<E>(&mut self, connect: impl Fn(&str) -> Result<Client, E>) -> Result<StatusSamples, E> {
        let endpoints: Vec<String> = self.given.iter().chain(&self.learned).cloned().collect();
        let timeout = if self.clients.is_empty() { Duration::MAX } else { self.repeat_timeout };
        self.add_clients(&endpoints, &connect)?;
        let mut now = self.query(&endpoints, timeout).await;
        let members = members(&now);
        let silent = members.iter().filter(|(id, _)| !now.contains_key(id)).map(|(_, endpoint)| endpoint.clone());
        let new: Vec<String> = silent.filter(|endpoint| !endpoints.contains(endpoint)).collect();
        self.add_clients(&new, &connect)?;
        now.extend(self.query(&new, Duration::MAX).await);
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

    async fn query(&self, endpoints: &[String], timeout: Duration) -> StatusSamples {
        join_all(endpoints.iter().map(|endpoint| self.query_one(endpoint, timeout)))
            .await
            .into_iter()
            .flatten()
            .collect()
    }

    async fn query_one(&self, endpoint: &str, timeout: Duration) -> Option<(u64, StatusSample)> {
        let status = self.clients.get(endpoint)?.get_status(api::GetStatusRequest {});
        let status = tokio::time::timeout(timeout, status).await.ok()?.ok()?;
        Some((status.node_id, StatusSample { at: self.began.elapsed(), status }))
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
