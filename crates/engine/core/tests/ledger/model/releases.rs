//! Models the release of work orders: reservations, staging from other locations, and shortages.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, ReleaseWorkOrder};
use counterfoil_core::event::{EventBody, MaterialsMissing, MissingMaterial, StockMoved, WorkOrderReleased};
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{AccountId, AccountState, AssetId, Quantity, StockMoveKind, WorkOrderState};

use super::Model;
use super::work_orders::AT_WORK;

/// The states in which materials can be reserved.
const TO_RELEASE: [WorkOrderState; 3] = [WorkOrderState::Planned, AT_WORK[0], AT_WORK[1]];

impl Model {
    pub(super) fn check_release(&self, release: &ReleaseWorkOrder, rejections: &mut Vec<Rejection>) {
        let states = TO_RELEASE;
        let Some(open) = self.workable(release.work_order, &states, rejections) else {
            return;
        };
        let location = open.order.location;
        self.check_active(location, rejections);
        let Some(lines) = self.lines_of(open) else {
            return rejections.push(Rejection::UnknownBom);
        };
        for line in lines.iter().filter(|_| !release.partial) {
            let brought = self.to_bring(&open.order, line.component, line.short().into());
            let brought = brought.iter().map(|(_, part)| part).sum::<i128>();
            self.check_spend(location, line.component, i128::from(line.short()) - brought, rejections);
        }
    }

    pub(super) fn release(&mut self, release: &ReleaseWorkOrder) -> Vec<EventBody> {
        let open = self.open(release.work_order).expect("checked");
        let (mut order, mut lines) = (open.order, self.lines_of(open).expect("checked"));
        let operations = self.bom_of(&order).operations.len();
        let yields = match order.state {
            WorkOrderState::Planned => self.required(&order).expect("checked").1,
            _ => open.yields.clone(),
        };
        let mut events = Vec::new();
        let to = order.location;
        for line in &lines {
            for (from, part) in self.to_bring(&order, line.component, line.short().into()) {
                self.change(from, line.component, -part, 0);
                self.change(to, line.component, part, 0);
                let moved = StockMoved {
                    kind: StockMoveKind::Move,
                    location: from,
                    from,
                    to,
                    asset: line.component,
                    quantity: Quantity(part as u64),
                    counted: None,
                    lot: None,
                    reason: None,
                    cancels: None,
                    order_line: None,
                };
                self.emit(&mut events, EventBody::StockMoved(Box::new(moved)));
            }
        }
        for line in &mut lines {
            let available = self.unheld(order.location, line.component).max(0);
            let short = i128::from(line.short());
            let held = if release.partial { short.min(available) } else { short };
            self.change(order.location, line.component, 0, held);
            line.reserved.0 += held as u64;
        }
        let open = self.open_mut(release.work_order);
        if order.state == WorkOrderState::Planned {
            order.state = WorkOrderState::Released;
            order.parts = (lines.len() + yields.len() + operations) as u32;
            open.operations = vec![(0, 0); operations];
        }
        open.order = order;
        open.lines.clone_from(&lines);
        open.yields.clone_from(&yields);
        self.emit(&mut events, EventBody::WorkOrderReleased(Box::new(WorkOrderReleased { order, lines, yields })));
        events
    }

    /// Returns the quantities of a component that the plant's other locations can supply, in order.
    pub(super) fn to_bring(&self, order: &WorkOrder, component: AssetId, short: i128) -> Vec<(AccountId, i128)> {
        let is_active = |account: &AccountId| self.accounts[account].state == AccountState::Active;
        let mut not_allowed = Vec::new();
        self.check_allowed(order.location, component, &mut not_allowed);
        let mut wanted = short - self.unheld(order.location, component).max(0);
        let mut brought: Vec<(AccountId, i128)> = Vec::new();
        if self.level < 2 || !not_allowed.is_empty() || !is_active(&order.location) {
            return brought;
        }
        let plant = self.plant(order.plant).expect("plants are never removed");
        for location in plant.locations.iter().filter(|it| **it != order.location && is_active(it)) {
            let part = self.unheld(*location, component).min(wanted);
            let mut unfunded = Vec::new();
            let total = part + brought.iter().map(|(_, part)| part).sum::<i128>();
            self.check_outflow(*location, Some(order.location), component, total, &mut unfunded);
            if part > 0 && unfunded.is_empty() {
                wanted -= part;
                brought.push((*location, part));
            }
        }
        brought
    }

    /// Returns the materials that a rejected release cannot find anywhere in the plant.
    pub(super) fn missing(&self, rejected: &Body) -> Option<EventBody> {
        let Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: false }) = *rejected else { return None };
        let mut rejections = Vec::new();
        let open = self.workable(work_order, &TO_RELEASE, &mut rejections).filter(|_| self.level >= 2)?;
        self.check_active(open.order.location, &mut rejections);
        let lines = self.lines_of(open).filter(|_| rejections.is_empty())?;
        let missing = lines.iter().map(|line| {
            let location = open.order.location;
            let credit = self.balance(location, line.component).credit;
            let credit = if self.is_credit_suspended(location, line.component) { 0 } else { credit };
            let own = (self.unheld(location, line.component) + credit).max(0);
            let wanted = i128::from(line.short()) - own;
            let brought = self.to_bring(&open.order, line.component, i128::from(line.short()));
            let brought = brought.iter().map(|(_, part)| part).sum::<i128>();
            (line.component, wanted - brought)
        });
        let missing = missing.filter(|(_, quantity)| *quantity > 0);
        let materials =
            missing.map(|(component, quantity)| MissingMaterial { component, quantity: Quantity(quantity as u64) });
        let materials: Vec<_> = materials.collect();
        (!materials.is_empty())
            .then(|| EventBody::MaterialsMissing(Box::new(MaterialsMissing { work_order, materials })))
    }
}
