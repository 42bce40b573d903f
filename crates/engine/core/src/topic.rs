//! The lists of events that the ledger looks up in the history.

use crate::event::EventBody;
use crate::types::{AssetId, Code, CommandId, MarketId, OrderId, Sequence};

/// A list of events that the ledger looks up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// The event that posted, voided or expired a pending transfer.
    EndOf(CommandId),
    /// The reversals of a transfer.
    ReversalsOf(CommandId),
    /// One event of each record that changed a pending transaction.
    ChangesOfTransaction(CommandId),
    /// One event of each record that reversed a transaction.
    ReversalsOfTransaction(CommandId),
    /// A market's [trade history](EventBody::book_trade_market).
    TradesIn(MarketId),
    /// The events that change an order after the record that accepted it. Only its fills with fees per unit are required.
    ChangesOf(OrderId),
    /// The events that move a lot, or set its terms.
    Lot(AssetId, Code),
    /// The event that cancelled a stock movement.
    CancellationOf(Sequence),
}

impl Topic {
    /// Returns the topic that lists this event.
    pub(crate) fn of(body: &EventBody) -> Option<Self> {
        match body {
            EventBody::PendingPosted(it) => Some(Self::EndOf(it.transfer)),
            EventBody::PendingVoided(it) | EventBody::PendingExpired(it) => Some(Self::EndOf(it.transfer)),
            EventBody::TransferReversed(it) => Some(Self::ReversalsOf(it.original)),
            EventBody::LegChanged(it) if it.leg == 1 && !it.change.is_first() => {
                Some(Self::ChangesOfTransaction(it.transaction))
            }
            EventBody::LegReversed(it) if it.leg == 1 => Some(Self::ReversalsOfTransaction(it.original)),
            EventBody::StockMoved(it) => it.cancels.map(|original| Self::CancellationOf(original.sequence)),
            _ => body.book_trade_market().map(Self::TradesIn),
        }
    }
}
