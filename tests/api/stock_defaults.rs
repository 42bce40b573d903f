//! A stock command without options is rejected where the ledger would have to guess.

use counterfoil::proto::v1 as pb;
use pb::Rejection;
use pb::command::Body;

use super::node::{TestNode, command};
use super::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, act, complete, create, issue, release, shop};

async fn rejection(node: &TestNode, body: Body) -> Rejection {
    node.send(command(body)).await.rejection()
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_goods_do_not_leave_their_lot() {
    let cluster = shop().await;
    let (location_id, asset_id, reason) = (SHELF, GLUE, || "STOCKTAKE".to_owned());
    let count = pb::CountStock { location_id, asset_id, counted: 80, reason: reason(), ..Default::default() };
    let adjust = pb::AdjustStock { location_id, asset_id, difference: 72, reason: reason(), ..Default::default() };
    for body in [Body::CountStock(count), Body::AdjustStock(adjust)] {
        assert_eq!(rejection(cluster.only(), body).await, Rejection::LotRequired);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_work_order_neither_skips_nor_scraps_its_materials() {
    let cluster = shop().await;
    let node = cluster.only();
    let work_order_id = create(node, CART, 2, SHELF).await;
    act(node, release(work_order_id)).await;
    for operation in 0..2 {
        act(node, Body::ReportOperation(pb::ReportOperation { work_order_id, operation, good: 2, scrap: 0 })).await;
    }
    assert_eq!(rejection(node, complete(work_order_id, 2, "C-1")).await, Rejection::MaterialsNotIssued);

    let work_order_id = create(node, CART, 2, SHELF).await;
    act(node, release(work_order_id)).await;
    act(node, issue(work_order_id)).await;
    let cancel = pb::SetWorkOrder { work_order_id, change: pb::WorkOrderChange::Cancel.into(), ..Default::default() };
    assert_eq!(rejection(node, Body::SetWorkOrder(cancel)).await, Rejection::MaterialsUnused);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purchase_does_not_choose_between_receipts() {
    let cluster = shop().await;
    let node = cluster.only();
    let lines = vec![pb::PurchaseOrderLine { purchase_id: 0, item_id: WHEEL, quantity: 50, due_day: 4, price: 1_000 }];
    let (location_id, number) = (SHELF, "PO-1".to_owned());
    let order = pb::PlacePurchaseOrder { plant_id: PLANT, location_id, supplier_account_id: SUPPLIER, number, lines };
    let purchase_id = node.accept(command(Body::PlacePurchaseOrder(order))).await.position.unwrap().sequence;
    for _ in 0..2 {
        let goods = pb::ReceiveStock {
            location_id,
            asset_id: WHEEL,
            quantity: 50,
            from_account_id: SUPPLIER,
            lot: String::new(),
        };
        act(node, Body::ReceiveStock(goods)).await;
    }
    let assign = pb::ReceivePurchase { purchase_id, quantity: 50, ..Default::default() };
    assert_eq!(rejection(node, Body::ReceivePurchase(assign)).await, Rejection::ReceiptRequired);
    cluster.stop().await;
}
