//! A node that lost its disk comes back at its old address under a new id: the successor of the member that it was.
//!
//! Its id is the configured one plus a multiple of [`SUCCESSOR_STEP`]: node 3 becomes 103, then 203. So nodes that lose their
//! disks at once never choose the same id, without having to agree on anything. Safety does not rest on the choice: the
//! leader adds no id that was used, and the vote moves by an ordinary change of the membership, which takes a majority of the
//! old voters.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::sleep;

use crate::errors::MembershipError;
use crate::fault::Fault;
use crate::health::status;
use crate::replica::Replica;
use crate::transport::peers::{Client, Peers};
use crate::transport::service::Service;
use crate::transport::wire;
use crate::types::{Node, NodeId};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::identity::DiskId;

/// Between the id of a member and that of its successor. Configured ids stay below it.
pub const SUCCESSOR_STEP: u64 = 100;

/// Between two rounds of asking who is there.
pub const DISCOVER_EVERY: Duration = Duration::from_millis(500);

/// Whether `new` is an id that the node `old` takes after it lost its disk, once or more often.
#[must_use]
pub fn succeeds(new: NodeId, old: NodeId) -> bool {
    new > old && (new - old).is_multiple_of(SUCCESSOR_STEP)
}

/// The id for a node with an empty log on `disk`, which goes by `id` so far.
fn choose(id: NodeId, disk: DiskId, known: &pb::DiscoverResponse) -> NodeId {
    let disk = wire::disk(disk);
    // A cluster of five forms without its last member, whose disk nobody knows then.
    let is_mine = |member: &pb::KnownMember| member.disk.is_empty() || member.disk == disk;
    let is_free = |id: &NodeId| match known.members.iter().find(|member| member.node == *id) {
        Some(member) => is_mine(member),
        None => !known.used_ids.contains(id),
    };
    std::iter::successors(Some(id), |id| id.checked_add(SUCCESSOR_STEP)).find(is_free).unwrap_or(id)
}

impl Peers {
    /// The id that this node, whose log is empty, has to have by what the nodes at these addresses know. It is the present
    /// one when none of them knows a cluster.
    pub async fn id_to_take(&self, others: &BTreeMap<NodeId, Node>) -> NodeId {
        let answers = join_all(others.iter().map(|(&id, node)| self.discover(id, node))).await;
        let newest = answers.into_iter().flatten().max_by_key(|known| known.membership_id.map(wire::parse_log_id));
        newest.map_or(self.me(), |known| choose(self.me(), self.disk(), &known))
    }

    /// Asks whoever is at the address of the member `id`.
    async fn discover(&self, id: NodeId, node: &Node) -> Option<pb::DiscoverResponse> {
        let request = pb::DiscoverRequest { header: Some(self.route(id).header()) };
        let ask = |mut client: Client| async move { client.discover(request).await };
        let answer = self.ask(id, node, self.config().call_timeout, ask).await;
        answer.inspect_err(|status| tracing::debug!(%node, %status, "nobody is discovered")).ok()
    }
}

impl Service {
    /// Who this node is, and which members it knows.
    pub(crate) fn known_members(&self) -> pb::DiscoverResponse {
        let membership = status::metrics(&self.raft).membership_config;
        let known = |(&id, node): (&NodeId, &Node)| {
            let disk = node.disk.or_else(|| self.peers.roster().disk(id));
            pb::KnownMember { node: id, disk: disk.map(wire::disk).unwrap_or_default() }
        };
        pb::DiscoverResponse {
            node: self.peers.me(),
            membership_id: membership.log_id().map(wire::log_id),
            members: membership.nodes().map(known).collect(),
            used_ids: self.receiver.apply().roll().used.into_iter().collect(),
        }
    }
}

impl Replica {
    /// As the leader, replaces each member at whose address its successor answers, until the node is shut down.
    ///
    /// # Errors
    /// Never; it ends with the node.
    pub async fn replace_by_successors(&self) -> Result<(), Fault> {
        loop {
            sleep(DISCOVER_EVERY).await;
            if !self.leadership().borrow().serving {
                continue;
            }
            let status = self.status();
            for (&old, member) in status.members.iter().filter(|(id, _)| **id != status.node) {
                let found = self.shared.peers.discover(old, &member.node).await;
                // For a while a name may lead to any other node, which got the address.
                let Some(new) = found.map(|found| found.node).filter(|new| succeeds(*new, old)) else { continue };
                match self.replace_in_place(old, new, &member.node, member.voter).await {
                    Ok(()) => tracing::warn!(old, new, "a node that lost its disk was replaced by its successor"),
                    Err(MembershipError::NotInSync { .. }) => {}
                    Err(error) => tracing::warn!(old, new, %error, "a node that lost its disk is not replaced yet"),
                }
            }
        }
    }

    /// Each step can be repeated, so that the next round, or the next leader, goes on where this one stopped.
    async fn replace_in_place(&self, old: NodeId, new: NodeId, at: &Node, votes: bool) -> Result<(), MembershipError> {
        self.add_member(new, Node::at(&at.raft, &at.client)).await?;
        if votes { self.replace(old, new).await } else { self.remove(old).await }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_kept_unless_it_was_another_disks() {
        let (mine, lost) = (DiskId(1), DiskId(2));
        let chosen = |id, members: &[(NodeId, Option<DiskId>)], used: &[NodeId]| {
            let known = |&(node, disk): &(_, Option<_>)| pb::KnownMember {
                node,
                disk: disk.map(wire::disk).unwrap_or_default(),
            };
            let (members, used_ids) = (members.iter().map(known).collect(), used.to_vec());
            choose(id, mine, &pb::DiscoverResponse { members, used_ids, ..Default::default() })
        };
        assert_eq!(chosen(3, &[], &[]), 3, "there is no cluster yet");
        assert_eq!(chosen(3, &[(3, Some(mine))], &[3]), 3, "it has just formed");
        assert_eq!(chosen(3, &[(3, None)], &[3]), 3, "it formed before this node came");
        assert_eq!(chosen(4, &[(3, Some(lost))], &[3]), 4, "a further node");
        assert_eq!(chosen(3, &[(3, Some(lost))], &[]), 103, "the membership is not applied yet");
        assert_eq!(chosen(3, &[(103, Some(lost))], &[3, 103]), 203, "lost again");
        assert_eq!(chosen(103, &[(3, Some(lost)), (103, Some(mine))], &[3, 103]), 103, "it has just been added");
    }

    #[test]
    fn only_a_later_id_of_the_same_member_succeeds() {
        assert!(succeeds(103, 3) && succeeds(203, 3) && succeeds(203, 103));
        assert!(!succeeds(3, 3) && !succeeds(3, 103) && !succeeds(102, 3));
    }
}
