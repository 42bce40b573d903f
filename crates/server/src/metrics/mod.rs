//! What the node measures, as Prometheus text under `/metrics`, and whether it lives and can serve, on a port of its own.
//!
//! Every figure is read when it is asked for, so that there is one place where each is kept.

pub mod counters;
mod exposition;
mod page;

use std::convert::Infallible;
use std::time::Duration;

use futures::StreamExt;
use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue};
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::time::{sleep, timeout};

pub use self::exposition::{Moment, render};
use crate::load::Load;
use counterfoil_net::tls::Credentials;
use counterfoil_replication::Replica;
use counterfoil_replication::backup::BackupManager;

/// Connections served at the same time; more wait.
const CONNECTIONS_MAX: usize = 8;

/// How long one may stay.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

/// How long accepting pauses after it failed, as it does when there are no more file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The media type of the figures.
const FIGURES: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// The media type of everything else.
const TEXT: &str = "text/plain; charset=utf-8";

/// What the figures are read from.
#[derive(Debug)]
pub struct Sources {
    /// This node's part in the cluster.
    pub replica: Replica,
    /// What it has to do.
    pub load: Load,
    /// Who cares for the backups, where there is a target.
    pub keeper: Option<BackupManager>,
    /// What it shows, where connections are secured.
    pub certificates: Option<Credentials>,
}

impl Sources {
    fn figures(&self) -> String {
        let Self { replica, load, keeper, certificates } = self;
        render(&Moment {
            status: &replica.status(),
            load,
            principals: &replica.principals(),
            backups: keeper.as_ref().map(BackupManager::status).as_ref(),
            certificates: &certificates.as_ref().map(Credentials::expiries).unwrap_or_default(),
        })
    }
}

fn answer(method: &Method, path: &str, sources: &Sources) -> Response<Full<Bytes>> {
    let (status, kind, text) = match path {
        _ if method != Method::GET && method != Method::HEAD => {
            (StatusCode::METHOD_NOT_ALLOWED, TEXT, "this is read by GET\n".to_owned())
        }
        "/metrics" => (StatusCode::OK, FIGURES, sources.figures()),
        // Who answers lives: whatever keeps a node from its work for good ends the process.
        "/livez" => (StatusCode::OK, TEXT, "ok\n".to_owned()),
        "/readyz" => match sources.replica.unready() {
            None => (StatusCode::OK, TEXT, "ok\n".to_owned()),
            Some(why) => (StatusCode::SERVICE_UNAVAILABLE, TEXT, format!("{why}\n")),
        },
        _ => (StatusCode::NOT_FOUND, TEXT, "here are /metrics, /livez and /readyz\n".to_owned()),
    };
    let mut response = Response::new(Full::from(text));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(kind));
    if status == StatusCode::METHOD_NOT_ALLOWED {
        response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    }
    response
}

/// Serves the figures of a node until it is dropped.
pub async fn serve(listener: TcpListener, sources: Sources) {
    let accepted = futures::stream::unfold(listener, async |listener| Some((listener.accept().await, listener)));
    let serve_one = async |accepted: std::io::Result<(tokio::net::TcpStream, std::net::SocketAddr)>| {
        let Ok((stream, _)) = accepted else { return sleep(ACCEPT_PAUSE).await };
        let service = service_fn(async |request: Request<Incoming>| {
            Ok::<_, Infallible>(answer(request.method(), request.uri().path(), &sources))
        });
        let connection = hyper::server::conn::http1::Builder::new()
            .keep_alive(false)
            .serve_connection(TokioIo::new(stream), service);
        // A scraper that goes away, or stays too long, is no matter of ours.
        let _ = timeout(CONNECTION_TIMEOUT, connection).await;
    };
    accepted.for_each_concurrent(CONNECTIONS_MAX, serve_one).await;
}
