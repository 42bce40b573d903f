//! A Bloom filter over command keys, which recognizes most unused ids without a disk read.
//!
//! This is a split block Bloom filter: a key's eight bits are in one 32-byte block, one bit per word, so a probe
//! touches one cache line (Putze, Sanders and Singler, "Cache-, hash- and space-efficient Bloom filters", 2007; the
//! layout is Apache Parquet's).

/// Bits per key, for a false positive rate of about 0.1%. Each false positive costs a read.
const BITS_PER_KEY: usize = 16;

/// The number of words in a block.
pub const WORDS: usize = 8;

/// A filter block, which holds all the bits of a key.
pub type Block = [u32; WORDS];

/// The size of a block in bytes.
pub const BLOCK_BYTES: usize = size_of::<Block>();

/// The number of keys per block.
pub const KEYS_PER_BLOCK: usize = BLOCK_BYTES * 8 / BITS_PER_KEY;

/// Odd multipliers that derive one bit position per word from a single hash.
const SALTS: [u32; WORDS] =
    [0x47b6_137b, 0x4497_4d91, 0x8824_ad5b, 0xa2b7_289d, 0x7054_95c7, 0x2df1_424b, 0x9efc_4947, 0x5c6b_fb31];

fn mask(hash: u64) -> Block {
    SALTS.map(|salt| 1 << ((hash as u32).wrapping_mul(salt) >> 27))
}

/// Returns the index of the block that holds the bits of `hash`.
pub fn block_of(hash: u64, blocks: usize) -> usize {
    // The upper 32 bits select the block; the lower 32 select the bits within it.
    (((hash >> 32) * blocks as u64) >> 32) as usize
}

/// Adds a key's hash to the filter. `blocks` must not be empty.
pub fn insert(blocks: &mut [Block], hash: u64) {
    let position = block_of(hash, blocks.len());
    for (word, bit) in blocks[position].iter_mut().zip(mask(hash)) {
        *word |= bit;
    }
}

/// Returns whether the filter may contain the key with this hash. There are no false negatives.
#[must_use]
pub fn may_contain(blocks: &[Block], hash: u64) -> bool {
    block_may_contain(&blocks[block_of(hash, blocks.len())], hash)
}

/// Like [`may_contain`], for the block that [`block_of`] selects.
#[must_use]
pub fn block_may_contain(block: &Block, hash: u64) -> bool {
    block.iter().zip(mask(hash)).fold(0, |missing, (word, bit)| missing | (!word & bit)) == 0
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::digest::hash64;

    #[test]
    fn no_false_negatives_and_few_false_positives() {
        let hash = |key: u64| hash64(&key.to_be_bytes());
        let mut blocks = vec![Block::default(); 10_000 / KEYS_PER_BLOCK];
        (0..10_000).for_each(|key| insert(&mut blocks, hash(key)));
        assert!((0..10_000).all(|key| may_contain(&blocks, hash(key))));
        let wrong = (10_000..110_000).filter(|key| may_contain(&blocks, hash(*key))).count();
        assert!(wrong < 300, "{wrong} false positives for 100,000 absent keys");
    }
}
