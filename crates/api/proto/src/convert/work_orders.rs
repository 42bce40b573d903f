//! The mappings of work orders and their materials.

use super::prelude::*;
use counterfoil_vocabulary::production::records::{OrderYield, Requirement, WorkOrder, cost_rounded};
use counterfoil_vocabulary::production::{EXPLOSION_MAX, Shortage};

two_way! {
    |wire, it|
    CreateWorkOrder {
        location_id: location,
        plant_id: plant,
        product_id: product,
        quantity,
        version,
        output_id: output = or(AccountId(wire.location_id)),
        start_day: start,
        due_day: due = due_day(wire.start_day),
        backflush,
        optional,
        over_issue = or(OverIssue::Refuse),
    };
    ReleaseWorkOrder { work_order_id: work_order, partial };
    SetWorkOrder { work_order_id: work_order, change, unused_materials };
    ReplanWorkOrder { work_order_id: work_order, quantity, start_day: start, due_day: due = due_day(wire.start_day) };

    Material { component_id: component, quantity, lot };
    IssueMaterials { work_order_id: work_order, materials = list(EXPLOSION_MAX) };
    ReturnMaterials { work_order_id: work_order, material };
    ChangeMaterials { work_order_id: work_order, component_id: component, change };
    Substitution { quantity, substitute_id: by };

    ReportOperation { work_order_id: work_order, operation, good = good(wire.scrap, 0), scrap = or_zero };
    CompleteWorkOrder {
        work_order_id: work_order,
        good = good(wire.scrap, wire.loss),
        scrap = or_zero,
        loss = or_zero,
        lot,
        missing_issues,
    };
    UndoCompletion {
        work_order_id: work_order,
        good = good(wire.scrap, wire.loss),
        scrap = or_zero,
        loss = or_zero,
        lot,
    };
}

oneof! {
    change_materials::Change as MaterialChange {
        Required(required): Require = or_zero,
        Substitution(substitution): Substitute,
    }
}

one_way! {
    |it|
    WorkOrder {
        work_order_id: id,
        command_id: command,
        plant_id: plant,
        product_id: product,
        version,
        location_id: location,
        output_id: output,
        quantity,
        completed,
        scrapped,
        lost,
        start_day: start,
        due_day: due,
        backflush,
        optional,
        over_issue,
        state,
        held,
        plan_id: plan,
    }
    outgoing { cost: cost(it.cost) };
    Requirement { component_id: component, required, reserved, issued } outgoing { cost: cost(it.cost) };
    MaterialMoved { component_id: component, quantity, over, lot } outgoing { cost: cost(it.cost) };
    OrderYield { asset_id: asset, quantity, per };
    MaterialShortage as Shortage { work_order_id: work_order, component_id: component, short };
    MissingMaterial { component_id: component, quantity };

    WorkOrderCreated { work_order: order };
    WorkOrderReleased { work_order: order, lines, yields };
    WorkOrderReplanned { work_order: order, lines, yields };
    WorkOrderChanged { work_order: order, change };
    OperationReported { work_order: order, operation, good, scrap, materials, by_products };
    WorkOrderCompleted { work_order: order, good, scrap, loss, materials, by_products, lot };
    CompletionUndone { work_order: order, good, scrap, loss, lot, by_products };

    ReservationLost { work_order: order, line, lost };
    MaterialsMissing { work_order_id: work_order, materials };
    MaterialsIssued { work_order: order, materials };
    MaterialsReturned { work_order: order, material };
    MaterialsChanged { work_order: order, lines } outgoing { change: it.to_wire() };
    ChangeMaterials as MaterialsChanged { work_order_id: order.id, component_id: component, change };
}

/// Rounds an exact cost up to the currency's smallest unit. Saturates at `i64::MAX`.
fn cost(exact: i128) -> i64 {
    i64::try_from(cost_rounded(exact)).unwrap_or(i64::MAX)
}

fn due_day(day: &i32, field: &str, start_day: i32) -> Validated<Day> {
    ensure(*day >= start_day, field, Reason::OutOfRange, "must not be before start_day")?;
    Ok(Day(*day))
}

/// Validates a good quantity, which may be zero if there is scrap or loss.
fn good(good: &u64, field: &str, scrap: u64, loss: u64) -> Validated<Quantity> {
    let message = "or scrap (or loss, if the command has it) must be positive";
    ensure(*good > 0 || scrap > 0 || loss > 0, field, Reason::Missing, message)?;
    or_zero(good, field)
}
