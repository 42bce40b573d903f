//! The Rust client continues on another node when its node stops responding but closes no connection.

use std::time::Duration;

use counterfoil::client::{Client, ClientOptions, ConnectionOptions, SessionOptions, api};
use counterfoil::net::dial_tcp;
use futures::FutureExt as _;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

use super::node::{ANN, BOB, MARKET, TIMEOUT, TestCluster, account, buy, sell};

/// The keepalive interval is short, so that the test is quick and the node receives many pings.
const KEEPALIVE_INTERVAL: Duration = Duration::from_millis(20);

/// Starts a proxy to `node` and returns its endpoint. Once `hung` is true, it keeps connections open and relays nothing.
pub async fn proxy(node: &str, hung: &watch::Sender<bool>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let endpoint = listener.local_addr().expect("an address").to_string();
    let (node, hung) = (node.to_owned(), hung.subscribe());
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let (mut far, mut hung) = (TcpStream::connect(&node).await.expect("a connection"), hung.clone());
            tokio::spawn(async move {
                tokio::select! {
                    biased;
                    _ = hung.wait_for(|hung| *hung).map(drop) => {}
                    _ = copy_bidirectional(&mut near, &mut far) => return,
                }
                std::future::pending::<()>().await;
            });
        }
    });
    endpoint
}

#[tokio::test(flavor = "multi_thread")]
async fn quiet_streams_leave_a_hung_node_without_losing_events() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let hung = watch::Sender::new(false);
    let endpoints = [proxy(&node.endpoint, &hung).await, node.endpoint.clone()];
    let connection = ConnectionOptions {
        keepalive_interval: KEEPALIVE_INTERVAL,
        keepalive_timeout: Duration::from_secs(1),
        ..ConnectionOptions::default()
    };
    let client = || Client::over_with(dial_tcp(), &endpoints, ClientOptions::default(), connection).expect("a client");

    // The stall timeout exceeds the test's timeout, so only keepalive pings can move this session to another node.
    let mut session = client().session(SessionOptions { stall: TIMEOUT * 2, ..SessionOptions::default() });
    session.sender.send(vec![account(99, false)]).await.expect("an open session");
    session.receiver.next().await.expect("a response");
    let next = node.accept(account(100, false)).await.position.expect("a position").sequence;
    let mut records = client().watch(next, None);
    records.next().await.expect("the last record");
    let mut book = client().feed(api::StreamBookRequest { market_id: MARKET, depth: 0 });
    book.next().await.expect("a snapshot");
    // This stream starts at the next event, and breaks before it delivers its first trade.
    let mut trades = client().feed(api::StreamTradesRequest { market_id: MARKET, from_sequence: 0 });
    while let Ok(message) = timeout(KEEPALIVE_INTERVAL * 75, trades.next()).await {
        assert_eq!(message.expect("the node tolerates pings").trades, []);
    }

    hung.send_replace(true);
    node.accept(sell(BOB, 1, 100)).await;
    node.accept(buy(ANN, 1, 100)).await;
    session.sender.send(vec![account(101, false)]).await.expect("an open session");
    let resumed = async {
        let first = loop {
            if let Some(record) = records.next().await.expect("records").records.into_iter().next() {
                break record;
            }
        };
        assert_eq!(first.events[0].sequence, next + 1);
        while trades.next().await.expect("trades").trades.is_empty() {}
        book.next().await.expect("a new snapshot");
        let response = session.receiver.next().await.expect("a response").expect("an open session");
        assert_eq!(response.results.expect("results")[0].rejection, 0);
    };
    timeout(TIMEOUT, resumed).await.expect("every stream resumes");
    drop((records, trades, book, session));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn overdue_commands_leave_a_hung_node_without_waiting_for_a_timeout() {
    let cluster = TestCluster::start(3).await;
    let direct: Vec<_> = cluster.nodes.iter().map(|node| node.endpoint.clone()).collect();
    let hung = watch::Sender::new(false);
    let endpoints = [vec![proxy(&direct[cluster.leader().await], &hung).await], direct.clone()].concat();
    // Every timeout exceeds the test's, so only the health checks can move these clients away from the proxy.
    let never = TIMEOUT * 2;
    let options = ClientOptions { deadline: never, attempt: never };
    let connection = ConnectionOptions { keepalive_interval: never, ..ConnectionOptions::default() };
    let client = || Client::over_with(dial_tcp(), &endpoints, options, connection).expect("a client");
    let (caller, mut session) = (client(), client().session(SessionOptions { stall: never, ..Default::default() }));
    let mut call = async |id| {
        caller.follow(&endpoints[0]);
        session.sender.send(vec![account(id, false)]).await.expect("an open session");
        let (result, response) = tokio::join!(caller.execute(account(id + 1, false)), session.receiver.next());
        let results = response.expect("a response").expect("an open session").results.expect("results");
        assert_eq!((result.expect("a result").rejection, results[0].rejection), (0, 0));
    };
    call(10).await;

    hung.send_replace(true);
    timeout(TIMEOUT, call(20)).await.expect("both commands reach the leader");
    drop((caller, session));
    cluster.stop().await;
}
