//! The operator's view of a cluster of real processes: readiness, missing nodes and the ledger's identity.

use std::process::Command;
use std::time::{Duration, Instant};

use crate::support::cluster::{Cluster, TIMEOUT, channel};
use crate::support::traffic::{SMALL, cluster_of};
use counterfoil::client::{Client, ClientError, ClientOptions, api};
use tonic_health::ServingStatus;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

impl Cluster {
    /// Runs `ctl cluster status` against one node. Returns whether it succeeded, and its output.
    fn cluster_status(&self, index: usize, arguments: &[&str]) -> (bool, String) {
        let endpoint = &self.members[index].client_endpoint;
        let output = Command::new(env!("CARGO_BIN_EXE_counterfoil"))
            .args(["ctl", "--endpoint", endpoint, "--timeout", "10", "cluster", "status"])
            .args(arguments)
            .output()
            .expect("the binary runs");
        (output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Runs `top` against one node and returns its output.
    fn top(&self, index: usize) -> String {
        let endpoint = &self.members[index].client_endpoint;
        let output = Command::new(env!("CARGO_BIN_EXE_counterfoil"))
            .args(["top", "--endpoint", endpoint, "--every", "0.2"])
            .output()
            .expect("the binary runs");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    async fn health(&self, index: usize, service: &str) -> Option<i32> {
        let query = HealthCheckRequest { service: service.to_owned() };
        let response = HealthClient::new(channel(&self.members[index].client_endpoint)).check(query).await;
        response.ok().map(|response| response.into_inner().status)
    }

    async fn expect_health(&self, index: usize, expected: ServingStatus) {
        let deadline = Instant::now() + TIMEOUT;
        while self.health(index, "").await != Some(expected as i32) {
            assert!(Instant::now() < deadline, "node {index} did not become {expected:?}\n{}", self.logs());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Waits until every node has had contact with every other node.
    async fn wait_for_contact(&self) {
        let deadline = Instant::now() + TIMEOUT;
        for index in 0..self.members.len() {
            let has_met = |status: api::GetStatusResponse| {
                let mut others = status.members.iter().filter(|member| member.node_id != status.node_id);
                others.all(|member| member.silence_ms.is_some())
            };
            while !self.status(index).await.is_some_and(has_met) {
                assert!(Instant::now() < deadline, "node {index} has not had contact with all peers\n{}", self.logs());
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    }

    /// Waits until a node's log contains `words`.
    async fn expect_logged(&self, index: usize, words: &str) {
        let deadline = Instant::now() + TIMEOUT;
        while !std::fs::read_to_string(self.log_file(index)).unwrap_or_default().contains(words) {
            assert!(Instant::now() < deadline, "node {index} did not log {words:?}\n{}", self.logs());
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

/// A node that waits for its peers is live but not ready, both at startup and after the loss of a majority.
#[tokio::test(flavor = "multi_thread")]
async fn node_without_quorum_is_live_but_not_serving() {
    let mut cluster = Cluster::prepare("test", 5, SMALL);
    cluster.start_node(0);
    cluster.expect_health(0, ServingStatus::NotServing).await;
    assert!(!cluster.cluster_status(0, &[]).0);
    assert!(cluster.cluster_status(0, &["--alive"]).0);
    (1..5).for_each(|index| cluster.start_node(index));
    let leader = cluster.leader().await;
    for index in 0..5 {
        cluster.expect_health(index, ServingStatus::Serving).await;
    }
    assert!(cluster.cluster_status(0, &[]).0);
    // Keep the leader and one follower.
    let killed: Vec<usize> = (0..5).filter(|index| *index != leader).take(3).collect();
    let left = (0..5).find(|index| *index != leader && !killed.contains(index)).expect("a surviving follower");
    cluster.kill(&killed);
    for index in [leader, left] {
        cluster.expect_health(index, ServingStatus::NotServing).await;
    }
    // The leader keeps trying to reach a majority. Those attempts must not make it appear ready.
    for _ in 0..30 {
        for index in [leader, left] {
            assert_eq!(cluster.health(index, "").await, Some(ServingStatus::NotServing as i32), "{}", cluster.logs());
            assert_eq!(cluster.health(index, "liveness").await, Some(ServingStatus::Serving as i32));
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    assert!(!cluster.cluster_status(leader, &[]).0 && !cluster.cluster_status(left, &[]).0);
    killed.iter().for_each(|index| cluster.start_node(*index));
    for index in 0..5 {
        cluster.expect_health(index, ServingStatus::Serving).await;
    }
}

/// `top` connects to one node and shows all nodes, including a dead one.
#[tokio::test(flavor = "multi_thread")]
async fn top_prints_one_snapshot_without_a_terminal() {
    let mut cluster = Cluster::prepare("test", 3, SMALL);
    (0..3).for_each(|index| cluster.start_node(index));
    let leader = cluster.leader().await;
    cluster.wait_for_contact().await;
    let shown = cluster.top((leader + 1) % 3);
    assert!(
        shown.contains(&format!("leader: node {},", leader + 1)) && shown.matches(" follower ").count() == 2,
        "{shown}"
    );
    let killed = (leader + 1) % 3;
    cluster.kill(&[killed]);
    let shown = cluster.top(leader);
    assert!(shown.contains(&format!("node {} is not responding", killed + 1)), "{shown}");
    let load = cluster.status(leader).await.and_then(|status| status.load).expect("the node is running");
    assert_eq!(load.failed_calls, 0, "the polls for the dead node are not failures of the node that relayed them");
}

/// One node's configuration omits a member, so the cluster forms without that member. Both the omitted member and a
/// node whose configuration lists that member report the problem.
#[tokio::test(flavor = "multi_thread")]
async fn member_that_never_joined_is_reported() {
    let mut cluster = Cluster::prepare("test", 3, SMALL);
    let third = cluster.members.pop().expect("a third member");
    cluster.start_node(0);
    cluster.members.push(third);
    cluster.start_node(1);
    cluster.start_node(2);
    cluster.expect_logged(2, "a node is missing: it is waiting to be added").await;
    cluster.expect_logged(1, "a node is missing: it is configured here but is not a member").await;
    let status = cluster.status(1).await.expect("the node is running");
    assert_eq!(status.absent.iter().map(|absent| absent.node_id).collect::<Vec<_>>(), [3], "{status:?}");
    let (serves, table) = cluster.cluster_status(2, &[]);
    assert!(!serves && table.contains("missing") && table.contains("ctl cluster add"), "{table}");
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_node_is_no_longer_missing() {
    let mut cluster = Cluster::start(3, SMALL).await;
    let leader = cluster.leader().await;
    let dead = (leader + 1) % 3;
    cluster.wait_for_contact().await;
    cluster.kill(&[dead]);
    cluster.expect_logged(leader, "a node is missing").await;
    cluster.ctl(&["remove", &cluster.members[dead].id.to_string()], true);
    let status = cluster.status(leader).await.expect("the node is running");
    assert_eq!(status.absent, []);
}

/// Each remaining node logs one line when a follower dies, and one when it returns.
#[tokio::test(flavor = "multi_thread")]
async fn dead_follower_logs_one_line_and_clean_shutdown_logs_no_error() {
    let mut cluster = Cluster::start(3, SMALL).await;
    let leader = cluster.leader().await;
    let follower = (leader + 1) % 3;
    cluster.wait_until_caught_up().await;
    cluster.wait_for_contact().await;
    let before: Vec<usize> = (0..3).map(|index| cluster.lines(index).len()).collect();
    cluster.kill(&[follower]);
    let id = cluster.members[follower].id;
    let lost = format!("a node is missing: it has stopped responding node={id}");
    let others: Vec<usize> = (0..3).filter(|index| *index != follower).collect();
    for index in &others {
        cluster.expect_logged(*index, &lost).await;
    }
    for index in &others {
        let printed = cluster.lines(*index).split_off(before[*index]);
        assert_eq!(printed.len(), 1, "{printed:#?}");
    }
    cluster.start_node(follower);
    for index in &others {
        cluster.expect_logged(*index, &format!("a node is no longer missing node={id}")).await;
    }
    cluster.wait_until_caught_up().await;
    for index in [leader, follower, 3 - leader - follower] {
        assert!(cluster.terminate(index));
        let printed = cluster.lines(index);
        assert!(!printed.iter().any(|line| line.contains("ERROR")), "{printed:#?}");
    }
}

impl Cluster {
    fn lines(&self, index: usize) -> Vec<String> {
        let text = std::fs::read_to_string(self.log_file(index)).unwrap_or_default();
        text.lines().map(ToOwned::to_owned).collect()
    }
}

/// Two nodes that each formed their own cluster have the same cluster name. A client must not switch between them.
#[tokio::test(flavor = "multi_thread")]
async fn client_stays_with_its_original_ledger() {
    let mut apart = Vec::new();
    for _ in 0..2 {
        apart.push(cluster_of(1, SMALL).await.0);
    }
    let deadline = Instant::now() + TIMEOUT;
    let mut ids = Vec::new();
    for cluster in &apart {
        cluster.expect_logged(0, "cluster formed with this node alone").await;
        let id = loop {
            let status = cluster.status(0).await.expect("the node is running");
            if !status.ledger_id.is_empty() {
                break (status.cluster_id, status.ledger_id);
            }
            assert!(Instant::now() < deadline, "the ledger has no id yet");
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        ids.push(id);
    }
    assert!(ids[0].0 == ids[1].0 && ids[0].1 != ids[1].1, "{ids:?}");
    let endpoints: Vec<String> = apart.iter().flat_map(Cluster::endpoints).collect();
    let options = ClientOptions { deadline: Duration::from_secs(3), ..ClientOptions::default() };
    let client = Client::new(&endpoints, options).expect("endpoints");
    let list = || client.list_assets(api::ListAssetsRequest::default());
    list().await.expect("the first cluster responds");
    apart[0].kill(&[0]);
    let failure = list().await.expect_err("the client does not fail over to the other ledger");
    assert!(matches!(&failure, ClientError::Deadline { .. }), "{failure}");
    apart[0].start_node(0);
    apart[0].leader().await;
    list().await.expect("the first cluster is back");
}
