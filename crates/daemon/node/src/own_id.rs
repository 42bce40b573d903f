//! Determines the id of a node configured by `node.host`: the id stored in its data directory or, if the directory is
//! empty, an id that the other nodes report as free. See [`counterfoil_replication::membership::succession`].

use std::collections::BTreeMap;

use crate::config::Config;
use crate::error::NodeError;
use crate::opening::Store;
use counterfoil_replication::membership::succession::{DISCOVER_EVERY, is_successor_of};
use counterfoil_replication::{Node, Peers, Replica};
use counterfoil_store::identity::{self, Identity, NodeId};
use counterfoil_store::{Disk, StoreError};

/// Sets `node.id` to the stored id, if the node adopted that id after losing a disk. If the directory belongs to a
/// different member, `node.id` is unchanged, and opening the directory later fails.
///
/// # Errors
/// Returns an error if the directory's identity cannot be read.
pub fn adopt_stored_id(config: &mut Config, disk: &Disk) -> Result<(), StoreError> {
    if config.node.is_identified_by_host()
        && let Some(stored) = identity::read(disk, &config.node.data_dir)?
        && is_successor_of(stored.node.0, config.node.id)
    {
        config.node.id = stored.node.0;
    }
    Ok(())
}

/// Assigns a new node id if the cluster associates the current id with another disk. Does nothing if the node has ever
/// voted or acknowledged an entry.
pub(crate) async fn renew(
    config: &mut Config,
    store: &mut Store,
    peers: impl Fn(Identity) -> Result<Peers, NodeError>,
) -> Result<(), NodeError> {
    let bounds = store.log.bounds();
    let is_pristine = store.log.vote().is_none() && bounds.last.is_none() && bounds.purged.is_none();
    let Some(identity) = store.directory.identity.filter(|_| is_pristine) else { return Ok(()) };
    config.node.id = peers(identity)?.discover_own_id(&others(config)).await;
    let new = config.node.id;
    if new != identity.node.0 {
        store.directory.renumber(NodeId(new))?;
    }
    if config.is_successor() {
        tracing::warn!(
            "this host's data was lost. The host is now node {new}, and is waiting for `counterfoil ctl cluster \
             replace OLD-ID {new}` or for a leader with cluster.auto_replace"
        );
    }
    Ok(())
}

/// Stops the node if its id turns out to belong to another disk. The check at startup can miss this, because the nodes
/// that know of the conflict may have been down then.
pub(crate) async fn watch(peers: Peers, replica: Replica, others: BTreeMap<u64, Node>) -> Result<(), NodeError> {
    while replica.status().members.is_empty() {
        if peers.discover_own_id(&others).await != peers.me() {
            return Err(NodeError::IdUsed(peers.me()));
        }
        tokio::time::sleep(DISCOVER_EVERY).await;
    }
    std::future::pending().await
}

/// Returns the addresses of the other nodes, by their configured ids.
pub(crate) fn others(config: &Config) -> BTreeMap<u64, Node> {
    let others = config.cluster.members.iter().filter(|member| Some(*member) != config.this_member());
    others.map(|member| (member.id, Node::at(&member.raft_endpoint, &member.client_endpoint))).collect()
}
