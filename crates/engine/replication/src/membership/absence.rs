//! Tracks which nodes are missing from the cluster, and why.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use crate::types::{Node, NodeId};

/// The reason a node is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Absence {
    /// The node is configured but is not a member, because the cluster formed without it.
    NotMember,
    /// This node is waiting to be added to a cluster that has already formed.
    AwaitingAdd,
    /// The node is configured but does not respond, and the cluster has not formed yet.
    Awaited,
    /// The node is a member, but there has been no contact with it since this node started.
    NeverContacted,
    /// The node is a member, but contact with it was lost.
    Lost,
}

impl Absence {
    /// Returns whether the reason applies to members, rather than to nodes outside the cluster.
    pub(crate) fn is_of_member(self) -> bool {
        matches!(self, Self::NeverContacted | Self::Lost)
    }
}

impl std::fmt::Display for Absence {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::NotMember => {
                "it is configured here but is not a member, because the cluster formed without it. Add it with \
                 `ctl cluster add`, or remove it from cluster.members"
            }
            Self::AwaitingAdd => {
                "it is waiting to be added: the other nodes formed a cluster without it. Add it with `ctl \
                 cluster add`"
            }
            Self::Awaited => "it does not respond; the cluster forms once enough of its members are running",
            Self::NeverContacted => "it has not responded since this node started",
            Self::Lost => "it has stopped responding",
        })
    }
}

/// A node that is missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingNode {
    /// Its expected addresses.
    pub node: Node,
    /// Why it is missing.
    pub why: Absence,
}

/// The nodes that are missing, as seen by this node.
#[derive(Debug, Default)]
pub(crate) struct MissingNodes(Mutex<BTreeMap<NodeId, MissingNode>>);

impl MissingNodes {
    pub fn absent(&self) -> BTreeMap<NodeId, MissingNode> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Replaces the set of missing nodes and logs the changes.
    pub fn set(&self, now: BTreeMap<NodeId, MissingNode>) {
        let before = std::mem::replace(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner), now.clone());
        for (id, MissingNode { node, why }) in &now {
            if before.get(id).map(|absent| absent.why) != Some(*why) {
                tracing::warn!(node = id, at = node.raft, "a node is missing: {why}");
            }
        }
        for id in before.keys().filter(|id| !now.contains_key(id)) {
            tracing::info!(node = id, "a node is no longer missing");
        }
    }
}
