//! Cancellation, rate limiting and progress reporting for long-running backup operations.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use super::BackupError;
use counterfoil_machine as machine;

/// The longest sleep between checks for cancellation.
const SLEEP_STEP: Duration = Duration::from_millis(50);

/// A rate limit that one priority job and one background job share. The priority job runs at the full rate. The
/// background job also waits for the bytes of the priority job, so that their average total stays within the limit.
#[derive(Debug, Clone, Default)]
pub struct RateLimit {
    /// The limit in bytes per second. Zero means unlimited.
    bytes_per_second_max: u64,
    /// The bytes of the priority job that the background job has not waited for yet.
    priority_bytes: Arc<AtomicU64>,
}

impl RateLimit {
    /// Creates a limit in bytes per second. Zero means unlimited.
    #[must_use]
    pub fn new(bytes_per_second_max: u64) -> Self {
        Self { bytes_per_second_max, ..Self::default() }
    }

    /// Returns the control of a new priority job.
    #[must_use]
    pub fn priority_job(&self) -> Control {
        Control { limit: self.clone(), has_priority: true, ..Control::default() }
    }

    /// Returns the control of a new background job.
    #[must_use]
    pub fn background_job(&self) -> Control {
        self.priority_bytes.store(0, Ordering::Relaxed);
        Control { limit: self.clone(), ..Control::default() }
    }
}

/// The cancellation flag, rate limit and progress counter of one backup, check or restore. Shared by the thread that
/// does the work and the code that supervises it.
#[derive(Debug, Default)]
pub struct Control {
    stop: AtomicBool,
    bytes: AtomicU64,
    unthrottled: AtomicBool,
    limit: RateLimit,
    has_priority: bool,
}

impl Control {
    /// Requests cancellation. The operation soon fails with [`BackupError::Stopped`].
    pub fn stop(&self) {
        self.stop.store(true, Ordering::Relaxed);
    }

    /// Suspends the rate limit if `unthrottled` is true, and enforces it again otherwise.
    pub fn unthrottled(&self, unthrottled: bool) {
        self.unthrottled.store(unthrottled, Ordering::Relaxed);
    }

    /// Returns the number of bytes transferred so far.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    /// Checks that the operation may continue.
    ///
    /// # Errors
    /// Returns [`BackupError::Stopped`] once it is cancelled.
    pub fn check(&self) -> Result<(), BackupError> {
        if self.stop.load(Ordering::Relaxed) { Err(BackupError::Stopped) } else { Ok(()) }
    }

    /// Records transferred bytes and sleeps as the rate limit requires.
    pub(crate) fn record_transfer(&self, bytes: u64) {
        self.sleep(self.charge(bytes));
    }

    /// Waits before a retry.
    ///
    /// # Errors
    /// Returns [`BackupError::Stopped`] as soon as the operation is cancelled.
    pub fn pause(&self, time: Duration) -> Result<(), BackupError> {
        self.sleep(time);
        self.check()
    }

    fn sleep(&self, mut left: Duration) {
        // Sleep in short steps, to react to `stop` and `unthrottled`.
        let interrupted = || self.stop.load(Ordering::Relaxed) || self.unthrottled.load(Ordering::Relaxed);
        while !left.is_zero() && !interrupted() {
            let step = left.min(SLEEP_STEP);
            machine::sleep(step);
            left -= step;
        }
    }

    /// Counts transferred bytes, and returns how long the job must wait.
    fn charge(&self, bytes: u64) -> Duration {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        let RateLimit { bytes_per_second_max, priority_bytes } = &self.limit;
        let mut charged = u128::from(bytes);
        if self.has_priority {
            priority_bytes.fetch_add(bytes, Ordering::Relaxed);
        } else {
            charged += u128::from(priority_bytes.swap(0, Ordering::Relaxed));
        }
        let nanos = (charged * 1_000_000_000).checked_div(u128::from(*bytes_per_second_max)).unwrap_or(0);
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_background_job_waits_for_the_bytes_of_a_concurrent_priority_job() {
        let limit = RateLimit::new(100);
        let priority = limit.priority_job();
        assert_eq!(priority.charge(700).as_secs(), 7);
        let background = limit.background_job();
        assert_eq!(background.charge(100).as_secs(), 1, "earlier transfers do not count");
        assert_eq!(priority.charge(300).as_secs(), 3, "the priority job keeps the full rate");
        assert_eq!(background.charge(100).as_secs(), 4);
        assert_eq!((background.charge(100).as_secs(), background.bytes()), (1, 300));
        assert_eq!(Control::default().charge(100), Duration::ZERO);
    }
}
