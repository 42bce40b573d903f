//! Lets a stream that is far behind find its accounts' orders and trades in the index, instead of reading every record.

use crate::history::{HistoryReader, ReadFault};
use counterfoil_core::types::{AccountId, Sequence};
use counterfoil_store::index::HistoryKey;

/// Finds the records about the orders and trades of some accounts.
#[derive(Debug)]
pub struct Shortcut {
    /// Each account, with an event before which it has nothing that the stream has yet to read.
    next: Vec<(AccountId, Sequence)>,
}

impl Shortcut {
    pub fn to_orders_of(accounts: &[AccountId]) -> Self {
        Self { next: accounts.iter().map(|account| (*account, Sequence(0))).collect() }
    }

    /// Returns the first event from `from` that the stream must read, or `last` if there is none before it.
    pub fn skip(&mut self, reading: &HistoryReader, from: Sequence, last: Sequence) -> Result<Sequence, ReadFault> {
        for (account, next) in self.next.iter_mut().filter(|(_, next)| *next < from) {
            let mut first = reading.order_changes().first_from(*account, from).map_or(last, |change| change.min(last));
            for key in [HistoryKey::OrdersOf(*account), HistoryKey::TradesOf(*account)] {
                if first > from {
                    first = reading.first_in(key, from..=first)?.unwrap_or(first);
                }
            }
            *next = first;
        }
        Ok(self.next.iter().map(|(_, next)| *next).min().unwrap_or(from))
    }
}
