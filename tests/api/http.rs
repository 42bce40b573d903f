//! The HTTP and JSON API: every method, stream resumption, errors, certificates and tokens.

mod accounting;
pub mod client;
mod defaults;
mod idempotency;
mod input;
pub mod origins;
mod streams;
mod websocket;

use std::time::Duration;

use bytes::Bytes;
use counterfoil::config::Config;
use counterfoil::proto::v1::command::Body;
use http_body_util::Full;
use hyper::{Method, Request, StatusCode};
use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, MethodDescriptor};
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic_types::StatusExt as _;

use super::node::{ANN, BOB, FUNDS, MARKET, TIMEOUT, USD, command, sell, set_up, transfer};
use client::{Events, HttpClient, Raw};

/// The path that streams all events.
const WATCH: &str = "/v1/EventService/Watch?fromSequence=1";

/// Returns a command in which Bob buys two shares.
fn order(id: &str) -> Value {
    let order = json!({ "accountId": BOB, "marketId": MARKET, "side": "SIDE_BUY", "quantity": 2, "limitPrice": "100" });
    json!({ "command": { "id": id, "newOrder": order } })
}

/// Returns a request that is valid for most methods: it names Ann's account and the market.
fn sample_request(method: &MethodDescriptor) -> DynamicMessage {
    let mut message = DynamicMessage::new(method.input());
    let known = [("account_id", prost_reflect::Value::U64(ANN)), ("market_id", prost_reflect::Value::U32(MARKET))];
    for (name, value) in known {
        if let Some(field) = method.input().get_field_by_name(name) {
            message.set_field(&field, value);
        }
    }
    message
}

#[tokio::test(flavor = "multi_thread")]
async fn every_method_returns_the_same_over_http_and_grpc() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    node.accept(sell(ANN, 5, 100)).await;
    let pool = DescriptorPool::decode(counterfoil::proto::FILE_DESCRIPTOR_SET).expect("descriptors");
    let services = pool.services().filter(|service| service.package_name() == "counterfoil.v1");
    let methods: Vec<_> = services.flat_map(|service| service.methods().collect::<Vec<_>>()).collect();
    assert!(methods.len() > 50, "the descriptors were read");
    let mut succeeded = 0;
    for method in methods {
        let name = method.full_name();
        let path = format!("/v1/{}/{}", method.parent_service().name(), method.name());
        let request = sample_request(&method);
        let text = serde_json::to_string(&request).expect("JSON");
        if method.is_client_streaming() {
            assert_eq!(web.post(0, &path, &text).await.0, StatusCode::NOT_IMPLEMENTED, "{name}");
            continue;
        }
        if method.is_server_streaming() {
            // By default these streams start at the next event, which never comes in this test.
            let text = match method.name() {
                "Watch" => json!({ "fromSequence": 1 }).to_string(),
                "StreamExecutions" => json!({ "accountId": ANN, "fromSequence": 1 }).to_string(),
                _ => text,
            };
            let mut events = Events::post(&web, 0, &path, &text).await;
            // These streams stay empty, because there are no trades.
            if !["StreamCandles", "StreamTrades"].contains(&method.name()) {
                let (_, data) = tokio::time::timeout(TIMEOUT, events.next()).await.expect(name).expect("an event");
                DynamicMessage::deserialize(method.output(), data).expect("a valid stream message");
            }
            continue;
        }
        let (status, by_http) = web.post(0, &path, &text).await;
        let grpc: PathAndQuery =
            format!("/{}/{}", method.parent_service().full_name(), method.name()).parse().expect("a path");
        let mut client = Grpc::new(node.channel.clone());
        client.ready().await.expect("the channel is ready");
        let request = tonic::Request::new(Bytes::from(request.encode_to_vec()));
        match client.unary(request, grpc, Raw).await {
            Ok(response) => {
                assert_eq!(status, StatusCode::OK, "{name}: {by_http}");
                let response =
                    DynamicMessage::decode(method.output(), response.into_inner()).expect("a valid response");
                let by_grpc = serde_json::to_value(&response).expect("JSON");
                // The status includes the current time, so two responses differ.
                if method.name() != "GetStatus" {
                    assert_eq!(by_http, by_grpc, "{name}");
                }
                succeeded += 1;
            }
            Err(failure) => {
                let details = failure.get_error_details();
                let reason = details.error_info().expect("every error has ErrorInfo").reason.clone();
                // Field names are in camel case over HTTP.
                let letters = |message: &str| message.replace('_', "").to_lowercase();
                assert_eq!(
                    (&by_http["reason"], by_http["message"].as_str().map(letters)),
                    (&json!(reason), Some(letters(failure.message()))),
                    "{name}"
                );
                assert!(by_http["path"].as_str().is_some_and(|path| !path.contains('_')), "{name}: {by_http}");
                let violation = details.bad_request().and_then(|request| request.field_violations.first());
                assert_eq!(by_http["field"], violation.map_or("", |violation| &violation.field), "{name}");
                assert!(status.is_client_error() || status.is_server_error(), "{name}: {status}");
            }
        }
    }
    assert!(succeeded > 15, "only {succeeded} calls succeeded");
    let (status, document) = web.get(0, "/v1/openapi.json").await;
    assert_eq!((status, &document["openapi"]), (StatusCode::OK, &json!("3.1.0")));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn order_sent_to_any_node_appears_in_the_book_and_the_balance() {
    let (cluster, web) = HttpClient::start(3).await;
    set_up(&cluster.nodes[cluster.leader().await]).await;
    let book = format!("/v1/MarketDataService/StreamBook?marketId={MARKET}");
    for node in 0..3 {
        // This node may lag behind the node that created the market.
        let deadline = std::time::Instant::now() + TIMEOUT;
        while web.get(node, &format!("/v1/QueryService/GetMarket?marketId={MARKET}&consistency.linearizable")).await.0
            != StatusCode::OK
        {
            assert!(std::time::Instant::now() < deadline);
        }
        let mut events = Events::get(&web, node, &book, None).await;
        let (id, snapshot) = events.next().await.expect("a snapshot");
        assert!(id.is_some() && snapshot.get("snapshot").is_some(), "{snapshot}");
        let id = format!("{}", node + 1);
        let (status, response) = web.post(node, "/v1/CommandService/Execute", &order(&id).to_string()).await;
        assert_eq!(
            (status, &response["result"]["order"]["status"]),
            (StatusCode::OK, &json!("ORDER_STATUS_NEW")),
            "{response}"
        );
        let (id_then, change) = events.next().await.expect("a change");
        assert_eq!(change["change"]["bids"][0]["quantity"], json!(((node + 1) * 2).to_string()), "{change}");
        assert_eq!(id_then, response["result"]["position"]["sequence"].as_str().and_then(|text| text.parse().ok()));
        // A retry that spells the same id differently is a duplicate.
        let again = order(&format!("{:032x}", node + 1));
        let (_, response) = web.post((node + 1) % 3, "/v1/CommandService/Execute", &again.to_string()).await;
        assert_eq!(response["result"]["duplicate"], json!(true), "{response}");
        let (status, response) = web.get(node, &format!("/v1/QueryService/GetAccount?accountId={BOB}")).await;
        let balances = response["balances"].as_array().expect("a list");
        let dollars = balances.iter().find(|balance| balance["assetId"] == json!(USD)).expect("a USD balance");
        assert_eq!((status, &dollars["posted"]), (StatusCode::OK, &json!(FUNDS.to_string())));
        assert_ne!(dollars["reserved"], Value::Null);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn stream_can_be_resumed_and_ends_on_shutdown() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let mut events = Events::get(&web, 0, WATCH, None).await;
    let (id, first) = events.next().await.expect("past events");
    let last = id.expect("an event id to resume from");
    assert_eq!(first["records"][0]["events"][0]["sequence"], json!("1"));
    drop(events);
    cluster.only().accept(sell(ANN, 5, 100)).await;
    let mut events = Events::get(&web, 0, WATCH, Some(last)).await;
    let (_, next) = events.next().await.expect("the events after the last id");
    assert_eq!(next["records"][0]["events"][0]["sequence"], json!((last + 1).to_string()), "{next}");
    let end = tokio::spawn(async move {
        while let Some((_, data)) = events.next().await {
            if data.get("reason").is_some() {
                return Some(data);
            }
        }
        None
    });
    cluster.stop().await;
    let end = tokio::time::timeout(Duration::from_secs(10), end).await.expect("the stream ends").expect("no panic");
    assert_eq!(end.expect("a final error event")["reason"], json!("SHUTTING_DOWN"));
}

#[tokio::test(flavor = "multi_thread")]
async fn stalled_reader_releases_its_stream_permit() {
    let change = |config: &mut Config| (config.server.streams, config.server.slow_reader_ms) = (1, 300);
    let (cluster, web) = HttpClient::start_with(1, change).await;
    set_up(cluster.only()).await;
    // Produce more data than the kernel buffers for one connection.
    for _ in 0..3 {
        let moves = (0..8_000).map(|_| command(Body::Transfer(transfer(ANN, BOB, USD, 1))));
        cluster.only().submit(moves.collect()).await;
    }
    let mut idle = TcpStream::connect(web.addresses[0]).await.expect("the node is listening");
    let request = format!("GET {WATCH} HTTP/1.1\r\nhost: {}\r\n\r\n", web.addresses[0]);
    idle.write_all(request.as_bytes()).await.expect("the request is sent");
    idle.readable().await.expect("the response starts");
    let (status, error_body) = web.get(0, WATCH).await;
    assert_eq!(
        (status, &error_body["reason"]),
        (StatusCode::TOO_MANY_REQUESTS, &json!("OVERLOADED")),
        "only one stream is allowed"
    );
    let permit_released = async {
        while !web.is_open(0, WATCH).await {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, permit_released).await.expect("the permit is released");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_requests_return_descriptive_errors() {
    let (cluster, web) = HttpClient::start_with(1, |config| config.server.message_mib = 1).await;
    set_up(cluster.only()).await;
    let execute = "/v1/CommandService/Execute";
    let large = |unit: &str| format!("{{\"commands\":[{}{{}}]}}", unit.repeat((1 << 20) / unit.len() - 10));
    let deep = format!("{}1", "{\"command\":".repeat(1_000));
    for (path, text, status, reason, field, word) in [
        ("/v1/QueryService/GetAcount", "{}", 404, "NOT_FOUND", "", "openapi.json"),
        ("/", "{}", 404, "NOT_FOUND", "", "openapi.json"),
        (execute, "{", 400, "MALFORMED", "", "EOF"),
        (execute, &deep, 400, "MALFORMED", "", "EOF"),
        (execute, "{\"command\":{\"newOrdr\":{}}}", 400, "MALFORMED", "command", "newOrdr"),
        (
            execute,
            "{\"command\":{\"newOrder\":{\"quantity\":\"ten\"}}}",
            400,
            "MALFORMED",
            "command.newOrder.quantity",
            "an integer",
        ),
        (execute, "{\"command\":{\"id\":\"7\",\"newOrder\":{}}}", 400, "MISSING", "command.newOrder.side", "required"),
        ("/v1/CommandService/Submit", &large("{},"), 413, "MESSAGE_TOO_LARGE", "", "100000 objects"),
        ("/v1/CommandService/Submit", &" ".repeat((1 << 20) + 1), 413, "MESSAGE_TOO_LARGE", "", "1048576"),
        ("/v1/QueryService/GetAccount?accountId=7", "{}", 400, "MALFORMED", "", "GET"),
    ] {
        let (actual, error_body) = web.post(0, path, text).await;
        assert_eq!(
            (actual.as_u16(), &error_body["reason"], &error_body["path"]),
            (status, &json!(reason), &json!(field)),
            "{error_body}"
        );
        assert!(error_body["message"].as_str().is_some_and(|message| message.contains(word)), "{error_body}");
    }
    let unknown = web.get(0, "/v1/QueryService/GetAccount?accountId=777").await;
    assert_eq!((unknown.0, &unknown.1["code"]), (StatusCode::NOT_FOUND, &json!("NOT_FOUND")));
    // The node still serves valid requests.
    assert_eq!(web.post(0, execute, &order("7").to_string()).await.0, StatusCode::OK);
    cluster.stop().await;
}

/// Cross-site request forgery: no request that a browser sends for a page of another origin may execute a command.
#[tokio::test(flavor = "multi_thread")]
async fn cross_origin_requests_cannot_execute_commands() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let path = "/v1/CommandService/Execute";
    let request = |method: Method, host: &str, kind: &str| {
        let request =
            Request::builder().method(method).uri(path).header("host", host).header("origin", "http://example.com");
        request.header("content-type", kind).body(order("7").to_string().into()).expect("a request")
    };
    let own = web.addresses[0].to_string();
    for (request, status) in [
        (request(Method::POST, &own, "text/plain"), 415),
        (request(Method::POST, &own, "application/x-www-form-urlencoded"), 415),
        (request(Method::OPTIONS, &own, "application/json"), 405),
        (request(Method::GET, &own, "application/json"), 405),
        (request(Method::POST, "example.com", "application/json"), 403),
    ] {
        let (actual, headers, error_body) = web.send(0, request).await;
        assert_eq!(actual.as_u16(), status, "{error_body}");
        assert!(!headers.keys().any(|name| name.as_str().starts_with("access-control")), "{headers:?}");
    }
    let (_, book) = web.get(0, &format!("/v1/MarketDataService/GetBook?marketId={MARKET}")).await;
    assert_eq!((book.get("bids"), book.get("position").is_some()), (None, true), "no order was placed");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn access_control_applies_to_http() {
    let known = super::certificates::TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&known).await;
    let path = "/v1/AccessService/GetCaller";
    let (status, caller) = web.as_client(&known, Some("client"), None).get(0, path).await;
    assert_eq!((status, &caller["principal"]), (StatusCode::OK, &json!("client")), "{caller}");
    let administers = "/v1/AccessService/ListPrincipals";
    assert_eq!(web.as_client(&known, Some("client"), None).get(0, administers).await.0, StatusCode::OK);
    let (status, error_body) = web.as_client(&known, Some("bob"), None).get(0, administers).await;
    assert_eq!((status, &error_body["reason"]), (StatusCode::FORBIDDEN, &json!("RIGHT_MISSING")), "{error_body}");
    let (status, error_body) = web.as_client(&known, None, None).get(0, administers).await;
    assert_eq!((status, &error_body["reason"]), (StatusCode::UNAUTHORIZED, &json!("UNAUTHENTICATED")), "{error_body}");
    let (status, _) = web.as_client(&known, None, Some("cft_1_2")).get(0, administers).await;
    assert_eq!(status, StatusCode::UNAUTHORIZED, "an invalid token");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn malformed_authorization_header_does_not_fall_back_to_the_certificate() {
    let pki = super::certificates::TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let administrator = web.as_client(&pki, Some("client"), None);
    let status = async |method: &str, authorization: &str| {
        let request = Request::builder().uri(format!("/v1/AccessService/{method}"));
        let request = request.header("authorization", authorization).body(Full::default()).expect("a request");
        administrator.send(0, request).await.0
    };
    let tokens = ["Bearer undefined", "Bearer [object Object]", "Bearer eyJhbGciOiJub25lIn0.e30.c2ln", "Bearer opaque"];
    let others = ["cf_1_2", "Token cf_1_2", "Basic YW5uOnNlY3JldA==", "key"];
    for method in ["GetCaller", "ListPrincipals"] {
        for header in tokens.into_iter().chain(others).chain(["Bearer "]) {
            assert_eq!(status(method, header).await, StatusCode::UNAUTHORIZED, "{method}: {header:?}");
        }
    }
    cluster.only().accept(command(Body::SetAccess(counterfoil::proto::v1::SetAccess { enabled: false }))).await;
    for (headers, expected) in [(tokens, StatusCode::UNAUTHORIZED), (others, StatusCode::OK)] {
        for header in headers {
            assert_eq!(status("GetCaller", header).await, expected, "access control is disabled: {header:?}");
        }
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_markets_orders_are_cancelled_by_its_symbol() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    cluster.only().accept(sell(ANN, 5, 100)).await;
    let request = json!({ "command": { "key": "clear", "cancelMarketOrders": { "marketId": "AAPL/USD" } } });
    let (_, response) = web.post(0, "/v1/CommandService/Execute", &request.to_string()).await;
    assert_eq!(response["result"]["cancelledCount"], 1, "{response}");
    cluster.stop().await;
}
