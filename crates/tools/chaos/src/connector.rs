//! Creates the clients of a test, all with the same credentials.

use counterfoil_client::{Client, ClientError, ClientOptions};
use counterfoil_net::{Dial, dial_tcp};

/// How clients reach and authenticate to the cluster under test.
#[derive(Clone)]
pub struct Connector {
    /// Opens connections, with or without TLS.
    pub dial: Dial,
    /// The access token, if any.
    pub token: Option<String>,
    /// The id of the cluster under test, if it is known.
    pub cluster_id: Option<u128>,
    /// The id of its ledger, if it is known.
    pub ledger_id: Option<u128>,
}

impl Default for Connector {
    fn default() -> Self {
        Self { dial: dial_tcp(), token: None, cluster_id: None, ledger_id: None }
    }
}

impl std::fmt::Debug for Connector {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Connector").field("cluster_id", &self.cluster_id).finish_non_exhaustive()
    }
}

impl Connector {
    pub(crate) fn client<S: AsRef<str>>(&self, endpoints: &[S], options: ClientOptions) -> Result<Client, ClientError> {
        let client = Client::over(self.dial.clone(), endpoints, options)?.with_api_level(None);
        let client = self.cluster_id.into_iter().fold(client, Client::with_cluster_id);
        let client = self.ledger_id.into_iter().fold(client, Client::with_ledger_id);
        self.token.as_deref().into_iter().try_fold(client, Client::with_token)
    }
}
