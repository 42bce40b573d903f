//! The state's digests that nodes compare with each other.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use counterfoil_core::StateDigest;
use counterfoil_core::types::{LogIndex, Timestamp};

/// The state's last digests, at indexes that [`Schedule`] tells.
#[derive(Debug, Clone, Default)]
pub struct Digests {
    ring: Arc<Mutex<VecDeque<(LogIndex, StateDigest)>>>,
}

impl Digests {
    /// How many are remembered.
    pub const COUNT: usize = 64;

    /// The digests, oldest first.
    #[must_use]
    pub fn recent(&self) -> Vec<(LogIndex, StateDigest)> {
        self.lock().iter().copied().collect()
    }

    /// Remembers the digest at this index.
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

/// Tells when changed records are looked at: all of them for a digest, which is taken behind the first proposal of each
/// span of time. So a busy node looks at what changes all the time once in a span, and a quiet one is not late.
///
/// It is the time that stands in the log, whatever the ledger makes of it: a node whose state went wrong has its digests
/// where the others have theirs. The first proposal after a start has none.
#[derive(Debug, Default)]
pub struct Schedule {
    last: Option<Timestamp>,
}

/// What is to be looked at behind a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Looks {
    /// All that changed, for a digest.
    Digest,
    /// So many of the changed records.
    Some(usize),
}

impl Schedule {
    /// The time from one digest to the next, in nanoseconds.
    pub const SPAN: u64 = 10_000_000_000;

    /// What is to be looked at behind a proposal of this time, when so many records are `changed`. Shortly before a
    /// digest that is a share of them: all together would make one pause.
    pub fn behind(&mut self, time: Timestamp, changed: usize) -> Looks {
        let Some(last) = self.last.replace(time) else { return Looks::Some(0) };
        if last.0 / Self::SPAN != time.0 / Self::SPAN {
            return Looks::Digest;
        }
        let left = Self::SPAN - time.0 % Self::SPAN;
        let passed = time.0.saturating_sub(last.0);
        Looks::Some(if left > Self::SPAN / 4 { 0 } else { (changed as u64 * passed / left) as usize })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_is_due_once_in_a_span_and_little_is_left_for_it() {
        let mut schedule = Schedule::default();
        let (mut changed, mut due) = (0, Vec::new());
        for step in 0..4_000_u64 {
            changed += 100;
            match schedule.behind(Timestamp(7 * Schedule::SPAN + step * Schedule::SPAN / 1_000), changed) {
                Looks::Digest => due.push((step, std::mem::take(&mut changed))),
                Looks::Some(looks) => changed -= looks,
            }
        }
        let steps: Vec<u64> = due.iter().map(|(step, _)| *step).collect();
        assert_eq!(steps, [1_000, 2_000, 3_000]);
        assert!(due.iter().all(|(_, left)| *left < 1_000), "of 100,000: {due:?}");
    }

    #[test]
    fn a_clock_that_is_set_back_does_no_harm() {
        let mut schedule = Schedule::default();
        let late = Timestamp(2 * Schedule::SPAN - 1);
        assert_eq!(schedule.behind(late, 9), Looks::Some(0));
        assert_eq!(schedule.behind(Timestamp(late.0 - 1_000), 9), Looks::Some(0));
        assert_eq!(schedule.behind(Timestamp(0), 9), Looks::Digest);
    }
}
