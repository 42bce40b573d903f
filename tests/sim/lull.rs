//! A lull that a fault asks of all clients: they begin sessions, of whose commands one goes through and the others wait
//! for its end.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::lockstep;

#[derive(Debug, Clone, Copy, Default)]
struct Asked {
    until_ms: u64,
    pause_ms: u64,
    /// The one command has gone through.
    is_taken: bool,
}

/// The lull that was asked for last.
#[derive(Debug, Default)]
pub struct Lull(Mutex<Asked>);

impl Lull {
    fn asked(&self) -> MutexGuard<'_, Asked> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Until then clients begin nothing but sessions, with up to `pause_ms` between two commands.
    pub fn begin(&self, until_ms: u64, pause_ms: u64) {
        *self.asked() = Asked { until_ms, pause_ms, is_taken: false };
    }

    /// The longest pause of the session that a client is to begin now, if it is to.
    pub fn session_pause_ms(&self) -> Option<u64> {
        let asked = *self.asked();
        (asked.until_ms > lockstep::elapsed_ms()).then_some(asked.pause_ms)
    }

    /// Waits before a session's next command: for its pause, and for that again behind a lull.
    pub async fn pause(&self, pause_ms: u64) {
        tokio::time::sleep(Duration::from_millis(pause_ms)).await;
        let left_ms = self.asked().until_ms.saturating_sub(lockstep::elapsed_ms());
        if left_ms > 0 && std::mem::replace(&mut self.asked().is_taken, true) {
            tokio::time::sleep(Duration::from_millis(left_ms + pause_ms)).await;
        }
    }
}
