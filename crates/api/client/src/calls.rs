//! Unary calls. Each request is retried on other nodes until its deadline.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use tonic::{Code, Request};

use crate::connect::{ClientOptions, ConnectionOptions, MESSAGE_BYTES_MAX, Nodes, retry, retry_commands, with_options};
use crate::error::{ClientError, required};
use crate::id::id_to_bytes;
use crate::ledgers::check_ledgers;
use crate::metadata::{RequestMetadata, level_in_environment};
use crate::transport::Transport;
use counterfoil_net::{Dial, dial_tcp};
use counterfoil_proto::api_level::ApiLevel;
use counterfoil_proto::rpc::{self, ApiRequest, Payload as _, Rpc, UnaryRequest};
use counterfoil_proto::v1 as api;
use counterfoil_vocabulary::types::CommandId;

/// A client for one cluster. Cloning is cheap, and clones share their connections and the known leader.
#[derive(Debug, Clone)]
pub struct Client {
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) options: ClientOptions,
    pub(crate) metadata: RequestMetadata,
    /// The replacement for `nodes` in a client that runs inside a node.
    pub(crate) transport: Option<Arc<dyn Transport>>,
}

macro_rules! calls {
    (; $($(#[$doc:meta])* $name:ident($request:ident) -> $response:ident;)*) => {
        impl Client {$(
            $(#[$doc])*
            ///
            /// # Errors
            /// Returns an error if a node returns a non-retryable error or the deadline expires.
            pub async fn $name(&self, request: api::$request) -> Result<api::$response, ClientError> {
                self.call(&request).await
            }
        )*}
    };
}

counterfoil_proto::query_calls!(calls);
counterfoil_proto::accounting_calls!(calls);
counterfoil_proto::production_calls!(calls);
counterfoil_proto::operation_calls!(calls);
counterfoil_proto::marketdata_calls!(calls);
counterfoil_proto::trading_calls!(calls);
counterfoil_proto::event_calls!(calls);
counterfoil_proto::cluster_calls!(calls);
counterfoil_proto::backup_calls!(calls);
counterfoil_proto::access_calls!(calls);

impl Client {
    /// Creates a client for the cluster at these endpoints. List every node: the client does not fetch the cluster's
    /// members, so it can fail over only to these endpoints and to leaders that it has been redirected to. The client
    /// connects on first use. If `COUNTERFOIL_API_LEVEL` is set, it acts like [`Self::with_api_level`].
    ///
    /// # Errors
    /// Returns [`ClientError::BadEndpoint`] if an endpoint is invalid or there are none, and [`ClientError::Refused`] if
    /// the variable is invalid.
    pub fn new<S: AsRef<str>>(endpoints: &[S], options: ClientOptions) -> Result<Self, ClientError> {
        Self::over(dial_tcp(), endpoints, options)
    }

    /// Creates a client that opens its connections with `dial`.
    ///
    /// # Errors
    /// Same as [`Self::new`].
    pub fn over<S: AsRef<str>>(dial: Dial, endpoints: &[S], options: ClientOptions) -> Result<Self, ClientError> {
        Self::over_with(dial, endpoints, options, ConnectionOptions::default())
    }

    /// Like [`Self::over`], with the given connect and keepalive timeouts.
    ///
    /// # Errors
    /// Same as [`Self::new`].
    pub fn over_with<S: AsRef<str>>(
        dial: Dial,
        endpoints: &[S],
        options: ClientOptions,
        connection: ConnectionOptions,
    ) -> Result<Self, ClientError> {
        let nodes = Nodes::new(endpoints, with_options(dial, connection))?;
        Ok(Self {
            nodes: Arc::new(nodes),
            options,
            metadata: RequestMetadata::default().with_api_level(level_in_environment()?),
            transport: None,
        })
    }

    /// Creates a client for code that runs inside a node, such as the web console. It makes each unary call once, without
    /// retries. It has no endpoints, so its streams fail with [`ClientError::BadEndpoint`].
    #[must_use]
    pub fn in_process(transport: Arc<dyn Transport>) -> Self {
        Self {
            nodes: Arc::new(Nodes::with_channels(Vec::new(), dial_tcp())),
            options: ClientOptions::default(),
            metadata: RequestMetadata::default(),
            transport: Some(transport),
        }
    }

    /// Returns a client that authenticates with a bearer token. Nodes accept tokens only over TLS.
    ///
    /// # Errors
    /// Returns [`ClientError::BadToken`] if the token contains characters that are not allowed.
    pub fn with_token(self, token: &str) -> Result<Self, ClientError> {
        let metadata = self.metadata.with_token(token).ok_or(ClientError::BadToken)?;
        Ok(Self { metadata, ..self })
    }

    /// Returns a client whose requests are for the cluster with this id, which `GetStatus` reports in hexadecimal. A
    /// node of any other cluster refuses them with `WRONG_CLUSTER`.
    #[must_use]
    pub fn with_cluster_id(self, id: u128) -> Self {
        Self { metadata: self.metadata.with_cluster_id(id), ..self }
    }

    /// Returns a client that requires at least this feature level. A cluster below it refuses the client's requests with
    /// `LEVEL_TOO_LOW`. With `None`, the client accepts any cluster, whatever the environment specifies.
    #[must_use]
    pub fn with_api_level(self, level: impl Into<Option<ApiLevel>>) -> Self {
        Self { metadata: self.metadata.with_api_level(level.into()), ..self }
    }

    /// Returns the lowest feature level that the client requires.
    #[must_use]
    pub const fn api_level(&self) -> ApiLevel {
        self.metadata.api_level
    }

    /// Has no effect: every client can use markets with `price_decimals`. The manual of version 0.4.0 shows this call.
    #[must_use]
    pub const fn with_fine_prices(self) -> Self {
        self
    }

    /// Returns an empty list: nodes send no warnings. The manual of version 0.4.0 shows this call.
    #[must_use]
    pub const fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// Like [`Self::with_cluster_id`], for the ledger id, which also differs between clusters of the same name. A node
    /// of another ledger returns the retryable error `WRONG_LEDGER`.
    #[must_use]
    pub fn with_ledger_id(self, id: u128) -> Self {
        Self { metadata: self.metadata.with_ledger_id(id), ..self }
    }

    /// Returns a client whose `GetStatus`, `GetBackupStatus` and `ListBackups` are relayed to this member.
    pub(crate) fn about_node(&self, id: u64) -> Self {
        Self { metadata: self.metadata.clone().with_node_id(id), ..self.clone() }
    }

    /// Executes one command exactly once and returns its result. A rejection by the ledger is a result, not an error.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error, such as for a malformed command, or the deadline
    /// expires.
    pub async fn execute(&self, command: api::Command) -> Result<api::CommandResult, ClientError> {
        required(self.call(&api::ExecuteRequest { command: Some(command) }).await?.result)
    }

    /// Returns the result that a command on a transfer or a transaction would have now, without executing it.
    ///
    /// # Errors
    /// Same as [`Self::execute`].
    pub async fn preview(&self, command: api::Command) -> Result<api::CommandResult, ClientError> {
        required(self.call(&api::PreviewRequest { command: Some(command) }).await?.result)
    }

    /// Executes a batch of commands, each exactly once.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error or the deadline expires.
    pub async fn submit(&self, request: api::SubmitRequest) -> Result<api::SubmitResponse, ClientError> {
        self.call(&request).await
    }

    /// Returns the stored result of the command with this id, or `None` if the id is unused in `scope`. `account_id`
    /// selects the account in the trading scope and is 0 otherwise.
    ///
    /// # Errors
    /// Returns an error if the request fails or the deadline expires.
    pub async fn find_command_result(
        &self,
        scope: api::CommandScope,
        account_id: u64,
        id: CommandId,
    ) -> Result<Option<api::CommandResult>, ClientError> {
        let request =
            api::GetCommandResultRequest { scope: scope.into(), account_id, id: id_to_bytes(id), consistency: None };
        match self.get_command_result(request).await {
            Ok(response) => Ok(response.result),
            Err(ClientError::Refused(refusal)) if refusal.code == Code::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Returns the last day of the closed accounting periods as `YYYY-MM-DD`, or `None` if no period is closed.
    ///
    /// # Errors
    /// Returns an error if the request fails or the deadline expires.
    pub async fn closed_through_date(&self) -> Result<Option<String>, ClientError> {
        // Every trial balance states the date. The prefix keeps the report small.
        let request = api::GetTrialBalanceRequest { name_prefix: "0".to_owned(), ..Default::default() };
        Ok(Some(self.get_trial_balance(request).await?.closed_through_date).filter(|date| !date.is_empty()))
    }

    /// Returns the sequence number that the next event will have.
    pub(crate) async fn next_sequence(&self) -> Result<u64, ClientError> {
        let page = Some(api::Page { size: 1, ..api::Page::default() });
        let last = self.list_assets(api::ListAssetsRequest { page, consistency: None }).await?.position;
        Ok(last.map_or(0, |last| last.sequence) + 1)
    }

    /// Calls the unary RPC that accepts this request.
    ///
    /// # Errors
    /// Returns an error if a node returns a non-retryable error or the deadline expires.
    pub async fn call<R: ApiRequest + UnaryRequest>(&self, request: &R) -> Result<R::Response, ClientError> {
        let response = self.call_encoded(R::RPC, R::WRITES, request.to_bytes()).await?;
        R::Response::from_bytes(response).map_err(|status| ClientError::Protocol(status.message().to_owned()))
    }

    /// Makes a call, with retries. The future is boxed so that it is compiled once, instead of in every calling crate.
    fn call_encoded(&self, method: Rpc, writes: bool, message: Bytes) -> BoxFuture<'_, Result<Bytes, ClientError>> {
        if let Some(transport) = &self.transport {
            let response = transport.call(method, self.metadata.attach(Request::new(message)));
            return Box::pin(async { response.await.map_err(|status| ClientError::Refused(status.into())) });
        }
        let attempt = if method.is_long_running { self.options.deadline } else { self.options.attempt };
        let options = ClientOptions { attempt, ..self.options };
        Box::pin(async move {
            let message = &message;
            let send = move |channel, timeout| {
                let mut request = self.metadata.attach(Request::new(message.clone()));
                // The node then abandons work that the client no longer awaits.
                request.set_timeout(timeout);
                rpc::call(channel, method.path, request, MESSAGE_BYTES_MAX)
            };
            let check_and_send = move |channel, timeout| async move {
                if writes {
                    check_ledgers(&self.nodes, &self.metadata, self.options).await?;
                }
                send(channel, timeout).await
            };
            let response = if method.has_commands {
                retry_commands(&self.nodes, &options, check_and_send).await?
            } else {
                retry(&self.nodes, &options, check_and_send).await?
            };
            Ok(self.metadata.receive(response))
        })
    }

    /// Sends future requests to this endpoint first. Choosing the leader saves forwarding commands between nodes.
    pub fn follow(&self, endpoint: &str) {
        self.nodes.follow(endpoint);
    }
}

#[cfg(test)]
mod tests {
    use tonic::Status;

    use super::*;

    #[derive(Debug)]
    struct Leaderless;

    impl Transport for Leaderless {
        fn call(&self, _: Rpc, _: Request<Bytes>) -> BoxFuture<'_, Result<Bytes, Status>> {
            Box::pin(async { Err(Status::unavailable("no leader")) })
        }
    }

    #[tokio::test]
    async fn an_in_process_client_does_not_retry_and_refuses_streams() {
        let client = Client::in_process(Arc::new(Leaderless));
        let error = client.execute(api::Command::default()).await.expect_err("there is no leader");
        assert_eq!(Status::from(error).code(), Code::Unavailable);
        assert!(matches!(client.watch(1, None).next().await, Err(ClientError::BadEndpoint(_))));
    }
}
