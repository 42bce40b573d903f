//! The WebSocket API: multiplexing, sessions, cancel on disconnect, credentials and limits.

use std::collections::VecDeque;
use std::time::Duration;

use counterfoil::config::Config;
use counterfoil::proto::v1 as pb;
use futures::{SinkExt as _, StreamExt as _};
use http_body_util::Full;
use hyper::upgrade::Upgraded;
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::handshake::client::generate_key;
use tokio_tungstenite::tungstenite::protocol::Role;

use super::client::HttpClient;
use super::origins::{add_reader, allow_app};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, MARKET, TIMEOUT, buy, command, free_address, sell, set_up};

const BOOK: &str = "MarketDataService/StreamBook";
const TRADES: &str = "MarketDataService/StreamTrades";
const WATCH: &str = "EventService/Watch";
const EXECUTE: &str = "CommandService/Execute";
const SESSION: &str = "CommandService/Session";
const MARKETS: &str = "QueryService/ListMarkets";

struct Socket {
    stream: WebSocketStream<TokioIo<Upgraded>>,
    unread: VecDeque<Value>,
    /// Whether the client acts like a frozen browser page, which responds to ping frames but not to text heartbeats.
    is_frozen: bool,
}

impl Socket {
    async fn try_open(web: &HttpClient, node: usize, origin: Option<&str>) -> Result<Self, StatusCode> {
        let mut request = Request::get("/v1/websocket").header("connection", "upgrade").header("upgrade", "websocket");
        request = request.header("sec-websocket-version", "13").header("sec-websocket-key", generate_key());
        if let Some(origin) = origin {
            request = request.header("origin", origin);
        }
        let response = web.open(node, request.body(Full::default()).expect("a request")).await;
        if response.status() != StatusCode::SWITCHING_PROTOCOLS {
            return Err(response.status());
        }
        let stream = TokioIo::new(hyper::upgrade::on(response).await.expect("an upgrade"));
        let stream = WebSocketStream::from_raw_socket(stream, Role::Client, None).await;
        Ok(Self { stream, unread: VecDeque::new(), is_frozen: false })
    }

    async fn open(web: &HttpClient, node: usize) -> Self {
        Self::try_open(web, node, None).await.expect("a handshake")
    }

    async fn send(&mut self, message: Value) {
        self.stream.send(message.to_string().into()).await.expect("the connection is open");
    }

    /// Starts a call and returns its first message.
    async fn call(&mut self, id: u64, method: &str, params: Value) -> Value {
        self.send(json!({ "id": id, "method": method, "params": params })).await;
        self.next(id).await
    }

    /// Returns the next message of a call.
    async fn next(&mut self, id: u64) -> Value {
        let reading = async {
            loop {
                if let Some(index) = self.unread.iter().position(|message| message["id"] == id) {
                    return self.unread.remove(index).expect("in range");
                }
                let Message::Text(text) = self.stream.next().await.expect("open").expect("a frame") else { continue };
                let message: Value = serde_json::from_str(&text).expect("JSON");
                match message.get("ping") {
                    Some(number) if !self.is_frozen => self.send(json!({ "pong": number })).await,
                    _ => self.unread.push_back(message),
                }
            }
        };
        timeout(TIMEOUT, reading).await.expect("a message in time")
    }

    /// Skips a call's messages until one has a value at `pointer`, and returns that message.
    async fn next_with(&mut self, id: u64, pointer: &str) -> Value {
        loop {
            let message = self.next(id).await;
            if message.pointer(pointer).is_some() {
                return message;
            }
        }
    }

    async fn close_code(mut self) -> u16 {
        loop {
            let message = timeout(TIMEOUT, self.stream.next()).await.expect("in time").expect("a close frame");
            if let Message::Close(Some(frame)) = message.expect("a frame") {
                return frame.code.into();
            }
        }
    }
}

fn order(key: &str, market: Value) -> Value {
    let order = json!({ "accountId": BOB, "marketId": market, "side": "BUY", "quantity": 1, "limitPrice": 100 });
    json!({ "key": key, "newOrder": order })
}

fn number(text: &Value) -> u64 {
    text.as_str().and_then(|text| text.parse().ok()).expect("a quoted number")
}

#[tokio::test(flavor = "multi_thread")]
async fn streams_share_a_connection_and_resume_without_a_gap() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    node.accept(sell(ANN, 9, 100)).await;
    let mut socket = Socket::open(&web, 0).await;
    assert_eq!(socket.call(1, BOOK, json!({ "marketId": MARKET })).await["open"], json!({}));
    let mut from = number(&socket.call(2, TRADES, json!({ "marketId": MARKET })).await["open"]["fromSequence"]);
    let snapshot = socket.next(1).await;
    for quantity in 1..=2 {
        socket.send(json!({ "id": 2, "cancel": true })).await;
        socket.next_with(2, "/end").await;
        node.accept(buy(BOB, quantity, 100)).await;
        socket.call(2, TRADES, json!({ "marketId": MARKET, "fromSequence": from })).await;
        let message = socket.next_with(2, "/data/trades").await;
        assert_eq!(number(&message["data"]["trades"][0]["quantity"]), quantity);
        from = number(&message["sequence"]) + 1;
    }
    let change = &socket.next(1).await["data"]["change"];
    assert_eq!((&change["previousSequence"], number(&change["asks"][0]["quantity"])), (&snapshot["sequence"], 8));
    let over_http = web.get(0, &format!("/v1/{MARKETS}")).await.1;
    assert_eq!(socket.call(3, MARKETS, Value::Null).await["result"]["markets"], over_http["markets"]);
    assert_eq!(socket.call(3, "No/Method", Value::Null).await["error"]["code"], "NOT_FOUND");
    assert_eq!(socket.call(3, BOOK, json!({ "marketId": 1.5 })).await["error"]["path"], "marketId");
    assert_eq!(tokio::join!(cluster.stop(), socket.close_code()).1, 1001);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_responds_in_order_even_to_invalid_requests() {
    let (cluster, web) = HttpClient::start(3).await;
    let leader = cluster.leader().await;
    set_up(&cluster.nodes[leader]).await;
    let cases = [
        (json!(MARKET), None),
        (json!("NO/SUCH"), Some("NOT_FOUND")),
        (json!("AAPL/USD"), None),
        (json!(true), Some("MALFORMED")),
    ];
    for node in [leader, (leader + 1) % 3] {
        let mut socket = Socket::open(&web, node).await;
        socket.send(json!({ "id": 1, "method": SESSION })).await;
        let requests = (1..=40).zip(cases.iter().cycle());
        for (request, (market, _)) in requests.clone() {
            let commands = [order(&format!("order-{request}"), market.clone())];
            socket.send(json!({ "id": 1, "params": { "requestNumber": request, "commands": commands } })).await;
        }
        let mut previous = 0;
        for (request, (_, reason)) in requests {
            let data = &socket.next_with(1, "/data").await["data"];
            assert_eq!((number(&data["requestNumber"]), data["error"]["reason"].as_str()), (request, *reason));
            if reason.is_none() {
                let order_id = number(&data["results"][0]["order"]["orderId"]);
                assert!(order_id > std::mem::replace(&mut previous, order_id));
                assert_eq!(data["results"][0]["duplicate"] == true, node != leader, "{data}");
            }
        }
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_are_cancelled_only_when_heartbeats_get_no_response() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    let mut socket = Socket::open(&web, 0).await;
    let timer = json!({ "accountId": BOB, "seconds": 3, "whileConnected": true });
    let commands = [json!({ "key": "timer", "cancelSessionAfter": timer }), order("order", json!(MARKET))];
    socket.call(1, SESSION, json!({ "commands": commands })).await;
    assert_eq!(socket.next(1).await["data"]["results"][1]["order"]["open"], "1");
    socket.call(2, BOOK, json!({ "marketId": MARKET })).await;
    let change = timeout(Duration::from_secs(7), socket.next_with(2, "/data/change/bids")).await;
    assert!(change.is_err(), "the order must outlive its timeout: {change:?}");
    socket.is_frozen = true;
    let change = socket.next_with(2, "/data/change/bids").await;
    assert_eq!(change["data"]["change"]["bids"], json!([{ "price": "100" }]));
    drop(socket);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn origins_permissions_redaction_quotas_and_revocation_apply() {
    let pki = TestPki::new();
    let change = |config: &mut Config| {
        allow_app(config);
        config.server.principal_streams = 1;
    };
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 1, change).await;
    let node = cluster.only();
    let (token_id, token) = add_reader(node).await;
    let (administrator, host) = (web.as_client(&pki, Some("client"), None), web.addresses[0]);
    for origin in ["null", "https://app.example.com.example.net", &format!("https://{}", host.ip())] {
        assert_eq!(Socket::try_open(&administrator, 0, Some(origin)).await.err(), Some(StatusCode::FORBIDDEN));
    }
    for (client, origin, principal) in [
        (&administrator, None, Some("client")),
        (&administrator, Some(format!("https://{host}")), Some("client")),
        (&administrator, Some(format!("http://{host}")), None),
        (&web.as_client(&pki, None, Some(&token)), None, Some("ann")),
    ] {
        let mut socket = Socket::try_open(client, 0, origin.as_deref()).await.expect("a handshake");
        assert_eq!(socket.call(0, "Authenticate", Value::Null).await["result"]["principal"].as_str(), principal);
    }

    let mut page = Socket::try_open(&administrator, 0, Some("https://app.example.com")).await.expect("a handshake");
    // The error must not reveal whether a symbol exists.
    assert_eq!(page.call(1, BOOK, json!({ "marketId": "NO/SUCH" })).await["error"]["code"], "UNAUTHENTICATED");
    assert_eq!(page.call(0, "Authenticate", json!({ "token": token })).await["result"]["principal"], "ann");
    let denied = page.call(1, "QueryService/GetAccount", json!({ "accountId": BOB })).await;
    assert_eq!(denied["error"]["code"], "PERMISSION_DENIED");
    let own = json!({ "filter": { "accountIds": [ANN] } });
    node.accept(sell(ANN, 1, 100)).await;
    page.call(1, WATCH, own.clone()).await;
    assert_eq!(page.call(2, WATCH, own).await["error"]["reason"], "OVERLOADED");
    node.accept(buy(BOB, 1, 100)).await;
    let fill = page.next_with(1, "/data/records").await.to_string();
    assert!(fill.contains("takerHidden") && !fill.contains("takerAccountId"), "{fill}");
    node.accept(command(pb::command::Body::RemoveToken(pb::RemoveToken { token_id }))).await;
    assert_eq!(page.next_with(1, "/error").await["error"]["code"], "UNAUTHENTICATED");
    assert_eq!(page.call(0, "Authenticate", json!({ "ledgerId": "1" })).await["error"]["reason"], "WRONG_LEDGER");
    drop(page);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_input_closes_only_its_own_connection() {
    let (cluster, web) = HttpClient::start(1).await;
    cluster.only().wait_until_serving().await;
    assert_eq!(web.get(0, "/v1/websocket").await.0, StatusCode::BAD_REQUEST);
    let mut other = Socket::open(&web, 0).await;
    for (message, code) in [
        (Message::binary(vec![1]), 1003),
        ("{".into(), 1007),
        (json!({ "id": 1, "method": MARKETS }).to_string().into(), 1007),
        (json!({ "id": 1, "params": {} }).to_string().into(), 1007),
        (" ".repeat((1 << 20) + 1).into(), 1009),
    ] {
        let mut socket = Socket::open(&web, 0).await;
        socket.call(1, WATCH, Value::Null).await;
        socket.stream.send(message).await.expect("the connection is open");
        assert_eq!(socket.close_code().await, code);
    }
    for id in 0..1_024 {
        other.send(json!({ "id": id, "method": SESSION })).await;
    }
    assert_eq!(other.call(1_024, MARKETS, Value::Null).await["error"]["reason"], "OVERLOADED");
    assert_eq!(other.next(1_023).await["open"], json!({}));
    drop(other);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stalled_reader_loses_its_connection_and_its_permit() {
    let metrics = free_address();
    let (cluster, mut web) = HttpClient::start_with(1, |config| {
        (config.console.websockets_max, config.server.slow_reader_ms) = (1, 300);
        config.telemetry.metrics_listen = metrics.to_string();
    })
    .await;
    set_up(cluster.only()).await;
    cluster.only().submit((0..500).map(|_| buy(BOB, 1, 100)).collect()).await;
    let mut unused = Socket::open(&web, 0).await;
    let mut stalled = Socket::open(&web, 0).await;
    let end = timeout(TIMEOUT, unused.stream.next()).await.expect("in time");
    assert!(matches!(end, None | Some(Err(_))), "a connection without a successful call is evicted: {end:?}");
    stalled.call(0, MARKETS, Value::Null).await;
    assert_eq!(Socket::try_open(&web, 0, None).await.err(), Some(StatusCode::TOO_MANY_REQUESTS));
    // Together, these streams exceed the buffers of the TCP connection.
    for id in 0..100 {
        stalled.send(json!({ "id": id, "method": WATCH, "params": { "fromSequence": 1 } })).await;
    }
    let admitted = async {
        while Socket::try_open(&web, 0, None).await.is_err() {
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(TIMEOUT, admitted).await.expect("the permit is released");
    web.addresses = vec![metrics];
    let (_, _, text) = web.read(0, Request::get("/metrics").body(Full::default()).expect("a request")).await;
    assert!(text.contains("counterfoil_websocket_failures_total{cause=\"slow_reader\"} 1\n"), "{text}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_caller_without_access_cannot_hold_a_connection() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 1, |config| config.console.websockets_max = 1).await;
    let (anonymous, administrator) = (web.as_client(&pki, None, None), web.as_client(&pki, Some("client"), None));
    let body = pb::command::Body::SetAccess(pb::SetAccess { enabled: false });
    cluster.only().submit(vec![command(body)]).await;
    let mut first = Socket::open(&anonymous, 0).await;
    assert!(first.call(0, "AccessService/GetCaller", Value::Null).await["result"].is_object());
    let mut second = Socket::open(&administrator, 0).await;
    second.call(0, "AccessService/GetCaller", Value::Null).await;
    assert_eq!(Socket::try_open(&anonymous, 0, None).await.err(), Some(StatusCode::TOO_MANY_REQUESTS));
    drop((first, second));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_endpoint_can_be_disabled() {
    let (cluster, web) = HttpClient::start_with(1, |config| config.console.websockets_max = 0).await;
    assert_eq!(Socket::try_open(&web, 0, None).await.err(), Some(StatusCode::FORBIDDEN));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn authenticate_declares_the_api_level_of_later_calls() {
    let (cluster, web) = HttpClient::start_with(1, |config| config.raft.level_known = 5).await;
    set_up(cluster.only()).await;
    let mut socket = Socket::open(&web, 0).await;
    socket.call(1, "Authenticate", json!({ "apiLevel": 6 })).await;
    assert_eq!(socket.call(2, MARKETS, json!({})).await["error"]["reason"], "LEVEL_TOO_LOW");
    let refused = socket.call(3, "Authenticate", json!({ "apiLevel": 4 })).await;
    assert!(refused["error"]["message"].as_str().is_some_and(|it| it.contains("CHANGELOG")), "{refused}");
    socket.call(4, "Authenticate", json!({ "apiLevel": 5, "finePrices": true })).await;
    assert_eq!(socket.call(5, MARKETS, json!({})).await["result"]["markets"][0]["symbol"], "AAPL/USD");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_token_does_not_fall_back_to_the_certificate() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let mut socket = Socket::open(&web.as_client(&pki, Some("client"), Some("of-another-system")), 0).await;
    assert_eq!(socket.call(1, MARKETS, json!({})).await["error"]["code"], "UNAUTHENTICATED");
    for token in [json!("of-another-system"), Value::Null] {
        let mut socket = Socket::open(&web.as_client(&pki, Some("client"), None), 0).await;
        assert_eq!(socket.call(1, "Authenticate", json!({ "token": token })).await["error"]["code"], "UNAUTHENTICATED");
        assert_eq!(socket.call(2, MARKETS, json!({})).await["error"]["code"], "UNAUTHENTICATED");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quantity_with_a_point_is_refused_and_a_cancelled_trade_is_streamed() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    cluster.only().accept(sell(ANN, 5, 100)).await;
    let mut socket = Socket::open(&web, 0).await;
    socket.call(1, TRADES, json!({ "marketId": MARKET })).await;
    let buy = |quantity: Value| {
        let order =
            json!({ "accountId": BOB, "marketId": MARKET, "side": "BUY", "quantity": quantity, "limitPrice": 100 });
        json!({ "command": { "key": "buy", "newOrder": order } })
    };
    let refused = socket.call(2, EXECUTE, buy(json!(2.0))).await;
    assert_eq!(refused["error"]["path"], "command.newOrder.quantity", "{refused}");
    socket.call(3, EXECUTE, buy(json!(2))).await;
    let trade_id = socket.next_with(1, "/data/trades").await["data"]["trades"][0]["tradeId"].clone();
    socket.call(4, EXECUTE, json!({ "command": { "key": "bust", "cancelTrade": { "tradeId": trade_id } } })).await;
    let message = socket.next_with(1, "/data/cancelledTradeIds").await;
    assert_eq!(message["data"]["cancelledTradeIds"], json!([trade_id]));
    cluster.stop().await;
}
