//! Detects a client that no longer responds.

use tokio::time::sleep_until;

use crate::connection::Activity;
use crate::limits::SILENCE_MAX;
use counterfoil_machine::Instant;

/// The number of checks for data from the client per [`SILENCE_MAX`].
const SILENT_CHECKS_MAX: u32 = 8;

/// Detects a connection on which nothing arrives. It counts checks instead of measuring time, so that a stall of this
/// node does not look like silence of the client.
#[derive(Debug)]
pub struct SilenceDetector {
    pub(super) activity: Activity,
    reads: u64,
    silent_checks: u32,
    pub(super) next_check: Instant,
}

impl SilenceDetector {
    /// Starts to watch a connection.
    pub fn new(activity: Activity) -> Self {
        Self { activity, reads: 0, silent_checks: 0, next_check: Instant::now() }
    }

    /// Waits until the client has been silent for [`SILENCE_MAX`].
    pub async fn silence(mut self) {
        while !self.is_silent() {
            sleep_until(self.next_check).await;
            self.check();
        }
    }

    pub(super) fn check(&mut self) {
        let reads = self.activity.reads();
        let has_read = std::mem::replace(&mut self.reads, reads) != reads;
        self.silent_checks = if has_read { 0 } else { self.silent_checks.saturating_add(1) };
        self.next_check = Instant::now() + SILENCE_MAX / SILENT_CHECKS_MAX;
    }

    pub(super) const fn is_silent(&self) -> bool {
        self.silent_checks >= SILENT_CHECKS_MAX
    }
}
