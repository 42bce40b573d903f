//! Models the permissions to report, withdraw and cancel trades.

use counterfoil_core::command::ReportTrade;
use counterfoil_core::event::{Right, TradeTerms};
use counterfoil_core::types::{Over, Role, Side};

use super::Model;

impl Model {
    /// Reporting a trade requires the trader role over each side on whose behalf it is reported. An operator may report
    /// for both sides, and only an operator may set fees.
    pub(super) fn missing_for_report(&self, report: &ReportTrade) -> Option<Right> {
        let operator = self.missing_right(Role::Operator, Over::Market(report.market));
        let [buyer, seller] =
            [report.buyer, report.seller].map(|id| self.missing_right(Role::Trader, Over::Account(id)));
        match report.reporter {
            Some(side) => if side == Side::Buy { buyer } else { seller }.or(report.fees.and(operator)),
            None if report.fees.is_some() => operator,
            None => operator.and(buyer.or(seller)),
        }
    }

    /// Ending a report or a trade requires the operator role over its market. The denial names the role over everything
    /// instead, so that it does not reveal the market.
    pub(super) fn missing_for_trade(&self, terms: Option<TradeTerms>) -> Option<Right> {
        let missing = self.missing_right(Role::Operator, terms.map_or(Over::Everything, |it| Over::Market(it.market)));
        missing.map(|right| Right { over: Over::Everything, ..right })
    }
}
