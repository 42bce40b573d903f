//! A pool of permits that bounds the concurrent use of a resource.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// A pool of permits for one resource. Cheap to clone; clones share the permits.
#[derive(Debug, Clone)]
pub struct Pool {
    free: Arc<Semaphore>,
    size: usize,
}

impl Pool {
    /// Creates a pool with `size` permits.
    #[must_use]
    pub fn new(size: usize) -> Self {
        let size = size.min(Semaphore::MAX_PERMITS);
        Self { free: Arc::new(Semaphore::new(size)), size }
    }

    /// Acquires `count` permits, held until the result is dropped. Returns `None` if too few are free.
    #[must_use]
    pub fn take(&self, count: usize) -> Option<OwnedSemaphorePermit> {
        self.free.clone().try_acquire_many_owned(u32::try_from(count).ok()?).ok()
    }

    /// Waits for one permit and acquires it.
    pub async fn wait(&self) -> Option<OwnedSemaphorePermit> {
        self.free.clone().acquire_owned().await.ok()
    }

    /// Returns the total number of permits.
    #[must_use]
    pub const fn size(&self) -> usize {
        self.size
    }

    /// Returns the number of permits in use.
    #[must_use]
    pub fn taken(&self) -> usize {
        self.size.saturating_sub(self.free.available_permits())
    }
}
