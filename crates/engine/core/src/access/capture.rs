//! The permissions for trade reports and trade cancellations.

use super::PrincipalEntry;
use super::hooks::AccessHooks;
use crate::base::{Context, LedgerOf};
use crate::command::Body;
use crate::event::Right;
use crate::history::RecordArchived;
use crate::types::{MarketId, Over, Role, Side};

impl<P: AccessHooks> LedgerOf<P> {
    /// Returns the first permission that the caller is missing to report a trade, or to withdraw a report or cancel a
    /// trade as an operator.
    #[cold]
    pub(super) fn missing_for_capture(
        &self,
        caller: Option<&PrincipalEntry>,
        body: &Body,
        cx: &Context<'_>,
    ) -> Option<Right> {
        let missing = |role, over| Some(Right { role, over }).filter(|it| !caller.is_some_and(|by| by.may(*it, self)));
        let trader = |account| missing(Role::Trader, Over::Account(account));
        let operator = |market| missing(Role::Operator, Over::Market(market));
        // The denial does not name the market, so it does not reveal whether the report or trade exists. Looking up a
        // trade reads the journal, so the lookup runs only if the caller is an operator of at least one market.
        let operator_of = |may_in_market: &dyn Fn() -> bool| {
            let required = missing(Role::Operator, Over::Everything)?;
            let markets = Over::Market(MarketId(0))..=Over::Market(MarketId(u32::MAX));
            let may = caller.is_some_and(|by| by.has_role_within(Role::Operator, markets, self)) && may_in_market();
            (!may).then_some(required)
        };
        match body {
            Body::ReportTrade(it) => {
                let consent = match it.reporter {
                    Some(Side::Buy) => trader(it.buyer),
                    Some(Side::Sell) => trader(it.seller),
                    None if it.fees.is_some() => None,
                    None => operator(it.market).and(trader(it.buyer).or_else(|| trader(it.seller))),
                };
                consent.or_else(|| it.fees.and(operator(it.market)))
            }
            Body::WithdrawTrade(it) => {
                operator_of(&|| self.open_report(it.report).is_some_and(|it| operator(it.terms.market).is_none()))
            }
            Body::CancelTrade(it) => operator_of(&|| match cx.history().trade(it.trade, cx.effects) {
                Ok(trade) => trade.is_some_and(|it| operator(it.terms.market).is_none()),
                // The trade's market is unknown, so let the command pass. It is then rejected in the same way for every
                // archived event, which does not reveal whether the event was a trade.
                Err(RecordArchived) => true,
            }),
            _ => missing(Role::Operator, Over::Everything),
        }
    }
}
