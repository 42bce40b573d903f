//! Visibility: what a role may read outside its scope, and what event filters must not reveal.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::list_lots_request::Of;
use pb::right::Over;
use tonic::transport::Endpoint;
use tonic::{Code, Request};

use super::stream_equals_queries::watch;
use super::{channel, grant, grant_all_roles, next, set_role};
use crate::api::certificates::{TestPki, dial};
use crate::api::node::{ANN, BOB, ISSUER, MARKET, TIMEOUT, USD, account, buy, command, sell, set_up, transfer};
use crate::api::planning::{asked, line, plan};
use crate::api::production::{GLUE, PLANT, SHELF, SUPPLIER, act, stock};

#[tokio::test(flavor = "multi_thread")]
async fn watch_filter_does_not_reveal_counterparties() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "ann", pb::Role::Trader, Over::MarketId(MARKET)).await;
    let events = pb::event_service_client::EventServiceClient::new(channel(&pki, "ann", node));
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
        let failure = watch(accounts, bought).await.expect_err("Ann may not read Bob's account");
        assert_eq!(failure.code(), Code::PermissionDenied, "{failure}");
    }
    let records = next(&mut watch(&[ANN], bought).await.expect("a stream")).await.expect("records");
    let sides = records.iter().flat_map(|record| &record.events).filter_map(|event| match &event.body {
        Some(pb::event::Body::Trade(trade)) => {
            Some((trade.taker_account_id, trade.maker_account_id, trade.maker_order_id))
        }
        _ => None,
    });
    assert_eq!(sides.collect::<Vec<_>>(), [(ANN, 0, 0)]);

    // A stream that Ann opened while she could read Bob's account ends when the role is revoked.
    let over_bob = pb::Right { role: pb::Role::Reader.into(), over: Some(Over::AccountId(BOB)) };
    set_role(node, "ann", over_bob, true).await;
    let mut stream = watch(&[ANN, BOB], node.status().await.sequence + 1).await.expect("a stream");
    set_role(node, "ann", over_bob, false).await;
    trade().await;
    let ended = tokio::time::timeout(TIMEOUT, next(&mut stream)).await.expect("the stream ends");
    assert_eq!(ended.map_err(|failure| failure.code()), Err(Code::PermissionDenied));
    cluster.stop().await;
}

/// Clients hold back a record until its last part arrives, so the last visible part must not indicate that another part
/// follows.
#[tokio::test(flavor = "multi_thread")]
async fn large_record_is_complete_although_its_end_is_hidden() {
    const CAT: u64 = 12;
    const BATCH: u64 = 8_000;
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Reader, Over::AccountId(ANN)).await;
    node.accept(account(CAT, false)).await;
    act(node, Body::Transfer(transfer(ISSUER, CAT, USD, 100_000_000))).await;
    node.accept(sell(ANN, 1, 1_000)).await;
    for _ in 0..3 {
        node.submit((0..BATCH).map(|_| sell(BOB, 1, 1_000)).collect()).await;
    }
    node.accept(buy(CAT, 3 * BATCH + 1, 1_000)).await;
    let records = watch(&channel(&pki, "ann", node), None, node.status().await.sequence).await;
    let sweep = records.last().expect("Ann's trade");
    assert_eq!((sweep.events.len(), sweep.continues, sweep.command_id_hidden), (1, false, true), "{sweep:?}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn page_token_does_not_reveal_other_accounts_orders() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Reader, Over::AccountId(ANN)).await;
    node.submit(vec![sell(BOB, 1, 100), sell(ANN, 1, 100), sell(BOB, 1, 100)]).await;
    let mut queries = pb::query_service_client::QueryServiceClient::new(channel(&pki, "ann", node));
    let page = Some(pb::Page { size: 1, ..Default::default() });
    let request = pb::ListOrdersRequest { market_id: MARKET, page, ..Default::default() };
    let listed = queries.list_orders(request).await.expect("a page").into_inner();
    assert_eq!(listed.orders.iter().map(|order| order.account_id).collect::<Vec<_>>(), [ANN]);
    assert_eq!(listed.next_page_token, "");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn account_pages_cover_only_readable_accounts() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "desk", pb::Role::Trader, Over::AccountId(BOB)).await;
    grant(node, "ann", pb::Role::Reader, Over::AccountId(ANN)).await;
    // The administrator is principal 1, so "desk" is principal 2.
    grant(node, "ann", pb::Role::Trader, Over::SameAsPrincipalId(2)).await;
    let mut queries = pb::query_service_client::QueryServiceClient::new(channel(&pki, "ann", node));
    for (descending, expected) in [(false, [ANN, BOB]), (true, [BOB, ANN])] {
        let mut token = String::new();
        for id in expected {
            let page = Some(pb::Page { size: 1, token, descending });
            let listed = queries.list_accounts(pb::ListAccountsRequest { page, ..Default::default() }).await;
            let listed = listed.expect("a page").into_inner();
            assert_eq!(listed.accounts.iter().map(|account| account.account_id).collect::<Vec<_>>(), [id]);
            token = listed.next_page_token;
        }
        assert_eq!(token, "");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn result_of_a_post_or_void_names_the_pending_transfer() {
    let cluster = crate::api::node::TestCluster::exchange().await;
    let node = cluster.only();
    let ends: [fn(bytes::Bytes) -> Body; 2] = [
        |transfer_id| Body::PostPending(pb::PostPending { transfer_id, amount: 0, full_amount: true }),
        |transfer_id| Body::VoidPending(pb::VoidPending { transfer_id }),
    ];
    for end in ends {
        let hold = pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 5) };
        let hold = node.accept(command(Body::Transfer(hold))).await.id;
        let id = node.accept(command(end(hold.clone()))).await.id;
        let request =
            pb::GetCommandResultRequest { scope: pb::CommandScope::Transfer.into(), id, ..Default::default() };
        assert_eq!(node.queries().get_command_result(request).await.expect("a result").into_inner().transfer_id, hold);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_plants_plan_looks_like_an_unknown_plan() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    stock(node).await;
    let hidden = plan(node, "SPRING", vec![line(1, GLUE, 1, 20)]).await;
    node.accept(account(200, false)).await;
    let east = pb::DefinePlant {
        plant_id: 2,
        name: "EAST".to_owned(),
        production_account_id: ISSUER,
        scrap_account_id: ISSUER,
        adjustment_account_id: ISSUER,
        location_ids: vec![200],
    };
    act(node, Body::DefinePlant(east)).await;
    grant(node, "pat", pb::Role::Planner, Over::PlantId(2)).await;
    let mut production = pb::production_service_client::ProductionServiceClient::new(channel(&pki, "pat", node));
    for plant_id in [0, 2] {
        let mut failures = Vec::new();
        for plan_id in [hidden, 999_999] {
            let request = pb::GetRequirementsRequest { plant_id, ..asked(plan_id) };
            let failure = production.get_requirements(request).await.expect_err("no such plan for Pat");
            failures.push((failure.code(), failure.message().replace(&plan_id.to_string(), "ID")));
        }
        assert_eq!(failures[0], failures[1]);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn planner_lists_lots_only_at_the_plants_locations() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    stock(node).await;
    grant(node, "pat", pb::Role::Planner, Over::PlantId(PLANT)).await;
    let production = pb::production_service_client::ProductionServiceClient::new(channel(&pki, "pat", node));
    let lots = async |of| {
        let response = production
            .clone()
            .list_lots(pb::ListLotsRequest { asset_id: GLUE, of: Some(of), ..Default::default() })
            .await;
        response.map(|response| response.into_inner().lots.len()).map_err(|failure| failure.code())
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
async fn member_certificate_may_only_request_the_status() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    let own = dial(pki.member())(Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address"));
    let mut nodes = pb::cluster_service_client::ClusterServiceClient::new(own.clone());
    assert_eq!(nodes.get_status(pb::GetStatusRequest {}).await.expect("a health check").into_inner().leader_id, 1);
    let mut queries = pb::query_service_client::QueryServiceClient::new(own);
    let failure = queries.list_assets(pb::ListAssetsRequest::default()).await.expect_err("a member has no role");
    assert_eq!(failure.code(), Code::PermissionDenied, "{failure}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn request_marked_as_forwarded_by_a_client_is_still_audited() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    let watch = pb::WatchRequest { from_sequence: node.status().await.sequence + 1, filter: None };
    let mut stream = node.events().watch(watch).await.expect("a stream").into_inner();
    let mut query = Request::new(pb::ListAssetsRequest::default());
    query.metadata_mut().insert("counterfoil-forwarded", "1".parse().expect("a value"));
    let mut eve = pb::query_service_client::QueryServiceClient::new(channel(&pki, "eve", node));
    assert_eq!(eve.list_assets(query).await.expect_err("Eve has no role").code(), Code::PermissionDenied);
    let is_hers = |event: &pb::Event| matches!(&event.body, Some(pb::event::Body::AuditEntryAdded(it)) if it.principal == "eve" && it.what == "ListAssets");
    let noted = async {
        while !next(&mut stream).await.expect("records").iter().flat_map(|record| &record.events).any(is_hers) {}
    };
    tokio::time::timeout(TIMEOUT, noted).await.expect("the denial is audited");
    cluster.stop().await;
}
