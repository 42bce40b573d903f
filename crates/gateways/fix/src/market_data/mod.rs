//! Market data: the security list, trading status, books and trades.
//!
//! Each request runs in its own task, which calls the API as the session's principal and writes to the connection's
//! bounded queue. `refresh` serves books and trades, from the states that `feed` follows and the differences that
//! `book` computes. `status` serves trading phases, and `securities` the security list.

mod book;
mod error;
mod feed;
mod refresh;
mod request;
mod securities;
mod status;
mod tags;

#[cfg(any(test, feature = "testing"))]
pub use self::refresh::parse_request;

use std::sync::Arc;

use counterfoil_client::{Client, api};
use tokio::sync::{Semaphore, SemaphorePermit, mpsc};
use tokio::task::JoinHandle;
use tracing::Instrument as _;

use self::error::DataError;
use self::request::{DataRequest, Kind, Mode};
use crate::codec::{Body, Message};
use crate::instruments::{listed_markets, market};

/// The maximum number of subscriptions and unanswered requests of one connection.
const REQUESTS_MAX: usize = 256;
/// The maximum number of markets in those requests together. Each uses up to two of a node's streams.
const MARKETS_MAX: usize = 256;

/// The market data requests of one connection. Dropping it ends them.
#[derive(Debug)]
pub struct MarketData {
    context: Arc<Context>,
    tasks: Vec<Task>,
}

/// A request in progress. Dropping it ends the request.
#[derive(Debug)]
struct Task {
    request: Arc<DataRequest>,
    handle: JoinHandle<()>,
}

impl Drop for Task {
    fn drop(&mut self) {
        self.handle.abort();
    }
}

impl MarketData {
    /// Creates a service that reads through `client` and sends its messages to `out`.
    pub fn new(client: Client, out: mpsc::Sender<Body>) -> Self {
        Self { context: Arc::new(Context { client, out, markets: Semaphore::new(MARKETS_MAX) }), tasks: Vec::new() }
    }

    /// Starts or ends a request without blocking. Returns a rejection if the request fails at once.
    pub fn handle(&mut self, message: &Message) -> Option<Body> {
        let request = Arc::new(DataRequest::new(message)?);
        self.dispatch(&request).err().map(|error| error.rejection(&request))
    }

    fn dispatch(&mut self, request: &Arc<DataRequest>) -> Result<(), DataError> {
        self.tasks.retain(|task| !task.handle.is_finished());
        let subscription = self.tasks.iter().position(|Task { request: other, .. }| {
            other.mode == Mode::Subscribe && other.kind == request.kind && other.id() == request.id()
        });
        match (request.mode, subscription) {
            (Mode::Unsubscribe, Some(index)) => drop(self.tasks.swap_remove(index)),
            (Mode::Unsubscribe, None) => return Err(DataError::UnknownId),
            (_, Some(_)) => return Err(DataError::DuplicateId),
            _ if self.tasks.len() >= REQUESTS_MAX => return Err(DataError::Limit),
            _ => {
                let handle = tokio::spawn(serve(Arc::clone(&self.context), Arc::clone(request)).in_current_span());
                self.tasks.push(Task { request: Arc::clone(request), handle });
            }
        }
        Ok(())
    }
}

async fn serve(context: Arc<Context>, request: Arc<DataRequest>) {
    let result = match request.kind {
        Kind::MarketData => refresh::serve(&context, &request).await,
        Kind::SecurityList => securities::serve(&context, &request).await,
        Kind::SessionStatus | Kind::SecurityStatus => status::serve(&context, &request).await,
    };
    if let Err(error) = result {
        if let DataError::Unavailable(cause) = &error {
            tracing::warn!(error = %cause, "failed to read market data from the cluster");
        }
        context.send(error.rejection(&request)).await;
    }
}

/// The resources that the requests of one connection share.
#[derive(Debug)]
struct Context {
    client: Client,
    out: mpsc::Sender<Body>,
    markets: Semaphore,
}

impl Context {
    /// Queues a message, and waits while the queue is full.
    async fn send(&self, body: Body) {
        // The queue closes only with the connection, which also aborts this task.
        let _ = self.out.send(body).await;
    }

    /// Counts markets against [`MARKETS_MAX`] until the permit is dropped.
    fn reserve(&self, markets: usize) -> Result<SemaphorePermit<'_>, DataError> {
        let permit = u32::try_from(markets).ok().and_then(|markets| self.markets.try_acquire_many(markets).ok());
        permit.ok_or(DataError::Limit)
    }

    /// Returns the market with this symbol, or all listed markets.
    async fn markets(&self, symbol: Option<&str>) -> Result<Vec<api::Market>, DataError> {
        let Some(symbol) = symbol else { return Ok(listed_markets(&self.client).await?) };
        let found = market(&self.client, api::get_market_request::Key::Symbol(symbol.to_owned())).await;
        Ok(vec![found.map_err(|error| DataError::of_lookup(symbol, error))?])
    }
}
