//! Journal blocks, in memory and on disk.
//!
//! A raw block is a sequence of length-prefixed records. It ends with the record that makes it reach
//! [`BLOCK_RAW_BYTES`], regardless of timing, so block boundaries are the same on every node. On disk, a block is a
//! header followed by the [packed](super::packed) raw bytes. The header holds the previous block's digest and this
//! block's digest, which covers the previous digest and the raw bytes. The hash chain is therefore independent of the
//! packing.

use std::path::Path;

use super::BlockDigest;
use super::packed::{SectionLocation, Table};
use crate::StoreError;
use counterfoil_core::codec::{Decode, DecodeError, Encode, Reader, record};
use counterfoil_core::event::{Record, RecordHead, RecordView};
use counterfoil_core::types::{Sequence, Timestamp};

/// The raw size in bytes at which a block is closed.
pub(super) const BLOCK_RAW_BYTES: usize = 64 << 10;
/// The maximum raw size of a block, which allows for a large last record.
pub(super) const BLOCK_RAW_BYTES_MAX: usize = 256 << 20;
/// Size of a block's header, in bytes.
pub(super) const BLOCK_HEADER_BYTES: usize = 128;
/// The record size in bytes that is assumed when preallocating the list of record offsets. For comparison, a transfer's
/// record is 101 bytes long.
const RECORD_BYTES_USUAL: usize = 64;
/// Size of the length before each record, in bytes.
const LENGTH_BYTES: usize = 4;

const MAGIC: u32 = u32::from_le_bytes(*b"CFJ5");

/// The start of a record.
#[derive(Debug, Clone, Copy)]
struct Start {
    sequence: Sequence,
    /// The offset of the record's length prefix in the raw bytes.
    offset: u32,
}

/// The records of a block, or of a part of one.
#[derive(Debug, Clone, Default)]
pub(super) struct Block {
    raw: Vec<u8>,
    starts: Vec<Start>,
    last: Sequence,
    first_time: Timestamp,
    last_time: Timestamp,
}

impl Block {
    /// Creates an empty block with capacity for a typical full block.
    pub(super) fn preallocated() -> Self {
        let raw = Vec::with_capacity(BLOCK_RAW_BYTES + BLOCK_RAW_BYTES / 8);
        Self { raw, starts: Vec::with_capacity(BLOCK_RAW_BYTES / RECORD_BYTES_USUAL), ..Self::default() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.starts.is_empty()
    }

    /// Returns whether the block is full, so that the next record starts a new block.
    pub(super) fn is_full(&self) -> bool {
        self.raw.len() >= BLOCK_RAW_BYTES
    }

    /// Returns the sequence of the first event, or zero if the block is empty.
    pub(super) fn first(&self) -> Sequence {
        self.starts.first().map_or(Sequence(0), |start| start.sequence)
    }

    /// Returns the sequence of the last event, or zero if the block is empty.
    pub(super) fn last(&self) -> Sequence {
        self.last
    }

    pub(super) fn first_time(&self) -> Timestamp {
        self.first_time
    }

    pub(super) fn last_time(&self) -> Timestamp {
        self.last_time
    }

    pub(super) fn raw(&self) -> &[u8] {
        &self.raw
    }

    pub(super) fn record_count(&self) -> usize {
        self.starts.len()
    }

    /// Appends a record, which must follow the last one.
    pub(super) fn push(&mut self, record: RecordView<'_>) {
        let offset = self.raw.len();
        self.raw.extend_from_slice(&[0; LENGTH_BYTES]);
        record.encode(&mut self.raw);
        let len = (self.raw.len() - offset - LENGTH_BYTES) as u32;
        self.raw[offset..offset + LENGTH_BYTES].copy_from_slice(&len.to_le_bytes());
        self.note(offset, record.sequence, record.last_sequence(), record.stamp.time);
    }

    /// Appends an encoded record, which must follow the last one.
    fn push_encoded(&mut self, head: &RecordHead, record: &[u8]) {
        let offset = self.raw.len();
        self.raw.extend_from_slice(&(record.len() as u32).to_le_bytes());
        self.raw.extend_from_slice(record);
        self.note(offset, head.sequence, head.last_sequence(), head.stamp.time);
    }

    fn note(&mut self, offset: usize, sequence: Sequence, last: Sequence, time: Timestamp) {
        if self.starts.is_empty() {
            self.first_time = time;
        }
        self.starts.push(Start { sequence, offset: offset as u32 });
        self.last = last;
        self.last_time = time;
    }

    /// Parses a raw block whose first event must be `first`.
    ///
    /// # Errors
    /// Returns the offset and a description of the first invalid record.
    pub(super) fn parse(raw: Vec<u8>, first: Sequence) -> Result<Self, (usize, String)> {
        let mut block = Self { starts: Vec::with_capacity(raw.len() / RECORD_BYTES_USUAL), ..Self::default() };
        let mut expected = first;
        let mut offset = 0;
        while offset < raw.len() {
            let (record, end) = frame(&raw, offset).map_err(|reason| (offset, reason))?;
            let head = RecordHead::read(record).map_err(|error| (offset, error.to_string()))?;
            if head.sequence != expected {
                return Err((offset, format!("found record {}, expected {expected}", head.sequence)));
            }
            block.note(offset, head.sequence, head.last_sequence(), head.stamp.time);
            expected = head.last_sequence().plus(1);
            offset = end;
        }
        block.raw = raw;
        Ok(block)
    }

    /// Returns the encoded record at this index.
    pub(super) fn encoded(&self, position: usize) -> &[u8] {
        &self.raw[self.raw_range(position)][LENGTH_BYTES..]
    }

    /// Returns the raw byte range of the record at this index, including its length prefix.
    pub(super) fn raw_range(&self, position: usize) -> std::ops::Range<usize> {
        let end = self.starts.get(position + 1).map_or(self.raw.len(), |next| next.offset as usize);
        self.starts[position].offset as usize..end
    }

    /// Returns the sequence of the first event of the record at this index.
    pub(super) fn first_of(&self, position: usize) -> Sequence {
        self.starts[position].sequence
    }

    /// Returns whether a record whose first event is `first` starts at this raw offset.
    fn begins_at(&self, offset: usize, first: Sequence) -> bool {
        let position = self.starts.partition_point(|start| start.sequence < first);
        self.starts.get(position).is_some_and(|start| (start.sequence, start.offset as usize) == (first, offset))
    }

    /// Returns the sequence of the last event of the record at this index.
    pub(super) fn last_of(&self, position: usize) -> Sequence {
        self.starts.get(position + 1).map_or(self.last, |next| Sequence(next.sequence.0 - 1))
    }

    /// Decodes the record at this index.
    pub(super) fn record(&self, position: usize) -> Result<Record, DecodeError> {
        Record::from_bytes(self.encoded(position))
    }

    /// Returns the index of the record that contains this event, or `None` if the event is in another block.
    pub(super) fn locate(&self, sequence: Sequence) -> Option<usize> {
        if sequence > self.last {
            return None;
        }
        self.starts.partition_point(|start| start.sequence <= sequence).checked_sub(1)
    }

    /// Returns the last event at or before this time.
    pub(super) fn last_at(&self, time: Timestamp) -> Result<Option<Sequence>, DecodeError> {
        let mut found = None;
        for position in 0..self.starts.len() {
            let head = RecordHead::read(self.encoded(position))?;
            if head.stamp.time > time {
                break;
            }
            found = Some(head.last_sequence());
        }
        Ok(found)
    }

    /// Copies the records starting with the one that contains `from`: as many as fit in `bytes_max`, but at least one.
    pub(super) fn part(&self, from: Sequence, bytes_max: usize) -> Option<Self> {
        let first = self.locate(from)?;
        let begin = self.starts[first].offset as usize;
        let limit = begin.saturating_add(bytes_max);
        // Count the records that end within the limit. A record ends where the next one starts, so of the records that
        // start within the limit, only the last extends past it.
        let fitting = match self.raw.len() <= limit {
            true => self.starts.len(),
            false => self.starts.partition_point(|start| start.offset as usize <= limit) - 1,
        };
        let after = fitting.max(first + 1);
        let end = self.starts.get(after).map_or(self.raw.len(), |start| start.offset as usize);
        let starts = self.starts[first..after].iter();
        let starts =
            starts.map(|start| Start { sequence: start.sequence, offset: start.offset - begin as u32 }).collect();
        let last = self.last_of(after - 1);
        Some(Self {
            raw: self.raw[begin..end].to_vec(),
            starts,
            last,
            first_time: self.first_time,
            last_time: self.last_time,
        })
    }

    /// Copies the records that end at or before `keep`.
    pub(super) fn up_to(&self, keep: Sequence) -> Self {
        let mut kept = Self::default();
        for position in 0..self.starts.len() {
            match RecordHead::read(self.encoded(position)) {
                Ok(head) if head.last_sequence() <= keep => kept.push_encoded(&head, self.encoded(position)),
                _ => break,
            }
        }
        kept
    }
}

fn frame(raw: &[u8], offset: usize) -> Result<(&[u8], usize), String> {
    let mut input = Reader::new(&raw[offset..]);
    let len = u32::decode(&mut input).map_err(|error| error.to_string())? as usize;
    let record = input.take(len, "a record").map_err(|error| error.to_string())?;
    Ok((record, offset + LENGTH_BYTES + len))
}

/// Decodes length-prefixed records from a peer, and checks that they are contiguous starting at `expected`.
///
/// # Errors
/// Returns [`StoreError::Malformed`] or [`StoreError::RecordOutOfOrder`].
pub(super) fn split_shipped(bytes: &[u8], mut expected: Sequence) -> Result<Vec<Record>, StoreError> {
    let mut records = Vec::new();
    let mut offset = 0;
    while offset < bytes.len() {
        let malformed = |reason: String| StoreError::Malformed { reason: format!("at byte {offset}: {reason}") };
        let (encoded, end) = frame(bytes, offset).map_err(malformed)?;
        let record = Record::from_bytes(encoded).map_err(|error| malformed(error.to_string()))?;
        if record.sequence != expected {
            return Err(StoreError::RecordOutOfOrder { expected, found: record.sequence });
        }
        expected = record.view().last_sequence().plus(1);
        records.push(record);
        offset = end;
    }
    Ok(records)
}

record! {
    /// The on-disk header of a block.
    pub(super) struct BlockHeader {
        /// Checksum of the packed bytes.
        pub stored_checksum: u32,
        /// Length of the packed bytes.
        pub stored_len: u32,
        /// Length of the raw bytes.
        pub raw_len: u32,
        /// The number of records.
        pub records: u32,
        /// The first event.
        pub first: Sequence,
        /// The last event.
        pub last: Sequence,
        /// The time of the first record.
        pub first_time: Timestamp,
        /// The time of the last record.
        pub last_time: Timestamp,
        /// The block number, starting at 0.
        pub number: u64,
        /// The hash chain's digest before this block.
        pub previous: BlockDigest,
        /// The hash chain's digest including this block.
        pub digest: BlockDigest,
    }
}

/// Returns whether a valid block header occurs at any offset in `bytes`.
pub(super) fn any_header_in(bytes: &[u8]) -> bool {
    bytes.windows(BLOCK_HEADER_BYTES).any(|window| BlockHeader::read(window).is_ok())
}

/// Extends the hash chain from `previous` with a block's raw bytes, and returns the new digest.
pub(super) fn chain(previous: &BlockDigest, raw: &[u8]) -> BlockDigest {
    let mut hasher = blake3::Hasher::new();
    hasher.update(previous);
    hasher.update(raw);
    *hasher.finalize().as_bytes()
}

impl BlockHeader {
    /// Encodes the header with its magic number and checksum, in [`BLOCK_HEADER_BYTES`] bytes.
    pub(super) fn encode_with_checksum(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(BLOCK_HEADER_BYTES);
        MAGIC.encode(&mut bytes);
        0_u32.encode(&mut bytes);
        self.encode(&mut bytes);
        let checksum = crc32c::crc32c(&bytes[8..]);
        bytes[4..8].copy_from_slice(&checksum.to_le_bytes());
        bytes
    }

    /// Decodes and validates a header.
    ///
    /// # Errors
    /// Returns the reason why the bytes are not a valid header.
    pub(super) fn read(bytes: &[u8]) -> Result<Self, String> {
        let mut input = Reader::new(bytes);
        let magic = u32::decode(&mut input).map_err(|error| error.to_string())?;
        let checksum = u32::decode(&mut input).map_err(|error| error.to_string())?;
        if magic != MAGIC {
            return Err("no block header at this offset".to_owned());
        }
        if crc32c::crc32c(input.remaining()) != checksum {
            return Err("block header checksum mismatch".to_owned());
        }
        let header = Self::from_bytes(input.remaining()).map_err(|error| error.to_string())?;
        if header.raw_len as usize > BLOCK_RAW_BYTES_MAX
            || header.stored_len as usize > 2 * BLOCK_RAW_BYTES_MAX
            || header.first > header.last
            || header.last == Sequence(u64::MAX)
        {
            return Err("invalid lengths or sequences in the block header".to_owned());
        }
        Ok(header)
    }

    /// Returns the on-disk size of the whole block in bytes.
    pub(super) fn disk_bytes(&self) -> u64 {
        BLOCK_HEADER_BYTES as u64 + u64::from(self.stored_len)
    }

    /// Verifies and unpacks the packed bytes of this block. `path` and `offset` locate the block in errors.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if a check fails.
    pub(super) fn unpack(&self, path: &Path, offset: u64, stored: &[u8]) -> Result<Block, StoreError> {
        self.try_unpack(stored).map_err(|reason| self.corrupt(path, offset, reason))
    }

    fn try_unpack(&self, stored: &[u8]) -> Result<Block, String> {
        if crc32c::crc32c(stored) != self.stored_checksum {
            return Err("checksum mismatch".to_owned());
        }
        let table = self.table(stored)?;
        let block = self.parse(table.unpack(stored)?, self.first, self.last)?;
        if block.record_count() != self.records as usize {
            return Err(format!("found {} records, which does not match the header", block.record_count()));
        }
        match table.starts().find(|(at, first)| !block.begins_at(*at, *first)) {
            Some((at, first)) => Err(format!("no record for event {first} starts at raw byte {at}")),
            None => Ok(block),
        }
    }

    /// Locates the section of this block that contains `event`. `bytes` starts after the block header, and must be at
    /// least as long as the largest possible section table or else hold the rest of the block.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if a check fails.
    pub(super) fn find(
        &self,
        path: &Path,
        offset: u64,
        bytes: &[u8],
        event: Sequence,
    ) -> Result<SectionLocation, StoreError> {
        let found = self.table(bytes).and_then(|table| table.find(event));
        found.map_err(|reason| self.corrupt(path, offset, reason))
    }

    /// Verifies and unpacks the stored bytes of one section.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if a check fails.
    pub(super) fn unpack_section(
        &self,
        path: &Path,
        offset: u64,
        found: &SectionLocation,
        stored: &[u8],
    ) -> Result<Block, StoreError> {
        let mut raw = Vec::new();
        let last = found.next.map_or(self.last, |next| Sequence(next.0.saturating_sub(1)));
        let unpacked = found.section.unpack(stored, &mut raw);
        let block = unpacked.and_then(|()| self.parse(raw, found.section.first, last));
        block.map_err(|reason| self.corrupt(path, offset, reason))
    }

    fn table(&self, bytes: &[u8]) -> Result<Table, String> {
        Table::read(bytes, &self.digest, self.stored_len as usize, self.raw_len as usize)
    }

    fn parse(&self, raw: Vec<u8>, first: Sequence, last: Sequence) -> Result<Block, String> {
        let block = Block::parse(raw, first).map_err(|(at, reason)| format!("raw byte {at}: {reason}"))?;
        match block.last() == last {
            true => Ok(block),
            false => Err(format!("the last event is {}, expected {last}", block.last())),
        }
    }

    fn corrupt(&self, path: &Path, offset: u64, reason: String) -> StoreError {
        let reason = format!("block {} (events {} to {}): {reason}", self.number, self.first, self.last);
        StoreError::corrupt(path, offset, reason)
    }
}
