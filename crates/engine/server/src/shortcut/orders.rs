//! Finds the orders and trades of a stream's accounts in the journal's index.

use super::Stretch;
use crate::history::{HistoryReader, ReadFault};
use counterfoil_core::types::{AccountId, Sequence};
use counterfoil_store::index::HistoryKey;

/// The number of records to read after a skip of at least as many events.
const RECORDS_AFTER_SKIP: usize = 32;

/// Finds the records about the orders and trades of some accounts.
#[derive(Debug)]
pub struct OrderFinder {
    /// Each account, with an event before which it has nothing that the stream has yet to read.
    next: Vec<(AccountId, Sequence)>,
}

impl OrderFinder {
    pub fn new(accounts: &[AccountId]) -> Self {
        Self { next: accounts.iter().map(|account| (*account, Sequence(0))).collect() }
    }

    /// See [`Shortcut::skip`](super::Shortcut::skip).
    pub fn skip(&mut self, reading: &HistoryReader, from: Sequence, last: Sequence) -> Result<Stretch, ReadFault> {
        for (account, next) in self.next.iter_mut().filter(|(_, next)| *next < from) {
            let mut first = reading.order_changes().first_from(*account, from).map_or(last, |change| change.min(last));
            for key in [HistoryKey::OrdersOf(*account), HistoryKey::TradesOf(*account)] {
                if first > from {
                    first = reading.first_in(key, from..=first)?.unwrap_or(first);
                }
            }
            *next = first;
        }
        let first = self.next.iter().map(|(_, next)| *next).min().unwrap_or(from);
        let is_sparse = first.0 - from.0 >= RECORDS_AFTER_SKIP as u64;
        Ok(if is_sparse { Stretch { first, records: RECORDS_AFTER_SKIP } } else { Stretch::all_from(first) })
    }
}
