//! The mappings of market administration: markets, phases, price bands, auctions, fees and trading limits.

use super::prelude::*;

two_way! {
    |wire, it|
    CreateMarket {
        market_id: market = or(MarketId(0)),
        symbol,
        base_asset_id: base,
        quote_asset_id: quote,
        tick,
        lot,
        maker_fee,
        taker_fee,
        fee_account_id: fee_account,
        quantity_max,
        notional_max,
        phase = or(Phase::Continuous),
        price_decimals = at_most(CreateAsset::SCALE_MAX),
    };
    AmendMarket {
        market_id: market, tick, lot, quantity_max, notional_max, maker_fee, taker_fee, unit_fees,
        notional_min = if_set(or_zero),
    }
    check amends_something;

    SetMarketPhase { market_id: market, phase };
    SuspendMarket { market_id: market, suspended };
    DelistMarket { market_id: market };
    SetReferencePrice { market_id: market, price, corrects_first_price };

    SetFeeTier { tier, market_id: market, rates }
    incoming { unit_fees: or(&wire.unit_fees, "unit_fees", UnitFees::default())? }
    outgoing { unit_fees: unless_default(&it.unit_fees), clear: None }
    check unit_fees_have_a_unit;
    UnitFees { maker_per_unit: maker, taker_per_unit: taker, minimum = or_zero, maximum = or_zero };
    FeeRates { maker_fee: maker, taker_fee: taker };
    AssignFeeTier { account_id: account, tier };
    AssignSelfTradeGroup { account_id: account, group };

    SetAuctionRules { market_id: market, rules = or(AuctionRules::default()), seed }
    outgoing { clear: None }
    check random_end_has_seed;
    AuctionRules {
        extension_seconds = at_most(Self::SECONDS_MAX),
        extensions_max = at_most(Self::EXTENSIONS_MAX),
        random_end_seconds = at_most(Self::SECONDS_MAX),
        nearest_limit,
    };

    SetPriceBands { market_id: market }
    incoming { bands: or(&wire.bands, "bands", PriceBands::default())? }
    outgoing { bands: unless_default(&it.bands), clear: None };
    PriceBands {
        static_band = at_most(Self::UNIT),
        dynamic_band = at_most(Self::UNIT),
        auction_seconds = at_most(Self::SECONDS_MAX),
    };

    SetTradingLimits { account_id: account, asset_id: asset }
    incoming { limits: or(&wire.limits, "limits", TradingLimits::default())? }
    outgoing { limits: unless_default(&it.limits), clear: None };
    TradingLimits { order_max = or_zero, open_max = or_zero, position_max = or_zero };
}

one_way! {
    |it|
    AuctionCalled { market_id: market, until_time: until };
    AuctionExtended { market_id: market, until_time: until, price, next_phase };
    AuctionEnded { market_id: market, price, quantity };
    // The seed is secret.
    SetAuctionRules as AuctionRulesSet { market_id: market, rules } outgoing { clear: None } unmapped { seed };
}

/// Converts settings that are omitted if all their fields are zero.
pub fn unless_default<W, T: ToWire<W> + Default + PartialEq>(settings: &T) -> Option<W> {
    (*settings != T::default()).then(|| settings.to_wire())
}

fn amends_something(it: &AmendMarket) -> Validated<()> {
    let unchanged = AmendMarket { market: it.market, ..AmendMarket::default() };
    ensure(*it != unchanged, "tick", Reason::Missing, "or at least one other market setting must be given")
}

fn unit_fees_have_a_unit(it: &SetFeeTier) -> Validated<()> {
    let is_complete = it.unit_fees == UnitFees::default() || (it.market.is_some() && it.rates.is_some());
    forbid(!is_complete, "unit_fees", "requires rates, and a market_id whose quote asset is the unit")
}

fn random_end_has_seed(it: &SetAuctionRules) -> Validated<()> {
    let message = "must be non-zero when rules.random_end_seconds is set";
    ensure(it.rules.random_end_seconds == 0 || it.seed != 0, "seed", Reason::Missing, message)
}
