//! The invariants of orders, order books, stops and trade reports.

use super::hooks::VenueHooks;
use super::orders::OrderEntry;
use super::reservation::reservation;
use super::unit_fees::ACCRUED_MAX;
use crate::base::{BrokenInvariant, Deadline, Due, LedgerOf, broken, ensure};
use crate::books::AccountEntry;
use crate::command::Pricing;
use crate::header::HEADER_SLOT;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, FeeRate, Phase, Quantity, Side};

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn check_orders(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, entry) in self.venue.orders.entries.iter() {
            self.check_order(slot, entry)?;
            held[entry.reservation_slot as usize] += i128::from(entry.order.reserved.0);
        }
        Ok(())
    }

    fn check_order(&self, slot: Slot, entry: &OrderEntry) -> Result<(), BrokenInvariant> {
        let order = &entry.order;
        let market = self.venue.markets.find(order.market);
        let market = market.ok_or_else(|| broken(Table::Order, slot, "unknown market"))?;
        ensure!(order.id.0 <= self.header.sequence.0, Order, slot, "order id {} is in the future", order.id);
        ensure!(order.priority <= self.header.sequence, Order, slot, "priority is in the future");
        ensure!(order.waits() || order.priority.0 >= order.id.0, Order, slot, "priority predates the order");
        ensure!(
            (order.waits() || order.has_stop_leg()) == self.venue.orders.stops.contains_key(&slot),
            Order,
            slot,
            "stop record is missing or unexpected"
        );
        ensure!(order.open > Quantity(0), Order, slot, "order {} has no open quantity", order.id);
        let accounted = u128::from(order.filled.0) + u128::from(order.open.0);
        ensure!(accounted <= u128::from(order.quantity.0), Order, slot, "filled plus open exceeds the quantity");
        let is_cut = order.hidden == Quantity(0) || (order.shown() <= order.display && !order.waits());
        ensure!(order.hidden < order.open && is_cut, Order, slot, "invalid displayed or hidden quantity");
        let lot = market.market.lot.0;
        ensure!(
            order.open.0.is_multiple_of(lot) && order.filled.0.is_multiple_of(lot),
            Order,
            slot,
            "quantity is not a multiple of the lot size"
        );
        let tick = market.market.tick.0;
        ensure!(
            order.limit().is_some_and(
                |price| price.0 > 0 && (price.0.is_multiple_of(tick) || self.venue.is_protected_stop(order))
            ),
            Order,
            slot,
            "price is not a positive multiple of the tick size"
        );
        // Earlier fills may have had other rates and another lot size.
        let rate_max = FeeRate::UNIT.unsigned_abs();
        let mut accrued_max = u128::from(order.filled_notional.0.unsigned_abs()) * u128::from(rate_max);
        if market.fractions {
            // Rounding can change each trade by up to one quote unit, and the order has at most one trade per filled
            // base unit.
            accrued_max += u128::from(order.filled.0) * u128::from(FeeRate::UNIT.unsigned_abs());
        }
        if market.unit_fees(order).is_some() {
            accrued_max = ACCRUED_MAX.unsigned_abs();
        }
        ensure!(
            market.accrued(order).unsigned_abs() <= accrued_max,
            Order,
            slot,
            "accrued fee is too large for the fills"
        );
        let needed = reservation(order, market);
        ensure!(Some(order.reserved) == needed, Order, slot, "reserves {}, requires {needed:?}", order.reserved);
        // In a market where price × quantity can be a fraction of a quote unit, a partly filled buy may have a
        // reservation of zero: its earlier fills were rounded up, and that overpayment may cover the open quantity.
        let allows_zero_reservation = market.fractions && order.side == Side::Buy && order.filled > Quantity(0);
        ensure!(order.reserved > Amount(0) || allows_zero_reservation, Order, slot, "order has no reservation");
        let is_named = if entry.is_quote {
            self.venue.terms.quotes.contains(order, slot)
        } else {
            self.venue.orders.slot_by_client_id(order.account, order.client_order_id) == Some(slot)
        };
        let is_indexed = is_named && self.venue.orders.slot(order.id) == Some(slot);
        ensure!(is_indexed, Order, slot, "order {} is not indexed by its ids", order.id);
        let balance = &self.books.balances().entries[entry.reservation_slot];
        let key = (balance.balance.account, balance.asset);
        ensure!(key == (order.account, market.given(order.side)), Order, slot, "reservation is in the wrong balance");
        Ok(())
    }

    pub(crate) fn check_reports(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, AccountEntry { account, .. }) in (0..).zip(self.books.accounts().iter()) {
            for (_, asset, amount) in self.report_holds(account.id) {
                let balance = self.books.balances().entries.slot((account.id, asset));
                let balance = balance.ok_or_else(|| broken(Table::Account, slot, "a report's balance is missing"))?;
                held[balance as usize] += i128::from(amount.0);
            }
        }
        Ok(())
    }

    pub(crate) fn check_order_books(&self) -> Result<(), BrokenInvariant> {
        let mut orders = 0;
        for (slot, entry) in (0..).zip(self.venue.markets.iter()) {
            for side in [Side::Buy, Side::Sell] {
                let side = entry.book.side(side);
                side.check(&self.venue.orders).map_err(|reason| broken(Table::Market, slot, reason))?;
                orders += side.slots(&self.venue.orders).count();
            }
            orders += entry.stops.len();
            let [bid, ask] = [Side::Buy, Side::Sell].map(|side| entry.book.side(side).best_price());
            let trades = entry.market.phase == Phase::Continuous && !entry.market.is_uncrossing;
            let is_crossed = trades && bid.zip(ask).is_some_and(|(bid, ask)| bid >= ask);
            ensure!(!is_crossed, Market, slot, "book is crossed: bid {bid:?}, ask {ask:?}");
            let scheduled = self.venue.schedule.of(entry.market.id).count();
            ensure!(
                scheduled == usize::from(entry.market.scheduled),
                Market,
                slot,
                "wrong number of scheduled phase changes"
            );
            let active = self.active_account(entry.market.fee_account).is_ok();
            ensure!(active, Market, slot, "fee account is not active");
        }
        orders += self.venue.reached.len();
        // Orders with a stop leg are counted twice: in the book and among the stops.
        let twice = self.venue.orders.stops.values().filter(|stop| stop.leg.is_some()).count();
        ensure!(
            orders == self.venue.orders.entries.len() + twice,
            Header,
            HEADER_SLOT,
            "an order is missing from its book"
        );
        self.check_stops()
    }

    fn check_stops(&self) -> Result<(), BrokenInvariant> {
        for (&slot, stop) in &self.venue.orders.stops {
            let order = &self.venue.orders.entries[slot].order;
            let market = self.venue.markets.find(order.market).map(|entry| entry.market);
            let on_tick = market.is_some_and(|market| stop.is_valid(market.tick));
            let has_leg = stop.leg.and_then(Pricing::limit).unwrap_or_default() == order.leg_price;
            ensure!(has_leg && stop.leg.is_some() != order.waits(), Stop, slot, "stop leg does not match the order");
            ensure!(on_tick && order.id == stop.order, Stop, slot, "invalid stop price or id for order {}", order.id);
            ensure!(stop.reached <= self.header.sequence, Stop, slot, "stop was reached in the future");
        }
        Ok(())
    }

    /// Returns the deadlines that the venue's records require.
    pub(crate) fn venue_deadlines(&self) -> impl Iterator<Item = Deadline> {
        let orders = self.venue.orders.entries.iter().filter(|(_, entry)| !self.is_expiry_deferred(&entry.order));
        let orders = orders.filter_map(|(_, entry)| entry.deadline());
        let cancel_timers = self.books.accounts().iter().filter_map(|AccountEntry { account, .. }| {
            account.cancel_all_at.map(|at| Deadline { at, due: Due::OrdersOf(account.id) })
        });
        let phases = self.venue.schedule.entries.iter().map(|(_, scheduled)| scheduled.deadline());
        let reopenings = self.venue.markets.iter().filter_map(|entry| entry.market.reopening());
        let timers = cancel_timers
            .chain(self.venue.session_deadlines())
            .chain(self.venue.lease_deadlines())
            .chain(self.venue.report_deadlines());
        orders.chain(timers).chain(phases).chain(reopenings).chain(self.venue.random_end_deadlines())
    }
}
