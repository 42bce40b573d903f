//! Request handling: checks the host name and the origin, routes the request to an RPC and converts the response.

use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HOST, HeaderMap};
use hyper::{Method as Verb, Request, Response, StatusCode};
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::Status;
use tonic::client::Grpc;
use tonic::codegen::http::Extensions;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataMap;
use tower::ServiceExt as _;

use crate::accounts::AccountResolver;
use crate::cors::{self, Cors, CrossOrigin};
use crate::error::HttpError;
use crate::event_id::{EventId, IdStyle, TIMELINE_METADATA};
use crate::method::{self, Method, ROOT};
use crate::request::{self, RequestReader};
use crate::response::{self, Body};
use crate::text::Budget;
use crate::ticket::{self, IssueTicket};
use crate::{Api, ApiClient, Config, Names, Pages, Upgrade, openapi};
use counterfoil_proto::PassThroughCodec;

/// The time allowed for reading a response of any size, except an API stream. A slower client loses its connection.
pub const RESPONSE_READ_TIMEOUT: Duration = Duration::from_secs(300);

/// The maximum size of a message from the services. It is unlimited here: the services and the JSON conversion have
/// their own limits.
const ENCODED_BYTES_MAX: usize = usize::MAX;

/// The RPC that verifies a token before a ticket is issued for it. Its request is empty.
const GET_CALLER: &str = "/counterfoil.v1.AccessService/GetCaller";

/// The path of the WebSocket endpoint, relative to [`ROOT`].
const WEBSOCKET_PATH: &str = "websocket";

/// The error for a gRPC client.
const NOT_THE_CLIENT_PORT: &str = "this is the port of the web console and the HTTP API: connect to the node's client port \
                                   (node.client_listen), which in `counterfoil dev` is 300 lower";

/// Handles HTTP requests.
pub struct Handler {
    api: Grpc<Api>,
    reader: RequestReader,
    cors: Cors,
    issue_ticket: Box<IssueTicket>,
    names: Option<Box<Names>>,
    pages: Option<Pages>,
    websocket: Option<Box<Upgrade>>,
}

impl Handler {
    pub fn new(config: Config) -> Self {
        let Config { api, resolver, cors_origins, issue_ticket, request_bytes_max, names, pages, websocket } = config;
        let api = Grpc::new(api).max_decoding_message_size(ENCODED_BYTES_MAX);
        let reader = RequestReader { budget: Budget::default(), bytes_max: request_bytes_max, resolver };
        Self { api, reader, cors: Cors(cors_origins), issue_ticket, names, pages, websocket }
    }

    /// Handles a request. `connection_info` holds the connection's information for the services, and `disconnect`
    /// closes the connection.
    pub async fn answer(
        &self,
        request: Request<Incoming>,
        connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Response<Body> {
        if request.headers().get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc")) {
            return Status::failed_precondition(NOT_THE_CLIENT_PORT).into_http();
        }
        let (is_head, is_api) = (request.method() == Verb::HEAD, request.uri().path().starts_with(ROOT));
        let origin = self.cors.allowed_origin(request.headers());
        let response = self.try_respond(request, connection_info, disconnect).await;
        let mut response = response.unwrap_or_else(|refusal| response::refused(&refusal));
        if is_api {
            self.cors.add_headers(origin, response.headers_mut());
        }
        if is_head { response::without_body(response) } else { response }
    }

    async fn try_respond(
        &self,
        request: Request<Incoming>,
        mut connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Result<Response<Body>, HttpError> {
        self.check_name(&request)?;
        let path = request.uri().path();
        // A request with a JSON body is meant for the API, even if its path is wrong.
        let is_page = !path.starts_with(ROOT) && !request::has_json_body(request.headers());
        if let Some(pages) = self.pages.as_ref().filter(|_| is_page) {
            return Ok(page(pages.clone(), request, connection_info, disconnect).await);
        }
        let rpc_path = path.strip_prefix(ROOT).ok_or_else(|| HttpError::no_path(path))?;
        if cors::is_preflight(&request) && self.cors.allowed_origin(request.headers()).is_some() {
            return Ok(cors::preflight());
        }
        if self.cors.is_cross_origin(request.headers()) {
            connection_info.insert(CrossOrigin);
        }
        if rpc_path == openapi::PATH {
            check_verb(request.method(), "GET, HEAD")?;
            // The first request generates the document, which is a large conversion.
            let document = self.reader.budget.work(usize::MAX, openapi::document).await?;
            return Ok(response::json(StatusCode::OK, document));
        }
        if rpc_path == ticket::PATH {
            check_verb(request.method(), "POST")?;
            return self.ticket(request::metadata(request.headers()), connection_info).await;
        }
        if rpc_path == WEBSOCKET_PATH {
            check_verb(request.method(), "GET")?;
            ticket::refuse(&request)?;
            return self.upgrade(request, connection_info);
        }
        let method = method::find(rpc_path).ok_or_else(|| HttpError::no_path(path))?;
        if method.descriptor.is_client_streaming() {
            return Err(HttpError::needs_grpc());
        }
        check_verb(request.method(), if method.reads() { "GET, HEAD, POST" } else { "POST" })?;
        self.call(method, request, connection_info, disconnect).await
    }

    async fn call(
        &self,
        method: &'static Method,
        request: Request<Incoming>,
        mut connection_info: Extensions,
        disconnect: CancellationToken,
    ) -> Result<Response<Body>, HttpError> {
        let mut metadata = request::metadata(request.headers());
        ticket::pass_on(&request, self.cors.is_enabled(), &mut metadata, &mut connection_info)?;
        crate::query::pass_on_api_level(request.uri().query(), &mut metadata)?;
        let last = EventId::of(&request)?;
        let id_style = IdStyle::of(&request);
        if let Some(timeline) = last.as_ref().and_then(|last| last.timeline.clone()) {
            metadata.insert(TIMELINE_METADATA, timeline);
        }
        let reader = self.reader.clone();
        let accounts = AccountResolver {
            api: self.api.clone(),
            metadata: metadata.clone(),
            connection_info: connection_info.clone(),
        };
        let refused = Arc::new(OnceLock::new());
        let why = refused.clone();
        // The services poll for the message only after admitting the caller, so the body of a refused request is never
        // read.
        let message = async move {
            let message = reader.message(method, request, last.map(|id| id.sequence), accounts).await;
            message.map_err(|refusal| why.set(refusal)).ok()
        };
        let message = futures::stream::once(message).filter_map(std::future::ready);
        let grpc_request = tonic::Request::from_parts(MetadataMap::from_headers(metadata), connection_info, message);
        let path = method.grpc.clone();
        // If the message was invalid, the services only report that it is missing. Return the original error instead.
        let explain = |status| refused.get().cloned().unwrap_or_else(|| HttpError::from(status));
        // The services are always ready: they refuse excess load instead of applying backpressure.
        let mut api = self.api.clone();
        if method.descriptor.is_server_streaming() {
            let stream = api.streaming(grpc_request, path, PassThroughCodec).await.map_err(explain)?;
            return Ok(response::events(method.descriptor.output(), stream, id_style, self.reader.budget.clone()));
        }
        let encoded = api.client_streaming(grpc_request, path, PassThroughCodec).await.map_err(explain)?.into_inner();
        response::message(method, encoded, &self.reader.budget, start_read_timeout(disconnect)).await
    }

    /// Passes a WebSocket handshake to the gateway, with a client that has the handshake's credentials.
    fn upgrade(
        &self,
        request: Request<Incoming>,
        mut connection_info: Extensions,
    ) -> Result<Response<Body>, HttpError> {
        let upgrade = self.websocket.as_ref().ok_or_else(HttpError::websockets_disabled)?;
        if self.cors.check_handshake(request.headers())? {
            connection_info.insert(CrossOrigin);
        }
        let mut metadata = request::metadata(request.headers());
        crate::query::pass_on_api_level(request.uri().query(), &mut metadata)?;
        let accounts = AccountResolver { api: self.api.clone(), metadata, connection_info };
        upgrade(request, ApiClient { reader: self.reader.clone(), accounts })
    }

    /// Issues a stream ticket for the bearer token in `metadata`, if the services accept the token.
    async fn ticket(&self, metadata: HeaderMap, connection_info: Extensions) -> Result<Response<Body>, HttpError> {
        if !self.cors.is_enabled() {
            return Err(HttpError::tickets_disabled());
        }
        let headers = MetadataMap::from_headers(metadata.clone());
        let request = tonic::Request::from_parts(headers, connection_info, Bytes::new());
        let mut api = self.api.clone();
        api.unary(request, PathAndQuery::from_static(GET_CALLER), PassThroughCodec).await?;
        Ok(ticket::issued(&(self.issue_ticket)(&metadata).ok_or_else(HttpError::needs_token)?))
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

/// Checks that a request's HTTP method is in `allowed`, the value of an `Allow` header.
fn check_verb(verb: &Verb, allowed: &'static str) -> Result<(), HttpError> {
    if allowed.split(", ").any(|it| it == verb.as_str()) { Ok(()) } else { Err(HttpError::method(allowed)) }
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
    // The client must read the whole response within `RESPONSE_READ_TIMEOUT`, or its connection is closed. The response
    // body owns the timer's guard, so the timer runs until the body has been sent or dropped.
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
