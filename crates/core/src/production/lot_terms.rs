//! Lot expiry and quarantine, which apply to a lot wherever its units are.
//!
//! Lots that expire first are used first, ahead of older lots. An expired or quarantined lot is blocked. Its units stay
//! in their locations, but no order, transfer or work order can use them, and plans do not count them. Existing
//! reservations are released as for a [write-off](super::write_off). Blocked units can still be moved, counted,
//! adjusted, scrapped, disassembled and returned to the supplier by specifying the lot number.
//!
//! Blocking applies only to plant locations. Other accounts belong to third parties, who keep control of their units; a
//! recall finds them by tracing the lot.

use std::collections::BTreeMap;

use super::records::{Lot, LotTerms};
use crate::command::{LotChange, SetLot};
use crate::event::{Effects, EventBody, LotExpired, LotSet};
use crate::ledger::slots::Slab;
use crate::ledger::{Deadline, Due, Ledger};
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, Day, PlantId, Sequence, StockMoveKind};

/// The expiry and quarantine records. Most lots have none.
#[derive(Debug, Default)]
pub struct Terms {
    /// The stored records.
    pub entries: Slab<LotTerms>,
    /// The slot of each record, by asset and lot number.
    pub by_lot: BTreeMap<(AssetId, Code), Slot>,
}

impl LotTerms {
    /// Returns the expiry deadline, or `None` if the lot does not expire or has already expired.
    fn deadline(&self) -> Option<Deadline> {
        let day = self.expires.filter(|_| !self.expired)?;
        Some(Deadline { at: day.end(), due: Due::Lot(self.asset, self.number) })
    }
}

impl Terms {
    /// Returns a lot's terms, or the defaults if it has no record.
    pub fn of(&self, asset: AssetId, number: Code) -> LotTerms {
        let existing = self.by_lot.get(&(asset, number)).map(|&slot| self.entries[slot]);
        existing.unwrap_or_else(|| LotTerms::none(asset, number))
    }

    /// Returns whether any lot of the asset has a record.
    pub fn has_terms_for(&self, asset: AssetId) -> bool {
        self.by_lot.range((asset, Code::FIRST)..=(asset, Code::LAST)).next().is_some()
    }

    /// Returns the pending expiry deadlines of all lots.
    pub fn deadlines(&self) -> impl Iterator<Item = Deadline> + Clone {
        self.by_lot.values().filter_map(|&slot| self.entries[slot].deadline())
    }
}

impl Ledger {
    pub(crate) fn set_lot(&mut self, set: &SetLot, effects: &mut Effects) -> Result<(), Rejection> {
        let SetLot { asset, lot, change } = *set;
        self.known_asset(asset)?;
        self.check_tracked(asset, Some(lot))?;
        let mut terms = self.production.lots.terms.of(asset, lot);
        match change {
            LotChange::Expires(day) => {
                terms.expires = day;
                terms.expired = day.is_some_and(|day| day.end() <= self.header.time);
            }
            LotChange::Quarantine(_) => terms.quarantined = true,
            LotChange::Release(_) => terms.quarantined = false,
        }
        self.put_terms(terms, effects);
        self.emit(EventBody::LotSet(Box::new(LotSet { terms, change })), effects);
        Ok(())
    }

    /// Marks a lot as expired after its last day has ended.
    pub(crate) fn expire_lot(&mut self, asset: AssetId, number: Code, effects: &mut Effects) {
        let terms = LotTerms { expired: true, ..self.production.lots.terms.of(asset, number) };
        self.put_terms(terms, effects);
        self.emit(EventBody::LotExpired(Box::new(LotExpired { terms })), effects);
    }

    /// Clears the expired flag of each lot whose last day has not ended. Called after the ledger's time has been set
    /// back.
    pub(crate) fn unexpire_lots(&mut self) {
        let Terms { entries, by_lot } = &self.production.lots.terms;
        let is_early =
            |terms: &LotTerms| terms.expired && terms.expires.is_some_and(|day| day.end() > self.header.time);
        let early: Vec<LotTerms> = by_lot.values().map(|&slot| entries[slot]).filter(is_early).collect();
        for terms in early {
            // Unblocking a lot emits no events.
            self.put_terms(LotTerms { expired: false, ..terms }, &mut Effects::default());
        }
    }

    /// Stores a lot's terms. If the lot becomes blocked, releases the reservations that depend on it.
    fn put_terms(&mut self, terms: LotTerms, effects: &mut Effects) {
        let LotTerms { asset, number, .. } = terms;
        let before = self.production.lots.terms.of(asset, number);
        before.deadline().map(|deadline| self.deadlines.remove(&deadline));
        self.deadlines.extend(terms.deadline());
        let existing = self.production.lots.terms.by_lot.get(&(asset, number)).copied();
        let is_any = terms != LotTerms::none(asset, number);
        let slot = match existing {
            Some(slot) if is_any => {
                self.production.lots.terms.entries[slot] = terms;
                slot
            }
            Some(slot) => {
                self.production.lots.terms.entries.remove(slot);
                self.production.lots.terms.by_lot.remove(&(asset, number));
                slot
            }
            None if is_any => {
                let slot = self.production.lots.terms.entries.insert(terms);
                self.production.lots.terms.by_lot.insert((asset, number), slot);
                slot
            }
            None => return,
        };
        self.touch(Table::LotTerms, slot);
        if terms.is_blocked() && !before.is_blocked() {
            for location in self.locations_with(asset, number) {
                self.release_blocked_reservations(location, asset, effects);
            }
        }
    }

    /// Returns the plant locations that hold units of a lot.
    fn locations_with(&self, asset: AssetId, number: Code) -> Vec<AccountId> {
        let has = |location: &AccountId| {
            let balance = self.balances.entries.slot((*location, asset));
            balance.is_some_and(|balance| self.production.lots.find(balance, number).is_some())
        };
        self.production.locations.keys().copied().filter(has).collect()
    }

    /// Releases the reservations in a location that exceed its unblocked stock.
    fn release_blocked_reservations(&mut self, location: AccountId, asset: AssetId, effects: &mut Effects) {
        let missing = -self.unreserved(location, asset);
        if missing > 0 {
            // The shortfall is at most the reserved amount, which fits in 63 bits.
            self.release_reservations(location, asset, i64::try_from(missing).unwrap_or(i64::MAX), effects);
        }
    }

    /// Returns an account's stock that is neither reserved nor blocked. Negative if reservations exceed unblocked
    /// stock.
    pub(super) fn unreserved(&self, account: AccountId, asset: AssetId) -> i128 {
        let Some(slot) = self.balances.entries.slot((account, asset)) else { return 0 };
        let balance = &self.balances.entries[slot].balance;
        i128::from(balance.posted.0) - i128::from(balance.reserved.0) - i128::from(self.blocked(slot))
    }

    /// Returns [`Self::unreserved`], clamped to the range from zero to `i64::MAX`.
    pub(super) fn usable(&self, account: AccountId, asset: AssetId) -> i64 {
        i64::try_from(self.unreserved(account, asset).max(0)).unwrap_or(i64::MAX)
    }

    /// Returns the amount that an account may spend. The amount includes the account's credit limit, unless the account
    /// has blocked (expired or quarantined) stock.
    pub(super) fn spendable(&self, account: AccountId, asset: AssetId) -> i128 {
        let credit = match self.blocked_stock(account, asset) {
            0 => self.balance(account, asset).map_or(0, |balance| balance.credit_limit.0),
            _ => 0,
        };
        (self.unreserved(account, asset) + i128::from(credit)).max(0)
    }

    /// Returns a plant location's blocked quantity of an asset. Always zero for other accounts.
    #[must_use]
    pub fn blocked_stock(&self, location: AccountId, asset: AssetId) -> u64 {
        self.balances.entries.slot((location, asset)).map_or(0, |balance| self.blocked(balance))
    }

    pub(super) fn blocked(&self, balance: Slot) -> u64 {
        let (lots, entry) = (&self.production.lots, &self.balances.entries[balance]);
        if !entry.tracks_lots
            || !lots.terms.has_terms_for(entry.balance.asset)
            || !self.is_location(entry.balance.account)
        {
            return 0;
        }
        let own = lots.of_balance(balance).map(|slot| &lots.entries[slot]);
        // The sum cannot overflow, because the lots add up to the balance.
        own.filter(|lot| lots.terms.of(lot.asset, lot.number).is_blocked()).map(|lot| lot.quantity.0).sum()
    }

    fn is_location(&self, account: AccountId) -> bool {
        self.production.locations.contains_key(&account)
    }

    /// Returns the lots in a plant's locations that are blocked or whose last day is on or before `by`, with their
    /// terms. Takes time proportional to the number of lots in the plant.
    pub fn expiring_lots(&self, plant: PlantId, by: Day) -> impl Iterator<Item = (&Lot, LotTerms)> {
        let locations = self.plant(plant).into_iter().flat_map(|plant| &plant.locations);
        let balances = locations.flat_map(|location| self.balances(*location));
        let lots = balances.flat_map(|balance| self.lots(balance.account, balance.asset));
        let existing = lots.map(|lot| (lot, self.lot_terms(lot.asset, lot.number)));
        existing.filter(move |(_, terms)| terms.is_blocked() || terms.expires.is_some_and(|day| day <= by))
    }

    /// Rejects spending blocked stock. An account with a credit limit cannot go below zero while it has blocked stock.
    #[cold]
    pub(crate) fn check_usable(&self, balance: Slot, amount: i64) -> Result<(), Rejection> {
        let blocked = self.blocked(balance);
        if blocked == 0 || amount <= 0 {
            return Ok(());
        }
        let balance = &self.balances.entries[balance].balance;
        let unreserved = i128::from(balance.posted.0) - i128::from(balance.reserved.0) - i128::from(blocked);
        if i128::from(amount) > unreserved { Err(Rejection::InsufficientAvailable) } else { Ok(()) }
    }

    /// Returns whether a lot is specified and is blocked in this location.
    pub(super) fn is_blocked(&self, location: AccountId, asset: AssetId, number: Option<Code>) -> bool {
        let terms = &self.production.lots.terms;
        number.is_some_and(|number| terms.of(asset, number).is_blocked()) && self.is_location(location)
    }

    /// Returns a lot's sort key for issuing: unblocked lots first, then the earliest expiry, then the oldest.
    fn issue_order_key(&self, slot: Slot) -> (bool, Day, Sequence, Code) {
        let lot = &self.production.lots.entries[slot];
        let terms = self.production.lots.terms.of(lot.asset, lot.number);
        (terms.is_blocked(), terms.expires.unwrap_or(Day(i32::MAX)), lot.since, lot.number)
    }

    /// Returns the lots from which `quantity` is taken, in issue order. The `named` lot, if any, comes first.
    pub(super) fn lots_in_issue_order(&self, balance: Slot, named: Option<Code>, quantity: u64) -> Vec<Slot> {
        let lots = &self.production.lots;
        let named = named.and_then(|number| lots.find(balance, number));
        let (mut taken, mut left) = (Vec::new(), quantity);
        let mut take = |slot: Slot| {
            left = left.saturating_sub(lots.entries[slot].quantity.0);
            taken.push(slot);
            left > 0
        };
        if quantity == 0 || named.is_some_and(|slot| !take(slot)) {
            return taken;
        }
        let others = lots.of_balance(balance).filter(|slot| Some(*slot) != named);
        if lots.terms.has_terms_for(self.balances.entries[balance].balance.asset) {
            let mut others: Vec<Slot> = others.collect();
            others.sort_by_cached_key(|slot| self.issue_order_key(*slot));
            others.into_iter().all(take);
        } else {
            others.into_iter().all(take);
        }
        taken
    }
}

impl StockMoveKind {
    /// Returns whether this kind of movement is allowed for blocked lots.
    pub(super) const fn is_for_blocked(self) -> bool {
        self.is_write_off() || matches!(self, Self::Move | Self::Return | Self::Disassembly)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{BOLT, Exchange};

    #[test]
    fn rewinding_the_time_unblocks_only_lots_that_expired_early() {
        let mut exchange = Exchange::new();
        let lots = [("OLD", 10), ("NEW", 30)].map(|(number, day)| (Code::new(number).expect("valid code"), Day(day)));
        for (number, day) in lots {
            let terms = LotTerms { expires: Some(day), ..LotTerms::none(BOLT, number) };
            exchange.ledger.put_terms(terms, &mut Effects::default());
        }
        assert_eq!(exchange.wait_until(Day(400).end().0).len(), 2, "both lots expire");
        exchange.ledger.rewind_time(Day(20).end());
        exchange.ledger.check_invariants().expect("the invariants hold");
        assert_eq!(
            lots.map(|(number, _)| exchange.ledger.production.lots.terms.of(BOLT, number).expired),
            [true, false]
        );
        assert_eq!(exchange.ledger.next_deadline(), Some(Day(30).end()));
    }
}
