//! The demand of depots: other plants whose stock policies source an item from this plant.
//!
//! A depot can request the same goods twice, with a planned transfer and with a customer order, and one delivery then
//! satisfies both. The depot's cumulative demand up to any day is therefore the larger of its transfer total and its
//! customer order total, not their sum.

use std::collections::BTreeMap;

use super::{DemandSource, RequirementsInput};
use crate::base::LedgerOf;
use crate::plants::hooks::PlantsHooks;
use crate::rules::Rule;

impl<P: PlantsHooks> LedgerOf<P> {
    /// Removes double counting from the demand lines: a quantity that a depot requests with both a transfer and a
    /// customer order is counted once. The line that is due first keeps its quantity, and the later line is reduced.
    pub(super) fn merge_depot_demand(&self, input: &mut RequirementsInput) {
        if !self.has(Rule::TransfersFillOrders) {
            return;
        }
        let mut depots: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (index, (demand, source)) in input.situation.demands.iter().zip(&input.demand_sources).enumerate() {
            let (depot, is_transfer) = match *source {
                DemandSource::Transfer(purchase) => (self.purchase(purchase).map(|it| it.plant), true),
                DemandSource::Line(plan, _) => {
                    (self.customer_of(plan).and_then(|it| self.plant_of(it).ok()).map(|it| it.id), false)
                }
                DemandSource::WorkOrder(_) | DemandSource::WhatIf(_) => continue,
            };
            if let Some(depot) = depot {
                depots.entry((depot, demand.item)).or_default().push((demand.due, is_transfer, index));
            }
        }
        for mut lines in depots.into_values() {
            lines.sort_unstable();
            // The totals so far of the customer orders and of the transfers.
            let mut totals = [0_u128; 2];
            for (_, is_transfer, index) in lines {
                let (own, other) = (usize::from(is_transfer), usize::from(!is_transfer));
                let counted = u64::try_from(totals[other].saturating_sub(totals[own])).unwrap_or(u64::MAX);
                let quantity = &mut input.situation.demands[index].quantity;
                totals[own] += u128::from(quantity.0);
                quantity.0 = quantity.0.saturating_sub(counted);
            }
        }
    }
}
