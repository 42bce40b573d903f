//! Tests of requirements calculations on the ledger of a small shop.

use super::*;
use crate::command::{Body, CreatePlan, FirmPlan, OrderToFirm, ReleaseWorkOrder, SetPlanLines};
use crate::shop::{AXLE, CART, GLUE, PLANT, SHELF, Shop, WHEEL, cart, code};
use crate::types::OverIssue;

fn planned(shop: &mut Shop, quantity: u64) -> PlanId {
    let record = shop.send(Body::CreatePlan(CreatePlan { plant: PLANT, name: code("SPRING") }));
    let plan = PlanId(record.sequence.0);
    let line = DemandLine { line: PlanLineId(1), product: CART, quantity: Quantity(quantity), due: Day(30) };
    shop.accept(Body::SetPlanLines(SetPlanLines { plan, set: vec![line], remove: Vec::new() }));
    plan
}

fn calculate_for(shop: &Shop, draft: Option<PlanId>) -> Requirements {
    let mrp_query = RequirementsQuery { draft, ..RequirementsQuery::new(PLANT, Day(10)) };
    shop.ledger.requirements_input(&mrp_query).and_then(RequirementsInput::calculate).expect("the calculation succeeds")
}

fn orders(requirements: &Requirements) -> Vec<(AssetId, u64)> {
    let mut orders: Vec<_> = requirements.plan.orders().map(|(_, order)| (order.item, order.quantity.0)).collect();
    orders.sort_unstable();
    orders
}

fn firm(shop: &mut Shop, plan: PlanId) {
    let requirements = calculate_for(shop, Some(plan));
    let unpegged = |(_, order): (_, mrp::PlannedOrder)| {
        let mrp::PlannedOrder { item, quantity, release, due, .. } = order;
        OrderToFirm { item, version: order.version.map(BomVersion), quantity, release, due, pegs: Vec::new() }
    };
    let orders = requirements.plan.orders().map(unpegged).collect();
    shop.accept(Body::FirmPlan(FirmPlan {
        plan,
        computed_at: requirements.computed_at,
        location: SHELF,
        output: SHELF,
        backflush: false,
        over_issue: OverIssue::Refuse,
        orders,
        more: false,
    }));
}

#[test]
fn firmed_orders_are_not_planned_again() {
    let mut shop = Shop::stocked();
    let plan = planned(&mut shop, 8);
    assert_eq!(orders(&calculate_for(&shop, None)), [], "a draft is ignored by default");
    // The plan needs 32 wheels, 16 axles and 9 units of glue. The stock is 20, 12 and 9.
    assert_eq!(orders(&calculate_for(&shop, Some(plan))), [(CART, 8), (WHEEL, 12), (AXLE, 4)]);
    firm(&mut shop, plan);
    assert_eq!(orders(&calculate_for(&shop, None)), []);
    let line = DemandLine { line: PlanLineId(2), product: CART, quantity: Quantity(2), due: Day(31) };
    shop.accept(Body::SetPlanLines(SetPlanLines { plan, set: vec![line], remove: Vec::new() }));
    assert_eq!(orders(&calculate_for(&shop, None)), [(CART, 2), (WHEEL, 8), (AXLE, 4), (GLUE, 3)]);
}

#[test]
fn every_order_is_pegged_to_its_line() {
    let mut shop = Shop::stocked();
    let plan = planned(&mut shop, 8);
    let requirements = calculate_for(&shop, Some(plan));
    assert_eq!(requirements.demand_sources, [DemandSource::Line(plan, PlanLineId(1))]);
    let pegging = requirements.plan.pegging(1);
    for (index, order) in requirements.plan.orders() {
        let pegs: Vec<_> =
            pegging.causes_of_order(index).into_iter().map(|share| (share.cause, share.quantity)).collect();
        assert_eq!(pegs, [(mrp::Cause::Demand(0), order.quantity)]);
        assert_eq!(order.version.is_some(), order.item == CART);
    }
}

#[test]
fn reservations_are_unavailable_and_shortages_are_demand() {
    let mut shop = Shop::stocked();
    let work_order = shop.create(cart(6));
    // 24 wheels are needed and 20 are in stock, whether the order is planned or released.
    assert_eq!(orders(&calculate_for(&shop, None)), [(WHEEL, 4)]);
    shop.accept(Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: true }));
    assert_eq!(orders(&calculate_for(&shop, None)), [(WHEEL, 4)]);
    let requirements = calculate_for(&shop, None);
    assert_eq!(requirements.demand_sources, [DemandSource::WorkOrder(work_order)]);
    assert_eq!(requirements.receipt_sources, [ReceiptSource::WorkOrder(work_order)]);
    // The work order's output is a scheduled receipt.
    let plan = planned(&mut shop, 6);
    assert_eq!(orders(&calculate_for(&shop, Some(plan))), [(WHEEL, 4)]);
}

#[test]
fn a_what_if_changes_nothing() {
    let shop = Shop::stocked();
    let before = shop.content();
    let line = DemandLine { line: PlanLineId(1), product: CART, quantity: Quantity(10), due: Day(30) };
    let mrp_query = RequirementsQuery { what_if: vec![line], ..RequirementsQuery::new(PLANT, Day(10)) };
    let found = shop
        .ledger
        .requirements_input(&mrp_query)
        .and_then(RequirementsInput::calculate)
        .expect("the calculation succeeds");
    assert_eq!(orders(&found), [(CART, 10), (WHEEL, 20), (AXLE, 8), (GLUE, 2)]);
    assert_eq!(found.demand_sources, [DemandSource::WhatIf(PlanLineId(1))]);
    assert_eq!(shop.content(), before);
    let missing = RequirementsQuery { versions: vec![(CART, BomVersion(9))], ..mrp_query };
    let refused = shop.ledger.requirements_input(&missing).map(|_| ());
    assert_eq!(refused, Err(RequirementsError::Rejected(Rejection::UnknownBom)));
    let nowhere = shop.ledger.requirements_input(&RequirementsQuery::new(PlantId(9), Day(1))).map(|_| ());
    assert_eq!(nowhere, Err(RequirementsError::Rejected(Rejection::UnknownPlant)));
}
