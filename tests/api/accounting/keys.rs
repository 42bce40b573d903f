//! Text keys in commands and queries, and across a restart and an upgrade.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use counterfoil::node::Node;
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::order_reference::Reference;

use super::{account_names, accounts_with, books, by_reference, capture, hold, open, opening, payment, search};
use crate::api::node::{ANN, BOB, TIMEOUT, TestCluster, USD, command, order, sell, set_up, transfer};
use crate::api::old_retries::execute_unchanged;
use crate::support::books::{keyed, leg};

#[tokio::test(flavor = "multi_thread")]
async fn orders_report_their_keys() {
    let cluster = TestCluster::exchange().await;
    let (node, keys) = (cluster.only(), ["filled", "open", "sixteen bytes ok"]);
    for (key, price) in keys.into_iter().zip([100, 90, 80]) {
        node.accept(keyed(key, Body::NewOrder(order(ANN, pb::Side::Buy, 1, price)))).await;
    }
    node.accept(sell(BOB, 1, 100)).await;
    let get = async |key: &'static str| {
        let order = Some(pb::OrderReference { reference: Some(Reference::ClientOrderId(key.into())) });
        node.queries().get_order(pb::GetOrderRequest { account_id: ANN, order, consistency: None }).await
    };
    for key in keys {
        assert_eq!(get(key).await.expect("found").into_inner().order.expect("an order").client_order_key, key);
    }
    assert_eq!(get("other").await.expect_err("no such order").message(), "no such order: other");
    for (account_id, include_ended, expected) in [(ANN, true, &keys[..]), (ANN, false, &keys[1..]), (BOB, true, &[""])]
    {
        let request = pb::ListOrdersRequest { account_id, include_ended, ..Default::default() };
        let orders = listed!(node.queries(), list_orders, orders, request.clone());
        assert_eq!(orders.iter().map(|it| it.client_order_key.as_str()).collect::<Vec<_>>(), expected);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn transfers_postings_and_results_report_their_keys() {
    let (cluster, [ann, ..]) = books().await;
    let node = cluster.only();
    let sent = node.accept(keyed("gift", Body::Transfer(transfer(ANN, ann, USD, 5)))).await;
    let held = node.accept(hold("auth", vec![leg("ann", "fees", USD, 9)], "")).await;
    let captured = node.accept(capture("parcel", "auth", &[4], "")).await;
    let mut queries = node.queries();
    let by_id = |transfer_id| pb::GetTransferRequest { transfer_id, consistency: None };
    for id in ["gift".into(), sent.id.clone()] {
        let found = queries.get_transfer(by_id(id)).await.expect("found").into_inner();
        assert_eq!((&found.transfer_id, found.transfer_key.as_str()), (&sent.id, "gift"));
    }
    for (key, message) in [("auth", "no such transfer: auth"), ("a\u{1b}b", "no such transfer: a\\u001bb")] {
        assert_eq!(queries.get_transfer(by_id(key.into())).await.expect_err("not a transfer").message(), message);
    }
    let postings =
        listed!(queries, list_postings, postings, pb::ListPostingsRequest { account_id: ann, ..Default::default() });
    let postings: Vec<_> = postings[1..].iter().map(|it| (it.command_key.as_str(), &it.transaction_id[..])).collect();
    assert_eq!(postings, [("gift", &[][..]), ("auth", &held.id[..]), ("parcel", &held.id[..])]);
    for id in ["parcel".into(), captured.id.clone()] {
        let request =
            pb::GetCommandResultRequest { scope: pb::CommandScope::Transfer.into(), id, ..Default::default() };
        let found = queries.get_command_result(request).await.expect("found").into_inner();
        assert_eq!((found.result.as_ref(), &found.transaction_id), (Some(&captured), &held.id));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_of_16_bytes_is_recorded_from_level_5_and_retried_across_the_upgrade() {
    let mut cluster = TestCluster::start_with(1, |config| config.raft.level_known = 4).await;
    set_up(cluster.only()).await;
    let gift = |key: &'static str, amount| keyed(key, Body::Transfer(transfer(ANN, BOB, USD, amount)));
    execute_unchanged(cluster.only(), 0, &[gift("order-2024-10000", 1)]).await;
    cluster.upgrade().await;
    let node = cluster.only();
    node.wait_until_serving().await;
    let old = node.accept(gift("order-2024-10000", 1)).await;
    let new = node.accept(gift("order-2024-10001", 1)).await;
    let binary = node.accept(command(Body::Transfer(transfer(ANN, BOB, USD, 1)))).await;
    for key in ["order-2024-10000", "order-2024-10001"] {
        let retried = node.send(gift(key, 1)).await;
        assert_eq!((retried.duplicate, retried.rejection, retried.key.as_str()), (true, 0, key));
        assert_eq!(node.send(gift(key, 2)).await.rejection(), pb::Rejection::IdReused);
    }
    for (result, stored) in [(old, None), (new, Some("order-2024-10001")), (binary, None)] {
        let from_sequence = result.position.expect("a position").sequence;
        let watch = node.events().watch(pb::WatchRequest { from_sequence, filter: None }).await;
        let (mut watch, mut records) = (watch.expect("a stream").into_inner(), Vec::new());
        while records.is_empty() {
            let message = tokio::time::timeout(TIMEOUT, watch.message()).await.expect("a record in time");
            records.extend(message.expect("no error").expect("a message").records);
        }
        let annotated = records[0].events.iter().find_map(|event| match &event.body {
            Some(pb::event::Body::Annotated(it)) => Some(it.key.as_str()),
            _ => None,
        });
        assert_eq!(annotated, stored);
        assert_eq!(counterfoil::proto::keys::record_key(&records[0]), result.key);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn cancel_on_disconnect_is_renewed_after_a_command_with_a_text_key() {
    use futures::StreamExt as _;
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let arm = pb::CancelAllAfter { account_id: BOB, seconds: 3, while_connected: true };
    let request = pb::SessionRequest {
        gateway_owner: 0,
        request_number: 1,
        commands: vec![keyed("arm", Body::CancelAllAfter(arm))],
    };
    let session = node.commands().session(futures::stream::iter([request]).chain(futures::stream::pending())).await;
    let mut session = session.expect("a session").into_inner();
    let armed = session.message().await.expect("no error").expect("a response").results.remove(0);
    let from_sequence = armed.position.expect("a position").sequence;
    let watch = node.events().watch(pb::WatchRequest { from_sequence, filter: None }).await;
    let (mut watch, mut records) = (watch.expect("a stream").into_inner(), Vec::new());
    while records.len() < 2 {
        let message = tokio::time::timeout(TIMEOUT, watch.message()).await.expect("a renewal in time");
        records.extend(message.expect("no error").expect("a message").records);
    }
    assert!(matches!(records[1].events[0].body, Some(pb::event::Body::SessionTimerSet(_))), "{records:?}");
    assert_ne!(records[1].command_id, armed.id);
    drop((session, watch));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retries_and_searches_survive_a_restart() {
    let config = Mutex::new(None);
    let remember = |it: &mut counterfoil::config::Config| *config.lock().expect("not poisoned") = Some(it.clone());
    let mut cluster = TestCluster::start_with(1, remember).await;
    let config = config.into_inner().expect("not poisoned").expect("a configuration");
    set_up(cluster.only()).await;
    open(cluster.only(), "ann", &[]).await;
    let commands = vec![
        pb::Command { id: "open shop".into(), ..opening("shop", &[("tier", "gold")]) },
        hold("auth", vec![leg("ann", "shop", USD, 9)], "order-7"),
        capture("parcel", "auth", &[4], "order-7"),
        keyed("too much", Body::Transaction(payment(vec![leg("ann", "shop", USD, 5_000)], ""))),
    ];
    let results = cluster.only().submit(commands.clone()).await;
    cluster.nodes[0].node.take().expect("the node is running").shutdown().await;
    let deadline = Instant::now() + TIMEOUT;
    // Within one process, the store's threads can hold its lock briefly after a shutdown.
    while cluster.nodes[0].node.is_none() {
        assert!(Instant::now() < deadline, "the node does not restart");
        tokio::time::sleep(Duration::from_millis(20)).await;
        cluster.nodes[0].node = Node::start(config.clone()).await.ok();
    }
    let node = &cluster.nodes[cluster.leader().await];
    node.wait_until_serving().await;
    let expected: Vec<_> = results.into_iter().map(|result| pb::CommandResult { duplicate: true, ..result }).collect();
    assert_eq!(node.submit(commands).await, expected);
    assert_eq!(node.send(capture("parcel", "auth", &[4], "order-8")).await.rejection(), pb::Rejection::IdReused);
    assert_eq!(search(&node.channel, by_reference("order-7", "")).await, ["auth"]);
    assert_eq!(account_names(&node.channel, accounts_with("", "gold")).await, ["shop"]);
    cluster.stop().await;
}
