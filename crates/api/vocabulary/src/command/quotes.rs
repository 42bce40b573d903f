//! The commands of market makers: mass quotes, and the protection of quotes.

use crate::codec::record;
use crate::types::{
    AccountId, Amount, AssetId, LeaseId, MarketId, Price, Quantity, SelfTradePrevention, SessionId, Side, Timestamp,
};

record! {
    /// Replaces an account's quotes in several markets.
    pub struct MassQuote {
        /// The account.
        pub account: AccountId,
        /// The new quotes. No market occurs twice.
        pub quotes: Vec<Quote>,
        /// Whether a side that would trade on entry is rejected.
        pub post_only: bool,
        /// The action to take if a side would trade with an order of the same trader.
        pub self_trade_prevention: SelfTradePrevention,
        /// Whether the account's quotes in all other markets are cancelled.
        pub cancel_others: bool,
        /// Whether a block by the account's protection is lifted first.
        pub reset_protection: bool,
        /// The session of the quotes.
        pub session: Option<SessionId>,
        /// The lease whose end cancels the quotes.
        pub lease: Option<LeaseId>,
        /// The last time at which the ledger may accept the new quotes.
        pub deadline: Option<Timestamp>,
    }
}

record! {
    /// The bid and the ask of one market. A side that is `None` stays as it is.
    #[derive(Copy)]
    pub struct Quote {
        /// The market.
        pub market: MarketId,
        /// The bid. Its price is below that of the ask.
        pub bid: Option<QuoteSide>,
        /// The ask.
        pub ask: Option<QuoteSide>,
    }
}

record! {
    /// A bid or an ask.
    #[derive(Copy, Default)]
    pub struct QuoteSide {
        /// The limit price. It is zero for a cancellation.
        pub price: Price,
        /// The quantity to be open, whatever has been filled. Zero cancels the side.
        pub quantity: Quantity,
    }
}

record! {
    /// Limits how much of an asset an account's quotes may trade within a window.
    #[derive(Copy)]
    pub struct SetQuoteProtection {
        /// The account.
        pub account: AccountId,
        /// The asset. A fill counts with its quantity where this is the base asset, and with its notional where this is
        /// the quote asset.
        pub asset: AssetId,
        /// The length of a window in milliseconds. A fill outside a window starts one.
        pub window_ms: u32,
        /// The sum of purchases and sales that triggers the protection. Zero means no limit.
        pub traded_max: Amount,
        /// The difference between purchases and sales that triggers the protection. Zero means no limit.
        pub net_max: Amount,
        /// The time for which new quotes are then rejected, in milliseconds. Zero means until a reset.
        pub block_ms: u32,
    }
}

impl MassQuote {
    /// The maximum number of markets in one command.
    pub const MARKETS_MAX: usize = 256;

    /// Returns the markets in which the command sets a bid or an ask, instead of only cancelling.
    pub fn quoted_markets(&self) -> impl Iterator<Item = MarketId> {
        let is_quoted = |quote: &&Quote| quote.sides().any(|(_, side)| !side.is_cancellation());
        self.quotes.iter().filter(is_quoted).map(|quote| quote.market)
    }
}

impl Quote {
    /// Returns the sides that are set, the bid first.
    pub fn sides(&self) -> impl Iterator<Item = (Side, QuoteSide)> {
        [(Side::Buy, self.bid), (Side::Sell, self.ask)].into_iter().filter_map(|(side, new)| Some((side, new?)))
    }
}

impl QuoteSide {
    /// Returns whether the side is to be cancelled.
    #[must_use]
    pub const fn is_cancellation(self) -> bool {
        self.quantity.0 == 0
    }
}

impl SetQuoteProtection {
    /// The longest window and the longest timed block: one day.
    pub const MILLISECONDS_MAX: u32 = 86_400_000;

    /// Returns whether the command removes the protection.
    #[must_use]
    pub const fn is_removal(&self) -> bool {
        self.traded_max.0 == 0 && self.net_max.0 == 0
    }
}
