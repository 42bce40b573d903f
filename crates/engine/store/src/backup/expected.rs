//! A node's record of the backups that its target should have. It only raises alarms, so no failure here is fatal.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Kind, Lineage, Manifest};
use crate::Disk;

const FILE: &str = "BACKUPS";

/// The fields of a manifest that decide whether its backup may have expired.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BackupSummary {
    /// The backup id.
    pub id: String,
    /// The kind of backup.
    pub kind: Kind,
    /// The cluster and timeline.
    pub lineage: Lineage,
    /// The completion time, in milliseconds since the Unix epoch.
    pub ended_ms: u64,
    /// The backup's journal starts after this event.
    pub journal_after: u64,
    /// The last event.
    pub last_event: u64,
}

impl BackupSummary {
    /// Summarises a manifest.
    #[must_use]
    pub fn of(manifest: &Manifest) -> Self {
        Self {
            id: manifest.id.clone(),
            kind: manifest.kind,
            lineage: Lineage::of(manifest),
            ended_ms: manifest.ended_ms,
            journal_after: manifest.journal_after,
            last_event: manifest.end.sequence,
        }
    }
}

/// The file in the data directory that lists the expected backups of one target.
#[derive(Debug)]
pub struct ExpectedBackups {
    disk: Disk,
    path: PathBuf,
    target: String,
    saved: BTreeSet<BackupSummary>,
}

impl ExpectedBackups {
    /// Reads the file. The list is empty if the file is missing, unreadable, or describes another target.
    #[must_use]
    pub fn load(disk: &Disk, data_dir: &Path, target: &str) -> Self {
        let path = data_dir.join(FILE);
        let saved = read(disk, &path, target).unwrap_or_else(|error| {
            tracing::warn!(%error, ?path, "failed to read the list of expected backups; rebuilding it from the target");
            BTreeSet::new()
        });
        Self { disk: disk.clone(), path, target: target.to_owned(), saved }
    }

    /// Returns the backups in the file.
    #[must_use]
    pub fn saved(&self) -> &BTreeSet<BackupSummary> {
        &self.saved
    }

    /// Replaces the file if the list has changed. After a failure, the next call retries.
    pub fn save(&mut self, backups: BTreeSet<BackupSummary>) {
        if backups == self.saved {
            return;
        }
        let bytes = serde_json::to_vec(&(&self.target, &backups)).unwrap_or_default();
        match self.disk.replace_file(&self.path, &bytes) {
            Ok(()) => self.saved = backups,
            Err(error) => tracing::warn!(%error, "failed to save the list of expected backups"),
        }
    }
}

fn read(disk: &Disk, path: &Path, target: &str) -> Result<BTreeSet<BackupSummary>, Box<dyn std::error::Error>> {
    let Some(bytes) = disk.read_file(path)? else { return Ok(BTreeSet::new()) };
    let (saved_target, backups): (String, BTreeSet<BackupSummary>) = serde_json::from_slice(&bytes)?;
    Ok(if saved_target == target { backups } else { BTreeSet::new() })
}

#[cfg(test)]
mod tests {
    use super::super::manifest::sample;
    use super::*;

    #[test]
    fn a_corrupt_list_is_replaced_and_another_targets_list_is_ignored() {
        let dir = tempfile::tempdir().unwrap();
        let load = |target: &str| ExpectedBackups::load(&Disk::real(), dir.path(), target);
        std::fs::write(dir.path().join(FILE), "corrupt").unwrap();
        assert!(load("first").saved().is_empty());
        let backups = BTreeSet::from([BackupSummary::of(&sample("old"))]);
        load("first").save(backups.clone());
        assert_eq!(load("first").saved(), &backups);
        assert!(load("second").saved().is_empty());
    }
}
