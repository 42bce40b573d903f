//! Verifies the backups in a target on request, without a running cluster.

use counterfoil_machine::Instant;

use super::check::{Finding, check_parts};
use super::fallback::with_fallback;
use super::inspect::{Damage, Extent, Inspector, Suspects};
use super::plan::{Catalogue, Goal, Plan};
use super::preflight::preflight;
use super::restore::Tolerance;
use super::trial::{Scratch, trial};
use super::vault::{MANIFESTS, PARTS, Vault};
use super::{BackupError, Control, Manifest};
use crate::archive::Archive;
use crate::{Disk, StoreError};

/// The result of verifying one backup.
#[derive(Debug)]
pub struct Verification<'a> {
    /// The backup.
    pub manifest: &'a Manifest,
    /// Why the backup is corrupt or cannot be restored; `None` if it is intact.
    pub problem: Option<BackupError>,
    /// Whether a test restore replayed the log and compared the final state digest.
    pub log_applied: bool,
    /// The duration of the verification.
    pub seconds: f64,
}

/// Returns the backups that have all their objects and have not failed a check. Reads no intact parts.
///
/// # Errors
/// Returns [`BackupError::Target`].
pub fn intact_backups(vault: &dyn Vault, catalogue: &Catalogue) -> Result<Catalogue, BackupError> {
    let control = Control::default();
    let mut inspector = Inspector::new(vault, &Suspects::default(), &control);
    inspector.list(&[MANIFESTS, PARTS])?;
    let mut backups = Vec::new();
    for manifest in &catalogue.backups {
        let has_failed = Finding::load(vault, &manifest.id)?.is_some_and(|finding| finding.problem.is_some());
        if !has_failed && !inspector.check(&manifest.objects(), Extent::Listing)?.iter().any(Damage::is_total) {
            backups.push(manifest.clone());
        }
    }
    Ok(Catalogue { backups })
}

/// Checks every part of the backup `id`, or of all backups if `id` is `None`, and that the archive has the volumes that
/// each refers to. With `test_restore`, also restores each backup into a temporary directory.
///
/// # Errors
/// Returns an error if there is no backup `id`, or if a check fails for a reason other than the backup's contents.
pub fn verify_backups<'a>(
    vault: &dyn Vault,
    archive: &Archive,
    catalogue: &'a Catalogue,
    id: Option<&str>,
    test_restore: bool,
) -> Result<Vec<Verification<'a>>, BackupError> {
    let control = Control::default();
    let targets = Some(vault.copies()).filter(|copies| !copies.is_empty()).unwrap_or_else(|| vec![vault]);
    let mut results = Vec::new();
    for manifest in catalogue.backups.iter().filter(|manifest| id.is_none_or(|id| id == manifest.id)) {
        let started = Instant::now();
        let parts = targets.iter().try_for_each(|target| check_parts(*target, manifest, &control));
        let checked = parts.and_then(|()| match test_restore {
            true => restore_to_temp_dir(vault, archive, catalogue, manifest),
            false => check_archive(vault, archive, catalogue, manifest).map(|()| false),
        });
        let log_applied = matches!(checked, Ok(true));
        let problem = match checked {
            Ok(_) => None,
            Err(
                error @ (BackupError::NotRestorable { .. }
                | BackupError::Archive { .. }
                | BackupError::MissingIds { .. }),
            ) => Some(error),
            Err(error) if error.is_corruption() => Some(error),
            Err(error) => return Err(error),
        };
        results.push(Verification { manifest, problem, log_applied, seconds: started.elapsed().as_secs_f64() });
    }
    match id {
        Some(id) if results.is_empty() => Err(BackupError::Unknown { id: id.to_owned() }),
        _ => Ok(results),
    }
}

fn check_archive(
    vault: &dyn Vault,
    archive: &Archive,
    all: &Catalogue,
    manifest: &Manifest,
) -> Result<(), BackupError> {
    if manifest.base.is_none() {
        return Ok(());
    }
    let control = Control::default();
    let attempt = |plan: &Plan<'_>| preflight(vault, plan, archive, Tolerance::Nothing, &control);
    with_fallback(vault, all, &Goal::Backup(manifest.id.clone()), &control, &|_| {}, &attempt).map(drop)
}

fn restore_to_temp_dir(
    vault: &dyn Vault,
    archive: &Archive,
    catalogue: &Catalogue,
    manifest: &Manifest,
) -> Result<bool, BackupError> {
    let temp =
        tempfile::tempdir().map_err(|error| StoreError::io("create a directory in", &std::env::temp_dir(), error))?;
    let dir = temp.path().join("trial");
    let scratch = Scratch { scratch_dir: &dir, disk: &Disk::real(), archive, state_bytes_max: u64::MAX };
    trial(vault, catalogue, &manifest.id, scratch, &Control::default())
}
