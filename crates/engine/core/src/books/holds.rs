//! Changes to pending transactions: captures, increases, voids and expiry.
//!
//! A leg's accounts are checked again whenever the leg posts an amount or increases its reservation. A reservation can
//! always be released, even if an account has been frozen.

use super::funds::Inflow;
use super::hooks::BooksHooks;
use super::records::Pending;
use super::transactions::check_amounts;
use crate::base::{Context, LedgerOf};
use crate::command::{CommandKey, IncreaseTransaction, PostTransaction, VoidTransaction};
use crate::event::{EventBody, LegChange, LegChanged};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{Amount, AssetId, CommandId};

/// The part of a leg that is captured.
#[derive(Debug, Clone, Copy)]
struct Share {
    asset: AssetId,
    captured: i128,
    total: i128,
}

impl Share {
    /// Returns a capture's share of what is held, and that of all captures. The first counts if an increase has changed
    /// the proportions, and the second keeps rounding from adding up.
    fn after(leg: &Pending, amount: Amount) -> [Self; 2] {
        [0, i128::from(leg.posted.0)].map(|posted| Self {
            asset: leg.asset,
            captured: posted + i128::from(amount.min(leg.amount).0),
            total: posted + i128::from(leg.amount.0),
        })
    }

    /// Returns whether this share is the smaller one. It may be rounded down only against a leg in the same asset, because
    /// one unit of another asset can be worth any amount.
    fn is_behind(&self, other: &Self) -> bool {
        let due = self.total * other.captured;
        if self.asset == other.asset {
            other.total > 0 && (self.captured + 1) * other.total <= due
        } else {
            self.captured * other.total < due
        }
    }
}

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn post_transaction(&mut self, post: &PostTransaction, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let mut legs = self.find_legs(post.transaction, cx)?;
        check_amounts(&post.amounts, legs.len(), cx)?;
        if let Some(leg) = self.shortchanged_leg(&legs, &post.amounts, cx) {
            return Err(cx.blame_leg(leg, Rejection::CaptureOutOfProportion));
        }
        let change = if post.keep_pending { LegChange::Captured } else { LegChange::Settled };
        let mut numbered = Vec::new();
        let pays_from_proceeds = legs.iter().any(|(_, leg)| leg.from_proceeds.0);
        self.apply_legs(legs.len(), cx, |ledger, index, cx| {
            let (slot, leg) = &mut legs[index];
            let amount = post.amounts.get(index).copied().unwrap_or(leg.amount);
            if amount > leg.amount {
                let figures = [
                    Figure::Counterparty(leg.credit),
                    Figure::Requested(amount.0.into()),
                    Figure::Maximum(leg.amount.0.into()),
                ];
                return Err(ledger.explain_for(Rejection::AmountExceedsPending, leg.debit, leg.asset, figures, cx));
            }
            let released = if post.keep_pending { amount } else { leg.amount };
            if amount > Amount(0) {
                let route = ledger.route(leg.debit, leg.credit, leg.asset, false)?;
                P::check_inflow(ledger, leg.credit, leg.asset, amount.0.into(), Inflow::Capture, cx)?;
                if leg.from_proceeds.0 {
                    ledger.check_funds(route, amount, cx)?;
                }
                ledger.move_amount(route, amount, leg.reserved_of(released), cx);
                numbered.extend(P::is_item(ledger, leg.asset).then_some(index));
            } else {
                ledger.release(leg, released, cx);
            }
            leg.amount.0 -= released.0;
            leg.posted.0 += amount.0;
            ledger.emit_leg(leg, change, amount, cx);
            // A later leg checks its funds, in which this amount must not count as both paid and held.
            if pays_from_proceeds {
                ledger.update_pending(*slot, *leg);
            }
            Ok(())
        })?;
        self.note_numbered_capture(post.transaction, &numbered);
        for (slot, leg) in legs {
            if post.keep_pending {
                self.update_pending(slot, leg);
            } else {
                self.remove_pending(slot);
            }
        }
        Ok(())
    }

    /// Returns the number of the first leg whose payee loses by a capture and has not authorised that.
    fn shortchanged_leg(&self, legs: &[(Slot, Pending)], amounts: &[Amount], cx: &Context<'_>) -> Option<u16> {
        if !self.header.access_enabled || !self.has(Rule::WholeTransactions) {
            return None;
        }
        let captures = || legs.iter().map(|(_, leg)| leg).zip(amounts.iter().copied());
        let binding: Vec<[Share; 2]> = captures()
            .filter(|(leg, amount)| self.binds_other_legs(leg, *amount, cx))
            .map(|(leg, amount)| Share::after(leg, amount))
            .collect();
        let is_behind =
            |own: [Share; 2]| binding.iter().any(|other| own[0].is_behind(&other[0]) || own[1].is_behind(&other[1]));
        let mut behind = captures().filter(|(leg, amount)| is_behind(Share::after(leg, *amount)));
        behind.find(|(leg, _)| !P::caller_may_trade(self, leg.credit, cx)).map(|(leg, _)| leg.leg)
    }

    /// Returns whether the other legs must keep up with the capture of this one. They need not if the caller is its payer,
    /// who could also void the hold and make this payment alone.
    fn binds_other_legs(&self, leg: &Pending, amount: Amount, cx: &Context<'_>) -> bool {
        !self.has(Rule::NarrowGuards) || amount > Amount(0) && !P::caller_may_trade(self, leg.debit, cx)
    }

    pub(crate) fn increase_transaction(
        &mut self,
        increase: &IncreaseTransaction,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let mut legs = self.find_legs(increase.transaction, cx)?;
        check_amounts(&increase.amounts, legs.len(), cx)?;
        let mut additions = Vec::new();
        self.apply_legs(legs.len(), cx, |ledger, index, cx| {
            let (earlier, later) = legs.split_at_mut(index);
            let leg = &mut later[0].1;
            let amount = increase.amounts.get(index).copied().unwrap_or_default();
            if amount > Amount(0) {
                let route = ledger.route(leg.debit, leg.credit, leg.asset, false)?;
                let increased = Pending { amount: Amount(leg.amount.0.saturating_add(amount.0)), ..*leg };
                ledger.fund(route, &increased, amount, earlier.iter().map(|(_, leg)| leg), cx)?;
                // The held and posted amounts together must fit in 63 bits, so that no capture overflows `posted`.
                (leg.amount.0 + leg.posted.0).checked_add(amount.0).ok_or(Rejection::Overflow)?;
                let addition = Pending { amount, ..*leg };
                ledger.check_room(&addition, additions.iter(), cx)?;
                additions.push(addition);
                leg.amount.0 += amount.0;
            }
            leg.expires_at = ledger.time_after(increase.expires_after).or(leg.expires_at);
            ledger.emit_leg(leg, LegChange::Increased, amount, cx);
            Ok(())
        })?;
        legs.into_iter().for_each(|(slot, leg)| self.update_pending(slot, leg));
        Ok(())
    }

    pub(crate) fn void_transaction(&mut self, void: &VoidTransaction, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.find_legs(void.transaction, cx)?;
        self.release_transaction(void.transaction, LegChange::Voided, cx);
        Ok(())
    }

    /// Ends a pending transaction, and releases everything that it holds.
    pub(super) fn release_transaction(&mut self, id: CommandId, change: LegChange, cx: &mut Context<'_>) {
        let slots = self.books.pendings.legs(id).to_vec();
        assert!(!slots.is_empty(), "a transaction's deadline is removed when the transaction ends");
        for slot in slots {
            let leg = self.remove_pending(slot).pending;
            self.release(&leg, leg.amount, cx);
            self.emit_leg(&Pending { amount: Amount(0), ..leg }, change, leg.amount, cx);
        }
    }

    /// Returns the slots of a pending transaction's legs, and copies of the legs.
    fn find_legs(&self, id: CommandId, cx: &Context<'_>) -> Result<Vec<(Slot, Pending)>, Rejection> {
        let slots = self.books.pendings.legs(id);
        if !slots.is_empty() {
            return Ok(slots.iter().map(|slot| (*slot, self.books.pendings.entries[*slot].pending)).collect());
        }
        let is_used = cx.history().find(&CommandKey::transfer(id)).is_some() || self.outlives_its_key(id, cx);
        Err(if is_used { Rejection::TransactionNotPending } else { Rejection::UnknownTransaction })
    }

    fn release(&mut self, leg: &Pending, amount: Amount, cx: &mut Context<'_>) {
        if leg.reserved_of(amount) > Amount(0) {
            let balance =
                self.books.balances.entries.slot((leg.debit, leg.asset)).expect("a reservation has a balance");
            self.post(balance, 0, -amount.0, cx);
        }
    }

    /// Emits the event for a change of `amount`. `after` is the leg's state after the change.
    pub(super) fn emit_leg(&mut self, after: &Pending, change: LegChange, amount: Amount, cx: &mut Context<'_>) {
        let Pending { id: transaction, leg, debit, credit, asset, posted, amount: held, .. } = *after;
        let expires_at = after.expires_at.filter(|_| change.leaves_pending());
        let event = LegChanged {
            transaction,
            leg,
            change,
            debit,
            credit,
            asset,
            amount,
            posted,
            held,
            expires_at,
            forced: false,
            in_deficit: false,
            from_proceeds: after.from_proceeds.0,
            refunded: if posted > Amount(0) && P::is_item(self, asset) {
                self.books.early_refund(transaction, leg)
            } else {
                Amount(0)
            },
        };
        self.emit(EventBody::LegChanged(event), cx);
    }
}
