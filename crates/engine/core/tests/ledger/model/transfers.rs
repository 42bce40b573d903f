//! Models transfers, pending transfers and reversals.

use counterfoil_core::Rejection;
use counterfoil_core::command::{PostPending, ReverseTransfer, Transfer, TransferMode};
use counterfoil_core::event::{EventBody, PendingEnded, PendingPosted, Reversible, TransferReversed, Transferred};

use super::undo::Original;
use super::{CommandId, Model, Pending};

impl Model {
    pub(super) fn check_transfer(&self, transfer: &Transfer, rejections: &mut Vec<Rejection>) {
        self.check_payment(transfer, false, rejections);
        if transfer.mode == TransferMode::Immediate {
            self.check_position(transfer.credit, transfer.asset, transfer.amount.0.into(), rejections);
        }
    }

    /// Makes the checks that a transfer shares with a reversal.
    fn check_payment(&self, transfer: &Transfer, is_reversal: bool, rejections: &mut Vec<Rejection>) {
        if transfer.debit == transfer.credit {
            rejections.push(Rejection::SameAccount);
        }
        if !self.assets.iter().any(|asset| asset.asset == transfer.asset) {
            rejections.push(Rejection::UnknownAsset);
        }
        self.check_sides(transfer.debit, transfer.credit, rejections);
        self.check_allowed(transfer.credit, transfer.asset, rejections);
        self.check_debit(
            [transfer.debit, transfer.credit],
            transfer.asset,
            transfer.amount.0.into(),
            is_reversal,
            rejections,
        );
        rejections.extend(self.exceeds_max(transfer.credit, transfer.asset, transfer.amount.0.into()));
        if let TransferMode::Pending { expires_at: Some(at) } = transfer.mode {
            rejections.extend((at <= self.time).then_some(Rejection::AlreadyExpired));
        }
    }

    pub(super) fn transfer(&mut self, id: CommandId, transfer: &Transfer) -> EventBody {
        let amount = i128::from(transfer.amount.0);
        match transfer.mode {
            TransferMode::Immediate => {
                self.settled.insert(id, transfer.clone());
                self.change(transfer.debit, transfer.asset, -amount, 0);
                self.change(transfer.credit, transfer.asset, amount, 0);
            }
            TransferMode::Pending { .. } => {
                self.change(transfer.debit, transfer.asset, 0, amount);
                self.ever_pending.insert(id);
                self.pending.push(Pending { id, transfer: transfer.clone(), since: self.sequence + 1 });
            }
        }
        EventBody::Transferred(Transferred { id, transfer: transfer.clone() })
    }

    pub(super) fn check_pending(&self, id: CommandId, rejections: &mut Vec<Rejection>) {
        if self.pending.iter().any(|pending| pending.id == id) {
            return;
        }
        rejections.push(Rejection::TransferNotPending);
        if !self.ever_pending.contains(&id) {
            rejections.push(Rejection::UnknownTransfer);
        }
    }

    pub(super) fn check_post(&self, post: &PostPending, rejections: &mut Vec<Rejection>) {
        self.check_pending(post.transfer, rejections);
        let Some(Pending { transfer, .. }) = self.pending.iter().find(|pending| pending.id == post.transfer) else {
            return;
        };
        if post.amount.is_some_and(|amount| amount > transfer.amount) {
            rejections.push(Rejection::AmountExceedsPending);
        }
        self.check_sides(transfer.debit, transfer.credit, rejections);
        self.check_allowed(transfer.credit, transfer.asset, rejections);
        let amount = post.amount.unwrap_or(transfer.amount);
        rejections.extend(self.capture_exceeds(transfer.credit, transfer.asset, amount.0.into()));
    }

    pub(super) fn post(&mut self, post: &PostPending) -> EventBody {
        let index = self.pending.iter().position(|pending| pending.id == post.transfer).expect("checked");
        let Pending { transfer, .. } = self.pending.remove(index);
        let amount = post.amount.unwrap_or(transfer.amount);
        self.change(transfer.debit, transfer.asset, -i128::from(amount.0), -i128::from(transfer.amount.0));
        self.change(transfer.credit, transfer.asset, amount.0.into(), 0);
        self.settled.insert(post.transfer, Transfer { amount, ..transfer });
        let (code, user_data) = if self.level >= 4 { (transfer.code, transfer.user_data) } else { (0, 0) };
        EventBody::PendingPosted(PendingPosted { transfer: post.transfer, amount, code, user_data })
    }

    pub(super) fn end_pending(&mut self, id: CommandId) -> PendingEnded {
        let index = self.pending.iter().position(|pending| pending.id == id).expect("pending");
        let Pending { transfer, .. } = self.pending.remove(index);
        self.change(transfer.debit, transfer.asset, 0, -i128::from(transfer.amount.0));
        PendingEnded { transfer: id, amount: transfer.amount }
    }

    pub(super) fn check_reverse(&self, reverse: &ReverseTransfer, rejections: &mut Vec<Rejection>) {
        let back = &reverse.transfer;
        match self.settled.get(&reverse.original) {
            Some(it) if it.debit == back.credit && it.credit == back.debit && it.asset == back.asset => {
                rejections.extend((back.amount > it.amount).then_some(Rejection::ReversalAboveTransfer));
                self.check_payment(back, true, rejections);
                let (original, quantity) = (Original::Transfer(reverse.original), back.amount.0.into());
                self.check_undone(original, quantity, &self.last_received(original, quantity), rejections);
            }
            _ => rejections.push(Rejection::UnknownTransfer),
        }
    }

    pub(super) fn reverse(&mut self, id: CommandId, reverse: &ReverseTransfer) -> Vec<EventBody> {
        self.undo_last(Original::Transfer(reverse.original), reverse.transfer.amount.0.into());
        let event = self.transfer(id, &reverse.transfer);
        let mut events = self.emitted(event);
        let settled = self.settled.get_mut(&reverse.original).expect("checked");
        settled.amount.0 -= reverse.transfer.amount.0;
        let Transfer { debit, credit, asset, amount, .. } = *settled;
        let left = Reversible { debit, credit, asset, amount };
        events.push(EventBody::TransferReversed(Box::new(TransferReversed { original: reverse.original, left })));
        let units = amount.0..amount.0 + reverse.transfer.amount.0;
        events.extend(self.undo_delivery(Original::Transfer(reverse.original), units, self.sequence + 1));
        events
    }
}
