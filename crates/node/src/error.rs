//! Why a node did not start, or ended.

use std::net::SocketAddr;

use crate::config::ConfigError;
use counterfoil_net::tls::TlsError;
use counterfoil_replication::{self as replication, Fault};
use counterfoil_server::ServeError;
use counterfoil_store::StoreError;
use counterfoil_store::backup::BackupError;

/// Why a node did not start, or ended.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    /// A fault of the machine.
    #[error(transparent)]
    Fault(#[from] Fault),
    /// An address cannot be listened on.
    #[error("cannot listen on {address}: {source}")]
    Listen {
        /// Which.
        address: SocketAddr,
        /// Why.
        source: std::io::Error,
    },
    /// A thread cannot be started.
    #[error("cannot start the {name} thread: {source}")]
    Thread {
        /// Which.
        name: &'static str,
        /// Why.
        source: std::io::Error,
    },
    /// The replication's settings do not fit each other.
    #[error(transparent)]
    Replication(#[from] replication::config::ConfigError),
    /// The service for clients cannot be served.
    #[error(transparent)]
    Serve(#[from] ServeError),
    /// The service for the other nodes cannot be served.
    #[error("the service for the other nodes failed: {0}")]
    Raft(#[from] tonic::transport::Error),
    /// A certificate cannot be used.
    #[error("certificates: {0}")]
    Tls(#[from] TlsError),
    /// The backup target cannot be one.
    #[error("backup.target: {0}")]
    Backup(#[from] BackupError),
    /// The schedule of backups makes no sense.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// A node that goes by its host began under an id that the others know with another disk.
    #[error("id {0} was that of a disk that is lost; this node takes a new one at its next start")]
    IdUsed(u64),
    /// A part ended that never should, most likely because it panicked.
    #[error("the {0} ended unexpectedly")]
    Ended(&'static str),
}

impl From<StoreError> for NodeError {
    fn from(error: StoreError) -> Self {
        Self::Fault(error.into())
    }
}
