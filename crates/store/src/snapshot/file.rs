//! The content of a snapshot file, which is a [chunked](crate::chunked) one.
//!
//! Its header says what it is a snapshot of. The chunks together are the state's pages as they stand in
//! the state store, one behind the other.

use std::path::Path;

use crate::checkpoint::Checkpoint;
use crate::chunked::{CHUNK_BYTES, Chunks, Magic, OnDisk, Source, Writer};
use crate::file::{Access, File};
use crate::identity::ClusterId;
use crate::image::{Image, PAGE_BYTES_MAX, Page, PageError, PageSums, page_len};
use crate::{Disk, StoreError};
use counterfoil_core::codec::{Decode as _, Encode as _, Reader, record};
use counterfoil_core::{StateDigest, Table};

const MAGIC: Magic = *b"CFSNAPS1";
const FORMAT: u32 = 1;

/// No chunk is longer than this, raw.
const CHUNK_BYTES_MAX: usize = CHUNK_BYTES + 2 * PAGE_BYTES_MAX;

record! {
    /// What a snapshot file begins with.
    pub struct Header {
        /// The version of the format.
        pub format: u32,
        /// The cluster whose state it is.
        pub cluster: ClusterId,
        /// What it is a snapshot of.
        pub checkpoint: Checkpoint,
        /// How many pages it has.
        pub pages: u64,
    }
}

/// A snapshot as it was read and verified.
#[derive(Debug)]
pub struct Contents {
    /// Its header.
    pub header: Header,
    /// Its pages.
    pub image: Image,
    /// The length of the file, in bytes.
    pub bytes: u64,
}

/// Writes a snapshot of so many pages to `path`, and returns the file, which is still to be synced, with its length in
/// bytes.
///
/// # Errors
/// A fault of the disk, and of what the pages come from.
pub fn write(
    disk: &Disk,
    path: &Path,
    cluster: ClusterId,
    checkpoint: &Checkpoint,
    (count, pages): (usize, impl Iterator<Item = Result<Page, StoreError>>),
) -> Result<(File, u64), StoreError> {
    let header = Header { format: FORMAT, cluster, checkpoint: checkpoint.clone(), pages: count as u64 }.to_bytes();
    let mut writer = Writer::begin(disk.open(path, Access::Create)?, MAGIC, &header)?;
    let mut raw = Vec::with_capacity(CHUNK_BYTES_MAX);
    for page in pages {
        page?.encode(&mut raw);
        if raw.len() >= CHUNK_BYTES {
            writer.chunk(&raw)?;
            raw.clear();
        }
    }
    if !raw.is_empty() {
        writer.chunk(&raw)?;
    }
    writer.finish()
}

/// Reads and verifies a whole snapshot: every checksum, the file's digest, the count and digest of
/// the state.
///
/// # Errors
/// [`StoreError::Corrupt`] at the first thing that is wrong; [`StoreError::NewerFormat`]; a fault of the disk.
pub fn read(disk: &Disk, path: &Path) -> Result<Contents, StoreError> {
    let mut image = Image::default();
    let source = OnDisk::new(disk.open(path, Access::Read)?)?;
    let mut pages = Pages::open(&source)?;
    while pages.next(|page| image.load(page))?.is_some() {}
    pages.check(image.pages().count(), image.sums())?;
    let Pages { header, chunks } = pages;
    Ok(Contents { header, image, bytes: chunks.len() })
}

/// As [`read`], but keeps nothing: for a state of any size in little memory. Returns the header and the
/// length of the file in bytes.
///
/// # Errors
/// As [`read`].
pub fn check(disk: &Disk, path: &Path) -> Result<(Header, u64), StoreError> {
    check_source(&OnDisk::new(disk.open(path, Access::Read)?)?)
}

/// Whether the bytes are those that were written. That a snapshot's pages are sound was [checked](check) before it got
/// its name, and takes many times as long. Returns as [`check`].
///
/// # Errors
/// As [`read`].
pub fn check_bytes(disk: &Disk, path: &Path) -> Result<(Header, u64), StoreError> {
    let source = OnDisk::new(disk.open(path, Access::Read)?)?;
    let mut pages = Pages::open(&source)?;
    pages.chunks.check_rest()?;
    Ok((pages.header, pages.chunks.len()))
}

/// As [`check`], wherever the snapshot's bytes are.
///
/// # Errors
/// As [`read`].
pub fn check_source(source: &impl Source) -> Result<(Header, u64), StoreError> {
    let mut pages = Pages::open(source)?;
    let mut read = PageSums::default();
    while pages.next(|page| read.add(&page))?.is_some() {}
    pages.check(read.page_count(), read.sums())?;
    Ok((pages.header, pages.chunks.len()))
}

/// Writes a snapshot anew as one of another cluster, of whose members nobody is known, and syncs it. Verifies
/// what it reads, and keeps nothing, as [`check`]: unless it returns well the new file is of no use. Returns the
/// header that was read.
///
/// # Errors
/// As [`read`].
pub fn transcribe(disk: &Disk, from: &Path, to: &Path, cluster: ClusterId) -> Result<Header, StoreError> {
    let source = OnDisk::new(disk.open(from, Access::Read)?)?;
    let mut pages = Pages::open(&source)?;
    let checkpoint = Checkpoint { membership: None, ..pages.header.checkpoint.clone() };
    let header = Header { cluster, checkpoint, ..pages.header.clone() }.to_bytes();
    let mut writer = Writer::begin(disk.open(to, Access::Create)?, MAGIC, &header)?;
    let mut read = PageSums::default();
    while let Some(raw) = pages.next(|page| read.add(&page))? {
        writer.chunk(&raw)?;
    }
    pages.check(read.page_count(), read.sums())?;
    let (file, _) = writer.finish()?;
    file.sync()?;
    Ok(pages.header)
}

/// The pages of a snapshot as they are read, a chunk of them at a time.
struct Pages<S> {
    header: Header,
    chunks: Chunks<S>,
}

impl<'a, S: Source> Pages<&'a S> {
    fn open(source: &'a S) -> Result<Self, StoreError> {
        let (header, chunks) = Chunks::open(source, MAGIC, CHUNK_BYTES_MAX, "snapshot")?;
        let format = u32::decode(&mut Reader::new(&header)).map_err(|error| chunks.undecodable(&error))?;
        if format > FORMAT {
            return Err(StoreError::NewerFormat { path: chunks.path().to_owned(), found: format, known: FORMAT });
        }
        let header = Header::from_bytes(&header).map_err(|error| chunks.undecodable(&error))?;
        Ok(Self { header, chunks })
    }

    /// Hands over the pages of the next chunk in order, and returns its bytes. `None` when the file was
    /// read to its end.
    fn next(&mut self, mut take: impl FnMut(Page) -> Result<(), PageError>) -> Result<Option<Vec<u8>>, StoreError> {
        let Self { chunks, .. } = self;
        let Some(raw) = chunks.next()? else { return Ok(None) };
        let mut rest = &raw[..];
        while let [_, table, ..] = rest {
            let table = Table::from_number(*table).ok_or_else(|| chunks.damaged("a page of an unknown table"))?;
            let Some((page, behind)) = rest.split_at_checked(page_len(table)) else {
                return Err(chunks.damaged("a page is cut"));
            };
            let page = Page::decode(page).map_err(|error| chunks.damaged(&error.to_string()))?;
            take(page).map_err(|error| chunks.damaged(&error.to_string()))?;
            rest = behind;
        }
        if !rest.is_empty() {
            return Err(chunks.damaged("a page is cut"));
        }
        Ok(Some(raw))
    }

    /// Whether so many pages, whose records have this digest and count, are those that the header speaks of.
    fn check(&self, pages: usize, sums: (StateDigest, u64)) -> Result<(), StoreError> {
        if pages as u64 != self.header.pages {
            return Err(self.chunks.damaged(&format!("{pages} pages, the header says {}", self.header.pages)));
        }
        self.header.checkpoint.check(sums).map_err(|reason| self.chunks.damaged(&reason))
    }
}

/// Writes a snapshot of made-up orders, so many that they would not fit into memory; `checkpoint` without its digest
/// and count.
#[cfg(test)]
pub(crate) fn write_made_up(
    path: &Path,
    cluster: ClusterId,
    checkpoint: Checkpoint,
    records: u64,
) -> (Checkpoint, u64) {
    use crate::image::{PageKey, slots_per_page};
    let pages = records.div_ceil(slots_per_page(Table::Order) as u64);
    let page = |page: u64| {
        Page::made(PageKey { table: Table::Order, page: page as u32 }, |key, out| {
            let mut bytes = [0; Table::Order.record_len()];
            if u64::from(key.slot) < records {
                // One that begins with a zero is none.
                bytes[0] = 1;
                bytes[8..12].copy_from_slice(&key.slot.to_le_bytes());
                // Neither all alike nor without any pattern, as real ones.
                let noise = blake3::hash(&bytes[..16]);
                bytes[16..48].copy_from_slice(noise.as_bytes());
            }
            out.extend_from_slice(&bytes);
        })
    };
    let mut made = PageSums::default();
    for page in (0..pages).map(page) {
        made.add(&page).expect("in order");
    }
    let (digest, records) = made.sums();
    let checkpoint = Checkpoint { digest, records, ..checkpoint };
    let header = Header { format: FORMAT, cluster, checkpoint: checkpoint.clone(), pages }.to_bytes();
    let file = Disk::real().open(path, Access::Create).expect("created");
    let mut writer = Writer::begin(file, MAGIC, &header).expect("written");
    let mut raw = Vec::new();
    for page in (0..pages).map(page) {
        page.encode(&mut raw);
        if raw.len() >= CHUNK_BYTES {
            writer.chunk(&raw).expect("written");
            raw.clear();
        }
    }
    writer.chunk(&raw).expect("written");
    (checkpoint, writer.finish().expect("written").1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::image::made_up;
    use counterfoil_core::types::Sequence;

    fn state() -> (Vec<Page>, Checkpoint) {
        let pages: Vec<Page> = (0..800).map(|page| made_up(Table::Order, page, page as u8)).collect();
        let mut made = PageSums::default();
        pages.iter().for_each(|page| made.add(page).expect("in order"));
        let (digest, records) = made.sums();
        (pages, Checkpoint { sequence: Sequence(20_000), digest, records, ..Checkpoint::default() })
    }

    #[test]
    fn a_snapshot_reads_back_and_damage_anywhere_is_found() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("one.snapshot");
        let (pages, checkpoint) = state();
        let in_order = (pages.len(), pages.iter().cloned().map(Ok));
        let (_, bytes) = write(&Disk::real(), &path, ClusterId(9), &checkpoint, in_order).expect("written");
        let contents = read(&Disk::real(), &path).expect("undamaged");
        assert_eq!((contents.header.cluster, &contents.header.checkpoint), (ClusterId(9), &checkpoint));
        assert_eq!(contents.bytes, bytes);
        assert_eq!(check(&Disk::real(), &path).expect("undamaged"), (contents.header.clone(), bytes));
        assert!(contents.image.pages().eq(&pages));
        let other = dir.path().join("other.snapshot");
        let header = transcribe(&Disk::real(), &path, &other, ClusterId(10)).expect("undamaged");
        assert_eq!(header, contents.header);
        let written = read(&Disk::real(), &other).expect("undamaged");
        assert_eq!((written.header.cluster, &written.header.checkpoint), (ClusterId(10), &checkpoint));
        assert!(written.image.pages().eq(&pages));

        let good = std::fs::read(&path).expect("readable");
        for place in 0..150 {
            let mut bad = good.clone();
            let at = if place < 100 { place } else { place * (good.len() - 1) / 149 };
            bad[at] ^= 1 << (place % 8);
            std::fs::write(&path, &bad).expect("written");
            assert!(read(&Disk::real(), &path).is_err(), "byte {at}");
            assert!(check(&Disk::real(), &path).is_err(), "byte {at}");
            assert!(transcribe(&Disk::real(), &path, &other, ClusterId(10)).is_err(), "byte {at}");
            std::fs::write(&path, &good[..at]).expect("written");
            assert!(read(&Disk::real(), &path).is_err(), "cut at {at}");
        }
    }
}
