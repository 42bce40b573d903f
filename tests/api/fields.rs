//! No field is silently dropped: the server refuses unknown fields, and the client refuses those above the cluster's level.

use std::net::TcpListener;
use std::time::Duration;

use bytes::Bytes;
use counterfoil::client::{ApiRequest, Client, ClientError, ClientOptions, Refusal, SessionOptions};
use counterfoil::config::MemberConfig;
use counterfoil::net::dial_tcp;
use counterfoil::proto::{PassThroughCodec, rpc, v1 as pb};
use counterfoil::store::Disk;
use pb::command::Body;
use prost::Message as _;
use prost::encoding;
use tonic::{Code, Request};

use super::node::{ANN, TIMEOUT, TestCluster, TestNode, command, order, sell, set_up};

const UNKNOWN: u32 = 999;

fn nested(number: u32, message: &Vec<u8>) -> Vec<u8> {
    let mut encoded = Vec::new();
    encoding::bytes::encode(number, message, &mut encoded);
    encoded
}

/// Returns a command whose order has a field that no version knows.
fn order_of_a_newer_client() -> Vec<u8> {
    let mut field = Vec::new();
    encoding::uint64::encode(UNKNOWN, &1, &mut field);
    [sell(ANN, 1, 90).encode_to_vec(), nested(30, &field)].concat()
}

async fn refusal_of<R: ApiRequest>(node: &TestNode, request: Vec<u8>) -> Option<Refusal> {
    let response = rpc::call(node.channel.clone(), R::RPC.path, Request::new(request.into()), usize::MAX).await;
    response.err().map(Refusal::from)
}

/// Sends the order through each RPC, and returns the errors.
async fn refusals(node: &TestNode) -> Vec<Refusal> {
    let executed = refusal_of::<pb::ExecuteRequest>(node, nested(1, &order_of_a_newer_client())).await;
    let batch = [nested(1, &sell(ANN, 1, 90).encode_to_vec()), nested(1, &order_of_a_newer_client())].concat();
    let submitted = refusal_of::<pb::SubmitRequest>(node, batch).await;

    let requests = [order_of_a_newer_client(), sell(ANN, 1, 90).encode_to_vec()].map(|it| Bytes::from(nested(2, &it)));
    let mut grpc = tonic::client::Grpc::new(node.channel.clone());
    grpc.ready().await.expect("a connection");
    let path = pb::SessionRequest::RPC.path.parse().expect("a path");
    let session = grpc.streaming(Request::new(futures::stream::iter(requests)), path, PassThroughCodec).await;
    let mut responses = session.expect("a session").into_inner();
    let mut next = async || {
        let encoded = responses.message().await.expect("no error").expect("a response");
        pb::SessionResponse::decode(encoded).expect("a valid response")
    };
    let streamed = next().await.error.map(Refusal::from);
    assert_eq!(next().await.results.len(), 1, "the session continues");
    [executed, submitted, streamed].into_iter().flatten().collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_refuses_an_unknown_field_from_level_4() {
    let fields = ["command.new_order.999", "commands[1].new_order.999", "commands[0].new_order.999"];
    for (level, expected) in [(3, &[][..]), (4, &fields[..])] {
        let cluster = TestCluster::start_with(3, |config| config.raft.level_known = level).await;
        set_up(&cluster.nodes[cluster.leader().await]).await;
        for node in &cluster.nodes {
            node.wait_until_serving().await;
            let refusals = refusals(node).await;
            assert!(refusals.iter().all(|refusal| refusal.reason == "UNKNOWN_FIELD"), "{refusals:?}");
            assert_eq!(refusals.iter().map(|refusal| &refusal.field).collect::<Vec<_>>(), expected);
        }
        cluster.stop().await;
    }
}

/// The leader asks every member for its level, so a silent member prolongs the time before the level is chosen.
#[tokio::test(flavor = "multi_thread")]
async fn a_new_cluster_does_not_refuse_new_fields_while_it_chooses_its_level() {
    let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").expect("a free port"));
    let [client_endpoint, raft_endpoint] =
        listeners.each_ref().map(|it| it.local_addr().expect("an address").to_string());
    let silent = MemberConfig { id: 5, client_endpoint, raft_endpoint };
    let cluster =
        TestCluster::launch(&Disk::real(), dial_tcp(), 4, |config| config.cluster.members.push(silent.clone())).await;
    let execute = async |node: &TestNode| {
        let day_order =
            pb::NewOrder { time_in_force: pb::TimeInForce::Day.into(), ..order(ANN, pb::Side::Sell, 1, 90) };
        let request = nested(1, &command(Body::NewOrder(day_order)).encode_to_vec());
        while let Some(refusal) = refusal_of::<pb::ExecuteRequest>(node, request.clone()).await {
            assert_eq!(refusal.code, Code::Unavailable, "{refusal:?}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    let all = futures::future::join_all(cluster.nodes.iter().map(execute));
    tokio::time::timeout(TIMEOUT, all).await.expect("every node executes the command");
    cluster.stop().await;
}

/// A node's own error does not name the field, so these refusals are the client's.
#[tokio::test(flavor = "multi_thread")]
async fn the_client_refuses_fields_and_values_above_the_level_of_the_cluster() {
    let cluster = TestCluster::start_with(1, |config| config.raft.level_known = 1).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    let client = Client::new(&[&cluster.only().endpoint], ClientOptions::default()).expect("a client");
    let mut session = client.session(SessionOptions::default());
    let plain = || order(ANN, pb::Side::Sell, 1, 90);
    for (field, order) in [
        ("trail_rate", pb::NewOrder { trail_rate: 1, ..plain() }),
        ("time_in_force", pb::NewOrder { time_in_force: pb::TimeInForce::Day.into(), ..plain() }),
    ] {
        let newer = command(Body::NewOrder(order));
        let Err(ClientError::Refused(refusal)) = client.execute(newer.clone()).await else { panic!("{field}") };
        assert_eq!((refusal.reason.as_str(), refusal.field), ("LEVEL_TOO_LOW", format!("command.new_order.{field}")));

        session.sender.send(vec![sell(ANN, 1, 90), newer]).await.expect("an open session");
        session.sender.send(vec![sell(ANN, 1, 90)]).await.expect("an open session");
        let mut next = async || session.receiver.next().await.expect("no error").expect("a response").results;
        assert_eq!(next().await.expect_err("too new").field, format!("commands[1].new_order.{field}"));
        assert_eq!(next().await.expect("the session continues").len(), 1);
    }
    drop(session);
    cluster.stop().await;
}
