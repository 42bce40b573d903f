//! Lets a stream that is far behind skip the records of other accounts, instead of decoding every record.

mod accounts;
mod orders;

pub use accounts::AccountIndex;

use self::orders::OrderFinder;
use crate::history::{HistoryReader, ReadFault};
use counterfoil_core::types::{AccountId, Sequence};

/// The next records that a stream must read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stretch {
    /// An event of the first record.
    pub first: Sequence,
    /// The number of records after which the stream should ask again.
    pub records: usize,
}

impl Stretch {
    /// Returns the stretch of all records from an event.
    pub const fn all_from(first: Sequence) -> Self {
        Self { first, records: usize::MAX }
    }
}

/// The records that a stream needs.
#[derive(Debug)]
pub enum Shortcut {
    /// The records about the orders and trades of some accounts.
    Orders(OrderFinder),
    /// All records that concern one of these accounts.
    Accounts(AccountIndex, Vec<AccountId>),
}

impl Shortcut {
    pub fn to_orders_of(accounts: &[AccountId]) -> Self {
        Self::Orders(OrderFinder::new(accounts))
    }

    /// Returns the next records from event `from` that the stream must read. They start at `last` at the latest.
    pub fn skip(&mut self, reading: &HistoryReader, from: Sequence, last: Sequence) -> Result<Stretch, ReadFault> {
        match self {
            Self::Orders(finder) => finder.skip(reading, from, last),
            Self::Accounts(index, accounts) => index.skip(reading, accounts, from, last),
        }
    }
}
