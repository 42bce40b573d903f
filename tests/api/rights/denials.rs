//! Denied commands: they affect no other caller, and each has one final result.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::right::Over;

use super::{channel, grant, grant_all_roles, set_role};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, MARKET, USD, command, sell, set_up, transfer};

#[tokio::test(flavor = "multi_thread")]
async fn denied_command_does_not_use_its_id_and_retries_keep_their_results() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Reader, Over::MarketId(MARKET)).await;
    let commands = pb::command_service_client::CommandServiceClient::new(channel(&pki, "ann", node));
    let as_ann = async |command: &pb::Command| {
        let response = commands.clone().execute(pb::ExecuteRequest { command: Some(command.clone()) }).await;
        response.expect("the request succeeds").into_inner().result.expect("a result")
    };

    let (order, payment) = (sell(BOB, 1, 100), command(Body::Transfer(transfer(BOB, ANN, USD, 900))));
    for (bobs, kind) in [(order, "NewOrder"), (payment, "Transfer")] {
        let denied = as_ann(&bobs).await;
        assert_eq!(denied.rejection(), pb::Rejection::NotAllowed);
        assert!(!node.accept(bobs.clone()).await.duplicate, "the id is still free");
        assert_eq!(as_ann(&bobs).await, pb::CommandResult { duplicate: true, ..denied.clone() });

        let mut access = pb::access_service_client::AccessServiceClient::new(channel(&pki, "client", node));
        let trail =
            access.list_audit_trail(pb::ListAuditTrailRequest::default()).await.expect("the trail").into_inner();
        let record = trail.records.iter().find(|record| record.position == denied.position).expect("the denial");
        let attempt = record.events.iter().find_map(|event| match &event.body {
            Some(pb::event::Body::CommandDenied(attempt)) => Some(attempt),
            _ => None,
        });
        assert_eq!(attempt.map(|attempt| attempt.kind.as_str()), Some(kind));
    }

    let executed = command(Body::Transfer(transfer(BOB, ANN, USD, 1)));
    node.accept(executed.clone()).await;
    let guess = as_ann(&executed).await;
    assert_eq!((guess.rejection(), guess.conflicting_sequence), (pb::Rejection::NotAllowed, 0), "a used id is hidden");

    let trader = pb::Right { role: pb::Role::Trader.into(), over: Some(Over::AccountId(ANN)) };
    let [early, timely] = [1, 2].map(|amount| command(Body::Transfer(transfer(ANN, BOB, USD, amount))));
    assert_eq!(as_ann(&early).await.rejection(), pb::Rejection::NotAllowed);
    set_role(node, "ann", trader, true).await;
    assert_eq!(as_ann(&early).await.rejection(), pb::Rejection::NotAllowed, "a delayed copy is not executed");
    let paid = as_ann(&timely).await;
    set_role(node, "ann", trader, false).await;
    let retried = as_ann(&timely).await;
    assert_eq!((retried.rejection, retried.duplicate, retried.position), (0, true, paid.position));
    cluster.stop().await;
}
