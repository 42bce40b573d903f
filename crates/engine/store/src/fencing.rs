//! The two files that keep an old cluster from serving after `counterfoil recover` has replaced it with a new cluster.
//!
//! The recovered node lists the old clusters in its `PREDECESSORS` file. When a node of an old cluster learns of the
//! recovery, it writes a `SUPERSEDED` file, so that it stays stopped even if it cannot reach the recovered node later.

use std::path::Path;

use crate::identity::ClusterId;
use crate::{Disk, StoreError};

/// The file that lists the replaced clusters: one cluster id per line, in hexadecimal.
const PREDECESSORS: &str = "PREDECESSORS";

/// The file that marks a data directory's cluster as superseded. It holds the reason as text, but only its existence
/// matters.
const SUPERSEDED: &str = "SUPERSEDED";

/// Returns the clusters that this data directory was recovered from.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn predecessors(disk: &Disk, dir: &Path) -> Result<Vec<ClusterId>, StoreError> {
    let bytes = disk.read_file(&dir.join(PREDECESSORS))?.unwrap_or_default();
    let parse = |line: &str| u128::from_str_radix(line, 16).ok().map(ClusterId);
    Ok(String::from_utf8_lossy(&bytes).lines().filter_map(parse).collect())
}

/// Adds `predecessor`, if given, to the list of clusters that this data directory's new cluster supersedes.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn record_recovery(disk: &Disk, dir: &Path, predecessor: Option<ClusterId>) -> Result<(), StoreError> {
    let clusters = predecessors(disk, dir)?.into_iter().chain(predecessor);
    let lines: Vec<String> = clusters.map(|cluster| format!("{:032x}\n", cluster.0)).collect();
    disk.replace_file(&dir.join(PREDECESSORS), lines.concat().as_bytes())
}

/// Records that this data directory's cluster is superseded.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn mark_superseded(disk: &Disk, dir: &Path, reason: &str) -> Result<(), StoreError> {
    disk.replace_file(&dir.join(SUPERSEDED), format!("{reason}\n").as_bytes())
}

/// Removes the `SUPERSEDED` file, once the data directory belongs to a new cluster. The caller must fsync the
/// directory.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn clear_superseded(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    let path = dir.join(SUPERSEDED);
    if disk.exists(&path)? { disk.remove_file(&path) } else { Ok(()) }
}

/// Checks that a node may start on this data directory.
///
/// # Errors
/// Returns [`StoreError::Superseded`], or an I/O error.
pub fn ensure_not_superseded(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    let path = dir.join(SUPERSEDED);
    if disk.exists(&path)? { Err(StoreError::Superseded { path }) } else { Ok(()) }
}
