//! The permit that an open stream holds, and the conditions that end the stream.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::OwnedSemaphorePermit;
use tokio_util::sync::CancellationToken;

use crate::auth::authenticate::{Caller, Need};
use crate::connection::HangUp;
use crate::errors::Refusal;
use crate::metrics::counters::CountedStream;
use crate::slow_reader::{SlowReaderWatchdog, Watched};

/// A place among all, and one among the caller's own where these are counted.
pub(super) type Permits = (OwnedSemaphorePermit, Option<OwnedSemaphorePermit>);

/// A place among the streams that may be open. Kept by the stream, given back when it ends.
#[derive(Debug, Clone)]
pub struct StreamPermit {
    pub(super) _permit: Arc<(Permits, CountedStream)>,
    pub(super) caller: Caller,
    pub(super) need: Need,
    pub(super) stopping: CancellationToken,
    pub(super) patrol: SlowReaderWatchdog,
    pub(super) hang_up: HangUp,
}

impl StreamPermit {
    /// The place that the layer found for this request.
    #[must_use]
    pub fn of<T>(request: &tonic::Request<T>) -> Option<Self> {
        request.extensions().get::<Self>().cloned()
    }

    /// The same place, of a stream that takes something.
    #[must_use]
    pub fn needing(self, need: Need) -> Self {
        Self { need, ..self }
    }

    /// Waits until the stream has to end: the service stops, or its caller no longer has what it takes.
    pub async fn ended(self) -> Refusal {
        let Self { caller, need, stopping, .. } = self;
        tokio::select! {
            biased;
            () = stopping.cancelled() => Refusal::ShuttingDown,
            refusal = caller.loses(need) => refusal,
        }
    }

    /// Has the stream watched: who leaves an answer lying for longer than `limit` loses the connection.
    #[must_use]
    pub fn watched(&self, limit: Duration) -> Watched {
        self.patrol.watch(limit, self.hang_up.clone())
    }
}
