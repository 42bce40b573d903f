//! What an operator sets of markets and for those who trade there: hours, price bands, trading limits.

use crate::codec::record;
use crate::types::{AccountId, Amount, AssetId, MarketId, Phase, Timestamp};

record! {
    /// Sets all changes of a market's phase that are to come, in place of those that were set before.
    pub struct SetMarketSchedule {
        /// The market.
        pub market: MarketId,
        /// The changes by time, each at another one; at most [`SetMarketSchedule::CHANGES_MAX`].
        pub changes: Vec<PhaseChange>,
    }
}

impl SetMarketSchedule {
    /// Four a day for four years.
    pub const CHANGES_MAX: usize = 1 << 12;
}

record! {
    /// A market's phase changes at a time.
    #[derive(Copy)]
    pub struct PhaseChange {
        /// When.
        pub at: Timestamp,
        /// The phase from then on.
        pub phase: Phase,
    }
}

record! {
    /// Sets the price bands of a market.
    pub struct SetPriceBands {
        /// The market.
        pub market: MarketId,
        /// They; all zero lifts them.
        pub bands: PriceBands,
    }
}

record! {
    /// How far from a reference an order may trade, and what happens when it would go further.
    #[derive(Copy, Default)]
    pub struct PriceBands {
        /// From the price of the last auction, in parts of [`PriceBands::UNIT`]; zero is no band.
        pub static_band: u32,
        /// From the price of the last trade before the order came, likewise.
        pub dynamic_band: u32,
        /// The market collects orders for so many seconds then, and goes on with an auction. When zero the order's rest is
        /// cancelled instead.
        pub auction_seconds: u32,
    }
}

impl PriceBands {
    /// The whole of a price.
    pub const UNIT: u32 = 1_000_000;
    /// The longest auction.
    pub const SECONDS_MAX: u32 = 24 * 60 * 60;
}

record! {
    /// Sets the trading limits of an account for one asset.
    pub struct SetTradingLimits {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// They; all zero lifts them.
        pub limits: TradingLimits,
    }
}

record! {
    /// How much of an asset an account may trade at most. Zero is no limit.
    #[derive(Copy, Default)]
    pub struct TradingLimits {
        /// What one order may hold of it.
        pub order_max: Amount,
        /// What may be held of it in all when an order comes in.
        pub open_max: Amount,
        /// What the account may have of it, with all that its open orders would buy.
        pub position_max: Amount,
    }
}
