//! How far a balance may go below zero. The first row that applies decides:
//!
//! | Balance | Transfers and transactions | Orders and stock commands |
//! | --- | --- | --- |
//! | Has the right to issue its asset | No limit | No limit |
//! | Has a credit limit, or that right was withheld | The credit limit | The credit limit |
//! | Belongs to an issuer | No limit | No limit |
//! | Belongs to an asset or expense account, with the exceptions of `type_allows_debit` | No limit | Zero |
//! | Any other | Zero | Zero |
//!
//! `goods.rs` has the exceptions for asset and expense accounts that supply a plant, and `deficits.rs` those for revenue and
//! equity accounts. An issuer's credit limit that was set
//! below feature level 4 has no effect.

use super::Books;
use super::hooks::BooksHooks;
use super::undo::BooksStep;
use crate::base::{BalanceKey, CaptureKey, Context, LedgerOf, PieceKey};
use crate::codec::record;
use crate::command::SetAccountAsset;
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, AccountType, Amount, AssetId, AssetKind};

record! {
    /// The terms that few balances have, and that the balance's record has no room for.
    #[derive(Copy, Default)]
    pub struct AssetTerms {
        /// Whether the right to issue the asset was granted or withheld.
        pub may_issue: Option<bool>,
        /// The highest balance that the account may reach.
        pub balance_max: Option<Amount>,
    }
}

/// A balance on its account's normal side: debit for asset and expense accounts, and credit for all others.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NormalBalance {
    /// The settled amount.
    pub posted: i64,
    /// The amount that holds will add.
    pub pending_in: i64,
    /// The amount that holds and other reservations will take.
    pub pending_out: i64,
    /// `posted` without `pending_out` and without blocked stock.
    pub available: i64,
}

/// The cause of a balance's increase, which determines the limits that apply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Inflow {
    /// Both the position limit and the maximum balance apply.
    New,
    /// Both apply, but holds do not count, because this one has reserved its room.
    Capture,
    /// Only the maximum balance applies.
    HoldOrReversal,
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Returns the additional terms of a balance.
    #[must_use]
    pub fn asset_terms(&self, account: AccountId, asset: AssetId) -> AssetTerms {
        AssetTerms {
            may_issue: self.books.balances.entries.find((account, asset)).and_then(|entry| entry.may_issue),
            balance_max: self.books.balance_maxima.get(&(account, asset)).copied(),
        }
    }

    /// Returns the terms after a command. It keeps those that it omits, because older programs do not know them. A credit
    /// limit withholds the right to issue the asset. Only an explicit term restores it.
    pub(crate) fn requested_terms(&self, set: &SetAccountAsset) -> AssetTerms {
        let mut kept = if set.reset_omitted { AssetTerms::default() } else { self.asset_terms(set.account, set.asset) };
        let entry = self.books.accounts.find(set.account);
        let by_default = entry.is_some_and(|it| it.account.issuer || it.is_debit_normal);
        // The limit may be from before the account got its type.
        let had_limit = !set.reset_omitted
            && kept.may_issue.is_none()
            && entry.is_some_and(|it| !it.account.issuer)
            && self.balance(set.account, set.asset).is_some_and(|it| it.credit_limit > Amount(0));
        if (had_limit || set.credit_limit > Amount(0))
            && kept.may_issue.unwrap_or(by_default)
            && self.has(Rule::SeparateIssuers)
        {
            kept.may_issue = Some(false);
        }
        AssetTerms { may_issue: set.may_issue.or(kept.may_issue), balance_max: set.balance_max.or(kept.balance_max) }
    }

    /// Returns whether an account's type lets it have a debit balance. Stock items enter the ledger through issuers and
    /// suppliers, and securities also through asset accounts, which represent their custody.
    pub(super) fn type_allows_debit(&self, owner: Slot, asset: Slot) -> bool {
        let entry = &self.books.accounts[owner];
        let is_item = || P::is_item(self, self.books.assets[asset].id);
        let is_custody = || entry.profile().is_some_and(|it| it.description.kind == Some(AccountType::Asset));
        entry.is_debit_normal
            && match self.books.assets[asset].kind {
                AssetKind::Currency => !self.books.balances.tracks_lots(asset),
                AssetKind::Security => !is_item() && is_custody(),
                AssetKind::Material | AssetKind::Product => !is_item(),
            }
    }

    /// Stores the terms of an existing balance.
    pub(super) fn set_asset_terms(&mut self, key: BalanceKey, terms: AssetTerms) {
        self.put_pieces(PieceKey::AssetTerms(key), (terms != AssetTerms::default()).then_some(&terms));
        self.books.restore_asset_terms(key, terms).expect("the balance exists");
    }

    /// Returns a balance on its account's normal side. The account need not have held the asset.
    #[must_use]
    pub fn normal_balance(&self, account: AccountId, asset: AssetId) -> NormalBalance {
        let (posted, reserved) = self.balance(account, asset).map_or((0, 0), |it| (it.posted.0, it.reserved.0));
        let debits = i128::from(reserved) + self.books.pendings.owed_from_proceeds(account, asset);
        let debits = i64::try_from(debits).unwrap_or(i64::MAX);
        let credits = i64::try_from(self.books.pendings.incoming(account, asset)).unwrap_or(i64::MAX);
        if self.books.accounts.find(account).is_some_and(|entry| entry.is_debit_normal) {
            let available = (-posted).saturating_sub(credits);
            NormalBalance { posted: -posted, pending_in: debits, pending_out: credits, available }
        } else {
            NormalBalance {
                posted,
                pending_in: credits,
                pending_out: debits,
                available: self.own_funds(account, asset),
            }
        }
    }

    /// Returns the assets that holds will credit to an account which has no balance of them yet.
    pub fn expected_assets(&self, account: AccountId) -> impl Iterator<Item = AssetId> {
        self.books.pendings.incoming_assets(account).filter(move |asset| self.balance(account, *asset).is_none())
    }

    /// Returns the amount that is neither reserved nor blocked, without credit.
    pub(super) fn own_funds(&self, account: AccountId, asset: AssetId) -> i64 {
        let available = self.balance(account, asset).map_or(0, |balance| balance.available().0);
        available.saturating_sub_unsigned(P::blocked_stock(self, account, asset))
    }

    /// Like [`Self::check_spend`], for a transfer or a transaction. A reversal has no `payee`, because it supplies nothing.
    #[inline]
    pub(crate) fn check_payment(
        &self,
        owner: Slot,
        payee: Option<Slot>,
        asset: Slot,
        amount: i64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if self.books.accounts[owner].is_debit_normal && self.has(Rule::SeparateIssuers) {
            self.check_debit_entry(owner, payee, asset, amount, cx)
        } else {
            self.check_spend(owner, asset, amount, cx)
        }
    }

    /// Checks a debit of an asset or expense account. A debit balance is how such an account holds an asset, so a
    /// restriction applies to it. The accounts of earlier feature levels, which are issuers, keep those that they have.
    fn check_debit_entry(
        &self,
        owner: Slot,
        payee: Option<Slot>,
        asset: Slot,
        amount: i64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let entry = &self.books.accounts[owner];
        let id = self.books.assets[asset].id;
        if entry.account.restricted {
            let funds = self.own_funds(entry.account.id, id);
            let already_issues = entry.account.issuer && funds < 0;
            if amount > funds && !already_issues {
                self.check_allowed(owner, id)?;
            }
        }
        let slot = self.books.balances.entries.slot((entry.account.id, id));
        let balance = slot.map(|slot| &self.books.balances.entries[slot]);
        if balance.is_none_or(|it| entry.is_unlimited(it.may_issue, it.balance.credit_limit))
            && self.type_allows_debit(owner, asset)
        {
            self.books.balances.check_range(slot, asset, amount)
        } else {
            let enters_plant =
                payee.is_some_and(|payee| P::plant_at(self, self.books.accounts[payee].account.id).is_some());
            let is_supplier = enters_plant && self.is_supplier(entry.account.id, id);
            self.check_spend_as(owner, asset, amount, entry.account.issuer || is_supplier, cx)
        }
    }

    /// Lets a forced leg pass a check that failed for lack of funds, and returns the balance that it overdraws. Goods
    /// that do not exist cannot be forced to move.
    #[cold]
    pub(crate) fn overdraw(
        &self,
        failure: Rejection,
        owner: Slot,
        asset: Slot,
        amount: i64,
    ) -> Result<BalanceKey, Rejection> {
        let key = BalanceKey { account: self.books.accounts[owner].account.id, asset: self.books.assets[asset].id };
        if !matches!(failure, Rejection::InsufficientAvailable | Rejection::PrefixNotFunded)
            || P::is_item(self, key.asset)
        {
            return Err(failure);
        }
        self.books
            .balances
            .check_range(self.books.balances.entries.slot((key.account, key.asset)), asset, amount)
            .map(|()| key)
    }

    /// Rejects a credit limit that is below the credit in use.
    pub(super) fn check_credit_in_use(
        &self,
        account: AccountId,
        asset: AssetId,
        limit: Amount,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let available = self.balance(account, asset).map_or(0, |balance| balance.available().0);
        if available < -limit.0 {
            let figures = [Figure::Available(available.into()), Figure::CreditLimit(limit.0.into())];
            return Err(self.explain_for(Rejection::InsufficientAvailable, account, asset, figures, cx));
        }
        Ok(())
    }

    /// Rejects another type for an asset or expense account while it has a debit balance that only its own type allows.
    pub(super) fn check_debit_balances(
        &self,
        owner: Slot,
        new: Option<AccountType>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let account = &self.books.accounts[owner].account;
        let loses_right = |asset| match new {
            Some(AccountType::Asset) => false,
            Some(AccountType::Expense) => self.asset(asset).is_some_and(|it| it.kind == AssetKind::Security),
            _ => true,
        };
        self.balances(account.id)
            .filter(|it| loses_right(it.asset))
            .filter(|it| !self.asset_terms(account.id, it.asset).may_issue.unwrap_or(account.issuer))
            .try_for_each(|it| self.check_credit_in_use(account.id, it.asset, it.credit_limit, cx))
    }

    pub(crate) fn note_overdraft(&mut self, key: BalanceKey) {
        let available = self.balance(key.account, key.asset).expect("the balance was just debited").available();
        let before = self.books.lowest_overdraft(key.account, key.asset);
        if before.is_none_or(|lowest| available < lowest) {
            self.set_overdraft(key, Some(available));
            self.undo.record(&mut self.books.undo_log, BooksStep::OverdraftNoted { key, before });
        }
    }

    pub(super) fn set_overdraft(&mut self, key: BalanceKey, lowest: Option<Amount>) {
        match lowest {
            Some(lowest) => self.books.overdrafts.insert(key, lowest),
            None => self.books.overdrafts.remove(&key),
        };
        self.put_pieces(PieceKey::Capture(CaptureKey::Overdraft(key)), lowest.as_ref());
    }

    /// Rejects an increase of an account's position in an asset beyond its position limit.
    #[inline]
    pub(crate) fn check_position(
        &self,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        P::check_inflow(self, account, asset, increase, Inflow::New, cx)
    }
}

impl Books {
    /// Returns whether a balance already has this credit limit or a lower one. It may be overdrawn nevertheless.
    pub(super) fn is_limited_to(&self, owner: Slot, asset: AssetId, limit: Amount) -> bool {
        let entry = &self.accounts[owner];
        self.balances.entries.find((entry.account.id, asset)).is_some_and(|it| {
            !entry.is_unlimited(it.may_issue, it.balance.credit_limit) && it.balance.credit_limit <= limit
        })
    }

    pub(super) fn restore_asset_terms(&mut self, key: BalanceKey, terms: AssetTerms) -> Result<(), &'static str> {
        let key = (key.account, key.asset);
        let slot = self.balances.entries.slot(key).ok_or("unknown balance")?;
        self.balances.set_may_issue(slot, terms.may_issue);
        match terms.balance_max {
            Some(max) => self.balance_maxima.insert(key, max),
            None => self.balance_maxima.remove(&key),
        };
        Ok(())
    }

    pub(crate) fn balance_max(&self, account: AccountId, asset: AssetId) -> Option<i128> {
        self.balance_maxima.get(&(account, asset)).map(|max| max.0.into())
    }

    /// Returns the lowest available amount at which a trade cancellation has left this balance, if one overdrew it.
    pub(super) fn lowest_overdraft(&self, account: AccountId, asset: AssetId) -> Option<Amount> {
        self.overdrafts.get(&BalanceKey { account, asset }).copied()
    }

    /// Returns whether any balance has a maximum.
    #[inline]
    pub(crate) fn has_balance_maxima(&self) -> bool {
        !self.balance_maxima.is_empty()
    }
}
