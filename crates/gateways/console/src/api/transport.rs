//! Carries the client's requests to the node's own gRPC services, with the user's credentials.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::Transport;
use counterfoil_http::Api;
use counterfoil_proto::PassThroughCodec;
use counterfoil_proto::rpc::Rpc;
use counterfoil_proto::v1 as pb;
use futures::future::BoxFuture;
use pb::event_service_client::EventServiceClient;
use tokio::runtime::Handle;
use tonic::client::Grpc;
use tonic::codegen::http::header::AUTHORIZATION;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::codegen::http::{Extensions, HeaderMap};
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, Request, Response, Status, Streaming};

/// The timeout for an API call. Users do not wait longer than this for a page.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The timeout for a long-running method, such as a report, and for each call of an import.
const LONG_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum size of a response, in bytes. Pages request only what they display.
const RESPONSE_BYTES_MAX: usize = 32 << 20;

/// The RPC's path and the encoded request.
pub type RequestKey = (&'static str, Bytes);

/// The node's services as one user calls them.
#[derive(Debug, Clone)]
pub struct UserTransport {
    api: Api,
    /// The request extensions that describe the user's connection, including its certificate.
    extensions: Extensions,
    /// The `authorization` header value: the user's session, or else the request's own header.
    token: Option<MetadataValue<Ascii>>,
    /// The denied requests. A page does not repeat them, because each denial adds an entry to the audit trail.
    denials: Arc<Mutex<HashMap<RequestKey, Status>>>,
}

impl UserTransport {
    /// Acts as the peer of the connection that `extensions` describes, with any `Authorization` in `headers`.
    pub fn new(api: Api, extensions: Extensions, headers: &HeaderMap) -> Self {
        let authorization = headers.get(AUTHORIZATION).map(|value| (AUTHORIZATION, value.clone()));
        let token = MetadataMap::from_headers(authorization.into_iter().collect()).remove(AUTHORIZATION.as_str());
        Self { api, extensions, token, denials: Arc::default() }
    }

    /// Sets the bearer token, which is sent unchanged.
    pub fn with_token(self, token: &str) -> Self {
        Self { token: format!("Bearer {token}").parse().ok(), denials: Arc::default(), ..self }
    }

    fn with_credentials<T>(&self, mut request: Request<T>) -> Request<T> {
        *request.extensions_mut() = self.extensions.clone();
        if let Some(token) = &self.token {
            request.metadata_mut().insert("authorization", token.clone());
        }
        request
    }

    async fn send(&self, method: Rpc, mut request: Request<Bytes>, timeout: Duration) -> Result<Bytes, Status> {
        let key = (method.path, request.get_ref().clone());
        if let Some(denial) = self.denials().get(&key) {
            return Err(denial.clone());
        }
        request.set_timeout(timeout);
        let mut api = Grpc::new(self.api.clone()).max_decoding_message_size(RESPONSE_BYTES_MAX);
        let Ok(()) = api.ready().await;
        let path = PathAndQuery::from_static(method.path);
        let response = api.unary(self.with_credentials(request), path, PassThroughCodec).await;
        if let Err(status) = &response
            && status.code() == Code::PermissionDenied
        {
            self.denials().insert(key, status.clone());
        }
        response.map(Response::into_inner)
    }

    fn denials(&self) -> MutexGuard<'_, HashMap<RequestKey, Status>> {
        self.denials.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Streams journal records, starting at the requested event, until the stream is dropped.
    ///
    /// # Errors
    /// Returns the API's error if the stream cannot be opened.
    pub async fn watch(&self, request: pb::WatchRequest) -> Result<Streaming<pb::WatchResponse>, Status> {
        let mut service = EventServiceClient::new(self.api.clone()).max_decoding_message_size(RESPONSE_BYTES_MAX);
        service.watch(self.with_credentials(Request::new(request))).await.map(Response::into_inner)
    }
}

impl Transport for UserTransport {
    fn call(&self, method: Rpc, request: Request<Bytes>) -> BoxFuture<'_, Result<Bytes, Status>> {
        Box::pin(self.send(method, request, if method.is_long_running { LONG_TIMEOUT } else { TIMEOUT }))
    }
}

/// The transport of an import's blocking thread. Each call runs on the runtime, so that it fails cleanly if the node
/// shuts down.
#[derive(Debug)]
pub struct ImportTransport {
    pub user: UserTransport,
    pub runtime: Handle,
}

impl Transport for ImportTransport {
    fn call(&self, method: Rpc, request: Request<Bytes>) -> BoxFuture<'_, Result<Bytes, Status>> {
        let user = self.user.clone();
        let task = self.runtime.spawn(async move { user.send(method, request, LONG_TIMEOUT).await });
        Box::pin(async { task.await.unwrap_or_else(|_| Err(Status::unavailable("the node is stopping"))) })
    }
}
