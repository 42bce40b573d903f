//! Applies cancelled and corrected trades to the totals of orders.

use super::Queries;
use crate::errors::ApiError;
use counterfoil_core::types::{OrderId, Sequence};
use counterfoil_core::{Ledger, Revision};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::v1 as pb;

impl Queries {
    /// Converts orders from their executed totals to those of the fills that stand at event `last`. Returns each order's
    /// revision.
    pub(super) async fn revise(
        &self,
        orders: impl IntoIterator<Item = &mut pb::Order>,
        last: Sequence,
    ) -> Result<Vec<Revision>, ApiError> {
        let orders: Vec<_> = orders.into_iter().collect();
        let ids: Vec<_> = orders.iter().map(|order| OrderId(order.order_id)).collect();
        let find = move |ledger: &Ledger| ids.iter().map(|id| ledger.revision(*id, last)).collect::<Vec<_>>();
        let revisions = self.reads.inspect(Consistency::Stale, find).await?.value;
        for (order, revision) in orders.into_iter().zip(&revisions) {
            revision.iter().for_each(|revision| apply(revision, order));
        }
        Ok(revisions.into_iter().map(Option::unwrap_or_default).collect())
    }
}

fn apply(revision: &Revision, order: &mut pb::Order) {
    let plus = |total: u64, change: i128| change.saturating_add(total.into()).clamp(0, u64::MAX.into()) as u64;
    order.filled = plus(order.filled, revision.filled);
    order.quantity = plus(order.quantity, revision.quantity).max(order.filled);
    order.filled_notional = plus(order.filled_notional, revision.notional);
    order.fees = revision.fees.saturating_add(order.fees.into()).clamp(i64::MIN.into(), i64::MAX.into()) as i64;
    order.set_status(match order.status() {
        _ if order.open > 0 && order.filled == 0 => pb::OrderStatus::New,
        _ if order.open > 0 => pb::OrderStatus::PartiallyFilled,
        // The order lost some of its fills after it had ended.
        pb::OrderStatus::Filled if revision.filled < revision.quantity => pb::OrderStatus::Cancelled,
        pb::OrderStatus::Cancelled if order.filled == order.quantity => pb::OrderStatus::Filled,
        status => status,
    });
}
