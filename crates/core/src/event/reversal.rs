//! What events say of how much of a transfer can be reversed. The last one that says so of a transfer holds.

use super::{EventBody, Posting};
use crate::codec::record;
use crate::command::{Transfer, TransferMode};
use crate::types::{AccountId, Amount, AssetId, CommandId};

record! {
    /// What a transfer has moved, less what was given back.
    #[derive(Copy)]
    pub struct Reversible {
        /// Who gave.
        pub debit: AccountId,
        /// Who received.
        pub credit: AccountId,
        /// What.
        pub asset: AssetId,
        /// How much of it is not reversed.
        pub amount: Amount,
    }
}

record! {
    /// A transfer was reversed, whole or in part.
    pub struct TransferReversed {
        /// Its id.
        pub original: CommandId,
        /// What is left of it.
        pub left: Reversible,
    }
}

impl EventBody {
    /// The transfer that it settles or reverses.
    #[must_use]
    pub fn settled_transfer(&self) -> Option<CommandId> {
        match self {
            Self::Transferred(it) if it.transfer.mode == TransferMode::Immediate => Some(it.id),
            Self::PendingPosted(it) => Some(it.transfer),
            Self::TransferReversed(it) => Some(it.original),
            _ => None,
        }
    }

    /// What can be reversed of a transfer after it, which has these postings; `None` when it does not say.
    #[must_use]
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
