//! A request and its user.

use counterfoil_proto::v1 as pb;
use tonic::Status;

use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::Query;

/// A request's path and fields, with an API client for its user.
#[derive(Debug, Clone)]
pub struct PageRequest {
    pub path: String,
    pub query: Query,
    pub client: ApiClient,
    pub has_token: bool,
    /// Whether the node has an identity provider.
    pub has_provider: bool,
    /// See [`Viewer::demo_accounts`].
    pub demo_accounts: Vec<u64>,
}

impl PageRequest {
    /// Returns the same request with a token that is about to open a session.
    pub fn with_token(&self, token: &str) -> Self {
        Self { client: self.client.clone().with_token(token), ..self.clone() }
    }

    /// Fetches the user's identity and the node's status.
    ///
    /// # Errors
    /// Returns `UNAUTHENTICATED` if the user must sign in, or the API's error if a call fails.
    pub async fn viewer(&self) -> Result<Viewer, Status> {
        let caller = self.client.call(pb::GetCallerRequest {}).await?;
        if caller.enabled && caller.principal.is_empty() {
            // The API would return the same error, but would also add an entry to the audit trail.
            return Err(Status::unauthenticated("Sign in to view this page."));
        }
        let status = self.client.call(pb::GetStatusRequest {}).await?;
        Ok(Viewer { status, caller, has_token: self.has_token, demo_accounts: self.demo_accounts.clone() })
    }
}
