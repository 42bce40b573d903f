//! Validation and conversion of the commands, events and state of plans and planned purchases.

use super::production::{list, lot, plant};
use super::shape::{account, asset, code, command_id, optional_enum, quantity};
use super::{Invalid, id_bytes, wire_number};
use crate::v1 as pb;
use counterfoil_core::command::{
    ClosePlan, ClosePurchase, CreatePlan, DemandLine, DemandPeg, FirmPlan, LinkPurchase, OrderToFirm,
    PlaceCustomerOrder, PurchaseReceipt, ReceivePurchase, SetPlanLines,
};
use counterfoil_core::event::{
    CustomerOrderPlaced, DeliveredLine, DemandDelivered, OrderPeg, PlanClosed, PlanCreated, PlanFirmed, PurchaseClosed,
    PurchaseLinked, PurchasePlanned, PurchaseReceived,
};
use counterfoil_core::production::records::{PlanLine, ProductionPlan, Purchase, PurchaseTerms};
use counterfoil_core::types::{AccountId, BomVersion, Day, OverIssue, PlanId, PlanLineId, PurchaseId, Sequence};

type Validated<T> = Result<T, Invalid>;

/// Validates a plan id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn plan(number: u64) -> Validated<PlanId> {
    if number == 0 { Err(Invalid::missing("plan_id")) } else { Ok(PlanId(number)) }
}

/// Validates a purchase id.
///
/// # Errors
/// Returns [`Invalid`] if the id is zero.
pub fn purchase(number: u64) -> Validated<PurchaseId> {
    if number == 0 { Err(Invalid::missing("purchase_id")) } else { Ok(PurchaseId(number)) }
}

/// Validates and converts a `CreatePlan` command.
pub(super) fn create_plan(wire: &pb::CreatePlan) -> Validated<CreatePlan> {
    Ok(CreatePlan { plant: plant(wire.plant_id)?, name: code(&wire.name, "name")? })
}

/// Validates and converts a `PlaceCustomerOrder` command.
pub(super) fn place_customer_order(wire: &pb::PlaceCustomerOrder) -> Validated<PlaceCustomerOrder> {
    if wire.lines.is_empty() {
        return Err(Invalid::missing("lines"));
    }
    Ok(PlaceCustomerOrder {
        plant: plant(wire.plant_id)?,
        customer: account(wire.customer_account_id, "customer_account_id")?,
        number: code(&wire.number, "number")?,
        lines: list(&wire.lines, SetPlanLines::LINES_MAX, "lines", demand_line)?,
    })
}

/// Validates and converts a `SetPlanLines` command.
pub(super) fn set_plan_lines(wire: &pb::SetPlanLines) -> Validated<SetPlanLines> {
    Ok(SetPlanLines {
        plan: plan(wire.plan_id)?,
        set: list(&wire.set, SetPlanLines::LINES_MAX, "set", demand_line)?,
        remove: list(&wire.remove_line_ids, SetPlanLines::LINES_MAX, "remove_line_ids", |line| Ok(PlanLineId(*line)))?,
    })
}

/// Validates and converts a demand line.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn demand_line(wire: &pb::DemandLine) -> Validated<DemandLine> {
    Ok(DemandLine {
        line: PlanLineId(wire.line_id),
        product: asset(wire.product_id, "product_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        due: Day(wire.due_day),
    })
}

/// Validates and converts a `FirmPlan` command.
pub(super) fn firm_plan(wire: &pb::FirmPlan) -> Validated<FirmPlan> {
    let location = account(wire.location_id, "location_id")?;
    Ok(FirmPlan {
        plan: plan(wire.plan_id)?,
        computed_at: match wire.computed_at {
            0 => return Err(Invalid::missing("computed_at")),
            sequence => Sequence(sequence),
        },
        location,
        output: if wire.output_id == 0 { location } else { account(wire.output_id, "output_id")? },
        backflush: wire.backflush,
        over_issue: optional_enum(wire.over_issue, OverIssue::from_number, "over_issue")?.unwrap_or(OverIssue::Refuse),
        orders: list(&wire.orders, FirmPlan::ORDERS_MAX, "orders", order_to_firm)?,
        more: wire.more,
    })
}

fn order_to_firm(wire: &pb::OrderToFirm) -> Validated<OrderToFirm> {
    Ok(OrderToFirm {
        item: asset(wire.item_id, "item_id")?,
        version: wire.version.map(BomVersion),
        quantity: quantity(wire.quantity, "quantity")?,
        release: Day(wire.release_day),
        due: Day(wire.due_day),
        pegs: list(&wire.pegs, FirmPlan::PEGS_MAX, "pegs", demand_peg)?,
    })
}

fn demand_peg(wire: &pb::DemandPeg) -> Validated<DemandPeg> {
    let quantity = quantity(wire.quantity, "quantity")?;
    Ok(DemandPeg { plan: plan(wire.plan_id)?, line: PlanLineId(wire.line_id), quantity })
}

/// Validates and converts a `ClosePlan` command.
pub(super) fn close_plan(wire: &pb::ClosePlan) -> Validated<ClosePlan> {
    Ok(ClosePlan { plan: plan(wire.plan_id)? })
}

/// Validates and converts a `ReceivePurchase` command.
pub(super) fn receive_purchase(wire: &pb::ReceivePurchase) -> Validated<ReceivePurchase> {
    Ok(ReceivePurchase {
        purchase: purchase(wire.purchase_id)?,
        quantity: quantity(wire.quantity, "quantity")?,
        receipt: wire.receipt.as_ref().map(receipt).transpose().map_err(|e| e.within("receipt"))?,
    })
}

fn receipt(wire: &pb::PurchaseReceipt) -> Validated<PurchaseReceipt> {
    Ok(PurchaseReceipt { from: account(wire.from_account_id, "from_account_id")?, lot: lot(&wire.lot, "lot")? })
}

/// Validates and converts a `LinkPurchase` command.
pub(super) fn link_purchase(wire: &pb::LinkPurchase) -> Validated<LinkPurchase> {
    let named = (!wire.client_order_id.is_empty()).then(|| command_id(&wire.client_order_id, "client_order_id"));
    Ok(LinkPurchase { purchase: purchase(wire.purchase_id)?, order: named.transpose()? })
}

/// Validates and converts a `ClosePurchase` command.
pub(super) fn close_purchase(wire: &pb::ClosePurchase) -> Validated<ClosePurchase> {
    Ok(ClosePurchase { purchase: purchase(wire.purchase_id)? })
}

/// Converts a `CustomerOrderPlaced` event to protobuf.
pub(super) fn customer_order_placed(placed: &CustomerOrderPlaced) -> pb::CustomerOrderPlaced {
    let plan = production_plan(&placed.plan, Some(placed.customer));
    pb::CustomerOrderPlaced { plan: Some(plan), lines: placed.lines.iter().map(line).collect() }
}

/// Converts a plan to protobuf. `customer` is set if the plan is a customer order.
#[must_use]
pub fn production_plan(plan: &ProductionPlan, customer: Option<AccountId>) -> pb::ProductionPlan {
    pb::ProductionPlan {
        customer_account_id: customer.map_or(0, |customer| customer.0),
        plan_id: plan.id.0,
        plant_id: plan.plant.0,
        name: plan.name.to_string(),
        state: wire_number!(plan.state),
        line_count: plan.lines,
        changed_sequence: plan.changed.0,
        firming_computed_at: plan.firming.map_or(0, |firming| firming.computed_at.0),
    }
}

/// Converts a plan line to protobuf.
#[must_use]
pub fn plan_line(row: &PlanLine) -> pb::DemandLine {
    pb::DemandLine { delivered: row.delivered.0, ..line(&row.line) }
}

pub(super) fn line(line: &DemandLine) -> pb::DemandLine {
    let (line_id, product_id, quantity) = (line.line.0, line.product.0, line.quantity.0);
    pb::DemandLine { line_id, product_id, quantity, due_day: line.due.0, delivered: 0 }
}

/// Converts an ordered purchase and its terms to protobuf.
pub(super) fn ordered(purchase: &Purchase, terms: &PurchaseTerms) -> pb::Purchase {
    pb::Purchase { terms: Some(purchase_terms(terms)), ..planned_purchase(purchase) }
}

/// Converts a purchase's terms to protobuf.
#[must_use]
pub fn purchase_terms(terms: &PurchaseTerms) -> pb::PurchaseTerms {
    pb::PurchaseTerms {
        supplier_account_id: terms.supplier.0,
        order_number: terms.number.to_string(),
        price: terms.price.0,
        asked: terms.asked.0,
        wanted_day: terms.wanted.0,
        confirmed: terms.confirmed,
        returned: terms.returned.0,
        exact_price: None,
    }
}

/// Converts a purchase to protobuf, without its terms.
#[must_use]
pub fn planned_purchase(purchase: &Purchase) -> pb::Purchase {
    pb::Purchase {
        purchase_id: purchase.id.0,
        plan_id: purchase.plan.0,
        plant_id: purchase.plant.0,
        location_id: purchase.location.0,
        item_id: purchase.item.0,
        quantity: purchase.quantity.0,
        received: purchase.received.0,
        release_day: purchase.release.0,
        due_day: purchase.due.0,
        client_order_id: purchase.order.map(id_bytes).unwrap_or_default(),
        terms: None,
    }
}

/// Converts a `PlanCreated` event to protobuf.
pub(super) fn created(created: &PlanCreated) -> pb::PlanCreated {
    pb::PlanCreated { plan: Some(production_plan(&created.plan, None)) }
}

/// Converts a `PlanLinesSet` event to protobuf.
pub(super) fn lines_set(set: &SetPlanLines) -> pb::SetPlanLines {
    pb::SetPlanLines {
        plan_id: set.plan.0,
        set: set.set.iter().map(line).collect(),
        remove_line_ids: set.remove.iter().map(|line| line.0).collect(),
    }
}

/// Converts a `PlanFirmed` event to protobuf.
pub(super) fn firmed(firmed: &PlanFirmed) -> pb::PlanFirmed {
    pb::PlanFirmed {
        plan: Some(production_plan(&firmed.plan, None)),
        computed_at: firmed.computed_at.0,
        location_id: firmed.location.0,
        output_id: firmed.output.0,
        order_count: firmed.orders,
        pegs: firmed.pegs.iter().map(peg).collect(),
    }
}

fn peg(peg: &OrderPeg) -> pb::OrderPeg {
    pb::OrderPeg { order_id: peg.order.0, plan_id: peg.plan.0, line_id: peg.line.0, quantity: peg.quantity.0 }
}

/// Converts a `DemandDelivered` event to protobuf.
pub(super) fn delivered(delivered: &DemandDelivered) -> pb::DemandDelivered {
    let line = |it: &DeliveredLine| pb::DeliveredLine {
        plan_id: it.plan.0,
        line_id: it.line.0,
        product_id: it.product.0,
        quantity: it.quantity.0,
        delivered: it.delivered.0,
    };
    pb::DemandDelivered { lines: delivered.lines.iter().map(line).collect() }
}

/// Converts a `PlanClosed` event to protobuf.
pub(super) fn closed(closed: &PlanClosed) -> pb::PlanClosed {
    pb::PlanClosed { plan: Some(production_plan(&closed.plan, None)) }
}

/// Converts a `PurchasePlanned` event to protobuf.
pub(super) fn purchase_planned(planned: &PurchasePlanned) -> pb::PurchasePlanned {
    pb::PurchasePlanned { purchase: Some(planned_purchase(&planned.purchase)) }
}

/// Converts a `PurchaseReceived` event to protobuf.
pub(super) fn purchase_received(received: &PurchaseReceived) -> pb::PurchaseReceived {
    pb::PurchaseReceived { purchase: Some(planned_purchase(&received.purchase)), quantity: received.quantity.0 }
}

/// Converts a `PurchaseLinked` event to protobuf.
pub(super) fn purchase_linked(linked: &PurchaseLinked) -> pb::PurchaseLinked {
    pb::PurchaseLinked { purchase: Some(planned_purchase(&linked.purchase)) }
}

/// Converts a `PurchaseClosed` event to protobuf.
pub(super) fn purchase_closed(closed: &PurchaseClosed) -> pb::PurchaseClosed {
    pb::PurchaseClosed { purchase: Some(planned_purchase(&closed.purchase)) }
}
