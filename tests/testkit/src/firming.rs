//! Converts a calculation into the orders of a firming command, as a client would. The real client does this in
//! `counterfoil_client::firming`, from an API response.

use counterfoil_core::command::{DemandPeg, FirmPlan, OrderToFirm};
use counterfoil_core::production::mrp::{Cause, PlannedOrder};
use counterfoil_core::production::{DemandSource, Requirements};
use counterfoil_core::types::BomVersion;

/// Returns the planned orders with their pegs to plan lines, for a [`FirmPlan`] command.
pub fn orders_to_firm(requirements: &Requirements) -> impl Iterator<Item = OrderToFirm> {
    let pegging = requirements.plan.pegging(FirmPlan::ORDER_PEGS);
    requirements.plan.orders().map(move |(index, order)| {
        let mut pegs = Vec::new();
        for share in pegging.causes_of_order(index) {
            let Cause::Demand(demand) = share.cause else { continue };
            if let Some(&DemandSource::Line(plan, line)) = requirements.demand_sources.get(demand as usize) {
                pegs.push(DemandPeg { plan, line, quantity: share.quantity });
            }
        }
        let PlannedOrder { item, quantity, release, due, .. } = order;
        OrderToFirm { item, version: order.version.map(BomVersion), quantity, release, due, pegs }
    })
}
