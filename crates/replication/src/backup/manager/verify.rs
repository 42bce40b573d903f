//! Checks backups, and stores the results in the target.

use super::{BackupManager, BackupManagerOptions};
use crate::backup::work::{Lane, Work};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_machine::Instant;
use counterfoil_store::backup::check::{self, Depth, Finding, Scratch, check_parts};
use counterfoil_store::backup::fallback::without_known_corrupt;
use counterfoil_store::backup::plan::{Catalogue, Goal};
use counterfoil_store::backup::{BackupError, Control, Kind, Manifest};

impl BackupManager {
    /// Returns the backups that a new backup may build on. First checks each backup that has no check result, because
    /// its job is still running or was interrupted. If such a backup were corrupt, a new backup built on it would pass
    /// verification but could not be restored.
    ///
    /// In the incremental lane, only incremental backups are checked here. An unchecked full or differential backup is
    /// left out of the result, and the long lane checks it.
    pub(super) fn verified_backups(&self, lane: Lane, control: &Control) -> Result<Catalogue, BackupError> {
        let catalogue = self.read_catalogue()?;
        let (mut checked, mut corrupt) = (catalogue.clone(), Vec::new());
        for Manifest { id, kind, .. } in &catalogue.backups {
            let cached = self.manager_state().findings.get(id).map(|(_, finding)| finding.clone());
            let load = || Finding::load(self.shared.options.vault.as_ref(), id);
            let is_intact = match cached.map_or_else(load, |finding| Ok(Some(finding)))? {
                Some(finding) => finding.problem.is_none(),
                None if injected_bugs::is_active(Bug::BackupParentUnverified) => true,
                None if lane == Lane::Incremental && *kind != Kind::Incremental => {
                    self.check_later(id);
                    checked = checked.without(id);
                    continue;
                }
                None => match self.check(&catalogue, id, Depth::Parts, control) {
                    Err(error @ (BackupError::Target { .. } | BackupError::Stopped)) => return Err(error),
                    result => result.is_ok(),
                },
            };
            corrupt.extend((!is_intact).then_some(id.as_str()));
        }
        Ok(checked.restorable(|id| corrupt.contains(&id)))
    }

    /// Queues a check of the backup `id` if the long lane is idle. If that lane is busy, it is usually checking this
    /// backup already. If it is busy with another job, a later incremental backup calls this function again.
    fn check_later(&self, id: &str) {
        let jobs = self.shared.replica.backup_jobs();
        if jobs.current(Lane::Long).is_none() {
            let _ = jobs.put(Work::Check(id.to_owned(), Depth::Parts), None);
        }
    }

    /// Checks a backup and stores the result in the target.
    pub(super) fn check(
        &self,
        catalogue: &Catalogue,
        id: &str,
        depth: Depth,
        control: &Control,
    ) -> Result<(), BackupError> {
        let vault = self.shared.options.vault.as_ref();
        let unknown = || BackupError::Unknown { id: id.to_owned() };
        let manifest = catalogue.find(id).ok_or_else(unknown)?;
        let begun = Instant::now();
        let checked = match depth {
            Depth::Parts => check_parts(vault, manifest, control).map(|()| false),
            Depth::Trial => self.test_restore(catalogue, id, control),
        };
        let log_applied = matches!(checked, Ok(true));
        let (problem, kept) = match checked {
            Ok(_) => (None, manifest.end.sequence),
            Err(error) if error.is_corruption() || matches!(error, BackupError::NotRestorable { .. }) => {
                // Retention may have removed the backup during the check.
                let catalogue = self.read_catalogue()?;
                catalogue.find(id).ok_or_else(unknown)?;
                let kept = match (depth, manifest.kind) {
                    // Skip `survey` here: it reads all backups, which would delay the next incremental backup.
                    (Depth::Parts, Kind::Incremental) => self.last_restorable_without(&catalogue, id),
                    _ => self.survey(&catalogue, control)?,
                };
                (Some(error), kept)
            }
            Err(error) => return Err(error),
        };
        let took_ms = u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
        let finding = Finding { took_ms, log_applied, ..self.finding(manifest, depth, problem.as_ref(), kept) };
        finding.store(vault)?;
        problem.map_or(Ok(()), Err)
    }

    /// Test-restores a backup. Like a real restore, it avoids other backups that are known to be corrupt.
    fn test_restore(&self, catalogue: &Catalogue, id: &str, control: &Control) -> Result<bool, BackupError> {
        let BackupManagerOptions { vault, scratch, disk, trial_state_bytes_max, .. } = &self.shared.options;
        let intact = without_known_corrupt(vault.as_ref(), catalogue, &Goal::Backup(id.to_owned()))?;
        let catalogue = if intact.find(id).is_some() { &intact } else { catalogue };
        let archive = &self.shared.readers.archive;
        let scratch = Scratch { scratch_dir: scratch, disk, archive, state_bytes_max: *trial_state_bytes_max };
        check::trial(vault.as_ref(), catalogue, id, scratch, control)
    }

    /// Returns the last event that can be restored without this backup and those that are known to be corrupt.
    fn last_restorable_without(&self, catalogue: &Catalogue, id: &str) -> u64 {
        let findings = self.manager_state().findings();
        let corrupt = findings.iter().filter(|finding| finding.problem.is_some());
        let intact = corrupt.fold(catalogue.without(id), |rest, finding| rest.without(&finding.backup));
        intact.newest_restorable().map_or(0, |mark| mark.sequence)
    }

    /// Reads all backups, and stores a check result for each corrupt one, so that no later backup builds on it. Returns
    /// the last event that can be restored.
    fn survey(&self, catalogue: &Catalogue, control: &Control) -> Result<u64, BackupError> {
        let vault = self.shared.options.vault.as_ref();
        let survey = check::survey(vault, catalogue, control)?;
        let (kept, remaining) = (survey.newest.map_or(0, |mark| mark.sequence), self.read_catalogue()?);
        for (id, problem) in &survey.corrupt_backups {
            if let Some(manifest) = remaining.find(id) {
                self.finding(manifest, Depth::Parts, Some(problem), kept).store(vault)?;
            }
        }
        Ok(kept)
    }

    /// Builds the result of a check that just finished. Events up to sequence `kept` are recoverable.
    fn finding(&self, manifest: &Manifest, depth: Depth, problem: Option<&BackupError>, kept: u64) -> Finding {
        Finding {
            backup: manifest.id.clone(),
            depth,
            at_ms: self.clock().best_effort_ms(),
            took_ms: 0,
            problem: problem.map(ToString::to_string),
            log_applied: false,
            events: manifest.end.sequence,
            events_lost: manifest.end.sequence.saturating_sub(kept),
        }
    }
}
