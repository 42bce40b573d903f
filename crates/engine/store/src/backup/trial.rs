//! The test restore: a real restore, with the same checks and fallbacks, into a scratch directory.

use std::path::Path;

use super::fallback::with_fallback;
use super::manifest::{Manifest, PartKind};
use super::plan::{Catalogue, Goal, Plan};
use super::restore::{RestoreOptions, Tolerance, restore, restore_without_state};
use super::vault::Vault;
use super::{BackupError, Control};
use crate::archive::Archive;
use crate::identity::ClusterId;
use crate::{Disk, StoreError};
use counterfoil_core::injected_bugs::{self, Bug};

/// The typical memory use of one state record in bytes, counting its page and the ledger.
const STATE_BYTES_PER_RECORD: u64 = 512;

/// An estimated upper bound for the bytes of state that one byte of a log part produces.
const STATE_BYTES_PER_LOG_BYTE: u64 = 8;

/// An estimated upper bound for the disk bytes that a test restore uses per backup byte, including temporary copies.
const RESTORED_BYTES_PER_BYTE: u64 = 2;

/// An estimated upper bound for the disk bytes of an event's command id.
const KEY_BYTES_PER_EVENT: u64 = 48;

/// The location and limits of a test restore.
#[derive(Debug, Clone, Copy)]
pub struct Scratch<'a> {
    /// The scratch directory, which is always removed afterwards.
    pub scratch_dir: &'a Path,
    /// The disk that holds the directory.
    pub disk: &'a Disk,
    /// The archive that the backups may refer to.
    pub archive: &'a Archive,
    /// The memory limit for the restored state, in bytes. If the state's estimated size is larger, the test restore
    /// does not build the state or replay the log. It still reads and verifies every object that a real restore reads.
    pub state_bytes_max: u64,
}

/// Test-restores a backup. Returns whether the log was replayed. `catalogue` must have been read without a cache.
///
/// # Errors
/// Returns a [`BackupError`] if the restore fails or the disk has too little free space.
pub fn trial(
    vault: &dyn Vault,
    catalogue: &Catalogue,
    id: &str,
    scratch: Scratch<'_>,
    control: &Control,
) -> Result<bool, BackupError> {
    let Scratch { scratch_dir, disk, archive, state_bytes_max } = scratch;
    let skips_archive = injected_bugs::is_active(Bug::TestRestoreSkipsArchive);
    let options = RestoreOptions {
        disk: disk.clone(),
        cluster: ClusterId::random(),
        archive: archive.clone(),
        rewind_to: None,
        tolerance: if skips_archive { Tolerance::MissingIds } else { Tolerance::Nothing },
    };
    let attempt = |plan: &Plan<'_>| {
        disk.remove_dir_if_exists(scratch_dir)?;
        let applies = state_bytes(plan) <= state_bytes_max;
        check_room(plan, applies, scratch_dir, disk)?;
        match applies {
            true => restore(vault, plan, scratch_dir, &options, control).map(|_| true),
            false => restore_without_state(vault, plan, scratch_dir, &options, control).map(|()| false),
        }
    };
    let on_skip = |problem: &BackupError| tracing::warn!(%problem, "the test restore uses other backups instead");
    let restored = with_fallback(vault, catalogue, &Goal::Backup(id.to_owned()), control, &on_skip, &attempt);
    let removed = disk.remove_dir_if_exists(scratch_dir);
    let (_, applies) = restored?;
    removed?;
    Ok(applies)
}

/// Returns an error if the test restore could fill the disk, because the running node needs space on the same disk.
fn check_room(plan: &Plan<'_>, applies: bool, scratch_dir: &Path, disk: &Disk) -> Result<(), BackupError> {
    let bytes = |manifest: &Manifest| {
        let written = manifest.parts.iter().filter(|part| applies || part.holds != PartKind::Log);
        written.map(|part| part.bytes).sum::<u64>()
    };
    let archived_ids =
        plan.base.filter(|_| plan.keys.is_none()).map_or(0, |it| it.sequence.saturating_sub(it.key_horizon));
    let copied: u64 = plan.backups().into_iter().map(bytes).sum();
    let needed =
        copied.saturating_mul(RESTORED_BYTES_PER_BYTE).saturating_add(archived_ids.saturating_mul(KEY_BYTES_PER_EVENT));
    let parent = scratch_dir.parent().unwrap_or(scratch_dir);
    if disk.free_bytes(parent)? < needed {
        return Err(
            StoreError::Full { what: "test-restore a backup in", path: scratch_dir.to_owned(), at: None }.into()
        );
    }
    Ok(())
}

/// Estimates the size in bytes of the state that a restore builds.
fn state_bytes(plan: &Plan<'_>) -> u64 {
    match plan.image.and_then(|manifest| manifest.image.as_ref()) {
        Some(image) => image.records.saturating_mul(STATE_BYTES_PER_RECORD),
        None => {
            let parts = plan.log.iter().flat_map(|manifest| manifest.parts_of(PartKind::Log));
            parts.map(|part| part.bytes).sum::<u64>().saturating_mul(STATE_BYTES_PER_LOG_BYTE)
        }
    }
}
