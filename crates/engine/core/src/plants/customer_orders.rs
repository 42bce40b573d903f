//! Customer orders. A customer order is a plan that is firmed from the start, and whose demand is consumed only by
//! deliveries to that customer.
//!
//! Because they are plans, every calculation includes them, the plan commands change and close them, and deliveries are
//! matched to them automatically.

use super::hooks::PlantsHooks;
use super::records::{CustomerOrder, PlanLine, ProductionPlan};
use crate::base::{Context, LedgerOf};
use crate::command::{PlaceCustomerOrder, SetPlanLines};
use crate::event::{CustomerOrderPlaced, EventBody};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::types::{AccountId, PlanId, PlanLineId, PlanState, Quantity};

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn place_customer_order(
        &mut self,
        order: &PlaceCustomerOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        self.plants.known_plant(order.plant)?;
        self.active_account(order.customer)?;
        if order.lines.len() > SetPlanLines::LINES_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        self.check_added_lines(order.lines.len())?;
        let mut numbers: Vec<PlanLineId> = order.lines.iter().map(|line| line.line).collect();
        numbers.sort_unstable();
        if numbers.windows(2).any(|pair| pair[0] == pair[1]) {
            return Err(Rejection::PlanLineTwice);
        }
        order.lines.iter().try_for_each(|line| self.check_demand(order.plant, line))?;

        let changed = self.next_sequence();
        let plan = ProductionPlan {
            id: PlanId(changed.0),
            plant: order.plant,
            name: order.number,
            state: PlanState::Firmed,
            lines: order.lines.len() as u32,
            changed,
            firming: None,
        };
        let slot = self.plants.add_plan(plan);
        self.plants.plans.entries[slot].customer = Some(order.customer);
        for line in &order.lines {
            let plans = &mut self.plants.plans;
            let at = plans.lines.insert(PlanLine { plan: plan.id, line: *line, delivered: Quantity(0) });
            plans.entries[slot].lines.insert(line.line, at);
            plans.index_open_line(at);
            self.touch(Table::PlanLine, at);
        }
        self.header.planning_changed = changed;
        self.touch(Table::Plan, slot);
        self.touch(Table::CustomerOrder, slot);
        let (customer, lines) = (order.customer, order.lines.clone());
        let placed = CustomerOrderPlaced { plan, customer, lines };
        self.emit(EventBody::CustomerOrderPlaced(Box::new(placed)), cx);
        Ok(())
    }

    /// Returns the customer if the plan is a customer order.
    #[must_use]
    pub fn customer_of(&self, plan: PlanId) -> Option<AccountId> {
        let plans = &self.plants.plans;
        plans.by_id.get(&plan).and_then(|&slot| plans.entries[slot].customer)
    }
}

impl super::plans::PlanEntry {
    /// Returns the stored record that links this plan to its customer, if it has one.
    pub(super) fn customer_order(&self) -> Option<CustomerOrder> {
        self.customer.map(|customer| CustomerOrder { plan: self.plan.id, customer })
    }
}
