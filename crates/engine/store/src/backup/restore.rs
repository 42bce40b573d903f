//! Restores a backup into a new data directory.
//!
//! The backup's image is installed as a snapshot, the journal is written up to that snapshot, and the engine opens the
//! directory as it would after a crash. The log is then replayed. The resulting records must match the backed-up journal
//! byte for byte, and at the end of each backup the state digest must match that backup's manifest. Any mismatch fails
//! the restore.
//!
//! If the plan has a [`Base`](super::base::Base), the journal starts there, as on a node that has pruned its journal.
//! The command ids up to the base come from the backups or, if those are older than feature level 4, from the archive.
//!
//! An interrupted restore can be resumed: each step detects and keeps the work already completed. Until the restore
//! finishes, a marker file prevents a node from starting on the directory. A restore that sets the ledger's time back
//! is the exception: it restarts from the beginning, because it may already have changed timestamps, so that its files
//! no longer match the backups.

use std::path::Path;
use std::sync::Arc;

use super::control::Control;
use super::journal::write_journal;
use super::manifest::PartKind;
use super::part::{Entries, Records, blame, fetch_file};
use super::plan::Plan;
use super::preflight::preflight;
use super::privileges::Privileges;
use super::replay::Replay;
use super::rewind::cap_timestamps;
use super::vault::Vault;
use super::{BackupError, keys, salvage};
use crate::archive::Archive;
use crate::checkpoint::Checkpoint;
use crate::engine::{Engine, EngineOptions};
use crate::file::{DirLock, LOCK_FILE, UNFINISHED_SUFFIX};
use crate::identity::ClusterId;
use crate::recovery::DataDirs;
use crate::snapshot::{self, file as snapshot_file};
use crate::{Disk, Position, StoreError};
use counterfoil_core::StateDigest;
use counterfoil_core::archive::EventRange;
use counterfoil_core::codec::Decode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::types::{LogIndex, PrincipalName, Sequence, Timestamp};

/// The marker file that identifies the restore in progress in a directory.
const RESTORING: &str = "RESTORING";

/// The directory that a new ext4 file system has in its root.
const LOST_AND_FOUND: &str = "lost+found";

/// The temporary file for the image while it is downloaded.
const FETCHED: &str = "image.fetched";

/// Restore configuration.
#[derive(Debug, Clone)]
pub struct RestoreOptions {
    /// The disk.
    pub disk: Disk,
    /// The new cluster id. It must differ from the old one so that the two clusters cannot be confused.
    pub cluster: ClusterId,
    /// The archive of the cluster that made the backups. The restore only reads it, and leaves this handle unchanged.
    pub archive: Archive,
    /// The latest allowed time. If the restored ledger's time is later, the restore sets it back to this time, and
    /// replaces every later timestamp in the journal with this time.
    pub rewind_to: Option<Timestamp>,
    /// What the restored ledger may lack.
    pub tolerance: Tolerance,
}

/// What an operator allows a restored ledger to lack. Its state is always complete.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tolerance {
    /// Only the events whose loss was accepted before the newest backup.
    #[default]
    Nothing,
    /// Any archived events.
    MissingEvents,
    /// Any archived events, and their command ids.
    MissingIds,
    /// Any events before the image, and their command ids.
    AnyHistory,
}

/// What a restored ledger lacks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Gaps {
    /// The volumes in which events cannot be read.
    pub events: Vec<EventRange>,
    /// The events whose commands would be executed again if they were retried.
    pub ids: Vec<EventRange>,
}

/// The result of a restore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Restored {
    /// The last entry that was applied; `None` before the first.
    pub position: Option<Position>,
    /// The last event.
    pub sequence: Sequence,
    /// The time of the ledger.
    pub time: Timestamp,
    /// The digest of the state.
    pub digest: StateDigest,
    /// The number of records in the state.
    pub records: u64,
    /// The first administrator, if access control is enabled. A ledger with access control always has an administrator.
    pub administrator: Option<PrincipalName>,
    /// The access that the ledger grants.
    pub privileges: Privileges,
    /// The number of forks in the restored history.
    pub forks: usize,
    /// The first event whose time was set back, if any.
    pub first_retimed: Option<Sequence>,
    /// What the ledger lacks.
    pub gaps: Gaps,
}

/// Checks that the directory has no unfinished restore.
///
/// # Errors
/// Returns [`StoreError::Unfinished`] if it has one, or an I/O error.
pub fn ensure_no_unfinished_restore(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    let path = dir.join(RESTORING);
    if disk.exists(&path)? { Err(StoreError::Unfinished { path }) } else { Ok(()) }
}

/// Durably removes the marker of an unfinished restore.
///
/// # Errors
/// Returns an error if I/O fails.
pub fn finish(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    disk.remove_file(&dir.join(RESTORING))?;
    disk.sync_dir(dir)
}

/// Restores the state, journal and index into `dir`, which must be empty or hold an interrupted run of the same
/// restore. On return the directory has no log or identity yet, and keeps its marker until [`finish`].
///
/// # Errors
/// Returns a [`BackupError`]. The directory is then usable only for retrying the restore.
pub fn restore(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dir: &Path,
    options: &RestoreOptions,
    control: &Control,
) -> Result<Restored, BackupError> {
    let disk = &options.disk;
    let (_lock, gaps, placeholders) = write_files(vault, plan, dir, options, control)?;
    let plan = if placeholders.is_empty() { plan.clone() } else { salvage::comparing_digests(plan) };
    let replay = |engine| Replay { vault, plan: &plan, control, engine }.finish(options, gaps, &placeholders);
    let restored = with_engine(dir, options, plan.start().position(), replay);
    if let Err(BackupError::ArchivedFuture { .. } | BackupError::DependsOnLost { .. }) = restored {
        // This restore can never finish, so leave the directory usable for another one.
        remove_output(disk, dir)?;
        finish(disk, dir)?;
    }
    let (mut restored, lost) = restored?;
    if let Some(volume) = lost {
        salvage::prune(disk, &DataDirs::of(dir), &volume, restored.sequence, control)?;
        with_engine(dir, options, restored.position, |engine| Ok(engine.close()?))?;
    }
    if options.rewind_to == Some(restored.time) {
        let capped = cap_timestamps(disk, &DataDirs::of(dir).journal, restored.sequence, restored.time, control)?;
        restored.first_retimed = capped.into_iter().chain(restored.first_retimed).min();
    }
    Ok(restored)
}

/// Opens the engine at the snapshot with this position, or later, and runs its persister during `work`.
fn with_engine<T>(
    dir: &Path,
    options: &RestoreOptions,
    position: Option<Position>,
    work: impl FnOnce(Engine) -> Result<T, BackupError>,
) -> Result<T, BackupError> {
    let engine_options = EngineOptions {
        disk: options.disk.clone(),
        cluster: options.cluster,
        log_purged: position,
        archive: options.archive.for_bulk_transfer(&Arc::default()),
        ..EngineOptions::default()
    };
    let (engine, persister) = Engine::open(dir, engine_options)?;
    std::thread::scope(|threads| {
        let writing = threads.spawn(|| persister.run());
        let result = work(engine);
        let written = writing.join().unwrap_or(Err(StoreError::Closed));
        result.and_then(|value| Ok(written.map(|()| value)?))
    })
}

/// Like [`restore`] to the end of a backup, but without building the state. Writes the image and the journal, and
/// checks that the log reaches the end and that every record has a log entry. Uses little memory for any state size.
///
/// # Errors
/// Same as [`restore`].
pub(super) fn restore_without_state(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dir: &Path,
    options: &RestoreOptions,
    control: &Control,
) -> Result<(), BackupError> {
    let _lock = write_files(vault, plan, dir, options, control)?;
    let start = plan.start();
    let mut entries = Entries::new(vault, &plan.log, start.next_index());
    let mut records = Records::new(vault, &plan.records, start.sequence().plus(1));
    let (mut next, mut sequence) = (start.next_index(), start.sequence());
    let last = plan.log.last().map_or(start, |manifest| manifest.end);
    while next < last.next_index() {
        let corruption_error = |object: &str, reason: String| BackupError::Corrupt { part: object.to_owned(), reason };
        let Some(entry) = entries.next()? else {
            return Err(corruption_error(entries.object(), format!("the log ends before entry {next}")));
        };
        if let Some(Err(error)) = entry.proposal.as_deref().map(Proposal::from_bytes) {
            return Err(corruption_error(entries.object(), format!("entry {next}: {error}")));
        }
        while let Some(stored) = records.peek()?
            && stored.record.stamp.index <= entry.position.index
        {
            if stored.record.stamp.index < entry.position.index {
                return Err(BackupError::OtherRecord { sequence: stored.record.sequence });
            }
            sequence = stored.record.view().last_sequence();
            records.next()?;
        }
        control.check()?;
        next = LogIndex(entry.position.index.0 + 1);
    }
    if sequence != last.sequence() && !plan.records.is_empty() {
        return Err(BackupError::OtherRecord { sequence: sequence.plus(1) });
    }
    Ok(())
}

/// Writes the image, the command ids and the journal up to the image, unless an interrupted restore already has.
/// Also returns the ranges of the journal that are placeholders.
fn write_files(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dir: &Path,
    options: &RestoreOptions,
    control: &Control,
) -> Result<(DirLock, Gaps, Vec<EventRange>), BackupError> {
    let archived = preflight(vault, plan, &options.archive, options.tolerance, control)?;
    let lock = begin(dir, plan, options)?;
    let dirs = DataDirs::of(dir);
    let mut gaps = Gaps { events: archived.missing, ids: Vec::new() };
    let mut placeholders = Vec::new();
    if !options.disk.exists(&dirs.state)? {
        install_image(vault, plan, &dirs, options, control)?;
        gaps.ids = keys::install(vault, (plan, &archived.volumes), &dirs.index, options, control)?;
        placeholders = write_journal(vault, plan, &dirs, options, control)?;
    }
    Ok((lock, gaps, placeholders))
}

/// Removes everything that the restore has written, except the lock file and the marker.
fn remove_output(disk: &Disk, dir: &Path) -> Result<(), StoreError> {
    for name in disk.list(dir)?.iter().filter(|name| !matches!(name.as_str(), LOCK_FILE | RESTORING | LOST_AND_FOUND)) {
        let path = dir.join(name);
        disk.remove_dir_all(&path).or_else(|_| disk.remove_file(&path))?;
    }
    disk.sync_dir(dir)
}

/// Locks the directory and writes the marker. If a marker exists, it must describe a restore to the same point. That
/// restore is resumed if it used the same backups and left nothing out, and starts again otherwise.
fn begin(dir: &Path, plan: &Plan<'_>, options: &RestoreOptions) -> Result<DirLock, BackupError> {
    let RestoreOptions { disk, cluster, rewind_to, tolerance, .. } = options;
    let journal: Vec<&str> = plan.journal.iter().map(|manifest| manifest.id.as_str()).collect();
    let image = plan.image.map_or("none", |manifest| manifest.id.as_str());
    // The marker does not list the backups that supply the log, because the restored directory is the same whichever
    // backups supply it.
    let mut mark =
        format!("cluster {:032x}\nimage {image}\njournal {}\nuntil {:?}\n", cluster.0, journal.join(" "), plan.until);
    if let Some(base) = plan.base {
        mark += &format!("base {}\n", base.sequence);
    }
    if rewind_to.is_some() {
        mark += "rewind\n";
    }
    if *tolerance >= Tolerance::MissingIds {
        mark += "missing ids\n";
    }
    let can_resume = rewind_to.is_none() && *tolerance < Tolerance::MissingIds;
    disk.create_dir(dir)?;
    let lock = disk.lock_dir(dir)?;
    let path = dir.join(RESTORING);
    match disk.read_file(&path)? {
        Some(found) if found == mark.as_bytes() && can_resume => {}
        Some(found) if goal_of(&String::from_utf8_lossy(&found)).eq(goal_of(&mark)) => {
            remove_output(disk, dir)?;
            disk.replace_file(&path, mark.as_bytes())?;
        }
        Some(_) => return Err(StoreError::Unfinished { path }.into()),
        None if is_unused(disk, dir)? => disk.replace_file(&path, mark.as_bytes())?,
        None => return Err(StoreError::NotEmpty { path: dir.to_owned() }.into()),
    }
    Ok(lock)
}

/// Returns the lines of a marker that identify the new cluster and the restore point.
fn goal_of(marker: &str) -> impl Iterator<Item = &str> {
    marker.lines().filter(|line| line.starts_with("cluster ") || line.starts_with("until "))
}

/// Returns whether the directory is empty, apart from files left by a restore interrupted before it wrote its marker.
fn is_unused(disk: &Disk, dir: &Path) -> Result<bool, StoreError> {
    let unfinished = format!("{RESTORING}.{UNFINISHED_SUFFIX}");
    Ok(disk.list(dir)?.iter().all(|name| [LOCK_FILE, LOST_AND_FOUND, &unfinished].contains(&name.as_str())))
}

/// Downloads and verifies the image, and installs it as a snapshot of the new cluster.
fn install_image(
    vault: &dyn Vault,
    plan: &Plan<'_>,
    dirs: &DataDirs,
    options: &RestoreOptions,
    control: &Control,
) -> Result<(), BackupError> {
    let disk = &options.disk;
    disk.create_dir(&dirs.snapshots)?;
    let Some((manifest, facts)) = plan.image.and_then(|manifest| Some((manifest, manifest.image.as_ref()?))) else {
        return Ok(());
    };
    let position = facts.at.position().unwrap_or_default();
    let path = dirs.snapshots.join(snapshot::file_name(position));
    if disk.exists(&path)? {
        return Ok(());
    }
    let fetched = dirs.snapshots.join(FETCHED);
    let parts: Vec<_> = manifest.parts_of(PartKind::Image).collect();
    fetch_file(vault, (manifest, &parts), disk, &fetched, control)?;
    let image = format!("the image of backup {}", manifest.id);
    let corruption_error = |reason: &str| BackupError::Corrupt { part: image.clone(), reason: reason.to_owned() };
    // The copy drops the old cluster's membership, which does not apply to the new cluster.
    let unfinished = path.with_extension(snapshot::UNFINISHED);
    let header = snapshot_file::copy_for_cluster(disk, &fetched, &unfinished, options.cluster);
    let header = header.map_err(|error| blame(&image, error))?;
    let Checkpoint { position: found, sequence, digest, .. } = header.checkpoint;
    if Some(header.cluster) != manifest.cluster() {
        return Err(corruption_error("the image belongs to another cluster"));
    }
    if found != Some(position) || sequence != facts.at.sequence() || Some(digest) != facts.digest() {
        return Err(corruption_error("the image's state does not match the manifest"));
    }
    disk.rename(&unfinished, &path)?;
    Ok(disk.remove_file(&fetched)?)
}
