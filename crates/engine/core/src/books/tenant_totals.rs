//! The running totals of each tenant's funds, so that a payment out of its [books](super::tenants) reads no other account.
//!
//! A total has the money that the books own: the available balances that can be spent, the amounts that are held for payees
//! within the books, and the debts of the local accounts. It omits credit, which depends on the caller, and assets with lots,
//! whose blocked part changes without a posting. The totals follow from the rest of the state, and are not stored.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use super::hooks::BooksHooks;
use super::records::Pending;
use super::tenants::{TenantBooks, is_in};
use crate::base::{BrokenInvariant, LedgerOf, ensure};
use crate::table::Slot;
use crate::types::{AccountId, Amount, Sequence};

/// An index into [`TenantTotals::books`].
type BooksNumber = usize;

/// The totals of all tenants.
#[derive(Debug, Default)]
pub(super) struct TenantTotals {
    books: Vec<TenantBooks>,
    numbers: BTreeMap<TenantBooks, BooksNumber>,
    /// The totals, by the slot of their asset.
    totals: BTreeMap<(BooksNumber, Slot), i128>,
    /// What each balance adds to the totals of the books that contain it.
    shares: BTreeMap<Slot, Vec<Share>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Share {
    books: BooksNumber,
    asset: Slot,
    /// The part of the balance's reservations that is held for payees within the books.
    held_inside: i128,
    funds: i128,
}

impl TenantTotals {
    /// Takes a balance out of the totals, and returns its shares.
    pub fn remove(&mut self, balance: Slot) -> Vec<Share> {
        let shares = self.shares.remove(&balance).unwrap_or_default();
        shares.iter().for_each(|share| self.add_to_total(share, -share.funds));
        shares
    }

    fn insert(&mut self, balance: Slot, shares: Vec<Share>) {
        shares.iter().for_each(|share| self.add_to_total(share, share.funds));
        self.shares.insert(balance, shares);
    }

    fn add_to_total(&mut self, share: &Share, change: i128) {
        *self.totals.entry((share.books, share.asset)).or_default() += change;
    }
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Returns the funds of the books in an asset, without credit, or `None` if the asset has lots.
    pub(super) fn own_funds_of_books(&self, books: &TenantBooks, asset: Slot) -> Option<i128> {
        let TenantTotals { numbers, totals, .. } = &self.books.tenant_totals;
        (!self.books.balances.tracks_lots(asset)).then(|| totals.get(&(numbers[books], asset)).copied().unwrap_or(0))
    }

    /// Computes the totals of a ledger that has been restored.
    pub(crate) fn count_all_books(&mut self) {
        let all: Vec<TenantBooks> = self.books.local_accounts.all_books().cloned().collect();
        let new: Vec<&TenantBooks> = all.iter().filter(|books| self.number_books(books)).collect();
        new.into_iter().for_each(|books| self.count_accounts_in(books));
    }

    /// Starts the totals of books that have got a local account, unless they have had one.
    pub(super) fn count_books(&mut self, books: &TenantBooks) {
        if self.number_books(books) {
            self.count_accounts_in(books);
        }
    }

    /// Gives books a number. Returns whether they are new.
    fn number_books(&mut self, books: &TenantBooks) -> bool {
        let totals = &mut self.books.tenant_totals;
        let is_new = !totals.numbers.contains_key(books);
        if is_new {
            totals.numbers.insert(books.clone(), totals.books.len());
            totals.books.push(books.clone());
        }
        is_new
    }

    fn count_accounts_in(&mut self, books: &TenantBooks) {
        for account in self.accounts_in(books).collect::<Vec<_>>() {
            let owner = self.known_account(account).expect("accounts are never removed");
            self.balance_slots(owner).into_iter().for_each(|balance| self.count_balance(balance));
        }
    }

    /// Adds an account that has just got its name, and the amounts that are held for it.
    pub(super) fn count_named_account(&mut self, owner: Slot) {
        if self.books.tenant_totals.books.is_empty() {
            return;
        }
        self.balance_slots(owner).into_iter().for_each(|balance| self.count_balance(balance));
        let (account, pendings) = (self.books.accounts[owner].account.id, &self.books.pendings);
        let incoming = pendings.involving(account, true, Sequence(0)..=Sequence(u64::MAX));
        for pending in incoming.map(|slot| pendings.entries[slot].pending).collect::<Vec<_>>() {
            self.count_held(&pending, pending.reserved().0);
        }
    }

    #[inline]
    pub(super) fn count_new_balance(&mut self, balance: Slot) {
        if !self.books.tenant_totals.books.is_empty() {
            self.count_balance(balance);
        }
    }

    /// Updates the totals after an account was frozen or unfrozen.
    pub(super) fn recount_account(&mut self, owner: Slot) {
        if !self.books.tenant_totals.books.is_empty() {
            self.balance_slots(owner).into_iter().for_each(|balance| self.recount(balance));
        }
    }

    /// Updates the totals after a posting to a balance.
    #[inline]
    pub(super) fn recount(&mut self, balance: Slot) {
        if self.books.balances.entries[balance].is_in_tenant_totals {
            self.update_shares(balance, None);
        }
    }

    /// Updates the totals after a hold's reservation has changed by `change`.
    #[inline]
    pub(super) fn count_held(&mut self, hold: &Pending, change: i64) {
        if !self.books.tenant_totals.books.is_empty() && change != 0 {
            let balance =
                self.books.balances.entries.slot((hold.debit, hold.asset)).expect("a reservation has a balance");
            if self.books.balances.entries[balance].is_in_tenant_totals {
                self.update_shares(balance, Some((hold.credit, change)));
            }
        }
    }

    /// `held` is a payee, and the change in the amount that the balance holds for it.
    #[cold]
    fn update_shares(&mut self, balance: Slot, held: Option<(AccountId, i64)>) {
        let mut shares = self.books.tenant_totals.remove(balance);
        for share in &mut shares {
            if let Some((_, change)) = held.filter(|(payee, _)| self.is_inside(*payee, share.books)) {
                share.held_inside += i128::from(change);
            }
            share.funds = self.funds_of(balance, share.held_inside);
        }
        self.books.tenant_totals.insert(balance, shares);
    }

    #[cold]
    fn count_balance(&mut self, balance: Slot) {
        let shares = self.shares_of(balance);
        if !shares.is_empty() {
            self.books.tenant_totals.remove(balance);
            self.books.tenant_totals.insert(balance, shares);
            self.books.balances.add_to_tenant_totals(balance);
        }
    }

    /// Computes a balance's shares from the rest of the state.
    fn shares_of(&self, slot: Slot) -> Vec<Share> {
        let entry = &self.books.balances.entries[slot];
        let (balance, pendings) = (&entry.balance, &self.books.pendings);
        let Some(name) = self.account_name(balance.account).filter(|_| !entry.tracks_lots) else { return Vec::new() };
        let share = |books: &TenantBooks| {
            let books = self.books.tenant_totals.numbers[books];
            let mut held_inside = 0;
            if balance.reserved > Amount(0) {
                let holds = pendings.involving(balance.account, false, Sequence(0)..=Sequence(u64::MAX));
                let holds = holds.map(|slot| &pendings.entries[slot].pending);
                let inside = holds.filter(|hold| hold.asset == balance.asset && self.is_inside(hold.credit, books));
                held_inside = inside.map(|hold| i128::from(hold.reserved().0)).sum();
            }
            Share { books, asset: entry.asset, held_inside, funds: self.funds_of(slot, held_inside) }
        };
        self.books.local_accounts.books_of(name).map(share).collect()
    }

    /// Frozen money does not count, and neither does the debt of an account that is not local, which someone else granted.
    fn funds_of(&self, slot: Slot, held_inside: i128) -> i128 {
        let balance = &self.books.balances.entries[slot].balance;
        let funds = i128::from(balance.available().0) + held_inside;
        let counts = if funds < 0 {
            self.books.local_accounts.contains(balance.account)
        } else {
            self.payer(balance.account).is_ok()
        };
        if counts { funds } else { 0 }
    }

    fn is_inside(&self, account: AccountId, books: BooksNumber) -> bool {
        self.account_name(account).is_some_and(|name| is_in(name, &self.books.tenant_totals.books[books]))
    }

    fn balance_slots(&self, owner: Slot) -> Vec<Slot> {
        self.books.accounts[owner].balances.iter(&self.books.balances.of_account).collect()
    }

    /// Checks that the running totals equal those that a restore would compute.
    pub(crate) fn check_tenant_totals(&self) -> Result<(), BrokenInvariant> {
        let TenantTotals { books, totals, shares, .. } = &self.books.tenant_totals;
        if books.is_empty() {
            return Ok(());
        }
        let mut rest = totals.clone();
        for slot in 0..self.books.balances.entries.len() {
            let counted = shares.get(&slot).map_or(&[][..], Vec::as_slice);
            ensure!(counted == self.shares_of(slot), Balance, slot, "its share of a tenant's totals is out of date");
            counted.iter().for_each(|share| *rest.entry((share.books, share.asset)).or_default() -= share.funds);
        }
        for ((_, asset), difference) in rest {
            ensure!(difference == 0, Asset, asset, "a tenant's total differs from its balances by {difference}");
        }
        Ok(())
    }
}
