//! Models work orders as a list, each with its requirements and the progress of its operations.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    Body, ByProduct, CompleteWorkOrder, CreateWorkOrder, DefineBom, IssueMaterials, Material, MissingIssues,
    ReportOperation, ReturnMaterials, SetWorkOrder,
};
use counterfoil_core::event::{
    EventBody, MaterialMoved, MaterialsIssued, MaterialsReturned, OperationReported, WorkOrderChanged,
    WorkOrderCompleted, WorkOrderCreated,
};
use counterfoil_core::production::records::{OrderYield, Requirement, WorkOrder};
use counterfoil_core::types::{
    AccountId, AssetId, Code, CommandId, OverIssue, PlanId, PlantId, Quantity, WorkOrderChange, WorkOrderId,
    WorkOrderState,
};

use super::Model;
use super::lots::IssuedLot;
use super::origins::LOT_RULES;

/// A work order that has not ended.
#[derive(Debug, Clone)]
pub struct OpenOrder {
    pub order: WorkOrder,
    pub lines: Vec<Requirement>,
    /// Its by-products.
    pub yields: Vec<OrderYield>,
    /// The good and scrapped units of each operation.
    pub operations: Vec<(u64, u64)>,
    /// The lots issued to it, net of returns.
    pub lots: Vec<IssuedLot>,
    /// The quantity required of each component in excess of the bill of materials.
    pub deviations: Vec<(AssetId, i64)>,
}

pub(super) const AT_WORK: [WorkOrderState; 2] = [WorkOrderState::Released, WorkOrderState::InProgress];

/// Returns `whole × part / of`, rounded up.
fn share_up(whole: u64, part: u64, of: u64) -> u64 {
    (u128::from(whole) * u128::from(part)).div_ceil(of.into()) as u64
}

impl OpenOrder {
    /// Returns the units completed, scrapped or lost after the last operation.
    fn came_through(&self) -> u64 {
        self.order.done() - self.operations.iter().map(|(_, spoilt)| spoilt).sum::<u64>()
    }

    /// Returns the materials that a backflush issues: the requirement of `done` units less what was already issued.
    fn backflush(&self, done: u64, missing: Option<MissingIssues>) -> Vec<Material> {
        let due = |line: &Requirement| share_up(line.required.0, done, self.order.quantity.0);
        let issues = self.order.backflush || missing == Some(MissingIssues::Issue);
        let late = self.lines.iter().filter(|line| issues && due(line) > line.issued.0);
        let material = |line: &Requirement| Material {
            component: line.component,
            quantity: Quantity(due(line) - line.issued.0),
            lot: None,
        };
        late.map(material).collect()
    }
}

impl Model {
    pub(super) fn open(&self, id: WorkOrderId) -> Option<&OpenOrder> {
        self.work_orders.iter().find(|open| open.order.id == id)
    }

    pub(super) fn open_mut(&mut self, id: WorkOrderId) -> &mut OpenOrder {
        self.work_orders.iter_mut().find(|open| open.order.id == id).expect("checked")
    }

    /// Returns the order, and checks that it is in one of these states and not on hold.
    pub(super) fn workable(
        &self,
        id: WorkOrderId,
        states: &[WorkOrderState],
        rejections: &mut Vec<Rejection>,
    ) -> Option<&OpenOrder> {
        let open = self.open(id);
        match open {
            // The core cannot always tell whether an order with this id once existed.
            None => rejections.extend([Rejection::UnknownWorkOrder, Rejection::WorkOrderNotOpen]),
            Some(open) => {
                rejections.extend(open.order.held.then_some(Rejection::WorkOrderOnHold));
                rejections.extend((!states.contains(&open.order.state)).then_some(Rejection::WorkOrderInOtherState));
            }
        }
        open.filter(|_| rejections.is_empty())
    }

    pub(super) fn check_work(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::CreateWorkOrder(new) => self.check_new(new, rejections),
            Body::ReleaseWorkOrder(release) => self.check_release(release, rejections),
            Body::SetWorkOrder(set) => self.check_set(set, rejections),
            Body::IssueMaterials(issue) => {
                let states = if self.level >= LOT_RULES { self.at_work(issue.work_order) } else { &AT_WORK };
                if let Some(open) = self.workable(issue.work_order, states, rejections) {
                    self.check_issues(open, &requested(open, issue), rejections);
                }
            }
            Body::ReturnMaterials(give) => self.check_return(give, rejections),
            Body::ReportOperation(report) => self.check_report(report, rejections),
            Body::CompleteWorkOrder(complete) => self.check_complete(complete, rejections),
            other => unreachable!("{other:?} is not a work order command"),
        }
    }

    pub(super) fn work(&mut self, id: CommandId, body: &Body) -> EventBody {
        match body {
            Body::CreateWorkOrder(new) => {
                let order = self.add_work_order(id, self.sequence + 1, new, None);
                EventBody::WorkOrderCreated(Box::new(WorkOrderCreated { order }))
            }
            Body::SetWorkOrder(set) => self.set(set),
            Body::IssueMaterials(issue) => {
                let requested = requested(self.open(issue.work_order).expect("checked"), issue);
                let materials = self.issue(issue.work_order, &requested);
                self.receive_materials(issue.work_order, &materials);
                let order = self.finish(issue.work_order);
                EventBody::MaterialsIssued(Box::new(MaterialsIssued { order, materials }))
            }
            Body::ReturnMaterials(give) => self.take_back(give),
            Body::ReportOperation(report) => self.report(report),
            Body::CompleteWorkOrder(complete) => self.complete(complete),
            other => unreachable!("{other:?} is not a work order command"),
        }
    }

    pub(super) fn check_new(&self, new: &CreateWorkOrder, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.plant(new.plant).is_none().then_some(Rejection::UnknownPlant));
        for location in [new.location, new.output] {
            self.check_known(location, rejections);
            let own = self.plant_of(location).is_some_and(|plant| plant.plant == new.plant);
            rejections.extend((!own).then_some(Rejection::NotALocation));
        }
        rejections.extend(self.item(new.product).is_none().then_some(Rejection::UnknownItem));
        rejections.extend(self.bom_for(new).is_none().then_some(Rejection::UnknownBom));
        let can_be = 0 < new.quantity.0 && new.quantity <= CreateWorkOrder::QUANTITY_MAX;
        rejections.extend((!can_be).then_some(Rejection::Overflow));
        rejections.extend((new.due < new.start).then_some(Rejection::DatesReversed));
    }

    fn bom_for(&self, new: &CreateWorkOrder) -> Option<&DefineBom> {
        match new.version {
            Some(version) => self.boms_of(new.product).find(|bom| bom.version == version),
            None => self.bom_on(new.product, new.due),
        }
    }

    pub(super) fn add_work_order(
        &mut self,
        command: CommandId,
        id: u64,
        new: &CreateWorkOrder,
        plan: Option<PlanId>,
    ) -> WorkOrder {
        let order = WorkOrder {
            id: WorkOrderId(id),
            command,
            plant: new.plant,
            product: new.product,
            version: self.bom_for(new).expect("checked").version,
            location: new.location,
            output: new.output,
            quantity: new.quantity,
            completed: Quantity(0),
            scrapped: Quantity(0),
            lost: Quantity(0),
            start: new.start,
            due: new.due,
            backflush: new.backflush,
            optional: new.optional,
            over_issue: new.over_issue,
            state: WorkOrderState::Planned,
            held: false,
            cost: 0,
            parts: 0,
            plan,
        };
        self.work_orders.push(OpenOrder {
            order,
            lines: Vec::new(),
            yields: Vec::new(),
            operations: Vec::new(),
            lots: Vec::new(),
            deviations: Vec::new(),
        });
        order
    }

    pub(super) fn bom_of(&self, order: &WorkOrder) -> &DefineBom {
        self.boms_of(order.product).find(|bom| bom.version == order.version).expect("versions are never removed")
    }

    /// Returns an order's component requirements and by-products, or `None` if a phantom has no bill of materials. A
    /// phantom is exploded only after all phantoms that can require it. The phantom's lines are appended to the order's
    /// existing lines, and its by-products are proportional to the order's quantity.
    pub(super) fn required(&self, order: &WorkOrder) -> Option<(Vec<Requirement>, Vec<OrderYield>)> {
        let mut lines: Vec<(AssetId, u64)> = Vec::new();
        let mut yields: Vec<OrderYield> = Vec::new();
        let mut phantoms: Vec<(AssetId, u64)> = Vec::new();
        let mut next = Some((self.bom_of(order), order.quantity.0));
        while let Some((bom, quantity)) = next {
            let own = bom.product == order.product;
            for by_product in &bom.by_products {
                let asset = by_product.asset;
                let more = if own { by_product.quantity.0 } else { by_product.quantity.0 * quantity / bom.output.0 };
                let per = if own { bom.output } else { order.quantity };
                match yields.iter_mut().find(|known| (known.asset, known.per) == (asset, per)) {
                    Some(known) => known.quantity.0 += more,
                    None if more == 0 => {}
                    None => yields.push(OrderYield { asset, quantity: Quantity(more), per }),
                }
            }
            for line in bom.lines.iter().filter(|line| order.optional || !line.optional) {
                let exact = u128::from(line.quantity.0) * u128::from(quantity);
                let lossy = exact * u128::from(1_000_000 + line.attrition.0);
                let mut needed = lossy.div_ceil(u128::from(bom.output.0) * 1_000_000) as u64 + line.setup.0;
                if line.multiple.0 > 0 {
                    needed = needed.div_ceil(line.multiple.0) * line.multiple.0;
                }
                let is_phantom = self.item(line.component).expect("components are items").phantom;
                let list = if is_phantom { &mut phantoms } else { &mut lines };
                match list.iter_mut().find(|(component, _)| *component == line.component) {
                    Some((_, sum)) => *sum += needed,
                    None => list.push((line.component, needed)),
                }
            }
            // Take the phantom with the most levels below it. Break ties by definition order.
            let index = |item: AssetId| self.items.iter().position(|known| known.asset == item);
            let rank = |item: AssetId| (std::cmp::Reverse(self.height(item)), index(item));
            let first = (0..phantoms.len()).min_by_key(|at| rank(phantoms[*at].0));
            next = match first {
                None => None,
                Some(at) => {
                    let (phantom, quantity) = phantoms.remove(at);
                    Some((self.bom_on(phantom, order.due)?, quantity))
                }
            };
        }
        let nothing = Quantity(0);
        let line = |(component, quantity)| Requirement {
            component,
            required: Quantity(quantity),
            reserved: nothing,
            issued: nothing,
            cost: 0,
        };
        Some((lines.into_iter().map(line).collect(), yields))
    }

    /// Returns an order's requirements, whether or not it is released.
    pub(super) fn lines_of(&self, open: &OpenOrder) -> Option<Vec<Requirement>> {
        if open.order.state == WorkOrderState::Planned {
            self.required(&open.order).map(|(lines, _)| lines)
        } else {
            Some(open.lines.clone())
        }
    }

    fn set(&mut self, set: &SetWorkOrder) -> EventBody {
        let order = &mut self.open_mut(set.work_order).order;
        match set.change {
            WorkOrderChange::Start => order.state = WorkOrderState::InProgress,
            WorkOrderChange::Hold => order.held = true,
            WorkOrderChange::Resume => order.held = false,
            WorkOrderChange::Close => order.state = WorkOrderState::Closed,
            WorkOrderChange::Cancel => order.state = WorkOrderState::Cancelled,
        }
        let (order, change) = (*order, set.change);
        if matches!(change, WorkOrderChange::Close | WorkOrderChange::Cancel) {
            self.release_reservations(order.id);
            self.origins.contents.extend(self.contents_beyond_bom(self.open(order.id).expect("checked")));
            self.work_orders.retain(|open| open.order.id != order.id);
        }
        EventBody::WorkOrderChanged(Box::new(WorkOrderChanged { order, change }))
    }

    /// Releases all of an order's reservations.
    fn release_reservations(&mut self, id: WorkOrderId) {
        let open = self.open_mut(id);
        let location = open.order.location;
        let take = |line: &mut Requirement| (line.component, std::mem::take(&mut line.reserved.0));
        let held: Vec<(AssetId, u64)> = open.lines.iter_mut().map(take).collect();
        for (component, reserved) in held {
            self.change(location, component, 0, -i128::from(reserved));
        }
    }

    pub(super) fn works_of(&self, plant: PlantId) -> AccountId {
        self.plant(plant).expect("plants are never removed").production
    }

    fn check_issues(&self, open: &OpenOrder, requested: &[Material], rejections: &mut Vec<Rejection>) {
        let OpenOrder { order, lines, .. } = open;
        let works = self.works_of(order.plant);
        for (index, Material { component, quantity, lot }) in requested.iter().enumerate() {
            let twice = requested[..index].iter().any(|other| other.component == *component);
            rejections.extend(twice.then_some(Rejection::ComponentTwice));
            let Some(line) = lines.iter().find(|line| line.component == *component) else {
                rejections.push(Rejection::UnknownComponent);
                continue;
            };
            rejections.extend((quantity.0 == 0).then_some(Rejection::Overflow));
            let over = quantity.0 > line.outstanding() && order.over_issue == OverIssue::Refuse;
            rejections.extend(over.then_some(Rejection::OverIssue));
            self.check_active(order.location, rejections);
            self.check_active(works, rejections);
            self.check_allowed(works, *component, rejections);
            let unheld = quantity.0.saturating_sub(line.reserved.0);
            self.check_spend(order.location, *component, unheld.into(), rejections);
            self.check_consumption(order.location, *component, unheld.into(), rejections);
            self.check_lot(order.location, *component, *lot, quantity.0.into(), rejections);
            let is_blocked_lot = lot.is_some_and(|number| self.is_blocked_lot(*component, number));
            rejections.extend(is_blocked_lot.then_some(Rejection::LotBlocked));
        }
    }

    fn cost_of(&self, component: AssetId, quantity: u64) -> i128 {
        let price = self.item(component).expect("components are items").standard_cost;
        let millionths = self.fine_costs.get(&component).copied().unwrap_or(price.0 * 1_000_000);
        i128::from(millionths) * i128::from(quantity) * 1_000_000 / 10_i128.pow(self.scale(component).into())
    }

    /// Takes materials from stock, using the order's reservation first, and marks the order as in progress.
    fn issue(&mut self, id: WorkOrderId, requested: &[Material]) -> Vec<MaterialMoved> {
        let mut materials = Vec::new();
        for Material { component, quantity, lot } in requested {
            let cost = self.cost_of(*component, quantity.0);
            let open = self.open_mut(id);
            let line = open.lines.iter_mut().find(|line| line.component == *component).expect("checked");
            let over = Quantity(quantity.0.saturating_sub(line.outstanding()));
            let held = quantity.0.min(line.reserved.0);
            line.reserved.0 -= held;
            line.issued.0 += quantity.0;
            line.cost += cost;
            open.order.cost += cost;
            let location = open.order.location;
            self.name_lot(*component, *lot);
            self.change(location, *component, -i128::from(quantity.0), -i128::from(held));
            materials.push(MaterialMoved { component: *component, quantity: *quantity, over, lot: *lot, cost });
        }
        self.open_mut(id).order.state = WorkOrderState::InProgress;
        materials
    }

    /// Credits issued materials to the production account.
    fn receive_materials(&mut self, id: WorkOrderId, materials: &[MaterialMoved]) {
        let works = self.works_of(self.open(id).expect("checked").order.plant);
        for moved in materials {
            self.change(works, moved.component, moved.quantity.0.into(), 0);
        }
    }

    fn check_return(&self, give: &ReturnMaterials, rejections: &mut Vec<Rejection>) {
        let Material { component, quantity, lot } = give.material;
        let states = [WorkOrderState::InProgress, WorkOrderState::Completed];
        let Some(open) = self.workable(give.work_order, &states, rejections) else {
            return;
        };
        let Some(line) = open.lines.iter().find(|line| line.component == component) else {
            return rejections.push(Rejection::UnknownComponent);
        };
        rejections.extend((quantity.0 == 0).then_some(Rejection::Overflow));
        rejections.extend((quantity > line.issued).then_some(Rejection::ReturnAboveIssued));
        self.check_active(self.works_of(open.order.plant), rejections);
        self.check_active(open.order.location, rejections);
        self.check_allowed(open.order.location, component, rejections);
        self.check_tracked(component, lot, rejections);
        open.check_lot_back(component, lot, quantity.0.into(), rejections);
    }

    fn take_back(&mut self, give: &ReturnMaterials) -> EventBody {
        let Material { component, quantity, lot } = give.material;
        let open = self.open_mut(give.work_order);
        let line = open.lines.iter_mut().find(|line| line.component == component).expect("checked");
        // The material that stays issued keeps its share of the cost, rounded down.
        let stays = i128::from(line.issued.0 - quantity.0) * line.cost / i128::from(line.issued.0);
        let cost = line.cost - stays;
        line.issued.0 -= quantity.0;
        line.cost = stays;
        open.order.cost -= cost;
        let order = open.order;
        self.coming_back = open.give_lots_back(component, lot, quantity.0);
        self.forget_returned_lots(order.id);
        self.change(self.works_of(order.plant), component, -i128::from(quantity.0), 0);
        self.change(order.location, component, quantity.0.into(), 0);
        let material = MaterialMoved { component, quantity, over: Quantity(0), lot, cost };
        EventBody::MaterialsReturned(Box::new(MaterialsReturned { order, material }))
    }

    /// Returns whether the order may make more than its quantity. An order that allows over-issue may do so.
    fn makes_more(&self, order: &WorkOrder) -> bool {
        self.level >= 2 && order.over_issue == OverIssue::Warn
    }

    fn at_work(&self, id: WorkOrderId) -> &'static [WorkOrderState] {
        let continued = self.open(id).is_some_and(|open| self.makes_more(&open.order));
        if continued { &[AT_WORK[0], AT_WORK[1], WorkOrderState::Completed] } else { &AT_WORK }
    }

    fn units_max(&self, order: &WorkOrder) -> u64 {
        if self.makes_more(order) { CreateWorkOrder::QUANTITY_MAX.0 } else { order.quantity.0 }
    }

    fn check_report(&self, report: &ReportOperation, rejections: &mut Vec<Rejection>) {
        let Some(open) = self.workable(report.work_order, self.at_work(report.work_order), rejections) else {
            return;
        };
        let index = report.operation as usize;
        let Some((good, spoilt)) = open.operations.get(index) else {
            return rejections.push(Rejection::UnknownOperation);
        };
        let units = report.good.0 + report.scrap.0;
        rejections.extend((units == 0).then_some(Rejection::Overflow));
        let reached = if index == 0 { self.units_max(&open.order) } else { open.operations[index - 1].0 };
        if good + spoilt + units > reached {
            return rejections.push(Rejection::OperationOutOfOrder);
        }
        self.check_issues(open, &open.backflush(open.order.done() + report.scrap.0, None), rejections);
        for by_product in self.yielded(open, report.scrap.0) {
            self.check_active(self.works_of(open.order.plant), rejections);
            self.check_active(open.order.output, rejections);
            self.check_allowed(open.order.output, by_product.asset, rejections);
            self.check_output(open, by_product.asset, rejections);
            self.check_position(open.order.output, by_product.asset, by_product.quantity.0.into(), rejections);
        }
    }

    fn report(&mut self, report: &ReportOperation) -> EventBody {
        let ReportOperation { work_order, operation, good, scrap } = *report;
        self.begin_output(work_order);
        let by_products = self.yielded(self.open(work_order).expect("checked"), scrap.0);
        let open = self.open_mut(work_order);
        let requested = open.backflush(open.order.done() + scrap.0, None);
        let WorkOrder { plant, output, product, .. } = open.order;
        let progress = &mut open.operations[operation as usize];
        (progress.0, progress.1) = (progress.0 + good.0, progress.1 + scrap.0);
        open.order.lost.0 += scrap.0;
        let materials = self.issue(work_order, &requested);
        let works = self.works_of(plant);
        self.make(works, output, works, (product, 0, 0, None), &by_products, &materials);
        let order = self.finish(work_order);
        let reported = OperationReported { order, operation, good, scrap, materials, by_products };
        EventBody::OperationReported(Box::new(reported))
    }

    /// Completes an order that has nothing left to make, and releases its reservations.
    pub(super) fn finish(&mut self, id: WorkOrderId) -> WorkOrder {
        let order = &mut self.open_mut(id).order;
        if order.done() >= order.quantity.0 {
            order.state = WorkOrderState::Completed;
            self.release_reservations(id);
        }
        self.open(id).expect("the order is open").order
    }

    fn check_complete(&self, complete: &CompleteWorkOrder, rejections: &mut Vec<Rejection>) {
        let Some(open) = self.workable(complete.work_order, self.at_work(complete.work_order), rejections) else {
            return;
        };
        let order = &open.order;
        let units = complete.good.0 + complete.scrap.0 + complete.loss.0;
        rejections.extend((units == 0).then_some(Rejection::Overflow));
        if order.done() + units > self.units_max(order) {
            return rejections.push(Rejection::QuantityAboveOrder);
        }
        if open.operations.last().is_some_and(|(good, _)| open.came_through() + units > *good) {
            return rejections.push(Rejection::OperationOutOfOrder);
        }
        self.check_issues(open, &open.backflush(order.done() + units, complete.missing_issues), rejections);
        let scrap = self.plant(order.plant).expect("plants are never removed").scrap;
        self.check_active(self.works_of(order.plant), rejections);
        self.check_active(order.output, rejections);
        self.check_active(scrap, rejections);
        self.check_allowed(order.output, order.product, rejections);
        if complete.scrap.0 > 0 {
            self.check_allowed(scrap, order.product, rejections);
        }
        self.check_tracked(order.product, complete.lot, rejections);
        if complete.good.0 > 0 {
            self.check_output(open, order.product, rejections);
        }
        self.check_position(order.output, order.product, complete.good.0.into(), rejections);
        for by_product in self.yielded(open, units) {
            self.check_allowed(order.output, by_product.asset, rejections);
            self.check_output(open, by_product.asset, rejections);
            let good = if by_product.asset == order.product { complete.good.0 } else { 0 };
            self.check_position(order.output, by_product.asset, (by_product.quantity.0 + good).into(), rejections);
        }
    }

    /// Returns the by-products of `units` more units. Scrapped units count too, and the cumulative yield is rounded
    /// down.
    fn yielded(&self, open: &OpenOrder, units: u64) -> Vec<ByProduct> {
        self.yielded_after(open, open.order.done(), units)
    }

    /// Returns the by-products of `units` units that follow the first `before` units.
    pub(super) fn yielded_after(&self, open: &OpenOrder, before: u64, units: u64) -> Vec<ByProduct> {
        let mut all: Vec<ByProduct> = Vec::new();
        for OrderYield { asset, quantity, per } in open.yields.iter().copied() {
            let of = |units: u64| quantity.0 * units / per.0;
            let more = of(before + units) - of(before);
            match all.iter_mut().find(|known| known.asset == asset) {
                Some(known) => known.quantity.0 += more,
                None if more == 0 => {}
                None => all.push(ByProduct { asset, quantity: Quantity(more) }),
            }
        }
        all
    }

    fn complete(&mut self, complete: &CompleteWorkOrder) -> EventBody {
        let CompleteWorkOrder { work_order, good, scrap, loss, lot, .. } = *complete;
        self.begin_output(work_order);
        let units = good.0 + scrap.0 + loss.0;
        let open = self.open(work_order).expect("checked");
        let (requested, by_products) =
            (open.backflush(open.order.done() + units, complete.missing_issues), self.yielded(open, units));
        let WorkOrder { plant, product, output, .. } = open.order;
        let (works, dump) = (self.works_of(plant), self.plant(plant).expect("plants are never removed").scrap);
        // All debits come before any credit.
        let materials = self.issue(work_order, &requested);
        self.make(works, output, dump, (product, good.0, scrap.0, lot), &by_products, &materials);
        let order = &mut self.open_mut(work_order).order;
        (order.completed.0, order.scrapped.0) = (order.completed.0 + good.0, order.scrapped.0 + scrap.0);
        order.lost.0 += loss.0;
        let order = self.finish(work_order);
        EventBody::WorkOrderCompleted(Box::new(WorkOrderCompleted {
            order,
            good,
            scrap,
            loss,
            lot,
            materials,
            by_products,
        }))
    }

    fn make(
        &mut self,
        works: AccountId,
        output: AccountId,
        dump: AccountId,
        (product, good, scrap, lot): (AssetId, u64, u64, Option<Code>),
        by_products: &[ByProduct],
        materials: &[MaterialMoved],
    ) {
        if good + scrap > 0 {
            self.name_lot(product, lot);
            self.change(works, product, -i128::from(good + scrap), 0);
        }
        for by_product in by_products {
            self.change(works, by_product.asset, -i128::from(by_product.quantity.0), 0);
        }
        for moved in materials {
            self.change(works, moved.component, moved.quantity.0.into(), 0);
        }
        if good + scrap > 0 {
            self.change(output, product, good.into(), 0);
            self.change(dump, product, scrap.into(), 0);
        }
        for by_product in by_products {
            self.change(output, by_product.asset, by_product.quantity.0.into(), 0);
        }
    }
}

/// Returns the materials that an issue requests: everything outstanding if it lists none.
fn requested(open: &OpenOrder, issue: &IssueMaterials) -> Vec<Material> {
    if !issue.materials.is_empty() {
        return issue.materials.clone();
    }
    let outstanding = open.lines.iter().filter(|line| line.outstanding() > 0);
    let all =
        |line: &Requirement| Material { component: line.component, quantity: Quantity(line.outstanding()), lot: None };
    outstanding.map(all).collect()
}
