//! The fees of reported and corrected trades.
//!
//! A correction has the terms that the trade would have had as the only fill of its orders, at the rates that applied
//! when it was made. A correction back to the first price and quantity restores the first terms exactly, including any
//! rounding that the orders' other fills caused. An order's other fills do count towards its minimum and maximum fee.

use super::postings::notional;
use crate::base::{Context, LedgerOf};
use crate::command::{Correction, FeeRates, TradeFees};
use crate::event::{FeeBasis, OrderFees, SettledTrade, TradeRates, TradeTerms, TradeUnitFees};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, Amount, MarketId, Quantity, Side};
use crate::venue::hooks::VenueHooks;
use crate::venue::{CARRIED_ROUNDING_MAX, FeeFunds, Fill, MarketEntry, Party, allows_fees_of, new_order_fees};

/// Returns `amount × numerator / denominator`, rounded up. `denominator` must be positive.
fn scaled(amount: Amount, numerator: i64, denominator: i64) -> Result<Amount, Rejection> {
    let rounded = -(-i128::from(amount.0) * i128::from(numerator)).div_euclid(denominator.into());
    i64::try_from(rounded).map(Amount).map_err(|_| Rejection::Overflow)
}

/// Returns the fees of a trade. `taker` is `None` for a reported trade. `withheld` is the part of the notional that
/// rounding withholds from the seller.
pub(super) fn trade_fees(basis: FeeBasis, fill: Fill<'_>, taker: Option<Side>, withheld: i32) -> TradeFees {
    let rates = match basis {
        FeeBasis::Rates(rates) => rates,
        FeeBasis::Fixed(fees) => return fees,
    };
    let TradeUnitFees { buyer, seller } = rates.unit_fees;
    let buyer = Party { side: Side::Buy, rate: rates.buyer, order: buyer.unwrap_or_default() };
    let seller =
        Party { side: Side::Sell, rate: rates.seller, order: OrderFees { withheld, ..seller.unwrap_or_default() } };
    let funds = |taker: Party| FeeFunds { refund: 0, prepaid: taker.order.prepaid() };
    match taker {
        None => TradeFees { buyer: fill.fee_alone(buyer), seller: fill.fee_alone(seller) },
        Some(Side::Buy) => {
            let [buyer, seller] = fill.fees(buyer, seller, funds(buyer));
            TradeFees { buyer: buyer.paid, seller: seller.paid }
        }
        Some(Side::Sell) => {
            let [seller, buyer] = fill.fees(seller, buyer, funds(seller));
            TradeFees { buyer: buyer.paid, seller: seller.paid }
        }
    }
}

/// Returns the fees that a trade has with these terms. In the book, the seller receives the exact value rounded down,
/// and the difference from the notional is part of its fee.
fn fees_of(market: &MarketEntry, trade: &SettledTrade, basis: FeeBasis) -> TradeFees {
    let fill = Fill { market, notional: trade.terms.notional.0, quantity: trade.terms.quantity };
    trade_fees(basis, fill, trade.taker_side, withheld(market, trade))
}

/// Returns the amount that rounding withholds from a trade's seller, without regard to the orders' other fills.
fn withheld(market: &MarketEntry, trade: &SettledTrade) -> i32 {
    let exact = u128::from(trade.terms.price.0) * u128::from(trade.terms.quantity.0);
    (trade.is_from_book() && !exact.is_multiple_of(market.base_unit.into())).into()
}

/// Returns the old fees in proportion to a new notional. They stay the same if the old notional is zero, which happens
/// if the buy order's earlier fills were rounded up by enough to pay for this fill.
fn fees_in_proportion(old: &TradeTerms, notional: Amount) -> Result<TradeFees, Rejection> {
    let fee = |fee| if old.notional.0 > 0 { scaled(fee, notional.0, old.notional.0) } else { Ok(fee) };
    Ok(TradeFees { buyer: fee(old.fees.buyer)?, seller: fee(old.fees.seller)? })
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the fees that a report of this trade would get now if it stated none.
    #[must_use]
    pub fn default_report_fees(
        &self,
        market: MarketId,
        sides: [AccountId; 2],
        quantity: Quantity,
        notional: Amount,
    ) -> Option<TradeFees> {
        let fill = Fill { market: self.venue.markets.find(market)?, notional: notional.0, quantity };
        Some(trade_fees(FeeBasis::Rates(self.current_rates(market, sides, None)), fill, None, 0))
    }

    /// Returns the rates that a buyer and a seller would pay now. In a reported trade, which has no taker, both pay
    /// their taker rates.
    pub(super) fn current_rates(&self, market: MarketId, accounts: [AccountId; 2], taker: Option<Side>) -> TradeRates {
        let [buyer, seller] = accounts.map(|it| self.fee_schedule(it, market).expect("markets are never removed"));
        let unit_fees = TradeUnitFees {
            buyer: new_order_fees(buyer.unit_fees, taker != Some(Side::Sell)),
            seller: new_order_fees(seller.unit_fees, taker != Some(Side::Buy)),
        };
        let (buyer, seller) = (buyer.rates, seller.rates);
        match taker {
            None => TradeRates { buyer: buyer.taker, seller: seller.taker, unit_fees },
            Some(Side::Buy) => TradeRates::of(FeeRates::between(buyer, seller), unit_fees, Side::Buy),
            Some(Side::Sell) => TradeRates::of(FeeRates::between(seller, buyer), unit_fees, Side::Sell),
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
        cx: &Context<'_>,
    ) -> Result<TradeTerms, Rejection> {
        let price = new.price.unwrap_or(trade.terms.price);
        let quantity = new.quantity.unwrap_or(trade.terms.quantity);
        let notional = notional(market, price, quantity)?;
        // A corrected price must be a multiple of the tick size, because it may become the market's last price, from
        // which auction and stop prices are derived.
        if trade.is_from_book() && new.price.is_some_and(|price| !price.0.is_multiple_of(market.market.tick.0)) {
            return Err(self.venue.price_not_on_tick(&market.market, price, cx));
        }
        let reprices = self.has(Rule::CorrectionsRepriced);
        // A correction that changes nothing brings the fees up to date with the orders' other fills.
        let first = first
            .filter(|_| (price, quantity) != (trade.terms.price, trade.terms.quantity) || !trade.terms.has_bounds());
        let is_restored = |first: &TradeTerms| {
            (first.price, first.quantity) == (price, quantity) && allows_fees_of(&trade.terms, first, market)
        };
        if let Some(first) = first.filter(|first| reprices && is_restored(first)) {
            return Ok(first);
        }
        let fee_basis = if reprices { self.fee_basis(market, trade) } else { None };
        let mut terms = TradeTerms { price, quantity, notional, fee_basis, ..trade.terms };
        let withheld = withheld(market, &SettledTrade { terms, ..*trade });
        if let Some(FeeBasis::Rates(rates)) = &mut terms.fee_basis {
            rates.unit_fees.seller = rates.unit_fees.seller.map(|order| OrderFees { withheld, ..order });
        }
        terms.fees = match fee_basis {
            Some(basis) => fees_of(market, &SettledTrade { terms, ..*trade }, basis),
            None => fees_in_proportion(&trade.terms, notional)?,
        };
        fee_basis.map_or_else(|| terms.check_range(), |basis| terms.check_fees(basis))?;
        Ok(terms)
    }

    /// Returns how a trade's fees were determined. A trade from below feature level 4 does not record that, so the
    /// accounts' current rates apply if they give the fees that it has.
    fn fee_basis(&self, market: &MarketEntry, trade: &SettledTrade) -> Option<FeeBasis> {
        let TradeTerms { buyer, seller, fees, fee_basis, .. } = trade.terms;
        fee_basis.or_else(|| {
            let rates = self.current_rates(trade.terms.market, [buyer, seller], trade.taker_side);
            let current = FeeBasis::Rates(TradeRates { unit_fees: TradeUnitFees::default(), ..rates });
            let expected = fees_of(market, trade, current);
            let difference = expected.buyer.0.abs_diff(fees.buyer.0).max(expected.seller.0.abs_diff(fees.seller.0));
            (difference <= CARRIED_ROUNDING_MAX.into()).then_some(current)
        })
    }
}
