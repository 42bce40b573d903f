//! Finds a running cluster that has a member at this node's address. Clients of that cluster would reach this node too.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::timeout;
use tonic::transport::Endpoint;

use counterfoil_proto::v1 as pb;
use counterfoil_proto::v1::cluster_service_client::ClusterServiceClient;
use counterfoil_replication::{Node, Replica};
use counterfoil_server::auth::authenticate::Caller;
use counterfoil_server::mark_forwarded;
use counterfoil_store::identity::ClusterId;

/// How long another node has to report its status.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// Another cluster that can accept commands.
#[derive(Debug)]
pub(super) struct LiveCluster {
    /// The client endpoint of one of its nodes.
    pub endpoint: String,
    pub ledger_id: String,
    /// Its member at this node's address.
    pub member: pb::Member,
}

/// Queries the nodes at `endpoints`. Returns their cluster if it has a member at the address of `own`, and either a leader
/// or a majority among those nodes.
///
/// A member with this node's disk does not count. `recover` has then taken the node out of that cluster, whose nodes must
/// reach it to be fenced.
pub(super) async fn find(
    replica: &Replica,
    cluster: ClusterId,
    own: &Node,
    endpoints: Vec<String>,
) -> Option<LiveCluster> {
    let others: BTreeSet<String> = endpoints.into_iter().filter(|endpoint| *endpoint != own.client).collect();
    let queries = others.into_iter().map(async |endpoint| Some((status(replica, &endpoint).await?, endpoint)));
    let statuses: Vec<_> = join_all(queries).await.into_iter().flatten().collect();
    let disk = own.disk.map(|disk| format!("{:032x}", disk.0));
    let is_displaced = |member: &&pb::Member| {
        (member.client_endpoint == own.client || member.raft_endpoint == own.raft)
            && Some(&member.disk_id) != disk.as_ref()
    };
    statuses.iter().find_map(|(status, endpoint)| {
        let member = status.members.iter().find(is_displaced)?.clone();
        // Under one name, only the disks distinguish this node from the member.
        if status.cluster_id == format!("{:032x}", cluster.0) && (disk.is_none() || member.disk_id.is_empty()) {
            return None;
        }
        let is_live = status.leader_id != 0 || has_majority(status, statuses.iter().map(|(other, _)| other));
        is_live.then(|| LiveCluster { endpoint: endpoint.clone(), ledger_id: status.ledger_id.clone(), member })
    })
}

/// Returns whether a majority of the voters in `status` is among the `responders`.
fn has_majority<'a>(
    status: &pb::GetStatusResponse,
    responders: impl Iterator<Item = &'a pb::GetStatusResponse>,
) -> bool {
    let running: BTreeSet<u64> =
        responders.filter(|other| other.cluster_id == status.cluster_id).map(|other| other.node_id).collect();
    let voters = status.members.iter().filter(|member| member.voter);
    2 * voters.clone().filter(|voter| running.contains(&voter.node_id)).count() > voters.count()
}

async fn status(replica: &Replica, endpoint: &str) -> Option<pb::GetStatusResponse> {
    let endpoint = Endpoint::from_shared(format!("http://{endpoint}")).ok()?.connect_timeout(STATUS_TIMEOUT);
    let mut request = tonic::Request::new(pb::GetStatusRequest {});
    mark_forwarded(&mut request);
    Caller::node(replica.principals()).pass_on(&mut request);
    let mut client = ClusterServiceClient::new(replica.dial()(endpoint));
    Some(timeout(STATUS_TIMEOUT, client.get_status(request)).await.ok()?.ok()?.into_inner())
}
