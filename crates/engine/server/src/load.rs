//! A node's load and capacity: request counters, permit pools and free disk space.

use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::counters::RequestCounters;
use crate::history::ColdPool;
use crate::limits::ServerConfig;
pub use crate::pool::Pool;
use counterfoil_machine as machine;
use counterfoil_proto::gateway::WebSocketCounters;
use counterfoil_store::Disk;

/// Pause between two measurements of the free disk space.
const DISK_SPACE_INTERVAL: Duration = Duration::from_secs(5);

/// How long a measurement may take before the free disk space is reported as unknown.
const DISK_SPACE_TIMEOUT: Duration = Duration::from_secs(2);

/// The last measurement of the free space on a node's disk. Cheap to clone; clones share the measurement.
#[derive(Debug, Clone, Default)]
pub struct DiskSpace(watch::Sender<Option<u64>>);

impl DiskSpace {
    /// Returns the free bytes, or `None` if the operating system does not report them in time. Never blocks.
    #[must_use]
    pub fn free(&self) -> Option<u64> {
        *self.0.borrow()
    }

    pub(crate) fn set(&self, free: Option<u64>) {
        self.0.send_replace(free);
    }

    /// Measures the free space in `directory` periodically, until the node stops. Measurements run one at a time on the
    /// blocking pool, so a stalled file system blocks only one thread.
    pub async fn monitor(self, disk: Disk, directory: PathBuf) {
        loop {
            let (disk, path) = (disk.clone(), directory.clone());
            let mut measuring = pin!(machine::blocking(move || disk.free_bytes(&path).ok()));
            let measured = if let Ok(measured) = timeout(DISK_SPACE_TIMEOUT, &mut measuring).await {
                measured
            } else {
                tracing::warn!(directory = %directory.display(), "measuring free space has stalled; check the disk");
                self.set(None);
                measuring.await
            };
            self.set(measured.ok().flatten());
            sleep(DISK_SPACE_INTERVAL).await;
        }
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
    /// Permits for reads of the archive.
    pub cold_reads: ColdPool,
    /// The metrics of the WebSocket gateway.
    pub websockets: Arc<WebSocketCounters>,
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
            cold_reads: ColdPool::new(config.archive_reads_max),
            websockets: Arc::default(),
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
