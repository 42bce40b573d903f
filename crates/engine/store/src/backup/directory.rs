//! Lists a target that is a directory. The `object_store` crate fails a whole listing at one file whose name it does
//! not accept, and people keep other files on a share.

use std::fs::DirEntry;
use std::io::{ErrorKind, Result};
use std::path::Path;
use std::time::UNIX_EPOCH;

use super::vault::Listed;

/// The deepest object is `archive/CLUSTER/SEGMENT/UPLOAD/FILE`. The limit also ends a loop of symbolic links.
const DEPTH_MAX: usize = 5;

/// Adds the files below `directory` whose names an object could have.
pub(super) fn list(root: &Path, directory: &str, found: &mut Vec<Listed>) -> Result<()> {
    let entries = match root.join(directory).read_dir() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        Err(error) if error.kind() == ErrorKind::NotADirectory && root.is_dir() => return Ok(()),
        entries => entries?,
    };
    for entry in entries {
        match add(root, directory, &entry?, found) {
            // The file has just been deleted, or is not this user's. If it is needed, it counts as missing.
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::PermissionDenied) => {}
            result => result?,
        }
    }
    Ok(())
}

fn add(root: &Path, directory: &str, entry: &DirEntry, found: &mut Vec<Listed>) -> Result<()> {
    let file_name = entry.file_name();
    if !file_name.as_encoded_bytes().iter().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(byte)) {
        return Ok(());
    }
    let name = format!("{directory}/{}", file_name.display());
    let metadata = entry.path().metadata()?;
    if metadata.is_file() {
        let written_ms = metadata.modified()?.duration_since(UNIX_EPOCH).map_or(0, |age| age.as_millis() as u64);
        found.push(Listed { name, bytes: metadata.len(), written_ms });
    } else if metadata.is_dir() && name.split('/').count() < DEPTH_MAX {
        list(root, &name, found)?;
    }
    Ok(())
}
