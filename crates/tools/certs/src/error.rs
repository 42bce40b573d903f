//! The crate's error type.

use std::path::{Path, PathBuf};

/// An error from a certificate directory.
#[derive(Debug, thiserror::Error)]
pub enum CertError {
    /// The certificate's name is invalid, unknown or already in use.
    #[error("{0}")]
    Name(String),
    /// A node's host is neither a host name nor an IP address.
    #[error(
        "{0:?} is not a name or an IP address at which a node can be reached; give one host per option, without a scheme, port or brackets"
    )]
    Host(String),
    /// A CA's certificate, key or revocation list cannot be used.
    #[error("{path}: {reason}")]
    Authority {
        /// The file.
        path: PathBuf,
        /// The problem, and what to do about it.
        reason: String,
    },
    /// A key or certificate could not be generated.
    #[error("failed to generate a certificate: {0}")]
    Generate(#[from] rcgen::Error),
    /// The index of issued certificates could not be parsed or serialized.
    #[error("invalid certificate index: {0}")]
    Index(String),
    /// A file or directory could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
}

/// Returns a function that adds `path` to an I/O error.
pub fn at(path: &Path) -> impl Fn(std::io::Error) -> CertError {
    move |source| CertError::File { path: path.to_owned(), source }
}
