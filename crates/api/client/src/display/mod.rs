//! Displays any API message on one line, such as `account 7 (ann), market AAPL/USD, limit price 187.30 USD`.
//!
//! The field options in options.proto select the format of each value, so a new message needs no code here. Names and
//! scales come from a [`Labels`] cache, which [`Labels::load`] fills.

mod fields;
mod labels;
mod paths;
mod source;
#[cfg(test)]
mod tests;

use counterfoil_proto::schema::reflect;
use prost_reflect::DynamicMessage;

pub use self::fields::{Formatter, label};
pub use self::labels::{Labels, Reference};
pub use self::paths::{asset_id, price_decimals};
pub(crate) use self::source::STALE;
pub use self::source::Source;
use crate::api;
use crate::api::event::Body;

/// Looks up the names that a message refers to, and formats its fields.
pub async fn describe(source: &impl Source, message: &DynamicMessage) -> String {
    Labels::default().load(source, |labels| Formatter::new(labels).fields(&[message])).await
}

/// Returns the name and the fields of one of a record's events.
#[must_use]
pub fn event(record: &api::Record, event: &api::Event, formatter: Formatter<'_>) -> Option<(String, String)> {
    if let Some(Body::Hidden(_)) = event.body {
        let postings = api::Event { postings: event.postings.clone(), ..api::Event::default() };
        return Some(("hidden".to_owned(), formatter.fields(&[&reflect(&postings)])));
    }
    let item_id = priced_item(record, event).unwrap_or_default();
    formatter.body(&[&reflect(&api::Purchase { item_id, ..api::Purchase::default() }), &reflect(event)])
}

/// Returns the item of an event's `ExactPrice`. That message does not name its item, so no path can lead to it.
fn priced_item(record: &api::Record, event: &api::Event) -> Option<u32> {
    match event.body.as_ref()? {
        Body::ItemUpdated(it) => return Some(it.describe.as_ref()?.asset_id),
        Body::ReceiptTermsSet(_) | Body::PurchasePriced(_) => {}
        _ => return None,
    }
    let mut earlier = record.events.iter().rev().filter(|earlier| earlier.sequence < event.sequence);
    earlier.find_map(|earlier| match earlier.body.as_ref()? {
        Body::StockMoved(it) => Some(it.asset_id),
        Body::PurchaseReceived(api::PurchaseReceived { purchase, .. })
        | Body::PurchaseOrdered(api::PurchaseOrdered { purchase, .. }) => Some(purchase.as_ref()?.item_id),
        _ => None,
    })
}
