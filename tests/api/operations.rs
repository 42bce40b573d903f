//! Operations and unit conversion, called through tonic's generated stubs alone.

use std::collections::BTreeSet;

use counterfoil::client::{derived_id, id_to_bytes};
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::operation_service_client::OperationServiceClient;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::node::{ANN, BOB, TestCluster, TestNode, USD, buy, by_order_id, command, fresh_id, set_up, transfer};
use super::planning::{asked, firm, line, plan, requirements};
use super::production::{CART, FLEET, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, act, client, shop, stock};

fn operations(node: &TestNode) -> OperationServiceClient<Channel> {
    OperationServiceClient::new(node.channel.clone())
}

#[track_caller]
fn ok<T>(response: Result<Response<T>, Status>) -> T {
    response.expect("the call succeeds").into_inner()
}

/// Asserts that the command was accepted, and returns whether it was a retry.
#[track_caller]
fn is_duplicate(result: Option<pb::CommandResult>) -> bool {
    let result = result.expect("a result");
    assert_eq!(result.rejection(), pb::Rejection::Unspecified);
    result.duplicate
}

/// Runs `ctl`, and returns its output if it succeeds.
async fn ctl(node: &TestNode, line: &str) -> Result<String, String> {
    let mut command = tokio::process::Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    command.arg("ctl").args(line.split_whitespace()).env("COUNTERFOIL_ENDPOINT", &node.endpoint);
    let output = command.output().await.expect("the binary runs");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8");
    if output.status.success() { Ok(text) } else { Err(text) }
}

/// Starts a shop on three nodes, and returns it with the index of a follower.
async fn replicated_shop() -> (TestCluster, usize) {
    let cluster = TestCluster::start(3).await;
    let leader = cluster.leader().await;
    for node in &cluster.nodes {
        node.wait_until_serving().await;
    }
    set_up(&cluster.nodes[leader]).await;
    stock(&cluster.nodes[leader]).await;
    (cluster, (leader + 1) % 3)
}

pub fn firming(plan_id: u64) -> pb::FirmPlannedOrdersRequest {
    pb::FirmPlannedOrdersRequest { id: fresh_id(), plan_id, planning_day: 10, location_id: SHELF, ..Default::default() }
}

async fn state(node: &TestNode) -> pb::GetProductionStateResponse {
    ok(client(node).get_production_state(pb::GetProductionStateRequest { plant_id: PLANT, consistency: None }).await)
}

/// Returns the item, quantity and due day of each work order and purchase.
async fn orders(node: &TestNode) -> BTreeSet<(u32, u64, i32)> {
    let state = state(node).await;
    let made = state.work_orders.into_iter().filter_map(|detail| detail.work_order);
    let bought = state.purchases.iter().map(|it| (it.item_id, it.quantity, it.due_day));
    made.map(|it| (it.product_id, it.quantity, it.due_day)).chain(bought).collect()
}

async fn item(node: &TestNode, asset_id: u32) -> pb::Item {
    ok(client(node).get_item(pb::GetItemRequest { asset_id, consistency: None }).await).item.expect("an item")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_firms_a_plan_with_the_same_orders_as_ctl() {
    let lines = vec![line(1, CART, 12, 18), line(2, CART, 5, 60)];
    let (cluster, follower) = replicated_shop().await;
    let node = &cluster.nodes[follower];
    let plan_id = plan(node, "SPRING", lines.clone()).await;
    let request = pb::FirmPlannedOrdersRequest { until_day: Some(30), ..firming(plan_id) };
    let first = ok(operations(node).firm_planned_orders(request.clone()).await);
    assert_eq!((first.work_order_count, first.purchase_count, is_duplicate(first.result)), (1, 2, false));

    act(node, Body::ClosePlan(pb::ClosePlan { plan_id })).await;
    let retry = ok(operations(node).firm_planned_orders(request.clone()).await);
    assert_eq!((retry.work_order_count, retry.purchase_count, is_duplicate(retry.result)), (1, 2, true));
    let other = pb::FirmPlannedOrdersRequest { plan_id: plan(node, "OTHER", lines.clone()).await, ..request };
    let reused = ok(operations(node).firm_planned_orders(other).await).result.expect("a result");
    assert_eq!(reused.rejection(), pb::Rejection::IdReused);
    // Twelve carts require 48 wheels and 12 glue, of which 40 and 8 are in stock.
    let expected = BTreeSet::from([(CART, 12, 18), (WHEEL, 8, 16), (GLUE, 4, 16)]);
    assert_eq!(orders(node).await, expected);
    cluster.stop().await;

    let cluster = shop().await;
    plan(cluster.only(), "SPRING", lines).await;
    let printed = ctl(cluster.only(), "production plan firm SPRING --on 1970-01-11 --until 1970-01-31 --location 100");
    assert!(printed.await.expect("ctl succeeds").contains("1 to make, 2 to buy"));
    assert_eq!(orders(cluster.only()).await, expected);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_partly_firmed_plan_is_completed_in_several_commands() {
    let cluster = shop().await;
    let node = cluster.only();
    // Each line requires one work order and one purchase of wheels.
    let plan_id =
        plan(node, "LONG", (1..=600).map(|number| line(number, CART, 20, 30 + number as i32)).collect()).await;
    let mut part = requirements(&mut client(node), asked(plan_id)).await;
    part.orders.retain(|order| order.item_id == CART && order.due_day <= 40);
    firm(node, plan_id, &part).await;

    let request = firming(plan_id);
    for is_retry in [false, true] {
        let response = ok(operations(node).firm_planned_orders(request.clone()).await);
        assert_eq!((response.work_order_count, response.purchase_count), (590, 600));
        assert_eq!(is_duplicate(response.result), is_retry);
    }
    assert_eq!(state(node).await.planned_count, 600);
    assert_eq!(requirements(&mut client(node), asked(plan_id)).await.orders, []);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn units_are_converted_as_in_ctl() {
    let cluster = shop().await;
    let node = cluster.only();
    let request = pb::EditItemDetailsRequest {
        id: fresh_id(),
        asset_id: GLUE,
        stock_unit: Some("g".to_owned()),
        set_conversions: vec![pb::UnitConversion { unit: "tube".to_owned(), quantity: 40 }],
        ..Default::default()
    };
    assert!(!is_duplicate(ok(operations(node).edit_item_details(request).await).result));
    let plan_id = plan(node, "P", vec![line(1, GLUE, 1, 20)]).await;
    for (number, unit, expected) in [
        ("7", "", Some(7)),
        ("2.5", "Tube", Some(100)),
        ("1.25", "kg", Some(1_250)),
        ("1", "oz", None),
        ("1000", "Mg", None),
        ("1", "m", None),
        ("-1", "kg", None),
        ("9223372036854775807", "t", None),
    ] {
        let request =
            pb::ConvertQuantityRequest { item_id: GLUE, number: number.into(), unit: unit.into(), consistency: None };
        let converted = client(node).convert_quantity(request).await.map(|it| it.into_inner().quantity);
        assert_eq!(converted.map_err(|it| it.code()), expected.ok_or(Code::InvalidArgument), "{number} {unit}");

        let added =
            ctl(node, &format!("production plan add P --demand GLUE={number}{unit},due=1970-02-01,line=1")).await;
        let lines = ok(client(node).get_plan(pb::GetPlanRequest { plan_id, consistency: None }).await).lines;
        assert_eq!(added.ok().map(|_| lines[0].quantity), expected, "ctl: {number} {unit}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn components_replace_phantom_items() {
    let cluster = shop().await;
    let node = cluster.only();
    let request = pb::GetComponentsRequest { product_id: FLEET, quantity: 3, on_day: 10, consistency: None };
    for (phantom, expected) in [(false, [(CART, 6), (WHEEL, 3)]), (true, [(WHEEL, 27), (GLUE, 6)])] {
        let save = pb::SaveItemRequest { id: fresh_id(), asset_id: CART, phantom: Some(phantom), ..Default::default() };
        assert!(!is_duplicate(ok(operations(node).save_item(save).await).result));
        let components = ok(client(node).get_components(request).await).components;
        assert_eq!(components.iter().map(|it| (it.component_id, it.quantity)).collect::<Vec<_>>(), expected);
    }
    let overflow = client(node).get_components(pb::GetComponentsRequest { quantity: u64::MAX, ..request }).await;
    assert_eq!(overflow.expect_err("an overflow").code(), Code::FailedPrecondition);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_edits_through_all_nodes_are_all_kept() {
    let (cluster, follower) = replicated_shop().await;
    let node = &cluster.nodes[follower];
    let plan_id = plan(node, "P", vec![line(1, CART, 1, 20)]).await;
    for is_retry in [false, true] {
        let edits = (1..=12).zip(cluster.nodes.iter().cycle()).map(async |(quantity, node)| {
            let lines = vec![line(0, CART, quantity, 20)];
            let add = pb::AddPlanLinesRequest { id: format!("line {quantity}").into(), plan_id, lines };
            let added = ok(operations(node).add_plan_lines(add).await);
            assert_eq!(is_duplicate(added.result), is_retry);
            let edit = pb::EditItemDetailsRequest {
                id: format!("unit {quantity}").into(),
                asset_id: WHEEL,
                set_conversions: vec![pb::UnitConversion { unit: format!("box{quantity}"), quantity }],
                ..Default::default()
            };
            assert_eq!(is_duplicate(ok(operations(node).edit_item_details(edit).await).result), is_retry);
            added.line_ids[0]
        });
        assert_eq!(BTreeSet::from_iter(futures::future::join_all(edits).await), (2..=13).collect());
    }
    let units = item(node, WHEEL).await.details.and_then(|details| details.units).expect("units");
    assert_eq!(units.conversions.len(), 12);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operation_is_a_retry_of_the_commands_that_an_older_client_sent() {
    let cluster = shop().await;
    let node = cluster.only();

    let order = by_order_id(node.accept(buy(ANN, 7, 100)).await.order.expect("an order").order_id);
    let replace = pb::ReplaceOrder { account_id: ANN, order: order.clone(), quantity: 7, limit_price: 101 };
    let id = node.accept(command(Body::ReplaceOrder(replace.clone()))).await.id;
    act(node, Body::ReplaceOrder(pb::ReplaceOrder { quantity: 5, ..replace })).await;
    let reprice = pb::RepriceOrderRequest { id, account_id: ANN, order, limit_price: 101 };
    assert!(is_duplicate(ok(operations(node).reprice_order(reprice).await).result));

    let transfer_id = node.accept(command(Body::Transfer(transfer(ANN, BOB, USD, 50)))).await.id;
    let reverse = pb::ReverseTransfer { original_id: transfer_id.clone(), transfer: Some(transfer(BOB, ANN, USD, 50)) };
    let id = node.accept(command(Body::ReverseTransfer(reverse))).await.id;
    let refund = pb::RefundTransferRequest { id, transfer_id, amount: 0, full_amount: false };
    assert!(is_duplicate(ok(operations(node).refund_transfer(refund).await).result));

    // The client was interrupted between the definition and the exact cost. Only its own retry may add the cost.
    let clear = Some(pb::ClearedSettings { all: true, ..Default::default() });
    let definition = pb::DefineItem { clear, ..item(node, WHEEL).await.definition() };
    let id = node.accept(command(Body::DefineItem(definition))).await.id;
    let cost_id = id_to_bytes(derived_id(&[b"fine cost", &id]));
    let fine_cost = Some(150_250_000);
    let save = pb::SaveItemRequest { id, asset_id: WHEEL, currency_asset_id: USD, fine_cost, ..Default::default() };
    let reused = ok(operations(node).save_item(save.clone()).await).result.expect("a result");
    assert_eq!((reused.rejection(), item(node, WHEEL).await.fine_cost), (pb::Rejection::IdReused, 0));
    let describe = Body::DescribeItem(Box::new(pb::DescribeItem { asset_id: WHEEL, fine_cost, ..Default::default() }));
    assert!(!node.accept(pb::Command { id: cost_id, ..command(describe) }).await.duplicate);
    assert!(is_duplicate(ok(operations(node).save_item(save).await).result));
    cluster.stop().await;
}

/// Orders ten wheels for day 20, and returns the purchase's id.
pub async fn purchase(node: &TestNode) -> u64 {
    let order = pb::PlacePurchaseOrder {
        plant_id: PLANT,
        location_id: SHELF,
        supplier_account_id: SUPPLIER,
        number: "PO-1".to_owned(),
        lines: vec![pb::PurchaseOrderLine { item_id: WHEEL, quantity: 10, due_day: 20, ..Default::default() }],
    };
    act(node, Body::PlacePurchaseOrder(order)).await;
    state(node).await.purchases[0].purchase_id
}

#[tokio::test(flavor = "multi_thread")]
async fn an_amendment_of_a_purchase_can_be_retried_after_a_later_one() {
    let cluster = shop().await;
    let node = cluster.only();
    let purchase_id = purchase(node).await;
    let delay = pb::AmendPurchaseRequest { id: fresh_id(), purchase_id, quantity: None, due_day: Some(25) };
    let reduce = pb::AmendPurchaseRequest { id: fresh_id(), purchase_id, quantity: Some(8), due_day: None };
    for (request, is_retry) in [(delay.clone(), false), (reduce, false), (delay, true)] {
        assert_eq!(is_duplicate(ok(operations(node).amend_purchase(request).await).result), is_retry);
    }
    assert_eq!(orders(node).await, BTreeSet::from([(WHEEL, 8, 25)]));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_firming_keeps_its_rejection() {
    let cluster = shop().await;
    let node = cluster.only();
    let plan_id = plan(node, "P", vec![line(1, CART, 1, 20)]).await;
    let request = pb::FirmPlannedOrdersRequest { location_id: 999, ..firming(plan_id) };
    for is_retry in [false, true] {
        let result = ok(operations(node).firm_planned_orders(request.clone()).await).result.expect("a result");
        assert_eq!((result.rejection(), result.duplicate), (pb::Rejection::UnknownAccount, is_retry));
    }
    let id = node.send(command(Body::ClosePlan(pb::ClosePlan { plan_id: 999_999 }))).await.id;
    let reused = ok(operations(node).firm_planned_orders(pb::FirmPlannedOrdersRequest { id, ..request }).await);
    assert_eq!(reused.result.expect("a result").rejection(), pb::Rejection::IdReused);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_request_identifies_the_retry_of_an_edit() {
    let cluster = shop().await;
    let node = cluster.only();
    let plan_id = plan(node, "P", vec![line(1, CART, 1, 20)]).await;
    let add = |item_id| pb::AddPlanLinesRequest { id: fresh_id(), plan_id, lines: vec![line(0, item_id, 1, 20)] };
    let rejected = add(USD);
    for is_retry in [false, true] {
        let result = ok(operations(node).add_plan_lines(rejected.clone()).await).result.expect("a result");
        assert_eq!((result.rejection(), result.duplicate), (pb::Rejection::UnknownItem, is_retry));
        assert!(!is_duplicate(ok(operations(node).add_plan_lines(add(CART)).await).result));
    }

    let save = pb::SaveItemRequest {
        id: fresh_id(),
        asset_id: USD,
        source: item(node, WHEEL).await.source,
        currency_asset_id: USD,
        standard_cost: Some(150),
        ..Default::default()
    };
    assert!(!is_duplicate(ok(operations(node).save_item(save.clone()).await).result));
    let before = item(node, USD).await;
    let reused = ok(operations(node).save_item(pb::SaveItemRequest { fine_cost: Some(150_250_000), ..save }).await);
    assert_eq!(reused.result.expect("a result").rejection(), pb::Rejection::IdReused);
    assert_eq!(item(node, USD).await, before);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_keeps_the_change_of_a_concurrent_command() {
    let cluster = shop().await;
    let node = cluster.only();
    let purchase_id = purchase(node).await;
    let mut stub = operations(node);
    for quantity in 11..30 {
        let delay = pb::AmendPurchaseRequest { id: fresh_id(), purchase_id, quantity: None, due_day: Some(25) };
        let confirm = Body::ConfirmPurchase(pb::ConfirmPurchase { purchase_id, quantity, due_day: 25 });
        let (delayed, _) = tokio::join!(stub.amend_purchase(delay), act(node, confirm));
        assert!(!is_duplicate(ok(delayed).result));
        assert_eq!(orders(node).await, BTreeSet::from([(WHEEL, quantity, 25)]));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_error_names_the_field_of_the_request() {
    let cluster = shop().await;
    for (plan_id, quantity, field) in [(0, 1, "plan_id "), (1, 0, "lines[0].quantity ")] {
        let request = pb::AddPlanLinesRequest { id: fresh_id(), plan_id, lines: vec![line(1, CART, quantity, 20)] };
        let status = operations(cluster.only()).add_plan_lines(request).await.expect_err(field);
        assert!(status.message().starts_with(field), "{status}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_request_is_invalid() {
    let cluster = shop().await;
    let mut stub = operations(cluster.only());
    macro_rules! refused {
        (; $($(#[$doc:meta])* $rpc:ident($request:ident) -> $response:ident;)*) => {$(
            let status = stub.$rpc(pb::$request::default()).await.expect_err(stringify!($rpc));
            assert_eq!(status.code(), Code::InvalidArgument, "{}: {status}", stringify!($rpc));
        )*};
    }
    counterfoil::proto::operation_calls!(refused);
    cluster.stop().await;
}
