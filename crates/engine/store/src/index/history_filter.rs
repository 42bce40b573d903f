//! A Bloom filter over all history keys of an unmerged run, so that a query about a quiet account or lot skips the run.
//!
//! Most runs are unmerged. The filter exists only in memory, because the run format is fixed. The runs that a node finds at
//! its start are therefore read until their next merge.

use super::bloom::{self, Block, KEYS_PER_BLOCK};
use super::key::HistoryWords;

#[derive(Debug)]
pub struct HistoryFilter(Vec<Block>);

impl HistoryFilter {
    pub fn of(keys: impl ExactSizeIterator<Item = HistoryWords>) -> Self {
        let mut blocks = vec![Block::default(); keys.len() / KEYS_PER_BLOCK + 1];
        keys.for_each(|key| bloom::insert(&mut blocks, key.filter_hash()));
        Self(blocks)
    }

    /// There are no false negatives.
    pub fn may_contain(&self, key: HistoryWords) -> bool {
        bloom::may_contain(&self.0, key.filter_hash())
    }
}
