//! Agreement: the log, the cluster and who leads it.
//!
//! Raft itself is openraft, seen only in this folder. Here are its storage over [`counterfoil_store`]
//! ([`LogStore`], [`StateMachine`]), its network over gRPC ([`Service`] answers, [`Peers`] asks),
//! and [`Replica`], the handle through which the server proposes, reads and asks for the cluster's
//! state. The server calls this; this calls the store, and through the apply thread the core.
//! Nothing here spawns a long-lived task of its own: the bodies are functions that the node runs.

mod apply;
pub mod backup;
pub mod config;
mod errors;
mod fault;
#[cfg(any(test, feature = "testing"))]
pub mod fuzzing;
mod health;
mod injected_bugs;
mod leadership;
pub mod membership;
mod principals;
mod raft;
pub mod repair;
mod replica;
mod snapshot;
mod transport;
mod types;

pub use apply::{ApplyHandle, ApplyThread, apply_thread};
pub use config::ReplicationConfig;
pub use errors::{MembershipError, ProposeError, ReadError};
pub use fault::{Fault, FaultCell};
pub use health::metrics::{Life, Measured, Spans};
pub use health::readiness::Unready;
pub use health::status::{Leadership, PeerStatus, Role, Status};
pub use leadership::history::TermLeader;
pub use leadership::transfer::TransferError;
pub use membership::absence::{Absence, Absent};
pub use membership::upgrade::Upgraded;
pub use principals::{Measure, Principals};
pub use raft::log_store::LogStore;
pub use raft::state_machine::{LocalSnapshot, Received, SnapshotBuilder, SnapshotData, StateMachine};
pub use replica::{Pending, Replica, StateReader};
pub use transport::peers::Peers;
pub use transport::service::Service;
pub use types::{Applied, Node, NodeId, ProposalBytes, Published, Reply, TypeConfig};
