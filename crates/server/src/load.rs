//! A node's load and capacity: request counters, permit pools and free disk space.

use std::path::PathBuf;
use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::limits::ServerConfig;
use crate::metrics::counters::RequestCounters;
use counterfoil_store::Disk;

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

/// Reports the free space on a node's disk. Cheap to clone.
#[derive(Debug, Clone)]
pub struct DiskSpace {
    /// The disk.
    pub disk: Disk,
    /// The data directory.
    pub directory: PathBuf,
}

impl DiskSpace {
    /// Returns the free bytes, or `None` if the operating system does not report them. This needs no disk I/O and takes
    /// about 1 µs.
    #[must_use]
    pub fn free(&self) -> Option<u64> {
        self.disk.free_bytes(&self.directory).ok()
    }
}

/// A node's load and capacity. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Load {
    /// The request counters.
    pub request_counters: RequestCounters,
    /// Permits for gRPC client connections.
    pub connections: Pool,
    /// Permits for in-flight calls.
    pub calls: Pool,
    /// Permits for open streams.
    pub streams: Pool,
    /// Permits for commands that await their outcome on the leader. A large command holds several.
    pub commands: Pool,
    /// The data disk.
    pub disk: DiskSpace,
}

impl Load {
    /// Creates the counters and pools for a node with these limits.
    #[must_use]
    pub fn new(config: &ServerConfig, disk: DiskSpace) -> Self {
        Self {
            request_counters: RequestCounters::default(),
            connections: Pool::new(config.connections_max),
            calls: Pool::new(config.calls_max),
            streams: Pool::new(config.streams_max),
            commands: Pool::new(config.sequencer.queue_commands_max),
            disk,
        }
    }

    /// Returns every pool with its name.
    #[must_use]
    pub const fn pools(&self) -> [(&'static str, &Pool); 4] {
        [
            ("connections", &self.connections),
            ("calls", &self.calls),
            ("streams", &self.streams),
            ("commands", &self.commands),
        ]
    }
}
