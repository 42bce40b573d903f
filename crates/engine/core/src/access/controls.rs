//! The additional permissions of commands that can create money or reveal a balance.
//!
//! An account that goes below zero creates money, which can then be paid to any account. An operator of a name prefix
//! may therefore grant credit only if it is also a controller. `accounting/tenants.rs` covers the accounts that it opens.

use super::PrincipalEntry;
use crate::command::{AccountRef, Body, SetAccountAsset, Transaction};
use crate::event::{Effects, Right};
use crate::history::HistoryView;
use crate::ledger::Ledger;
use crate::rules::Rule;
use crate::state::History;
use crate::types::{AccountId, AccountName, Amount, Over, Role};

/// The denial for an account that the caller may be unable to read.
const CONTROLLER: Right = Right { role: Role::Controller, over: Over::Everything };

impl Ledger {
    pub(super) fn missing_for_controls(
        &self,
        caller: &PrincipalEntry,
        body: &Body,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Option<Right> {
        if !self.has(Rule::SeparateIssuers) {
            return None;
        }
        match body {
            Body::DescribeAccount(set)
                if set.description.is_debit_normal() && !self.accounts.find(set.account)?.is_debit_normal =>
            {
                self.missing_to_grant_credit(caller, Over::Account(set.account))
            }
            Body::SetAccountAsset(set) if self.changes_credit(set) => {
                self.missing_to_grant_credit(caller, Over::Account(set.account))
            }
            Body::Transaction(new) => self.missing_for_options(caller, new),
            Body::ReverseTransaction(reverse) if reverse.force => {
                let totals = self.visible_totals(reverse.original, history, effects)?;
                let mut accounts = totals.legs().iter().flat_map(|leg| [leg.latest.debit, leg.latest.credit]);
                accounts.any(|account| !self.is_controller(caller, account)).then_some(CONTROLLER)
            }
            _ => None,
        }
    }

    /// Returns the widest prefix through which the caller operates an account that it has just opened, unless the caller
    /// may create money.
    pub(crate) fn confining_prefix(&self, name: &AccountName) -> Option<AccountName> {
        let caller = self.access.principal(self.caller).filter(|_| self.header.access_enabled)?;
        let operates_all = caller.may(Right { role: Role::Operator, over: Over::Everything }, self);
        if operates_all || caller.may_by_name(Role::Controller, name, self) {
            return None;
        }
        name.prefixes().find(|prefix| caller.may_by_name(Role::Operator, prefix, self))
    }

    fn missing_to_grant_credit(&self, caller: &PrincipalEntry, over: Over) -> Option<Right> {
        let controller = Right { role: Role::Controller, over };
        let is_allowed =
            caller.may_without_prefixes(Right { role: Role::Operator, over }, self) || caller.may(controller, self);
        (!is_allowed).then_some(controller)
    }

    fn changes_credit(&self, set: &SetAccountAsset) -> bool {
        set.credit_limit != self.balance(set.account, set.asset).map_or(Amount(0), |balance| balance.credit_limit)
            || self.requested_terms(set).may_issue != self.asset_terms(set.account, set.asset).may_issue
    }

    fn missing_for_options(&self, caller: &PrincipalEntry, new: &Transaction) -> Option<Right> {
        let controls = |account: &AccountRef| match account {
            AccountRef::Id(id) => self.is_controller(caller, *id),
            AccountRef::Name(name) => match self.account_by_name(name) {
                Some(account) => self.is_controller(caller, account.id),
                None => caller.may_by_name(Role::Controller, name, self),
            },
        };
        if new.force && !new.legs.iter().all(|leg| controls(&leg.debit) && controls(&leg.credit)) {
            return Some(CONTROLLER);
        }
        let mut reads = new.conditions.iter().map(|it| Right { role: Role::Reader, over: Over::Account(it.account) });
        reads.find(|right| !caller.may(*right, self))
    }

    fn is_controller(&self, caller: &PrincipalEntry, account: AccountId) -> bool {
        caller.may(Right { role: Role::Controller, over: Over::Account(account) }, self)
    }
}
