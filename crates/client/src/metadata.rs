//! The metadata that the client attaches to every request: the ledger id and the bearer token.
//!
//! Clusters that were formed separately under the same name look identical, and a client may be given nodes of several
//! by mistake. The first response therefore pins the ledger id. Later requests carry that id, and a node with a
//! different ledger returns an error.

use std::sync::{Arc, OnceLock};

use tonic::metadata::{Ascii, MetadataValue};
use tonic::{Request, Response};

/// The metadata key of the ledger id, in requests and responses.
const LEDGER_METADATA: &str = "counterfoil-ledger-id";

/// The metadata key of the bearer token.
const TOKEN_METADATA: &str = "authorization";

/// Request metadata. Clones share the pinned ledger id. Nodes of the first release do not report a ledger id.
#[derive(Debug, Clone, Default)]
pub(crate) struct RequestMetadata {
    ledger: Arc<OnceLock<MetadataValue<Ascii>>>,
    token: Option<MetadataValue<Ascii>>,
}

impl RequestMetadata {
    /// Adds a token. Returns `None` if it contains characters that are not allowed.
    pub fn with_token(self, token: &str) -> Option<Self> {
        let mut token: MetadataValue<Ascii> = format!("Bearer {token}").parse().ok()?;
        token.set_sensitive(true);
        Some(Self { token: Some(token), ..self })
    }

    /// Adds the ledger id and the token to a request.
    pub fn attach<T>(&self, mut request: Request<T>) -> Request<T> {
        let (ledger, token) = (self.ledger.get().cloned(), self.token.clone());
        for (name, value) in [(LEDGER_METADATA, ledger), (TOKEN_METADATA, token)] {
            value.map(|value| request.metadata_mut().insert(name, value));
        }
        request
    }

    /// Pins the response's ledger id and returns its message.
    pub fn receive<T>(&self, response: Response<T>) -> T {
        if let Some(id) = response.metadata().get(LEDGER_METADATA) {
            // Only the first id is kept.
            let _ = self.ledger.set(id.clone());
        }
        response.into_inner()
    }
}
