//! Per-principal rate limits. The error names the limit, and other principals are not affected.

use counterfoil::proto::v1 as pb;
use futures::{StreamExt as _, TryStreamExt as _};
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::event_service_client::EventServiceClient;
use pb::right::Over;
use tonic::{Code, Status};

use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, USD, buy, cancel, command, set_up, transfer};

fn assert_limit_exceeded(limit: &str, failure: &Status) {
    assert!(failure.code() == Code::ResourceExhausted && failure.message().contains(limit), "{failure}");
}

#[tokio::test(flavor = "multi_thread")]
async fn limit_errors_name_the_limit_and_do_not_affect_other_principals() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |config| {
        config.server.principal_commands_per_second = 30;
        config.server.principal_streams = 2;
    });
    let cluster = cluster.await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "bob", pb::Role::Trader, Over::AccountId(BOB)).await;
    let (ann, bob) = (channel(&pki, "ann", node), channel(&pki, "bob", node));
    let pay = |from, to| command(Body::Transfer(transfer(from, to, USD, 1)));

    // The second request uses 100 seconds of quota. Requests before the error are executed, even if they arrive
    // together with the request that fails.
    let request = |(request_number, count)| pb::SessionRequest {
        gateway_owner: 0,
        request_number,
        commands: (0..count).map(|_| pay(ANN, BOB)).collect(),
    };
    let requests: Vec<_> = (1..).zip([1, 3_000, 1, 100, 1]).map(request).collect();
    let responses =
        CommandServiceClient::new(ann.clone()).session(futures::stream::iter(requests)).await.expect("a session");
    let responses: Vec<_> = responses.into_inner().try_collect().await.expect("the session ends cleanly");
    let outcomes =
        responses.iter().map(|it| (it.results.len(), it.error.as_ref().map_or("", |error| error.reason.as_str())));
    let closed = (0, "SESSION_CLOSED");
    assert_eq!(outcomes.collect::<Vec<_>>(), [(1, ""), (3_000, ""), (0, "OVERLOADED"), closed, closed]);
    let failure = CommandServiceClient::new(ann).execute(pb::ExecuteRequest { command: Some(pay(ANN, BOB)) }).await;
    assert_limit_exceeded("commands per second for this principal", &failure.expect_err("a unary call is limited too"));
    let paid =
        CommandServiceClient::new(bob.clone()).execute(pb::ExecuteRequest { command: Some(pay(BOB, ANN)) }).await;
    assert_eq!(
        paid.expect("Bob has a separate quota").into_inner().result.expect("a result").rejection(),
        pb::Rejection::Unspecified
    );

    let watch =
        async || EventServiceClient::new(bob.clone()).watch(pb::WatchRequest { from_sequence: 1, filter: None }).await;
    let mut open =
        [watch().await.expect("the first stream").into_inner(), watch().await.expect("the second stream").into_inner()];
    assert_limit_exceeded(
        "streams for this principal",
        &watch().await.expect_err("the third stream exceeds the limit"),
    );
    assert!(open[0].next().await.is_some_and(|response| response.is_ok()), "open streams continue");
    drop(open);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rate_limit_does_not_stop_cancel_on_disconnect_renewals() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |config| config.server.principal_commands_per_second = 30).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "bob", pb::Role::Trader, Over::Everything(true)).await;
    // This request uses ten seconds of quota.
    let arm = Body::CancelAllAfter(pb::CancelAllAfter { account_id: BOB, seconds: 2, while_connected: true });
    let payments = (0..300).map(|_| command(Body::Transfer(transfer(ANN, BOB, USD, 1))));
    let commands = payments.chain([command(arm), buy(BOB, 1, 90)]).collect();
    let requests = futures::stream::iter([pb::SessionRequest { gateway_owner: 0, request_number: 1, commands }]);
    let mut client = CommandServiceClient::new(channel(&pki, "bob", node));
    let mut session = client.session(requests.chain(futures::stream::pending())).await.expect("a session").into_inner();
    session.message().await.expect("a response");
    tokio::time::sleep(std::time::Duration::from_secs(3)).await;
    let query = pb::ListOrdersRequest { account_id: BOB, ..Default::default() };
    assert_eq!(node.queries().list_orders(query).await.expect("a list").into_inner().orders.len(), 1);
    drop(session);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rate_limit_admits_cancellations_until_too_many_have_cancelled_nothing() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |config| config.server.principal_commands_per_second = 30).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "bob", pb::Role::Trader, Over::Everything(true)).await;
    let bob = CommandServiceClient::new(channel(&pki, "bob", node));
    let submit = async |commands: Vec<pb::Command>| {
        let response = bob.clone().submit(pb::SubmitRequest { commands }).await?;
        Ok::<_, Status>(response.into_inner().results)
    };
    let is_limited = async |commands| {
        let failure = submit(commands).await.expect_err("the request is limited");
        assert_limit_exceeded("commands per second for this principal", &failure);
    };
    // These orders use 100 seconds of quota.
    let placed = submit((0..3_000).map(|_| buy(BOB, 1, 1)).collect()).await.expect("the first request");
    let orders: Vec<_> = placed.iter().map(|result| result.order.expect("an order").order_id).collect();
    let cancels = |orders: &[u64]| orders.iter().map(|order| cancel(BOB, *order)).collect::<Vec<_>>();
    is_limited(vec![buy(BOB, 1, 1)]).await;
    is_limited(vec![cancel(BOB, orders[0]), buy(BOB, 1, 1)]).await;

    for part in orders[..2_000].chunks(1_000) {
        let results = submit(cancels(part)).await.expect("cancellations are admitted");
        assert!(results.iter().all(|result| result.rejection() == pb::Rejection::Unspecified));
    }
    let all = command(Body::MassCancel(pb::MassCancel { account_id: BOB, ..Default::default() }));
    let result = bob.clone().execute(pb::ExecuteRequest { command: Some(all) }).await.expect("a mass cancel");
    assert_eq!(result.into_inner().result.expect("a result").cancelled_count, 1_000);

    submit(cancels(&orders[..100])).await.expect("a few late cancellations are admitted");
    submit(cancels(&orders)).await.expect("this request exceeds their limit");
    is_limited(cancels(&orders[..1])).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_principals_own_limit_applies_to_its_open_session_and_can_be_lifted() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |_| {}).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    let limit = async |commands_per_second| {
        let limits = Some(pb::RateLimits { commands_per_second, reads_per_second: None });
        let clear = Some(pb::ClearedSettings { all: true, ..Default::default() });
        node.accept(command(Body::SetRateLimits(pb::SetRateLimits { principal: "ann".into(), limits, clear }))).await;
    };
    let pay = || command(Body::Transfer(transfer(ANN, BOB, USD, 1)));
    let mut ann = CommandServiceClient::new(channel(&pki, "ann", node));
    let (sender, requests) = futures::channel::mpsc::unbounded();
    let mut responses = ann.session(requests).await.expect("a session").into_inner();
    let mut send = async |request_number| {
        let commands = (0..1_000).map(|_| pay()).collect();
        sender
            .unbounded_send(pb::SessionRequest { gateway_owner: 0, request_number, commands })
            .expect("an open session");
        responses.message().await.expect("a response").expect("an open session").error.map(|error| error.reason)
    };
    assert_eq!([send(1).await, send(2).await], [None, None]);
    limit(Some(1)).await;
    assert_eq!([send(3).await, send(4).await], [None, Some("OVERLOADED".into())]);
    node.accept(pay()).await;
    limit(None).await;
    ann.execute(pb::ExecuteRequest { command: Some(pay()) }).await.expect("the limit is lifted");
    drop((sender, responses));
    cluster.stop().await;
}
