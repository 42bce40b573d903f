//! The invariants that hold in every state, regardless of the commands that produced it.

use super::accounts::AccountEntry;
use super::records::Pending;
use super::{Deadline, Due, HEADER_SLOT, Ledger};
use crate::command::Pricing;
use crate::state::{RecordKey, Table};
use crate::table::Slot;
use crate::types::{AccountState, Amount, Day, FeeRate, Phase, Quantity, Sequence, Side};
use crate::venue::{ACCRUED_MAX, OrderEntry, reservation};

/// A violated invariant. The ledger could not have produced such a state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenInvariant {
    /// The record that violates the invariant.
    pub key: RecordKey,
    /// A description of the violation.
    pub reason: String,
}

impl std::fmt::Display for BrokenInvariant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?} record {}: {}", self.key.table, self.key.slot, self.reason)
    }
}

impl std::error::Error for BrokenInvariant {}

pub fn broken(table: Table, slot: Slot, reason: impl Into<String>) -> BrokenInvariant {
    BrokenInvariant { key: RecordKey { table, slot }, reason: reason.into() }
}

/// Returns early with a violation if the condition does not hold.
macro_rules! ensure {
    ($condition:expr, $table:ident, $slot:expr, $($reason:tt)+) => {
        if !$condition {
            return Err($crate::ledger::broken($crate::Table::$table, $slot, format!($($reason)+)));
        }
    };
}
pub(crate) use ensure;

impl Ledger {
    /// Checks the whole state, in time proportional to its size:
    ///
    /// - Every asset sums to zero, and its debt matches its balances and is in range.
    /// - `reserved` is the sum of the reservations of open orders, pending transfers and transactions, work orders and
    ///   trade reports.
    /// - No balance exceeds its limit, unless it is an issuer's, or a trade cancellation or a forced transaction overdrew it.
    /// - No book is crossed during continuous trading, every queue is in priority order, and every total matches the
    ///   orders.
    /// - Every order reserves exactly the required amount, and filled plus open does not exceed the ordered quantity.
    /// - Frozen and closed accounts have no open orders, and closed accounts have only zero balances.
    /// - Closed periods have ended.
    /// - The archive's volumes are consecutive, and each horizon is the end of a volume.
    /// - Locations, lots and work orders satisfy the invariants in `plants/invariants.rs`.
    /// - The deadlines match the open orders, pending transfers and transactions, lots, timers and trade reports, and
    ///   are in the future.
    ///
    /// # Errors
    /// Returns the first violated invariant.
    pub fn check_invariants(&self) -> Result<(), BrokenInvariant> {
        let mut held = vec![0_i128; self.balances.entries.len() as usize];
        self.check_trading_terms()?;
        self.check_orders(&mut held)?;
        self.check_pendings(&mut held)?;
        self.check_production(&mut held)?;
        self.check_reports(&mut held)?;
        self.check_balances(&held)?;
        self.check_sums()?;
        self.check_accounts()?;
        self.check_books()?;
        self.check_market_controls()?;
        self.check_indications()?;
        self.check_positions()?;
        self.check_archive()?;
        self.check_administrators()?;
        let is_past = self.header.closed_through.is_none_or(|day| day < Day::of(self.header.time));
        ensure!(is_past, Header, HEADER_SLOT, "the last closed day has not ended yet");
        self.check_deadlines()
    }

    fn check_orders(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, entry) in self.orders.entries.iter() {
            self.check_order(slot, entry)?;
            held[entry.reservation_slot as usize] += i128::from(entry.order.reserved.0);
        }
        Ok(())
    }

    fn check_order(&self, slot: Slot, entry: &OrderEntry) -> Result<(), BrokenInvariant> {
        let order = &entry.order;
        let market = self.markets.find(order.market);
        let market = market.ok_or_else(|| broken(Table::Order, slot, "unknown market"))?;
        ensure!(order.id.0 <= self.header.sequence.0, Order, slot, "order id {} is in the future", order.id);
        ensure!(order.priority <= self.header.sequence, Order, slot, "priority is in the future");
        ensure!(order.waits() || order.priority.0 >= order.id.0, Order, slot, "priority predates the order");
        ensure!(
            (order.waits() || order.has_stop_leg()) == self.orders.stops.contains_key(&slot),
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
            order
                .limit()
                .is_some_and(|price| price.0 > 0 && (price.0.is_multiple_of(tick) || self.is_protected_stop(order))),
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
        let by_ids = [self.orders.slot(order.id), self.orders.slot_by_client_id(order.account, order.client_order_id)];
        ensure!(by_ids == [Some(slot); 2], Order, slot, "order {} is not indexed by its ids", order.id);
        let balance = &self.balances.entries[entry.reservation_slot];
        let key = (balance.balance.account, balance.asset);
        ensure!(key == (order.account, market.given(order.side)), Order, slot, "reservation is in the wrong balance");
        Ok(())
    }

    fn check_pendings(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, entry) in self.pendings.entries.iter() {
            let pending = &entry.pending;
            ensure!(pending.sequence <= self.header.sequence, Pending, slot, "sequence is in the future");
            ensure!(self.pendings.is_listed(slot), Pending, slot, "not listed under both of its accounts");
            if pending.is_leg() {
                self.check_leg(slot, pending)?;
            } else {
                let is_valid = pending.amount > Amount(0) && pending.posted == Amount(0);
                ensure!(is_valid, Pending, slot, "amount is not positive, or the transfer has captures");
                ensure!(self.pendings.slot(pending.id) == Some(slot), Pending, slot, "not indexed by its id");
            }
            if pending.amount == Amount(0) {
                continue;
            }
            let balance = self.balances.entries.slot((pending.debit, pending.asset));
            let balance = balance.ok_or_else(|| broken(Table::Pending, slot, "debit balance is missing"))?;
            held[balance as usize] += i128::from(pending.amount.0);
        }
        Ok(())
    }

    fn check_leg(&self, slot: Slot, leg: &Pending) -> Result<(), BrokenInvariant> {
        let total = leg.amount.0.checked_add(leg.posted.0);
        ensure!(leg.amount.min(leg.posted) >= Amount(0) && total.is_some(), Pending, slot, "amount is out of range");
        let legs = self.pendings.legs(leg.id);
        let is_placed = legs.get(usize::from(leg.leg) - 1) == Some(&slot) && self.pendings.slot(leg.id).is_none();
        ensure!(is_placed, Pending, slot, "a leg of the transaction is missing or duplicated");
        let first = &self.pendings.entries[legs[0]].pending;
        ensure!(first.expires_at == leg.expires_at, Pending, slot, "the transaction's legs expire at different times");
        Ok(())
    }

    fn check_reports(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, AccountEntry { account, .. }) in (0..).zip(self.accounts.iter()) {
            for (_, asset, amount) in self.report_holds(account.id) {
                let balance = self.balances.entries.slot((account.id, asset));
                let balance = balance.ok_or_else(|| broken(Table::Account, slot, "a report's balance is missing"))?;
                held[balance as usize] += i128::from(amount.0);
            }
        }
        Ok(())
    }

    fn check_balances(&self, held: &[i128]) -> Result<(), BrokenInvariant> {
        for ((slot, entry), &held) in (0..).zip(self.balances.entries.iter()).zip(held) {
            let balance = &entry.balance;
            let reserved = balance.reserved;
            ensure!(i128::from(reserved.0) == held, Balance, slot, "{reserved} is reserved, but holds total {held}");
            let is_unlimited = || {
                self.accounts.find(balance.account).is_some_and(|owner| {
                    owner.issues_goods() || owner.is_unlimited(entry.may_issue, balance.credit_limit)
                })
            };
            let available = i128::from(balance.posted.0) - i128::from(reserved.0);
            let in_credit = available >= -i128::from(balance.credit_limit.0)
                || self.lowest_overdraft(balance.account, balance.asset).is_some_and(|it| available >= it.0.into());
            ensure!(
                in_credit || is_unlimited(),
                Balance,
                slot,
                "available balance {available} exceeds the credit limit"
            );
            ensure!(balance.last_posting <= self.header.sequence, Balance, slot, "last posting is in the future");
            let any = balance.last_posting > Sequence(0);
            ensure!((balance.postings > 0) == any, Balance, slot, "last posting and posting count disagree");
        }
        Ok(())
    }

    fn check_sums(&self) -> Result<(), BrokenInvariant> {
        let mut sums = vec![(0_i128, 0_i128); self.assets.len() as usize];
        for entry in self.balances.entries.iter() {
            let posted = i128::from(entry.balance.posted.0);
            let (sum, debt) = &mut sums[entry.asset as usize];
            *sum += posted;
            *debt += (i128::from(entry.balance.reserved.0) - posted).max(0);
        }
        for (slot, (sum, debt)) in (0..).zip(sums) {
            ensure!(sum == 0, Asset, slot, "asset sums to {sum} instead of zero");
            let tracked = self.balances.debt(slot);
            ensure!(i128::from(tracked) == debt, Asset, slot, "debt is {debt}, but is tracked as {tracked}");
            ensure!(debt <= i128::from(i64::MAX), Asset, slot, "debt is out of range");
        }
        Ok(())
    }

    fn check_accounts(&self) -> Result<(), BrokenInvariant> {
        let (mut orders, mut pendings) = (0, 0);
        for (slot, entry) in (0..).zip(self.accounts.iter()) {
            self.check_account(slot, entry)?;
            orders += entry.orders.len() as usize;
            pendings += entry.pendings.len() as usize;
        }
        let lost = (orders, pendings) != (self.orders.entries.len(), self.pendings.entries.len());
        ensure!(!lost, Header, HEADER_SLOT, "an order or pending transfer is missing from its account's list");
        Ok(())
    }

    fn check_account(&self, slot: Slot, entry: &AccountEntry) -> Result<(), BrokenInvariant> {
        let id = entry.account.id;
        let state = entry.account.state;
        let may_trade = state == AccountState::Active;
        ensure!(may_trade || entry.orders.len() == 0, Account, slot, "account {id} is {state:?} but has open orders");
        let is_empty = || self.balances(id).all(|balance| (balance.posted, balance.reserved) == (Amount(0), Amount(0)));
        ensure!(
            state != AccountState::Closed || is_empty(),
            Account,
            slot,
            "closed account {id} has a nonzero balance"
        );
        if entry.orders.head().is_none() && entry.pendings.head().is_none() {
            return Ok(());
        }
        let own_orders = self.orders(id).all(|order| order.account == id);
        ensure!(own_orders && self.orders(id).is_sorted_by_key(|order| order.id), Account, slot, "invalid order list");
        let own_pendings = self.pendings(id).all(|pending| pending.debit == id);
        let in_order = self.pendings(id).is_sorted_by_key(|pending| pending.sequence);
        ensure!(own_pendings && in_order, Account, slot, "invalid pending transfer list");
        Ok(())
    }

    fn check_books(&self) -> Result<(), BrokenInvariant> {
        let mut orders = 0;
        for (slot, entry) in (0..).zip(self.markets.iter()) {
            for side in [Side::Buy, Side::Sell] {
                let side = entry.book.side(side);
                side.check(&self.orders).map_err(|reason| broken(Table::Market, slot, reason))?;
                orders += side.slots(&self.orders).count();
            }
            orders += entry.stops.len();
            let [bid, ask] = [Side::Buy, Side::Sell].map(|side| entry.book.side(side).best_price());
            let trades = entry.market.phase == Phase::Continuous && !entry.market.is_uncrossing;
            let is_crossed = trades && bid.zip(ask).is_some_and(|(bid, ask)| bid >= ask);
            ensure!(!is_crossed, Market, slot, "book is crossed: bid {bid:?}, ask {ask:?}");
            let scheduled = self.schedule.of(entry.market.id).count();
            ensure!(
                scheduled == usize::from(entry.market.scheduled),
                Market,
                slot,
                "wrong number of scheduled phase changes"
            );
            let active = self.active_account(entry.market.fee_account).is_ok();
            ensure!(active, Market, slot, "fee account is not active");
        }
        orders += self.reached.len();
        // Orders with a stop leg are counted twice: in the book and among the stops.
        let twice = self.orders.stops.values().filter(|stop| stop.leg.is_some()).count();
        ensure!(orders == self.orders.entries.len() + twice, Header, HEADER_SLOT, "an order is missing from its book");
        self.check_stops()
    }

    fn check_stops(&self) -> Result<(), BrokenInvariant> {
        for (&slot, stop) in &self.orders.stops {
            let order = &self.orders.entries[slot].order;
            let market = self.markets.find(order.market).map(|entry| entry.market);
            let on_tick = market.is_some_and(|market| stop.is_valid(market.tick));
            let has_leg = stop.leg.and_then(Pricing::limit).unwrap_or_default() == order.leg_price;
            ensure!(has_leg && stop.leg.is_some() != order.waits(), Stop, slot, "stop leg does not match the order");
            ensure!(on_tick && order.id == stop.order, Stop, slot, "invalid stop price or id for order {}", order.id);
            ensure!(stop.reached <= self.header.sequence, Stop, slot, "stop was reached in the future");
        }
        Ok(())
    }

    fn check_deadlines(&self) -> Result<(), BrokenInvariant> {
        let orders = self.orders.entries.iter().filter(|(_, entry)| !self.is_expiry_deferred(&entry.order));
        let orders = orders.filter_map(|(_, entry)| entry.deadline());
        let pendings = self.pendings.entries.iter().filter_map(|(_, entry)| entry.deadline());
        let cancel_timers = self.accounts.iter().filter_map(|AccountEntry { account, .. }| {
            account.cancel_all_at.map(|at| Deadline { at, due: Due::OrdersOf(account.id) })
        });
        let phases = self.schedule.entries.iter().map(|(_, scheduled)| scheduled.deadline());
        let reopenings = self.markets.iter().filter_map(|entry| entry.market.reopening());
        let lots = self.production.lots.terms.deadlines();
        let timers =
            cancel_timers.chain(self.session_deadlines()).chain(self.lease_deadlines()).chain(self.report_deadlines());
        let markets = phases.chain(reopenings).chain(self.random_end_deadlines());
        let mut all = orders.chain(pendings).chain(timers).chain(markets).chain(lots);
        let count = all.try_fold(0, |count, deadline| self.deadlines.contains(&deadline).then_some(count + 1));
        let complete = count == Some(self.deadlines.len());
        ensure!(complete, Header, HEADER_SLOT, "deadlines do not match the orders, pending transfers and lots");
        let overdue = self.deadlines.first().filter(|deadline| deadline.at <= self.header.time);
        ensure!(overdue.is_none(), Header, HEADER_SLOT, "{overdue:?} is overdue");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, Pricing};
    use crate::fixture::{ANN, BOB, Exchange, USD, limit, pending};
    use crate::types::{OrderId, Price, Timestamp};

    /// Builds a state with two orders on each side and a pending transfer, corrupts it, and returns the violation.
    fn check_after(corrupt: impl Fn(&mut Ledger)) -> String {
        let mut exchange = Exchange::new();
        for (price, side) in [(120, Side::Sell), (120, Side::Sell), (90, Side::Buy), (80, Side::Buy)] {
            exchange.enter(limit(ANN, side, 10, price));
        }
        exchange.accept(Body::Transfer(pending(BOB, ANN, USD, 10, Some(99))));
        corrupt(&mut exchange.ledger);
        exchange.ledger.check_invariants().expect_err("the corruption is detected").reason
    }

    fn first_order(ledger: &mut Ledger) -> &mut OrderEntry {
        let slot = ledger.orders.entries.iter().map(|(slot, _)| slot).next().expect("there are orders");
        &mut ledger.orders.entries[slot]
    }

    #[test]
    fn every_corruption_is_detected() {
        let ann_usd = |ledger: &Ledger| ledger.balances.entries.slot((ANN, USD)).expect("Ann has a USD balance");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.balances.corrupt(slot).posted.0 += 1;
        });
        assert!(found.contains("sums to 1"), "{found}");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.balances.corrupt(slot).reserved.0 += 1;
        });
        assert!(found.contains("holds total"), "{found}");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.balances.corrupt(slot).last_posting = ledger.header.sequence.plus(1);
        });
        assert!(found.contains("last posting is in the future"), "{found}");
        let found = check_after(|ledger| first_order(ledger).order.open.0 -= 1);
        assert!(found.contains("requires"), "{found}");
        let found = check_after(|ledger| first_order(ledger).order.filled.0 += 1);
        assert!(found.contains("filled plus open"), "{found}");
        let found = check_after(|ledger| first_order(ledger).order.priority = Sequence(u64::MAX));
        assert!(found.contains("in the future"), "{found}");
        let found = check_after(|ledger| {
            let last = ledger.header.sequence;
            first_order(ledger).order.priority = last;
        });
        assert!(found.contains("after a newer order"), "{found}");
        let found = check_after(|ledger| first_order(ledger).order.id = OrderId(1));
        assert!(found.contains("not indexed by its ids"), "{found}");
        let found = check_after(|ledger| {
            first_order(ledger).order.pricing = Pricing::Limit(Price(80));
        });
        assert!(found.contains("does not belong in the level"), "{found}");
        let found = check_after(|ledger| ledger.deadlines.clear());
        assert!(found.contains("deadlines"), "{found}");
        let found = check_after(|ledger| ledger.header.time = Timestamp(99));
        assert!(found.contains("overdue"), "{found}");
        let found = check_after(|ledger| {
            let slot = ledger.accounts.slot(ANN).expect("Ann's account exists");
            ledger.accounts[slot].account.state = AccountState::Frozen;
        });
        assert!(found.contains("has open orders"), "{found}");
    }
}
