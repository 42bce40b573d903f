//! Workload for a market whose trade values are rounded, which requires a later feature level.

use super::{ISSUER, MONEY, asset, code, order, plain, transfer};
use counterfoil_core::command::{Body, Command, CreateAsset, CreateMarket, NewOrder, Pricing, TransferMode};
use counterfoil_core::types::{
    AccountId, Amount, AssetId, FeeRate, MarketId, Phase, Price, Quantity, Side, TimeInForce,
};
use counterfoil_rng::Rng;

const COIN: AssetId = AssetId(900);
pub(super) const COINS: MarketId = MarketId(900);

/// A lot size, and a price at which one lot is worth 1.5 units of money.
pub(super) const LOT: u64 = 1_000;
pub(super) const PRICE: u64 = 150_000;

/// Returns commands that create the market, partially fill a sell order, and exhaust an order's budget.
pub fn fractions() -> Vec<Command> {
    let (seller, buyer) = (AccountId(1), AccountId(2));
    let new = |account, side, lots| NewOrder {
        market: COINS,
        side,
        quantity: Quantity(lots * LOT),
        pricing: Pricing::Limit(Price(PRICE)),
        ..order(&mut Rng::new(1), account)
    };
    let Body::CreateAsset(coin) = asset(COIN, "COIN") else { unreachable!("it creates an asset") };
    let (pricing, time_in_force) = (Pricing::MarketForBudget(Amount(4)), TimeInForce::ImmediateOrCancel);
    let bodies = [
        Body::CreateAsset(CreateAsset { scale: 8, ..coin }),
        Body::Transfer(transfer(ISSUER, seller, COIN, 1_000_000, TransferMode::Immediate)),
        Body::Transfer(transfer(ISSUER, buyer, MONEY, 1_000, TransferMode::Immediate)),
        Body::CreateMarket(CreateMarket {
            market: COINS,
            symbol: code("COIN/MONEY"),
            base: COIN,
            quote: MONEY,
            tick: Price(1),
            lot: Quantity(LOT),
            maker_fee: FeeRate(0),
            taker_fee: FeeRate(0),
            fee_account: ISSUER,
            quantity_max: Quantity(1_000_000),
            notional_max: Amount(i64::MAX),
            phase: Phase::Continuous,
            price_decimals: 0,
        }),
        Body::NewOrder(new(seller, Side::Sell, 9)),
        Body::NewOrder(new(buyer, Side::Buy, 1)),
        Body::NewOrder(NewOrder { pricing, time_in_force, ..new(buyer, Side::Buy, 5) }),
    ];
    let ids = 1_u128 << 120..;
    bodies.into_iter().zip(ids).map(|(body, id)| plain(id, body)).collect()
}
