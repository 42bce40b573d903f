//! The backups of the timelines from which a ledger was restored or recovered. Their clusters may still be running.

use super::inspect::{Damage, Extent, Inspector};
use super::pending::is_withdrawn;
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

    pub(super) fn has_parent_of(&self, manifest: &Manifest) -> bool {
        manifest.parent.as_deref().is_some_and(|id| self.catalogue.find(id).is_some())
    }

    /// Returns a copy of a manifest that ends at the fork at the latest.
    #[must_use]
    pub fn until_fork(&self, manifest: &Manifest) -> Manifest {
        let mut copy = manifest.clone();
        copy.end.sequence = copy.end.sequence.min(self.fork.sequence.0);
        copy
    }
}

/// Returns the damage of an inherited backup. The ancestor may use only the first target, and a repair must not bring
/// back a backup that has expired there. A retired ancestor expires nothing, so its missing backups are damage.
///
/// # Errors
/// Returns [`BackupError::Target`] or [`BackupError::Stopped`].
pub fn inherited_damage(
    inspector: &mut Inspector<'_>,
    manifest: &Manifest,
    extent: Extent,
    is_retired: bool,
) -> Result<Vec<Damage>, BackupError> {
    let mut damage = inspector.check(&manifest.objects(), extent)?;
    if damage.is_empty() || is_withdrawn(inspector.vault(), &manifest.id)? {
        return Ok(Vec::new());
    }
    let Some(first) = inspector.vault().copies().into_iter().next() else { return Ok(damage) };
    if first.is_down() {
        damage.retain(Damage::is_unavailable);
    } else if !is_retired && is_withdrawn(first, &manifest.id)? {
        damage.retain(Damage::is_total);
    }
    Ok(damage)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::inspect::Suspects;
    use super::super::manifest::{hex256, sample};
    use super::super::mirror::Mirror;
    use super::super::testing::{Harm, MemoryVault};
    use super::super::{Control, pending};
    use super::*;

    #[test]
    fn a_lost_object_is_copied_back_but_an_expired_backup_is_not() {
        let first = Arc::new(MemoryVault::default());
        let second = Arc::new(MemoryVault::default());
        let vault = Mirror::of(first.clone(), Some(second.clone()));
        let mut manifest = sample("inherited");
        manifest.parts[0].bytes = 1;
        manifest.parts[0].digest = hex256(blake3::hash(b"x").as_bytes());
        let part = manifest.part_object(&manifest.parts[0]);
        vault.put(&part, "x".into()).expect("written");
        vault.put(&Manifest::object(&manifest.id), manifest.encode().into()).expect("written");
        let control = Control::default();
        let unrepaired = |is_retired: bool| {
            let mut inspector = Inspector::new(vault.as_ref(), &Suspects::default(), &control);
            let damage = inherited_damage(&mut inspector, &manifest, Extent::Contents, is_retired).expect("checked");
            inspector.repair_from_copies(damage).expect("the targets work").len()
        };
        first.harm(&part, Harm::Delete);
        assert_eq!((unrepaired(false), first.names().len()), (0, 2));
        pending::remove(first.as_ref(), &manifest).expect("removed");
        assert_eq!((unrepaired(false), first.names().len()), (0, 0));
        assert_eq!((unrepaired(true), first.names().len()), (0, 2));
        pending::remove(first.as_ref(), &manifest).expect("removed");
        second.harm(&part, Harm::Corrupt);
        assert_eq!((unrepaired(false), first.names().len()), (1, 0));
    }
}
