//! The block index (`.contents` file) of a full segment. The block index saves startup from reading every block header
//! of a long history, and lets the block locations stay on disk instead of in memory.
//!
//! The file is written next to the segment when the segment becomes full. It holds a summary, which is all that startup
//! reads, and the block locations. It is derived data: if it is missing, corrupt or does not match the segment, the
//! block headers are scanned and the file is rewritten.

use std::path::{Path, PathBuf};

use super::BlockDigest;
use super::block::BLOCK_HEADER_BYTES;
use super::files;
use super::locations::BlockLocation;
use super::scan::{self, Cursor, ScanControl};
use crate::StoreError;
use crate::file::{Access, Disk, File};
use counterfoil_core::codec::{Decode as _, Encode as _, record};
use counterfoil_core::types::Sequence;

const MAGIC: [u8; 8] = *b"CFOILJC2";

record! {
    /// The facts about a full segment that startup needs.
    struct Summary {
        magic: [u8; 8],
        /// The number of the segment.
        segment: u64,
        /// The hash chain's digest before the first block. `digest` is the digest including the last block.
        previous: BlockDigest,
        digest: BlockDigest,
        /// The last event.
        last: Sequence,
        first_block: BlockLocation,
        last_block: BlockLocation,
        /// The CRC32C of the block locations, which follow the summary.
        locations_checksum: u32,
    }
}

/// The size of a summary and its checksum, in bytes.
const HEAD_BYTES: usize = size_of::<u32>() + Summary::BYTES_MIN;

/// The size in bytes of everything before the first block location.
const LOCATIONS_AT: usize = HEAD_BYTES + size_of::<u32>();

/// Returns the path of the segment's block index.
pub(super) fn path(segment: &Path) -> PathBuf {
    segment.with_extension("contents")
}

/// Parses a segment number from the file name of a block index.
pub(super) fn segment_number(name: &str) -> Option<u64> {
    name.strip_suffix(".contents")?.parse().ok()
}

/// Writes the block index of a full segment. The file is not fsynced, because a torn index is detected and rebuilt. A
/// failed write is only logged, because the block headers hold the same information.
///
/// # Errors
/// Returns an error if the segment cannot be read.
pub(super) fn write(disk: &Disk, segment: &File, number: u64, blocks: Vec<BlockLocation>) -> Result<(), StoreError> {
    let bytes = match encode(segment, number, blocks) {
        Err(StoreError::Corrupt { .. }) => return Ok(()),
        bytes => bytes?,
    };
    let written = disk.open(&path(segment.path()), Access::Create).and_then(|file| file.write_at(&bytes, 0));
    if let Err(error) = written {
        tracing::warn!(%error, "failed to write the journal segment's block index");
    }
    Ok(())
}

/// Encodes the block index of a full segment.
///
/// # Errors
/// Returns an error if the segment's first or last block header is unreadable or corrupt.
pub(super) fn encode(segment: &File, number: u64, blocks: Vec<BlockLocation>) -> Result<Vec<u8>, StoreError> {
    let header = |block: BlockLocation| {
        scan::header_at(segment, block.offset)?
            .map_err(|reason| StoreError::corrupt(segment.path(), block.offset, reason))
    };
    let [first_block, last_block] = [blocks.first(), blocks.last()].map(|block| block.copied().unwrap_or_default());
    let (first, last) = (header(first_block)?, header(last_block)?);
    let locations = blocks.to_bytes();
    let summary = Summary {
        magic: MAGIC,
        segment: number,
        previous: first.previous,
        digest: last.digest,
        last: last.last,
        first_block,
        last_block,
        locations_checksum: crc32c::crc32c(&locations),
    };
    let summary = summary.to_bytes();
    Ok([&crc32c::crc32c(&summary).to_le_bytes(), &summary[..], &locations].concat())
}

/// Reads up to `len` bytes from the start of the segment's block index. Returns no bytes if it is missing or
/// unreadable.
fn load(disk: &Disk, segment: &Path, len: usize) -> Vec<u8> {
    let path = path(segment);
    let read = || -> Result<Vec<u8>, StoreError> {
        if !disk.exists(&path)? {
            return Ok(Vec::new());
        }
        let file = disk.open(&path, Access::Read)?;
        let mut bytes = vec![0; len.min(file.len()? as usize)];
        file.read_exact_at(&mut bytes, 0)?;
        Ok(bytes)
    };
    read().unwrap_or_else(|error| {
        tracing::warn!(%error, "failed to read the block index; scanning the segment instead");
        Vec::new()
    })
}

/// Returns the summary if it is valid.
fn decode_summary(bytes: &[u8]) -> Option<Summary> {
    let (checksum, summary) = bytes.get(..HEAD_BYTES)?.split_first_chunk()?;
    let is_intact = u32::from_le_bytes(*checksum) == crc32c::crc32c(summary);
    Summary::from_bytes(summary).ok().filter(|summary| is_intact && summary.magic == MAGIC)
}

/// Returns the block locations of a valid block index, without comparing them with the segment.
pub(super) fn decode(bytes: &[u8]) -> Option<Vec<BlockLocation>> {
    let summary = decode_summary(bytes)?;
    let locations = bytes.get(HEAD_BYTES..).filter(|bytes| crc32c::crc32c(bytes) == summary.locations_checksum)?;
    Vec::from_bytes(locations).ok().filter(|blocks: &Vec<BlockLocation>| fill(blocks, &summary))
}

/// Returns the summary if it is valid and matches the segment's current content.
fn summary_of(disk: &Disk, bytes: &[u8], segment: &File, number: u64) -> Result<Option<Summary>, StoreError> {
    let Some(summary) = decode_summary(bytes) else { return Ok(None) };
    let location = summary.last_block;
    if summary.segment != number || Some(segment.len()?) != location.offset.checked_add(location.len.into()) {
        return Ok(None);
    }
    let Ok(header) = scan::header_at(segment, location.offset)? else { return Ok(None) };
    let last = (header.number, header.last, header.digest);
    let expected = ((number + 1) * disk.segment_blocks - 1, summary.last, summary.digest);
    Ok((last == expected && scan::is_segment(segment, number)?).then_some(summary))
}

/// Advances the cursor past the full segment that starts at the cursor, using the segment's block index. Returns the
/// location of the segment's first block. Returns `None` if the segment has no matching block index or ends after the
/// event `limit`.
///
/// # Errors
/// Returns an error if the segment cannot be read.
pub(super) fn skip_segment(
    disk: &Disk,
    dir: &Path,
    number: u64,
    limit: Sequence,
    cursor: &mut Cursor,
) -> Result<Option<BlockLocation>, StoreError> {
    let path = files::segment_path(dir, number);
    let head = load(disk, &path, HEAD_BYTES);
    if head.is_empty() || cursor.number != number * disk.segment_blocks {
        return Ok(None);
    }
    let Some(summary) = summary_of(disk, &head, &disk.open(&path, Access::Read)?, number)? else { return Ok(None) };
    let Summary { previous, digest, last, first_block, .. } = summary;
    if (previous, first_block.first) != (cursor.digest, cursor.last.plus(1)) || last > limit {
        return Ok(None);
    }
    *cursor = Cursor { number: cursor.number + disk.segment_blocks, offset: 0, digest, last };
    Ok(Some(first_block))
}

/// Returns the block locations of a full segment. Rebuilds a missing or corrupt block index.
///
/// # Errors
/// Returns an error if the segment cannot be read, or if both the segment and its block index are corrupt.
pub(super) fn read(disk: &Disk, segment: &File, number: u64) -> Result<Vec<BlockLocation>, StoreError> {
    let bytes = load(disk, segment.path(), LOCATIONS_AT + disk.segment_blocks as usize * BlockLocation::BYTES_MIN);
    if summary_of(disk, &bytes, segment, number)?.is_some()
        && let Some(blocks) = decode(&bytes).filter(|blocks| blocks.len() as u64 == disk.segment_blocks)
    {
        return Ok(blocks);
    }
    let blocks = read_headers(disk, segment, number)?;
    write(disk, segment, number, blocks.clone())?;
    Ok(blocks)
}

/// Writes the block index of the full segment `number` in `dir`.
pub(crate) fn index_segment(disk: &Disk, dir: &Path, number: u64) -> Result<(), StoreError> {
    let segment = disk.open(&files::segment_path(dir, number), Access::Read)?;
    write(disk, &segment, number, read_headers(disk, &segment, number)?)
}

/// Returns whether the blocks are contiguous and exactly fill the segment. A valid checksum does not prove that.
fn fill(blocks: &[BlockLocation], summary: &Summary) -> bool {
    let follows = |pair: &[BlockLocation]| {
        pair[0].offset.checked_add(pair[0].len.into()) == Some(pair[1].offset) && pair[0].first < pair[1].first
    };
    let ends = (blocks.first(), blocks.last()) == (Some(&summary.first_block), Some(&summary.last_block));
    let hold_headers = blocks.iter().all(|block| block.len as usize >= BLOCK_HEADER_BYTES);
    ends && hold_headers && blocks.windows(2).all(follows)
}

fn read_headers(disk: &Disk, segment: &File, number: u64) -> Result<Vec<BlockLocation>, StoreError> {
    let dir = segment.path().parent().unwrap_or(segment.path());
    let offset = files::SEGMENT_HEADER_BYTES as u64;
    let first =
        scan::header_at(segment, offset)?.map_err(|reason| StoreError::corrupt(segment.path(), offset, reason))?;
    let begin = Cursor {
        number: number * disk.segment_blocks,
        offset: 0,
        digest: first.previous,
        last: Sequence(first.first.0.saturating_sub(1)),
    };
    let mut blocks = Vec::new();
    let (end, corruption) = scan::walk_from(begin, disk, dir, &[number], |visited| {
        blocks.push(BlockLocation::of(&visited.header, visited.offset));
        Ok(ScanControl::On)
    })?;
    match corruption {
        Some(corruption) => Err(corruption.into_error()),
        None if blocks.len() as u64 == disk.segment_blocks => Ok(blocks),
        None => {
            let reason = format!("the segment should be full, but ends before block {}", end.number);
            Err(StoreError::corrupt(segment.path(), end.offset, reason))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::long;
    use super::super::{BLOCKS_PER_SEGMENT, Journal, JournalOptions, verify_journal};
    use super::*;
    use crate::testing::SimDisk;

    const DIR: &str = "/journal";

    fn reopen(sim: &SimDisk, keep: Sequence) -> Result<Journal, StoreError> {
        Journal::open(Path::new(DIR), JournalOptions { disk: sim.disk(), cache_bytes: 0 }, keep)
    }

    /// Writes and closes a journal slightly longer than one segment. Returns its disk, its last event, and the last
    /// event of the first segment.
    fn written() -> (SimDisk, Sequence, Sequence) {
        let sim = SimDisk::default();
        let journal = long(Path::new(DIR), JournalOptions { disk: sim.disk(), cache_bytes: 0 }, BLOCKS_PER_SEGMENT + 3);
        let cursor = passed(&sim).expect("the block index exists");
        assert_eq!((cursor.number, blocks(&sim).len() as u64), (BLOCKS_PER_SEGMENT, BLOCKS_PER_SEGMENT));
        assert_eq!(journal.reader().digest_at(cursor.last).expect("readable"), Some(cursor.digest));
        (sim, journal.last_sequence(), cursor.last)
    }

    /// Returns the cursor after the first segment, if that segment has a valid block index.
    fn passed(sim: &SimDisk) -> Option<Cursor> {
        let mut cursor = Cursor::default();
        let first = skip_segment(&sim.disk(), Path::new(DIR), 0, Sequence(u64::MAX), &mut cursor).expect("readable");
        first.map(|_| cursor)
    }

    /// Returns the block locations of the first segment.
    fn blocks(sim: &SimDisk) -> Vec<BlockLocation> {
        let path = files::segment_path(Path::new(DIR), 0);
        read(&sim.disk(), &sim.disk().open(&path, Access::Read).expect("exists"), 0).expect("readable")
    }

    #[test]
    fn startup_skips_the_headers_of_a_full_segment() {
        let (sim, last, _) = written();
        let segment = files::segment_path(Path::new(DIR), 0);
        let mut bytes = sim.content(&segment).expect("exists");
        let blocks = blocks(&sim);
        bytes[blocks[500].offset as usize + 20] ^= 1;
        sim.put(&segment, &bytes);
        let journal = reopen(&sim, last).expect("startup does not read the corrupt header");
        assert_eq!(journal.last_sequence(), last);
        assert!(journal.reader().record_at(blocks[499].first).expect("intact").is_some());
        let found = journal.reader().record_at(blocks[500].first).expect_err("corrupt block");
        assert!(found.is_corruption(), "{found}");
        assert!(verify_journal(&sim.disk(), Path::new(DIR), None).is_err());
        drop(journal);
        sim.disk().remove_file(&path(&files::segment_path(Path::new(DIR), 0))).expect("removed");
        assert!(reopen(&sim, last).expect_err("without the index, startup reads all headers").is_corruption());
    }

    #[test]
    fn a_corrupt_block_index_is_rebuilt() {
        let (sim, last, _) = written();
        let contents = path(&files::segment_path(Path::new(DIR), 0));
        let good = sim.content(&contents).expect("exists");
        let locations = blocks(&sim);
        for at in (0..HEAD_BYTES).step_by(13).chain((HEAD_BYTES..good.len()).step_by(3_001)) {
            let mut flipped = good.clone();
            flipped[at] ^= 1 << (at % 8);
            for bad in [&flipped, &good[..at]] {
                sim.put(&contents, bad);
                assert_eq!(passed(&sim).is_some(), at >= HEAD_BYTES, "byte {at}: startup must read only the summary");
                assert!(blocks(&sim) == locations, "byte {at}");
                assert!(sim.content(&contents).as_ref() == Some(&good), "byte {at}");
            }
        }
        sim.disk().remove_file(&contents).expect("removed");
        assert_eq!(reopen(&sim, last).expect("opens without the index").last_sequence(), last);
        assert!(sim.content(&contents) == Some(good), "startup must rewrite the index");
    }

    #[test]
    fn a_block_index_with_invalid_locations_is_rebuilt() {
        let (sim, _, _) = written();
        let segment = sim.disk().open(&files::segment_path(Path::new(DIR), 0), Access::Read).expect("exists");
        let locations = blocks(&sim);
        let forge: [fn(&mut Vec<BlockLocation>); 4] = [
            |locations| locations[500].len = 3,
            |locations| locations[500].offset = u64::MAX,
            |locations| locations[500].first = locations[499].first,
            |locations| locations.truncate(1_000),
        ];
        for forge in forge {
            let mut forged = locations.clone();
            forge(&mut forged);
            write(&sim.disk(), &segment, 0, forged).expect("written");
            assert!(blocks(&sim) == locations);
        }
    }

    #[test]
    fn a_mismatched_block_index_is_ignored() {
        let (sim, _, full) = written();
        let segment = files::segment_path(Path::new(DIR), 0);
        let good = sim.content(&segment).expect("exists");
        let last_block = blocks(&sim).last().expect("the segment is full").offset as usize;
        let skip_segment = |limit, cursor: &mut Cursor| {
            skip_segment(&sim.disk(), Path::new(DIR), 0, limit, cursor).expect("readable").is_some()
        };
        assert!(skip_segment(full, &mut Cursor::default()));
        assert!(!skip_segment(Sequence(full.0 - 1), &mut Cursor::default()), "the segment ends after the limit");
        assert!(
            !skip_segment(full, &mut Cursor { digest: [1; 32], ..Cursor::default() }),
            "the previous digest differs"
        );
        sim.put(&segment, &good[..good.len() - 1]);
        assert!(passed(&sim).is_none(), "the segment's length differs");
        let mut bad = good.clone();
        bad[last_block..].fill(0);
        sim.put(&segment, &bad);
        assert!(passed(&sim).is_none(), "the segment's last block differs");
        sim.put(&segment, &good);
        assert!(passed(&sim).is_some());
    }

    #[test]
    fn a_truncated_segment_has_no_block_index_until_refilled() {
        let (sim, last, full) = written();
        let contents = path(&files::segment_path(Path::new(DIR), 0));
        let written = sim.content(&contents).expect("exists");
        let inside = Sequence(blocks(&sim)[1_000].first.0 - 1);
        drop(reopen(&sim, full).expect("truncate after the segment"));
        assert_eq!(sim.content(&contents), Some(written.clone()));
        drop(reopen(&sim, inside).expect("truncate inside the segment"));
        assert_eq!(sim.content(&contents), None);
        let mut journal = reopen(&sim, inside).expect("opens");
        let (other, _, _) = self::written();
        let source = reopen(&other, last).expect("opens").reader();
        while journal.last_sequence() < last {
            let bytes = source.read_encoded(journal.last_sequence().plus(1), last, 1 << 20).expect("read");
            journal.append_encoded(&bytes).expect("appended");
            journal.flusher().sync(journal.last_sequence()).expect("synced");
        }
        assert_eq!(sim.content(&contents), Some(written), "the index must be deterministic");
    }
}
