//! State digests, which nodes compare to detect divergence.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_core::StateDigest;
use counterfoil_core::types::{LogIndex, Timestamp};

/// The most recent state digests, taken at the log indexes that [`Schedule`] selects.
#[derive(Debug, Clone, Default)]
pub struct Digests {
    ring: Arc<Mutex<VecDeque<(LogIndex, StateDigest)>>>,
}

impl Digests {
    /// The number of digests retained.
    pub const COUNT: usize = 64;

    /// Returns the digests, oldest first.
    #[must_use]
    pub fn recent(&self) -> Vec<(LogIndex, StateDigest)> {
        self.lock().iter().copied().collect()
    }

    /// Records the digest at this log index.
    pub fn note(&self, index: LogIndex, digest: StateDigest) {
        let mut ring = self.lock();
        if ring.len() == Self::COUNT {
            ring.pop_front();
        }
        ring.push_back((index, digest));
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<(LogIndex, StateDigest)>> {
        self.ring.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Decides when changed records are hashed. A state digest is taken after the first proposal of each time interval, and
/// requires that all changed records be hashed first. A busy node therefore hashes a frequently changed record only
/// about once per interval, and a lightly loaded node still produces its digest on time.
///
/// The schedule uses the timestamp in the log entry, not the ledger's time, so a node whose state has diverged takes
/// its digests at the same indexes as the other nodes. The first proposal after startup never gets a digest.
#[derive(Debug, Default)]
pub struct Schedule {
    last: Option<Timestamp>,
}

/// The changed records to hash after a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HashWork {
    /// All changed records, to take a digest.
    Digest,
    /// This many of the changed records.
    Some(usize),
}

impl Schedule {
    /// The interval between digests, in nanoseconds.
    pub const SPAN: u64 = 10_000_000_000;

    /// Returns how many of the `changed` records to hash after a proposal with timestamp `time`. During the last 25% of
    /// the interval, a share of the changed records is hashed after each proposal, because hashing all of them when the
    /// digest is due would pause the apply thread.
    pub fn hash_work_after(&mut self, time: Timestamp, changed: usize) -> HashWork {
        let Some(last) = self.last.replace(time) else { return HashWork::Some(0) };
        if last.0 / Self::SPAN != time.0 / Self::SPAN {
            return HashWork::Digest;
        }
        let left = Self::SPAN - time.0 % Self::SPAN;
        let passed = time.0.saturating_sub(last.0);
        HashWork::Some(if left > Self::SPAN / 4 { 0 } else { (changed as u64 * passed / left) as usize })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_digest_per_interval_with_little_hashing_left() {
        let mut schedule = Schedule::default();
        let (mut changed, mut due) = (0, Vec::new());
        for step in 0..4_000_u64 {
            changed += 100;
            match schedule.hash_work_after(Timestamp(7 * Schedule::SPAN + step * Schedule::SPAN / 1_000), changed) {
                HashWork::Digest => due.push((step, std::mem::take(&mut changed))),
                HashWork::Some(record_count) => changed -= record_count,
            }
        }
        let steps: Vec<u64> = due.iter().map(|(step, _)| *step).collect();
        assert_eq!(steps, [1_000, 2_000, 3_000]);
        assert!(due.iter().all(|(_, left)| *left < 1_000), "records left unhashed, out of 100,000: {due:?}");
    }

    #[test]
    fn a_clock_that_is_set_back_does_no_harm() {
        let mut schedule = Schedule::default();
        let late = Timestamp(2 * Schedule::SPAN - 1);
        assert_eq!(schedule.hash_work_after(late, 9), HashWork::Some(0));
        assert_eq!(schedule.hash_work_after(Timestamp(late.0 - 1_000), 9), HashWork::Some(0));
        assert_eq!(schedule.hash_work_after(Timestamp(0), 9), HashWork::Digest);
    }
}
