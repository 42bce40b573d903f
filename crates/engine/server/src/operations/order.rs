//! `RepriceOrder`: changes an order's limit price and keeps its quantity.

use tonic::{Request, Response, Status};

use super::operation::{Operation, invalid};
use super::service::{Operations, RpcResult};
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;
use pb::command::Body;

impl Operations {
    pub(crate) async fn reprice_order(
        &self,
        request: Request<pb::RepriceOrderRequest>,
    ) -> RpcResult<pb::RepriceOrderResponse> {
        let operation = self.begin(&request)?;
        let result = reprice(&operation, request.into_inner()).await?;
        Ok(Response::new(pb::RepriceOrderResponse { result: Some(result) }))
    }
}

async fn reprice(operation: &Operation, request: pb::RepriceOrderRequest) -> Result<pb::CommandResult, Status> {
    let pb::RepriceOrderRequest { id, account_id, order, limit_price } = request;
    if limit_price == 0 {
        return Err(invalid("limit_price", Reason::Missing, "is required"));
    }
    let query = pb::GetOrderRequest { account_id, order: order.clone(), consistency: None };
    let current = operation.get_order(query).await?.order.expect("the order was found");
    let amend = pb::AmendOrder { account_id, order: order.clone(), limit_price, ..Default::default() };
    let result = operation.execute(id.clone(), Body::AmendOrder(amend)).await?;
    if result.rejection() != pb::Rejection::IdReused {
        return Ok(result);
    }
    // The id may belong to a first attempt from an earlier release, which was a `ReplaceOrder`.
    let earlier = operation.earlier(pb::CommandScope::Trading, account_id, &id).await?;
    let earlier_quantity = earlier.into_iter().flat_map(|attempt| attempt.events).find_map(|event| match event {
        pb::event::Body::OrderReplaced(replaced) if replaced.order_id == current.order_id => Some(replaced.quantity),
        _ => None,
    });
    let quantity = earlier_quantity.unwrap_or(current.quantity);
    operation.execute(id, Body::ReplaceOrder(pb::ReplaceOrder { account_id, order, quantity, limit_price })).await
}
