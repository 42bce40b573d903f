//! The mappings of purchases and purchase orders.

use super::prelude::*;
use counterfoil_vocabulary::production::records::{Purchase, PurchaseTerms};

two_way! {
    |wire, it|
    PlacePurchaseOrder {
        plant_id: plant,
        location_id: location,
        supplier_account_id: supplier,
        number,
        lines = non_empty_list(Self::LINES_MAX),
    };
    PurchaseOrderLine { purchase_id: planned, item_id: item, quantity, due_day: due, price = or(Price(0)) };
    PlacePricedOrder { order, prices = list(PlacePurchaseOrder::LINES_MAX) }
    incoming { older_form: false }
    check has_one_price_per_line;

    ConfirmPurchase { purchase_id: purchase, quantity, due_day: due };
    ReturnPurchase { purchase_id: purchase, quantity, lot, reason, replace };
    LinkPurchase { purchase_id: purchase, client_order_id: order };
    ClosePurchase { purchase_id: purchase };
}

one_way! {
    |it|
    Purchase {
        purchase_id: id,
        plan_id: plan,
        plant_id: plant,
        location_id: location,
        item_id: item,
        quantity,
        received,
        release_day: release,
        due_day: due,
        client_order_id: order,
    }
    unmapped { terms };
    PurchaseTerms {
        supplier_account_id: supplier,
        order_number: number,
        price,
        asked,
        wanted_day: wanted,
        confirmed,
        returned,
    }
    unmapped { exact_price };

    PurchasePlanned { purchase };
    PurchaseLinked { purchase };
    PurchaseClosed { purchase };
    PurchaseReceived { purchase, quantity }
    outgoing { receipt_sequences: it.receipts.iter().flatten().map(|event| event.0).collect() };
    PurchaseRestored {}
    outgoing { purchase: Some(it.terms.map_or_else(|| it.purchase.to_wire(), |terms| ordered(&it.purchase, &terms))) };
    PurchasePriced { purchase_id: purchase, price };
    PurchaseOrdered {} outgoing { purchase: Some(ordered(&it.purchase, &it.terms)) };
    PurchaseConfirmed {} outgoing { purchase: Some(ordered(&it.purchase, &it.terms)) };
    PurchaseReturned { quantity, replace } outgoing { purchase: Some(ordered(&it.purchase, &it.terms)) };
}

fn ordered(purchase: &Purchase, terms: &PurchaseTerms) -> pb::Purchase {
    pb::Purchase { terms: terms.to_wire(), ..purchase.to_wire() }
}

fn has_one_price_per_line(it: &PlacePricedOrder) -> Validated<()> {
    let message = "must have one item per line of the order";
    ensure(it.prices.len() == it.order.lines.len(), "prices", Reason::OutOfRange, message)
}
