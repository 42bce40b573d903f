//! The client API as HTTP and JSON, for everybody who has no gRPC: each call at `/v1/SERVICE/CALL`, made of the descriptors.
//!
//! A request becomes the message that a gRPC client would send ([`request`], [`json`], [`query`]), and goes to the same
//! services through the same access check, in this process. Its answer becomes JSON, or a stream of events ([`answer`]). So this
//! knows messages by their descriptors alone, and nothing of what they mean. Paths outside of `/v1/` are free for others:
//! [`Config::pages`] answers them.

mod answer;
mod handler;
pub mod json;
mod method;
mod openapi;
mod query;
mod refusal;
mod request;
mod text;

use std::convert::Infallible;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::{Stream, StreamExt as _};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tonic::codegen::http::{Extensions, Request, Response};
use tonic::transport::server::Connected;
use tower::util::BoxCloneSyncService;

use self::handler::Handler;

pub use self::answer::Body;
pub use self::handler::READING_MAX;
use counterfoil_machine as machine;

/// The services of gRPC, to be called in this process.
pub type Api = BoxCloneSyncService<Request<tonic::body::Body>, Response<tonic::body::Body>, Infallible>;

/// What answers at the paths outside of `/v1/`. A request has among its extensions what the services find there about the
/// connection on which it came.
pub type Pages = BoxCloneSyncService<Request<Incoming>, Response<Body>, Infallible>;

/// The names by which a node may be called.
pub type Names = dyn Fn() -> Vec<String> + Send + Sync;

/// What is served, and to whom.
pub struct Config {
    /// What answers.
    pub api: Api,
    /// The largest request, in bytes of text.
    pub request_bytes_max: usize,
    /// By which names a node answers besides its address, where it shows no certificate that would say so; by any when `None`.
    ///
    /// A web page can give its own name the address of a node, which a browser takes for a part of the page then: it may send
    /// and read whatever it likes. The name in its requests is still the page's.
    pub names: Option<Box<Names>>,
    /// What is at other paths than the API's, if there is anything.
    pub pages: Option<Pages>,
}

/// The largest block of headers, in bytes, with the parameters of a GET.
const HEADER_BYTES_MAX: usize = 64 << 10;
/// Calls and streams at once on one connection of HTTP/2.
const STREAMS_MAX: u32 = 256;
/// How long a connection may say nothing before its first request, and one of HTTP/1 between two.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// How often a quiet connection of HTTP/2 is asked whether it lives, and how long the answer may take.
const KEEPALIVE: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(10));
/// How long requests may go on after the service was told to stop.
const GRACE: Duration = Duration::from_secs(2);

/// Serves the connections that come in until `stopping` completes, and gives what is under way its grace.
pub async fn serve<S>(
    config: Config,
    incoming: impl Stream<Item = io::Result<S>> + Send,
    stopping: impl Future<Output = ()> + Send,
) where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: Clone + Send + Sync + 'static> + Unpin + Send + 'static,
{
    // Descriptors are read at first use, which takes longer than other nodes should have to wait for an answer.
    let _ = machine::blocking(openapi::document).await;
    let handler = Arc::new(Handler::new(config));
    let (stop, mut connections) = (CancellationToken::new(), JoinSet::new());
    let (mut incoming, mut stopping) = (pin!(incoming), pin!(stopping));
    loop {
        tokio::select! {
            () = &mut stopping => break,
            next = incoming.next() => match next {
                Some(Ok(stream)) => drop(connections.spawn(connection(stream, handler.clone(), stop.clone()))),
                // Whoever accepts has told it.
                Some(Err(_)) => {}
                None => break,
            },
            Some(_) = connections.join_next() => {}
        }
    }
    stop.cancel();
    // What is left then ends with the set.
    let _ = timeout(GRACE, async { while connections.join_next().await.is_some() {} }).await;
}

async fn connection<S>(stream: S, handler: Arc<Handler>, stop: CancellationToken)
where
    S: AsyncRead + AsyncWrite + Connected<ConnectInfo: Clone + Send + Sync + 'static> + Unpin + Send + 'static,
{
    // As the transport of gRPC does it: the services find there who asks.
    let mut about = Extensions::new();
    about.insert(stream.connect_info());
    let (hang_up, has_spoken) = (CancellationToken::new(), Arc::new(AtomicBool::new(false)));
    let (cut, spoken) = (hang_up.clone(), has_spoken.clone());
    let service = service_fn(move |request| {
        spoken.store(true, Ordering::Relaxed);
        let (handler, about, cut) = (handler.clone(), about.clone(), cut.clone());
        async move { Ok::<_, Infallible>(handler.answer(request, about, cut).await) }
    });
    let builder = builder();
    let mut serving = pin!(builder.serve_connection(TokioIo::new(stream), service));
    let (mut silence, mut is_over, mut is_known) = (pin!(sleep(SILENCE_MAX)), false, false);
    loop {
        tokio::select! {
            // How a connection ends is its client's business.
            _ = serving.as_mut() => return,
            () = hang_up.cancelled() => return,
            () = stop.cancelled(), if !is_over => {
                is_over = true;
                serving.as_mut().graceful_shutdown();
            }
            // Whether it has spoken is asked now: a condition is looked at when the wait begins.
            () = silence.as_mut(), if !is_known => {
                if !has_spoken.load(Ordering::Relaxed) {
                    return;
                }
                is_known = true;
            }
        }
    }
}

/// The transport with every limit set that it leaves open.
fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    let mut http1 = builder.http1();
    http1.timer(TokioTimer::new()).header_read_timeout(SILENCE_MAX).max_buf_size(HEADER_BYTES_MAX);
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
mod tests {
    use bytes::Bytes;
    use http_body_util::{BodyExt as _, StreamBody};
    use hyper::body::Frame;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};

    use super::*;

    /// A node whose only page says something every half minute, for two minutes.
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
        Arc::new(Handler::new(Config { api, request_bytes_max: 1, names: None, pages }))
    }

    async fn all(mut client: DuplexStream) -> String {
        let mut text = String::new();
        client.read_to_string(&mut text).await.expect("it ends");
        text
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_connection_that_says_nothing_is_ended_for_its_silence() {
        let open = || {
            let (client, server) = duplex(1 << 10);
            tokio::spawn(connection(server, handler(), CancellationToken::new()));
            client
        };
        let begun = tokio::time::Instant::now();
        assert_eq!(all(open()).await, "");
        assert_eq!(begun.elapsed().as_secs(), SILENCE_MAX.as_secs());
        let mut client = open();
        client.write_all(b"GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n").await.expect("it is open");
        assert_eq!(all(client).await.matches("word ").count(), 4);
    }
}
