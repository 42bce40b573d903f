//! The locations of written blocks: in memory for the newest segment, and in the [`contents`](super::contents) file for
//! each full segment.

use super::JournalBase;
use super::block::BlockHeader;
use counterfoil_core::codec::record;
use counterfoil_core::types::{Sequence, Timestamp};

record! {
    /// The location of a written block within its segment. The block number determines the segment.
    #[derive(Copy, Default)]
    pub(super) struct BlockLocation {
        pub first: Sequence,
        pub first_time: Timestamp,
        pub offset: u64,
        /// Length on disk, in bytes.
        pub len: u32,
    }
}

impl BlockLocation {
    /// Returns the location of the block whose header is at `offset`.
    pub(super) fn of(header: &BlockHeader, offset: u64) -> Self {
        Self { first: header.first, first_time: header.first_time, offset, len: header.disk_bytes() as u32 }
    }
}

/// The block locations held in memory.
#[derive(Debug)]
pub(super) struct BlockLocations {
    /// The number of blocks in a full segment.
    segment_blocks: u64,
    base: JournalBase,
    /// The first block of each full segment after the base.
    full: Vec<BlockLocation>,
    /// The blocks after the last full segment.
    rest: Vec<BlockLocation>,
}

/// The result of an in-memory block lookup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BlockLookup {
    /// The block's number and location.
    Block(u64, BlockLocation),
    /// The block is in the full segment with this number.
    Segment(u64),
}

impl BlockLocations {
    pub(super) fn new(segment_blocks: u64, base: JournalBase) -> Self {
        Self { segment_blocks, base, full: Vec::new(), rest: Vec::new() }
    }

    pub(super) fn base(&self) -> JournalBase {
        self.base
    }

    /// Returns the number of full segments, including those before the base.
    pub(super) fn full_segments(&self) -> u64 {
        self.base.segments + self.full.len() as u64
    }

    /// Forgets the segments before `base`, which must be the end of a full segment after the current base.
    pub(super) fn advance_base(&mut self, base: JournalBase) {
        self.full.drain(..(base.segments - self.base.segments) as usize);
        self.base = base;
    }

    /// Adds a full segment, given its first block.
    pub(super) fn push_segment(&mut self, first: BlockLocation) {
        self.full.push(first);
    }

    /// Adds the next block.
    pub(super) fn push(&mut self, block: BlockLocation) {
        self.rest.push(block);
        if self.rest.len() as u64 == self.segment_blocks {
            self.full.push(self.rest[0]);
            self.rest.clear();
        }
    }

    /// If the block `next` fills its segment, returns the locations of all blocks in that segment. The caller must
    /// write them to the block index before it [adds](Self::push) `next`; otherwise a reader would find no block index
    /// and scan the block headers.
    pub(super) fn filled_by(&self, next: BlockLocation) -> Option<Vec<BlockLocation>> {
        let fills = self.rest.len() as u64 + 1 == self.segment_blocks;
        fills.then(|| [&self.rest[..], &[next]].concat())
    }

    /// Finds the last block that satisfies `is_at_or_before`. The predicate must be true for all blocks up to some
    /// point, and false for all later ones.
    pub(super) fn last_matching(&self, is_at_or_before: impl Fn(&BlockLocation) -> bool) -> Option<BlockLookup> {
        if let Some(index) = last_matching(&self.rest, &is_at_or_before) {
            let number = self.full_segments() * self.segment_blocks + index as u64;
            return Some(BlockLookup::Block(number, self.rest[index]));
        }
        last_matching(&self.full, &is_at_or_before).map(|nth| BlockLookup::Segment(self.base.segments + nth as u64))
    }
}

/// Returns the index of the last block that satisfies `is_at_or_before`. The predicate must be true for all blocks up
/// to some point, and false for all later ones.
pub(super) fn last_matching(
    blocks: &[BlockLocation],
    is_at_or_before: impl Fn(&BlockLocation) -> bool,
) -> Option<usize> {
    blocks.partition_point(is_at_or_before).checked_sub(1)
}

#[cfg(test)]
mod tests {
    use super::super::BLOCKS_PER_SEGMENT;
    use super::*;

    #[test]
    fn a_block_is_located_in_memory_or_by_segment() {
        let mut locations = BlockLocations::new(BLOCKS_PER_SEGMENT, JournalBase::default());
        let block = |number: u64| BlockLocation {
            first: Sequence(number * 10 + 1),
            offset: number,
            ..BlockLocation::default()
        };
        for number in 0..2 * BLOCKS_PER_SEGMENT + 3 {
            let filled = locations.filled_by(block(number));
            assert_eq!(filled.is_some(), (number + 1).is_multiple_of(BLOCKS_PER_SEGMENT), "block {number}");
            if let Some(blocks) = filled {
                let first = number + 1 - BLOCKS_PER_SEGMENT;
                assert!(blocks == (first..=number).map(block).collect::<Vec<_>>(), "block {number}");
            }
            locations.push(block(number));
            for asked in [0, BLOCKS_PER_SEGMENT - 1, BLOCKS_PER_SEGMENT, number] {
                let segment = asked / BLOCKS_PER_SEGMENT;
                let is_full = segment < (number + 1) / BLOCKS_PER_SEGMENT;
                let expected =
                    if is_full { BlockLookup::Segment(segment) } else { BlockLookup::Block(asked, block(asked)) };
                let found = locations.last_matching(|location| location.first <= Sequence(asked * 10 + 5));
                assert!(asked > number || found == Some(expected), "block {asked} of {number}: {found:?}");
            }
        }
        assert_eq!(locations.last_matching(|location| location.first <= Sequence(0)), None);
    }
}
