//! Seed commands for receipts, exact prices, releases of blocked goods, and stock value.

use counterfoil_proto::v1::{self as pb, command::Body};

/// Returns one valid command of each kind.
pub(super) fn commands() -> Vec<Body> {
    let price = pb::ExactPrice { amount: 2_100, millionths: 420_000, per_quantity: 5_000 };
    let (lot, reason) = (|| "G-7".to_owned(), || "TESTED".to_owned());
    let stock = pb::ReceiveStock { location_id: 5, asset_id: 2, quantity: 9, from_account_id: 7, lot: lot() };
    let line = pb::PurchaseOrderLine { item_id: 2, quantity: 9, due_day: 4, ..Default::default() };
    let number = "PO-7".to_owned();
    let order =
        pb::PlacePurchaseOrder { plant_id: 1, location_id: 5, supplier_account_id: 7, number, lines: vec![line] };
    let product = Some(pb::Material { component_id: 3, quantity: 1, lot: lot() });
    let prices = vec![pb::SupplierPrice { supplier_account_id: 7, quantity: 10, price: Some(price) }];
    vec![
        Body::ReceiveGoods(Box::new(pb::ReceiveGoods {
            receipt: Some(pb::receive_goods::Receipt::Stock(stock)),
            terms: Some(pb::ReceiptTerms { expires_day: Some(9), price: Some(price), ..Default::default() }),
        })),
        Body::Salvage(pb::Salvage {
            disassemble: Some(pb::Disassemble { location_id: 5, product, recovered: Vec::new(), options: None }),
            reason: reason(),
        }),
        Body::UpdateItem(Box::new(pb::UpdateItem {
            describe: Some(pb::DescribeItem { asset_id: 2, ..Default::default() }),
            lead_days: Some(3),
            part_number: Some("HB-7, groß".to_owned()),
            exact_prices: Some(pb::SupplierPrices { prices }),
            ..Default::default()
        })),
        Body::PlacePricedOrder(pb::PlacePricedOrder { order: Some(order), prices: vec![price] }),
        Body::ReleaseIssuedLot(pb::ReleaseIssuedLot { work_order_id: 8, asset_id: 2, lot: lot(), reason: reason() }),
        Body::RevalueStock(pb::RevalueStock {
            plant_id: 1,
            item_id: 2,
            change: Some(pb::revalue_stock::Change::AddedValue(-5)),
            reason: reason(),
        }),
        Body::CorrectPrice(pb::CorrectPrice {
            goods: Some(pb::correct_price::Goods::ReceiptSequence(40)),
            price: Some(price),
            reason: reason(),
        }),
        Body::CancelMovement(pb::CancelMovement { movement_sequence: 40, reason: reason() }),
        Body::CarryOverValue(pb::CarryOverValue { plant_id: 1, item_id: 2, value: 500 }),
    ]
}
