//! The state as pages: the form in which it is stored, streamed in snapshots and loaded at startup.
//!
//! A page holds the records of a range of consecutive slots in one table. The ledger's records are the only in-memory
//! copy of the state; pages are built only when they are written (see [`tracker`](crate::tracker)).

use crate::tracker::Tracker;
use counterfoil_core::codec::{Decode as _, DecodeError, Encode as _, Reader};
use counterfoil_core::digest::RecordDigest;
use counterfoil_core::ledger::{RecordSource, Visitor};
use counterfoil_core::{Ledger, RecordKey, RestoreError, StateDigest, Table};

/// The maximum size of an encoded page in bytes. sled (the state database) would store a larger value in a separate
/// blob file, and sled never fsyncs those files.
pub const PAGE_BYTES_MAX: usize = 4096;

/// The version of the page format.
const PAGE_FORMAT: u8 = 2;

/// The size of the page header: format u8, table u8, occupied slots u16, page u32, CRC32C u32.
const PAGE_HEADER_BYTES: usize = 12;

/// The offset of the checksum, which covers the preceding header bytes and all slots.
const CHECKSUM_AT: usize = 8;

/// The number of pages in one allocation of an [`Image`]. Allocators return a block of this size to the operating system as soon
/// as it is freed, so a restore does not keep the pages' memory beside the ledger's.
const CHUNK_PAGES: usize = if cfg!(test) { 3 } else { 8_192 };

/// The key of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PageKey {
    /// The table.
    pub table: Table,
    /// The page number within the table.
    pub page: u32,
}

/// Returns the number of slots in a page of this table.
#[must_use]
pub const fn slots_per_page(table: Table) -> usize {
    (PAGE_BYTES_MAX - PAGE_HEADER_BYTES) / table.record_len()
}

/// Returns the size in bytes of an encoded page of this table.
#[must_use]
pub const fn page_len(table: Table) -> usize {
    PAGE_HEADER_BYTES + slots_per_page(table) * table.record_len()
}

/// A page in memory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    /// The page's key.
    pub key: PageKey,
    occupied: u16,
    /// The records of all slots, concatenated.
    slots: Vec<u8>,
}

/// An error from decoding or loading a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PageError {
    /// The header does not decode.
    #[error("page header: {0}")]
    Header(DecodeError),
    /// The length differs from the table's page size.
    #[error("page of {found} bytes, expected {expected}")]
    Length {
        /// The actual length in bytes.
        found: usize,
        /// The table's page size in bytes.
        expected: usize,
    },
    /// The format version is not supported.
    #[error("page format {0} is unknown")]
    Format(u8),
    /// The checksum does not match.
    #[error("page checksum is {found:08x}, expected {expected:08x}")]
    Checksum {
        /// The computed checksum.
        found: u32,
        /// The stored checksum.
        expected: u32,
    },
    /// The page is not the next page of its table.
    #[error("page {0:?} is out of order")]
    OutOfOrder(PageKey),
    /// The record count in the header is wrong.
    #[error("page contains {found} records, but its header specifies {expected}")]
    Count {
        /// The actual record count.
        found: u16,
        /// The record count in the header.
        expected: u16,
    },
}

impl Page {
    /// Builds the page at `key`. `encode` appends the record of each slot, or all zeroes for an empty slot.
    pub fn built(key: PageKey, mut encode: impl FnMut(RecordKey, &mut Vec<u8>)) -> Self {
        let (table, per_page) = (key.table, slots_per_page(key.table));
        let mut slots = Vec::with_capacity(per_page * table.record_len());
        let mut occupied = 0;
        for slot in (key.page as usize * per_page..).take(per_page) {
            let start = slots.len();
            encode(RecordKey { table, slot: slot as u32 }, &mut slots);
            occupied += u16::from(slots[start] != 0);
        }
        assert_eq!(slots.len(), per_page * table.record_len(), "records of {table:?} must have a fixed length");
        Self { key, occupied, slots }
    }

    /// Builds the page at `key` from the ledger's current records.
    #[must_use]
    pub fn of(ledger: &Ledger, key: PageKey) -> Self {
        Self::built(key, |key, out| ledger.encode_record(key, out))
    }

    /// Appends the page's on-disk encoding to `out`.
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

    /// Decodes a page.
    ///
    /// # Errors
    /// Returns an error unless `bytes` is exactly one intact page.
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

    /// Returns the page's non-empty records with their keys.
    pub fn records(&self) -> impl Iterator<Item = (RecordKey, &[u8])> {
        let PageKey { table, page } = self.key;
        records_in(table, page as usize, &self.slots)
    }
}

/// Returns the non-empty records in the slots of consecutive pages.
fn records_in(table: Table, first_page: usize, slots: &[u8]) -> impl Iterator<Item = (RecordKey, &[u8])> {
    let records = (first_page * slots_per_page(table)..).zip(slots.chunks_exact(table.record_len()));
    records
        .filter(|(_, record)| record[0] != 0)
        .map(move |(slot, record)| (RecordKey { table, slot: slot as u32 }, record))
}

fn checksum(header: &[u8], slots: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(header), slots)
}

/// An array with one element per table.
pub(crate) type PerTable<T> = [T; Table::ALL.len()];

pub(crate) fn table_index(table: Table) -> usize {
    usize::from(table.number()) - 1
}

/// The running digest and counts of a stream of pages. Accepts pages in the same order as [`Image::load`], but does not
/// retain them.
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
    /// Returns [`PageError::OutOfOrder`] if it is not the next page of its table.
    pub fn add(&mut self, page: &Page) -> Result<(), PageError> {
        let count = &mut self.pages[table_index(page.key.table)];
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

    /// Returns the number of pages added.
    #[must_use]
    pub fn page_count(&self) -> usize {
        self.pages.iter().map(|count| *count as usize).sum()
    }

    /// Returns the digest and the count of the records in the pages added so far.
    #[must_use]
    pub fn sums(&self) -> (StateDigest, u64) {
        (self.digest, self.records)
    }
}

/// A complete state, loaded into memory as pages.
#[derive(Debug, Default)]
pub struct Image {
    /// The slots of each table, in chunks of [`CHUNK_PAGES`].
    chunks: PerTable<Vec<Vec<u8>>>,
    tracker: Tracker,
}

impl Image {
    /// Adds the next page. A table's pages must arrive in order and without gaps, so that a bad page number cannot
    /// trigger an allocation for all preceding pages.
    ///
    /// # Errors
    /// Returns [`PageError::OutOfOrder`] if it is not the next page of its table.
    pub fn load(&mut self, page: &Page) -> Result<(), PageError> {
        self.tracker.load(page)?;
        let chunks = &mut self.chunks[table_index(page.key.table)];
        let chunk = page.key.page as usize / CHUNK_PAGES;
        if chunk == chunks.len() {
            chunks.push(Vec::with_capacity(chunks.first().map_or(0, Vec::len)));
        }
        chunks[chunk].extend_from_slice(&page.slots);
        Ok(())
    }

    /// Returns the digest and the count of all records.
    #[must_use]
    pub fn sums(&self) -> (StateDigest, u64) {
        self.tracker.sums()
    }

    /// Returns the number of pages.
    #[must_use]
    pub fn page_count(&self) -> usize {
        self.tracker.page_count()
    }

    /// Returns each page's key and slots, ordered by table.
    fn slots(&self) -> impl Iterator<Item = (PageKey, &[u8])> {
        Table::ALL.iter().zip(&self.chunks).flat_map(|(&table, chunks)| {
            let pages = chunks.iter().flat_map(move |chunk| chunk.chunks_exact(page_len(table) - PAGE_HEADER_BYTES));
            (0..).map(move |page| PageKey { table, page }).zip(pages)
        })
    }

    /// Returns copies of all pages, ordered by table.
    pub fn pages(&self) -> impl Iterator<Item = Page> {
        self.slots().map(|(key, slots)| Page {
            key,
            occupied: records_in(key.table, 0, slots).count() as u16,
            slots: slots.to_vec(),
        })
    }

    /// Returns all non-empty records, ordered by table.
    pub fn records(&self) -> impl Iterator<Item = (RecordKey, &[u8])> {
        self.slots().flat_map(|(key, slots)| records_in(key.table, key.page as usize, slots))
    }

    /// Converts the image into the change tracker for the ledger that was restored from it.
    #[must_use]
    pub fn into_tracker(self) -> Tracker {
        self.tracker
    }
}

impl RecordSource for Image {
    fn count(&self, table: Table) -> usize {
        self.chunks[table_index(table)].iter().map(|chunk| chunk.len() / table.record_len()).sum()
    }

    fn drain(&mut self, table: Table, visit: &mut Visitor<'_>) -> Result<(), RestoreError> {
        for (index, chunk) in std::mem::take(&mut self.chunks[table_index(table)]).into_iter().enumerate() {
            records_in(table, index * CHUNK_PAGES, &chunk).try_for_each(|(key, bytes)| visit(key, bytes))?;
        }
        Ok(())
    }
}

/// Builds a page of synthetic records, each containing its slot number. Every third slot is empty.
#[cfg(test)]
pub(crate) fn synthetic_page(table: Table, page: u32, seed: u8) -> Page {
    Page::built(PageKey { table, page }, |key, out| {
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
    fn every_page_fits_an_inline_sled_value() {
        for table in Table::ALL {
            assert!(page_len(*table) <= PAGE_BYTES_MAX, "{table:?}");
            assert!(slots_per_page(*table) > 0, "{table:?}");
        }
    }

    #[test]
    fn a_page_reads_back_and_every_flipped_bit_is_found() {
        let mut image = Image::default();
        for page in
            [(Table::Pending, 0), (Table::Account, 0), (Table::Pending, 1)].map(|(t, page)| synthetic_page(t, page, 7))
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
            image.load(&page.clone()).expect("the next page");
            assert!(image.load(&page).is_err(), "a duplicate page must be rejected");
        }
        let mut sums = PageSums::default();
        image.pages().for_each(|page| sums.add(&page).expect("the next page"));
        assert!(sums.add(&synthetic_page(Table::Account, 2, 7)).is_err(), "a gap must be rejected");
        assert_eq!((sums.page_count(), sums.sums()), (3, image.sums()));
        assert_eq!(sums.sums().1, image.records().count() as u64);
        assert!(image.records().map(|(key, _)| key).is_sorted_by(|one, next| one < next));
    }
}
