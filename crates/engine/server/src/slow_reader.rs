//! The slow-reader watchdog. A stream is driven by its client, so a stream whose client has stopped reading is never
//! polled and cannot time itself out. A separate task has to do that.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::connection::CloseHandle;
use counterfoil_machine::Instant;

/// The interval between scans of the streams.
const SCAN_INTERVAL: Duration = Duration::from_millis(250);

/// The registry of watched streams. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct SlowReaderWatchdog(Arc<Mutex<Streams>>);

/// The watched streams, bounded by the limit on open streams.
#[derive(Debug, Default)]
struct Streams {
    last: u64,
    open: BTreeMap<u64, Arc<StreamTimer>>,
}

#[derive(Debug)]
struct StreamTimer {
    limit: Duration,
    opened: Instant,
    /// When the unread response was sent, in microseconds after `opened`, or [`READ`] if none is unread.
    unread_since: AtomicU64,
    disconnect: CloseHandle,
}

const READ: u64 = u64::MAX;

/// A guard that keeps a stream registered with the watchdog.
#[derive(Debug)]
pub struct WatchdogGuard {
    number: u64,
    timer: Arc<StreamTimer>,
    watchdog: SlowReaderWatchdog,
}

impl SlowReaderWatchdog {
    fn lock(&self) -> MutexGuard<'_, Streams> {
        // No code panics while holding the lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Registers a stream. Its connection is closed if a response stays unread for longer than `limit`.
    #[must_use]
    pub fn watch(&self, limit: Duration, disconnect: CloseHandle) -> WatchdogGuard {
        let timer =
            Arc::new(StreamTimer { limit, opened: Instant::now(), unread_since: AtomicU64::new(READ), disconnect });
        let mut streams = self.lock();
        streams.last += 1;
        let number = streams.last;
        streams.open.insert(number, timer.clone());
        WatchdogGuard { number, timer, watchdog: self.clone() }
    }

    /// Scans the streams periodically. Never returns.
    pub async fn run_forever(self) {
        loop {
            tokio::time::sleep(SCAN_INTERVAL).await;
            for timer in self.lock().open.values().filter(|timer| timer.is_stalled()) {
                timer.disconnect.disconnect();
            }
        }
    }
}

impl StreamTimer {
    fn now(&self) -> u64 {
        u64::try_from(self.opened.elapsed().as_micros()).unwrap_or(READ - 1)
    }

    fn is_stalled(&self) -> bool {
        let since = self.unread_since.load(Ordering::Relaxed);
        since != READ && Duration::from_micros(self.now().saturating_sub(since)) > self.limit
    }
}

impl WatchdogGuard {
    /// Records that a response was passed to the transport.
    pub fn handed_out(&self) {
        self.timer.unread_since.store(self.timer.now(), Ordering::Relaxed);
    }

    /// Records that the client is ready for the next response.
    pub fn read(&self) {
        self.timer.unread_since.store(READ, Ordering::Relaxed);
    }
}

impl Drop for WatchdogGuard {
    fn drop(&mut self) {
        self.watchdog.lock().open.remove(&self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_stalled_readers_are_disconnected() {
        let watchdog = SlowReaderWatchdog::default();
        let (stalled, reads, waits, ended) =
            (CloseHandle::default(), CloseHandle::default(), CloseHandle::default(), CloseHandle::default());
        let limit = Duration::from_millis(20);
        let watched: Vec<WatchdogGuard> = [&stalled, &reads, &waits].map(|it| watchdog.watch(limit, it.clone())).into();
        watched[0].handed_out();
        watched[1].handed_out();
        watched[1].read();
        let over = watchdog.watch(limit, ended.clone());
        over.handed_out();
        drop(over);
        let run_forever = tokio::time::timeout(SCAN_INTERVAL * 3, watchdog.clone().run_forever());
        assert!(run_forever.await.is_err(), "the watchdog must keep running");
        assert!(stalled.is_closed_locally());
        assert!(!reads.is_closed_locally() && !waits.is_closed_locally() && !ended.is_closed_locally());
        drop(watched);
        assert!(watchdog.lock().open.is_empty());
    }
}
