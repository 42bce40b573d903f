//! What a client puts at the head of each request: which ledger it speaks to, and who it is.
//!
//! Clusters that were formed apart under one name look alike, and a client may be given nodes of several by mistake. The first
//! node that answers says which ledger it has; each later request names that, and a node of another one refuses it.

use std::sync::{Arc, OnceLock};

use tonic::metadata::{Ascii, MetadataValue};
use tonic::{Request, Response};

/// The metadata that names the ledger, of requests and of answers.
const LEDGER_METADATA: &str = "counterfoil-ledger-id";

/// The metadata with a token.
const TOKEN_METADATA: &str = "authorization";

/// The head of requests. Clones share the ledger, which a node of the first release does not say.
#[derive(Debug, Clone, Default)]
pub(crate) struct Head {
    ledger: Arc<OnceLock<MetadataValue<Ascii>>>,
    token: Option<MetadataValue<Ascii>>,
}

impl Head {
    /// The same, with a token; `None` when it is none.
    pub fn with_token(self, token: &str) -> Option<Self> {
        let mut token: MetadataValue<Ascii> = format!("Bearer {token}").parse().ok()?;
        token.set_sensitive(true);
        Some(Self { token: Some(token), ..self })
    }

    /// The request, for this ledger alone.
    pub fn ask<T>(&self, mut request: Request<T>) -> Request<T> {
        let (ledger, token) = (self.ledger.get().cloned(), self.token.clone());
        for (name, value) in [(LEDGER_METADATA, ledger), (TOKEN_METADATA, token)] {
            value.map(|value| request.metadata_mut().insert(name, value));
        }
        request
    }

    /// What a node answered.
    pub fn answered<T>(&self, response: Response<T>) -> T {
        if let Some(id) = response.metadata().get(LEDGER_METADATA) {
            // The first one counts.
            let _ = self.ledger.set(id.clone());
        }
        response.into_inner()
    }
}
