//! Operator commands for markets and traders: schedules, price bands and trading limits.

use crate::codec::record;
use crate::types::{AccountId, Amount, AssetId, MarketId, Phase, Timestamp};

record! {
    /// Replaces a market's schedule of future phase changes.
    pub struct SetMarketSchedule {
        /// The market.
        pub market: MarketId,
        /// The changes, in strictly increasing time order. At most [`SetMarketSchedule::CHANGES_MAX`].
        pub changes: Vec<PhaseChange>,
    }
}

impl SetMarketSchedule {
    /// The maximum number of scheduled changes: four per trading day for four years.
    pub const CHANGES_MAX: usize = 1 << 12;
}

record! {
    /// A scheduled change of a market's phase.
    #[derive(Copy)]
    pub struct PhaseChange {
        /// The time of the change.
        pub at: Timestamp,
        /// The new phase.
        pub phase: Phase,
    }
}

record! {
    /// Sets the price bands of a market.
    pub struct SetPriceBands {
        /// The market.
        pub market: MarketId,
        /// The new bands. All zeros removes them.
        pub bands: PriceBands,
    }
}

record! {
    /// A market's price bands: the maximum distance of a trade from a reference price, and the action to take if an
    /// order would trade further away.
    #[derive(Copy, Default)]
    pub struct PriceBands {
        /// The maximum distance from the last trade price as of the end of the last auction, in millionths of that
        /// price. The band does not apply before the first auction. Zero disables the band.
        pub static_band: u32,
        /// The maximum distance from the last trade price before the order arrived, in millionths of that price. Zero
        /// disables the band.
        pub dynamic_band: u32,
        /// The duration in seconds of the auction that starts when an order would breach a band. If zero, or if the
        /// order cannot rest in the book, the remainder of the order is cancelled instead.
        pub auction_seconds: u32,
    }
}

impl PriceBands {
    /// The band value that equals 100% of the reference price.
    pub const UNIT: u32 = 1_000_000;
    /// The maximum auction duration, in seconds.
    pub const SECONDS_MAX: u32 = 24 * 60 * 60;
}

record! {
    /// Sets the trading limits of an account for one asset.
    pub struct SetTradingLimits {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The new limits. All zeros removes them.
        pub limits: TradingLimits,
    }
}

record! {
    /// An account's trading limits for one asset. Zero means no limit.
    #[derive(Copy, Default)]
    pub struct TradingLimits {
        /// The maximum amount that one order may reserve.
        pub order_max: Amount,
        /// The maximum total reserved amount, checked when an order is entered.
        pub open_max: Amount,
        /// The maximum position: the account's balance plus the amount that its open orders and agreed trade reports
        /// would receive. See `venue/limits.rs`.
        pub position_max: Amount,
    }
}
