//! Automatic bootstrap of a cluster from its configured members.
//!
//! The configured member with the lowest id initializes the cluster, once. That member must be pristine (never part of
//! a cluster), and so must enough *other* members to form a majority on their own (or all other members, if there are
//! too few). Any existing cluster is known to a majority, so at least one of those other members would report it. A
//! member that lost its disk therefore cannot bootstrap a second cluster. The members with higher ids wait to be
//! contacted.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::sleep;
use tonic::Status;

use crate::errors::MembershipError;
use crate::fault::Fault;
use crate::replica::Replica;
use crate::transport::wire;
use crate::types::{Membership, Node, NodeId};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::identity::DiskId;

/// Pause between polls of the peers.
const PAUSE: Duration = Duration::from_millis(100);

/// Returns how many other members must be pristine before the first member initializes the cluster.
fn pristine_needed(members: usize) -> usize {
    (members / 2 + 1).min(members - 1)
}

impl Replica {
    /// Waits until this node belongs to a cluster, and initializes the cluster if this node has the lowest id.
    /// `members` are the configured members, including this node. `check` runs only if this node is about to form the
    /// cluster.
    ///
    /// # Errors
    /// Returns the error of `check`, or [`Fault::Raft`] if Raft has stopped.
    pub async fn bootstrap<E: From<Fault>>(
        &self,
        members: &BTreeMap<NodeId, Node>,
        check: impl Future<Output = Result<(), E>>,
    ) -> Result<(), E> {
        let mut check = Some(check);
        let me = self.shared.peers.me();
        let first = members.keys().next() == Some(&me);
        loop {
            let initialized = self.shared.raft.is_initialized().await;
            if initialized.map_err(|fatal| Fault::Raft(fatal.to_string()))? {
                return Ok(());
            }
            if first && let Some(members) = self.initial_members_if_ready(members).await {
                if let Some(check) = check.take() {
                    check.await?;
                }
                let count = members.len();
                match self.initialize(members).await {
                    Ok(()) if count == 1 => tracing::warn!(
                        "cluster formed with this node alone: it tolerates no failure. Add nodes with `ctl \
                         cluster add`; a node that forms its own cluster under the same name has a separate \
                         ledger"
                    ),
                    Ok(()) => tracing::info!(members = count, "cluster formed"),
                    // This node became part of a cluster in the meantime. The next iteration detects that and returns.
                    Err(MembershipError::Refused(reason)) => {
                        tracing::info!(reason, "this node did not initialize the cluster")
                    }
                    Err(error) => return Err(Fault::Raft(error.to_string()).into()),
                }
            }
            sleep(PAUSE).await;
        }
    }

    /// Returns the initial members if enough peers are pristine and none is initialized. Members that responded have
    /// their disk id set.
    async fn initial_members_if_ready(&self, members: &BTreeMap<NodeId, Node>) -> Option<BTreeMap<NodeId, Node>> {
        let me = self.shared.peers.me();
        let mut members = members.clone();
        let others = members.iter().filter(|(id, _)| **id != me);
        let replies = join_all(others.map(|(&id, node)| async move { (id, self.contact(id, node).await) })).await;
        let mut pristine = 0;
        for (id, contact) in replies {
            let Ok(contact) = contact else { continue };
            if contact.initialized {
                return None;
            }
            pristine += 1;
            members.get_mut(&id)?.disk = Some(contact.disk);
        }
        members.get_mut(&me)?.disk = Some(self.shared.peers.disk());
        (pristine >= pristine_needed(members.len())).then_some(members)
    }

    /// Queries a node's state.
    pub(crate) async fn contact(&self, id: NodeId, node: &Node) -> Result<Contact, Status> {
        let peers = &self.shared.peers;
        let reply = peers.state_of(id, node, peers.config().call_timeout).await.and_then(|response| {
            let disks = |voters: pb::Voters| voters.disks.iter().map(|disk| wire::parse_disk(disk).ok()).collect();
            Ok(Contact {
                follows: response.follows.map(disks),
                initialized: response.initialized,
                disk: wire::parse_disk(&response.disk)?,
                level: response.feature_level,
                hold_level: Some(response.hold_level).filter(|level| *level != 0),
            })
        });
        reply.inspect_err(|status| tracing::debug!(id, %node, %status, "node did not respond"))
    }
}

/// The state that a node reports about itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Contact {
    /// Whether it belongs to a cluster that has formed.
    pub initialized: bool,
    /// The id of its data disk.
    pub disk: DiskId,
    /// The highest feature level that it supports.
    pub level: u32,
    /// The feature level at which it holds the cluster.
    pub hold_level: Option<u32>,
    /// The disk ids of the voters in its log, unless it is one of them.
    follows: Option<Vec<Option<DiskId>>>,
}

impl Contact {
    /// Returns whether the node has no data of another cluster. It may have a part of this cluster's log, because a leader
    /// replicates to a new learner before it commits the change, which a failover can still discard.
    pub fn can_join(&self, membership: &Membership) -> bool {
        let is_member = |disk: &DiskId| membership.nodes().any(|(_, node)| node.disk == Some(*disk));
        let is_ours = |disks: &Vec<Option<DiskId>>| disks.is_empty() || disks.iter().flatten().any(is_member);
        !self.initialized || self.follows.as_ref().is_some_and(is_ours)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_of_others_or_all_of_them_must_be_pristine() {
        assert_eq!([1, 2, 3, 4, 5].map(pristine_needed), [0, 1, 2, 3, 3]);
    }
}
