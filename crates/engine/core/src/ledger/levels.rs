//! Raising the feature level, and the conversions of the state that a new level requires.

use super::Ledger;
use crate::base::Context;
use crate::event::{EventBody, FeatureLevelRaised};
use crate::rules::{Rule, TIMELINES_SINCE};
use crate::types::Sequence;

impl Ledger {
    /// Switches to a new feature level and emits an event. A ledger that has no events yet switches without emitting
    /// one, because the old rules never applied to it.
    pub(super) fn raise_level(&mut self, to: u32, cx: &mut Context<'_>) {
        let from = std::mem::replace(&mut self.header.feature_level, to);
        if self.sequence() > Sequence(0) {
            self.begin_record(None, cx);
            self.emit(EventBody::FeatureLevelRaised(FeatureLevelRaised { from, to }), cx);
            if (from + 1..=to).contains(&Rule::StockValued.since()) {
                self.begin_valuation(cx);
            }
            if (from + 1..=to).contains(&Rule::Positions.since()) {
                self.begin_positions();
            }
            if (from + 1..=to).contains(&Rule::CrossTradesConverted.since()) {
                self.begin_cross_trades();
                self.store_earlier_prices();
            }
            if (from + 1..=to).contains(&Rule::HoldsAgeFromChange.since()) {
                self.begin_early_refunds();
            }
            if (from + 1..=to).contains(&Rule::ClosedChart.since()) && self.header.closed_through.is_some() {
                self.close_chart();
            }
            if (from + 1..=to).contains(&Rule::SeparateIssuers.since()) && self.has(Rule::NarrowGuards) {
                self.grandfather_roles();
            }
            if (from + 1..=to).contains(&Rule::TradingDays.since()) {
                self.begin_trading_days();
            }
        }
    }

    /// Returns the level that a program must support to read this state. It exceeds the feature level only after a
    /// restore or a recovery of an older ledger, which records a timeline but changes no rule.
    #[must_use]
    pub fn format_level(&self) -> u32 {
        let level = self.header.feature_level;
        if self.forks().is_empty() { level } else { level.max(TIMELINES_SINCE) }
    }
}
