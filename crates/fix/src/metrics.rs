//! The gateway's metrics, and the port that serves them to Prometheus.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use futures::{StreamExt as _, stream};
use http_body_util::Full;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Response, StatusCode};
use hyper_util::rt::TokioIo;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};

use crate::gateway::ACCEPT_PAUSE;

const SCRAPES_MAX: usize = 16;
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(10);
const OPENMETRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

macro_rules! session_metrics {
    ($($field:ident: $kind:ty, $name:literal, $help:literal;)*) => {
        /// The metrics of one session. Clones share their values.
        #[derive(Debug, Clone, Default)]
        pub struct SessionMetrics {
            $(#[doc = $help] pub $field: $kind,)*
        }

        impl SessionMetrics {
            /// Registers the metrics. Returns a function that adds the series of the session with a given CompID.
            pub fn register(registry: &mut Registry) -> impl Fn(&str) -> Self + use<> {
                $(
                    let $field = Family::<[(&str, String); 1], $kind>::default();
                    registry.register($name, $help, $field.clone());
                )*
                move |comp_id| Self { $($field: $field.get_or_create_owned(&[("session", comp_id.to_owned())]),)* }
            }
        }
    };
}

session_metrics! {
    connections: Gauge, "connections", "Authenticated connections of the session on this gateway";
    logons: Counter, "logons", "Accepted logons";
    errors: Counter, "session_errors", "Connections that ended with an error";
    received: Counter, "messages_received", "Messages received after the Logon";
    sent: Counter, "messages_sent", "Messages sent, including resent messages";
    resent: Counter, "messages_resent", "Stored messages that were resent";
    invalid: Counter, "messages_invalid", "Messages that were garbled or got a Reject";
    throttled: Counter, "messages_throttled", "Requests above the rate limit";
}

fn respond(registry: &Registry, path: &str) -> Response<Full<Bytes>> {
    if path != "/metrics" {
        let mut response = Response::new(Full::from("not found: use /metrics\n"));
        *response.status_mut() = StatusCode::NOT_FOUND;
        return response;
    }
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = prometheus_client::encoding::text::encode(&mut text, registry);
    let mut response = Response::new(Full::from(text));
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(OPENMETRICS));
    response
}

/// Serves `/metrics` until the future is dropped.
pub async fn serve(registry: Registry, listener: TcpListener) {
    let registry = &registry;
    let serve_one = |accepted: std::io::Result<(TcpStream, _)>| async move {
        let Ok((stream, _)) = accepted else { return sleep(ACCEPT_PAUSE).await };
        let service =
            service_fn(|request| std::future::ready(Ok::<_, Infallible>(respond(registry, request.uri().path()))));
        let connection = http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
        // Disconnects and timeouts of a scraper are not errors of the gateway.
        let _ = timeout(SCRAPE_TIMEOUT, connection).await;
    };
    stream::poll_fn(|context| listener.poll_accept(context).map(Some))
        .for_each_concurrent(SCRAPES_MAX, serve_one)
        .await;
}
