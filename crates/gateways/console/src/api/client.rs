//! The client library as pages use it: with local reads, and with data that a page can do without.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::display::Source;
use counterfoil_client::{ApiRequest, Client, ClientError, UnaryRequest};
use counterfoil_proto::rpc::Payload as _;
use counterfoil_proto::{schema, v1 as pb};
use prost::Message as _;
use prost_reflect::{DynamicMessage, Value};
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout};
use tonic::{Code, Status};

use super::transport::{ImportTransport, RequestKey, UserTransport};

/// How long [`ApiClient::call_cached`] caches a response.
const CACHE_TTL: Duration = Duration::from_secs(15);
/// The timeout for a call made by [`ApiClient::call_cached`].
const CACHED_CALL_TIMEOUT: Duration = Duration::from_secs(2);

/// A cached response and the time it was stored. The response is `None` if the call failed or timed out.
type CacheEntry = (Instant, Option<Bytes>);

/// The asset cache, keyed by asset id.
#[derive(Debug, Default)]
pub struct AssetCache(pub(super) Mutex<HashMap<u32, pb::Asset>>);

/// An API client that acts as one user. Cheap to clone.
#[derive(Debug, Clone)]
pub struct ApiClient {
    /// Makes every unary call.
    pub node: Client,
    pub transport: UserTransport,
    /// The sequence of the user's last write, which reads must include; 0 for none.
    after: u64,
    /// The response cache of [`ApiClient::call_cached`].
    cache: Arc<Mutex<HashMap<RequestKey, CacheEntry>>>,
    /// The asset cache, shared by all users.
    pub names: Arc<AssetCache>,
}

impl ApiClient {
    /// Creates a client whose reads include the event with sequence `after`.
    pub fn new(transport: UserTransport, after: u64, names: Arc<AssetCache>) -> Self {
        Self { node: Client::in_process(Arc::new(transport.clone())), transport, after, cache: Arc::default(), names }
    }

    /// Returns a client that authenticates with a bearer token.
    pub fn with_token(self, token: &str) -> Self {
        Self::new(self.transport.with_token(token), self.after, self.names)
    }

    /// Returns a client that calls through an [`ImportTransport`].
    pub fn for_import(self, runtime: Handle) -> Self {
        let transport = ImportTransport { user: self.transport.clone(), runtime };
        Self { node: Client::in_process(Arc::new(transport)), ..self }
    }

    /// Sends a request and returns the response.
    ///
    /// # Errors
    /// Returns the API's error if the call fails.
    pub async fn call<R: ApiRequest + UnaryRequest>(&self, request: R) -> Result<R::Response, Status> {
        Ok(self.node.call(&request).await?)
    }

    /// Like [`ApiClient::call`], for [`optional`] data.
    ///
    /// # Errors
    /// Returns the API's error if the call fails for any other reason.
    pub async fn call_optional<R: ApiRequest + UnaryRequest>(&self, request: R) -> Result<Option<R::Response>, Status> {
        optional(self.node.call(&request).await)
    }

    /// Sends a request that depends on other nodes or on the backup target, and caches the outcome for this page.
    /// Returns `None` on an error or after a short timeout: a page that reports a failure must not wait for the failed
    /// component.
    pub async fn call_cached<R: ApiRequest + UnaryRequest>(&self, request: R) -> Option<R::Response> {
        let key = (R::PATH, request.to_bytes());
        let entry = self.cache().get(&key).cloned();
        if let Some((_, response)) = entry.filter(|(at, _)| at.elapsed() < CACHE_TTL) {
            return R::Response::from_bytes(response?).ok();
        }
        let response = timeout(CACHED_CALL_TIMEOUT, self.call(request)).await.ok().and_then(Result::ok);
        self.cache().insert(key, (Instant::now(), response.as_ref().map(R::Response::to_bytes)));
        response
    }

    fn cache(&self) -> MutexGuard<'_, HashMap<RequestKey, CacheEntry>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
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

    /// Sets the pages' read consistency in a request of the RPC at `path`. Returns `None` if the RPC has none.
    fn with_read_consistency(&self, path: &str, request: Bytes) -> Option<Bytes> {
        let (service, name) = path.trim_start_matches('/').split_once('/')?;
        let method = schema::pool().get_service_by_name(service)?.methods().find(|method| method.name() == name)?;
        let mut request = DynamicMessage::decode(method.input(), request).ok()?;
        let consistency = Value::Message(schema::reflect(&self.read_consistency()?));
        request.try_set_field_by_name("consistency", consistency).ok()?;
        Some(request.encode_to_vec().into())
    }
}

impl Source for ApiClient {
    async fn read<R: ApiRequest + UnaryRequest>(&self, mut request: R) -> Option<R::Response> {
        if let Some(local) = self.with_read_consistency(R::PATH, request.to_bytes()) {
            request = R::from_bytes(local).ok()?;
        }
        self.call(request).await.ok()
    }
}

/// Returns `None` if the data is not found, not permitted or not configured.
///
/// # Errors
/// Passes on any other error.
pub fn optional<T>(response: Result<T, ClientError>) -> Result<Option<T>, Status> {
    match response.map_err(Status::from) {
        Err(status) if means_no_data(status.code()) => Ok(None),
        response => response.map(Some),
    }
}

/// Returns whether an error code means that there is nothing to display.
fn means_no_data(code: Code) -> bool {
    matches!(code, Code::NotFound | Code::PermissionDenied | Code::FailedPrecondition)
}
