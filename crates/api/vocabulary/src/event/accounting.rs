//! Accounting events.

use super::{EventBody, RecordView};
use crate::codec::{numbered, record};
use crate::command::AccountDescription;
use crate::types::{AccountId, Amount, AssetId, CommandId, Day, Sequence, Timestamp};

record! {
    /// An account's name, type or metadata was set.
    pub struct AccountDescribed {
        /// The account.
        pub account: AccountId,
        /// The account's whole description after the change.
        pub description: AccountDescription,
    }
}

numbered! {
    /// What happened to a leg of a transaction.
    pub enum LegChange {
        /// The leg of an immediate transaction moved its amount.
        Posted = 1,
        /// The leg of a pending transaction reserved its amount.
        Held = 2,
        /// The hold was increased, or its expiry changed.
        Increased = 3,
        /// Part of the hold was posted, and the remainder stays held.
        Captured = 4,
        /// The last capture was posted, and the remainder was released.
        Settled = 5,
        /// The hold was voided.
        Voided = 6,
        /// The hold expired.
        Expired = 7,
    }
}

impl LegChange {
    /// Returns whether the transaction is pending after this change.
    #[must_use]
    #[inline]
    pub const fn leaves_pending(self) -> bool {
        matches!(self, Self::Held | Self::Increased | Self::Captured)
    }

    /// Returns whether this change creates the transaction.
    #[must_use]
    #[inline]
    pub const fn is_first(self) -> bool {
        matches!(self, Self::Posted | Self::Held)
    }
}

record! {
    /// A leg of a transaction changed. Every change to a transaction emits this event for each of its legs, so the
    /// events of the latest change describe the whole transaction.
    #[derive(Copy)]
    pub struct LegChanged {
        /// The transaction's id.
        pub transaction: CommandId,
        /// The leg's number, starting at 1.
        pub leg: u16,
        /// The kind of change.
        pub change: LegChange,
        /// The account that pays.
        pub debit: AccountId,
        /// The account that receives.
        pub credit: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The amount that this change moved, reserved or, for a void or an expiry, released.
        pub amount: Amount,
        /// The total that the leg has posted.
        pub posted: Amount,
        /// The amount that the leg still holds.
        pub held: Amount,
        /// The expiry time, if the transaction is still pending and has one.
        pub expires_at: Option<Timestamp>,
    }
    optional {
        /// Whether the command was allowed to exceed the limits of the accounts.
        1 => pub forced: bool,
        /// For a change to a hold of an item: the total that had been reversed. It locates the units of a capture among
        /// those that stand.
        2 => pub refunded: Amount,
        /// Whether the leg left a revenue or equity account below zero, because the command allowed a deficit.
        3 => pub in_deficit: bool,
        /// Whether this is a leg of a hold that reserves nothing, because earlier legs fund it.
        4 => pub from_proceeds: bool,
    }
}

record! {
    /// A leg was reversed, in full, in part or by zero. A reversal emits this event for each leg of the original.
    /// If the original is itself a reversal, the lowered totals of the transaction that it reversed follow.
    #[derive(Copy)]
    pub struct LegReversed {
        /// The id of the reversed transaction.
        pub original: CommandId,
        /// The leg's number.
        pub leg: u16,
        /// The original leg's debit account.
        pub debit: AccountId,
        /// The original leg's credit account.
        pub credit: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The total of the leg's reversals.
        pub reversed: Amount,
    }
    optional {
        /// The latest date until which an undone reversal counted. A further reversal cannot precede it.
        1 => pub restored_on: Option<Day>,
    }
}

record! {
    /// The closing date changed.
    pub struct PeriodClosed {
        /// The last closed day, or `None` if no day is closed.
        pub through: Option<Day>,
    }
}

record! {
    /// A transaction or transfer was marked as a closing entry, or as an ordinary one.
    pub struct ClosingEntryMarked {
        /// The id of the transaction or transfer.
        pub entry: CommandId,
        /// Its first event, which identifies it even if the id is used again.
        pub first: Sequence,
        /// Whether it was marked as an ordinary entry.
        pub ordinary: bool,
    }
}

impl EventBody {
    /// Returns the id of the transaction that this event changes or reverses.
    #[must_use]
    #[inline]
    pub const fn transaction(&self) -> Option<CommandId> {
        match self {
            Self::LegChanged(it) => Some(it.transaction),
            Self::LegReversed(it) => Some(it.original),
            _ => None,
        }
    }
}

impl<'a> RecordView<'a> {
    /// Returns whether this record creates a transfer or a transaction, other than a reversal.
    #[must_use]
    pub fn starts_entry(self) -> bool {
        let is_new = match self.bodies().next() {
            Some(EventBody::LegChanged(leg)) => leg.change.is_first(),
            other => matches!(other, Some(EventBody::Transferred(_))),
        };
        is_new && !self.bodies().any(|it| matches!(it, EventBody::LegReversed(_) | EventBody::TransferReversed(_)))
    }

    /// Returns the transaction that this record reverses and then, if that undoes a reversal, the reversal's original.
    #[inline]
    pub fn reversed_transactions(self) -> impl Iterator<Item = CommandId> + 'a {
        self.bodies().rev().filter_map(|body| match body {
            EventBody::LegReversed(it) if it.leg == 1 => Some(it.original),
            _ => None,
        })
    }

    /// Returns the payment whose refund this record undoes. The reversal of an undo names that payment too, but refunds it.
    #[must_use]
    #[inline]
    pub fn restored_transaction(self) -> Option<CommandId> {
        let payment = self.reversed_transactions().nth(1)?;
        let mut first_legs = self.bodies().filter_map(|body| match body {
            EventBody::LegChanged(it) if it.leg == 1 => Some(it.debit),
            EventBody::LegReversed(it) if it.leg == 1 && it.original == payment => Some(it.debit),
            _ => None,
        });
        (first_legs.next() == first_legs.next()).then_some(payment)
    }
}
