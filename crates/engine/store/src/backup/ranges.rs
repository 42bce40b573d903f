//! The points that a catalogue can restore, computed from the manifests without planning a restore of each backup.

use serde::Serialize;

use super::manifest::{Manifest, Mark};
use super::plan::Catalogue;

/// Consecutive points, each of which can be restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct RestorableRange {
    /// The first point: an image, or the start of the ledger.
    pub first: Mark,
    /// The last point, which is the end of a backup.
    pub last: Mark,
}

/// The points of a range that must be restorable.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Points {
    All,
    /// Images and the ends of backups, which require no journal after the image.
    Ends,
}

/// The union of ranges, as sorted and disjoint pairs of an exclusive start and an inclusive end.
struct Coverage(Vec<(u64, u64)>);

impl Coverage {
    fn of(mut pieces: Vec<(u64, u64, &Manifest)>) -> Self {
        pieces.sort_unstable_by_key(|(after, ..)| *after);
        let mut joined: Vec<(u64, u64)> = Vec::new();
        for (after, upto, _) in pieces {
            match joined.last_mut() {
                Some((_, end)) if after <= *end => *end = upto.max(*end),
                _ => joined.push((after, upto)),
            }
        }
        Self(joined)
    }

    /// Returns how far the ranges extend from `start` without a gap.
    fn reach(&self, start: u64) -> u64 {
        let begun = &self.0[..self.0.partition_point(|(after, _)| *after <= start)];
        begun.last().map_or(start, |(_, end)| start.max(*end))
    }
}

impl Catalogue {
    /// Returns the restorable points, oldest first.
    #[must_use]
    pub fn ranges(&self) -> Vec<RestorableRange> {
        self.ranges_for(Points::All)
    }

    fn ranges_for(&self, points: Points) -> Vec<RestorableRange> {
        let log = Coverage::of(self.log_pieces());
        let journal = Coverage::of(self.journal_pieces());
        let images = self.backups.iter().filter_map(|manifest| Some((Some(manifest), manifest.image.as_ref()?.at)));
        let mut starts: Vec<_> = images.chain([(None, Mark::default())]).collect();
        starts.sort_by_key(|(_, at)| at.next_index());
        let mut ranges: Vec<RestorableRange> = Vec::new();
        for (image, first) in starts {
            let log_end = log.reach(first.next_index().0);
            let journal_end = journal.reach(first.sequence);
            let reached = self.backups.partition_point(|it| it.end.next_index().0 <= log_end);
            let mut ends = self.backups[..reached].iter().map(|manifest| manifest.end);
            let last = match points {
                Points::All => ends.rfind(|end| end.sequence <= journal_end),
                Points::Ends => image.map(|_| first).into_iter().chain(ends.next_back()).max_by_key(Mark::next_index),
            };
            let Some(last) = last else { continue };
            let previous = ranges.last_mut().filter(|range| first.next_index() <= range.last.next_index());
            let adds_points = match &previous {
                Some(range) => last.next_index() > range.last.next_index(),
                None => last.next_index() >= first.next_index(),
            };
            let has_journal = |after: u64| journal.reach(after) >= first.sequence;
            if adds_points && self.bases(image, first).iter().any(|it| has_journal(it.map_or(0, |base| base.sequence)))
            {
                match previous {
                    Some(range) => range.last = last,
                    None => ranges.push(RestorableRange { first, last }),
                }
            }
        }
        ranges
    }

    /// Returns the newest point that an unbroken chain of backups can restore.
    #[must_use]
    pub fn newest_restorable(&self) -> Option<Mark> {
        self.ranges_for(Points::Ends).last().map(|range| range.last)
    }

    /// Returns the backups whose end can be restored without those that satisfy `is_excluded`.
    #[must_use]
    pub fn restorable(&self, is_excluded: impl Fn(&Manifest) -> bool) -> Self {
        let mut rest = Self { backups: self.backups.iter().filter(|it| !is_excluded(it)).cloned().collect() };
        // A backup that is dropped may have held the journal that precedes a later image.
        loop {
            let ranges = rest.ranges();
            let count = rest.backups.len();
            rest.backups.retain(|manifest| {
                let end = manifest.end.next_index();
                let range = ranges.get(ranges.partition_point(|range| range.last.next_index() < end));
                range.is_some_and(|range| range.first.next_index() <= end)
            });
            if rest.backups.len() == count {
                return rest;
            }
        }
    }
}
