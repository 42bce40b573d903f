//! A restore that finds its way past damaged backups.
//!
//! Backups overlap: what one was to hold, another may hold, too. What checks have found says where not to go; what nobody
//! has found yet the restore comes upon itself, and begins again on another way. The point is always the one that was
//! asked for. Where no way leads there, the first damage is told.

use std::path::Path;

use super::check::{Finding, check_parts};
use super::control::Control;
use super::plan::{Catalogue, Goal, Plan};
use super::restore::{RestoreOptions, Restored, clear, restore};
use super::vault::Vault;
use super::{BackupError, Manifest};
use crate::StoreError;

/// The backups of which a restore to `goal` is best made: without those that were found damaged, if the others lead there.
///
/// # Errors
/// When the target cannot be read.
pub fn without_known_damage(vault: &dyn Vault, all: &Catalogue, goal: &Goal) -> Result<Catalogue, BackupError> {
    let mut rest = all.clone();
    loop {
        let Ok(plan) = rest.plan_among(all, goal) else { return Ok(all.clone()) };
        let mut damaged = Vec::new();
        for manifest in plan.backups() {
            if Finding::load(vault, &manifest.id)?.is_some_and(|finding| finding.problem.is_some()) {
                damaged.push(manifest.id.clone());
            }
        }
        if damaged.is_empty() {
            return Ok(rest);
        }
        rest = damaged.iter().fold(rest, |rest, id| rest.without(id));
    }
}

/// Restores to `goal` as [`restore`] does, on whichever way leads there. `passed` hears of each damaged backup that is
/// passed by. Returns the backups that it was made of, too.
///
/// # Errors
/// As [`restore`].
pub fn restore_by_any_way(
    vault: &dyn Vault,
    all: &Catalogue,
    goal: &Goal,
    (dir, options, control): (&Path, &RestoreOptions, &Control),
    passed: &dyn Fn(&BackupError),
) -> Result<(Catalogue, Restored), BackupError> {
    let mut rest = without_known_damage(vault, all, goal)?;
    loop {
        let plan = rest.plan_among(all, goal)?;
        let error = match restore(vault, &plan, dir, options, control) {
            Ok(restored) => return Ok((rest, restored)),
            Err(error) => error,
        };
        // One that was broken off may have been on another way already.
        let is_begun = matches!(error, BackupError::Store(StoreError::Unfinished { .. }));
        if !error.is_damage() && !is_begun {
            return Err(error);
        }
        let damaged = damaged(vault, &plan, control)?;
        let others = damaged.iter().fold(rest.clone(), |rest, (manifest, _)| rest.without(&manifest.id));
        if damaged.is_empty() || others.plan_among(all, goal).is_err() {
            return Err(error);
        }
        damaged.iter().for_each(|(_, problem)| passed(problem));
        if !is_begun {
            clear(&options.disk, dir)?;
        }
        rest = others;
    }
}

/// The backups of a plan that are damaged, and what is wrong with each.
fn damaged<'a>(
    vault: &dyn Vault,
    plan: &Plan<'a>,
    control: &Control,
) -> Result<Vec<(&'a Manifest, BackupError)>, BackupError> {
    let mut damaged = Vec::new();
    for manifest in plan.backups() {
        match check_parts(vault, manifest, control) {
            Ok(()) => {}
            Err(error) if error.is_damage() => damaged.push((manifest, error)),
            Err(error) => return Err(error),
        }
    }
    Ok(damaged)
}
