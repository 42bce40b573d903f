//! Reads a file from disk.

use std::path::Path;

use crate::base::{FILE_BYTES_MAX, ImportError, too_large};

/// A text file or a workbook to import.
#[derive(Debug, Clone, Default)]
pub struct InputFile {
    /// The name that reports and errors show.
    pub name: String,
    /// The contents.
    pub bytes: Vec<u8>,
}

impl InputFile {
    /// Reads a file from disk.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable or too large.
    pub fn read(path: &Path) -> Result<Self, ImportError> {
        Ok(Self { name: path.display().to_string(), bytes: bytes_up_to(path, FILE_BYTES_MAX)? })
    }
}

/// Reads a file, after checking its size.
pub fn bytes_up_to(path: &Path, bytes_max: u64) -> Result<Vec<u8>, ImportError> {
    let file = |source| ImportError::Io { path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(file)?.len() > bytes_max {
        return Err(ImportError::in_file(path, too_large(bytes_max)));
    }
    std::fs::read(path).map_err(file)
}
