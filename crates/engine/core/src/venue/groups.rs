//! Self-trade groups: accounts that self-trade prevention treats as one, such as the desks of a firm.

use super::hooks::VenueHooks;
use super::records::Order;
use crate::base::{Context, LedgerOf, TermsKey};
use crate::command::AssignSelfTradeGroup;
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::types::{AccountId, Code};

/// The orders of one trader never trade with each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Trader {
    Account(AccountId),
    Group(Code),
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns an account's self-trade group.
    #[must_use]
    pub fn self_trade_group(&self, account: AccountId) -> Option<Code> {
        self.venue.terms.groups.get(&account).copied()
    }

    pub(super) fn trader(&self, order: &Order) -> Trader {
        self.trader_of(order.account)
    }

    pub(super) fn trader_of(&self, account: AccountId) -> Trader {
        self.self_trade_group(account).map_or(Trader::Account(account), Trader::Group)
    }

    /// Returns whether self-trade prevention applies to two orders.
    #[inline]
    pub(super) fn is_self_trade(&self, one: &Order, other: &Order) -> bool {
        one.account == other.account || (!self.venue.terms.groups.is_empty() && self.trader(one) == self.trader(other))
    }

    /// Changes an account's group. The change also applies to its open orders.
    #[cold]
    pub(crate) fn assign_self_trade_group(
        &mut self,
        assign: &AssignSelfTradeGroup,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        self.known_account(assign.account)?;
        self.venue.indications.clear();
        self.venue.terms.groups.remove(&assign.account);
        self.venue.terms.groups.extend(assign.group.map(|group| (assign.account, group)));
        self.store_term(TermsKey::GroupOf(assign.account), assign.group);
        self.emit(EventBody::SelfTradeGroupAssigned(Box::new(assign.clone())), cx);
        Ok(())
    }
}
