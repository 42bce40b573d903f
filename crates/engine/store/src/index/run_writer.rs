//! Writes a run. The format is documented in [`run`](super::run).

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::block_reader::FENCES_PER_PAGE;
use super::filter::{PAGE_KEYS, Page, encode_page};
use super::filter_cache::FilterCache;
use super::footer::{Fences, Footer};
use super::key::{ENTRY_BYTES_MAX, Entry, IdSpans, command_key_of, filtered_history_of, hash_of};
use super::name::RunName;
use super::piece::{self, RunMark};
use super::run::{MAGIC, Run};
use crate::file::{Access, File};
use crate::{Disk, StoreError};
use counterfoil_core::codec::Encode as _;

/// The size in bytes at which a block is closed.
const BLOCK_BYTES: usize = 8 * 1024;

/// The block size for runs produced by a merge. These runs hold nearly all blocks but receive few lookups. Doubling
/// their block size therefore halves the space used by fences (block locations) at little cost.
const OLD_BLOCK_BYTES: usize = 2 * BLOCK_BYTES;

/// The extension of a run file that is not yet complete.
const UNFINISHED: &str = "unfinished";

/// The size of the write buffer in bytes.
const WRITE_BYTES: usize = 512 << 10;

/// The number of bytes between intermediate fsyncs. One large fsync at the end of a long merge would delay the log's
/// fsyncs and let the persister's backlog grow in memory.
const SYNC_BYTES: u64 = 16 << 20;

/// Writes a run entry by entry. The file gets its final name only after it is complete and fsynced.
#[derive(Debug)]
pub struct RunWriter {
    disk: Disk,
    directory: PathBuf,
    file: File,
    name: RunName,
    mark: RunMark,
    buffer: Vec<u8>,
    written: u64,
    synced: u64,
    is_durable: bool,
    block_bytes: usize,
    block: Vec<u8>,
    /// The fence key of the current block.
    block_key: Vec<u8>,
    before: Entry,
    entries: u64,
    commands: u64,
    blocks: u64,
    /// The fences for the next fence page.
    fences: Fences,
    fence_pages: Fences,
    ids: IdSpans,
    filter_pages: Fences,
    /// The key hashes for the next filter page.
    hashes: Vec<u64>,
    /// The fence key of the next filter page.
    filter_key: Vec<u8>,
    /// The cache that will be offered the filter, and the pages so far.
    preload: Option<(Arc<FilterCache>, Vec<Page>)>,
}

impl RunWriter {
    /// Starts a run.
    ///
    /// # Errors
    /// Returns an error if the file cannot be created.
    pub fn create(disk: &Disk, directory: &Path, name: RunName) -> Result<Self, StoreError> {
        let file = disk.open(&directory.join(name.file_name()).with_extension(UNFINISHED), Access::Create)?;
        let block_bytes = if name.level == 0 { BLOCK_BYTES } else { OLD_BLOCK_BYTES };
        Ok(Self {
            disk: disk.clone(),
            directory: directory.to_owned(),
            file,
            name,
            mark: name.mark(),
            buffer: MAGIC.to_vec(),
            written: 0,
            synced: 0,
            is_durable: true,
            block_bytes,
            block: Vec::with_capacity(block_bytes + ENTRY_BYTES_MAX),
            block_key: Vec::with_capacity(ENTRY_BYTES_MAX),
            before: Entry::EMPTY,
            entries: 0,
            commands: 0,
            blocks: 0,
            fences: Fences::default(),
            fence_pages: Fences::default(),
            ids: IdSpans::default(),
            filter_pages: Fences::default(),
            hashes: Vec::with_capacity(PAGE_KEYS),
            filter_key: Vec::with_capacity(ENTRY_BYTES_MAX),
            preload: None,
        })
    }

    /// Skips the file's fsyncs, for a run that is never read after a crash.
    #[must_use]
    pub fn temporary(self) -> Self {
        Self { is_durable: false, ..self }
    }

    /// Keeps the filter in memory, and offers it to `cache` when the run is finished.
    #[must_use]
    pub fn preloading(self, cache: &Arc<FilterCache>) -> Self {
        Self { preload: Some((Arc::clone(cache), Vec::new())), ..self }
    }

    /// Returns the name of the run.
    pub fn name(&self) -> RunName {
        self.name
    }

    /// Adds the next entry.
    ///
    /// # Errors
    /// Returns an error if the file cannot be written.
    ///
    /// # Panics
    /// Panics if the entry is not greater than the previous one.
    pub fn push(&mut self, entry: &Entry) -> Result<(), StoreError> {
        let mut shared = self.before.shared_with_next(entry).expect("the entries of a run must be ascending");
        if self.block.len() >= self.block_bytes {
            self.close_block()?;
        }
        let bytes = entry.as_slice();
        if let Some(key) = command_key_of(bytes) {
            // A key that was used again has several entries. Only the first may start a filter page.
            if shared < key.len() {
                self.add_to_filter(key, &bytes[..=shared]);
                self.ids.add_bytes(key);
            }
            self.commands += 1;
        } else if let Some(key) = filtered_history_of(bytes).filter(|key| shared < key.len()) {
            self.add_to_filter(key, &bytes[..=shared]);
        }
        if self.block.is_empty() {
            self.block_key.extend_from_slice(&bytes[..=shared]);
            shared = 0;
        }
        self.block.extend_from_slice(&[shared as u8, (bytes.len() - shared) as u8]);
        self.block.extend_from_slice(&bytes[shared..]);
        self.before = *entry;
        self.entries += 1;
        Ok(())
    }

    /// Adds a key to the Bloom filter. `differing` is the shortest prefix of the key's first entry that differs from the
    /// previous entry.
    fn add_to_filter(&mut self, key: &[u8], differing: &[u8]) {
        if self.hashes.len() == PAGE_KEYS {
            self.close_filter_page();
        }
        if self.hashes.is_empty() {
            self.filter_key.extend_from_slice(differing);
        }
        self.hashes.push(hash_of(key));
    }

    fn close_filter_page(&mut self) {
        if self.hashes.is_empty() {
            return;
        }
        let offset = self.end();
        let (page, len) = encode_page(&self.hashes, self.mark, offset, &mut self.buffer);
        if let Some((_, pages)) = &mut self.preload {
            pages.push(page);
        }
        self.filter_pages.push(offset, len, &self.filter_key);
        self.hashes.clear();
        self.filter_key.clear();
    }

    fn close_block(&mut self) -> Result<(), StoreError> {
        if self.block.is_empty() {
            return Ok(());
        }
        let offset = self.end();
        let len = piece::append(&mut self.buffer, self.mark, offset, |out| out.extend_from_slice(&self.block));
        self.fences.push(offset, len, &self.block_key);
        self.blocks += 1;
        self.block.clear();
        self.block_key.clear();
        if self.fences.len() == FENCES_PER_PAGE {
            self.close_fence_page();
        }
        if self.buffer.len() >= WRITE_BYTES {
            self.flush()?;
        }
        Ok(())
    }

    fn close_fence_page(&mut self) {
        if self.fences.len() == 0 {
            return;
        }
        let offset = self.end();
        let len = piece::append(&mut self.buffer, self.mark, offset, |out| self.fences.encode(out));
        self.fence_pages.push(offset, len, self.fences.key(0));
        self.fences.clear();
    }

    fn flush(&mut self) -> Result<(), StoreError> {
        // Keep temporary and level 0 runs in the page cache, because they are read again soon.
        if self.name.level == 0 || !self.is_durable {
            self.file.write_at(&self.buffer, self.written)?;
            self.file.begin_write_out(self.written, self.buffer.len() as u64);
        } else {
            self.file.write_uncached_at(&self.buffer, self.written)?;
        }
        self.written += self.buffer.len() as u64;
        self.buffer.clear();
        if self.written - self.synced >= SYNC_BYTES { self.sync() } else { Ok(()) }
    }

    fn sync(&mut self) -> Result<(), StoreError> {
        if !self.is_durable {
            return Ok(());
        }
        self.file.sync()?;
        self.synced = self.written;
        Ok(())
    }

    /// Returns the file offset of the next byte.
    fn end(&self) -> u64 {
        self.written + self.buffer.len() as u64
    }

    /// Writes the remaining data, fsyncs the file, renames it, fsyncs the directory, and opens the run for reading.
    ///
    /// # Errors
    /// Returns an error if the file cannot be written, fsynced or reopened.
    pub fn finish(mut self) -> Result<Run, StoreError> {
        self.close_block()?;
        self.close_filter_page();
        self.close_fence_page();
        let footer = Footer {
            name: self.name,
            entries: self.entries,
            commands: self.commands,
            last: self.before.as_slice().to_vec(),
            blocks: self.blocks,
            fence_pages: std::mem::take(&mut self.fence_pages),
            ids: std::mem::take(&mut self.ids),
            filter_pages: std::mem::take(&mut self.filter_pages),
        };
        let offset = self.end();
        append_end(&footer, offset, &mut self.buffer);
        self.flush()?;
        self.sync()?;
        self.disk.rename(self.file.path(), &self.directory.join(self.name.file_name()))?;
        let run = Run::open(&self.disk, &self.directory, self.name)?;
        if let Some((cache, pages)) = &self.preload {
            run.filter().preload(cache, pages);
        }
        Ok(run)
    }
}

/// Appends the footer, to be written at `offset` in the run's file, and the trailer.
pub(super) fn append_end(footer: &Footer, offset: u64, out: &mut Vec<u8>) {
    let footer = footer.encode();
    out.extend_from_slice(&footer);
    offset.encode(out);
    (footer.len() as u32).encode(out);
    crc32c::crc32c(&footer).encode(out);
    out.extend_from_slice(MAGIC);
}
