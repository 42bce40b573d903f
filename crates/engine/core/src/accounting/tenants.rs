//! Keeps the money that an operator of a name prefix creates within that prefix.
//!
//! Such an operator may open issuers and asset and expense accounts, to keep its own books. These are *local* accounts.
//! Money leaves the prefix only while the balances within it also cover the debit balances of its local accounts.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::command::CreateAccount;
use crate::ledger::Ledger;
use crate::ledger::pieces::PieceKey;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, AccountName, AssetId};

/// The maximum number of local accounts, and of other accounts, that one check adds up.
const ACCOUNTS_MAX: usize = 1 << 12;

/// The local accounts of each prefix that has any.
pub(crate) type LocalAccounts = BTreeMap<AccountName, BTreeSet<AccountId>>;

impl Ledger {
    /// Makes a new account local if it can go below zero, and its creator may not create money.
    pub(crate) fn note_local_account(&mut self, id: AccountId, new: &CreateAccount) {
        if (new.issuer || new.is_debit_normal())
            && self.has(Rule::SeparateIssuers)
            && let Some(prefix) = self.account_name(id).and_then(|name| self.confining_prefix(name))
        {
            self.put_pieces(PieceKey::LocalAccount(id), Some(&prefix));
            self.local_accounts.entry(prefix).or_default().insert(id);
        }
    }

    /// Rejects spending or reserving an amount that would leave a prefix without being covered. A trade has no `payee`.
    #[inline]
    pub(crate) fn check_outflow(
        &self,
        payer: Slot,
        payee: Option<Slot>,
        asset: Slot,
        amount: i64,
    ) -> Result<(), Rejection> {
        let is_covered = self.local_accounts.is_empty() || amount <= 0 || self.is_covered(payer, payee, asset, amount);
        if is_covered { Ok(()) } else { Err(Rejection::PrefixNotFunded) }
    }

    #[cold]
    fn is_covered(&self, payer: Slot, payee: Option<Slot>, asset: Slot, amount: i64) -> bool {
        let Some(name) = self.name_in(payer) else { return true };
        let payee = payee.and_then(|payee| self.name_in(payee));
        name.prefixes()
            .filter(|prefix| self.local_accounts.contains_key(prefix) && !payee.is_some_and(|it| it.is_within(prefix)))
            .all(|prefix| self.prefix_can_pay(&prefix, self.accounts[payer].account.id, self.assets[asset].id, amount))
    }

    fn prefix_can_pay(&self, prefix: &AccountName, payer: AccountId, asset: AssetId, amount: i64) -> bool {
        let inner = self.local_accounts.range(prefix..).take_while(|(inner, _)| inner.is_within(prefix));
        let local: BTreeSet<AccountId> = inner.flat_map(|(_, ids)| ids).copied().take(ACCOUNTS_MAX + 1).collect();
        if local.len() > ACCOUNTS_MAX {
            return false;
        }
        let mut funds: i128 = local.iter().map(|id| self.granted_funds(*id, asset, true)).sum();
        let named = self.named_accounts((Bound::Included(prefix), Bound::Unbounded));
        let others =
            named.take_while(|(name, _)| name.is_within(prefix)).map(|(_, it)| it.id).filter(|id| *id != payer);
        // The payer comes first, because it suffices unless the local accounts have debit balances.
        for id in std::iter::once(payer).chain(others).filter(|id| !local.contains(id)).take(ACCOUNTS_MAX) {
            if funds >= amount.into() {
                break;
            }
            funds += self.granted_funds(id, asset, false).max(0);
        }
        funds >= amount.into()
    }

    /// Returns a balance's available amount plus the credit that was granted by someone who may create money.
    fn granted_funds(&self, account: AccountId, asset: AssetId, is_local: bool) -> i128 {
        /// Exceeds any amount plus an asset's whole debt.
        const UNLIMITED: i128 = 1 << 64;
        let balance = self.balance(account, asset);
        let limit = balance.map(|it| it.credit_limit).unwrap_or_default();
        let may_issue = self.asset_terms(account, asset).may_issue.or(is_local.then_some(false));
        if self.accounts.find(account).is_some_and(|entry| entry.is_unlimited(may_issue, limit)) {
            return UNLIMITED;
        }
        i128::from(balance.map_or(0, |it| it.available().0)) + i128::from(limit.0)
    }
}
