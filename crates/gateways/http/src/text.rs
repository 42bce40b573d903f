//! The memory and CPU budget for JSON requests and responses.
//!
//! JSON is several times larger than protobuf, and parsing it uses more memory still. The total held at one time is
//! therefore bounded across all clients. Large messages are converted on the blocking pool, so that they do not delay
//! the threads that handle peer traffic.

use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::DropGuard;

use crate::error::HttpError;
use counterfoil_machine as machine;

/// The maximum total size of the requests and responses in memory at one time, in bytes. Several messages of the
/// maximum size fit.
const BYTES_MAX: usize = 256 << 20;
/// Messages larger than this are converted on the blocking pool.
const LARGE: usize = 64 << 10;
/// The maximum number of concurrent large conversions. Further ones wait.
const LARGE_CONVERSIONS_MAX: usize = 2;

/// The shared budget. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Budget {
    bytes: Arc<Semaphore>,
    large: Arc<Semaphore>,
}

/// A share of the memory budget, released when dropped.
pub type Reservation = OwnedSemaphorePermit;

impl Default for Budget {
    fn default() -> Self {
        Self { bytes: Arc::new(Semaphore::new(BYTES_MAX)), large: Arc::new(Semaphore::new(LARGE_CONVERSIONS_MAX)) }
    }
}

impl Budget {
    /// Reserves `bytes` bytes of the budget.
    ///
    /// # Errors
    /// Returns an `OVERLOADED` error if the budget is exhausted.
    pub fn reservation(&self, bytes: usize) -> Result<Reservation, HttpError> {
        let full = || HttpError::overloaded("requests and responses in flight");
        let count = u32::try_from(bytes).map_err(|_| full())?;
        self.bytes.clone().try_acquire_many_owned(count).map_err(|_| full())
    }

    /// Runs a conversion of `bytes` bytes: inline if it is small, or else on the blocking pool.
    ///
    /// # Errors
    /// Returns an error if the node is stopping.
    pub async fn work<T: Send + 'static>(
        &self,
        bytes: usize,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, HttpError> {
        if bytes <= LARGE {
            return Ok(work());
        }
        let _turn = self.large.acquire().await.map_err(|_| HttpError::interrupted())?;
        machine::blocking(work).await.map_err(|_| HttpError::interrupted())
    }

    /// Returns `text` as bytes that hold their share of the budget until they are written. The guard `written` is
    /// dropped when that share is released.
    ///
    /// # Errors
    /// Returns an `OVERLOADED` error if the budget is exhausted.
    pub fn keep(&self, text: Vec<u8>, written: Option<DropGuard>) -> Result<Bytes, HttpError> {
        let reservation = self.reservation(text.len())?;
        Ok(Bytes::from_owner(BudgetedBytes { text, _reservation: reservation, _written: written }))
    }
}

struct BudgetedBytes {
    text: Vec<u8>,
    _reservation: Reservation,
    _written: Option<DropGuard>,
}

impl AsRef<[u8]> for BudgetedBytes {
    fn as_ref(&self) -> &[u8] {
        &self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn response_holds_budget_until_written() {
        let budget = Budget::default();
        let half = budget.keep(vec![0; BYTES_MAX / 2 + 1], None).expect("within the budget");
        assert!(budget.reservation(BYTES_MAX / 2).is_err());
        drop(half.clone());
        assert!(budget.reservation(BYTES_MAX / 2).is_err(), "the share is held until the last clone is dropped");
        drop(half);
        assert!(budget.reservation(BYTES_MAX).is_ok());
        assert_eq!(budget.work(LARGE + 1, || 7).await, Ok(7));
    }
}
