//! Emits records and their events, and numbers them.

use super::composition::{LedgerOf, Parts};
use super::context::Context;
use crate::event::{EventBody, Origin, Outcome};
use crate::figures::Rejected;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::HistoryEntry;
use crate::types::Sequence;

impl<P: Parts> LedgerOf<P> {
    /// Returns the sequence of the last event.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.header.sequence
    }

    /// Returns the sequence of the next event.
    #[inline]
    pub(crate) fn next_sequence(&self) -> Sequence {
        self.header.sequence.plus(1)
    }

    /// Emits an event, with the postings made since the previous event.
    #[inline]
    pub(crate) fn emit(&mut self, body: EventBody, cx: &mut Context<'_>) {
        self.header.sequence = self.next_sequence();
        cx.effects.push_event(body);
        P::after_event(self, cx);
    }

    #[inline]
    pub(crate) fn begin_record(&self, origin: Option<Origin>, cx: &mut Context<'_>) -> u32 {
        cx.effects.begin_record(self.next_sequence(), cx.stamp, origin)
    }

    pub(crate) fn remember(&self, origin: Origin, record: u32, cx: &mut Context<'_>) {
        let sequence = cx.effects.sequence_of(record);
        cx.history_mut().remember(origin.key, HistoryEntry { fingerprint: origin.fingerprint, sequence });
        cx.effects.outcomes.push(Outcome::Applied { record });
    }

    /// Emits the rejection of the current command.
    pub(crate) fn reject(&mut self, reason: Rejection, cx: &mut Context<'_>) {
        let mut rejected = Rejected::from(reason);
        if let Some(figures) = cx.explanation.of(reason)
            && self.has(Rule::RejectionFigures)
        {
            rejected.figures = figures;
        }
        self.emit(EventBody::Rejected(rejected), cx);
    }
}
