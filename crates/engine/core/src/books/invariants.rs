//! The invariants of the books. `held` is the total of each balance's reservations, to which every part adds its own.

use super::Books;
use super::hooks::BooksHooks;
use super::records::Pending;
use crate::base::{BrokenInvariant, LedgerOf, broken, ensure};
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, Sequence};

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn check_pendings(&self, held: &mut [i128]) -> Result<(), BrokenInvariant> {
        for (slot, entry) in self.books.pendings.entries.iter() {
            let pending = &entry.pending;
            ensure!(pending.sequence <= self.header.sequence, Pending, slot, "sequence is in the future");
            ensure!(self.books.pendings.is_listed(slot), Pending, slot, "not listed under both of its accounts");
            if pending.is_leg() {
                self.books.check_leg(slot, pending)?;
            } else {
                let is_valid = pending.amount > Amount(0) && pending.posted == Amount(0);
                ensure!(is_valid, Pending, slot, "amount is not positive, or the transfer has captures");
                ensure!(self.books.pendings.slot(pending.id) == Some(slot), Pending, slot, "not indexed by its id");
            }
            if pending.reserved() == Amount(0) {
                continue;
            }
            let balance = self.books.balances.entries.slot((pending.debit, pending.asset));
            let balance = balance.ok_or_else(|| broken(Table::Pending, slot, "debit balance is missing"))?;
            held[balance as usize] += i128::from(pending.amount.0);
        }
        Ok(())
    }

    pub(crate) fn check_balances(&self, held: &[i128]) -> Result<(), BrokenInvariant> {
        for ((slot, entry), &held) in (0..).zip(self.books.balances.entries.iter()).zip(held) {
            let balance = &entry.balance;
            let reserved = balance.reserved;
            ensure!(i128::from(reserved.0) == held, Balance, slot, "{reserved} is reserved, but holds total {held}");
            let is_unlimited = || {
                self.books.accounts.find(balance.account).is_some_and(|owner| {
                    owner.issues_goods() || owner.is_unlimited(entry.may_issue, balance.credit_limit)
                })
            };
            let available = i128::from(balance.posted.0) - i128::from(reserved.0);
            let in_credit = available >= -i128::from(balance.credit_limit.0)
                || self
                    .books
                    .lowest_overdraft(balance.account, balance.asset)
                    .is_some_and(|it| available >= it.0.into());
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
}

impl Books {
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

    pub(crate) fn check_sums(&self) -> Result<(), BrokenInvariant> {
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
}
