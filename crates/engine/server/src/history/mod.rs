//! Reads of the journal and the index. They may block on the disk or on the archive, so they run off the async runtime.
//!
//! A semaphore limits concurrent reads, and further reads wait for a permit. A read that needs the object store moves
//! to a separate pool (`cold`). A read is cancelled when its caller stops waiting, because the deadline expired or the
//! client disconnected. A storage fault is reported to the node, which then stops, unless it tolerates a corrupt
//! journal because there is no peer to repair it from. Corrupt data is never served. A failure of the archive is not a
//! fault: only the request fails.
//!
//! `reader` is the interface that a read uses, `events` reads single events, and `scan` iterates over the index.

mod cold;
mod events;
mod reader;
mod scan;
#[cfg(test)]
pub mod testing;
#[cfg(test)]
mod tests;

pub use cold::ColdPool;
pub use events::EventReader;
pub use reader::{Creation, HistoryReader};
pub use scan::{Keys, Scan};

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch};
use tokio_util::sync::CancellationToken;

use self::cold::{ColdAccess, Gate};
use crate::errors::ApiError;
use crate::limits::{ARCHIVE_PARTIAL_AFTER, ServerConfig};
use counterfoil_core::Record;
use counterfoil_core::types::Sequence;
use counterfoil_machine::{self as machine, Erased};
use counterfoil_replication::{AppliedPosition, FaultCell};
use counterfoil_store::StoreError;
use counterfoil_store::effects_tap::EffectsTap;
use counterfoil_store::engine::Readers;

/// Read access to this node's history. Cheap to clone.
#[derive(Debug, Clone)]
pub struct History {
    readers: Readers,
    permits: Arc<Semaphore>,
    cold: ColdPool,
    faults: FaultCell,
    /// The last applied position that the apply thread has published. Reads wait for it: see [`Self::following`].
    /// `None` if no apply thread writes this history.
    published: Option<watch::Receiver<AppliedPosition>>,
}

impl History {
    /// Creates a handle that allows at most `reads_max` concurrent reads of local data.
    #[must_use]
    pub fn new(readers: Readers, reads_max: usize, faults: FaultCell) -> Self {
        let cold = ColdPool::new(ServerConfig::default().archive_reads_max);
        Self { readers, permits: Arc::new(Semaphore::new(reads_max)), cold, faults, published: None }
    }

    /// Makes each read wait until `published` covers every event that the read could see.
    ///
    /// Events enter the journal before the principals reflect them: briefly for a log entry, and for much longer while
    /// a snapshot is installed. Without this wait, a response could contain events that follow a revocation, and still
    /// be authorized by the revoked permission.
    #[must_use]
    pub fn following(self, published: watch::Receiver<AppliedPosition>) -> Self {
        Self { published: Some(published), ..self }
    }

    /// Sets the pool for reads that need the object store.
    #[must_use]
    pub fn with_cold_pool(self, cold: ColdPool) -> Self {
        Self { cold, ..self }
    }

    /// Returns a handle to the same history with its own permits, so its reads of local data never wait for those of
    /// other handles.
    #[must_use]
    pub fn with_own_permits(&self, reads_max: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(reads_max)), ..self.clone() }
    }

    /// Returns the last archived event, or zero.
    #[must_use]
    pub fn archived_through(&self) -> Sequence {
        self.readers.archive.volumes().last().map_or(Sequence(0), |volume| volume.last)
    }

    /// Returns the first records of events `from..=to` if they are still in memory, without using the blocking pool.
    /// The caller must have seen `to` published: see [`Self::following`].
    #[must_use]
    pub fn read_unwritten(&self, from: Sequence, to: Sequence, bytes_max: usize) -> Option<Vec<Record>> {
        self.readers.journal.read_unwritten(from, to, bytes_max)
    }

    /// Starts to receive the effects of new proposals.
    #[must_use]
    pub fn tap(&self) -> EffectsTap {
        self.readers.effects.tap()
    }

    /// Runs `inspect` on the blocking pool. Dropping the future cancels the read at its next step.
    ///
    /// # Errors
    /// Returns the error of `inspect`, or [`ApiError::Faulty`] after a storage fault, which is also reported to the
    /// node. A read of archived history can fail with [`ApiError::ArchiveUnavailable`] or [`ApiError::Overloaded`].
    pub async fn read<T: Send + 'static>(
        &self,
        inspect: impl FnOnce(&HistoryReader) -> Result<T, ReadFault> + Send + 'static,
    ) -> Result<T, ApiError> {
        self.run(Some(ColdAccess::default()), erase(inspect)).await.map(Erased::restore)
    }

    /// Like [`Self::read`], but gives up `timeout` after the read's first request to the object store.
    ///
    /// # Errors
    /// Same as [`Self::read`].
    pub async fn read_within<T: Send + 'static>(
        &self,
        timeout: Duration,
        inspect: impl FnOnce(&HistoryReader) -> Result<T, ReadFault> + Send + 'static,
    ) -> Result<T, ApiError> {
        let (started, is_cold) = oneshot::channel();
        let expired = async {
            if is_cold.await.is_err() {
                return std::future::pending().await;
            }
            Box::pin(tokio::time::sleep(timeout)).await;
        };
        let access = ColdAccess { calculation: None, started: Some(started) };
        tokio::select! {
            biased;
            outcome = self.run(Some(access), erase(inspect)) => outcome.map(Erased::restore),
            () = expired => Err(ApiError::ArchiveUnavailable),
        }
    }

    /// Like [`Self::read`], for a read that holds a calculation permit. The permit is released when the read ends or
    /// moves to the cold pool.
    ///
    /// # Errors
    /// Same as [`Self::read`].
    pub async fn calculate<T: Send + 'static>(
        &self,
        permit: Option<OwnedSemaphorePermit>,
        inspect: impl FnOnce(&HistoryReader) -> Result<T, ReadFault> + Send + 'static,
    ) -> Result<T, ApiError> {
        self.run(Some(ColdAccess { calculation: permit, started: None }), erase(inspect)).await.map(Erased::restore)
    }

    /// Like [`Self::read`], for a read that can return a useful part of its result, such as a short page.
    ///
    /// If the archive fails, or has not delivered everything within [`ARCHIVE_PARTIAL_AFTER`], `inspect` runs again as
    /// a [partial read](HistoryReader::tolerates), which sees only local and cached data. The cache holds what the
    /// first run has fetched, so a list of any length makes progress with every page.
    ///
    /// # Errors
    /// Same as [`Self::read`].
    pub async fn read_available<T: Send + 'static>(
        &self,
        inspect: impl Fn(&HistoryReader) -> Result<T, ReadFault> + Send + Sync + 'static,
    ) -> Result<T, ApiError> {
        let inspect = Arc::new(move |reading: &HistoryReader| inspect(reading).map(Erased::new));
        self.run_available(inspect).await.map(Erased::restore)
    }

    async fn run_available(&self, inspect: RepeatableRead) -> Result<Erased, ApiError> {
        let run = |access| {
            let inspect = Arc::clone(&inspect);
            self.run(access, Box::new(move |reading| inspect(reading)))
        };
        let (started, is_cold) = oneshot::channel();
        let mut whole = run(Some(ColdAccess { calculation: None, started: Some(started) }));
        let partial = async {
            if is_cold.await.is_err() {
                // The read has ended without a request to the object store.
                return std::future::pending().await;
            }
            loop {
                tokio::time::sleep(ARCHIVE_PARTIAL_AFTER).await;
                if let Ok(partial) = run(None).await {
                    return partial;
                }
            }
        };
        let outcome = tokio::select! {
            biased;
            outcome = &mut whole => outcome,
            partial = partial => Ok(partial),
        };
        match outcome {
            Err(error @ (ApiError::ArchiveUnavailable | ApiError::HistoryLost(_) | ApiError::Overloaded(_))) => {
                run(None).await.or(Err(error))
            }
            outcome => outcome,
        }
    }

    /// Runs a read. If `access` is `None`, the read may not use the object store, and sees only local and cached data.
    fn run(&self, access: Option<ColdAccess>, inspect: Read) -> BoxFuture<'_, Result<Erased, ApiError>> {
        Box::pin(async move {
            let cancel = CancellationToken::new();
            let reading = HistoryReader::new(self.readers.clone(), cancel.clone(), access.is_none());
            let _cancel_guard = cancel.clone().drop_guard();
            let permit = self.permits.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?;
            let gate = Gate::new(self.cold.clone(), permit, access, cancel);
            let read_task = machine::blocking(move || {
                let outcome = gate.guard(|| reading.check().and_then(|()| inspect(&reading)));
                (outcome, reading.last_event())
            });
            let (outcome, last) = read_task.await.map_err(|_| ApiError::ShuttingDown)?;
            let outcome = match outcome {
                Ok(found) => Ok(found),
                Err(ReadFault::Refused(api_error)) => Err(api_error),
                Err(ReadFault::Abandoned) => return Err(ApiError::DeadlineExceeded),
                Err(ReadFault::Store(StoreError::Archive { reason })) => {
                    self.cold.note_failure(reason);
                    return Err(ApiError::ArchiveUnavailable);
                }
                Err(ReadFault::Store(StoreError::HistoryLost { events })) => return Err(ApiError::HistoryLost(events)),
                Err(ReadFault::Store(fault)) => {
                    self.faults.report_read_error(fault);
                    return Err(ApiError::Faulty);
                }
            };
            if let Some(mut published) = self.published.clone() {
                published.wait_for(|now| now.sequence >= last).await.map(drop).map_err(|_| ApiError::ShuttingDown)?;
            }
            outcome
        })
    }
}

type Read = Box<dyn FnOnce(&HistoryReader) -> Result<Erased, ReadFault> + Send>;
type RepeatableRead = Arc<dyn Fn(&HistoryReader) -> Result<Erased, ReadFault> + Send + Sync>;

fn erase<T: Send + 'static>(inspect: impl FnOnce(&HistoryReader) -> Result<T, ReadFault> + Send + 'static) -> Read {
    Box::new(move |reading| inspect(reading).map(Erased::new))
}

/// An error from reading the history.
#[derive(Debug, thiserror::Error)]
pub enum ReadFault {
    /// The request was refused.
    #[error(transparent)]
    Refused(#[from] ApiError),
    /// The caller stopped waiting for the result.
    #[error("the read was cancelled")]
    Abandoned,
    /// The storage failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}
