//! Monitoring: health probes, metrics, traces and the load data that `top` displays.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;

use super::http::client::HttpClient;
use super::node::{ANN, BOB, TIMEOUT, TestCluster, USD, buy, command, free_address, sell, set_up, transfer};

/// Sends an HTTP request and returns the status code and body.
pub async fn http_request(address: SocketAddr, method: &str, path: &str) -> (u16, String) {
    let mut stream = TcpStream::connect(address).await.expect("the node is listening");
    let request = format!("{method} {path} HTTP/1.1\r\nhost: {address}\r\nconnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await.expect("the request is sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).await.expect("text");
    let (head, text) = response.split_once("\r\n\r\n").expect("a header section");
    (head.split(' ').nth(1).and_then(|code| code.parse().ok()).expect("a status"), text.to_owned())
}

/// Waits until the readiness probe returns the expected status and text.
pub async fn expect_ready(address: SocketAddr, expected: (u16, &str)) {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let (status, text) = http_request(address, "GET", "/readyz").await;
        if (status, text.trim()) == expected {
            return;
        }
        assert!(Instant::now() < deadline, "{status} {text}");
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn node_without_a_majority_is_live_but_not_ready() {
    let addresses = [free_address(), free_address(), free_address()];
    let listen = |config: &mut counterfoil::config::Config| {
        config.telemetry.metrics_listen = addresses[config.node.id as usize - 1].to_string();
    };
    let mut cluster = TestCluster::start_with(3, listen).await;
    for address in addresses {
        expect_ready(address, (200, "ok")).await;
    }
    for node in &mut cluster.nodes[1..] {
        node.node.take().expect("the node is running").shutdown().await;
    }
    expect_ready(addresses[0], (503, "this node knows no leader that can reach a majority")).await;
    assert_eq!(http_request(addresses[0], "GET", "/livez").await, (200, "ok\n".to_owned()));
    assert_eq!(http_request(addresses[0], "HEAD", "/livez").await, (200, String::new()));
    assert_eq!(http_request(addresses[0], "GET", "/").await.0, 404);
    assert_eq!(http_request(addresses[0], "POST", "/metrics").await.0, 405);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_and_commands_are_counted() {
    let address = free_address();
    let cluster = TestCluster::start_with(1, |config| config.telemetry.metrics_listen = address.to_string()).await;
    let node = cluster.only();
    set_up(node).await;
    node.accept(sell(ANN, 5, 100)).await;
    let order = buy(BOB, 5, 100);
    node.accept(order.clone()).await;
    node.accept(order).await;
    let too_much = transfer(ANN, BOB, USD, u64::MAX / 4);
    assert_ne!(node.send(command(pb::command::Body::Transfer(too_much))).await.rejection, 0);

    let (status, text) = http_request(address, "GET", "/metrics").await;
    assert_eq!(status, 200);
    for line in [
        "counterfoil_commands_total{kind=\"new_order\",result=\"accepted\"} 2",
        "counterfoil_commands_total{kind=\"new_order\",result=\"duplicate\"} 1",
        "counterfoil_commands_total{kind=\"transfer\",result=\"insufficient_available\"} 1",
        "counterfoil_calls_total{method=\"CommandService/Execute\",code=\"OK\"} 4",
        "counterfoil_call_seconds_count{method=\"CommandService/Execute\"} 4",
        "counterfoil_in_use{of=\"commands\"} 0",
    ] {
        assert!(text.contains(&format!("{line}\n")), "{line}\n{text}");
    }
    assert!(text.contains("counterfoil_disk_free_bytes ") && !text.contains("principal_commands"), "{text}");

    let load = node.status().await.load.expect("load data");
    assert_eq!((load.rejections, load.queued_commands), (1, 0));
    let timed: u64 = load.command_times.iter().map(|within| within.count).sum();
    assert!(load.commands == timed && timed > 10 && load.calls > 4 && load.connections > 0, "{load:?}");
    assert!(load.disk_free_bytes.is_some_and(|free| free > 0));
    cluster.stop().await;
}

/// Starts a mock trace collector. Returns its address and a channel of the spans that it accepts. It responds to its
/// first `refusals` requests with 503.
async fn collector(refusals: usize) -> (SocketAddr, mpsc::Receiver<Value>) {
    let listener = TcpListener::bind(("127.0.0.1", 0)).await.expect("a port");
    let address = listener.local_addr().expect("an address");
    let (sender, spans) = mpsc::channel(1_000);
    let requests = Arc::new(AtomicUsize::new(0));
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let (sender, requests) = (sender.clone(), requests.clone());
            let service = service_fn(move |request: hyper::Request<Incoming>| {
                let (sender, is_refused) = (sender.clone(), requests.fetch_add(1, Ordering::Relaxed) < refusals);
                async move {
                    assert_eq!(request.uri().path(), "/v1/traces");
                    let body = request.into_body().collect().await.expect("a body").to_bytes();
                    if is_refused {
                        return Ok(hyper::Response::builder().status(503).body(Full::default()).expect("a response"));
                    }
                    let message: Value = serde_json::from_slice(&body).expect("JSON");
                    let resource = &message["resourceSpans"][0];
                    for span in resource["scopeSpans"][0]["spans"].as_array().expect("spans") {
                        let node = resource["resource"]["attributes"][2]["value"]["stringValue"].clone();
                        let _ = sender.send(serde_json::json!({ "node": node, "span": span })).await;
                    }
                    Ok::<_, Infallible>(hyper::Response::new(Full::new(Bytes::from_static(b"{}"))))
                }
            });
            tokio::spawn(hyper::server::conn::http1::Builder::new().serve_connection(TokioIo::new(stream), service));
        }
    });
    (address, spans)
}

/// A trace that a client requests covers the node that received the call, the leader, and the commit on the leader.
#[tokio::test(flavor = "multi_thread")]
async fn a_trace_follows_a_command_across_nodes() {
    let (address, mut spans) = collector(0).await;
    let cluster = TestCluster::start_with(3, |config| {
        config.telemetry.traces_endpoint = format!("http://{address}");
        config.telemetry.traces_one_in = 1_000_000;
    })
    .await;
    let leader = cluster.leader().await;
    let follower = (leader + 1) % 3;
    set_up(&cluster.nodes[follower]).await;
    let (trace, client) = ("0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331");
    let mut request = tonic::Request::new(pb::ExecuteRequest { command: Some(sell(ANN, 5, 100)) });
    let parent = format!("00-{trace}-{client}-01").parse().expect("a header");
    request.metadata_mut().insert("traceparent", parent);
    cluster.nodes[follower].commands().execute(request).await.expect("a response");

    let mut found: Vec<Value> = Vec::new();
    while found.len() < 3 {
        let span = tokio::time::timeout(TIMEOUT, spans.recv()).await.expect("a span in time").expect("a span");
        if span["span"]["traceId"] == trace {
            found.push(span);
        }
    }
    let mut parent = client.to_owned();
    let execute = "counterfoil.v1.CommandService/Execute";
    for (node, name) in [(follower, execute), (leader, execute), (leader, "commit")] {
        let span = found.iter().find(|span| span["span"]["parentSpanId"] == parent.as_str());
        let span = span.unwrap_or_else(|| panic!("no span has the parent {parent}: {found:#?}"));
        assert_eq!((&span["node"], &span["span"]["name"]), (&Value::from((node + 1).to_string()), &Value::from(name)));
        parent = span["span"]["spanId"].as_str().expect("an id").to_owned();
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trace_requested_over_http_reaches_a_collector_that_was_unavailable() {
    let (address, mut spans) = collector(2).await;
    let (cluster, web) = HttpClient::start_with(1, |config| {
        config.telemetry.traces_endpoint = format!("http://{address}");
        config.telemetry.traces_one_in = 1_000_000;
    })
    .await;
    let (trace, client) = ("0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331");
    let request = hyper::Request::get("/v1/QueryService/ListAssets");
    let request = request.header("traceparent", format!("00-{trace}-{client}-01"));
    assert!(web.send(0, request.body(Full::default()).expect("a request")).await.0.is_success());
    loop {
        let span = tokio::time::timeout(TIMEOUT, spans.recv()).await.expect("a span in time").expect("a span");
        if span["span"]["traceId"] == trace {
            assert_eq!(span["span"]["parentSpanId"], client);
            break;
        }
    }
    cluster.stop().await;
}
