//! What one principal may take of a node: it is told which limit it has met, and the others meet none.

use counterfoil::proto::v1 as pb;
use futures::{StreamExt as _, TryStreamExt as _};
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::event_service_client::EventServiceClient;
use pb::right::Over;
use tonic::{Code, Status};

use super::{channel, grant, take_every_role};
use crate::api::certificates::Known;
use crate::api::node::{ANN, BOB, USD, command, set_up, transfer};

fn assert_beyond(limit: &str, refused: &Status) {
    assert!(refused.code() == Code::ResourceExhausted && refused.message().contains(limit), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_beyond_a_limit_is_told_which_and_holds_nobody_else_back() {
    let known = Known::new();
    let cluster = known.guarded_with(1, |config| {
        config.server.principal_commands_per_second = 30;
        config.server.principal_streams = 2;
    });
    let cluster = cluster.await;
    let node = cluster.only();
    take_every_role(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "bob", pb::Role::Trader, Over::AccountId(BOB)).await;
    let (ann, bob) = (channel(&known, "ann", node), channel(&known, "bob", node));
    let pay = |from, to| command(Body::Transfer(transfer(from, to, USD, 1)));

    // The second one is a hundred seconds' worth. What came before the refusal is carried out, though it came with it.
    let request = |(request_number, count)| pb::SessionRequest {
        request_number,
        commands: (0..count).map(|_| pay(ANN, BOB)).collect(),
    };
    let requests: Vec<_> = (1..).zip([1, 3_000, 1, 100, 1]).map(request).collect();
    let answers =
        CommandServiceClient::new(ann.clone()).session(futures::stream::iter(requests)).await.expect("a session");
    let answers: Vec<_> = answers.into_inner().try_collect().await.expect("it ends well");
    let told = answers.iter().map(|it| (it.results.len(), it.error.as_ref().map_or("", |error| error.reason.as_str())));
    let closed = (0, "SESSION_CLOSED");
    assert_eq!(told.collect::<Vec<_>>(), [(1, ""), (3_000, ""), (0, "OVERLOADED"), closed, closed]);
    let refused = CommandServiceClient::new(ann).execute(pb::ExecuteRequest { command: Some(pay(ANN, BOB)) }).await;
    assert_beyond("commands a second of this principal", &refused.expect_err("by a call, too"));
    let paid =
        CommandServiceClient::new(bob.clone()).execute(pb::ExecuteRequest { command: Some(pay(BOB, ANN)) }).await;
    assert_eq!(
        paid.expect("his are counted apart").into_inner().result.expect("one").rejection(),
        pb::Rejection::Unspecified
    );

    let watch =
        async || EventServiceClient::new(bob.clone()).watch(pb::WatchRequest { from_sequence: 1, filter: None }).await;
    let mut open = [watch().await.expect("the first").into_inner(), watch().await.expect("the second").into_inner()];
    assert_beyond("streams of this principal", &watch().await.expect_err("one too many"));
    assert!(open[0].next().await.is_some_and(|answer| answer.is_ok()), "those that are open go on");
    drop(open);
    cluster.stop().await;
}
