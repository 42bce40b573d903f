//! Visibility: what a role may read outside its scope, and what event filters must not reveal.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::list_lots_request::Of;
use pb::right::Over;
use tonic::transport::Endpoint;
use tonic::{Code, Request};

use super::{channel, grant, next, set_role, take_every_role};
use crate::api::certificates::{Known, dial};
use crate::api::node::{ANN, BOB, MARKET, TIMEOUT, buy, sell, set_up};
use crate::api::production::{GLUE, PLANT, SHELF, SUPPLIER, act, stock};

#[tokio::test(flavor = "multi_thread")]
async fn a_watchers_filter_does_not_tell_whose_orders_were_met() {
    let known = Known::new();
    let cluster = known.guarded(1).await;
    let node = cluster.only();
    take_every_role(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "ann", pb::Role::Trader, Over::MarketId(MARKET)).await;
    let events = pb::event_service_client::EventServiceClient::new(channel(&known, "ann", node));
    let watch = async |account_ids: &[u64], from_sequence| {
        let filter = Some(pb::EventFilter { account_ids: account_ids.to_vec(), ..Default::default() });
        events.clone().watch(pb::WatchRequest { from_sequence, filter }).await.map(tonic::Response::into_inner)
    };
    let trade = async || {
        node.accept(sell(BOB, 1, 100)).await;
        node.accept(buy(ANN, 1, 100)).await.position.expect("a position").sequence
    };
    // Ann's own record would match a filter on Bob's account, because she traded against his order.
    let bought = trade().await;
    for accounts in [&[BOB][..], &[ANN, BOB]] {
        let refused = watch(accounts, bought).await.expect_err("Ann may not read Bob's account");
        assert_eq!(refused.code(), Code::PermissionDenied, "{refused}");
    }
    let records = next(&mut watch(&[ANN], bought).await.expect("a stream")).await.expect("records");
    let sides = records.iter().flat_map(|record| &record.events).filter_map(|event| match &event.body {
        Some(pb::event::Body::Trade(trade)) => {
            Some((trade.taker_account_id, trade.maker_account_id, trade.maker_order_id))
        }
        _ => None,
    });
    assert_eq!(sides.collect::<Vec<_>>(), [(ANN, 0, 0)]);

    // A stream that Ann opened while she could read Bob's account reveals nothing after the role is revoked.
    let over_bob = pb::Right { role: pb::Role::Reader.into(), over: Some(Over::AccountId(BOB)) };
    set_role(node, "ann", over_bob, true).await;
    let mut stream = watch(&[BOB], node.status().await.sequence + 1).await.expect("a stream");
    set_role(node, "ann", over_bob, false).await;
    let bought = trade().await;
    let mut through = 0;
    while through < bought {
        let answer = tokio::time::timeout(TIMEOUT, stream.message()).await.expect("the stream reports its progress");
        let answer = answer.expect("no error").expect("the stream continues");
        assert_eq!(answer.records, []);
        through = answer.through_sequence;
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planner_lists_the_lots_of_the_plants_locations_and_of_no_other_account() {
    let known = Known::new();
    let cluster = known.guarded(1).await;
    let node = cluster.only();
    take_every_role(node).await;
    set_up(node).await;
    stock(node).await;
    grant(node, "pat", pb::Role::Planner, Over::PlantId(PLANT)).await;
    let production = pb::production_service_client::ProductionServiceClient::new(channel(&known, "pat", node));
    let lots = async |of| {
        let answer = production
            .clone()
            .list_lots(pb::ListLotsRequest { asset_id: GLUE, of: Some(of), ..Default::default() })
            .await;
        answer.map(|answer| answer.into_inner().lots.len()).map_err(|refused| refused.code())
    };
    assert_eq!(lots(Of::AccountId(SHELF)).await, Ok(2));
    for of in [Of::AccountId(ANN), Of::AccountId(SUPPLIER), Of::AccountId(999), Of::Lot("G-1".to_owned())] {
        assert_eq!(lots(of).await, Err(Code::PermissionDenied));
    }
    act(node, Body::SuspendPrincipal(pb::SuspendPrincipal { principal: "pat".to_owned(), suspended: true })).await;
    assert_eq!(lots(Of::AccountId(SHELF)).await, Err(Code::PermissionDenied));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_members_certificate_asks_for_the_status_and_nothing_else() {
    let known = Known::new();
    let cluster = known.guarded(1).await;
    let node = cluster.only();
    take_every_role(node).await;
    let own = dial(known.member())(Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address"));
    let mut nodes = pb::cluster_service_client::ClusterServiceClient::new(own.clone());
    assert_eq!(nodes.get_status(pb::GetStatusRequest {}).await.expect("a health check").into_inner().leader_id, 1);
    let mut queries = pb::query_service_client::QueryServiceClient::new(own);
    let refused = queries.list_assets(pb::ListAssetsRequest::default()).await.expect_err("a member has no role");
    assert_eq!(refused.code(), Code::PermissionDenied, "{refused}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_that_marks_its_request_as_passed_on_is_in_the_audit_trail_all_the_same() {
    let known = Known::new();
    let cluster = known.guarded(1).await;
    let node = cluster.only();
    take_every_role(node).await;
    let watch = pb::WatchRequest { from_sequence: node.status().await.sequence + 1, filter: None };
    let mut stream = node.events().watch(watch).await.expect("a stream").into_inner();
    let mut asked = Request::new(pb::ListAssetsRequest::default());
    asked.metadata_mut().insert("counterfoil-forwarded", "1".parse().expect("a value"));
    let mut eve = pb::query_service_client::QueryServiceClient::new(channel(&known, "eve", node));
    assert_eq!(eve.list_assets(asked).await.expect_err("Eve has no role").code(), Code::PermissionDenied);
    let is_hers = |event: &pb::Event| matches!(&event.body, Some(pb::event::Body::AuditEntryAdded(it)) if it.principal == "eve" && it.what == "ListAssets");
    let noted = async {
        while !next(&mut stream).await.expect("records").iter().flat_map(|record| &record.events).any(is_hers) {}
    };
    tokio::time::timeout(TIMEOUT, noted).await.expect("the denial is audited");
    cluster.stop().await;
}
