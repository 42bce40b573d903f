//! Operator commands that administer a market: its terms, fee tiers, auction rules, suspension and delisting.

use crate::Rejection;
use crate::codec::record;
use crate::types::{AccountId, Amount, Code, FeeRate, MarketId, Price, Quantity};

record! {
    /// The fee rates of an order.
    #[derive(Copy, Default, PartialOrd, Ord)]
    pub struct FeeRates {
        /// The rate as the resting order. A negative rate is a rebate.
        pub maker: FeeRate,
        /// The rate as the incoming order.
        pub taker: FeeRate,
    }
}

record! {
    /// The fees that an order pays in addition to its rates, and the bounds of its total fee.
    #[derive(Copy, Default)]
    pub struct UnitFees {
        /// The fee as the resting order, in 10⁻⁶ quote units per whole base unit. A negative fee is a rebate.
        pub maker: i64,
        /// The fee as the incoming order.
        pub taker: i64,
        /// The lowest total fee of an order that has a fill. Zero means no minimum.
        pub minimum: Amount,
        /// The highest total fee of an order. Zero means no maximum.
        pub maximum: Amount,
    }
}

record! {
    /// All fee terms of an order.
    #[derive(Copy, Default)]
    pub struct FeeSchedule {
        /// The rates of the notional.
        pub rates: FeeRates,
    }
    optional {
        /// The other terms. They are all zero in a schedule that has only rates.
        1 => pub unit_fees: UnitFees,
    }
}

record! {
    /// Changes the terms of a market. A term that is `None` keeps its value.
    #[derive(Default)]
    pub struct AmendMarket {
        /// The market.
        pub market: MarketId,
        /// The new tick size.
        pub tick: Option<Price>,
        /// The new lot size.
        pub lot: Option<Quantity>,
        /// The new maximum quantity of an order.
        pub quantity_max: Option<Quantity>,
        /// The new maximum notional of an order.
        pub notional_max: Option<Amount>,
        /// The new maker fee rate.
        pub maker_fee: Option<FeeRate>,
        /// The new taker fee rate.
        pub taker_fee: Option<FeeRate>,
    }
    optional {
        /// The new fees per unit.
        1 => pub unit_fees: Option<UnitFees>,
        /// The new minimum notional of an order. Zero means none.
        2 => pub notional_min: Option<Amount>,
    }
}

record! {
    /// Closes a market permanently and cancels its orders.
    pub struct DelistMarket {
        /// The market.
        pub market: MarketId,
    }
}

record! {
    /// Cancels all orders of a market, including waiting stops.
    pub struct CancelMarketOrders {
        /// The market.
        pub market: MarketId,
    }
}

record! {
    /// Sets or removes the rates of a fee tier.
    pub struct SetFeeTier {
        /// The tier's name.
        pub tier: Code,
        /// The market to which the rates apply, or `None` for every market for which the tier has no rates of its own.
        pub market: Option<MarketId>,
        /// The new rates, or `None` to remove them.
        pub rates: Option<FeeRates>,
    }
    optional {
        /// The fees per unit that go with the new rates. They require a market, whose quote asset is their unit.
        1 => pub unit_fees: UnitFees,
    }
}

record! {
    /// Assigns an account to a fee tier.
    pub struct AssignFeeTier {
        /// The account.
        pub account: AccountId,
        /// The tier, or `None` for each market's own rates.
        pub tier: Option<Code>,
    }
}

record! {
    /// Assigns an account to a self-trade group. Self-trade prevention treats the accounts of a group as one.
    pub struct AssignSelfTradeGroup {
        /// The account.
        pub account: AccountId,
        /// The group, or `None` to remove the account from its group.
        pub group: Option<Code>,
    }
}

record! {
    /// Suspends a market, or lifts its suspension.
    pub struct SuspendMarket {
        /// The market.
        pub market: MarketId,
        /// Whether the market is suspended from now on.
        pub suspended: bool,
    }
}

record! {
    /// Sets the reference price of a market's price bands and auctions.
    pub struct SetReferencePrice {
        /// The market.
        pub market: MarketId,
        /// The new reference price.
        pub price: Price,
    }
    optional {
        /// Whether the price also replaces the base asset's first price in this currency.
        1 => pub corrects_first_price: bool,
    }
}

record! {
    /// Sets how a market's auctions end.
    pub struct SetAuctionRules {
        /// The market.
        pub market: MarketId,
        /// The new rules.
        pub rules: AuctionRules,
        /// The secret seed from which the random delays of auction ends are derived. No event or query reveals it.
        pub seed: u64,
    }
}

record! {
    /// The rules for the end of a market's auctions.
    #[derive(Copy)]
    pub struct AuctionRules {
        /// The duration of an extension in seconds. Zero uses the duration of the auction that a band breach starts.
        pub extension_seconds: u32,
        /// The maximum number of extensions of one auction.
        pub extensions_max: u8,
        /// The maximum random delay, in seconds, that is added when an auction is due to end at a known time.
        pub random_end_seconds: u32,
        /// Whether the last tie-break between possible auction prices prefers the prices of limit orders. If set, it
        /// chooses the limit price nearest to the reference price. Otherwise it chooses the nearest price, whether or
        /// not an order has that limit.
        pub nearest_limit: bool,
    }
}

impl AuctionRules {
    /// The largest value of [`Self::extensions_max`].
    pub const EXTENSIONS_MAX: u8 = 20;
    /// The maximum duration of an extension or of a random delay, in seconds.
    pub const SECONDS_MAX: u32 = 60 * 60;
}

impl Default for AuctionRules {
    #[inline]
    fn default() -> Self {
        Self { extension_seconds: 0, extensions_max: 3, random_end_seconds: 0, nearest_limit: false }
    }
}

impl FeeRates {
    /// Returns the rates of a trade between a taker and a maker that have these rates. The two can be in different fee
    /// tiers, so the maker's rebate rate is capped at the taker's fee rate. Without the cap, the maker would accrue a
    /// rebate that no fee pays for, and in a fractional market the fee account would pay it out as rounding refunds.
    #[inline]
    pub fn between(Self { taker, .. }: Self, Self { maker, .. }: Self) -> Self {
        Self { maker: maker.max(FeeRate(-taker.0)), taker }
    }
}

/// Rejects fee rates above 100%, a negative taker rate, and a rebate that exceeds the taker rate.
#[inline]
pub fn check_rates(rates: FeeRates) -> Result<(), Rejection> {
    let (maker, taker) = (i64::from(rates.maker.0), i64::from(rates.taker.0));
    let in_range = (-FeeRate::UNIT..=FeeRate::UNIT).contains(&maker) && (0..=FeeRate::UNIT).contains(&taker);
    if in_range && maker + taker >= 0 { Ok(()) } else { Err(Rejection::FeeOutOfRange) }
}

impl FeeSchedule {
    /// Returns the schedule that has only these rates.
    #[must_use]
    #[inline]
    pub fn of(rates: FeeRates) -> Self {
        Self { rates, unit_fees: UnitFees::default() }
    }

    /// Rejects rates and fees per unit that are out of range.
    #[inline]
    pub fn check(self) -> Result<(), Rejection> {
        check_rates(self.rates).and(self.unit_fees.check())
    }
}

impl UnitFees {
    /// Rejects a negative taker's fee or bound, a rebate above the taker's fee, and a minimum above the maximum.
    #[inline]
    pub fn check(self) -> Result<(), Rejection> {
        let is_funded = self.taker >= 0 && self.maker >= -self.taker;
        let is_ordered = self.minimum >= Amount(0) && (self.maximum == Amount(0) || self.maximum >= self.minimum);
        if is_funded && is_ordered { Ok(()) } else { Err(Rejection::FeeOutOfRange) }
    }
}
