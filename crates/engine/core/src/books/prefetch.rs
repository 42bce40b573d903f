//! Lookups that use prefetched slots, and the prefetch stages of a transaction (see `ledger/prefetch.rs`).
//!
//! A leg that names its accounts has a longer chain of dependent reads than a transfer, so a fourth stage runs when the
//! transaction starts.

use super::Books;
use super::hooks::BooksHooks;
use crate::base::slots::{Keyed, KeyedTable};
use crate::base::{Context, LEGS_MAX, LedgerOf, RING_SIZE, SideHints, SlotHints};
use crate::command::{AccountRef, Leg};
use crate::prefetch::{prefetch, prefetch_at};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, AssetId};

impl<P: BooksHooks> LedgerOf<P> {
    /// Replaces the hints of each side of the first legs.
    #[inline]
    fn update_legs(
        &mut self,
        index: usize,
        legs: &[Leg],
        step: impl Fn(&Self, &Leg, &AccountRef, SideHints) -> SideHints,
    ) {
        for (number, leg) in legs.iter().take(LEGS_MAX).enumerate() {
            for (side, account) in [&leg.debit, &leg.credit].into_iter().enumerate() {
                self.pipeline.legs[index][number][side] =
                    step(self, leg, account, self.pipeline.legs[index][number][side]);
            }
        }
    }

    /// Stage 1: prefetches the index buckets of the accounts.
    #[inline(never)]
    pub(crate) fn prefetch_leg_indexes(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, account, _| {
            let hash = match account {
                AccountRef::Id(id) => ledger.books.accounts.prefetch(*id),
                AccountRef::Name(name) => ledger.books.names.hashed.prefetch(name),
            };
            SideHints { hash, ..SideHints::default() }
        });
    }

    /// Stage 2: prefetches the accounts.
    #[inline(never)]
    pub(crate) fn prefetch_leg_accounts(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, account, hints| {
            let account = match account {
                AccountRef::Id(_) => ledger.books.accounts.guess(hints.hash),
                AccountRef::Name(_) => ledger
                    .books
                    .names
                    .hashed
                    .guess(hints.hash)
                    .inspect(|slot| ledger.books.accounts.prefetch_slot(*slot)),
            };
            SideHints { account, ..hints }
        });
    }

    /// Stage 3: prefetches the accounts' profiles and the index buckets of the balances.
    #[inline(never)]
    pub(crate) fn prefetch_leg_profiles(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, leg, _, hints| {
            let Some(entry) = hints.account.and_then(|slot| ledger.books.accounts.get(slot)) else { return hints };
            if let Some(profile) = entry.profile() {
                prefetch(&profile.description.name);
            }
            SideHints { hash: ledger.books.balances.entries.prefetch((entry.account.id, leg.asset)), ..hints }
        });
    }

    /// Stage 4: prefetches the long names, which are not inline, and the balances.
    fn prefetch_leg_balances(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, _, hints| {
            let Some(account) = hints.account else { return hints };
            if let Some(name) = ledger.books.name_in(account) {
                prefetch_at(name.as_bytes(), 0);
            }
            let balance = ledger.books.balances.entries.guess(hints.hash).inspect(|slot| ledger.prefetch_mark(*slot));
            SideHints { balance, ..hints }
        });
    }

    /// Returns the debit and credit accounts of a leg of the running transaction, and makes the leg's hints current.
    pub(super) fn resolve_leg(
        &mut self,
        legs: &[Leg],
        number: usize,
        cx: &Context<'_>,
    ) -> Result<(AccountId, AccountId), Rejection> {
        let index = self.pipeline.current % RING_SIZE;
        if number == 0 {
            self.prefetch_leg_balances(index, legs);
        }
        let sides = self.pipeline.legs[index].get(number).copied().unwrap_or_default();
        let (accounts, balances) = (sides.map(|side| side.account), sides.map(|side| side.balance));
        self.pipeline.hints[index] = SlotHints { accounts, balances, ..SlotHints::default() };
        let resolve = |account: &AccountRef, hint: Option<Slot>| match (account, hint) {
            (AccountRef::Name(name), Some(slot)) if self.books.name_in(slot) == Some(name) => {
                Ok(self.books.accounts[slot].account.id)
            }
            _ => self.resolve(account, cx),
        };
        Ok((resolve(&legs[number].debit, accounts[0])?, resolve(&legs[number].credit, accounts[1])?))
    }

    /// Returns the slot of an account.
    #[inline]
    pub(super) fn account_slot(&self, id: AccountId) -> Option<Slot> {
        slot_among(self.pipeline.hints().accounts, &self.books.accounts, id)
    }

    /// Returns the slot of an account's balance in an asset, if the balance exists.
    #[inline]
    pub(super) fn find_balance_slot(&self, key: (AccountId, AssetId)) -> Option<Slot> {
        slot_among(self.pipeline.hints().balances, &self.books.balances.entries, key)
    }
}

/// The number of balances above which prefetching is used, because the state no longer fits in one core's caches. Debug
/// builds prefetch at any size, so that tests verify that prefetching does not affect results.
const BALANCES_MIN: u32 = if cfg!(debug_assertions) { 0 } else { 4_000 };

/// Returns the hinted slot whose record has the key, or falls back to an index lookup.
#[inline]
fn slot_among<T: Keyed>(hints: [Option<Slot>; 2], rows: &KeyedTable<T>, key: T::Key) -> Option<Slot> {
    let found = hints.into_iter().flatten().find(|slot| rows.get(*slot).is_some_and(|row| row.key() == key));
    found.or_else(|| rows.slot(key))
}

impl Books {
    #[inline]
    pub(crate) fn is_large(&self) -> bool {
        self.balances.entries.len() > BALANCES_MIN
    }
}
