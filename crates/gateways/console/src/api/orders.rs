//! Requests for one order.

use counterfoil_proto::v1 as pb;

use super::client::ApiClient;

/// Returns the API's reference to the order with this id.
pub fn reference(order_id: u64) -> pb::OrderReference {
    pb::OrderReference { reference: Some(pb::order_reference::Reference::OrderId(order_id)) }
}

/// Returns the request for the order with this id.
pub fn request(client: &ApiClient, order_id: u64) -> pb::GetOrderRequest {
    pb::GetOrderRequest { account_id: 0, order: Some(reference(order_id)), consistency: client.read_consistency() }
}
