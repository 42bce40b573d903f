//! Why replication did not do what the server asked of it.

use crate::types::{Node, NodeId};

/// Why a proposal has no answer. Each is safe to send again, to the node that leads: a command
/// takes effect once, however often it is proposed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// Another node leads, or none is known to.
    #[error("this node does not lead")]
    NotLeader {
        /// Who does, as far as this node knows.
        leader: Option<(NodeId, Node)>,
    },
    /// Too many proposals are in flight, too much waits for the disk, or this one is larger than
    /// [`PROPOSAL_BYTES_MAX`](crate::config::PROPOSAL_BYTES_MAX); nothing was queued.
    #[error("too many proposals in flight")]
    Overloaded,
    /// This node leads but cannot reach a majority. A proposal that was accepted before may still
    /// be committed.
    #[error("no majority of the cluster can be reached")]
    Unavailable,
    /// The node is stopping.
    #[error("the node is shutting down")]
    ShuttingDown,
}

/// Why a read cannot be answered as fresh as was asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// Nobody is known to lead, or the leader did not confirm its leadership. Retry.
    #[error("no leader could confirm the read")]
    NoLeader,
    /// The state asked for was not reached in time. Retry.
    #[error("the state was not reached in time")]
    TimedOut,
    /// Too many reads are waiting.
    #[error("too many reads are waiting")]
    Overloaded,
    /// The node is stopping.
    #[error("the node is shutting down")]
    ShuttingDown,
}

/// Why the membership did not change.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    /// Another node leads, or none is known to.
    #[error("this node does not lead")]
    NotLeader {
        /// Who does, as far as this node knows.
        leader: Option<(NodeId, Node)>,
    },
    /// This node leads but cannot reach a majority.
    #[error("no majority of the cluster can be reached")]
    Unavailable,
    /// The change is not possible.
    #[error("{0}")]
    Refused(String),
    /// The node has too little of the log to be given a vote. It is being sent the rest.
    #[error("node {node} is {behind} log entries behind; it gets a vote when it has caught up")]
    NotInSync {
        /// Which.
        node: NodeId,
        /// How far it is behind.
        behind: u64,
    },
    /// The node is stopping.
    #[error("the node is shutting down")]
    ShuttingDown,
}
