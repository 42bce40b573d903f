//! The fees of reported and corrected trades.
//!
//! A correction has the terms that the trade would have had as the only fill of its orders, at the rates that applied
//! when it was made. A correction back to the first price and quantity restores the first terms exactly, including any
//! rounding that the orders' other fills caused.

use super::postings::notional;
use crate::command::{Correction, FeeRates, TradeFees};
use crate::event::{FeeBasis, SettledTrade, TradeRates, TradeTerms};
use crate::ledger::Ledger;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::trading::MarketEntry;
use crate::types::{AccountId, Amount, FeeRate, MarketId, Side};

/// The most by which an order's other fills usually change the fee of one fill: one unit for rounding the fee, and one
/// for rounding the notional.
const CARRIED_ROUNDING_MAX: u64 = 2;

/// Returns `amount × numerator / denominator`, rounded up. `denominator` must be positive.
fn scaled(amount: Amount, numerator: i64, denominator: i64) -> Result<Amount, Rejection> {
    let rounded = -(-i128::from(amount.0) * i128::from(numerator)).div_euclid(denominator.into());
    i64::try_from(rounded).map(Amount).map_err(|_| Rejection::Overflow)
}

impl FeeBasis {
    /// Returns the fees for a notional. Fees are rounded up, and rebates down.
    pub(super) fn fees(self, notional: Amount) -> Result<TradeFees, Rejection> {
        let fee = |FeeRate(rate)| scaled(notional, rate.into(), FeeRate::UNIT);
        match self {
            Self::Rates(rates) => Ok(TradeFees { buyer: fee(rates.buyer)?, seller: fee(rates.seller)? }),
            Self::Fixed(fees) => Ok(fees),
        }
    }
}

/// Returns the fees that a trade with these terms has by itself. In the book, the seller receives the exact value
/// rounded down, and the difference from the notional is part of its fee.
fn fees_alone(market: &MarketEntry, trade: &SettledTrade, basis: FeeBasis) -> Result<TradeFees, Rejection> {
    let TradeTerms { price, quantity, notional, .. } = trade.terms;
    let mut fees = basis.fees(notional)?;
    let exact = u128::from(price.0) * u128::from(quantity.0);
    if trade.is_from_book() && !exact.is_multiple_of(market.base_unit.into()) && fees.seller < notional {
        fees.seller.0 += 1;
    }
    Ok(fees)
}

/// Returns the old fees in proportion to a new notional. They stay the same if the old notional is zero, which happens
/// if the buy order's earlier fills were rounded up by enough to pay for this fill.
fn fees_in_proportion(old: &TradeTerms, notional: Amount) -> Result<TradeFees, Rejection> {
    let fee = |fee| if old.notional.0 > 0 { scaled(fee, notional.0, old.notional.0) } else { Ok(fee) };
    Ok(TradeFees { buyer: fee(old.fees.buyer)?, seller: fee(old.fees.seller)? })
}

impl Ledger {
    /// Returns the rates that a buyer and a seller would pay now. In a reported trade, which has no taker, both pay
    /// their taker rates.
    pub(super) fn current_rates(&self, market: MarketId, accounts: [AccountId; 2], taker: Option<Side>) -> TradeRates {
        let [buyer, seller] = accounts.map(|it| self.fee_rates(it, market).expect("markets are never removed"));
        match taker {
            None => TradeRates { buyer: buyer.taker, seller: seller.taker },
            Some(Side::Buy) => TradeRates::of(FeeRates::between(buyer, seller), Side::Buy),
            Some(Side::Sell) => TradeRates::of(FeeRates::between(seller, buyer), Side::Sell),
        }
    }

    /// Returns the terms of a trade's correction. `first` has the terms of the first trade in its chain of corrections,
    /// unless that trade is archived.
    pub(super) fn corrected_terms(
        &self,
        market: &MarketEntry,
        trade: &SettledTrade,
        first: Option<TradeTerms>,
        new: Correction,
    ) -> Result<TradeTerms, Rejection> {
        let price = new.price.unwrap_or(trade.terms.price);
        let quantity = new.quantity.unwrap_or(trade.terms.quantity);
        let notional = notional(market, price, quantity)?;
        // A corrected price must be a multiple of the tick size, because it may become the market's last price, from
        // which auction and stop prices are derived.
        if trade.is_from_book() && new.price.is_some_and(|price| !price.0.is_multiple_of(market.market.tick.0)) {
            return Err(self.price_not_on_tick(&market.market, price));
        }
        let reprices = self.has(Rule::CorrectionsRepriced);
        if let Some(first) = first.filter(|first| reprices && (first.price, first.quantity) == (price, quantity)) {
            return Ok(first);
        }
        let fee_basis = if reprices { self.fee_basis(market, trade) } else { None };
        let mut terms = TradeTerms { price, quantity, notional, fee_basis, ..trade.terms };
        terms.fees = match fee_basis {
            Some(basis) => fees_alone(market, &SettledTrade { terms, ..*trade }, basis)?,
            None => fees_in_proportion(&trade.terms, notional)?,
        };
        match fee_basis {
            Some(FeeBasis::Fixed(_)) => terms.check_reportable()?,
            _ => terms.check_range()?,
        }
        Ok(terms)
    }

    /// Returns how a trade's fees were determined. A trade from below feature level 4 does not record that, so the
    /// accounts' current rates apply if they give the fees that it has.
    fn fee_basis(&self, market: &MarketEntry, trade: &SettledTrade) -> Option<FeeBasis> {
        let TradeTerms { buyer, seller, fees, fee_basis, .. } = trade.terms;
        fee_basis.or_else(|| {
            let current = FeeBasis::Rates(self.current_rates(trade.terms.market, [buyer, seller], trade.taker_side));
            let expected = fees_alone(market, trade, current).ok()?;
            let difference = expected.buyer.0.abs_diff(fees.buyer.0).max(expected.seller.0.abs_diff(fees.seller.0));
            (difference <= CARRIED_ROUNDING_MAX).then_some(current)
        })
    }
}
