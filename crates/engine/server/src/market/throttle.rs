//! Paces conflated streams: of several changes in quick succession, they send only the latest value.

use std::time::Duration;

use tokio::sync::watch;

use crate::errors::ApiError;
use crate::limits::CONFLATION_INTERVAL;
use crate::reads::Reads;
use counterfoil_core::types::Sequence;
use counterfoil_machine::Instant;
use counterfoil_replication::AppliedPosition;

/// Makes an update due when there are new events and `CONFLATION_INTERVAL` has passed.
pub struct UpdateThrottle {
    published: watch::Receiver<AppliedPosition>,
    /// The last event already examined.
    pub through: Sequence,
    last_polled: Option<Instant>,
}

impl UpdateThrottle {
    /// Creates a throttle whose first update is due immediately.
    pub fn new(reads: &Reads) -> Self {
        Self { published: reads.published(), through: Sequence(0), last_polled: None }
    }

    /// Waits until an update is due. After `idle_max`, it is due even without new events.
    pub async fn next(&mut self, idle_max: Duration) -> Result<(), ApiError> {
        let through = self.through;
        let newer = async { self.published.wait_for(|published| published.sequence > through).await.map(drop) };
        tokio::time::timeout(idle_max, newer).await.unwrap_or(Ok(())).map_err(|_| ApiError::ShuttingDown)?;
        if let Some(last_polled) = self.last_polled {
            tokio::time::sleep(CONFLATION_INTERVAL.saturating_sub(last_polled.elapsed())).await;
        }
        self.last_polled = Some(Instant::now());
        Ok(())
    }

    /// Skips the next pause, because the last update was incomplete.
    pub fn skip_pause(&mut self) {
        self.last_polled = None;
    }
}
