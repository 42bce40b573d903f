//! The crate's error type.

use std::path::PathBuf;

use counterfoil_client::ClientError;
use counterfoil_devcluster::ClusterError;
use counterfoil_node::config::ConfigError;

/// An error from a chaos test.
#[derive(Debug, thiserror::Error)]
pub enum ChaosError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// Starting local nodes or loading the fixture data failed.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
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
    /// A file or directory could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// An operation on a process or socket failed.
    #[error("failed to set up or control the nodes: {0}")]
    Io(std::io::Error),
    /// A node exited unexpectedly or did not stop cleanly.
    #[error("{0}")]
    Node(String),
    /// The test could not be completed, or the cluster failed it.
    #[error("{0}")]
    Check(String),
}
