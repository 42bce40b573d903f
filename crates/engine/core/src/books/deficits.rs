//! Deficits: revenue and equity accounts below zero in a currency.
//!
//! A refund after the year's close takes back revenue that has moved to equity, and a loss can exceed the equity. Such a
//! deficit creates money, like the debit balance of an expense account. It therefore requires a caller who could open an
//! expense account there. If the caller is a tenant, the account must be [local](super::tenants), so the money stays
//! in the tenant's books.

use super::hooks::BooksHooks;
use super::transactions::Route;
use crate::base::{Context, LedgerOf};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountType, Amount, AssetKind};

/// Returns whether an account of this type can have a deficit.
pub(super) const fn allows_deficit(kind: Option<AccountType>) -> bool {
    matches!(kind, Some(AccountType::Revenue | AccountType::Equity))
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Returns whether a debit exceeds its account's funds, and may do so. Setting `may_issue` on the balance prevents that.
    #[cold]
    pub(crate) fn runs_deficit(&self, debtor: Slot, asset: Slot, amount: Amount, cx: &Context<'_>) -> bool {
        let (entry, asset) = (&self.books.accounts[debtor], &self.books.assets[asset]);
        let account = entry.account.id;
        let balance = self.books.balances.entries.find((account, asset.id));
        self.has(Rule::Deficits)
            && allows_deficit(entry.profile().and_then(|profile| profile.description.kind))
            && !entry.account.issuer
            && asset.kind == AssetKind::Currency
            && !P::is_item(self, asset.id)
            && balance.is_none_or(|it| it.may_issue.is_none())
            && amount.0
                > self
                    .own_funds(account, asset.id)
                    .saturating_add(balance.map_or(0, |it| it.balance.credit_limit.0))
                    .max(0)
            && P::caller_may_run_deficit(self, account, cx)
    }

    /// Makes the checks that remain for a debit that [runs a deficit](Self::runs_deficit).
    pub(crate) fn check_deficit(
        &self,
        route: Route,
        Amount(amount): Amount,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let key = (self.books.accounts[route.debtor].account.id, self.books.assets[route.asset].id);
        self.books.balances.check_range(self.books.balances.entries.slot(key), route.asset, amount)?;
        self.check_outflow(route.debtor, Some(route.creditor), route.asset, amount, cx)
    }
}
