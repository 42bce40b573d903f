//! The staging directory, `incoming/`, through which a node replaces its whole history with a received one.
//!
//! A node whose journal ends before the sender's base cannot continue that journal. It needs a new journal, new index
//! runs and a new snapshot, all or none:
//!
//! 1. *Stage*: the journal and the key runs are built in this directory, and fsynced.
//! 2. *Commit*: the snapshot file is renamed into this directory.
//! 3. *Roll forward*: the journal files and the runs move to their directories. The snapshot moves last.
//!
//! At startup, the staging directory is rolled forward if it contains a snapshot, and is emptied otherwise. Rolling
//! forward only renames files, so it can be repeated. The old journal segments, which are all before the new base,
//! move to `retired/`. Recovery then removes the old index runs.

use std::path::{Path, PathBuf};

use crate::file::LOCK_FILE;
use crate::index::RunName;
use crate::journal::retired::retire_segments;
use crate::recovery::DataDirs;
use crate::{Disk, StoreError};

/// Returns the staging directory of the node that has this snapshot directory.
pub(crate) fn directory(snapshots: &Path) -> PathBuf {
    snapshots.with_file_name("incoming")
}

/// Returns whether an installation is committed but not complete.
pub(crate) fn is_committed(disk: &Disk, staging: &Path) -> Result<bool, StoreError> {
    Ok(disk.exists(staging)? && disk.list(staging)?.iter().any(|name| is_snapshot(name)))
}

/// Completes an installation that was committed, or discards one that was not. The engine must not be running.
pub(crate) fn settle(disk: &Disk, dirs: &DataDirs) -> Result<(), StoreError> {
    let staging = directory(&dirs.snapshots);
    if !disk.exists(&staging)? {
        return Ok(());
    }
    // The previous process may have exited between a rename and its fsync.
    disk.sync_dir(&dirs.snapshots)?;
    disk.sync_dir(&staging)?;
    if is_committed(disk, &staging)? {
        tracing::info!("completing the interrupted installation of a snapshot");
        move_journal(disk, dirs)?;
        retire_segments(disk, &dirs.journal)?;
        move_files(disk, &staging, &dirs.index, is_run)?;
        move_files(disk, &staging, &dirs.snapshots, is_snapshot)?;
    }
    clear(disk, &staging)
}

/// Moves the staged journal into the journal's directory.
pub(crate) fn move_journal(disk: &Disk, dirs: &DataDirs) -> Result<(), StoreError> {
    let is_journal = |name: &str| !is_run(name) && !is_snapshot(name) && name != LOCK_FILE;
    move_files(disk, &directory(&dirs.snapshots), &dirs.journal, is_journal)
}

/// Durably removes all staged files.
pub(crate) fn clear(disk: &Disk, staging: &Path) -> Result<(), StoreError> {
    for name in disk.list(staging)? {
        disk.remove_file(&staging.join(name))?;
    }
    disk.sync_dir(staging)
}

fn move_files(disk: &Disk, staging: &Path, to: &Path, selects: impl Fn(&str) -> bool) -> Result<(), StoreError> {
    disk.create_dir(to)?;
    for name in disk.list(staging)?.iter().filter(|name| selects(name)) {
        disk.rename(&staging.join(name), &to.join(name))?;
    }
    disk.sync_dir(to)?;
    disk.sync_dir(staging)
}

fn is_snapshot(name: &str) -> bool {
    name.ends_with(super::SUFFIX)
}

pub(super) fn is_run(name: &str) -> bool {
    RunName::from_file_name(name).is_some()
}
