//! Models the displayed part of iceberg orders.

use counterfoil_core::Rejection;
use counterfoil_core::command::NewOrder;
use counterfoil_core::event::{EventBody, OrderDisplayed};

use super::{Order, Quantity};

pub(super) fn displayed(order: &Order, queued: bool) -> EventBody {
    let NewOrder { account, market, .. } = order.new;
    let (shown, open) = (Quantity(order.shown as u64), Quantity(order.open as u64));
    EventBody::OrderDisplayed(Box::new(OrderDisplayed { order: order.id, account, market, shown, open, queued }))
}

/// Updates the display of a reduced order that keeps its priority. The hidden quantity is reduced first.
pub(super) fn lose_hidden(order: &mut Order, less: i128) -> Option<EventBody> {
    let hid_some = less > 0 && order.open + less > order.shown;
    order.shown = order.shown.min(order.open);
    hid_some.then(|| displayed(order, false))
}

pub(super) fn display_rejection(display: Quantity, quantity: Quantity, lot: Quantity) -> Option<Rejection> {
    let is_small = u128::from(display.0) * 100 < u128::from(quantity.0);
    let not_in_lots = !display.0.is_multiple_of(lot.0);
    if not_in_lots { Some(Rejection::QuantityNotInLots) } else { is_small.then_some(Rejection::DisplayTooSmall) }
}
