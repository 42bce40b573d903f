//! Reversing transactions.

use crate::base::{BalanceKey, Context, LedgerOf};
use crate::books::{Inflow, STEPS_MAX, check_amounts, immediate};
use crate::command::ReverseTransaction;
use crate::event::{DeliverySource, EventBody, LegChange, LegChanged, LegReversed, UndoneDelivery};
use crate::figures::Figure;
use crate::history::Original;
use crate::plants::{DemandChange, Journal, PlantsHooks, UndoTrail};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::transaction_totals::{LegTotals, TransactionTotals, amount_to_reverse};
use crate::types::{Amount, CommandId, Day, Quantity};
use crate::venue::VenueHooks;

impl<P: VenueHooks + PlantsHooks> LedgerOf<P> {
    /// Reverses a transaction, last leg first, so that money that passed through an account can return the same way.
    #[cold]
    pub(crate) fn reverse_transaction(
        &mut self,
        id: CommandId,
        reverse: &ReverseTransaction,
        date: Option<Day>,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let totals = self.transaction_totals(reverse.original, cx)?;
        let legs: Vec<&LegTotals> = totals.legs().iter().rev().collect();
        // A reversal cannot take over the id of the old hold that it reverses.
        if legs.is_empty() || id == reverse.original {
            return Err(Rejection::UnknownTransaction);
        }
        check_amounts(&reverse.amounts, legs.len(), cx)?;
        if legs.iter().all(|leg| leg.reversible() == Amount(0)) {
            return Err(Rejection::ReversalAboveTransfer);
        }
        let (trails, latest) = self.trails_of_legs(reverse, &legs, cx)?;
        let date = date.unwrap_or(Day::of(self.time()));
        let taken = legs.iter().filter(|leg| amount_to_reverse(reverse, leg) > Amount(0));
        let taken: Vec<_> =
            taken.map(|leg| leg.after_reversal(amount_to_reverse(reverse, leg).min(leg.reversible()))).collect();
        self.check_reversal_date(&taken, date, latest, cx)?;
        let restored = self.restored_legs(id, reverse, (&legs, &trails), (latest, date), cx)?;
        let demand: Vec<_> =
            legs.iter().zip(&trails).map(|(leg, trail)| self.demand_of_leg(reverse, leg, trail)).collect();
        self.check_undone_demand(demand.iter().flatten())?;
        let mut overdrawn = Vec::new();
        let mut undone_demand = Vec::new();
        let mut undone_lines = Vec::new();
        let reversed = self.atomically(legs.len(), STEPS_MAX, cx, |ledger, index, cx| {
            let (LegChanged { leg, debit, credit, asset, .. }, amount) =
                (legs[index].latest, amount_to_reverse(reverse, legs[index]));
            if amount > legs[index].reversible() {
                let figures = [
                    Figure::Counterparty(debit),
                    Figure::Requested(amount.0.into()),
                    Figure::Maximum(legs[index].reversible().0.into()),
                ];
                return Err(ledger.explain_for(Rejection::ReversalAboveTransfer, credit, asset, figures, cx));
            }
            let event = immediate(id, leg, [credit, debit], asset, amount, reverse.force);
            // A leg that returns nothing must not block the others, even if one of its accounts has been closed.
            if amount == Amount(0) {
                ledger.emit(EventBody::LegChanged(event), cx);
                return Ok(());
            }
            let route = ledger.route(credit, debit, asset, reverse.force)?;
            ledger.check_no_earlier_return((credit, asset), &trails[index].lots, cx)?;
            let in_deficit = ledger.runs_deficit(route.debtor, route.asset, amount, cx);
            overdrawn.extend(in_deficit.then_some(BalanceKey { account: credit, asset }));
            match ledger.check_funds_of_undo(route, amount, &trails[index], in_deficit, cx) {
                Err(failure) if reverse.force => {
                    overdrawn.push(ledger.overdraw(failure, route.debtor, route.asset, amount.0)?)
                }
                checked => checked?,
            }
            if !reverse.force {
                ledger.check_inflow(debit, asset, amount.0.into(), Inflow::HoldOrReversal, cx)?;
            }
            let balances = [route.debtor, route.creditor].map(|owner| ledger.balance_slot(owner, route.asset));
            ledger.post_undo(balances, amount.0, &trails[index], cx);
            undone_demand.extend(demand[index].map(|change| (ledger.next_sequence(), change)));
            undone_lines.extend(Some((ledger.next_sequence(), &trails[index].lines)).filter(|it| !it.1.is_empty()));
            ledger.emit(EventBody::LegChanged(LegChanged { in_deficit, ..event }), cx);
            Ok(())
        });
        reversed.map_err(|failure| cx.blame_leg(legs[failure.index].latest.leg, failure.reason))?;
        overdrawn.into_iter().for_each(|balance| self.note_overdraft(balance));
        let raised = legs.iter().map(|leg| leg.after_reversal(amount_to_reverse(reverse, leg)));
        // Released programs take the reversed transaction from the last event. No capture follows an undone refund, so
        // its payment's earlier totals do not matter.
        self.emit_reversed(&restored, &restored, cx);
        self.emit_reversed(&legs.iter().map(|leg| **leg).collect::<Vec<_>>(), &raised.collect::<Vec<_>>(), cx);
        self.reverse_demand(undone_demand, cx);
        undone_lines.into_iter().for_each(|(movement, lines)| self.undo_lines(lines, movement, cx));
        Ok(())
    }

    /// Returns the demand that the reversal of a leg changes. That of a hold does not require the records of its
    /// captures.
    fn demand_of_leg(&self, reverse: &ReverseTransaction, leg: &LegTotals, trail: &UndoTrail) -> Option<DemandChange> {
        let LegChanged { transaction, change, debit, credit, asset, .. } = leg.latest;
        let quantity = Quantity(units(amount_to_reverse(reverse, leg).min(leg.reversible())));
        let of_hold = (UndoneDelivery { source: DeliverySource::hold(transaction, leg.latest.leg), quantity }, false);
        let undone = if change == LegChange::Posted { trail.delivery } else { Some(of_hold) };
        self.demand_of_reversal([credit, debit], asset, undone)
    }

    /// Reports the new totals of a transaction's legs, which are given last leg first.
    fn emit_reversed(&mut self, before: &[LegTotals], legs: &[LegTotals], cx: &mut Context<'_>) {
        let Some(last) = legs.first() else { return };
        if last.latest.change != LegChange::Posted {
            let totals = [before, legs].map(|legs| legs.iter().rev().map(|leg| leg.reversed).collect());
            self.note_early_refund(last.latest.transaction, totals);
        }
        for &LegTotals { latest, reversed, restored_on } in legs {
            let LegChanged { transaction: original, leg, debit, credit, asset, .. } = latest;
            self.emit(
                EventBody::LegReversed(LegReversed { original, leg, debit, credit, asset, reversed, restored_on }),
                cx,
            );
        }
    }

    /// If a command undoes a refund or repeats one, returns the new totals of the refunded payment, last leg first. `legs` are
    /// those that it reverses. A refund's are in the payment's order.
    fn restored_legs(
        &self,
        id: CommandId,
        undo: &ReverseTransaction,
        (legs, trails): (&[&LegTotals], &[UndoTrail]),
        (refunded_on, undone_on): (Option<Day>, Day),
        cx: &Context<'_>,
    ) -> Result<Vec<LegTotals>, Rejection> {
        if !self.has(Rule::UndoneReversals) || legs[0].latest.change != LegChange::Posted {
            return Ok(Vec::new());
        }
        let Some([now, after_refund]) = self.refunded_payment(undo.original, cx)? else {
            return Ok(Vec::new());
        };
        // The command takes over the id of an old hold, which is then forgotten.
        if now.legs().first().is_some_and(|leg| leg.latest.transaction == id) {
            return Ok(Vec::new());
        }
        if now.has_direction_of(&legs[0].latest) {
            return self.repeated_refund(undo, legs, &now, undone_on, cx);
        }
        let entered =
            cx.history().entered(Original::Transaction(undo.original), cx.effects).expect("the refund has legs");
        let mut restored = Vec::new();
        for ((now, after_refund), (refund, trail)) in
            now.legs().iter().zip(after_refund.legs()).zip(legs.iter().zip(trails)).rev()
        {
            let amount = amount_to_reverse(undo, refund).min(refund.reversible());
            // A payment's total identifies the refunded lots and demand lines only if they are its last ones.
            let is_last = now.reversed.0 == after_refund.reversed.0 - refund.reversed.0;
            // A later capture of an item has reused the numbers of the refunded units.
            let is_renumbered = now.reversed.0 - amount.0 < self.books.refunded_at_last_capture(&now.latest).0
                || amount > Amount(0) && self.has_capture_after_old_refund(&now.latest, entered, cx)?;
            let are_distinct = self.moves_lots(refund) || trail.lines.iter().any(|it| it.undoes_part);
            if amount > Amount(0) && (is_renumbered || !is_last && are_distinct) {
                // The payment's total cannot name the restored units, so the refund goes on counting, as a transfer's does.
                return if self.has(Rule::NarrowGuards) { Ok(Vec::new()) } else { Err(Rejection::LaterReversalStands) };
            }
            assert!(amount <= now.reversed, "a payment's total includes each refund that stands");
            // Undoing the last refund on its own date leaves no trace in any report.
            let has_counted = amount > Amount(0) && (refunded_on < Some(undone_on) || !is_last);
            let restored_on = now.restored_on.max(has_counted.then_some(undone_on));
            restored.push(LegTotals { reversed: Amount(now.reversed.0 - amount.0), restored_on, ..*now });
        }
        Ok(restored)
    }

    /// Returns the raised totals of a payment, if a command reverses the undo of its refund. Both these and the undo's `legs`
    /// are last leg first.
    fn repeated_refund(
        &self,
        reverse: &ReverseTransaction,
        legs: &[&LegTotals],
        payment: &TransactionTotals,
        date: Day,
        cx: &Context<'_>,
    ) -> Result<Vec<LegTotals>, Rejection> {
        let mut raised = Vec::new();
        let mut taken = Vec::new();
        for (paid, undo) in payment.legs().iter().rev().zip(legs) {
            let amount = amount_to_reverse(reverse, undo).min(undo.reversible());
            // The payment's total numbers the units of an item, so only its own reversal can take them.
            if amount > paid.reversible() || amount > Amount(0) && self.is_item(paid.latest.asset) {
                return Err(Rejection::UndoIsFinal);
            }
            raised.push(paid.after_reversal(amount));
            taken.extend((amount > Amount(0)).then_some(paid.after_reversal(amount)));
        }
        self.check_reversal_date(&taken, date, None, cx)?;
        Ok(raised)
    }

    /// Returns the totals of the payment whose refund an immediate transaction made or undid: now, and directly after that.
    /// They are empty or `None` if it is not a reversal, or if the payment has left the key window.
    fn refunded_payment(
        &self,
        refund: CommandId,
        cx: &Context<'_>,
    ) -> Result<Option<[TransactionTotals; 2]>, Rejection> {
        let entered =
            cx.history().entered(Original::Transaction(refund), cx.effects).expect("the transaction has legs");
        cx.history().read_indexed(entered, cx.effects, |record| {
            // Each reversal in a chain names the payment too, so a command changes the totals of at most two transactions.
            let Some(payment) = record.reversed_transactions().last() else { return Ok(None) };
            if record.reversed_transactions().count() > 1 && !self.has(Rule::NarrowGuards) {
                return Err(Rejection::UndoIsFinal);
            }
            let is_id_reused = cx.history().entered(Original::Transaction(payment), cx.effects) >= Some(entered);
            if is_id_reused {
                return Ok(None);
            }
            let now = self.transaction_totals(payment, cx)?;
            let mut after_refund = now.clone();
            record.bodies().for_each(|body| after_refund.apply(body));
            Ok(Some([now, after_refund]))
        })?
    }

    /// Returns whether the totals cannot show if a capture was refunded: it moved no item, and a refund may precede it.
    fn is_unnumbered_capture(&self, event: &LegChanged) -> bool {
        event.change != LegChange::Posted
            && event.amount > Amount(0)
            && !self.is_item(event.asset)
            && self.books.early_refund(event.transaction, event.leg) > Amount(0)
    }

    fn moves_lots(&self, leg: &LegTotals) -> bool {
        self.plants.is_tracked(leg.latest.asset)
    }

    /// Returns the units that a reversal takes back from each leg, and the latest of their effective dates.
    fn trails_of_legs(
        &self,
        reverse: &ReverseTransaction,
        legs: &[&LegTotals],
        cx: &Context<'_>,
    ) -> Result<(Vec<UndoTrail>, Option<Day>), Rejection> {
        let trail_of =
            |leg: &&LegTotals| UndoTrail::of_last(units(amount_to_reverse(reverse, leg)), units(leg.reversible()));
        let mut trails: Vec<UndoTrail> = legs.iter().map(trail_of).collect();
        let mut latest = None;
        if !self.has(Rule::UndoReplaysRecord) {
            return Ok((trails, latest));
        }
        let original = Original::Transaction(reverse.original);
        let mut oldest_read = None;
        // The legs with a capture whose units cannot be numbered.
        let mut is_unknown = vec![false; legs.len()];
        let read = cx.history().read_changes(original, cx.effects, |record| {
            oldest_read = Some(Day::of(record.stamp.time));
            let date = record.effective_date();
            for (sequence, body, _) in record.events() {
                if let EventBody::LegChanged(it) = body
                    && it.transaction == reverse.original
                    && matches!(it.change, LegChange::Posted | LegChange::Captured | LegChange::Settled)
                {
                    let index = usize::from(legs[0].latest.leg.abs_diff(it.leg));
                    let trail = &mut trails[index];
                    if trail.is_complete() || is_unknown[index] {
                        continue;
                    }
                    let Ok(refunded) = self.refunded_before((sequence, it), cx) else {
                        is_unknown[index] = true;
                        latest = latest.max(Some(date));
                        continue;
                    };
                    let standing = units(it.posted) - units(refunded);
                    let may_stand = self.is_unnumbered_capture(it);
                    if trail.add(record, sequence, standing - units(it.amount)..standing, |_| true) || may_stand {
                        latest = latest.max(Some(date));
                    }
                }
            }
            trails.iter().all(UndoTrail::is_complete)
        });
        // The date of a capture that has left the key window is unknown, so its refund cannot precede the next change.
        if read.is_err() && cx.history().entered(original, cx.effects).is_none() {
            latest = latest.max(oldest_read);
        }
        // Money can be refunded without the records of a hold's earlier captures, but lots and demand lines cannot be guessed.
        let requires_records = |(leg, trail): (&&LegTotals, &UndoTrail)| {
            let LegChanged { debit, credit, asset, .. } = leg.latest;
            let has_allocations =
                || self.demand_of_leg(reverse, leg, trail).is_some_and(|it| self.has_allocations(&it));
            !trail.is_complete()
                && (self.moves_lots(leg) || !has_allocations() && self.may_have_changed_lines([debit, credit], asset))
        };
        if legs.iter().zip(&trails).any(requires_records) {
            read?;
            if is_unknown.iter().zip(legs).any(|(is_unknown, leg)| *is_unknown && self.moves_lots(leg)) {
                return Err(Rejection::HistoryArchived);
            }
        }
        let journal = Journal::new(cx.history(), cx.effects);
        for (LegChanged { debit, credit, asset, .. }, trail) in legs.iter().map(|leg| leg.latest).zip(&trails) {
            self.check_cost_of_reversal([credit, debit], asset, trail.costs(), &journal)?;
        }
        Ok((trails, latest))
    }
}

const fn units(amount: Amount) -> u64 {
    amount.0.unsigned_abs()
}
