//! A *lull* is a pause in client traffic that a fault requests. During a lull, clients start only sessions. One command
//! in total is sent, and all other commands wait until the lull ends.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::lockstep;

#[derive(Debug, Clone, Copy, Default)]
struct LullState {
    until_ms: u64,
    pause_ms: u64,
    /// Whether the one permitted command has been sent.
    is_taken: bool,
}

/// The most recently requested pause.
#[derive(Debug, Default)]
pub struct Lull(Mutex<LullState>);

impl Lull {
    fn state(&self) -> MutexGuard<'_, LullState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes clients start only sessions until `until_ms`, with up to `pause_ms` between two commands.
    pub fn begin(&self, until_ms: u64, pause_ms: u64) {
        *self.state() = LullState { until_ms, pause_ms, is_taken: false };
    }

    /// During a lull, returns the maximum pause for the session that a client must start.
    pub fn session_pause_ms(&self) -> Option<u64> {
        let state = *self.state();
        (state.until_ms > lockstep::elapsed_ms()).then_some(state.pause_ms)
    }

    /// Waits `pause_ms` before a session's next command. If a lull holds the command back, also waits until `pause_ms`
    /// after the end of the lull.
    pub async fn pause(&self, pause_ms: u64) {
        tokio::time::sleep(Duration::from_millis(pause_ms)).await;
        let left_ms = self.state().until_ms.saturating_sub(lockstep::elapsed_ms());
        if left_ms > 0 && std::mem::replace(&mut self.state().is_taken, true) {
            tokio::time::sleep(Duration::from_millis(left_ms + pause_ms)).await;
        }
    }
}
