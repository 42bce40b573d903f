//! Uploads a volume, and verifies it by reading it back.
//!
//! The volume's index is built from the records that were read back, not copied from the node's own index, whose runs
//! end at other events on every node.

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;

use super::files::{self, CONCURRENT_CHUNKS};
use super::manifest::{self, ArchivedFile, Manifest, SegmentStart};
use super::{Archive, DIRECTORY, failure, verify};
use crate::backup::Control;
use crate::file::File;
use crate::identity::ClusterId;
use crate::index::RunBuilder;
use crate::journal::{JournalBase, JournalReader, read_segment};
use crate::{Disk, StoreError};
use counterfoil_core::archive::Volume;
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_machine as machine;

/// The subdirectory of the data directory in which a volume's index is built.
pub const SCRATCH: &str = "archiving";

/// The node that uploads a volume.
#[derive(Debug, Clone, Copy)]
pub struct Source<'a> {
    /// The node's cluster.
    pub cluster: ClusterId,
    /// The node's journal.
    pub journal: &'a JournalReader,
    /// The node's disk.
    pub disk: &'a Disk,
    /// The node's data directory.
    pub data_dir: &'a Path,
}

/// Uploads the segments that follow the volume `previous`, up to but excluding `end_segment`, and returns the new
/// volume. On return, every object has been read back, and the segments have matched the journal's hash chain.
///
/// # Errors
/// Returns [`StoreError::Archive`] if the target fails or returns other data than it was sent. Other errors concern the
/// node's own disk.
pub fn upload(
    archive: &Archive,
    source: Source<'_>,
    previous: Option<&Volume>,
    end_segment: u64,
    control: &Arc<Control>,
) -> Result<Volume, StoreError> {
    // A node with the wrong target or key must not put a volume where the other nodes cannot read it.
    if let Some(volume) = previous.filter(|volume| !archive.is_lost(volume)) {
        archive.check_manifest(volume)?;
    }
    let before = previous.map(JournalBase::from).unwrap_or_default();
    let volume = Volume {
        cluster: source.cluster.0,
        upload: machine::random(),
        first_segment: before.segments,
        end_segment,
        first: before.last.plus(1),
        ..Volume::default()
    };
    let mut upload = Upload { archive: archive.for_bulk_transfer(control), volume, manifest: Manifest::default() };
    let scratch = source.data_dir.join(SCRATCH);
    source.disk.remove_dir_if_exists(&scratch)?;
    source.disk.create_dir(&scratch)?;
    let uploaded = upload.run(source, before, &scratch);
    if uploaded.is_err() {
        // If this fails too, the objects only take up space.
        let _ = discard(archive, &volume);
    }
    let removed = source.disk.remove_dir_if_exists(&scratch);
    uploaded.and(removed).map(|()| upload.volume)
}

/// Reads a range of a file. Bytes past the end of the file are zero.
pub(super) fn read_range(file: &File, range: Range<u64>) -> Result<Vec<u8>, StoreError> {
    let mut chunk = vec![0; (range.end - range.start) as usize];
    let present = file.len()?.min(range.end).saturating_sub(range.start) as usize;
    file.read_exact_at(&mut chunk[..present], range.start).map(|()| chunk)
}

/// Removes an upload of this node that can no longer be added to the ledger's list.
///
/// Other uploads are never removed, even if they look abandoned. They may belong to another cluster of the same name,
/// and be the only copy of its history.
///
/// # Errors
/// Returns [`StoreError::Archive`] if the target fails.
pub fn discard(archive: &Archive, upload: &Volume) -> Result<(), StoreError> {
    archive.request(|vault| vault.discard(&manifest::directory(upload)))
}

/// An upload in progress.
struct Upload {
    archive: Archive,
    volume: Volume,
    manifest: Manifest,
}

impl Upload {
    fn run(&mut self, source: Source<'_>, before: JournalBase, scratch: &Path) -> Result<(), StoreError> {
        let skips_verification = injected_bugs::is_active(Bug::ArchiveNotVerified);
        let mut index = RunBuilder::new(source.disk, scratch, before.last);
        let mut end = before;
        while end.segments < self.volume.end_segment {
            let (segment, contents) = source.journal.segment_files(end.segments)?;
            self.put_file(&segment)?;
            let read = |range: Range<u64>| Ok(contents[range.start as usize..range.end as usize].to_vec());
            self.put(&segment.path().with_extension("contents"), contents.len() as u64, read)?;
            let (disk, dir) = match segment.path().parent().filter(|_| skips_verification) {
                Some(local) => (source.disk.clone(), local),
                None => (self.uploaded(), Path::new(DIRECTORY)),
            };
            let first = end.last.plus(1);
            let verified = read_segment(&disk, dir, end, |record| {
                if record.sequence == first {
                    self.manifest.segments.push(SegmentStart { first: first.0, time: record.stamp.time.0 });
                }
                if record.sequence == self.volume.first {
                    self.volume.first_time = record.stamp.time;
                }
                self.volume.last_time = record.stamp.time;
                self.volume.summary.get_or_insert_default().add(record);
                index.add(record)
            });
            // The chunks matched their digests, so any corruption is in the node's own copy.
            end = verified.map_err(|error| match error {
                StoreError::Corrupt { path, offset, reason }
                    if path.starts_with(DIRECTORY) && !path.starts_with(scratch) =>
                {
                    source.journal.suspect(StoreError::corrupt(segment.path(), offset, reason))
                }
                error => error,
            })?;
        }
        if source.journal.digest_at(end.last)? != Some(end.digest) {
            return Err(failure(format!("the uploaded hash chain differs from the journal's at event {}", end.last)));
        }
        let (run, history_kinds) = index.finish()?;
        self.put_file(&source.disk.open(run.path(), crate::file::Access::Read)?)?;
        let manifest = Bytes::from(self.manifest.encode());
        self.volume = Volume {
            last: end.last,
            chain: end.digest,
            manifest: blake3::hash(&manifest).into(),
            bytes: self.manifest.files.iter().map(|file| file.bytes).sum(),
            history_kinds,
            ..self.volume
        };
        if !skips_verification {
            verify::read_index(&self.uploaded(), &self.volume)?;
        }
        self.archive.request(|vault| vault.put(&manifest::object(&self.volume), manifest.clone()))?;
        self.archive.check_manifest(&self.volume)
    }

    /// Returns a disk with the files that have been uploaded so far.
    fn uploaded(&self) -> Disk {
        files::disk(&self.archive, Some((self.volume, Arc::new(self.manifest.clone()))))
    }

    fn put_file(&mut self, file: &File) -> Result<(), StoreError> {
        self.put(file.path(), file.len()?, |range| read_range(file, range))
    }

    /// Uploads a file of `bytes` bytes in chunks, and adds it to the manifest.
    fn put(
        &mut self,
        path: &Path,
        bytes: u64,
        read: impl Fn(Range<u64>) -> Result<Vec<u8>, StoreError>,
    ) -> Result<(), StoreError> {
        let mut file = ArchivedFile::new(path, bytes);
        let numbers: Vec<usize> = (0..file.chunk_count()).collect();
        for numbers in numbers.chunks(CONCURRENT_CHUNKS) {
            let mut objects = Vec::new();
            for &number in numbers {
                let chunk = read(file.range(number))?;
                let name = file.object(&self.volume, number);
                file.chunks.push(blake3::hash(&chunk).into());
                objects.push((name, Bytes::from(chunk)));
            }
            self.archive.request(|vault| vault.put_many(objects.clone()))?;
        }
        self.manifest.files.push(file);
        Ok(())
    }
}
