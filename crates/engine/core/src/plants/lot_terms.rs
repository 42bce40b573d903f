//! Lot expiry and quarantine, which apply to a lot wherever its units are.
//!
//! Lots that expire first are used first, ahead of older lots. An expired or quarantined lot is blocked. Its units stay
//! in their locations, but no order, transfer or work order can use them, and plans do not count them. Existing
//! reservations are released as for a [write-off](super::write_off). Blocked units can still be moved, counted,
//! adjusted, scrapped, disassembled and returned to the supplier by specifying the lot number.
//!
//! Blocking applies only to plant locations. Other accounts belong to third parties, who keep control of their units; a
//! recall finds them by tracing the lot.
//!
//! A location's credit limit does not apply to an asset that has a blocked lot. Otherwise a blocked lot that arrives
//! later could settle a reservation, or repay units that were taken on credit as a new lot.

use std::collections::{BTreeMap, BTreeSet};

use super::Plants;
use super::blocking::Cause;
use super::expired_lots::ExpiredLots;
use super::hooks::PlantsHooks;
use super::records::{Lot, LotTerms};
use crate::base::slots::Slab;
use crate::base::{Context, Deadline, Due, LedgerOf};
use crate::command::{LotChange, SetLot};
use crate::event::{EventBody, LotExpired, LotSet};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, Day, PlantId, WorkOrderId};

/// The expiry and quarantine records. Most lots have none.
#[derive(Debug, Default)]
pub struct Terms {
    /// The stored records.
    pub entries: Slab<LotTerms>,
    /// The slot of each record, by asset and lot number.
    pub by_lot: BTreeMap<(AssetId, Code), Slot>,
    /// The records that are blocked.
    blocked: BTreeSet<(AssetId, Code)>,
    /// The lots that have no record because they have expired, from feature level 4.
    pub expired: ExpiredLots,
}

/// Returns the expiry deadline, or `None` if the lot does not expire or has already expired.
fn deadline_of(terms: &LotTerms) -> Option<Deadline> {
    let day = terms.expires.filter(|_| !terms.expired)?;
    Some(Deadline { at: day.end(), due: Due::Lot(terms.asset, terms.number) })
}

impl Terms {
    /// Returns a lot's terms, or the defaults if it has none.
    pub fn of(&self, asset: AssetId, number: Code) -> LotTerms {
        let existing = self.by_lot.get(&(asset, number)).map(|&slot| self.entries[slot]);
        existing.unwrap_or_else(|| {
            let expires = self.expired.day_of(asset, number);
            LotTerms { expires, expired: expires.is_some(), ..LotTerms::none(asset, number) }
        })
    }

    /// Returns whether any lot of the asset has terms.
    pub fn has_terms_for(&self, asset: AssetId) -> bool {
        self.by_lot.range((asset, Code::FIRST)..=(asset, Code::LAST)).next().is_some() || self.expired.has_asset(asset)
    }

    /// Returns whether a lot is blocked.
    pub fn is_blocked(&self, asset: AssetId, number: Code) -> bool {
        self.has_any_blocked() && self.of(asset, number).is_blocked()
    }

    /// Returns whether any lot of the asset is blocked.
    pub fn has_blocked(&self, asset: AssetId) -> bool {
        self.blocked.range((asset, Code::FIRST)..=(asset, Code::LAST)).next().is_some() || self.expired.has_asset(asset)
    }

    /// Returns whether any lot is blocked.
    #[inline]
    pub fn has_any_blocked(&self) -> bool {
        !self.blocked.is_empty() || !self.expired.is_empty()
    }

    /// Updates the index of blocked lots.
    pub fn index_blocked(&mut self, terms: &LotTerms) {
        if terms.is_blocked() {
            self.blocked.insert((terms.asset, terms.number));
        } else {
            self.blocked.remove(&(terms.asset, terms.number));
        }
    }

    /// Returns the pending expiry deadlines of all lots.
    pub fn deadlines(&self) -> impl Iterator<Item = Deadline> + Clone {
        self.by_lot.values().filter_map(|&slot| deadline_of(&self.entries[slot]))
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    pub(crate) fn set_lot(&mut self, set: &SetLot, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let SetLot { asset, lot, change } = *set;
        self.books.known_asset(asset)?;
        self.plants.check_tracked(asset, Some(lot))?;
        self.change_lot(asset, lot, change, cx);
        Ok(())
    }

    fn change_lot(&mut self, asset: AssetId, number: Code, change: LotChange, cx: &mut Context<'_>) {
        let before = self.plants.lots.terms.of(asset, number);
        let mut terms = before;
        match change {
            LotChange::Expires(day) => {
                terms.expires = day;
                terms.expired = day.is_some_and(|day| day.end() <= self.header.time);
            }
            LotChange::Quarantine(_) => {
                terms.quarantined = true;
                self.withdraw_releases(asset, number);
            }
            LotChange::Release(_) => terms.quarantined = false,
        }
        // Changing the date must not make an expired lot usable, so the lot is quarantined until it is released.
        let is_revived = before.expired && !terms.is_blocked() && self.has(Rule::BlocksPropagate);
        terms.quarantined |= is_revived;
        self.put_terms(terms, cx);
        self.emit(EventBody::LotSet(Box::new(LotSet { terms, change })), cx);
        if is_revived {
            self.emit(EventBody::LotSet(Box::new(LotSet { terms, change: Cause::ExpiryChanged.change() })), cx);
        }
    }

    /// Rejects a receipt whose expiry date differs from the date that the lot already has. If the lot has no date yet,
    /// rejects the receipt if an account or a work order already holds units of the lot, because the date would also
    /// apply to those units, which may belong to another plant.
    pub(super) fn check_receipt_expiry(
        &self,
        asset: AssetId,
        number: Code,
        day: Day,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        self.plants.check_tracked(asset, Some(number))?;
        let production = &self.plants;
        let is_held = || {
            let orders = (asset, number, WorkOrderId(0))..=(asset, number, WorkOrderId(u64::MAX));
            production.lots.holders(asset, number).next().is_some()
                || production.work_orders.by_lot.range(orders).next().is_some()
                || production.origins.is_undone(asset, number)
        };
        let differs = production.lots.terms.of(asset, number).expires.map_or_else(is_held, |known| known != day);
        if differs { Err(self.explain_lot(Rejection::LotExpiryDiffers, asset, Some(number), cx)) } else { Ok(()) }
    }

    /// Sets the expiry date of a received lot. [`Self::check_receipt_expiry`] must have accepted it.
    pub(super) fn set_receipt_expiry(&mut self, asset: AssetId, number: Code, day: Day, cx: &mut Context<'_>) {
        self.change_lot(asset, number, LotChange::Expires(Some(day)), cx);
    }

    /// Marks a lot as expired after its last day has ended.
    pub(crate) fn expire_lot(&mut self, asset: AssetId, number: Code, cx: &mut Context<'_>) {
        let terms = LotTerms { expired: true, ..self.plants.lots.terms.of(asset, number) };
        self.put_terms(terms, cx);
        self.emit(EventBody::LotExpired(Box::new(LotExpired { terms })), cx);
    }

    /// Clears the expired flag of each lot whose last day has not ended. Called after the ledger's time has been set
    /// back.
    pub(crate) fn unexpire_lots(&mut self) {
        let all @ Terms { by_lot, expired, .. } = &self.plants.lots.terms;
        let is_early =
            |terms: &LotTerms| terms.expired && terms.expires.is_some_and(|day| day.end() > self.header.time);
        let lots = by_lot.keys().copied().chain(expired.iter().map(|(asset, number, _)| (asset, number)));
        let early: Vec<LotTerms> = lots.map(|(asset, number)| all.of(asset, number)).filter(is_early).collect();
        for terms in early {
            self.store_terms(LotTerms { expired: false, ..terms });
        }
    }

    /// Stores a lot's terms. If the lot becomes blocked, releases the reservations that depend on it.
    pub(super) fn put_terms(&mut self, terms: LotTerms, cx: &mut Context<'_>) {
        let LotTerms { asset, number, .. } = terms;
        let before = self.plants.lots.terms.of(asset, number);
        self.store_terms(terms);
        if terms.expired && !before.expired || terms.quarantined && !before.quarantined {
            self.withdraw_releases(asset, number);
        }
        if terms.is_blocked() && !before.is_blocked() {
            self.distrust_suppliers_of(asset, number);
            for location in self.locations_affected_by(asset, number) {
                self.release_blocked_reservations(location, asset, cx);
            }
        }
    }

    /// Stores a lot's terms and updates its deadline.
    pub(super) fn store_terms(&mut self, terms: LotTerms) {
        let LotTerms { asset, number, .. } = terms;
        let before = self.plants.lots.terms.of(asset, number);
        self.plants.lots.follow_terms(&before, &terms);
        deadline_of(&before).map(|deadline| self.deadlines.remove(&deadline));
        self.deadlines.extend(deadline_of(&terms));
        let is_packed = terms.expired && !terms.quarantined && self.has(Rule::ExpiredLotsPacked);
        self.put_expired_lot(asset, number, terms.expires.filter(|_| is_packed));
        self.put_terms_record(if is_packed { LotTerms::none(asset, number) } else { terms });
    }

    fn put_terms_record(&mut self, terms: LotTerms) {
        let LotTerms { asset, number, .. } = terms;
        self.plants.lots.terms.index_blocked(&terms);
        let existing = self.plants.lots.terms.by_lot.get(&(asset, number)).copied();
        let is_any = terms != LotTerms::none(asset, number);
        let slot = match existing {
            Some(slot) if is_any => {
                self.plants.lots.terms.entries[slot] = terms;
                slot
            }
            Some(slot) => {
                self.plants.lots.terms.entries.remove(slot);
                self.plants.lots.terms.by_lot.remove(&(asset, number));
                slot
            }
            None if is_any => {
                let slot = self.plants.lots.terms.entries.insert(terms);
                self.plants.lots.terms.by_lot.insert((asset, number), slot);
                slot
            }
            None => return,
        };
        self.touch(Table::LotTerms, slot);
    }

    /// Returns the locations whose reservations may exceed their usable stock once a lot is blocked: the locations that
    /// hold the lot, and the locations whose credit limit for the asset stops applying.
    fn locations_affected_by(&self, asset: AssetId, number: Code) -> Vec<AccountId> {
        let is_affected = |location: &AccountId| {
            let balance = self.books.balances().entries.slot((*location, asset));
            balance.is_some_and(|it| self.has(Rule::BlocksPropagate) || self.plants.lots.find(it, number).is_some())
        };
        self.locations_holding(asset).filter(is_affected).collect()
    }

    /// Applies lot blocking to an account that has just become a location: for each asset that has a blocked lot,
    /// releases the reservations that depend on blocked stock or on credit.
    pub(super) fn block_stock_in(&mut self, location: AccountId, cx: &mut Context<'_>) {
        let assets = self.balances(location).map(|balance| balance.asset);
        for asset in assets.filter(|asset| self.has_blocked_lots(*asset)).collect::<BTreeSet<_>>() {
            self.release_blocked_reservations(location, asset, cx);
        }
    }

    /// Releases the reservations in a location that exceed its unblocked stock.
    fn release_blocked_reservations(&mut self, location: AccountId, asset: AssetId, cx: &mut Context<'_>) {
        let missing = -self.unreserved(location, asset);
        if missing > 0 {
            // The shortfall is at most the reserved amount, which fits in 63 bits.
            self.release_reservations(location, asset, i64::try_from(missing).unwrap_or(i64::MAX), cx);
        }
    }

    /// Returns an account's stock that is neither reserved nor blocked. Negative if reservations exceed unblocked
    /// stock.
    pub(super) fn unreserved(&self, account: AccountId, asset: AssetId) -> i128 {
        let Some(slot) = self.books.balances().entries.slot((account, asset)) else { return 0 };
        let balance = &self.books.balances().entries[slot].balance;
        i128::from(balance.posted.0) - i128::from(balance.reserved.0) - i128::from(self.blocked(slot))
    }

    /// Returns [`Self::unreserved`], clamped to the range from zero to `i64::MAX`.
    pub(super) fn usable(&self, account: AccountId, asset: AssetId) -> i64 {
        i64::try_from(self.unreserved(account, asset).max(0)).unwrap_or(i64::MAX)
    }

    /// Returns the amount that an account may spend, including its credit limit unless that is suspended.
    pub(super) fn spendable(&self, account: AccountId, asset: AssetId) -> i128 {
        let balance =
            self.books.balances().entries.slot((account, asset)).filter(|&slot| !self.is_credit_suspended(slot));
        let credit = balance.map_or(0, |slot| self.books.balances().entries[slot].balance.credit_limit.0);
        (self.unreserved(account, asset) + i128::from(credit)).max(0)
    }

    /// Returns whether blocked lots prevent a balance from using its credit limit. From feature level 3, any blocked
    /// lot of the asset suspends a location's credit. Below that level, only a blocked lot in the balance itself
    /// suspends it.
    pub(crate) fn is_credit_suspended(&self, slot: Slot) -> bool {
        let balance = &self.books.balances().entries[slot].balance;
        self.has_blocked_lots(balance.asset) && self.plants.is_location(balance.account) || self.blocked(slot) > 0
    }

    /// Returns a plant location's blocked quantity of an asset. Always zero for other accounts.
    #[must_use]
    pub fn blocked_stock(&self, location: AccountId, asset: AssetId) -> u64 {
        self.books.balances().entries.slot((location, asset)).map_or(0, |balance| self.blocked(balance))
    }

    fn blocked(&self, balance: Slot) -> u64 {
        let (lots, entry) = (&self.plants.lots, &self.books.balances().entries[balance]);
        if !entry.tracks_lots
            || !lots.terms.has_blocked(entry.balance.asset)
            || !self.plants.is_location(entry.balance.account)
        {
            return 0;
        }
        lots.blocked(balance)
    }

    /// Returns the lots in a plant's locations that are blocked or whose last day is on or before `by`.
    pub fn expiring_lots(&self, plant: PlantId, by: Day) -> impl Iterator<Item = &Lot> {
        let locations = self.plant(plant).into_iter().flat_map(|plant| &plant.locations);
        locations.flat_map(move |location| self.plants.lots.unusable_after(*location, by))
    }

    /// Returns the key by which [`Self::expiring_lots`] sorts a balance, or `None` if the plant has no such balance.
    #[must_use]
    pub fn stock_rank(&self, plant: PlantId, location: AccountId, asset: AssetId) -> Option<(usize, u32)> {
        let index = self.plant(plant)?.locations.iter().position(|it| *it == location)?;
        Some((index, self.books.balances().entries.slot((location, asset))?))
    }

    /// Rejects spending blocked stock, too many lots, or credit that is suspended.
    #[cold]
    pub(crate) fn check_usable(&self, balance: Slot, amount: i64) -> Result<(), Rejection> {
        self.check_lot_span(balance, amount)?;
        if amount <= 0 || !self.is_credit_suspended(balance) {
            return Ok(());
        }
        let blocked = self.blocked(balance);
        let balance = &self.books.balances().entries[balance].balance;
        let unreserved = i128::from(balance.posted.0) - i128::from(balance.reserved.0) - i128::from(blocked);
        if i128::from(amount) > unreserved { Err(Rejection::InsufficientAvailable) } else { Ok(()) }
    }

    /// Explains a rejection with a lot's expiry date and status.
    #[cold]
    pub(super) fn explain_lot(
        &self,
        reason: Rejection,
        asset: AssetId,
        lot: Option<Code>,
        cx: &Context<'_>,
    ) -> Rejection {
        let Some(number) = lot else { return cx.explain(reason, [Figure::Asset(asset)]) };
        let terms = self.lot_terms(asset, number);
        let figures = [
            Figure::Asset(asset),
            Figure::Lot(number),
            Figure::Expired(terms.expired),
            Figure::Quarantined(terms.quarantined),
        ];
        cx.explain(reason, figures.into_iter().chain(terms.expires.map(Figure::Expires)))
    }
}

impl Plants {
    pub(super) fn is_location(&self, account: AccountId) -> bool {
        self.locations.contains_key(&account)
    }

    /// Returns whether a lot is specified and is blocked in this location.
    pub(super) fn is_blocked(&self, location: AccountId, asset: AssetId, number: Option<Code>) -> bool {
        let terms = &self.lots.terms;
        number.is_some_and(|number| terms.is_blocked(asset, number)) && self.is_location(location)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::Application;
    use crate::event::Effects;
    use crate::fixture::{BOLT, Exchange};

    #[test]
    fn rewinding_the_time_unblocks_only_lots_that_expired_early() {
        let mut exchange = Exchange::new();
        let lots = [("OLD", 10), ("NEW", 30)].map(|(number, day)| (Code::new(number).expect("valid code"), Day(day)));
        for (number, day) in lots {
            let terms = LotTerms { expires: Some(day), ..LotTerms::none(BOLT, number) };
            let application = Application::outside_log(exchange.ledger.time());
            exchange.ledger.put_terms(terms, &mut Context::new(&application, &mut Effects::default()));
        }
        assert_eq!(exchange.wait_until(Day(400).end().0).len(), 2, "both lots expire");
        exchange.ledger.rewind_time(Day(20).end());
        exchange.ledger.check_invariants().expect("the invariants hold");
        assert_eq!(lots.map(|(number, _)| exchange.ledger.plants.lots.terms.of(BOLT, number).expired), [true, false]);
        assert_eq!(exchange.ledger.next_deadline(), Some(Day(30).end()));
    }
}
