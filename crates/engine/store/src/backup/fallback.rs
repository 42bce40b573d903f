//! Restore with fallback around corrupt backups.
//!
//! Backups overlap, so another backup may hold the same data as a corrupt one. Backups that failed a check are avoided
//! from the start. If the restore itself finds corruption, it starts again without that part of the backup. If
//! the archive has lost events, it takes them from older backups. The restore point never changes. If no chain
//! reaches it, the restore fails with the last error.

use std::path::Path;

use super::check::{Finding, check_parts};
use super::control::Control;
use super::plan::{Catalogue, Goal, Plan};
use super::restore::{RestoreOptions, Restored, Tolerance, restore};
use super::vault::Vault;
use super::{BackupError, salvage};

/// Returns the backups to use for a restore to `goal`: the `usable` ones that have not failed a check, provided
/// that they still reach the goal.
fn without_known_corrupt(
    vault: &dyn Vault,
    usable: &Catalogue,
    all: &Catalogue,
    goal: &Goal,
) -> Result<Catalogue, BackupError> {
    let mut rest = usable.clone();
    loop {
        let Ok(plan) = rest.plan_among(all, goal) else { return Ok(usable.clone()) };
        let mut corrupt_backups = Vec::new();
        for manifest in plan.backups() {
            if Finding::load(vault, &manifest.id)?.is_some_and(|finding| finding.problem.is_some()) {
                corrupt_backups.push(manifest.id.clone());
            }
        }
        if corrupt_backups.is_empty() {
            return Ok(rest);
        }
        rest = corrupt_backups.iter().fold(rest, |rest, id| rest.without(id));
    }
}

/// Restores to `goal` like [`restore`], using any chain that reaches it. Calls `on_corrupt` for each corrupt backup
/// that it finds and skips. Also returns the catalogue that the successful restore used.
///
/// # Errors
/// Same as [`restore`].
pub fn restore_with_fallback(
    vault: &dyn Vault,
    all: &Catalogue,
    goal: &Goal,
    (dir, options, control): (&Path, &RestoreOptions, &Control),
    on_corrupt: &dyn Fn(&BackupError),
) -> Result<(Catalogue, Restored), BackupError> {
    with_least_loss(all, options.tolerance, &|all, tolerance| {
        let options = RestoreOptions { tolerance, ..options.clone() };
        let attempt = |plan: &Plan<'_>| restore(vault, plan, dir, &options, control);
        with_fallback(vault, all, goal, control, on_corrupt, &attempt)
    })
}

/// Calls `attempt` with each tolerance up to `allowed`, so that a restore omits only what no backup has.
///
/// # Errors
/// Returns the error of the last attempt.
pub fn with_least_loss<T>(
    all: &Catalogue,
    allowed: Tolerance,
    attempt: &dyn Fn(&Catalogue, Tolerance) -> Result<T, BackupError>,
) -> Result<T, BackupError> {
    for tolerance in
        [Tolerance::Nothing, Tolerance::MissingEvents, Tolerance::MissingIds].into_iter().filter(|it| *it < allowed)
    {
        match attempt(all, tolerance) {
            Err(BackupError::Archive { .. } | BackupError::MissingIds { .. } | BackupError::NotRestorable { .. }) => {}
            Err(error) if error.is_corruption() => {}
            result => return result,
        }
    }
    match allowed {
        Tolerance::AnyHistory => attempt(&salvage::with_missing_parts(all), allowed),
        _ => attempt(all, allowed),
    }
}

/// Calls `attempt` with plans for `goal` until one succeeds. See [`restore_with_fallback`].
///
/// # Errors
/// Returns the error of the last attempt.
pub fn with_fallback<T>(
    vault: &dyn Vault,
    all: &Catalogue,
    goal: &Goal,
    control: &Control,
    on_corrupt: &dyn Fn(&BackupError),
    attempt: &dyn Fn(&Plan<'_>) -> Result<T, BackupError>,
) -> Result<(Catalogue, T), BackupError> {
    let mut rest = all.clone();
    loop {
        let preferred = without_known_corrupt(vault, &rest, all, goal)?;
        let plan = preferred.plan_among(all, goal)?;
        let error = match attempt(&plan) {
            Ok(result) => return Ok((preferred, result)),
            Err(error) => error,
        };
        let others = match &error {
            BackupError::Archive { events, .. } => rest.without_archive_from(events.first),
            BackupError::MissingIds { .. } => plan.image.map_or_else(|| rest.clone(), |it| rest.without_image(it)),
            error if error.is_corruption() => match error.object().and_then(|object| rest.without_part(object)) {
                Some(others) => others,
                None => without_corrupt(vault, &rest, &plan, control)?,
            },
            _ => return Err(error),
        };
        if others.backups == rest.backups || others.plan_among(all, goal).is_err() {
            return Err(error);
        }
        if error.is_corruption() {
            on_corrupt(&error);
        }
        rest = others;
    }
}

/// Reads the backups of a plan, and returns the catalogue without the corrupt ones.
fn without_corrupt(
    vault: &dyn Vault,
    all: &Catalogue,
    plan: &Plan<'_>,
    control: &Control,
) -> Result<Catalogue, BackupError> {
    let mut rest = all.clone();
    for manifest in plan.backups() {
        match check_parts(vault, manifest, control) {
            Err(error) if error.is_corruption() => rest = rest.without(&manifest.id),
            result => result?,
        }
    }
    Ok(rest)
}
