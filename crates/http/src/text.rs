//! Room for what is read and written as text, and for turning it into messages and back.
//!
//! JSON is several times as large as the message, and takes more memory again while it is read. So all that is held at one time
//! has a bound here, whoever sends or asks for it; and large ones are worked on apart from the threads on which the node
//! hears the others.

use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::DropGuard;

use crate::refusal::Refusal;
use counterfoil_machine as machine;

/// Bytes of requests and answers that are held at one time: several of the largest.
const BYTES_MAX: usize = 256 << 20;
/// Larger ones are worked on apart.
const LARGE: usize = 64 << 10;
/// Large ones that are worked on at one time; more wait.
const LARGE_AT_ONCE: usize = 2;

/// The room. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Room {
    bytes: Arc<Semaphore>,
    large: Arc<Semaphore>,
}

/// A place in the room, as long as it is kept.
pub type Place = OwnedSemaphorePermit;

impl Default for Room {
    fn default() -> Self {
        Self { bytes: Arc::new(Semaphore::new(BYTES_MAX)), large: Arc::new(Semaphore::new(LARGE_AT_ONCE)) }
    }
}

impl Room {
    /// Takes a place for so many bytes.
    ///
    /// # Errors
    /// When there is none.
    pub fn place(&self, bytes: usize) -> Result<Place, Refusal> {
        let full = || Refusal::overloaded("requests and answers under way");
        let count = u32::try_from(bytes).map_err(|_| full())?;
        self.bytes.clone().try_acquire_many_owned(count).map_err(|_| full())
    }

    /// Does what takes as long as so many bytes do.
    ///
    /// # Errors
    /// When the node is stopping.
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

    /// Text that keeps its place until it is written. `written` is dropped then, too.
    ///
    /// # Errors
    /// When there is no place.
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
        let half = room.keep(vec![0; BYTES_MAX / 2 + 1], None).expect("there is room");
        assert!(room.place(BYTES_MAX / 2).is_err());
        drop(half.clone());
        assert!(room.place(BYTES_MAX / 2).is_err(), "a part of it is still to be written");
        drop(half);
        assert!(room.place(BYTES_MAX).is_ok());
        assert_eq!(room.work(LARGE + 1, || 7).await, Ok(7));
    }
}
