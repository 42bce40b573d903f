//! Keeps the money that an operator of name prefixes creates within its books.
//!
//! Such an operator may open issuers, and accounts whose type lets them go below zero. These are *local* to its *books*: one or
//! a few prefixes.
//! Money leaves the books only while the balances within them also cover the debit balances of their local accounts.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use super::deficits::allows_deficit;
use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::CreateAccount;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, AccountName};

/// The maximum number of local accounts, of other accounts and of holds that one check adds up. Only a payment that the
/// [running totals](super::tenant_totals) do not cover requires that.
const ACCOUNTS_MAX: usize = 1 << 12;

/// The debt in an asset beyond which a local account cannot raise it. The other half of the range is left for deposits.
const LOCAL_DEBT_MAX: i128 = 1 << 62;

/// Prefixes that do not overlap, in order.
pub(crate) type TenantBooks = Vec<AccountName>;

/// How far a balance may go below zero.
#[derive(Debug, Clone, Copy)]
struct CreditTerms {
    limit: i64,
    may_issue: Option<bool>,
}

/// All local accounts.
#[derive(Debug, Default)]
pub(crate) struct LocalAccounts {
    ids: BTreeSet<AccountId>,
    /// The books that have each prefix. Their accounts are listed only under their first prefix.
    by_prefix: BTreeMap<AccountName, BTreeMap<TenantBooks, Vec<AccountId>>>,
}

impl LocalAccounts {
    pub fn insert(&mut self, id: AccountId, books: &TenantBooks) {
        self.ids.insert(id);
        for (index, prefix) in books.iter().enumerate() {
            let ids = self.by_prefix.entry(prefix.clone()).or_default().entry(books.clone()).or_default();
            ids.extend((index == 0).then_some(id));
        }
    }

    pub fn contains(&self, id: AccountId) -> bool {
        self.ids.contains(&id)
    }

    /// Returns all books that contain a name.
    pub fn books_of(&self, name: &AccountName) -> impl Iterator<Item = &TenantBooks> {
        name.prefixes().filter_map(|prefix| self.by_prefix.get(&prefix)).flat_map(BTreeMap::keys)
    }

    /// Returns all books, once for each of their prefixes.
    pub fn all_books(&self) -> impl Iterator<Item = &TenantBooks> {
        self.by_prefix.values().flat_map(BTreeMap::keys)
    }

    /// Returns the accounts that are local to these books, or to a part of them.
    fn within(&self, books: &TenantBooks) -> impl Iterator<Item = AccountId> {
        books
            .iter()
            .flat_map(|prefix| self.by_prefix.range(prefix..).take_while(|(inner, _)| inner.is_within(prefix)))
            .flat_map(|(_, candidates)| candidates)
            .filter(|(inner, _)| contains(books, inner))
            .flat_map(|(_, ids)| ids.iter().copied())
    }

    /// Returns the local accounts of other books that share names with these, unless one of the two contains the other.
    fn overlapping(&self, books: &TenantBooks) -> impl Iterator<Item = AccountId> {
        let mut others = BTreeSet::new();
        for prefix in books {
            let narrower = self.by_prefix.range(prefix..).take_while(|(inner, _)| inner.is_within(prefix));
            let wider = prefix.prefixes().filter_map(|outer| self.by_prefix.get_key_value(&outer));
            others.extend(narrower.chain(wider).flat_map(|(_, candidates)| candidates.keys()));
        }
        others.retain(|other| !contains(books, other) && !contains(other, books));
        others.into_iter().flat_map(|other| self.by_prefix[&other[0]][other].iter().copied())
    }
}

fn contains(outer: &TenantBooks, inner: &TenantBooks) -> bool {
    inner.iter().all(|prefix| is_in(prefix, outer))
}

pub(super) fn is_in(name: &AccountName, books: &TenantBooks) -> bool {
    books.iter().any(|prefix| name.is_within(prefix))
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Makes a new account local if it can go below zero, and its creator may not create money.
    pub(super) fn note_local_account(&mut self, id: AccountId, new: &CreateAccount, cx: &Context<'_>) {
        let kind = new.description.as_ref().and_then(|description| description.kind);
        if (new.issuer || new.is_debit_normal() || allows_deficit(kind) && self.has(Rule::Deficits))
            && self.has(Rule::SeparateIssuers)
            && let Some(books) = self.account_name(id).and_then(|name| P::confining_books(self, name, cx))
        {
            self.make_local(id, &books);
        }
    }

    /// Makes an account local. It must have no balance yet.
    pub(super) fn make_local(&mut self, id: AccountId, books: &TenantBooks) {
        self.put_pieces(PieceKey::LocalAccount(id), Some(books));
        self.books.local_accounts.insert(id, books);
        self.count_books(books);
    }

    /// Rejects spending or reserving an amount that would leave a prefix without being covered. A trade has no `payee`.
    #[inline]
    pub(crate) fn check_outflow(
        &self,
        payer: Slot,
        payee: Option<Slot>,
        asset: Slot,
        amount: i64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if self.books.local_accounts.ids.is_empty() || amount <= 0 {
            return Ok(());
        }
        self.check_local_payer(payer, asset, amount)?;
        if self.is_covered(payer, payee, asset, amount.into(), cx) { Ok(()) } else { Err(Rejection::PrefixNotFunded) }
    }

    /// Rejects using material that its location's books do not cover. A release reserves material without this check, so it
    /// applies even if nothing is `unreserved`.
    #[inline]
    pub(crate) fn check_consumption(
        &self,
        location: Slot,
        asset: Slot,
        unreserved: u64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let is_covered =
            self.books.local_accounts.ids.is_empty() || self.is_covered(location, None, asset, unreserved.into(), cx);
        if is_covered { Ok(()) } else { Err(Rejection::PrefixNotFunded) }
    }

    fn check_local_payer(&self, payer: Slot, asset: Slot, amount: i64) -> Result<(), Rejection> {
        let account = &self.books.accounts[payer].account;
        let id = self.books.assets[asset].id;
        if !self.books.local_accounts.contains(account.id) {
            return Ok(());
        }
        // An issuer keeps no lots, so it would give any goods of the books a new one.
        if self.books.accounts[payer].issues_goods()
            && self.books.balances.tracks_lots(asset)
            && self.asset_terms(account.id, id).may_issue != Some(true)
        {
            return Err(Rejection::PrefixNotFunded);
        }
        let debt = i128::from(self.books.balances.debt(asset)) + i128::from(amount);
        if debt > LOCAL_DEBT_MAX && amount > self.own_funds(account.id, id) { Err(Rejection::Overflow) } else { Ok(()) }
    }

    #[cold]
    fn is_covered(&self, payer: Slot, payee: Option<Slot>, asset: Slot, amount: i128, cx: &Context<'_>) -> bool {
        let Some(name) = self.books.name_in(payer) else { return true };
        let payee = payee.and_then(|payee| self.books.name_in(payee));
        self.books
            .local_accounts
            .books_of(name)
            .filter(|books| !payee.is_some_and(|it| is_in(it, books)))
            .all(|books| self.books_can_pay(books, self.books.accounts[payer].account.id, asset, amount, cx))
    }

    /// Rejects new terms that withdraw credit which the account's books have paid out through their other accounts.
    pub(super) fn check_credit_of_books(
        &self,
        owner: Slot,
        asset: Slot,
        limit: i64,
        may_issue: Option<bool>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let terms = CreditTerms { limit, may_issue };
        let account = self.books.accounts[owner].account.id;
        let withdrawn =
            self.granted_funds(account, account, asset, 0, cx) - self.funds_under(terms, owner, account, asset, 0, cx);
        // TenantBooks that are overdrawn already can still lose their credit.
        if withdrawn > 0
            && !self.is_covered(owner, None, asset, withdrawn, cx)
            && self.is_covered(owner, None, asset, 0, cx)
        {
            return Err(Rejection::PrefixNotFunded);
        }
        Ok(())
    }

    /// Money that is held for a payee within the books stays in them. Such holds are read only if they are needed.
    fn books_can_pay(
        &self,
        books: &TenantBooks,
        payer: AccountId,
        asset: Slot,
        amount: i128,
        cx: &Context<'_>,
    ) -> bool {
        let mut reads = 0..ACCOUNTS_MAX;
        let with_holds = |id| {
            let entry = self.books.accounts.find(id).expect("accounts are never removed");
            let slots = entry.pendings.iter(&self.books.pendings.of_debtor).zip(&mut reads);
            let holds = slots.map(|(slot, _)| &self.books.pendings.entries[slot].pending);
            let is_inside = |id| self.account_name(id).is_some_and(|name| is_in(name, books));
            let internal = holds.filter(|it| it.asset == self.books.assets[asset].id && is_inside(it.credit));
            self.granted_funds(id, payer, asset, internal.map(|it| i128::from(it.reserved().0)).sum(), cx)
        };
        let foreign: Vec<AccountId> = self.books.local_accounts.overlapping(books).take(ACCOUNTS_MAX + 1).collect();
        if foreign.len() > ACCOUNTS_MAX {
            return false;
        }
        // The money that those accounts have created may be in the shared accounts.
        let amount =
            amount - foreign.iter().map(|id| self.granted_funds(*id, payer, asset, 0, cx).min(0)).sum::<i128>();
        let locals_max = ACCOUNTS_MAX - foreign.len();
        self.has(Rule::TenantTotals) && self.own_funds_of_books(books, asset).is_some_and(|funds| funds >= amount)
            || self.funds_reach(books, payer, amount, locals_max, |id| self.granted_funds(id, payer, asset, 0, cx))
            || self.funds_reach(books, payer, amount, locals_max, with_holds)
    }

    fn funds_reach(
        &self,
        books: &TenantBooks,
        payer: AccountId,
        amount: i128,
        locals_max: usize,
        mut funds_of: impl FnMut(AccountId) -> i128,
    ) -> bool {
        let local: BTreeSet<AccountId> = self.books.local_accounts.within(books).take(ACCOUNTS_MAX + 1).collect();
        if local.len() > locals_max {
            return false;
        }
        let mut funds: i128 = local.iter().map(|id| funds_of(*id)).sum();
        let others = self.accounts_in(books).filter(|id| *id != payer);
        // The payer comes first, because it suffices unless the local accounts have debit balances.
        for id in std::iter::once(payer).chain(others).filter(|id| !local.contains(id)).take(ACCOUNTS_MAX) {
            if funds >= amount {
                break;
            }
            funds += funds_of(id).max(0);
        }
        funds >= amount
    }

    /// Returns the accounts that have a name within the books.
    pub(super) fn accounts_in(&self, books: &TenantBooks) -> impl Iterator<Item = AccountId> {
        books.iter().flat_map(|prefix| {
            let named = self.named_accounts((Bound::Included(prefix), Bound::Unbounded));
            named.take_while(|(name, _)| name.is_within(prefix)).map(|(_, account)| account.id)
        })
    }

    /// Returns a balance's available amount plus the credit that was granted by someone who may create money. Unused
    /// credit counts only if the caller could draw it now, and frozen funds do not count.
    fn granted_funds(
        &self,
        account: AccountId,
        payer: AccountId,
        asset: Slot,
        held_inside: i128,
        cx: &Context<'_>,
    ) -> i128 {
        let id = self.books.assets[asset].id;
        let limit = self.balance(account, id).map_or(0, |it| it.credit_limit.0);
        let terms = CreditTerms { limit, may_issue: self.asset_terms(account, id).may_issue };
        self.funds_under(
            terms,
            self.known_account(account).expect("accounts are never removed"),
            payer,
            asset,
            held_inside,
            cx,
        )
    }

    fn funds_under(
        &self,
        terms: CreditTerms,
        owner: Slot,
        payer: AccountId,
        asset: Slot,
        held_inside: i128,
        cx: &Context<'_>,
    ) -> i128 {
        /// Exceeds any amount plus an asset's whole debt.
        const UNLIMITED: i128 = 1 << 64;
        let CreditTerms { limit, may_issue } = terms;
        let entry = &self.books.accounts[owner];
        let account = entry.account.id;
        let id = self.books.assets[asset].id;
        let available = i128::from(self.own_funds(account, id)) + held_inside;
        let is_local = self.books.local_accounts.contains(account);
        let by_default = !is_local && (entry.account.issuer || limit == 0 && self.type_allows_debit(owner, asset));
        let is_unlimited = may_issue.unwrap_or(by_default);
        let funds = if is_unlimited { UNLIMITED } else { available + i128::from(limit) };
        if account != payer && self.payer(account).is_err() {
            return funds.min(0);
        }
        let can_draw = (!entry.is_debit_normal || self.check_allowed(owner, id).is_ok())
            && (account == payer || P::caller_may_trade(self, account, cx));
        if can_draw { funds } else { funds.min(available.max(0)) }
    }
}
