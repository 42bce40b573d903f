//! Automatic replacement: a node that lost its disk returns at its old address under a new id. The new id is the
//! *successor* of the node's old id.
//!
//! The new id is the configured id plus a multiple of [`SUCCESSOR_STEP`]: node 3 becomes 103, then 203. Nodes that lose
//! their disks at the same time therefore choose different ids without coordination. Safety does not depend on this
//! choice: the leader never adds an id that was used before, and the successor becomes a voter through an ordinary
//! membership change, which requires a majority of the old voters.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::sleep;

use crate::errors::MembershipError;
use crate::fault::Fault;
use crate::health::status;
use crate::replica::Replica;
use crate::transport::peers::Peers;
use crate::transport::service::Service;
use crate::transport::wire;
use crate::types::{Node, NodeId};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::identity::DiskId;

/// The difference between a member's id and its successor's id. If nodes are identified by `node.host`, the configured
/// ids must be lower than this number.
pub const SUCCESSOR_STEP: u64 = 100;

/// Interval between discovery rounds.
pub const DISCOVER_EVERY: Duration = Duration::from_millis(500);

/// Returns whether `new` is an id that node `old` would adopt after losing its disk one or more times.
#[must_use]
pub fn is_successor_of(new: NodeId, old: NodeId) -> bool {
    new > old && (new - old).is_multiple_of(SUCCESSOR_STEP)
}

/// Chooses the id for a node that has an empty log on `disk` and currently uses `id`.
fn choose(id: NodeId, disk: DiskId, discovery: &pb::DiscoverResponse) -> NodeId {
    let disk = wire::disk(disk);
    // A member without a recorded disk id may be this node: a cluster of five can form without one of its members,
    // whose disk id is then unknown.
    let is_mine = |member: &pb::KnownMember| member.disk.is_empty() || member.disk == disk;
    let is_free = |id: &NodeId| match discovery.members.iter().find(|member| member.node == *id) {
        Some(member) => is_mine(member),
        None => !discovery.used_ids.contains(id),
    };
    std::iter::successors(Some(id), |id| id.checked_add(SUCCESSOR_STEP)).find(is_free).unwrap_or(id)
}

impl Peers {
    /// Returns the id that this node, whose log is empty, must use according to the nodes in `others`. Returns the
    /// current id if none of them belongs to a cluster.
    pub async fn discover_own_id(&self, others: &BTreeMap<NodeId, Node>) -> NodeId {
        let replies = join_all(others.iter().map(|(&id, node)| self.discover(id, node))).await;
        let newest =
            replies.into_iter().flatten().max_by_key(|discovery| discovery.membership_id.map(wire::parse_log_id));
        newest.map_or(self.me(), |discovery| choose(self.me(), self.disk(), &discovery))
    }

    /// Queries whichever node runs at the address of member `id`.
    async fn discover(&self, id: NodeId, node: &Node) -> Option<pb::DiscoverResponse> {
        let request = pb::DiscoverRequest { header: Some(self.route(id).header()) };
        let reply = self.call_any_version(id, node, self.config().call_timeout, &request).await;
        reply.inspect_err(|status| tracing::debug!(%node, %status, "discovery request failed")).ok()
    }
}

impl Service {
    /// Returns this node's id and the members that it knows.
    pub(crate) fn known_members(&self) -> pb::DiscoverResponse {
        let membership = status::metrics(&self.raft).membership_config;
        let known_member = |(&id, node): (&NodeId, &Node)| {
            let disk = node.disk.or_else(|| self.peers.roster().disk(id));
            pb::KnownMember { node: id, disk: disk.map(wire::disk).unwrap_or_default() }
        };
        pb::DiscoverResponse {
            node: self.peers.me(),
            membership_id: membership.log_id().map(wire::log_id),
            members: membership.nodes().map(known_member).collect(),
            used_ids: self.receiver.apply().member_ids().used.into_iter().collect(),
        }
    }
}

impl Replica {
    /// On the leader, replaces each member whose successor responds at its address, until the node shuts down.
    ///
    /// # Errors
    /// Never fails. The task ends with the node.
    pub async fn replace_by_successors(&self) -> Result<(), Fault> {
        loop {
            sleep(DISCOVER_EVERY).await;
            if !self.leadership().borrow().serving {
                continue;
            }
            let status = self.status();
            for (&old, member) in status.members.iter().filter(|(id, _)| **id != status.node) {
                let found = self.shared.peers.discover(old, &member.node).await;
                // A host name may briefly resolve to an unrelated node that took over the IP address.
                let Some(new) = found.map(|found| found.node).filter(|new| is_successor_of(*new, old)) else {
                    continue;
                };
                match self.replace_in_place(old, new, &member.node, member.voter).await {
                    Ok(()) => tracing::warn!(
                        old,
                        new,
                        "a node that lost its disk was replaced by the new node at its address"
                    ),
                    Err(MembershipError::NotInSync { .. }) => {}
                    Err(error) => {
                        tracing::warn!(old, new, %error, "failed to replace a node that lost its disk; will retry")
                    }
                }
            }
        }
    }

    /// Replaces `old` with `new`. Every step is idempotent, so the next round or the next leader can resume.
    async fn replace_in_place(&self, old: NodeId, new: NodeId, at: &Node, votes: bool) -> Result<(), MembershipError> {
        self.add_member(new, Node::at(&at.raft, &at.client)).await?;
        if votes { self.replace(old, new).await } else { self.remove(old).await }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn id_is_kept_unless_it_belongs_to_another_disk() {
        let (mine, lost) = (DiskId(1), DiskId(2));
        let chosen = |id, members: &[(NodeId, Option<DiskId>)], used: &[NodeId]| {
            let discovery = |&(node, disk): &(_, Option<_>)| pb::KnownMember {
                node,
                disk: disk.map(wire::disk).unwrap_or_default(),
            };
            let (members, used_ids) = (members.iter().map(discovery).collect(), used.to_vec());
            choose(id, mine, &pb::DiscoverResponse { members, used_ids, ..Default::default() })
        };
        assert_eq!(chosen(3, &[], &[]), 3, "there is no cluster yet");
        assert_eq!(chosen(3, &[(3, Some(mine))], &[3]), 3, "the cluster has just formed");
        assert_eq!(chosen(3, &[(3, None)], &[3]), 3, "the cluster formed before this node started");
        assert_eq!(chosen(4, &[(3, Some(lost))], &[3]), 4, "an additional node");
        assert_eq!(chosen(3, &[(3, Some(lost))], &[]), 103, "the membership is not applied yet");
        assert_eq!(chosen(3, &[(103, Some(lost))], &[3, 103]), 203, "the disk was lost again");
        assert_eq!(chosen(103, &[(3, Some(lost)), (103, Some(mine))], &[3, 103]), 103, "the node has just been added");
    }

    #[test]
    fn successor_is_a_later_id_of_the_same_member() {
        assert!(is_successor_of(103, 3) && is_successor_of(203, 3) && is_successor_of(203, 103));
        assert!(!is_successor_of(3, 3) && !is_successor_of(3, 103) && !is_successor_of(102, 3));
    }
}
