//! Redaction of the details of a rejection.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::right::Over;

use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, USD, command, set_up, transfer};

#[tokio::test(flavor = "multi_thread")]
async fn a_payer_sees_the_position_of_the_payee_only_with_permission() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    let limits = Some(pb::TradingLimits { position_max: 5, ..Default::default() });
    node.accept(command(Body::SetTradingLimits(pb::SetTradingLimits {
        account_id: BOB,
        asset_id: USD,
        limits,
        clear: None,
    })))
    .await;

    let payment = command(Body::Transfer(transfer(ANN, BOB, USD, 6)));
    let mut commands = pb::command_service_client::CommandServiceClient::new(channel(&pki, "ann", node));
    let mut queries = pb::query_service_client::QueryServiceClient::new(channel(&pki, "ann", node));
    let mut figures = async || {
        let sent = commands.execute(pb::ExecuteRequest { command: Some(payment.clone()) }).await;
        let sent = sent.expect("a response").into_inner().result.expect("a result");
        let scope = pb::CommandScope::Transfer.into();
        let query = pb::GetCommandResultRequest { scope, id: payment.id.clone(), ..Default::default() };
        let stored = queries.get_command_result(query).await.expect("a response").into_inner().result;
        assert_eq!(stored.expect("a result").figures, sent.figures);
        *sent.figures.expect("figures")
    };
    for attempt in ["first", "retry"] {
        assert_eq!(figures().await, pb::RejectionFigures { hidden: true, ..Default::default() }, "{attempt}");
    }
    grant(node, "ann", pb::Role::Reader, Over::AccountId(BOB)).await;
    let visible = figures().await;
    assert_eq!((visible.account_id, visible.position_limit), (BOB, Some(5)));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_has_the_permissions_and_the_redaction_of_an_execution() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    let mut commands = pb::command_service_client::CommandServiceClient::new(channel(&pki, "ann", node));
    let mut preview = async |debit, credit| {
        let command = Some(command(Body::Transfer(transfer(debit, credit, USD, 6))));
        let response = commands.preview(pb::PreviewRequest { command }).await;
        response.expect("a response").into_inner().result.expect("a result")
    };
    let sequence = node.status().await.sequence;
    let own = preview(ANN, BOB).await;
    assert_eq!(own.balances.iter().map(|balance| balance.account_id).collect::<Vec<_>>(), [ANN]);
    let denied = preview(BOB, ANN).await;
    assert_eq!((denied.rejection(), denied.balances.len()), (pb::Rejection::NotAllowed, 0));
    assert_eq!(denied.right_missing.and_then(|right| right.over), Some(Over::AccountId(BOB)));
    assert_eq!(node.status().await.sequence, sequence);
    cluster.stop().await;
}
