//! Archiving for tests, without a cluster.

use std::path::Path;
use std::sync::Arc;

use super::upload::{Source, upload};
use crate::engine::Engine;
use crate::identity::ClusterId;
use crate::{Disk, StoreError};
use counterfoil_core::archive::{ArchiveStep, Volume};
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;

/// Uploads the engine's full segments that are not archived yet as one volume. Returns `None` if there are none. The
/// engine's persister must be running.
///
/// # Errors
/// Same as [`upload`].
pub fn upload_full_segments(engine: &mut Engine, disk: &Disk, data_dir: &Path) -> Result<Option<Volume>, StoreError> {
    // A snapshot makes the journal write its full blocks.
    engine.write_snapshot()?;
    let readers = engine.readers();
    let (previous, end) = (engine.ledger().volumes().last(), readers.journal.full_segments());
    if end == previous.map_or(0, |volume| volume.end_segment) {
        return Ok(None);
    }
    let source = Source { cluster: ClusterId(1), journal: &readers.journal, disk, data_dir };
    upload(&readers.archive, source, previous, end, &Arc::default()).map(Some)
}

/// Returns the payload of a log entry that applies a step.
#[must_use]
pub fn step_payload(engine: &Engine, step: ArchiveStep) -> Vec<u8> {
    Proposal { archive: Some(step), ..Proposal::new(engine.ledger().time(), Vec::new()) }.to_bytes()
}

/// Stores a volume that has only an index, the file of `run` on `disk`, and appends it to the archive's list.
#[cfg(test)]
pub(crate) fn add_index_volume(archive: &super::Archive, disk: &Disk, run: &crate::index::Run, history_kinds: u64) {
    use super::manifest::{self, ArchivedFile, Manifest};

    let (name, bytes) = (run.name(), disk.read_file(run.path()).expect("readable").expect("exists"));
    let mut volume =
        Volume { upload: name.first.0, first: name.first, last: name.last, history_kinds, ..Volume::default() };
    let (length, chunks) = (bytes.len() as u64, vec![blake3::hash(&bytes).into()]);
    let file = ArchivedFile { name: name.file_name().into_bytes(), bytes: length, chunk_bytes: length, chunks };
    let (object, manifest) = (file.object(&volume, 0), Manifest { segments: Vec::new(), files: vec![file] }.encode());
    volume.manifest = blake3::hash(&manifest).into();
    for (object, bytes) in [(object, bytes), (manifest::object(&volume), manifest)] {
        archive.request(|vault| vault.put(&object, bytes.clone().into())).expect("stored");
    }
    archive.set_volumes(&[&archive.volumes()[..], &[volume]].concat());
}
