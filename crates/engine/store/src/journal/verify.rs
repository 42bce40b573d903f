//! Verification of a whole local journal, or of one segment.

use std::path::Path;

use super::locations::BlockLocation;
use super::scan::{self, Corruption, Cursor, ScanControl, VisitedBlock};
use super::{BlockDigest, JournalBase, block, contents, files};
use crate::StoreError;
use crate::file::{Access, Disk};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

/// The result of [`verify_journal`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalReport {
    /// The number of segment files after the base.
    pub segments: u64,
    /// The number of full blocks, including those before the base.
    pub blocks: u64,
    /// The number of records after the base, including those of the open block.
    pub records: u64,
    /// The sequence of the last event, or zero if there is none.
    pub last: Sequence,
    /// The digest of the last full block.
    pub digest: BlockDigest,
    /// Whether invalid data, such as a write torn by a crash, follows the last event. The next startup truncates that
    /// data.
    pub torn: bool,
}

/// Verifies every block after the base of the journal in `dir`: length, checksum, hash chain, records and numbering. The
/// open block's records are counted as far as a tail file holds them.
///
/// Trailing bytes that are not a block are reported as torn, not as an error, because only the state's sequence can
/// show whether a crash left them or data is missing. If the caller passes the state's sequence as `needed`, invalid
/// data after that event never causes an error, because a power failure can leave a block with only its header written.
///
/// # Errors
/// Returns [`StoreError::Corrupt`] at the first failed check, or an I/O error.
pub fn verify_journal(disk: &Disk, dir: &Path, needed: Option<Sequence>) -> Result<JournalReport, StoreError> {
    let base = JournalBase::read(disk, dir)?;
    let numbers = scan::segments(disk, dir, base.segments)?;
    let (mut records, mut first_corruption) = (0, None);
    let (cursor, ended) = scan::walk_from(Cursor::at(disk, base), disk, dir, &numbers, |visited| {
        match check_block(&visited, |_| Ok(())) {
            Ok(count) => {
                records += count;
                Ok(ScanControl::On)
            }
            Err(StoreError::Corrupt { path, offset, reason }) => {
                first_corruption = Some(Corruption { path, offset, reason });
                Ok(ScanControl::Stop)
            }
            Err(error) => Err(error),
        }
    })?;
    let mut report = JournalReport {
        segments: numbers.len() as u64,
        blocks: cursor.number,
        records,
        last: cursor.last,
        digest: cursor.digest,
        torn: first_corruption.is_some() || ended.is_some(),
    };
    if let Some(ended) = ended
        && !scan::is_torn_end(disk, dir, &ended)?
    {
        first_corruption = Some(ended);
    }
    add_tail(disk, dir, &mut report)?;
    match first_corruption {
        Some(first_corruption) if needed.is_none_or(|needed| report.last < needed) => {
            Err(first_corruption.into_error())
        }
        _ => Ok(report),
    }
}

/// Verifies the full segment that follows `before`, and its block index, and passes its records to `each`. Returns the
/// end of the segment. The block index determines how many blocks the segment must have.
///
/// # Errors
/// Returns [`StoreError::Corrupt`] at the first failed check, an error of the disk, or the error of `each`.
pub fn read_segment(
    disk: &Disk,
    dir: &Path,
    before: JournalBase,
    mut each: impl FnMut(RecordView<'_>) -> Result<(), StoreError>,
) -> Result<JournalBase, StoreError> {
    let number = before.segments;
    let path = files::segment_path(dir, number);
    let index = disk.open(&contents::path(&path), Access::Read)?;
    let stored = index.read_all()?;
    let invalid = |reason: &str| StoreError::corrupt(index.path(), 0, reason);
    let segment_blocks = contents::decode(&stored).ok_or_else(|| invalid("invalid block index"))?.len() as u64;
    let disk = &Disk { segment_blocks, ..disk.clone() };
    let mut blocks = Vec::new();
    let (end, corruption) = scan::walk_from(Cursor::at(disk, before), disk, dir, &[number], |visited| {
        blocks.push(BlockLocation::of(&visited.header, visited.offset));
        check_block(&visited, &mut each).map(|_| ScanControl::On)
    })?;
    if let Some(corruption) = corruption {
        return Err(corruption.into_error());
    }
    if contents::encode(&disk.open(&path, Access::Read)?, number, blocks)? != stored {
        return Err(invalid("the block index does not match the segment"));
    }
    Ok(JournalBase { segments: number + 1, last: end.last, digest: end.digest })
}

/// Verifies a block's body and passes its records to `each`. Returns the number of records.
fn check_block(
    visited: &VisitedBlock<'_>,
    mut each: impl FnMut(RecordView<'_>) -> Result<(), StoreError>,
) -> Result<u64, StoreError> {
    let VisitedBlock { file, offset, header } = visited;
    let corrupt = |reason: String| StoreError::corrupt(file.path(), *offset, reason);
    let block = scan::read_block(visited)?;
    if block::chain(&header.previous, block.raw()) != header.digest {
        return Err(corrupt(format!("block {}: digest mismatch", header.number)));
    }
    for position in 0..block.record_count() {
        let record = block.record(position);
        each(record.map_err(|error| corrupt(format!("record {position} of the block: {error}")))?.view())?;
    }
    Ok(block.record_count() as u64)
}

/// Adds the records of the tail that continues from the last block to the report.
fn add_tail(disk: &Disk, dir: &Path, report: &mut JournalReport) -> Result<(), StoreError> {
    let blocks_end = report.last;
    let mut count = 0;
    for position in 0..2 {
        let path = files::tail_path(dir, position);
        let Some(bytes) = disk.read_file(&path)? else { continue };
        match files::decode_tail(&path, &bytes) {
            Ok(Some(tail)) if tail.block == report.blocks && tail.previous == report.digest => {
                let records = &tail.records;
                for position in 0..records.record_count() {
                    records.record(position).map_err(|error| StoreError::corrupt(&path, 0, error.to_string()))?;
                }
                if records.first() == blocks_end.plus(1) && records.last() > report.last {
                    report.last = records.last();
                    count = records.record_count() as u64;
                }
            }
            Ok(_) => {}
            Err(StoreError::Corrupt { .. }) => report.torn = true,
            Err(error) => return Err(error),
        }
    }
    report.records += count;
    Ok(())
}
