//! The client API over WebSocket. docs/guides/websocket.md specifies the protocol.
//!
//! The gateway multiplexes the API's RPCs over one connection, and has no code for a particular stream. Each call goes
//! through [`counterfoil_http::ApiClient`] to the same admission control as a gRPC call, so authorization, revocation,
//! quotas and redaction apply unchanged.
//!
//! A connection's task (`connection`) parses messages (`message`), sends heartbeats (`heartbeat`) and writes what the
//! calls have queued (`outbox`). Each call runs in a task of its own (`calls`, `call`). `requests` converts the
//! requests of a call, and `window` bounds the queues in both directions. `slots` limits the connections.

mod call;
mod calls;
mod connection;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;
mod heartbeat;
mod message;
mod outbox;
mod requests;
mod slots;
mod window;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use counterfoil_http::{ApiClient, Body, HttpError};
use counterfoil_proto::gateway::{CLIENT_ID_METADATA, WebSocketCounters};
use hyper::body::Incoming;
use hyper::header::HeaderValue;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio_tungstenite::tungstenite::handshake::server::create_response_with_body;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::slots::Slots;

/// The configuration of the gateway.
#[derive(Debug, Clone)]
pub struct Config {
    /// The maximum number of open connections.
    pub connections_max: usize,
    /// How long a write may wait for the client before the connection is dropped.
    pub write_timeout: Duration,
    /// The metrics.
    pub counters: Arc<WebSocketCounters>,
}

/// Accepts WebSocket connections. Dropping it closes them.
#[derive(Debug)]
pub struct Gateway {
    config: Config,
    slots: Slots,
    connections: TaskTracker,
    stopping: CancellationToken,
}

impl Gateway {
    /// Creates a gateway without connections.
    #[must_use]
    pub fn new(config: Config) -> Self {
        Self { config, slots: Slots::default(), connections: TaskTracker::new(), stopping: CancellationToken::new() }
    }

    /// Responds to a handshake, and serves its connection in a new task. The caller must have checked the origin.
    ///
    /// # Errors
    /// Returns an error if the handshake is invalid or the connection limit is reached.
    pub fn accept(&self, request: Request<Incoming>, mut client: ApiClient) -> Result<Response<Body>, HttpError> {
        let response = create_response_with_body(&request, Body::default).map_err(|error| {
            HttpError::malformed("", &format!("this path requires a WebSocket handshake over HTTP/1.1: {error}"))
        })?;
        if let Some(id) = client_id(&request) {
            client.metadata_mut().insert(CLIENT_ID_METADATA, id);
        }
        let Some(slot) = self.slots.acquire(self.config.connections_max) else {
            self.config.counters.over_limit.fetch_add(1, Ordering::Relaxed);
            return Err(HttpError::overloaded("WebSocket connections"));
        };
        let (config, stopping) = (self.config.clone(), self.stopping.clone());
        self.connections.spawn(async move {
            // The upgrade fails only if the client has disconnected.
            let Some(Ok(stream)) = stopping.run_until_cancelled(hyper::upgrade::on(request)).await else { return };
            config.counters.open.fetch_add(1, Ordering::Relaxed);
            let serving = connection::serve(TokioIo::new(stream), client, slot.liveness.clone(), &config, &stopping);
            // An evicted connection gets no closing handshake, because it no longer counts against the limit.
            if slot.eviction.run_until_cancelled(serving).await.is_none() {
                config.counters.over_limit.fetch_add(1, Ordering::Relaxed);
            }
            config.counters.open.fetch_sub(1, Ordering::Relaxed);
        });
        Ok(response)
    }

    /// Notifies every client that the node is stopping, and waits until the connections are closed.
    pub async fn shut_down(&self) {
        self.stopping.cancel();
        self.connections.close();
        self.connections.wait().await;
    }
}

/// Returns the client id of a connection's sessions. It is in the URL, because a browser cannot set headers.
fn client_id(handshake: &Request<Incoming>) -> Option<HeaderValue> {
    let id = handshake.uri().query()?.split('&').find_map(|parameter| parameter.strip_prefix("clientId="))?;
    id.try_into().ok()
}

impl Drop for Gateway {
    fn drop(&mut self) {
        self.stopping.cancel();
    }
}
