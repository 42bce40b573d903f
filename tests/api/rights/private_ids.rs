//! A restricted principal cannot use up another's idempotency keys.

use bytes::Bytes;
use counterfoil::client::{id_of_key, id_to_bytes, random_id};
use counterfoil::proto::v1 as pb;
use pb::access_service_client::AccessServiceClient;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::operation_service_client::OperationServiceClient;
use pb::right::Over;
use tonic::Code;

use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::console::{form, page};
use crate::api::http::client::HttpClient;
use crate::api::node::{ANN, BOB, FEES, MARKET, TestNode, USD, buy, command, set_up, transfer};
use crate::api::old_retries::execute_unchanged;
use crate::api::operations::firming;
use crate::api::partition::slow_elections;
use crate::api::planning::{line, plan};
use crate::api::production::{CART, PLANT, stock};

#[tokio::test(flavor = "multi_thread")]
async fn a_restricted_principal_may_use_only_its_own_ids() {
    let pki = TestPki::new();
    let started = HttpClient::with_access_control_and(&pki, 3, slow_elections);
    let (cluster, web) = started.await;
    let node = &cluster.nodes[(cluster.leader().await + 1) % 3];
    grant_all_roles(node).await;
    set_up(node).await;
    stock(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "ann", pb::Role::Trader, Over::MarketId(MARKET)).await;
    grant(node, "bob", pb::Role::Trader, Over::AccountId(BOB)).await;
    let commands = |name| CommandServiceClient::new(channel(&pki, name, node));
    let execute = async |name, command| {
        let response = commands(name).execute(pb::ExecuteRequest { command: Some(command) }).await;
        response.map(|it| it.into_inner().result.expect("a result").rejection()).map_err(|status| status.code())
    };
    let pay =
        |id: Bytes, from, to| pb::Command { id, linked: false, body: Some(Body::Transfer(transfer(from, to, USD, 1))) };

    grant(node, "bob/desk", pb::Role::Trader, Over::AccountId(BOB)).await;
    assert_eq!(execute("ann", pay("ann/used".into(), ANN, BOB)).await, Ok(pb::Rejection::Unspecified));
    for id in
        ["ann/17".into(), id_to_bytes(id_of_key("ann/17")), "order-17".into(), "bob/desk/17".into(), "ann/used".into()]
    {
        let command = pay(id, BOB, ANN);
        assert_eq!(execute("bob", command.clone()).await, Err(Code::InvalidArgument), "{command:?}");
        let batch = commands("bob").submit(pb::SubmitRequest { commands: vec![command] }).await;
        assert!(batch.is_err_and(|status| status.message().contains("\"bob/")));
    }
    for (name, command) in [
        ("ann", pay("ann/17".into(), ANN, BOB)),
        ("bob", pay("bob/17".into(), BOB, ANN)),
        ("bob", pay("bob/17/refund".into(), BOB, ANN)),
        ("bob", pay("3f2b8c1e-9d4a-4e6b-a1c7-5d8e2f9b0a34".into(), BOB, ANN)),
        ("bob", pay(id_to_bytes(random_id()), BOB, ANN)),
        ("client", pay("order-17".into(), BOB, ANN)),
        ("ann", pb::Command { id: "order-17".into(), ..buy(ANN, 1, 100) }),
    ] {
        assert_eq!(execute(name, command.clone()).await, Ok(pb::Rejection::Unspecified), "{name}: {command:?}");
    }

    // An earlier release accepted any key.
    let old = pay("order-1".into(), BOB, ANN);
    let bob = AccessServiceClient::new(channel(&pki, "bob", node)).get_caller(pb::GetCallerRequest {}).await;
    let leader = &cluster.nodes[cluster.leader().await];
    let bob = bob.unwrap().into_inner().principal_id;
    execute_unchanged(leader, bob, std::slice::from_ref(&old)).await;
    let retried = commands("bob").submit(pb::SubmitRequest { commands: vec![old.clone()] }).await.unwrap().into_inner();
    assert!(retried.results[0].duplicate && retried.results[0].rejection == 0, "{retried:?}");
    assert_eq!(execute("bob", pay(old.id.clone(), BOB, FEES)).await, Ok(pb::Rejection::IdReused));
    assert_eq!(execute("ann", pay(old.id.clone(), ANN, BOB)).await, Err(Code::InvalidArgument));

    // A colleague may retry that payment. It may use the keys of a group only if it can act for the group.
    let retried = commands("bob/desk").submit(pb::SubmitRequest { commands: vec![old] }).await.unwrap().into_inner();
    assert!(retried.results[0].duplicate, "{retried:?}");
    grant(node, "ann", pb::Role::Reader, Over::SameAsPrincipalId(bob)).await;
    assert_eq!(execute("ann", pay("bob/18".into(), ANN, BOB)).await, Err(Code::InvalidArgument));
    grant(node, "till", pb::Role::Trader, Over::SameAsPrincipalId(bob)).await;
    assert_eq!(execute("till", pay("bob/18".into(), BOB, ANN)).await, Ok(pb::Rejection::Unspecified));

    let (console, fields) =
        (web.as_client(&pki, Some("ann"), None), format!("from={ANN}&to={BOB}&asset=USD&quantity=1"));
    let leader = cluster.leader().await;
    let (_, _, html) = console.read(leader, page(&format!("/enter/transfer?{fields}"), "")).await;
    let (_, id) = html.split_once(r#"name="id" value=""#).unwrap_or_else(|| panic!("no id in {html}"));
    let confirmed = form("/enter/transfer", "", "same-origin", &format!("{fields}&id={}", &id[..32]));
    let (status, _, html) = console.read(leader, confirmed).await;
    assert_eq!(status, hyper::StatusCode::SEE_OTHER, "{html}");

    // The node derives the ids of an operation's further commands from the caller's id.
    grant(node, "planner", pb::Role::Planner, Over::PlantId(PLANT)).await;
    let plan_id = plan(node, "P", vec![line(1, CART, 1, 20)]).await;
    let mut operations = OperationServiceClient::new(channel(&pki, "planner", node));
    let request = |key: &'static str| pb::FirmPlannedOrdersRequest { id: key.into(), ..firming(plan_id) };
    let refused = operations.firm_planned_orders(request("ann/firm")).await.expect_err("another principal's key");
    assert_eq!(refused.code(), Code::InvalidArgument);
    let firmed = operations.firm_planned_orders(request("planner/firm")).await.expect("the planner's own key");
    assert_eq!(firmed.into_inner().result.expect("a result").rejection, 0);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_was_requested_before_the_upgrade_is_retried_before_and_after_its_approval() {
    let pki = TestPki::new();
    let mut cluster = pki.with_access_control_and(1, |config| config.cluster.hold_level = 5).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    for role in [pb::Role::Administrator, pb::Role::Operator, pb::Role::Controller, pb::Role::Trader] {
        grant(node, "checker", role, Over::Everything(true)).await;
        grant(node, "client", role, Over::Everything(true)).await;
    }
    for name in ["ann", "till"] {
        grant(node, name, pb::Role::Trader, Over::AccountId(ANN)).await;
    }
    let approve = async |node: &TestNode, request: pb::CommandResult| {
        assert_eq!(request.rejection(), pb::Rejection::ApprovalPending);
        let (request_id, decision) = (request.position.unwrap().sequence, pb::Decision::Approve.into());
        let decide = command(Body::DecideRequest(pb::DecideRequest { request_id, decision, ..Default::default() }));
        let mut checker = CommandServiceClient::new(channel(&pki, "checker", node));
        let results = checker.submit(pb::SubmitRequest { commands: vec![decide] }).await.unwrap().into_inner().results;
        assert_eq!(results[0].rejection(), pb::Rejection::Unspecified);
    };
    let payment_thresholds = vec![pb::PaymentThreshold { asset_id: USD, amount: 100 }];
    let policy = Some(pb::ApprovalPolicy {
        access_changes: true,
        credit_limits: true,
        payment_thresholds,
        ..Default::default()
    });
    let enabled = node.send(command(Body::SetApprovalPolicy(pb::SetApprovalPolicy { policy }))).await;
    approve(node, enabled).await;
    let terms = pb::SetAccountAsset { account_id: ANN, asset_id: USD, credit_limit: 500, ..Default::default() };
    let credit = command(Body::SetAccountAsset(terms));
    let caller = AccessServiceClient::new(node.channel.clone()).get_caller(pb::GetCallerRequest {}).await.unwrap();
    execute_unchanged(node, caller.into_inner().principal_id, std::slice::from_ref(&credit)).await;
    let payment = pb::Command { id: "order-1".into(), ..command(Body::Transfer(transfer(ANN, BOB, USD, 500))) };
    let ann = AccessServiceClient::new(channel(&pki, "ann", node)).get_caller(pb::GetCallerRequest {}).await.unwrap();
    execute_unchanged(node, ann.into_inner().principal_id, std::slice::from_ref(&payment)).await;

    cluster.upgrade().await;
    let node = cluster.only();
    approve(node, node.send(credit.clone()).await).await;
    assert!(node.accept(credit).await.duplicate);

    // A colleague must neither be advised to use a new key, nor use up the id of the waiting payment.
    let retry = async |name: &str| {
        let request = pb::SubmitRequest { commands: vec![payment.clone()] };
        let response = CommandServiceClient::new(channel(&pki, name, node)).submit(request).await;
        response.map(|response| response.into_inner().results.remove(0))
    };
    let refusal = retry("till").await.expect_err("the payment waits");
    assert!(refusal.message().contains("waits for approval") && !refusal.message().contains("till/"), "{refusal}");
    approve(node, retry("ann").await.unwrap()).await;
    let result = retry("till").await.unwrap();
    assert!(result.duplicate && result.rejection == 0, "{result:?}");
    cluster.stop().await;
}
