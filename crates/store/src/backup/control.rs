//! Cancellation, rate limiting and progress reporting for long-running backup operations.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use super::BackupError;
use counterfoil_machine as machine;

/// The longest sleep between checks for cancellation.
const SLEEP_STEP: Duration = Duration::from_millis(50);

/// The cancellation flag, rate limit and progress counter of one backup, check or restore. Shared by the thread that
/// does the work and the code that supervises it.
#[derive(Debug, Default)]
pub struct Control {
    stop: AtomicBool,
    bytes: AtomicU64,
    unthrottled: AtomicBool,
    /// The rate limit in bytes per second. Zero means unlimited.
    bytes_per_second_max: u64,
}

impl Control {
    /// Creates a control with a rate limit in bytes per second. Zero means unlimited.
    #[must_use]
    pub fn with_rate_limit(bytes_per_second_max: u64) -> Self {
        Self { bytes_per_second_max, ..Self::default() }
    }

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

    pub(super) fn check(&self) -> Result<(), BackupError> {
        if self.stop.load(Ordering::Relaxed) { Err(BackupError::Stopped) } else { Ok(()) }
    }

    /// Records transferred bytes and sleeps as the rate limit requires.
    pub(super) fn record_transfer(&self, bytes: u64) {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        if let Some(nanos) = (u128::from(bytes) * 1_000_000_000).checked_div(u128::from(self.bytes_per_second_max)) {
            let mut left = Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX));
            // Sleep in short steps, to react to `stop` and `unthrottled`.
            let interrupted = || self.stop.load(Ordering::Relaxed) || self.unthrottled.load(Ordering::Relaxed);
            while !left.is_zero() && !interrupted() {
                let step = left.min(SLEEP_STEP);
                machine::sleep(step);
                left -= step;
            }
        }
    }
}
