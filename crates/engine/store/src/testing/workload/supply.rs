//! Supply chain workload: customer orders, purchase orders, and changes to work orders in progress.

use super::production::{CART, GLUE, PLANT, SHELF, WHEEL, create_work_order};
use super::{ISSUER, code, plain, transfer};
use counterfoil_core::command::{
    Body, CancelMovement, Capacity, CarryOverValue, ChangeMaterials, Command, CompleteWorkOrder, ConfirmPurchase,
    CorrectPrice, DemandLine, DescribeItem, Disassemble, IssueMaterials, LotChange, Material, MaterialChange,
    PlaceCustomerOrder, PlacePricedOrder, PlacePurchaseOrder, PolicyKey, PurchaseOrderLine, PurchaseReceipt, Receipt,
    ReceiptTerms, ReceiveGoods, ReceivePurchase, ReceiveStock, ReceivedGoods, ReleaseIssuedLot, ReleaseWorkOrder,
    ReplanWorkOrder, ReportOperation, ReturnPurchase, Revaluation, RevalueStock, ReverseTransfer, Salvage, SetLot,
    SetStockPolicy, SetWorkCentre, StockPolicy, TransferMode, UndoCompletion, UpdateItem, WorkCentreKey,
};
use counterfoil_core::types::{
    AccountId, Amount, CommandId, Day, ExactPrice, LongText, PlanLineId, Price, PurchaseId, Quantity, Sequence, Text,
    WorkOrderId,
};

/// Returns one command of each type. Their events must directly follow the event `last`, with no expiry in between.
pub fn supply(last: Sequence) -> Vec<Command> {
    let (work_order, purchase) = (WorkOrderId(last.0 + 1), PurchaseId(last.0 + 3));
    let (due, few, one, none) = (Day(11), Quantity(5), Quantity(1), Quantity(0));
    let wheels = PurchaseOrderLine { planned: None, item: WHEEL, quantity: Quantity(10), due, price: Price(3) };
    let carts = DemandLine { line: PlanLineId(1), product: CART, quantity: one, due };
    let receipt = Some(PurchaseReceipt { from: ISSUER, lot: None });
    let receive = Body::from(ReceivePurchase {
        purchase,
        quantity: one,
        receipt,
        earlier_receipt: None,
        refuse_ambiguous: false,
    });
    let price = ExactPrice { amount: Price(4), millionths: 0, per: one };
    let invoice = CorrectPrice { goods: ReceivedGoods::Purchase(purchase), price, reason: code("INV-1") };
    let bodies = [
        create_work_order(true),
        Body::ReplanWorkOrder(ReplanWorkOrder { work_order, quantity: few, start: Day(1), due }),
        Body::from(PlacePurchaseOrder {
            plant: PLANT,
            location: SHELF,
            supplier: ISSUER,
            number: code("P-1"),
            lines: vec![wheels],
        }),
        Body::ConfirmPurchase(ConfirmPurchase { purchase, quantity: few, due }),
        receive.clone(),
        Body::CancelMovement(CancelMovement { movement: last.plus(5), reason: code("TYPO") }),
        receive,
        Body::CorrectPrice(Box::new(invoice)),
        Body::ReturnPurchase(ReturnPurchase {
            purchase,
            quantity: one,
            lot: None,
            reason: code("BENT"),
            replace: true,
        }),
        Body::PlaceCustomerOrder(PlaceCustomerOrder {
            plant: PLANT,
            customer: AccountId(1),
            number: code("C-1"),
            lines: vec![carts],
        }),
        Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: true }),
        Body::ChangeMaterials(ChangeMaterials { work_order, component: WHEEL, change: MaterialChange::Require(few) }),
        Body::ReportOperation(ReportOperation { work_order, operation: 0, good: one, scrap: none }),
        Body::CompleteWorkOrder(CompleteWorkOrder {
            work_order,
            good: one,
            scrap: none,
            loss: none,
            lot: None,
            missing_issues: None,
        }),
        Body::UndoCompletion(UndoCompletion { work_order, good: one, scrap: none, loss: none, lot: None }),
        Body::Disassemble(Box::new(Disassemble {
            location: SHELF,
            product: Material { component: WHEEL, quantity: one, lot: None },
            recovered: Vec::new(),
            options: None,
            release_reason: None,
        })),
        Body::from(DescribeItem {
            asset: WHEEL,
            name: Some(LongText::cut(&"Rad ".repeat(40))),
            ..DescribeItem::default()
        }),
        Body::SetStockPolicy(Box::new(SetStockPolicy {
            key: PolicyKey { plant: PLANT, item: WHEEL, location: Some(SHELF) },
            policy: Some(StockPolicy { maximum: few, ..StockPolicy::default() }),
        })),
        Body::SetWorkCentre(Box::new(SetWorkCentre {
            key: WorkCentreKey { plant: PLANT, name: code("BENCH") },
            capacity: Some(Capacity { seconds_per_day: 3_600, days: Vec::new() }),
        })),
    ];
    let first_id = (1_u128 << 122) + (u128::from(last.0) << 8);
    let bodies = bodies.into_iter().chain(costs_and_releases(work_order));
    let mut commands: Vec<Command> = bodies.zip(first_id..).map(|(body, id)| plain(id, body)).collect();
    commands.extend(undone_delivery(first_id + commands.len() as u128));
    commands
}

/// Returns commands that deliver a customer order, and reverse the delivery.
fn undone_delivery(id: u128) -> [Command; 4] {
    let (customer, quantity) = (AccountId(1), Quantity(1));
    let lines = vec![DemandLine { line: PlanLineId(1), product: WHEEL, quantity, due: Day(11) }];
    let [there, back] = [(SHELF, customer), (customer, SHELF)]
        .map(|(debit, credit)| transfer(debit, credit, WHEEL, 1, TransferMode::Immediate));
    [
        plain(id, Body::PlaceCustomerOrder(PlaceCustomerOrder { plant: PLANT, customer, number: code("C-2"), lines })),
        plain(id + 1, Body::from(ReceiveStock { location: SHELF, asset: WHEEL, quantity, from: ISSUER, lot: None })),
        plain(id + 2, Body::Transfer(there)),
        plain(id + 3, Body::ReverseTransfer(Box::new(ReverseTransfer { original: CommandId(id + 2), transfer: back }))),
    ]
}

/// Returns the commands that require feature level 3. The work order must be released.
fn costs_and_releases(work_order: WorkOrderId) -> Vec<Body> {
    let price = ExactPrice { amount: Price(21), millionths: 5, per: Quantity(50) };
    let (one, lot, reason) = (Quantity(1), code(&format!("W{work_order}")), code("TESTED"));
    let glue = Material { component: GLUE, quantity: one, lot: Some(lot) };
    let receipt = ReceiveStock { location: SHELF, asset: GLUE, quantity: Quantity(9), from: ISSUER, lot: Some(lot) };
    let terms = ReceiptTerms { price: Some(price), ..ReceiptTerms::default() };
    let lines = vec![PurchaseOrderLine { planned: None, item: WHEEL, quantity: one, due: Day(11), price: Price(0) }];
    let order = PlacePurchaseOrder { plant: PLANT, location: SHELF, supplier: ISSUER, number: code("P-2"), lines };
    let describe = DescribeItem { asset: WHEEL, ..DescribeItem::default() };
    let disassemble =
        Disassemble { location: SHELF, product: glue, recovered: Vec::new(), options: None, release_reason: None };
    vec![
        Body::ReceiveGoods(Box::new(ReceiveGoods { receipt: Receipt::Stock(receipt), terms, older_form: false })),
        Body::IssueMaterials(IssueMaterials { work_order, materials: vec![glue] }),
        Body::SetLot(SetLot { asset: GLUE, lot, change: LotChange::Quarantine(reason) }),
        Body::ReleaseIssuedLot(Box::new(ReleaseIssuedLot { work_order, asset: GLUE, lot, reason })),
        Body::from(Salvage { disassemble, reason }),
        Body::PlacePricedOrder(Box::new(PlacePricedOrder { order, prices: vec![Some(price)], older_form: false })),
        Body::UpdateItem(Box::new(UpdateItem {
            describe,
            part_number: Some(Text::cut("W-1")),
            ..UpdateItem::default()
        })),
        Body::RevalueStock(Box::new(RevalueStock {
            plant: PLANT,
            item: GLUE,
            change: Revaluation::Price(price),
            reason,
        })),
        Body::CarryOverValue(CarryOverValue { plant: PLANT, item: WHEEL, value: Amount(500) }),
    ]
}
