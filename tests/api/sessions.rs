//! Sessions: pipelining, ordering, and recovery from an invalid request.

use std::time::{Duration, Instant};

use counterfoil::client::{Client, ClientError, ClientOptions};
use counterfoil::proto::v1 as pb;
use futures::StreamExt;
use pb::command::Body;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

use super::node::{ANN, BOB, TIMEOUT, TestCluster, TestNode, USD, buy, command, transfer};

/// An open session.
pub struct TestSession {
    pub requests: mpsc::Sender<pb::SessionRequest>,
    pub responses: Streaming<pb::SessionResponse>,
}

impl TestSession {
    pub async fn open(node: &TestNode) -> Self {
        let (requests, receiver) = mpsc::channel(16);
        let responses = node.commands().session(ReceiverStream::new(receiver)).await.expect("a session").into_inner();
        Self { requests, responses }
    }

    pub async fn send(&self, request_number: u64, commands: Vec<pb::Command>) {
        self.requests
            .send(pb::SessionRequest { gateway_owner: 0, request_number, commands })
            .await
            .expect("the session is open");
    }

    pub async fn next(&mut self) -> pb::SessionResponse {
        self.responses.next().await.expect("a response").expect("no stream error")
    }
}

fn transfer_one() -> pb::Command {
    command(Body::Transfer(transfer(ANN, BOB, USD, 1)))
}

#[tokio::test(flavor = "multi_thread")]
async fn responses_arrive_in_request_order() {
    let cluster = TestCluster::exchange().await;
    let session = TestSession::open(cluster.only()).await;
    const REQUESTS: u64 = 3_000;
    let TestSession { requests, mut responses } = session;
    let sender = async move {
        for request_number in 1..=REQUESTS {
            let commands = (0..=request_number % 3).map(|_| transfer_one()).collect();
            requests
                .send(pb::SessionRequest { gateway_owner: 0, request_number, commands })
                .await
                .expect("the session is open");
        }
    };
    let reader = async {
        let mut expected = 1;
        let mut last = 0;
        while let Some(response) = responses.next().await {
            let response = response.expect("no stream error");
            assert_eq!((response.request_number, response.error), (expected, None));
            assert_eq!(response.results.len() as u64, expected % 3 + 1);
            for result in response.results {
                assert_eq!(result.rejection(), pb::Rejection::Unspecified);
                let sequence = result.position.expect("a position").sequence;
                assert!(sequence > last, "in order");
                last = sequence;
            }
            expected += 1;
        }
        assert_eq!(expected, REQUESTS + 1, "every request gets a response before the stream ends");
    };
    tokio::join!(sender, reader);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn session_continues_after_an_invalid_request() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut session = TestSession::open(node).await;
    let bad = command(Body::Transfer(transfer(ANN, BOB, USD, 0)));
    let repeated = transfer_one();
    session.send(1, vec![repeated.clone()]).await;
    session.send(2, vec![transfer_one(), bad]).await;
    session.send(3, Vec::new()).await;
    session.send(4, vec![repeated, buy(BOB, 1, 100)]).await;

    let first = session.next().await;
    assert_eq!(first.results.len(), 1);
    let error = session.next().await.error.expect("the request fails");
    assert_eq!((error.status, error.reason.as_str()), (tonic::Code::InvalidArgument as i32, "OUT_OF_RANGE"));
    assert_eq!(error.field, "commands[1].transfer.amount");
    let error = session.next().await.error.expect("the request fails");
    assert_eq!((error.reason.as_str(), error.field.as_str()), ("MISSING", "commands"));
    let last = session.next().await;
    assert_eq!(last.request_number, 4);
    assert!(last.results[0].duplicate);
    let again = pb::CommandResult { duplicate: false, ..last.results[0].clone() };
    assert_eq!(again, first.results[0], "the result from the journal equals the original");

    drop(session.requests);
    assert!(session.responses.next().await.is_none(), "a session ends when its request stream ends");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_are_cancelled_when_their_session_disconnects() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let open = async || {
        let query = pb::ListOrdersRequest { account_id: BOB, ..Default::default() };
        node.queries().list_orders(query).await.expect("a list").into_inner().orders.len()
    };
    let call = |while_connected| {
        command(Body::CancelAllAfter(pb::CancelAllAfter { account_id: BOB, seconds: 1, while_connected }))
    };
    let mut session = TestSession::open(node).await;
    session.send(1, vec![call(true), buy(BOB, 1, 90)]).await;
    assert_eq!(session.next().await.results.len(), 2);
    tokio::time::sleep(Duration::from_millis(2_500)).await;
    assert_eq!(open().await, 1, "the node renews the timer while the session is open");
    drop(session);
    let begun = Instant::now();
    while open().await > 0 {
        assert!(begun.elapsed() < TIMEOUT, "the order must be cancelled after the session ends");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let failure = node.commands().execute(pb::ExecuteRequest { command: Some(call(true)) }).await;
    assert!(failure.expect_err("there is no session").message().contains("while_connected"));
    node.accept(call(false)).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn other_requests_do_not_disturb_the_renewal_of_a_timer() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let arm = |account_id| {
        command(Body::CancelAllAfter(pb::CancelAllAfter { account_id, seconds: 2, while_connected: true }))
    };
    let mut session = TestSession::open(node).await;
    session.send(1, vec![arm(BOB), buy(BOB, 1, 90)]).await;
    assert_eq!(session.next().await.results.len(), 2);
    session.send(2, vec![arm(0)]).await;
    assert!(session.next().await.error.is_some(), "0 is not an account");
    // Keep setting Ann's timer, at shorter intervals than the renewals of Bob's timer and for longer than Bob's
    // timeout. This must not stop the renewals.
    for number in 3..18 {
        session.send(number, vec![arm(ANN)]).await;
        session.next().await;
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let query = pb::ListOrdersRequest { account_id: BOB, ..Default::default() };
    assert_eq!(node.queries().list_orders(query).await.expect("a list").into_inner().orders.len(), 1);
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn combined_calls_get_their_own_results_and_errors() {
    let cluster = TestCluster::start_with(1, |_| {}).await;
    super::node::set_up(&cluster.nodes[cluster.leader().await]).await;
    let combiner = Client::new(&[&cluster.only().endpoint], ClientOptions::default()).expect("a client").combiner();
    let mut commands: Vec<_> = (0..50).map(|_| transfer_one()).collect();
    commands[20].body = None;
    commands[25].id = vec![1; 5 << 20].into();
    let timer = pb::CancelAllAfter { account_id: ANN, seconds: 5, while_connected: true };
    commands[30].body = Some(Body::CancelAllAfter(timer));
    let results = futures::future::join_all(commands.iter().map(|command| combiner.execute(command.clone()))).await;
    for (index, result) in results.into_iter().enumerate() {
        match index {
            20 | 25 | 30 => assert!(matches!(result, Err(ClientError::Refused(_))), "{result:?}"),
            _ => assert_eq!(result.expect("a result").id, commands[index].id),
        }
    }
}

#[tokio::test]
async fn a_combiner_tries_again_after_its_session_has_failed() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let options = ClientOptions { deadline: Duration::from_millis(200), attempt: Duration::from_millis(100) };
    let combiner =
        Client::new(&[silent.local_addr().expect("bound").to_string()], options).expect("a client").combiner();
    for _ in 0..2 {
        let result = combiner.execute(transfer_one()).await;
        assert!(matches!(result, Err(ClientError::Deadline { .. })), "{result:?}");
    }
}
