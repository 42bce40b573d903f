//! The id of a node that is configured by `node.host`: its folder's, or, with an empty one, what the other nodes leave to it.
//! See [`counterfoil_replication::membership::succession`].

use std::collections::BTreeMap;

use crate::config::Config;
use crate::error::NodeError;
use crate::opening::Store;
use counterfoil_replication::membership::succession::{DISCOVER_EVERY, succeeds};
use counterfoil_replication::{Node, Peers, Replica};
use counterfoil_store::identity::{self, Identity, NodeId};
use counterfoil_store::{Disk, StoreError};

/// Sets `node.id` to the id that the node took when it had lost a disk. The folder of another member changes nothing, and is
/// refused where it is opened.
///
/// # Errors
/// When the folder's identity cannot be read.
pub fn adopt_stored_id(config: &mut Config, disk: &Disk) -> Result<(), StoreError> {
    if config.node.goes_by_host()
        && let Some(stored) = identity::read(disk, &config.node.data_dir)?
        && succeeds(stored.node.0, config.node.id)
    {
        config.node.id = stored.node.0;
    }
    Ok(())
}

/// Gives a folder that has neither voted nor acknowledged anything a new id, where its own was that of another disk.
pub(crate) async fn renew(
    config: &mut Config,
    store: &mut Store,
    peers: impl Fn(Identity) -> Result<Peers, NodeError>,
) -> Result<(), NodeError> {
    let bounds = store.log.bounds();
    let is_pristine = store.log.vote().is_none() && bounds.last.is_none() && bounds.purged.is_none();
    let Some(identity) = store.folder.identity.filter(|_| is_pristine) else { return Ok(()) };
    config.node.id = peers(identity)?.id_to_take(&others(config)).await;
    let new = config.node.id;
    if new != identity.node.0 {
        store.folder.renumber(NodeId(new))?;
    }
    if config.is_successor() {
        tracing::warn!(
            "the data of this host was lost: it is node {new} now, and waits for `counterfoil ctl cluster replace OLD-ID \
             {new}`, or for a leader with cluster.auto_replace"
        );
    }
    Ok(())
}

/// Ends the node when its id turns out to be used: those who know may have been away at its start.
pub(crate) async fn watch(peers: Peers, replica: Replica, others: BTreeMap<u64, Node>) -> Result<(), NodeError> {
    while replica.status().members.is_empty() {
        if peers.id_to_take(&others).await != peers.me() {
            return Err(NodeError::IdUsed(peers.me()));
        }
        tokio::time::sleep(DISCOVER_EVERY).await;
    }
    std::future::pending().await
}

/// Where the other nodes are, by the ids that they began with.
pub(crate) fn others(config: &Config) -> BTreeMap<u64, Node> {
    let others = config.cluster.members.iter().filter(|member| Some(*member) != config.this_member());
    others.map(|member| (member.id, Node::at(&member.raft_endpoint, &member.client_endpoint))).collect()
}
