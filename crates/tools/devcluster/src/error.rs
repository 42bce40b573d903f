//! The crate's error type.

use std::path::PathBuf;

use counterfoil_certs::CertError;
use counterfoil_client::ClientError;
use counterfoil_net::tls::TlsError;
use counterfoil_node::config::ConfigError;

/// An error from running a local cluster or loading data into a cluster.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The ledger rejected a setup command.
    #[error("rejected: {0}")]
    Rejected(String),
    /// An option has an invalid value.
    #[error("{option}: {reason}")]
    Usage {
        /// The option's name on the command line.
        option: &'static str,
        /// Why the value is invalid.
        reason: String,
    },
    /// A node's configuration is invalid.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The cluster's certificates could not be issued.
    #[error(transparent)]
    Certs(#[from] CertError),
    /// The administrator's certificate could not be loaded.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// A file or directory could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// A node's port is not available.
    #[error(
        "failed to listen on {address}: {source}. Stop the program that uses it, or give `dev` another --port and --dir"
    )]
    Listen {
        /// The address.
        address: std::net::SocketAddr,
        /// The cause.
        source: std::io::Error,
    },
    /// A ledger has data other than the demo's.
    #[error("the ledger already has other data; the demo loads only into an empty ledger")]
    NotEmpty,
    /// A node process could not be started.
    #[error("failed to start a node: {0}")]
    Start(std::io::Error),
    /// A node exited or did not become ready.
    #[error("{0}")]
    Node(String),
}
