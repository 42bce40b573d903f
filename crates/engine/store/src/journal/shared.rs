//! State shared by the journal's writer, flusher and readers: block locations, unwritten blocks, and read caches.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::BlockDigest;
use super::block::Block;
use super::locations::{BlockLocation, BlockLocations};
use super::packed::SECTIONS_MAX;
use crate::StoreError;
use crate::file::{DirLock, Disk, File};
use counterfoil_core::event::RecordView;
use counterfoil_core::types::Sequence;

/// The state protected by the lock.
#[derive(Debug)]
pub(super) struct JournalState {
    /// The locations of the written blocks.
    pub locations: BlockLocations,
    /// The last event of the last written block.
    pub written: Sequence,
    /// The hash chain's digest at the last written block.
    pub digest: BlockDigest,
    /// Full blocks that are not written yet.
    pub pending: VecDeque<Arc<Block>>,
    pub pending_bytes: usize,
    /// The open block, which is still being filled.
    pub open: Block,
    /// The error that stopped the journal.
    pub ended: Option<StoreError>,
}

impl JournalState {
    pub(super) fn last(&self) -> Sequence {
        if !self.open.is_empty() {
            return self.open.last();
        }
        self.pending.back().map_or(self.written, |block| block.last())
    }

    pub(super) fn first(&self) -> Option<Sequence> {
        (self.last() > Sequence(0)).then_some(Sequence(1))
    }

    pub(super) fn head(&self) -> (Sequence, BlockDigest) {
        (self.written, self.digest)
    }

    pub(super) fn backlog_bytes(&self) -> usize {
        self.pending_bytes
    }

    /// Appends a record, and closes the open block if it becomes full.
    pub(super) fn push(&mut self, record: RecordView<'_>) {
        let expected = self.last().plus(1);
        assert_eq!(record.sequence, expected, "journal records must be contiguous");
        self.open.push(record);
        if self.open.is_full() {
            let full = std::mem::replace(&mut self.open, Block::preallocated());
            self.pending_bytes += full.raw().len();
            self.pending.push_back(Arc::new(full));
        }
    }

    /// Returns the unwritten block that contains an event, if any. For the open block, returns a copy of about
    /// `bytes_max` bytes starting at the event's record.
    pub(super) fn in_memory(&self, event: Sequence, bytes_max: usize) -> Option<Arc<Block>> {
        if event <= self.written || event > self.last() {
            return None;
        }
        match self.pending.iter().find(|block| event <= block.last()) {
            Some(block) => Some(Arc::clone(block)),
            None => self.open.part(event, bytes_max).map(Arc::new),
        }
    }
}

#[derive(Debug)]
pub(super) struct JournalInner {
    inner: Mutex<JournalState>,
    pub dir: PathBuf,
    pub disk: Disk,
    cache: Mutex<BlockCache>,
    files: Mutex<Recent<File>>,
    contents: Mutex<Recent<Vec<BlockLocation>>>,
    _lock: Option<DirLock>,
}

impl JournalInner {
    pub(super) fn new(dir: &Path, disk: &Disk, cache_bytes: usize, inner: JournalState, lock: Option<DirLock>) -> Self {
        Self {
            inner: Mutex::new(inner),
            dir: dir.to_owned(),
            disk: disk.clone(),
            cache: Mutex::new(BlockCache::new(cache_bytes)),
            files: Mutex::new(Recent::new(OPEN_FILES_MAX)),
            contents: Mutex::new(Recent::new(CONTENTS_MAX)),
            _lock: lock,
        }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, JournalState> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn lock_cache(&self) -> MutexGuard<'_, BlockCache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn lock_files(&self) -> MutexGuard<'_, Recent<File>> {
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn lock_contents(&self) -> MutexGuard<'_, Recent<Vec<BlockLocation>>> {
        self.contents.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Closes and removes the segments before the base. They must be closed, because a removed file occupies disk space
    /// as long as it is open.
    pub(super) fn release_pruned(&self) -> Result<(), StoreError> {
        let base = self.lock().locations.base();
        self.lock_files().forget_before(base.segments);
        self.lock_contents().forget_before(base.segments);
        base.remove_earlier(&self.disk, &self.dir)
    }
}

/// The number of segment files kept open for readers.
const OPEN_FILES_MAX: usize = 32;

/// The number of segments whose block locations are cached (8 MiB in total).
pub(super) const CONTENTS_MAX: usize = 256;

/// An LRU cache keyed by segment number, least recently used first.
#[derive(Debug)]
pub(super) struct Recent<T> {
    kept: VecDeque<(u64, Arc<T>)>,
    max: usize,
    /// The first segment that may be cached.
    first: u64,
}

impl<T> Recent<T> {
    pub(super) const fn new(max: usize) -> Self {
        Self { kept: VecDeque::new(), max, first: 0 }
    }

    /// Evicts the segments before `first`, and refuses to cache them from now on. A reader that has just opened such a
    /// segment could otherwise add it again.
    fn forget_before(&mut self, first: u64) {
        self.first = first;
        self.kept.retain(|(kept, _)| *kept >= first);
    }

    /// Returns the cached value for this segment.
    pub(super) fn get(&mut self, number: u64) -> Option<Arc<T>> {
        let at = self.kept.iter().rposition(|(kept, _)| *kept == number)?;
        let hit = self.kept.remove(at)?;
        let found = Arc::clone(&hit.1);
        self.kept.push_back(hit);
        Some(found)
    }

    pub(super) fn put(&mut self, number: u64, read: Arc<T>) {
        if number < self.first {
            return;
        }
        self.kept.retain(|(kept, _)| *kept != number);
        self.kept.push_back((number, read));
        if self.kept.len() > self.max {
            self.kept.pop_front();
        }
    }
}

/// An LRU cache of recently read or written blocks, whole or partial.
#[derive(Debug)]
pub(super) struct BlockCache {
    blocks: BTreeMap<CacheKey, Cached>,
    /// The keys, ordered by time of last use.
    used: BTreeMap<u64, CacheKey>,
    clock: u64,
    bytes: usize,
    bytes_max: usize,
}

/// The block's first event, and whether the cached block is partial.
type CacheKey = (Sequence, bool);

#[derive(Debug)]
struct Cached {
    block: Arc<Block>,
    used: u64,
}

impl BlockCache {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { blocks: BTreeMap::new(), used: BTreeMap::new(), clock: 0, bytes: 0, bytes_max }
    }

    /// Returns the cached block that contains this event. Returns a partial block only if `accept_partial` is set.
    pub(super) fn get(&mut self, event: Sequence, accept_partial: bool) -> Option<Arc<Block>> {
        // Search backwards from the event. Between the start of the event's block and the event, the cache can hold
        // only sections of that same block, so the number of keys to visit is bounded.
        let near = self.blocks.range_mut(..=(event, true)).rev().take(SECTIONS_MAX + 1);
        let mut fitting =
            near.filter(|((_, is_part), cached)| event <= cached.block.last() && (accept_partial || !is_part));
        let (key, cached) = fitting.next()?;
        if cached.used != self.clock {
            self.clock += 1;
            self.used.remove(&cached.used);
            self.used.insert(self.clock, *key);
            cached.used = self.clock;
        }
        Some(Arc::clone(&cached.block))
    }

    pub(super) fn put(&mut self, block: Arc<Block>, is_part: bool) {
        // Do not cache a block larger than the cache: it would evict all other blocks and then be evicted itself.
        if block.raw().len() > self.bytes_max {
            return;
        }
        self.clock += 1;
        let (key, used) = ((block.first(), is_part), self.clock);
        self.bytes += block.raw().len();
        self.used.insert(used, key);
        let replaced = self.blocks.insert(key, Cached { block, used });
        self.forget(replaced);
        while self.bytes > self.bytes_max
            && let Some((_, oldest)) = self.used.first_key_value()
        {
            let oldest = self.blocks.remove(oldest);
            self.forget(oldest);
        }
    }

    fn forget(&mut self, gone: Option<Cached>) {
        if let Some(Cached { block, used }) = gone {
            self.bytes -= block.raw().len();
            self.used.remove(&used);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::record;
    use super::*;

    fn block(first: u64, last: u64) -> Arc<Block> {
        let mut block = Block::default();
        let mut next = first;
        while next <= last {
            let record = record(next);
            next = record.view().last_sequence().0 + 1;
            block.push(record.view());
        }
        Arc::new(block)
    }

    #[test]
    fn the_cache_finds_blocks_and_evicts_the_least_recently_used() {
        let whole = block(1, 400);
        let following = whole.last().0 + 1;
        let (early, late) = (block(1, 40), block(following, following + 40));
        let mut cache = BlockCache::new(whole.raw().len() + early.raw().len() + late.raw().len());
        cache.put(Arc::clone(&early), true);
        assert!(cache.get(early.last(), true).is_some());
        assert!(cache.get(early.last(), false).is_none(), "a partial block must not be returned as a whole one");
        assert!(cache.get(early.last().plus(1), true).is_none());
        cache.put(Arc::clone(&whole), false);
        for event in [Sequence(1), early.last().plus(1), whole.last()] {
            let found = cache.get(event, false).expect("cached");
            assert!(Arc::ptr_eq(&found, &whole));
            assert!(cache.get(event, true).is_some());
        }
        cache.put(Arc::clone(&late), true);
        assert!(Arc::ptr_eq(&cache.get(late.last(), true).expect("the newest"), &late));
        assert!(cache.get(Sequence(1), true).is_some(), "there is room for all three");

        let used_least = cache.used.values().next().copied().expect("three blocks");
        cache.put(block(late.last().0 + 1, late.last().0 + 9), true);
        assert!(!cache.blocks.contains_key(&used_least));
        cache.put(Arc::clone(&late), true);
        let held: usize = cache.blocks.values().map(|cached| cached.block.raw().len()).sum();
        assert_eq!((cache.bytes, cache.used.len()), (held, cache.blocks.len()), "a block put twice counts once");
    }
}
