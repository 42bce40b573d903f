//! The stored lots of all balances, with their indexes and running totals.

use std::collections::BTreeMap;

use super::lot_terms::Terms;
use super::records::{Lot, LotTerms};
use crate::base::slots::Slab;
use crate::table::{HashSeed, Index, Slot};
use crate::types::{AccountId, AssetId, Code, Day, Quantity, Sequence};

/// The day by which a lot without an expiry date is ranked.
const NEVER: Day = Day(i32::MAX);

/// A lot's place in the issue order: unblocked lots first, then the earliest expiry, then the oldest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct IssueRank {
    is_blocked: bool,
    expires: Day,
    since: Sequence,
    number: Code,
}

impl IssueRank {
    const FIRST: Self = Self { is_blocked: false, expires: Day(i32::MIN), since: Sequence(0), number: Code::FIRST };

    fn of(lot: &Lot, terms: &LotTerms) -> Self {
        let expires = terms.expires.unwrap_or(NEVER);
        Self { is_blocked: terms.is_blocked(), expires, since: lot.since, number: lot.number }
    }
}

/// The key of a lot that expires or is blocked: its account, its last day or `None` if it is blocked, and its slot.
type ExpiryKey = (AccountId, Option<Day>, Slot);

fn expiry_key(slot: Slot, lot: &Lot, terms: &LotTerms) -> Option<ExpiryKey> {
    let last_day = if terms.is_blocked() { None } else { Some(terms.expires?) };
    Some((lot.account, last_day, slot))
}

/// The totals of a balance that has lots.
#[derive(Debug, Clone, Copy, Default)]
struct Totals {
    count: u32,
    /// The units in blocked lots. They cannot overflow, because the lots add up to the balance.
    blocked: u64,
}

/// The lots and their terms. Only the methods change a lot, so that the indexes and totals follow.
#[derive(Debug, Default)]
pub struct LotTable {
    entries: Slab<Lot>,
    /// The lots' expiry and quarantine status. Call [`Self::follow_terms`] with each change.
    pub terms: Terms,
    by_age: BTreeMap<(Slot, Sequence, Code), Slot>,
    by_issue: BTreeMap<(Slot, IssueRank), Slot>,
    /// The lots, by their balance and their number.
    by_number: Index,
    /// The balance of the lot in each slot.
    balances: Vec<Slot>,
    /// The slots of the balance and of the lot.
    by_holder: BTreeMap<(AssetId, Code, AccountId), (Slot, Slot)>,
    /// The slot of the balance.
    by_expiry: BTreeMap<ExpiryKey, Slot>,
    totals: BTreeMap<Slot, Totals>,
}

impl LotTable {
    pub fn new(seed: HashSeed) -> Self {
        Self { by_number: Index::new(seed), ..Self::default() }
    }

    /// Returns the stored lots.
    pub fn entries(&self) -> &Slab<Lot> {
        &self.entries
    }

    /// Returns the slot of a balance's lot with this number.
    pub fn find(&self, balance: Slot, number: Code) -> Option<Slot> {
        let is_wanted = |slot| self.balances[slot as usize] == balance && self.entries[slot].number == number;
        self.by_number.find((balance, number), is_wanted)
    }

    /// Returns a balance's lots, oldest first.
    pub fn of_balance(&self, balance: Slot) -> impl DoubleEndedIterator<Item = Slot> {
        let (first, last) = ((balance, Sequence(0), Code::FIRST), (balance, Sequence(u64::MAX), Code::LAST));
        self.by_age.range(first..=last).map(|(_, slot)| *slot)
    }

    /// Returns the lots from which `quantity` is taken, in issue order. The `named` lot, if any, comes first.
    pub fn in_issue_order(&self, balance: Slot, named: Option<Code>, quantity: u64) -> impl Iterator<Item = Slot> {
        let named = named.and_then(|number| self.find(balance, number));
        let ranked = self.by_issue.range((balance, IssueRank::FIRST)..).take_while(move |(key, _)| key.0 == balance);
        let others = ranked.map(|(_, slot)| *slot).filter(move |slot| Some(*slot) != named);
        let mut left = quantity;
        named.into_iter().chain(others).take_while(move |slot| {
            let is_needed = left > 0;
            left = left.saturating_sub(self.entries[*slot].quantity.0);
            is_needed
        })
    }

    /// Returns a balance's unblocked lots that have this expiry date, oldest first.
    pub fn usable_through(&self, balance: Slot, expires: Option<Day>) -> impl Iterator<Item = &Lot> {
        let first = IssueRank { expires: expires.unwrap_or(NEVER), ..IssueRank::FIRST };
        let last = IssueRank { since: Sequence(u64::MAX), number: Code::LAST, ..first };
        self.by_issue.range((balance, first)..=(balance, last)).map(|(_, slot)| &self.entries[*slot])
    }

    /// Returns the holdings of a lot, ordered by account.
    pub fn holders(&self, asset: AssetId, number: Code) -> impl Iterator<Item = Slot> {
        self.holdings(asset, number).map(|(_, slot)| slot)
    }

    fn holdings(&self, asset: AssetId, number: Code) -> impl Iterator<Item = (Slot, Slot)> {
        let all = (asset, number, AccountId(0))..=(asset, number, AccountId(u64::MAX));
        self.by_holder.range(all).map(|(_, slots)| *slots)
    }

    /// Returns an account's lots that are blocked or whose last day is on or before `day`, by balance and then by age.
    pub fn unusable_after(&self, account: AccountId, day: Day) -> impl Iterator<Item = &Lot> {
        let listed = self.by_expiry.range((account, None, 0)..=(account, Some(day), Slot::MAX));
        let mut lots: Vec<_> = listed.map(|((.., slot), balance)| (*balance, &self.entries[*slot])).collect();
        lots.sort_unstable_by_key(|(balance, lot)| (*balance, lot.since, lot.number));
        lots.into_iter().map(|(_, lot)| lot)
    }

    /// Returns the number of lots in a balance.
    pub fn count(&self, balance: Slot) -> u32 {
        self.totals.get(&balance).map_or(0, |totals| totals.count)
    }

    /// Returns the units of a balance that are in blocked lots.
    pub fn blocked(&self, balance: Slot) -> u64 {
        self.totals.get(&balance).map_or(0, |totals| totals.blocked)
    }

    /// Adds a lot that its balance does not have yet.
    pub fn insert(&mut self, balance: Slot, lot: Lot) -> Slot {
        assert!(lot.quantity > Quantity(0), "stored an empty lot");
        assert!(self.find(balance, lot.number).is_none(), "a balance has two lots with one number");
        let slot = self.entries.insert(lot);
        self.index(balance, slot);
        slot
    }

    /// Replaces the lots with restored ones, after their terms. Each must then be passed to [`Self::index`].
    pub fn restore(&mut self, rows: &[(Slot, Lot)]) {
        self.entries = Slab::with_rows(rows.iter().copied());
    }

    /// Adds a stored lot to the indexes.
    pub fn index(&mut self, balance: Slot, slot: Slot) {
        let lot = self.entries[slot];
        let terms = self.terms.of(lot.asset, lot.number);
        let rank = IssueRank::of(&lot, &terms);
        self.by_age.insert((balance, lot.since, lot.number), slot);
        self.by_issue.insert((balance, rank), slot);
        self.by_expiry.extend(expiry_key(slot, &lot, &terms).map(|key| (key, balance)));
        self.by_number.insert((balance, lot.number), slot);
        self.balances.resize(self.balances.len().max(slot as usize + 1), 0);
        self.balances[slot as usize] = balance;
        self.by_holder.insert((lot.asset, lot.number, lot.account), (balance, slot));
        let totals = self.totals.entry(balance).or_default();
        totals.count += 1;
        if rank.is_blocked {
            // Restored lots have not been checked yet.
            totals.blocked = totals.blocked.saturating_add(lot.quantity.0);
        }
    }

    /// Removes a lot.
    pub fn remove(&mut self, balance: Slot, slot: Slot) -> Lot {
        let lot = self.entries.remove(slot);
        let terms = self.terms.of(lot.asset, lot.number);
        let rank = IssueRank::of(&lot, &terms);
        self.by_age.remove(&(balance, lot.since, lot.number));
        self.by_issue.remove(&(balance, rank)).expect("the issue order follows the terms");
        self.by_number.remove((balance, lot.number), slot);
        self.unindex_expiry(slot, &lot, &terms);
        self.by_holder.remove(&(lot.asset, lot.number, lot.account));
        let totals = self.totals_mut(balance);
        totals.count -= 1;
        if rank.is_blocked {
            totals.blocked -= lot.quantity.0;
        }
        if totals.count == 0 {
            self.totals.remove(&balance);
        }
        lot
    }

    /// Undoes the most recent [`Self::remove`] that has not been undone yet.
    pub fn put_back(&mut self, balance: Slot, slot: Slot, lot: Lot) {
        self.entries.put_back(slot, lot);
        self.index(balance, slot);
    }

    /// Sets a lot's quantity, and returns the previous one.
    pub fn set_quantity(&mut self, balance: Slot, slot: Slot, quantity: Quantity) -> Quantity {
        let Lot { asset, number, quantity: before, .. } = self.entries[slot];
        assert!(quantity > Quantity(0), "an empty lot must be removed");
        self.entries[slot].quantity = quantity;
        if self.terms.is_blocked(asset, number) {
            let totals = self.totals_mut(balance);
            totals.blocked = totals.blocked - before.0 + quantity.0;
        }
        before
    }

    /// Moves the holdings of a lot whose terms change to their new places in the issue order.
    pub fn follow_terms(&mut self, before: &LotTerms, after: &LotTerms) {
        for (balance, slot) in self.holdings(after.asset, after.number).collect::<Vec<_>>() {
            let lot = self.entries[slot];
            self.by_issue.remove(&(balance, IssueRank::of(&lot, before))).expect("the issue order follows the terms");
            self.by_issue.insert((balance, IssueRank::of(&lot, after)), slot);
            self.unindex_expiry(slot, &lot, before);
            self.by_expiry.extend(expiry_key(slot, &lot, after).map(|key| (key, balance)));
            let blocked = |terms: &LotTerms| if terms.is_blocked() { lot.quantity.0 } else { 0 };
            let totals = self.totals_mut(balance);
            totals.blocked = totals.blocked - blocked(before) + blocked(after);
        }
    }

    /// Returns whether a balance's indexes and totals agree with its lots.
    pub fn is_consistent(&self, balance: Slot) -> bool {
        let (mut count, mut blocked) = (0, 0);
        for slot in self.of_balance(balance) {
            let lot = &self.entries[slot];
            let terms = self.terms.of(lot.asset, lot.number);
            let rank = IssueRank::of(lot, &terms);
            let is_listed = expiry_key(slot, lot, &terms).is_none_or(|key| self.by_expiry.get(&key) == Some(&balance));
            if !is_listed || self.by_issue.get(&(balance, rank)) != Some(&slot) {
                return false;
            }
            count += 1;
            blocked += if rank.is_blocked { u128::from(lot.quantity.0) } else { 0 };
        }
        (count, blocked) == (self.count(balance), self.blocked(balance).into())
    }

    fn unindex_expiry(&mut self, slot: Slot, lot: &Lot, terms: &LotTerms) {
        if let Some(key) = expiry_key(slot, lot, terms) {
            self.by_expiry.remove(&key).expect("the expiry index follows the terms");
        }
    }

    fn totals_mut(&mut self, balance: Slot) -> &mut Totals {
        self.totals.get_mut(&balance).expect("a balance with lots has totals")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lot(quantity: u64) -> Lot {
        let (account, asset) = (AccountId(1), AssetId(1));
        Lot { account, asset, number: Code::FIRST, since: Sequence(1), quantity: Quantity(quantity) }
    }

    #[test]
    #[should_panic(expected = "stored an empty lot")]
    fn storing_an_empty_lot_stops_the_node() {
        LotTable::default().insert(0, lot(0));
    }

    #[test]
    #[should_panic(expected = "two lots with one number")]
    fn storing_a_lot_twice_stops_the_node() {
        let mut lots = LotTable::default();
        lots.insert(0, lot(1));
        lots.insert(0, lot(2));
    }

    #[test]
    #[should_panic(expected = "an empty lot must be removed")]
    fn emptying_a_lot_in_place_stops_the_node() {
        let mut lots = LotTable::default();
        let slot = lots.insert(0, lot(1));
        lots.set_quantity(0, slot, Quantity(0));
    }
}
