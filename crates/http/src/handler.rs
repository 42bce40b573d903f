//! Request handling: checks the host name, routes the request to an RPC and converts the response.

use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::StreamExt as _;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::HOST;
use hyper::{Method as Verb, Request, Response, StatusCode};
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::client::Grpc;
use tonic::codegen::http::Extensions;
use tower::ServiceExt as _;

use crate::error::HttpError;
use crate::method::{self, Method, PassThroughCodec, ROOT};
use crate::response::{self, Body};
use crate::text::Budget;
use crate::{Api, Config, Names, Pages, openapi, request};

/// The time allowed for reading a response of any size. A slower client loses its connection.
pub const RESPONSE_READ_TIMEOUT: Duration = Duration::from_secs(300);

/// The maximum size of a message from the services. It is unlimited here: the services and the JSON conversion have
/// their own limits.
const ENCODED_BYTES_MAX: usize = usize::MAX;

/// Handles HTTP requests.
pub struct Handler {
    api: Grpc<Api>,
    request_bytes_max: usize,
    names: Option<Box<Names>>,
    pages: Option<Pages>,
    budget: Budget,
}

impl Handler {
    pub fn new(config: Config) -> Self {
        let Config { api, request_bytes_max, names, pages } = config;
        let api = Grpc::new(api).max_decoding_message_size(ENCODED_BYTES_MAX);
        Self { api, request_bytes_max, names, pages, budget: Budget::default() }
    }

    /// Handles a request. `connection_info` holds the connection's information for the services, and `disconnect` closes the
    /// connection.
    pub async fn answer(
        &self,
        request: Request<Incoming>,
        connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Response<Body> {
        self.try_respond(request, connection_info, disconnect)
            .await
            .unwrap_or_else(|refusal| response::refused(&refusal))
    }

    async fn try_respond(
        &self,
        request: Request<Incoming>,
        connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Result<Response<Body>, HttpError> {
        self.check_name(&request)?;
        let path = request.uri().path();
        // A request with a JSON body is meant for the API, even if its path is wrong.
        let is_page = !path.starts_with(ROOT) && !request::has_json_body(request.headers());
        if let Some(pages) = self.pages.as_ref().filter(|_| is_page) {
            return Ok(page(pages.clone(), request, connection_info, disconnect).await);
        }
        let rpc_path = path.strip_prefix(ROOT).unwrap_or_default();
        if rpc_path == openapi::PATH {
            let is_get = *request.method() == Verb::GET;
            return if is_get {
                Ok(response::json(StatusCode::OK, openapi::document()))
            } else {
                Err(HttpError::method("GET"))
            };
        }
        let method = method::find(rpc_path).ok_or_else(|| HttpError::no_path(path))?;
        if method.descriptor.is_client_streaming() {
            return Err(HttpError::needs_grpc());
        }
        self.call(method, request, connection_info, disconnect).await
    }

    async fn call(
        &self,
        method: &'static Method,
        request: Request<Incoming>,
        connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Result<Response<Body>, HttpError> {
        let metadata = request::metadata(request.headers());
        let (budget, bytes_max) = (self.budget.clone(), self.request_bytes_max);
        let refused = Arc::new(OnceLock::new());
        let why = refused.clone();
        // The services poll for the message only after admitting the caller, so the body of a refused request is never
        // read.
        let message = async move {
            let message = request::message(method, request, &budget, bytes_max).await;
            message.map_err(|refusal| why.set(refusal)).ok()
        };
        let message = futures::stream::once(message).filter_map(std::future::ready);
        let grpc_request = tonic::Request::from_parts(metadata, connection_info, message);
        let (path, output) = (method.grpc.clone(), method.descriptor.output());
        // If the message was invalid, the services only report that it is missing. Return the original error instead.
        let explain = |status| refused.get().cloned().unwrap_or_else(|| HttpError::from(status));
        // The services are always ready: they refuse excess load instead of applying backpressure.
        let mut api = self.api.clone();
        if method.descriptor.is_server_streaming() {
            let answers = api.streaming(grpc_request, path, PassThroughCodec).await.map_err(explain)?.into_inner();
            return Ok(response::events(output, answers, self.budget.clone()));
        }
        let answer = api.client_streaming(grpc_request, path, PassThroughCodec).await.map_err(explain)?;
        response::message(output, answer.into_inner(), &self.budget, start_read_timeout(disconnect)).await
    }

    /// Checks that the request's host is one of this node's names, to prevent DNS rebinding.
    fn check_name(&self, request: &Request<Incoming>) -> Result<(), HttpError> {
        let Some(names) = &self.names else { return Ok(()) };
        let named = request.headers().get(HOST).and_then(|host| host.to_str().ok());
        // HTTP/2 carries the host in the URI. A request without a host does not come from a browser.
        let Some(host) = request.uri().authority().map(|authority| authority.as_str()).or(named) else { return Ok(()) };
        if is_own(host, names) { Ok(()) } else { Err(HttpError::other_host(host)) }
    }
}

/// Serves a path outside the API.
async fn page(
    pages: Pages,
    mut request: Request<Incoming>,
    connection_info: Extensions,
    disconnect: CancellationToken,
) -> Response<Body> {
    request.extensions_mut().extend(connection_info);
    let written = start_read_timeout(disconnect);
    let answer = match pages.oneshot(request).await {
        Ok(answer) => answer,
        Err(never) => match never {},
    };
    // The guard is dropped with the body, after the last frame.
    answer.map(|body| {
        body.map_frame(move |frame| {
            let _ = &written;
            frame
        })
        .boxed_unsync()
    })
}

/// Returns whether a host, with or without a port, is an IP address, `localhost` or one of `names`.
fn is_own(host: &str, names: impl Fn() -> Vec<String>) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|digit| digit.is_ascii_digit()) && !name.ends_with(':') => name,
        _ => host,
    };
    let name = name.trim_matches(['[', ']']);
    let is_local = name.eq_ignore_ascii_case("localhost") || name.parse::<IpAddr>().is_ok();
    is_local || names().iter().any(|own| own.eq_ignore_ascii_case(name))
}

/// Closes the connection unless the returned guard is dropped within [`RESPONSE_READ_TIMEOUT`].
fn start_read_timeout(disconnect: CancellationToken) -> DropGuard {
    let read = CancellationToken::new();
    let guard = read.clone().drop_guard();
    tokio::spawn(async move {
        if timeout(RESPONSE_READ_TIMEOUT, read.cancelled()).await.is_err() {
            disconnect.cancel();
        }
    });
    guard
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn foreign_host_names_are_refused() {
        let names = || vec!["node1".to_owned()];
        for own in ["127.0.0.1:7700", "10.0.0.1", "[::1]:7700", "[::1]", "localhost:7700", "LocalHost", "Node1:7700"] {
            assert!(is_own(own, names), "{own}");
        }
        for other in ["example.com", "example.com:7700", "node1.example.com", "127.0.0.1.example.com:7700", "", ":7700"]
        {
            assert!(!is_own(other, names), "{other}");
        }
    }
}
