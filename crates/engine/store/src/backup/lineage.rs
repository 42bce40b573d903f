//! The history to which a backup belongs.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::image::read_image;
use super::manifest::{Manifest, hex128};
use super::part::Records;
use super::plan::Catalogue;
use super::vault::Vault;
use super::{BackupError, Control};
use crate::identity::ClusterId;
use counterfoil_core::archive::Fork;
use counterfoil_core::types::{Sequence, Timestamp};

/// A cluster and its timeline. Two restores under one name differ only in the timeline.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Lineage {
    /// The cluster id, in hexadecimal.
    pub cluster: String,
    /// The timeline's id, in hexadecimal; `None` for the original timeline.
    pub timeline: Option<String>,
}

impl Lineage {
    /// Returns the lineage of a cluster whose ledger has these forks.
    #[must_use]
    pub fn new(cluster: ClusterId, forks: &[Fork]) -> Self {
        Self { cluster: hex128(cluster.0), timeline: forks.last().map(|fork| hex128(fork.timeline.id)) }
    }

    /// Returns the lineage of a backup.
    #[must_use]
    pub fn of(manifest: &Manifest) -> Self {
        Self { cluster: manifest.cluster.clone(), timeline: manifest.timelines.last().map(|it| it.id.clone()) }
    }

    /// Returns the lineage of the original timeline that clients know by `id`, which is its ledger id.
    ///
    /// # Errors
    /// Returns an error if the target cannot be read. Corrupt backups are skipped.
    pub fn find_original(vault: &dyn Vault, all: &Catalogue, id: &str) -> Result<Option<Self>, BackupError> {
        let mut compared = BTreeSet::new();
        for manifest in all.backups.iter().rev().filter(|manifest| manifest.timelines.is_empty()) {
            let Some(cluster) = manifest.cluster().filter(|cluster| !compared.contains(&cluster.0)) else { continue };
            let time = match first_time(vault, manifest) {
                Ok(Some(time)) => time,
                Err(error) if !error.is_corruption() => return Err(error),
                _ => continue,
            };
            if cluster.ledger_id(time).eq_ignore_ascii_case(id) {
                return Ok(Some(Self::of(manifest)));
            }
            compared.insert(cluster.0);
        }
        Ok(None)
    }
}

/// Returns the time of the ledger's first event, if the backup has it.
pub(super) fn first_time(vault: &dyn Vault, manifest: &Manifest) -> Result<Option<Timestamp>, BackupError> {
    Ok(match manifest.first_time {
        Some(time) => Some(Timestamp(time)),
        None if manifest.journal_after == 0 => {
            Records::new(vault, &[manifest], Sequence(1)).next()?.map(|stored| stored.record.stamp.time)
        }
        None if manifest.image.is_some() => {
            read_image(vault, manifest, &Control::default())?.first().map(|volume| volume.first_time)
        }
        None => None,
    })
}

impl std::fmt::Display for Lineage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.timeline {
            Some(id) => f.write_str(id),
            None => write!(f, "{}-original", self.cluster),
        }
    }
}
