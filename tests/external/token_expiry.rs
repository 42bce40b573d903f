//! Tokens and stream tickets expire by cluster time, also on a node whose own clock is wrong.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use counterfoil::client::{Client, ClientOptions, id_to_hex};
use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use pb::command::Body;
use pb::right::Over;
use tokio::time::sleep;

use super::faketime;
use crate::api::certificates::{TestPki, dial};
use crate::api::http::client::HttpClient;
use crate::api::node::{command, free_address};
use crate::support::cluster::{Cluster, TIMEOUT};

const HOUR_SECONDS: i64 = 3_600;

/// The indexes of a node with a correct clock and of the node with a wrong clock.
const CORRECT: usize = 0;
const WRONG: usize = 2;

/// Starts three processes with access control, stream tickets and settable clocks. "admin" is their administrator.
fn start(pki: &TestPki) -> (Cluster, HttpClient) {
    let node = pki.member();
    // libfaketime slows the nodes down.
    let settings = format!(
        "[raft]\nheartbeat_ms = 200\nelection_min_ms = 800\nelection_max_ms = 1600\n\
         [tls]\ncertificate_file = {:?}\nkey_file = {:?}\nnode_ca_file = {:?}\nclient_ca_file = {:?}\n\
         admit_tokens = true\n[console]\ncors_origins = [\"https://app.example.com\"]\n",
        node.certificate, node.key, pki.nodes.file, pki.clients.file
    );
    let (mut cluster, mut web) = (Cluster::prepare("test", 3, &settings), HttpClient::default());
    for index in 0..3 {
        let (member, address) = (&mut cluster.members[index], free_address());
        member.environment = faketime::environment(&member.dir);
        member.environment.push(("COUNTERFOIL_CLUSTER_ADMINISTRATOR", "admin".into()));
        member.environment.push(("COUNTERFOIL_CONSOLE_LISTEN", address.to_string().into()));
        web.addresses.push(address);
        cluster.start_node(index);
    }
    (cluster, web)
}

fn client(pki: &TestPki, endpoints: &[String]) -> Client {
    let options = ClientOptions { deadline: TIMEOUT, ..ClientOptions::default() };
    Client::over(dial(pki.client_named("admin")), endpoints, options).expect("valid endpoints")
}

/// Adds a token for "ann" that expires at `expiry`, and returns its text. Returns `None` if the ledger rejects it.
async fn add_token(administrator: &Client, expiry: SystemTime) -> Option<String> {
    let expires_at = expiry.duration_since(UNIX_EPOCH).expect("a time after 1970").as_nanos() as u64;
    let secret_hash = blake3::hash(b"secret").as_bytes().to_vec().into();
    let add = command(Body::AddToken(pb::AddToken {
        principal: "ann".to_owned(),
        secret_hash,
        expires_at,
        ..Default::default()
    }));
    let result = administrator.execute(add).await.expect("a result");
    (result.rejection == 0).then(|| format!("cf_{}_secret", id_to_hex(&result.id)))
}

/// Sets the error of one node's clock, and waits until that node has measured the error and follows another node.
async fn set_clock(cluster: &Cluster, pki: &TestPki, error_seconds: i64) {
    let member = &cluster.members[WRONG];
    faketime::write_clock(&member.dir, error_seconds);
    let (node, deadline) = (client(pki, std::slice::from_ref(&member.client_endpoint)), Instant::now() + TIMEOUT);
    loop {
        let status = node.get_status(pb::GetStatusRequest {}).await.expect("a status");
        let offset_ms = status.members.iter().find(|it| it.node_id == member.id).and_then(|it| it.clock_offset_ms);
        let is_measured = offset_ms.is_some_and(|offset_ms| offset_ms.abs_diff(error_seconds * 1_000) < 500);
        if is_measured && ![0, member.id].contains(&status.leader_id) {
            return;
        }
        assert!(Instant::now() < deadline, "the clock error was not measured: {status:?}");
        sleep(Duration::from_millis(50)).await;
    }
}

/// Returns the status of a request. Retries while the node is unavailable.
async fn status_of(web: &HttpClient, node: usize, path: &str) -> StatusCode {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let request = hyper::Request::head(path).body(Default::default()).expect("a request");
        let status = web.read(node, request).await.0;
        if status != StatusCode::SERVICE_UNAVAILABLE || Instant::now() >= deadline {
            return status;
        }
        sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "requires libfaketime"]
async fn tokens_and_tickets_expire_by_cluster_time() {
    const QUERY: &str = "/v1/QueryService/ListAssets";
    let pki = TestPki::new();
    let (cluster, web) = start(&pki);
    let administrator = client(&pki, &cluster.endpoints());
    let right = Some(pb::Right { role: pb::Role::Reader.into(), over: Some(Over::Everything(true)) });
    let grant = command(Body::SetRole(pb::SetRole { principal: "ann".to_owned(), right, granted: true }));
    assert_eq!(administrator.execute(grant).await.expect("a result").rejection, 0);
    let valid = add_token(&administrator, SystemTime::now() + Duration::from_secs(1_800)).await.expect("a token");
    let (valid, anonymous) = (web.as_client(&pki, None, Some(&valid)), web.as_client(&pki, None, None));
    // On a busy machine, the expiry time may pass before the ledger receives the command.
    let mut expired = None;
    for lifetime in [2, 8, 32].map(Duration::from_secs) {
        let expiry = SystemTime::now() + lifetime;
        if let Some(token) = add_token(&administrator, expiry).await {
            expired = Some(web.as_client(&pki, None, Some(&token)));
            // Cluster time may be up to `raft.clock_offset_max_ms` behind the true time.
            sleep(expiry.duration_since(SystemTime::now()).unwrap_or_default() + Duration::from_millis(500)).await;
            break;
        }
    }
    let expired = expired.expect("a short-lived token");
    // The node has opened its HTTP port by the time it responds.
    client(&pki, &cluster.endpoints()[CORRECT..=CORRECT]).get_status(pb::GetStatusRequest {}).await.expect("a status");

    for error_seconds in [HOUR_SECONDS, -HOUR_SECONDS] {
        set_clock(&cluster, &pki, error_seconds).await;
        let clock = format!("clock error {error_seconds} s");
        assert_eq!(status_of(&valid, WRONG, QUERY).await, StatusCode::OK, "a valid token, {clock}");
        assert_eq!(status_of(&expired, WRONG, QUERY).await, StatusCode::UNAUTHORIZED, "an expired token, {clock}");
        for (issuer, verifier) in [(CORRECT, WRONG), (WRONG, CORRECT)] {
            let (_, issued) = valid.post(issuer, "/v1/stream-ticket", "").await;
            let watch = format!("/v1/EventService/Watch?ticket={}", issued["ticket"].as_str().expect("a ticket"));
            let status = status_of(&anonymous, verifier, &watch).await;
            assert_eq!(status, StatusCode::OK, "a ticket from node {}, {clock}", issuer + 1);
        }
    }
}
