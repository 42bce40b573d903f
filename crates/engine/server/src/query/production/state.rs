//! An overview of a plant's production, from a single read of the state.

use std::collections::BTreeMap;

use super::stock::{Levels, is_any};
use super::work_orders::detail;
use super::{known_plant, reference, too_large};
use crate::convert::production_state;
use crate::convert::production_state::TooLarge;
use crate::errors::ApiError;
use crate::limits::STATE_ITEMS_MAX;
use crate::query::Queries;
use counterfoil_core::Ledger;
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{AssetId, PlanId, PlantId, WorkOrderState};
use counterfoil_proto::convert::{ToWire, planning, request};
use counterfoil_proto::v1 as pb;

impl Queries {
    pub(in crate::query) async fn get_production_state(
        &self,
        req: pb::GetProductionStateRequest,
    ) -> Result<pb::GetProductionStateResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let plant = request::plant_id(req.plant_id)?;
        let state_read = self.reads.inspect(consistency, move |ledger| state(ledger, plant)).await?;
        Ok(pb::GetProductionStateResponse { position: Some(state_read.position), ..state_read.value? })
    }
}

fn state(ledger: &Ledger, id: PlantId) -> Result<pb::GetProductionStateResponse, ApiError> {
    let plant = known_plant(ledger, id)?;
    let mut response =
        pb::GetProductionStateResponse { plant: Some(reference::plant(ledger, plant)), ..Default::default() };
    let mut in_progress: BTreeMap<AssetId, WorkInProgress> = BTreeMap::new();
    let mut open_orders: BTreeMap<PlanId, OpenOrderCounts> = BTreeMap::new();
    for order in ledger.work_order_heads(id) {
        match order.state {
            WorkOrderState::Planned => response.planned_count += 1,
            WorkOrderState::Released => response.released_count += 1,
            WorkOrderState::InProgress => {
                response.in_progress_count += 1;
                let too_large = |error| too_large(ledger, error);
                in_progress.entry(order.product).or_default().add(order).map_err(too_large)?;
            }
            WorkOrderState::Completed => response.completed_count += 1,
            // Ended work orders are not kept in the state.
            WorkOrderState::Closed | WorkOrderState::Cancelled => {}
        }
        response.held_count += u64::from(order.held);
        if let Some(plan) = order.plan {
            open_orders.entry(plan).or_default().work_order_count += 1;
        }
        let view = || ledger.work_order(order.id).map(|view| detail(ledger, &view)).unwrap_or_default();
        push(&mut response.work_orders, &mut response.work_orders_truncated, view);
    }
    for purchase in ledger.purchases(id) {
        open_orders.entry(purchase.plan).or_default().purchase_count += 1;
        push(&mut response.purchases, &mut response.purchases_truncated, || super::plans::to_wire(ledger, purchase));
    }
    add_plans(ledger, id, &open_orders, &mut response);
    for shortage in ledger.shortages(id).take(STATE_ITEMS_MAX + 1) {
        push(&mut response.shortages, &mut response.shortages_truncated, || shortage.to_wire());
    }
    for (product, made) in in_progress {
        let currency = ledger.item(product).map_or(AssetId(0), |item| item.currency);
        let WorkInProgress { quantity, cost, count } = made;
        let made = production_state::work_in_progress(product, currency, quantity, cost, count);
        let made = made.map_err(|error| too_large(ledger, error))?;
        push(&mut response.work_in_progress, &mut response.work_in_progress_truncated, || made);
    }
    let levels = Levels { ledger, plant: plant.id, locations: &plant.locations };
    for item in ledger.stocked_items(id) {
        let level = levels.of(item)?;
        if is_any(&level) {
            push(&mut response.stock, &mut response.stock_truncated, || level);
        }
        if response.stock_truncated {
            break;
        }
    }
    Ok(response)
}

/// Adds the open plans, with as many of their demand lines as fit in the response.
fn add_plans(
    ledger: &Ledger,
    id: PlantId,
    open_orders: &BTreeMap<PlanId, OpenOrderCounts>,
    response: &mut pb::GetProductionStateResponse,
) {
    let mut room = STATE_ITEMS_MAX;
    for plan in ledger.plans_of(id, ..).take(STATE_ITEMS_MAX + 1) {
        push(&mut response.plans, &mut response.plans_truncated, || {
            let lines: Vec<_> = ledger.plan_lines(plan.id).take(room).map(|it| it.to_wire()).collect();
            room -= lines.len();
            let OpenOrderCounts { work_order_count, purchase_count } =
                open_orders.get(&plan.id).copied().unwrap_or_default();
            pb::OpenPlan {
                plan: Some(planning::production_plan(plan, ledger.customer_of(plan.id))),
                lines_truncated: lines.len() < plan.lines as usize,
                lines,
                work_order_count,
                purchase_count,
            }
        });
    }
}

/// The numbers of a plan's open work orders and purchases.
#[derive(Default, Clone, Copy)]
struct OpenOrderCounts {
    work_order_count: u64,
    purchase_count: u64,
}

/// The work in progress for one product.
#[derive(Default)]
struct WorkInProgress {
    quantity: u128,
    cost: i128,
    count: u64,
}

impl WorkInProgress {
    fn add(&mut self, order: &WorkOrder) -> Result<(), TooLarge> {
        self.quantity += u128::from(order.left());
        self.cost = self.cost.checked_add(order.cost).ok_or(TooLarge(order.product))?;
        self.count += 1;
        Ok(())
    }
}

/// Appends to a bounded list, or sets `truncated` if the list is full.
fn push<T>(list: &mut Vec<T>, truncated: &mut bool, item: impl FnOnce() -> T) {
    if list.len() < STATE_ITEMS_MAX {
        list.push(item());
    } else {
        *truncated = true;
    }
}
