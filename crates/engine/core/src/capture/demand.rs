//! The demand that the cancellation or correction of a trade reopens. Both the goods and the payment can be items.

use std::ops::Range;

use super::lots::CORRECTIONS_MAX;
use crate::event::{Effects, EventBody, RecordView, SettledTrade, TradeTerms};
use crate::history::HistoryView;
use crate::ledger::Ledger;
use crate::production::UndoneDemand;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::History;
use crate::types::{AccountId, AssetId, Sequence, Side};

impl TradeTerms {
    /// Returns the number of units that one side gives to the other, without fees.
    fn units_given_by(&self, side: Side) -> u64 {
        match side {
            Side::Sell => self.quantity.0,
            Side::Buy => self.notional.0.saturating_sub(self.fees.seller.0).max(0).unsigned_abs(),
        }
    }
}

impl RecordView<'_> {
    /// Returns the numbers of the units that one side of a trade in this record delivered. A correction delivers only
    /// those that it adds.
    pub(crate) fn units_added_by(self, trade: &SettledTrade, side: Side) -> Range<u64> {
        let corrected = |body: &EventBody| match body {
            EventBody::TradeCancelled(it) if it.trade.id == trade.corrects => Some(it.trade.terms.units_given_by(side)),
            _ => None,
        };
        let units = trade.terms.units_given_by(side);
        self.bodies().find_map(corrected).unwrap_or(0).min(units)..units
    }
}

impl Ledger {
    /// Returns the asset that one side of a trade gives, the account of that side, and the other account.
    pub(crate) fn given_by(&self, terms: &TradeTerms, side: Side) -> (AssetId, [AccountId; 2]) {
        let market = self.market(terms.market).expect("markets are never removed");
        match side {
            Side::Sell => (market.base, [terms.seller, terms.buyer]),
            Side::Buy => (market.quote, [terms.buyer, terms.seller]),
        }
    }

    /// Returns the demand that a trade gives back if it is cancelled, or if it gets the terms `corrected`.
    pub(super) fn demand_of_trade(
        &self,
        trade: &SettledTrade,
        corrected: Option<&TradeTerms>,
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Result<UndoneDemand, Rejection> {
        let mut demand = UndoneDemand::default();
        if !self.has(Rule::UndoRestoresDemand) || !self.has_locations() {
            return Ok(demand);
        }
        for side in [Side::Sell, Side::Buy] {
            let (asset, [sender, _]) = self.given_by(&trade.terms, side);
            let kept = corrected.map_or(0, |terms| terms.units_given_by(side));
            let is_reduced = corrected.is_none() || kept < trade.terms.units_given_by(side);
            if is_reduced
                && self.item(asset).is_some()
                && let Err(reason) = add_units(&mut demand, (trade.id, side, asset), kept, history, effects)
                && self.has_delivered_demand(sender, asset)
            {
                return Err(reason);
            }
        }
        self.check_undone_demand(&[&demand])?;
        Ok(demand)
    }
}

/// Adds the lines of one side's units beyond `kept`, from a trade's last correction back to the first trade.
fn add_units(
    demand: &mut UndoneDemand,
    (mut id, side, asset): (Sequence, Side, AssetId),
    kept: u64,
    history: &HistoryView<'_, impl History>,
    effects: &Effects,
) -> Result<(), Rejection> {
    // The first trade's last lines can be those of its fees.
    let mut missing = kept..u64::MAX;
    for _ in 0..CORRECTIONS_MAX {
        let add = |record: RecordView<'_>| {
            let version = record.settled_trade(id).expect("a correction names a trade");
            let moved = record.units_added_by(&version, side);
            demand.add(record, (id, asset), moved.start, &missing);
            missing.end = missing.end.min(moved.start);
            version.corrects
        };
        id = history.read_record(id, effects, add)?.expect("a trade has a record");
        if missing.is_empty() {
            return Ok(());
        }
    }
    Err(Rejection::PlanTooLarge)
}
