//! The metadata that the client attaches to every request: the cluster id, the ledger id, the bearer token and the API
//! level.
//!
//! Clusters that were formed separately under the same name look identical, and a client may be given nodes of several
//! by mistake. The first response therefore pins the ledger id. Later requests carry that id, and a node with a
//! different ledger returns an error.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use counterfoil_machine as machine;
use counterfoil_proto::api_level::{self, ApiLevel};
use counterfoil_proto::fine_prices;
use counterfoil_proto::gateway::CLIENT_ID_METADATA;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::{Request, Response, Status};

use crate::error::ClientError;

/// The metadata key of the id of the cluster that a request is for.
const CLUSTER_METADATA: &str = "counterfoil-cluster-id";

/// The metadata key of the ledger id, in requests and responses.
pub(crate) const LEDGER_METADATA: &str = "counterfoil-ledger-id";

/// The metadata key of the node whose status is requested.
const NODE_METADATA: &str = "counterfoil-node-id";

/// The metadata key of the timeline, in the requests and responses of resumable streams.
const TIMELINE_METADATA: &str = "counterfoil-timeline";

/// The metadata key of the bearer token.
const TOKEN_METADATA: &str = "authorization";

/// Request metadata. Clones share the pinned ledger id.
#[derive(Debug, Clone, Default)]
pub(crate) struct RequestMetadata {
    cluster: Option<MetadataValue<Ascii>>,
    ledger: Arc<OnceLock<MetadataValue<Ascii>>>,
    /// Whether the caller has chosen the ledger, or the endpoints have agreed on it.
    is_ledger_settled: Arc<AtomicBool>,
    node: Option<MetadataValue<Ascii>>,
    token: Option<MetadataValue<Ascii>>,
    client: Option<MetadataValue<Ascii>>,
    pub api_level: ApiLevel,
}

impl RequestMetadata {
    /// Adds a token. Returns `None` if it contains characters that are not allowed.
    pub fn with_token(self, token: &str) -> Option<Self> {
        let mut token: MetadataValue<Ascii> = format!("Bearer {token}").parse().ok()?;
        token.set_sensitive(true);
        Some(Self { token: Some(token), ..self })
    }

    pub fn with_cluster_id(self, id: u128) -> Self {
        Self { cluster: Some(hexadecimal(id)), ..self }
    }

    /// Pins the ledger id now, instead of at the first response.
    pub fn with_ledger_id(self, id: u128) -> Self {
        Self { ledger: Arc::new(hexadecimal(id).into()), is_ledger_settled: Arc::new(true.into()), ..self }
    }

    pub fn is_ledger_settled(&self) -> bool {
        self.is_ledger_settled.load(Ordering::Acquire)
    }

    /// Records that the endpoints agree, and pins their ledger id unless one is pinned already.
    pub fn settle_ledger(&self, id: Option<MetadataValue<Ascii>>) {
        if let Some(id) = id {
            self.ledger.get_or_init(|| id);
        }
        self.is_ledger_settled.store(true, Ordering::Release);
    }

    pub fn with_client_id(self, id: u128) -> Self {
        Self { client: Some(hexadecimal(id)), ..self }
    }

    pub fn with_node_id(self, id: u64) -> Self {
        Self { node: Some(id.into()), ..self }
    }

    pub fn with_api_level(self, api_level: Option<ApiLevel>) -> Self {
        Self { api_level: api_level.unwrap_or_default(), ..self }
    }

    /// Adds the ids, the token and the declarations to a request.
    pub fn attach<T>(&self, mut request: Request<T>) -> Request<T> {
        let (cluster, ledger, token) = (self.cluster.clone(), self.ledger.get().cloned(), self.token.clone());
        let node = self.node.clone();
        for (name, value) in
            [(CLUSTER_METADATA, cluster), (LEDGER_METADATA, ledger), (NODE_METADATA, node), (TOKEN_METADATA, token)]
        {
            value.map(|value| request.metadata_mut().insert(name, value));
        }
        if let Some(client) = &self.client {
            request.metadata_mut().insert(CLIENT_ID_METADATA, client.clone());
        }
        // Without these, a node of version 0.4.0 would apply older meanings, and hide markets with fine prices.
        request.metadata_mut().insert(api_level::METADATA, self.api_level.number().into());
        request.metadata_mut().insert(fine_prices::METADATA, MetadataValue::from_static(fine_prices::DECLARED));
        request
    }

    /// Returns a request with only the cluster id, to which any node of that cluster responds with its ledger id.
    pub fn attach_cluster<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(cluster) = &self.cluster {
            request.metadata_mut().insert(CLUSTER_METADATA, cluster.clone());
        }
        request
    }

    /// Pins the response's ledger id, and returns its message.
    pub fn receive<T>(&self, response: Response<T>) -> T {
        if let Some(id) = response.metadata().get(LEDGER_METADATA) {
            // Only the first id is kept.
            let _ = self.ledger.set(id.clone());
        }
        response.into_inner()
    }
}

fn hexadecimal(id: u128) -> MetadataValue<Ascii> {
    format!("{id:032x}").parse().expect("hexadecimal digits are valid metadata")
}

/// The timeline of a stream's position, which only nodes interpret. Empty if it is unknown.
#[derive(Debug, Default)]
pub(crate) struct StreamTimeline(pub String);

impl StreamTimeline {
    /// Returns the request that opens a stream on this timeline.
    pub fn request<T>(&self, message: T) -> Result<Request<T>, Status> {
        let mut request = Request::new(message);
        if !self.0.is_empty() {
            let invalid = |_| Status::invalid_argument("invalid timeline: it contains characters that are not allowed");
            request.metadata_mut().insert(TIMELINE_METADATA, self.0.parse().map_err(invalid)?);
        }
        Ok(request)
    }

    /// Adopts the timeline of a stream that a node has accepted.
    pub fn receive<T>(&mut self, response: &Response<T>) {
        self.adopt(response.metadata().get(TIMELINE_METADATA).and_then(|text| text.to_str().ok()).unwrap_or_default());
    }

    /// Adopts the timeline of a message, if it has one.
    pub fn adopt(&mut self, text: &str) {
        if !text.is_empty() {
            text.clone_into(&mut self.0);
        }
    }
}

/// Returns the API level that the environment declares. An empty variable declares none.
pub(crate) fn level_in_environment() -> Result<Option<ApiLevel>, ClientError> {
    let variable = machine::environment().find(|(name, value)| name == api_level::VARIABLE && !value.is_empty());
    variable.map(|(_, value)| value.parse::<ApiLevel>()).transpose().map_err(|invalid| {
        ClientError::Refused(Status::invalid_argument(format!("{} {invalid}", api_level::VARIABLE)).into())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_request_declares_at_least_level_5_and_fine_prices() {
        for (declared, sent) in [(None, "5"), (ApiLevel::new(6).ok(), "6")] {
            let request = RequestMetadata::default().with_api_level(declared).attach(Request::new(()));
            let value = |key: &str| request.metadata().get(key).and_then(|value| value.to_str().ok());
            assert_eq!(value("counterfoil-api-level"), Some(sent));
            assert_eq!(value("counterfoil-fine-prices"), Some("1"));
        }
    }
}
