//! The result of an account's trades in one market by the average cost method, in integers.
//!
//! A reduction moves a rounded share of the cost into the realised profit, and leaves the rest in the position. No unit
//! is lost: `realised - cost` always equals the notional received minus the notional paid.

use counterfoil_core::event::TradeTerms;
use counterfoil_core::trading::{EarlierTrades, scaled};
use counterfoil_core::types::{AccountId, MarketId, Price};
use counterfoil_proto::v1 as pb;

/// The result of an account's trades in one market. Quantities and costs are negative for a short position.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Position {
    quantity: i128,
    /// The notional of the open quantity, in quote units.
    cost: i128,
    /// Price × quantity of the open quantity. The rounded notionals in `cost` would distort a small position's average.
    weighted_prices: i128,
    realised: i128,
    fees: i128,
    last_fill_price: Price,
}

impl Position {
    /// Applies the account's side of a trade.
    pub fn apply(&mut self, account: AccountId, trade: &TradeTerms) {
        let (sign, fee) = if account == trade.buyer { (1, trade.fees.buyer) } else { (-1, trade.fees.seller) };
        self.fees += i128::from(fee.0);
        self.last_fill_price = trade.price;
        let mut quantity = sign * i128::from(trade.quantity.0);
        let mut notional = sign * i128::from(trade.notional.0);
        if quantity.signum() * self.quantity.signum() < 0 {
            let closed = quantity.abs().min(self.quantity.abs());
            let released = scaled(self.cost, closed, self.quantity.abs());
            let closing_notional = scaled(notional, closed, quantity.abs());
            self.realised -= released + closing_notional;
            self.cost -= released;
            self.weighted_prices -= scaled(self.weighted_prices, closed, self.quantity.abs());
            self.quantity -= closed * self.quantity.signum();
            // The rest of the trade opens a position on the other side.
            quantity -= closed * quantity.signum();
            notional -= closing_notional;
        }
        self.quantity += quantity;
        self.cost += notional;
        self.weighted_prices = self.weighted_prices.saturating_add(quantity.saturating_mul(trade.price.0.into()));
    }

    /// Adds the part of a cancelled trade's fee that the order still owes for its other fills.
    pub fn keep_fee(&mut self, account: AccountId, charged: &TradeTerms, refunded: &TradeTerms) {
        let fee = |trade: &TradeTerms| if account == trade.buyer { trade.fees.buyer } else { trade.fees.seller };
        self.fees += i128::from(fee(charged).0) - i128::from(fee(refunded).0);
    }

    /// Values the position at the market's price, or at the account's last fill if there is none. `divisor` converts
    /// price × quantity to quote units.
    pub fn valued(&self, market: MarketId, last_price: Option<Price>, divisor: u64) -> pb::MarketPosition {
        let mark = last_price.unwrap_or(self.last_fill_price);
        let value = scaled(self.quantity, mark.0.into(), divisor.into());
        let average = scaled(self.weighted_prices, self.quantity.signum(), self.quantity.abs().max(1));
        pb::MarketPosition {
            market_id: market.0,
            quantity: capped(self.quantity),
            cost: capped(self.cost),
            average_price: capped(average).unsigned_abs(),
            realised: capped(self.realised),
            unrealised: capped(value.saturating_sub(self.cost)),
            fees: capped(self.fees),
            mark_price: mark.0,
            asset_id: 0,
            cost_is_estimate: false,
        }
    }

    /// Returns the totals that a position by asset continues from.
    pub const fn totals(&self) -> EarlierTrades {
        EarlierTrades { quantity: self.quantity, cost: self.cost, realised: self.realised, fees: self.fees }
    }
}

/// Converts an amount to the API's 64 bits.
pub fn capped(amount: i128) -> i64 {
    i64::try_from(amount).unwrap_or(if amount < 0 { i64::MIN } else { i64::MAX })
}
