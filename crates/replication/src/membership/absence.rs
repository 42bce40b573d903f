//! The nodes that are missing, and why.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use crate::types::{Node, NodeId};

/// Why a node is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Absence {
    /// It is configured, and does not belong to the cluster, which formed without it.
    NotMember,
    /// It is this node, which waits to be taken in by a cluster that has formed.
    NotTakenIn,
    /// It is configured, and does not answer, so that there is no cluster yet.
    Awaited,
    /// It is a member, and was not heard of since this node started.
    NeverHeard,
    /// It is a member, and is not heard of any more.
    Lost,
}

impl std::fmt::Display for Absence {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::NotMember => {
                "it is configured here and is no member: the cluster formed without it. Add it by `ctl cluster add`, or \
                 take it out of cluster.members"
            }
            Self::NotTakenIn => {
                "it waits to be taken in: the others belong to a cluster of which it is no member. Add it by `ctl cluster add`"
            }
            Self::Awaited => "it does not answer; the cluster forms when enough of its members are there",
            Self::NeverHeard => "it was not heard of since this node started",
            Self::Lost => "it is not heard of any more",
        })
    }
}

/// A node that is missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Absent {
    /// Where it is to be.
    pub node: Node,
    /// Why it is missing.
    pub why: Absence,
}

/// The nodes that are missing, as this one sees it.
#[derive(Debug, Default)]
pub(crate) struct Presence(Mutex<BTreeMap<NodeId, Absent>>);

impl Presence {
    pub fn absent(&self) -> BTreeMap<NodeId, Absent> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Takes over what is missing now, and tells what has changed.
    pub fn set(&self, now: BTreeMap<NodeId, Absent>) {
        let before = std::mem::replace(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner), now.clone());
        for (id, Absent { node, why }) in &now {
            if before.get(id).map(|absent| absent.why) != Some(*why) {
                tracing::warn!(node = id, at = node.raft, "a node is missing: {why}");
            }
        }
        for id in before.keys().filter(|id| !now.contains_key(id)) {
            tracing::info!(node = id, "a node that was missing is there");
        }
    }
}
