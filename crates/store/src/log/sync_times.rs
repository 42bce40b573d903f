//! The latency of the log's fsyncs, for disk monitoring.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// Fsync statistics since the log was opened.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SyncTimes {
    /// The number of fsyncs.
    pub count: u64,
    /// The longest duration.
    pub max: Duration,
    /// The total duration.
    pub total: Duration,
}

/// Times fsyncs, one at a time.
#[derive(Debug, Default)]
pub(super) struct SyncClock {
    inner: Mutex<(Option<Instant>, SyncTimes)>,
}

impl SyncClock {
    fn lock(&self) -> MutexGuard<'_, (Option<Instant>, SyncTimes)> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `sync` and records its duration.
    pub fn time<T>(&self, sync: impl FnOnce() -> T) -> T {
        let started = Instant::now();
        self.lock().0 = Some(started);
        let done = sync();
        let took = started.elapsed();
        let mut inner = self.lock();
        inner.0 = None;
        let times = &mut inner.1;
        *times = SyncTimes { count: times.count + 1, max: times.max.max(took), total: times.total + took };
        done
    }

    pub fn times(&self) -> SyncTimes {
        self.lock().1
    }

    /// Returns the elapsed time of the fsync in progress, if any.
    pub fn running(&self) -> Option<Duration> {
        self.lock().0.map(|started| started.elapsed())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sync_is_visible_while_running_and_counted_afterwards() {
        let clock = SyncClock::default();
        assert_eq!((clock.running(), clock.times()), (None, SyncTimes::default()));
        clock.time(|| {
            std::thread::sleep(Duration::from_millis(2));
            assert!(clock.running().is_some_and(|running| running >= Duration::from_millis(2)));
        });
        clock.time(|| ());
        let times = clock.times();
        assert_eq!((clock.running(), times.count), (None, 2));
        assert!(times.max >= Duration::from_millis(2) && times.total >= times.max);
    }
}
