//! Defaults for replacing an order and reversing a transfer, chosen so that a retry sends an identical command.
//! [`Client::reprice_order`] and [`Client::refund_transfer`] do each in one call.

use counterfoil_vocabulary::types::CommandId;

use crate::{Client, ClientError, api};

/// Returns the quantity for a replace command that changes only the price of `order`. If a command with this `id` has
/// already replaced the order, returns the quantity that it set, even if the order has changed since.
///
/// # Errors
/// Returns an error if a request fails.
pub async fn unchanged_quantity(
    client: &Client,
    order: &api::Order,
    id: Option<CommandId>,
) -> Result<u64, ClientError> {
    let Some(id) = id else { return Ok(order.quantity) };
    let earlier = client.find_command_result(api::CommandScope::Trading, order.account_id, id).await?;
    let Some(position) = earlier.filter(|result| result.rejection == 0).and_then(|result| result.position) else {
        return Ok(order.quantity);
    };
    let quantity = client.record_events(position.sequence).await?.into_iter().find_map(|event| match event.body {
        Some(api::event::Body::OrderReplaced(replaced)) if replaced.order_id == order.order_id => {
            Some(replaced.quantity)
        }
        _ => None,
    });
    Ok(quantity.unwrap_or(order.quantity))
}

/// Returns the transfer for an [`api::ReverseTransfer`] that reverses `original` in full, or `None` if nothing was
/// posted. Lower its amount for a partial reversal.
#[must_use]
pub fn reversal(original: &api::GetTransferResponse) -> Option<api::Transfer> {
    original.reversal()
}
