//! The state directory: numbered databases, and a `CURRENT` file that names the active one.

use std::path::{Path, PathBuf};

use crate::file::Access;
use crate::{Disk, StoreError};

/// The number of interrupted attempts to open a database after which it is treated as corrupt.
pub(super) const OPEN_ATTEMPTS_MAX: u8 = 3;

/// The size of the copy buffer in bytes.
const COPY_BYTES: usize = 1 << 20;

pub(super) const CURRENT: &str = "CURRENT";
pub(super) const OPENING: &str = "OPENING";

/// Quarantines the current database by renaming it to `damaged-N`, or all databases if `CURRENT` is corrupt. Returns
/// the new path of the last one renamed, if any.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn quarantine(disk: &Disk, directory: &Path) -> Result<Option<PathBuf>, StoreError> {
    let numbers = match current(disk, directory) {
        Ok(None) => return Ok(None),
        Ok(Some(number)) => vec![number],
        Err(StoreError::Corrupt { .. }) => disk.list(directory)?.iter().filter_map(|name| name.parse().ok()).collect(),
        Err(error) => return Err(error),
    };
    let mut moved = None;
    for number in numbers {
        let (from, to) = (database_path(directory, number), quarantine_path(directory, number));
        // The database may have been moved already, before a crash.
        if disk.exists(&from)? {
            if disk.exists(&to)? {
                disk.remove_dir_all(&to)?;
            }
            disk.rename(&from, &to)?;
            moved = Some(to);
        }
    }
    disk.remove_file(&directory.join(CURRENT))?;
    if disk.exists(&directory.join(OPENING))? {
        disk.remove_file(&directory.join(OPENING))?;
    }
    disk.sync_dir(directory)?;
    Ok(moved)
}

/// Copies the current database to the directory `to`, where it can be opened. Returns whether a current database
/// exists.
///
/// # Errors
/// Returns an error if I/O fails or the `CURRENT` file is corrupt.
pub fn copy_current(disk: &Disk, directory: &Path, to: &Path) -> Result<bool, StoreError> {
    let Some(number) = current(disk, directory)? else { return Ok(false) };
    let (from, target) = (database_path(directory, number), database_path(to, number));
    disk.create_dir(&target)?;
    for name in disk.list(&from)?.iter().filter(|name| *name != "blobs") {
        let source = disk.open(&from.join(name), Access::Read)?;
        let copy = disk.open(&target.join(name), Access::Create)?;
        let mut buffer = vec![0; COPY_BYTES];
        let mut at = 0;
        loop {
            let count = source.read_at(&mut buffer, at)?;
            if count == 0 {
                break;
            }
            copy.write_at(&buffer[..count], at)?;
            at += count as u64;
        }
    }
    disk.replace_file(&to.join(CURRENT), format!("{number}\n").as_bytes())?;
    Ok(true)
}

pub(super) fn database_path(directory: &Path, number: u64) -> PathBuf {
    directory.join(format!("{number:06}"))
}

/// Returns the database number in `CURRENT`, or `None` if the file does not exist.
pub(super) fn current(disk: &Disk, directory: &Path) -> Result<Option<u64>, StoreError> {
    let path = directory.join(CURRENT);
    let Some(bytes) = disk.read_file(&path)? else { return Ok(None) };
    let number = std::str::from_utf8(&bytes).ok().and_then(|text| text.strip_suffix('\n')?.parse().ok());
    number.map(Some).ok_or_else(|| StoreError::corrupt(&path, 0, "invalid database number"))
}

/// Returns a number that no database uses, including quarantined ones.
pub(super) fn next_number(disk: &Disk, directory: &Path) -> Result<u64, StoreError> {
    let names = disk.list(directory)?;
    let numbers = names.iter().filter_map(|name| name.trim_start_matches("damaged-").parse::<u64>().ok());
    Ok(numbers.max().unwrap_or(0) + 1)
}

fn quarantine_path(directory: &Path, number: u64) -> PathBuf {
    directory.join(format!("damaged-{number}"))
}

/// Removes the incomplete databases that earlier runs left behind, and completes a quarantine that a crash interrupted.
pub fn remove_unfinished(disk: &Disk, directory: &Path) -> Result<(), StoreError> {
    if !disk.exists(directory)? {
        return Ok(());
    }
    let is_moved = |number| -> Result<bool, StoreError> {
        Ok(disk.exists(&quarantine_path(directory, number))? && !disk.exists(&database_path(directory, number))?)
    };
    match current(disk, directory) {
        Ok(Some(number)) if is_moved(number)? => {
            quarantine(disk, directory).and_then(|_| remove_others(disk, directory, 0))
        }
        Ok(number) => remove_others(disk, directory, number.unwrap_or(0)),
        // The `CURRENT` file is corrupt, so any database may be the current one. Delete nothing: opening the state
        // quarantines all databases.
        Err(StoreError::Corrupt { .. }) => Ok(()),
        Err(error) => Err(error),
    }
}

/// Removes all databases except `keep` and the newest quarantined one.
pub(super) fn remove_others(disk: &Disk, directory: &Path, keep: u64) -> Result<(), StoreError> {
    let names = disk.list(directory)?;
    let quarantine_number = |name: &str| name.strip_prefix("damaged-").and_then(|number| number.parse::<u64>().ok());
    let newest = names.iter().filter_map(|name| quarantine_number(name)).max();
    for name in &names {
        let stale = name.parse::<u64>().is_ok_and(|number| number != keep);
        if stale || (quarantine_number(name).is_some() && quarantine_number(name) != newest) {
            disk.remove_dir_all(&directory.join(name))?;
        }
    }
    disk.sync_dir(directory)
}

/// Counts an attempt to open this database in a file, and returns a corruption error if too many earlier attempts never
/// finished. The count is needed because sled can panic or hang on corrupt data, and in a release build a panic aborts
/// the process.
pub(super) fn note_attempt(disk: &Disk, directory: &Path, number: u64) -> Result<(), StoreError> {
    let path = directory.join(OPENING);
    let before = disk.read_file(&path)?.filter(|bytes| bytes.len() == 9 && bytes[..8] == number.to_le_bytes());
    let attempts = before.map_or(0, |bytes| bytes[8]);
    if attempts >= OPEN_ATTEMPTS_MAX {
        let reason = format!("the process exited while opening the database on each of the last {attempts} attempts");
        return Err(StoreError::corrupt(&database_path(directory, number), 0, reason));
    }
    let mut bytes = number.to_le_bytes().to_vec();
    bytes.push(attempts + 1);
    disk.replace_file(&path, &bytes)
}
