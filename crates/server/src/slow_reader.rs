//! The slow-reader watchdog. A stream is driven by its client, so a stream whose client has stopped reading is never
//! polled and cannot time itself out. A separate task has to do that.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::connection::HangUp;
use counterfoil_machine::Instant;

/// The interval between scans of the streams.
const LOOK_INTERVAL: Duration = Duration::from_millis(250);

/// The registry of watched streams. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct SlowReaderWatchdog(Arc<Mutex<Streams>>);

/// The watched streams, bounded by the limit on open streams.
#[derive(Debug, Default)]
struct Streams {
    last: u64,
    open: BTreeMap<u64, Arc<Gauge>>,
}

#[derive(Debug)]
struct Gauge {
    limit: Duration,
    opened: Instant,
    /// When the unread response was sent, in microseconds after `opened`, or [`READ`] if none is unread.
    lying_since: AtomicU64,
    hang_up: HangUp,
}

const READ: u64 = u64::MAX;

/// A guard that keeps a stream registered with the watchdog.
#[derive(Debug)]
pub struct Watched {
    number: u64,
    gauge: Arc<Gauge>,
    patrol: SlowReaderWatchdog,
}

impl SlowReaderWatchdog {
    fn lock(&self) -> MutexGuard<'_, Streams> {
        // No code panics while holding the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Registers a stream. Its connection is closed if a response stays unread for longer than `limit`.
    #[must_use]
    pub fn watch(&self, limit: Duration, hang_up: HangUp) -> Watched {
        let gauge = Arc::new(Gauge { limit, opened: Instant::now(), lying_since: AtomicU64::new(READ), hang_up });
        let mut streams = self.lock();
        streams.last += 1;
        let number = streams.last;
        streams.open.insert(number, gauge.clone());
        Watched { number, gauge, patrol: self.clone() }
    }

    /// Scans the streams periodically. Never returns.
    pub async fn walk(self) {
        loop {
            tokio::time::sleep(LOOK_INTERVAL).await;
            for gauge in self.lock().open.values().filter(|gauge| gauge.is_left_lying()) {
                gauge.hang_up.hang_up();
            }
        }
    }
}

impl Gauge {
    fn now(&self) -> u64 {
        u64::try_from(self.opened.elapsed().as_micros()).unwrap_or(READ - 1)
    }

    fn is_left_lying(&self) -> bool {
        let since = self.lying_since.load(Ordering::Relaxed);
        since != READ && Duration::from_micros(self.now().saturating_sub(since)) > self.limit
    }
}

impl Watched {
    /// Records that a response was passed to the transport.
    pub fn handed_out(&self) {
        self.gauge.lying_since.store(self.gauge.now(), Ordering::Relaxed);
    }

    /// Records that the client is ready for the next response.
    pub fn read(&self) {
        self.gauge.lying_since.store(READ, Ordering::Relaxed);
    }
}

impl Drop for Watched {
    fn drop(&mut self) {
        self.patrol.lock().open.remove(&self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn who_does_not_come_back_is_cut_off_and_who_does_is_not() {
        let patrol = SlowReaderWatchdog::default();
        let (gone, reads, waits, ended) = (HangUp::default(), HangUp::default(), HangUp::default(), HangUp::default());
        let limit = Duration::from_millis(20);
        let watched: Vec<Watched> = [&gone, &reads, &waits].map(|it| patrol.watch(limit, it.clone())).into();
        watched[0].handed_out();
        watched[1].handed_out();
        watched[1].read();
        let over = patrol.watch(limit, ended.clone());
        over.handed_out();
        drop(over);
        let walk = tokio::time::timeout(LOOK_INTERVAL * 3, patrol.clone().walk());
        assert!(walk.await.is_err(), "the watchdog must keep running");
        assert!(gone.was_cut());
        assert!(!reads.was_cut() && !waits.was_cut() && !ended.was_cut());
        drop(watched);
        assert!(patrol.lock().open.is_empty());
    }
}
