//! Writes the journal to disk: full blocks to segments, and the open block to a tail file.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use super::BlockDigest;
use super::block::{self, BLOCK_HEADER_BYTES, BLOCK_RAW_BYTES_MAX, Block, BlockHeader};
use super::contents;
use super::files;
use super::locations::BlockLocation;
use super::packed::{self, TABLE_BYTES_MAX};
use super::shared::{JournalInner, JournalState};
use crate::StoreError;
use crate::file::{Access, Disk, File};
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;
use counterfoil_machine as machine;

/// The number of unsynced bytes that triggers an fsync. A large fsync would delay the log's fsyncs.
const UNSYNCED_BYTES_MAX: u64 = 2 << 20;

/// Blocks are written together until their unpacked size reaches this number of bytes.
const BATCH_BYTES: usize = 1 << 20;

/// The number of recent full segments whose cached pages are kept, because recent records are read most often.
const SEGMENTS_CACHED: u64 = 4;

/// The write side of the journal, used by one flusher at a time.
#[derive(Debug)]
pub(super) struct Output {
    state: Mutex<OutputState>,
}

/// The write position and sync status of the journal's files.
pub(super) struct OutputState {
    pub disk: Disk,
    pub dir: PathBuf,
    /// The active segment, or `None` if the next block starts a new one.
    pub segment: Option<File>,
    /// The end offset of the data written to the active segment.
    pub offset: u64,
    /// The number of the next block.
    pub number: u64,
    /// The hash chain's digest before the next block.
    pub digest: BlockDigest,
    /// Both tail files.
    pub tails: [File; 2],
    /// The counter value for the next tail write.
    pub tail_write: u64,
    /// The last durable event.
    pub synced: Sequence,
    /// Segments that were filled since the last sync.
    pub unsynced: Vec<File>,
    /// Whether blocks were written since the last sync of the journal.
    pub dirty: bool,
    /// Bytes written since the last sync of any file.
    pub unsynced_bytes: u64,
    /// Whether a segment was created since the last sync.
    pub new_names: bool,
}

impl std::fmt::Debug for OutputState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "journal output at block {} in {}", self.number, self.dir.display())
    }
}

/// The work that remains for a sync after the pending blocks are written.
enum RemainingWork {
    /// More blocks became full in the meantime and must be written.
    MoreBlocks,
    /// No work remains: the written blocks contain all requested events.
    Nothing,
    /// These records must be written to a tail file.
    Tail(Block),
}

/// How blocks reach the disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Route {
    /// For the few blocks that a sync finds. A quiet ledger writes only those, and keeps its recent history in memory.
    Cached,
    /// For the backlog of a busy ledger.
    Uncached,
}

impl Output {
    pub(super) fn new(state: OutputState) -> Self {
        Self { state: Mutex::new(state) }
    }

    pub(super) fn write_out(&self, shared: &JournalInner) -> Result<(), StoreError> {
        self.guarded(shared, |state| state.write_out(shared, Route::Uncached))
    }

    pub(super) fn sync(&self, shared: &JournalInner, upto: Sequence) -> Result<Sequence, StoreError> {
        let last = shared.lock().last();
        if upto > last {
            return Err(StoreError::JournalShort { path: shared.dir.clone(), have: last, need: upto });
        }
        self.guarded(shared, |state| state.sync(shared, upto))
    }

    /// Runs `work` unless the journal has already failed. A failure is permanent.
    pub(super) fn guarded<T>(
        &self,
        shared: &JournalInner,
        work: impl FnOnce(&mut OutputState) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let mut state = machine::lock(&self.state);
        if let Some(error) = &shared.lock().ended {
            return Err(error.clone());
        }
        let result = work(&mut state);
        if let Err(error) = &result {
            shared.lock().ended = Some(error.clone());
        }
        result
    }
}

impl OutputState {
    fn write_out(&mut self, shared: &JournalInner, route: Route) -> Result<(), StoreError> {
        loop {
            let blocks = self.next_batch(&shared.lock());
            if blocks.is_empty() {
                return Ok(());
            }
            let start = self.offset_in_segment()?;
            let capacity = blocks.iter().map(|block| BLOCK_HEADER_BYTES + TABLE_BYTES_MAX + block.raw().len()).sum();
            let mut bytes = Vec::with_capacity(capacity);
            let headers: Vec<BlockHeader> =
                blocks.iter().map(|block| self.encode(block, &mut bytes)).collect::<Result<_, _>>()?;
            self.write(&bytes, start, route)?;
            let mut offset = start;
            for (block, header) in blocks.into_iter().zip(&headers) {
                self.publish(shared, block, header, offset)?;
                offset += header.disk_bytes();
            }
        }
    }

    /// Returns the first pending blocks, which all belong to one segment.
    fn next_batch(&self, inner: &JournalState) -> Vec<Arc<Block>> {
        let room = self.disk.segment_blocks - self.number % self.disk.segment_blocks;
        let (mut blocks, mut bytes) = (Vec::new(), 0);
        for block in inner.pending.iter().take(room as usize) {
            blocks.push(Arc::clone(block));
            bytes += block.raw().len();
            if bytes >= BATCH_BYTES {
                break;
            }
        }
        blocks
    }

    /// Appends the next block's header and packed records to `out`, and extends the hash chain.
    fn encode(&mut self, block: &Block, out: &mut Vec<u8>) -> Result<BlockHeader, StoreError> {
        let raw = block.raw();
        if raw.len() > BLOCK_RAW_BYTES_MAX {
            return Err(StoreError::TooLarge { bytes: raw.len() as u64, max: BLOCK_RAW_BYTES_MAX as u64 });
        }
        let digest = block::chain(&self.digest, raw);
        let header_range = out.len()..out.len() + BLOCK_HEADER_BYTES;
        out.resize(header_range.end, 0);
        packed::pack(block, &digest, out);
        let stored = &out[header_range.end..];
        let header = BlockHeader {
            stored_checksum: crc32c::crc32c(stored),
            stored_len: stored.len() as u32,
            raw_len: raw.len() as u32,
            records: block.record_count() as u32,
            first: block.first(),
            last: block.last(),
            first_time: block.first_time(),
            last_time: block.last_time(),
            number: self.number,
            previous: self.digest,
            digest,
        };
        out[header_range].copy_from_slice(&header.encode_with_checksum());
        self.number += 1;
        self.digest = digest;
        Ok(header)
    }

    /// Writes the blocks that were just encoded, and closes the segment if they fill it.
    fn write(&mut self, bytes: &[u8], offset: u64, route: Route) -> Result<(), StoreError> {
        let segment = self.segment.as_mut().ok_or(StoreError::Closed)?;
        match route {
            Route::Cached => {
                segment.write_at(bytes, offset)?;
                segment.begin_write_out(offset, bytes.len() as u64);
            }
            Route::Uncached => segment.write_uncached_at(bytes, offset)?,
        }
        self.dirty = true;
        self.unsynced_bytes += bytes.len() as u64;
        self.offset = offset + bytes.len() as u64;
        let full = self.number.is_multiple_of(self.disk.segment_blocks);
        if self.unsynced_bytes >= UNSYNCED_BYTES_MAX || full {
            segment.sync()?;
            self.unsynced_bytes = 0;
        }
        if full {
            self.unsynced.extend(self.segment.take());
            self.evict_old();
        }
        Ok(())
    }

    /// Lets readers find the first pending block, which is now written at `offset`, in its segment.
    fn publish(
        &self,
        shared: &JournalInner,
        block: Arc<Block>,
        header: &BlockHeader,
        offset: u64,
    ) -> Result<(), StoreError> {
        let location = BlockLocation::of(header, offset);
        let filled = shared.lock().locations.filled_by(location);
        // The segment that just became full is the last one in `unsynced`.
        if let (Some(blocks), Some(segment)) = (filled, self.unsynced.last()) {
            contents::write(&self.disk, segment, header.number / self.disk.segment_blocks, blocks)?;
        }
        let mut inner = shared.lock();
        inner.pending.pop_front();
        inner.pending_bytes -= block.raw().len();
        inner.locations.push(location);
        inner.written = block.last();
        inner.digest = header.digest;
        drop(inner);
        shared.lock_cache().put(block, false);
        Ok(())
    }

    /// Evicts from the page cache the newest segment that is no longer among the [`SEGMENTS_CACHED`] most recent full
    /// segments. Errors are ignored.
    fn evict_old(&self) {
        let old = (self.number / self.disk.segment_blocks).checked_sub(1 + SEGMENTS_CACHED);
        let old = old.map(|old| self.disk.open(&files::segment_path(&self.dir, old), Access::Read));
        if let Some(Ok(old)) = old {
            old.evict();
        }
    }

    /// Returns the offset for the next block, creating a new segment if needed.
    fn offset_in_segment(&mut self) -> Result<u64, StoreError> {
        if self.segment.is_some() {
            return Ok(self.offset);
        }
        let number = self.number / self.disk.segment_blocks;
        let file = self.disk.open(&files::segment_path(&self.dir, number), Access::Create)?;
        let header = files::encode_segment_header(number);
        file.write_at(&header, 0)?;
        self.segment = Some(file);
        self.new_names = true;
        Ok(header.len() as u64)
    }

    fn sync(&mut self, shared: &JournalInner, upto: Sequence) -> Result<Sequence, StoreError> {
        if upto <= self.synced || injected_bugs::is_active(Bug::JournalNotSynced) {
            return Ok(self.synced);
        }
        let rest = loop {
            self.write_out(shared, Route::Cached)?;
            match remaining_work(&shared.lock(), upto) {
                RemainingWork::MoreBlocks => {}
                rest => break rest,
            }
        };
        // Fsync the blocks before writing the tail. The tail file about to be overwritten may hold the only durable
        // copy of the first records in those blocks.
        self.sync_blocks()?;
        self.synced = self.synced.max(shared.lock().written);
        if let RemainingWork::Tail(records) = rest {
            self.write_tail(&records)?;
            self.synced = records.last();
        }
        Ok(self.synced)
    }

    fn sync_blocks(&mut self) -> Result<(), StoreError> {
        if !self.dirty {
            return Ok(());
        }
        for file in self.unsynced.drain(..) {
            file.sync()?;
        }
        if let Some(file) = &self.segment {
            file.sync()?;
        }
        if self.new_names {
            self.disk.sync_dir(&self.dir)?;
            self.new_names = false;
        }
        self.dirty = false;
        self.unsynced_bytes = 0;
        Ok(())
    }

    /// Writes the open block to the older tail file and fsyncs it.
    pub(super) fn write_tail(&mut self, records: &Block) -> Result<(), StoreError> {
        let file = &self.tails[(self.tail_write % 2) as usize];
        let bytes = files::encode_tail(self.tail_write, self.number, &self.digest, records);
        file.write_at(&bytes, 0)?;
        file.sync()?;
        self.tail_write += 1;
        Ok(())
    }
}

fn remaining_work(inner: &JournalState, upto: Sequence) -> RemainingWork {
    if upto <= inner.written {
        RemainingWork::Nothing
    } else if inner.pending.is_empty() {
        RemainingWork::Tail(inner.open.clone())
    } else {
        RemainingWork::MoreBlocks
    }
}
