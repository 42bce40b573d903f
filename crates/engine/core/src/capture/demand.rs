//! The demand that the cancellation or correction of a trade reopens.

use std::ops::Range;

use super::lots::CORRECTIONS_MAX;
use crate::event::{Effects, EventBody, RecordView, SettledTrade};
use crate::history::HistoryView;
use crate::ledger::Ledger;
use crate::production::UndoneDemand;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::History;
use crate::types::{AssetId, Quantity, Sequence};

impl RecordView<'_> {
    /// Returns the numbers of the units that a trade in this record delivered. A correction delivers only those that it
    /// adds.
    pub(crate) fn units_added_by(self, trade: &SettledTrade) -> Range<u64> {
        let corrected = |body: &EventBody| match body {
            EventBody::TradeCancelled(it) if it.trade.id == trade.corrects => Some(it.trade.terms.quantity),
            _ => None,
        };
        let before = self.bodies().find_map(corrected).unwrap_or_default();
        before.min(trade.terms.quantity).0..trade.terms.quantity.0
    }
}

impl Ledger {
    /// Returns the demand that a trade gives back if it is reduced to the quantity `kept`.
    pub(super) fn demand_of_trade(
        &self,
        trade: &SettledTrade,
        kept: Quantity,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Result<UndoneDemand, Rejection> {
        let mut demand = UndoneDemand::default();
        if !self.has(Rule::UndoRestoresDemand) || !self.has_locations() {
            return Ok(demand);
        }
        let market = self.market(trade.terms.market).expect("markets are never removed");
        if self.item(market.base).is_some()
            && let Err(reason) = add_goods(&mut demand, (trade, market.base), kept, history, effects)
            && self.has_delivered_demand(trade.terms.seller, market.base)
        {
            return Err(reason);
        }
        // A payment in goods is a delivery too. Corrections do not change the demand that it consumed.
        if kept == Quantity(0) && self.item(market.quote).is_some() {
            let add = |record: RecordView<'_>| demand.add(record, (trade.original, market.quote), 0, &(0..u64::MAX));
            let is_archived = history.read_record(trade.original, effects, add).is_err();
            if is_archived && self.has_delivered_demand(trade.terms.buyer, market.quote) {
                return Err(Rejection::HistoryArchived);
            }
        }
        self.check_undone_demand(&[&demand])?;
        Ok(demand)
    }
}

/// Adds the lines of a trade's units beyond `kept`, from its last correction back to the first trade.
fn add_goods(
    demand: &mut UndoneDemand,
    (trade, asset): (&SettledTrade, AssetId),
    kept: Quantity,
    history: &HistoryView<'_, impl History>,
    effects: &Effects,
) -> Result<(), Rejection> {
    let mut missing = kept.0..trade.terms.quantity.0;
    let mut id = trade.id;
    for _ in 0..=CORRECTIONS_MAX {
        if missing.is_empty() {
            return Ok(());
        }
        assert!(id > Sequence(0), "the first trade delivered the first units");
        let add = |record: RecordView<'_>| {
            let version = record.settled_trade(id).expect("a correction names a trade");
            let moved = record.units_added_by(&version);
            demand.add(record, (id, asset), moved.start, &missing);
            missing.end = missing.end.min(moved.start);
            version.corrects
        };
        id = history.read_record(id, effects, add)?.expect("a trade has a record");
    }
    Err(Rejection::PlanTooLarge)
}
