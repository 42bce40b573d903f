//! Counterfoil, a replicated trading ledger. ARCHITECTURE.md describes the code.
//!
//! This crate holds the command line, and re-exports the libraries in crates/ under short names.

pub mod cli;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;

pub use counterfoil_checker as checker;
pub use counterfoil_client as client;
pub use counterfoil_core as core;
pub use counterfoil_http as http;
pub use counterfoil_machine as machine;
pub use counterfoil_net as net;
pub use counterfoil_node::{self as node, config, telemetry};
pub use counterfoil_proto as proto;
pub use counterfoil_replay as replay;
pub use counterfoil_replication as replication;
pub use counterfoil_server as server;
pub use counterfoil_store as store;
