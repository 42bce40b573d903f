//! Verifies archived volumes: every object against its digest, and the segments against the hash chain.

use std::path::Path;

use super::manifest::{self, Manifest};
use super::{Archive, DIRECTORY, failure, files};
use crate::backup::BackupError;
use crate::backup::inspect::{Damage, Extent, Inspector};
use crate::backup::vault::Vault;
use crate::file::Access;
use crate::index::RunName;
use crate::journal::{JournalBase, read_segment};
use crate::{Disk, StoreError};
use counterfoil_core::archive::{AcceptedLoss, Volume};

/// The size of one read of an index run.
const READ_BYTES: usize = 1 << 20;

/// Reads a whole volume, which follows the volume `previous`. `archive` should come from
/// [`Archive::for_bulk_transfer`], so that no object comes from the cache.
///
/// # Errors
/// Returns [`StoreError::Archive`] at the first object that is missing, corrupt or unreadable.
pub fn verify_volume(archive: &Archive, previous: Option<&Volume>, volume: &Volume) -> Result<(), StoreError> {
    let disk = files::disk(archive, Some((*volume, archive.manifest(volume)?)));
    let mut end = previous.map(JournalBase::from).unwrap_or_default();
    while end.segments < volume.end_segment {
        end = read_segment(&disk, Path::new(DIRECTORY), end, |_| Ok(()))?;
    }
    if end != JournalBase::from(volume) {
        return Err(failure(format!("the hash chain of {} differs from the ledger's", manifest::directory(volume))));
    }
    read_index(&disk, volume)
}

/// Returns the damaged objects of a volume. Without an intact manifest, the other objects cannot be checked.
///
/// # Errors
/// Same as [`Inspector::check`].
pub fn inspect_volume(
    inspector: &mut Inspector<'_>,
    volume: &Volume,
    extent: Extent,
) -> Result<Vec<Damage>, BackupError> {
    inspector.list(&[&manifest::directory(volume)])?;
    let mut damage = inspector.check(&[manifest::spec(volume)], Extent::Contents)?;
    if let Some(manifest) = damage.first_mut() {
        manifest.number = AcceptedLoss::MANIFEST;
    }
    if !damage.iter().any(Damage::is_unavailable) {
        let chunks = read_manifest(inspector.vault(), volume)?.chunks(volume);
        // The manifest comes last, so that a repair writes it last, as an upload does.
        damage.splice(..0, inspector.check(&chunks, extent)?);
    }
    Ok(damage)
}

pub(super) fn read_manifest(vault: &dyn Vault, volume: &Volume) -> Result<Manifest, BackupError> {
    let spec = manifest::spec(volume);
    Ok(Manifest::decode(&spec.name, &spec.read(vault)?)?)
}

/// Returns whether the damage may cost events. Indexes do not, because they are rebuilt from the events.
#[must_use]
pub fn hides_events(damage: &Damage) -> bool {
    holds_events(damage) || damage.object.name.ends_with("/manifest")
}

pub(super) fn holds_events(damage: &Damage) -> bool {
    damage.object.name.contains(".journal.")
}

/// Reads every chunk of a volume's index run.
pub(super) fn read_index(disk: &Disk, volume: &Volume) -> Result<(), StoreError> {
    let name = RunName::archived(volume.first, volume.last).file_name();
    let file = disk.open(&Path::new(DIRECTORY).join(name), Access::Read)?;
    let mut buffer = vec![0; READ_BYTES];
    (0..file.len()?).step_by(READ_BYTES).try_for_each(|offset| file.read_at(&mut buffer, offset).map(drop))
}
