//! The two files that keep a cluster from serving after `counterfoil recover` has replaced it.
//!
//! The recovered node lists the clusters that it replaced in `PREDECESSORS`. A node of such a cluster that learns of
//! the recovery writes `SUPERSEDED`, so that it stays stopped even if the recovered node is unreachable later.

use std::path::Path;

use crate::identity::ClusterId;
use crate::{Disk, StoreError};

/// Holds one cluster id per line, in hexadecimal.
const PREDECESSORS: &str = "PREDECESSORS";

/// Holds the reason as text. Only its existence matters.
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

/// Prepares a data directory for a new cluster, which supersedes `predecessor` if one is given.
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

/// Removes the mark, once the data directory belongs to a new cluster. The caller must sync the directory.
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
