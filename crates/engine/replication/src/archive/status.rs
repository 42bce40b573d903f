//! The status of archiving on one node.

use std::time::Duration;

use crate::scrub::ScrubStatus;
use counterfoil_core::archive::{EventRange, Horizons};
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_store::archive::ReadCounters;

/// The status of the archive, as one node sees it. It is at most about a second old.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ArchiveStatus {
    /// The configured target.
    pub target: String,
    /// The second target, or an empty string.
    pub second_target: String,
    /// This node's scrub, if it has a target. It omits accepted losses.
    pub scrub: Option<ScrubStatus>,
    /// The volumes that have an object without an intact copy, unless that loss is accepted.
    pub damaged: Vec<EventRange>,
    /// The volumes that have an accepted loss.
    pub lost: Vec<EventRange>,
    /// The number of volumes.
    pub volumes: u64,
    /// The size of all volumes in bytes.
    pub archived_bytes: u64,
    /// The last archived event, or zero.
    pub archived: Sequence,
    /// The time of the last archived event.
    pub archived_time: Timestamp,
    /// The ledger's horizons.
    pub horizons: Horizons,
    /// The ledger's key window. `None` means unlimited.
    pub key_window: Option<Duration>,
    /// The last event that this node no longer has locally, or zero.
    pub pruned: Sequence,
    /// The size of this node's full journal segments in bytes.
    pub local_bytes: u64,
    /// The size of the full segments that are not archived yet, in bytes. Less than one volume is normal.
    pub waiting_bytes: u64,
    /// The archive lag: how long the oldest volume that is not archived has been ready for upload. Zero if none is
    /// ready. It counts from this node's start at the earliest.
    pub lag: Duration,
    /// The number of failed attempts to upload or to prune since this node started.
    pub failures: u64,
    /// Why this node's last attempt to upload or to prune failed. `None` once an attempt has succeeded.
    pub failure: Option<String>,
    /// The counters of this node's reads from the archive.
    pub reads: ReadCounters,
}

impl ArchiveStatus {
    /// Returns what requires an operator's attention.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        self.failure.clone().or_else(|| self.scrub.as_ref()?.problem())
    }
}
