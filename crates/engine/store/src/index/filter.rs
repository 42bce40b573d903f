//! A run's Bloom filter, partitioned into pages. Each page covers a fixed number of keys, in key order: the used
//! commands (commands whose ids are taken), and then some kinds of [history](super::key::filtered_history_of).
//!
//! A lookup probes only the page that covers its key. If a client's ids increase over time, its new ids all probe the
//! page at the end of that client's id range, whatever ids other clients use. Only one or two pages of each old filter
//! then stay in memory, however long the history is. Random ids eventually probe every page. A page is read when a
//! probe misses the [cache](super::filter_cache), so the apply thread waits for at most one disk read per probe. Each
//! page is written as soon as it is full.

use std::sync::{Arc, OnceLock};

use super::bloom::{self, BLOCK_BYTES, Block, KEYS_PER_BLOCK};
use super::filter_cache::{CachedPages, FilterCache};
use super::footer::{Fence, Fences};
use super::piece::{self, CHECKSUM_BYTES, RunMark};
use super::run_file::RunFile;
use crate::StoreError;

/// The number of blocks in a full page.
pub const PAGE_BLOCKS: usize = 128;

/// The number of keys in a full page. The last page holds the remainder.
pub const PAGE_KEYS: usize = PAGE_BLOCKS * KEYS_PER_BLOCK;

/// The on-disk size of a full page in bytes.
const PAGE_BYTES: usize = CHECKSUM_BYTES + PAGE_BLOCKS * BLOCK_BYTES;

/// A decoded page.
#[derive(Debug)]
pub struct Page([Block; PAGE_BLOCKS]);

impl Page {
    const EMPTY: Self = Self([[0; BLOCK_BYTES / size_of::<u32>()]; PAGE_BLOCKS]);

    /// Returns whether the page, which has `blocks` blocks, may contain the key with this hash.
    fn may_contain(&self, blocks: usize, hash: u64) -> bool {
        bloom::may_contain(&self.0[..blocks], hash)
    }
}

/// An on-disk filter whose pages are loaded on demand.
#[derive(Debug)]
pub struct Filter {
    run: RunMark,
    /// The location and first key of each page.
    pages: Fences,
    cached: OnceLock<CachedPages>,
}

/// Returns the number of blocks in the page, or `None` if its length is invalid.
fn blocks_of(page: Fence) -> Option<usize> {
    let bytes = (page.len as usize).checked_sub(CHECKSUM_BYTES)?;
    let blocks = bytes / BLOCK_BYTES;
    (bytes.is_multiple_of(BLOCK_BYTES) && (1..=PAGE_BLOCKS).contains(&blocks)).then_some(blocks)
}

impl Filter {
    /// Creates a run's filter without reading it. Returns `None` if a page has an invalid length or extends past `end`.
    #[must_use]
    pub fn at(run: RunMark, pages: Fences, end: u64) -> Option<Self> {
        let mut page_fences = (0..pages.len()).map(|number| pages.get(number));
        let is_in_bounds =
            |page: Fence| page.offset.checked_add(page.len.into()).is_some_and(|following| following <= end);
        let is_valid = page_fences.all(|page| blocks_of(page).is_some() && is_in_bounds(page));
        is_valid.then(|| Self { run, pages, cached: OnceLock::new() })
    }

    /// Lets the filter keep pages in `cache`. Later calls have no effect.
    pub fn use_cache(&self, cache: &Arc<FilterCache>) -> &CachedPages {
        self.cached.get_or_init(|| CachedPages::new(cache, self.pages.len()))
    }

    /// Offers all of the filter's pages to `cache`.
    pub fn preload(&self, cache: &Arc<FilterCache>, pages: &[Page]) {
        assert_eq!(pages.len(), self.pages.len(), "the pages must be those of this filter");
        let cached = self.use_cache(cache);
        pages.iter().enumerate().for_each(|(number, page)| cached.offer(number, &page.0));
    }

    /// Returns the number and block count of the page that covers the key.
    fn page_for(&self, key: &[u8]) -> Option<(usize, usize)> {
        let number = self.pages.count_upto(key).checked_sub(1)?;
        Some((number, blocks_of(self.pages.get(number))?))
    }

    /// Returns whether the filter may contain `key`, whose hash is `hash`. Reads the page unless it is cached.
    ///
    /// # Errors
    /// Returns an error if the page is unreadable or corrupt.
    pub fn may_contain(&self, file: &RunFile, key: &[u8], hash: u64) -> Result<bool, StoreError> {
        let Some((number, blocks)) = self.page_for(key) else { return Ok(false) };
        let block = bloom::block_of(hash, blocks);
        let block = match self.cached.get().and_then(|cached| cached.block(number, block)) {
            Some(block) => block,
            None => self.load_block(file, number, block)?,
        };
        Ok(bloom::block_may_contain(&block, hash))
    }

    /// Reads one block. The whole page is read, because the checksum covers the page.
    #[cold]
    fn load_block(&self, file: &RunFile, number: usize, block: usize) -> Result<Block, StoreError> {
        let mut page = Page::EMPTY;
        self.read_page(file, number, &mut page)?;
        if let Some(cached) = self.cached.get() {
            cached.offer(number, &page.0);
        }
        Ok(page.0[block])
    }

    fn read_page(&self, file: &RunFile, number: usize, page: &mut Page) -> Result<(), StoreError> {
        let Fence { offset, len, .. } = self.pages.get(number);
        let mut bytes = [0; PAGE_BYTES];
        let bytes = &mut bytes[..(len as usize).min(PAGE_BYTES)];
        file.read_exact_at(bytes, offset)?;
        let Some(body) = piece::open(bytes, self.run, offset) else {
            let reason = format!("filter page {number}: checksum mismatch");
            return Err(StoreError::corrupt(file.path(), offset, reason));
        };
        let (words, _) = body.as_chunks();
        for (word, bytes) in page.0.as_flattened_mut().iter_mut().zip(words) {
            *word = u32::from_le_bytes(*bytes);
        }
        Ok(())
    }

    /// Returns a prober for checking all of the run's keys in order. It does not cache pages.
    #[must_use]
    pub fn walk<'a>(&'a self, file: &'a RunFile) -> Walk<'a> {
        Walk { filter: self, file, page: Box::new(Page::EMPTY), next: 0 }
    }

    /// Returns the numbers of the pages in memory.
    #[cfg(test)]
    pub fn resident(&self) -> Vec<usize> {
        let is_cached = |number: &usize| self.cached.get().is_some_and(|cached| cached.block(*number, 0).is_some());
        (0..self.pages.len()).filter(is_cached).collect()
    }
}

/// Probes a filter sequentially, one page at a time.
#[derive(Debug)]
pub struct Walk<'a> {
    filter: &'a Filter,
    file: &'a RunFile,
    page: Box<Page>,
    /// The number of the next page to read.
    next: usize,
}

impl Walk<'_> {
    /// Probes the next key, whose hash is `hash`. Returns whether the filter page that a lookup would use contains the
    /// key.
    ///
    /// # Errors
    /// Returns an error if the page is unreadable or corrupt.
    pub fn has(&mut self, key: &[u8], hash: u64) -> Result<bool, StoreError> {
        let Some((number, blocks)) = self.filter.page_for(key) else { return Ok(false) };
        if number == self.next {
            self.filter.read_page(self.file, number, &mut self.page)?;
            self.next += 1;
        }
        Ok(number + 1 == self.next && self.page.may_contain(blocks, hash))
    }

    /// Returns whether every page has been probed.
    #[must_use]
    pub fn is_exhausted(&self) -> bool {
        self.next == self.filter.pages.len()
    }
}

/// Appends a page of 1 to [`PAGE_KEYS`] hashes to `out`, to be written at `offset` in the run's file. Returns the
/// page and its length.
pub fn encode_page(hashes: &[u64], run: RunMark, offset: u64, out: &mut Vec<u8>) -> (Page, u32) {
    let mut page = Page::EMPTY;
    let blocks = &mut page.0[..hashes.len().div_ceil(KEYS_PER_BLOCK)];
    hashes.iter().for_each(|hash| bloom::insert(blocks, *hash));
    let len = piece::append(out, run, offset, |out| {
        blocks.as_flattened().iter().for_each(|word| out.extend_from_slice(&word.to_le_bytes()));
    });
    (page, len)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use proptest::prelude::*;

    use super::*;
    use crate::Disk;
    use counterfoil_core::digest::hash64;

    const OFFSET: u64 = 77;
    const RUN: RunMark = 5;

    fn hash(key: u64) -> u64 {
        hash64(&key.to_be_bytes())
    }

    /// Writes a filter of the ascending `keys` to a file, after some unrelated bytes.
    fn written(directory: &Path, keys: &[u64]) -> (Filter, RunFile) {
        let (mut bytes, mut pages) = (vec![0xab; OFFSET as usize], Fences::default());
        for keys in keys.chunks(PAGE_KEYS) {
            let (offset, hashes) = (bytes.len() as u64, keys.iter().copied().map(hash).collect::<Vec<_>>());
            let (_, len) = encode_page(&hashes, RUN, offset, &mut bytes);
            pages.push(offset, len, &keys[0].to_be_bytes());
        }
        let path = directory.join("filter");
        std::fs::write(&path, &bytes).expect("written");
        let filter = Filter::at(RUN, pages, bytes.len() as u64).expect("valid pages");
        filter.use_cache(&Arc::new(FilterCache::new(1 << 20)));
        (filter, RunFile::open(&Disk::real(), &path).expect("opened").0)
    }

    fn probe(filter: &Filter, file: &RunFile, key: u64) -> Result<bool, StoreError> {
        filter.may_contain(file, &key.to_be_bytes(), hash(key))
    }

    #[test]
    fn a_page_is_loaded_on_its_first_probe() {
        let dir = tempfile::tempdir().expect("temp dir");
        let keys: Vec<u64> = (1..=10_000).map(|key| key * 10).collect();
        let (filter, file) = written(dir.path(), &keys);
        assert_eq!((filter.pages.len(), PAGE_KEYS), (5, 2_048));
        assert!(!probe(&filter, &file, 9).expect("no page covers the key"));
        let begin = |page: usize| keys[page * PAGE_KEYS];
        for (key, pages) in [
            (begin(1), &[1][..]),
            (begin(2) - 10, &[1]),
            (begin(2) - 1, &[1]),
            (begin(2), &[1, 2]),
            (begin(1) - 10, &[0, 1, 2]),
            (u64::MAX, &[0, 1, 2, 4]),
        ] {
            let found = probe(&filter, &file, key).expect("readable");
            assert!(found || !keys.contains(&key), "key {key}");
            assert_eq!(filter.resident(), pages, "after key {key}");
        }
        std::fs::write(file.path(), []).expect("truncated");
        assert!(probe(&filter, &file, 10).expect("the page is cached"));
        assert!(probe(&filter, &file, begin(3)).is_err());
    }

    #[test]
    fn increasing_ids_probe_one_page() {
        let dir = tempfile::tempdir().expect("temp dir");
        let keys: Vec<u64> = (1..=9_000).chain((1..=4_000).map(|key| key << 32)).collect();
        let (filter, file) = written(dir.path(), &keys);
        let wrong = (9_001..20_000).filter(|key| probe(&filter, &file, *key).expect("readable")).count();
        assert!(wrong < 100, "{wrong} false positives for 11,000 new keys");
        assert_eq!(filter.resident(), [9_000 / PAGE_KEYS]);
    }

    #[test]
    fn a_misplaced_page_is_always_an_error() {
        let dir = tempfile::tempdir().expect("temp dir");
        let keys: Vec<u64> = (0..5_000).collect();
        let (filter, file) = written(dir.path(), &keys);
        let mut bytes = std::fs::read(file.path()).expect("readable");
        bytes[OFFSET as usize..][..2 * PAGE_BYTES].rotate_left(PAGE_BYTES);
        std::fs::write(file.path(), bytes).expect("swap the first two pages");
        for _ in 0..2 {
            for (key, offset) in [(1, OFFSET), (PAGE_KEYS as u64, OFFSET + PAGE_BYTES as u64)] {
                let error = probe(&filter, &file, key).expect_err("misplaced page");
                assert!(matches!(error, StoreError::Corrupt { .. }), "{error}");
                assert!(error.to_string().contains(&format!("at byte {offset}")), "{error}");
            }
        }
        assert!(filter.walk(&file).has(&keys[0].to_be_bytes(), hash(0)).is_err());
        assert!(probe(&filter, &file, 4_999).expect("the third page is intact"));
        assert_eq!(filter.resident(), [2]);
    }

    #[test]
    fn invalid_page_locations_are_rejected() {
        let at = |offset, len| {
            let mut pages = Fences::default();
            pages.push(offset, len, &[1]);
            Filter::at(RUN, pages, 10_000).is_some()
        };
        assert!(at(100, 4 + 32) && at(10_000 - PAGE_BYTES as u64, PAGE_BYTES as u32));
        assert!(!at(10_000 - PAGE_BYTES as u64 + 1, PAGE_BYTES as u32), "the page extends past the end");
        assert!(!at(100, 4) && !at(100, 0) && !at(100, 4 + 31) && !at(100, PAGE_BYTES as u32 + 32));
        assert!(!at(u64::MAX, 4 + 32));
        assert!(Filter::at(RUN, Fences::default(), 8).is_some(), "a run may have no command");
    }

    #[test]
    fn a_walk_requires_every_key_and_page_in_order() {
        let dir = tempfile::tempdir().expect("temp dir");
        let keys: Vec<u64> = (1..=5_000).collect();
        let (filter, file) = written(dir.path(), &keys);
        let mut walk = filter.walk(&file);
        for key in &keys {
            assert!(!walk.is_exhausted() || *key as usize > 2 * PAGE_KEYS);
            assert!(walk.has(&key.to_be_bytes(), hash(*key)).expect("readable"), "key {key}");
        }
        assert!(walk.is_exhausted());
        assert!(!walk.has(&1_u64.to_be_bytes(), hash(1)).expect("readable"), "the walk is past that page");
        let mut walk = filter.walk(&file);
        let last = walk.has(&5_000_u64.to_be_bytes(), hash(5_000));
        assert!(!last.expect("readable") && !walk.is_exhausted(), "pages were skipped");
        assert!(filter.resident().is_empty());
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn the_filter_has_every_key_and_few_false_positives(
            count in prop_oneof![0..600_u64, 2_000..9_000_u64],
            step in 1..u64::MAX / 20_000,
            probed in prop::collection::vec(any::<u64>(), 500),
        ) {
            let dir = tempfile::tempdir().expect("temp dir");
            let keys: Vec<u64> = (1..=count).map(|key| key * step).collect();
            let (filter, file) = written(dir.path(), &keys);
            for key in &keys {
                prop_assert!(probe(&filter, &file, *key).expect("readable"));
            }
            let wrong = probed.iter().filter(|key| keys.binary_search(key).is_err());
            let wrong = wrong.filter(|key| probe(&filter, &file, **key).expect("readable")).count();
            prop_assert!(wrong < 25, "{} false positives for 500 absent keys", wrong);
        }
    }
}
