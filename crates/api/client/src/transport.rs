//! The way to reach a node's services from inside the node's own process.

use bytes::Bytes;
use counterfoil_proto::rpc::Rpc;
use futures::future::BoxFuture;
use tonic::{Request, Status};

/// Carries the unary calls of [`Client::in_process`](crate::Client::in_process).
pub trait Transport: std::fmt::Debug + Send + Sync {
    /// Sends an encoded request, with a timeout of the transport's choice, and returns the encoded response.
    fn call(&self, method: Rpc, request: Request<Bytes>) -> BoxFuture<'_, Result<Bytes, Status>>;
}
