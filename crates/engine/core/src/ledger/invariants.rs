//! The invariants that hold in every state, regardless of the commands that produced it.

use super::Ledger;
use crate::base::{BrokenInvariant, ensure};
use crate::books::AccountEntry;
use crate::header::HEADER_SLOT;
use crate::table::Slot;
use crate::types::{AccountState, Amount, Day};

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
        let mut held = vec![0_i128; self.books.balances().entries.len() as usize];
        self.check_trading_terms()?;
        self.check_orders(&mut held)?;
        self.check_pendings(&mut held)?;
        self.check_production(&mut held)?;
        self.check_reports(&mut held)?;
        self.check_balances(&held)?;
        self.books.check_sums()?;
        self.check_accounts()?;
        self.check_tenant_totals()?;
        self.check_order_books()?;
        self.venue.check_market_controls()?;
        self.check_indications()?;
        self.check_positions()?;
        self.check_archive()?;
        self.access.check_administrators()?;
        let is_past = self.header.closed_through.is_none_or(|day| day < Day::of(self.header.time));
        ensure!(is_past, Header, HEADER_SLOT, "the last closed day has not ended yet");
        self.check_deadlines()
    }

    fn check_accounts(&self) -> Result<(), BrokenInvariant> {
        let (mut orders, mut pendings) = (0, 0);
        for (slot, entry) in (0..).zip(self.books.accounts().iter()) {
            self.check_account(slot, entry)?;
            orders += entry.orders.len() as usize;
            pendings += entry.pendings.len() as usize;
        }
        let lost = (orders, pendings) != (self.venue.orders().entries.len(), self.books.pendings().entries.len());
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

    fn check_deadlines(&self) -> Result<(), BrokenInvariant> {
        let pendings = self.books.pendings().entries.iter().filter_map(|(_, entry)| entry.deadline());
        let mut all = pendings.chain(self.venue_deadlines()).chain(self.plants.plant_deadlines());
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
    use crate::types::{OrderId, Price, Sequence, Side, Timestamp};
    use crate::venue::records::Order;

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

    fn first_order(ledger: &mut Ledger) -> &mut Order {
        let slot = ledger.venue.orders().entries.iter().map(|(slot, _)| slot).next().expect("there are orders");
        ledger.venue.corrupt_order(slot)
    }

    #[test]
    fn every_corruption_is_detected() {
        let ann_usd =
            |ledger: &Ledger| ledger.books.balances().entries.slot((ANN, USD)).expect("Ann has a USD balance");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.books.corrupt_balance(slot).posted.0 += 1;
        });
        assert!(found.contains("sums to 1"), "{found}");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.books.corrupt_balance(slot).reserved.0 += 1;
        });
        assert!(found.contains("holds total"), "{found}");
        let found = check_after(|ledger| {
            let slot = ann_usd(ledger);
            ledger.books.corrupt_balance(slot).last_posting = ledger.header.sequence.plus(1);
        });
        assert!(found.contains("last posting is in the future"), "{found}");
        let found = check_after(|ledger| first_order(ledger).open.0 -= 1);
        assert!(found.contains("requires"), "{found}");
        let found = check_after(|ledger| first_order(ledger).filled.0 += 1);
        assert!(found.contains("filled plus open"), "{found}");
        let found = check_after(|ledger| first_order(ledger).priority = Sequence(u64::MAX));
        assert!(found.contains("in the future"), "{found}");
        let found = check_after(|ledger| {
            let last = ledger.header.sequence;
            first_order(ledger).priority = last;
        });
        assert!(found.contains("after a newer order"), "{found}");
        let found = check_after(|ledger| first_order(ledger).id = OrderId(1));
        assert!(found.contains("not indexed by its ids"), "{found}");
        let found = check_after(|ledger| {
            first_order(ledger).pricing = Pricing::Limit(Price(80));
        });
        assert!(found.contains("does not belong in the level"), "{found}");
        let found = check_after(|ledger| ledger.deadlines.clear());
        assert!(found.contains("deadlines"), "{found}");
        let found = check_after(|ledger| ledger.header.time = Timestamp(99));
        assert!(found.contains("overdue"), "{found}");
        let found = check_after(|ledger| {
            let slot = ledger.books.accounts().slot(ANN).expect("Ann's account exists");
            ledger.books.corrupt_account(slot).state = AccountState::Frozen;
        });
        assert!(found.contains("has open orders"), "{found}");
    }
}
