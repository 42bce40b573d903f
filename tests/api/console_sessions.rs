//! The console's sessions: sign-in, sign-out on every node, expiry; and the audit trail of these and other requests.

use std::time::{Duration, Instant};

use counterfoil::client::tokens::{self, NewToken};
use counterfoil::client::{Client, ClientError, ClientOptions, id_to_bytes, random_id};
use counterfoil::core::types::CommandId;
use counterfoil::proto::keys::session_id;
use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use hyper::header::SET_COOKIE;
use pb::command::Body;

use super::certificates::{TestPki, dial};
use super::console::{form, header, page};
use super::http::client::HttpClient;
use super::http::origins::add_reader;
use super::node::{ANN, TIMEOUT, TestNode, command};
use super::rights::grant_all_roles;

async fn sign_in(web: &HttpClient, node: usize, token: &str) -> (StatusCode, String) {
    let (status, headers, _) = web.read(node, form("/sign-in", "", "same-origin", &format!("token={token}"))).await;
    (status, header(&headers, SET_COOKIE).split(';').next().unwrap_or_default().to_owned())
}

/// Returns the status of the account's page on each of the three nodes.
async fn statuses(web: &HttpClient, cookie: &str) -> Vec<u16> {
    let mut statuses = Vec::new();
    for node in 0..3 {
        statuses.push(web.read(node, page(&format!("/accounts/{ANN}"), cookie)).await.0.as_u16());
    }
    statuses
}

fn client(pki: &TestPki, node: &TestNode) -> Client {
    Client::over(dial(pki.client_named("client")), &[&node.endpoint], ClientOptions::default()).expect("a client")
}

async fn audited(client: &Client) -> Vec<pb::event::Body> {
    let records = client.list_audit_trail(Default::default()).await.expect("the trail").records;
    records.into_iter().flat_map(|record| record.events).filter_map(|event| event.body).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_ends_on_every_node_at_sign_out_or_with_its_token() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control_and(&pki, 3, |_| {}).await;
    let leader = cluster.leader().await;
    let (node, follower) = (&cluster.nodes[leader], (leader + 1) % 3);
    let (token_id, token) = add_reader(node).await;
    let (web, administrator) = (web.as_client(&pki, None, None), client(&pki, node));

    let (first, second) = (sign_in(&web, follower, &token).await.1, sign_in(&web, leader, &token).await.1);
    assert!(first != second && !first.contains(&token), "{first}");
    assert_eq!(statuses(&web, &first).await, [200; 3]);
    let principals = administrator.list_principals(Default::default()).await.expect("principals").principals;
    let sessions = principals.iter().flat_map(|it| &it.tokens).filter(|it| it.parent_token_id == token_id);
    let hours =
        |session: &pb::Token| (session.expires_at - counterfoil::machine::unix_ns()).div_ceil(3_600_000_000_000);
    assert_eq!(sessions.map(hours).collect::<Vec<_>>(), [12, 12]);

    assert_eq!(statuses(&web, &format!("__Host-counterfoil-token={token}")).await, [401; 3], "not a session");
    let session = first.split_once('=').expect("a cookie").1;
    assert_eq!(sign_in(&web, leader, session).await.0, StatusCode::UNAUTHORIZED, "a session cannot renew itself");
    assert_eq!(web.read(follower, form("/sign-out", &first, "same-origin", "")).await.0, StatusCode::SEE_OTHER);
    assert_eq!((statuses(&web, &first).await, statuses(&web, &second).await), (vec![401; 3], vec![200; 3]));
    node.accept(command(Body::RemoveToken(pb::RemoveToken { token_id: token_id.clone() }))).await;
    assert_eq!(statuses(&web, &second).await, [401; 3]);

    let events = audited(&administrator).await;
    let is_sign_in =
        |body: &&pb::event::Body| matches!(body, pb::event::Body::TokenAdded(it) if it.parent_token_id == token_id);
    let is_removal = |body: &&pb::event::Body| matches!(body, pb::event::Body::TokenRemoved(_));
    assert_eq!((events.iter().filter(is_sign_in).count(), events.iter().filter(is_removal).count()), (2, 3));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_sign_in_is_audited_without_its_text() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let administrator = client(&pki, cluster.only());
    assert_eq!(sign_in(&web.as_client(&pki, None, None), 0, "my-password").await.0, StatusCode::UNAUTHORIZED);
    let is_denial = |body: &pb::event::Body| counterfoil::proto::audit::kind_of(body) == pb::AuditKind::Denial;
    let deadline = Instant::now() + TIMEOUT;
    while !audited(&administrator).await.iter().any(is_denial) {
        assert!(Instant::now() < deadline, "the denial was not recorded");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    assert!(!format!("{:?}", audited(&administrator).await).contains("my-password"));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_leader_audits_the_removal_of_the_node_that_forwards_it() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(3).await;
    let leader = cluster.leader().await;
    let follower = (leader + 1) % 3;
    grant_all_roles(&cluster.nodes[leader]).await;
    let request = pb::RemoveMemberRequest { node_id: follower as u64 + 1 };
    client(&pki, &cluster.nodes[follower]).remove_member(request).await.expect("the node is removed");
    let is_removal = |body: &pb::event::Body| matches!(body, pb::event::Body::AuditEntryAdded(it) if it.what.starts_with("RemoveMember") && it.principal == "client");
    let (administrator, deadline) = (client(&pki, &cluster.nodes[leader]), Instant::now() + TIMEOUT);
    while !audited(&administrator).await.iter().any(is_removal) {
        assert!(Instant::now() < deadline, "the removal was not recorded");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_requires_its_parent_and_cannot_use_up_other_ids() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let (token_id, token) = add_reader(cluster.only()).await;
    let with_token = |token: &str| client(&pki, cluster.only()).with_token(token).expect("a token");
    let session = |id: CommandId| {
        let mut new = NewToken::generate_with_id(id, "ann".to_owned(), 0);
        let Some(Body::AddToken(add)) = &mut new.command.body else { panic!("not AddToken") };
        add.parent_token_id = token_id.clone();
        new
    };
    let is_denied = |result: Result<pb::CommandResult, ClientError>| matches!(result, Err(ClientError::Refused(refusal)) if refusal.code == tonic::Code::PermissionDenied);
    assert!(is_denied(with_token(&token).execute(session(random_id()).command).await));
    let opened = session(session_id(1));
    assert_eq!(with_token(&token).execute(opened.command).await.expect("opened").rejection, 0);
    assert!(is_denied(with_token(&opened.text).execute(session(session_id(2)).command).await));
    assert!(is_denied(with_token(&opened.text).execute(NewToken::generate("ann".to_owned(), None).command).await));
    let token_id = id_to_bytes(tokens::id_of(&opened.text).expect("an id"));
    assert!(is_denied(
        with_token(&opened.text).execute(command(Body::RemoveToken(pb::RemoveToken { token_id }))).await
    ));
    cluster.stop().await;
}
