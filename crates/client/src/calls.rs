//! Single calls: every request of the API, retried on other nodes until the deadline.

use std::sync::Arc;
use std::time::Duration;

use tonic::{Code, Request};

use crate::api;
use crate::api::access_service_client::AccessServiceClient;
use crate::api::backup_service_client::BackupServiceClient;
use crate::api::cluster_service_client::ClusterServiceClient;
use crate::api::command_service_client::CommandServiceClient;
use crate::api::market_data_service_client::MarketDataServiceClient;
use crate::api::production_service_client::ProductionServiceClient;
use crate::api::query_service_client::QueryServiceClient;
use crate::connect::{ClientOptions, MESSAGE_BYTES_MAX, Nodes, retry};
use crate::error::ClientError;
use crate::feed::{Feed, Subscription};
use crate::head::Head;
use crate::id::id_to_bytes;
use crate::session::{Session, SessionOptions};
use crate::watch::Watch;
use counterfoil_core::types::CommandId;
use counterfoil_net::{Dial, dial_tcp};

/// A client of one cluster. Cheap to clone; clones share their connections and what they know of
/// the leader.
#[derive(Debug, Clone)]
pub struct Client {
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) options: ClientOptions,
    pub(crate) head: Head,
}

/// A request that tells the node how long it may take, so that it does not work for nobody.
fn within<T>(message: T, patience: Duration) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(patience);
    request
}

/// Calls for which one node may take the whole of the deadline: a calculation can take seconds.
const LONG_CALLS: &[&str] = &["get_requirements"];

macro_rules! calls {
    ($service:ident; $($(#[$doc:meta])* $name:ident($request:ident) -> $response:ident;)*) => {
        impl Client {$(
            $(#[$doc])*
            ///
            /// # Errors
            /// When a node refuses it, or the deadline passes.
            pub async fn $name(&self, request: api::$request) -> Result<api::$response, ClientError> {
                let options = self.options_of(stringify!($name));
                retry(&self.nodes, &options, |channel, patience| {
                    let (request, head) = (within(request.clone(), patience), self.head.clone());
                    async move {
                        let mut node = $service::new(channel)
                            .max_decoding_message_size(MESSAGE_BYTES_MAX)
                            .max_encoding_message_size(MESSAGE_BYTES_MAX);
                        node.$name(head.ask(request)).await.map(|response| head.answered(response))
                    }
                })
                .await
            }
        )*}
    };
}

counterfoil_proto::query_calls!(calls QueryServiceClient);
counterfoil_proto::production_calls!(calls ProductionServiceClient);
counterfoil_proto::marketdata_calls!(calls MarketDataServiceClient);
counterfoil_proto::cluster_calls!(calls ClusterServiceClient);
counterfoil_proto::backup_calls!(calls BackupServiceClient);
counterfoil_proto::access_calls!(calls AccessServiceClient);

calls! {
    CommandServiceClient;
    /// Carries out a batch of commands, each exactly once.
    submit(SubmitRequest) -> SubmitResponse;
}

impl Client {
    /// A client of the cluster that has nodes at these endpoints; one is enough to find the others.
    /// Connects when it is first used.
    ///
    /// # Errors
    /// When one is not an endpoint.
    pub fn new<S: AsRef<str>>(endpoints: &[S], options: ClientOptions) -> Result<Self, ClientError> {
        Self::over(dial_tcp(), endpoints, options)
    }

    /// A client whose connections are made by `dial`.
    ///
    /// # Errors
    /// When one is not an endpoint.
    pub fn over<S: AsRef<str>>(dial: Dial, endpoints: &[S], options: ClientOptions) -> Result<Self, ClientError> {
        Ok(Self { nodes: Arc::new(Nodes::new(endpoints, dial)?), options, head: Head::default() })
    }

    /// The same client, which shows a token. It is taken over TLS alone.
    ///
    /// # Errors
    /// When it has letters that no token has.
    pub fn with_token(self, token: &str) -> Result<Self, ClientError> {
        let head = self.head.with_token(token).ok_or(ClientError::BadToken)?;
        Ok(Self { head, ..self })
    }

    /// Carries out one command, exactly once, and returns what became of it; a rejection is a result.
    ///
    /// # Errors
    /// When a node refuses it as malformed, or the deadline passes.
    pub async fn execute(&self, command: api::Command) -> Result<api::CommandResult, ClientError> {
        let answer = retry(&self.nodes, &self.options, |channel, patience| {
            let request = within(api::ExecuteRequest { command: Some(command.clone()) }, patience);
            let head = self.head.clone();
            async move {
                let answer = CommandServiceClient::new(channel).execute(head.ask(request)).await;
                answer.map(|response| head.answered(response))
            }
        });
        let result = answer.await?.result;
        result.ok_or_else(|| ClientError::Protocol("an answer without a result".to_owned()))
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

    /// Returns the events of the record that contains `sequence`. Waits if that event has not happened yet.
    ///
    /// # Errors
    /// Returns the same errors as [`Watch::next`].
    pub async fn record_events(&self, sequence: u64) -> Result<Vec<api::Event>, ClientError> {
        let mut watch = self.watch(sequence, None);
        loop {
            if let Some(record) = watch.next().await?.records.into_iter().next() {
                return Ok(record.events);
            }
        }
    }

    fn options_of(&self, call: &str) -> ClientOptions {
        let attempt = if LONG_CALLS.contains(&call) { self.options.deadline } else { self.options.attempt };
        ClientOptions { attempt, ..self.options }
    }

    /// Asks the node at this endpoint first, from now on. One that leads need not hand commands on to another.
    pub fn follow(&self, endpoint: &str) {
        self.nodes.follow(endpoint);
    }

    /// Opens a pipelined session.
    #[must_use]
    pub fn session(&self, options: SessionOptions) -> Session {
        Session::open(Arc::clone(&self.nodes), self.head.clone(), options)
    }

    /// Every record from a sequence on, in order, over failures of nodes.
    #[must_use]
    pub fn watch(&self, from_sequence: u64, filter: Option<api::EventFilter>) -> Watch {
        Watch::new(self.clone(), from_sequence, filter)
    }

    /// A stream of market data, over failures of nodes.
    #[must_use]
    pub fn feed<S: Subscription>(&self, request: S) -> Feed<S> {
        Feed::new(self.clone(), request)
    }
}
