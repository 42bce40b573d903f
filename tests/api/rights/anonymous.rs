//! Callers without a credential read the market data that `server.anonymous_principal` may read, and nothing else.

use counterfoil::net::tls::dial_uncertified;
use counterfoil::proto::v1 as pb;
use futures::StreamExt as _;
use pb::cluster_service_client::ClusterServiceClient;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::market_data_service_client::MarketDataServiceClient;
use pb::right::Over;
use tonic::Code;
use tonic::transport::{Channel, Endpoint};

use super::samples::Objects;
use super::{ROLES, every_rpc, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, MARKET, TestCluster, TestNode, buy, set_up};
use crate::api::production::act;

async fn start(pki: &TestPki) -> TestCluster {
    let cluster = pki.with_access_control_and(1, |config| {
        config.server.anonymous_principal = "public".to_owned();
        config.server.principal_streams = 64;
        config.server.principal_reads_per_second = 10_000;
    });
    let cluster = cluster.await;
    grant_all_roles(cluster.only()).await;
    set_up(cluster.only()).await;
    cluster
}

fn anonymous(pki: &TestPki, node: &TestNode) -> Channel {
    let dial = dial_uncertified(&pki.nodes.file).expect("a valid CA certificate");
    dial(Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address"))
}

#[tokio::test(flavor = "multi_thread")]
async fn roles_open_a_market_and_disabling_access_control_closes_it() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    node.accept(buy(ANN, 1, 90)).await;
    let mut books = MarketDataServiceClient::new(anonymous(&pki, node));
    let request = pb::GetOrderBookRequest { market_id: MARKET, ..Default::default() };
    assert_eq!(books.get_order_book(request).await.expect_err("no role").code(), Code::PermissionDenied);

    grant(node, "public", pb::Role::Reader, Over::MarketId(MARKET)).await;
    let bid = books.get_order_book(request).await.expect("a book").into_inner().bids[0];
    assert_eq!((bid.price, bid.account_id, bid.account_hidden), (90, 0, true));
    let status = ClusterServiceClient::new(anonymous(&pki, node)).get_status(pb::GetStatusRequest::default()).await;
    let pb::GetStatusResponse { feature_level, feature_level_known, .. } = node.status().await;
    let levels = pb::GetStatusResponse { feature_level, feature_level_known, ..Default::default() };
    assert_eq!(status.expect("a status").into_inner(), levels);
    let stream = books.stream_order_book(pb::StreamOrderBookRequest { market_id: MARKET }).await;
    let mut stream = stream.expect("a stream").into_inner();
    stream.next().await.expect("a snapshot").expect("no error");

    act(node, Body::SetAccess(pb::SetAccess { enabled: false })).await;
    assert_eq!(stream.next().await.expect("an end").expect_err("an error").code(), Code::Unauthenticated);
    assert_eq!(books.get_order_book(request).await.expect_err("a denial").code(), Code::Unauthenticated);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_role_opens_more_than_market_data() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    for role in ROLES {
        grant(node, "public", role, Over::Everything(true)).await;
    }
    let rpcs = every_rpc(&anonymous(&pki, node), &Objects::default()).await;
    let allowed: Vec<_> = rpcs.iter().filter(|(_, is_allowed)| **is_allowed).map(|(rpc, _)| rpc.as_str()).collect();
    let expected = "GetAsset GetBook GetCaller GetMarket GetOrderBook GetStatistics GetStatus ListAssets ListCandles \
                    ListMarkets ListTickers ListTrades StreamBook StreamCandles StreamOrderBook StreamStatistics \
                    StreamTrades";
    assert_eq!(allowed.join(" "), expected);
    let order = pb::ExecuteRequest { command: Some(buy(ANN, 1, 90)) };
    let denial = CommandServiceClient::new(anonymous(&pki, node)).execute(order).await.expect_err("a denial");
    assert_eq!(denial.code(), Code::Unauthenticated);
    cluster.stop().await;
}
