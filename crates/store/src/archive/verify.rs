//! Verifies archived volumes: every object against its digest, and the segments against the hash chain.

use std::path::Path;

use super::manifest::{self, Digest};
use super::{Archive, DIRECTORY, failure, files};
use crate::file::Access;
use crate::index::RunName;
use crate::journal::{JournalBase, read_segment};
use crate::{Disk, StoreError};
use counterfoil_core::archive::Volume;
use counterfoil_core::injected_bugs::{self, Bug};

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

/// Some chunks of a volume, few enough to be read concurrently.
#[derive(Debug, Clone)]
pub struct ChunkGroup(Vec<(String, Digest)>);

impl ChunkGroup {
    /// Checks a volume's manifest in the target, and returns all of the volume's chunks.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if the manifest is missing, corrupt or unreadable.
    pub fn all(archive: &Archive, volume: &Volume) -> Result<Vec<Self>, StoreError> {
        archive.check_manifest(volume)?;
        let mut chunks = Vec::new();
        for file in &archive.manifest(volume)?.files {
            chunks.extend(file.chunks.iter().enumerate().map(|(chunk, digest)| (file.object(volume, chunk), *digest)));
        }
        Ok(chunks.chunks(files::CONCURRENT_CHUNKS).map(|group| Self(group.to_vec())).collect())
    }

    /// Reads the chunks from the target, never from the cache, and checks their digests.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if a chunk is missing, corrupt or unreadable.
    pub fn check(&self, archive: &Archive) -> Result<(), StoreError> {
        if injected_bugs::is_active(Bug::ArchiveNotVerified) {
            return Ok(());
        }
        archive.fetch(&self.0).map(drop)
    }
}

/// Reads every chunk of a volume's index run.
pub(super) fn read_index(disk: &Disk, volume: &Volume) -> Result<(), StoreError> {
    let name = RunName::archived(volume.first, volume.last).file_name();
    let file = disk.open(&Path::new(DIRECTORY).join(name), Access::Read)?;
    let mut buffer = vec![0; READ_BYTES];
    (0..file.len()?).step_by(READ_BYTES).try_for_each(|offset| file.read_at(&mut buffer, offset).map(drop))
}
