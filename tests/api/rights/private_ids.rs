//! With `server.strict_command_ids`, a restricted principal cannot use up another's idempotency keys.

use bytes::Bytes;
use counterfoil::client::{id_of_key, id_to_bytes, random_id};
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::operation_service_client::OperationServiceClient;
use pb::right::Over;
use tonic::Code;

use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::console::{form, page};
use crate::api::http::client::HttpClient;
use crate::api::node::{ANN, BOB, MARKET, USD, buy, set_up, transfer};
use crate::api::operations::firming;
use crate::api::partition::slow_elections;
use crate::api::planning::{line, plan};
use crate::api::production::{CART, PLANT, stock};

#[tokio::test(flavor = "multi_thread")]
async fn a_restricted_principal_may_use_only_its_own_ids() {
    let pki = TestPki::new();
    let started = HttpClient::with_access_control_and(&pki, 3, |config| {
        slow_elections(config);
        config.server.strict_command_ids = true;
    });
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

    for id in ["ann/17".into(), id_to_bytes(id_of_key("ann/17")), "order-17".into(), "bob/ann/17".into()] {
        let command = pay(id, BOB, ANN);
        assert_eq!(execute("bob", command.clone()).await, Err(Code::InvalidArgument), "{command:?}");
        let batch = commands("bob").submit(pb::SubmitRequest { commands: vec![command] }).await;
        assert!(batch.is_err_and(|status| status.message().contains("bob/KEY")));
    }
    for (name, command) in [
        ("ann", pay("ann/17".into(), ANN, BOB)),
        ("bob", pay("bob/17".into(), BOB, ANN)),
        ("bob", pay(id_to_bytes(random_id()), BOB, ANN)),
        ("client", pay("order-17".into(), BOB, ANN)),
        ("ann", pb::Command { id: "order-17".into(), ..buy(ANN, 1, 100) }),
    ] {
        assert_eq!(execute(name, command.clone()).await, Ok(pb::Rejection::Unspecified), "{name}: {command:?}");
    }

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
