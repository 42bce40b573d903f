//! The format of the log's segment files and records.
//!
//! A segment is a fixed-size file that is zero-filled before its first use and recycled after its entries are purged,
//! because fsyncing overwritten blocks is several times cheaper than fsyncing a growing file. It contains a header
//! (generation, size), any *head records* written at creation, groups of records, and a final *seal* record. A group is
//! the records that were written with one fsync. Each segment's first group repeats the vote, the purge position and
//! the commit mark.
//!
//! Rotation follows this order:
//!
//! 1. The new segment's header and head records are fsynced.
//! 2. The file is durably renamed to its segment name.
//! 3. The previous segment is sealed, and the seal is fsynced.
//! 4. Only then are records appended to the new segment.
//!
//! So only the last segment written to can be torn, and a sealed segment always has a successor.
//!
//! A record's checksum is seeded with the segment's generation and the record's offset. Stale data from an earlier use
//! of the file and misdirected writes therefore never decode as records.
//!
//! Each record also stores the offset up to which the segment was durable when the record was written
//! ([`Record::synced_before`]). This offset distinguishes corruption from a torn tail. If a later record reports
//! invalid bytes as durable, those bytes are corrupt. Otherwise they may belong to an unsynced group, which can reach
//! the disk partially and in any order. The last group has no later record, so its durability is recorded in a `Mark`
//! record when the log is idle, and also in the header when the log is closed or opened ([`note_durable`]).

use std::path::Path;

use crate::file::File;
use crate::{Position, StoreError};
use counterfoil_core::types::{LogIndex, Term};

/// The newest segment format version.
const FORMAT_VERSION: u32 = 1;
const MAGIC: [u8; 8] = *b"CFOILLOG";

/// Size of a segment's header, in bytes.
pub(crate) const SEGMENT_HEADER_BYTES: usize = 64;
/// Size of a record without its payload, in bytes.
pub(crate) const RECORD_HEADER_BYTES: usize = 32;
/// The offset of [`Header::durable`] in the header.
const DURABLE_AT: usize = 40;
/// Records begin at multiples of this.
pub(crate) const ALIGNMENT: usize = 8;
/// The maximum segment size. Offsets are stored in 32 bits.
pub(crate) const SEGMENT_BYTES_MAX: u64 = 1 << 31;

/// The type of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Kind {
    /// A log entry.
    Entry = 1,
    /// The vote.
    Vote = 2,
    /// The commit mark: the encoded id of the last committed entry.
    Committed = 3,
    /// Removes all entries after this position.
    Truncate = 4,
    /// Removes all entries.
    TruncateAll = 5,
    /// Removes all entries up to and including this position.
    Purge = 6,
    /// Ends the segment. The log continues in the next one.
    Seal = 7,
    /// Marks the current end of the log and carries the durable offset. The next record overwrites it.
    Mark = 8,
}

impl Kind {
    fn from_number(number: u8) -> Option<Self> {
        let all = [
            Self::Entry,
            Self::Vote,
            Self::Committed,
            Self::Truncate,
            Self::TruncateAll,
            Self::Purge,
            Self::Seal,
            Self::Mark,
        ];
        all.into_iter().find(|&kind| kind as u8 == number)
    }
}

/// A record in a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Record<'a> {
    /// The record type.
    pub kind: Kind,
    /// The position of the entry that the record refers to, or zero if not applicable.
    pub position: Position,
    /// The offset up to which the segment was durable when the record was written. Zero in a head record (a record
    /// written together with the segment header).
    pub synced_before: u64,
    /// The payload.
    pub payload: &'a [u8],
}

impl Record<'_> {
    /// Returns the record's on-disk size in bytes.
    pub(crate) fn disk_bytes(&self) -> usize {
        record_bytes(self.payload.len())
    }
}

/// Returns the on-disk size in bytes of a record with the given payload length.
pub(crate) const fn record_bytes(payload_len: usize) -> usize {
    (RECORD_HEADER_BYTES + payload_len).next_multiple_of(ALIGNMENT)
}

/// Computes the checksum of an encoded record at `offset`, excluding the checksum field itself.
pub(crate) fn record_checksum(record: &[u8], generation: u64, offset: u64) -> u32 {
    let seed = crc32c::crc32c_append(crc32c::crc32c(&generation.to_le_bytes()), &offset.to_le_bytes());
    crc32c::crc32c_append(seed, &record[4..])
}

/// The offset of a record's stamp, whose lowest byte is the record type.
const KIND_AT: usize = 8;

fn read_u32(bytes: &[u8], at: usize) -> u32 {
    let mut word = [0; 4];
    word.copy_from_slice(&bytes[at..at + 4]);
    u32::from_le_bytes(word)
}

fn read_u64(bytes: &[u8], at: usize) -> u64 {
    u64::from(read_u32(bytes, at)) | u64::from(read_u32(bytes, at + 4)) << 32
}

/// Returns the stamp: a word that holds the record type and the low 24 bits of the segment's generation.
fn stamp(kind: u8, generation: u64) -> u32 {
    u32::from(kind) | (generation as u32) << 8
}

/// Appends the encoding of a record that will be written at `offset` in the segment.
pub(crate) fn encode_record(out: &mut Vec<u8>, generation: u64, offset: u64, record: &Record<'_>) {
    let start = out.len();
    out.extend_from_slice(&[0; 4]);
    out.extend_from_slice(&(record.payload.len() as u32).to_le_bytes());
    out.extend_from_slice(&stamp(record.kind as u8, generation).to_le_bytes());
    out.extend_from_slice(&((record.synced_before / ALIGNMENT as u64) as u32).to_le_bytes());
    out.extend_from_slice(&record.position.index.0.to_le_bytes());
    out.extend_from_slice(&record.position.term.0.to_le_bytes());
    out.extend_from_slice(record.payload);
    out.resize(start + record.disk_bytes(), 0);
    let checksum = record_checksum(&out[start..], generation, offset);
    out[start..start + 4].copy_from_slice(&checksum.to_le_bytes());
}

/// Decodes the record at `offset` in the segment. `bytes` starts at that offset.
///
/// # Errors
/// Returns the reason why the bytes are not a valid record.
pub(crate) fn decode_record(bytes: &[u8], generation: u64, offset: u64) -> Result<Record<'_>, &'static str> {
    if bytes.len() < RECORD_HEADER_BYTES {
        return Err("no room for a record");
    }
    let stamped = read_u32(bytes, KIND_AT);
    let kind = Kind::from_number(stamped as u8).ok_or("unknown record type")?;
    if stamped != stamp(kind as u8, generation) {
        return Err("the record belongs to another segment generation");
    }
    let payload_len = read_u32(bytes, 4) as usize;
    let disk_bytes = record_bytes(payload_len);
    if disk_bytes > bytes.len() {
        return Err("the record length exceeds the remaining data");
    }
    if record_checksum(&bytes[..disk_bytes], generation, offset) != read_u32(bytes, 0) {
        return Err("checksum mismatch");
    }
    Ok(Record {
        kind,
        position: Position { index: LogIndex(read_u64(bytes, 16)), term: Term(read_u64(bytes, 24)) },
        synced_before: u64::from(read_u32(bytes, 12)) * ALIGNMENT as u64,
        payload: &bytes[RECORD_HEADER_BYTES..RECORD_HEADER_BYTES + payload_len],
    })
}

/// An open segment file.
#[derive(Debug)]
pub(crate) struct Segment {
    /// The segment's number: 1, 2, 3, … without gaps over the life of the log.
    pub generation: u64,
    /// The file size in bytes.
    pub bytes: u64,
    /// The file.
    pub file: File,
}

/// Encodes a segment's header and head records.
pub(crate) fn encode_header(generation: u64, bytes: u64, heads: &[Record<'_>]) -> Vec<u8> {
    let mut out = Vec::with_capacity(512);
    out.resize(SEGMENT_HEADER_BYTES, 0);
    for head in heads {
        let offset = out.len() as u64;
        encode_record(&mut out, generation, offset, head);
    }
    let heads_end = out.len() as u64;
    out[..8].copy_from_slice(&MAGIC);
    out[8..12].copy_from_slice(&FORMAT_VERSION.to_le_bytes());
    out[16..24].copy_from_slice(&generation.to_le_bytes());
    out[24..32].copy_from_slice(&bytes.to_le_bytes());
    out[32..40].copy_from_slice(&heads_end.to_le_bytes());
    let checksum = crc32c::crc32c(&out[..SEGMENT_HEADER_BYTES - 4]);
    out[SEGMENT_HEADER_BYTES - 4..SEGMENT_HEADER_BYTES].copy_from_slice(&checksum.to_le_bytes());
    out
}

/// The decoded fields of a segment header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Header {
    /// The end offset of the head records, which were written together with the header.
    pub heads_end: u64,
    /// The offset up to which the segment was durable when the log was last opened or closed. Initially zero.
    pub durable: u64,
}

/// Records in the segment header that all data before `durable` is durable. The caller must fsync the file.
///
/// The `Mark` after the last record holds the same offset, but one bad page can destroy both the mark and the records
/// that it covers; the header is in a different page. The header is smaller than a sector, so a crash leaves either the
/// old or the new version.
pub(crate) fn note_durable(file: &File, durable: u64) -> Result<(), StoreError> {
    let mut header = [0; SEGMENT_HEADER_BYTES];
    file.read_exact_at(&mut header, 0)?;
    header[DURABLE_AT..DURABLE_AT + 8].copy_from_slice(&durable.to_le_bytes());
    let checksum = crc32c::crc32c(&header[..SEGMENT_HEADER_BYTES - 4]);
    header[SEGMENT_HEADER_BYTES - 4..].copy_from_slice(&checksum.to_le_bytes());
    file.write_at(&header, 0)
}

/// Validates the header. `bytes` is the whole segment file.
pub(crate) fn check_header(path: &Path, bytes: &[u8], generation: u64) -> Result<Header, StoreError> {
    let corrupt = |reason: &str| StoreError::corrupt(path, 0, reason);
    let header = bytes.get(..SEGMENT_HEADER_BYTES).ok_or_else(|| corrupt("the file is truncated"))?;
    if crc32c::crc32c(&header[..SEGMENT_HEADER_BYTES - 4]) != read_u32(header, SEGMENT_HEADER_BYTES - 4) {
        return Err(corrupt("segment header checksum mismatch"));
    }
    if header[..8] != MAGIC {
        return Err(corrupt("not a log segment"));
    }
    let version = read_u32(header, 8);
    if version > FORMAT_VERSION {
        return Err(StoreError::NewerFormat { path: path.to_owned(), found: version, known: FORMAT_VERSION });
    }
    if read_u64(header, 16) != generation {
        return Err(corrupt("the generation in the header does not match the file name"));
    }
    if read_u64(header, 24) != bytes.len() as u64 {
        let reason = format!("the file has {} bytes, but was created with {}", bytes.len(), read_u64(header, 24));
        return Err(StoreError::corrupt(path, bytes.len() as u64, reason));
    }
    Ok(Header { heads_end: read_u64(header, 32), durable: read_u64(header, DURABLE_AT) })
}

/// A summary of the intact records found after the first invalid record of a segment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Leftovers {
    /// The highest durable offset that any of these records reports.
    pub synced: u64,
    /// The end offset of the last such record, or zero if there is none.
    pub end: u64,
}

/// Scans from offset `from` to the end of the segment for records of this generation.
pub(crate) fn find_leftovers(bytes: &[u8], generation: u64, from: u64) -> Leftovers {
    let mut found = Leftovers::default();
    let mut at = (from as usize).next_multiple_of(ALIGNMENT);
    while at + RECORD_HEADER_BYTES <= bytes.len() {
        // Fast path: most of the space was never written, and no record type is zero.
        if bytes[at + KIND_AT] == 0 {
            at += ALIGNMENT;
            continue;
        }
        let step = match decode_record(&bytes[at..], generation, at as u64) {
            Ok(record) => {
                found.synced = found.synced.max(record.synced_before);
                found.end = (at + record.disk_bytes()) as u64;
                record.disk_bytes()
            }
            Err(_) => ALIGNMENT,
        };
        at += step;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(payload: &[u8]) -> Record<'_> {
        Record {
            kind: Kind::Entry,
            position: Position { term: Term(3), index: LogIndex(9) },
            synced_before: 64,
            payload,
        }
    }

    #[test]
    fn a_record_decodes_only_at_its_offset_and_generation() {
        for len in [0, 1, 7, 8, 100] {
            let payload = vec![7; len];
            let mut bytes = Vec::new();
            encode_record(&mut bytes, 5, 128, &sample(&payload));
            assert_eq!(bytes.len() % ALIGNMENT, 0);
            assert_eq!(decode_record(&bytes, 5, 128), Ok(sample(&payload)));
            assert!(decode_record(&bytes, 6, 128).is_err(), "another generation");
            assert!(decode_record(&bytes, 5 + (1 << 24), 128).is_err(), "another generation, same low bits");
            assert!(decode_record(&bytes, 5, 136).is_err(), "another offset");
        }
        assert!(decode_record(&[0; 4096], 0, 0).is_err(), "zeroes must not decode as a record");
    }

    #[test]
    fn every_bit_flip_and_truncation_is_detected() {
        let mut bytes = Vec::new();
        encode_record(&mut bytes, 5, 128, &sample(b"thirteen byte"));
        for bit in 0..bytes.len() * 8 {
            let mut flipped = bytes.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(decode_record(&flipped, 5, 128).is_err(), "bit {bit}");
        }
        for cut in 0..bytes.len() {
            assert!(decode_record(&bytes[..cut], 5, 128).is_err(), "truncated at {cut}");
        }
        let header = encode_header(5, 64, &[]);
        let path = Path::new("s");
        assert_eq!(check_header(path, &header, 5).expect("valid"), Header { heads_end: 64, durable: 0 });
        assert!(check_header(path, &header, 6).is_err());
        for bit in 0..header.len() * 8 {
            let mut flipped = header.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert!(check_header(path, &flipped, 5).is_err(), "bit {bit}");
        }
    }

    #[test]
    fn leftovers_are_found_after_a_hole() {
        let mut bytes = vec![0; 4096];
        let mut record = Vec::new();
        encode_record(&mut record, 5, 1024, &sample(b"later"));
        bytes[1024..1024 + record.len()].copy_from_slice(&record);
        let found = find_leftovers(&bytes, 5, 100);
        assert_eq!(found, Leftovers { synced: 64, end: 1024 + record.len() as u64 });
        assert_eq!(find_leftovers(&bytes, 6, 100), Leftovers::default());
    }
}
