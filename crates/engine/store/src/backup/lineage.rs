//! The history to which a backup belongs.

use serde::{Deserialize, Serialize};

use super::manifest::{Manifest, hex128};
use crate::identity::ClusterId;
use counterfoil_core::archive::Fork;

/// A cluster and its timeline. Two restores under one name differ only in the timeline.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Lineage {
    /// The cluster id, in hexadecimal.
    pub cluster: String,
    /// The timeline's id, in hexadecimal; `None` for the original timeline.
    pub timeline: Option<String>,
}

impl Lineage {
    /// Returns the lineage of a cluster whose ledger has these forks.
    #[must_use]
    pub fn new(cluster: ClusterId, forks: &[Fork]) -> Self {
        Self { cluster: hex128(cluster.0), timeline: forks.last().map(|fork| hex128(fork.timeline.id)) }
    }

    /// Returns the lineage of a backup.
    #[must_use]
    pub fn of(manifest: &Manifest) -> Self {
        Self { cluster: manifest.cluster.clone(), timeline: manifest.timelines.last().map(|it| it.id.clone()) }
    }
}

impl std::fmt::Display for Lineage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.timeline {
            Some(id) => f.write_str(id),
            None => write!(f, "{}-original", self.cluster),
        }
    }
}
