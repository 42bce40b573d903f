//! Finds members that have moved to the addresses in the configuration.
//!
//! The membership records each member's addresses, and changing them requires a leader. If a majority moves at once,
//! no leader can be elected. A node therefore looks for a member at its configured address whenever that member does not
//! respond at the recorded one. If the member's disk is there, the node uses that address, and the leader records it.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use futures::future::join_all;
use openraft::ChangeMembers;
use tokio::time::{sleep, timeout};

use crate::config::MESSAGE_BYTES_MAX;
use crate::errors::MembershipError;
use crate::health::status;
use crate::replica::Replica;
use crate::transport::peers::ConnectionKind;
use crate::transport::wire::{self, Route};
use crate::types::{Node, NodeId};
use counterfoil_machine::lock;
use counterfoil_proto::raft::v1 as pb;
use counterfoil_proto::rpc::{self, Payload as _, UnaryRequest as _};

/// The pause between two searches.
const SEARCH_PAUSE: Duration = Duration::from_secs(1);

/// A member whose configured Raft address differs from the recorded one.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Move {
    from: Node,
    /// The configured addresses, with the recorded disk id.
    to: Node,
}

/// The members that were found at their configured addresses, and that the membership still lists at others.
#[derive(Debug, Default)]
pub(crate) struct Moves(Mutex<BTreeMap<NodeId, Move>>);

impl Moves {
    /// Returns the Raft address that replaces the one in `node`, if the member has moved from there.
    pub fn new_address(&self, id: NodeId, node: &Node) -> Option<String> {
        lock(&self.0).get(&id).filter(|found| found.from.raft == node.raft).map(|found| found.to.raft.clone())
    }
}

impl Replica {
    /// Searches for the members whose recorded address differs from the configured one, until the membership has changed
    /// it.
    pub async fn follow_moved_members(&self, configured: &BTreeMap<NodeId, Node>) {
        while status::metrics(&self.shared.raft).membership_config.nodes().next().is_none() {
            sleep(SEARCH_PAUSE).await;
        }
        self.warn_of_differences(configured);
        let mut open = self.possible_moves(configured);
        while !open.is_empty() {
            join_all(open.iter().map(|(id, possible)| self.follow(*id, possible))).await;
            if let Err(error) = self.record_moves().await {
                tracing::info!(%error, "failed to record the new addresses; will retry");
            }
            sleep(SEARCH_PAUSE).await;
            let current = self.possible_moves(configured);
            open.retain(|id, possible| current.get(id).is_some_and(|now| now.from.raft == possible.from.raft));
            lock(&self.shared.peers.moves().0).retain(|id, _| open.contains_key(id));
        }
    }

    /// A recorded address that works stays in use, because the configuration may be older than the membership.
    fn warn_of_differences(&self, configured: &BTreeMap<NodeId, Node>) {
        for (id, recorded) in status::metrics(&self.shared.raft).membership_config.nodes() {
            if let Some(node) = configured.get(id).filter(|it| it.raft != recorded.raft || it.client != recorded.client)
            {
                tracing::warn!(
                    node = id,
                    "cluster.members has the addresses {} and {}, but the cluster uses {} and {} while that Raft address \
                     responds; to change them now, run `counterfoil ctl cluster set-address`",
                    node.client,
                    node.raft,
                    recorded.client,
                    recorded.raft
                );
            }
        }
    }

    fn possible_moves(&self, configured: &BTreeMap<NodeId, Node>) -> BTreeMap<NodeId, Move> {
        let membership = status::metrics(&self.shared.raft).membership_config;
        let mut moves = BTreeMap::new();
        for (id, from) in membership.nodes() {
            if let Some(to) = configured.get(id).filter(|to| to.raft != from.raft) {
                moves.insert(*id, Move { from: from.clone(), to: Node { disk: from.disk, ..to.clone() } });
            }
        }
        moves
    }

    async fn follow(&self, id: NodeId, possible: &Move) {
        if !self.is_at(id, &possible.from).await && self.is_at(id, &possible.to).await {
            self.use_new_address(id, possible);
        }
    }

    /// Returns whether a member responds at an address, with its recorded disk. Another node may have the address, so
    /// the request names no disk, and a refusal is ignored: either would stop one of the two nodes.
    async fn is_at(&self, id: NodeId, node: &Node) -> bool {
        let peers = &self.shared.peers;
        let Ok(channel) = peers.connect(id, &node.raft, ConnectionKind::Control) else { return false };
        let request = pb::GetStateRequest { header: Some(Route { target_disk: None, ..peers.route(id) }.header()) };
        let call =
            rpc::call(channel, pb::GetStateRequest::PATH, tonic::Request::new(request.to_bytes()), MESSAGE_BYTES_MAX);
        let limit = peers.config().connect_timeout + peers.config().call_timeout;
        let Ok(Ok(response)) = timeout(limit, call).await else { return false };
        let Ok(state) = pb::GetStateResponse::from_bytes(response.into_inner()) else { return false };
        wire::parse_disk(&state.disk).is_ok_and(|disk| node.disk.is_none_or(|recorded| recorded == disk))
    }

    fn use_new_address(&self, id: NodeId, found: &Move) {
        if lock(&self.shared.peers.moves().0).insert(id, found.clone()).is_none() {
            let (from, to) = (&found.from.raft, &found.to.raft);
            tracing::warn!(node = id, "the member has moved from {from} to {to}, its address in the configuration");
        }
    }

    /// On the leader, records all moves in one change, because members may have exchanged their addresses.
    async fn record_moves(&self) -> Result<(), MembershipError> {
        let moves = lock(&self.shared.peers.moves().0).clone();
        if moves.is_empty() || !self.leadership().borrow().serving {
            return Ok(());
        }
        let view = self.view().await?;
        let is_pending = |(id, found): &(NodeId, Move)| view.membership.get_node(id) == Some(&found.from);
        let nodes: BTreeMap<NodeId, Node> =
            moves.into_iter().filter(is_pending).map(|(id, found)| (id, found.to)).collect();
        if nodes.is_empty() { Ok(()) } else { self.change(&view, ChangeMembers::SetNodes(nodes)).await }
    }
}
