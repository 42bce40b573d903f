//! The feature level rises by itself: to the floor with a quorum, and to the newest level once every member allows it.

use std::time::{Duration, Instant};

use counterfoil::config::Config;
use counterfoil::core::rules::{LEVEL_FLOOR, LEVEL_NEWEST};
use counterfoil::proto::v1 as pb;
use pb::cluster_service_client::ClusterServiceClient;
use pb::command::Body;
use tonic::Code;

use super::node::{ANN, BOB, TIMEOUT, TestCluster, TestNode, USD, command, set_up, transfer};

/// A level that only releases before the previous one served.
const LEVEL_OLD: u32 = LEVEL_FLOOR - 1;

fn upgraded(config: &mut Config) {
    config.raft.level_known = LEVEL_NEWEST;
}

/// Starts three nodes that support up to `level`, with some history.
async fn cluster_at(level: u32) -> TestCluster {
    let cluster = TestCluster::start_with(3, |config| config.raft.level_known = level).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    cluster
}

async fn restart(cluster: &mut TestCluster, index: usize, change: impl FnOnce(&mut Config)) {
    cluster.stop_node(index).await;
    cluster.start_node(index, change).await;
}

async fn wait_for_status(node: &TestNode, is_expected: impl Fn(&pb::GetStatusResponse) -> bool) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let status = node.status().await;
        if is_expected(&status) {
            return;
        }
        assert!(Instant::now() < deadline, "{status:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn unfinished_cause(status: &pb::GetStatusResponse) -> Option<&str> {
    let mut conditions = status.health.iter().flat_map(|health| &health.conditions);
    conditions.find(|condition| condition.name == "UpgradeUnfinished").map(|condition| condition.cause.as_str())
}

/// Waits until the cluster is at the floor, and the node's condition names `blocker` as the only reason.
async fn wait_until_blocked_by(node: &TestNode, blocker: &str) {
    let cause = format!("the feature level cannot rise from {LEVEL_FLOOR} to {LEVEL_NEWEST}: {blocker}");
    wait_for_status(node, |status| unfinished_cause(status) == Some(&cause)).await;
}

/// Calls `UpgradeCluster`, and retries it during elections.
async fn request_upgrade(node: &TestNode) -> Result<pb::UpgradeClusterResponse, tonic::Status> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        match ClusterServiceClient::new(node.channel.clone()).upgrade_cluster(pb::UpgradeClusterRequest {}).await {
            Err(status) if status.code() == Code::Unavailable && Instant::now() < deadline => {}
            response => return response.map(tonic::Response::into_inner),
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn payment() -> pb::Command {
    command(Body::Transfer(transfer(ANN, BOB, USD, 1)))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_upgrade_raises_the_level_after_the_last_node_and_every_node_takes_a_snapshot() {
    let mut cluster = cluster_at(LEVEL_FLOOR).await;
    for index in 0..2 {
        restart(&mut cluster, index, upgraded).await;
    }
    wait_until_blocked_by(&cluster.nodes[0], &format!("node 3 supports up to level {LEVEL_FLOOR}")).await;
    let before = cluster.nodes[0].status().await;
    assert_eq!(before.snapshot_index, 0);

    restart(&mut cluster, 2, upgraded).await;
    cluster.wait_for_level(LEVEL_NEWEST).await;
    for node in &cluster.nodes {
        wait_for_status(node, |status| status.snapshot_index > before.applied_index).await;
        assert_eq!(unfinished_cause(&node.status().await), None);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn one_member_holds_a_new_cluster_until_its_hold_is_removed() {
    let hold_last = |config: &mut Config| config.cluster.hold_level = if config.node.id == 3 { LEVEL_FLOOR } else { 0 };
    let mut cluster = TestCluster::start_with(3, hold_last).await;
    set_up(&cluster.nodes[0]).await;
    let blocker = format!("node 3 has cluster.hold_level = {LEVEL_FLOOR}");
    for node in &cluster.nodes {
        wait_until_blocked_by(node, &blocker).await;
    }
    let refusal = request_upgrade(&cluster.nodes[0]).await.expect_err("the hold blocks the raise");
    assert!(refusal.code() == Code::FailedPrecondition && refusal.message().contains(&blocker), "{refusal}");

    // The hold also counts while its node is down.
    cluster.stop_node(2).await;
    wait_until_blocked_by(&cluster.nodes[0], "node 3 does not respond").await;
    cluster.start_node(2, |config| config.cluster.hold_level = 0).await;
    cluster.wait_for_level(LEVEL_NEWEST).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_below_the_current_level_has_no_effect() {
    let mut cluster = TestCluster::exchange().await;
    restart(&mut cluster, 0, |config| config.cluster.hold_level = LEVEL_FLOOR).await;
    cluster.wait_for_level(LEVEL_NEWEST).await;
    cluster.only().accept(payment()).await;
    assert_eq!(unfinished_cause(&cluster.only().status().await), None);
    let response = request_upgrade(cluster.only()).await.expect("nothing is left to raise");
    assert_eq!((response.previous_feature_level, response.feature_level), (LEVEL_NEWEST, LEVEL_NEWEST));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quorum_reaches_the_floor_and_replicates_nothing_to_an_older_member() {
    let mut cluster = cluster_at(LEVEL_OLD).await;
    for index in 0..3 {
        cluster.stop_node(index).await;
    }
    for index in 0..2 {
        cluster.start_node(index, upgraded).await;
    }
    cluster.wait_for_level(LEVEL_FLOOR).await;
    wait_until_blocked_by(&cluster.nodes[0], "node 3 does not respond").await;
    cluster.nodes[cluster.leader().await].accept(payment()).await;

    cluster.start_node(2, |_| {}).await;
    wait_until_blocked_by(&cluster.nodes[0], &format!("node 3 supports up to level {LEVEL_OLD}")).await;
    // The leader retries a follower at least every 400 ms.
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(cluster.nodes[2].status().await.feature_level, LEVEL_OLD);

    restart(&mut cluster, 2, upgraded).await;
    cluster.wait_for_level(LEVEL_NEWEST).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_among_older_members_serves_no_client_and_leaves_them_running() {
    let mut cluster = cluster_at(LEVEL_OLD).await;
    restart(&mut cluster, 2, upgraded).await;
    let node = &cluster.nodes[2];
    let consistency = Some(pb::Consistency { level: Some(pb::consistency::Level::Stale(true)) });
    let read = node.queries().get_account(pb::GetAccountRequest { account_id: ANN, consistency }).await;
    assert_eq!(read.expect_err("the node is below the floor").code(), Code::Unavailable);
    let write = node.commands().execute(pb::ExecuteRequest { command: Some(payment()) }).await;
    assert_eq!(write.expect_err("the node is below the floor").code(), Code::Unavailable);
    let replica = node.node.as_ref().expect("a running node").replica();
    assert!(replica.unready().is_some() && !replica.can_serve());
    let names_both = |cause: &str| cause.contains("node 1 supports up to") && cause.contains("node 2 supports up to");
    wait_for_status(node, |status| unfinished_cause(status).is_some_and(names_both)).await;

    cluster.stop_node(2).await;
    cluster.wait_for_level(LEVEL_OLD).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_ledger_passes_through_the_floor_before_it_serves() {
    let mut cluster = TestCluster::start_with(1, |config| config.raft.level_known = LEVEL_OLD).await;
    set_up(cluster.only()).await;
    let end = cluster.only().status().await.sequence;
    restart(&mut cluster, 0, upgraded).await;
    cluster.leader().await;
    let status = cluster.only().status().await;
    assert_eq!((status.feature_level, status.sequence), (LEVEL_NEWEST, end + 2), "one event for each raise");
    cluster.stop().await;
}
