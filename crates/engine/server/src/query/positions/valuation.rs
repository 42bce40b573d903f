//! A position by market, as the API reports it.

use counterfoil_core::trading::{TradeTotals, scaled};
use counterfoil_core::types::{MarketId, Price};
use counterfoil_proto::v1 as pb;

/// Values a position at the market's price, or at the account's last fill if there is none. `divisor` converts
/// price × quantity to quote units.
pub fn valued(totals: &TradeTotals, market: MarketId, last_price: Option<Price>, divisor: u64) -> pb::MarketPosition {
    let mark = last_price.unwrap_or(totals.last_fill_price);
    let value = scaled(totals.quantity, mark.0.into(), divisor.into());
    let average = scaled(totals.weighted_prices, totals.quantity.signum(), totals.quantity.abs().max(1));
    pb::MarketPosition {
        market_id: market.0,
        quantity: capped(totals.quantity),
        cost: capped(totals.cost),
        average_price: capped(average).unsigned_abs(),
        realised: capped(totals.realised),
        unrealised: capped(value.saturating_sub(totals.cost)),
        fees: capped(totals.fees),
        mark_price: mark.0,
        asset_id: 0,
        cost_is_estimate: false,
    }
}

/// Converts an amount to the API's 64 bits.
pub fn capped(amount: i128) -> i64 {
    i64::try_from(amount).unwrap_or(if amount < 0 { i64::MIN } else { i64::MAX })
}
