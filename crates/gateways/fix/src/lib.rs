//! A FIX 4.4 acceptor for order entry, drop copy and market data. It is a client of the public API.
//!
//! | module | purpose |
//! | --- | --- |
//! | [`codec`], [`dictionary`] | framing and values; validation against the data dictionary |
//! | [`session`] | the session protocol, without I/O |
//! | [`store`], [`migration`] | the state that lets a session continue on another gateway |
//! | [`gateway`], [`logon`], [`connection`] | accept, authenticate and drive connections |
//! | [`config`], [`profiles`], [`schedule`] | the settings of the gateway and its sessions |
//! | [`services`], [`orders`], [`market_data`] | the application messages |
//!
//! Recovery rests on three rules:
//!
//! 1. Execution reports are derived from the ledger's event stream, never from a command's response. A report is
//!    therefore produced even if the gateway that sent the command is lost.
//! 2. Outgoing messages are stored before they are sent, in one atomic record with the stream position that they
//!    reflect. An event is reported twice only if such records are lost, and then with PossResend and the same ExecID.
//!    Orders are not stored: the ledger returns them as of that position.
//! 3. An incoming request counts as received only once its response is stored. If the gateway fails before that, the
//!    client resends the request, which is safe because its ClOrdID is the command's idempotency key.
//!
//! The session layer is not taken from a library, because rules 2 and 3 require one commit for session and application
//! state. The closest library, turbojet 0.9, does not provide the codec either: it keeps the cause of a malformed field
//! private, although a Reject must state that cause, and it would enable every tokio feature in the node.

pub mod codec;
pub mod config;
mod connection;
mod dictionary;
mod error;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;
mod gateway;
mod instruments;
mod logon;
mod market_data;
mod metrics;
mod migration;
mod orders;
mod profiles;
mod rate_limit;
mod reject;
mod schedule;
mod services;
mod session;
mod store;
#[allow(missing_docs)]
pub mod tags;

pub use config::Config;
pub use dictionary::XML as DICTIONARY_XML;
pub use error::Error;
pub use gateway::Gateway;
