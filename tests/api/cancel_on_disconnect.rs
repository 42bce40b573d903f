//! Cancel on disconnect: frozen clients, single sessions, and its independence of the dead man's switch.

use std::time::{Duration, Instant};

use counterfoil::client::{Client, ClientOptions, SessionOptions};
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tokio::sync::watch;
use tokio::time::sleep;
use tonic::transport::Endpoint;

use super::hung_node::proxy;
use super::node::{ANN, BOB, TestCluster, TestNode, buy, command, order, set_up};
use super::sessions::TestSession;
use super::venue::trading;

/// How long to wait for the orders to be cancelled. This is far above the documented bound (the timer's timeout plus 3
/// s), but below the 25 s after which the node closes a silent connection.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(18);

fn switch(account_id: u64, seconds: u32, while_connected: bool) -> pb::Command {
    command(Body::CancelAllAfter(pb::CancelAllAfter { account_id, seconds, while_connected }))
}

/// Returns the session id of each open order of an account.
pub async fn open_orders(node: &TestNode, account_id: u64) -> Vec<u64> {
    let orders = node.queries().list_orders(pb::ListOrdersRequest { account_id, ..Default::default() }).await;
    orders.expect("a list").into_inner().orders.iter().map(|order| order.session_id).collect()
}

pub async fn wait_for_orders(node: &TestNode, account_id: u64, expected: &[u64]) {
    let begun = Instant::now();
    while open_orders(node, account_id).await != expected {
        assert!(begun.elapsed() < CANCEL_TIMEOUT, "the orders of account {account_id} were not cancelled");
        sleep(Duration::from_millis(50)).await;
    }
}

/// Returns whether Bob's switch is set, and the session ids of his timers.
async fn timers(node: &TestNode) -> (bool, Vec<u64>) {
    let request = pb::GetCancelTimersRequest { account_id: BOB, consistency: None };
    let timers = trading(&node.channel).get_cancel_timers(request).await.expect("a response").into_inner();
    (timers.cancel_all_at != 0, timers.sessions.iter().map(|timer| timer.session_id).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn idle_clients_keep_their_orders_and_frozen_clients_lose_them_on_any_node() {
    let cluster = TestCluster::start(3).await;
    let leader = cluster.leader().await;
    let (leader, follower) = (&cluster.nodes[leader], &cluster.nodes[(leader + 1) % 3]);
    set_up(leader).await;
    let (frozen, mut sessions) = (watch::Sender::new(false), Vec::new());
    for (node, account) in [(leader, ANN), (follower, BOB)] {
        // This client sends no pings of its own.
        let endpoint = proxy(&node.endpoint, &frozen).await;
        let channel = Endpoint::from_shared(format!("http://{endpoint}")).expect("an address").connect_lazy();
        let mut session = TestSession::open(&TestNode { node: None, endpoint, channel }).await;
        session.send(1, vec![switch(account, 2, true), buy(account, 1, 90)]).await;
        assert_eq!(session.next().await.error, None);
        sessions.push(session);
    }
    sleep(Duration::from_secs(5)).await;
    assert_eq!([open_orders(leader, ANN).await, open_orders(leader, BOB).await], [[0], [0]]);
    frozen.send_replace(true);
    tokio::join!(wait_for_orders(leader, ANN, &[]), wait_for_orders(leader, BOB, &[]));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_switch_fires_during_a_session_and_zero_seconds_disables_both() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut session = TestSession::open(node).await;
    session.send(1, vec![switch(BOB, 1, true), buy(BOB, 1, 90)]).await;
    session.next().await;
    node.accept(switch(BOB, 1, false)).await;
    wait_for_orders(node, BOB, &[]).await;

    session.send(2, vec![switch(BOB, 600, true)]).await;
    session.next().await;
    assert_eq!(timers(node).await, (false, vec![0]));
    session.send(3, vec![switch(BOB, 0, false)]).await;
    session.next().await;
    assert_eq!(timers(node).await, (false, vec![]));

    session.send(4, vec![switch(BOB, 86_401, true)]).await;
    assert_eq!(session.next().await.error.expect("too long").field, "commands[0].cancel_all_after.seconds");
    node.accept(switch(BOB, 600, false)).await;
    session.send(5, vec![switch(BOB, 600, true)]).await;
    session.next().await;
    drop(session);
    assert_eq!(timers(node).await, (true, vec![0]));
    node.accept(switch(BOB, 0, false)).await;
    assert_eq!(timers(node).await, (false, vec![]), "also after the session has ended");

    node.accept(switch(BOB, 600, false)).await;
    let mut session = TestSession::open(node).await;
    session.send(1, vec![switch(BOB, 600, true), switch(BOB, 0, true)]).await;
    session.next().await;
    assert_eq!(timers(node).await, (false, vec![]), "also with while_connected");
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_timer_is_not_renewed() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut session = TestSession::open(node).await;
    let (unknown_account, retried) = (switch(404, 1, true), switch(405, 1, true));
    for commands in [vec![buy(BOB, 1, 90), unknown_account, retried.clone()], vec![retried]] {
        session.send(1, commands).await;
        let results = session.next().await.results;
        assert_eq!(results.last().expect("a result").rejection(), pb::Rejection::UnknownAccount);
    }
    let next_sequence = async || node.accept(switch(BOB, 0, false)).await.position.expect("a position").sequence;
    let before = next_sequence().await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(next_sequence().await, before + 1, "no renewal was recorded");
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rust_client_keeps_a_session_timer_across_streams_and_loses_only_that_sessions_orders() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let hung = watch::Sender::new(false);
    let endpoints = [proxy(&node.endpoint, &hung).await, node.endpoint.clone()];
    let client = Client::new(&endpoints, ClientOptions::default()).expect("a client");
    let mut session = client.session(SessionOptions { stall: Duration::from_secs(1), ..SessionOptions::default() });
    let timer = pb::CancelSessionAfter {
        account_id: BOB,
        session_id: 5,
        seconds: 2,
        while_connected: true,
        ..Default::default()
    };
    let place = |session_id| command(Body::NewOrder(pb::NewOrder { session_id, ..order(BOB, pb::Side::Buy, 1, 90) }));
    for commands in [vec![command(Body::CancelSessionAfter(timer)), place(5)], vec![place(6), place(0)]] {
        session.sender.send(commands).await.expect("an open session");
        session.receiver.next().await.expect("a response");
        hung.send_replace(true);
    }
    sleep(Duration::from_secs(4)).await;
    assert_eq!((open_orders(node, BOB).await, timers(node).await), (vec![5, 6, 0], (false, vec![5])));
    drop(session);
    wait_for_orders(node, BOB, &[6, 0]).await;

    let request = pb::ExecuteRequest { command: Some(command(Body::CancelSessionAfter(timer))) };
    let failure = node.commands().execute(request).await.expect_err("there is no session");
    assert!(failure.message().contains("cancel_session_after.while_connected"), "{failure}");
    cluster.stop().await;
}
