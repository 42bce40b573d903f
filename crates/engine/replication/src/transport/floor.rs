//! Keeps out peers that do not support the floor, the lowest feature level that this version serves.
//!
//! Such a peer could not apply the raise to the floor, so it must never be part of a quorum. A request does not state
//! its sender's version. A node therefore queries a peer before it first sends it anything else. It refuses the
//! requests of a peer whose response was too low, and keeps querying that peer until it has been upgraded.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use tonic::Status;

use crate::transport::peers::Peers;
use crate::types::{Node, NodeId};
use counterfoil_machine::lock;
use counterfoil_proto::raft::v1 as pb;

/// The highest feature level that each peer last reported.
#[derive(Debug, Default)]
pub(crate) struct PeerLevels(Mutex<BTreeMap<NodeId, u32>>);

impl PeerLevels {
    fn of(&self, id: NodeId) -> Option<u32> {
        lock(&self.0).get(&id).copied()
    }
}

impl Peers {
    /// Queries the state of a node of any version, and records the feature level that it supports.
    pub(crate) async fn state_of(
        &self,
        id: NodeId,
        node: &Node,
        limit: Duration,
    ) -> Result<pb::GetStateResponse, Status> {
        let request = pb::GetStateRequest { header: Some(self.route(id).header()) };
        let state = self.call_any_version(id, node, limit, &request).await?;
        let previous = lock(&self.levels().0).insert(id, state.feature_level);
        if previous != Some(state.feature_level)
            && let Err(refusal) = self.check_floor(id)
        {
            tracing::warn!("refusing a peer: {}", refusal.message());
        }
        Ok(state)
    }

    /// Fails unless a peer supports the floor. Queries the peer unless that is already known.
    pub(crate) async fn require_floor(&self, id: NodeId, node: &Node, limit: Duration) -> Result<(), Status> {
        if self.levels().of(id).is_none_or(|level| level < self.config().level_floor()) {
            self.state_of(id, node, limit).await?;
        }
        self.check_floor(id)
    }

    /// Refuses a peer that is known not to support the floor.
    pub(crate) fn check_floor(&self, id: NodeId) -> Result<(), Status> {
        let floor = self.config().level_floor();
        if self.levels().of(id).is_none_or(|level| level >= floor) {
            return Ok(());
        }
        Err(Status::failed_precondition(format!(
            "node {id} does not support feature level {floor}, which node {} requires. A rolling upgrade works only \
             from the previous release: stop every node, and start the new version on each",
            self.me()
        )))
    }
}
