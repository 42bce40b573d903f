//! The protocols over which a session's commands travel: gRPC, FIX and WebSocket.
//!
//! The results are comparable because the transports share the workload and the pacing. Each encodes directly into its
//! wire format, and coalesces the requests that are ready into one write.

mod fix;
mod websocket;

use std::fmt::Display;
use std::time::Duration;

use counterfoil_client::{ClientError, Session, api};
use tokio::net::TcpStream;

pub use self::fix::FixSession;
pub use self::websocket::WebSocketSession;
use crate::BenchError;

/// The time that a gateway has to send its last responses after the measurement.
pub const GATEWAY_TIMEOUT: Duration = Duration::from_secs(30);

/// A gateway that receives the load instead of the gRPC API. The connections do not use TLS.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Gateway {
    /// The address of a FIX gateway with the sessions `BENCH1`, `BENCH2` and so on, one for each client.
    Fix(String),
    /// The address of a node's HTTP port.
    WebSocket(String),
}

impl Gateway {
    /// Returns the command-line option that selects the gateway.
    pub(crate) const fn option(&self) -> &'static str {
        match self {
            Self::Fix(_) => "--fix",
            Self::WebSocket(_) => "--websocket",
        }
    }
}

/// A pipelined connection whose responses are in request order.
pub trait Transport {
    /// Queues a request.
    async fn send(&mut self, commands: Vec<api::Command>) -> Result<(), BenchError>;

    /// Writes the queued requests and returns the results of the oldest one. This method is cancel safe.
    async fn receive(&mut self) -> Result<Vec<api::CommandResult>, BenchError>;
}

impl Transport for Session {
    async fn send(&mut self, commands: Vec<api::Command>) -> Result<(), BenchError> {
        self.sender.send(commands).await?;
        Ok(())
    }

    async fn receive(&mut self) -> Result<Vec<api::CommandResult>, BenchError> {
        let response = self.receiver.next().await?.ok_or(ClientError::SessionEnded)?;
        response.results.map_err(|error| BenchError::Run(format!("a batch failed: {error}")))
    }
}

async fn connect(address: &str) -> Result<TcpStream, BenchError> {
    let failed = |error| BenchError::Run(format!("failed to connect to {address}: {error}"));
    let stream = TcpStream::connect(address).await.map_err(failed)?;
    stream.set_nodelay(true).map_err(failed)?;
    Ok(stream)
}

/// Returns the error for a failed gateway session.
pub fn session_error(cause: impl Display) -> BenchError {
    BenchError::Run(format!("the gateway session failed: {cause}"))
}

/// Returns the order id in a reference of the orders workload.
fn order_id(reference: Option<&api::OrderReference>) -> u64 {
    match reference.and_then(|order| order.reference.as_ref()) {
        Some(api::order_reference::Reference::OrderId(id)) => *id,
        _ => 0,
    }
}

/// Returns the limit price of an order of the orders workload.
const fn limit_price(order: &api::NewOrder) -> u64 {
    match order.pricing {
        Some(api::new_order::Pricing::LimitPrice(price)) => price,
        _ => 0,
    }
}
