//! Checking a whole journal, offline.

use std::path::Path;

use super::BlockDigest;
use super::block;
use super::files;
use super::scan::{self, Damage, Go, Visited};
use crate::StoreError;
use crate::file::Disk;
use counterfoil_core::types::Sequence;

/// What [`verify_journal`] found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalReport {
    /// Segment files.
    pub segments: u64,
    /// Full blocks.
    pub blocks: u64,
    /// Records, those of the unfinished block included.
    pub records: u64,
    /// The last event's sequence; zero when there is none.
    pub last: Sequence,
    /// The digest of the last full block.
    pub digest: BlockDigest,
    /// Whether something stands behind all this, as a crash leaves it; the next start cuts it.
    pub torn: bool,
}

/// Checks every block of the journal in `dir`: length, checksum, chain, records, numbering. The
/// records of the unfinished block count as far as a tail file holds them.
///
/// Bytes at the very end that are no block are reported, not refused: whether a crash left them or
/// something is missing, only the state can say, by the sequence it has reached. When that is known to be `needed`,
/// nothing behind it is refused: a power cut may leave a block of which only the header was written.
///
/// # Errors
/// [`StoreError::Corrupt`] at the first thing that is wrong; I/O.
pub fn verify_journal(disk: &Disk, dir: &Path, needed: Option<Sequence>) -> Result<JournalReport, StoreError> {
    let numbers = scan::segments(disk, dir)?;
    let (mut records, mut damaged) = (0, None);
    let (cursor, ended) = scan::walk(disk, dir, &numbers, |visited| match check_block(&visited) {
        Ok(count) => {
            records += count;
            Ok(Go::On)
        }
        Err(StoreError::Corrupt { path, offset, reason }) => {
            damaged = Some(Damage { path, offset, reason });
            Ok(Go::Stop)
        }
        Err(error) => Err(error),
    })?;
    let mut report = JournalReport {
        segments: numbers.len() as u64,
        blocks: cursor.number,
        records,
        last: cursor.last,
        digest: cursor.digest,
        torn: damaged.is_some() || ended.is_some(),
    };
    if let Some(ended) = ended
        && !scan::is_torn_end(disk, dir, &ended)?
    {
        damaged = Some(ended);
    }
    add_tail(disk, dir, &mut report)?;
    match damaged {
        Some(damaged) if needed.is_none_or(|needed| report.last < needed) => Err(damaged.into_error()),
        _ => Ok(report),
    }
}

/// Checks what stands behind a block's header. Returns how many records that is.
fn check_block(visited: &Visited<'_>) -> Result<u64, StoreError> {
    let Visited { file, offset, header } = visited;
    let corrupt = |reason: String| StoreError::corrupt(file.path(), *offset, reason);
    let block = scan::read_block(visited)?;
    if block::chain(&header.previous, block.raw()) != header.digest {
        return Err(corrupt(format!("block {}: its digest does not match", header.number)));
    }
    for place in 0..block.record_count() {
        block.record(place).map_err(|error| corrupt(format!("record {place} of the block: {error}")))?;
    }
    Ok(block.record_count() as u64)
}

/// Counts the records of the tail that goes on where the blocks end.
fn add_tail(disk: &Disk, dir: &Path, report: &mut JournalReport) -> Result<(), StoreError> {
    let blocks_end = report.last;
    let mut count = 0;
    for place in 0..2 {
        let path = files::tail_path(dir, place);
        let Some(bytes) = disk.read_file(&path)? else { continue };
        match files::decode_tail(&path, &bytes) {
            Ok(Some(tail)) if tail.block == report.blocks && tail.previous == report.digest => {
                let records = &tail.records;
                for place in 0..records.record_count() {
                    records.record(place).map_err(|error| StoreError::corrupt(&path, 0, error.to_string()))?;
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
