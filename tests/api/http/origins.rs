//! Pages from other origins: CORS, client certificates and stream tickets.

use bytes::Bytes;
use counterfoil::config::Config;
use counterfoil::proto::gateway::TICKET_METADATA;
use counterfoil::proto::v1 as pb;
use http_body_util::Full;
use hyper::header::{
    ACCESS_CONTROL_ALLOW_CREDENTIALS, ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_ORIGIN, ORIGIN, VARY,
};
use hyper::{Method, Request, StatusCode};
use pb::command::Body;
use pb::right::Over;

use super::client::{Events, HttpClient};
use crate::api::certificates::TestPki;
use crate::api::console::page;
use crate::api::node::{ANN, BOB, TestNode, command, set_up};
use crate::api::rights::{grant, grant_all_roles};

const APP: &str = "https://app.example.com";
const EXECUTE: &str = "/v1/CommandService/Execute";
const MARKETS: &str = "/v1/QueryService/ListMarkets";
const TICKET: &str = "/v1/stream-ticket";

pub fn allow_app(config: &mut Config) {
    config.console.cors_origins = vec![APP.to_owned()];
}

/// Returns a request from a page of `origin`. An OPTIONS request is a preflight request.
fn from(origin: &str, method: Method, path: &str) -> Request<Full<Bytes>> {
    let mut request = Request::builder().uri(path).header(ORIGIN, origin);
    if method == Method::OPTIONS {
        request = request.header("access-control-request-method", "POST");
    }
    request.method(method).body(Full::default()).expect("a request")
}

/// Lets "ann" read her account. Returns the id and the text of a new token for her.
pub async fn add_reader(node: &TestNode) -> (Bytes, String) {
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Reader, Over::AccountId(ANN)).await;
    let secret_hash = blake3::hash(b"secret").as_bytes().to_vec().into();
    let add = command(Body::AddToken(pb::AddToken {
        principal: "ann".to_owned(),
        secret_hash,
        expires_at: 0,
        ..Default::default()
    }));
    let id = add.id.clone();
    node.accept(add).await;
    let token = format!("cf_{}_secret", counterfoil::client::id_to_hex(&id));
    (id, token)
}

#[tokio::test(flavor = "multi_thread")]
async fn only_listed_origins_may_read_and_only_the_api() {
    let (cluster, web) = HttpClient::start_with(1, allow_app).await;
    set_up(cluster.only()).await;
    for (method, path, expected) in [
        (Method::OPTIONS, EXECUTE, 204),
        (Method::GET, MARKETS, 200),
        (Method::HEAD, "/v1/EventService/Watch", 200),
        (Method::GET, "/v1/openapi.json", 200),
        (Method::GET, "/v1/nothing", 404),
        (Method::GET, "/v1/QueryService/GetAccount", 400),
        (Method::POST, EXECUTE, 415),
    ] {
        let (status, headers, _) = web.read(0, from(APP, method.clone(), path)).await;
        assert_eq!(status.as_u16(), expected, "{method} {path}");
        assert!(headers[ACCESS_CONTROL_ALLOW_ORIGIN] == APP && headers[VARY] == "Origin", "{headers:?}");
        assert!(!headers.contains_key(ACCESS_CONTROL_ALLOW_CREDENTIALS));
        for other in ["http://app.example.com", "https://app.example.com.example.net", "null"] {
            let (status, headers, _) = web.read(0, from(other, method.clone(), path)).await;
            assert!(status != StatusCode::NO_CONTENT && headers[VARY] == "Origin", "{other}: {headers:?}");
            assert!(!headers.keys().any(|name| name.as_str().starts_with("access-control")), "{other}: {headers:?}");
        }
    }
    let (_, headers, _) = web.read(0, from(APP, Method::OPTIONS, EXECUTE)).await;
    let allowed = headers[ACCESS_CONTROL_ALLOW_HEADERS].to_str().expect("text");
    assert!(allowed.contains("idempotency-key"), "{allowed}");
    for name in ["authorization", "cache-control", "content-type", "last-event-id", "traceparent", "tracestate"] {
        assert!(allowed.contains(name), "{allowed}");
    }
    for (method, path) in [(Method::GET, "/markets"), (Method::OPTIONS, "/markets"), (Method::POST, "/sign-in")] {
        let (_, headers, _) = web.read(0, from(APP, method, path)).await;
        assert!(!headers.keys().any(|name| name.as_str().starts_with("access-control")), "{path}: {headers:?}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn page_from_another_origin_cannot_use_the_client_certificate() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 1, allow_app).await;
    let (_, token) = add_reader(cluster.only()).await;
    let administrator = |token: Option<&str>| web.as_client(&pki, Some("client"), token);
    assert_eq!(administrator(None).get(0, MARKETS).await.0, StatusCode::OK);
    // A token of another service is ignored, and must not make the node fall back to the certificate.
    for token in [None, Some("foreign")] {
        let (status, headers, _) = administrator(token).send(0, from(APP, Method::GET, MARKETS)).await;
        assert!(status == StatusCode::UNAUTHORIZED && headers[ACCESS_CONTROL_ALLOW_ORIGIN] == APP, "{status}");
    }
    for (destination, expected) in [("image", StatusCode::UNAUTHORIZED), ("document", StatusCode::OK)] {
        let request = Request::builder().uri(MARKETS).header("sec-fetch-site", "cross-site");
        let request = request.header("sec-fetch-dest", destination).body(Full::default()).expect("a request");
        assert_eq!(administrator(None).send(0, request).await.0, expected, "{destination}");
    }
    let request = from(APP, Method::GET, "/v1/AccessService/GetCaller");
    assert_eq!(administrator(Some(&token)).send(0, request).await.2["principal"], "ann");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_token_never_falls_back_to_the_certificate() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let (_, token) = add_reader(cluster.only()).await;
    let caller = async |token: Option<&str>| {
        let (status, json) = web.as_client(&pki, Some("client"), token).get(0, "/v1/AccessService/GetCaller").await;
        (status.as_u16(), json["principal"].as_str().map(str::to_owned))
    };
    assert_eq!(caller(None).await, (200, Some("client".to_owned())));
    assert_eq!(caller(Some(&token)).await, (200, Some("ann".to_owned())));
    for malformed in [&token[1..], &token.to_uppercase(), "eyJhbGciOiJub25lIn0.e30.c2ln"] {
        assert_eq!(caller(Some(malformed)).await, (401, None), "{malformed}");
        let console = web.as_client(&pki, Some("client"), Some(malformed));
        assert_eq!(console.read(0, page("/principals", "")).await.0, StatusCode::UNAUTHORIZED, "{malformed}");
        let (cookie, console) =
            (format!("__Host-counterfoil-token={malformed}"), web.as_client(&pki, Some("client"), None));
        assert_eq!(console.read(0, page("/principals", &cookie)).await.0, StatusCode::UNAUTHORIZED, "{malformed}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn ticket_opens_only_streams_on_any_node_while_its_token_is_valid() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 3, allow_app).await;
    let leader = cluster.leader().await;
    let node = &cluster.nodes[leader];
    let (token_id, token) = add_reader(node).await;
    let anonymous = web.as_client(&pki, None, None);
    for (name, token) in [(None, None), (Some("client"), None), (None, Some("cf_1_2"))] {
        assert_eq!(web.as_client(&pki, name, token).post(leader, TICKET, "").await.0, StatusCode::UNAUTHORIZED);
    }
    let (_, issued) = web.as_client(&pki, None, Some(&token)).post(leader, TICKET, "").await;
    let ticket = issued["ticket"].as_str().expect("a ticket");
    assert!(!ticket.contains("secret"), "{ticket}");
    let watch = |account: u64| format!("/v1/EventService/Watch?filter.accountIds={account}&ticket={ticket}");
    let with_symbol = format!("{}&fromSequence=1&filter.assetIds=USD", watch(ANN));
    for index in 0..3 {
        // A linearizable read ensures that this node has applied the command that added the token.
        assert_eq!(web.as_client(&pki, Some("client"), None).get(index, MARKETS).await.0, StatusCode::OK);
        let (_, first) = Events::get(&anonymous, index, &with_symbol, None).await.next().await.expect("records");
        assert!(first["records"].is_array(), "{first}");
    }
    for (path, expected) in [
        (watch(BOB), 403),
        (format!("{MARKETS}?ticket={ticket}"), 401),
        (format!("{}0", watch(ANN)), 401),
        // The token's hash, which a backup has, is enough to compute everything but the signature.
        (watch(ANN).replace(ticket, ticket.split_once('.').expect("a signature").0), 401),
        (format!("{}&ticket={ticket}", watch(ANN)), 400),
    ] {
        let (status, error) = anonymous.get(leader, &path).await;
        assert!(status.as_u16() == expected && !error.to_string().contains(ticket), "{path}: {error}");
    }
    let mut over_grpc = tonic::Request::new(pb::WatchRequest::default());
    over_grpc.metadata_mut().insert(TICKET_METADATA, ticket.parse().expect("ASCII"));
    let code = node.events().watch(over_grpc).await.err().map(|status| status.code());
    assert_eq!(code, Some(tonic::Code::Unauthenticated));

    let suspend = |suspended| Body::SuspendPrincipal(pb::SuspendPrincipal { principal: "ann".to_owned(), suspended });
    let revoke = Body::RemoveToken(pb::RemoveToken { token_id });
    for (change, reason) in [(suspend(true), "SUSPENDED"), (revoke, "UNAUTHENTICATED")] {
        let mut events = Events::get(&anonymous, leader, &watch(ANN), None).await;
        node.accept(command(change)).await;
        while events.next().await.expect("a final error event").1["reason"] != reason {}
        assert_eq!(anonymous.get(leader, &watch(ANN)).await.1["reason"], reason);
        node.send(command(suspend(false))).await;
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn tickets_are_disabled_without_allowed_origins() {
    let (cluster, web) = HttpClient::start(1).await;
    for (status, error) in [web.post(0, TICKET, "").await, web.get(0, "/v1/EventService/Watch?ticket=1").await] {
        assert!(status == StatusCode::FORBIDDEN && error.to_string().contains("console.cors_origins"), "{error}");
    }
    let (status, error) = web.get(0, "/v1/websocket?ticket=1").await;
    assert!(status == StatusCode::BAD_REQUEST && error.to_string().contains("not valid for a WebSocket"), "{error}");
    cluster.stop().await;
}
