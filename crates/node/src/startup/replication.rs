//! Starts the replication tasks and bootstraps a new cluster.

use std::collections::BTreeMap;

use crate::config::Config;
use crate::tasks::Tasks;
use crate::{NodeError, PEERS, cluster_id_of};
use counterfoil_core::command::{Body, Command, SetAccess, SetRole};
use counterfoil_core::types::{CommandId, Over, Role};
use counterfoil_net::{self as net, Listener};
use counterfoil_replication::{self as replication, Replica};

pub fn spawn_replication<L: Listener>(parts: &Tasks, replica: &Replica, config: &Config, listener: L) {
    // Who waits to be added begins nothing.
    let founders = if config.cluster.join || config.is_successor() { &[][..] } else { &config.cluster.members };
    let members: BTreeMap<u64, replication::Node> = founders
        .iter()
        .map(|member| (member.id, replication::Node::at(&member.raft_endpoint, &member.client_endpoint)))
        .collect();
    let (watching, configured) = (replica.clone(), members.clone());
    parts.task("watch over who is there", async move { watching.watch_presence(&configured).await });
    let router = replica.service().router();
    let stop = parts.stop_peers.clone().cancelled_owned();
    parts.task(PEERS, async move { router.serve_with_incoming_shutdown(net::incoming(listener), stop).await });
    let (replica, first, is_by_certificate) = (replica.clone(), first_commands(config), config.tls.is_on());
    let watching = replica.clone();
    parts.task("watch over Raft", async move { watching.supervise().await });
    let tending = replica.clone();
    parts.task("care of the membership", async move { tending.tend_membership().await });
    if config.cluster.auto_replace {
        let replacing = replica.clone();
        parts.task("replacement of lost members", async move { replacing.replace_by_successors().await });
    }
    let watching_disk = replica.clone();
    parts.task("watch over the disk", async move { watching_disk.watch_disk().await });
    let attending = replica.clone();
    parts.task("watch over the leader", async move { attending.attend_leader().await });
    let yielding = replica.clone();
    parts.task("giving way without a majority", async move { yielding.give_way().await });
    let comparing = replica.clone();
    parts.task("comparison of digests", async move { comparing.exchange_digests().await });
    parts.startup_task("cluster bootstrap", async move {
        replica.bootstrap(&members).await?;
        replica.settle(&first).await;
        if is_by_certificate && !replica.principals().measure().asks {
            tracing::warn!("whoever has a certificate may do anything here, until `ctl access enable`");
        }
        Ok::<(), NodeError>(())
    });
}

/// What a new cluster begins with: somebody who says who may do what. Nodes may begin at the same time, and the same ids
/// are carried out once.
fn first_commands(config: &Config) -> Vec<Command> {
    let Some(principal) = config.administrator() else { return Vec::new() };
    let administers = SetRole { principal, role: Role::Administrator, over: Over::Everything, granted: true };
    let bodies = [Body::SetRole(Box::new(administers)), Body::SetAccess(SetAccess { enabled: true })];
    // No client's: those that are chosen are small, the others are random.
    let id = |place: u8| CommandId(cluster_id_of(&format!("{}, command {place}", config.cluster.name)).0);
    (1..).zip(bodies).map(|(place, body)| Command { id: id(place), linked: false, body }).collect()
}
