//! Makes linked chains and transactions atomic.
//!
//! Their commands or legs run in order. If one is rejected, the effects of the earlier ones are rolled back in reverse
//! order, using their postings and a short undo log of each part's other changes.

use super::Books;
use super::hooks::BooksHooks;
use super::pendings::PendingEntry;
use super::records::Pending;
use crate::base::slots::Neighbours;
use crate::base::{BalanceKey, Context, LedgerOf};
use crate::event::EffectsMark;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, CommandId};

/// A change to the books, other than to a balance's amounts.
#[derive(Debug)]
pub(super) enum BooksStep {
    BalanceAdded { owner: Slot },
    OverdraftNoted { key: BalanceKey, before: Option<Amount> },
    PendingAdded { slot: Slot },
    PendingChanged { slot: Slot, before: Pending },
    PendingRemoved { slot: Slot, position: Neighbours, entry: PendingEntry },
}

/// The reason why a chain or a transaction is rejected.
#[derive(Debug, Clone, Copy)]
pub struct PartFailure {
    /// The index of the rejected command or leg.
    pub index: usize,
    pub reason: Rejection,
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Runs `apply` for each index below `parts`, and rolls all of them back if one fails. `apply` may post, emit
    /// events and make up to `steps_max` of the changes that [`Undo`] records.
    ///
    /// A preview always fails, so its caller skips the later steps that could not be rolled back.
    pub(crate) fn atomically(
        &mut self,
        parts: usize,
        steps_max: usize,
        cx: &mut Context<'_>,
        mut apply: impl FnMut(&mut Self, usize, &mut Context<'_>) -> Result<(), Rejection>,
    ) -> Result<(), PartFailure> {
        let (mark, sequence) = (cx.effects.mark(), self.header.sequence);
        self.undo.begin();
        let mut applied = (0..parts).try_for_each(|index| {
            let applied = apply(self, index, cx);
            let applied = self.undo.take_rejection().map_or(applied, Err);
            let bounded = if self.undo.steps() <= steps_max { Ok(()) } else { Err(Rejection::LotsAboveMax) };
            applied.and(bounded).map_err(|reason| PartFailure { index, reason })
        });
        if cx.is_preview && applied.is_ok() {
            P::keep_preview(self, cx);
            applied = Err(PartFailure { index: 0, reason: Rejection::LinkedChainFailed });
        }
        self.undo.end();
        if applied.is_err() {
            self.roll_back(&mark, cx);
            self.header.sequence = sequence;
        }
        self.books.undo_log.clear();
        P::clear_undo_logs(self);
        applied
    }

    fn roll_back(&mut self, mark: &EffectsMark, cx: &mut Context<'_>) {
        for posting in cx.effects.postings_since(mark).iter().rev() {
            let key = (posting.account, posting.asset);
            let slot = self.books.balances.entries.slot(key).expect("every posting has a balance");
            self.books.balances.roll_back(slot, posting);
            self.recount(slot);
        }
        cx.effects.rewind(mark);
        // Lots and positions go first, because they refer to balances.
        P::roll_back(self);
        while let Some(step) = self.books.undo_log.pop() {
            match step {
                BooksStep::BalanceAdded { owner } => {
                    let last = self.books.balances.entries.len() - 1;
                    self.touch(Table::Balance, last);
                    self.books.accounts[owner].balances.remove(&mut self.books.balances.of_account, last);
                    self.books.tenant_totals.remove(last);
                    self.books.balances.pop();
                }
                BooksStep::OverdraftNoted { key, before } => self.set_overdraft(key, before),
                BooksStep::PendingAdded { slot } => _ = self.remove_pending(slot),
                BooksStep::PendingChanged { slot, before } => self.update_pending(slot, before),
                BooksStep::PendingRemoved { slot, position, entry } => self.put_pending_back(slot, position, entry),
            }
        }
    }
}

impl Books {
    /// Returns whether the current chain has ended this pending transfer.
    pub(super) fn has_ended_pending(&self, id: CommandId) -> bool {
        let ends_it =
            |step: &BooksStep| matches!(step, BooksStep::PendingRemoved { entry, .. } if entry.pending.id == id);
        self.undo_log.iter().any(ends_it)
    }
}
