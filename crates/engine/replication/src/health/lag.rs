//! Replication lag, measured in time. A count of entries cannot replace it: an entry may have one command or thousands, and a
//! distant replica always has a round trip's worth of entries in flight. Kafka's `replica.lag.time.max.ms` is similar.

use std::time::Duration;

use tokio::time::Instant;

/// An index that the source of a replica had at some time.
#[derive(Debug, Clone, Copy)]
struct Milestone {
    index: u64,
    at: Instant,
}

/// The lag of one replica. It follows one milestone at a time, so it reports up to twice a steady lag.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Lag {
    /// The milestone that the replica has to reach next.
    next: Option<Milestone>,
    /// The time of the last milestone that the replica has reached.
    current_at: Option<Instant>,
}

impl Lag {
    /// Records that the replica is at index `reached` while its source is at `source`. Returns the time since the replica
    /// is known to have had everything, or `None` if it never had.
    pub fn observe(&mut self, reached: u64, source: u64, now: Instant) -> Option<Duration> {
        if reached >= source {
            self.next = None;
            self.current_at = Some(now);
        } else {
            if let Some(passed) = self.next.take_if(|next| next.index <= reached) {
                self.current_at = Some(passed.at);
            }
            self.next.get_or_insert(Milestone { index: source, at: now });
        }
        self.current_at.map(|at| now.saturating_duration_since(at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lags(observations: &[(u64, u64, u64)]) -> Vec<Option<u128>> {
        let start = Instant::now();
        let mut lag = Lag::default();
        let observe = |&(ms, reached, source)| lag.observe(reached, source, start + Duration::from_millis(ms));
        observations.iter().map(observe).map(|lag| lag.map(|lag| lag.as_millis())).collect()
    }

    #[test]
    fn a_replica_that_is_always_many_entries_behind_can_have_a_short_lag() {
        assert_eq!(lags(&[(0, 0, 5_000), (50, 5_000, 10_000), (100, 10_000, 15_000)]), [None, Some(50), Some(50)]);
    }

    #[test]
    fn a_replica_that_is_one_entry_behind_can_have_a_long_lag() {
        let found = lags(&[(0, 7, 7), (50, 7, 8), (9_000, 7, 8), (9_050, 8, 8)]);
        assert_eq!(found, [Some(0), Some(50), Some(9_000), Some(0)]);
    }

    #[test]
    fn the_entries_that_arrive_during_a_catch_up_count_too() {
        let found = lags(&[(0, 0, 900), (8_000, 899, 990), (9_000, 900, 1_000), (9_900, 1_000, 1_010)]);
        assert_eq!(found, [None, None, Some(9_000), Some(900)]);
    }
}
