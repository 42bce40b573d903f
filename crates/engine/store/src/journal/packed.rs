//! The packed form of a block: sections that can be read and unpacked independently.
//!
//! ```text
//! table: CRC32C u32 (of the block's digest and the rest of the table), section count u32
//!   per section: first event u64, raw length u32, packed length u32, CRC32C of the packed bytes u32
//! sections
//!   per record: length of the prefix shared with the previous record u8, suffix length (varint), suffix
//! ```
//!
//! An account's recent postings are typically each in a different block, so a point lookup reads and unpacks only about
//! [`SECTION_RAW_BYTES`] instead of the whole block. Sections use prefix compression because it costs almost no CPU
//! time. That matters because every node packs every record, on the same cores that apply the commands.

use std::ops::Range;

use super::BlockDigest;
use super::block::{BLOCK_RAW_BYTES, Block};
use counterfoil_core::codec::dense::{DenseOutput, DenseReader};
use counterfoil_core::codec::{Decode, DecodeError, Encode as _, Input as _, Output as _, Reader, record};
use counterfoil_core::types::Sequence;

/// The raw size in bytes at which a section is closed.
pub(super) const SECTION_RAW_BYTES: usize = 4 << 10;

/// The maximum number of sections in a block.
pub(super) const SECTIONS_MAX: usize = BLOCK_RAW_BYTES / SECTION_RAW_BYTES;

/// The maximum size of a section table in bytes.
pub(super) const TABLE_BYTES_MAX: usize = table_bytes(SECTIONS_MAX);

/// Returns the size in bytes of a table with this many sections.
const fn table_bytes(sections: usize) -> usize {
    2 * u32::BYTES_MIN + sections * Section::BYTES_MIN
}

record! {
    /// An entry of the section table.
    #[derive(Copy)]
    pub(super) struct Section {
        /// The section's first event.
        pub first: Sequence,
        raw_len: u32,
        stored_len: u32,
        checksum: u32,
    }
}

/// Appends the packed form of the block, whose digest is `digest`, to `out`. The output is deterministic.
pub(super) fn pack(block: &Block, digest: &BlockDigest, out: &mut Vec<u8>) {
    let begin = out.len();
    let cuts = cut(block);
    let table_end = begin + table_bytes(cuts.len());
    out.resize(table_end, 0);
    let mut sections = Vec::with_capacity(cuts.len());
    for record_range in cuts {
        let (at, first) = (out.len(), block.first_of(record_range.start));
        let raw_len = block.raw_range(record_range.end - 1).end - block.raw_range(record_range.start).start;
        pack_section(block, record_range, out);
        let stored = &out[at..];
        let (raw_len, stored_len) = (raw_len as u32, stored.len() as u32);
        sections.push(Section { first, raw_len, stored_len, checksum: crc32c::crc32c(stored) });
    }
    let table = sections.to_bytes();
    let (checksum, rest) = out[begin..table_end].split_at_mut(u32::BYTES_MIN);
    checksum.copy_from_slice(&checksum_of(&table, digest).to_le_bytes());
    rest.copy_from_slice(&table);
}

/// Returns the range of record indexes for each section.
fn cut(block: &Block) -> Vec<Range<usize>> {
    let mut sections = Vec::with_capacity(SECTIONS_MAX);
    let mut begun = 0;
    for nth in 0..block.record_count() {
        let raw_len = block.raw_range(nth).end - block.raw_range(begun).start;
        if raw_len >= SECTION_RAW_BYTES || nth + 1 == block.record_count() {
            sections.push(begun..nth + 1);
            begun = nth + 1;
        }
    }
    sections
}

fn pack_section(block: &Block, record_range: Range<usize>, out: &mut Vec<u8>) {
    let mut out = DenseOutput::at_end_of(out);
    let mut before: &[u8] = &[];
    for record in record_range.map(|nth| block.encoded(nth)) {
        let shared = shared_prefix(before, record).min(u8::MAX.into());
        let rest = &record[shared..];
        out.put(&[shared as u8]);
        out.put_integer(rest.len() as u32);
        out.put(rest);
        before = record;
    }
}

/// Returns the length of the common prefix.
fn shared_prefix(one: &[u8], other: &[u8]) -> usize {
    let ((words, _), (other_words, _)) = (one.as_chunks::<8>(), other.as_chunks::<8>());
    let alike = 8 * words.iter().zip(other_words).take_while(|(word, other)| word == other).count();
    alike + one[alike..].iter().zip(&other[alike..]).take_while(|(byte, other)| byte == other).count()
}

/// Computes a section table's checksum. The checksum covers the block's digest, so a stale table, left by a block that
/// was previously at this offset, fails the check.
fn checksum_of(table: &[u8], digest: &BlockDigest) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(digest), table)
}

/// The section table of a packed block.
#[derive(Debug)]
pub(super) struct Table {
    sections: Vec<Section>,
}

/// The location of the section that contains an event.
#[derive(Debug, Clone, Copy)]
pub(super) struct SectionLocation {
    /// The section.
    pub section: Section,
    /// The section's offset in the packed block.
    pub at: usize,
    /// The first event of the next section, if any.
    pub next: Option<Sequence>,
}

impl SectionLocation {
    /// Returns the section's packed size in bytes.
    pub(super) fn stored_len(&self) -> usize {
        self.section.stored_len as usize
    }
}

impl Table {
    /// Decodes the table at the start of a packed block, and checks it against the block's digest, packed length and
    /// raw length.
    ///
    /// # Errors
    /// Returns a description of the failed check.
    pub(super) fn read(bytes: &[u8], digest: &BlockDigest, stored_len: usize, raw_len: usize) -> Result<Self, String> {
        let mut input = Reader::new(bytes);
        let mut number = || u32::decode(&mut input).map_err(|error| error.to_string());
        let (checksum, count) = (number()?, number()? as usize);
        let len = table_bytes(count.min(SECTIONS_MAX));
        let table = bytes.get(u32::BYTES_MIN..len).filter(|_| count <= SECTIONS_MAX);
        let table = table.ok_or_else(|| format!("invalid section count {count}"))?;
        if checksum_of(table, digest) != checksum {
            return Err("section table checksum mismatch".to_owned());
        }
        let sections = Vec::<Section>::from_bytes(table).map_err(|error| error.to_string())?;
        if !sections.is_sorted_by(|a, b| a.first < b.first) {
            return Err("the sections are out of order".to_owned());
        }
        let sum = |len: fn(&Section) -> u32| sections.iter().map(|section| len(section) as usize).sum::<usize>();
        let (packed, raw) = (len + sum(|section| section.stored_len), sum(|section| section.raw_len));
        if (packed, raw) != (stored_len, raw_len) {
            return Err(format!(
                "the sections total {packed} packed and {raw} raw bytes, expected {stored_len} and {raw_len}"
            ));
        }
        Ok(Self { sections })
    }

    /// Returns the raw offset and first event of each section.
    pub(super) fn starts(&self) -> impl Iterator<Item = (usize, Sequence)> + '_ {
        self.sections.iter().scan(0, |at, section| {
            let begin = *at;
            *at += section.raw_len as usize;
            Some((begin, section.first))
        })
    }

    /// Unpacks a whole block into its raw bytes.
    ///
    /// # Errors
    /// Returns a description of the first invalid section.
    pub(super) fn unpack(&self, stored: &[u8]) -> Result<Vec<u8>, String> {
        let mut raw = Vec::new();
        let mut at = table_bytes(self.sections.len());
        for section in &self.sections {
            let end = at + section.stored_len as usize;
            section.unpack(&stored[at..end], &mut raw)?;
            at = end;
        }
        Ok(raw)
    }

    /// Locates the section that contains an event of the block.
    ///
    /// # Errors
    /// Returns an error if no section contains the event.
    pub(super) fn find(&self, event: Sequence) -> Result<SectionLocation, String> {
        let following = self.sections.partition_point(|section| section.first <= event);
        let Some((section, before)) = self.sections[..following].split_last() else {
            return Err(format!("no section holds event {event}"));
        };
        let at =
            table_bytes(self.sections.len()) + before.iter().map(|section| section.stored_len as usize).sum::<usize>();
        Ok(SectionLocation { section: *section, at, next: self.sections.get(following).map(|next| next.first) })
    }
}

impl Section {
    /// Verifies and unpacks this section's stored bytes, appending the result to `raw`.
    ///
    /// # Errors
    /// Returns a description of the failed check.
    pub(super) fn unpack(&self, stored: &[u8], raw: &mut Vec<u8>) -> Result<(), String> {
        let failed = |reason: String| format!("the section of event {}: {reason}", self.first);
        if crc32c::crc32c(stored) != self.checksum {
            return Err(failed("checksum mismatch".to_owned()));
        }
        let begin = raw.len();
        raw.reserve(stored.len());
        let mut input = DenseReader::new(stored);
        let mut before = begin..begin;
        // The buffer grows only with the actual records, so a false `raw_len` cannot cause a large allocation.
        while input.room_for(1) > 0 && raw.len() - begin < self.raw_len as usize {
            before = unpack_record(&mut input, before, raw).map_err(|error| failed(error.to_string()))?;
        }
        let raw_len = raw.len() - begin;
        if input.room_for(1) > 0 || raw_len != self.raw_len as usize {
            return Err(failed(format!("{raw_len} raw bytes, expected {}", self.raw_len)));
        }
        Ok(())
    }
}

/// Unpacks the next record and appends it to `raw` with a length prefix. `before` is the previous record's range in
/// `raw`. Returns the new record's range.
fn unpack_record(
    input: &mut DenseReader<'_>,
    before: Range<usize>,
    raw: &mut Vec<u8>,
) -> Result<Range<usize>, DecodeError> {
    let shared = usize::from(u8::decode(input)?);
    let count = u32::decode(input)? as usize;
    let rest = input.take(count, "a packed record")?;
    if shared > before.len() {
        return Err(DecodeError::Truncated("the previous record"));
    }
    raw.extend_from_slice(&((shared + count) as u32).to_le_bytes());
    let start = raw.len();
    raw.extend_from_within(before.start..before.start + shared);
    raw.extend_from_slice(rest);
    Ok(start..raw.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal::tests::record;
    use counterfoil_core::codec::dense;

    /// Returns a full block of records with one to three events each.
    fn block() -> Block {
        let mut block = Block::default();
        while !block.is_full() {
            block.push(record(block.last().0 + 1).view());
        }
        block
    }

    const DIGEST: BlockDigest = [7; 32];

    fn pack(block: &Block) -> Vec<u8> {
        let mut out = Vec::new();
        super::pack(block, &DIGEST, &mut out);
        out
    }

    fn table_of(bytes: &[u8], block: &Block) -> Table {
        Table::read(bytes, &DIGEST, bytes.len(), block.raw().len()).expect("intact")
    }

    #[test]
    fn a_block_unpacks_whole_and_by_section() {
        let block = block();
        let bytes = pack(&block);
        let table = Table::read(&bytes[..TABLE_BYTES_MAX], &DIGEST, bytes.len(), block.raw().len()).expect("intact");
        assert!(table.sections.len() > SECTIONS_MAX / 2, "several sections: {}", table.sections.len());
        assert_eq!(table.unpack(&bytes).expect("intact"), block.raw());
        for event in 1..=block.last().0 {
            let found = table.find(Sequence(event)).expect("the block contains the event");
            let mut raw = Vec::new();
            found.section.unpack(&bytes[found.at..][..found.stored_len()], &mut raw).expect("intact");
            let part = Block::parse(raw, found.section.first).expect("records");
            assert!(part.first().0 <= event && event <= part.last().0, "{event}");
            assert_eq!(found.next.unwrap_or(block.last().plus(1)), part.last().plus(1));
            let (mine, whole) = (part.locate(Sequence(event)), block.locate(Sequence(event)));
            assert_eq!(part.encoded(mine.expect("in the block")), block.encoded(whole.expect("in the block")));
        }
        assert!(table.find(Sequence(0)).is_err());
    }

    #[test]
    fn no_block_has_more_sections_than_its_table_has_room_for() {
        // Use records exactly as long as a section, then one that is longer than a block.
        let posting = (1..).find_map(|sequence| record(sequence).postings.pop()).expect("some record has one");
        let posting_len = dense::to_dense(&posting).len();
        let mut block = Block::default();
        while !block.is_full() {
            let mut long = record(block.last().0 + 1);
            let room =
                if block.raw().len() < BLOCK_RAW_BYTES - SECTION_RAW_BYTES { SECTION_RAW_BYTES } else { 1 << 20 };
            let len = long.view().to_bytes().len();
            let more = room.saturating_sub(len).div_ceil(posting_len);
            long.postings.extend(std::iter::repeat_n(posting, more));
            long.events.last_mut().expect("one event at least").postings_end += more as u32;
            block.push(long.view());
        }
        let bytes = pack(&block);
        assert_eq!(table_of(&bytes, &block).unpack(&bytes).expect("intact"), block.raw());
    }

    #[test]
    fn a_section_table_is_bound_to_its_block() {
        let block = block();
        let bytes = pack(&block);
        assert!(Table::read(&bytes, &[8; 32], bytes.len(), block.raw().len()).is_err());
    }

    /// The packing must never change: block repair requires a peer's records to pack to exactly the original bytes.
    #[test]
    fn the_packed_format_is_stable() {
        assert_eq!(crc32c::crc32c(&pack(&block())), 0x4023_9d59);
    }

    #[test]
    fn an_empty_block_has_no_sections() {
        let bytes = pack(&Block::default());
        assert_eq!(table_of(&bytes, &Block::default()).unpack(&bytes), Ok(Vec::new()));
    }

    /// Encodes a table with a valid checksum, followed by `stored`.
    fn packed(sections: &Vec<Section>, stored: &[u8]) -> Vec<u8> {
        let table = sections.to_bytes();
        [&checksum_of(&table, &DIGEST).to_bytes()[..], &table, stored].concat()
    }

    #[test]
    fn an_invalid_table_is_rejected_before_allocation() {
        const RECORD: &[u8] = b"\x00\x02ab";
        let section =
            |raw_len, stored_len| Section { first: Sequence(1), raw_len, stored_len, checksum: crc32c::crc32c(RECORD) };
        // A single record of two bytes.
        let bytes = packed(&vec![section(256 << 20, 4)], RECORD);
        let table = Table::read(&bytes, &DIGEST, bytes.len(), 256 << 20).expect("the totals match");
        assert_eq!(table.unpack(&bytes), Err("the section of event 1: 6 raw bytes, expected 268435456".to_owned()));
        for (sections, raw_len) in [
            (vec![section(9, 5)], 9),
            (vec![section(9, 3)], 9),
            (vec![section(9, 4)], 8),
            (vec![section(9, u32::MAX), section(0, 5)], 9),
            (vec![section(5, 2), section(4, 2)], 9),
            (vec![section(1, 0); SECTIONS_MAX + 1], SECTIONS_MAX + 1),
        ] {
            let bytes = packed(&sections, RECORD);
            assert!(Table::read(&bytes, &DIGEST, bytes.len(), raw_len).is_err(), "{sections:?}");
        }
        assert!(Table::read(&u64::MAX.to_bytes(), &DIGEST, 8, 9).is_err());
    }

    #[test]
    fn a_section_with_invalid_records_is_rejected() {
        for (stored, raw_len) in [
            // A shared prefix without a previous record, and one longer than the previous record.
            (&b"\x01\x01a"[..], 6),
            (b"\x00\x01a\x02\x00", 11),
            // A truncated record, and trailing bytes.
            (b"\x00\x05a", 9),
            (b"\x00\x01a\x00", 5),
        ] {
            let (stored_len, checksum) = (stored.len() as u32, crc32c::crc32c(stored));
            let section = Section { first: Sequence(1), raw_len, stored_len, checksum };
            assert!(section.unpack(stored, &mut Vec::new()).is_err(), "{stored:?}");
        }
    }

    #[test]
    fn every_flipped_bit_is_found() {
        let block = block();
        let mut bytes = pack(&block);
        for at in 0..bytes.len() {
            bytes[at] ^= 1 << (at % 8);
            let found =
                Table::read(&bytes, &DIGEST, bytes.len(), block.raw().len()).and_then(|table| table.unpack(&bytes));
            assert!(found.is_err(), "byte {at}");
            bytes[at] ^= 1 << (at % 8);
        }
    }
}
