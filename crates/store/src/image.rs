//! The state as pages: what is stored, what a snapshot streams and a start reads back.
//!
//! A page holds the records of some slots of one table that follow each other. The ledger's own records are the only
//! copy of the state in memory: its pages are made when they are written (see [`tracker`](crate::tracker)).

use crate::tracker::Tracker;
use counterfoil_core::codec::{Decode as _, DecodeError, Encode as _, Reader};
use counterfoil_core::digest::RecordDigest;
use counterfoil_core::{Ledger, RecordKey, StateDigest, Table};

/// The largest encoded page in bytes. A larger value would become a blob file in sled, which sled
/// never syncs.
pub const PAGE_BYTES_MAX: usize = 4096;

/// The version of the page format.
const PAGE_FORMAT: u8 = 2;

/// Bytes before the slots: format u8, table u8, occupied slots u16, page u32, CRC32C u32.
const PAGE_HEADER_BYTES: usize = 12;

/// Where the checksum stands; it covers the header before it and all slots.
const CHECKSUM_AT: usize = 8;

/// The place of one page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PageKey {
    /// The table.
    pub table: Table,
    /// The place in the table.
    pub page: u32,
}

/// Records of one table in a page.
#[must_use]
pub const fn slots_per_page(table: Table) -> usize {
    (PAGE_BYTES_MAX - PAGE_HEADER_BYTES) / table.record_len()
}

/// Bytes of an encoded page of this table.
#[must_use]
pub const fn page_len(table: Table) -> usize {
    PAGE_HEADER_BYTES + slots_per_page(table) * table.record_len()
}

/// A page in memory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    /// Its place.
    pub key: PageKey,
    occupied: u16,
    /// Every record of its slots, one behind the other.
    slots: Vec<u8>,
}

/// Why bytes are not a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PageError {
    /// The header does not decode.
    #[error("page header: {0}")]
    Header(DecodeError),
    /// Its length is not that of its table's pages.
    #[error("page of {found} bytes, expected {expected}")]
    Length {
        /// Bytes there.
        found: usize,
        /// Bytes of a page of this table.
        expected: usize,
    },
    /// Written by a version that this one does not know.
    #[error("page format {0} is unknown")]
    Format(u8),
    /// The bytes are not those that were written.
    #[error("page checksum is {found:08x}, expected {expected:08x}")]
    Checksum {
        /// Of the bytes there.
        found: u32,
        /// Stored with them.
        expected: u32,
    },
    /// It is not the page that follows those before it.
    #[error("page {0:?} does not follow the pages before it")]
    OutOfOrder(PageKey),
    /// The header counts other records than there are.
    #[error("page holds {found} records, its header says {expected}")]
    Count {
        /// Records there.
        found: u16,
        /// Records counted by the header.
        expected: u16,
    },
}

impl Page {
    /// The page in this place, of the records that `encode` appends: all zeroes for an empty slot.
    pub fn made(key: PageKey, mut encode: impl FnMut(RecordKey, &mut Vec<u8>)) -> Self {
        let (table, per_page) = (key.table, slots_per_page(key.table));
        let mut slots = Vec::with_capacity(per_page * table.record_len());
        let mut occupied = 0;
        for slot in (key.page as usize * per_page..).take(per_page) {
            let start = slots.len();
            encode(RecordKey { table, slot: slot as u32 }, &mut slots);
            occupied += u16::from(slots[start] != 0);
        }
        assert_eq!(slots.len(), per_page * table.record_len(), "a record of {table:?} has a fixed length");
        Self { key, occupied, slots }
    }

    /// The page in this place, of what the ledger has now.
    #[must_use]
    pub fn of(ledger: &Ledger, key: PageKey) -> Self {
        Self::made(key, |key, out| ledger.encode_record(key, out))
    }

    /// Appends the page's bytes as they stand on disk.
    pub fn encode(&self, out: &mut Vec<u8>) {
        let start = out.len();
        PAGE_FORMAT.encode(out);
        self.key.table.encode(out);
        self.occupied.encode(out);
        self.key.page.encode(out);
        let checksum = checksum(&out[start..start + CHECKSUM_AT], &self.slots);
        checksum.encode(out);
        out.extend_from_slice(&self.slots);
    }

    /// Reads a page back.
    ///
    /// # Errors
    /// When the bytes are not exactly one undamaged page.
    pub fn decode(bytes: &[u8]) -> Result<Self, PageError> {
        let mut input = Reader::new(bytes);
        let format = u8::decode(&mut input).map_err(PageError::Header)?;
        if format != PAGE_FORMAT {
            return Err(PageError::Format(format));
        }
        let table = Table::decode(&mut input).map_err(PageError::Header)?;
        let occupied = u16::decode(&mut input).map_err(PageError::Header)?;
        let page = u32::decode(&mut input).map_err(PageError::Header)?;
        let expected = u32::decode(&mut input).map_err(PageError::Header)?;
        if bytes.len() != page_len(table) {
            return Err(PageError::Length { found: bytes.len(), expected: page_len(table) });
        }
        let slots = input.remaining();
        let found = checksum(&bytes[..CHECKSUM_AT], slots);
        if found != expected {
            return Err(PageError::Checksum { found, expected });
        }
        let filled = slots.chunks_exact(table.record_len()).filter(|record| record[0] != 0).count() as u16;
        if filled != occupied {
            return Err(PageError::Count { found: filled, expected: occupied });
        }
        Ok(Self { key: PageKey { table, page }, occupied, slots: slots.to_vec() })
    }

    /// The records of the page that are not empty, with their slots.
    pub fn records(&self) -> impl Iterator<Item = (RecordKey, &[u8])> {
        let PageKey { table, page } = self.key;
        let first = page as usize * slots_per_page(table);
        let records = self.slots.chunks_exact(table.record_len()).enumerate();
        records
            .filter(|(_, record)| record[0] != 0)
            .map(move |(place, record)| (RecordKey { table, slot: (first + place) as u32 }, record))
    }
}

fn checksum(header: &[u8], slots: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(header), slots)
}

/// One of something for each table.
pub(crate) type PerTable<T> = [T; Table::ALL.len()];

pub(crate) fn place_of(table: Table) -> usize {
    usize::from(table.number()) - 1
}

/// What pages add up to that are read one by one, as [`Image::load`] takes them, and not kept.
#[derive(Debug, Clone, Default)]
pub struct PageSums {
    pages: PerTable<u32>,
    digest: StateDigest,
    records: u64,
}

impl PageSums {
    /// Adds the next page.
    ///
    /// # Errors
    /// When it is not the next page of its table.
    pub fn add(&mut self, page: &Page) -> Result<(), PageError> {
        let count = &mut self.pages[place_of(page.key.table)];
        if page.key.page != *count {
            return Err(PageError::OutOfOrder(page.key));
        }
        *count += 1;
        for (key, record) in page.records() {
            self.digest.replace(RecordDigest::NONE, RecordDigest::of(key.table.number(), record));
            self.records += 1;
        }
        Ok(())
    }

    /// How many pages there were.
    #[must_use]
    pub fn page_count(&self) -> usize {
        self.pages.iter().map(|count| *count as usize).sum()
    }

    /// The digest and the count of their records.
    #[must_use]
    pub fn sums(&self) -> (StateDigest, u64) {
        (self.digest, self.records)
    }
}

/// A whole state as it was read.
#[derive(Debug, Default)]
pub struct Image {
    pages: PerTable<Vec<Page>>,
    tracker: Tracker,
}

impl Image {
    /// Adds the next page. The pages of a table come in order, without a gap: a page number alone is no reason to
    /// make room for all before it.
    ///
    /// # Errors
    /// When it is not the next page of its table.
    pub fn load(&mut self, page: Page) -> Result<(), PageError> {
        self.tracker.load(&page)?;
        self.pages[place_of(page.key.table)].push(page);
        Ok(())
    }

    /// The digest and the count of all records.
    #[must_use]
    pub fn sums(&self) -> (StateDigest, u64) {
        self.tracker.sums()
    }

    /// Every page, table by table.
    pub fn pages(&self) -> impl Iterator<Item = &Page> {
        self.pages.iter().flatten()
    }

    /// Every record that is not empty, table by table.
    pub fn records(&self) -> impl Iterator<Item = (RecordKey, &[u8])> {
        self.pages().flat_map(Page::records)
    }

    /// The pages alone, table by table.
    #[must_use]
    pub fn into_pages(self) -> Vec<Page> {
        self.pages.into_iter().flatten().collect()
    }

    /// What follows the ledger that was restored from it.
    #[must_use]
    pub fn into_tracker(self) -> Tracker {
        self.tracker
    }
}

/// A page of made-up records, each of which says by its bytes where it stands, but for every third slot.
#[cfg(test)]
pub(crate) fn made_up(table: Table, page: u32, seed: u8) -> Page {
    Page::made(PageKey { table, page }, |key, out| {
        let start = out.len();
        out.resize(start + table.record_len(), 0);
        if key.slot % 3 != 2 {
            let record = &mut out[start..];
            record.fill(seed);
            record[0] = 1;
            record[1..5].copy_from_slice(&key.slot.to_le_bytes());
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_page_is_too_large_for_a_plain_value() {
        for table in Table::ALL {
            assert!(page_len(*table) <= PAGE_BYTES_MAX, "{table:?}");
            assert!(slots_per_page(*table) > 0, "{table:?}");
        }
    }

    #[test]
    fn a_page_reads_back_and_every_flipped_bit_is_found() {
        let mut image = Image::default();
        for page in [(Table::Pending, 0), (Table::Account, 0), (Table::Pending, 1)].map(|(t, page)| made_up(t, page, 7))
        {
            let mut bytes = Vec::new();
            page.encode(&mut bytes);
            assert_eq!(Page::decode(&bytes).as_ref(), Ok(&page));
            for bit in 0..bytes.len() * 8 {
                bytes[bit / 8] ^= 1 << (bit % 8);
                assert!(Page::decode(&bytes).is_err(), "bit {bit}");
                bytes[bit / 8] ^= 1 << (bit % 8);
            }
            assert!(Page::decode(&bytes[..bytes.len() - 1]).is_err());
            image.load(page.clone()).expect("the next page");
            assert!(image.load(page).is_err(), "it came already");
        }
        let mut sums = PageSums::default();
        image.pages().for_each(|page| sums.add(page).expect("the next page"));
        assert!(sums.add(&made_up(Table::Account, 2, 7)).is_err(), "one is missing before it");
        assert_eq!((sums.page_count(), sums.sums()), (3, image.sums()));
        assert_eq!(sums.sums().1, image.records().count() as u64);
        assert!(image.records().map(|(key, _)| key).is_sorted_by(|one, next| one < next));
    }
}
