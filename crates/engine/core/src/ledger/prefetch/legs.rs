//! The prefetch stages of a transaction. A leg that names its accounts has a longer chain of dependent reads than a
//! transfer, so a fourth stage runs when the transaction starts.

use super::{RING_SIZE, SlotHints};
use crate::command::{AccountRef, Leg};
use crate::context::Context;
use crate::ledger::Ledger;
use crate::prefetch::{prefetch, prefetch_at};
use crate::rejection::Rejection;
use crate::table::{Hash, Slot};
use crate::types::AccountId;

/// The number of legs per transaction that are prefetched.
const LEGS_MAX: usize = 8;

/// The hints for the debit and the credit side of each leg.
pub(super) type LegHints = [[SideHints; 2]; LEGS_MAX];

/// The hints for one side of a leg. They may be left over from an earlier transaction, so keys must be compared.
#[derive(Debug, Default, Clone, Copy)]
pub(super) struct SideHints {
    /// The hash of the account's name or number. From stage 3 on, the hash of the balance's key.
    hash: Hash,
    account: Option<Slot>,
    balance: Option<Slot>,
}

impl Ledger {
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
    pub(super) fn prefetch_leg_indexes(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, account, _| {
            let hash = match account {
                AccountRef::Id(id) => ledger.accounts.prefetch(*id),
                AccountRef::Name(name) => ledger.names.hashed.prefetch(name),
            };
            SideHints { hash, ..SideHints::default() }
        });
    }

    /// Stage 2: prefetches the accounts.
    #[inline(never)]
    pub(super) fn prefetch_leg_accounts(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, account, hints| {
            let account = match account {
                AccountRef::Id(_) => ledger.accounts.guess(hints.hash),
                AccountRef::Name(_) => {
                    ledger.names.hashed.guess(hints.hash).inspect(|slot| ledger.accounts.prefetch_slot(*slot))
                }
            };
            SideHints { account, ..hints }
        });
    }

    /// Stage 3: prefetches the accounts' profiles and the index buckets of the balances.
    #[inline(never)]
    pub(super) fn prefetch_leg_profiles(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, leg, _, hints| {
            let Some(entry) = hints.account.and_then(|slot| ledger.accounts.get(slot)) else { return hints };
            if let Some(profile) = entry.profile() {
                prefetch(&profile.description.name);
            }
            SideHints { hash: ledger.balances.entries.prefetch((entry.account.id, leg.asset)), ..hints }
        });
    }

    /// Stage 4: prefetches the names and the balances.
    fn prefetch_leg_balances(&mut self, index: usize, legs: &[Leg]) {
        self.update_legs(index, legs, |ledger, _, _, hints| {
            let Some(account) = hints.account else { return hints };
            if let Some(name) = ledger.name_in(account) {
                prefetch_at(name.as_str().as_bytes(), 0);
            }
            let balance = ledger.balances.entries.guess(hints.hash).inspect(|slot| ledger.prefetch_mark(*slot));
            SideHints { balance, ..hints }
        });
    }

    /// Returns the debit and credit accounts of a leg of the running transaction, and makes the leg's hints current.
    pub(crate) fn resolve_leg(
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
            (AccountRef::Name(name), Some(slot)) if self.name_in(slot) == Some(name) => {
                Ok(self.accounts[slot].account.id)
            }
            _ => self.resolve(account, cx),
        };
        Ok((resolve(&legs[number].debit, accounts[0])?, resolve(&legs[number].credit, accounts[1])?))
    }
}
