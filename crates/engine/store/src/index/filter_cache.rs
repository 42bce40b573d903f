//! The cache of [filter](super::filter) pages, which all runs of an index share.
//!
//! **A hit takes no lock.** A page is stored in a *frame*. The frame gets a new *ticket* whenever its page is replaced,
//! and the run keeps a copy of the ticket. A probe reads its block and then compares the two tickets, as the reader of
//! a seqlock does (Boehm, "Can seqlocks get along with programming language memory models?", 2012). A probe that races
//! with an eviction therefore misses, and never uses the bits of another page.
//!
//! **A full cache admits a page only on its second miss within a short time**, as 2Q does (Johnson and Shasha, 1994),
//! and evicts by CLOCK. Random ids probe all pages of a large run equally often, so replacing one such page with another
//! would gain nothing. The pages of small runs, and those that increasing ids probe, miss again soon and are admitted.
//!
//! Frames are allocated when first needed and then reused. The cache uses neither time nor randomness.

use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, fence};
use std::sync::{Arc, Mutex, OnceLock};

use super::bloom::{Block, WORDS};
use super::filter::PAGE_BLOCKS;
use super::lock;

/// The number of frames in one allocation.
const CHUNK_FRAMES: usize = 64;

/// The number of low bits of a ticket that hold the frame's number. This limits the cache to 64 GiB. The bits above
/// them are a version number, which increases whenever the frame's page is replaced.
const FRAME_BITS: u32 = 24;

/// The bit that is set in every ticket.
const TICKET: u64 = 1 << 63;

/// A full cache admits a page only if the page also missed recently: within the last `capacity / ADMISSION_DIVISOR +
/// ADMISSION_DIVISOR` misses of the whole cache.
const ADMISSION_DIVISOR: u64 = 8;

/// The maximum number of recently used frames that one eviction skips.
const EVICTION_STEPS_MAX: usize = 64;

/// The memory of one page, aligned so that no block crosses a cache line.
#[derive(Debug)]
#[repr(C, align(32))]
struct Frame {
    blocks: [[AtomicU32; WORDS]; PAGE_BLOCKS],
    ticket: AtomicU64,
    /// Whether a probe used the page since the clock hand last passed.
    is_referenced: AtomicBool,
}

impl Frame {
    fn new() -> Self {
        Self {
            blocks: [const { [const { AtomicU32::new(0) }; WORDS] }; PAGE_BLOCKS],
            ticket: AtomicU64::new(0),
            is_referenced: AtomicBool::new(false),
        }
    }

    /// Invalidates the ticket of the frame with this number, and returns the new ticket.
    fn renew_ticket(&self, number: usize) -> u64 {
        let ticket = self.ticket.load(Relaxed).wrapping_add(1 << FRAME_BITS) | TICKET | number as u64;
        self.ticket.store(ticket, Relaxed);
        // A probe that sees any later write to the blocks also sees the new ticket.
        fence(Release);
        ticket
    }
}

fn frame_number(ticket: u64) -> usize {
    (ticket % (1 << FRAME_BITS)) as usize
}

/// A bounded pool of frames.
#[derive(Debug)]
pub struct FilterCache {
    /// The maximum number of frames.
    capacity: usize,
    chunks: Box<[OnceLock<Box<[Frame]>>]>,
    /// Held by every thread that writes a frame's page or ticket.
    allocator: Mutex<Allocator>,
}

#[derive(Debug, Default)]
struct Allocator {
    /// The number of frames that have ever been used.
    allocated: usize,
    /// The frames of runs that no longer exist.
    free: Vec<usize>,
    /// The next frame to consider for eviction.
    hand: usize,
    misses: u64,
}

impl FilterCache {
    /// Creates a cache that uses at most `bytes` for pages.
    pub fn new(bytes: usize) -> Self {
        let capacity = (bytes / size_of::<Frame>()).min(1 << FRAME_BITS);
        let chunks = (0..capacity.div_ceil(CHUNK_FRAMES)).map(|_| OnceLock::new()).collect();
        Self { capacity, chunks, allocator: Mutex::default() }
    }

    /// Returns the size of the cached pages in bytes.
    pub fn bytes(&self) -> usize {
        let allocator = lock(&self.allocator);
        (allocator.allocated - allocator.free.len()) * size_of::<Frame>()
    }

    #[inline]
    fn frame(&self, number: usize) -> &Frame {
        let chunk = number / CHUNK_FRAMES;
        let allocate = || (chunk * CHUNK_FRAMES..self.capacity).take(CHUNK_FRAMES).map(|_| Frame::new()).collect();
        &self.chunks[chunk].get_or_init(allocate)[number % CHUNK_FRAMES]
    }

    /// Returns whether `slot` is a ticket that is still valid.
    fn holds(&self, slot: u64) -> bool {
        slot & TICKET != 0 && self.frame(frame_number(slot)).ticket.load(Relaxed) == slot
    }

    /// Returns the frame for a page that missed, or `None` if the page is not admitted.
    fn admit(&self, allocator: &mut Allocator, slot: u64) -> Option<usize> {
        if let Some(number) = allocator.free.pop() {
            return Some(number);
        }
        if allocator.allocated < self.capacity {
            allocator.allocated += 1;
            return Some(allocator.allocated - 1);
        }
        let window = self.capacity as u64 / ADMISSION_DIVISOR + ADMISSION_DIVISOR;
        if self.capacity == 0 || !(1..TICKET).contains(&slot) || allocator.misses - slot > window {
            return None;
        }
        let mut victim = allocator.hand;
        for _ in 0..EVICTION_STEPS_MAX {
            if !self.frame(victim).is_referenced.swap(false, Relaxed) {
                break;
            }
            victim = (victim + 1) % self.capacity;
        }
        allocator.hand = (victim + 1) % self.capacity;
        Some(victim)
    }
}

/// One filter's share of the cache. Dropping it frees the filter's frames.
#[derive(Debug)]
pub struct CachedPages {
    cache: Arc<FilterCache>,
    pages: usize,
    /// For each page: a ticket, the cache's count of misses when the page last missed, or zero. Allocated on the first
    /// miss.
    slots: OnceLock<Box<[AtomicU64]>>,
}

impl CachedPages {
    /// Creates the share of a filter that has this many pages.
    pub fn new(cache: &Arc<FilterCache>, pages: usize) -> Self {
        Self { cache: Arc::clone(cache), pages, slots: OnceLock::new() }
    }

    /// Returns a block of a page, if the page is cached.
    #[inline]
    pub fn block(&self, page: usize, block: usize) -> Option<Block> {
        let ticket = self.slots.get()?[page].load(Acquire);
        if ticket & TICKET == 0 {
            return None;
        }
        let frame = self.cache.frame(frame_number(ticket));
        let block = frame.blocks[block].each_ref().map(|word| word.load(Relaxed));
        fence(Acquire);
        if frame.ticket.load(Relaxed) != ticket {
            return None;
        }
        if !frame.is_referenced.load(Relaxed) {
            frame.is_referenced.store(true, Relaxed);
        }
        Some(block)
    }

    /// Records a miss, and stores the page if the cache admits it.
    pub fn offer(&self, page: usize, blocks: &[Block; PAGE_BLOCKS]) {
        let slot = &self.slots.get_or_init(|| (0..self.pages).map(|_| AtomicU64::new(0)).collect())[page];
        let mut allocator = lock(&self.cache.allocator);
        // Threads do not wait for each other's I/O, so another thread may have stored the page.
        if self.cache.holds(slot.load(Relaxed)) {
            return;
        }
        allocator.misses += 1;
        let Some(number) = self.cache.admit(&mut allocator, slot.load(Relaxed)) else {
            return slot.store(allocator.misses, Relaxed);
        };
        let frame = self.cache.frame(number);
        let ticket = frame.renew_ticket(number);
        for (word, value) in frame.blocks.as_flattened().iter().zip(blocks.as_flattened()) {
            word.store(*value, Relaxed);
        }
        frame.is_referenced.store(true, Relaxed);
        slot.store(ticket, Release);
    }
}

impl Drop for CachedPages {
    fn drop(&mut self) {
        let Some(slots) = self.slots.get() else { return };
        let mut allocator = lock(&self.cache.allocator);
        let tickets = slots.iter().map(|slot| slot.load(Relaxed)).filter(|slot| self.cache.holds(*slot));
        // No other filter has these tickets, and a frame gets a new ticket when it is reused.
        allocator.free.extend(tickets.map(frame_number));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_rng::Rng;

    fn cache(frames: usize) -> Arc<FilterCache> {
        Arc::new(FilterCache::new(frames * size_of::<Frame>()))
    }

    /// Probes a page, every word of which is the page's number. Returns whether the probe was a hit.
    fn probe(pages: &CachedPages, page: usize) -> bool {
        let block = pages.block(page, page % PAGE_BLOCKS);
        match block {
            Some(block) => assert_eq!(block, [page as u32; WORDS]),
            None => pages.offer(page, &[[page as u32; WORDS]; PAGE_BLOCKS]),
        }
        block.is_some()
    }

    #[test]
    fn random_probes_rarely_replace_a_page_and_keep_the_pages_of_small_runs() {
        let (cache, mut random) = (cache(200), Rng::new(1));
        let (large, small) = (CachedPages::new(&cache, 2_000), CachedPages::new(&cache, 20));
        (0..200).for_each(|page| assert!(!probe(&large, page)));
        let (mut large_hits, mut small_hits) = (0, 0);
        for _ in 0..20_000 {
            large_hits += u32::from(probe(&large, random.below(2_000) as usize));
            small_hits += u32::from(probe(&small, random.below(20) as usize));
        }
        assert_eq!(cache.bytes(), 200 * size_of::<Frame>());
        // At best, 180 of the large run's 2,000 pages are cached.
        assert!(small_hits > 19_800 && large_hits > 1_600, "{small_hits} and {large_hits} hits");
        let stores = (0..200).map(|number| (cache.frame(number).ticket.load(Relaxed) & !TICKET) >> FRAME_BITS);
        let stores: u64 = stores.sum();
        assert!(stores < 1_000, "{stores} pages were stored");
    }

    #[test]
    fn a_full_cache_admits_the_page_that_increasing_ids_probe() {
        let pages = CachedPages::new(&cache(100), 1_000);
        (0..500).for_each(|page| assert!(!probe(&pages, page)));
        assert_eq!([999; 4].map(|page| probe(&pages, page)), [false, false, true, true]);
    }

    #[test]
    fn a_dropped_filter_frees_its_frames() {
        let cache = cache(10);
        let (old, new) = (CachedPages::new(&cache, 30), CachedPages::new(&cache, 10));
        (0..90).for_each(|nth| _ = probe(&old, nth / 3));
        drop(old);
        assert_eq!(cache.bytes(), 0);
        assert_eq!((0..20).filter(|nth| probe(&new, nth % 10)).count(), 10);
    }

    #[test]
    fn a_cache_without_frames_always_misses() {
        let pages = CachedPages::new(&cache(0), 1);
        assert!((0..5).all(|_| !probe(&pages, 0)));
    }

    #[test]
    fn a_probe_never_sees_another_page_during_evictions() {
        let pages = CachedPages::new(&cache(2), 6);
        std::thread::scope(|scope| {
            for seed in 0..3 {
                let (pages, mut random) = (&pages, Rng::new(seed));
                scope.spawn(move || (0..3_000).for_each(|_| _ = probe(pages, random.below(6) as usize)));
            }
        });
    }
}
