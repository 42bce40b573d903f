//! Detects that the runtime that serves clients has hung. Raft runs on another thread and keeps sending heartbeats, so
//! the other nodes would never replace such a leader.

use std::time::Duration;

use tokio::runtime::Handle;
use tokio::time::sleep;

use crate::NodeError;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The runtime has hung if it does not run an empty task within this many intervals. The limit is far above any delay
/// that overload causes. It counts intervals instead of elapsed time, so a pause of the whole process counts only once.
const CHECKS_MAX: u32 = 12;

/// Monitors `runtime` from another runtime. Returns only if it hangs.
pub async fn watch_runtime(runtime: Handle) -> Result<(), NodeError> {
    let mut probe = runtime.spawn(async {});
    let mut missed = 0;
    while missed < CHECKS_MAX {
        sleep(CHECK_INTERVAL).await;
        if probe.is_finished() {
            (probe, missed) = (runtime.spawn(async {}), 0);
        } else {
            missed += 1;
        }
    }
    Err(NodeError::Hung(CHECK_INTERVAL * CHECKS_MAX))
}

#[cfg(test)]
mod tests {
    use tokio::runtime::Builder;
    use tokio::time::{Instant, advance, timeout};

    use super::*;

    const HOUR: Duration = Duration::from_secs(3_600);

    #[tokio::test(start_paused = true)]
    async fn working_runtime_is_not_reported() {
        assert!(timeout(HOUR, watch_runtime(Handle::current())).await.is_err());
    }

    #[tokio::test(start_paused = true)]
    async fn hung_runtime_is_reported_but_a_pause_counts_once() {
        // No thread drives this runtime.
        let hung = Builder::new_current_thread().build().expect("a runtime");
        let watchdog = tokio::spawn(watch_runtime(hung.handle().clone()));
        tokio::task::yield_now().await;
        advance(HOUR).await;
        let resumed = Instant::now();
        assert!(matches!(watchdog.await, Ok(Err(NodeError::Hung(_)))));
        assert_eq!(resumed.elapsed(), CHECK_INTERVAL * (CHECKS_MAX - 1));
        hung.shutdown_background();
    }
}
