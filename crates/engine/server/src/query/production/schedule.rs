//! Converts work centre load and the schedule to protobuf messages, within the size limits of a response.

use crate::limits::REQUIREMENT_ROWS_MAX;
use counterfoil_core::production::mrp::{Job, Load, Schedule, ScheduledJob, ScheduledStep};
use counterfoil_core::production::{ReceiptSource, Requirements};
use counterfoil_core::types::AssetId;
use counterfoil_proto::v1 as pb;

pub fn add_load(schedule: &Schedule, response: &mut pb::GetRequirementsResponse) {
    let load = |it: &Load| pb::WorkCentreLoad {
        work_centre: it.work_centre.to_string(),
        start_day: it.start.0,
        capacity_seconds: it.capacity,
        planned_seconds: it.planned,
        scheduled_seconds: it.scheduled,
    };
    response.load = schedule.load.iter().take(REQUIREMENT_ROWS_MAX).map(load).collect();
    response.load_truncated = schedule.load.len() > REQUIREMENT_ROWS_MAX;
}

pub fn add_orders(
    found: &Requirements,
    schedule: &Schedule,
    shows: impl Fn(AssetId) -> bool,
    response: &mut pb::GetRequirementsResponse,
) {
    let mut rows = 0;
    for order in schedule.orders.iter().filter_map(|it| scheduled(found, it)).filter(|it| shows(AssetId(it.item_id))) {
        rows += 1 + order.operations.len();
        if rows > REQUIREMENT_ROWS_MAX {
            response.schedule_truncated = true;
            return;
        }
        response.schedule.push(order);
    }
}

fn scheduled(found: &Requirements, it: &ScheduledJob) -> Option<pb::ScheduledOrder> {
    let (work_order_id, item, quantity) = match it.job {
        Job::Planned(index) => found.plan.order(index).map(|order| (0, order.item, order.quantity))?,
        Job::OpenOrder(receipt_index) => {
            let (ReceiptSource::WorkOrder(id), receipt) =
                (found.receipt_sources.get(receipt_index as usize)?, found.receipts.get(receipt_index as usize)?)
            else {
                return None;
            };
            (id.0, receipt.item, receipt.quantity)
        }
    };
    let operation = |step: &ScheduledStep| pb::ScheduledOperation {
        work_centre: step.work_centre.to_string(),
        working_seconds: step.seconds,
        first_day: step.first.0,
        last_day: step.last.0,
    };
    Some(pb::ScheduledOrder {
        work_order_id,
        item_id: item.0,
        quantity: quantity.0,
        due_day: it.due.0,
        ready_day: it.ready.map(|day| day.0),
        operations: it.steps.iter().map(operation).collect(),
        expired_item_ids: it.expired.iter().map(|item| item.0).collect(),
    })
}
