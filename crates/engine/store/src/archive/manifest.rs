//! A volume's manifest, and the names of its objects.
//!
//! A manifest is decoded only after it has matched the digest in the ledger's state.

use std::ops::Range;
use std::path::Path;

use super::{DIRECTORY, failure};
use crate::StoreError;
use crate::backup::inspect::{Content, ObjectSpec};
use counterfoil_core::archive::Volume;
use counterfoil_core::codec::{Decode as _, Encode as _, record};

/// The first bytes of a manifest. The last byte is the format version.
const MAGIC: &[u8; 8] = b"CFOILAR1";

/// The chunk size of journal segments, which are often read sequentially.
const JOURNAL_CHUNK_BYTES: u64 = 1 << 20;

/// The chunk size of index runs, of which a query needs only a few blocks.
const INDEX_CHUNK_BYTES: u64 = 256 << 10;

/// A BLAKE3 digest.
pub(super) type Digest = [u8; 32];

record! {
    /// The first event of a segment, and its time.
    pub(super) struct SegmentStart {
        pub first: u64,
        pub time: u64,
    }
}

record! {
    /// A file of a volume.
    pub(super) struct ArchivedFile {
        /// The file name in UTF-8.
        pub name: Vec<u8>,
        pub bytes: u64,
        /// The size of every chunk but the last.
        pub chunk_bytes: u64,
        pub chunks: Vec<Digest>,
    }
}

record! {
    /// The contents of a volume.
    #[derive(Default)]
    pub(super) struct Manifest {
        pub segments: Vec<SegmentStart>,
        pub files: Vec<ArchivedFile>,
    }
}

impl Manifest {
    pub(super) fn encode(&self) -> Vec<u8> {
        [MAGIC.as_slice(), &self.to_bytes()].concat()
    }

    /// Returns the chunks of all files.
    pub(super) fn chunks(&self, volume: &Volume) -> Vec<ObjectSpec> {
        self.files.iter().flat_map(|file| (0..file.chunks.len()).map(|chunk| file.spec(volume, chunk))).collect()
    }

    pub(super) fn decode(object: &str, bytes: &[u8]) -> Result<Self, StoreError> {
        let manifest = bytes.strip_prefix(MAGIC).and_then(|body| Self::from_bytes(body).ok());
        manifest.ok_or_else(|| failure(format!("{object} has a format that this version does not support")))
    }
}

impl ArchivedFile {
    /// Describes a file of this length, without its chunks.
    pub(super) fn new(path: &Path, bytes: u64) -> Self {
        let name = path.file_name().unwrap_or_default().as_encoded_bytes().to_vec();
        let chunk_bytes = if name.ends_with(b".run") { INDEX_CHUNK_BYTES } else { JOURNAL_CHUNK_BYTES };
        Self { name, bytes, chunk_bytes, chunks: Vec::new() }
    }

    pub(super) fn chunk_count(&self) -> usize {
        self.bytes.div_ceil(self.chunk_bytes) as usize
    }

    /// Returns the bytes of the file that a chunk has.
    pub(super) fn range(&self, chunk: usize) -> Range<u64> {
        let start = chunk as u64 * self.chunk_bytes;
        start..self.bytes.min(start + self.chunk_bytes)
    }

    /// Returns the object name of a chunk.
    pub(super) fn object(&self, volume: &Volume, chunk: usize) -> String {
        format!("{}/{}.{chunk:06}", directory(volume), String::from_utf8_lossy(&self.name))
    }

    pub(super) fn spec(&self, volume: &Volume, chunk: usize) -> ObjectSpec {
        let Range { start, end } = self.range(chunk);
        let content = Content::Digest(self.chunks[chunk]);
        ObjectSpec { name: self.object(volume, chunk), bytes: Some(end - start), content }
    }
}

/// Returns what a target must have as the volume's manifest.
pub(super) fn spec(volume: &Volume) -> ObjectSpec {
    ObjectSpec { name: object(volume), bytes: None, content: Content::Digest(volume.manifest) }
}

/// Returns the directory of all volumes that this volume's cluster has uploaded.
pub(super) fn cluster_directory(volume: &Volume) -> String {
    format!("{DIRECTORY}/{:032x}", volume.cluster)
}

/// Returns the directory of the volume's objects.
pub(super) fn directory(volume: &Volume) -> String {
    format!("{}/{:010}/{:016x}", cluster_directory(volume), volume.first_segment, volume.upload)
}

/// Returns the object name of the volume's manifest.
pub(super) fn object(volume: &Volume) -> String {
    format!("{}/manifest", directory(volume))
}
