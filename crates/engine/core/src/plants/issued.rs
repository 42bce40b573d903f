//! Tracking of the lots issued to a work order.
//!
//! A plant's production account is an issuer and tracks no lots, so the number of stored lots depends only on the stock
//! on hand. But issued material can be returned, and it must return to its original lot, or a recall would miss it. An
//! open order therefore records the lots issued to it, minus returns. Consumed material is not subtracted from this
//! record, because consumption is not posted unit by unit, and even a completed order may return unused material.
//!
//! If a return specifies no lot, lots are returned in reverse order of their last issue, and within one issue the
//! newest lot first. Leftover material normally comes from the most recent issue. Other warehouse systems either
//! require a lot number or use the lot of the issue that is being reversed. This module assumes that a return reverses
//! the last issue.

use std::cmp::Reverse;

use super::Plants;
use super::hooks::PlantsHooks;
use super::lots::{LOTS_MAX, LotPortion};
use super::records::{IssuedLot, WorkOrder};
use crate::base::{LedgerOf, OrderLot};
use crate::event::MaterialMoved;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, Quantity};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Rejects an issue after which the order would hold more than [`LOTS_MAX`] lots of the component. Merging them
    /// would hide a lot from a later quarantine.
    pub(super) fn check_room_for_lots(&self, order: &WorkOrder, issue: &MaterialMoved) -> Result<(), Rejection> {
        if !self.has(Rule::BlocksPropagate) || !self.plants.is_tracked(issue.component) {
            return Ok(());
        }
        let orders = &self.plants.work_orders;
        let held = &orders.entries[orders.open_slot(order.id)].lots;
        let balance = self.books.balances().entries.slot((order.location, issue.component));
        let lots = &self.plants.lots;
        let slots = balance.into_iter().flat_map(|balance| lots.in_issue_order(balance, issue.lot, issue.quantity.0));
        let taken: Vec<_> = slots.map(|slot| &lots.entries()[slot]).collect();
        // Units that are taken on credit form one more lot.
        let is_on_credit = taken.iter().map(|lot| lot.quantity.0).sum::<u64>() < issue.quantity.0;
        let new =
            taken.iter().filter(|lot| !held.contains_key(&(lot.asset, lot.number))).count() + usize::from(is_on_credit);
        let count = held.range(all_of(issue.component)).count() + new;
        if count > LOTS_MAX as usize { Err(Rejection::LotsAboveMax) } else { Ok(()) }
    }

    /// Records the lots of a component that were just moved into production. Below feature level 3, lots beyond
    /// [`LOTS_MAX`] are merged into the most recently issued lot.
    pub(super) fn remember_lots(&mut self, order: &WorkOrder, production: AccountId, component: AssetId) {
        let moved: Vec<LotPortion> = self.plants.transit.moved(component, order.location, production).collect();
        if moved.is_empty() {
            return;
        }
        let issued = self.next_sequence();
        let orders = &self.plants.work_orders;
        let slot = orders.open_slot(order.id);
        let mut count = orders.entries[slot].lots.range(all_of(component)).count();
        let mut last = None;
        for LotPortion { number, since, quantity } in moved {
            let orders = &mut self.plants.work_orders;
            let existing = orders.entries[slot].lots.get(&(component, number)).copied();
            if count >= LOTS_MAX as usize && last.is_none() {
                last = orders.last_issued(slot, component).next();
            }
            let at = existing.or(last);
            let at = match at {
                Some(at) => {
                    let lot = &mut orders.lots[at];
                    lot.quantity.0 += quantity;
                    lot.issued = issued;
                    at
                }
                None => {
                    let (work_order, quantity) = (order.id, Quantity(quantity));
                    let at = orders.lots.insert(IssuedLot { work_order, component, number, since, issued, quantity });
                    orders.entries[slot].lots.insert((component, number), at);
                    orders.by_lot.insert((component, number, work_order));
                    count += 1;
                    at
                }
            };
            self.touch(Table::IssuedLot, at);
        }
    }

    /// Subtracts a return from the order's issued lots, and registers those lots for the postings that follow.
    pub(super) fn return_lots(&mut self, slot: Slot, parts: &[(Slot, u64)]) {
        let production = self.plants.production_of(&self.plants.work_orders.entries[slot].order);
        for &(at, quantity) in parts {
            let orders = &mut self.plants.work_orders;
            let lot = &mut orders.lots[at];
            lot.quantity.0 -= quantity;
            let IssuedLot { work_order, component, number, since, quantity: left, .. } = *lot;
            if left == Quantity(0) {
                orders.lots.remove(at);
                orders.entries[slot].lots.remove(&(component, number));
                self.forget_issued_lot(OrderLot { work_order, asset: component, number });
            }
            self.plants.transit.queue_return(production, component, LotPortion { number, since, quantity });
            self.touch(Table::IssuedLot, at);
        }
    }
}

impl super::work_orders::WorkOrders {
    /// Returns the issued lots of a component, most recent issue first, and within one issue the newest lot first.
    fn last_issued(&self, slot: Slot, component: AssetId) -> impl Iterator<Item = Slot> {
        let mut lots: Vec<Slot> = self.entries[slot].lots.range(all_of(component)).map(|(_, &at)| at).collect();
        lots.sort_unstable_by_key(|&at| Reverse((self.lots[at].issued, self.lots[at].since, self.lots[at].number)));
        lots.into_iter()
    }
}

/// Returns the key range that covers all lots of a component.
pub(super) fn all_of(component: AssetId) -> std::ops::RangeInclusive<(AssetId, Code)> {
    (component, Code::FIRST)..=(component, Code::LAST)
}

impl Plants {
    /// Selects the lots for a return of `quantity`: the specified lot, or the most recently issued lots. Returns none
    /// for a component that is not lot-tracked.
    ///
    /// # Errors
    /// Returns [`Rejection::NotLotTracked`] if a lot is specified for such a component, [`Rejection::LotNotIssued`] if
    /// the order has none of the lot, and [`Rejection::ReturnAboveIssued`] if it has too little.
    pub(super) fn lots_to_return(
        &self,
        slot: Slot,
        component: AssetId,
        number: Option<Code>,
        quantity: Quantity,
    ) -> Result<Vec<(Slot, u64)>, Rejection> {
        self.check_tracked(component, number)?;
        let orders = &self.work_orders;
        if let Some(number) = number {
            let at = orders.entries[slot].lots.get(&(component, number));
            let &at = at.ok_or(Rejection::LotNotIssued)?;
            let in_stock = orders.lots[at].quantity;
            return if quantity > in_stock { Err(Rejection::ReturnAboveIssued) } else { Ok(vec![(at, quantity.0)]) };
        }
        let mut left = quantity.0;
        let mut parts = Vec::new();
        for at in orders.last_issued(slot, component) {
            let part = left.min(orders.lots[at].quantity.0);
            left -= part;
            parts.push((at, part));
            if left == 0 {
                break;
            }
        }
        Ok(parts)
    }
}
