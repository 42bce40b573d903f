//! Compares test restores with real restores, on copies of the damaged targets.

use std::error::Error;
use std::path::Path;
use std::sync::Arc;

use counterfoil_store::Disk;
use counterfoil_store::archive::Archive;
use counterfoil_store::backup::fallback::restore_with_fallback;
use counterfoil_store::backup::plan::{Catalogue, Goal};
use counterfoil_store::backup::restore::{RestoreOptions, Tolerance};
use counterfoil_store::backup::testing::MemoryVault;
use counterfoil_store::backup::trial::{Scratch, trial};
use counterfoil_store::backup::vault::Vault;
use counterfoil_store::backup::{Control, Manifest, read_catalogue};
use counterfoil_store::identity::ClusterId;

use crate::archiving::{Archiving, CACHE_BYTES};
use crate::backup_target::BackupTarget;
use crate::lockstep;

/// The contents of all targets at one moment.
#[derive(Debug)]
pub struct Sample {
    at_ms: u64,
    backups: Arc<dyn Vault>,
    archive: Arc<dyn Vault>,
    disk: Disk,
    /// A backup that was written after the last damage, and so must restore the state and the command ids.
    new_backup: Option<String>,
}

impl Sample {
    /// Copies the targets.
    pub fn new(backups: &BackupTarget, archiving: &Archiving, new_backup: Option<String>) -> Self {
        Self {
            at_ms: lockstep::elapsed_ms(),
            backups: backups.store.buckets().snapshot(),
            archive: archiving.store.buckets().snapshot(),
            disk: Disk::real().with_segment_blocks(archiving.settings.segment_blocks),
            new_backup,
        }
    }

    /// Restores the newest backup into `dir` in every way. Returns whether the damage made the restores fail.
    ///
    /// # Errors
    /// Returns the first violation.
    pub fn check(mut self, dir: &Path) -> Result<bool, String> {
        self.try_check(dir).map_err(|error| format!("with the objects at {} ms, {error}", self.at_ms))
    }

    fn try_check(&mut self, dir: &Path) -> Result<bool, Box<dyn Error>> {
        let (catalogue, _) = read_catalogue(self.backups.as_ref())?;
        let has_failed = catalogue.newest().map_or(Ok(false), |newest| self.compare(&catalogue, newest, dir))?;
        if let Some(id) = &self.new_backup {
            let backup = catalogue.find(id).ok_or("the new backup has no manifest")?;
            self.archive = Arc::new(MemoryVault::default());
            self.compare(&catalogue, backup, dir)?;
            if let Some(failure) = self.restore(&catalogue, backup, Tolerance::MissingEvents, dir)? {
                return Err(format!("the new backup {id} does not restore the state by itself: {failure}").into());
            }
        }
        Ok(has_failed)
    }

    /// Requires that test restores with and without the state end like a real restore. Returns whether they failed.
    fn compare(&self, catalogue: &Catalogue, backup: &Manifest, dir: &Path) -> Result<bool, Box<dyn Error>> {
        let real = self.restore(catalogue, backup, Tolerance::Nothing, dir)?;
        for state_bytes_max in [0, u64::MAX] {
            let scratch = Scratch { scratch_dir: dir, disk: &self.disk, archive: &self.archive(), state_bytes_max };
            match (trial(self.backups.as_ref(), catalogue, &backup.id, scratch, &Control::default()), &real) {
                (Ok(_), Some(real)) => {
                    return Err(format!("a test restore passes, but a real one fails: {real}").into());
                }
                (Err(test), None) => return Err(format!("a real restore passes, but its test fails: {test}").into()),
                _ => {}
            }
        }
        Ok(real.is_some())
    }

    /// Returns why a real restore fails, if it does. A restore that succeeds with the wrong result is an error.
    fn restore(
        &self,
        catalogue: &Catalogue,
        backup: &Manifest,
        tolerance: Tolerance,
        dir: &Path,
    ) -> Result<Option<String>, Box<dyn Error>> {
        let options = RestoreOptions {
            disk: self.disk.clone(),
            cluster: ClusterId::random(),
            archive: self.archive(),
            rewind_to: None,
            tolerance,
        };
        let goal = Goal::Backup(backup.id.clone());
        let control = Control::default();
        let result = restore_with_fallback(self.backups.as_ref(), catalogue, &goal, (dir, &options, &control), &|_| {});
        self.disk.remove_dir_if_exists(dir)?;
        match result {
            Ok((_, restored)) if Some(restored.digest) != backup.end_digest() || !restored.gaps.ids.is_empty() => {
                Err(format!("backup {} has the digest {}, but gave {restored:?}", backup.id, backup.end_digest).into())
            }
            result => Ok(result.err().map(|error| error.to_string())),
        }
    }

    fn archive(&self) -> Archive {
        Archive::new(Arc::clone(&self.archive), CACHE_BYTES)
    }
}
