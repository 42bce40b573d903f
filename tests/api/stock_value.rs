//! The value of stock after cancelled and corrected trades, and across the upgrade to feature level 3.

use std::time::{Duration, Instant};

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tonic::Code;

use super::node::{ANN, FEES, FUNDS, ISSUER, TIMEOUT, TestCluster, TestNode, USD, command, set_up, transfer};
use super::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, YARD, act, client, create, shop, stock};

/// Returns the quantity and value that trades have added to the stock of an item, at moving average cost.
async fn traded(node: &TestNode, item_id: u32) -> (i64, i64) {
    let request = pb::ListStockValueRequest { plant_id: PLANT, moving_average: true, ..Default::default() };
    let values = client(node).list_stock_value(request).await.expect("a plant").into_inner().values;
    let changes = &values.iter().find(|value| value.item_id == item_id).expect("the item has stock").changes;
    let traded = changes.iter().find(|it| it.cause() == pb::StockCause::Traded).expect("the item was traded");
    (traded.quantity, traded.value)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_average_follows_reported_corrected_and_cancelled_purchases() {
    let cluster = shop().await;
    let node = cluster.only();
    node.accept(command(Body::Transfer(transfer(ISSUER, YARD, USD, FUNDS)))).await;
    // Glue is lot-tracked, so a correction of its price posts no goods.
    for item in [WHEEL, GLUE] {
        let market = pb::CreateMarket {
            market_id: item,
            symbol: format!("M{item}"),
            base_asset_id: item,
            quote_asset_id: USD,
            tick: 1,
            lot: 1,
            fee_account_id: FEES,
            quantity_max: 1_000,
            notional_max: 1_000_000,
            phase: pb::Phase::Continuous.into(),
            ..Default::default()
        };
        node.accept(command(Body::CreateMarket(market))).await;
        let (from_account_id, lot) = (SUPPLIER, if item == GLUE { "G-3".to_owned() } else { String::new() });
        let goods = pb::ReceiveStock { location_id: SHELF, asset_id: item, quantity: 20, from_account_id, lot };
        node.accept(command(Body::ReceiveStock(goods))).await;
        let sold = pb::IssueStock {
            location_id: SHELF,
            asset_id: item,
            quantity: 20,
            to_account_id: ANN,
            lot: String::new(),
            order_line: None,
        };
        node.accept(command(Body::IssueStock(sold))).await;
        let mut trade_id = 0;
        for price in [100, 1_000] {
            let report = pb::ReportTrade {
                market_id: item,
                buyer_account_id: YARD,
                seller_account_id: ANN,
                price,
                quantity: 10,
                ..Default::default()
            };
            trade_id = node.accept(command(Body::ReportTrade(report))).await.trade_id;
        }
        assert_eq!(traded(node, item).await, (20, 11_000));
        for (price, quantity, expected) in [(100, 10, (20, 2_000)), (900, 5, (15, 5_500))] {
            let correct = pb::CorrectTrade { trade_id, price, quantity, allow_overdraft: false };
            trade_id = node.accept(command(Body::CorrectTrade(correct))).await.trade_id;
            assert_eq!(traded(node, item).await, expected);
        }
        node.accept(command(Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }))).await;
        assert_eq!(traded(node, item).await, (10, 1_000));
    }
    cluster.stop().await;
}

/// Returns the valuation at moving average cost since `from_time`.
async fn average(node: &TestNode, from_time: u64) -> pb::ListStockValueResponse {
    let request = pb::ListStockValueRequest { plant_id: PLANT, moving_average: true, from_time, ..Default::default() };
    client(node).list_stock_value(request).await.expect("a plant").into_inner()
}

/// Returns the wheels' opening value, the changes by cause and the closing value.
fn wheels(response: &pb::ListStockValueResponse) -> (i64, Vec<(pb::StockCause, i64, i64)>, i64) {
    let it = response.values.iter().find(|value| value.item_id == WHEEL).expect("wheels are in stock");
    (it.opening_value, it.changes.iter().map(|it| (it.cause(), it.quantity, it.value)).collect(), it.closing_value)
}

/// Stocks the shop with 80 wheels at an average of 2.00, of which an open work order takes 8.
async fn buy_and_issue_wheels(node: &TestNode) -> u64 {
    set_up(node).await;
    stock(node).await;
    let line = pb::PurchaseOrderLine { item_id: WHEEL, quantity: 40, due_day: 5, price: 250, purchase_id: 0 };
    let (location_id, supplier_account_id, number) = (SHELF, SUPPLIER, "PO-1".to_owned());
    let order = pb::PlacePurchaseOrder { plant_id: PLANT, location_id, supplier_account_id, number, lines: vec![line] };
    let purchase_id = node.accept(command(Body::PlacePurchaseOrder(order))).await.position.expect("applied").sequence;
    let receipt = Some(pb::PurchaseReceipt { from_account_id: SUPPLIER, lot: String::new() });
    act(
        node,
        Body::ReceivePurchase(pb::ReceivePurchase {
            purchase_id,
            quantity: 40,
            receipt,
            earlier_receipt_sequence: 0,
            refuse_ambiguous: false,
        }),
    )
    .await;
    let work_order_id = create(node, CART, 2, SHELF).await;
    act(node, Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false })).await;
    act(node, Body::IssueMaterials(pb::IssueMaterials { work_order_id, materials: Vec::new() })).await;
    work_order_id
}

#[tokio::test(flavor = "multi_thread")]
async fn the_average_is_carried_over_an_upgrade() {
    use pb::StockCause::{Consumed, Issued, Supplied};
    let mut cluster = TestCluster::start_with(3, |config| config.raft.level_known = 2).await;
    let work_order_id = buy_and_issue_wheels(&cluster.nodes[cluster.leader().await]).await;
    let before = (0, vec![(Supplied, 80, 16_000), (Consumed, -8, -1_600)], 14_400);
    assert_eq!(wheels(&average(&cluster.nodes[0], 0).await), before);

    cluster.upgrade().await;
    let deadline = Instant::now() + TIMEOUT;
    let node = &cluster.nodes[cluster.leader().await];
    while average(node, 0).await.values.iter().any(|value| value.provisional) {
        assert!(Instant::now() < deadline, "the values were not carried over");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let after = average(node, 0).await;
    assert_eq!((wheels(&after), after.recomputed), (before, true));
    // The open order starts with its materials at standard cost: 8 wheels and 2 units of glue at 1.50.
    let carts = after.values.iter().find(|value| value.item_id == CART).expect("carts are in progress");
    assert_eq!(carts.work_in_progress.as_ref().map(|it| it.closing_value), Some(1_500));
    let request = pb::GetWorkOrderRequest { work_order_id, consistency: None, with_standard: true };
    let detail = client(node).get_work_order(request).await.expect("an order").into_inner().work_order;
    assert_eq!(detail.and_then(|it| it.actual).map(|it| it.in_progress_value), Some(1_500));

    let sold = pb::IssueStock {
        location_id: SHELF,
        asset_id: WHEEL,
        quantity: 2,
        to_account_id: ANN,
        lot: String::new(),
        order_line: None,
    };
    let sold_at = node.accept(command(Body::IssueStock(sold))).await.time;
    let since = average(node, sold_at).await;
    assert_eq!((wheels(&since), since.recomputed), ((14_400, vec![(Issued, -2, -400)], 14_000), false));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_cannot_carry_a_value_over() {
    let cluster = shop().await;
    let carry = command(Body::CarryOverValue(pb::CarryOverValue { plant_id: PLANT, item_id: WHEEL, value: 1 }));
    let denial = cluster.only().commands().execute(pb::ExecuteRequest { command: Some(carry) }).await;
    assert_eq!(denial.expect_err("only nodes may").code(), Code::PermissionDenied);
    cluster.stop().await;
}
