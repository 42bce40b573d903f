//! Reversing transfers.

use crate::base::{BalanceKey, Context, LedgerOf};
use crate::books::{Inflow, Route};
use crate::command::{ReverseTransfer, Transfer};
use crate::event::{EventBody, Reversible, TransferReversed};
use crate::figures::Figure;
use crate::history::Original;
use crate::plants::{Journal, PlantsHooks, UndoTrail};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{Amount, CommandId, Sequence};
use crate::venue::VenueHooks;

impl<P: VenueHooks + PlantsHooks> LedgerOf<P> {
    /// Reverses a transfer. The state does not store settled transfers, so the reversible amount is read from the
    /// transfer's latest event.
    #[cold]
    pub(crate) fn reverse_transfer(
        &mut self,
        id: CommandId,
        reverse: &ReverseTransfer,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let (original, back) = (reverse.original, &reverse.transfer);
        let entered = cx.history().entered(Original::Transfer(original), cx.effects).or_else(|| {
            // A reversal cannot take over the id of the old transfer that it reverses.
            let may_be_old = self.has(Rule::TransfersAgeFromEnd) && id != original;
            let end = may_be_old.then(|| cx.history().end_of_old_transfer(original, cx.effects))??;
            Some(Sequence(end.0 - 1))
        });
        let found = cx.history().reversible(original, entered.ok_or(Rejection::UnknownTransfer)?, cx.effects)?;
        // If the accounts or the asset do not match the original transfer, reject as for an unknown id, so that callers
        // cannot probe for other accounts' transfers.
        let found = found.filter(|it| (it.credit, it.debit, it.asset) == (back.debit, back.credit, back.asset));
        let found = found.ok_or(Rejection::UnknownTransfer)?;
        if back.amount > found.amount {
            let figures = [
                Figure::Counterparty(back.credit),
                Figure::Requested(back.amount.0.into()),
                Figure::Maximum(found.amount.0.into()),
            ];
            return Err(self.explain_for(Rejection::ReversalAboveTransfer, back.debit, back.asset, figures, cx));
        }
        let trail = self.trail_of_transfer(reverse, found, cx)?;
        self.check_no_earlier_return((back.debit, back.asset), &trail.lots, cx)?;
        self.check_cost_of_reversal(
            [back.debit, back.credit],
            back.asset,
            trail.costs(),
            &Journal::new(cx.history(), cx.effects),
        )?;
        let demand = self.demand_of_reversal([back.debit, back.credit], back.asset, trail.delivery);
        self.check_undone_demand(&demand)?;
        let movement = self.next_sequence();
        self.transfer_back(id, back, &trail, cx)?;
        let left = Reversible { amount: Amount(found.amount.0 - back.amount.0), ..found };
        self.emit(EventBody::TransferReversed(Box::new(TransferReversed { original, left })), cx);
        self.reverse_demand(demand.map(|change| (movement, change)), cx);
        self.undo_lines(&trail.lines, movement, cx);
        Ok(())
    }

    /// Returns the units that a reversal takes back. It reads them only if the asset is an item or has positions.
    fn trail_of_transfer(
        &self,
        reverse: &ReverseTransfer,
        left: Reversible,
        cx: &Context<'_>,
    ) -> Result<UndoTrail, Rejection> {
        let asset = self.books.known_asset(left.asset)?;
        let mut trail = UndoTrail::of_last(reverse.transfer.amount.0.unsigned_abs(), left.amount.0.unsigned_abs());
        let is_tracked = self.books.balances().tracks_lots(asset);
        let has_cost = self.item(left.asset).is_some() || self.venue.has_positions(asset);
        if !self.has(Rule::UndoReplaysRecord) || !has_cost {
            return Ok(trail);
        }
        let read = cx.history().read_changes(Original::Transfer(reverse.original), cx.effects, |record| {
            for (sequence, body, postings) in record.events() {
                if let Some(settled) = body.reversible(reverse.original, postings) {
                    trail.add(record, sequence, 0..settled.amount.0.unsigned_abs(), |_| true);
                }
            }
            true
        });
        // Without the record, a position's cost becomes an estimate, but lots and demand cannot be guessed.
        let accounts = [left.debit, left.credit];
        if is_tracked
            || accounts.into_iter().any(|it| self.affects_demand(it, left.asset))
            || read.is_err() && self.may_have_changed_lines(accounts, left.asset)
        {
            read?;
        }
        Ok(trail)
    }

    /// Applies the transfer of a reversal. Position limits do not apply to it, because it corrects a mistake.
    fn transfer_back(
        &mut self,
        id: CommandId,
        back: &Transfer,
        trail: &UndoTrail,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let amount = back.amount.0;
        let route = self.route_of(back)?;
        let in_deficit = self.runs_deficit(route.debtor, route.asset, back.amount, cx);
        self.check_funds_of_undo(route, back.amount, trail, in_deficit, cx)?;
        self.check_inflow(back.credit, back.asset, amount.into(), Inflow::HoldOrReversal, cx)?;
        self.apply_transfer(id, back, route, cx, |ledger, balances, cx| ledger.post_undo(balances, amount, trail, cx))?;
        if in_deficit {
            self.note_overdraft(BalanceKey { account: back.debit, asset: back.asset });
        }
        Ok(())
    }

    /// Checks that the account that pays back has the amount, or the units, of a reversal.
    pub(super) fn check_funds_of_undo(
        &self,
        route: Route,
        amount: Amount,
        trail: &UndoTrail,
        in_deficit: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if in_deficit {
            return self.check_deficit(route, amount, cx);
        }
        self.check_undo([route.debtor, route.creditor], route.asset, amount.0, trail, cx)?;
        self.check_outflow(route.debtor, Some(route.creditor), route.asset, amount.0, cx)
    }

    /// Posts a reversal that [`Self::check_undo`] has accepted: its quantity, its lots and its cost in positions.
    #[cold]
    pub(super) fn post_undo(
        &mut self,
        [debit, credit]: [Slot; 2],
        amount: i64,
        trail: &UndoTrail,
        cx: &mut Context<'_>,
    ) {
        self.queue_trail(debit, trail);
        for (balance, change) in [(debit, -amount), (credit, amount)] {
            self.position_reversal(balance, change, trail.source);
            self.post_without_position(balance, change, 0, cx);
        }
    }
}
