//! Looks up the final state of an ended order in its last event.

use super::fold::PastOrder;
use super::orders::past_order_id;
use crate::history::{EventReader, HistoryReader, ReadFault};
use counterfoil_core::command::OrderRef;
use counterfoil_core::event::EventBody;
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, Quantity, Sequence};
use counterfoil_store::index::{Direction, HistoryKey};

/// Returns how an account's order ended, as of event `last`, or `None` if the account has no such ended order.
///
/// # Errors
/// Returns an error if the index or the journal cannot be read.
pub fn ending(
    reading: &HistoryReader,
    events: &mut EventReader<'_>,
    account: AccountId,
    named: OrderRef,
    last: Sequence,
) -> Result<Option<OrderSummary>, ReadFault> {
    let Some(id) = past_order_id(reading, named, Some(account), last)? else { return Ok(None) };
    let accepted_at = Sequence(id.0);
    if accepted_at == Sequence(0) || accepted_at > last {
        return Ok(None);
    }
    let (record, body, _) = events.event(accepted_at)?;
    let EventBody::OrderAccepted(accepted) = body else { return Ok(None) };
    if accepted.order.account != account {
        return Ok(None);
    }
    let mut past = PastOrder::accepted(accepted_at, record.stamp.time, accepted);
    match reading.index().scan(HistoryKey::ChangesOf(id), last, Direction::Backward, 1)?.pop() {
        Some(end) => past.take(events.event(end)?.1),
        // The index omits changes made by the command that placed the order, so read them from that command's record.
        None => {
            record.view().events().for_each(|(_, body, _)| past.take(body));
        }
    }
    Ok((past.order.open == Quantity(0)).then(|| OrderSummary::ended(id, past.reason)))
}
