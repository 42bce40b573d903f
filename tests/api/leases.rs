//! Leases: each connection loses only its own orders, and keeps them through a change of leader.
//!
//! Each order has a session tag that no timer uses, so that a list of tags identifies the open orders.

use std::time::Duration;

use counterfoil::client::{Client, ClientOptions, ConnectionOptions, SessionOptions};
use counterfoil::net::dial_tcp;
use counterfoil::proto::v1 as pb;
use futures::{FutureExt as _, StreamExt as _};
use pb::command::Body;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tonic::transport::Endpoint;

use super::cancel_on_disconnect::{open_orders, wait_for_orders};
use super::hung_node::proxy;
use super::node::{BOB, MARKET, TIMEOUT, TestCluster, TestNode, command, order, set_up};
use super::sessions::TestSession;

fn register(lease_id: u64, seconds: u32) -> pb::Command {
    command(Body::CancelSessionAfter(registration(lease_id, seconds)))
}

fn registration(lease_id: u64, seconds: u32) -> pb::CancelSessionAfter {
    pb::CancelSessionAfter { account_id: BOB, seconds, while_connected: true, lease_id, ..Default::default() }
}

fn place(session_id: u64) -> pb::Command {
    command(Body::NewOrder(pb::NewOrder { session_id, ..order(BOB, pb::Side::Buy, 1, 90) }))
}

async fn send(session: &mut TestSession, commands: Vec<pb::Command>) -> Vec<pb::CommandResult> {
    session.send(1, commands).await;
    let response = session.next().await;
    assert_eq!(response.error, None);
    response.results
}

#[tokio::test(flavor = "multi_thread")]
async fn connections_do_not_affect_each_other() {
    for [first_id, second_id] in [[0, 0], [1, 2]] {
        let cluster = TestCluster::exchange().await;
        let node = cluster.only();
        let (mut dying, mut living) = (TestSession::open(node).await, TestSession::open(node).await);
        send(&mut dying, vec![register(first_id, 2)]).await;
        send(&mut living, vec![register(second_id, 600), place(2)]).await;
        send(&mut dying, vec![place(1)]).await;
        drop(dying);
        wait_for_orders(node, BOB, &[2]).await;

        let mut leaving = TestSession::open(node).await;
        send(&mut leaving, vec![register(first_id, 1), place(3), register(0, 0)]).await;
        drop(leaving);
        let mut last = TestSession::open(node).await;
        send(&mut last, vec![register(7, 2), place(4)]).await;
        drop(last);
        wait_for_orders(node, BOB, &[2, 3]).await;
        drop(living);
        cluster.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_are_recognized_under_any_lease_and_a_repeated_registration_protects() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let (registration, first_order) = (register(0, 2), place(1));
    for run in 0..2 {
        let mut session = TestSession::open(node).await;
        let results = send(&mut session, vec![registration.clone(), first_order.clone(), place(2)]).await;
        let outcomes: Vec<_> = results.iter().map(|it| (it.rejection, it.duplicate)).collect();
        assert_eq!(outcomes, [(0, run == 1), (0, run == 1), (0, false)]);
        drop(session);
        wait_for_orders(node, BOB, &[]).await;
    }
    assert!(node.accept(first_order).await.duplicate);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_end_of_a_lease_ends_its_session_and_rejects_its_orders() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let frozen = watch::Sender::new(false);
    let endpoint = pausing_proxy(&node.endpoint, &frozen).await;
    let channel = Endpoint::from_shared(format!("http://{endpoint}")).expect("an address").connect_lazy();
    let mut session = TestSession::open(&TestNode { node: None, endpoint, channel }).await;
    send(&mut session, vec![register(7, 1), place(1)]).await;
    frozen.send_replace(true);
    wait_for_orders(node, BOB, &[]).await;
    let late = command(Body::NewOrder(pb::NewOrder { lease_id: 7, ..order(BOB, pb::Side::Buy, 1, 90) }));
    assert_eq!(node.send(late).await.rejection(), pb::Rejection::LeaseEnded);
    frozen.send_replace(false);
    let end = timeout(TIMEOUT, session.responses.next()).await.expect("the session ends");
    assert_eq!(end.expect("a status").expect_err("an error").code(), tonic::Code::Aborted);
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lease_that_has_ended_is_not_resumed() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut session = TestSession::open(node).await;
    let resume = command(Body::CancelSessionAfter(pb::CancelSessionAfter { renew_only: true, ..registration(7, 1) }));
    let mut results = send(&mut session, vec![resume, place(1)]).await;
    // The node's renewals do not grant the lease either.
    sleep(Duration::from_millis(500)).await;
    results.extend(send(&mut session, vec![place(2)]).await);
    assert_eq!(results.iter().map(|it| it.rejection()).collect::<Vec<_>>(), [pb::Rejection::LeaseEnded; 3]);
    send(&mut session, vec![register(7, 600), place(3)]).await;
    assert_eq!(open_orders(node, BOB).await, [3]);
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistaken_registration_leaves_orders_protected() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut first = TestSession::open(node).await;
    let granted = register(7, 600);
    send(&mut first, vec![granted.clone(), place(1)]).await;
    first.send(2, vec![register(8, 600)]).await;
    assert_eq!(first.next().await.error.expect("an error").field, "commands[0].cancel_session_after.lease_id");
    drop(first);
    let mut second = TestSession::open(node).await;
    let results = send(&mut second, vec![pb::Command { id: granted.id, ..register(7, 2) }]).await;
    assert_eq!(results[0].rejection(), pb::Rejection::IdReused);
    wait_for_orders(node, BOB, &[]).await;
    drop(second);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_idle_connection_keeps_its_lease_without_events() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let client = Client::new(&[&node.endpoint], ClientOptions::default()).expect("a client");
    let timers = async || {
        let request = pb::GetCancelTimersRequest { account_id: BOB, ..Default::default() };
        client.get_cancel_timers(request).await.expect("the timers")
    };
    // Two connections share the lease, and it outlives the first.
    let (mut first, mut second) = (TestSession::open(node).await, TestSession::open(node).await);
    send(&mut first, vec![register(7, 3), place(1)]).await;
    send(&mut second, vec![register(7, 3)]).await;
    drop(first);
    // A stall of the machine makes the lease lapse, and the session then renews it with a command.
    let quiet_period = async {
        loop {
            let before = timers().await;
            sleep(Duration::from_secs(4)).await;
            let after = timers().await;
            if before.position.map(|it| it.sequence) == after.position.map(|it| it.sequence) {
                assert!(after.sessions[0].held && after.sessions[0].cancel_at > before.sessions[0].cancel_at);
                break;
            }
        }
    };
    timeout(TIMEOUT, quiet_period).await.expect("four seconds without an event");
    assert_eq!(open_orders(node, BOB).await, [1]);
    drop(second);
    wait_for_orders(node, BOB, &[]).await;
    cluster.stop().await;
}

/// Starts a proxy for one connection, which relays nothing while `frozen` is true.
async fn pausing_proxy(node: &str, frozen: &watch::Sender<bool>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let endpoint = listener.local_addr().expect("an address").to_string();
    let (node, mut frozen) = (node.to_owned(), frozen.subscribe());
    tokio::spawn(async move {
        let (mut near, _) = listener.accept().await.expect("a client");
        let mut far = tokio::net::TcpStream::connect(&node).await.expect("a connection");
        let mut relay = std::pin::pin!(tokio::io::copy_bidirectional(&mut near, &mut far));
        while frozen.wait_for(|frozen| !*frozen).map(|it| it.is_ok()).await {
            tokio::select! {
                _ = &mut relay => return,
                _ = frozen.changed() => {}
            }
        }
    });
    endpoint
}

#[tokio::test(flavor = "multi_thread")]
async fn idle_sessions_and_streams_follow_the_successor_of_a_hung_leader() {
    let cluster = TestCluster::start(3).await;
    let leader = cluster.leader().await;
    let (node, follower) = (&cluster.nodes[leader], &cluster.nodes[(leader + 1) % 3]);
    set_up(node).await;
    let hung = watch::Sender::new(false);
    let others = cluster.nodes.iter().map(|it| it.endpoint.clone()).filter(|it| *it != node.endpoint);
    let endpoints: Vec<_> = [proxy(&node.endpoint, &hung).await].into_iter().chain(others).collect();
    // Every timeout exceeds the test's, so only the health checks can move these clients away from the proxy.
    let never = TIMEOUT * 2;
    let options = ClientOptions { deadline: never, attempt: never };
    let connection = ConnectionOptions { keepalive_interval: never, ..ConnectionOptions::default() };
    let client = || Client::over_with(dial_tcp(), &endpoints, options, connection).expect("a client");
    let mut sessions = Vec::new();
    // The client id resumes the anonymous leases, and keeps a later session from inheriting their orders.
    for (lease_id, tag) in [(0, 1), (1, 4), (2, 2), (0, 5)] {
        let mut session = client().session(SessionOptions { stall: never, ..Default::default() });
        session.sender.send(vec![register(lease_id, 3), place(tag)]).await.expect("an open session");
        session.receiver.next().await.expect("a response");
        sessions.push(session);
    }
    let (mut records, mut book) =
        (client().watch(0, None), client().feed(pb::StreamBookRequest { market_id: MARKET, depth: 0 }));
    records.connect().await.expect("a stream");
    book.next().await.expect("a snapshot");

    hung.send_replace(true);
    let direct = Client::new(&[&follower.endpoint], ClientOptions::default()).expect("a client");
    direct.transfer_leadership(pb::TransferLeadershipRequest::default()).await.expect("a new leader");
    let sequence = direct.execute(place(3)).await.expect("a result").position.expect("a position").sequence;
    let followed = async {
        while records.next().await.expect("records").through_sequence < sequence {}
        book.next().await.expect("a new snapshot");
    };
    timeout(TIMEOUT, followed).await.expect("both streams reach the new leader");
    // A lease that was not resumed would have ended by now, even with its extension.
    sleep(Duration::from_secs(7)).await;
    assert_eq!(open_orders(follower, BOB).await, [1, 4, 2, 5, 3]);
    sessions.drain(..2);
    let mut later = direct.session(SessionOptions::default());
    later.sender.send(vec![register(0, 600)]).await.expect("an open session");
    later.receiver.next().await.expect("a response");
    sessions.push(later);
    wait_for_orders(follower, BOB, &[2, 5, 3]).await;
    drop((sessions, records, book));
    cluster.stop().await;
}
