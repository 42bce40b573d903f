//! The API level that a caller declares: when a cluster refuses it, and that it selects no meaning.

use std::time::{SystemTime, UNIX_EPOCH};

use counterfoil::client::{ApiLevel, Client, ClientError, ClientOptions, Refusal};
use counterfoil::core::rules::LEVEL_NEWEST;
use counterfoil::proto::api_level::METADATA;
use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use pb::command::Body;
use tonic::{Code, Request};

use super::http::client::HttpClient;
use super::node::{ANN, BOB, MARKET, TestCluster, TestNode, buy, command, sell, set_up};

const DAY: u64 = 86_400_000_000_000;

fn declaring<T>(level: Option<&str>, message: T) -> Request<T> {
    let mut request = Request::new(message);
    if let Some(level) = level {
        request.metadata_mut().insert(METADATA, level.parse().unwrap());
    }
    request
}

fn client_at(node: &TestNode, level: u32) -> Client {
    Client::new(&[&node.endpoint], ClientOptions::default()).unwrap().with_api_level(ApiLevel::new(level).unwrap())
}

#[track_caller]
fn assert_too_low<T: std::fmt::Debug>(result: Result<T, ClientError>) {
    let Err(ClientError::Refused(refusal)) = result else { panic!("{result:?}") };
    assert_eq!((refusal.code, refusal.reason.as_str()), (Code::FailedPrecondition, "LEVEL_TOO_LOW"));
    assert!(
        refusal.message.contains("feature level 6") && refusal.message.contains("ctl cluster upgrade"),
        "{refusal}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_level_above_the_clusters_is_refused_except_to_operate_the_cluster() {
    let cluster = TestCluster::start_with(3, |config| config.cluster.hold_level = 5).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    for node in &cluster.nodes {
        node.wait_until_serving().await;
        let order = pb::ExecuteRequest { command: Some(sell(ANN, 1, 90)) };
        let executed = node.commands().execute(declaring(Some("6"), order)).await;
        assert_too_low(executed.map_err(|status| ClientError::Refused(status.into())));

        let client = client_at(node, 6);
        assert_too_low(client.execute(sell(ANN, 1, 90)).await);
        assert_too_low(client.list_assets(pb::ListAssetsRequest::default()).await);
        assert_too_low(client.watch(1, None).next().await);
        assert_eq!(client.get_status(pb::GetStatusRequest::default()).await.unwrap().feature_level, 5);
    }
    let node = &cluster.nodes[0];
    let orders = pb::ListOrdersRequest { account_id: ANN, ..Default::default() };
    assert_eq!(client_at(node, 5).list_orders(orders).await.unwrap().orders, []);
    assert_eq!(client_at(node, 5).execute(sell(ANN, 1, 90)).await.unwrap().rejection, 0);
    for (level, reason) in [("99", "LEVEL_TOO_LOW"), ("newest", "OUT_OF_RANGE")] {
        let listed = node.queries().list_assets(declaring(Some(level), pb::ListAssetsRequest::default())).await;
        assert_eq!(Refusal::from(listed.unwrap_err()).reason, reason, "{level}");
    }
    for level in ["3", "4"] {
        let listed = node.queries().list_assets(declaring(Some(level), pb::ListAssetsRequest::default())).await;
        let refusal = Refusal::from(listed.unwrap_err());
        assert!(refusal.code == Code::InvalidArgument && refusal.message.contains("CHANGELOG.md"), "{refusal}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn below_the_floor_a_node_serves_only_operational_calls() {
    let mut cluster = TestCluster::start_with(3, |config| config.raft.level_known = 3).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    cluster.wait_for_level(3).await;
    for index in 0..3 {
        cluster.stop_node(index).await;
    }
    // Without a quorum, the level cannot be raised.
    cluster.start_node(0, |config| config.raft.level_known = LEVEL_NEWEST).await;
    let node = &cluster.nodes[0];
    assert!(node.status().await.feature_level <= 3);
    let stale = pb::Consistency { level: Some(pb::consistency::Level::Stale(true)) };
    let (mut queries, mut commands) = (node.queries(), node.commands());
    let (listed, executed) = tokio::join!(
        queries.list_assets(pb::ListAssetsRequest { consistency: Some(stale), page: None }),
        commands.execute(pb::ExecuteRequest { command: Some(sell(ANN, 1, 90)) }),
    );
    for refusal in [listed.unwrap_err(), executed.unwrap_err()].map(Refusal::from) {
        assert!(refusal.is_retryable() && refusal.message.contains("feature level"), "{refusal}");
        assert_eq!(refusal.code, Code::Unavailable);
    }
    cluster.upgrade().await;
    cluster.nodes[0].accept(sell(ANN, 1, 90)).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_caller_gets_the_same_account() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let open =
        pb::OpenAccount { name: "shop:bank".to_owned(), r#type: pb::AccountType::Asset.into(), ..Default::default() };
    let account_id = node.accept(command(Body::OpenAccount(open))).await.account_id;
    let freeze = pb::SetAccountState { account_id, state: pb::AccountState::DebitsFrozen.into(), lift: false };
    node.accept(command(Body::SetAccountState(freeze))).await;

    // The test's stubs have tonic's default user agent.
    for level in [None, Some("5"), Some("6")] {
        let request = declaring(level, pb::GetAccountRequest { account_id, ..Default::default() });
        let account = node.queries().get_account(request).await.unwrap().into_inner().account.unwrap();
        assert_eq!((account.issuer, account.state()), (false, pb::AccountState::DebitsFrozen), "{level:?}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn daily_candles_cover_utc_days_only_on_request() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    // One of the two zones has another date than UTC for at least the next hour.
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_nanos() as u64;
    let zone = if now % DAY < DAY / 48 * 21 { "Etc/GMT+12" } else { "Etc/GMT-14" };
    let periods = vec![pb::TradingPeriod { open_minute: 0, close_minute: 24 * 60 }];
    let calendar =
        pb::TradingCalendar { zone: zone.to_owned(), weekdays: (1..=7).collect(), periods, ..Default::default() };
    let hours = pb::SetTradingHours { market_id: MARKET, changes: Vec::new(), calendar: Some(calendar), clear: None };
    node.accept(command(Body::SetTradingHours(Box::new(hours)))).await;
    node.accept(sell(ANN, 5, 100)).await;
    let traded_at = node.accept(buy(BOB, 5, 100)).await.time;
    let local_time = if zone == "Etc/GMT+12" { traded_at - DAY / 2 } else { traded_at + DAY / 24 * 14 };

    for (level, utc_days, time) in [(None, false, local_time), (Some("5"), false, local_time), (None, true, traded_at)]
    {
        let list =
            pb::ListCandlesRequest { market_id: MARKET, interval_seconds: 86_400, utc_days, ..Default::default() };
        let listed = node.market().list_candles(declaring(level, list)).await.unwrap().into_inner().candles;
        assert_eq!(listed.iter().map(|candle| candle.time).collect::<Vec<_>>(), [time - time % DAY], "{level:?}");
        let stream = pb::StreamCandlesRequest { market_id: MARKET, interval_seconds: 86_400, from_time: 1, utc_days };
        let mut streamed = node.market().stream_candles(declaring(level, stream)).await.unwrap().into_inner();
        assert_eq!(streamed.message().await.unwrap().unwrap().candles, listed, "{level:?}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn http_declares_the_level_in_the_query() {
    let (cluster, web) = HttpClient::start(1).await;
    assert_eq!(web.get(0, "/v1/QueryService/ListAssets?apiLevel=5").await.0, StatusCode::OK);
    assert_eq!(web.get(0, "/v1/QueryService/ListAssets?apiLevel=4").await.0, StatusCode::BAD_REQUEST);
    assert_eq!(web.get(0, "/v1/QueryService/ListAssets?apiLevel=99").await.1["reason"], "LEVEL_TOO_LOW");
    assert_eq!(web.get(0, "/v1/QueryService/ListAssets?apiLevel=%0A").await.1["reason"], "MALFORMED");
    cluster.stop().await;
}
