//! Reads the journal by sequence, in pages, by time, or encoded for a peer.

use std::path::Path;
use std::sync::Arc;

use super::BlockDigest;
use super::block::{BLOCK_HEADER_BYTES, Block, BlockHeader};
use super::contents;
use super::files::{self, BLOCKS_PER_SEGMENT};
use super::locations::{self, BlockLocation, BlockLookup};
use super::packed::{SECTION_RAW_BYTES, TABLE_BYTES_MAX};
use super::repair;
use super::shared::JournalInner;
use crate::StoreError;
use crate::file::{Access, File};
use counterfoil_core::codec::DecodeError;
use counterfoil_core::event::Record;
use counterfoil_core::types::{Sequence, Timestamp};

/// A handle for reading the journal, including records not yet on disk. Cheap to clone.
#[derive(Debug, Clone)]
pub struct JournalReader {
    shared: Arc<JournalInner>,
}

impl JournalReader {
    pub(super) fn new(shared: Arc<JournalInner>) -> Self {
        Self { shared }
    }

    /// Returns the sequence of the first event, or `None` if the journal is empty.
    #[must_use]
    pub fn first(&self) -> Option<Sequence> {
        self.shared.lock().first()
    }

    /// Returns the sequence of the last event, or `None` if the journal is empty.
    #[must_use]
    pub fn last(&self) -> Option<Sequence> {
        let inner = self.shared.lock();
        inner.first().map(|_| inner.last())
    }

    /// Returns the record that contains this event, or `None` if there is no such event.
    ///
    /// # Errors
    /// Returns [`StoreError::Corrupt`] if a block is corrupt, or an I/O error.
    pub fn record_at(&self, sequence: Sequence) -> Result<Option<Record>, StoreError> {
        Ok(self.read(sequence, 1, 0)?.pop())
    }

    /// Returns records in order, starting with the one that contains `from`. The result is limited to `records_max`
    /// records and to `bytes_max` encoded bytes, which the first record may exceed. It is empty if `from` does not
    /// exist yet.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn read(&self, from: Sequence, records_max: usize, bytes_max: usize) -> Result<Vec<Record>, StoreError> {
        let mut records = Vec::new();
        if records_max == 0 {
            return Ok(records);
        }
        self.visit(from, bytes_max, |block, position| {
            records.push(block.record(position)?);
            Ok(records.len() < records_max)
        })?;
        Ok(records)
    }

    /// Returns the encoded records that contain the events `from` to `to` inclusive, for
    /// [`Journal::append_encoded`](super::Journal::append_encoded). The result is limited to `bytes_max`, which the
    /// first record may exceed. It is empty if `from` does not exist yet.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn read_encoded(&self, from: Sequence, to: Sequence, bytes_max: usize) -> Result<Vec<u8>, StoreError> {
        let mut bytes = Vec::new();
        if from > to {
            return Ok(bytes);
        }
        self.visit(from, bytes_max, |block, position| {
            let record = block.encoded(position);
            bytes.extend_from_slice(&(record.len() as u32).to_le_bytes());
            bytes.extend_from_slice(record);
            Ok(block.last_of(position) < to)
        })?;
        Ok(bytes)
    }

    /// Passes records to `take` until it returns false or `bytes_max` is reached. The first record may exceed the
    /// limit.
    fn visit(
        &self,
        from: Sequence,
        bytes_max: usize,
        mut take: impl FnMut(&Block, usize) -> Result<bool, DecodeError>,
    ) -> Result<(), StoreError> {
        let mut next = from;
        let mut bytes = 0;
        let mut any = false;
        while let Some(block) = self.block_of(next, bytes_max.saturating_sub(bytes))? {
            let Some(first) = block.locate(next) else { return Ok(()) };
            for position in first..block.record_count() {
                bytes = bytes.saturating_add(block.encoded(position).len());
                if any && bytes > bytes_max {
                    return Ok(());
                }
                any = true;
                let more = take(&block, position).map_err(|error| self.undecodable(&block, position, error))?;
                if !more {
                    return Ok(());
                }
            }
            if bytes >= bytes_max {
                return Ok(());
            }
            next = block.last().plus(1);
        }
        Ok(())
    }

    /// Creates the error for a record that has a valid checksum but does not decode, because it was written incorrectly
    /// or by a newer version.
    fn undecodable(&self, block: &Block, position: usize, error: DecodeError) -> StoreError {
        let sequence = block.last_of(position);
        let (path, offset) = match self.locate(sequence) {
            Ok(Some((number, found))) => {
                (files::segment_path(&self.shared.dir, number / BLOCKS_PER_SEGMENT), found.offset)
            }
            _ => (self.shared.dir.clone(), 0),
        };
        StoreError::corrupt(&path, offset, format!("the record of event {sequence}: {error}"))
    }

    /// Returns the block that contains an event. Returns only part of the block if `bytes_max` is small or the block is
    /// still being filled.
    fn block_of(&self, event: Sequence, bytes_max: usize) -> Result<Option<Arc<Block>>, StoreError> {
        if let Some(block) = self.shared.lock().in_memory(event, bytes_max) {
            return Ok(Some(block));
        }
        let accept_partial = bytes_max < SECTION_RAW_BYTES;
        if let Some(block) = self.shared.lock_cache().get(event, accept_partial) {
            return Ok(Some(block));
        }
        let read = self.read_written(event, accept_partial).inspect_err(|error| self.record_corruption(error));
        let block = read?.map(Arc::new);
        if let Some(block) = &block {
            self.shared.lock_cache().put(Arc::clone(block), accept_partial);
        }
        Ok(block)
    }

    fn record_corruption(&self, error: &StoreError) {
        if error.is_corruption() {
            repair::note_suspect(&self.shared.disk, &self.shared.dir, error);
        }
    }

    /// Reads the written block, or only the section, that contains an event. Returns `None` if there is none.
    fn read_written(&self, event: Sequence, accept_partial: bool) -> Result<Option<Block>, StoreError> {
        let Some((number, location)) = self.locate(event)? else { return Ok(None) };
        let read =
            if accept_partial { self.read_section(number, location, event) } else { self.read_block(number, location) };
        read.map(Some)
    }

    /// Returns the number and location of the written block that contains an event.
    fn locate(&self, event: Sequence) -> Result<Option<(u64, BlockLocation)>, StoreError> {
        let is_written = event <= self.shared.lock().written;
        if is_written { self.last_matching(|block| block.first <= event) } else { Ok(None) }
    }

    /// Returns the number and location of the last written block that satisfies `is_at_or_before`, which must hold for
    /// a prefix of the blocks.
    fn last_matching(
        &self,
        is_at_or_before: impl Fn(&BlockLocation) -> bool,
    ) -> Result<Option<(u64, BlockLocation)>, StoreError> {
        let known = self.shared.lock().locations.last_matching(&is_at_or_before);
        Ok(match known {
            None => None,
            Some(BlockLookup::Block(number, location)) => Some((number, location)),
            Some(BlockLookup::Segment(number)) => {
                let blocks = self.blocks_of(number).inspect_err(|error| self.record_corruption(error))?;
                let last = locations::last_matching(&blocks, is_at_or_before);
                last.map(|index| (number * BLOCKS_PER_SEGMENT + index as u64, blocks[index]))
            }
        })
    }

    fn read_block(&self, number: u64, location: BlockLocation) -> Result<Block, StoreError> {
        let file = self.segment(number / BLOCKS_PER_SEGMENT)?;
        let mut bytes = vec![0; location.len as usize];
        file.read_exact_at(&mut bytes, location.offset)?;
        let (header, stored) = bytes.split_at(BLOCK_HEADER_BYTES);
        read_header(file.path(), header, number, location)?.unpack(file.path(), location.offset, stored)
    }

    /// Reads only the section of a block that contains the event.
    fn read_section(&self, number: u64, location: BlockLocation, event: Sequence) -> Result<Block, StoreError> {
        let file = self.segment(number / BLOCKS_PER_SEGMENT)?;
        let mut head = [0; BLOCK_HEADER_BYTES + TABLE_BYTES_MAX];
        let head = &mut head[..(BLOCK_HEADER_BYTES + TABLE_BYTES_MAX).min(location.len as usize)];
        file.read_exact_at(head, location.offset)?;
        let (header, table) = head.split_at(BLOCK_HEADER_BYTES);
        let header = read_header(file.path(), header, number, location)?;
        let found = header.find(file.path(), location.offset, table, event)?;
        let mut stored = vec![0; found.stored_len()];
        file.read_exact_at(&mut stored, location.offset + (BLOCK_HEADER_BYTES + found.at) as u64)?;
        header.unpack_section(file.path(), location.offset, &found, &stored)
    }

    /// Returns the segment's file. Recently used files stay open.
    fn segment(&self, number: u64) -> Result<Arc<File>, StoreError> {
        if let Some(file) = self.shared.lock_files().get(number) {
            return Ok(file);
        }
        let path = files::segment_path(&self.shared.dir, number);
        let file = Arc::new(self.shared.disk.open(&path, Access::Read)?);
        self.shared.lock_files().put(number, Arc::clone(&file));
        Ok(file)
    }

    /// Returns the block locations of a full segment. Recently used segments are cached.
    fn blocks_of(&self, segment: u64) -> Result<Arc<Vec<BlockLocation>>, StoreError> {
        if let Some(blocks) = self.shared.lock_contents().get(segment) {
            return Ok(blocks);
        }
        let file = self.segment(segment)?;
        let blocks = Arc::new(contents::read(&self.shared.disk, &file, segment)?);
        self.shared.lock_contents().put(segment, Arc::clone(&blocks));
        Ok(blocks)
    }

    /// Returns the last event at or before this time, or `None` if all events are later.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn sequence_at_time(&self, time: Timestamp) -> Result<Option<Sequence>, StoreError> {
        let inner = self.shared.lock();
        let in_memory = inner.pending.iter().map(|block| (block.first_time(), block.first()));
        let open = (!inner.open.is_empty()).then(|| (inner.open.first_time(), inner.open.first()));
        // Record timestamps never decrease.
        let is_at_or_before = in_memory.chain(open).take_while(|(first_time, _)| *first_time <= time).last();
        drop(inner);
        let first = match is_at_or_before {
            Some((_, first)) => first,
            None => match self.last_matching(|block| block.first_time <= time)? {
                Some((_, block)) => block.first,
                None => return Ok(None),
            },
        };
        let Some(block) = self.block_of(first, usize::MAX)? else { return Ok(None) };
        block.last_at(time).map_err(|error| self.undecodable(&block, 0, error))
    }

    /// Finds the last written block that ends at or before `end`. Returns its last event and the hash chain's digest
    /// there.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn chain_before(&self, end: Sequence) -> Result<Option<(Sequence, BlockDigest)>, StoreError> {
        let written = self.shared.lock().written;
        let last = if end >= written {
            written
        } else {
            // Find the block that contains `end + 1`. The wanted block ends just before that block starts.
            let following = self.last_matching(|block| block.first <= end.plus(1))?;
            following.map_or(Sequence(0), |(_, block)| Sequence(block.first.0 - 1))
        };
        Ok(self.digest_at(last)?.map(|digest| (last, digest)))
    }

    /// Returns the hash chain's digest at the written block that ends with this event, or `None` if there is no such
    /// block.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn digest_at(&self, sequence: Sequence) -> Result<Option<BlockDigest>, StoreError> {
        let inner = self.shared.lock();
        if sequence == inner.written {
            return Ok((sequence > Sequence(0)).then_some(inner.digest));
        }
        drop(inner);
        let Some((number, location)) = self.locate(sequence)? else { return Ok(None) };
        let file = self.segment(number / BLOCKS_PER_SEGMENT)?;
        let mut bytes = [0; BLOCK_HEADER_BYTES];
        let read = file.read_exact_at(&mut bytes, location.offset);
        let header = read.and_then(|()| read_header(file.path(), &bytes, number, location));
        let header = header.inspect_err(|error| self.record_corruption(error))?;
        Ok((header.last == sequence).then_some(header.digest))
    }
}

/// Decodes a block header and checks that it matches the expected number and location.
fn read_header(path: &Path, bytes: &[u8], number: u64, location: BlockLocation) -> Result<BlockHeader, StoreError> {
    let corrupt = |reason: String| StoreError::corrupt(path, location.offset, format!("block {number}: {reason}"));
    let header = BlockHeader::read(bytes).map_err(corrupt)?;
    if header.number != number || header.first != location.first || header.disk_bytes() != u64::from(location.len) {
        return Err(corrupt("the header belongs to another block".to_owned()));
    }
    Ok(header)
}
