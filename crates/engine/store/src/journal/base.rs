//! The journal's base: the point in the history after which the local files start.
//!
//! A journal that was never pruned has no `BASE` file. The file is durable before any segment is removed, so a crash can
//! only leave segments before the base, which nothing reads and the next startup removes.

use std::path::Path;

use super::{BlockDigest, contents, files, scan};
use crate::{Disk, StoreError};
use counterfoil_core::archive::Volume;
use counterfoil_core::codec::{Decode as _, Encode as _, record};
use counterfoil_core::types::Sequence;

/// The name of the file in the journal's directory.
pub(crate) const BASE_FILE: &str = "BASE";

const MAGIC: [u8; 8] = *b"CFOILJB1";

record! {
    /// The end of a full segment, and therefore the start of the next one. The default is the start of the history.
    #[derive(Copy, Default)]
    pub struct JournalBase {
        /// The number of segments up to this point, which is also the number of the next segment.
        pub segments: u64,
        /// The last event before this point.
        pub last: Sequence,
        /// The hash chain's digest at this point.
        pub digest: BlockDigest,
    }
}

impl From<&Volume> for JournalBase {
    fn from(volume: &Volume) -> Self {
        Self { segments: volume.end_segment, last: volume.last, digest: volume.chain }
    }
}

impl JournalBase {
    /// Returns the base of the journal in `dir`, which is the default if there is no base file.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] or an I/O error.
    pub fn read(disk: &Disk, dir: &Path) -> Result<Self, StoreError> {
        let path = dir.join(BASE_FILE);
        let Some(bytes) = disk.read_file(&path)? else { return Ok(Self::default()) };
        let corrupt = |reason: &str| StoreError::corrupt(&path, 0, reason);
        let (body, checksum) = bytes.split_at(bytes.len().saturating_sub(size_of::<u32>()));
        if checksum != crc32c::crc32c(body).to_le_bytes() {
            return Err(corrupt("checksum mismatch"));
        }
        let body = body.strip_prefix(&MAGIC).ok_or_else(|| corrupt("not a journal base file"))?;
        let base = Self::from_bytes(body).map_err(|error| corrupt(&error.to_string()))?;
        // The limits keep block numbers and sequences from overflowing.
        if base.segments > base.last.0.min(u32::MAX.into()) || base.last.0 > u64::MAX / 2 {
            return Err(corrupt("invalid segment number or sequence"));
        }
        Ok(base)
    }

    /// Atomically and durably stores the base.
    pub(crate) fn write(&self, disk: &Disk, dir: &Path) -> Result<(), StoreError> {
        let mut bytes = MAGIC.to_vec();
        self.encode(&mut bytes);
        crc32c::crc32c(&bytes).encode(&mut bytes);
        disk.replace_file(&dir.join(BASE_FILE), &bytes)
    }

    /// Reconstructs the base from the segments in `dir` after the base file was lost. The base is the end of the
    /// earliest volume in `volumes` after which the local segments have no gap. Returns `None` if the journal starts at
    /// segment 0, or if there is no such volume.
    pub(crate) fn derive(disk: &Disk, dir: &Path, volumes: &[Volume]) -> Result<Option<Self>, StoreError> {
        let numbers = scan::segments(disk, dir, 0)?;
        let newest = numbers.chunk_by(|a, b| a + 1 == *b).next_back();
        let volume = match newest.map(|newest| newest[0]) {
            Some(0) => None,
            Some(first) => volumes.iter().find(|volume| volume.end_segment >= first),
            None => volumes.last(),
        };
        Ok(volume.map(Self::from))
    }

    /// Removes the segments before the base, and their block indexes.
    pub(super) fn remove_earlier(&self, disk: &Disk, dir: &Path) -> Result<(), StoreError> {
        let mut names = disk.list(dir)?;
        names.retain(|name| {
            let number = files::segment_number(name).or_else(|| contents::segment_number(name));
            number.is_some_and(|number| number < self.segments)
        });
        for name in &names {
            disk.remove_file(&dir.join(name))?;
        }
        if names.is_empty() { Ok(()) } else { disk.sync_dir(dir) }
    }
}
