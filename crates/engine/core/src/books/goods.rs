//! The asset and expense accounts that supply goods without being issuers.
//!
//! An *offset account* is one that a plant has named as its production, scrap or adjustment account. From then on, it keeps
//! no lots and has no limit in stock commands, like an issuer. A *supplier* keeps its lots, and may go below zero in the
//! materials and products that it sends to a plant. Neither can sell what it does not have.

use super::Books;
use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, AssetKind};

impl<P: BooksHooks> LedgerOf<P> {
    /// Rejects an account that cannot be a plant's production, scrap or adjustment account. An account that holds lots would
    /// lose them.
    pub(crate) fn check_offset_account(&self, owner: Slot) -> Result<(), Rejection> {
        let entry = &self.books.accounts[owner];
        let id = entry.account.id;
        let is_allowed = entry.issues_goods()
            || self.has(Rule::NarrowGuards)
                && entry.is_debit_normal
                && P::plant_at(self, id).is_none()
                && !self.balances(id).any(|it| {
                    it.posted > Amount(0)
                        && self.books.known_asset(it.asset).is_ok_and(|asset| self.books.balances.tracks_lots(asset))
                });
        if is_allowed { Ok(()) } else { Err(Rejection::NotAnIssuer) }
    }

    /// Records an account that [`Self::check_offset_account`] has accepted.
    pub(crate) fn add_offset_account(&mut self, account: AccountId) {
        if !self.books.issues_goods(account) {
            self.put_pieces(PieceKey::OffsetAccount(account), Some(&true));
            self.restore_offset_account(account).expect("the account was checked");
        }
    }

    pub(super) fn restore_offset_account(&mut self, account: AccountId) -> Result<(), &'static str> {
        let slot = self.known_account(account).map_err(|_| "unknown account")?;
        self.books.accounts[slot].is_offset_account = true;
        Ok(())
    }

    /// Returns whether an account's type lets it supply a plant with an asset that it does not have. A balance with terms
    /// of its own follows those. A local account is excluded, because it could give any goods of its books a new lot.
    pub(crate) fn is_supplier(&self, id: AccountId, asset: AssetId) -> bool {
        let Ok(sender) = self.known_account(id) else { return false };
        self.books.accounts[sender].is_debit_normal
            && self.has(Rule::NarrowGuards)
            && self.asset(asset).is_some_and(|it| matches!(it.kind, AssetKind::Material | AssetKind::Product))
            && P::plant_at(self, id).is_none()
            && !self.books.local_accounts.contains(id)
            && self.check_allowed(sender, asset).is_ok()
            && self.asset_terms(id, asset).may_issue.is_none()
            && self.balance(id, asset).is_none_or(|it| it.credit_limit == Amount(0))
    }

    /// Like [`Self::check_spend`], for a stock command or a work order.
    pub(crate) fn check_supply(
        &self,
        owner: Slot,
        asset: Slot,
        amount: i64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        self.check_spend_as(owner, asset, amount, self.books.accounts[owner].issues_goods(), cx)
    }
}

impl Books {
    /// Returns whether an account keeps no lots, because it is an issuer or an offset account.
    pub(crate) fn issues_goods(&self, account: AccountId) -> bool {
        self.accounts.find(account).is_some_and(|entry| entry.issues_goods())
    }
}
