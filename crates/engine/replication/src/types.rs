//! The basic types of replication, and openraft's type configuration.

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use openraft::impls::leader_id_std;
use openraft::type_config::alias;

use counterfoil_core::Effects;
use counterfoil_core::types::{LogIndex, Sequence, Stamp, Term, Timestamp};
use counterfoil_machine::Instant;
use counterfoil_store::identity::DiskId;

/// The id of a cluster member, assigned by the operator. An id is never reused.
pub type NodeId = u64;

/// A member's addresses and disk id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Node {
    /// `host:port` of its Raft traffic.
    pub raft: String,
    /// `host:port` of its client API (gRPC).
    pub client: String,
    /// The id of the disk that holds its log and vote, once known. No other disk is accepted under this node id.
    pub disk: Option<DiskId>,
}

impl Node {
    /// Creates a member with the given addresses and an unknown disk id.
    #[must_use]
    pub fn at(raft: impl Into<String>, client: impl Into<String>) -> Self {
        Self { raft: raft.into(), client: client.into(), disk: None }
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (clients: {})", self.raft, self.client)
    }
}

/// The first byte of a log entry that is a proposal.
pub(crate) const TAG_PROPOSAL: u8 = 1;

/// A proposal in its canonical encoding ([`counterfoil_core::command::Proposal`]). Replication treats it as opaque.
#[derive(Clone, PartialEq, Eq)]
pub struct ProposalBytes {
    /// The tag byte followed by the proposal, ready for use as a log entry.
    tagged: Bytes,
}

impl ProposalBytes {
    /// Copies an encoded proposal.
    #[must_use]
    pub fn new(proposal: &[u8]) -> Self {
        let mut tagged = Vec::with_capacity(1 + proposal.len());
        tagged.push(TAG_PROPOSAL);
        tagged.extend_from_slice(proposal);
        Self { tagged: tagged.into() }
    }

    /// Wraps a log entry's bytes, which start with the tag.
    pub(crate) fn from_tagged(tagged: Bytes) -> Self {
        debug_assert_eq!(tagged.first(), Some(&TAG_PROPOSAL));
        Self { tagged }
    }

    /// Returns the log entry's bytes.
    pub(crate) fn tagged(&self) -> Bytes {
        self.tagged.clone()
    }

    /// Returns the encoded proposal.
    #[must_use]
    pub fn proposal(&self) -> &[u8] {
        &self.tagged[1..]
    }
}

impl fmt::Debug for ProposalBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.proposal().len())
    }
}

impl fmt::Display for ProposalBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.proposal().len())
    }
}

/// This node's applied position. All events up to `sequence` can be read from the journal.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct AppliedPosition {
    /// The term of the last applied entry.
    pub term: Term,
    /// The index of the last applied entry, or zero if there is none.
    pub index: LogIndex,
    /// The last event.
    pub sequence: Sequence,
    /// The ledger's time.
    pub time: Timestamp,
    /// The ledger's next deadline, such as an expiry or a phase change. The leader proposes a tick at that time.
    pub next_deadline: Option<Timestamp>,
}

/// The result of an applied proposal.
#[derive(Debug, Clone)]
pub struct Applied {
    /// The log position and time at which it was applied.
    pub stamp: Stamp,
    /// Its outcomes and records, shared with every stream that delivers them.
    pub effects: Arc<Effects>,
    /// When this node started and finished applying it.
    pub timing: (Instant, Instant),
}

/// The state machine's response to an entry. `None` for entries that are not proposals.
#[derive(Debug, Clone)]
pub struct Reply(pub Option<Applied>);

openraft::declare_raft_types!(
    /// openraft's type configuration. A term has at most one leader, so term and index identify a log entry.
    pub TypeConfig:
        D = ProposalBytes,
        R = Reply,
        NodeId = NodeId,
        Node = Node,
        LeaderId = leader_id_std::LeaderId<u64, NodeId>,
        AsyncRuntime = crate::raft::runtime::Runtime,
);

/// Term and index of an entry.
pub(crate) type LogId = alias::LogIdOf<TypeConfig>;
/// A node's vote: the term, the chosen node, and whether a quorum granted it.
pub(crate) type Vote = alias::VoteOf<TypeConfig>;
/// A log entry.
pub(crate) type Entry = alias::EntryOf<TypeConfig>;
/// Voters and learners.
pub(crate) type Membership = openraft::Membership<NodeId, Node>;
/// A membership and the entry that set it.
pub(crate) type StoredMembership = alias::StoredMembershipOf<TypeConfig>;
/// Snapshot metadata.
pub(crate) type SnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
