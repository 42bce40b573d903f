//! The events of mass quotes and of their protection.

use crate::codec::record;
use crate::command::MassQuote;
use crate::rejection::Rejection;
use crate::types::{AccountId, Amount, AssetId, MarketId, OrderId, Quantity, Side, Timestamp};

record! {
    /// A mass quote was applied. The events of the orders that it entered, replaced and cancelled precede this one.
    pub struct QuotesSet {
        /// The command.
        pub request: MassQuote,
        /// The result for each side that the command names, in the command's order.
        pub results: Vec<QuoteResult>,
        /// The number of quotes that were cancelled in other markets.
        pub cancelled_others: u32,
    }
}

record! {
    /// The result for one side of a mass quote.
    #[derive(Copy)]
    pub struct QuoteResult {
        /// The market.
        pub market: MarketId,
        /// The side.
        pub side: Side,
        /// The order that was entered, replaced, kept or cancelled, if any.
        pub order: Option<OrderId>,
        /// The open quantity of that order, once all sides were set.
        pub open: Quantity,
        /// The reason why the side was rejected. The previous quote of the side is then cancelled.
        pub rejection: Option<Rejection>,
    }
}

record! {
    /// A fill reached a limit of an account's protection. The cancellations of the account's quotes follow.
    #[derive(Copy)]
    pub struct QuoteProtectionTriggered {
        /// The account.
        pub account: AccountId,
        /// The asset whose limit was reached.
        pub asset: AssetId,
        /// The sum of purchases and sales in the window.
        pub traded: Amount,
        /// Purchases minus sales in the window.
        pub net: Amount,
        /// The time at which quotes are accepted again, or `None` if that requires a reset.
        pub blocked_until: Option<Timestamp>,
    }
}
