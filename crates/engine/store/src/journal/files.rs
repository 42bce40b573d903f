//! The journal's files: segments of full blocks, and two tail files, written alternately, for the open block.

use std::path::{Path, PathBuf};

use super::BlockDigest;
use super::block::Block;
use crate::StoreError;
use counterfoil_core::codec::{Decode, Encode, Reader, record};
use counterfoil_core::types::Sequence;

/// The number of blocks in a full segment. The code takes the number from its [`Disk`](crate::Disk), where tests can
/// lower it.
pub(crate) const BLOCKS_PER_SEGMENT: u64 = 1024;
/// Size of a segment's header, in bytes.
pub(super) const SEGMENT_HEADER_BYTES: usize = 32;
/// The format version of the journal's files.
const FORMAT_VERSION: u32 = 5;
const SEGMENT_MAGIC: [u8; 8] = *b"CFOILJNL";
const TAIL_MAGIC: [u8; 8] = *b"CFOILJTL";
const SEGMENT_SUFFIX: &str = ".journal";

pub(crate) fn segment_path(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:08}{SEGMENT_SUFFIX}"))
}

/// Parses a segment number from a file name.
pub(super) fn segment_number(name: &str) -> Option<u64> {
    name.strip_suffix(SEGMENT_SUFFIX)?.parse().ok()
}

/// Returns the path of tail file 0 or 1.
pub(crate) fn tail_path(dir: &Path, tail_number: u64) -> PathBuf {
    dir.join(format!("tail.{tail_number}"))
}

record! {
    struct SegmentHeader {
        magic: [u8; 8],
        version: u32,
        unused: u64,
        number: u64,
    }
}

/// Encodes the header of a segment.
pub(super) fn encode_segment_header(number: u64) -> Vec<u8> {
    let header = SegmentHeader { magic: SEGMENT_MAGIC, version: FORMAT_VERSION, unused: 0, number };
    let mut bytes = header.to_bytes();
    crc32c::crc32c(&bytes).encode(&mut bytes);
    debug_assert_eq!(bytes.len(), SEGMENT_HEADER_BYTES);
    bytes
}

/// Checks the header of a segment.
///
/// # Errors
/// Returns [`StoreError::Corrupt`], [`StoreError::NewerFormat`] or [`StoreError::OlderFormat`].
pub(super) fn check_segment_header(path: &Path, bytes: &[u8], number: u64) -> Result<(), StoreError> {
    let corrupt = |reason: &str| StoreError::corrupt(path, 0, reason);
    let (body, checksum) = bytes.split_at(bytes.len().saturating_sub(4));
    if bytes.len() != SEGMENT_HEADER_BYTES || crc32c::crc32c(body).to_le_bytes() != checksum {
        return Err(corrupt("segment header checksum mismatch"));
    }
    let header = SegmentHeader::from_bytes(body).map_err(|error| corrupt(&error.to_string()))?;
    check_version(path, header.version)?;
    if header.magic != SEGMENT_MAGIC || header.number != number {
        return Err(corrupt("the segment header belongs to another file"));
    }
    Ok(())
}

fn check_version(path: &Path, version: u32) -> Result<(), StoreError> {
    if version > FORMAT_VERSION {
        return Err(StoreError::NewerFormat { path: path.to_owned(), found: version, known: FORMAT_VERSION });
    }
    if version < FORMAT_VERSION {
        return Err(StoreError::OlderFormat { path: path.to_owned(), found: version, known: FORMAT_VERSION });
    }
    Ok(())
}

record! {
    struct TailHeader {
        magic: [u8; 8],
        version: u32,
        write: u64,
        block: u64,
        first: Sequence,
        previous: BlockDigest,
    }
}

/// The content of a tail file: the open block.
#[derive(Debug)]
pub(super) struct Tail {
    /// A counter that increases with every tail write, identifying the newer file.
    pub write: u64,
    /// The number that the block will have.
    pub block: u64,
    /// The hash chain's digest before the block.
    pub previous: BlockDigest,
    /// The block's records so far.
    pub records: Block,
}

/// Encodes a tail file: checksum, length, header and raw records.
pub(super) fn encode_tail(write: u64, block: u64, previous: &BlockDigest, records: &Block) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(records.raw().len() + 128);
    0_u32.encode(&mut bytes);
    0_u32.encode(&mut bytes);
    let first = records.first();
    TailHeader { magic: TAIL_MAGIC, version: FORMAT_VERSION, write, block, first, previous: *previous }
        .encode(&mut bytes);
    bytes.extend_from_slice(records.raw());
    let len = bytes.len() as u32;
    bytes[4..8].copy_from_slice(&len.to_le_bytes());
    let checksum = crc32c::crc32c(&bytes[4..]);
    bytes[..4].copy_from_slice(&checksum.to_le_bytes());
    bytes
}

/// Decodes a tail file. Returns `None` if it has never been written.
///
/// # Errors
/// Returns [`StoreError::Corrupt`] (also for a torn write), [`StoreError::NewerFormat`] or [`StoreError::OlderFormat`].
pub(super) fn decode_tail(path: &Path, bytes: &[u8]) -> Result<Option<Tail>, StoreError> {
    let corrupt = |offset: usize, reason: &str| StoreError::corrupt(path, offset as u64, reason);
    if bytes.is_empty() {
        return Ok(None);
    }
    let mut input = Reader::new(bytes);
    let sealed = u32::decode(&mut input).and_then(|checksum| Ok((checksum, u32::decode(&mut input)?)));
    let (checksum, len) = sealed.map_err(|error| corrupt(0, &error.to_string()))?;
    let whole = bytes.get(..len as usize).filter(|whole| whole.len() > 8);
    let whole = whole.ok_or_else(|| corrupt(0, "invalid length"))?;
    if crc32c::crc32c(&whole[4..]) != checksum {
        return Err(corrupt(0, "checksum mismatch"));
    }
    let mut input = Reader::new(&whole[8..]);
    let header = TailHeader::decode(&mut input).map_err(|error| corrupt(8, &error.to_string()))?;
    check_version(path, header.version)?;
    if header.magic != TAIL_MAGIC {
        return Err(corrupt(8, "not a journal tail file"));
    }
    let raw = input.remaining().to_vec();
    let start = whole.len() - raw.len();
    let records = Block::parse(raw, header.first).map_err(|(at, reason)| corrupt(start + at, &reason))?;
    Ok(Some(Tail { write: header.write, block: header.block, previous: header.previous, records }))
}
