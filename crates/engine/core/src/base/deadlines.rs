//! The actions that are due at a given time. The parts add and remove them, and `ledger/deadlines.rs` runs them.

use crate::types::{AccountId, AssetId, Code, CommandId, LeaseId, MarketId, OrderId, Sequence, SessionId, Timestamp};

/// An action that is due at a given time. Deadlines with the same time are processed in this type's sort order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deadline {
    /// The due time.
    pub at: Timestamp,
    /// The action.
    pub due: Due,
}

/// The action at a deadline, which is usually an expiry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    /// A scheduled phase change. It sorts before order expiries with the same time, so that day orders take part in the
    /// closing auction before they expire.
    Phase(MarketId),
    /// The end of an auction's random delay.
    RandomEnd(MarketId),
    /// The end of an auction that has an end time: either a price band breach started the auction, or its end was
    /// postponed.
    Auction(MarketId),
    /// The expiry of an open order.
    Order(OrderId),
    /// The expiry of a pending transfer or transaction.
    Pending(CommandId),
    /// The expiry of an account's cancel-all timer.
    OrdersOf(AccountId),
    /// The expiry of a lot.
    Lot(AssetId, Code),
    /// The expiry of a cancel-on-disconnect timer.
    Session(AccountId, SessionId),
    /// The settlement or expiry of a trade report.
    Report(Sequence),
    /// The end of a lease.
    Lease(AccountId, LeaseId),
}
