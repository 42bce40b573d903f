//! The sizes of the node's full journal segments, which decide what is uploaded and what is kept.

use std::collections::BTreeMap;

use tokio::time::Instant;

/// The full segments on this node's disk, by number.
#[derive(Debug, Default)]
pub(super) struct Segments(BTreeMap<u64, Segment>);

#[derive(Debug, Clone, Copy)]
struct Segment {
    bytes: u64,
    /// When this node first saw that the segment was full.
    since: Instant,
}

impl Segments {
    /// Returns the number that follows the last known segment.
    pub(super) fn end(&self) -> u64 {
        self.0.last_key_value().map_or(0, |(number, _)| number + 1)
    }

    /// Forgets the segments before `first`, and adds new ones with their sizes.
    pub(super) fn update(&mut self, first: u64, new: Vec<(u64, u64)>) {
        let since = Instant::now();
        self.0.extend(new.into_iter().map(|(number, bytes)| (number, Segment { bytes, since })));
        self.0 = self.0.split_off(&first);
    }

    /// Returns the size of the segments from `first` on.
    pub(super) fn bytes_from(&self, first: u64) -> u64 {
        self.0.range(first..).map(|(_, segment)| segment.bytes).sum()
    }

    /// If the segments from `first` on fill a volume, returns the end of that volume and when it became ready.
    pub(super) fn next_volume(&self, first: u64, volume_bytes: u64) -> Option<(u64, Instant)> {
        let last = first_to_reach(self.0.range(first..), volume_bytes)?;
        Some((last + 1, self.0[&last].since))
    }

    /// Returns the first segment of the shortest recent part that has at least `keep_bytes`.
    pub(super) fn first_kept(&self, keep_bytes: u64) -> u64 {
        if keep_bytes == 0 { self.end() } else { first_to_reach(self.0.iter().rev(), keep_bytes).unwrap_or(0) }
    }
}

/// Returns the number of the segment with which the total size reaches `bytes`.
fn first_to_reach<'a>(mut segments: impl Iterator<Item = (&'a u64, &'a Segment)>, bytes: u64) -> Option<u64> {
    let mut total = 0;
    segments.find_map(|(number, segment)| {
        total += segment.bytes;
        (total >= bytes).then_some(*number)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn volumes_and_the_recent_part_are_whole_segments() {
        let mut segments = Segments::default();
        segments.update(2, (0..8).map(|number| (number, 10)).collect());
        assert_eq!((segments.end(), segments.bytes_from(0), segments.bytes_from(5)), (8, 60, 30));
        let volume_end = |first, bytes| segments.next_volume(first, bytes).map(|(end, _)| end);
        assert_eq!([volume_end(3, 0), volume_end(3, 20), volume_end(3, 21)], [Some(4), Some(5), Some(6)]);
        assert_eq!([volume_end(3, 51), volume_end(8, 0)], [None, None]);
        assert_eq!([0, 10, 11, 60, 61].map(|bytes| segments.first_kept(bytes)), [8, 7, 6, 2, 0]);
    }
}
