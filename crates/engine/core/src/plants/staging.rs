//! Staging: moving materials to the location of the work order that needs them.
//!
//! A plan counts a plant's stock in all its locations. A release therefore covers a shortage in the order's location
//! from the other locations, in the order in which the plant lists them, as stock movements in the same record. Frozen
//! locations supply nothing, and assets that the order's location may not hold are not moved.

use super::hooks::PlantsHooks;
use super::records::WorkOrder;
use super::release::Hold;
use crate::base::{Context, LedgerOf};
use crate::command::{Body, ReleaseWorkOrder};
use crate::event::{EventBody, MaterialsMissing, MissingMaterial, StockMoved};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AssetId, Quantity, StockMoveKind};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the movements that bring up to `wanted` units of a component to the order's location.
    pub(super) fn staging_moves(
        &self,
        order: &WorkOrder,
        component: AssetId,
        wanted: i64,
        cx: &Context<'_>,
    ) -> Vec<StockMoved> {
        let to = order.location;
        let mut staged = Vec::new();
        let may_receive = |owner| self.check_allowed(owner, component).is_ok();
        if wanted <= 0 || !self.has(Rule::StageFromOtherLocations) || !self.active_account(to).is_ok_and(may_receive) {
            return staged;
        }
        let check_outflow = |from, amount| {
            self.check_outflow(
                self.known_account(from)?,
                Some(self.known_account(to)?),
                self.books.known_asset(component)?,
                amount,
                cx,
            )
        };
        let mut found = 0;
        let locations = self.plant(order.plant).into_iter().flat_map(|plant| &plant.locations);
        for &from in locations.filter(|&&from| from != to && self.active_account(from).is_ok()) {
            let part = self.usable(from, component).min(wanted - found);
            // The earlier parts may come from the same books.
            if part > 0 && check_outflow(from, found + part).is_ok() {
                found += part;
                staged.push(StockMoved::new(
                    StockMoveKind::Move,
                    from,
                    [from, to],
                    component,
                    Quantity(part.unsigned_abs()),
                ));
            }
        }
        staged
    }

    /// Rejects movements that span more lots than one record can list.
    pub(super) fn check_staged_lots(&self, holds: &[Hold]) -> Result<(), Rejection> {
        let staged = holds.iter().flat_map(|hold| &hold.staged);
        self.check_lots_taken(staged.map(|moved| (moved.from, moved.asset, moved.quantity)))
    }

    /// After the rejection of a release, emits an event that lists the missing materials.
    pub(crate) fn emit_missing_materials(&mut self, refused: &Body, reason: Rejection, cx: &mut Context<'_>) {
        let Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, .. }) = *refused else { return };
        if reason != Rejection::InsufficientAvailable || !self.has(Rule::ReportShortages) {
            return;
        }
        let materials = self.missing_materials(work_order, cx);
        if !materials.is_empty() {
            let missing = MaterialsMissing { work_order, materials };
            self.emit(EventBody::MaterialsMissing(Box::new(missing)), cx);
        }
    }

    /// Returns the quantities of an order's requirements that no location of the plant can supply.
    fn missing_materials(&self, id: crate::types::WorkOrderId, cx: &Context<'_>) -> Vec<MissingMaterial> {
        let parts = self.find_work_order(id).and_then(|slot| Ok((slot, self.plants.parts_to_release(slot)?)));
        let Ok((slot, parts)) = parts else { return Vec::new() };
        let order = &self.plants.work_orders.entries[slot].order;
        let missing = parts.lines.iter().map(|line| {
            let own = self.spendable(order.location, line.component);
            let wanted = i128::from(line.short()) - own;
            let staged = self.staging_moves(order, line.component, i64::try_from(wanted).unwrap_or(i64::MAX), cx);
            let staged = staged.iter().map(|moved| i128::from(moved.quantity.0)).sum::<i128>();
            let quantity = Quantity(u64::try_from(wanted - staged).unwrap_or(0));
            MissingMaterial { component: line.component, quantity }
        });
        missing.filter(|missing| missing.quantity > Quantity(0)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{MoveStock, ReceiveStock, SetAccountState};
    use crate::shop::{AXLE, GLUE, SHELF, SUPPLIER, Shop, WHEEL, YARD, cart};
    use crate::types::{AccountState, WorkOrderId};

    fn release(work_order: WorkOrderId) -> Body {
        Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: false })
    }

    fn to_yard(asset: AssetId, quantity: u64) -> Body {
        Body::MoveStock(MoveStock { from: SHELF, to: YARD, asset, quantity: Quantity(quantity), lot: None })
    }

    fn missing(shop: &mut Shop, work_order: WorkOrderId) -> Vec<(AssetId, u64)> {
        let events = shop.send(release(work_order)).events;
        assert_eq!(events[0].body.rejection(), Some(Rejection::InsufficientAvailable));
        match events.get(1).map(|event| &event.body) {
            Some(EventBody::MaterialsMissing(it)) => {
                it.materials.iter().map(|it| (it.component, it.quantity.0)).collect()
            }
            other => panic!("expected MaterialsMissing, got {other:?}"),
        }
    }

    #[test]
    fn release_stages_stock_from_other_locations() {
        let mut shop = Shop::stocked();
        shop.accept(to_yard(WHEEL, 15));
        shop.accept(to_yard(GLUE, 9));
        let id = shop.create(cart(4));
        assert_eq!(
            shop.expect_rejection(release(id)),
            Rejection::InsufficientAvailable,
            "feature level 1 has no staging"
        );
        shop.raise();
        shop.accept(release(id));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(YARD, WHEEL)), ((16, 16), (4, 0)));
        assert_eq!((shop.balance(SHELF, GLUE), shop.balance(YARD, GLUE)), ((5, 5), (4, 0)));
    }

    #[test]
    fn partial_release_stages_the_available_stock() {
        let mut shop = Shop::stocked();
        shop.raise();
        shop.accept(to_yard(WHEEL, 15));
        let work_order = shop.create(cart(6));
        assert_eq!(missing(&mut shop, work_order), [(WHEEL, 4)]);
        assert_eq!(shop.balance(YARD, WHEEL), (15, 0), "nothing was moved");
        shop.accept(Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: true }));
        assert_eq!(shop.balance(SHELF, WHEEL), (20, 20));
        let (location, asset, quantity, from) = (YARD, WHEEL, Quantity(9), SUPPLIER);
        shop.accept(Body::from(ReceiveStock { location, asset, quantity, from, lot: None }));
        shop.accept(release(work_order));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(YARD, WHEEL)), ((24, 24), (5, 0)));
    }

    #[test]
    fn frozen_stock_is_not_staged_and_all_shortages_are_listed() {
        let mut shop = Shop::stocked();
        shop.raise();
        shop.accept(to_yard(WHEEL, 15));
        shop.accept(Body::SetAccountState(SetAccountState { account: YARD, state: AccountState::Frozen, lift: false }));
        let id = shop.create(cart(7));
        assert_eq!(missing(&mut shop, id), [(WHEEL, 23), (AXLE, 2)]);
    }
}
