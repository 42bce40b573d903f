//! The in-memory work orders, and their creation and state changes.

use std::collections::{BTreeMap, BTreeSet};

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{IssuedLot, OperationProgress, OrderYield, Progress, Requirement, WorkOrder, WorkOrderPart};
use crate::base::slots::{Links, List, Slab};
use crate::base::{Context, LedgerOf};
use crate::command::{BomLine, ByProduct, CreateWorkOrder, SetWorkOrder};
use crate::event::{EventBody, WorkOrderChanged, WorkOrderCreated};
use crate::injected_bugs::{self, Bug};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::{HashSeed, Index, Slot};
use crate::types::{
    AccountId, AssetId, Code, CommandId, PlanId, PlantId, Quantity, WorkOrderChange, WorkOrderId, WorkOrderState,
};

pub use crate::command::can_be_ordered;

/// The list tag for the requirements of one component in one location.
const COMPONENT_LINES: u8 = 5;

/// The in-memory form of a work order.
#[derive(Debug)]
pub struct WorkOrderEntry {
    /// The stored record.
    pub order: WorkOrder,
    /// The slot of the order's BOM version.
    pub bom: Slot,
    /// The slots of the material requirements, in order.
    pub lines: Vec<Slot>,
    /// The slots of the by-products, in order.
    pub yields: Vec<Slot>,
    /// The slots of the operations, in order.
    pub operations: Vec<Slot>,
    /// The slots of the issued lots, by component and lot number.
    pub lots: BTreeMap<(AssetId, Code), Slot>,
}

impl WorkOrderEntry {
    /// Creates an entry without parts.
    pub fn new(order: WorkOrder, bom: Slot) -> Self {
        let (lines, yields, operations) = (Vec::new(), Vec::new(), Vec::new());
        Self { order, bom, lines, yields, operations, lots: BTreeMap::new() }
    }

    /// Returns the slots of all the order's parts, in order.
    pub fn parts(&self) -> impl Iterator<Item = Slot> {
        [&self.lines, &self.yields, &self.operations].into_iter().flatten().copied()
    }
}

/// All open work orders.
#[derive(Debug, Default)]
pub struct WorkOrders {
    /// The orders.
    pub entries: Slab<WorkOrderEntry>,
    /// The parts of all orders.
    pub parts: Slab<WorkOrderPart>,
    /// The lots issued to all orders.
    pub lots: Slab<IssuedLot>,
    /// The slot of each order, by id.
    pub by_id: Index,
    /// The orders, indexed by the location in which they reserve stock.
    pub by_location: BTreeSet<(AccountId, WorkOrderId)>,
    /// The orders, indexed by their product.
    pub by_product: BTreeSet<(AssetId, WorkOrderId)>,
    /// The orders, indexed by the lots that were issued to them.
    pub by_lot: BTreeSet<(AssetId, Code, WorkOrderId)>,
    /// The requirements, indexed by location and component.
    pub by_component: BTreeMap<(AccountId, AssetId), List<COMPONENT_LINES>>,
    /// The links of the lists in `by_component`.
    pub of_component: Links<COMPONENT_LINES>,
}

impl WorkOrders {
    pub fn new(seed: HashSeed) -> Self {
        Self { by_id: Index::new(seed), ..Self::default() }
    }

    /// Returns the slot of an order, if it is open.
    #[inline]
    pub fn slot(&self, id: WorkOrderId) -> Option<Slot> {
        self.by_id.find(id, |slot| self.entries[slot].order.id == id)
    }

    /// Returns the slot of an order that is known to be open.
    #[inline]
    pub fn open_slot(&self, id: WorkOrderId) -> Slot {
        self.slot(id).expect("the work order is open")
    }

    /// Returns an order, if it is open.
    #[inline]
    pub fn find(&self, id: WorkOrderId) -> Option<&WorkOrderEntry> {
        self.slot(id).map(|slot| &self.entries[slot])
    }

    /// Appends a stored part to the parts of an order.
    pub fn attach(&mut self, order: Slot, part: Slot) {
        let entry = &mut self.entries[order];
        match &self.parts[part].part {
            Progress::Line(line) => {
                entry.lines.push(part);
                let lines = self.by_component.entry((entry.order.location, line.component)).or_default();
                lines.push_back(&mut self.of_component, part);
            }
            Progress::Yield(_) => entry.yields.push(part),
            Progress::Operation(_) => entry.operations.push(part),
        }
    }

    /// Removes a part of an order that has this location.
    pub fn remove_part(&mut self, location: AccountId, part: Slot) {
        if let Progress::Line(line) = self.parts.remove(part).part {
            let lines = self.by_component.get_mut(&(location, line.component)).expect("every line is indexed");
            lines.remove(&mut self.of_component, part);
        }
    }

    /// Adds an order without parts.
    pub fn insert(&mut self, entry: WorkOrderEntry) -> Slot {
        let (id, location) = (entry.order.id, entry.order.location);
        self.by_product.insert((entry.order.product, id));
        let slot = self.entries.insert(entry);
        self.by_id.insert(id, slot);
        self.by_location.insert((location, id));
        slot
    }

    /// Returns the requirement in this part slot.
    ///
    /// # Panics
    /// Panics if the part is not a line, which means that the state is corrupt.
    pub fn line(&self, part: Slot) -> &Requirement {
        match &self.parts[part].part {
            Progress::Line(line) => line,
            other => panic!("expected a line, found {other:?}"),
        }
    }

    /// Like [`Self::line`], but returns a mutable reference.
    pub fn line_mut(&mut self, part: Slot) -> &mut Requirement {
        match &mut self.parts[part].part {
            Progress::Line(line) => line,
            other => panic!("expected a line, found {other:?}"),
        }
    }

    /// Returns the by-product in this part slot.
    ///
    /// # Panics
    /// Panics if the part is not a yield, which means that the state is corrupt.
    pub fn order_yield(&self, part: Slot) -> &OrderYield {
        match &self.parts[part].part {
            Progress::Yield(order_yield) => order_yield,
            other => panic!("expected a yield, found {other:?}"),
        }
    }

    /// Returns the progress of the operation in this part slot.
    ///
    /// # Panics
    /// Panics if the part is not an operation, which means that the state is corrupt.
    pub fn operation(&self, part: Slot) -> &OperationProgress {
        match &self.parts[part].part {
            Progress::Operation(operation) => operation,
            other => panic!("expected an operation, found {other:?}"),
        }
    }

    /// Like [`Self::operation`], but returns a mutable reference.
    pub fn operation_mut(&mut self, part: Slot) -> &mut OperationProgress {
        match &mut self.parts[part].part {
            Progress::Operation(operation) => operation,
            other => panic!("expected an operation, found {other:?}"),
        }
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Creates a work order. Its BOM version is fixed from then on.
    pub(crate) fn create_work_order(
        &mut self,
        command: CommandId,
        new: &CreateWorkOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let bom = self.check_work_order(new)?;
        let order = self.draft_work_order(command, new, bom, None);
        self.add_work_order(order, bom, cx);
        Ok(())
    }

    /// Validates a new order and returns the slot of its BOM version.
    pub(super) fn check_work_order(&self, new: &CreateWorkOrder) -> Result<Slot, Rejection> {
        self.plants.known_plant(new.plant)?;
        for location in [new.location, new.output] {
            self.check_location(new.plant, location)?;
        }
        let item = self.plants.known_item(new.product)?;
        let bom = match new.version {
            Some(version) => self.plants.boms.slot((new.product, version)),
            None => self.plants.bom_in_effect(item, new.due),
        };
        if !can_be_ordered(new.quantity) {
            return Err(Rejection::Overflow);
        }
        if new.due < new.start {
            return Err(Rejection::DatesReversed);
        }
        let bom = bom.ok_or(Rejection::UnknownBom)?;
        self.check_size(new, bom)?;
        Ok(bom)
    }

    /// Rejects an order whose requirements or by-products exceed the maximum order quantity, because such an order
    /// would make every requirements calculation for its plant fail. The fast path checks the total of all lines in one
    /// pass. If the total is too large or there are phantoms, each component is checked separately, with phantoms
    /// expanded.
    fn check_size(&self, new: &CreateWorkOrder, bom: Slot) -> Result<(), Rejection> {
        let entry = &self.plants.boms[bom];
        let is_phantom = |line: &BomLine| self.item(line.component).is_some_and(|item| item.phantom);
        let (quantity, output) = (new.quantity.0, entry.bom.output);
        let mut sum = Some(0_u128);
        for line in &entry.lines {
            let needed = line.needed(quantity, output.0).filter(|_| !is_phantom(line));
            sum = sum.zip(needed).map(|(sum, needed)| sum + u128::from(needed));
        }
        for &ByProduct { asset, quantity } in &entry.by_products {
            let more = OrderYield { asset, quantity, per: output }.of(new.quantity.0);
            sum = sum.zip(more).map(|(sum, more)| sum + u128::from(more));
        }
        if sum.is_some_and(|sum| sum <= u128::from(CreateWorkOrder::QUANTITY_MAX.0)) {
            return Ok(());
        }
        let draft = self.draft_work_order(CommandId(0), new, bom, None);
        // Any other problem is reported when the order is released.
        let parts = match self.plants.requirements(&draft) {
            Err(Rejection::Overflow) => return Err(Rejection::Overflow),
            Err(_) => return Ok(()),
            Ok(parts) => parts,
        };
        let taken = parts.lines.iter().map(|line| Some(line.required.0));
        let yielded = parts.yields.iter().map(|of| of.of(quantity));
        let fit = taken.chain(yielded).all(|units| units.is_some_and(|it| it <= CreateWorkOrder::QUANTITY_MAX.0));
        if fit { Ok(()) } else { Err(Rejection::Overflow) }
    }

    pub(super) fn draft_work_order(
        &self,
        command: CommandId,
        new: &CreateWorkOrder,
        bom: Slot,
        plan: Option<PlanId>,
    ) -> WorkOrder {
        WorkOrder {
            id: WorkOrderId(self.next_sequence().0),
            command,
            plant: new.plant,
            product: new.product,
            version: self.plants.boms[bom].bom.version,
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
        }
    }

    pub(super) fn add_work_order(&mut self, order: WorkOrder, bom: Slot, cx: &mut Context<'_>) {
        let entry = WorkOrderEntry::new(order, bom);
        let slot = self.plants.work_orders.insert(entry);
        self.plants.on_order.expect_made(&order);
        self.plants.groups.insert(slot, &order);
        self.update_usage(|usage, ledger| usage.add_use(ledger, order.plant, order.product));
        self.touch(Table::WorkOrder, slot);
        self.emit(EventBody::WorkOrderCreated(Box::new(WorkOrderCreated { order })), cx);
    }

    pub(super) fn check_location(&self, plant: PlantId, location: AccountId) -> Result<(), Rejection> {
        let of = self.plant_of(location)?;
        if of.id == plant { Ok(()) } else { Err(Rejection::NotALocation) }
    }

    /// Changes an order's state. This also works for frozen accounts, unless the command returns materials,
    /// because a state change itself only frees reservations.
    pub(crate) fn set_work_order(&mut self, set: &SetWorkOrder, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_work_order(set.work_order)?;
        let order = &self.plants.work_orders.entries[slot].order;
        let (state, held) = (order.state, order.held);
        let (possible, next) = match set.change {
            WorkOrderChange::Start => {
                self.plants.workable(slot, &[WorkOrderState::Released])?;
                (true, WorkOrderState::InProgress)
            }
            WorkOrderChange::Hold if held => return Err(Rejection::WorkOrderOnHold),
            WorkOrderChange::Hold => (true, state),
            WorkOrderChange::Resume => (held, state),
            WorkOrderChange::Close => {
                let worked_on = matches!(state, WorkOrderState::InProgress | WorkOrderState::Completed);
                (worked_on, WorkOrderState::Closed)
            }
            WorkOrderChange::Cancel => (state != WorkOrderState::Completed, WorkOrderState::Cancelled),
        };
        if !possible {
            return Err(Rejection::WorkOrderInOtherState);
        }

        let ends = matches!(next, WorkOrderState::Closed | WorkOrderState::Cancelled);
        if ends {
            set.unused_materials.map_or(Ok(()), |choice| self.settle_unused_materials(slot, choice, cx))?;
            self.release_materials(slot, cx);
        }
        let mut order = self.plants.work_orders.entries[slot].order;
        order.state = next;
        order.held = match set.change {
            WorkOrderChange::Hold => true,
            WorkOrderChange::Resume => false,
            _ => held,
        };
        self.put_order(slot, order);
        if ends {
            self.forget_work_order(slot);
        }
        self.emit(EventBody::WorkOrderChanged(Box::new(WorkOrderChanged { order, change: set.change })), cx);
        Ok(())
    }

    /// Frees all of an order's reservations.
    pub(super) fn release_materials(&mut self, slot: Slot, cx: &mut Context<'_>) {
        let location = self.plants.work_orders.entries[slot].order.location;
        for index in 0..self.plants.work_orders.entries[slot].lines.len() {
            let part = self.plants.work_orders.entries[slot].lines[index];
            let line = self.plants.work_orders.line_mut(part);
            let reserved = std::mem::take(&mut line.reserved);
            if reserved == Quantity(0) {
                continue;
            }
            let key = (location, line.component);
            self.touch(Table::WorkOrderPart, part);
            if injected_bugs::is_active(Bug::ReservationKept) {
                continue;
            }
            let balance = self.books.balances().entries.slot(key).expect("a reservation has a balance");
            self.post(balance, 0, -(reserved.0 as i64), cx);
        }
    }

    fn forget_work_order(&mut self, slot: Slot) {
        self.remember_contents(slot);
        self.forget_order_origins(slot);
        let orders = &mut self.plants.work_orders;
        let entry = orders.entries.remove(slot);
        self.plants.on_order.forget_made(&entry.order);
        self.plants.groups.remove(&entry.order);
        orders.by_id.remove(entry.order.id, slot);
        orders.by_product.remove(&(entry.order.product, entry.order.id));
        orders.by_location.remove(&(entry.order.location, entry.order.id));
        for part in entry.parts() {
            self.plants.work_orders.remove_part(entry.order.location, part);
            self.touch(Table::WorkOrderPart, part);
        }
        for lot in entry.lots.into_values() {
            self.plants.work_orders.lots.remove(lot);
            self.touch(Table::IssuedLot, lot);
        }
        self.put_deviations(entry.order.id, Vec::new());
    }

    /// Returns the slot of an open work order.
    ///
    /// # Errors
    /// Returns [`Rejection::WorkOrderNotOpen`] if the order is not open but may have existed. Ids are event sequences
    /// and the ledger does not keep ended orders, so any id up to the current sequence may have existed. Returns
    /// [`Rejection::UnknownWorkOrder`] otherwise.
    pub(super) fn find_work_order(&self, id: WorkOrderId) -> Result<Slot, Rejection> {
        let past = id > WorkOrderId(0) && id.0 <= self.sequence().0;
        let missing = if past { Rejection::WorkOrderNotOpen } else { Rejection::UnknownWorkOrder };
        self.plants.work_orders.slot(id).ok_or(missing)
    }
}

/// The states in which work is done on an order.
pub const ACTIVE_STATES: [WorkOrderState; 2] = [WorkOrderState::Released, WorkOrderState::InProgress];

impl Plants {
    /// Returns the plant of an open work order.
    pub(crate) fn plant_of_order(&self, id: WorkOrderId) -> Option<PlantId> {
        let orders = &self.work_orders;
        orders.find(id).map(|entry| entry.order.plant)
    }

    /// Returns the order, or rejects it if it is on hold or not in one of `states`.
    pub(super) fn workable(&self, slot: Slot, states: &[WorkOrderState]) -> Result<WorkOrder, Rejection> {
        let order = self.work_orders.entries[slot].order;
        if order.held {
            return Err(Rejection::WorkOrderOnHold);
        }
        if states.contains(&order.state) { Ok(order) } else { Err(Rejection::WorkOrderInOtherState) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, SetAccountState};
    use crate::fixture::ANN;
    use crate::shop::{CART, PLANT, SHELF, Shop, WHEEL, cart};
    use crate::types::{AccountState, BomVersion, Day};

    fn set(work_order: WorkOrderId, change: WorkOrderChange) -> Body {
        Body::SetWorkOrder(SetWorkOrder { work_order, change, unused_materials: None })
    }

    #[test]
    fn invalid_work_orders_get_the_expected_rejection() {
        let mut shop = Shop::new();
        for (new, reason) in [
            (CreateWorkOrder { plant: PlantId(9), ..cart(1) }, Rejection::UnknownPlant),
            (CreateWorkOrder { location: ANN, ..cart(1) }, Rejection::NotALocation),
            (CreateWorkOrder { output: AccountId(99), ..cart(1) }, Rejection::UnknownAccount),
            (CreateWorkOrder { product: AssetId(99), ..cart(1) }, Rejection::UnknownItem),
            (CreateWorkOrder { product: WHEEL, ..cart(1) }, Rejection::UnknownBom),
            (CreateWorkOrder { version: Some(BomVersion(5)), ..cart(1) }, Rejection::UnknownBom),
            (CreateWorkOrder { start: Day(5), due: Day(4), ..cart(1) }, Rejection::DatesReversed),
            (cart(0), Rejection::Overflow),
            (cart(1 << 63), Rejection::Overflow),
            (cart(CreateWorkOrder::QUANTITY_MAX.0 + 1), Rejection::Overflow),
            // The quantity of carts is valid, but the required quantity of wheels is not.
            (cart(CreateWorkOrder::QUANTITY_MAX.0 / 4 + 1), Rejection::Overflow),
        ] {
            assert_eq!(shop.expect_rejection(Body::CreateWorkOrder(new)), reason);
        }
        assert_eq!(shop.ledger.work_orders(PLANT).count(), 0);
        shop.accept(Body::CreateWorkOrder(cart(CreateWorkOrder::QUANTITY_MAX.0 / 4)));
    }

    #[test]
    fn cancellation_frees_exactly_the_reservations() {
        let mut shop = Shop::stocked();
        let books = |shop: &Shop| {
            let balances = shop.ledger.books.balances().entries.iter().map(|entry| entry.balance);
            let balances = balances.map(|it| (it.account, it.asset, it.posted, it.reserved)).collect::<Vec<_>>();
            (balances, shop.ledger.records().count())
        };
        let before = books(&shop);
        let id = shop.release(cart(2));
        assert_eq!((shop.balance(SHELF, WHEEL).1, shop.ledger.holds(SHELF).count()), (8, 3));
        shop.accept(Body::SetAccountState(SetAccountState {
            account: SHELF,
            state: AccountState::Frozen,
            lift: false,
        }));
        shop.accept(set(id, WorkOrderChange::Hold));
        shop.accept(set(id, WorkOrderChange::Cancel));
        shop.accept(Body::SetAccountState(SetAccountState {
            account: SHELF,
            state: AccountState::Active,
            lift: false,
        }));
        assert_eq!(books(&shop), before);
        assert_eq!(shop.expect_rejection(set(id, WorkOrderChange::Cancel)), Rejection::WorkOrderNotOpen);
        assert_eq!(
            shop.expect_rejection(set(WorkOrderId(u64::MAX), WorkOrderChange::Cancel)),
            Rejection::UnknownWorkOrder
        );
    }

    #[test]
    fn invalid_state_transitions_are_rejected() {
        let mut shop = Shop::stocked();
        let other = Rejection::WorkOrderInOtherState;
        let id = shop.create(cart(1));
        for change in [WorkOrderChange::Start, WorkOrderChange::Close, WorkOrderChange::Resume] {
            assert_eq!(shop.expect_rejection(set(id, change)), other, "{change:?} on a planned order");
        }
        let id = shop.release(cart(1));
        shop.accept(set(id, WorkOrderChange::Hold));
        for change in [WorkOrderChange::Start, WorkOrderChange::Hold] {
            assert_eq!(shop.expect_rejection(set(id, change)), Rejection::WorkOrderOnHold);
        }
        shop.accept(set(id, WorkOrderChange::Resume));
        shop.accept(set(id, WorkOrderChange::Start));
        assert_eq!(shop.expect_rejection(set(id, WorkOrderChange::Start)), other);
        assert_eq!(shop.ledger.work_order(id).map(|view| view.order.state), Some(WorkOrderState::InProgress));
        shop.accept(set(id, WorkOrderChange::Close));
        assert_eq!(shop.balance(SHELF, WHEEL).1, 0);
        assert_eq!(shop.ledger.work_orders(PLANT).map(|view| view.order.product).collect::<Vec<_>>(), [CART]);
    }
}
