//! Collects backup failures from the other nodes.

use futures::future::join_all;

use super::failures::{Failure, from_wire};
use crate::replica::Replica;
use crate::types::NodeId;
use counterfoil_proto::raft::v1 as pb;

impl Replica {
    /// Returns the backup failures of the other nodes that respond. Nodes that run Counterfoil's first release report
    /// none.
    pub(super) async fn peer_backup_failures(&self) -> Vec<(NodeId, Failure)> {
        let status = self.status();
        let others = status.members.iter().filter(|(id, _)| **id != status.node);
        let requests = others.map(|(&id, member)| async move {
            let peers = &self.shared.peers;
            let request = pb::GetStateRequest { header: Some(peers.route(id).header()) };
            let reply = peers.call(id, &member.node, peers.config().call_timeout, &request).await;
            let failures = reply.map(|reply| reply.backup_failures).unwrap_or_default();
            failures.into_iter().map(move |failure| (id, from_wire(failure)))
        });
        join_all(requests).await.into_iter().flatten().collect()
    }
}
