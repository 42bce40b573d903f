//! Reversing transactions.

use super::totals::LegTotals;
use super::transactions::{STEPS_MAX, check_amounts, immediate};
use crate::command::ReverseTransaction;
use crate::event::{Effects, EventBody, LegChange, LegChanged, LegReversed};
use crate::figures::Figure;
use crate::history::{HistoryView, Original};
use crate::ledger::{Ledger, UndoTrail};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::History;
use crate::types::{Amount, CommandId, Day};

impl Ledger {
    /// Reverses a transaction, last leg first, so that money that passed through an account can return the same way.
    #[cold]
    pub(crate) fn reverse_transaction(
        &mut self,
        id: CommandId,
        reverse: &ReverseTransaction,
        date: Option<Day>,
        history: &HistoryView<'_, impl History>,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        let totals = history.totals(reverse.original, effects)?;
        let legs: Vec<&LegTotals> = totals.legs().iter().rev().collect();
        if legs.is_empty() {
            return Err(Rejection::UnknownTransaction);
        }
        check_amounts(self, &reverse.amounts, legs.len())?;
        if legs.iter().all(|leg| leg.reversible() == Amount(0)) {
            return Err(Rejection::ReversalAboveTransfer);
        }
        let (trails, latest) = self.trails_of_legs(reverse, &legs, history, effects)?;
        if self.has(Rule::WholeTransactions) && latest > Some(date.unwrap_or(Day::of(self.time()))) {
            return Err(Rejection::ReversalBeforeOriginal);
        }
        let reversed = self.atomically(legs.len(), STEPS_MAX, effects, |ledger, index, effects| {
            let (LegChanged { leg, debit, credit, asset, .. }, amount) = (legs[index].latest, reverse.of(legs[index]));
            if amount > legs[index].reversible() {
                let figures = [
                    Figure::Counterparty(debit),
                    Figure::Requested(amount.0.into()),
                    Figure::Maximum(legs[index].reversible().0.into()),
                ];
                return Err(ledger.explain_for(Rejection::ReversalAboveTransfer, credit, asset, figures));
            }
            let event = immediate(id, leg, [credit, debit], asset, amount);
            // A leg that returns nothing must not block the others, even if one of its accounts has been closed.
            if amount == Amount(0) {
                ledger.emit(EventBody::LegChanged(event), effects);
                return Ok(());
            }
            let route = ledger.route(credit, debit, asset)?;
            ledger.check_undo(route.debtor, route.asset, amount.0, &trails[index])?;
            let balances = [route.debtor, route.creditor].map(|owner| ledger.balance_slot(owner, route.asset));
            ledger.post_undo(balances, amount.0, &trails[index], effects);
            ledger.emit(EventBody::LegChanged(event), effects);
            Ok(())
        });
        reversed.map_err(|failure| self.blame_leg(legs[failure.index].latest.leg, failure.reason))?;
        for totals in legs {
            let LegChanged { transaction: original, leg, debit, credit, asset, .. } = totals.latest;
            let reversed = Amount(totals.reversed.0 + reverse.of(totals).0);
            self.emit(EventBody::LegReversed(LegReversed { original, leg, debit, credit, asset, reversed }), effects);
        }
        Ok(())
    }

    /// Returns the units that a reversal takes back from each leg, and the latest of their effective dates.
    fn trails_of_legs(
        &self,
        reverse: &ReverseTransaction,
        legs: &[&LegTotals],
        history: &HistoryView<'_, impl History>,
        effects: &Effects,
    ) -> Result<(Vec<UndoTrail>, Option<Day>), Rejection> {
        let trail_of = |leg: &&LegTotals| UndoTrail::of_last(units(reverse.of(leg)), units(leg.reversible()));
        let mut trails: Vec<UndoTrail> = legs.iter().map(trail_of).collect();
        let mut latest = None;
        if !self.has(Rule::UndoReplaysRecord) {
            return Ok((trails, latest));
        }
        let read = history.read_changes(Original::Transaction(reverse.original), effects, |record| {
            let date = record.effective_date();
            for (sequence, body, _) in record.events() {
                if let EventBody::LegChanged(it) = body
                    && it.transaction == reverse.original
                    && matches!(it.change, LegChange::Posted | LegChange::Captured | LegChange::Settled)
                {
                    let trail = &mut trails[usize::from(legs[0].latest.leg.abs_diff(it.leg))];
                    if trail.add(record, sequence, units(it.posted) - units(it.amount)..units(it.posted), |_| true) {
                        latest = latest.max(Some(date));
                    }
                }
            }
            trails.iter().all(UndoTrail::is_complete)
        });
        // Money can be refunded without the records of a hold's earlier captures, but lots cannot be guessed.
        let is_tracked =
            |leg: &LegTotals| self.assets.slot(leg.latest.asset).is_some_and(|it| self.balances.tracks_lots(it));
        if legs.iter().zip(&trails).any(|(leg, trail)| !trail.is_complete() && is_tracked(leg)) {
            read?;
        }
        Ok((trails, latest))
    }
}

const fn units(amount: Amount) -> u64 {
    amount.0.unsigned_abs()
}

impl ReverseTransaction {
    /// Returns the amount by which this command reverses a leg.
    pub(crate) fn of(&self, leg: &LegTotals) -> Amount {
        self.amounts.get(usize::from(leg.latest.leg) - 1).copied().unwrap_or(leg.reversible())
    }
}
