//! Flow control: a limit on the bytes that wait in one direction of a connection.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The minimum size charged per message, which also bounds the number of messages.
const MESSAGE_BYTES_MIN: usize = 128;

/// A number of bytes that queued messages share. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Window {
    free: Arc<Semaphore>,
    bytes: u32,
}

/// A message's share of a window, released when dropped.
pub type Share = OwnedSemaphorePermit;

impl Window {
    pub fn new(bytes: u32) -> Self {
        Self { free: Arc::new(Semaphore::new(bytes as usize)), bytes }
    }

    /// Returns the number of shares that can exist at once. A channel with this capacity never blocks.
    pub const fn messages_max(&self) -> usize {
        self.bytes as usize / MESSAGE_BYTES_MIN
    }

    /// Waits for room, in order of arrival. A message that is larger than the window occupies all of it.
    pub async fn reserve(&self, bytes: usize) -> Share {
        self.free.clone().acquire_many_owned(self.charge(bytes)).await.expect("the semaphore is never closed")
    }

    /// Returns a share if the window has room now.
    pub fn try_reserve(&self, bytes: usize) -> Option<Share> {
        self.free.clone().try_acquire_many_owned(self.charge(bytes)).ok()
    }

    fn charge(&self, bytes: usize) -> u32 {
        bytes.clamp(MESSAGE_BYTES_MIN, self.bytes as usize) as u32
    }
}
