//! Cancelling a stock movement.
//!
//! The movement's record has everything that it changed: the accounts, the lots and their ages, the value, the demand lines
//! and the purchase. A cancellation reads them and applies the opposite, or is rejected with the later movement that
//! prevents this. The state keeps nothing for it.

use super::filled_lines::UndoneLines;
use super::hooks::PlantsHooks;
use super::lots::LotPortion;
use super::records::Purchase;
use super::valuation::Journal;
use crate::base::{Context, LedgerOf};
use crate::command::CancelMovement;
use crate::event::{CancelledMovement, EventBody, PurchaseRestored, Record, RecordView, StockMoved};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::types::{Quantity, Sequence, StockMoveKind};

/// A stock movement in its record.
#[derive(Clone, Copy)]
pub(super) struct Movement<'a> {
    pub record: RecordView<'a>,
    pub event: Sequence,
    pub moved: &'a StockMoved,
}

/// The reason why a movement cannot be cancelled.
pub(super) enum Obstacle {
    /// The first event of a later movement.
    Later(Sequence),
    Other(Rejection),
}

impl From<Rejection> for Obstacle {
    fn from(reason: Rejection) -> Self {
        Self::Other(reason)
    }
}

impl Movement<'_> {
    /// Returns the lots that the receiver stored. Units that covered its negative balance have none.
    fn stored_lots(&self, is_issuer: bool) -> Vec<LotPortion> {
        let Some((EventBody::LotsMoved(lots), _)) = self.record.event(self.event.plus(1)) else { return Vec::new() };
        let (_, postings) = self.record.event(self.event).expect("the record has the event");
        let credit = postings.last().expect("lots move with a posting");
        let mut covered = if is_issuer { 0 } else { (credit.posted.0 - credit.amount.0).min(0).unsigned_abs() };
        let mut stored = Vec::new();
        for (lot, &since) in lots.moves.iter().zip(&lots.ages) {
            let quantity = lot.quantity.0.saturating_sub(covered);
            covered -= lot.quantity.0 - quantity;
            stored.extend((quantity > 0).then_some(LotPortion { number: lot.lot, since, quantity }));
        }
        stored
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the record of a stock movement that has not been cancelled. `sequence` is any of the record's events.
    pub(super) fn standing_movement(&self, sequence: Sequence, cx: &Context<'_>) -> Result<Record, Rejection> {
        let record = cx.history().read_record(sequence, cx.effects, |record| record.to_record())?;
        let record = record.filter(|it| it.view().event(sequence).is_some()).ok_or(Rejection::UnknownMovement)?;
        let (event, moved) = record.view().stock_movement().ok_or(Rejection::UnknownMovement)?;
        if let Some(cancellation) = cx.history().cancellation_of(event, cx.effects) {
            let figures = [Figure::CancelledAt(cancellation)];
            return Err(self.explain_for(Rejection::MovementCancelled, moved.location, moved.asset, figures, cx));
        }
        Ok(record)
    }

    #[cold]
    pub(crate) fn cancel_movement(&mut self, cancel: &CancelMovement, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let record = self.standing_movement(cancel.movement, cx)?;
        let record = record.view();
        let (event, moved) = record.stock_movement().expect("the record has a movement");
        let StockMoved { kind, location, from, to, asset, quantity, lot, .. } = *moved;
        // A work order's release moves its materials too, and has reserved them since.
        let is_part = record.bodies().any(|body| matches!(body, EventBody::WorkOrderReleased(_)));
        if is_part || matches!(kind, StockMoveKind::Disassembly | StockMoveKind::Cancellation) {
            return Err(Rejection::UnknownMovement);
        }
        if !record.origin.is_some_and(|origin| origin.has_level_5_keys) {
            return Err(Rejection::MovementTooOld);
        }
        let movement = Movement { record, event, moved };
        let lots = movement.stored_lots(self.books.issues_goods(to));
        let journal = Journal::new(cx.history(), cx.effects);
        let checked = self.cancelled_value(&movement, &journal).and_then(|value| {
            self.check_goods_back(&movement, &lots, cx)?;
            Ok(value)
        });
        let value = checked.map_err(|obstacle| match obstacle {
            Obstacle::Later(later) => {
                self.explain_for(Rejection::LaterMovementStands, location, asset, [Figure::LaterMovement(later)], cx)
            }
            Obstacle::Other(reason) => reason,
        })?;
        let purchase = self.restored_purchase(record)?;

        let cancellation = self.next_sequence();
        let back = StockMoved {
            lot,
            reason: Some(cancel.reason),
            cancels: Some(CancelledMovement { sequence: event, kind }),
            ..StockMoved::new(StockMoveKind::Cancellation, location, [to, from], asset, quantity)
        };
        if quantity.0 == 0 {
            self.emit(EventBody::StockMoved(Box::new(back)), cx);
            return Ok(());
        }
        self.plants.transit.is_clean_return = !lots.iter().any(|it| self.lot_terms(asset, it.number).is_blocked());
        lots.into_iter().for_each(|part| self.plants.transit.queue_return(to, asset, part));
        self.plants.transit.restores_ages = true;
        self.put_goods(back, cx);
        (self.plants.transit.is_clean_return, self.plants.transit.restores_ages) = (false, false);
        self.cancel_value(&movement, &value);
        if let Some(restored) = purchase {
            self.restore_purchase(restored, cx);
        }
        let lines = UndoneLines::of(record, event, asset, quantity.0, 0..quantity.0);
        self.undo_lines(lines.as_slice(), cancellation, cx);
        Ok(())
    }

    /// Checks that the receiver of a movement can give back its quantity, in these lots. Blocked lots go back too.
    fn check_goods_back(&self, movement: &Movement<'_>, lots: &[LotPortion], cx: &Context<'_>) -> Result<(), Obstacle> {
        let StockMoved { kind, from: receiver, to: holder, asset, quantity, .. } = *movement.moved;
        let (sender, payee) = (self.active_account(holder)?, self.active_account(receiver)?);
        self.check_allowed(payee, asset)?;
        let amount = i64::try_from(quantity.0).expect("a movement moves an amount");
        let has_lot = |part: &LotPortion| self.check_lot(holder, asset, Some(part.number), part.quantity, cx);
        let blocked = lots.iter().filter(|it| self.plants.is_blocked(holder, asset, Some(it.number)));
        let usable = amount - blocked.map(|it| it.quantity.cast_signed()).sum::<i64>();
        let has_goods = || {
            if !self.books.issues_goods(holder) {
                lots.iter().try_for_each(has_lot)?;
            }
            if usable < amount {
                self.check_withdrawal(holder, asset, amount, true, cx)?;
            }
            self.check_withdrawal(holder, asset, usable, false, cx)
        };
        if amount > 0
            && let Err(reason) = has_goods()
        {
            let is_reserved = reason == Rejection::InsufficientAvailable && self.on_hand(holder, asset, None) >= amount;
            let taker = self.last_withdrawal(movement, lots, cx).filter(|_| !is_reserved);
            return Err(taker.map_or(Obstacle::Other(reason), Obstacle::Later));
        }
        if usable > 0 && !kind.is_write_off() {
            self.check_outflow(sender, Some(payee), self.books.known_asset(asset)?, usable, cx)?;
        }
        Ok(())
    }

    /// Returns the last movement that took goods from the receiver of `movement`, in one of `lots` if there are any.
    fn last_withdrawal(&self, movement: &Movement<'_>, lots: &[LotPortion], cx: &Context<'_>) -> Option<Sequence> {
        let StockMoved { to: holder, asset, .. } = *movement.moved;
        let journal = Journal::new(cx.history(), cx.effects);
        let mut event = self.balance(holder, asset)?.last_posting;
        while event > movement.event && !journal.is_exhausted() {
            let record = journal.record(event)?;
            let record = record.view();
            let mut own = record.event(event)?.1.iter().filter(|it| (it.account, it.asset) == (holder, asset));
            let back = own.clone().next()?.back;
            let mut moved = record.lot_moves(event).iter().filter(|it| (it.from, it.asset) == (holder, asset));
            let has_lot = lots.is_empty() || moved.any(|it| lots.iter().any(|part| part.number == it.lot));
            if own.any(|it| it.amount.0 < 0) && has_lot && !journal.is_void(record) {
                return Some(record.sequence);
            }
            event = Sequence(event.0 - back);
        }
        None
    }

    /// Returns a purchase as it is without a record's receipt or return. The purchase must be open, unless that receipt
    /// ended it.
    fn restored_purchase(&self, record: RecordView<'_>) -> Result<Option<PurchaseRestored>, Rejection> {
        for body in record.bodies() {
            if let EventBody::PurchaseReceived(it) = body {
                let ended = it.has_ended.then_some(Purchase { order: None, ..it.purchase });
                let mut purchase =
                    self.purchase(it.purchase.id).copied().or(ended).ok_or(Rejection::UnknownPurchase)?;
                purchase.received.0 = purchase.received.0.checked_sub(it.quantity.0).ok_or(Rejection::GoodsReturned)?;
                return Ok(Some(PurchaseRestored { purchase, terms: self.purchase_terms(purchase.id).copied() }));
            }
            if let EventBody::PurchaseReturned(it) = body {
                let (_, mut purchase, mut terms) = self.plants.ordered_purchase(it.purchase.id)?;
                let more =
                    |total: Quantity| Some(Quantity(total.0 + it.quantity.0)).filter(|sum| super::items::fits(*sum));
                purchase.received = more(purchase.received).ok_or(Rejection::Overflow)?;
                if !it.replace {
                    purchase.quantity = more(purchase.quantity).ok_or(Rejection::Overflow)?;
                }
                terms.returned.0 -= it.quantity.0;
                return Ok(Some(PurchaseRestored { purchase, terms: Some(terms) }));
            }
        }
        Ok(None)
    }

    fn restore_purchase(&mut self, restored: PurchaseRestored, cx: &mut Context<'_>) {
        match (self.plants.known_purchase(restored.purchase.id), restored.terms) {
            (Ok(slot), Some(terms)) => self.put_ordered(slot, restored.purchase, terms),
            (Ok(slot), None) => self.put_purchase(slot, restored.purchase),
            (Err(_), _) => _ = self.add_purchase(restored.purchase),
        }
        self.emit(EventBody::PurchaseRestored(Box::new(restored)), cx);
    }
}
