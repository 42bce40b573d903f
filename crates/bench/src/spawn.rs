//! A cluster of the bench's own.

use std::fmt::Display;
use std::path::Path;

use counterfoil_client::Client;
use counterfoil_devcluster::{ClusterError, Layout, Nodes, wait_until_ready};
use tempfile::TempDir;

use crate::BenchError;

const NODES: u16 = 3;
/// The first port; far from those of `dev`, whose cluster may run beside it.
const PORT: u16 = 17_401;

/// Three nodes in a scratch folder. They end, and the folder goes, when it is stopped.
pub struct Spawned {
    nodes: Nodes,
    folder: TempDir,
}

impl Spawned {
    /// Starts them with a folder in `parent`, and waits until they are ready.
    pub async fn start(parent: &Path, secure: bool) -> Result<(Self, Client, Layout), BenchError> {
        let folder = tempfile::Builder::new().prefix("counterfoil-bench-").tempdir_in(parent);
        let folder = folder.map_err(|source| BenchError::File { path: parent.to_owned(), source })?;
        let dir = folder.path().to_owned();
        let layout = Layout { dir, nodes: NODES, client_port: PORT, secure, console: false };
        layout.prepare()?;
        let mut spawned = Self { nodes: Nodes::start(layout.clone(), quiet)?, folder };
        let ready = tokio::select! {
            error = spawned.nodes.first_to_end() => Err(error),
            ready = wait_until_ready(&layout) => ready,
        };
        match ready {
            Ok((client, _)) => Ok((spawned, client, layout)),
            Err(error) => {
                spawned.stop().await;
                Err(spawned.with_logs(error))
            }
        }
    }

    /// Waits until one of them ends, which none does by itself.
    pub async fn ended(&mut self) -> BenchError {
        let error = self.nodes.first_to_end().await;
        self.with_logs(error)
    }

    /// Keeps the folder, so that the nodes' logs can say what happened.
    fn with_logs(&mut self, error: ClusterError) -> BenchError {
        self.folder.disable_cleanup(true);
        BenchError::Run(format!("{error}; the nodes' logs are in {}", self.folder.path().display()))
    }

    /// Their process ids.
    pub fn pids(&self) -> Vec<(u16, u32)> {
        self.nodes.pids().collect()
    }

    /// Ends them.
    pub async fn stop(&mut self) {
        self.nodes.stop().await;
    }
}

fn quiet(_: &dyn Display) {}
