//! The reversible amount of a transfer, derived from events. The latest event that concerns the transfer determines the
//! amount.

use super::{EventBody, Posting};
use crate::codec::record;
use crate::command::{Transfer, TransferMode};
use crate::types::{AccountId, Amount, AssetId, CommandId};

record! {
    /// The amount that a transfer moved, minus the amount already reversed.
    #[derive(Copy)]
    pub struct Reversible {
        /// The transfer's debit account.
        pub debit: AccountId,
        /// The transfer's credit account.
        pub credit: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The amount that has not been reversed.
        pub amount: Amount,
    }
}

record! {
    /// A transfer was reversed, in full or in part.
    pub struct TransferReversed {
        /// The id of the reversed transfer.
        pub original: CommandId,
        /// The part that can still be reversed.
        pub left: Reversible,
    }
}

impl EventBody {
    /// Returns the id of the transfer that this event settles or reverses.
    #[must_use]
    #[inline]
    pub fn settled_transfer(&self) -> Option<CommandId> {
        match self {
            Self::Transferred(it) if it.transfer.mode == TransferMode::Immediate => Some(it.id),
            Self::PendingPosted(it) => Some(it.transfer),
            Self::TransferReversed(it) => Some(it.original),
            _ => None,
        }
    }

    /// Returns the reversible part of `transfer` after this event, given the event's postings. Returns `None` if the
    /// event does not settle or reverse that transfer.
    #[must_use]
    #[inline]
    pub fn reversible(&self, transfer: CommandId, postings: &[Posting]) -> Option<Reversible> {
        match (self, postings) {
            _ if self.settled_transfer() != Some(transfer) => None,
            (Self::Transferred(it), _) => {
                let Transfer { debit, credit, asset, amount, .. } = it.transfer;
                Some(Reversible { debit, credit, asset, amount })
            }
            (Self::PendingPosted(it), [debit, credit]) => {
                Some(Reversible { debit: debit.account, credit: credit.account, asset: debit.asset, amount: it.amount })
            }
            (Self::TransferReversed(it), _) => Some(it.left),
            _ => None,
        }
    }
}
