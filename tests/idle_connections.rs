//! Idle connections must neither exhaust a node's file descriptors nor prevent members and clients from connecting.

use std::net::TcpStream;

use crate::support::cluster::Cluster;
use crate::support::traffic::{execute, set_up, transfer};

#[tokio::test(flavor = "multi_thread")]
async fn idle_connections_keep_out_neither_members_nor_clients() {
    const FILES: usize = 160;
    let mut cluster = Cluster::prepare("test", 2, "");
    cluster.start_node_with_fd_limit(1, FILES);
    cluster.wait_until_started(1).await;
    // Each port gets more connections than its limit. Together they exceed the open file limit.
    let member = &cluster.members[1];
    let endpoints = [&member.raft_endpoint, &member.client_endpoint].repeat(FILES / 2 + 5);
    let _idle: Vec<_> =
        endpoints.into_iter().map(|endpoint| TcpStream::connect(endpoint).expect("listening")).collect();

    // A majority requires both nodes, so the command succeeds only if node 0 can connect despite the idle connections.
    cluster.start_node(0);
    let channels = [cluster.channel(1)];
    set_up(&channels).await;
    assert_eq!(execute(&channels, transfer(10)).await.rejection, 0);
    assert!(!cluster.logs().contains("Too many open files"));
}
