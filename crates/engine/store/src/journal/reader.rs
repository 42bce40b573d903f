//! Reads the journal by sequence, in pages, by time, or encoded for a peer. Events up to the journal's base come from
//! the archive.

use std::path::Path;
use std::sync::{Arc, MutexGuard};

use super::archived::{ArchivedJournal, archive_error};
use super::block::Block;
use super::locations::{self, BlockLocation, BlockLookup};
use super::packed::SECTION_RAW_BYTES;
use super::shared::{BlockCache, JournalInner};
use super::written::WrittenBlock;
use super::{BlockDigest, JournalBase, contents, files, repair};
use crate::StoreError;
use crate::archive::{self, Archive};
use crate::file::{Access, File};
use counterfoil_core::archive::Volume;
use counterfoil_core::codec::DecodeError;
use counterfoil_core::event::Record;
use counterfoil_core::types::{Sequence, Timestamp};

/// A handle for reading the journal, including records not yet on disk. Cheap to clone.
#[derive(Debug, Clone)]
pub struct JournalReader {
    shared: Arc<JournalInner>,
    /// The source of the events up to the base, or `None` if this handle reads only local files.
    archived: Option<Arc<ArchivedJournal>>,
}

impl JournalReader {
    pub(super) fn new(shared: Arc<JournalInner>) -> Self {
        Self { shared, archived: None }
    }

    /// Returns a handle that reads the events up to the base from `archive`, with a new cache of `cache_bytes` for
    /// their blocks.
    #[must_use]
    pub fn with_archive(&self, archive: Archive, cache_bytes: usize) -> Self {
        Self { shared: Arc::clone(&self.shared), archived: Some(Arc::new(ArchivedJournal::new(archive, cache_bytes))) }
    }

    /// Returns a handle that never reads the archive. Its reads of events up to the base fail with
    /// [`StoreError::Pruned`].
    #[must_use]
    pub fn local_only(&self) -> Self {
        Self::new(Arc::clone(&self.shared))
    }

    /// Returns the point after which the local files start.
    #[must_use]
    pub fn base(&self) -> JournalBase {
        self.shared.lock().locations.base()
    }

    /// Returns the number of full segments that have been written, including those before the base.
    #[must_use]
    pub fn full_segments(&self) -> u64 {
        self.shared.lock().locations.full_segments()
    }

    /// Returns the time of the first event, or `None` if the journal is empty. Sends no request to the archive.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn first_time(&self) -> Result<Option<Timestamp>, StoreError> {
        let local = self.local_only().record_at(Sequence(1));
        match (local, self.volumes().first()) {
            (Err(StoreError::Pruned { .. }), Some(volume)) => Ok(Some(volume.first_time)),
            (local, _) => Ok(local?.map(|record| record.stamp.time)),
        }
    }

    pub(crate) fn volumes(&self) -> Arc<[Volume]> {
        self.archived.as_ref().map(|archived| archived.archive.volumes()).unwrap_or_default()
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
    /// Returns [`StoreError::Corrupt`] if a local block is corrupt, or an I/O error. For an event up to the base,
    /// returns [`StoreError::Archive`] if the archive fails, and [`StoreError::Pruned`] if this handle has no archive.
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

    /// Like [`Self::read`], but never blocks on the disk: it reads one block that is still in memory, and no record that
    /// starts after `to`. `bytes_max` applies only to the block that is still being filled.
    /// Returns `None` if `from` is not in such a block, or if a record does not decode.
    #[must_use]
    pub fn read_unwritten(&self, from: Sequence, to: Sequence, bytes_max: usize) -> Option<Vec<Record>> {
        let block = self.shared.lock().in_memory(from, bytes_max)?;
        let end = block.locate(to).map_or(block.record_count(), |last| last + 1);
        (block.locate(from)?..end).map(|position| block.record(position).ok()).collect()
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
        let reason = format!("the record of event {sequence}: {error}");
        if sequence <= self.base().last {
            return archive_error(StoreError::corrupt(Path::new(archive::DIRECTORY), 0, reason));
        }
        let found = self.with_event(sequence, |block| Ok((block.file.path().to_owned(), block.location.offset)));
        let (path, offset) = found.ok().flatten().unwrap_or_else(|| (self.shared.dir.clone(), 0));
        StoreError::corrupt(&path, offset, reason)
    }

    /// Returns the block that contains an event. Returns only part of the block if `bytes_max` is small or the block is
    /// still being filled.
    fn block_of(&self, event: Sequence, bytes_max: usize) -> Result<Option<Arc<Block>>, StoreError> {
        let inner = self.shared.lock();
        if event == Sequence(0) || event > inner.written {
            return Ok(inner.in_memory(event, bytes_max));
        }
        let is_archived = event <= inner.locations.base().last;
        drop(inner);
        let accept_partial = bytes_max < SECTION_RAW_BYTES;
        if let Some(block) = self.cache(is_archived).and_then(|mut cache| cache.get(event, accept_partial)) {
            return Ok(Some(block));
        }
        let read = |block: &WrittenBlock| if accept_partial { block.section(event) } else { block.records() };
        let block = self.with_event(event, read)?.map(Arc::new);
        if let (Some(block), Some(mut cache)) = (&block, self.cache(is_archived)) {
            cache.put(Arc::clone(block), accept_partial);
        }
        Ok(block)
    }

    fn cache(&self, is_archived: bool) -> Option<MutexGuard<'_, BlockCache>> {
        if is_archived {
            self.archived.as_deref().map(ArchivedJournal::lock_cache)
        } else {
            Some(self.shared.lock_cache())
        }
    }

    /// Applies `read` to the written block that contains an event. Returns `None` if there is no such block.
    fn with_event<T>(
        &self,
        event: Sequence,
        read: impl Fn(&WrittenBlock) -> Result<T, StoreError>,
    ) -> Result<Option<T>, StoreError> {
        let is_written = Sequence(0) < event && event <= self.shared.lock().written;
        if is_written { self.with_last_matching(event, |first, _| first <= event, read) } else { Ok(None) }
    }

    /// Applies `read` to the last written block for which `is_at_or_before` returns true, given the sequence and the
    /// time of the block's first event. The predicate must be true for all blocks up to some point, and false for all
    /// later ones. `event` is only named in the error if the block is pruned and this handle has no archive.
    fn with_last_matching<T>(
        &self,
        event: Sequence,
        is_at_or_before: impl Fn(Sequence, Timestamp) -> bool,
        read: impl Fn(&WrittenBlock) -> Result<T, StoreError>,
    ) -> Result<Option<T>, StoreError> {
        let matches = |block: &BlockLocation| is_at_or_before(block.first, block.first_time);
        let lookup = self.shared.lock().locations.last_matching(matches);
        if let Some(lookup) = lookup {
            let segment = match lookup {
                BlockLookup::Block(number, _) => number / self.shared.disk.segment_blocks,
                BlockLookup::Segment(segment) => segment,
            };
            let found = self.unless_pruned(segment, || {
                let (number, location) = match lookup {
                    BlockLookup::Block(number, location) => (number, location),
                    BlockLookup::Segment(_) => {
                        let blocks = self.blocks_of(segment)?;
                        let Some(nth) = locations::last_matching(&blocks, matches) else { return Ok(None) };
                        (segment * self.shared.disk.segment_blocks + nth as u64, blocks[nth])
                    }
                };
                read(&WrittenBlock { file: self.segment(segment)?, number, location }).map(Some)
            })?;
            if let Some(found) = found {
                return Ok(found);
            }
        }
        if self.base().segments == 0 {
            return Ok(None);
        }
        let archived = self.archived.as_ref().ok_or_else(|| self.pruned(event))?;
        let block = archived.last_matching(&is_at_or_before);
        block.and_then(|block| block.as_ref().map(read).transpose()).map_err(archive_error)
    }

    /// Runs a read of a local segment, and records any corruption for the next startup. Returns `None` if the read
    /// failed and the segment is now before the journal's base. Pruning advances the base before it removes files, so
    /// such a failure means that the segment was pruned, not that it is corrupt.
    fn unless_pruned<T>(
        &self,
        segment: u64,
        read: impl FnOnce() -> Result<T, StoreError>,
    ) -> Result<Option<T>, StoreError> {
        match read() {
            Err(_) if segment < self.base().segments => Ok(None),
            result => result.map(Some).map_err(|error| self.suspect(error)),
        }
    }

    /// If an error from a local file means corruption, records that for the next startup. Returns the error.
    pub(crate) fn suspect(&self, error: StoreError) -> StoreError {
        if error.is_corruption() {
            repair::note_suspect(&self.shared.disk, &self.shared.dir, &error);
        }
        error
    }

    fn pruned(&self, event: Sequence) -> StoreError {
        StoreError::Pruned { path: self.shared.dir.clone(), event, base: self.base().last }
    }

    /// Returns a local segment's file. Recently used files stay open.
    fn segment(&self, number: u64) -> Result<Arc<File>, StoreError> {
        if let Some(file) = self.shared.lock_files().get(number) {
            return Ok(file);
        }
        let file = Arc::new(self.open_segment(number)?);
        self.shared.lock_files().put(number, Arc::clone(&file));
        Ok(file)
    }

    fn open_segment(&self, number: u64) -> Result<File, StoreError> {
        self.shared.disk.open(&files::segment_path(&self.shared.dir, number), Access::Read)
    }

    /// Returns the block locations of a full local segment. Recently used segments are cached.
    fn blocks_of(&self, segment: u64) -> Result<Arc<Vec<BlockLocation>>, StoreError> {
        if let Some(blocks) = self.shared.lock_contents().get(segment) {
            return Ok(blocks);
        }
        let file = self.segment(segment)?;
        let blocks = Arc::new(contents::read(&self.shared.disk, &file, segment)?);
        self.shared.lock_contents().put(segment, Arc::clone(&blocks));
        Ok(blocks)
    }

    /// Runs a read of a segment that must be full and local.
    fn with_full_segment<T>(&self, number: u64, read: impl FnOnce() -> Result<T, StoreError>) -> Result<T, StoreError> {
        let is_local = (self.base().segments..self.full_segments()).contains(&number);
        let found = if is_local { self.unless_pruned(number, read)? } else { None };
        let reason = || format!("journal segment {number} is not among this node's full segments");
        found.ok_or_else(|| StoreError::Archive { reason: reason() })
    }

    /// Returns the size in bytes of a full local segment.
    ///
    /// # Errors
    /// Returns [`StoreError::Archive`] if the segment is not full or has been pruned, or an I/O error.
    pub fn local_segment_bytes(&self, number: u64) -> Result<u64, StoreError> {
        self.with_full_segment(number, || self.open_segment(number)?.len())
    }

    /// Returns the file of a full local segment, and the content of its block index.
    ///
    /// # Errors
    /// Same as [`JournalReader::local_segment_bytes`]. Also returns [`StoreError::Corrupt`].
    pub fn segment_files(&self, number: u64) -> Result<(File, Vec<u8>), StoreError> {
        self.with_full_segment(number, || {
            let file = self.open_segment(number)?;
            let index = contents::encode(&file, number, self.blocks_of(number)?.to_vec())?;
            Ok((file, index))
        })
    }

    /// Returns the end of a full local segment, as the base that the journal would have if it were pruned up to there.
    pub(super) fn end_of_segment(&self, number: u64) -> Result<JournalBase, StoreError> {
        self.with_full_segment(number, || {
            let location = self.blocks_of(number)?.last().copied().unwrap_or_default();
            let last_block = (number + 1) * self.shared.disk.segment_blocks - 1;
            let header = WrittenBlock { file: self.segment(number)?, number: last_block, location }.header()?;
            Ok(JournalBase { segments: number + 1, last: header.last, digest: header.digest })
        })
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
        let in_memory = in_memory.chain(open).take_while(|(first_time, _)| *first_time <= time).last();
        let base = inner.locations.base().last;
        drop(inner);
        let first = match in_memory {
            Some((_, first)) => Some(first),
            None => self.with_last_matching(base, |_, first| first <= time, |block| Ok(block.location.first))?,
        };
        let Some(first) = first else { return Ok(None) };
        let Some(block) = self.block_of(first, usize::MAX)? else { return Ok(None) };
        block.last_at(time).map_err(|error| self.undecodable(&block, 0, error))
    }

    /// Finds the last written block that ends at or before `end`. Returns its last event and the hash chain's digest
    /// there.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn chain_before(&self, end: Sequence) -> Result<Option<(Sequence, BlockDigest)>, StoreError> {
        let end = end.min(self.shared.lock().written);
        if let Some(digest) = self.digest_in_memory(end) {
            return Ok(Some((end, digest)));
        }
        // The wanted block is the one that contains `end`, or else the one before it.
        Ok(self.with_event(end, WrittenBlock::header)?.and_then(|header| match header.last == end {
            true => Some((end, header.digest)),
            false => (header.first.0 > 1).then(|| (Sequence(header.first.0 - 1), header.previous)),
        }))
    }

    /// Returns the hash chain's digest at the written block that ends with this event, or `None` if there is no such
    /// block. If the event is the last one of a volume, the digest is known without a request to the archive.
    ///
    /// # Errors
    /// Same as [`JournalReader::record_at`].
    pub fn digest_at(&self, sequence: Sequence) -> Result<Option<BlockDigest>, StoreError> {
        Ok(self.chain_before(sequence)?.filter(|(last, _)| *last == sequence).map(|(_, digest)| digest))
    }

    /// Returns the hash chain's digest if the event is the last written one, the base, or the end of a pruned volume.
    fn digest_in_memory(&self, event: Sequence) -> Option<BlockDigest> {
        let inner = self.shared.lock();
        let (head, base) = (inner.head(), inner.locations.base());
        drop(inner);
        if event < base.last {
            return self.volumes().iter().find(|volume| volume.last == event).map(|volume| volume.chain);
        }
        let found = [head, (base.last, base.digest)].into_iter().find(|(last, _)| *last == event);
        found.filter(|_| event > Sequence(0)).map(|(_, digest)| digest)
    }
}
