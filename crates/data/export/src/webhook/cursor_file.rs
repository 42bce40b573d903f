//! The file that stores a webhook's cursor.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use crate::{Cursor, SinkError};

/// A cursor file that this process has locked.
pub struct CursorFile {
    path: PathBuf,
    /// A separate file is locked, because saving replaces the cursor file.
    _lock: File,
}

impl CursorFile {
    /// Locks the file and returns its cursor, or `None` if the file does not exist.
    pub fn open(path: &Path) -> Result<(Self, Option<Cursor>), SinkError> {
        let failed = |cause| SinkError::Fatal(format!("failed to open the cursor file {}: {cause}", path.display()));
        let lock = File::create(path.with_added_extension("lock")).map_err(|error| failed(error.to_string()))?;
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => failed("another exporter is using it".to_owned()),
            TryLockError::Error(error) => failed(error.to_string()),
        })?;
        let corrupt = |error| failed(format!("it is corrupt ({error}); delete it and use --from-sequence to resume"));
        let cursor = match fs::read(path) {
            Ok(json) => Some(serde_json::from_slice(&json).map_err(corrupt)?),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(failed(error.to_string())),
        };
        Ok((Self { path: path.to_owned(), _lock: lock }, cursor))
    }

    /// Replaces the file atomically and durably. The call blocks, so cancelling a task cannot leave a write in progress.
    pub fn save(&self, cursor: &Cursor) -> Result<(), SinkError> {
        let replace = || {
            let temporary = self.path.with_added_extension("tmp");
            let mut file = File::create(&temporary)?;
            file.write_all(&serde_json::to_vec(cursor)?)?;
            file.sync_all()?;
            fs::rename(temporary, &self.path)?;
            File::open(self.path.with_file_name("."))?.sync_all()
        };
        replace().map_err(|error: io::Error| {
            SinkError::Retryable(format!("failed to write the cursor file {}: {error}", self.path.display()))
        })
    }
}
