//! Blocked and recalled lots, purchase orders, and changes to work orders.

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::node::{ANN, TestNode, command};
use super::planning::{asked, firm, line, plan, requirements};
use super::production::{CART, Client, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, WORKS, YARD, act, client, create, shop};

/// Makes a lot of carts and returns the work order's id.
async fn make(node: &TestNode, quantity: u64, lot: &str) -> u64 {
    let work_order_id = create(node, CART, quantity, SHELF).await;
    act(node, Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false })).await;
    act(node, Body::IssueMaterials(pb::IssueMaterials { work_order_id, materials: Vec::new() })).await;
    for operation in [0, 1] {
        let report = pb::ReportOperation { work_order_id, operation, good: quantity, scrap: 0 };
        act(node, Body::ReportOperation(report)).await;
    }
    let lot = lot.to_owned();
    let complete = pb::CompleteWorkOrder { work_order_id, good: quantity, lot, ..Default::default() };
    act(node, Body::CompleteWorkOrder(complete)).await;
    work_order_id
}

fn set_lot(asset_id: u32, lot: &str, change: pb::set_lot::Change) -> Body {
    Body::SetLot(pb::SetLot { asset_id, lot: lot.to_owned(), change: Some(change) })
}

async fn purchase(client: &mut Client, purchase_id: u64) -> pb::Purchase {
    let asked = pb::GetPurchaseRequest { purchase_id, consistency: None };
    client.get_purchase(asked).await.expect("the query succeeds").into_inner().purchase.expect("a purchase")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_finds_a_lot_wherever_it_went() {
    let cluster = shop().await;
    let node = cluster.only();
    let mut client = client(node);
    let order = make(node, 2, "C-1").await;
    let sold = pb::IssueStock {
        location_id: YARD,
        asset_id: CART,
        quantity: 1,
        to_account_id: ANN,
        lot: String::new(),
        order_line: None,
    };
    act(node, Body::IssueStock(sold)).await;

    let recall = pb::GetRecallRequest { asset_id: GLUE, lot: "G-1".to_owned(), consistency: None };
    let lots = client.get_recall(recall.clone()).await.expect("the query succeeds").into_inner().lots;
    let found: Vec<_> = lots
        .iter()
        .map(|it| {
            let mut places: Vec<_> =
                it.whereabouts.iter().map(|at| (at.account_id, at.place(), at.plant_id, at.quantity)).collect();
            places.sort_unstable_by_key(|place| place.0);
            (it.terms.as_ref().map_or("", |terms| terms.lot.as_str()), it.depth, it.by_work_order_id, places)
        })
        .collect();
    use pb::LotPlace::{Production, Receiver, Stock};
    let glue = vec![(SHELF, Stock, PLANT, 1), (WORKS, Production, PLANT, 2)];
    let carts = vec![(ANN, Receiver, 0, 1), (YARD, Stock, PLANT, 1)];
    assert_eq!(found, [("G-1", 0, 0, glue), ("C-1", 1, order, carts)]);

    act(node, set_lot(GLUE, "G-1", pb::set_lot::Change::Quarantine("CRACKS".to_owned()))).await;
    act(node, set_lot(GLUE, "G-2", pb::set_lot::Change::ExpiresDay(60_000))).await;
    let lots = client.get_recall(recall).await.expect("the query succeeds").into_inner().lots;
    assert!(lots[0].terms.as_ref().is_some_and(|terms| terms.quarantined));
    let listed = |by_day| pb::ListExpiringLotsRequest { plant_id: PLANT, by_day, ..Default::default() };
    for (by_day, expected) in [(59_999, &["G-1"][..]), (60_000, &["G-1", "G-2"])] {
        let lots = listed!(client, list_expiring_lots, lots, listed(by_day));
        let lots: Vec<_> = lots.iter().filter_map(|it| it.terms.as_ref()).map(|terms| terms.lot.as_str()).collect();
        assert_eq!(lots, expected);
    }
    let stock = pb::ListStockRequest { plant_id: PLANT, asset_id: GLUE, ..Default::default() };
    let stock = client.list_stock(stock).await.expect("an item").into_inner().stock;
    assert_eq!(stock.iter().map(|it| (it.on_hand, it.blocked, it.available)).collect::<Vec<_>>(), [(6, 1, 5)]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_uses_the_suppliers_confirmation() {
    let cluster = shop().await;
    let node = cluster.only();
    let mut client = client(node);
    let spring = plan(node, "SPRING", vec![line(1, GLUE, 28, 30)]).await;
    let found = requirements(&mut client, asked(spring)).await;
    firm(node, spring, &found).await;
    let of_plant = || pb::ListPurchasesRequest { plant_id: PLANT, ..Default::default() };
    let planned = listed!(client, list_purchases, purchases, of_plant());
    let planned = planned.first().expect("a purchase of glue");

    let by_hand = pb::PurchaseOrderLine { item_id: WHEEL, quantity: 5, due_day: 20, price: 250, ..Default::default() };
    let glue = pb::PurchaseOrderLine {
        purchase_id: planned.purchase_id,
        item_id: GLUE,
        quantity: planned.quantity,
        due_day: planned.due_day,
        price: 80,
    };
    let order = pb::PlacePurchaseOrder {
        plant_id: PLANT,
        location_id: SHELF,
        supplier_account_id: SUPPLIER,
        number: "PO-7".to_owned(),
        lines: vec![glue, by_hand],
    };
    act(node, Body::PlacePurchaseOrder(order)).await;
    let ordered = listed!(client, list_purchases, purchases, of_plant());
    let numbers = ordered.iter().filter_map(|it| it.terms.as_ref()).map(|terms| terms.order_number.as_str());
    assert_eq!(numbers.collect::<Vec<_>>(), ["PO-7", "PO-7"]);

    let purchase_id = planned.purchase_id;
    let confirm = pb::ConfirmPurchase { purchase_id, quantity: planned.quantity, due_day: 40 };
    act(node, Body::ConfirmPurchase(confirm)).await;
    let everything = pb::GetRequirementsRequest { plant_id: PLANT, ..asked(0) };
    let late = requirements(&mut client, everything.clone()).await;
    let advice: Vec<_> = late.advice.iter().filter(|it| it.item_id == GLUE).map(|it| (it.order, it.advice)).collect();
    use pb::order_advice::{Advice, Order};
    assert_eq!(advice, [(Some(Order::PurchaseId(purchase_id)), Some(Advice::ExpediteToDay(30)))]);
    assert!(late.orders.iter().any(|order| order.item_id == GLUE), "a replacement order is planned");
    let expedited = requirements(&mut client, pb::GetRequirementsRequest { expedited: true, ..everything }).await;
    assert!(expedited.orders.iter().all(|order| order.item_id != GLUE));

    let quantity = planned.quantity;
    let receipt = Some(pb::PurchaseReceipt { from_account_id: SUPPLIER, lot: "G-3".to_owned() });
    let receive =
        pb::ReceivePurchase { purchase_id, quantity, receipt, earlier_receipt_sequence: 0, refuse_ambiguous: false };
    act(node, Body::ReceivePurchase(receive)).await;
    let bad = pb::ReturnPurchase {
        purchase_id,
        quantity: 2,
        lot: "G-3".to_owned(),
        reason: "LUMPS".to_owned(),
        replace: true,
    };
    act(node, Body::ReturnPurchase(bad)).await;
    let purchase = purchase(&mut client, purchase_id).await;
    assert_eq!((purchase.quantity, purchase.received), (quantity, quantity - 2));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn work_order_can_be_enlarged_and_its_completion_undone() {
    let cluster = shop().await;
    let node = cluster.only();
    let mut client = client(node);
    let work_order_id = make(node, 2, "C-1").await;
    let more = pb::ReplanWorkOrder { work_order_id, quantity: 3, start_day: 2, due_day: 12 };
    act(node, Body::ReplanWorkOrder(more)).await;
    let lot = "C-1".to_owned();
    let undone = pb::UndoCompletion { work_order_id, good: 1, lot, ..Default::default() };
    let result = node.accept(command(Body::UndoCompletion(undone))).await;
    let order = result.work_order.expect("a work order in the result");
    assert_eq!((order.quantity, order.completed, order.due_day), (3, 1, 12));
    let shown = pb::GetWorkOrderRequest { work_order_id, consistency: None, with_standard: false };
    let shown =
        client.get_work_order(shown).await.expect("the query succeeds").into_inner().work_order.expect("an order");
    assert_eq!(shown.work_order, Some(order));
    let lines: Vec<_> = shown.lines.iter().map(|it| (it.component_id, it.required, it.issued)).collect();
    assert_eq!(lines, [(WHEEL, 12, 8), (GLUE, 3, 2)]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn customer_order_is_delivered_and_stock_value_changes_are_reported() {
    let cluster = shop().await;
    let node = cluster.only();
    let mut client = client(node);
    let order = pb::PlaceCustomerOrder {
        plant_id: PLANT,
        customer_account_id: ANN,
        number: "SO-1".to_owned(),
        lines: vec![line(1, WHEEL, 30, 20)],
    };
    let placed = node.accept(command(Body::PlaceCustomerOrder(order))).await;
    let plan_id = placed.position.expect("the command was applied").sequence;
    let promise = pb::GetPromiseRequest { plant_id: PLANT, item_id: WHEEL, planning_day: 10, consistency: None };
    let promised = client.get_promise(promise).await.expect("an item").into_inner().promised;
    assert_eq!(promised, [pb::Promised { from_day: 10, quantity: 10 }]);

    let (lot, quantity) = (String::new(), 12);
    let sold =
        pb::IssueStock { location_id: SHELF, asset_id: WHEEL, quantity, to_account_id: ANN, lot, order_line: None };
    act(node, Body::IssueStock(sold)).await;
    let shown = client
        .get_plan(pb::GetPlanRequest { plan_id, consistency: None })
        .await
        .expect("the query succeeds")
        .into_inner();
    assert_eq!(shown.plan.map(|plan| plan.customer_account_id), Some(ANN));
    assert_eq!(shown.lines.iter().map(|line| line.delivered).collect::<Vec<_>>(), [12]);

    use pb::StockCause::{Issued, Supplied};
    let asked = || pb::ListStockValueRequest { plant_id: PLANT, ..Default::default() };
    let values = listed!(client, list_stock_value, values, asked());
    let wheels = values.iter().find(|value| value.item_id == WHEEL).expect("a value for wheels");
    let changes: Vec<_> = wheels.changes.iter().map(|it| (it.cause(), it.quantity, it.value)).collect();
    assert_eq!(changes, [(Supplied, 40, 6_000), (Issued, -12, -1_800)]);
    assert_eq!((wheels.opening_value, wheels.closing_quantity, wheels.closing_value), (0, 28, 4_200));
    // A period after all events has no changes, and a period before them has no stock.
    let since = pb::ListStockValueRequest { from_time: u64::MAX, ..asked() };
    let since = client.list_stock_value(since).await.expect("a plant").into_inner().values;
    assert!(since.iter().all(|value| value.changes.is_empty() && value.opening_value == value.closing_value));
    let before = pb::ListStockValueRequest { until_time: 1, ..asked() };
    assert_eq!(client.list_stock_value(before).await.expect("a plant").into_inner().values, []);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_of_expiring_lots_ends_when_the_locations_are_reordered() {
    let cluster = shop().await;
    let node = cluster.only();
    let mut client = client(node);
    for lot in ["G-1", "G-2"] {
        act(node, set_lot(GLUE, lot, pb::set_lot::Change::ExpiresDay(60_000))).await;
    }
    let page = |token: &str| {
        let page = Some(pb::Page { size: 1, token: token.to_owned(), descending: false });
        pb::ListExpiringLotsRequest { plant_id: PLANT, by_day: 60_000, page, consistency: None }
    };
    let token = client.list_expiring_lots(page("")).await.expect("a page").into_inner().next_page_token;
    assert_eq!(client.list_expiring_lots(page(&token)).await.expect("a page").into_inner().lots.len(), 1);
    let reordered = pb::DefinePlant {
        plant_id: PLANT,
        name: "WEST".to_owned(),
        production_account_id: WORKS,
        scrap_account_id: WORKS,
        adjustment_account_id: WORKS,
        location_ids: vec![YARD, SHELF],
    };
    act(node, Body::DefinePlant(reordered)).await;
    let refusal = client.list_expiring_lots(page(&token)).await.expect_err("the order has changed");
    assert!(refusal.message().contains("page.token"), "{refusal}");
    cluster.stop().await;
}
