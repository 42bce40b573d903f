//! Fencing: stops the nodes of a cluster that [recovery](super::recover) has replaced.
//!
//! The old nodes still count the recovered node as a member, and poll it like any other member. The recovered node
//! responds that their cluster is superseded, and they stop. The recovered node never calls the old nodes, so
//! recovering a *copy* of a data directory at another address cannot stop a healthy cluster.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use futures::FutureExt as _;
use futures::future::join_all;
use tonic::Status;
use tonic::metadata::MetadataValue;

use crate::fault::Fault;
use crate::health::status;
use crate::replica::Replica;
use crate::transport::peers::{Client, IDENTITY_ERROR_METADATA, Peers};
use crate::transport::timeline::OTHER_TIMELINE_METADATA;
use crate::transport::wire::check_header;
use crate::types::{Node, NodeId};
use counterfoil_proto::raft::v1 as pb;

/// The metadata key of a status that reports the caller's cluster as superseded.
pub(crate) const SUPERSEDED_METADATA: &str = "counterfoil-superseded";

impl Peers {
    /// Refuses a request from a cluster that this node was recovered from.
    pub(crate) fn check_not_predecessor(&self, header: Option<&pb::Header>) -> Result<(), Status> {
        let mut predecessors = self.config().predecessors.iter().filter(|cluster| **cluster != self.cluster());
        let route = predecessors.find_map(|cluster| check_header(header, *cluster, self.me()).ok());
        // Also require the request to name this node's disk id. An unrelated cluster may reuse the old cluster's name,
        // and so its id, but cannot have this disk as a member.
        let Some(route) = route.filter(|route| route.target_disk == Some(self.disk())) else { return Ok(()) };
        tracing::warn!(
            node = route.source,
            "fenced a node of the old cluster that `counterfoil recover` replaced: refused its request"
        );
        let mut status = Status::failed_precondition(format!(
            "this cluster was superseded by cluster {:032x}, which `counterfoil recover` created on node {}",
            self.cluster().0,
            self.me()
        ));
        status.metadata_mut().insert(SUPERSEDED_METADATA, MetadataValue::from_static("1"));
        Err(status)
    }
}

impl Replica {
    /// Calls every other member once, to learn whether a recovery has superseded this cluster. Only then may this node
    /// accept commands as leader. Without this check, the leader of a superseded cluster could accept commands between
    /// its election and its first poll of the recovered node.
    ///
    /// # Errors
    /// Returns the fault if a member refuses this node, or if another of the `configured` nodes has a rival cluster.
    pub async fn check_not_superseded(&self, configured: &BTreeMap<NodeId, Node>) -> Result<(), Fault> {
        let shared = &self.shared;
        // This call is made only to wait for Raft: by the time Raft responds, it has published its stored membership.
        shared.raft.is_initialized().await.map_err(|fatal| Fault::Raft(fatal.to_string()))?;
        let membership = status::metrics(&shared.raft).membership_config;
        shared.peers.roster().set_members(membership.membership());
        let others = membership.nodes().filter(|(id, _)| **id != shared.peers.me());
        // Use the liveness stream for the call. The peer only checks the header when it opens that stream, so it can
        // respond without waiting for its Raft task.
        let calls = others.map(|(id, node)| {
            let request = pb::AttendRequest { header: Some(shared.peers.route(*id).header()) };
            let call = |mut client: Client| async move { client.attend(request).await };
            shared.peers.open_stream(*id, node, shared.peers.config().call_timeout, call).map(drop)
        });
        join_all(calls).await;
        if membership.nodes().map(|(id, _)| *id).eq([shared.peers.me()]) {
            self.check_no_rival(configured).await?;
        }
        shared.peers.faults().get().map_or(Ok(()), Err)
    }

    /// Lets this node accept commands and linearizable reads. Call it once the checks at startup have passed.
    pub fn start_serving(&self) {
        self.shared.start_checked.store(true, Ordering::Relaxed);
    }

    /// Checks that the other configured nodes of a sole member are empty. Running `restore` or `recover` on each of
    /// them creates several clusters that clients cannot tell apart.
    async fn check_no_rival(&self, configured: &BTreeMap<NodeId, Node>) -> Result<(), Fault> {
        let shared = &self.shared;
        let others = configured.iter().filter(|(id, _)| **id != shared.peers.me() && !shared.apply.removed(**id));
        let calls = others.map(|(&id, node)| async move { self.has_cluster(id, node).await.then_some(id) });
        join_all(calls).await.into_iter().flatten().next().map_or(Ok(()), |id| Err(Fault::RivalCluster(id)))
    }

    /// Returns whether a node responds as a member of a cluster with this name.
    async fn has_cluster(&self, id: NodeId, node: &Node) -> bool {
        match self.contact(id, node).await {
            Ok(contact) => contact.initialized,
            Err(status) => [OTHER_TIMELINE_METADATA, IDENTITY_ERROR_METADATA]
                .into_iter()
                .any(|key| status.metadata().contains_key(key)),
        }
    }
}
