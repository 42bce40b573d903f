//! No field is silently dropped: the server refuses unknown fields.

use std::net::TcpListener;
use std::time::Duration;

use bytes::Bytes;
use counterfoil::client::{ApiRequest, Refusal};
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

/// Returns a field that no version knows.
fn unknown_field() -> Vec<u8> {
    let mut field = Vec::new();
    encoding::uint64::encode(UNKNOWN, &1, &mut field);
    field
}

fn order_of_a_newer_client() -> Vec<u8> {
    [sell(ANN, 1, 90).encode_to_vec(), nested(30, &unknown_field())].concat()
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
async fn every_node_refuses_an_unknown_field() {
    let expected =
        ["command.new_order.999", "commands[1].new_order.999", "commands[0].new_order.999", "999", "999", "999"];
    let cluster = TestCluster::start(3).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    for node in &cluster.nodes {
        node.wait_until_serving().await;
        let mut refusals = refusals(node).await;
        refusals.extend(refusal_of::<pb::ListAssetsRequest>(node, unknown_field()).await);
        refusals.extend(refusal_of::<pb::ListTickersRequest>(node, unknown_field()).await);
        refusals.extend(refusal_of::<pb::WatchRequest>(node, unknown_field()).await);
        assert!(refusals.iter().all(|refusal| refusal.reason == "UNKNOWN_FIELD"), "{refusals:?}");
        assert_eq!(refusals.iter().map(|refusal| &refusal.field).collect::<Vec<_>>(), expected);
    }
    cluster.stop().await;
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
