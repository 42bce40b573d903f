//! Lets a stream that is far behind find its accounts' orders and trades in the index, instead of reading every record.

use crate::history::{HistoryReader, ReadFault};
use counterfoil_core::types::{AccountId, Sequence};
use counterfoil_store::index::HistoryKey;

/// The histories that list every record about an order or a trade of some accounts.
#[derive(Debug)]
pub struct Shortcut {
    /// Each history, with an event before which it has nothing that the stream has yet to read.
    next: Vec<(HistoryKey, Sequence)>,
    /// The event after which the histories are complete.
    complete_after: Sequence,
}

impl Shortcut {
    pub fn to_orders_of(accounts: &[AccountId], complete_after: Sequence) -> Self {
        let histories = [HistoryKey::OrdersOf, HistoryKey::TradesOf, HistoryKey::OrderChangesOf];
        let keys = accounts.iter().flat_map(|account| histories.map(|history| history(*account)));
        Self { next: keys.map(|key| (key, Sequence(0))).collect(), complete_after }
    }

    /// Returns the first event from `from` that the stream must read, or `last` if there is none before it.
    pub fn skip(&mut self, reading: &HistoryReader, from: Sequence, last: Sequence) -> Result<Sequence, ReadFault> {
        if from <= self.complete_after {
            return Ok(from);
        }
        for (key, next) in self.next.iter_mut().filter(|(_, next)| *next < from) {
            *next = reading.first_in(*key, from..=last)?.unwrap_or(last);
        }
        Ok(self.next.iter().map(|(_, next)| *next).min().unwrap_or(from))
    }
}
