//! The stock that a plan can use, by expiry date.
//!
//! A reservation does not refer to a lot. Planning therefore assigns lots to reservations itself. Reservations that do
//! not belong to a work order can be used at any moment, so they get the lots that expire first. Each work order then
//! gets the earliest-expiring lots that are still usable on its start day. If its location can cover part of the
//! reservation only with lots that expire before that day, the work order has a shortage of that part.

use std::collections::BTreeMap;

use super::RequirementsError;
use crate::base::LedgerOf;
use crate::books::records::Balance;
use crate::plants::Plants;
use crate::plants::hooks::PlantsHooks;
use crate::plants::mrp::{NEVER, PlanError, Stock, StockByExpiry};
use crate::plants::records::{Requirement, WorkOrder};
use crate::types::{AccountId, AssetId, Day, PlantId, Quantity, WorkOrderId, WorkOrderState};

/// A plant's stock, as planning input.
#[derive(Debug, Default)]
pub(super) struct PlantStock {
    /// The stock that is neither reserved nor blocked.
    pub available: Vec<Stock>,
    /// The work orders' reservations of items that have expiry dates.
    pub reservations: BTreeMap<(WorkOrderId, AssetId), Reservation>,
}

/// The effect of expiry dates on a work order's reservation.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reservation {
    /// The quantity that expires before the order starts.
    pub lapsed: u64,
    /// The last day on which the whole rest of the reservation is still usable.
    pub last: Day,
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(super) fn stock_to_plan(
        &self,
        plant: PlantId,
        today: Day,
        items: impl Iterator<Item = AssetId>,
    ) -> Result<PlantStock, RequirementsError> {
        // Stock in a frozen location is not available to any order.
        let locations = self.plant(plant).into_iter().flat_map(|plant| plant.locations.iter().copied());
        let locations: Vec<_> = locations.filter(|location| self.active_account(*location).is_ok()).collect();
        let mut stock = PlantStock::default();
        for item in items {
            let mut dated = StockByExpiry::new();
            let has_terms = self.plants.lots.terms.has_terms_for(item);
            for balance in locations.iter().filter(|_| has_terms).filter_map(|location| self.balance(*location, item)) {
                for (&last, &quantity) in self.unreserved_lots(balance, today, &mut stock.reservations).range(..NEVER) {
                    let sum = dated.entry(last).or_default();
                    *sum = sum.saturating_add(quantity);
                }
            }
            let available = self.stock_without_orders(&locations, item).available().max(0);
            let overflow = |_| RequirementsError::Plan(PlanError::Overflow(item));
            let mut left = i64::try_from(available).map_err(overflow)?.unsigned_abs();
            // If a location has a deficit, the plant's total is less than the sum of its lots. The difference is taken
            // first from the stock without an expiry date, and then from the lots that expire first.
            let lots = dated.into_iter().rev().map(|(last, quantity)| (Some(last), quantity));
            for (expires, quantity) in lots.chain([(None, u64::MAX)]) {
                let quantity = Quantity(quantity.min(left));
                left -= quantity.0;
                stock.available.extend((quantity.0 > 0).then_some(Stock { item, quantity, expires }));
            }
        }
        Ok(stock)
    }

    /// Returns the unreserved stock of a balance, and adds its work orders' reservations to `reservations`.
    fn unreserved_lots(
        &self,
        balance: &Balance,
        today: Day,
        reservations: &mut BTreeMap<(WorkOrderId, AssetId), Reservation>,
    ) -> StockByExpiry {
        let item = balance.asset;
        let mut usable = self.unblocked_lots(balance.account, item);
        let lines = self.plants.requirements_for(balance.account, item);
        let waiting = lines.filter(|(order, line)| line.reserved.0 > 0 && order.state != WorkOrderState::Completed);
        let mut holds: Vec<_> =
            waiting.map(|(order, line)| (order.start.max(today), order.id, line.reserved.0)).collect();
        holds.sort_unstable();
        let held: u64 = holds.iter().map(|(_, _, quantity)| quantity).sum();
        take_first(&mut usable, balance.reserved.0.unsigned_abs().saturating_sub(held));
        let mut expired = StockByExpiry::new();
        for (start, order, quantity) in holds {
            while let Some(lot) = usable.first_entry().filter(|lot| *lot.key() < start) {
                expired.extend([lot.remove_entry()]);
            }
            let last = usable.keys().next().copied().unwrap_or(NEVER);
            let uncovered = quantity - take_first(&mut usable, quantity);
            reservations.insert((order, item), Reservation { lapsed: take_first(&mut expired, uncovered), last });
        }
        usable.append(&mut expired);
        usable
    }

    fn unblocked_lots(&self, location: AccountId, item: AssetId) -> StockByExpiry {
        let mut stock = StockByExpiry::new();
        for lot in self.lots(location, item) {
            let terms = self.lot_terms(item, lot.number);
            if !terms.is_blocked() {
                // The sum cannot overflow, because the lots add up to the balance.
                *stock.entry(terms.expires.unwrap_or(NEVER)).or_default() += lot.quantity.0;
            }
        }
        stock
    }
}

/// Removes up to `quantity` from the stock that expires first. Returns the removed quantity.
fn take_first(stock: &mut StockByExpiry, quantity: u64) -> u64 {
    let mut left = quantity;
    while let Some(mut lot) = stock.first_entry().filter(|_| left > 0) {
        let part = left.min(*lot.get());
        left -= part;
        *lot.get_mut() -= part;
        if *lot.get() == 0 {
            lot.remove();
        }
    }
    quantity - left
}

impl Plants {
    /// Returns the released work orders' requirements for a component in a location.
    pub(super) fn requirements_for(
        &self,
        location: AccountId,
        item: AssetId,
    ) -> impl Iterator<Item = (&WorkOrder, &Requirement)> {
        let orders = &self.work_orders;
        let parts =
            orders.by_component.get(&(location, item)).into_iter().flat_map(|list| list.iter(&orders.of_component));
        parts.map(|part| (&orders.entries[orders.open_slot(orders.parts[part].work_order)].order, orders.line(part)))
    }
}
