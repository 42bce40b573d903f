//! The errors that stop a gateway or end a connection.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;

use counterfoil_client::ClientError;
use counterfoil_net::tls::TlsError;

/// The text of a Logout for a failure of the gateway or the cluster.
pub(crate) const UNAVAILABLE: &str = "the service is unavailable; log on again";

/// The reason why a gateway did not start or a connection ended.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The configuration is invalid.
    #[error("invalid configuration: {0}")]
    Config(String),
    /// A port could not be opened.
    #[error("failed to listen on {0}: {1}")]
    Listen(SocketAddr, io::Error),
    /// A file could not be read or written.
    #[error("failed to access {0}: {1}")]
    File(PathBuf, io::Error),
    /// A certificate or key is invalid.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// A request to the cluster failed.
    #[error("a request to the cluster failed: {0}")]
    Cluster(#[from] ClientError),
    /// The client's connection failed.
    #[error("the connection failed: {0}")]
    Connection(io::Error),
    /// The session cannot start or continue. The text may be sent to the client.
    #[error("{0}")]
    Session(String),
}

impl Error {
    pub(crate) fn session(text: impl Into<String>) -> Self {
        Self::Session(text.into())
    }

    /// Returns the text of a Logout, which does not reveal paths or the cluster's addresses.
    pub(crate) fn client_text(&self) -> String {
        match self {
            Self::Session(text) => text.clone(),
            Self::Cluster(ClientError::Refused(refusal)) => refusal.to_string(),
            _ => UNAVAILABLE.to_owned(),
        }
    }
}

/// Returns `None` if a lookup failed because its key is invalid, or the object does not exist or may not be read.
pub(crate) fn found<T>(result: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    use tonic::Code::{InvalidArgument, NotFound, PermissionDenied};
    match result {
        Err(ClientError::Refused(it)) if matches!(it.code, NotFound | InvalidArgument | PermissionDenied) => Ok(None),
        other => other.map(Some),
    }
}
