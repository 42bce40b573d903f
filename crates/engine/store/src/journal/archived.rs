//! Locates the blocks before the journal's base in the archive.
//!
//! These blocks have their own caches, so a scan of old history does not evict the recent blocks that commands read.

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::locations::{self, BlockLocation};
use super::shared::{BlockCache, CONTENTS_MAX, Recent};
use super::written::WrittenBlock;
use super::{contents, files};
use crate::StoreError;
use crate::archive::{Archive, DIRECTORY};
use crate::file::Access;
use counterfoil_core::types::{Sequence, Timestamp};

/// The archived part of the journal.
#[derive(Debug)]
pub(super) struct ArchivedJournal {
    pub archive: Archive,
    cache: Mutex<BlockCache>,
    contents: Mutex<Recent<Vec<BlockLocation>>>,
}

impl ArchivedJournal {
    pub(super) fn new(archive: Archive, cache_bytes: usize) -> Self {
        Self {
            archive,
            cache: Mutex::new(BlockCache::new(cache_bytes)),
            contents: Mutex::new(Recent::new(CONTENTS_MAX)),
        }
    }

    pub(super) fn lock_cache(&self) -> MutexGuard<'_, BlockCache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock_contents(&self) -> MutexGuard<'_, Recent<Vec<BlockLocation>>> {
        self.contents.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Finds the last block for which `is_at_or_before` returns true, given the sequence and the time of the block's
    /// first event. The predicate must be true for all blocks up to some point, and false for all later ones.
    pub(super) fn last_matching(
        &self,
        is_at_or_before: impl Fn(Sequence, Timestamp) -> bool,
    ) -> Result<Option<WrittenBlock>, StoreError> {
        let Some(segment) = self.archive.last_segment_matching(&is_at_or_before)? else { return Ok(None) };
        let path = files::segment_path(Path::new(DIRECTORY), segment);
        let blocks = self.blocks_of(segment, &contents::path(&path))?;
        let nth = locations::last_matching(&blocks, |block| is_at_or_before(block.first, block.first_time));
        let Some(nth) = nth else { return Ok(None) };
        let file = Arc::new(self.archive.disk().open(&path, Access::Read)?);
        Ok(Some(WrittenBlock { file, number: segment * blocks.len() as u64 + nth as u64, location: blocks[nth] }))
    }

    fn blocks_of(&self, segment: u64, path: &Path) -> Result<Arc<Vec<BlockLocation>>, StoreError> {
        if let Some(blocks) = self.lock_contents().get(segment) {
            return Ok(blocks);
        }
        let bytes = self.archive.disk().open(path, Access::Read)?.read_all()?;
        let blocks = contents::decode(&bytes).ok_or_else(|| StoreError::corrupt(path, 0, "invalid block index"))?;
        let blocks = Arc::new(blocks);
        self.lock_contents().put(segment, Arc::clone(&blocks));
        Ok(blocks)
    }
}

/// Converts any failure of a read from the archive into [`StoreError::Archive`], which does not stop the node.
pub(super) fn archive_error(error: StoreError) -> StoreError {
    if error.is_archive() { error } else { StoreError::Archive { reason: error.to_string() } }
}
