//! The snapshot file format, which is a [chunked](crate::chunked) file.
//!
//! The header identifies the state. The chunks contain the state's pages, concatenated, in the same encoding as in the
//! state store.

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

/// The maximum uncompressed size of a chunk.
const CHUNK_BYTES_MAX: usize = CHUNK_BYTES + 2 * PAGE_BYTES_MAX;

record! {
    /// The header of a snapshot file.
    pub struct Header {
        /// The version of the format.
        pub format: u32,
        /// The cluster that the state belongs to.
        pub cluster: ClusterId,
        /// The checkpoint of the state.
        pub checkpoint: Checkpoint,
        /// The number of pages.
        pub pages: u64,
    }
}

/// A loaded and verified snapshot.
#[derive(Debug)]
pub struct Contents {
    /// The header.
    pub header: Header,
    /// The pages.
    pub image: Image,
    /// The length of the file, in bytes.
    pub bytes: u64,
}

/// Writes a snapshot of `count` pages to `path`. Returns the file, which the caller must fsync, and its length in
/// bytes.
///
/// # Errors
/// Returns an I/O error, or any error from the page iterator.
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

/// Loads a whole snapshot and verifies every checksum, the file digest, and the state's record count and digest.
///
/// # Errors
/// Returns [`StoreError::Corrupt`] at the first failed check, [`StoreError::NewerFormat`], or an I/O error.
pub fn read(disk: &Disk, path: &Path) -> Result<Contents, StoreError> {
    let mut image = Image::default();
    let source = OnDisk::new(disk.open(path, Access::Read)?)?;
    let mut pages = Pages::open(&source)?;
    while pages.next(|page| image.load(&page))?.is_some() {}
    pages.check(image.page_count(), image.sums())?;
    let Pages { header, chunks } = pages;
    Ok(Contents { header, image, bytes: chunks.len() })
}

/// Verifies a snapshot like [`read`], but without retaining the pages, so memory use is small for any state size.
/// Returns the header and the file length in bytes.
///
/// # Errors
/// Same as [`read`].
pub fn check(disk: &Disk, path: &Path) -> Result<(Header, u64), StoreError> {
    scan(&OnDisk::new(disk.open(path, Access::Read)?)?, |_| {})
}

/// Verifies only the chunk checksums and the file digest, not the pages. Checking the pages takes many times longer,
/// and they were already [checked](check) before the snapshot was renamed into place. Returns the same values as
/// [`check`].
///
/// # Errors
/// Same as [`read`].
pub fn check_bytes(disk: &Disk, path: &Path) -> Result<(Header, u64), StoreError> {
    let source = OnDisk::new(disk.open(path, Access::Read)?)?;
    let mut pages = Pages::open(&source)?;
    pages.chunks.check_rest()?;
    Ok((pages.header, pages.chunks.len()))
}

/// Like [`check`], but reads from any source, and passes each page to `visit`.
///
/// # Errors
/// Same as [`read`].
pub fn scan(source: &impl Source, mut visit: impl FnMut(&Page)) -> Result<(Header, u64), StoreError> {
    let mut pages = Pages::open(source)?;
    let mut read = PageSums::default();
    while pages.next(|page| read.add(&page).map(|()| visit(&page)))?.is_some() {}
    pages.check(read.page_count(), read.sums())?;
    Ok((pages.header, pages.chunks.len()))
}

/// Copies a snapshot with a different cluster id and no membership, and fsyncs the copy. Verifies the input while
/// streaming it, like [`check`]; on error the new file must not be used. Returns the original header.
///
/// # Errors
/// Same as [`read`].
pub fn copy_for_cluster(disk: &Disk, from: &Path, to: &Path, cluster: ClusterId) -> Result<Header, StoreError> {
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

/// A reader of a snapshot's pages, one chunk at a time.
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

    /// Passes the pages of the next chunk to `take` in order, and returns the chunk's uncompressed bytes. Returns
    /// `None` at the end of the file.
    fn next(&mut self, mut take: impl FnMut(Page) -> Result<(), PageError>) -> Result<Option<Vec<u8>>, StoreError> {
        let Self { chunks, .. } = self;
        let Some(raw) = chunks.next()? else { return Ok(None) };
        let mut rest = &raw[..];
        while let [_, table, ..] = rest {
            let table = Table::from_number(*table).ok_or_else(|| chunks.corrupt_error("page of an unknown table"))?;
            let Some((page, following)) = rest.split_at_checked(page_len(table)) else {
                return Err(chunks.corrupt_error("truncated page"));
            };
            let page = Page::decode(page).map_err(|error| chunks.corrupt_error(&error.to_string()))?;
            take(page).map_err(|error| chunks.corrupt_error(&error.to_string()))?;
            rest = following;
        }
        if !rest.is_empty() {
            return Err(chunks.corrupt_error("truncated page"));
        }
        Ok(Some(raw))
    }

    /// Checks the page count and the records' digest and count against the header.
    fn check(&self, pages: usize, sums: (StateDigest, u64)) -> Result<(), StoreError> {
        if pages as u64 != self.header.pages {
            return Err(self.chunks.corrupt_error(&format!("found {pages} pages, expected {}", self.header.pages)));
        }
        self.header.checkpoint.check(sums).map_err(|reason| self.chunks.corrupt_error(&reason))
    }
}

/// Streams a snapshot of synthetic orders, which may be too large for memory. The digest and record count of
/// `checkpoint` are ignored and recomputed.
#[cfg(test)]
pub(crate) fn write_synthetic(
    path: &Path,
    cluster: ClusterId,
    checkpoint: Checkpoint,
    records: u64,
) -> (Checkpoint, u64) {
    use crate::image::{PageKey, slots_per_page};
    let pages = records.div_ceil(slots_per_page(Table::Order) as u64);
    let page = |page: u64| {
        Page::built(PageKey { table: Table::Order, page: page as u32 }, |key, out| {
            let mut bytes = [0; Table::Order.record_len()];
            if u64::from(key.slot) < records {
                // A record that starts with zero is an empty slot.
                bytes[0] = 1;
                bytes[8..12].copy_from_slice(&key.slot.to_le_bytes());
                // Like real records, these are only partly compressible.
                let noise = blake3::hash(&bytes[..16]);
                bytes[16..48].copy_from_slice(noise.as_bytes());
            }
            out.extend_from_slice(&bytes);
        })
    };
    let mut built = PageSums::default();
    for page in (0..pages).map(page) {
        built.add(&page).expect("in order");
    }
    let (digest, records) = built.sums();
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
    use crate::image::synthetic_page;
    use counterfoil_core::types::Sequence;

    fn state() -> (Vec<Page>, Checkpoint) {
        let pages: Vec<Page> = (0..800).map(|page| synthetic_page(Table::Order, page, page as u8)).collect();
        let mut built = PageSums::default();
        pages.iter().for_each(|page| built.add(page).expect("in order"));
        let (digest, records) = built.sums();
        (pages, Checkpoint { sequence: Sequence(20_000), digest, records, ..Checkpoint::default() })
    }

    #[test]
    fn a_snapshot_round_trips_and_corruption_is_detected() {
        let dir = tempfile::tempdir().expect("temp dir");
        let path = dir.path().join("one.snapshot");
        let (pages, checkpoint) = state();
        let in_order = (pages.len(), pages.iter().cloned().map(Ok));
        let (_, bytes) = write(&Disk::real(), &path, ClusterId(9), &checkpoint, in_order).expect("written");
        let contents = read(&Disk::real(), &path).expect("intact");
        assert_eq!((contents.header.cluster, &contents.header.checkpoint), (ClusterId(9), &checkpoint));
        assert_eq!(contents.bytes, bytes);
        assert_eq!(check(&Disk::real(), &path).expect("intact"), (contents.header.clone(), bytes));
        assert!(contents.image.pages().eq(pages.iter().cloned()));
        let other = dir.path().join("other.snapshot");
        let header = copy_for_cluster(&Disk::real(), &path, &other, ClusterId(10)).expect("intact");
        assert_eq!(header, contents.header);
        let written = read(&Disk::real(), &other).expect("intact");
        assert_eq!((written.header.cluster, &written.header.checkpoint), (ClusterId(10), &checkpoint));
        assert!(written.image.pages().eq(pages.iter().cloned()));

        let good = std::fs::read(&path).expect("readable");
        for nth in 0..150 {
            let mut bad = good.clone();
            let at = if nth < 100 { nth } else { nth * (good.len() - 1) / 149 };
            bad[at] ^= 1 << (nth % 8);
            std::fs::write(&path, &bad).expect("written");
            assert!(read(&Disk::real(), &path).is_err(), "byte {at}");
            assert!(check(&Disk::real(), &path).is_err(), "byte {at}");
            assert!(copy_for_cluster(&Disk::real(), &path, &other, ClusterId(10)).is_err(), "byte {at}");
            std::fs::write(&path, &good[..at]).expect("written");
            assert!(read(&Disk::real(), &path).is_err(), "truncated at {at}");
        }
    }
}
