//! Validation and conversion of purchase orders, work order changes and disassembly.

use super::planning::purchase;
use super::production::{list, lot, material, plant, quantity_or_zero, some, work_order};
use super::production_event::{by_product, order_yield, requirement, text, work_order as to_work_order};
use super::shape::{account, asset, code, price, quantity};
use super::{Invalid, Reason, wire_command};
use crate::v1 as pb;
use counterfoil_core::command::{
    ChangeMaterials, ConfirmPurchase, Disassemble, MaterialChange, PlacePurchaseOrder, PurchaseOrderLine,
    ReplanWorkOrder, ReturnPurchase, Substitution, UndoCompletion,
};
use counterfoil_core::event::{CompletionUndone, MaterialsChanged, WorkOrderReplanned};
use counterfoil_core::production::EXPLOSION_MAX;
use counterfoil_core::types::{Day, Price, PurchaseId};

type Validated<T> = Result<T, Invalid>;

/// Validates and converts a `PlacePurchaseOrder` command.
pub(super) fn place_purchase_order(wire: &pb::PlacePurchaseOrder) -> Validated<PlacePurchaseOrder> {
    if wire.lines.is_empty() {
        return Err(Invalid::missing("lines"));
    }
    Ok(PlacePurchaseOrder {
        plant: plant(wire.plant_id)?,
        location: account(wire.location_id, "location_id")?,
        supplier: account(wire.supplier_account_id, "supplier_account_id")?,
        number: code(&wire.number, "number")?,
        lines: list(&wire.lines, PlacePurchaseOrder::LINES_MAX, "lines", order_line)?,
    })
}

fn order_line(wire: &pb::PurchaseOrderLine) -> Validated<PurchaseOrderLine> {
    Ok(PurchaseOrderLine {
        planned: (wire.purchase_id != 0).then_some(PurchaseId(wire.purchase_id)),
        item: asset(wire.item_id, "item_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        due: Day(wire.due_day),
        price: if wire.price == 0 { Price(0) } else { price(wire.price, "price")? },
    })
}

/// Validates and converts a `ConfirmPurchase` command.
pub(super) fn confirm_purchase(wire: &pb::ConfirmPurchase) -> Validated<ConfirmPurchase> {
    let quantity = quantity(wire.quantity, "quantity")?;
    Ok(ConfirmPurchase { purchase: purchase(wire.purchase_id)?, quantity, due: Day(wire.due_day) })
}

/// Validates and converts a `ReturnPurchase` command.
pub(super) fn return_purchase(wire: &pb::ReturnPurchase) -> Validated<ReturnPurchase> {
    Ok(ReturnPurchase {
        purchase: purchase(wire.purchase_id)?,
        quantity: quantity(wire.quantity, "quantity")?,
        lot: lot(&wire.lot, "lot")?,
        reason: code(&wire.reason, "reason")?,
        replace: wire.replace,
    })
}

/// Validates and converts a `ReplanWorkOrder` command.
pub(super) fn replan_work_order(wire: &pb::ReplanWorkOrder) -> Validated<ReplanWorkOrder> {
    if wire.due_day < wire.start_day {
        return Err(Invalid::new("due_day", Reason::OutOfRange, "must not be before start_day"));
    }
    Ok(ReplanWorkOrder {
        work_order: work_order(wire.work_order_id)?,
        quantity: quantity(wire.quantity, "quantity")?,
        start: Day(wire.start_day),
        due: Day(wire.due_day),
    })
}

/// Validates and converts an `UndoCompletion` command.
pub(super) fn undo_completion(wire: &pb::UndoCompletion) -> Validated<UndoCompletion> {
    let good = quantity_or_zero(wire.good, "good")?;
    let scrap = quantity_or_zero(wire.scrap, "scrap")?;
    let loss = quantity_or_zero(wire.loss, "loss")?;
    some(&[good, scrap, loss], "good")?;
    Ok(UndoCompletion { work_order: work_order(wire.work_order_id)?, good, scrap, loss, lot: lot(&wire.lot, "lot")? })
}

/// Converts a `WorkOrderReplanned` event to protobuf.
pub(super) fn replanned(replanned: &WorkOrderReplanned) -> pb::WorkOrderReplanned {
    pb::WorkOrderReplanned {
        work_order: Some(to_work_order(&replanned.order)),
        lines: replanned.lines.iter().map(requirement).collect(),
        yields: replanned.yields.iter().map(order_yield).collect(),
    }
}

/// Converts a `CompletionUndone` event to protobuf.
pub(super) fn undone(undone: &CompletionUndone) -> pb::CompletionUndone {
    pb::CompletionUndone {
        work_order: Some(to_work_order(&undone.order)),
        good: undone.good.0,
        scrap: undone.scrap.0,
        loss: undone.loss.0,
        lot: text(undone.lot),
        by_products: undone.by_products.iter().map(by_product).collect(),
    }
}

/// Validates and converts a `ChangeMaterials` command.
pub(super) fn change_materials(wire: &pb::ChangeMaterials) -> Validated<ChangeMaterials> {
    use pb::change_materials::Change;
    let (work_order, component) = (work_order(wire.work_order_id)?, asset(wire.component_id, "component_id")?);
    let change = match wire.change.ok_or_else(|| Invalid::missing("change"))? {
        Change::Required(required) => MaterialChange::Require(quantity_or_zero(required, "required")?),
        Change::Substitution(it) => MaterialChange::Substitute(Substitution {
            quantity: quantity(it.quantity, "substitution.quantity")?,
            by: asset(it.substitute_id, "substitution.substitute_id")?,
        }),
    };
    Ok(ChangeMaterials { work_order, component, change })
}

/// Converts a `MaterialsChanged` event to protobuf.
pub(super) fn materials_changed(changed: &MaterialsChanged) -> pb::MaterialsChanged {
    let command =
        ChangeMaterials { work_order: changed.order.id, component: changed.component, change: changed.change };
    pb::MaterialsChanged {
        work_order: Some(to_work_order(&changed.order)),
        change: Some(wire_command::change_materials(&command)),
        lines: changed.lines.iter().map(requirement).collect(),
    }
}

/// Validates and converts a `Disassemble` command.
pub(super) fn disassemble(wire: &pb::Disassemble) -> Validated<Box<Disassemble>> {
    let location = account(wire.location_id, "location_id")?;
    let product = wire.product.as_ref().ok_or_else(|| Invalid::missing("product"))?;
    let product = material(product).map_err(|invalid| invalid.within("product"))?;
    Ok(Box::new(Disassemble {
        location,
        product,
        recovered: list(&wire.recovered, EXPLOSION_MAX, "recovered", material)?,
    }))
}
