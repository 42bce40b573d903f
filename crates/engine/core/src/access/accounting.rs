//! The permissions that depend on account names or on the legs of a transaction.

use super::PrincipalEntry;
use super::hooks::AccessHooks;
use crate::base::{Context, LedgerOf};
use crate::command::{AccountRef, Body, PostTransaction, ReverseTransaction, VoidTransaction};
use crate::event::Right;
use crate::transaction_totals::{TransactionTotals, amount_to_reverse};
use crate::types::{AccountId, AccountName, Amount, CommandId, Over, Role};

/// The principal that sent a command, or `None` if it is anonymous.
type Caller<'a> = Option<&'a PrincipalEntry>;

impl<P: AccessHooks> LedgerOf<P> {
    /// Returns the first permission that the caller is missing for a command that creates or describes an account, or
    /// that concerns a transaction.
    pub(super) fn missing_for_accounting(&self, caller: Caller<'_>, body: &Body, cx: &Context<'_>) -> Option<Right> {
        let missing = |role, over| Some(Right { role, over }).filter(|it| !caller.is_some_and(|by| by.may(*it, self)));
        match body {
            // An operator of a prefix may not choose the new account's id. Otherwise it could claim ids that others
            // intend to use, or find out which ids exist.
            Body::CreateAccount(new) => match new.description.as_ref().and_then(|it| it.name.as_ref()) {
                Some(name) if new.account == AccountId(0) => self.missing_by_name(caller, Role::Operator, name),
                _ => missing(Role::Operator, Over::Everything),
            },
            // Naming an account gives access to every principal that has a role over a prefix of the name. The caller
            // therefore also needs the operator role over the new name.
            Body::DescribeAccount(set) => missing(Role::Operator, Over::Account(set.account)).or_else(|| {
                let name = set.description.name.as_ref().filter(|name| self.account_name(set.account) != Some(name))?;
                self.missing_by_name(caller, Role::Operator, name)
            }),
            Body::Transaction(new) => {
                missing(Role::Trader, Over::Everything)?;
                new.legs.iter().find_map(|leg| match &leg.debit {
                    AccountRef::Id(id) => missing(Role::Trader, Over::Account(*id)),
                    // Only a role over a single account requires looking up the name.
                    AccountRef::Name(name) => {
                        let by_name = self.missing_by_name(caller, Role::Trader, name)?;
                        self.resolve(&leg.debit, cx).map_or(Some(by_name), |id| self.missing_as_payer(caller, id, id))
                    }
                })
            }
            Body::PostTransaction(PostTransaction { transaction, .. })
            | Body::VoidTransaction(VoidTransaction { transaction }) => {
                self.missing_for_hold(caller, *transaction, cx, |debit, credit| {
                    missing(Role::Trader, Over::Account(credit)).and(self.missing_as_payer(caller, debit, credit))
                })
            }
            Body::IncreaseTransaction(it) => self.missing_for_hold(caller, it.transaction, cx, |debit, credit| {
                self.missing_as_payer(caller, debit, credit)
            }),
            Body::ReverseTransaction(reverse) => self.missing_for_reversal(caller, reverse, cx),
            _ => missing(Role::Operator, Over::Everything),
        }
    }

    /// Returns the missing permission if the caller does not have `role` over an account name, which may not be in use
    /// yet. The denial is the same as for an account that the caller may not read, so it does not reveal whether the
    /// name is in use.
    fn missing_by_name(&self, caller: Caller<'_>, role: Role, name: &AccountName) -> Option<Right> {
        let may = caller.is_some_and(|caller| caller.may_by_name(role, name, self));
        (!may).then_some(Right { role, over: Over::Everything })
    }

    fn missing_as_payer(&self, caller: Caller<'_>, payer: AccountId, payee: AccountId) -> Option<Right> {
        self.missing_over_owner(caller, Role::Trader, Some([payer, payee].map(Over::Account)))
    }

    /// Checks each leg of a transaction with `missing`, which gets the leg's debit and credit accounts.
    fn missing_for_hold(
        &self,
        caller: Caller<'_>,
        id: CommandId,
        cx: &Context<'_>,
        missing: impl Fn(AccountId, AccountId) -> Option<Right>,
    ) -> Option<Right> {
        let mut legs = self.pending_legs(id);
        if legs.len() > 0 {
            return legs.find_map(|leg| missing(leg.debit, leg.credit));
        }
        // Check the legs of an ended transaction too. Otherwise any trader could resend the command that captured the
        // transaction, and read that command's original result.
        match self.visible_totals(id, cx) {
            None => self.missing_over_owner(caller, Role::Trader, None),
            Some(totals) => totals.legs().iter().find_map(|leg| missing(leg.latest.debit, leg.latest.credit)),
        }
    }

    /// Returns the first permission that the caller is missing for a reversal. The caller needs the trader role over
    /// each account that pays money back: the credit account of each leg that is reversed by a non-zero amount. If
    /// every amount is zero, the caller needs that role over the credit accounts of all legs.
    fn missing_for_reversal(
        &self,
        caller: Caller<'_>,
        reverse: &ReverseTransaction,
        cx: &Context<'_>,
    ) -> Option<Right> {
        let Some(totals) = self.visible_totals(reverse.original, cx) else {
            return self.missing_over_owner(caller, Role::Trader, None);
        };
        let moves_nothing = totals.legs().iter().all(|leg| amount_to_reverse(reverse, leg) == Amount(0));
        let mut legs = totals.legs().iter().filter(|leg| moves_nothing || amount_to_reverse(reverse, leg) != Amount(0));
        legs.find_map(|leg| self.missing_as_payer(caller, leg.latest.credit, leg.latest.debit))
    }

    /// Returns a transaction's totals, or `None` if it is unknown or archived. A new command on such a transaction is
    /// rejected, whatever permissions its caller has.
    pub(super) fn visible_totals(&self, id: CommandId, cx: &Context<'_>) -> Option<TransactionTotals> {
        self.transaction_totals(id, cx).ok().filter(|totals| !totals.legs().is_empty())
    }
}
