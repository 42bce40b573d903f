//! API calls on behalf of the console's user. They use the same methods and access control as any other client.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_http::Api;
use counterfoil_proto::rpc::Payload as _;
pub use counterfoil_proto::rpc::UnaryRequest;
use counterfoil_proto::{PassThroughCodec, v1 as pb};
use futures::future::BoxFuture;
use pb::event_service_client::EventServiceClient;
use tokio::time::{Instant, timeout};
use tonic::client::Grpc;
use tonic::codegen::http::Extensions;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, Request, Status, Streaming};

/// The timeout for an API call. Users do not wait longer than this for a page.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The timeout for a call that calculates a report.
const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

/// How long [`ApiClient::call_cached`] caches a response.
const CACHE_TTL: Duration = Duration::from_secs(15);
/// The timeout for a call made by [`ApiClient::call_cached`].
const CACHED_CALL_TIMEOUT: Duration = Duration::from_secs(2);

/// The maximum size of a response, in bytes. Pages request only what they display.
const RESPONSE_BYTES_MAX: usize = 32 << 20;

/// An API client that acts as one user. Cheap to clone.
#[derive(Debug, Clone)]
pub struct ApiClient {
    api: Api,
    /// The request extensions that describe the connection to the services.
    extensions: Extensions,
    /// The `authorization` header value, if the user signed in with a token.
    token: Option<MetadataValue<Ascii>>,
    /// The sequence of the user's last write, which reads must include; 0 for none.
    after: u64,
    /// The timeout for each call.
    timeout: Duration,
    /// The requests for which this user was already denied permission.
    denied: Arc<Mutex<HashSet<CacheKey>>>,
    /// The response cache of [`ApiClient::call_cached`].
    cache: Arc<Mutex<HashMap<CacheKey, CacheEntry>>>,
    /// The asset cache, shared by all users.
    pub names: Arc<AssetCache>,
}

/// A cache key: the RPC's path and the encoded request.
type CacheKey = (&'static str, Bytes);

/// A cached response and the time it was stored. The response is `None` if the call failed or timed out.
type CacheEntry = (Instant, Option<Bytes>);

impl ApiClient {
    /// Creates a client that acts as the peer of the connection that `extensions` describes.
    pub fn new(api: Api, extensions: Extensions, names: Arc<AssetCache>) -> Self {
        let (denied, cache) = (Arc::default(), Arc::default());
        Self { api, extensions, token: None, after: 0, timeout: TIMEOUT, denied, cache, names }
    }

    /// Sets the bearer token, which is sent unchanged.
    pub fn with_token(self, token: &str) -> Self {
        Self { token: format!("Bearer {token}").parse().ok(), ..self }
    }

    /// Requires reads to include the event with sequence `after`.
    pub fn after(self, after: u64) -> Self {
        Self { after, ..self }
    }

    /// Allows each call the time that a report of a large ledger needs.
    pub fn for_reports(self) -> Self {
        Self { timeout: REPORT_TIMEOUT, ..self }
    }

    fn request<T>(&self, message: T) -> Request<T> {
        let mut metadata = MetadataMap::new();
        if let Some(token) = &self.token {
            metadata.insert("authorization", token.clone());
        }
        let mut request = Request::from_parts(metadata, self.extensions.clone(), message);
        request.set_timeout(self.timeout);
        request
    }

    /// Sends a request and returns the response.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn of<T: UnaryRequest>(&self, message: T) -> Result<T::Response, Status> {
        T::Response::from_bytes(self.send(T::PATH, message.to_bytes()).await?)
    }

    fn send(&self, path: &'static str, message: Bytes) -> BoxFuture<'_, Result<Bytes, Status>> {
        Box::pin(async move {
            let mut api = Grpc::new(self.api.clone()).max_decoding_message_size(RESPONSE_BYTES_MAX);
            let Ok(()) = api.ready().await;
            let response = api.unary(self.request(message), PathAndQuery::from_static(path), PassThroughCodec).await?;
            Ok(response.into_inner())
        })
    }

    /// Like [`ApiClient::of`], but returns `None` if the data is not found, not permitted or not provided by this node.
    /// A denied request is not repeated for the same page, because each denial adds an entry to the audit trail.
    ///
    /// # Errors
    /// Returns the API's error if the call fails for any other reason.
    pub async fn call_optional<T: UnaryRequest>(&self, message: T) -> Result<Option<T::Response>, Status> {
        self.send_optional(T::PATH, message.to_bytes()).await?.map(T::Response::from_bytes).transpose()
    }

    async fn send_optional(&self, path: &'static str, message: Bytes) -> Result<Option<Bytes>, Status> {
        let key = (path, message.clone());
        if self.denied().contains(&key) {
            return Ok(None);
        }
        match self.send(path, message).await {
            Ok(response) => Ok(Some(response)),
            Err(status) if means_no_data(status.code()) => {
                if status.code() == Code::PermissionDenied {
                    self.denied().insert(key);
                }
                Ok(None)
            }
            Err(status) => Err(status),
        }
    }

    /// Sends a request that depends on other nodes or on the backup target, and caches the outcome for this page.
    /// Returns `None` on an error or after a short timeout: a page that reports a failure must not wait for the failed
    /// component.
    pub async fn call_cached<T: UnaryRequest>(&self, message: T) -> Option<T::Response> {
        T::Response::from_bytes(self.send_cached(T::PATH, message.to_bytes()).await?).ok()
    }

    async fn send_cached(&self, path: &'static str, message: Bytes) -> Option<Bytes> {
        let key = (path, message.clone());
        let entry = self.cache().get(&key).cloned();
        if let Some((_, response)) = entry.filter(|(at, _)| at.elapsed() < CACHE_TTL) {
            return response;
        }
        let response =
            timeout(CACHED_CALL_TIMEOUT, self.send_optional(path, message)).await.ok().and_then(Result::ok).flatten();
        self.cache().insert(key, (Instant::now(), response.clone()));
        response
    }

    fn cache(&self) -> MutexGuard<'_, HashMap<CacheKey, CacheEntry>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn denied(&self) -> MutexGuard<'_, HashSet<CacheKey>> {
        self.denied.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Streams journal records, starting at the requested event.
    ///
    /// # Errors
    /// Returns the API's error if the stream cannot be opened.
    pub async fn watch(&self, request: pb::WatchRequest) -> Result<Streaming<pb::WatchResponse>, Status> {
        let mut service = EventServiceClient::new(self.api.clone()).max_decoding_message_size(RESPONSE_BYTES_MAX);
        let mut request = self.request(request);
        // A stream has no deadline: the caller ends it by dropping it.
        request.metadata_mut().remove("grpc-timeout");
        service.watch(request).await.map(tonic::Response::into_inner)
    }

    /// Returns the read consistency for pages: this node's local state, including the user's last write. Pages
    /// therefore work without a leader and put no load on the leader.
    pub fn read_consistency(&self) -> Option<pb::Consistency> {
        let level = match self.after {
            0 => pb::consistency::Level::Stale(true),
            after => pb::consistency::Level::AtLeastSequence(after),
        };
        Some(pb::Consistency { level: Some(level) })
    }
}

/// Returns whether an error code means that there is nothing to display.
fn means_no_data(code: Code) -> bool {
    matches!(code, Code::NotFound | Code::PermissionDenied | Code::FailedPrecondition | Code::Unimplemented)
}

/// The asset cache, keyed by asset id.
#[derive(Debug, Default)]
pub struct AssetCache(pub(super) Mutex<HashMap<u32, pb::Asset>>);
