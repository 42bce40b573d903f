//! Workload for advanced trading features: a stop order with a display quantity (iceberg), the dead man's switch, price
//! bands, trading hours, trading limits, a trailing stop leg, and a reversal.

use super::fractions::{COINS, LOT, PRICE};
use super::{ISSUER, MONEY, order, plain, transfer};
use counterfoil_core::command::{
    Body, CancelAllAfter, Command, EnterOrder, NewOrder, OrderTerm, PhaseChange, PriceBands, Pricing, ReverseTransfer,
    SetMarketPhase, SetMarketSchedule, SetPriceBands, SetTradingLimits, TradingLimits, TransferMode,
};
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, Phase, Price, Quantity, Side, Timestamp};
use counterfoil_rng::Rng;

/// Returns the commands. They use the account that bought coins in [`fractions`](super::fractions).
pub fn stops() -> Vec<Command> {
    let account = AccountId(2);
    let order = NewOrder {
        market: COINS,
        side: Side::Sell,
        quantity: Quantity(LOT),
        pricing: Pricing::Limit(Price(3 * PRICE)),
        ..order(&mut Rng::new(1), account)
    };
    // This order takes the liquidity left in the book, except for the order priced at three times `PRICE`.
    let beyond = NewOrder { side: Side::Buy, quantity: Quantity(20 * LOT), account: ISSUER, ..order.clone() };
    let terms = vec![OrderTerm::Stop(Price(2 * PRICE)), OrderTerm::Display(Quantity(LOT))];
    let bands = PriceBands { static_band: 500_000, dynamic_band: 1, auction_seconds: 60 };
    let (at, phase) = (Timestamp(u64::MAX / 2), Phase::Auction);
    let limits = TradingLimits { position_max: Amount(i64::MAX), ..TradingLimits::default() };
    let (first, back) = (1_u128 << 119, transfer(account, ISSUER, MONEY, 2, TransferMode::Immediate));
    let both = EnterOrder {
        order: NewOrder { account: ISSUER, pricing: Pricing::Limit(Price(9 * PRICE)), ..order.clone() },
        terms: vec![OrderTerm::Trail(Price(8 * PRICE)), OrderTerm::StopLeg(Pricing::MarketToPrice(Price(PRICE)))],
    };
    let bodies = [
        Body::Transfer(transfer(ISSUER, account, MONEY, 5, TransferMode::Immediate)),
        Body::ReverseTransfer(Box::new(ReverseTransfer { original: CommandId(first), transfer: back })),
        Body::EnterOrder(Box::new(both)),
        Body::EnterOrder(Box::new(EnterOrder { order, terms })),
        Body::CancelAllAfter(CancelAllAfter { account, seconds: 1 }),
        Body::SetPriceBands(SetPriceBands { market: COINS, bands }),
        Body::NewOrder(beyond),
        Body::SetMarketPhase(SetMarketPhase { market: COINS, phase: Phase::Continuous }),
        Body::SetTradingLimits(SetTradingLimits { account, asset: AssetId(1), limits }),
        Body::from(SetMarketSchedule { market: COINS, changes: vec![PhaseChange { at, phase }] }),
    ];
    bodies.into_iter().zip(first..).map(|(body, id)| plain(id, body)).collect()
}
