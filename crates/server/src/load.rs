//! How much a node has to do, and how much room it has: what it counts, the places that clients take, its disk.

use std::path::PathBuf;
use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::limits::ServerConfig;
use crate::metrics::counters::RequestCounters;
use counterfoil_store::Disk;

/// Places of one kind. Cheap to clone; clones share them.
#[derive(Debug, Clone)]
pub struct Pool {
    free: Arc<Semaphore>,
    size: usize,
}

impl Pool {
    /// As many free places.
    #[must_use]
    pub fn new(size: usize) -> Self {
        let size = size.min(Semaphore::MAX_PERMITS);
        Self { free: Arc::new(Semaphore::new(size)), size }
    }

    /// Takes places, until what it returns is dropped; `None` when there are not so many.
    #[must_use]
    pub fn take(&self, count: usize) -> Option<OwnedSemaphorePermit> {
        self.free.clone().try_acquire_many_owned(u32::try_from(count).ok()?).ok()
    }

    /// Takes one place, once there is one.
    pub async fn wait(&self) -> Option<OwnedSemaphorePermit> {
        self.free.clone().acquire_owned().await.ok()
    }

    /// How many there are, taken or not.
    #[must_use]
    pub const fn size(&self) -> usize {
        self.size
    }

    /// How many are taken.
    #[must_use]
    pub fn taken(&self) -> usize {
        self.size.saturating_sub(self.free.available_permits())
    }
}

/// Tells how much room there is on a node's disk. Cheap to clone.
#[derive(Debug, Clone)]
pub struct DiskSpace {
    /// The disk.
    pub disk: Disk,
    /// The data folder.
    pub folder: PathBuf,
}

impl DiskSpace {
    /// Bytes that are free; `None` when the system does not say. It knows without asking the disk, so that this takes
    /// a microsecond.
    #[must_use]
    pub fn free(&self) -> Option<u64> {
        self.disk.free_bytes(&self.folder).ok()
    }
}

/// What a node has to do, and with what. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Load {
    /// What was counted.
    pub tally: RequestCounters,
    /// Connections of clients by gRPC.
    pub connections: Pool,
    /// Calls under way.
    pub calls: Pool,
    /// Streams.
    pub streams: Pool,
    /// Commands that wait for their outcome at the leader; a large one takes several places.
    pub commands: Pool,
    /// Its disk.
    pub disk: DiskSpace,
}

impl Load {
    /// Of a node with these limits.
    #[must_use]
    pub fn new(config: &ServerConfig, disk: DiskSpace) -> Self {
        Self {
            tally: RequestCounters::default(),
            connections: Pool::new(config.connections_max),
            calls: Pool::new(config.calls_max),
            streams: Pool::new(config.streams_max),
            commands: Pool::new(config.sequencer.queue_commands_max),
            disk,
        }
    }

    /// Every pool by its name.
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
