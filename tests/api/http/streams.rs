//! The position of a quiet stream, and HEAD requests.

use std::time::Duration;

use counterfoil::proto::v1::command::Body;
use http_body_util::Full;
use hyper::header::{ACCEPT, ALLOW, CONTENT_LENGTH, CONTENT_TYPE};
use hyper::{Method, Request, StatusCode};

use super::client::{Events, HttpClient};
use crate::api::node::{ANN, BOB, ISSUER, MARKET, TIMEOUT, USD, buy, command, sell, set_up, transfer};

#[tokio::test(flavor = "multi_thread")]
async fn quiet_stream_reports_its_position_and_resumes_without_a_gap() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    let unrelated = async || {
        let result = node.accept(command(Body::Transfer(transfer(ISSUER, ANN, USD, 1)))).await;
        result.position.expect("a position").sequence
    };
    for (path, list) in [
        (format!("/v1/EventService/Watch?filter.accountIds={BOB}"), "records"),
        (format!("/v1/MarketDataService/StreamTrades?marketId={MARKET}"), "trades"),
    ] {
        let before = unrelated().await;
        let published = format!("/v1/QueryService/ListMarkets?consistency.atLeastSequence={before}");
        assert_eq!(web.get(0, &published).await.0, StatusCode::OK);
        let mut events = Events::get(&web, 0, &path, None).await;
        assert_eq!(events.next_id().await, before, "{path} starts with an id");
        let filtered_out = unrelated().await;
        while events.next_id().await < filtered_out {}
        drop(events);
        node.accept(sell(ANN, 5, 100)).await;
        node.accept(buy(BOB, 5, 100)).await;
        let mut events = Events::get(&web, 0, &path, Some(filtered_out)).await;
        let (_, missed) = events.next().await.expect("the events since the last id");
        assert_eq!(missed[list].as_array().map(Vec::len), Some(1), "{missed}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn head_works_wherever_get_does_and_closes_streams() {
    let (cluster, web) = HttpClient::start_with(1, |config| config.server.streams = 1).await;
    set_up(cluster.only()).await;
    let send = async |method: Method, path: &str, accept: &str| {
        let request = Request::builder().method(method).uri(path).header(ACCEPT, accept);
        web.read(0, request.body(Full::default()).expect("a request")).await
    };
    for path in ["/v1/QueryService/ListMarkets", "/v1/QueryService/GetAccount?accountId=777", "/v1/openapi.json"] {
        let (status, headers, body) = send(Method::GET, path, "*/*").await;
        let head = send(Method::HEAD, path, "*/*").await;
        assert_eq!((head.0, &head.1[CONTENT_TYPE], head.2.as_str()), (status, &headers[CONTENT_TYPE], ""), "{path}");
        assert_eq!(head.1[CONTENT_LENGTH], body.len().to_string(), "{path}");
    }
    for accept in ["text/html", "text/event-stream"] {
        let (status, headers, _) = send(Method::HEAD, "/markets", accept).await;
        assert!(status == StatusCode::OK && headers[CONTENT_TYPE].as_bytes().starts_with(accept.as_bytes()));
    }
    let watch = "/v1/EventService/Watch";
    let (status, headers, _) = send(Method::HEAD, watch, "*/*").await;
    assert!(status == StatusCode::OK && headers[CONTENT_TYPE] == "text/event-stream", "{status}");
    let permit_released = async {
        while !web.is_open(0, watch).await {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, permit_released).await.expect("the only stream permit is released");
    let (status, headers, _) = send(Method::HEAD, "/v1/CommandService/Execute", "*/*").await;
    assert!(status == StatusCode::METHOD_NOT_ALLOWED && headers[ALLOW] == "POST", "{status}");
    cluster.stop().await;
}
