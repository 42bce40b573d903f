//! The records of the books, as stored in memory and on disk.

use crate::codec::optional::Present;
use crate::codec::record;
use crate::types::{AccountId, AccountState, Amount, AssetId, AssetKind, Code, CommandId, Sequence, Timestamp};

record! {
    /// An asset.
    #[derive(Copy)]
    pub struct Asset {
        /// The asset's id.
        pub id: AssetId,
        /// The asset's unique code.
        pub code: Code,
        /// Decimal places of a whole unit.
        pub scale: u8,
        /// The kind of asset.
        pub kind: AssetKind,
    }
}

record! {
    /// An account.
    #[derive(Copy)]
    pub struct Account {
        /// The account's id.
        pub id: AccountId,
        /// Whether the account is active, frozen or closed.
        pub state: AccountState,
        /// Whether the account is an issuer, which may have a negative balance in any asset.
        pub issuer: bool,
        /// Whether the account may receive only allowed assets.
        pub restricted: bool,
        /// A client-defined value.
        pub user_data: u128,
        /// The time at which the account's open orders are cancelled, unless the timer is renewed.
        pub cancel_all_at: Option<Timestamp>,
        /// The day, counted from 1970, before which the account has no entry: that of its opening or of its earliest backdated
        /// entry. Zero sets no bound, as for an account from below feature level 5. The record has no room for a `Day`.
        pub earliest_day: u16,
    }
}

record! {
    /// One account's balance in one asset.
    #[derive(Copy)]
    pub struct Balance {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The settled amount.
        pub posted: Amount,
        /// The amount reserved by open orders, pending transfers and transactions, work orders and trade reports. Never
        /// negative.
        pub reserved: Amount,
        /// How far `posted - reserved` may go below zero.
        pub credit_limit: Amount,
        /// Whether a restricted account may receive the asset.
        pub allowed: bool,
        /// The number of postings to this balance.
        pub postings: u64,
        /// The sequence of the event that contains the last posting. From there,
        /// [`Posting::back`](crate::event::Posting::back) leads to each earlier posting in turn.
        pub last_posting: Sequence,
    }
}

impl Balance {
    /// Returns `posted - reserved`, the amount that can be spent without using credit.
    #[must_use]
    pub fn available(&self) -> Amount {
        Amount(self.posted.0.saturating_sub(self.reserved.0))
    }
}

record! {
    /// A pending transfer, or one leg of a pending transaction.
    #[derive(Copy)]
    pub struct Pending {
        /// The id of the transfer or transaction.
        pub id: CommandId,
        /// The account that pays.
        pub debit: AccountId,
        /// The account that receives.
        pub credit: AccountId,
        /// The asset to transfer.
        pub asset: AssetId,
        /// The held amount. It is positive for a transfer, but may be zero for a leg of a transaction.
        pub amount: Amount,
        /// The expiry time, if any.
        pub expires_at: Option<Timestamp>,
        /// A client-defined value.
        pub user_data: u128,
        /// A client-defined reason code.
        pub code: u32,
        /// The sequence of the event that first reserved the amount.
        pub sequence: Sequence,
    }
    optional {
        /// The leg's number within its transaction, starting at 1. Zero for a transfer.
        1 => pub leg: u16,
        /// The total of the leg's captures.
        2 => pub posted: Amount,
        /// Whether earlier legs fund this one, so that it reserves nothing.
        3 => pub from_proceeds: Present,
    }
}

impl Pending {
    /// Returns whether this is a leg of a transaction, rather than a transfer.
    #[must_use]
    pub const fn is_leg(&self) -> bool {
        self.leg != 0
    }

    /// Returns the amount that is reserved in the debit account.
    #[must_use]
    pub const fn reserved(&self) -> Amount {
        self.reserved_of(self.amount)
    }

    /// Returns the reservation for a part of the held amount.
    pub(crate) const fn reserved_of(&self, held: Amount) -> Amount {
        if self.from_proceeds.0 { Amount(0) } else { held }
    }
}
