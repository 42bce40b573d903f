//! gRPC calls over encoded messages.
//!
//! tonic's generated clients and servers are generic over the message types, so its whole call path is compiled again
//! for every RPC, in every crate that uses it. Here only [`Payload`] differs between RPCs, and it is compiled once, in
//! this crate. Everything else handles bytes.

mod client;
mod server;

use bytes::Bytes;
use prost::Message;
use tonic::Status;

use crate::weight::{ESTIMATED_BYTES_MIN, Shape, is_allowed, memory};

pub use client::call;
pub use server::{Method, SizeLimits, add_routes};

/// The request or the response of an RPC. build.rs generates the implementations.
pub trait Payload: Sized + Send + Sync + 'static {
    /// Encodes the message.
    fn to_bytes(&self) -> Bytes;

    /// Decodes a message.
    ///
    /// # Errors
    /// Returns an error if the bytes are malformed, or if a client's request would occupy far more memory than its
    /// encoding.
    fn from_bytes(bytes: Bytes) -> Result<Self, Status>;
}

/// The request of a unary RPC. build.rs generates the implementations.
pub trait UnaryRequest: Payload {
    /// The RPC's HTTP/2 path.
    const PATH: &'static str;
    /// The RPC's response.
    type Response: Payload + Clone;
}

pub(crate) fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(malformed)
}

fn malformed(error: prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

/// Refuses a request whose [estimated](crate::weight) decoded size far exceeds its encoded size.
pub(crate) fn check_expansion(shape: &Shape, bytes: &[u8]) -> Result<(), Status> {
    if bytes.len() < ESTIMATED_BYTES_MIN {
        return Ok(());
    }
    let memory = memory(shape, bytes);
    if is_allowed(memory, bytes.len()) {
        return Ok(());
    }
    // Use the same prefix as the transport's error for oversized messages.
    let message = "decoded message length too large: its lists of mostly empty messages would occupy";
    Err(Status::out_of_range(format!("{message} {memory} bytes of memory")))
}
