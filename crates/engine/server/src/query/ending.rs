//! Looks up the final state of an ended order in its last event.

use super::orders::past_order_id;
use crate::history::{EventReader, ReadFault};
use counterfoil_core::command::OrderRef;
use counterfoil_core::event::{ExecType, Execution};
use counterfoil_core::reply::OrderSummary;
use counterfoil_core::types::{AccountId, Quantity, Sequence};
use counterfoil_store::index::HistoryKey;

/// Returns how an account's order ended, as of event `last`, or `None` if the account has no such ended order. A client
/// order id is found only if its order was placed after `horizon`, the last event whose command id has expired.
///
/// # Errors
/// Returns an error if the index or the journal cannot be read.
pub fn ending(
    events: &mut EventReader<'_>,
    account: AccountId,
    named: OrderRef,
    horizon: Sequence,
    last: Sequence,
) -> Result<Option<OrderSummary>, ReadFault> {
    let reading = events.reading();
    let Some(id) = past_order_id(reading, named, Some(account), horizon, last)? else { return Ok(None) };
    let accepted_at = Sequence(id.0);
    if accepted_at == Sequence(0) || accepted_at > last {
        return Ok(None);
    }
    // The index omits changes made by the command that placed the order, so those are in that command's record.
    let end = reading.last_in(HistoryKey::ChangesOf(id), accepted_at..=last)?;
    let is_end = |it: &Execution| (it.order, it.account, it.open) == (id, account, Quantity(0));
    let ended = match end {
        Some(end) => events.event(end)?.1.executions().find(is_end),
        None => {
            events.record(accepted_at)?.events.iter().flat_map(|event| event.body.executions()).filter(is_end).last()
        }
    };
    Ok(ended.map(|execution| match execution.exec {
        ExecType::Cancelled { reason, .. } => OrderSummary::ended(id, Some(reason)),
        _ => OrderSummary::ended(id, None),
    }))
}
