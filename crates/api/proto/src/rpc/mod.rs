//! gRPC calls over encoded messages.
//!
//! tonic's generated clients and servers are generic over the message types, so its whole call path is compiled again
//! for every RPC, in every crate that uses it. Here only [`Payload`] differs between RPCs, and it is compiled once, in
//! this crate. Everything else handles bytes.

mod batch;
mod client;
mod server;

use std::any::Any;

use bytes::Bytes;
use prost::Message;
use tonic::Status;

use crate::shape::Shape;
use crate::weight::{ESTIMATED_BYTES_MIN, is_allowed};
use crate::{unknown_fields, v1};

pub use client::call;
pub use server::{Method, SizeLimits, add_routes};

/// The request or the response of an RPC. The implementations are generated.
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

/// The request of a unary RPC. The implementations are generated.
pub trait UnaryRequest: Payload {
    /// The RPC's HTTP/2 path.
    const PATH: &'static str;
    /// The RPC's response.
    type Response: Payload + Clone;
}

/// An RPC of the client API.
#[derive(Debug, Clone, Copy)]
pub struct Rpc {
    /// The HTTP/2 path.
    pub path: &'static str,
    /// The request's fields.
    pub request: &'static Shape,
    /// Whether a call can take seconds.
    pub is_long_running: bool,
    /// Whether the request carries commands, which any node forwards to the leader.
    pub has_commands: bool,
}

/// A request of the client API. The implementations are generated.
pub trait ApiRequest: Payload {
    /// The RPC that accepts the request.
    const RPC: Rpc;
    /// Whether a call can change the ledger or the cluster.
    const WRITES: bool = Self::RPC.has_commands;
}

/// The request of an RPC that returns a list in pages. The implementations are generated from the `pages` option.
pub trait PagedRequest: ApiRequest + UnaryRequest {
    /// An element of the list.
    type Item;
    /// The name of the response's field that holds the list.
    const ITEMS_FIELD: &'static str;

    /// Returns the requested page.
    fn page_mut(&mut self) -> &mut v1::Page;
    /// Returns the token of the next page, which is empty on the last page.
    fn next_page_token(response: &Self::Response) -> &str;
    /// Returns a page's elements.
    fn items(response: &Self::Response) -> &[Self::Item];
    /// Like [`Self::items`], but mutable.
    fn items_mut(response: &mut Self::Response) -> &mut Vec<Self::Item>;
}

/// A request as the server decoded it.
#[derive(Debug)]
pub struct Incoming<R> {
    /// The fields that this version knows.
    pub request: R,
    /// The first field that this version does not know.
    pub unknown_field: Option<UnknownField>,
}

/// The path of a field that this version does not know. It ends with the field's number.
#[derive(Debug, Clone)]
pub struct UnknownField(pub String);

impl<R: ApiRequest> Payload for Incoming<R> {
    fn to_bytes(&self) -> Bytes {
        self.request.to_bytes()
    }

    fn from_bytes(bytes: Bytes) -> Result<Self, Status> {
        let (request, has_skipped) = unknown_fields::detect(|| R::from_bytes(bytes.clone()));
        let unknown = if has_skipped { R::RPC.request.first_unsupported(&bytes, u32::MAX) } else { None };
        Ok(Self { request: request?, unknown_field: unknown.map(|field| UnknownField(field.path)) })
    }
}

pub(crate) fn decode<M: Message + Default + Any>(bytes: Bytes) -> Result<M, Status> {
    let mut message = M::default();
    batch::reserve(&mut message, &bytes);
    message.merge(bytes).map_err(malformed)?;
    Ok(message)
}

fn malformed(error: prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

/// Refuses a request whose [estimated](crate::weight) decoded size far exceeds its encoded size.
pub(crate) fn check_expansion(shape: &Shape, bytes: &[u8]) -> Result<(), Status> {
    if bytes.len() < ESTIMATED_BYTES_MIN {
        return Ok(());
    }
    let memory = shape.memory(bytes);
    if is_allowed(memory, bytes.len()) {
        return Ok(());
    }
    // Use the same prefix as the transport's error for oversized messages.
    let message = "decoded message length too large: its lists of mostly empty messages would occupy";
    Err(Status::out_of_range(format!("{message} {memory} bytes of memory")))
}
