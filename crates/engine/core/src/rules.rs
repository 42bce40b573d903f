//! The ledger's feature level: raising it, and testing for a rule. The vocabulary lists the levels and the rules.

pub use counterfoil_vocabulary::rules::*;

use crate::codec::{Decode as _, Reader};
use crate::context::Context;
use crate::event::{EventBody, FeatureLevelRaised};
use crate::ledger::Ledger;
use crate::ledger::records::Header;
use crate::state::{RecordKey, Table};
use crate::types::Sequence;

impl Ledger {
    /// Switches to a new feature level and emits an event. A ledger that has no events yet switches without emitting
    /// one, because the old rules never applied to it.
    pub(crate) fn raise_level(&mut self, to: u32, cx: &mut Context<'_>) {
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

    /// Returns the last event below feature level 4, or the one that raised the level.
    #[must_use]
    pub fn level_4_after(&self) -> Sequence {
        if self.has(Rule::Positions) { self.early_refunds.kept_since } else { Sequence(u64::MAX) }
    }

    /// Returns whether a rule applies at the current feature level.
    pub(crate) fn has(&self, rule: Rule) -> bool {
        self.header.feature_level >= rule.since()
    }
}

/// Returns the feature level of a stored state. Check the level before restoring the state, because a newer version may
/// have stored records that this version cannot read.
pub fn stored_level<'a>(mut records: impl Iterator<Item = (RecordKey, &'a [u8])>) -> Option<u32> {
    let (_, bytes) = records.find(|(key, _)| key.table == Table::Header)?;
    // The optional fields are not decoded, because a newer version may have added some.
    let header = Header::decode(&mut Reader::new(bytes.get(1..)?)).ok()?;
    Some(header.feature_level)
}
