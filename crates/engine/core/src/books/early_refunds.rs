//! The refunds of holds that were still open.
//!
//! A hold can be refunded until the key horizon passes its last change. The horizon passes an earlier refund first, and
//! the hold could then be refunded twice. The state therefore keeps the totals of such refunds while the hold is known.

use std::collections::BTreeMap;

use super::Books;
use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::codec::record;
use crate::event::{EventBody, LegChange, LegChanged};
use crate::history::{CHANGES_MAX, Original, RecordArchived, Topic};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::transaction_totals::TransactionTotals;
use crate::types::{Amount, CommandId, Sequence};

record! {
    /// What was refunded of a hold while it was open.
    pub struct EarlyRefund {
        /// The total of each leg. `None` if it is unknown, because the hold had captures below feature level 4.
        pub reversed: Option<Vec<Amount>>,
        /// The total of each leg when it last captured an item. It is empty until a capture follows a refund.
        pub at_capture: Vec<Amount>,
        /// An event by which the hold had ended.
        pub ended_by: Option<Sequence>,
        /// Set by the first refund at feature level 4, if the hold had captures below that level.
        pub unreported: Option<UnreportedRefunds>,
    }
}

record! {
    /// The refunds from below feature level 4, which a hold's captures omit until its next refund.
    pub struct UnreportedRefunds {
        /// An event of that next refund.
        pub until: Sequence,
        /// The total of each leg.
        pub totals: Vec<Amount>,
    }
}

/// The early refunds of all holds.
#[derive(Debug, Default)]
pub(crate) struct EarlyRefunds {
    pub by_hold: BTreeMap<CommandId, EarlyRefund>,
    /// The event that raised the feature level to 4. The refunds of holds that ended earlier were not kept.
    pub kept_since: Sequence,
}

impl<P: BooksHooks> LedgerOf<P> {
    /// Returns the totals of a transaction's legs. They are empty if there is no such transaction.
    pub(crate) fn transaction_totals(
        &self,
        id: CommandId,
        cx: &Context<'_>,
    ) -> Result<TransactionTotals, RecordArchived> {
        let totals = cx.history().totals(id, cx.effects)?;
        if !totals.legs().is_empty() || !self.outlives_its_key(id, cx) {
            return Ok(totals);
        }
        match self.books.early_refunds.by_hold.get(&id).map(|it| it.reversed.as_deref()) {
            None => cx.history().totals_of_old_hold(id, &[], cx.effects),
            Some(Some(reversed)) => cx.history().totals_of_old_hold(id, reversed, cx.effects),
            Some(None) => Ok(totals),
        }
    }

    /// Returns whether an id that names no known transaction is that of a hold which changed after the key horizon.
    pub(crate) fn outlives_its_key(&self, id: CommandId, cx: &Context<'_>) -> bool {
        self.has(Rule::HoldsAgeFromChange)
            && cx
                .history()
                .last_change_of_old_hold(id, cx.effects)
                .is_some_and(|change| change > self.books.early_refunds.kept_since)
    }

    /// Keeps the totals of a transaction's reversals, in the order of its legs, if it is an open hold.
    pub(crate) fn note_early_refund(&mut self, id: CommandId, [before, after]: [Vec<Amount>; 2]) {
        if !self.has(Rule::HoldsAgeFromChange) || self.books.pendings.legs(id).is_empty() {
            return;
        }
        let kept = self.books.early_refunds.by_hold.get(&id);
        let at_capture = kept.map(|it| it.at_capture.clone()).unwrap_or_default();
        let unreported = match kept {
            Some(EarlyRefund { reversed: None, .. }) => {
                Some(UnreportedRefunds { until: self.sequence(), totals: before })
            }
            _ => kept.and_then(|it| it.unreported.clone()),
        };
        self.put_early_refund(id, EarlyRefund { reversed: Some(after), at_capture, ended_by: None, unreported });
    }

    /// Notes that these legs of a hold have captured items, whose units are numbered after the unrefunded ones.
    pub(super) fn note_numbered_capture(&mut self, id: CommandId, legs: &[usize]) {
        let Some(mut refund) = self.books.early_refunds.by_hold.get(&id).cloned() else { return };
        let Some(reversed) = &refund.reversed else { return };
        refund.at_capture.resize(reversed.len(), Amount(0));
        legs.iter().for_each(|index| refund.at_capture[*index] = reversed[*index]);
        self.put_early_refund(id, refund);
    }

    /// Returns what had been refunded of a leg before the capture with this sequence. The capture's event omits that
    /// total if the last refund was below feature level 4.
    pub(crate) fn refunded_before(
        &self,
        (sequence, capture): (Sequence, &LegChanged),
        cx: &Context<'_>,
    ) -> Result<Amount, RecordArchived> {
        let follows_capture = capture.amount > Amount(0) && capture.posted > capture.amount;
        if capture.refunded > Amount(0) || !follows_capture || !P::is_item(self, capture.asset) {
            return Ok(capture.refunded);
        }
        let kept = self.books.early_refunds.by_hold.get(&capture.transaction).and_then(|it| it.unreported.as_ref());
        if let Some(kept) = kept.filter(|it| self.level_4_after() < sequence && sequence < it.until) {
            return Ok(kept.totals[usize::from(capture.leg) - 1]);
        }
        let entered = cx.history().entered(Original::Transaction(capture.transaction), cx.effects);
        let since = entered.unwrap_or(self.horizons().keys);
        if since > self.level_4_after() {
            return Ok(capture.refunded);
        }
        let topic = Topic::ReversalsOfTransaction(capture.transaction);
        let Some(refund) = cx.history().last_between(topic, since, sequence, cx.effects) else {
            // The key horizon may hide a refund.
            return if entered.is_none() && sequence <= self.level_4_after() {
                Err(RecordArchived)
            } else {
                Ok(Amount(0))
            };
        };
        if refund > self.level_4_after() {
            return Ok(capture.refunded);
        }
        cx.history().read_indexed(refund, cx.effects, |record| {
            let total = record.bodies().find_map(|body| match body {
                EventBody::LegReversed(it) if it.leg == capture.leg => Some(it.reversed),
                _ => None,
            });
            total.expect("a refund reports the total of each leg")
        })
    }

    /// Returns whether a leg captured an item after a refund from below feature level 4, of which the state has no total.
    pub(crate) fn has_capture_after_old_refund(
        &self,
        leg: &LegChanged,
        refund: Sequence,
        cx: &Context<'_>,
    ) -> Result<bool, Rejection> {
        if refund > self.level_4_after() || !P::is_item(self, leg.asset) {
            return Ok(false);
        }
        let is_capture = |body: &EventBody| {
            matches!(body, EventBody::LegChanged(it) if (it.transaction, it.leg) == (leg.transaction, leg.leg)
                && matches!(it.change, LegChange::Captured | LegChange::Settled)
                && it.amount > Amount(0))
        };
        let (topic, mut before) = (Topic::ChangesOfTransaction(leg.transaction), Sequence(u64::MAX));
        for _ in 0..CHANGES_MAX {
            let Some(change) = cx.history().last_between(topic, refund, before, cx.effects) else { return Ok(false) };
            if cx.history().read_indexed(change, cx.effects, |record| record.bodies().any(is_capture))? {
                return Ok(true);
            }
            before = change;
        }
        Err(Rejection::LotsAboveMax)
    }

    pub(super) fn forget_early_refund(&mut self, id: CommandId) {
        if self.books.early_refunds.by_hold.remove(&id).is_some() {
            self.put_pieces(PieceKey::EarlyRefund(id), None::<&EarlyRefund>);
        }
    }

    /// Forgets the refunds of the holds whose end the key horizon has passed.
    pub(crate) fn expire_early_refunds(&mut self) {
        let horizon = self.horizons().keys;
        let ended = self.books.early_refunds.by_hold.iter().filter(|(id, _)| self.books.pendings.legs(**id).is_empty());
        let due = ended.filter(|(_, refund)| refund.ended_by.is_none_or(|end| end <= horizon));
        for (id, refund) in due.map(|(id, refund)| (*id, refund.clone())).collect::<Vec<_>>() {
            match refund.ended_by {
                Some(_) => self.forget_early_refund(id),
                None => self.put_early_refund(id, EarlyRefund { ended_by: Some(self.sequence()), ..refund }),
            }
        }
    }

    /// Starts to keep early refunds, when the feature level is raised.
    pub(crate) fn begin_early_refunds(&mut self) {
        let sequence = self.sequence();
        self.books.early_refunds.kept_since = sequence;
        self.put_pieces(PieceKey::EarlyRefundsSince(0), Some(&sequence));
        let captured = self.books.pendings.entries.iter().filter(|(_, entry)| entry.pending.posted > Amount(0));
        for id in captured.map(|(_, entry)| entry.pending.id).collect::<Vec<_>>() {
            self.put_early_refund(
                id,
                EarlyRefund { reversed: None, at_capture: Vec::new(), ended_by: None, unreported: None },
            );
        }
    }

    fn put_early_refund(&mut self, id: CommandId, refund: EarlyRefund) {
        self.put_pieces(PieceKey::EarlyRefund(id), Some(&refund));
        self.books.early_refunds.by_hold.insert(id, refund);
    }

    /// Returns the last event below feature level 4, or the one that raised the level.
    #[must_use]
    pub fn level_4_after(&self) -> Sequence {
        if self.has(Rule::Positions) { self.books.early_refunds.kept_since } else { Sequence(u64::MAX) }
    }
}

impl Books {
    /// Returns what was refunded of a hold's leg while the hold was open.
    pub(crate) fn early_refund(&self, hold: CommandId, leg: u16) -> Amount {
        let totals = self.early_refunds.by_hold.get(&hold).and_then(|refund| refund.reversed.as_ref());
        totals.map_or(Amount(0), |totals| totals[usize::from(leg) - 1])
    }

    /// Returns what had been refunded of a leg when it last captured an item.
    pub(crate) fn refunded_at_last_capture(&self, leg: &LegChanged) -> Amount {
        // An immediate transaction can have the id of a hold that has left the key window.
        let refund = self.early_refunds.by_hold.get(&leg.transaction).filter(|_| leg.change != LegChange::Posted);
        refund.and_then(|it| it.at_capture.get(usize::from(leg.leg) - 1)).copied().unwrap_or_default()
    }
}
