//! Issuing materials from stock to work orders, and returning them.
//!
//! An issue uses the order's reservation first, then available stock. It is valued at the current standard cost without
//! rounding to the currency's smallest unit, so many small issues cost no more than one large issue.

use super::Plants;
use super::hooks::PlantsHooks;
use super::issued::all_of;
use super::items::fits;
use super::lots::LOTS_TAKEN_MAX;
use super::records::{Item, Requirement, WorkOrder, cost_rounded};
use super::work_orders::ACTIVE_STATES;
use crate::base::{Context, LedgerOf};
use crate::command::{IssueMaterials, Material, ReturnMaterials, UnusedMaterials};
use crate::event::{EventBody, MaterialMoved, MaterialsIssued, MaterialsReturned};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, OverIssue, Quantity, WorkOrderState};

/// A fully validated issue of one line.
#[derive(Debug)]
pub struct Issue {
    /// The line's index in the order.
    pub index: usize,
    /// The material issued and its cost.
    pub moved: MaterialMoved,
    /// The part of the quantity that the order had reserved.
    pub held: u64,
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn issue_materials(&mut self, issue: &IssueMaterials, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_work_order(issue.work_order)?;
        let is_late_allowed = self.has(Rule::IssueAfterCompletion);
        let mut order =
            if is_late_allowed { self.reportable_order(slot) } else { self.plants.workable(slot, &ACTIVE_STATES) }?;
        let mut lines = self.plants.lines_of(slot);
        let issues = self.requested_issues(&order, &lines, &issue.materials, cx)?;
        self.check_lot_count(&order, &issues)?;
        order.cost = sum_of_costs(order.cost, &issues)?;
        if order.state == WorkOrderState::Released {
            order.state = WorkOrderState::InProgress;
        }

        self.debit_materials(&order, &mut lines, &issues, cx);
        self.credit_materials(&order, &issues, cx);
        self.remember_unconsumed_lots(&order);
        self.put_lines(slot, &lines);
        self.put_order(slot, order);
        let materials = issues.into_iter().map(|issue| issue.moved).collect();
        self.emit(EventBody::MaterialsIssued(Box::new(MaterialsIssued { order, materials })), cx);
        Ok(())
    }

    /// Validates the requested issues, allowing each component once. If `requested` is empty, issues all outstanding
    /// materials.
    fn requested_issues(
        &self,
        order: &WorkOrder,
        lines: &[Requirement],
        requested: &[Material],
        cx: &Context<'_>,
    ) -> Result<Vec<Issue>, Rejection> {
        if requested.is_empty() {
            let outstanding = lines.iter().enumerate().filter(|(_, line)| line.outstanding() > 0);
            let issues =
                outstanding.map(|(index, line)| self.check_issue(order, line, index, line.outstanding(), None, cx));
            return issues.collect();
        }
        let mut issues: Vec<Issue> = Vec::with_capacity(requested.len().min(lines.len()));
        for material in requested {
            let index = lines.iter().position(|line| line.component == material.component);
            let index = index.ok_or(Rejection::UnknownComponent)?;
            if issues.iter().any(|issue| issue.index == index) {
                return Err(Rejection::ComponentTwice);
            }
            issues.push(self.check_issue(order, &lines[index], index, material.quantity.0, material.lot, cx)?);
        }
        Ok(issues)
    }

    /// Validates an issue of `quantity` for one line.
    pub(super) fn check_issue(
        &self,
        order: &WorkOrder,
        line: &Requirement,
        index: usize,
        quantity: u64,
        lot: Option<Code>,
        cx: &Context<'_>,
    ) -> Result<Issue, Rejection> {
        let issued = line.issued.0.checked_add(quantity).map(Quantity);
        if quantity == 0 || !issued.is_some_and(fits) {
            return Err(Rejection::Overflow);
        }
        let over = quantity.saturating_sub(line.outstanding());
        if over > 0 && order.over_issue == OverIssue::Refuse {
            let figures = [Figure::Requested(quantity.into()), Figure::Maximum(line.outstanding().into())];
            return Err(self.explain_for(Rejection::OverIssue, order.location, line.component, figures, cx));
        }
        let component = line.component;
        let sender = self.active_account(order.location)?;
        let production = self.active_account(self.plants.production_of(order))?;
        self.check_allowed(production, component)?;
        let held = quantity.min(line.reserved.0);
        let asset = self.books.known_asset(component)?;
        self.check_spend(sender, asset, (quantity - held) as i64, cx)?;
        self.check_consumption(sender, asset, quantity - held, cx)?;
        self.check_lot(order.location, component, lot, quantity, cx)?;
        if self.plants.is_blocked(order.location, component, lot) {
            return Err(self.explain_lot(Rejection::LotBlocked, component, lot, cx));
        }
        let cost = self.standard_cost(component, quantity).ok_or(Rejection::Overflow)?;
        let moved = MaterialMoved { component, quantity: Quantity(quantity), over: Quantity(over), lot, cost };
        Ok(Issue { index, moved, held })
    }

    /// Debits materials from stock. Their lots stay in the in-transit queue until [`Self::credit_materials`] credits
    /// the materials.
    pub(super) fn debit_materials(
        &mut self,
        order: &WorkOrder,
        lines: &mut [Requirement],
        issues: &[Issue],
        cx: &mut Context<'_>,
    ) {
        for Issue { index, moved, held } in issues {
            self.plants.transit.name(moved.component, moved.lot);
            let balance = self.balance_of(order.location, moved.component);
            self.post(balance, -(moved.quantity.0 as i64), -(*held as i64), cx);
            let line = &mut lines[*index];
            line.issued.0 += moved.quantity.0;
            line.reserved.0 -= held;
            line.cost += moved.cost;
        }
    }

    /// Credits the debited materials to the production account.
    pub(super) fn credit_materials(&mut self, order: &WorkOrder, issues: &[Issue], cx: &mut Context<'_>) {
        let production = self.plants.production_of(order);
        for Issue { moved, .. } in issues {
            let balance = self.balance_of(production, moved.component);
            self.post(balance, moved.quantity.0 as i64, 0, cx);
            self.remember_lots(order, production, moved.component);
        }
    }

    /// Returns material to stock, at the average cost of the issued units and in the lots that were issued (see
    /// [`issued`](super::issued)).
    pub(crate) fn return_materials(
        &mut self,
        return_command: &ReturnMaterials,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let Material { component, quantity, lot } = return_command.material;
        let slot = self.find_work_order(return_command.work_order)?;
        let order = self.plants.workable(slot, &[WorkOrderState::InProgress, WorkOrderState::Completed])?;
        let lines = self.plants.lines_of(slot);
        let line = lines.iter().find(|line| line.component == component).ok_or(Rejection::UnknownComponent)?;
        if quantity == Quantity(0) {
            return Err(Rejection::Overflow);
        }
        if quantity > line.issued {
            let figures = [Figure::Requested(quantity.0.into()), Figure::Maximum(line.issued.0.into())];
            return Err(self.explain_for(Rejection::ReturnAboveIssued, order.location, component, figures, cx));
        }
        self.check_return(&order, component, quantity, cx)?;
        let lot = self.resolved_lot(lot, cx)?;
        let lots = self.plants.lots_to_return(slot, component, lot, quantity)?;
        self.put_back_material(slot, Material { component, quantity, lot }, &lots, cx);
        self.emit_resolution(cx);
        Ok(())
    }

    /// Rejects ending an order that holds materials which no finished unit has used, or returns them to stock.
    pub(super) fn settle_unused_materials(
        &mut self,
        slot: Slot,
        choice: UnusedMaterials,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let entry = &self.plants.work_orders.entries[slot];
        let order = entry.order;
        // The products of a completed order carry the cost of all its materials.
        if choice == UnusedMaterials::Scrap || order.state != WorkOrderState::InProgress {
            return Ok(());
        }
        let mut returns = Vec::new();
        for Requirement { component, required, issued, .. } in self.plants.lines_of(slot) {
            let used = (u128::from(required.0) * u128::from(order.done())).div_ceil(order.quantity.0.into());
            let quantity = Quantity(issued.0.saturating_sub(u64::try_from(used).unwrap_or(u64::MAX)));
            if quantity.0 == 0 {
                continue;
            }
            if choice == UnusedMaterials::Refuse {
                let figures = [Figure::Available(quantity.0.into())];
                return Err(self.explain_for(Rejection::MaterialsUnused, order.location, component, figures, cx));
            }
            // Only the user knows which of several lots the finished units have used.
            if quantity < issued && entry.lots.range(all_of(component)).nth(1).is_some() {
                return Err(self.explain_lot(Rejection::LotRequired, component, None, cx));
            }
            self.check_return(&order, component, quantity, cx)?;
            let lots = self.plants.lots_to_return(slot, component, None, quantity)?;
            returns.push((Material { component, quantity, lot: None }, lots));
        }
        if returns.iter().map(|(_, lots)| lots.len()).sum::<usize>() > LOTS_TAKEN_MAX {
            return Err(Rejection::LotsAboveMax);
        }
        returns.into_iter().for_each(|(material, lots)| self.put_back_material(slot, material, &lots, cx));
        Ok(())
    }

    fn check_return(
        &self,
        order: &WorkOrder,
        component: AssetId,
        quantity: Quantity,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let production = self.active_account(self.plants.production_of(order))?;
        self.check_allowed(self.active_account(order.location)?, component)?;
        self.check_supply(production, self.books.known_asset(component)?, quantity.0 as i64, cx)
    }

    /// Applies a validated return, in the issued lots that `lots` selects.
    fn put_back_material(&mut self, slot: Slot, material: Material, lots: &[(Slot, u64)], cx: &mut Context<'_>) {
        let Material { component, quantity, lot } = material;
        let mut order = self.plants.work_orders.entries[slot].order;
        let mut lines = self.plants.lines_of(slot);
        let line = lines.iter_mut().find(|line| line.component == component).expect("the component was checked");
        let (kept, issued) = (i128::from(line.issued.0 - quantity.0), i128::from(line.issued.0));
        let cost = line.cost - average(line.cost, kept, issued);
        line.issued.0 -= quantity.0;
        line.cost -= cost;
        order.cost -= cost;
        self.return_lots(slot, lots);
        let [debit, credit] =
            [self.plants.production_of(&order), order.location].map(|it| self.balance_of(it, component));
        self.post(debit, -(quantity.0 as i64), 0, cx);
        self.post(credit, quantity.0 as i64, 0, cx);
        self.put_lines(slot, &lines);
        self.put_order(slot, order);
        let material = MaterialMoved { component, quantity, over: Quantity(0), lot, cost };
        self.emit(EventBody::MaterialsReturned(Box::new(MaterialsReturned { order, material })), cx);
    }

    /// Stores an order, and updates its groups and the on-order totals.
    pub(super) fn put_order(&mut self, slot: Slot, order: WorkOrder) {
        let production = &mut self.plants;
        let before = std::mem::replace(&mut production.work_orders.entries[slot].order, order);
        production.groups.update(slot, &before, &order);
        if before.left() != order.left() {
            production.on_order.forget_made(&before);
            production.on_order.expect_made(&order);
        }
        self.touch(Table::WorkOrder, slot);
    }

    /// Returns the slot of a balance that is about to change.
    pub(super) fn balance_of(&mut self, account: AccountId, asset: AssetId) -> Slot {
        let owner = self.books.accounts().slot(account).expect("accounts are never deleted");
        let asset = self.books.assets().slot(asset).expect("assets are never deleted");
        self.balance_slot(owner, asset)
    }

    /// Returns the standard cost of a quantity, in 10⁻¹² of the currency's smallest unit, or `None` on overflow.
    pub(super) fn standard_cost(&self, component: AssetId, quantity: u64) -> Option<i128> {
        let Item { standard_cost: price, cost_remainder, .. } = self.plants.items.find(component)?.item;
        let unit = 10_i128.checked_pow(u32::from(self.books.assets().find(component)?.scale))?;
        let product = i128::from(quantity).checked_mul(i128::from(price.0))?;
        let rounded = product.checked_mul(WorkOrder::COST_UNIT.checked_div(unit)?)?;
        if cost_remainder == 0 {
            return Some(rounded);
        }
        let per_millionth = WorkOrder::COST_UNIT / i128::from(Item::FINE_COST_UNIT);
        rounded.checked_add((i128::from(quantity) * i128::from(cost_remainder) * per_millionth).div_euclid(unit))
    }
}

/// Adds the cost of the issues to an order's cost.
pub fn sum_of_costs(cost: i128, issues: &[Issue]) -> Result<i128, Rejection> {
    let sum = issues.iter().try_fold(cost, |sum, issue| sum.checked_add(issue.moved.cost));
    // The rounded cost is reported as an `Amount`, so it must fit in 63 bits.
    sum.filter(|sum| i64::try_from(cost_rounded(*sum)).is_ok()).ok_or(Rejection::Overflow)
}

/// Returns `cost × part ÷ whole`, rounded down. `part` must not exceed `whole`.
fn average(cost: i128, part: i128, whole: i128) -> i128 {
    let (quotient, rest) = (cost / whole, cost % whole);
    // `whole` is below 2⁶³, and so are `rest` and `part`, so the product cannot overflow.
    quotient * part + rest * part / whole
}

impl Plants {
    /// Returns the account that receives an order's materials and supplies its products.
    pub(super) fn production_of(&self, order: &WorkOrder) -> AccountId {
        let plant = self.entries.find(order.plant).expect("plants are never deleted");
        plant.plant.production
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, CompleteWorkOrder, CreateAsset, CreateWorkOrder, DefineItem, ReceiveStock};
    use crate::plants::lots::LOTS_MAX;
    use crate::shop::{AXLE, BOX, GLUE, SHELF, SUPPLIER, Shop, WHEEL, WORKS, bom, cart, code, item, line};
    use crate::types::{AssetKind, Price, WorkOrderId};

    fn issue(work_order: WorkOrderId, materials: &[(AssetId, u64)]) -> Body {
        let material = |(component, quantity): &(AssetId, u64)| Material {
            component: *component,
            quantity: Quantity(*quantity),
            lot: None,
        };
        Body::IssueMaterials(IssueMaterials { work_order, materials: materials.iter().map(material).collect() })
    }

    fn return_body(work_order: WorkOrderId, component: AssetId, quantity: u64, lot: Option<&str>) -> Body {
        let material = Material { component, quantity: Quantity(quantity), lot: lot.map(code) };
        Body::ReturnMaterials(ReturnMaterials { work_order, material })
    }

    fn cost(shop: &Shop, id: WorkOrderId) -> i128 {
        shop.ledger.work_order(id).expect("the work order is open").order.cost_rounded()
    }

    #[test]
    fn issue_uses_reserved_then_available_stock() {
        let mut shop = Shop::stocked();
        let id = shop.release(CreateWorkOrder { over_issue: OverIssue::Warn, ..cart(2) });
        shop.accept(issue(id, &[(WHEEL, 10)]));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(WORKS, WHEEL)), ((10, 0), (10, 0)));
        assert_eq!(cost(&shop, id), 20);
        shop.accept(issue(id, &[]));
        assert_eq!((shop.balance(SHELF, AXLE), shop.balance(WORKS, GLUE)), ((8, 0), (3, 0)));
        shop.accept(return_body(id, WHEEL, 3, None));
        assert_eq!((shop.balance(SHELF, WHEEL), cost(&shop, id)), ((13, 0), 14 + 12 + 3));
        assert_eq!(shop.expect_rejection(return_body(id, WHEEL, 8, None)), Rejection::ReturnAboveIssued);
    }

    #[test]
    fn returns_are_valued_at_average_issue_cost() {
        let mut shop = Shop::stocked();
        let id = shop.release(cart(2));
        shop.accept(issue(id, &[(WHEEL, 1)]));
        shop.accept(Body::DefineItem(DefineItem { standard_cost: Price(5), ..item(WHEEL) }));
        shop.accept(issue(id, &[(WHEEL, 2)]));
        assert_eq!(cost(&shop, id), 12);
        shop.accept(return_body(id, WHEEL, 1, None));
        assert_eq!(cost(&shop, id), 8);
        shop.accept(return_body(id, WHEEL, 2, None));
        assert_eq!(cost(&shop, id), 0);
    }

    #[test]
    fn lots_are_issued_and_returned_by_number() {
        let mut shop = Shop::stocked();
        let id = shop.release(cart(2));
        let lot = shop.ledger.lots(SHELF, GLUE).next().expect("there is glue").number;
        let of = |lot| Material { component: GLUE, quantity: Quantity(2), lot: Some(lot) };
        let named = |lot| Body::IssueMaterials(IssueMaterials { work_order: id, materials: vec![of(lot)] });
        assert_eq!(shop.expect_rejection(named(code("NONE"))), Rejection::LotTooSmall);
        shop.accept(named(lot));
        assert_eq!(shop.ledger.lots(WORKS, GLUE).count(), 0, "an issuer tracks no lots");
        shop.accept(return_body(id, GLUE, 1, None));
        let numbers: Vec<String> = shop.ledger.lots(SHELF, GLUE).map(|lot| lot.number.to_string()).collect();
        assert_eq!(numbers, [lot.to_string()]);
    }

    #[test]
    fn returns_use_the_issued_lots() {
        let mut shop = Shop::stocked();
        let receive = |lot| ReceiveStock {
            location: SHELF,
            asset: GLUE,
            quantity: Quantity(2),
            from: SUPPLIER,
            lot: Some(code(lot)),
        };
        let id = shop.release(CreateWorkOrder { over_issue: OverIssue::Warn, ..cart(2) });
        let other = shop.release(CreateWorkOrder { over_issue: OverIssue::Warn, ..cart(2) });
        for lot in ["A", "B", "C"] {
            shop.accept(Body::from(receive(lot)));
        }
        let of = |lot| Material { component: GLUE, quantity: Quantity(2), lot: Some(code(lot)) };
        let issue = |work_order, lot| Body::IssueMaterials(IssueMaterials { work_order, materials: vec![of(lot)] });
        shop.accept(issue(id, "B"));
        shop.accept(issue(id, "A"));
        shop.accept(issue(other, "C"));
        for (lot, quantity, reason) in [
            ("C", 1, Rejection::LotNotIssued),
            ("NONE", 1, Rejection::LotNotIssued),
            ("B", 3, Rejection::ReturnAboveIssued),
        ] {
            assert_eq!(
                shop.expect_rejection(return_body(id, GLUE, quantity, Some(lot))),
                reason,
                "{quantity} of {lot}"
            );
        }
        // The most recently issued lot is returned first, and keeps the sequence at which it entered the ledger.
        shop.accept(return_body(id, GLUE, 3, None));
        let lots = |shop: &Shop| -> Vec<(String, u64)> {
            shop.ledger.lots(SHELF, GLUE).map(|lot| (lot.number.to_string(), lot.quantity.0)).collect()
        };
        let [(_, _), a, b] = &lots(&shop)[..] else { panic!("{:?}", lots(&shop)) };
        assert_eq!((a, b), (&("A".to_owned(), 2), &("B".to_owned(), 1)));
        assert_eq!(
            shop.expect_rejection(return_body(id, GLUE, 1, Some("A"))),
            Rejection::LotNotIssued,
            "lot A is fully returned"
        );
        shop.accept(return_body(id, GLUE, 1, Some("B")));
        assert_eq!(shop.expect_rejection(return_body(id, GLUE, 1, None)), Rejection::ReturnAboveIssued);
        assert_eq!(shop.ledger.plants.work_orders.lots.len(), 1, "the other order still has its lot");
        shop.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn issue_spanning_too_many_lots_must_be_split() {
        let mut shop = Shop::new();
        let parts = [30, 31, 32, 33, 34].map(AssetId);
        for asset in parts {
            let code = code(&format!("PART-{asset}"));
            shop.accept(Body::CreateAsset(CreateAsset { asset, code, scale: 0, kind: AssetKind::Material }));
            shop.accept(Body::DefineItem(DefineItem { lot_tracked: true, ..item(asset) }));
            let unit = ReceiveStock { location: SHELF, asset, quantity: Quantity(1), from: SUPPLIER, lot: None };
            shop.propose(false, vec![Body::from(unit); LOTS_MAX as usize]);
        }
        let each = u64::from(LOTS_MAX);
        shop.accept(Body::DefineBom(Box::new(bom(BOX, parts.map(|part| line(part, each)).to_vec()))));
        let id = shop.release(CreateWorkOrder { product: BOX, backflush: true, ..cart(1) });
        let (good, scrap, loss) = (Quantity(1), Quantity(0), Quantity(0));
        let complete = Body::CompleteWorkOrder(CompleteWorkOrder {
            work_order: id,
            good,
            scrap,
            loss,
            lot: None,
            missing_issues: None,
        });
        assert_eq!(shop.expect_rejection(issue(id, &[])), Rejection::LotsAboveMax);
        assert_eq!(shop.expect_rejection(complete.clone()), Rejection::LotsAboveMax);
        let events = shop.accept(issue(id, &[0, 1, 2, 3].map(|index: usize| (parts[index], each))));
        let Some(EventBody::LotsMoved(lots)) = events.last() else { panic!("no lots") };
        assert_eq!(lots.moves.len() as u64, 4 * each);
        shop.accept(complete);
        assert_eq!(shop.ledger.plants.work_orders.lots.len() as u64, 5 * each, "every issued lot is recorded");
        shop.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn order_holds_no_more_lots_than_it_can_record() {
        let mut shop = Shop::stocked();
        shop.raise();
        let id = shop.release(CreateWorkOrder { over_issue: OverIssue::Warn, ..cart(1) });
        shop.accept(issue(id, &[(GLUE, 9)]));
        let unit = ReceiveStock { location: SHELF, asset: GLUE, quantity: Quantity(1), from: SUPPLIER, lot: None };
        shop.propose(false, vec![Body::from(unit); LOTS_MAX as usize]);
        assert_eq!(shop.expect_rejection(issue(id, &[(GLUE, LOTS_MAX.into())])), Rejection::LotsAboveMax);
        shop.accept(issue(id, &[(GLUE, u64::from(LOTS_MAX) - 1)]));
    }

    #[test]
    fn invalid_commands_get_the_expected_rejection() {
        let mut shop = Shop::stocked();
        let planned = shop.create(cart(1));
        assert_eq!(shop.expect_rejection(issue(planned, &[])), Rejection::WorkOrderInOtherState);
        let id = shop.release(cart(4));
        for (body, reason) in [
            (issue(id, &[(WHEEL, 17)]), Rejection::OverIssue),
            (issue(id, &[(WHEEL, 0)]), Rejection::Overflow),
            (issue(id, &[(WHEEL, 1), (WHEEL, 1)]), Rejection::ComponentTwice),
            (issue(id, &[(crate::fixture::BOLT, 1)]), Rejection::UnknownComponent),
            (return_body(id, WHEEL, 1, None), Rejection::WorkOrderInOtherState),
        ] {
            assert_eq!(shop.expect_rejection(body), reason);
        }
        shop.accept(issue(id, &[(WHEEL, 16)]));
        assert_eq!(shop.expect_rejection(return_body(id, WHEEL, 1, Some("X"))), Rejection::NotLotTracked);
        let warned = shop.release(CreateWorkOrder { over_issue: OverIssue::Warn, ..cart(1) });
        assert_eq!(shop.expect_rejection(issue(warned, &[(WHEEL, 5)])), Rejection::InsufficientAvailable);
    }

    #[test]
    fn prorated_cost_is_exact_at_the_boundaries() {
        let most = i128::MAX / 4;
        let whole = i128::from(i64::MAX);
        assert_eq!((average(most, whole, whole), average(most, 0, whole)), (most, 0));
        assert_eq!(average(10, 1, 3), 3);
    }
}
