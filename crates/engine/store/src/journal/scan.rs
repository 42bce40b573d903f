//! Scans the journal's segments, one block header at a time.

use std::path::{Path, PathBuf};

use super::block::{self, BLOCK_HEADER_BYTES, Block, BlockHeader};
use super::files::{self, SEGMENT_HEADER_BYTES};
use super::{BlockDigest, JournalBase};
use crate::StoreError;
use crate::file::{Access, Disk, File};
use counterfoil_core::types::Sequence;

/// The position of a scan.
#[derive(Debug, Clone, Default)]
pub(super) struct Cursor {
    /// The number of the next block.
    pub number: u64,
    /// The next block's offset in its segment.
    pub offset: u64,
    /// The hash chain's digest before the next block.
    pub digest: BlockDigest,
    /// The last event before the next block.
    pub last: Sequence,
}

impl Cursor {
    /// Returns the position of the first block after `base`.
    pub(super) fn at(disk: &Disk, base: JournalBase) -> Self {
        Self { number: base.segments * disk.segment_blocks, offset: 0, digest: base.digest, last: base.last }
    }

    pub(super) fn segment(&self, disk: &Disk) -> u64 {
        self.number / disk.segment_blocks
    }
}

/// The invalid data that stopped a scan before the end of the files.
#[derive(Debug, Clone)]
pub(super) struct Corruption {
    pub path: PathBuf,
    pub offset: u64,
    pub reason: String,
}

impl Corruption {
    pub(super) fn into_error(self) -> StoreError {
        StoreError::corrupt(&self.path, self.offset, self.reason)
    }
}

/// A block reached by a scan.
pub(super) struct VisitedBlock<'a> {
    pub file: &'a File,
    pub offset: u64,
    pub header: BlockHeader,
}

/// A visitor's decision whether to continue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ScanControl {
    /// Continue with the next block.
    On,
    /// Stop before this block.
    Stop,
}

/// Returns the segment numbers in the directory from `first` on, in ascending order.
pub(super) fn segments(disk: &Disk, dir: &Path, first: u64) -> Result<Vec<u64>, StoreError> {
    let mut numbers: Vec<u64> = disk.list(dir)?.iter().filter_map(|name| files::segment_number(name)).collect();
    numbers.retain(|&number| number >= first);
    numbers.sort_unstable();
    Ok(numbers)
}

/// Visits blocks as long as their headers are valid and contiguous. Returns the end position and, if invalid data
/// stopped the scan, its description. `cursor` must be at the start of the first segment in `numbers`.
pub(super) fn walk_from(
    mut cursor: Cursor,
    disk: &Disk,
    dir: &Path,
    numbers: &[u64],
    mut visit: impl FnMut(VisitedBlock<'_>) -> Result<ScanControl, StoreError>,
) -> Result<(Cursor, Option<Corruption>), StoreError> {
    for &number in numbers {
        let path = files::segment_path(dir, number);
        let corruption_error = |offset, reason: String| Some(Corruption { path: path.clone(), offset, reason });
        if cursor.segment(disk) != number || !cursor.number.is_multiple_of(disk.segment_blocks) {
            let reason = format!("there is a gap before this segment: the journal ends at event {}", cursor.last);
            return Ok((cursor, corruption_error(0, reason)));
        }
        cursor.offset = 0;
        let file = disk.open(&path, Access::Read)?;
        let len = file.len()?;
        if let Err(error) = check_segment(&file, number) {
            return match error {
                StoreError::Corrupt { offset, reason, .. } => Ok((cursor, corruption_error(offset, reason))),
                error => Err(error),
            };
        }
        cursor.offset = SEGMENT_HEADER_BYTES as u64;
        while cursor.offset < len && cursor.segment(disk) == number {
            let header = match read_header(&file, len, &cursor)? {
                Ok(header) => header,
                Err(reason) => {
                    let offset = cursor.offset;
                    return Ok((cursor, corruption_error(offset, reason)));
                }
            };
            let next = Cursor {
                number: header.number + 1,
                offset: cursor.offset + header.disk_bytes(),
                digest: header.digest,
                last: header.last,
            };
            if visit(VisitedBlock { file: &file, offset: cursor.offset, header })? == ScanControl::Stop {
                return Ok((cursor, None));
            }
            cursor = next;
        }
        if cursor.offset < len {
            let offset = cursor.offset;
            return Ok((cursor, corruption_error(offset, "trailing bytes after the segment's last block".to_owned())));
        }
    }
    Ok((cursor, None))
}

fn check_segment(file: &File, number: u64) -> Result<(), StoreError> {
    let mut bytes = [0; SEGMENT_HEADER_BYTES];
    let count = file.read_at(&mut bytes, 0)?;
    files::check_segment_header(file.path(), &bytes[..count], number)
}

/// Returns whether the file has a valid header for this segment number.
pub(super) fn is_segment(file: &File, number: u64) -> Result<bool, StoreError> {
    match check_segment(file, number) {
        Ok(()) => Ok(true),
        Err(StoreError::Corrupt { .. }) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Reads the block header at `offset`. The inner error describes why there is no valid header.
pub(super) fn header_at(file: &File, offset: u64) -> Result<Result<BlockHeader, String>, StoreError> {
    let mut bytes = [0; BLOCK_HEADER_BYTES];
    match file.read_exact_at(&mut bytes, offset) {
        Ok(()) => Ok(BlockHeader::read(&bytes)),
        Err(StoreError::Corrupt { reason, .. }) => Ok(Err(reason)),
        Err(error) => Err(error),
    }
}

/// Reads the block header at the cursor and checks that it continues the journal. The inner error describes a failed
/// check.
fn read_header(file: &File, len: u64, cursor: &Cursor) -> Result<Result<BlockHeader, String>, StoreError> {
    let header = match header_at(file, cursor.offset)? {
        Ok(header) => header,
        Err(reason) => return Ok(Err(reason)),
    };
    if header.number != cursor.number || header.first != cursor.last.plus(1) {
        let reason = format!("block {} starting at event {} is out of order", header.number, header.first);
        return Ok(Err(reason));
    }
    if header.previous != cursor.digest {
        return Ok(Err(format!("block {} does not continue the hash chain", header.number)));
    }
    if cursor.offset + header.disk_bytes() > len {
        return Ok(Err(format!("the file ends inside block {}", header.number)));
    }
    Ok(Ok(header))
}

/// Returns whether the invalid data looks like a write torn by a crash, which is safe to discard: it is in the last
/// segment, and there is no valid block header at or after it.
pub(super) fn is_torn_end(disk: &Disk, dir: &Path, at: &Corruption) -> Result<bool, StoreError> {
    let last = segments(disk, dir, 0)?.pop().map(|last| files::segment_path(dir, last));
    if last.as_ref() != Some(&at.path) {
        return Ok(false);
    }
    let bytes = match disk.open(&at.path, Access::Read)?.read_all() {
        Err(StoreError::Corrupt { .. }) => return Ok(false),
        read => read?,
    };
    let rest = bytes.get(at.offset as usize..).unwrap_or_default();
    Ok(!block::any_header_in(rest))
}

/// Reads the records of a visited block.
pub(super) fn read_block(visited: &VisitedBlock<'_>) -> Result<Block, StoreError> {
    let VisitedBlock { file, offset, header } = visited;
    let mut stored = vec![0; header.stored_len as usize];
    file.read_exact_at(&mut stored, offset + BLOCK_HEADER_BYTES as u64)?;
    header.unpack(file.path(), *offset, &stored)
}
