//! The lots that an account gives back in an undo: those that the original moved, or replacements for the ones that
//! have moved on.
//!
//! Units replace others only if neither lot is blocked and both have the same expiry date. An undo therefore never
//! changes which dates and blocks come back.

use std::collections::BTreeMap;

use super::hooks::PlantsHooks;
use super::lots::{LOTS_TAKEN_MAX, LotPortion};
use crate::base::{Context, LedgerOf};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code, Day};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Rejects giving back lots that an account neither holds nor can replace or, unless `may_be_blocked`, that it may
    /// not use.
    pub(crate) fn check_recorded_lots(
        &self,
        account: AccountId,
        asset: AssetId,
        lots: &[LotPortion],
        may_be_blocked: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let replaced = self.with_replacements(account, asset, lots);
        let lots = replaced.as_deref().unwrap_or(lots);
        if lots.len() > LOTS_TAKEN_MAX {
            return Err(Rejection::LotsAboveMax);
        }
        if lots.is_empty() || self.books.issues_goods(account) {
            return Ok(());
        }
        let mut totals = BTreeMap::new();
        lots.iter().for_each(|part| *totals.entry(part.number).or_insert(0) += part.quantity);
        for (number, quantity) in totals {
            self.check_lot(account, asset, Some(number), quantity, cx)?;
            if !may_be_blocked && self.plants.is_blocked(account, asset, Some(number)) {
                return Err(self.explain_lot(Rejection::LotBlocked, asset, Some(number), cx));
            }
        }
        Ok(())
    }

    /// Makes the next event take lots that [`Self::check_recorded_lots`] has accepted. Units that got their number on
    /// their way to an issuer were never stored under it, so their origin is still unknown, and they form a new lot.
    pub(crate) fn queue_recorded_lots(&mut self, account: AccountId, asset: AssetId, lots: &[LotPortion]) {
        let replaced = self.with_replacements(account, asset, lots);
        let lots = replaced.as_deref().unwrap_or(lots);
        let is_issuer = self.books.issues_goods(account);
        for part in lots.iter().filter(|part| !is_issuer || part.number != Code::numbered(part.since)) {
            self.plants.transit.queue_return(account, asset, *part);
        }
    }

    /// Returns the `recorded` units that an account still holds, followed by replacements for the others. Units that it
    /// draws on credit are omitted. Returns `None` if some units have no replacement.
    fn with_replacements(
        &self,
        account: AccountId,
        asset: AssetId,
        recorded: &[LotPortion],
    ) -> Option<Vec<LotPortion>> {
        if recorded.is_empty() || !self.has(Rule::NarrowGuards) || self.books.issues_goods(account) {
            return None;
        }
        let table = &self.plants.lots;
        let slot = self.books.balances().entries.slot((account, asset))?;
        let mut selection = Selection::default();
        let mut missing = BTreeMap::<Option<Day>, u64>::new();
        for part in recorded {
            let held = table.find(slot, part.number).map_or(0, |lot| table.entries()[lot].quantity.0);
            let shortage = part.quantity - selection.take(*part, held);
            if shortage > 0 {
                let terms = table.terms.of(asset, part.number);
                if terms.is_blocked() {
                    return None;
                }
                *missing.entry(terms.expires).or_default() += shortage;
            }
        }
        for (&expires, shortage) in &mut missing {
            for lot in table.usable_through(slot, expires) {
                if *shortage == 0 || selection.lots.len() > LOTS_TAKEN_MAX {
                    break;
                }
                let wanted = LotPortion { number: lot.number, since: lot.since, quantity: *shortage };
                *shortage -= selection.take(wanted, lot.quantity.0);
            }
        }
        // Credit supplies a new lot without a date, once the account's own lots are used up.
        let balance = &self.books.balances().entries[slot].balance;
        let taken: u64 = selection.taken.values().sum();
        if balance.credit_limit.0 > 0 && i128::from(taken) >= balance.posted.0.into() {
            missing.remove(&None);
        }
        missing.values().all(|shortage| *shortage == 0).then_some(selection.lots)
    }
}

/// The units that an undo takes from one balance.
#[derive(Default)]
struct Selection {
    lots: Vec<LotPortion>,
    /// The total of each lot.
    taken: BTreeMap<Code, u64>,
}

impl Selection {
    /// Adds as many of the `wanted` units as are left of a lot with `held` units. Returns their number.
    fn take(&mut self, wanted: LotPortion, held: u64) -> u64 {
        let taken = self.taken.entry(wanted.number).or_default();
        let quantity = wanted.quantity.min(held - *taken);
        *taken += quantity;
        self.lots.extend((quantity > 0).then_some(LotPortion { quantity, ..wanted }));
        quantity
    }
}
