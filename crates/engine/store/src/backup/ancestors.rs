//! The backups of the timelines from which a ledger was restored or recovered. Their clusters may still be running.

use super::plan::Catalogue;
use super::{BackupError, Inventory, Lineage, Manifest};
use crate::identity::ClusterId;
use counterfoil_core::archive::Fork;

/// An earlier timeline of a ledger.
#[derive(Debug, Clone)]
pub struct Ancestor {
    /// Its cluster and timeline.
    pub lineage: Lineage,
    /// The start of the next timeline.
    pub fork: Fork,
    /// Its backups, including those after the fork.
    pub catalogue: Catalogue,
    /// The errors from reading its manifests.
    pub problems: Vec<BackupError>,
}

impl Ancestor {
    /// Returns the ancestors of a ledger that has these forks, oldest first.
    #[must_use]
    pub fn all(inventory: &Inventory, forks: &[Fork]) -> Vec<Self> {
        let mut ancestors = Vec::new();
        for (index, fork) in forks.iter().enumerate() {
            let lineage = Lineage::new(ClusterId(fork.timeline.parent_cluster), &forks[..index]);
            let (catalogue, problems) = inventory.select(|other| *other == lineage);
            ancestors.push(Self { lineage, fork: *fork, catalogue, problems });
        }
        ancestors
    }

    /// Returns the backups that restore points up to the fork.
    pub fn inherited(&self) -> impl Iterator<Item = &Manifest> {
        self.catalogue.backups.iter().filter(|manifest| manifest.log_after.sequence <= self.fork.sequence.0)
    }

    /// Returns a copy of a manifest that ends at the fork at the latest.
    #[must_use]
    pub fn until_fork(&self, manifest: &Manifest) -> Manifest {
        let mut copy = manifest.clone();
        copy.end.sequence = copy.end.sequence.min(self.fork.sequence.0);
        copy
    }
}
