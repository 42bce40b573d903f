//! Releasing work orders: determining their material requirements and reserving them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::boms::BomEntry;
use super::hooks::PlantsHooks;
use super::records::{OperationProgress, OrderYield, Progress, Requirement, WorkOrder, WorkOrderPart};
use super::work_orders::ACTIVE_STATES;
use super::{EXPLOSION_MAX, Plants};
use crate::base::{Context, LedgerOf};
use crate::command::{ByProduct, ReleaseWorkOrder};
use crate::event::{EventBody, StockMoved, WorkOrderReleased};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AssetId, Quantity, WorkOrderState};

/// An order's material requirements and by-products.
pub(super) struct OrderParts {
    pub lines: Vec<Requirement>,
    pub yields: Vec<OrderYield>,
}

/// A new reservation of one component.
pub(super) struct Hold {
    quantity: i64,
    /// The movements that first bring the component to the order's location.
    pub staged: Vec<StockMoved>,
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Reserves an order's outstanding, unreserved materials. This is all or nothing unless a partial release is
    /// requested. Releasing an order again reserves stock that has arrived since the previous release. Materials that
    /// are short in the order's location are [staged](super::staging) from other locations.
    pub(crate) fn release_work_order(
        &mut self,
        release: &ReleaseWorkOrder,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let slot = self.find_work_order(release.work_order)?;
        let mut order = self.plants.workable(slot, &[WorkOrderState::Planned, ACTIVE_STATES[0], ACTIVE_STATES[1]])?;
        self.active_account(order.location)?;
        let is_new = order.state == WorkOrderState::Planned;
        let OrderParts { mut lines, yields } = self.plants.parts_to_release(slot)?;
        let mut holds = Vec::with_capacity(lines.len());
        for line in &lines {
            holds.push(self.check_hold(&order, line, release.partial, cx)?);
        }
        self.check_staged_lots(&holds)?;

        for (line, hold) in lines.iter_mut().zip(&holds) {
            line.reserved.0 += hold.quantity.unsigned_abs();
        }
        if is_new {
            order.state = WorkOrderState::Released;
            let bom = self.plants.work_orders.entries[slot].bom;
            let fresh = OperationProgress { good: Quantity(0), scrap: Quantity(0) };
            let operations = vec![fresh; self.plants.boms[bom].operations.len()];
            self.add_parts(slot, &mut order, &lines, &yields, &operations);
        } else {
            self.put_lines(slot, &lines);
        }
        for moved in holds.iter().flat_map(|hold| &hold.staged) {
            self.put_goods(moved.clone(), cx);
        }
        for (line, Hold { quantity, .. }) in lines.iter().zip(holds) {
            if quantity != 0 {
                self.hold_component(&order, line.component, quantity, cx);
            }
        }
        self.put_order(slot, order);
        self.emit(EventBody::WorkOrderReleased(Box::new(WorkOrderReleased { order, lines, yields })), cx);
        Ok(())
    }

    /// Determines how much of a line can be reserved now, and the movements needed for that.
    fn check_hold(
        &self,
        order: &WorkOrder,
        line: &Requirement,
        partial: bool,
        cx: &Context<'_>,
    ) -> Result<Hold, Rejection> {
        let short = i64::try_from(line.short()).map_err(|_| Rejection::Overflow)?;
        let available = self.usable(order.location, line.component);
        let staged = self.staging_moves(order, line.component, short.saturating_sub(available), cx);
        let more = staged.iter().map(|moved| moved.quantity.0 as i64).sum::<i64>();
        if partial {
            // Incoming stock must first cover any overdraft in the location.
            let free = self.unreserved(order.location, line.component) + i128::from(more);
            return Ok(Hold { quantity: free.clamp(0, short.into()) as i64, staged });
        }
        let owner = self.known_account(order.location)?;
        let asset = self.books.known_asset(line.component)?;
        self.check_spend(owner, asset, short - more, cx)?;
        Ok(Hold { quantity: short, staged })
    }

    fn hold_component(&mut self, order: &WorkOrder, component: AssetId, hold: i64, cx: &mut Context<'_>) {
        let balance = self.balance_of(order.location, component);
        self.post(balance, 0, hold, cx);
    }

    /// Stores those of an order's lines that changed.
    pub(super) fn put_lines(&mut self, slot: Slot, lines: &[Requirement]) {
        for (index, line) in lines.iter().enumerate() {
            let part = self.plants.work_orders.entries[slot].lines[index];
            let old = self.plants.work_orders.line_mut(part);
            if old != line {
                *old = *line;
                self.touch(Table::WorkOrderPart, part);
            }
        }
    }

    /// Adds lines, yields and operations to an order.
    pub(super) fn add_parts(
        &mut self,
        slot: Slot,
        order: &mut WorkOrder,
        lines: &[Requirement],
        yields: &[OrderYield],
        operations: &[OperationProgress],
    ) {
        let (lines, yields) = (lines.iter().copied().map(Progress::Line), yields.iter().copied().map(Progress::Yield));
        let parts = lines.chain(yields).chain(operations.iter().copied().map(Progress::Operation));
        for (index, part) in (0..).zip(parts) {
            let orders = &mut self.plants.work_orders;
            let at = orders.parts.insert(WorkOrderPart { work_order: order.id, index, part });
            orders.attach(slot, at);
            self.touch(Table::WorkOrderPart, at);
            order.parts = index + 1;
        }
    }
}

/// Adds a by-product to an order's yields. For a phantom's by-product, `phantom` is a pair: the required quantity of
/// the phantom, and the work order.
fn add_yield(
    yields: &mut Vec<OrderYield>,
    by_product: &ByProduct,
    output: Quantity,
    phantom: Option<(u64, &WorkOrder)>,
) -> Result<(), Rejection> {
    let ByProduct { asset, quantity } = *by_product;
    let by_runs = OrderYield { asset, quantity, per: output };
    let more = match phantom {
        None => by_runs,
        Some((needed, order)) => {
            let quantity = by_runs.of(needed).map(Quantity).ok_or(Rejection::Overflow)?;
            OrderYield { asset, quantity, per: order.quantity }
        }
    };
    if more.quantity == Quantity(0) {
        return Ok(());
    }
    match yields.iter_mut().find(|existing| (existing.asset, existing.per) == (asset, more.per)) {
        Some(existing) => existing.quantity = Quantity(sum_of(existing.quantity.0, more.quantity.0)?),
        None => yields.push(more),
    }
    Ok(())
}

/// Adds to the requirement for a component.
fn require(lines: &mut Vec<Requirement>, component: AssetId, quantity: u64) -> Result<(), Rejection> {
    let Some(line) = lines.iter_mut().find(|line| line.component == component) else {
        let (required, nothing) = (Quantity(quantity), Quantity(0));
        lines.push(Requirement { component, required, reserved: nothing, issued: nothing, cost: 0 });
        return Ok(());
    };
    line.required = Quantity(sum_of(line.required.0, quantity)?);
    Ok(())
}

/// Adds two 63-bit quantities, failing if the sum does not fit in 63 bits.
pub(super) fn sum_of(one: u64, other: u64) -> Result<u64, Rejection> {
    i64::try_from(one + other).map(i64::unsigned_abs).map_err(|_| Rejection::Overflow)
}

impl Plants {
    /// Returns an order's requirements and by-products, whether or not it has been released.
    pub(super) fn parts_to_release(&self, slot: Slot) -> Result<OrderParts, Rejection> {
        let order = &self.work_orders.entries[slot].order;
        if order.state == WorkOrderState::Planned { self.requirements(order) } else { Ok(self.parts_of(slot)) }
    }

    /// Returns an order's by-products and its requirements, one per component, in order of first appearance.
    ///
    /// A phantom is replaced by its lines once its total quantity in the order is known, so its setup and rounding
    /// apply once. The phantom's by-products belong to the order too, because a phantom is never stocked and is
    /// therefore made within the order. SAP treats a phantom's by-products (lines with a negative quantity) in the same
    /// way, and [`mrp`](super::mrp) uses the same rule. A phantom's yield is based on its total quantity in the order,
    /// and is posted in proportion to the order's units.
    pub(super) fn requirements(&self, order: &WorkOrder) -> Result<OrderParts, Rejection> {
        let items = &self.items;
        let mut lines: Vec<Requirement> = Vec::new();
        let mut yields: Vec<OrderYield> = Vec::new();
        // The phantoms still to expand. Those with more levels below them come first, so parents precede components.
        let mut phantoms: BTreeMap<(Reverse<u32>, Slot), u64> = BTreeMap::new();
        let bom = self.boms.slot((order.product, order.version)).ok_or(Rejection::UnknownBom)?;
        let (own, mut next) = (bom, Some((bom, order.quantity.0)));
        let mut line_total = 0;
        while let Some((bom, quantity)) = next {
            let entry: &BomEntry = &self.boms[bom];
            let is_phantom = bom != own;
            for by_product in &entry.by_products {
                add_yield(&mut yields, by_product, entry.bom.output, is_phantom.then_some((quantity, order)))?;
            }
            line_total += entry.lines.len();
            if line_total.max(yields.len()) > EXPLOSION_MAX {
                return Err(Rejection::BomTooLarge);
            }
            for line in entry.lines.iter().filter(|line| order.optional || !line.optional) {
                let needed = line.needed(quantity, entry.bom.output.0).ok_or(Rejection::Overflow)?;
                let component = self.known_item(line.component)?;
                if items[component].item.phantom {
                    let sum = phantoms.entry((Reverse(items[component].levels), component)).or_default();
                    *sum = sum_of(*sum, needed)?;
                } else {
                    require(&mut lines, line.component, needed)?;
                }
            }
            next = match phantoms.pop_first() {
                None => None,
                Some(((_, phantom), quantity)) => {
                    Some((self.bom_in_effect(phantom, order.due).ok_or(Rejection::UnknownBom)?, quantity))
                }
            };
        }
        Ok(OrderParts { lines, yields })
    }

    /// Returns a copy of an order's current requirements.
    pub(super) fn lines_of(&self, slot: Slot) -> Vec<Requirement> {
        let orders = &self.work_orders;
        orders.entries[slot].lines.iter().map(|&part| *orders.line(part)).collect()
    }

    /// Returns a copy of an order's current requirements and by-products.
    pub(super) fn parts_of(&self, slot: Slot) -> OrderParts {
        let orders = &self.work_orders;
        let yields = orders.entries[slot].yields.iter().map(|&part| *orders.order_yield(part)).collect();
        OrderParts { lines: self.lines_of(slot), yields }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, BomLine, CompleteWorkOrder, CreateWorkOrder, DefineBom, DefineItem, NewOrder};
    use crate::fixture::{ANN, ISSUER, USD, limit, transfer};
    use crate::shop::{AXLE, BOX, CART, DUST, GLUE, SHELF, Shop, WHEEL, WORKS, bom, cart, item, line};
    use crate::types::{BomVersion, Day, Side, WorkOrderId};

    fn release(work_order: WorkOrderId, partial: bool) -> Body {
        Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial })
    }

    fn required(shop: &Shop, id: WorkOrderId) -> Vec<(AssetId, u64, u64)> {
        let view = shop.ledger.work_order(id).expect("the work order is open");
        view.lines.iter().map(|line| (line.component, line.required.0, line.reserved.0)).collect()
    }

    #[test]
    fn release_is_all_or_nothing_unless_partial() {
        let mut shop = Shop::stocked();
        let id = shop.create(cart(6));
        // 20 wheels are in stock and 24 are needed.
        assert_eq!(shop.expect_rejection(release(id, false)), Rejection::InsufficientAvailable);
        shop.accept(release(id, true));
        assert_eq!(required(&shop, id), [(WHEEL, 24, 20), (AXLE, 12, 12), (GLUE, 7, 7)]);
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, WHEEL, 3)));
        assert_eq!(shop.expect_rejection(release(id, false)), Rejection::InsufficientAvailable);
        shop.accept(release(id, true));
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, WHEEL, 3)));
        shop.accept(release(id, false));
        assert_eq!(required(&shop, id)[0], (WHEEL, 24, 24));
        assert_eq!(shop.balance(SHELF, WHEEL), (26, 24));
    }

    #[test]
    fn an_order_and_a_seller_race_for_the_same_units() {
        let mut shop = Shop::stocked();
        let market = shop.open_market(WHEEL);
        let sell = |quantity| Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Sell, quantity, 10) });
        shop.accept(sell(18));
        let id = shop.create(cart(1));
        assert_eq!(shop.expect_rejection(release(id, false)), Rejection::InsufficientAvailable);
        shop.accept(Body::Transfer(transfer(ISSUER, ANN, WHEEL, 2)));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, 2, 5) }));
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, USD, 100)));
        // The bought units settle into the same balance that the work order reserves from.
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Buy, 2, 5) }));
        shop.accept(release(id, false));
        assert_eq!(shop.expect_rejection(sell(1)), Rejection::InsufficientAvailable);
        assert_eq!(shop.balance(SHELF, WHEEL), (22, 22));
    }

    #[test]
    fn phantoms_are_expanded_and_components_merged() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineItem(DefineItem { phantom: true, ..item(CART) }));
        let optional = BomLine { optional: true, ..line(GLUE, 5) };
        // Two lines each require a cart, but the carts' glue is rounded only once.
        let lines = vec![line(WHEEL, 1), line(CART, 1), optional, line(AXLE, 3), line(CART, 1)];
        shop.accept(Body::DefineBom(Box::new(bom(BOX, lines))));
        let boxed = |optional| CreateWorkOrder { product: BOX, optional, ..cart(1) };
        let id = shop.create(boxed(false));
        shop.accept(release(id, false));
        assert_eq!(required(&shop, id), [(WHEEL, 9, 9), (AXLE, 7, 7), (GLUE, 3, 3)]);
        let id = shop.create(boxed(true));
        shop.accept(release(id, true));
        assert_eq!(required(&shop, id)[1], (GLUE, 8, 6));
    }

    #[test]
    fn phantom_by_products_are_fixed_at_release() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineItem(DefineItem { phantom: true, ..item(CART) }));
        let dust = |quantity| vec![ByProduct { asset: DUST, quantity: Quantity(quantity) }];
        let (version, from, output) = (BomVersion(2), Day(2), Quantity(2));
        let cart_of = bom(CART, vec![line(WHEEL, 2)]);
        shop.accept(Body::DefineBom(Box::new(DefineBom {
            version,
            from,
            output,
            by_products: dust(3),
            ..cart_of.clone()
        })));
        // Each box needs one cart and yields one unit of dust. Five carts yield seven more.
        shop.accept(Body::DefineBom(Box::new(DefineBom { by_products: dust(1), ..bom(BOX, vec![line(CART, 1)]) })));
        let id = shop.release(CreateWorkOrder { product: BOX, quantity: Quantity(5), ..cart(1) });
        let yields = |shop: &Shop| {
            let view = shop.ledger.work_order(id).expect("the work order is open");
            view.yields.iter().map(|it| (it.asset, it.quantity.0, it.per.0)).collect::<Vec<_>>()
        };
        assert_eq!(yields(&shop), [(DUST, 1, 1), (DUST, 7, 5)]);
        let (version, from) = (BomVersion(3), Day(3));
        shop.accept(Body::DefineBom(Box::new(DefineBom { version, from, by_products: dust(90), ..cart_of })));
        shop.accept(release(id, false));
        assert_eq!(yields(&shop), [(DUST, 1, 1), (DUST, 7, 5)]);
        let done: Vec<i64> = (0..5)
            .map(|_| {
                let (good, nothing) = (Quantity(1), Quantity(0));
                let complete = CompleteWorkOrder {
                    work_order: id,
                    good,
                    scrap: nothing,
                    loss: nothing,
                    lot: None,
                    missing_issues: None,
                };
                shop.accept(Body::CompleteWorkOrder(complete));
                shop.balance(SHELF, DUST).0
            })
            .collect();
        assert_eq!(done, [2, 4, 7, 9, 12]);
        shop.ledger.check_invariants().expect("the invariants hold");
    }

    #[test]
    fn product_can_also_be_a_by_product_of_its_phantom() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineItem(DefineItem { phantom: true, ..item(CART) }));
        let by_products = vec![ByProduct { asset: BOX, quantity: Quantity(1) }];
        let (version, from) = (BomVersion(2), Day(2));
        shop.accept(Body::DefineBom(Box::new(DefineBom {
            version,
            from,
            by_products,
            ..bom(CART, vec![line(WHEEL, 1)])
        })));
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, 1)]))));
        let id = shop.release(CreateWorkOrder { product: BOX, ..cart(2) });
        let (good, nothing) = (Quantity(2), Quantity(0));
        let complete =
            CompleteWorkOrder { work_order: id, good, scrap: nothing, loss: nothing, lot: None, missing_issues: None };
        shop.accept(Body::CompleteWorkOrder(complete));
        assert_eq!((shop.balance(SHELF, BOX).0, shop.balance(WORKS, BOX).0), (4, -4));
    }

    #[test]
    fn an_order_keeps_the_version_it_began_with() {
        let mut shop = Shop::stocked();
        let id = shop.create(cart(1));
        let (version, from) = (BomVersion(2), Day(2));
        shop.accept(Body::DefineBom(Box::new(DefineBom { version, from, ..bom(CART, vec![line(WHEEL, 3)]) })));
        shop.accept(release(id, false));
        assert_eq!(required(&shop, id)[0], (WHEEL, 4, 4));
        let next = shop.create(cart(1));
        shop.accept(release(next, false));
        assert_eq!(required(&shop, next), [(WHEEL, 3, 3)]);
    }

    #[test]
    fn order_with_oversized_phantom_requirements_is_rejected() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineItem(DefineItem { phantom: true, ..item(CART) }));
        let most = CreateWorkOrder::QUANTITY_MAX.0;
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, most / 4 + 1)]))));
        let of = |version| CreateWorkOrder { product: BOX, version: Some(BomVersion(version)), ..cart(1) };
        assert_eq!(shop.expect_rejection(Body::CreateWorkOrder(of(1))), Rejection::Overflow);
        // The sum of all lines exceeds the maximum order quantity, but no single component's requirement does.
        let lines = vec![line(CART, most / 4), line(GLUE, most / 2)];
        shop.accept(Body::DefineBom(Box::new(DefineBom { version: BomVersion(2), from: Day(9), ..bom(BOX, lines) })));
        shop.create(of(2));
    }

    #[test]
    fn oversized_explosion_is_rejected_at_release() {
        let mut shop = Shop::stocked();
        shop.accept(Body::DefineItem(DefineItem { phantom: true, ..item(CART) }));
        shop.accept(Body::DefineBom(Box::new(bom(BOX, vec![line(CART, 1); DefineBom::LINES_MAX]))));
        let id = shop.create(CreateWorkOrder { product: BOX, ..cart(1) });
        assert_eq!(shop.expect_rejection(release(id, true)), Rejection::BomTooLarge);
    }
}
