//! Models the checks of a work order's changes of state, and of the commands that name their documents.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AdjustStock, Body, CompleteWorkOrder, CountStock, IssueStock, MissingIssues, OrderLine, Receipt, SetWorkOrder,
    UnusedMaterials,
};
use counterfoil_core::types::{PlanState, WorkOrderChange, WorkOrderState};

use super::Model;

impl Model {
    pub(super) fn check_documents(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        rejections.extend(match body {
            Body::AdjustStock(AdjustStock { asset, lot: None, require_lot: true, .. })
            | Body::CountStock(CountStock { asset, lot: None, require_lot: true, .. }) => {
                self.is_tracked(*asset).then_some(Rejection::LotRequired)
            }
            Body::IssueStock(issue) => issue.order_line.and_then(|named| self.check_order_line(issue, named)),
            Body::CompleteWorkOrder(complete) => self.check_missing_issues(complete),
            Body::SetWorkOrder(set) => self.check_unused_materials(set),
            Body::ReceiveGoods(goods) if let Receipt::Purchase(receive) = &goods.receipt => {
                self.check_assignment(receive)
            }
            _ => None,
        });
    }

    pub(super) fn check_set(&self, set: &SetWorkOrder, rejections: &mut Vec<Rejection>) {
        let Some(order) = self.open(set.work_order).map(|open| open.order) else {
            return rejections.extend([Rejection::UnknownWorkOrder, Rejection::WorkOrderNotOpen]);
        };
        let other = match set.change {
            WorkOrderChange::Start => {
                rejections.extend(order.held.then_some(Rejection::WorkOrderOnHold));
                order.state != WorkOrderState::Released
            }
            WorkOrderChange::Hold => {
                rejections.extend(order.held.then_some(Rejection::WorkOrderOnHold));
                false
            }
            WorkOrderChange::Resume => !order.held,
            WorkOrderChange::Close => !matches!(order.state, WorkOrderState::InProgress | WorkOrderState::Completed),
            WorkOrderChange::Cancel => order.state == WorkOrderState::Completed,
        };
        rejections.extend(other.then_some(Rejection::WorkOrderInOtherState));
    }

    fn check_order_line(&self, issue: &IssueStock, named: OrderLine) -> Option<Rejection> {
        let plant = self.plant_of(issue.location)?;
        let open =
            self.open_plan(named.plan).filter(|it| it.plan.state == PlanState::Firmed && it.plan.plant == plant.plant);
        let Some(open) = open else { return Some(Rejection::UnknownPlan) };
        let Some(line) = open.lines.iter().find(|it| it.line == named.line) else {
            return Some(Rejection::UnknownPlanLine);
        };
        let stays = plant.locations.contains(&issue.to)
            || [plant.production, plant.scrap, plant.adjustment].contains(&issue.to);
        if stays
            || line.product != issue.asset
            || open.customer.is_some() && !self.customers_of(issue.to).contains(&open.customer)
        {
            return Some(Rejection::NotTheOrderLine);
        }
        let delivered = open.delivered.get(&named.line).copied().unwrap_or(0);
        (delivered + issue.quantity.0 > line.quantity.0).then_some(Rejection::QuantityAboveOrder)
    }

    fn check_missing_issues(&self, complete: &CompleteWorkOrder) -> Option<Rejection> {
        let open = self.open(complete.work_order).filter(|open| !open.order.backflush)?;
        let done = open.order.done() + complete.good.0 + complete.scrap.0 + complete.loss.0;
        let is_short = open.lines.iter().any(|it| (it.issued.0 + 1) * open.order.quantity.0 <= it.required.0 * done);
        (is_short && complete.missing_issues == Some(MissingIssues::Refuse)).then_some(Rejection::MaterialsNotIssued)
    }

    fn check_unused_materials(&self, set: &SetWorkOrder) -> Option<Rejection> {
        let open = self.open(set.work_order).filter(|open| open.order.state == WorkOrderState::InProgress)?;
        let ends = matches!(set.change, WorkOrderChange::Close | WorkOrderChange::Cancel);
        let (quantity, done) = (open.order.quantity.0, open.order.done());
        let has_unused =
            open.lines.iter().any(|it| it.issued.0 > 0 && (it.issued.0 - 1) * quantity >= it.required.0 * done);
        (ends && has_unused && set.unused_materials == Some(UnusedMaterials::Refuse))
            .then_some(Rejection::MaterialsUnused)
    }
}
