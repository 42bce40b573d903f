//! Where the written blocks are: of the newest segment in memory, of each full one in its [`contents`](super::contents).

use super::block::BlockHeader;
use super::files::BLOCKS_PER_SEGMENT;
use counterfoil_core::codec::record;
use counterfoil_core::types::{Sequence, Timestamp};

record! {
    /// Where a written block is. Its number says in which segment.
    #[derive(Copy, Default)]
    pub(super) struct BlockPlace {
        pub first: Sequence,
        pub first_time: Timestamp,
        pub offset: u64,
        /// Length on disk, in bytes.
        pub len: u32,
    }
}

impl BlockPlace {
    /// Where the block with this header is, when that stands at `offset`.
    pub(super) fn of(header: &BlockHeader, offset: u64) -> Self {
        Self { first: header.first, first_time: header.first_time, offset, len: header.disk_bytes() as u32 }
    }
}

/// What is in memory of where the blocks are.
#[derive(Debug, Default)]
pub(super) struct Places {
    /// The first block of each full segment.
    full: Vec<BlockPlace>,
    /// The blocks behind those.
    rest: Vec<BlockPlace>,
}

/// How far it is known where a block is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Known {
    /// The block with this number is here.
    Block(u64, BlockPlace),
    /// In the full segment with this number.
    Segment(u64),
}

impl Places {
    /// Adds a full segment, by its first block.
    pub(super) fn push_segment(&mut self, first: BlockPlace) {
        self.full.push(first);
    }

    /// Adds the next block.
    pub(super) fn push(&mut self, block: BlockPlace) {
        self.rest.push(block);
        if self.rest.len() as u64 == BLOCKS_PER_SEGMENT {
            self.full.push(self.rest[0]);
            self.rest.clear();
        }
    }

    /// All blocks of the segment that the next block fills; `None` when it does not fill one. Their places are to be written
    /// before it is [added](Self::push): a reader would look for them in the headers.
    pub(super) fn filled_by(&self, next: BlockPlace) -> Option<Vec<BlockPlace>> {
        let fills = self.rest.len() as u64 + 1 == BLOCKS_PER_SEGMENT;
        fills.then(|| [&self.rest[..], &[next]].concat())
    }

    /// The last block that has `begun`, as all before it have.
    pub(super) fn last_begun(&self, begun: impl Fn(&BlockPlace) -> bool) -> Option<Known> {
        if let Some(index) = last_begun(&self.rest, &begun) {
            let number = self.full.len() as u64 * BLOCKS_PER_SEGMENT + index as u64;
            return Some(Known::Block(number, self.rest[index]));
        }
        last_begun(&self.full, &begun).map(|segment| Known::Segment(segment as u64))
    }
}

/// Which is the last one that has `begun`, as all before it have.
pub(super) fn last_begun(blocks: &[BlockPlace], begun: impl Fn(&BlockPlace) -> bool) -> Option<usize> {
    blocks.partition_point(begun).checked_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_is_found_here_or_in_its_segment() {
        let mut places = Places::default();
        let block =
            |number: u64| BlockPlace { first: Sequence(number * 10 + 1), offset: number, ..BlockPlace::default() };
        for number in 0..2 * BLOCKS_PER_SEGMENT + 3 {
            let filled = places.filled_by(block(number));
            assert_eq!(filled.is_some(), (number + 1).is_multiple_of(BLOCKS_PER_SEGMENT), "block {number}");
            if let Some(blocks) = filled {
                let first = number + 1 - BLOCKS_PER_SEGMENT;
                assert!(blocks == (first..=number).map(block).collect::<Vec<_>>(), "block {number}");
            }
            places.push(block(number));
            for asked in [0, BLOCKS_PER_SEGMENT - 1, BLOCKS_PER_SEGMENT, number] {
                let segment = asked / BLOCKS_PER_SEGMENT;
                let is_full = segment < (number + 1) / BLOCKS_PER_SEGMENT;
                let expected = if is_full { Known::Segment(segment) } else { Known::Block(asked, block(asked)) };
                let found = places.last_begun(|place| place.first <= Sequence(asked * 10 + 5));
                assert!(asked > number || found == Some(expected), "block {asked} of {number}: {found:?}");
            }
        }
        assert_eq!(places.last_begun(|place| place.first <= Sequence(0)), None);
    }
}
