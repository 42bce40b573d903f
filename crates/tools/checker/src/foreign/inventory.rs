//! Reconstructs the commands that add terms to a receipt, a disassembly or a purchase order.

use api::command::Body;
use api::event::Body as Event;
use api::receive_goods::Receipt;
use counterfoil_proto::v1 as api;

/// If the record reports additional terms, wraps `body` in the command that carries them: `ReceiveGoods`, `Salvage` or
/// `PlacePricedOrder`. Otherwise returns `body` unchanged.
pub(super) fn with_terms(body: Body, record: &api::Record) -> Body {
    let mut events = record.events.iter().filter_map(|event| event.body.as_ref());
    let terms = events
        .rfind(|event| matches!(event, Event::ReceiptTermsSet(_) | Event::PartsReleased(_) | Event::PurchasePriced(_)));
    let receive = |receipt, terms| Body::ReceiveGoods(Box::new(api::ReceiveGoods { receipt: Some(receipt), terms }));
    match (body, terms) {
        (Body::ReceiveStock(it), Some(Event::ReceiptTermsSet(terms))) => receive(Receipt::Stock(it), Some(*terms)),
        (Body::ReceivePurchase(it), Some(Event::ReceiptTermsSet(terms))) => {
            receive(Receipt::Purchase(it), Some(*terms))
        }
        (Body::Disassemble(it), Some(Event::PartsReleased(reason))) => {
            Body::Salvage(api::Salvage { disassemble: Some(it), reason: reason.clone() })
        }
        (Body::PlacePurchaseOrder(it), Some(Event::PurchasePriced(_))) => {
            Body::PlacePricedOrder(api::PlacePricedOrder { order: Some(it), prices: line_prices(record) })
        }
        (body, _) => body,
    }
}

/// Returns the exact price of each line of a purchase order. It is empty for a line that has none.
fn line_prices(record: &api::Record) -> Vec<api::ExactPrice> {
    let mut prices = Vec::new();
    for event in &record.events {
        match (&event.body, prices.last_mut()) {
            (Some(Event::PurchaseOrdered(_)), _) => prices.push(api::ExactPrice::default()),
            (Some(Event::PurchasePriced(it)), Some(price)) => *price = it.price.unwrap_or_default(),
            _ => {}
        }
    }
    prices
}
