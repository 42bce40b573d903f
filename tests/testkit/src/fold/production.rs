//! Audits production and inventory: derives every work order, lot and stock movement from the records alone.

use std::collections::BTreeMap;

use counterfoil_core::command::{ByProduct, DefineBom, DefineItem, DefinePlant, SetCalendar};
use counterfoil_core::event::{
    CompletionUndone, EventBody, MaterialMoved, OperationReported, Posting, ReservationLost, StockMoved,
    WorkOrderChanged, WorkOrderCompleted,
};
use counterfoil_core::production::records::{LotTerms, OrderYield, Requirement, WorkOrder};
use counterfoil_core::types::{
    AccountId, AssetId, BomVersion, Code, OverIssue, PlantId, Quantity, Sequence, StockMoveKind, WorkOrderChange,
    WorkOrderId, WorkOrderState,
};

use super::{Fold, FoldBalance, expect};

/// Balance changes: account, asset, change of `posted`, change of `reserved`.
pub(super) type Changes = Vec<(AccountId, AssetId, i64, i64)>;

/// The production state rebuilt from the journal.
#[derive(Debug, Clone, Default)]
pub struct Production {
    /// The stock movements that have not been cancelled, by event.
    pub movements: BTreeMap<Sequence, StockMoved>,
    /// The latest definition of each plant.
    pub plants: BTreeMap<PlantId, DefinePlant>,
    /// The calendars of the plants that have one.
    pub calendars: BTreeMap<PlantId, SetCalendar>,
    /// The latest definition of each item.
    pub items: BTreeMap<AssetId, DefineItem>,
    /// Every version of every bill of materials.
    pub boms: BTreeMap<(AssetId, BomVersion), DefineBom>,
    /// The lots held by non-issuer accounts.
    pub lots: BTreeMap<(AccountId, AssetId, Code), u64>,
    /// The terms of each lot.
    pub lot_terms: BTreeMap<(AssetId, Code), LotTerms>,
    /// Work orders that have not ended.
    pub orders: BTreeMap<WorkOrderId, OpenOrder>,
    /// The number of work orders that have ended.
    pub ended: u64,
    /// The postings of the previous event whose lots have not been reported yet.
    pub(super) unreported: Vec<Posting>,
    /// The work order whose materials the previous event moved, and whether that was a return.
    pub(super) moving: Option<(WorkOrderId, bool)>,
}

/// A work order that has not ended.
#[derive(Debug, Clone)]
pub struct OpenOrder {
    /// The work order.
    pub order: WorkOrder,
    /// Its material requirements.
    pub lines: Vec<Requirement>,
    /// Its by-products.
    pub yields: Yields,
    /// The good and scrapped units of each operation.
    pub operations: Vec<(u64, u64)>,
    /// The quantity issued from each lot, net of returns.
    pub lots: BTreeMap<(AssetId, Code), u64>,
    /// The quantity required of each component in excess of the bill of materials.
    pub deviations: BTreeMap<AssetId, i64>,
}

/// By-products as (asset, quantity, per this many units of product).
pub type Yields = Vec<(AssetId, u64, u64)>;

impl Fold {
    /// Returns whether an asset is lot-tracked.
    pub(super) fn is_tracked(&self, asset: AssetId) -> bool {
        self.production.items.get(&asset).is_some_and(|item| item.lot_tracked)
    }

    /// Adds the reservations of work orders to `holds`.
    pub(super) fn work_order_holds(&self, holds: &mut BTreeMap<(AccountId, AssetId), i64>) {
        for OpenOrder { order, lines, .. } in self.production.orders.values() {
            for line in lines {
                *holds.entry((order.location, line.component)).or_default() += line.reserved.0 as i64;
            }
        }
    }

    pub(super) fn production_event(&mut self, sequence: Sequence, body: &EventBody, postings: &[Posting]) {
        let changes = match body {
            EventBody::PlantDefined(_)
            | EventBody::CalendarSet(_)
            | EventBody::ItemDefined(_)
            | EventBody::BomDefined(_) => {
                self.definition(body);
                if !matches!(body, EventBody::PlantDefined(_)) {
                    self.rules_changed(sequence);
                }
                Vec::new()
            }
            EventBody::StockMoved(moved) => {
                match moved.cancels {
                    Some(cancelled) => {
                        let original =
                            self.production.movements.remove(&cancelled.sequence).expect("it is cancelled once");
                        let opposite = (original.kind, original.to, original.from, original.asset, original.quantity);
                        assert_eq!((cancelled.kind, moved.from, moved.to, moved.asset, moved.quantity), opposite);
                    }
                    None => _ = self.production.movements.insert(sequence, (**moved).clone()),
                }
                self.stock_moved(moved)
            }
            EventBody::LotsMoved(_)
            | EventBody::BlockedStock(_)
            | EventBody::PartsReleased(_)
            | EventBody::LotsResolved(_) => Vec::new(),
            EventBody::IssuedLotReleased(released) => {
                assert!(self.production.orders.contains_key(&released.work_order) && self.is_tracked(released.asset));
                Vec::new()
            }
            EventBody::LotSet(set) => {
                assert!(self.is_tracked(set.terms.asset));
                assert!(set.terms.expires.is_some() || !set.terms.expired);
                self.production.lot_terms.insert((set.terms.asset, set.terms.number), set.terms);
                Vec::new()
            }
            EventBody::LotExpired(expired) => {
                let known = self.production.lot_terms.get_mut(&(expired.terms.asset, expired.terms.number));
                let known = known.expect("the lot has an expiry date");
                assert!(known.expires.is_some() && !known.expired, "a lot expires only once: {known:?}");
                known.expired = true;
                assert_eq!(*known, expired.terms);
                Vec::new()
            }
            EventBody::WorkOrderCreated(created) => {
                self.created(sequence, created.order);
                self.ordered(sequence, created.order.plan);
                Vec::new()
            }
            EventBody::WorkOrderReleased(released) => self.released(released.order, &released.lines, &released.yields),
            EventBody::WorkOrderChanged(changed) => self.changed(changed),
            EventBody::MaterialsIssued(issued) => {
                let open = self.at_work(issued.order.id);
                assert!(!issued.materials.is_empty() || open.lines.iter().all(|line| line.outstanding() == 0));
                let mut changes = Vec::new();
                self.consume(issued.order.id, &issued.materials, &mut changes);
                self.finish(issued.order, &mut changes);
                changes
            }
            EventBody::WorkOrderReplanned(replanned) => self.replanned(replanned),
            EventBody::MaterialsChanged(changed) => self.materials_changed(changed),
            EventBody::CompletionUndone(undone) => self.undone(undone),
            EventBody::MaterialsReturned(returned) => self.returned(returned.order, returned.material),
            EventBody::ReservationLost(lost) => self.reservation_lost(lost),
            EventBody::MaterialsMissing(missing) => {
                let open = &self.production.orders[&missing.work_order];
                assert!(!missing.materials.is_empty() && !open.order.held);
                Vec::new()
            }
            EventBody::OperationReported(reported) => self.reported(reported),
            EventBody::WorkOrderCompleted(completed) => self.completed(completed),
            other => unreachable!("{other:?} is not a production event"),
        };
        expect(postings, &changes);
    }

    fn definition(&mut self, body: &EventBody) {
        let production = &mut self.production;
        match body {
            EventBody::PlantDefined(new) => {
                for id in [new.production, new.scrap, new.adjustment] {
                    let is_debit_normal = self.accounting.descriptions.get(&id).is_some_and(|it| it.is_debit_normal());
                    let account = self.accounts.get_mut(&id).expect("known");
                    assert!(account.keeps_no_lots || self.level >= 5 && is_debit_normal);
                    account.keeps_no_lots = true;
                }
                assert!(new.locations.iter().all(|location| !self.accounts[location].keeps_no_lots));
                let mut others = production.plants.values().filter(|plant| plant.plant != new.plant);
                assert!(others.clone().all(|plant| plant.name != new.name), "plant names must be unique");
                assert!(!others.any(|plant| plant.locations.iter().any(|own| new.locations.contains(own))));
                production.plants.insert(new.plant, new.clone());
            }
            EventBody::CalendarSet(set) => {
                assert!(production.plants.contains_key(&set.plant));
                production.calendars.insert(set.plant, set.clone());
            }
            EventBody::ItemDefined(new) => {
                self.master_data.fine_costs.remove(&new.asset);
                if let Some(old) = production.items.insert(new.asset, new.clone()) {
                    assert_eq!((old.currency, old.lot_tracked), (new.currency, new.lot_tracked));
                } else if new.lot_tracked {
                    let had = self.balances.iter().any(|((_, asset), held)| *asset == new.asset && held.posted != 0);
                    assert!(!had, "lot tracking must start before any stock exists");
                }
            }
            EventBody::BomDefined(new) => {
                assert!(production.boms.insert((new.product, new.version), DefineBom::clone(new)).is_none());
                assert!(!production.reaches(new.product, new.product), "{new:?} creates a cycle");
            }
            other => unreachable!("{other:?} is not a definition"),
        }
    }

    fn stock_moved(&self, moved: &StockMoved) -> Changes {
        let StockMoved { kind, location, from, to, asset, quantity, counted, lot, .. } = *moved;
        let plant_of = |account: AccountId| {
            let mut plants = self.production.plants.values();
            plants
                .find(|plant| plant.locations.contains(&account))
                .unwrap_or_else(|| panic!("{account} is not a location"))
        };
        match kind {
            StockMoveKind::Receipt => drop(plant_of(to)),
            StockMoveKind::Cancellation => drop(plant_of(location)),
            StockMoveKind::Issue | StockMoveKind::Return => drop(plant_of(from)),
            StockMoveKind::Scrap => assert_eq!(to, plant_of(from).scrap),
            StockMoveKind::Move => drop((plant_of(from), plant_of(to))),
            StockMoveKind::Disassembly => assert!([from, to].contains(&plant_of(location).production)),
            StockMoveKind::Adjustment | StockMoveKind::Count => {
                let other = if from == location { to } else { from };
                assert_eq!(other, plant_of(location).adjustment);
                let before = self.held(location, asset).posted;
                let there = counted.filter(|_| lot.is_none()).map(|counted| counted.0 as i64);
                assert!(there.is_none_or(|there| there == before), "the balance must equal the count: {moved:?}");
            }
        }
        assert!([from, to].contains(&location) && counted.is_some() == (kind == StockMoveKind::Count));
        assert!(quantity.0 > 0 || moved.cancels.map_or(kind, |original| original.kind) == StockMoveKind::Count);
        if quantity.0 == 0 {
            return Vec::new();
        }
        self.check_allowed(to, asset);
        let amount = quantity.0 as i64;
        vec![(from, asset, -amount, 0), (to, asset, amount, 0)]
    }

    fn created(&mut self, sequence: Sequence, order: WorkOrder) {
        assert_eq!(order.id.0, sequence.0, "a work order's id is the sequence of its creation");
        assert_eq!((order.state, order.held, order.parts), (WorkOrderState::Planned, false, 0));
        assert_eq!((order.done(), order.cost), (0, 0));
        let bom = &self.production.boms[&(order.product, order.version)];
        assert_eq!(bom.product, order.product);
        let plant = &self.production.plants[&order.plant];
        assert!(plant.locations.contains(&order.location) && plant.locations.contains(&order.output));
        let open = OpenOrder {
            order,
            lines: Vec::new(),
            yields: Vec::new(),
            operations: Vec::new(),
            lots: BTreeMap::new(),
            deviations: BTreeMap::new(),
        };
        assert!(self.production.orders.insert(order.id, open).is_none());
    }

    fn released(&mut self, order: WorkOrder, lines: &[Requirement], yields: &[OrderYield]) -> Changes {
        let mut open = self.production.orders[&order.id].clone();
        assert!(!open.order.held);
        if open.order.state == WorkOrderState::Planned {
            let bom = &self.production.boms[&(order.product, order.version)];
            let (required, yields) = self.production.explode(bom, &order);
            open.yields = yields;
            let nothing = Quantity(0);
            open.lines = required
                .iter()
                .map(|&(component, quantity)| Requirement {
                    component,
                    required: Quantity(quantity),
                    reserved: nothing,
                    issued: nothing,
                    cost: 0,
                })
                .collect();
            open.operations = vec![(0, 0); bom.operations.len()];
            open.order.state = WorkOrderState::Released;
            open.order.parts = (open.lines.len() + open.yields.len() + open.operations.len()) as u32;
        }
        let mut yields: Vec<_> = yields.iter().map(|it| (it.asset, it.quantity.0, it.per.0)).collect();
        yields.sort_unstable();
        assert_eq!(yields, open.yields, "the by-products must match the bill and its phantoms");
        assert_eq!(lines.len(), open.lines.len());
        // Adopt the ledger's order of the lines.
        let index = |line: &Requirement| lines.iter().position(|new| new.component == line.component);
        open.lines.sort_by_key(index);
        let mut changes = Vec::new();
        for (old, new) in open.lines.iter_mut().zip(lines) {
            let held = new.reserved.0.checked_sub(old.reserved.0).expect("a release must not reduce a reservation");
            assert!(held <= old.short(), "{new:?} reserves more than it needs");
            changes.push((order.location, old.component, 0, held as i64));
            old.reserved = new.reserved;
            assert_eq!(old, new);
        }
        self.production.orders.insert(order.id, open);
        self.expect_order(order);
        changes
    }

    fn changed(&mut self, changed: &WorkOrderChanged) -> Changes {
        let WorkOrderChanged { order, change } = *changed;
        let mut changes = Vec::new();
        let open = self.production.orders.get_mut(&order.id).expect("open");
        let state = open.order.state;
        match change {
            WorkOrderChange::Start => {
                assert_eq!((state, open.order.held), (WorkOrderState::Released, false));
                open.order.state = WorkOrderState::InProgress;
            }
            WorkOrderChange::Hold => assert!(!std::mem::replace(&mut open.order.held, true)),
            WorkOrderChange::Resume => assert!(std::mem::replace(&mut open.order.held, false)),
            WorkOrderChange::Close => {
                assert!(matches!(state, WorkOrderState::InProgress | WorkOrderState::Completed));
                open.order.state = WorkOrderState::Closed;
            }
            WorkOrderChange::Cancel => {
                assert_ne!(state, WorkOrderState::Completed);
                open.order.state = WorkOrderState::Cancelled;
            }
        }
        if matches!(change, WorkOrderChange::Close | WorkOrderChange::Cancel) {
            open.release_reservations(&mut changes);
            assert_eq!(open.order, order);
            self.production.orders.remove(&order.id);
            self.production.ended += 1;
        } else {
            self.expect_order(order);
        }
        changes
    }

    /// Reduces a reservation whose stock was written off.
    fn reservation_lost(&mut self, lost: &ReservationLost) -> Changes {
        let ReservationLost { order, line, lost } = lost;
        let open = self.production.orders.get_mut(&order.id).expect("open");
        let own = open.lines.iter_mut().find(|own| own.component == line.component).expect("required");
        own.reserved.0 = own.reserved.0.checked_sub(lost.0).expect("the lost quantity was reserved");
        assert!(lost.0 > 0 && own == line);
        self.expect_order(*order);
        vec![(order.location, line.component, 0, -(lost.0 as i64))]
    }

    /// Asserts that work on the order is allowed, marks the order as in progress and returns it.
    fn at_work(&mut self, id: WorkOrderId) -> &mut OpenOrder {
        let makes_more = self.level >= 2;
        let open = self.production.orders.get_mut(&id).expect("open");
        assert!(!open.order.held, "no work is allowed on an order on hold");
        let continued =
            makes_more && (open.order.state, open.order.over_issue) == (WorkOrderState::Completed, OverIssue::Warn);
        let at_work = matches!(open.order.state, WorkOrderState::Released | WorkOrderState::InProgress);
        assert!(at_work || continued, "{open:?}");
        open.order.state = WorkOrderState::InProgress;
        open
    }

    /// Moves materials from stock into production, using the order's reservation first.
    fn consume(&mut self, id: WorkOrderId, materials: &[MaterialMoved], changes: &mut Changes) {
        let costs: Vec<i128> = materials.iter().map(|moved| self.cost(moved)).collect();
        let open = self.production.orders.get_mut(&id).expect("open");
        let order = &mut open.order;
        let production = self.production.plants[&order.plant].production;
        for (moved, cost) in materials.iter().zip(costs) {
            let quantity = moved.quantity.0;
            let line = open.lines.iter_mut().find(|line| line.component == moved.component).expect("required");
            assert_eq!(moved.over.0, quantity.saturating_sub(line.outstanding()));
            assert!(moved.over.0 == 0 || order.over_issue == OverIssue::Warn);
            let held = quantity.min(line.reserved.0);
            line.reserved.0 -= held;
            line.issued.0 += quantity;
            assert_eq!(moved.cost, cost);
            line.cost += cost;
            order.cost += cost;
            changes.push((order.location, moved.component, -(quantity as i64), -(held as i64)));
            changes.push((production, moved.component, quantity as i64, 0));
        }
    }

    fn returned(&mut self, order: WorkOrder, moved: MaterialMoved) -> Changes {
        self.check_allowed(order.location, moved.component);
        let production = self.production.plants[&order.plant].production;
        let open = self.production.orders.get_mut(&order.id).expect("open");
        assert!(matches!(open.order.state, WorkOrderState::InProgress | WorkOrderState::Completed));
        let line = open.lines.iter_mut().find(|line| line.component == moved.component).expect("required");
        let kept = line.issued.0.checked_sub(moved.quantity.0).expect("a return must not exceed the issue");
        // The material that stays issued keeps its share of the cost, rounded down. The returned material takes the
        // rest of the cost.
        let (kept_of, issued) = (i128::from(kept), i128::from(line.issued.0));
        let cost = line.cost / issued * kept_of + line.cost % issued * kept_of / issued;
        assert_eq!((moved.cost, moved.over.0), (line.cost - cost, 0));
        (line.issued, line.cost) = (Quantity(kept), cost);
        open.order.cost -= moved.cost;
        self.expect_order(order);
        let amount = moved.quantity.0 as i64;
        vec![(production, moved.component, -amount, 0), (order.location, moved.component, amount, 0)]
    }

    fn reported(&mut self, reported: &OperationReported) -> Changes {
        let OperationReported { order, operation, good, scrap, materials, by_products } = reported;
        let production = self.production.plants[&order.plant].production;
        let index = *operation as usize;
        let makes_more = self.level >= 2;
        let open = self.at_work(order.id);
        let most =
            if makes_more && open.order.over_issue == OverIssue::Warn { u64::MAX } else { open.order.quantity.0 };
        let reached = if index == 0 { most } else { open.operations[index - 1].0 };
        let done = &mut open.operations[index];
        (done.0, done.1) = (done.0 + good.0, done.1 + scrap.0);
        assert!(done.0 + done.1 <= reached && good.0 + scrap.0 > 0, "operations must be reported in order");
        let mut changes = Vec::new();
        for (asset, quantity) in open.yielded(scrap.0, by_products) {
            changes.push((production, asset, -(quantity as i64), 0));
            changes.push((order.output, asset, quantity as i64, 0));
        }
        open.order.lost.0 += scrap.0;
        self.consume(order.id, materials, &mut changes);
        self.check_backflush(order.id);
        self.finish(*order, &mut changes);
        changes
    }

    fn completed(&mut self, completed: &WorkOrderCompleted) -> Changes {
        let WorkOrderCompleted { order, good, scrap, loss, materials, by_products, .. } = completed;
        let plant = self.production.plants[&order.plant].clone();
        self.check_allowed(order.output, order.product);
        let open = self.at_work(order.id);
        let before = open.came_through();
        let units = good.0 + scrap.0 + loss.0;
        assert!(units > 0);
        if let Some((through, _)) = open.operations.last() {
            assert!(before + units <= *through, "completions must not exceed the output of the last operation");
        }
        let yielded = open.yielded(units, by_products);
        open.order.completed.0 += good.0;
        open.order.scrapped.0 += scrap.0;
        open.order.lost.0 += loss.0;
        let (good, scrap) = (good.0 as i64, scrap.0 as i64);
        let mut changes = vec![
            (plant.production, order.product, -good - scrap, 0),
            (order.output, order.product, good, 0),
            (plant.scrap, order.product, scrap, 0),
        ];
        for (asset, quantity) in yielded {
            changes.push((plant.production, asset, -(quantity as i64), 0));
            changes.push((order.output, asset, quantity as i64, 0));
        }
        self.consume(order.id, materials, &mut changes);
        self.check_backflush(order.id);
        self.finish(*order, &mut changes);
        changes
    }

    fn undone(&mut self, undone: &CompletionUndone) -> Changes {
        let CompletionUndone { order, good, scrap, loss, by_products, .. } = undone;
        let plant = self.production.plants[&order.plant].clone();
        let open = self.production.orders.get_mut(&order.id).expect("open");
        assert!(matches!(open.order.state, WorkOrderState::InProgress | WorkOrderState::Completed));
        let less = |all: &mut Quantity, part: &Quantity| {
            all.0 = all.0.checked_sub(part.0).expect("an undo must not exceed the completed quantity");
        };
        less(&mut open.order.completed, good);
        less(&mut open.order.scrapped, scrap);
        less(&mut open.order.lost, loss);
        open.order.state = WorkOrderState::InProgress;
        let yielded = open.yielded(good.0 + scrap.0 + loss.0, by_products);
        let (good, scrap) = (good.0 as i64, scrap.0 as i64);
        let mut changes = vec![
            (plant.production, order.product, good + scrap, 0),
            (order.output, order.product, -good, 0),
            (plant.scrap, order.product, -scrap, 0),
        ];
        for (asset, quantity) in yielded {
            changes.push((plant.production, asset, quantity as i64, 0));
            changes.push((order.output, asset, -(quantity as i64), 0));
        }
        self.finish(*order, &mut changes);
        changes
    }

    /// Asserts that a backflush consumed the materials of all finished units.
    fn check_backflush(&self, id: WorkOrderId) {
        let open = &self.production.orders[&id];
        let (done, quantity) = (open.order.done(), open.order.quantity.0);
        let due = |line: &Requirement| (u128::from(line.required.0) * u128::from(done)).div_ceil(quantity.into());
        let consumed = open.lines.iter().all(|line| u128::from(line.issued.0) >= due(line));
        assert!(!open.order.backflush || open.order.lost.0 == done || consumed);
    }

    /// Releases the reservations of an order that has nothing left to make.
    fn finish(&mut self, order: WorkOrder, changes: &mut Changes) {
        let makes_more = self.level >= 2;
        let open = self.production.orders.get_mut(&order.id).expect("open");
        let (done, quantity) = (open.order.done(), open.order.quantity.0);
        assert!(done <= quantity || makes_more && open.order.over_issue == OverIssue::Warn);
        if done >= quantity {
            open.order.state = WorkOrderState::Completed;
            open.release_reservations(changes);
        }
        self.expect_order(order);
    }

    fn expect_order(&self, order: WorkOrder) {
        assert_eq!(self.production.orders[&order.id].order, order, "an event must carry the order's new state");
    }

    /// Returns the numbers of an account's lots of an asset.
    pub fn lots_of(&self, account: AccountId, asset: AssetId) -> Vec<Code> {
        let lots = self.production.lots.keys().filter(|(owner, of, _)| (*owner, *of) == (account, asset));
        lots.map(|(_, _, number)| *number).collect()
    }

    /// Returns an account's balance of an asset.
    pub fn held(&self, account: AccountId, asset: AssetId) -> FoldBalance {
        self.balances.get(&(account, asset)).copied().unwrap_or_default()
    }
}

impl OpenOrder {
    fn release_reservations(&mut self, changes: &mut Changes) {
        for line in &mut self.lines {
            let reserved = std::mem::take(&mut line.reserved);
            changes.push((self.order.location, line.component, 0, -(reserved.0 as i64)));
        }
    }

    /// Checks `by_products` against the yield of `units` more units. Good, scrapped and lost units all count, and the
    /// cumulative yield is rounded down to whole units.
    fn yielded(&self, units: u64, by_products: &[ByProduct]) -> Vec<(AssetId, u64)> {
        let before = self.order.done();
        let mut expected: BTreeMap<AssetId, u64> = BTreeMap::new();
        for &(asset, quantity, per) in &self.yields {
            let share = |units: u64| (u128::from(quantity) * u128::from(units) / u128::from(per)) as u64;
            *expected.entry(asset).or_default() += share(before + units) - share(before);
        }
        expected.retain(|_, quantity| *quantity > 0);
        let yielded: Vec<_> = by_products.iter().map(|by| (by.asset, by.quantity.0)).collect();
        let each_once: BTreeMap<AssetId, u64> = yielded.iter().copied().collect();
        assert_eq!(each_once, expected, "by-products must be the cumulative yield in whole units");
        assert_eq!(each_once.len(), yielded.len());
        yielded
    }

    fn came_through(&self) -> u64 {
        self.order.done() - self.operations.iter().map(|(_, scrap)| scrap).sum::<u64>()
    }
}
