//! Balances, and the single function that changes them.
//!
//! No other module can change an amount. [`LedgerOf::post`] records the posting and moves its lots, and the valuation reads
//! the postings of every record, so a command cannot move a quantity without its lots and its value.
//!
//! # Why settlement cannot overflow
//!
//! The *debt* of an asset is the total by which its accounts' `available` balances (`posted - reserved`) are below
//! zero. Spending and reserving are checked when they are requested: a request that would raise the asset's debt above
//! `i64::MAX` is rejected as an overflow. Settling a reservation (a trade, or posting a pending transfer) lowers
//! `posted` and `reserved` together, so it never raises the debt and needs no check:
//!
//! - `reserved` is never negative, so `posted >= available >= -debt >= -i64::MAX`.
//! - An asset sums to zero, so the total of the positive balances equals that of the negative balances, which is at
//!   most the debt. Hence `posted <= i64::MAX`, provided that debits are posted before their credits.
//! - `reserved` grows only on request, and its new value is checked for overflow at that point.

use super::hooks::BooksHooks;
use super::records::Balance;
use crate::base::slots::{Keyed, KeyedTable, Links};
use crate::base::{Context, LedgerOf};
use crate::event::Posting;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::{HashSeed, Slot};
use crate::types::{AccountId, Amount, AssetId, Sequence};

/// The list tag for an account's balances.
pub const ACCOUNT_BALANCES: u8 = 1;

/// A balance in memory. It fills exactly one cache line, because commands access balances at random.
#[derive(Debug)]
#[repr(align(64))]
pub struct BalanceEntry {
    /// The balance's stored record.
    pub balance: Balance,
    /// The asset's slot.
    pub asset: Slot,
    /// Whether the asset is lot-tracked.
    pub tracks_lots: bool,
    /// Whether the right to issue the asset was granted or withheld. It is stored with the balance's other terms.
    pub may_issue: Option<bool>,
    /// Whether the balance counts in the [totals of a tenant](super::tenant_totals).
    pub is_in_tenant_totals: bool,
}

const _: () = assert!(size_of::<BalanceEntry>() == 64, "a balance must fill exactly one cache line");

impl Keyed for BalanceEntry {
    type Key = (AccountId, AssetId);

    fn key(&self) -> Self::Key {
        (self.balance.account, self.balance.asset)
    }
}

/// The table of balances. Other modules can only read it.
#[derive(Debug)]
pub struct BalanceTable(KeyedTable<BalanceEntry>);

impl std::ops::Deref for BalanceTable {
    type Target = KeyedTable<BalanceEntry>;

    #[inline]
    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

/// All balances, and the debt of each asset.
#[derive(Debug)]
pub struct Balances {
    /// The balances, in the order in which accounts first used assets.
    pub entries: BalanceTable,
    /// The links of the per-account balance lists.
    pub of_account: Links<ACCOUNT_BALANCES>,
    /// The debt of each asset: the total by which its available balances are below zero. See the module documentation.
    debts: Vec<u64>,
    /// For each asset, whether it is lot-tracked and how many balances it has.
    lots: Vec<(bool, u32)>,
}

/// Returns a balance's contribution to its asset's debt.
fn debt_of(available: i64) -> u64 {
    if available < 0 { available.unsigned_abs() } else { 0 }
}

impl Balances {
    /// The maximum debt of an asset.
    const DEBT_MAX: u64 = i64::MAX as u64;

    /// Creates an empty table.
    pub fn new(seed: HashSeed) -> Self {
        Self {
            entries: BalanceTable(KeyedTable::new(seed)),
            of_account: Links::default(),
            debts: Vec::new(),
            lots: Vec::new(),
        }
    }

    /// See [`KeyedTable::reserve`].
    pub(super) fn reserve(&mut self, records: usize) {
        self.entries.0.reserve(records);
    }

    /// Adds the per-asset entries for a new asset.
    pub fn add_asset(&mut self) {
        self.debts.push(0);
        self.lots.push((false, 0));
    }

    /// Enables lot tracking for an asset, unless it already has balances. Returns whether the asset is now lot-tracked.
    pub fn track_lots(&mut self, asset: Slot) -> bool {
        let (tracked, balances) = &mut self.lots[asset as usize];
        *tracked |= *balances == 0;
        *tracked
    }

    /// Returns whether an asset is lot-tracked.
    pub fn tracks_lots(&self, asset: Slot) -> bool {
        self.lots[asset as usize].0
    }

    /// Adds a new balance. Returns `None` if its amounts are out of range.
    pub(super) fn add(&mut self, balance: Balance, asset: Slot) -> Option<Slot> {
        let available = balance.posted.0.checked_sub(balance.reserved.0)?;
        let debt = self.debts[asset as usize].checked_add(debt_of(available))?;
        if debt > Self::DEBT_MAX || balance.reserved < Amount(0) || balance.credit_limit < Amount(0) {
            return None;
        }
        self.debts[asset as usize] = debt;
        let (tracks_lots, balances) = &mut self.lots[asset as usize];
        *balances += 1;
        let (tracks_lots, may_issue, is_in_tenant_totals) = (*tracks_lots, None, false);
        Some(self.entries.0.push(BalanceEntry { balance, asset, tracks_lots, may_issue, is_in_tenant_totals }))
    }

    /// Removes the most recently added balance, which must be zero.
    pub(super) fn pop(&mut self) {
        let BalanceEntry { balance, asset, .. } = self.entries.0.pop().expect("a balance was added");
        let is_unused = balance.posted == Amount(0) && balance.reserved == Amount(0) && balance.postings == 0;
        assert!(is_unused, "removed a balance whose postings were not rolled back");
        self.lots[asset as usize].1 -= 1;
    }

    /// Sets whether an account may receive an asset, and its credit limit.
    pub fn set_terms(&mut self, slot: Slot, allowed: bool, credit_limit: Amount) {
        let balance = &mut self.entries.0[slot].balance;
        balance.allowed = allowed;
        balance.credit_limit = credit_limit;
    }

    /// Grants or withholds the right to issue a balance's asset.
    pub fn set_may_issue(&mut self, slot: Slot, may_issue: Option<bool>) {
        self.entries.0[slot].may_issue = may_issue;
    }

    /// Marks a balance, so that its postings update the totals of its tenants.
    pub(super) fn add_to_tenant_totals(&mut self, slot: Slot) {
        self.entries.0[slot].is_in_tenant_totals = true;
    }

    #[cfg(test)]
    pub fn corrupt(&mut self, slot: Slot) -> &mut Balance {
        &mut self.entries.0[slot].balance
    }

    /// Returns the debt of an asset.
    pub fn debt(&self, asset: Slot) -> u64 {
        self.debts[asset as usize]
    }

    /// Checks that an account may spend or reserve `amount` of an asset, in addition to its existing reservations.
    /// `balance` is `None` if the account has never held the asset. The right to issue lifts the credit limit.
    ///
    /// # Errors
    /// Returns [`Rejection::InsufficientAvailable`] if the credit limit would be exceeded, or [`Rejection::Overflow`]
    /// if the debt or the reserved total would exceed `i64::MAX`.
    pub fn check_spend(
        &self,
        balance: Option<Slot>,
        asset: Slot,
        amount: i64,
        is_issuer: bool,
    ) -> Result<(), Rejection> {
        let entry = balance.map(|slot| &self.entries[slot]);
        let funds = entry.map_or(0, |BalanceEntry { balance, .. }| {
            i128::from(balance.posted.0 - balance.reserved.0) + i128::from(balance.credit_limit.0)
        });
        // An overdrawn balance may still release reservations.
        if i128::from(amount) > funds && amount > 0 && !entry.and_then(|entry| entry.may_issue).unwrap_or(is_issuer) {
            return Err(Rejection::InsufficientAvailable);
        }
        self.check_range(balance, asset, amount)
    }

    /// Like [`Self::check_spend`], without the credit limit.
    #[inline]
    pub fn check_range(&self, balance: Option<Slot>, asset: Slot, amount: i64) -> Result<(), Rejection> {
        let balance = balance.map(|slot| &self.entries[slot].balance);
        let reserved = balance.map_or(0, |balance| balance.reserved.0);
        let before = balance.map_or(0, |balance| balance.posted.0) - reserved;
        let after = before.checked_sub(amount).ok_or(Rejection::Overflow)?;
        let debt = self.debts[asset as usize] - debt_of(before) + debt_of(after);
        if debt > Self::DEBT_MAX || reserved.checked_add(amount).is_none() {
            return Err(Rejection::Overflow);
        }
        Ok(())
    }

    /// Changes a balance and returns the posting for `event`. Only this function and [`Self::roll_back`] change a
    /// balance's amounts.
    ///
    /// # Panics
    /// Panics if the balance would overflow. The checks on every command rule this out, so an overflow means that the
    /// state is corrupt and the node must stop.
    #[inline]
    fn post(&mut self, slot: Slot, amount: i64, hold: i64, event: Sequence) -> Posting {
        self.change(slot, amount, hold);
        let balance = &mut self.entries.0[slot].balance;
        let before = std::mem::replace(&mut balance.last_posting, event);
        balance.postings += 1;
        Posting {
            account: balance.account,
            asset: balance.asset,
            amount: Amount(amount),
            hold: Amount(hold),
            posted: balance.posted,
            reserved: balance.reserved,
            number: balance.postings,
            back: event.0 - before.0,
        }
    }

    /// Undoes the balance's last posting.
    pub(super) fn roll_back(&mut self, slot: Slot, last: &Posting) {
        let balance = &self.entries[slot].balance;
        let is_last = (balance.postings, balance.posted, balance.reserved) == (last.number, last.posted, last.reserved);
        assert!(is_last, "rolled back a posting that is not the balance's last");
        self.change(slot, -last.amount.0, -last.hold.0);
        let balance = &mut self.entries.0[slot].balance;
        balance.postings -= 1;
        balance.last_posting.0 -= last.back;
    }

    #[inline]
    fn change(&mut self, slot: Slot, amount: i64, hold: i64) {
        let entry = &mut self.entries.0[slot];
        let balance = &mut entry.balance;
        let before = balance.posted.0 - balance.reserved.0;
        let posted = balance.posted.0.checked_add(amount).expect("the asset's debt bounds the posted balance");
        let reserved =
            balance.reserved.0.checked_add(hold).expect("the reserved total was checked when the amount was reserved");
        assert!(reserved >= 0, "released more than was reserved");
        balance.posted = Amount(posted);
        balance.reserved = Amount(reserved);
        let after = posted.checked_sub(reserved).expect("the asset's debt bounds the available balance");
        if before < 0 || after < 0 {
            let debt = &mut self.debts[entry.asset as usize];
            *debt = *debt - debt_of(before) + debt_of(after);
        }
    }
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Changes a balance, and adds the posting to the next emitted event.
    #[inline]
    pub(crate) fn post(&mut self, balance: Slot, amount: i64, hold: i64, cx: &mut Context<'_>) {
        if amount != 0 {
            P::move_position(self, balance, amount);
        }
        self.post_without_position(balance, amount, hold, cx);
    }

    /// Like [`Self::post`], for the base asset of a trade that the account's position already includes.
    #[inline]
    pub(crate) fn post_without_position(&mut self, balance: Slot, amount: i64, hold: i64, cx: &mut Context<'_>) {
        self.touch(Table::Balance, balance);
        let posting = self.books.balances.post(balance, amount, hold, self.next_sequence());
        cx.effects.push_posting(posting);
        self.recount(balance);
        if amount != 0 && self.books.balances.entries[balance].tracks_lots {
            P::move_lots(self, balance, &posting);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn balances_of(rows: &[(i64, i64, i64)]) -> Balances {
        let mut balances = Balances::new(HashSeed::default());
        balances.add_asset();
        for (account, &(posted, reserved, credit_limit)) in (1..).zip(rows) {
            let (posted, reserved, credit_limit) = (Amount(posted), Amount(reserved), Amount(credit_limit));
            let (account, asset) = (AccountId(account), AssetId(1));
            let (allowed, postings, last_posting) = (true, 0, Sequence(0));
            let balance = Balance { account, asset, posted, reserved, credit_limit, allowed, postings, last_posting };
            assert!(balances.add(balance, 0).is_some());
        }
        balances
    }

    #[test]
    fn spending_is_limited_to_available_plus_credit() {
        let balances = balances_of(&[(100, 30, 5)]);
        assert_eq!(balances.check_spend(Some(0), 0, 75, false), Ok(()));
        assert_eq!(balances.check_spend(Some(0), 0, 76, false), Err(Rejection::InsufficientAvailable));
        assert_eq!(balances.check_spend(Some(0), 0, 76, true), Ok(()));
        assert_eq!(balances.check_spend(None, 0, 1, false), Err(Rejection::InsufficientAvailable));
    }

    #[test]
    fn the_debt_of_all_accounts_together_stays_in_63_bits() {
        let mut balances = balances_of(&[(-(i64::MAX - 10), 0, 0), (i64::MAX - 10, 0, 0), (0, 0, 0)]);
        assert_eq!(balances.check_spend(Some(2), 0, 10, true), Ok(()));
        assert_eq!(balances.check_spend(Some(2), 0, 11, true), Err(Rejection::Overflow));
        assert_eq!(balances.check_spend(Some(0), 0, 11, true), Err(Rejection::Overflow));
        balances.change(0, 11, 0);
        assert_eq!(balances.debt(0), i64::MAX as u64 - 21);
        assert_eq!(balances.check_spend(Some(2), 0, 11, true), Ok(()));
    }

    #[test]
    fn a_sum_of_reservations_stays_in_63_bits() {
        let balances = balances_of(&[(i64::MAX, i64::MAX, i64::MAX), (-i64::MAX, 0, 0)]);
        assert_eq!(balances.check_spend(Some(0), 0, 1, false), Err(Rejection::Overflow));
    }

    #[test]
    #[should_panic(expected = "released more than was reserved")]
    fn releasing_more_than_is_reserved_stops_the_node() {
        balances_of(&[(5, 1, 0)]).change(0, 0, -2);
    }

    #[test]
    #[should_panic(expected = "not the balance's last")]
    fn rolling_back_out_of_order_stops_the_node() {
        let mut balances = balances_of(&[(0, 0, 0)]);
        let first = balances.post(0, 1, 0, Sequence(1));
        balances.post(0, 1, 0, Sequence(2));
        balances.roll_back(0, &first);
    }

    #[test]
    #[should_panic(expected = "were not rolled back")]
    fn removing_a_used_balance_stops_the_node() {
        balances_of(&[(5, 0, 0)]).pop();
    }

    #[test]
    fn postings_link_to_their_predecessor_after_rollback() {
        let mut balances = balances_of(&[(100, 0, 0)]);
        let mut post = |amount, event| {
            let posting = balances.post(0, amount, 0, Sequence(event));
            ((posting.number, event - posting.back), posting, balances.entries[0].balance)
        };
        let (first, ..) = post(1, 7);
        let (second, _, before) = post(2, 19);
        let (same_event, third, _) = post(3, 19);
        assert_eq!([first, second, same_event], [(1, 0), (2, 7), (3, 19)]);
        balances.roll_back(0, &third);
        assert_eq!(balances.entries[0].balance, before);
        assert_eq!((before.postings, before.last_posting), (2, Sequence(19)));
    }
}
