//! Decides whether a state write, or *checkpoint*, is worth its cost once its interval has passed.
//!
//! A checkpoint only shortens the replay after a crash. Scattered changes dirty nearly every page, so it costs about as
//! much after few commands as after many. A large checkpoint therefore waits until the replay would take a while.

use std::time::Duration;

/// A checkpoint with fewer changed pages never waits.
const SMALL_PAGES: usize = 256;

/// A large checkpoint waits until applying the entries since the last one has taken this percentage of the interval.
const REPLAY_PERCENT: u32 = 30;

/// The longest time between checkpoints, in intervals. Replaced index files and archived history are deleted only after a
/// checkpoint.
const INTERVALS_MAX: u32 = 6;

/// What has happened since the last checkpoint began.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Backlog {
    pub elapsed: Duration,
    /// The time spent applying entries, which estimates the time to replay them.
    pub replay: Duration,
    /// An upper bound for the number of changed pages.
    pub pages: usize,
}

impl Backlog {
    /// Returns whether a checkpoint is due.
    pub fn is_due(self, interval: Duration) -> bool {
        self.elapsed >= interval
            && (self.pages < SMALL_PAGES
                || self.replay >= interval * REPLAY_PERCENT / 100
                || self.elapsed >= interval * INTERVALS_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_large_checkpoint_with_a_short_replay_waits() {
        let is_due = |elapsed, replay, pages| {
            let [elapsed, replay] = [elapsed, replay].map(Duration::from_secs);
            Backlog { elapsed, replay, pages }.is_due(Duration::from_secs(10))
        };
        assert!(!is_due(9, 9, 1), "the interval is a minimum");
        assert!(is_due(10, 0, 255));
        assert!(!is_due(59, 2, 256));
        assert!(is_due(10, 3, 256));
        assert!(is_due(60, 0, 256));
    }
}
