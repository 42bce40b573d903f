//! The names and types that the HTTP gateway and the services share, in addition to the protobuf messages.

use std::sync::atomic::AtomicU64;

/// The response metadata key for the first sequence that a resumable stream covers.
pub const FROM_SEQUENCE_METADATA: &str = "counterfoil-from-sequence";

/// The metadata key with which a response of `GetCaller` marks a caller that has access. That call also succeeds for
/// callers that every other call denies.
pub const HAS_ACCESS_METADATA: &str = "counterfoil-has-access";

/// The request metadata key with which a session shows that it continues an earlier one, and resumes its leases.
pub const CLIENT_ID_METADATA: &str = "counterfoil-client-id";

/// The request metadata key for a stream ticket.
pub const TICKET_METADATA: &str = "counterfoil-stream-ticket";

/// A request extension that permits [`TICKET_METADATA`]. Only the gateway can set it, so the gRPC port never accepts a
/// ticket.
#[derive(Debug, Clone, Copy)]
pub struct TicketAllowed;

/// A credential that opens read-only streams for a short time.
#[derive(Clone)]
pub struct StreamTicket {
    /// The ticket. It needs no escaping in a URL.
    pub text: String,
    /// The expiry time, in nanoseconds since the Unix epoch.
    pub expires_at: u64,
}

/// The prefix that marks text as a [`Symbol`], even if the text is a number: `code:7203`.
pub const CODE_PREFIX: &str = "code:";

/// A name that a request uses in place of a numeric id.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Symbol {
    /// A market's symbol.
    Market(String),
    /// An asset's code.
    Asset(String),
}

/// The metrics of the WebSocket gateway. The gateway updates them, and the telemetry port reports them.
#[derive(Debug, Default)]
pub struct WebSocketCounters {
    /// The number of open connections.
    pub open: AtomicU64,
    /// The number of text messages received.
    pub received: AtomicU64,
    /// The number of text messages sent.
    pub sent: AtomicU64,
    /// The number of handshakes refused at the connection limit.
    pub over_limit: AtomicU64,
    /// The number of connections closed because of an invalid or oversized message.
    pub invalid: AtomicU64,
    /// The number of connections closed because the client was silent, or made no successful call.
    pub timed_out: AtomicU64,
    /// The number of connections dropped because the client did not read.
    pub slow_readers: AtomicU64,
}
