//! The client API over HTTP and JSON, for clients without gRPC. Each RPC is served at `/v1/SERVICE/CALL`.
//!
//! A request is converted to the message that a gRPC client would send (`request`, `decode`, `query`), and passed
//! in-process to the same services through the same admission control (`handler`, `method`). The response is converted
//! to JSON or to server-sent events (`response`, `encode`, `wire`), and so are errors (`error`). `cors` and `ticket` serve
//! pages from other origins. `text` bounds the memory that conversions use, and `openapi` generates the OpenAPI
//! document.
//!
//! Apart from the lookup of account names (`accounts`), this crate knows messages only by their protobuf descriptors,
//! not by their meaning. [`Config::pages`] serves the paths outside `/v1/`, and [`Config::websocket`] serves
//! WebSockets through an [`ApiClient`].

mod accounts;
mod client;
mod cors;
mod decode;
mod encode;
mod error;
mod event_id;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;
mod handler;
mod idempotency;
pub mod json;
mod method;
mod openapi;
mod query;
mod request;
mod response;
mod text;
mod ticket;
pub mod wire;

use std::convert::Infallible;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::Symbol;
use futures::future::BoxFuture;
use futures::{Stream, StreamExt as _};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::codegen::http::{Extensions, Request, Response};
use tonic::transport::server::Connected;
use tower::util::BoxCloneSyncService;

use self::handler::Handler;

pub use self::client::ApiClient;
pub use self::cors::CrossOrigin;
pub use self::decode::Symbols;
pub use self::error::{HttpError, name as code_name, shortened};
pub use self::event_id::TIMELINE_METADATA;
pub use self::handler::RESPONSE_READ_TIMEOUT;
pub use self::method::{Method, find as find_method};
pub use self::response::Body;
pub use self::ticket::IssueTicket;
use counterfoil_machine as machine;

/// The gRPC services, called in-process.
pub type Api = BoxCloneSyncService<Request<tonic::body::Body>, Response<tonic::body::Body>, Infallible>;

/// The service for paths outside `/v1/`. A request's extensions hold the same connection information that the gRPC
/// services receive.
pub type Pages = BoxCloneSyncService<Request<Incoming>, Response<Body>, Infallible>;

/// Responds to a WebSocket handshake that has passed the host and origin checks, and takes over its connection.
pub type Upgrade = dyn Fn(Request<Incoming>, ApiClient) -> Result<Response<Body>, HttpError> + Send + Sync;

/// Returns the host names by which a node may be addressed.
pub type Names = dyn Fn() -> Vec<String> + Send + Sync;

/// Returns the id of each market symbol or asset code, or `None` for one that does not exist. The second argument is
/// the request's consistency level.
pub type Resolver =
    dyn Fn(Vec<Symbol>, Option<Consistency>) -> BoxFuture<'static, Result<Vec<Option<u32>>, Status>> + Send + Sync;

/// The configuration of the HTTP server.
pub struct Config {
    /// The services that handle API requests. They must honour the [`CrossOrigin`] extension.
    pub api: Api,
    /// Resolves the symbols of admitted requests.
    pub resolver: Arc<Resolver>,
    /// The origins whose pages may call the API. Stream tickets are enabled only if there is at least one.
    pub cors_origins: Vec<String>,
    /// Issues stream tickets.
    pub issue_ticket: Box<IssueTicket>,
    /// The maximum size of a request body, in bytes.
    pub request_bytes_max: usize,
    /// The host names that the node accepts in addition to `localhost` and any IP address, for nodes without a
    /// certificate. `None` accepts any name.
    ///
    /// This prevents DNS rebinding. A web page can point its own name at a node's address, after which the browser
    /// treats the node as the same origin and lets the page send and read anything. Those requests still carry the
    /// page's host name.
    pub names: Option<Box<Names>>,
    /// The service for paths outside the API, if any.
    pub pages: Option<Pages>,
    /// The handler of `/v1/websocket`, if the endpoint is enabled.
    pub websocket: Option<Box<Upgrade>>,
}

/// The maximum size of a request's headers in bytes, including the parameters of a GET.
const HEADER_BYTES_MAX: usize = 64 << 10;
/// The maximum number of concurrent calls and streams on one HTTP/2 connection.
const STREAMS_MAX: u32 = 256;
/// The idle timeout before a connection's first request, and between HTTP/1 requests.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// The keepalive ping interval and timeout for idle HTTP/2 connections.
const KEEPALIVE: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(10));
/// How long in-flight requests may continue after shutdown begins.
const GRACE: Duration = Duration::from_secs(2);

/// Serves incoming connections until `stopping` completes, then gives in-flight requests a grace period.
pub async fn serve<S>(
    config: Config,
    incoming: impl Stream<Item = io::Result<S>> + Send,
    stopping: impl Future<Output = ()> + Send,
) where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: Clone + Send + Sync + 'static> + Unpin + Send + 'static,
{
    // Load the protobuf descriptors now, on the blocking pool. Loading them on first use would block a runtime thread
    // and delay responses to other nodes.
    let _ = machine::blocking(wire::prepare).await;
    let handler = Arc::new(Handler::new(config));
    let (stop, mut connections) = (CancellationToken::new(), JoinSet::new());
    let (mut incoming, mut stopping) = (pin!(incoming), pin!(stopping));
    loop {
        tokio::select! {
            () = &mut stopping => break,
            next = incoming.next() => match next {
                Some(Ok(stream)) => drop(connections.spawn(connection(stream, handler.clone(), stop.clone()))),
                // The acceptor has already logged the error.
                Some(Err(_)) => {}
                None => break,
            },
            Some(_) = connections.join_next() => {}
        }
    }
    stop.cancel();
    // Dropping the set aborts any connections that remain after the grace period.
    let _ = timeout(GRACE, async { while connections.join_next().await.is_some() {} }).await;
}

async fn connection<S>(stream: S, handler: Arc<Handler>, stop: CancellationToken)
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: Clone + Send + Sync + 'static> + Unpin + Send + 'static,
{
    // Like the gRPC transport, pass the connection information that the services use to authenticate the caller.
    let mut connection_info = Extensions::new();
    connection_info.insert(stream.connect_info());
    let (disconnect, has_request) = (CancellationToken::new(), Arc::new(AtomicBool::new(false)));
    let (cut, request_flag) = (disconnect.clone(), has_request.clone());
    let service = service_fn(move |request| {
        request_flag.store(true, Ordering::Relaxed);
        let (handler, connection_info, cut) = (handler.clone(), connection_info.clone(), cut.clone());
        async move { Ok::<_, Infallible>(handler.answer(request, connection_info, cut).await) }
    });
    let builder = builder();
    let mut serving = pin!(builder.serve_connection_with_upgrades(TokioIo::new(stream), service));
    let (mut idle_timer, mut is_over, mut is_known) = (pin!(sleep(IDLE_TIMEOUT)), false, false);
    loop {
        tokio::select! {
            // Connection errors concern only the client.
            _ = serving.as_mut() => return,
            () = disconnect.cancelled() => return,
            () = stop.cancelled(), if !is_over => {
                is_over = true;
                serving.as_mut().graceful_shutdown();
            }
            // Check `has_request` here, because `select!` evaluates a precondition only when the wait starts.
            () = idle_timer.as_mut(), if !is_known => {
                if !has_request.load(Ordering::Relaxed) {
                    return;
                }
                is_known = true;
            }
        }
    }
}

/// Returns a connection builder with every limit set that hyper leaves open by default.
fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    let mut http1 = builder.http1();
    http1.timer(TokioTimer::new()).header_read_timeout(IDLE_TIMEOUT).max_buf_size(HEADER_BYTES_MAX);
    let mut http2 = builder.http2();
    http2
        .timer(TokioTimer::new())
        .max_concurrent_streams(STREAMS_MAX)
        .max_header_list_size(HEADER_BYTES_MAX as u32)
        .keep_alive_interval(KEEPALIVE.0)
        .keep_alive_timeout(KEEPALIVE.1);
    builder
}

#[cfg(test)]
mod typescript;

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use http_body_util::{BodyExt as _, StreamBody};
    use hyper::body::Frame;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};

    use super::*;

    /// Returns a handler whose only page sends a word every 30 seconds for two minutes.
    fn handler() -> Arc<Handler> {
        let page = |_| async {
            let words = futures::stream::iter(0..4).then(|_| async {
                sleep(Duration::from_secs(30)).await;
                Ok::<_, Infallible>(Frame::data(Bytes::from_static(b"word ")))
            });
            Ok(Response::new(StreamBody::new(words).boxed_unsync()))
        };
        let nothing = |_| async { Ok(Response::new(tonic::body::Body::empty())) };
        let api = Api::new(tower::service_fn(nothing));
        let pages = Some(Pages::new(tower::service_fn(page)));
        Arc::new(Handler::new(Config {
            api,
            resolver: Arc::new(|_, _| futures::FutureExt::boxed(async { Ok(Vec::new()) })),
            cors_origins: Vec::new(),
            issue_ticket: Box::new(|_| None),
            request_bytes_max: 1,
            names: None,
            pages,
            websocket: None,
        }))
    }

    async fn all(mut client: DuplexStream) -> String {
        let mut text = String::new();
        client.read_to_string(&mut text).await.expect("read to the end");
        text
    }

    #[tokio::test(start_paused = true)]
    async fn idle_timeout_spares_active_connections() {
        let open = || {
            let (client, server) = duplex(1 << 10);
            tokio::spawn(connection(server, handler(), CancellationToken::new()));
            client
        };
        let begun = tokio::time::Instant::now();
        assert_eq!(all(open()).await, "");
        assert_eq!(begun.elapsed().as_secs(), IDLE_TIMEOUT.as_secs());
        let mut client = open();
        client.write_all(b"GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n").await.expect("write the request");
        assert_eq!(all(client).await.matches("word ").count(), 4);
    }
}
