//! The mappings of plans and customer orders.

use super::prelude::*;
use counterfoil_vocabulary::production::records::{PlanLine, ProductionPlan};

two_way! {
    |wire, it|
    CreatePlan { plant_id: plant, name };
    ClosePlan { plan_id: plan };
    SetPlanLines { plan_id: plan, set = list(Self::LINES_MAX), remove_line_ids: remove = list(Self::LINES_MAX) };
    DemandLine { line_id: line, product_id: product, quantity, due_day: due } unmapped { delivered };
    PlaceCustomerOrder {
        plant_id: plant,
        customer_account_id: customer,
        number,
        lines = non_empty_list(SetPlanLines::LINES_MAX),
    };

    FirmPlan {
        location_id: location,
        plan_id: plan,
        computed_at,
        output_id: output = or(AccountId(wire.location_id)),
        backflush,
        over_issue = or(OverIssue::Refuse),
        orders = list(Self::ORDERS_MAX),
        more,
    };
    OrderToFirm {
        item_id: item,
        version,
        quantity,
        release_day: release,
        due_day: due,
        pegs = list(FirmPlan::PEGS_MAX),
    };
    DemandPeg { plan_id: plan, line_id: line, quantity };
}

one_way! {
    |it|
    ProductionPlan { plan_id: id, plant_id: plant, name, state, line_count: lines, changed_sequence: changed }
    outgoing { firming_computed_at: it.firming.map(|firming| firming.computed_at).to_wire() }
    unmapped { customer_account_id };
    DemandLine as PlanLine { delivered } outgoing { ..it.line.to_wire() };

    PlanCreated { plan };
    PlanClosed { plan };
    PlanFirmed { plan, computed_at, location_id: location, output_id: output, order_count: orders, pegs };
    OrderPeg { order_id: order, plan_id: plan, line_id: line, quantity };
    CustomerOrderPlaced { lines } outgoing { plan: Some(production_plan(&it.plan, Some(it.customer))) };
    DemandDelivered { lines, movement };
    DeliveredLine { plan_id: plan, line_id: line, product_id: product, quantity, delivered };
}

/// Converts a plan. `customer` is set if the plan is a customer order.
#[must_use]
pub fn production_plan(plan: &ProductionPlan, customer: Option<AccountId>) -> pb::ProductionPlan {
    pb::ProductionPlan { customer_account_id: customer.to_wire(), ..plan.to_wire() }
}
