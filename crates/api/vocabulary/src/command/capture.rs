//! Commands that record trades agreed outside the book, and that cancel or correct trades.

use crate::codec::record;
use crate::types::{AccountId, Amount, MarketId, Price, Quantity, Sequence, Side, Timestamp};

record! {
    /// Reports a trade that was agreed elsewhere (FIX TradeCaptureReport).
    pub struct ReportTrade {
        /// The market, which determines the two assets and the fee account.
        pub market: MarketId,
        /// The buying account.
        pub buyer: AccountId,
        /// The selling account.
        pub seller: AccountId,
        /// The price.
        pub price: Price,
        /// The quantity of the base asset.
        pub quantity: Quantity,
        /// The side that reports the trade. The other side must confirm it. `None` means that the caller reports on
        /// behalf of both sides, so no confirmation is needed.
        pub reporter: Option<Side>,
        /// The time of settlement, or `None` to settle as soon as both sides agree.
        pub settles_at: Option<Timestamp>,
        /// The fees, which only an operator may set. With `None`, each side pays its taker rate.
        pub fees: Option<TradeFees>,
    }
}

impl ReportTrade {
    /// The time after which an unconfirmed report expires, in seconds.
    pub const CONFIRMATION_SECONDS: u32 = 24 * 60 * 60;
}

record! {
    /// The fees of a trade, in quote units.
    #[derive(Copy, Default)]
    pub struct TradeFees {
        /// The buyer's fee.
        pub buyer: Amount,
        /// The seller's fee.
        pub seller: Amount,
    }
}

record! {
    /// Confirms a trade that the other side reported.
    pub struct ConfirmTrade {
        /// The confirming account.
        pub account: AccountId,
        /// The report.
        pub report: Sequence,
    }
}

record! {
    /// Withdraws or declines a report that has not settled.
    pub struct WithdrawTrade {
        /// The account of the buyer or the seller, or zero if an operator ends the report. A buyer or seller may end
        /// only an unconfirmed report. An operator may also end a confirmed report.
        pub account: AccountId,
        /// The report.
        pub report: Sequence,
    }
}

record! {
    /// Cancels a settled trade, and optionally replaces it with a corrected trade.
    pub struct CancelTrade {
        /// The trade.
        pub trade: Sequence,
        /// The terms of the trade that replaces it.
        pub correction: Option<Correction>,
        /// Whether an account that has spent the proceeds may go below its credit limit.
        pub allow_overdraft: bool,
    }
}

record! {
    /// The corrected terms of a trade. A term that is `None` keeps its value.
    #[derive(Copy)]
    pub struct Correction {
        /// The corrected price.
        pub price: Option<Price>,
        /// The corrected quantity.
        pub quantity: Option<Quantity>,
    }
}
