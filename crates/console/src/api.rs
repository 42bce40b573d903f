//! API calls on behalf of the console's user. They use the same methods and access control as any other client.

use std::any::{Any, type_name};
use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use counterfoil_http::Api;
use counterfoil_proto::v1 as pb;
use pb::access_service_client::AccessServiceClient;
use pb::backup_service_client::BackupServiceClient;
use pb::cluster_service_client::ClusterServiceClient;
use pb::command_service_client::CommandServiceClient;
use pb::event_service_client::EventServiceClient;
use pb::market_data_service_client::MarketDataServiceClient;
use pb::production_service_client::ProductionServiceClient;
use pb::query_service_client::QueryServiceClient;
use tokio::time::{Instant, timeout};
use tonic::codegen::http::Extensions;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, Request, Status, Streaming};

use crate::names::Names;

/// The timeout for an API call. Users do not wait longer than this for a page.
const TIMEOUT: Duration = Duration::from_secs(10);

/// How long [`Ask::seldom`] caches a response.
const SELDOM: Duration = Duration::from_secs(15);
/// The timeout for a call made by [`Ask::seldom`].
const SELDOM_PATIENCE: Duration = Duration::from_secs(2);

/// The maximum size of a response, in bytes. Pages request only what they display.
const ANSWER_BYTES_MAX: usize = 32 << 20;

/// An API client that acts as one user. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Ask {
    api: Api,
    /// The request extensions that describe the connection to the services.
    about: Extensions,
    /// The `authorization` header value, if the user signed in with a token.
    token: Option<MetadataValue<Ascii>>,
    /// The sequence of the user's last write, which reads must include; 0 for none.
    after: u64,
    /// The requests for which this user was already denied permission.
    refused: Arc<Mutex<HashSet<Question>>>,
    /// The response cache of [`Ask::seldom`].
    answers: Arc<Mutex<HashMap<Question, Known>>>,
    /// The asset cache, shared by all users.
    pub names: Arc<Names>,
}

/// A cache key: the request's type name and its encoded bytes.
type Question = (&'static str, Vec<u8>);

/// A cached response and the time it was stored. The response is `None` if the call failed or timed out.
type Known = (Instant, Option<Arc<dyn Any + Send + Sync>>);

/// A request of a unary API method.
pub trait Asked: prost::Message + Sized {
    /// The response type.
    type Answer: Clone + Send + Sync + 'static;

    /// Sends the request.
    fn send(api: Api, request: Request<Self>) -> impl Future<Output = Result<Self::Answer, Status>> + Send;
}

macro_rules! asked {
    ($service:ident; $($(#[$doc:meta])* $name:ident($request:ident) -> $response:ident;)*) => {$(
        impl Asked for pb::$request {
            type Answer = pb::$response;

            async fn send(api: Api, request: Request<Self>) -> Result<Self::Answer, Status> {
                let mut service = $service::new(api).max_decoding_message_size(ANSWER_BYTES_MAX);
                service.$name(request).await.map(tonic::Response::into_inner)
            }
        }
    )*};
}

counterfoil_proto::command_calls!(asked CommandServiceClient);
counterfoil_proto::query_calls!(asked QueryServiceClient);
counterfoil_proto::production_calls!(asked ProductionServiceClient);
counterfoil_proto::marketdata_calls!(asked MarketDataServiceClient);
counterfoil_proto::cluster_calls!(asked ClusterServiceClient);
counterfoil_proto::backup_calls!(asked BackupServiceClient);
counterfoil_proto::access_calls!(asked AccessServiceClient);

impl Ask {
    /// Creates a client that acts as the peer of the connection that `about` describes.
    pub fn new(api: Api, about: Extensions, names: Arc<Names>) -> Self {
        Self { api, about, token: None, after: 0, refused: Arc::default(), answers: Arc::default(), names }
    }

    /// Sets the bearer token, which is sent unchanged.
    pub fn with_token(self, token: &str) -> Self {
        Self { token: format!("Bearer {token}").parse().ok(), ..self }
    }

    /// Requires reads to include the event with sequence `after`.
    pub fn after(self, after: u64) -> Self {
        Self { after, ..self }
    }

    fn request<T>(&self, message: T) -> Request<T> {
        let mut metadata = MetadataMap::new();
        if let Some(token) = &self.token {
            metadata.insert("authorization", token.clone());
        }
        let mut request = Request::from_parts(metadata, self.about.clone(), message);
        request.set_timeout(TIMEOUT);
        request
    }

    /// Sends a request and returns the response.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn of<T: Asked>(&self, message: T) -> Result<T::Answer, Status> {
        T::send(self.api.clone(), self.request(message)).await
    }

    /// Like [`Ask::of`], but returns `None` if the data is not found, not permitted or not provided by this node. A
    /// denied request is not repeated for the same page, because each denial adds an entry to the audit trail.
    ///
    /// # Errors
    /// Returns the API's error if the call fails for any other reason.
    pub async fn if_there<T: Asked>(&self, message: T) -> Result<Option<T::Answer>, Status> {
        let question = (type_name::<T>(), message.encode_to_vec());
        if self.refused().contains(&question) {
            return Ok(None);
        }
        match self.of(message).await {
            Ok(answer) => Ok(Some(answer)),
            Err(status) if is_nothing(status.code()) => {
                if status.code() == Code::PermissionDenied {
                    self.refused().insert(question);
                }
                Ok(None)
            }
            Err(status) => Err(status),
        }
    }

    /// Sends a request that depends on other nodes or on the backup target, and caches the outcome for this page.
    /// Returns `None` on an error or after a short timeout: a page that reports a failure must not wait for the failed
    /// component.
    pub async fn seldom<T: Asked>(&self, message: T) -> Option<T::Answer> {
        let question = (type_name::<T>(), message.encode_to_vec());
        let known = self.answers().get(&question).cloned();
        if let Some((_, answer)) = known.filter(|(at, _)| at.elapsed() < SELDOM) {
            return answer?.downcast_ref::<T::Answer>().cloned();
        }
        let answer = timeout(SELDOM_PATIENCE, self.if_there(message)).await.ok().and_then(Result::ok).flatten();
        let kept = answer.clone().map(|answer| Arc::new(answer) as Arc<dyn Any + Send + Sync>);
        self.answers().insert(question, (Instant::now(), kept));
        answer
    }

    fn answers(&self) -> MutexGuard<'_, HashMap<Question, Known>> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn refused(&self) -> MutexGuard<'_, HashSet<Question>> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Streams journal records, starting at the requested event.
    ///
    /// # Errors
    /// Returns the API's error if the stream cannot be opened.
    pub async fn watch(&self, request: pb::WatchRequest) -> Result<Streaming<pb::WatchResponse>, Status> {
        let mut service = EventServiceClient::new(self.api.clone()).max_decoding_message_size(ANSWER_BYTES_MAX);
        let mut request = self.request(request);
        // A stream has no deadline: the caller ends it by dropping it.
        request.metadata_mut().remove("grpc-timeout");
        service.watch(request).await.map(tonic::Response::into_inner)
    }

    /// Returns the read consistency for pages: this node's local state, including the user's last write. Pages
    /// therefore work without a leader and put no load on the leader.
    pub fn fresh(&self) -> Option<pb::Consistency> {
        let level = match self.after {
            0 => pb::consistency::Level::Stale(true),
            after => pb::consistency::Level::AtLeastSequence(after),
        };
        Some(pb::Consistency { level: Some(level) })
    }
}

/// Returns whether an error code means that there is nothing to display.
fn is_nothing(code: Code) -> bool {
    matches!(code, Code::NotFound | Code::PermissionDenied | Code::FailedPrecondition | Code::Unimplemented)
}
