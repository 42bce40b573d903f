//! Firming: turning a plan's calculated orders into planned work orders and planned purchases.
//!
//! The calculation does not run here, because it can take seconds and applying a command blocks trading. Instead, the
//! command carries the result and the sequence of the state that it was calculated from. The command is rejected if a
//! firmed plan has been closed since then, or if any of these has changed: an item, its substitutes or suppliers, a
//! BOM, a calendar or stock policy of any plant, the plan's own lines, or the lines or orders of a firmed plan. As a
//! result, two firmings never create orders for the same demand, and no order is based on obsolete master data.
//!
//! Stock is not part of this check. Stock changes with every trade, and a plan reserves no stock. Stock that was used
//! in the meantime shows up as a shortage in the next calculation, just as if it had been used after firming.

use super::hooks::PlantsHooks;
use super::records::{Firming, ProductionPlan, Purchase};
use super::work_orders::can_be_ordered;
use crate::base::{Context, LedgerOf};
use crate::command::{CreateWorkOrder, FirmPlan, OrderToFirm};
use crate::event::{EventBody, OrderPeg, PlanFirmed};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{CommandId, PlanState, PurchaseId, Quantity};

/// A validated order.
enum ValidatedOrder {
    /// A work order, with the slot of its BOM version.
    Make(CreateWorkOrder, Slot),
    /// A purchase.
    Buy,
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn firm_plan(
        &mut self,
        command: CommandId,
        firm: &FirmPlan,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.plants.known_plan(firm.plan)?;
        let mut plan = self.plants.plans.entries[slot].plan;
        self.check_up_to_date(&plan, firm)?;
        self.check_location(plan.plant, firm.location)?;
        self.check_location(plan.plant, firm.output)?;
        let peg_count = firm.orders.iter().map(|order| order.pegs.len()).sum::<usize>();
        if firm.orders.len() > FirmPlan::ORDERS_MAX || peg_count > FirmPlan::PEGS_MAX {
            return Err(Rejection::PlanTooLarge);
        }
        let mut checked = Vec::with_capacity(firm.orders.len());
        for order in &firm.orders {
            checked.push(self.check_to_firm(&plan, firm, order)?);
        }

        let mut pegs = Vec::with_capacity(peg_count);
        for (order, checked) in firm.orders.iter().zip(checked) {
            let id = self.next_sequence();
            let to_order = |peg: &crate::command::DemandPeg| {
                let (plan, line, quantity) = (peg.plan, peg.line, peg.quantity);
                OrderPeg { order: id, plan, line, quantity }
            };
            pegs.extend(order.pegs.iter().map(to_order));
            match checked {
                ValidatedOrder::Make(new, bom) => {
                    let order = self.draft_work_order(command, &new, bom, Some(plan.id));
                    self.add_work_order(order, bom, cx);
                }
                ValidatedOrder::Buy => self.plan_purchase(to_buy(PurchaseId(id.0), &plan, firm, order), cx),
            }
        }
        let last = self.next_sequence();
        plan.state = PlanState::Firmed;
        plan.firming = firm.more.then_some(Firming { computed_at: firm.computed_at, last });
        self.header.planning_changed = last;
        let was_draft = self.plants.plans.entries[slot].plan.state == PlanState::Draft;
        self.plants.plans.entries[slot].plan = plan;
        if was_draft {
            self.plants.plans.index_open_lines(slot);
        }
        self.touch(Table::Plan, slot);
        let (computed_at, location, output) = (firm.computed_at, firm.location, firm.output);
        let orders = firm.orders.len() as u32;
        let firmed = PlanFirmed { plan, computed_at, location, output, orders, pegs };
        self.emit(EventBody::PlanFirmed(Box::new(firmed)), cx);
        Ok(())
    }

    /// Rejects a calculation whose planning data has since changed. Earlier `FirmPlan` commands from the same
    /// calculation do not count as changes.
    fn check_up_to_date(&self, plan: &ProductionPlan, firm: &FirmPlan) -> Result<(), Rejection> {
        let changed = self.header.planning_changed;
        let is_continuation = plan.firming.is_some_and(|firming| {
            (firming.computed_at, firming.last) == (firm.computed_at, changed) && plan.changed <= firming.last
        });
        let unchanged = changed.max(plan.changed) <= firm.computed_at && firm.computed_at <= self.sequence();
        if is_continuation || unchanged { Ok(()) } else { Err(Rejection::PlanOutdated) }
    }

    fn check_to_firm(
        &self,
        plan: &ProductionPlan,
        firm: &FirmPlan,
        order: &OrderToFirm,
    ) -> Result<ValidatedOrder, Rejection> {
        let mut pegged = 0_u64;
        for peg in &order.pegs {
            let of = &self.plants.plans.entries[self.plants.known_plan(peg.plan)?];
            if of.plan.plant != plan.plant || !of.lines.contains_key(&peg.line) {
                return Err(Rejection::UnknownPlanLine);
            }
            if peg.quantity == Quantity(0) {
                return Err(Rejection::Overflow);
            }
            pegged = pegged.checked_add(peg.quantity.0).ok_or(Rejection::Overflow)?;
        }
        if pegged > order.quantity.0 {
            return Err(Rejection::Overflow);
        }
        let Some(version) = order.version else {
            self.plants.known_item(order.item)?;
            if !can_be_ordered(order.quantity) {
                return Err(Rejection::Overflow);
            }
            return if order.due < order.release { Err(Rejection::DatesReversed) } else { Ok(ValidatedOrder::Buy) };
        };
        let new = CreateWorkOrder {
            plant: plan.plant,
            product: order.item,
            quantity: order.quantity,
            version: Some(version),
            location: firm.location,
            output: firm.output,
            start: order.release,
            due: order.due,
            backflush: firm.backflush,
            optional: false,
            over_issue: firm.over_issue,
        };
        let bom = self.check_work_order(&new)?;
        Ok(ValidatedOrder::Make(new, bom))
    }
}

fn to_buy(id: PurchaseId, plan: &ProductionPlan, firm: &FirmPlan, order: &OrderToFirm) -> Purchase {
    Purchase {
        id,
        plan: plan.id,
        plant: plan.plant,
        location: firm.location,
        item: order.item,
        quantity: order.quantity,
        received: Quantity(0),
        release: order.release,
        due: order.due,
        order: None,
    }
}
