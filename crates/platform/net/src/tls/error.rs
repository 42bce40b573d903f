//! The error of an unusable certificate, key or CA file.

use std::path::{Path, PathBuf};

/// The reason a certificate, key or CA file cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}: {reason}")]
pub struct TlsError {
    /// The file.
    pub path: PathBuf,
    /// The problem with the file.
    pub reason: String,
}

impl TlsError {
    pub(super) fn new(path: &Path, reason: impl ToString) -> Self {
        Self { path: path.to_owned(), reason: reason.to_string() }
    }
}
