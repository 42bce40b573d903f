//! The memory and CPU budget for JSON requests and responses.
//!
//! JSON is several times larger than protobuf, and parsing it uses more memory still. The total held at one time is
//! therefore bounded across all clients. Large messages are converted on the blocking pool, so that they do not delay
//! the threads that handle peer traffic.

use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::DropGuard;

use crate::refusal::Refusal;
use counterfoil_machine as machine;

/// The total size of requests and responses held at one time: several of the largest.
const BYTES_MAX: usize = 256 << 20;
/// Messages larger than this are converted on the blocking pool.
const LARGE: usize = 64 << 10;
/// The maximum number of concurrent large conversions. Further ones wait.
const LARGE_AT_ONCE: usize = 2;

/// The shared budget. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Room {
    bytes: Arc<Semaphore>,
    large: Arc<Semaphore>,
}

/// A share of the memory budget, released when dropped.
pub type Place = OwnedSemaphorePermit;

impl Default for Room {
    fn default() -> Self {
        Self { bytes: Arc::new(Semaphore::new(BYTES_MAX)), large: Arc::new(Semaphore::new(LARGE_AT_ONCE)) }
    }
}

impl Room {
    /// Reserves `bytes` bytes of the budget.
    ///
    /// # Errors
    /// Returns an `OVERLOADED` error if the budget is exhausted.
    pub fn place(&self, bytes: usize) -> Result<Place, Refusal> {
        let full = || Refusal::overloaded("requests and responses in flight");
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
    ) -> Result<T, Refusal> {
        if bytes <= LARGE {
            return Ok(work());
        }
        let _turn = self.large.acquire().await.map_err(|_| Refusal::interrupted())?;
        machine::blocking(work).await.map_err(|_| Refusal::interrupted())
    }

    /// Returns `text` as bytes that hold their share of the budget until they are written. `written` is dropped at the
    /// same time.
    ///
    /// # Errors
    /// Returns an `OVERLOADED` error if the budget is exhausted.
    pub fn keep(&self, text: Vec<u8>, written: Option<DropGuard>) -> Result<Bytes, Refusal> {
        let place = self.place(text.len())?;
        Ok(Bytes::from_owner(Kept { text, _place: place, _written: written }))
    }
}

struct Kept {
    text: Vec<u8>,
    _place: Place,
    _written: Option<DropGuard>,
}

impl AsRef<[u8]> for Kept {
    fn as_ref(&self) -> &[u8] {
        &self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn what_is_kept_takes_its_place_until_it_is_written() {
        let room = Room::default();
        let half = room.keep(vec![0; BYTES_MAX / 2 + 1], None).expect("within the budget");
        assert!(room.place(BYTES_MAX / 2).is_err());
        drop(half.clone());
        assert!(room.place(BYTES_MAX / 2).is_err(), "the share is held until the last clone is dropped");
        drop(half);
        assert!(room.place(BYTES_MAX).is_ok());
        assert_eq!(room.work(LARGE + 1, || 7).await, Ok(7));
    }
}
