//! The totals of a transaction's legs, derived from events.

use crate::command::ReverseTransaction;
use crate::event::{EventBody, LegChanged};
use crate::types::{Amount, CommandId, Day};

/// The state of one leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LegTotals {
    /// The leg's latest change, which has its accounts and its posted and held amounts.
    pub latest: LegChanged,
    /// The part of the posted amount that has been reversed.
    pub reversed: Amount,
    /// The latest date until which an undone reversal counted.
    pub restored_on: Option<Day>,
}

impl LegTotals {
    /// Returns the amount that can still be reversed.
    #[must_use]
    pub const fn reversible(&self) -> Amount {
        Amount(self.latest.posted.0 - self.reversed.0)
    }

    /// Returns the totals after a reversal of at most the reversible amount.
    pub(super) const fn after_reversal(&self, amount: Amount) -> Self {
        Self { reversed: Amount(self.reversed.0 + amount.0), ..*self }
    }
}

/// The state of a transaction's legs. Events carry running totals, so the whole history is not needed: applying the
/// events of the transaction's latest change, and then the events of its latest reversal, gives the current state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TransactionTotals {
    id: CommandId,
    legs: Vec<LegTotals>,
}

impl TransactionTotals {
    /// Creates the totals of a transaction whose events have not been applied yet.
    #[must_use]
    pub const fn new(id: CommandId) -> Self {
        Self { id, legs: Vec::new() }
    }

    /// Returns the legs in the order in which the ledger applies them. That is the order of their numbers, except in a
    /// reversal, where it is the opposite of the original's order.
    #[must_use]
    pub fn legs(&self) -> &[LegTotals] {
        &self.legs
    }

    /// Applies an event. Events that do not concern this transaction are ignored.
    pub fn apply(&mut self, body: &EventBody) {
        match body {
            EventBody::LegChanged(event) if event.transaction == self.id => match self.leg_mut(event.leg) {
                Some(leg) => leg.latest = *event,
                None => self.legs.push(LegTotals { latest: *event, reversed: Amount(0), restored_on: None }),
            },
            EventBody::LegReversed(event) if event.original == self.id => {
                if let Some(leg) = self.leg_mut(event.leg) {
                    leg.reversed = event.reversed;
                    leg.restored_on = event.restored_on;
                }
            }
            _ => {}
        }
    }

    /// Returns whether a reversal's leg moves its amount in the same direction as this transaction's leg of that number.
    pub(super) fn has_direction_of(&self, other: &LegChanged) -> bool {
        self.legs.iter().any(|leg| (leg.latest.leg, leg.latest.debit) == (other.leg, other.debit))
    }

    /// Sets the reversed totals of the legs, in order.
    pub(crate) fn set_reversed(&mut self, totals: &[Amount]) {
        self.legs.iter_mut().zip(totals).for_each(|(leg, total)| leg.reversed = *total);
    }

    /// Finds a leg by its number, in constant time. The legs are stored with consecutive numbers, ascending or
    /// descending, so a leg's index is the difference between its number and that of the first stored leg.
    fn leg_mut(&mut self, number: u16) -> Option<&mut LegTotals> {
        let index = self.legs.first()?.latest.leg.abs_diff(number);
        self.legs.get_mut(usize::from(index))
    }
}

/// Returns the amount by which this command reverses a leg.
pub(crate) fn amount_to_reverse(reverse: &ReverseTransaction, leg: &LegTotals) -> Amount {
    reverse.amounts.get(usize::from(leg.latest.leg) - 1).copied().unwrap_or(leg.reversible())
}
