//! Detects that the leader could not commit for a while, although it kept its term: its process was paused, or its disk
//! or its quorum stalled. No lease could be renewed in that time (etcd issue 15247).

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use counterfoil_core::types::{Term, Timestamp};

/// The time without progress that counts as a stall. The shortest lease has 667 ms left when its renewal is due.
const STALL_MIN: Duration = Duration::from_millis(600);

/// The time after a stall in which clients may still be reconnecting.
const RECOVERY_TIME: Duration = Duration::from_secs(3);

/// The leader's stalls. They are measured in cluster time, like leases, because the monotonic clock of a suspended
/// machine stops. Clones share their state.
#[derive(Debug, Clone, Default)]
pub(super) struct StallDetector(Arc<Mutex<Option<Progress>>>);

/// The leader's latest progress.
#[derive(Debug, Clone, Copy)]
struct Progress {
    term: Term,
    time: Timestamp,
    stall: Option<Stall>,
}

#[derive(Debug, Clone, Copy)]
struct Stall {
    start: Timestamp,
    end: Timestamp,
}

const fn between(one: Timestamp, other: Timestamp) -> Duration {
    Duration::from_nanos(one.0.abs_diff(other.0))
}

impl Progress {
    /// Returns the stall that continues, or from which clients are recovering. Stalls in close succession count as one.
    fn recent_stall(self, term: Term, now: Timestamp) -> Option<Stall> {
        if term != self.term {
            return None;
        }
        if between(self.time, now) >= STALL_MIN {
            return Some(Stall { start: self.stall.map_or(self.time, |stall| stall.start), end: now });
        }
        self.stall.filter(|stall| between(stall.end, now) < RECOVERY_TIME)
    }
}

impl StallDetector {
    fn progress(&self) -> MutexGuard<'_, Option<Progress>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the leader has applied a proposal, or has none to wait for.
    pub fn note_progress(&self, term: Term, now: Timestamp) {
        let mut progress = self.progress();
        let stall = progress.and_then(|last| last.recent_stall(term, now));
        *progress = Some(Progress { term, time: now, stall });
    }

    /// Returns the time since the start of a recent stall in this term, if there is one.
    pub fn since_stall(&self, term: Term, now: Timestamp) -> Option<Duration> {
        let stall = self.progress().and_then(|last| last.recent_stall(term, now))?;
        Some(between(stall.start, now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(milliseconds: u64) -> Timestamp {
        Timestamp(milliseconds * 1_000_000)
    }

    #[test]
    fn a_stall_counts_in_its_term_until_clients_have_recovered() {
        let stalls = StallDetector::default();
        stalls.note_progress(Term(1), at(0));
        assert_eq!(stalls.since_stall(Term(1), at(500)), None);
        assert_eq!(stalls.since_stall(Term(2), at(4_000)), None);
        for now in (4_000..7_000).step_by(250) {
            assert_eq!(stalls.since_stall(Term(1), at(now)), Some(Duration::from_millis(now)));
            stalls.note_progress(Term(1), at(now));
        }
        assert_eq!(stalls.since_stall(Term(1), at(7_000)), None);
    }
}
